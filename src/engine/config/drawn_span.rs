//! Drawn span: the value of a key for work that takes another time each time.
//!
//! Here: `4ms + exp(8ms)`, read and printed.
//! Never here: the draw (`distributions`).
//! Modelled on: -

use super::{Unit, Value, parse_span};
use crate::engine::distributions::Latency;
use crate::engine::time::SimDuration;

/// Of either part, so that no draw overflows.
const PART_MAX: SimDuration = SimDuration::from_secs(3_600);

/// A least span and an exponential excess over it; a span alone has no excess.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrawnSpan {
    min: SimDuration,
    excess_mean: SimDuration,
}

impl DrawnSpan {
    /// `min + exp(excess_mean)`.
    pub const fn new(min: SimDuration, excess_mean: SimDuration) -> DrawnSpan {
        DrawnSpan { min, excess_mean }
    }

    /// Always the same.
    pub const fn fixed(span: SimDuration) -> DrawnSpan {
        DrawnSpan::new(span, SimDuration::ZERO)
    }
}

impl Value for DrawnSpan {
    type Out = Latency;
    const EXPECTED: &'static str = "a duration such as 4ms, or 4ms + exp(8ms)";

    fn parse(text: &str, unit: Unit) -> Result<Latency, String> {
        let wrong = |what: &str| format!("expected {what}, found \"{}\"", text.trim());
        let part = |text| match parse_span(text, Some(unit)) {
            Ok(span) if span <= PART_MAX => Ok(span),
            Ok(_) => Err(wrong("at most an hour")),
            Err(_) => Err(wrong(Self::EXPECTED)),
        };
        let (min, excess) = text.split_once('+').unwrap_or((text, "exp(0s)"));
        let mean = excess.trim().strip_prefix("exp(").and_then(|rest| rest.strip_suffix(')'));
        Ok(DrawnSpan::new(part(min)?, part(mean.ok_or_else(|| wrong(Self::EXPECTED))?)?).out())
    }

    fn out(self) -> Latency {
        Latency::Excess { min: self.min, mean: self.excess_mean }
    }

    fn print(self, unit: Unit) -> String {
        match self.excess_mean.is_zero() {
            true => self.min.print(unit),
            false => format!("{}s + exp({}s)", self.min, self.excess_mean),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn us(us: u64) -> SimDuration {
        SimDuration::from_micros(us)
    }

    #[test]
    fn what_is_written_or_printed_is_read() {
        for (text, span) in [
            ("4ms + exp(8ms)", DrawnSpan::new(us(4_000), us(8_000))),
            (" 0.05+exp( 600us ) ", DrawnSpan::new(us(50), us(600))),
            ("1.5s", DrawnSpan::fixed(us(1_500_000))),
            ("0", DrawnSpan::fixed(us(0))),
        ] {
            for text in [text, &span.print(Unit::Millis)] {
                assert_eq!(DrawnSpan::parse(text, Unit::Millis), Ok(span.out()), "{text}");
            }
        }
    }

    #[test]
    fn anything_else_is_refused_with_an_example() {
        let why = |text| DrawnSpan::parse(text, Unit::Millis).expect_err(text);
        for text in
            ["", "exp(8ms)", "4ms + 8ms", "4ms + exp(8ms", "4ms + exp(-1)", "1 + exp(2) + 3"]
        {
            assert!(why(text).contains("4ms + exp(8ms)"), "{text}");
        }
        assert!(why("1 + exp(200000d)").contains("at most an hour"));
    }
}
