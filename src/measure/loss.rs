//! Loss: what an audit after recovery could not read back (RPO).
//!
//! A write is lost if it was acknowledged and the auditor's last look did not find it. The RPO is
//! the age of the loss: from the acknowledgement of the oldest lost write to the onset that
//! followed it (of an outage, or a fault within one; if nobody noticed an outage, or data were
//! damaged, any fault); or, if all were lost from there to a later onset, to the last of them that
//! came before it. Where a later onset has taken all writes of a longer time, that is the RPO. A
//! write acknowledged after every onset, by a deposed server say, has age zero, but counts among
//! operations and bytes. A write whose outcome the client never heard is unknown, never lost. The
//! RPO is censored unless every write acknowledged before the audit began was audited.
//!
//! Here: acknowledged writes, audits, and the sum of what is missing.
//! Never here: a replication flow's schedule or lag.
//! Modelled on: Jepsen's set checker.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{OpId, Outcome, SharedLog};

/// What was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Loss {
    /// Age of the loss; zero if nothing is lost; `None`: the audit could not look at everything,
    /// or is [of one side](Loss::of_one_side).
    pub rpo: Option<SimDuration>,
    /// Lost writes that this age does not cover, as the time in which so many were written before
    /// the first onset. Without an age: all that is known to be lost.
    #[serde(default)]
    pub later: SimDuration,
    /// Acknowledged writes that are gone.
    pub lost_ops: u64,
    /// Their payload, in bytes.
    pub lost_bytes: u64,
    /// When the oldest of them was acknowledged.
    pub oldest_lost: Option<SimTime>,
    /// Some of the first writes are gone, too: with a longer history the loss would be older.
    #[serde(default)]
    pub rpo_at_least: bool,
    /// Writes acknowledged before the audit that nobody looked for.
    pub unaudited: u64,
    /// Writes, lost or never acknowledged, of which one part is there and another is not: metadata
    /// that are newer than the data behind them, say.
    #[serde(default)]
    pub halves: u64,
}

impl Loss {
    /// The writes of how long are gone, from before the fault and after it; at least.
    pub fn span(self) -> SimDuration {
        self.rpo.unwrap_or_default() + self.later
    }

    /// Where two servers have writes that conflict, and the deposed one answers during the audit,
    /// each client may find its own on its side: that nothing is missed says nothing.
    pub fn of_one_side(self) -> Loss {
        Loss { rpo: self.rpo.filter(|_| 0 < self.lost_ops), ..self }
    }

    /// Writes are gone, and the RPO does not show it: all are from after the last onset.
    pub fn is_ageless(self) -> bool {
        0 < self.lost_ops && self.rpo == Some(SimDuration::ZERO)
    }
}

#[derive(Clone, Copy, Debug)]
struct Write {
    op: OpId,
    at: SimTime,
    bytes: u64,
}

/// Lost writes with no other between them, by when they were acknowledged.
#[derive(Clone, Debug)]
struct Stretch {
    /// One at least.
    lost: Vec<SimTime>,
    /// The write behind them.
    survivor: SimTime,
}

impl Stretch {
    fn meets_one_of(&self, onsets: &[SimTime]) -> bool {
        onsets.iter().any(|onset| (self.lost[0]..=self.survivor).contains(onset))
    }

    /// The first onset behind its first write. If all writes are lost up to a later onset, that
    /// one was a hiccup; an answer may still have been on its way at the later one.
    fn end(&self, onsets: &[SimTime]) -> Option<SimTime> {
        let first = onsets.iter().copied().find(|onset| self.lost[0] <= *onset)?;
        let met = onsets.iter().copied().rfind(|onset| *onset <= self.survivor);
        let last = self.lost.iter().copied().rfind(|at| Some(*at) <= met);
        last.max(Some(first))
    }

    fn age(&self, onsets: &[SimTime]) -> SimDuration {
        self.end(onsets).map_or(SimDuration::ZERO, |end| end.since(self.lost[0]))
    }
}

/// Whether the writes from the `first` on were spared no longer than others are between two lost
/// ones, as where a disk took a share of all there is.
fn reaches_back(stretches: &[Stretch], first: SimTime, onsets: &[SimTime]) -> bool {
    let Some(oldest) = stretches.first() else { return false };
    let onset = onsets.iter().find(|onset| oldest.lost[0] <= **onset);
    let before = stretches.windows(2).take_while(|two| Some(&two[1].lost[0]) < onset);
    let spared = before.map(|two| two[1].lost[0].since(two[0].survivor)).max();
    oldest.lost[0].since(first) <= spared.unwrap_or_default()
}

/// The writes of one service.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    pending: OrdMap<OpId, u64>,
    acknowledged: SharedLog<Write>,
    audit_began: Option<SimTime>,
    present: OrdMap<OpId, bool>,
    halves: OrdSet<OpId>,
}

impl Tracker {
    pub(super) fn invoked(&mut self, op: OpId, bytes: u64) {
        self.pending.insert(op, bytes);
    }

    pub(super) fn ended(&mut self, at: SimTime, op: OpId, outcome: Outcome) {
        let Some(bytes) = self.pending.remove(&op) else { return };
        match outcome {
            Outcome::Served => self.acknowledged.push(Write { op, at, bytes }),
            Outcome::Refused | Outcome::Failed | Outcome::Unknown => {}
        }
    }

    /// Clients take stock of what they were promised; what is acknowledged later is not asked for.
    pub(super) fn audit_began(&mut self, at: SimTime) {
        self.audit_began = Some(at);
    }

    pub(super) fn audited(&mut self, op: OpId, present: bool) {
        self.present.insert(op, present);
    }

    /// An audit met so many of its parts.
    pub(super) fn found(&mut self, op: OpId, (parts, of): (u64, u64)) {
        if (1..of).contains(&parts) {
            self.halves.insert(op);
        }
    }

    /// The lost writes in stretches, oldest first.
    fn stretches(&self) -> Vec<Stretch> {
        let mut found: Vec<Stretch> = Vec::new();
        for write in self.acknowledged.iter() {
            let (at, is_lost) = (write.at, self.present.get(&write.op) == Some(&false));
            match found.last_mut().filter(|last| last.survivor == SimTime::NEVER) {
                Some(open) if is_lost => open.lost.push(at),
                Some(open) => open.survivor = at,
                None if is_lost => found.push(Stretch { lost: vec![at], survivor: SimTime::NEVER }),
                None => {}
            }
        }
        found
    }

    /// See [`Loss::later`]; zero if the pace of writes is not known.
    fn later(&self, end: Option<SimTime>, onsets: &[SimTime]) -> SimDuration {
        let is_lost = |write: &&Write| self.present.get(&write.op) == Some(&false);
        let lost = self.acknowledged.iter().filter(is_lost);
        let later = lost.filter(|write| end < Some(write.at)).count() as u64;
        let onset = onsets.first().copied().unwrap_or(SimTime::NEVER);
        let calm = || self.acknowledged.iter().map(|write| write.at).take_while(|at| *at < onset);
        match calm().next().zip(calm().enumerate().last()) {
            Some((first, (gaps @ 1.., last))) => last.since(first).scaled(later, gaps as u64),
            Some(_) | None => SimDuration::ZERO,
        }
    }

    /// `onsets` in order of time.
    pub(super) fn finish(&self, onsets: &[SimTime]) -> Option<Loss> {
        let first = self.acknowledged.iter().next()?.at;
        let due = |at: SimTime| self.audit_began.is_none_or(|began| at < began);
        let nothing = Loss {
            rpo: None,
            later: SimDuration::ZERO,
            lost_ops: 0,
            lost_bytes: 0,
            oldest_lost: None,
            rpo_at_least: false,
            unaudited: 0,
            halves: self.halves.len() as u64,
        };
        let mut loss = self.acknowledged.iter().fold(nothing, |loss, write| {
            match self.present.get(&write.op) {
                Some(true) => loss,
                Some(false) => Loss {
                    lost_ops: loss.lost_ops + 1,
                    lost_bytes: loss.lost_bytes.saturating_add(write.bytes),
                    oldest_lost: loss.oldest_lost.or(Some(write.at)),
                    ..loss
                },
                None => Loss { unaudited: loss.unaudited + u64::from(due(write.at)), ..loss },
            }
        });
        let stretches = if loss.lost_ops == 0 { Vec::new() } else { self.stretches() };
        let oldest = stretches.first().map_or(SimDuration::ZERO, |first| first.age(onsets));
        let struck = stretches.iter().filter(|one| one.meets_one_of(onsets));
        let rpo = struck.map(|one| one.age(onsets)).fold(oldest, SimDuration::max);
        let later = stretches.first().map(|first| self.later(first.end(onsets), onsets));
        let span = rpo.max(oldest + later.unwrap_or_default());
        loss.rpo = (loss.unaudited == 0).then_some(rpo);
        loss.later = span - loss.rpo.unwrap_or_default();
        loss.rpo_at_least =
            loss.rpo.is_some() && !rpo.is_zero() && reaches_back(&stretches, first, onsets);
        Some(loss)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn s(s: u64) -> SimTime {
        SimTime::from_nanos(s * 1_000_000_000)
    }

    fn acknowledged(writes: &[(u64, u64)]) -> Tracker {
        let mut tracker = Tracker::default();
        for (op, at) in writes {
            tracker.invoked(OpId(*op), 100);
            tracker.ended(s(*at), OpId(*op), Outcome::Served);
        }
        tracker
    }

    #[test]
    fn the_age_is_that_of_the_oldest_lost_write_before_its_onset() {
        let mut tracker = acknowledged(&[(1, 10), (2, 20), (3, 25), (4, 35)]);
        for (op, present) in [(1, true), (2, false), (3, false), (4, false)] {
            tracker.audited(OpId(op), present);
        }
        let loss = tracker.finish(&[s(15), s(30)]).expect("writes");
        assert_eq!((loss.lost_ops, loss.lost_bytes), (3, 300));
        assert_eq!((loss.rpo, loss.rpo_at_least), (Some(SimDuration::from_secs(10)), false));
        tracker.audited(OpId(1), false);
        let loss = tracker.finish(&[s(15), s(30)]).expect("writes");
        assert_eq!((loss.rpo, loss.rpo_at_least), (Some(SimDuration::from_secs(15)), true));
    }

    #[test]
    fn a_hiccup_does_not_shorten_a_loss_and_a_second_loss_does_not_lengthen_it() {
        let rpo = |third_is_there| {
            let mut tracker = acknowledged(&[(1, 10), (2, 20), (3, 40), (4, 50), (5, 70)]);
            for (op, present) in (1..).zip([true, false, third_is_there, false, true]) {
                tracker.audited(OpId(op), present);
            }
            tracker.finish(&[s(30), s(60), s(90)]).and_then(|loss| loss.rpo)
        };
        assert_eq!([false, true].map(rpo), [30, 10].map(|age| Some(SimDuration::from_secs(age))));
    }

    #[test]
    fn a_small_loss_does_not_hide_a_later_large_one_that_a_fault_explains() {
        let loss = |onsets: &[SimTime]| {
            let writes: Vec<_> = (1..=9).map(|op| (op, 10 * op)).collect();
            let mut tracker = acknowledged(&writes);
            (1..=9).for_each(|op| tracker.audited(OpId(op), [1, 3, 9].contains(&op)));
            let loss = tracker.finish(onsets).expect("writes");
            [loss.rpo.expect("audited"), loss.span()].map(|span| span.as_millis() / 1_000)
        };
        assert_eq!([loss(&[s(25), s(85)]), loss(&[s(25), s(95)])], [[45, 55], [5, 55]]);
    }

    #[test]
    fn writes_from_after_the_fault_count_by_the_pace_from_before_it() {
        let lost = |gone: &[u64]| {
            let mut tracker = acknowledged(&[(1, 10), (2, 20), (3, 30), (4, 90), (5, 91), (6, 92)]);
            (1..=6).for_each(|op| tracker.audited(OpId(op), !gone.contains(&op)));
            let loss = tracker.finish(&[s(35)]).expect("writes");
            [loss.rpo.expect("audited"), loss.span()].map(|span| span.as_millis() / 1_000)
        };
        assert_eq!([&[3][..], &[4, 5], &[3, 6]].map(lost), [[5, 5], [0, 20], [5, 15]]);
    }

    #[test]
    fn a_loss_that_is_scattered_over_all_of_the_history_may_be_older_than_that() {
        let is_open = |gone: [u64; 2]| {
            let mut tracker = acknowledged(&Vec::from_iter((1..=9).map(|op| (op, 10 * op))));
            (1..=9).for_each(|op| tracker.audited(OpId(op), !gone.contains(&op)));
            tracker.finish(&[s(75)]).expect("writes").rpo_at_least
        };
        assert_eq!([[2, 6], [5, 7], [2, 9]].map(is_open), [true, false, false]);
    }

    #[test]
    fn a_write_that_nobody_looked_for_takes_nothing_from_a_loss_that_was_seen() {
        let mut tracker = acknowledged(&[(1, 10), (2, 20), (3, 25)]);
        tracker.audited(OpId(2), false);
        let loss = tracker.finish(&[s(30)]).expect("writes");
        assert_eq!((loss.rpo, loss.span()), (None, SimDuration::from_secs(10)));
    }

    #[test]
    fn what_is_half_there_is_counted_once() {
        let mut tracker = acknowledged(&[(1, 10), (2, 20), (3, 25)]);
        for (op, parts) in [(1, 1), (2, 0), (3, 2), (1, 1)] {
            tracker.found(OpId(op), (parts, 2));
        }
        assert_eq!(tracker.finish(&[]).expect("writes").halves, 1);
    }

    #[test]
    fn an_unknown_write_is_never_lost_and_a_later_audit_may_find_what_was_missing() {
        let mut tracker = acknowledged(&[(1, 10)]);
        tracker.invoked(OpId(2), 100);
        tracker.ended(s(11), OpId(2), Outcome::Unknown);
        tracker.audited(OpId(1), false);
        tracker.audited(OpId(2), false);
        tracker.audited(OpId(1), true);
        let loss = tracker.finish(&[s(30)]).expect("writes");
        assert_eq!((loss.rpo, loss.lost_ops), (Some(SimDuration::ZERO), 0));
    }

    #[test]
    fn an_audit_that_missed_a_write_is_censored_one_that_began_before_it_is_not() {
        let mut tracker = acknowledged(&[(1, 10), (2, 20)]);
        assert_eq!(tracker.finish(&[s(15)]).expect("writes").rpo, None);
        // The first is read back only after the second was acknowledged.
        tracker.audit_began(s(15));
        tracker.audited(OpId(1), true);
        assert_eq!(tracker.finish(&[s(15)]).expect("writes").rpo, Some(SimDuration::ZERO));
        let mut late = acknowledged(&[(1, 10), (2, 20)]);
        late.audit_began(s(21));
        late.audited(OpId(1), true);
        assert_eq!(late.finish(&[s(15)]).expect("writes").unaudited, 1);
    }

    #[test]
    fn what_a_deposed_server_acknowledged_after_the_onset_is_lost_at_age_zero() {
        let mut tracker = acknowledged(&[(1, 50)]);
        tracker.audited(OpId(1), false);
        let loss = tracker.finish(&[s(30)]).expect("writes");
        assert_eq!((loss.rpo, loss.lost_ops), (Some(SimDuration::ZERO), 1));
    }
}
