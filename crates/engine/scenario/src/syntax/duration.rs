//! The grammar of durations in hadr's own flags and fields, such as `500ms` or `1 h 30 minutes`.
//!
//! A duration is a sum of terms, each a number and its unit. Zero needs no unit. The grammar
//! includes Hadoop's, which alone applies to upstream's configuration keys.

use hadr_core::engine::time::SimDuration;

use super::notation::{self, split_number};

const SECOND_NS: u64 = 1_000_000_000;
const DAY_NS: u64 = 86_400 * SECOND_NS;

/// The length of each unit in nanoseconds, and its names in lower case.
const UNITS: [(u64, &[&str]); 10] = [
    (1, &["ns", "nanosecond", "nanoseconds"]),
    (1_000, &["us", "µs", "microsecond", "microseconds"]),
    (1_000_000, &["ms", "msec", "millisecond", "milliseconds"]),
    (SECOND_NS, &["s", "sec", "secs", "second", "seconds"]),
    (60 * SECOND_NS, &["m", "min", "mins", "minute", "minutes"]),
    (3_600 * SECOND_NS, &["h", "hr", "hrs", "hour", "hours"]),
    (DAY_NS, &["d", "day", "days"]),
    (7 * DAY_NS, &["w", "wk", "week", "weeks"]),
    (30 * DAY_NS, &["mo", "month", "months"]),
    (365 * DAY_NS, &["y", "yr", "year", "years"]),
];

/// Why a text is not a duration.
enum Refusal<'a> {
    NoUnit,
    UnknownUnit(&'a str),
    /// A number is missing or malformed, or the sum exceeds the clock's 584 years.
    BadNumber,
}

/// Parses a duration with its unit.
///
/// # Errors
/// Returns the cause, and how to write the value instead.
pub fn parse(text: &str) -> Result<SimDuration, String> {
    let text = text.trim();
    if text.starts_with('-') {
        return Err(format!("expected a non-negative duration, found \"{text}\""));
    }
    // A point always starts the decimals, but a comma can have two readings.
    if let Some(readings) = notation::ambiguous_comma(text) {
        return Err(readings);
    }

    sum_of_terms(text).map_err(|refusal| {
        let message = match refusal {
            Refusal::NoUnit => {
                format!("expected a duration with a unit, such as 500ms or 60s, found \"{text}\"")
            }
            Refusal::UnknownUnit(unit) => {
                format!("unknown unit \"{unit}\" in \"{text}\"; use ns, us, ms, s, m, h or d")
            }
            Refusal::BadNumber => {
                format!("expected a duration such as 500ms or 60s, found \"{text}\"")
            }
        };
        // The notation is the more specific cause.
        match notation::misspelled_number(text) {
            Some(advice) => format!("in \"{text}\", {advice}"),
            None => message,
        }
    })
}

/// Parses a duration, or a number of seconds without a unit.
///
/// # Errors
/// Returns the cause, and how to write the value instead.
pub fn parse_or_seconds(text: &str) -> Result<SimDuration, String> {
    let is_bare = text.trim().chars().all(|character| matches!(character, '0'..='9' | '.'));
    let seconds = term_ns(text.trim(), SECOND_NS).filter(|_| is_bare);
    seconds.map_or_else(|| parse(text), |ns| Ok(SimDuration::from_nanos(ns)))
}

/// The duration in the documented notation, even if its writer may have meant another.
pub fn literal_value(text: &str) -> Option<SimDuration> {
    sum_of_terms(text.trim()).ok()
}

fn sum_of_terms(text: &str) -> Result<SimDuration, Refusal<'_>> {
    if ["0", "zero"].contains(&text) {
        return Ok(SimDuration::ZERO);
    }

    let (mut rest, mut sum_ns) = (text, 0_u64);
    loop {
        let (after_number, number) = split_number(rest).ok_or(Refusal::BadNumber)?;
        let unit_end = after_number.find(|character: char| !character.is_alphabetic());
        let (unit, after_unit) = after_number.split_at(unit_end.unwrap_or(after_number.len()));

        let ns = term_ns(&number, unit_ns(unit)?);
        sum_ns = ns.and_then(|ns| sum_ns.checked_add(ns)).ok_or(Refusal::BadNumber)?;

        rest = after_unit.trim_start();
        if rest.is_empty() {
            return Ok(SimDuration::from_nanos(sum_ns));
        }
    }
}

fn unit_ns(unit: &str) -> Result<u64, Refusal<'_>> {
    let lower_case = unit.to_lowercase();
    match UNITS.iter().find(|(_, names)| names.contains(&lower_case.as_str())) {
        // A capital M could mean months.
        Some((ns, _)) if unit != "M" => Ok(*ns),
        None if unit.is_empty() => Err(Refusal::NoUnit),
        Some(_) | None => Err(Refusal::UnknownUnit(unit)),
    }
}

/// Multiplies in integers, digit by digit, so that `0.1s` is exact.
fn term_ns(number: &str, unit_ns: u64) -> Option<u64> {
    let number = number.strip_prefix('+').unwrap_or(number);
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    if whole.is_empty() && decimals.is_empty() {
        return None;
    }

    let digit = |character: char| character.to_digit(10).map(u64::from);
    let mut ns = 0_u64;
    for character in whole.chars() {
        ns = ns.checked_mul(10)?.checked_add(digit(character)? * unit_ns)?;
    }

    let mut place_ns = unit_ns;
    for character in decimals.chars() {
        place_ns /= 10;
        ns = ns.checked_add(digit(character)? * place_ns)?;
    }
    Some(ns)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_units_as_typed() {
        for text in ["90m", "90 min", "1.5 hours", "1h30m", "1 H 30 minutes", "5,400 s"] {
            assert_eq!(parse(text), Ok(SimDuration::from_secs(5_400)), "{text}");
        }
        assert_eq!(parse("2 months"), parse("60d"));
        assert_eq!(parse("1.200s"), Ok(SimDuration::from_millis(1_200)));
        assert_eq!([parse("0"), parse("zero")], [parse("0s"), parse("0ns")]);
    }

    #[test]
    fn only_a_whole_text_may_lack_its_unit() {
        assert_eq!(parse_or_seconds(" 1.5"), parse("1500ms"));
        assert_eq!(parse_or_seconds("4 hours"), parse("4h"));
        for text in ["1h30", "", ".", "1.2.3", "1,5"] {
            assert!(parse_or_seconds(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_refusal_names_its_cause() {
        for (text, cause) in [
            ("30", "with a unit"),
            ("1h30", "with a unit"),
            ("", "with a unit"),
            ("-1s", "non-negative"),
            ("2M", "unknown unit \"M\""),
            ("1 h ago", "unknown unit \"ago\""),
            ("h", "such as 500ms"),
            ("1.2.3s", "such as 500ms"),
            ("600 years", "such as 500ms"),
            ("1,5 h", "not a comma: write 1.5"),
            ("1 200 s", "write 1200"),
            ("12345,678 s", "could mean 12345678 s or 12345.6780 s"),
        ] {
            let error = parse(text).expect_err(text);
            assert!(error.contains(cause), "{text}: {error}");
        }
    }
}
