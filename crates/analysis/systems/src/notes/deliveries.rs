//! Describes the lag of asynchronous copies, and the records that consumers read twice or skipped.

use hadr_core::engine::time::SimDuration;
use hadr_measure::evidence::{Consumption, MirrorLag};
use hadr_runner::Record;
use hadr_text::{plural, rounded};

use super::{Note, NoteKind};

/// Less would be printed as 0 s.
const LAG_RESOLUTION: SimDuration = SimDuration::from_millis(10);

pub fn is_behind(lag: &MirrorLag) -> bool {
    lag.is_unusual(lag.lag_max) || 0 < lag.never_copied || lag.is_stalled
}

/// Whether it is a replica for high availability, on which no disaster recovery rests.
const fn is_local_replica(lag: &MirrorLag) -> bool {
    lag.is_local && lag.cycle.is_zero()
}

/// Leaves out a synchronous replica, and a local one that is healthy or down.
pub fn is_worth_showing(lag: &MirrorLag) -> bool {
    match is_local_replica(lag) {
        true => lag.is_stalled || is_behind(lag) && !lag.is_down,
        false => 0 < lag.backlog_max || is_behind(lag),
    }
}

/// Greater is worse.
pub const fn severity(lag: &MirrorLag) -> (bool, u64, SimDuration) {
    (lag.is_stalled, lag.never_copied, lag.lag_max)
}

/// `explains` adds what a lag means, which a list needs only once.
pub fn lag_text(lag: &MirrorLag, explains: bool) -> String {
    let amount = |span: SimDuration, count| {
        format!("{} ({})", rounded(span.max(LAG_RESOLUTION)), plural(count, &lag.unit))
    };
    let meaning =
        if explains { ", and losing its source then would have lost that much" } else { "" };
    let worst = amount(lag.lag_max, lag.backlog_max);
    let mut parts = vec![format!("{} was up to {worst} behind{meaning}", lag.mirror)];
    if lag.is_unusual(lag.lag_at_end) || lag.cause.is_some() && 0 < lag.backlog_at_end {
        let at_end = amount(lag.lag_at_end, lag.backlog_at_end);
        parts.push(format!("it was still {at_end} behind at the end"));
    }
    if 0 < lag.never_copied {
        let writes = plural(lag.never_copied, &lag.unit);
        parts.push(format!("it never copied {writes}, which the source had deleted or it skipped"));
    }
    let text = parts.join("; ");
    lag.cause.as_ref().map_or(text.clone(), |cause| format!("{text}: {cause}"))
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

/// Whether the lag tells something that the design's own RPO does not.
fn is_news(lag: &MirrorLag, record: &Record) -> bool {
    // A periodic copy has then missed a whole run. One that only ran late has caught up with it.
    let has_missed_a_run = lag.is_unusual(lag.lag_max.saturating_sub(lag.cycle));
    let is_still_behind = lag.is_unusual(lag.lag_at_end);
    // The RPO already shows the backlog of a copy that went down with its source.
    let is_in_rpo = lag.is_down && record.services.iter().any(|it| record.lost_data(it));
    lag.is_stalled || 0 < lag.never_copied || (has_missed_a_run || is_still_behind) && !is_in_rpo
}

/// The worst of some runs.
pub(super) fn notes(records: &[Record]) -> impl Iterator<Item = Note> {
    let lags = records.iter().flat_map(|record| {
        record.evidence.mirror_lags.iter().map(move |lag| (lag, is_news(lag, record)))
    });
    // A local replica is behind whenever a fault takes it down, which is no news.
    let behind =
        lags.filter(|(lag, _)| is_behind(lag) && (lag.is_stalled || !is_local_replica(lag)));
    let lag = behind.max_by_key(|(lag, is_news)| (*is_news, severity(lag)));
    let groups = records.iter().flat_map(|record| &record.evidence.consumption);
    let group = groups.filter(|it| 0 < mishandled(it)).max_by_key(|it| (it.skipped, it.read_again));

    let note = |kind, text| Note::new(kind, format!("in the worst run, {text}"));
    let lag_note = lag.map(|(lag, is_news)| {
        note(NoteKind::MirrorLag, lag_text(lag, true)).affecting_answer(is_news)
    });
    let group_note = group.map(|group| note(NoteKind::Consumers, consumption_text(group)));
    lag_note.into_iter().chain(group_note)
}
