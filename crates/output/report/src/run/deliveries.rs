//! Describes the lag of asynchronous copies, and the records that consumers read twice or skipped.

use std::cmp::Reverse;

use hadr_notes::deliveries::{
    consumption_text, is_behind, is_worth_showing, lag_text, mishandled, severity,
};
use hadr_runner::Record;
use hadr_text::Phrase;
use serde_json::{Value, json};

use crate::format::decimal::seconds;

pub(super) struct Finding {
    pub(super) subject: &'static str,
    pub(super) text: String,
    pub(super) is_harm: bool,
}

pub(super) fn findings(record: &Record) -> Vec<Finding> {
    let found = &record.evidence;
    let mut lags = Vec::from_iter(found.mirror_lags.iter().filter(|lag| is_worth_showing(lag)));
    lags.sort_by_key(|lag| Reverse(severity(lag)));
    let lags = lags.into_iter().enumerate().map(|(index, lag)| {
        let text = lag_text(lag, &Phrase::verbatim(&lag.mirror), index == 0);
        let cause = lag.cause.as_ref().map(|cause| format!(": {cause}")).unwrap_or_default();
        Finding { subject: "copy lag", text: text.english + &cause, is_harm: is_behind(lag) }
    });
    let groups = found.consumption.iter().map(|group| Finding {
        subject: "consumers",
        text: consumption_text(group),
        is_harm: 0 < mishandled(group),
    });
    lags.chain(groups).collect()
}

/// Adds `copies`, `mirrors` and `consumer_groups` to a run that has them.
pub(super) fn add_to(run: &mut Value, record: &Record) {
    let found = &record.evidence;
    for lag in &found.mirror_lags {
        let mut copy = json!({
            "lag_max_s": seconds(lag.lag_max),
            "backlog_max": lag.backlog_max,
            "lag_at_end_s": seconds(lag.lag_at_end),
            "backlog_at_end": lag.backlog_at_end,
            "never_copied": lag.never_copied,
        });
        if lag.role == "mirrormaker" {
            run["mirrors"][&lag.mirror] = copy.clone();
        }
        copy["role"] = json!(lag.role);
        copy["unit"] = json!(lag.unit);
        copy["cycle_s"] = json!(seconds(lag.cycle));
        copy["stopped"] = json!(lag.is_stopped);
        copy["stalled"] = json!(lag.is_stalled);
        copy["cause"] = json!(lag.cause);
        run["copies"][&lag.mirror] = copy;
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
