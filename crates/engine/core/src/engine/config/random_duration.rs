//! Parses and formats random durations such as `4ms + exp(8ms)`.

use super::{Unit, Value, parse_duration};
use crate::engine::random::distributions::Latency;
use crate::engine::time::SimDuration;

/// Limit on both the minimum and the mean excess, so that no sample overflows.
const PART_MAX: SimDuration = SimDuration::from_secs(3_600);

/// A minimum duration plus an optional exponentially distributed excess.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RandomDuration {
    min: SimDuration,
    excess_mean: SimDuration,
}

impl RandomDuration {
    /// `min + exp(excess_mean)`.
    pub const fn new(min: SimDuration, excess_mean: SimDuration) -> RandomDuration {
        RandomDuration { min, excess_mean }
    }

    /// A constant duration.
    pub const fn fixed(duration: SimDuration) -> RandomDuration {
        RandomDuration::new(duration, SimDuration::ZERO)
    }
}

impl Value for RandomDuration {
    type Out = Latency;
    const EXPECTED: &'static str = "a duration such as 4ms, or 4ms + exp(8ms)";

    fn parse(text: &str, unit: Unit) -> Result<Latency, String> {
        let invalid = |expected: &str| format!("expected {expected}, found \"{}\"", text.trim());
        let part = |text| match parse_duration(text, Some(unit)) {
            Ok(duration) if duration <= PART_MAX => Ok(duration),
            Ok(_) => Err(invalid("at most an hour")),
            Err(_) => Err(invalid(Self::EXPECTED)),
        };
        let (min, excess) = text.split_once('+').unwrap_or((text, "exp(0s)"));
        let mean = excess.trim().strip_prefix("exp(").and_then(|rest| rest.strip_suffix(')'));
        Ok(RandomDuration::new(part(min)?, part(mean.ok_or_else(|| invalid(Self::EXPECTED))?)?)
            .out())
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
    fn random_duration_round_trips() {
        for (text, duration) in [
            ("4ms + exp(8ms)", RandomDuration::new(us(4_000), us(8_000))),
            (" 0.05+exp( 600us ) ", RandomDuration::new(us(50), us(600))),
            ("1.5s", RandomDuration::fixed(us(1_500_000))),
            ("0", RandomDuration::fixed(us(0))),
        ] {
            for text in [text, &duration.print(Unit::Millis)] {
                assert_eq!(RandomDuration::parse(text, Unit::Millis), Ok(duration.out()), "{text}");
            }
        }
    }

    #[test]
    fn rejects_malformed_random_duration_with_example() {
        let error = |text| RandomDuration::parse(text, Unit::Millis).expect_err(text);
        for text in
            ["", "exp(8ms)", "4ms + 8ms", "4ms + exp(8ms", "4ms + exp(-1)", "1 + exp(2) + 3"]
        {
            assert!(error(text).contains("4ms + exp(8ms)"), "{text}");
        }
        assert!(error("1 + exp(200000d)").contains("at most an hour"));
    }
}
