//! The share of a campaign's runs that an accepted finding may have.
#![expect(clippy::float_arithmetic, reason = "basic IEEE operations are exact on every platform")]

use std::fmt;

/// The runs of a branch share most of their faults, so several count as one independent trial.
const RUNS_PER_TRIAL: f64 = 4.0;
/// The normal quantile of a one-sided test at 0.1%: one false alarm in about three years of nights.
const Z: f64 = 3.09;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Share {
    percent: f64,
}

/// The lower end of the Wilson score interval of a share, in percent.
fn lower_bound(count: u64, runs: u64) -> f64 {
    let (share, trials) = (count as f64 / runs as f64, runs as f64 / RUNS_PER_TRIAL);
    let centre = share + Z * Z / (2.0 * trials);
    let spread = Z * (share * (1.0 - share) / trials + Z * Z / (4.0 * trials * trials)).sqrt();
    100.0 * (centre - spread) / (1.0 + Z * Z / trials)
}

impl Share {
    pub fn of(percent: u8) -> Share {
        Share { percent: percent.into() }
    }

    pub fn parse(text: &str) -> Option<Share> {
        let percent = text.trim().strip_suffix('%')?.trim().parse().ok()?;
        (0.0 < percent && percent <= 100.0).then_some(Share { percent })
    }

    /// A whole percentage that a campaign like this one is unlikely to exceed.
    pub fn with_margin(count: u64, runs: u64) -> Share {
        let percent = (200 * count).div_ceil(runs.max(1)).clamp(1, 100);
        Share { percent: percent as f64 }
    }

    /// Whether `count` of `runs` is significantly more.
    pub fn is_exceeded_by(self, count: u64, runs: u64) -> bool {
        0 < count && count <= runs && self.percent < lower_bound(count, runs)
    }

    pub fn fraction(self) -> f64 {
        self.percent / 100.0
    }
}

impl fmt::Display for Share {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}%", self.percent)
    }
}

#[cfg(test)]
mod tests {
    use super::Share;

    #[test]
    fn only_a_significant_excess_counts() {
        let share = Share::parse("2%").unwrap();
        assert!(!share.is_exceeded_by(60, 2_000) && share.is_exceeded_by(90, 2_000));
        assert!(!share.is_exceeded_by(1, 16) && share.is_exceeded_by(157, 512));
        assert!(!Share::of(100).is_exceeded_by(64, 64));
    }

    #[test]
    fn suggested_share_accepts_its_own_campaign() {
        for (count, runs) in [(1, 16), (17, 2_000), (900, 1_000)] {
            assert!(!Share::with_margin(count, runs).is_exceeded_by(count, runs));
        }
    }

    #[test]
    fn refuses_anything_but_a_percentage() {
        for text in ["2", "0%", "101%", "-1%", "NaN%", "%"] {
            assert_eq!(Share::parse(text), None, "{text}");
        }
    }
}
