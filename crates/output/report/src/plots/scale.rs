//! Linear and logarithmic time axes, with ticks at round values such as 10 s and 1 min.

use hadr_core::engine::random::floats;
use hadr_core::engine::time::SimDuration;

/// Tick values in milliseconds, from 1 ms to a week.
const TICKS_MS: [u64; 27] = [
    1,
    10,
    100,
    200,
    500,
    1_000,
    2_000,
    3_000,
    4_000,
    5_000,
    10_000,
    20_000,
    30_000,
    40_000,
    60_000,
    120_000,
    180_000,
    300_000,
    600_000,
    1_200_000,
    1_800_000,
    3_600_000,
    7_200_000,
    14_400_000,
    28_800_000,
    86_400_000,
    604_800_000,
];

/// Maps durations to pixel positions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scale {
    low: f64,
    high: f64,
    left: i32,
    right: i32,
    linear: bool,
}

#[expect(clippy::cast_precision_loss, reason = "pixels")]
fn ns(span: SimDuration) -> f64 {
    span.as_nanos() as f64
}

impl Scale {
    /// A logarithmic scale that covers `least` to `most`.
    pub(super) fn logarithmic(least: SimDuration, most: SimDuration, ends: (i32, i32)) -> Scale {
        let least = least.max(SimDuration::from_millis(1));
        let high = floats::log10(ns(most.max(least))) + 0.04;
        let low = (floats::log10(ns(least)) - 0.04).min(high - 0.5);
        Scale { low, high, left: ends.0, right: ends.1, linear: false }
    }

    /// A linear scale from zero.
    pub(super) fn linear(most: SimDuration, ends: (i32, i32)) -> Scale {
        let high = ns(most.max(SimDuration::from_millis(1)));
        Scale { low: 0.0, high, left: ends.0, right: ends.1, linear: true }
    }

    /// A linear scale between two durations, at least 0.1 s wide.
    pub(super) fn between(least: SimDuration, most: SimDuration, ends: (i32, i32)) -> Scale {
        let (low, high) = (ns(least), ns(most.max(least + SimDuration::from_millis(100))));
        let margin = (high - low) * 0.03;
        let low = (low - margin).max(0.0);
        Scale { low, high: high + margin, left: ends.0, right: ends.1, linear: true }
    }

    /// The pixel positions of both ends.
    pub(super) const fn ends(&self) -> (i32, i32) {
        (self.left, self.right)
    }

    #[expect(clippy::cast_possible_truncation, reason = "pixel positions are within the axis")]
    pub(super) fn position(&self, span: SimDuration) -> i32 {
        let value = if self.linear { ns(span) } else { floats::log10(ns(span).max(1.0)) };
        let share = ((value - self.low) / (self.high - self.low)).clamp(0.0, 1.0);
        self.left + floats::round(share * f64::from(self.right - self.left)) as i32
    }

    /// The positions and labels of ticks that are far enough apart to be readable.
    pub(super) fn ticks(&self) -> Vec<(i32, String)> {
        let inside = |span: SimDuration| {
            let value = if self.linear { ns(span) } else { floats::log10(ns(span)) };
            self.low <= value && value <= self.high
        };
        let mut found: Vec<(i32, String)> = Vec::new();
        for (span, label) in self.candidates() {
            let at = self.position(span);
            let apart = found.last().is_none_or(|(last, _)| 44 <= (at - last).abs());
            if inside(span) && apart {
                found.push((at, label));
            }
        }
        found
    }

    fn candidates(&self) -> Vec<(SimDuration, String)> {
        let usual = TICKS_MS.map(SimDuration::from_millis);
        if !self.linear {
            return usual.map(|span| (span, hadr_text::exact(span))).into();
        }
        // Use the smallest step that gives at most eight intervals.
        let step = usual.into_iter().find(|step| self.high - self.low <= ns(*step) * 8.0);
        let step = step.unwrap_or(usual[usual.len() - 1]);
        let first = self.first(step);
        let ticks = (first..=first + 8).map(|n| step.times(n));
        ticks.map(|span| (span, format!("{span} s"))).collect()
    }

    /// The index of the first multiple of `step` on the axis.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the value is not negative"
    )]
    fn first(&self, step: SimDuration) -> u64 {
        (self.low / ns(step)).ceil() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_fits_and_ticks_do_not_overlap() {
        let (least, most) = (SimDuration::from_millis(900), SimDuration::from_secs(700));
        let scale = Scale::logarithmic(least, most, (100, 800));
        assert!(100 < scale.position(least) && scale.position(most) < 800);
        let ticks = scale.ticks();
        assert!(ticks.windows(2).all(|two| two[0].0 + 44 <= two[1].0));
        assert_eq!(ticks.first().map(|tick| tick.1.as_str()), Some("1 s"));
        let linear = Scale::linear(SimDuration::from_secs(65), (0, 650));
        assert_eq!(linear.position(SimDuration::from_secs(13)), 130);
        assert_eq!(linear.ticks().len(), 7);
    }
}
