//! Parses objectives and expectations, such as `rto_p99 < 60s`, `hdfs-meta-read.rto = 10s..13s` and
//! `lost_acked = 0`.

use hadr_migrate::aliases::standard_name;

use crate::model::{Bound, Measure, Objective, Statistic};
use crate::syntax::diagnostic::{SourcePos, SpannedError, shortened};
use crate::syntax::duration;
use crate::vocabulary::Vocabulary;

/// The name of each measure, and whether it is a duration.
pub const MEASURES: &[(&str, Measure, bool)] = &[
    ("rto", Measure::Rto, true),
    ("rto_first", Measure::RtoFirst, true),
    ("ack_gap", Measure::AckGap, true),
    ("staleness", Measure::Staleness, true),
    ("unavailable", Measure::Unavailable, true),
    ("rpo", Measure::Rpo, true),
    ("lost_acked", Measure::LostAcked, false),
    ("lost_bytes", Measure::LostBytes, false),
    ("partial_writes", Measure::PartialWrites, false),
    ("failed", Measure::Failed, false),
    ("unknown", Measure::Unknown, false),
    ("outages", Measure::Outages, false),
    ("failovers", Measure::Failovers, false),
    ("split_brain", Measure::SplitBrain, false),
    ("dual_active", Measure::DualActive, true),
    ("stale_reads", Measure::StaleReads, false),
    ("conflicting_writes", Measure::ConflictingWrites, false),
    ("service_rto", Measure::ServiceRto, true),
    ("copy_lag", Measure::CopyLag, true),
    ("copy_backlog", Measure::CopyBacklog, false),
    ("write_latency", Measure::WriteLatency, true),
];

/// Reads `rto_p99 < 60s`.
pub(crate) fn read_objective(
    place: SourcePos,
    text: &str,
    vocabulary: &Vocabulary,
) -> Result<Objective, SpannedError> {
    let at = text.find(['<', '>', '=']).ok_or_else(|| {
        SpannedError::at(
            place,
            format!("objective \"{}\" has no comparison operator", shortened(text)),
        )
        .hint("for example, \"rto_p99 < 60s\" or \"lost_acked = 0\"")
    })?;
    let (name, bound) = (text[..at].trim(), (place, text[at..].trim()));
    read_measure((place, name), bound, vocabulary)
}

/// Reads a measure's name and its bound.
pub(crate) fn read_measure(
    (place, name): (SourcePos, &str),
    (bound_place, bound): (SourcePos, &str),
    vocabulary: &Vocabulary,
) -> Result<Objective, SpannedError> {
    let (prefix, measure_name) = match name.rsplit_once('.') {
        Some((prefix, measure_name)) => (Some(prefix), measure_name),
        None => (None, name),
    };
    let row = |measure_name: &str| {
        MEASURES.iter().find(|row| row.0 == standard_name("measures", measure_name))
    };
    let (row, statistic) = match (row(measure_name), measure_name.rsplit_once('_')) {
        (Some(row), _) => (row, Statistic::Each),
        (None, Some((measure_name, suffix))) => match (row(measure_name), statistic(suffix)) {
            (Some(row), Some(statistic)) => (row, statistic),
            (Some(_), None) => {
                let message = format!("unknown statistic \"{}\"", shortened(suffix));
                return Err(
                    SpannedError::at(place, message).hint("use p50, p95, p99, p999, mean or max")
                );
            }
            (None, _) => return Err(unknown_measure(place, name)),
        },
        (None, None) => return Err(unknown_measure(place, name)),
    };
    let text = match bound.starts_with(['<', '>', '=']) {
        true => format!("{name} {bound}"),
        false => format!("{name} = {bound}"),
    };
    let bound = read_bound(bound_place, bound, row.2)?;
    let measure = row.1;
    let (service, copy) = match prefix {
        // Only a run can find the copies, so their names are not checked here.
        Some(copy) if measure.is_of_copies() => (None, Some(copy.to_string())),
        Some(service) if vocabulary.service(service).is_none() => {
            let known = vocabulary.services.iter().map(|service| service.name);
            return Err(SpannedError::unknown(place, "service", service, known));
        }
        service => (service.map(str::to_string), None),
    };
    Ok(Objective { text, service, copy, measure, statistic, bound })
}

fn unknown_measure(place: SourcePos, name: &str) -> SpannedError {
    SpannedError::unknown(place, "measure", name, MEASURES.iter().map(|row| row.0))
}

fn statistic(suffix: &str) -> Option<Statistic> {
    match suffix {
        "max" => Some(Statistic::Each),
        "mean" => Some(Statistic::Mean),
        _ => {
            let digits = suffix.strip_prefix('p')?;
            let fits =
                (2..=3).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit());
            let thousandths: u32 = format!("{digits:0<3}").parse().ok()?;
            (fits && thousandths > 0 && digits != "100").then_some(Statistic::Quantile(thousandths))
        }
    }
}

/// Parses a bound such as `< 60s`, `>= 3`, `10s..13s` or `0`. Durations are converted to
/// nanoseconds.
pub(crate) fn read_bound(
    place: SourcePos,
    text: &str,
    is_duration: bool,
) -> Result<Bound, SpannedError> {
    let text = text.trim();
    let text = text.strip_prefix('=').unwrap_or(text).trim();
    let value = |text: &str| {
        let text = text.trim();
        match is_duration {
            true => duration::parse(text)
                .map(|duration| duration.as_nanos())
                .map_err(|error| SpannedError::at(place, shortened(&error))),
            false => text.parse::<u64>().map_err(|_| {
                let message = format!("expected a whole number, found \"{}\"", shortened(text));
                SpannedError::at(place, message)
            }),
        }
    };
    let unsatisfiable =
        || SpannedError::at(place, format!("no value can satisfy the bound {}", shortened(text)));
    let upto = |high: u64| Bound { low: 0, high: Some(high) };
    let bound = if let Some(rest) = text.strip_prefix("<=") {
        upto(value(rest)?)
    } else if let Some(rest) = text.strip_prefix('<') {
        upto(value(rest)?.checked_sub(1).ok_or_else(unsatisfiable)?)
    } else if let Some(rest) = text.strip_prefix(">=") {
        Bound { low: value(rest)?, high: None }
    } else if let Some(rest) = text.strip_prefix('>') {
        Bound { low: value(rest)?.checked_add(1).ok_or_else(unsatisfiable)?, high: None }
    } else if let Some((low, high)) = text.split_once("..") {
        Bound { low: value(low)?, high: Some(value(high)?) }
    } else {
        let exact = value(text)?;
        Bound { low: exact, high: Some(exact) }
    };
    match bound.high {
        Some(high) if high < bound.low => Err(unsatisfiable()),
        Some(_) | None => Ok(bound),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Objective, SpannedError> {
        read_objective(SourcePos::default(), text, &Vocabulary::default())
    }

    #[test]
    fn parses_bound_and_statistic() {
        let objective = read("rto_p99 < 60s").unwrap();
        assert_eq!(objective.statistic, Statistic::Quantile(990));
        assert_eq!(objective.bound, Bound { low: 0, high: Some(59_999_999_999) });
        let objective = read("rto_first = 10s..13s").unwrap();
        assert_eq!((objective.measure, objective.statistic), (Measure::RtoFirst, Statistic::Each));
        assert!(objective.bound.holds(Some(13_000_000_000)) && !objective.bound.holds(None));
        assert_eq!(read("lost_acked=0").unwrap().bound, Bound { low: 0, high: Some(0) });
        assert!(read("rto > 5m").unwrap().bound.holds(None), "censored: longer than was seen");
    }

    #[test]
    fn prefix_of_a_copy_measure_names_the_copy() {
        let objective = read("distcp1.copy_backlog_p95 <= 10").unwrap();
        assert_eq!(objective.measure, Measure::CopyBacklog);
        assert_eq!((objective.service, objective.copy.as_deref()), (None, Some("distcp1")));
        let objective = read("copy_lag < 1.5m").unwrap();
        assert_eq!((objective.measure, objective.copy), (Measure::CopyLag, None));
    }

    #[test]
    fn rejects_invalid_objective_with_suggestion() {
        assert_eq!(read("rt0 < 1s").unwrap_err().hint.unwrap(), "did you mean \"rto\"?");
        assert_eq!(read("rto < 0").unwrap_err().claim, "no value can satisfy the bound < 0");
        assert!(read("rto_p100 < 1s").is_err(), "it would be p10.0");
        assert_eq!(read("rto_p9 < 1s").unwrap_err().claim, "unknown statistic \"p9\"");
        assert!(read("rto 5s").is_err() && read("lost_acked < 5s").is_err());
    }
}
