//! The types of configuration values that only Kubernetes has.

use hadr_core::engine::config::{Millionths, Unit, Value};

const SUFFIXES: [(&str, u64); 8] = [
    ("Ki", 1 << 10),
    ("Mi", 1 << 20),
    ("Gi", 1 << 30),
    ("Ti", 1 << 40),
    ("k", 1_000),
    ("M", 1_000_000),
    ("G", 1_000_000_000),
    ("T", 1_000_000_000_000),
];

/// The free disk space below which a kubelet evicts pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Threshold {
    /// In millionths of a percent of the capacity.
    Percent(Millionths),
    Bytes(u64),
}

impl Threshold {
    pub(crate) const fn percent(percent: u32) -> Threshold {
        Threshold::Percent(Millionths(percent * 1_000_000))
    }
}

impl Value for Threshold {
    type Out = Threshold;
    const EXPECTED: &'static str = "a percentage such as 10%, or a size such as 5Gi";

    /// `eviction.parseThresholdStatement`
    fn parse(text: &str, unit: Unit) -> Result<Threshold, String> {
        let text = text.trim();
        let threshold = match text.strip_suffix('%') {
            // Upstream takes both ends of the range to mean no threshold.
            Some("100") => Some(Threshold::percent(0)),
            Some(number) => Millionths::parse(number, unit)
                .ok()
                .filter(|percent| !number.is_empty() && percent.0 <= 100_000_000)
                .map(Threshold::Percent),
            None => {
                let scaled =
                    |(suffix, scale): &(&str, u64)| Some((text.strip_suffix(suffix)?, *scale));
                let (number, scale) = SUFFIXES.iter().find_map(scaled).unwrap_or((text, 1));
                number
                    .parse::<u64>()
                    .ok()
                    .and_then(|it| it.checked_mul(scale))
                    .map(Threshold::Bytes)
            }
        };
        threshold.ok_or_else(|| format!("expected {}, found \"{text}\"", Self::EXPECTED))
    }

    fn out(self) -> Threshold {
        self
    }

    fn print(self, unit: Unit) -> String {
        match self {
            Threshold::Percent(percent) => format!("{}%", percent.print(unit)),
            Threshold::Bytes(bytes) => bytes.to_string(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_percentages_and_quantities() {
        for (text, expected) in [
            ("10%", Some(Threshold::percent(10))),
            ("7.5%", Some(Threshold::Percent(Millionths(7_500_000)))),
            ("100%", Some(Threshold::percent(0))),
            ("5Gi", Some(Threshold::Bytes(5 << 30))),
            ("500M", Some(Threshold::Bytes(500_000_000))),
            ("101%", None),
            ("%", None),
            ("5gb", None),
        ] {
            assert_eq!(Threshold::parse(text, Unit::Plain).ok(), expected, "{text}");
        }
    }
}
