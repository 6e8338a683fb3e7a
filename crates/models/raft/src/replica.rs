//! State common to all Raft roles: the log, the term, the commit index and the failure detector.
//!
//! Follows Kudu `consensus/raft_consensus.cc` and `pending_rounds.cc`.

use hadr_core::engine::time::{Monotonic, SimDuration};

use super::election::Election;
use super::leader::LeaderState;
use super::messages::Effect;
use super::types::{Config, Content, Entry, OpId, PersistentState, Server, Settings, Wait};

/// A replica's effects, in emission order.
pub type Effects<C> = Vec<Effect<C>>;

/// One member of a Raft group that replicates commands of type `C`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica<C> {
    pub(super) me: Server,
    pub(super) settings: Settings,
    pub(super) persistent: PersistentState,
    /// `log[n]` has index n + 1.
    pub(super) log: Vec<Entry<C>>,
    pub(super) committed: u64,
    pub(super) leader: Option<Server>,
    /// `last_received_cur_leader`
    pub(super) last_from_leader: OpId,
    /// Votes are refused until then, because the leader was recently alive.
    pub(super) withhold_votes_until: Monotonic,
    /// Elections lost since there was last a leader.
    pub(super) failed_elections: u32,
    pub(super) detector_enabled: bool,
    pub(super) election: Option<Election>,
    pub(super) rounds: u32,
    pub(super) leader_state: Option<LeaderState>,
}

impl<C: Clone> Replica<C> {
    /// Restores a replica from its persisted state, log and commit index.
    pub fn new(
        (me, settings): (Server, Settings),
        persistent: PersistentState,
        log: Vec<Entry<C>>,
        committed: u64,
    ) -> Replica<C> {
        Replica {
            me,
            settings,
            persistent,
            log,
            committed,
            leader: None,
            last_from_leader: OpId::NONE,
            withhold_votes_until: Monotonic::default(),
            failed_elections: 0,
            detector_enabled: false,
            election: None,
            rounds: 0,
            leader_state: None,
        }
    }

    /// Starts the replica. In term 0, the first election timeout is shortened.
    pub fn start(&mut self, now: Monotonic, out: &mut Effects<C>) {
        let is_new = self.persistent.term == 0;
        let soon = Wait { least: SimDuration::ZERO, most: self.settings.heartbeat };
        self.update_failure_detector(if is_new { soon } else { self.election_timeout() }, out);
        if self.detector_enabled && self.config().voters().count() == 1 {
            self.on_election_timeout(now, out);
        }
        out.push(Effect::Changed);
    }

    /// The ID of the entry at `index`.
    pub(super) fn id_at(&self, index: u64) -> Option<OpId> {
        match index.checked_sub(1) {
            None => Some(OpId::NONE),
            Some(at) => self
                .log
                .get(usize::try_from(at).expect("the index fits in usize"))
                .map(|entry| entry.id),
        }
    }

    /// The ID of the last log entry.
    pub fn last(&self) -> OpId {
        self.log.last().map_or(OpId::NONE, |entry| entry.id)
    }

    /// All log entries, including uncommitted ones.
    pub fn log(&self) -> &[Entry<C>] {
        &self.log
    }

    /// The commit index.
    pub const fn committed(&self) -> u64 {
        self.committed
    }

    /// The current term.
    pub const fn term(&self) -> u64 {
        self.persistent.term
    }

    /// The known leader, which may be this replica.
    pub const fn leader(&self) -> Option<Server> {
        self.leader
    }

    pub const fn is_leader(&self) -> bool {
        self.leader_state.is_some()
    }

    /// The last committed configuration.
    pub const fn committed_config(&self) -> &Config {
        &self.persistent.config
    }

    /// The state for a tablet copy: everything except the vote.
    pub fn copy(&self) -> (PersistentState, Vec<Entry<C>>, u64) {
        let persistent = PersistentState { vote: None, ..self.persistent.clone() };
        (persistent, self.log.clone(), self.committed)
    }

    pub(super) fn entries_from(&self, index: u64) -> &[Entry<C>] {
        let at = usize::try_from(index.saturating_sub(1)).expect("the index fits in usize");
        self.log.get(at..).unwrap_or_default()
    }

    /// The latest uncommitted configuration, if any.
    pub fn pending_config(&self) -> Option<&Config> {
        let pending = self.entries_from(self.committed + 1).iter().rev();
        pending
            .filter_map(|entry| match &entry.content {
                Content::Config(config) => Some(config),
                Content::NoOp | Content::Write(_) => None,
            })
            .next()
    }

    /// The active configuration. A change takes effect when it is appended, before it commits.
    pub fn config(&self) -> &Config {
        self.pending_config().unwrap_or(&self.persistent.config)
    }

    /// `MinimumElectionTimeout` with the default jitter.
    pub(super) fn election_timeout(&self) -> Wait {
        Wait::about(self.settings.silence_max)
    }

    /// `LeaderElectionExpBackoffDelta`: the upper bound grows by 50% with each lost election.
    pub(super) fn backoff(&self) -> Wait {
        let least = self.settings.silence_max;
        let mut most = least;
        for _ in 0..=self.failed_elections.min(16) {
            most = most.scaled(3, 2).min(self.settings.backoff_max);
        }
        Wait { least, most: most.max(least) }
    }

    /// `SnoozeFailureDetector`
    pub(super) fn snooze(&self, wait: Wait, out: &mut Effects<C>) {
        if self.detector_enabled {
            out.push(Effect::Watch(wait));
        }
    }

    /// `EnableFailureDetector`
    pub(super) fn enable_failure_detector(&mut self, wait: Wait, out: &mut Effects<C>) {
        if !std::mem::replace(&mut self.detector_enabled, true) {
            out.push(Effect::Watch(wait));
        }
    }

    /// `UpdateFailureDetectorState`: the detector runs only on voters other than the leader.
    pub(super) fn update_failure_detector(&mut self, wait: Wait, out: &mut Effects<C>) {
        if self.leader != Some(self.me) && self.config().is_voter(self.me) {
            self.enable_failure_detector(wait, out);
        } else if std::mem::take(&mut self.detector_enabled) {
            out.push(Effect::Rest);
        }
    }

    /// `HandleTermAdvance`. Pass `persist = false` if the caller saves the state next.
    pub(super) fn advance_term(&mut self, term: u64, persist: bool, out: &mut Effects<C>) {
        if self.leader_state.take().is_some() {
            out.push(Effect::StepsDown);
            self.leader = None;
            self.update_failure_detector(self.election_timeout(), out);
        }
        (self.persistent.term, self.persistent.vote) = (term, None);
        if persist {
            out.push(Effect::Save(self.persistent.clone()));
        }
        (self.leader, self.last_from_leader) = (None, OpId::NONE);
    }

    pub(super) fn append(&mut self, entries: Vec<Entry<C>>, out: &mut Effects<C>) {
        let changes_config =
            entries.iter().any(|entry| matches!(entry.content, Content::Config(_)));
        self.log.extend(entries.iter().cloned());
        out.push(Effect::Append(entries));
        if changes_config {
            self.update_failure_detector(self.election_timeout(), out);
        }
    }

    /// Drops the entries after index `keep`, which must be uncommitted.
    pub(super) fn truncate(&mut self, keep: u64, out: &mut Effects<C>) {
        self.log.truncate(usize::try_from(keep).expect("the index fits in usize"));
        self.update_failure_detector(self.election_timeout(), out);
    }

    /// `AdvanceCommittedIndex`
    pub(super) fn commit(&mut self, index: u64, out: &mut Effects<C>) {
        while self.committed < index {
            let at = usize::try_from(self.committed).expect("the index fits in usize");
            let Some(entry) = self.log.get(at).cloned() else { return };
            self.committed += 1;
            if let Content::Config(config) = &entry.content {
                self.persistent.config = config.clone();
                out.push(Effect::Save(self.persistent.clone()));
                out.push(Effect::Changed);
            }
            out.push(Effect::Commit(entry));
        }
    }
}
