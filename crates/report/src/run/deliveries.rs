//! Describes the lag of mirrors, and the records that consumers read twice or skipped.

use hadr_runner::Record;
use hadr_runner::internal::evidence;
use hadr_systems::notes::deliveries::{consumption_text, is_behind, lag_text, mishandled};
use serde_json::{Value, json};

use crate::format::decimal::seconds;

pub(super) struct Finding {
    pub(super) subject: &'static str,
    pub(super) text: String,
    pub(super) is_harm: bool,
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
