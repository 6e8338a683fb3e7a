//! The two forms of a duration. The pages' `frame/durations.js` follows the same rules.

use hadr_core::engine::time::SimDuration;

const MILLISECOND: u64 = 1_000_000;
const SECOND: u64 = 1_000 * MILLISECOND;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;

/// Formats a duration that the user chose, such as a target, in the largest unit that divides it:
/// `100 ms`, `1.25 s`, `90 min`, `48 h`, `14 d`.
pub fn exact(duration: SimDuration) -> String {
    match duration.as_nanos() {
        0 => "0".to_owned(),
        // Targets of one or two days are usually stated in hours.
        ns if 3 * DAY <= ns && ns.is_multiple_of(DAY) => format!("{} d", ns / DAY),
        ns if ns.is_multiple_of(HOUR) => format!("{} h", ns / HOUR),
        ns if ns.is_multiple_of(MINUTE) => format!("{} min", ns / MINUTE),
        SECOND.. => format!("{duration} s"),
        // A `SimDuration` displays as exact seconds.
        _ => format!("{} ms", duration.times(1_000)),
    }
}

/// Formats a measured or computed duration with two or three significant digits: `33 ms`, `2.5 s`,
/// `71 s`, `4.1 min`, `52 min`, `33.7 h`, `12.7 d`.
pub fn rounded(duration: SimDuration) -> String {
    let ns = duration.as_nanos();
    let nearest = |step: u64| ns / step + u64::from(step / 2 <= ns % step);
    let (tenths, unit) = match ns {
        0 => return "0".to_owned(),
        // Round up, so that a short duration never reads as none.
        _ if ns < 10 * MILLISECOND => (ns.div_ceil(MILLISECOND / 10), "ms"),
        _ if ns < SECOND => (10 * (ns / MILLISECOND), "ms"),
        _ if ns < 10 * SECOND => (nearest(SECOND / 10), "s"),
        _ if ns < 2 * MINUTE => (10 * nearest(SECOND), "s"),
        _ if ns < 10 * MINUTE => (nearest(MINUTE / 10), "min"),
        _ if ns < 2 * HOUR => (10 * nearest(MINUTE), "min"),
        _ if ns < 2 * DAY => (nearest(HOUR / 10), "h"),
        _ => (nearest(DAY / 10), "d"),
    };
    match tenths % 10 {
        0 => format!("{} {unit}", tenths / 10),
        tenth => format!("{}.{tenth} {unit}", tenths / 10),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_each_magnitude() {
        for (ns, exact_text, rounded_text) in [
            (0, "0", "0"),
            (1, "0.000001 ms", "0.1 ms"),
            (2_500_000, "2.5 ms", "2.5 ms"),
            (100 * MILLISECOND, "100 ms", "100 ms"),
            (1_250 * MILLISECOND, "1.25 s", "1.3 s"),
            (MINUTE, "1 min", "60 s"),
            (125 * SECOND, "125 s", "2.1 min"),
            (3_114 * SECOND, "3114 s", "52 min"),
            (135 * MINUTE, "135 min", "2.3 h"),
            (2 * DAY, "48 h", "2 d"),
            (80 * HOUR, "80 h", "3.3 d"),
            (14 * DAY, "14 d", "14 d"),
            (u64::MAX, "18446744073.709551615 s", "213504 d"),
        ] {
            let duration = SimDuration::from_nanos(ns);
            assert_eq!([exact(duration), rounded(duration)], [exact_text, rounded_text]);
        }
    }
}
