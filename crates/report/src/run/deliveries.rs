//! Describes the lag of mirrors, and the records that consumers read twice or skipped.

use hadr_core::engine::time::SimDuration;
use hadr_measure::evidence::{Consumption, MirrorLag};
use hadr_runner::Record;
use hadr_runner::internal::evidence;
use hadr_systems::warnings::Warning;
use serde_json::{Value, json};

use super::text::plural;
use crate::format::decimal::in_stored_warning;
use crate::format::decimal::seconds;

/// A working mirror stays below this lag.
const NOTABLE_LAG: SimDuration = SimDuration::from_secs(5);
/// Less would be printed as 0 s.
const LAG_RESOLUTION: SimDuration = SimDuration::from_millis(10);

pub(super) struct Finding {
    pub(super) subject: &'static str,
    pub(super) text: String,
    pub(super) is_harm: bool,
}

fn is_behind(lag: &MirrorLag) -> bool {
    NOTABLE_LAG < lag.lag_max || 0 < lag.never_copied
}

fn lag_text(lag: &MirrorLag) -> String {
    let span = in_stored_warning(lag.lag_max.max(LAG_RESOLUTION));
    let records = plural(lag.backlog_max, "record");
    let mut parts = vec![format!(
        "{} was up to {span} ({records}) behind, which a loss of its source would have cost",
        lag.mirror
    )];
    if NOTABLE_LAG < lag.lag_at_end {
        let (span, records) =
            (in_stored_warning(lag.lag_at_end), plural(lag.backlog_at_end, "record"));
        parts.push(format!("it was still {span} ({records}) behind at the end"));
    }
    if 0 < lag.never_copied {
        let records = plural(lag.never_copied, "record");
        parts
            .push(format!("it never copied {records}, which the source had deleted or it skipped"));
    }
    parts.join("; ")
}

fn mishandled(group: &Consumption) -> u64 {
    group.read_again + group.skipped.unwrap_or(0)
}

fn consumption_text(group: &Consumption) -> String {
    let skipped =
        group.skipped.map_or("skips not measured".to_owned(), |it| format!("{it} skipped"));
    let read = plural(group.read, "record");
    let (name, delay) = (&group.consumer, in_stored_warning(group.delay_max));
    format!(
        "the group of {name} read {read}, up to {delay} after they were sent: {} read twice, \
         {skipped}",
        group.read_again
    )
}

pub(super) fn findings(record: &Record) -> Vec<Finding> {
    let found = evidence(record);
    let lags = found.mirror_lags.iter().map(|lag| Finding {
        subject: "mirror lag",
        text: lag_text(lag),
        is_harm: is_behind(lag),
    });
    let groups = found.consumption.iter().map(|group| Finding {
        subject: "consumers",
        text: consumption_text(group),
        is_harm: 0 < mishandled(group),
    });
    lags.chain(groups).collect()
}

/// Adds `mirrors` and `consumer_groups` to a run that has them.
pub(super) fn add_to(run: &mut Value, record: &Record) {
    let found = evidence(record);
    for lag in &found.mirror_lags {
        run["mirrors"][&lag.mirror] = json!({
            "lag_max_s": seconds(lag.lag_max),
            "backlog_max": lag.backlog_max,
            "lag_at_end_s": seconds(lag.lag_at_end),
            "backlog_at_end": lag.backlog_at_end,
            "never_copied": lag.never_copied,
        });
    }
    for group in &found.consumption {
        run["consumer_groups"][&group.consumer] = json!({
            "read": group.read,
            "read_twice": group.read_again,
            "skipped": group.skipped,
            "delay_max_s": seconds(group.delay_max),
        });
    }
}

/// The worst of a comparison's runs. Neither harm shows in an RTO or RPO.
pub(crate) fn warnings(disaster: &str, records: &[Record]) -> Vec<Warning> {
    let lags = records.iter().flat_map(|record| &evidence(record).mirror_lags);
    let lag = lags.filter(|lag| is_behind(lag)).max_by_key(|lag| (lag.never_copied, lag.lag_max));
    let groups = records.iter().flat_map(|record| &evidence(record).consumption);
    let group = groups.filter(|it| 0 < mishandled(it)).max_by_key(|it| (it.skipped, it.read_again));

    let found = [("mirror-lag", lag.map(lag_text)), ("consumers", group.map(consumption_text))];
    let warning = |(kind, text): (&'static str, Option<String>)| {
        Some(Warning { kind, message: format!("{} ({disaster}, worst run)", text?) })
    };
    found.into_iter().filter_map(warning).collect()
}
