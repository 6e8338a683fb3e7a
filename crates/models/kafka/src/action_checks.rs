//! Checks that what a Kafka process has received justifies its actions.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Monotonic, SimDuration};
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::log::{Entry, EpochEnd};
use crate::protocol::partition::ReplicaSet;
use crate::protocol::record::{LogRecord, Offsets};

/// A follower may extend its log only if its last entry is also the leader's.
pub(crate) fn may_follow(
    own: Option<&Entry<LogRecord>>,
    leaders: Option<&Entry<LogRecord>>,
) -> Checked {
    require(invariants::KAFKA_FOLLOWER_MATCHES_LEADER, own == leaders)
}

/// When a KRaft voter last received anything from each other voter.
#[derive(Clone, Default)]
pub(crate) struct QuorumContact(OrdMap<ProcessId, Monotonic>);

impl QuorumContact {
    pub(crate) fn on_message(&mut self, voter: ProcessId, now: Monotonic) {
        let last = self.0.entry(voter).or_insert(now);
        *last = now.max(*last);
    }

    /// A leader may serve metadata only while it is in contact with a majority.
    pub(crate) fn may_lead(&self, voters: usize, limit: SimDuration, now: Monotonic) -> Checked {
        let recent = self.0.values().filter(|at| now.since(**at) <= limit).count();
        require(invariants::KRAFT_LEADER_HAS_QUORUM, voters / 2 <= recent)
    }
}

/// With different epochs, the leader or the follower has missed an election.
pub(crate) const fn may_serve_fetch(own_epoch: u32, followers_epoch: u32) -> Checked {
    require(invariants::KAFKA_LEADER_SERVES_ITS_EPOCH, own_epoch == followers_epoch)
}

/// What the followers of a partition have fetched since this replica took over.
#[derive(Clone, Default)]
pub(crate) struct Replication {
    fetched: OrdMap<u8, usize>,
    /// The highest offset that the whole ISR had reached while it was large enough.
    committed: usize,
    /// The log's end at the takeover. An earlier leader may have committed all of it.
    inherited: usize,
}

impl Replication {
    pub(crate) const fn new(high_watermark: usize, end_offset: usize) -> Replication {
        Replication { fetched: OrdMap::new(), committed: high_watermark, inherited: end_offset }
    }

    pub(crate) fn on_fetch(&mut self, slot: u8, offset: usize) {
        let fetched = self.fetched.entry(slot).or_default();
        *fetched = offset.max(*fetched);
    }

    /// Call it whenever the ISR, a follower's offset or the leader's own end has changed.
    pub(crate) fn on_progress(&mut self, isr: ReplicaSet, min_isr: u64, leader: u8, end: usize) {
        if min_isr <= isr.count() {
            let followers = isr.slots().filter(|slot| *slot != leader);
            let offsets = followers.map(|slot| self.fetched.get(&slot).copied().unwrap_or(0));
            self.committed = self.committed.max(offsets.fold(end, usize::min));
        }
    }

    pub(crate) const fn may_acknowledge(&self, end: usize) -> Checked {
        require(invariants::KAFKA_WRITE_REACHES_ISR, end <= self.committed)
    }

    /// A consumer must not see a record that the next leader may lack.
    pub(crate) const fn may_serve_read(&self, end: usize) -> Checked {
        require(invariants::KAFKA_READS_ARE_COMMITTED, end <= self.committed)
    }

    /// Any member of the ISR may be elected, so it needs every record that may be committed.
    pub(crate) fn may_expand_isr(&self, offset: usize, high_watermark: usize) -> Checked {
        require(
            invariants::KAFKA_ISR_MEMBER_IS_CAUGHT_UP,
            self.inherited.max(high_watermark) <= offset,
        )
    }
}

/// A group's offsets must be those of a commit that was `acknowledged`, or of one stored after it.
/// `stored` is all its commits, in the log's order. The loss of a commit is a loss of records,
/// which the checkers of logs report.
pub(crate) fn may_return_offsets<'a>(
    stored: impl Iterator<Item = &'a Offsets>,
    acknowledged: &Offsets,
    returned: &Offsets,
) -> Checked {
    let since = Vec::from_iter(stored.skip_while(|commit| *commit != acknowledged));
    let is_current = |(partition, _): &(usize, usize)| {
        let offset = returned.iter().find(|(known, _)| known == partition);
        offset.is_some_and(|offset| since.iter().any(|commit| commit.contains(offset)))
    };
    require(
        invariants::KAFKA_OFFSETS_DO_NOT_GO_BACK,
        since.is_empty() || acknowledged.iter().all(is_current),
    )
}

/// The last vote that a KRaft voter has cast, with its epoch.
#[derive(Clone, Default)]
pub(crate) struct LastVote(pub(crate) Option<(u32, ProcessId)>);

impl LastVote {
    pub(crate) fn may_vote(
        &mut self,
        epoch: u32,
        candidate: ProcessId,
        candidate_end: EpochEnd,
        own_end: EpochEnd,
    ) -> Checked {
        let last = self.0.replace((epoch, candidate));
        let is_only = last.is_none_or(|last| last.0 < epoch || last == (epoch, candidate));
        require(invariants::KRAFT_VOTE_IS_SAFE, is_only && own_end <= candidate_end)
    }
}

/// The most recent log that each other KRaft voter has reported in a fetch.
#[derive(Clone, Default)]
pub(crate) struct VoterLogs(OrdMap<ProcessId, EpochEnd>);

impl VoterLogs {
    pub(crate) fn on_fetch(&mut self, voter: ProcessId, end: EpochEnd) {
        let last = self.0.entry(voter).or_default();
        *last = end.max(*last);
    }

    /// A log that ends in an earlier epoch can still be overwritten (Raft §5.4.2).
    pub(crate) fn may_commit(&self, epoch: u32, offset: usize, voters: usize) -> Checked {
        let others = self.0.values().filter(|end| EpochEnd { epoch, offset } <= **end).count();
        require(invariants::KRAFT_COMMIT_HAS_QUORUM, voters / 2 <= others)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_a_fetch_of_another_epoch() {
        assert_eq!([1, 2, 3].map(|epoch| may_serve_fetch(2, epoch).is_ok()), [false, true, false]);
    }

    #[test]
    fn write_needs_the_whole_isr_at_its_minimum_size() {
        let mut replication = Replication::new(0, 0);
        replication.on_fetch(1, 5);
        for (size, holds) in [(3, false), (1, false), (2, true)] {
            replication.on_progress(ReplicaSet::of(0..size), 2, 0, 5);
            assert_eq!(replication.may_acknowledge(5).is_ok(), holds);
            assert_eq!(replication.may_serve_read(5).is_ok(), holds);
        }
    }

    #[test]
    fn isr_member_needs_the_inherited_and_committed_records() {
        let replication = Replication::new(2, 5);
        assert!(replication.may_expand_isr(4, 2).is_err());
        assert!(replication.may_expand_isr(5, 6).is_err());
        assert_eq!(replication.may_expand_isr(6, 6), Ok(()));
    }

    #[test]
    fn offsets_are_no_older_than_the_acknowledged_commit() {
        let stored = [3, 7, 5].map(|offset| Offsets::from([(0, offset)]));
        let none = Offsets::default();
        let holds = |returned| may_return_offsets(stored.iter(), &stored[1], returned).is_ok();
        assert_eq!(stored.each_ref().map(holds), [false, true, true]);
        assert!(!holds(&none));
    }

    #[test]
    fn kraft_vote_is_unique_and_for_a_current_log() {
        let (mut vote, own) = (LastVote::default(), EpochEnd { epoch: 1, offset: 5 });
        for (candidate, holds) in [(1, true), (1, true), (2, false)] {
            assert_eq!(vote.may_vote(2, ProcessId(candidate), own, own).is_ok(), holds);
        }
        assert!(vote.may_vote(3, ProcessId(2), EpochEnd::default(), own).is_err());
    }

    #[test]
    fn kraft_commit_needs_a_majority_in_its_epoch() {
        let mut logs = VoterLogs::default();
        for (epoch, offset, holds) in [(1, 9, false), (2, 4, false), (2, 5, true)] {
            logs.on_fetch(ProcessId(1), EpochEnd { epoch, offset });
            assert_eq!(logs.may_commit(2, 5, 3).is_ok(), holds);
        }
    }
}
