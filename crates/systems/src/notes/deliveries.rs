//! Describes the lag of mirrors, and the records that consumers read twice or skipped.

use hadr_core::engine::time::SimDuration;
use hadr_measure::evidence::{Consumption, MirrorLag};
use hadr_runner::Record;
use hadr_runner::internal::evidence;
use hadr_text::{plural, rounded};

use super::{Note, NoteKind};

/// A working mirror stays below this lag.
const NOTABLE_LAG: SimDuration = SimDuration::from_secs(5);
/// Less would be printed as 0 s.
const LAG_RESOLUTION: SimDuration = SimDuration::from_millis(10);

pub fn is_behind(lag: &MirrorLag) -> bool {
    NOTABLE_LAG < lag.lag_max || 0 < lag.never_copied
}

pub fn lag_text(lag: &MirrorLag) -> String {
    let span = rounded(lag.lag_max.max(LAG_RESOLUTION));
    let records = plural(lag.backlog_max, "record");
    let mut parts = vec![format!(
        "{} was up to {span} ({records}) behind, which a loss of its source would have cost",
        lag.mirror
    )];
    if NOTABLE_LAG < lag.lag_at_end {
        let (span, records) = (rounded(lag.lag_at_end), plural(lag.backlog_at_end, "record"));
        parts.push(format!("it was still {span} ({records}) behind at the end"));
    }
    if 0 < lag.never_copied {
        let records = plural(lag.never_copied, "record");
        parts
            .push(format!("it never copied {records}, which the source had deleted or it skipped"));
    }
    parts.join("; ")
}

pub fn mishandled(group: &Consumption) -> u64 {
    group.read_again + group.skipped.unwrap_or(0)
}

pub fn consumption_text(group: &Consumption) -> String {
    let skipped =
        group.skipped.map_or("skips not measured".to_owned(), |it| format!("{it} skipped"));
    let read = plural(group.read, "record");
    let (name, delay) = (&group.consumer, rounded(group.delay_max));
    format!(
        "the group of {name} read {read}, up to {delay} after they were sent: {} read twice, \
         {skipped}",
        group.read_again
    )
}

/// The worst of some runs.
pub(super) fn notes(records: &[Record]) -> impl Iterator<Item = Note> {
    let lags = records.iter().flat_map(|record| &evidence(record).mirror_lags);
    let lag = lags.filter(|lag| is_behind(lag)).max_by_key(|lag| (lag.never_copied, lag.lag_max));
    let groups = records.iter().flat_map(|record| &evidence(record).consumption);
    let group = groups.filter(|it| 0 < mishandled(it)).max_by_key(|it| (it.skipped, it.read_again));

    let found = [
        (NoteKind::MirrorLag, lag.map(lag_text)),
        (NoteKind::Consumers, group.map(consumption_text)),
    ];
    found
        .into_iter()
        .filter_map(|(kind, text)| Some(Note::new(kind, format!("in the worst run, {}", text?))))
}
