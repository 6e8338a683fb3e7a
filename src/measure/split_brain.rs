//! Split brain: whether two processes held themselves for the only one, and what came of it.
//!
//! Per resource. Grade 0: none. Grade 1, *dual belief*: two processes hold themselves active (or
//! leading) at one instant. A process is *deposed* from the moment another claims the role it
//! holds, until it claims the role anew; to come back under a term that has been overtaken is not
//! that, and who claims it late, beside the holder of a term that copies have promised since, is
//! deposed at once. Grade 2, *stale service*: a deposed process answered a
//! read out of its own state. Grade 3, *divergence*: a deposed process acknowledged a write at or
//! beyond the first position that its successor acknowledged under the claim. (A write of before
//! whose confirmation arrives late lies below that position: the successor has recovered it.) So it
//! is where nobody claims a role, and two stores acknowledge different writes for one place; and
//! where a name led users to one cluster after another, and both acknowledged writes of theirs
//! after that. That both are up is no belief: neither says that it is the only one. And where a
//! former holder comes back under its old term, with *errant* writes: those that it had
//! acknowledged at places that a successor has filled anew.
//!
//! Here: one resource's claims, reads and acknowledgements.
//! Never here: how a claim is won.
//! Modelled on: DESIGN section 1.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Position, Role, Term};

/// When something happened first, and the events that show it.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Moment {
    /// When.
    pub at: SimTime,
    /// What shows it, oldest first.
    pub evidence: Vec<EventId>,
}

/// What was found for one resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct SplitBrain {
    /// Time in which two or more held themselves active.
    pub dual_belief: SimDuration,
    /// They still did when the run ended: a longer one might have made it more.
    #[serde(default)]
    pub dual_is_open: bool,
    /// Reads answered by a deposed process.
    pub stale_reads: u64,
    /// Writes of a deposed or returning process where its successor acknowledged others.
    pub conflicting_writes: u64,
    /// The first moment of grades 1, 2 and 3.
    pub first: [Option<Moment>; 3],
}

impl SplitBrain {
    /// 0 none, 1 dual belief, 2 stale service, 3 divergence.
    pub fn grade(&self) -> u8 {
        (1..=3).rev().find(|grade| self.first[usize::from(*grade) - 1].is_some()).unwrap_or(0)
    }

    /// The first moment of the grade.
    pub fn first_at(&self) -> Option<SimTime> {
        let moment = self.first[usize::from(self.grade().checked_sub(1)?)].as_ref()?;
        Some(moment.at)
    }
}

/// A deposed process's acknowledgements that wait for its successor's first; more are not counted.
const UNDECIDED_MAX: usize = 65_536;

#[derive(Clone, Debug)]
struct Claim {
    by: ProcessId,
    role: Role,
    event: EventId,
    held: bool,
    /// None: a name led there.
    term: Option<Term>,
    /// The last position that it took over, if it said so.
    kept: Option<Position>,
    /// From which position on the log is its own, once it has acknowledged anything.
    acknowledged_first: Option<(Position, EventId)>,
    /// On its own word, while it was the newest claim.
    wrote_last: Option<Position>,
    /// Where it came back under the same term.
    returned: Option<EventId>,
}

/// One resource: claims in order, a process's last one only.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    claims: Vec<Claim>,
    /// The highest term that a copy has promised; without promises terms are each process's own.
    promised: Option<Term>,
    dual_since: Option<SimTime>,
    undecided: OrdMap<Position, (EventId, u64)>,
    /// Places that have two writes.
    collided: OrdSet<Position>,
    found: SplitBrain,
}

impl Tracker {
    pub(super) fn claimed(&mut self, entry: &Stamped, role: Role, term: Term) {
        let is_overtaken = self.claims.iter().any(|claim| Some(term) < claim.term);
        let is_former = |claim: &Claim| (claim.by, claim.term) == (entry.by, Some(term));
        let former = self.claims.iter().position(is_former);
        if let Some(former) = former {
            self.claims[former].returned = Some(entry.event);
            self.count_errant(entry);
        }
        match role {
            Role::Active | Role::Leader => {}
            Role::Standby | Role::Follower | Role::Controller => return,
        }
        match former {
            Some(former) => {
                (self.claims[former].held, self.claims[former].event) = (true, entry.event);
                if !is_overtaken {
                    self.claims[former..].rotate_left(1);
                    self.undecided.clear();
                }
            }
            None => self.holds(entry, role, Some(term)),
        }
        self.believe(entry, role);
    }

    /// A process has started without all that it had stored.
    pub(super) fn has_forgotten(&mut self, by: ProcessId) {
        for claim in self.claims.iter_mut().filter(|claim| claim.by == by) {
            claim.wrote_last = None;
        }
    }

    pub(super) fn promised(&mut self, term: Term) {
        self.promised = self.promised.max(Some(term));
    }

    /// Terms and positions are counted anew.
    pub(super) fn formatted(&mut self) {
        self.promised = None;
        self.claims.retain(|claim| claim.held);
    }

    /// A name leads to its holder from now on.
    pub(super) fn led(&mut self, entry: &Stamped) {
        self.holds(entry, Role::Active, None);
    }

    fn holds(&mut self, entry: &Stamped, role: Role, term: Option<Term>) {
        self.claims.retain(|claim| (claim.by, claim.role) != (entry.by, role));
        let is_ahead = |claim: &Claim| claim.held && claim.role == role && term < claim.term;
        let is_fenced = term.is_some() && term < self.promised;
        let ahead = self.claims.iter().position(is_ahead).filter(|_| is_fenced);
        let claim = Claim {
            by: entry.by,
            role,
            event: entry.event,
            held: true,
            term,
            kept: None,
            acknowledged_first: None,
            wrote_last: None,
            returned: None,
        };
        self.claims.insert(ahead.unwrap_or(self.claims.len()), claim);
        if ahead.is_none() {
            self.undecided.clear(); // they concern the claim before
        }
    }

    pub(super) fn lost(&mut self, entry: &Stamped, role: Role) {
        let lost = |claim: &&mut Claim| (claim.by, claim.role) == (entry.by, role);
        if let Some(claim) = self.claims.iter_mut().find(lost) {
            (claim.held, claim.returned) = (false, None);
        }
        self.believe(entry, role);
    }

    /// A holder drops all behind a position; its own may begin far beyond, as zxids do.
    pub(super) fn truncated(&mut self, by: ProcessId, kept: Position) {
        if let Some(claim) = self.claims.iter_mut().rev().find(|claim| claim.by == by && claim.held)
        {
            claim.kept = Some(kept);
        }
    }

    /// A read answered by its holder.
    pub(super) fn served(&mut self, entry: &Stamped) {
        let Some((deposed, successor)) = self.deposed(entry.by) else { return };
        let evidence = [deposed.event, successor.event, entry.event];
        self.found.stale_reads += 1;
        self.note(2, entry.at, evidence);
    }

    /// A write acknowledged by its writer.
    pub(super) fn acknowledged(&mut self, entry: &Stamped, position: Position) {
        let Some((_, successor)) = self.deposed(entry.by) else {
            return self.acknowledged_by_the_last(entry, position);
        };
        let claimed = successor.event;
        match successor.acknowledged_first {
            Some((first, event)) if first <= position => {
                self.found.conflicting_writes += 1;
                self.note(3, entry.at, [claimed, event, entry.event]);
            }
            Some(_) => {}
            None if self.undecided.len() < UNDECIDED_MAX => {
                self.undecided.entry(position).or_insert((entry.event, 0)).1 += 1;
            }
            None => {}
        }
    }

    /// The same, where the writer does not say that copies have it. Only such writes can be errant:
    /// a quorum's log is cut back by its next leader.
    pub(super) fn wrote(&mut self, entry: &Stamped, position: Position) {
        if let Some(claim) = self.claims.last_mut().filter(|claim| claim.by == entry.by) {
            claim.wrote_last = claim.wrote_last.max(Some(position));
        }
        self.acknowledged(entry, position);
    }

    /// Whoever finds it; each place counts once.
    pub(super) fn collided(&mut self, entry: &Stamped, position: Position) {
        if self.collided.insert(position) {
            self.found.conflicting_writes += 1;
            self.note(3, entry.at, [entry.event]);
        }
    }

    pub(super) fn finish(mut self, end: SimTime) -> SplitBrain {
        if let Some(since) = self.dual_since.take() {
            self.found.dual_belief += end.max(since).since(since);
            self.found.dual_is_open = true;
        }
        self.found
    }

    fn acknowledged_by_the_last(&mut self, entry: &Stamped, position: Position) {
        let held = |claim: &&mut Claim| claim.by == entry.by && claim.held;
        let Some(claim) = self.claims.iter_mut().rev().find(held) else { return };
        if claim.acknowledged_first.is_some() {
            return;
        }
        let position = claim.kept.map_or(position, |kept| Position(kept.0 + 1));
        claim.acknowledged_first = Some((position, entry.event));
        let claimed = claim.event;
        let conflicting = std::mem::take(&mut self.undecided).split_off(&position);
        self.found.conflicting_writes += conflicting.values().map(|(_, count)| count).sum::<u64>();
        if let Some((event, _)) = conflicting.values().min_by_key(|(event, _)| *event) {
            self.note(3, entry.at, [claimed, *event, entry.event]);
        }
        self.count_errant(entry);
    }

    /// Of those who are back, as soon as a successor has written; each write once.
    fn count_errant(&mut self, entry: &Stamped) {
        for at in 0..self.claims.len() {
            let Claim { returned: Some(returned), wrote_last: Some(last), .. } = self.claims[at]
            else {
                continue;
            };
            let successor = self.claims[at + 1..].iter().find_map(|one| one.acknowledged_first);
            let Some((first, wrote)) = successor.filter(|(first, _)| *first <= last) else {
                continue;
            };
            self.claims[at].wrote_last = None;
            self.found.conflicting_writes += last.0 - first.0 + 1;
            self.note(3, entry.at, [wrote.min(returned), wrote.max(returned)]);
        }
    }

    /// The claim that a process holds and the newest claim to the same role, if that is another's.
    fn deposed(&self, by: ProcessId) -> Option<(&Claim, &Claim)> {
        let own = self.claims.iter().rev().find(|claim| claim.by == by && claim.held)?;
        let newest = self.claims.iter().rev().find(|claim| claim.role == own.role)?;
        (newest.by != by).then_some((own, newest))
    }

    fn believe(&mut self, entry: &Stamped, role: Role) {
        let held = |role: Role| self.claims.iter().filter(move |one| one.held && one.role == role);
        let dual = 1 < held(Role::Active).count() || 1 < held(Role::Leader).count();
        match (self.dual_since, dual) {
            (None, true) => {
                let evidence: Vec<_> = held(role).map(|claim| claim.event).collect();
                self.dual_since = Some(entry.at);
                self.note(1, entry.at, evidence);
            }
            (Some(since), false) => {
                self.found.dual_belief += entry.at.since(since);
                self.dual_since = None;
            }
            (None, false) | (Some(_), true) => {}
        }
    }

    fn note(&mut self, grade: usize, at: SimTime, evidence: impl Into<Vec<EventId>>) {
        let moment = || Moment { at, evidence: evidence.into() };
        self.found.first[grade - 1].get_or_insert_with(moment);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NN1: ProcessId = ProcessId(1);
    const NN2: ProcessId = ProcessId(2);

    enum Did {
        Claims,
        /// In this role, under the term that it claimed in that second.
        Returns(Role, u64),
        Dies,
        IsWiped,
        Reads,
        Acks(u64),
        AcksForAQuorum(u64),
        Collides(u64),
        Keeps(u64),
        IsLedTo,
        Promises(u64),
    }

    fn judge(script: &[(u64, ProcessId, Did)]) -> SplitBrain {
        let mut tracker = Tracker::default();
        for (second, by, did) in script {
            let at = SimTime::from_nanos(second * 1_000_000_000);
            let note = crate::engine::note::Note::default();
            let entry = Stamped { at, by: *by, event: EventId(*second), note };
            match did {
                Did::Claims => tracker.claimed(&entry, Role::Active, Term(*second)),
                Did::Returns(role, term) => tracker.claimed(&entry, *role, Term(*term)),
                Did::IsWiped => tracker.has_forgotten(*by),
                Did::Dies => tracker.lost(&entry, Role::Active),
                Did::Reads => tracker.served(&entry),
                Did::Acks(position) => tracker.wrote(&entry, Position(*position)),
                Did::AcksForAQuorum(position) => tracker.acknowledged(&entry, Position(*position)),
                Did::Collides(position) => tracker.collided(&entry, Position(*position)),
                Did::Keeps(position) => tracker.truncated(*by, Position(*position)),
                Did::Promises(term) => tracker.promised(Term(*term)),
                Did::IsLedTo => tracker.led(&entry),
            }
        }
        tracker.finish(SimTime::from_nanos(100_000_000_000))
    }

    #[test]
    fn a_clean_failover_is_no_split_brain() {
        use Did::{Acks, Claims, Dies, Reads};
        let script = [
            (1, NN1, Claims),
            (2, NN1, Acks(5)),
            (3, NN1, Dies),
            (4, NN2, Claims),
            (5, NN2, Acks(6)),
            (6, NN2, Reads),
        ];
        assert_eq!(judge(&script), SplitBrain::default());
    }

    #[test]
    fn a_late_claim_under_a_fenced_term_deposes_nobody_but_its_own_maker() {
        use Did::{Claims, Promises, Reads, Returns};
        let script = [
            (3, NN2, Promises(3)),
            (3, NN2, Claims),
            (4, NN1, Returns(Role::Active, 2)),
            (5, NN1, Reads),
            (6, NN2, Reads),
            (7, NN2, Reads),
        ];
        assert_eq!(judge(&script).stale_reads, 1);
        assert_eq!(judge(&script[1..]).stale_reads, 2, "terms that each counts for itself");
    }

    #[test]
    fn two_that_believe_are_grade_one_and_the_seconds_are_counted() {
        use Did::{Claims, Dies};
        let found = judge(&[(1, NN1, Claims), (10, NN2, Claims), (25, NN1, Dies)]);
        assert_eq!((found.grade(), found.dual_belief), (1, SimDuration::from_secs(15)));
        let endless = judge(&[(1, NN1, Claims), (10, NN2, Claims)]);
        assert_eq!([found.dual_is_open, endless.dual_is_open], [false, true]);
        assert_eq!(found.first[0].as_ref().expect("moment").evidence, [EventId(1), EventId(10)]);
        let to_the_end = judge(&[(1, NN1, Claims), (10, NN2, Claims)]);
        assert_eq!(to_the_end.dual_belief, SimDuration::from_secs(90));
    }

    #[test]
    fn a_read_of_the_deposed_is_grade_two_even_when_its_successor_is_dead() {
        use Did::{Claims, Dies, Reads};
        let found = judge(&[(1, NN1, Claims), (2, NN2, Claims), (3, NN2, Dies), (4, NN1, Reads)]);
        assert_eq!((found.grade(), found.stale_reads), (2, 1));
        assert_eq!(found.first_at(), Some(SimTime::from_nanos(4_000_000_000)));
        let again = judge(&[(1, NN1, Claims), (2, NN2, Claims), (3, NN1, Claims), (4, NN1, Reads)]);
        assert_eq!(again.stale_reads, 0, "it claimed the role anew");
    }

    #[test]
    fn two_that_acknowledge_the_same_place_are_grade_three_in_either_order() {
        use Did::{Acks, Claims};
        let script = [(1, NN1, Claims), (2, NN2, Claims), (3, NN2, Acks(6)), (4, NN1, Acks(6))];
        let found = judge(&script);
        assert_eq!((found.grade(), found.conflicting_writes), (3, 1));
        let evidence = &found.first[2].as_ref().expect("moment").evidence;
        assert_eq!(*evidence, [EventId(2), EventId(3), EventId(4)]);

        let script = [(1, NN1, Claims), (2, NN2, Claims), (3, NN1, Acks(6)), (4, NN2, Acks(6))];
        let found = judge(&script);
        assert_eq!((found.conflicting_writes, found.first_at()), (1, Some(t(4))));
    }

    #[test]
    fn users_who_stay_behind_diverge_from_those_who_were_led_away() {
        use Did::{Acks, IsLedTo, Reads};
        let moved = [(1, NN1, IsLedTo), (2, NN1, Acks(0)), (3, NN2, IsLedTo), (4, NN2, Acks(0))];
        assert_eq!(judge(&moved), SplitBrain::default());
        let stay = [(1, NN1, IsLedTo), (2, NN2, IsLedTo), (3, NN1, Acks(0)), (4, NN2, Acks(0))];
        assert_eq!((judge(&stay).grade(), judge(&stay).first_at()), (3, Some(t(4))));
        assert_eq!(judge(&stay[..3]).grade(), 0, "there is nothing to diverge from");
        assert_eq!(judge(&[(1, NN1, IsLedTo), (2, NN2, IsLedTo), (3, NN1, Reads)]).grade(), 2);
    }

    #[test]
    fn a_place_with_two_writes_is_grade_three_and_counts_once() {
        use Did::Collides;
        let found = judge(&[(1, NN1, Collides(5)), (2, NN2, Collides(5)), (3, NN2, Collides(6))]);
        assert_eq!((found.grade(), found.conflicting_writes), (3, 2));
        assert_eq!(found.first_at(), Some(t(1)));
    }

    #[test]
    fn a_confirmation_that_arrives_late_is_lawful() {
        use Did::{Acks, Claims};
        let late = [(1, NN1, Claims), (2, NN2, Claims), (3, NN1, Acks(5)), (4, NN2, Acks(6))];
        assert_eq!(judge(&late).conflicting_writes, 0);
        let later = [(1, NN1, Claims), (2, NN2, Claims), (3, NN2, Acks(6)), (4, NN1, Acks(5))];
        assert_eq!(judge(&later).grade(), 1);
    }

    #[test]
    fn who_returns_with_errant_writes_is_grade_three() {
        use Did::{Acks, Claims, Dies, IsWiped, Returns};
        let after = |rest: Vec<(u64, ProcessId, Did)>| {
            let before = [(1, NN1, Claims), (2, NN1, Acks(8)), (3, NN1, Dies), (4, NN2, Claims)];
            let found = judge(&before.into_iter().chain(rest).collect::<Vec<_>>());
            (found.grade(), found.conflicting_writes, found.first_at())
        };
        let back = |second| (second, NN1, Returns(Role::Standby, 1));
        assert_eq!(after(vec![(5, NN2, Acks(6)), back(6), back(7)]), (3, 3, Some(t(6))));
        assert_eq!(after(vec![back(5), (6, NN2, Acks(6))]), (3, 3, Some(t(6))));
        assert_eq!(after(vec![(5, NN2, Acks(8)), (6, NN1, Returns(Role::Active, 1))]).1, 1);
        assert_eq!(after(vec![(5, NN2, Acks(6))]).0, 0, "who stays away has lost them");
        assert_eq!(after(vec![(5, NN2, Acks(9)), back(6)]).0, 0, "its successor has all");
        assert_eq!(after(vec![(5, NN2, Acks(6)), (6, NN1, IsWiped), back(7)]).0, 0);
        let restarts = (7, NN2, Returns(Role::Active, 4));
        let restarted =
            vec![(5, NN2, Acks(6)), (6, NN2, Dies), restarts, (8, NN2, Acks(9)), back(9)];
        assert_eq!(after(restarted), (3, 3, Some(t(9))));
        let gone_again =
            vec![(5, NN1, Returns(Role::Active, 1)), (6, NN1, Dies), (7, NN2, Acks(6))];
        assert_eq!(after(gone_again).1, 0, "it was back, and is no more");
        let copied_anew = (6, NN1, Returns(Role::Standby, 0));
        assert_eq!(after(vec![(5, NN2, Acks(6)), copied_anew]).0, 0);
    }

    /// Kudu's replicas do not sync: all of them may have lost the same end.
    #[test]
    fn what_a_whole_quorum_has_lost_is_no_divergence() {
        use Did::{AcksForAQuorum, Claims, Dies, Returns};
        let lost = [(1, NN1, Claims), (2, NN1, AcksForAQuorum(8)), (3, NN1, Dies)];
        let back = (4, NN1, Returns(Role::Follower, 1));
        let anew = [back, (5, NN2, Claims), (6, NN2, AcksForAQuorum(6))];
        assert_eq!(judge(&lost.into_iter().chain(anew).collect::<Vec<_>>()).grade(), 0);
    }

    #[test]
    fn who_comes_back_under_its_old_term_deposes_nobody() {
        use Did::{Claims, Dies, Reads, Returns};
        let read_by = |reader| {
            let back = (4, NN1, Returns(Role::Active, 1));
            judge(&[(1, NN1, Claims), (2, NN1, Dies), (3, NN2, Claims), back, (5, reader, Reads)])
        };
        assert_eq!([NN1, NN2].map(|reader| read_by(reader).grade()), [2, 1]);
    }

    fn t(second: u64) -> SimTime {
        SimTime::from_nanos(second * 1_000_000_000)
    }

    #[test]
    fn where_positions_leap_all_behind_what_the_successor_kept_diverges() {
        use Did::{AcksForAQuorum as Acks, Claims, Keeps};
        let grade = |late| {
            judge(&[
                (1, NN1, Claims),
                (2, NN2, Claims),
                (3, NN2, Keeps(102)),
                (4, NN2, Acks(201)),
                (5, NN1, Acks(late)),
            ])
            .grade()
        };
        assert_eq!([102, 103].map(grade), [1, 3]);
    }
}
