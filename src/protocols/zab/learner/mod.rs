//! Learner: one follower, from the connect to the end of broadcast.
//!
//! Here: the connect and its retries, discovery, following.
//! Never here: synchronization (`syncing`), sessions, forwarded requests.
//! Modelled on: 3.8.4 `Learner`, `Follower`, `FollowerZooKeeperServer`, `SendAckRequestProcessor`.

mod reconfig;
mod syncing;

use std::collections::VecDeque;

use super::core::{Core, Turn};
use super::interface::{Effect, Leave, Logged, Machine, Timer, ToLeader, ToLearner};
use super::rules::{Ending, SyncMode};
use super::types::{Epoch, Sid, Zxid};
use super::verifier::QuorumVerifier;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// `connectToLeader` tries.
const CONNECT_TRIES: u32 = 5;

/// Where the thread stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// A connect is under way.
    Connecting,
    /// Between two connects.
    RetrySleep,
    /// Reads LEADERINFO.
    AwaitLeaderInfo,
    /// Writes `acceptedEpoch`.
    PersistAccepted,
    /// Reads DIFF, TRUNC or SNAP.
    AwaitMode,
    /// Reads until NEWLEADER.
    Sync,
    /// Writes NEWLEADER's configuration, before anything else is done about it.
    PersistViews,
    /// Writes at NEWLEADER.
    AtNewLeader,
    /// Reads until UPTODATE.
    Sync2,
    /// Writes at UPTODATE.
    AtUpToDate,
    /// Serves.
    Follow,
}

/// A follower of one leader. All volatile.
#[derive(Clone, Debug)]
pub struct Learner<M: Machine> {
    leader: Sid,
    phase: Phase,
    tries: u32,
    began: Monotonic,
    last_heard: Monotonic,
    /// As read before FOLLOWERINFO.
    last_zxid: Zxid,
    epoch: Epoch,
    /// `newLeaderQV`.
    config: QuorumVerifier,
    mode: SyncMode,
    snapshot_needed: bool,
    write_to_log: bool,
    /// `packetsNotLogged`.
    not_committed: VecDeque<Logged<M::Txn>>,
    /// `packetsCommitted`.
    committed: VecDeque<Zxid>,
    /// The last proposal of the sync.
    last_queued: Zxid,
    /// `pendingTxns`: logged or on the way, not committed.
    pending: VecDeque<Logged<M::Txn>>,
    /// Steps at NEWLEADER that are done.
    steps_done: usize,
    /// Acknowledgements of transactions that wait for UPTODATE.
    held_acks: Option<Vec<Zxid>>,
    /// Packets that came while the thread wrote.
    inbox: VecDeque<ToLearner<M>>,
    lost: bool,
    /// `State.ERROR` of its server: a write to the log failed.
    failed: bool,
}

impl<M: Machine> Learner<M> {
    /// `followLeader`: connects.
    pub fn new(leader: Sid, core: &Core<M>, turn: &mut Turn<'_, M>) -> Learner<M> {
        let mut learner = Learner {
            leader,
            phase: Phase::Connecting,
            tries: 0,
            began: turn.now,
            last_heard: turn.now,
            last_zxid: Zxid::ZERO,
            epoch: Epoch(0),
            config: QuorumVerifier::STATIC,
            mode: SyncMode::None,
            snapshot_needed: true,
            write_to_log: false,
            not_committed: VecDeque::new(),
            committed: VecDeque::new(),
            last_queued: Zxid::ZERO,
            pending: VecDeque::new(),
            steps_done: 0,
            held_acks: None,
            inbox: VecDeque::new(),
            lost: false,
            failed: false,
        };
        learner.dial(core.settings.connect_time(), turn);
        learner
    }

    /// Whether the server runs.
    pub fn following(&self) -> bool {
        self.phase == Phase::Follow
    }

    /// How its service ends if it ends now.
    pub fn ending(&self) -> Ending {
        match (self.phase, self.mode) {
            (Phase::Follow, _) => Ending::Served,
            (Phase::AtNewLeader | Phase::Sync2 | Phase::AtUpToDate, SyncMode::None) => {
                Ending::Unserved
            }
            (_, SyncMode::None) => Ending::Early,
            (_, mode) => Ending::Syncing(mode),
        }
    }

    /// Whether its server has failed and the thread has not looked yet.
    pub const fn failed(&self) -> bool {
        self.failed
    }

    /// The log thread has ended: the loop ends after the next packet. Before UPTODATE nobody
    /// looks, and `startServing` overwrites the state: the leader closes a follower that
    /// acknowledges nothing.
    pub fn log_failed(&mut self, core: &mut Core<M>) -> Result<(), Leave> {
        let awaited = self.awaits_log(core);
        core.log.fail();
        self.failed = mutation!("zab/ignore-dead-log-thread", self.following(), false)
            && core.rules.leading.minds_its_log;
        if awaited {
            return Err(Leave("Exception when following the leader")); // it waits for the log
        }
        Ok(())
    }

    /// Whom it follows.
    pub const fn leader(&self) -> Sid {
        self.leader
    }

    /// The leader's reign.
    pub const fn epoch(&self) -> Epoch {
        self.epoch
    }

    fn dial(&mut self, remaining: SimDuration, turn: &mut Turn<'_, M>) {
        self.phase = Phase::Connecting;
        self.tries += 1;
        turn.ask(Effect::DialLeader(self.leader));
        turn.ask(Effect::Arm(Timer::Learner, remaining));
    }

    /// A connect failed: sleep and try again, within tries and budget.
    pub fn refused(&mut self, core: &Core<M>, turn: &mut Turn<'_, M>) -> Result<(), Leave> {
        if self.phase != Phase::Connecting {
            return Ok(());
        }
        let budget = core.settings.connect_time();
        let remaining = budget.saturating_sub(turn.now.since(self.began));
        if remaining <= core.settings.connect_retry || CONNECT_TRIES <= self.tries {
            return Err(Leave("Failed connect to leader"));
        }
        self.phase = Phase::RetrySleep;
        turn.ask(Effect::Arm(Timer::Learner, core.settings.connect_retry));
        Ok(())
    }

    /// `registerWithLeader`.
    pub fn connected(&mut self, core: &Core<M>, turn: &mut Turn<'_, M>) {
        if self.phase != Phase::Connecting {
            return;
        }
        self.last_zxid = core.db.last_processed();
        self.phase = Phase::AwaitLeaderInfo;
        self.last_heard = turn.now;
        let (sid, accepted_epoch) = (core.settings.me, core.bid());
        let version = core.config().version;
        turn.ask(Effect::ToLeader(ToLeader::FollowerInfo { sid, accepted_epoch, version }));
        turn.ask(Effect::Arm(Timer::Learner, core.settings.init_time()));
    }

    /// The connection ended. While the thread writes, it hears of it afterwards.
    pub fn lost(&mut self) -> Result<(), Leave> {
        if self.writing() {
            self.lost = true;
            return Ok(());
        }
        Err(Leave("Exception when following the leader"))
    }

    /// The connect's budget, the sleep between two tries, or a read timed out.
    pub fn timer(&mut self, core: &Core<M>, turn: &mut Turn<'_, M>) -> Result<(), Leave> {
        match self.phase {
            Phase::Connecting => {
                turn.ask(Effect::HangUp);
                self.refused(core, turn)
            }
            Phase::RetrySleep => {
                let spent = turn.now.since(self.began);
                let remaining = core.settings.connect_time().saturating_sub(spent);
                if remaining.is_zero() {
                    return Err(Leave("connectToLeader exceeded on retries"));
                }
                self.dial(remaining, turn);
                Ok(())
            }
            Phase::AwaitLeaderInfo
            | Phase::AwaitMode
            | Phase::Sync
            | Phase::Sync2
            | Phase::Follow => {
                let (limit, silent) = (self.read_limit(core), turn.now.since(self.last_heard));
                if limit <= silent {
                    return Err(Leave("SocketTimeoutException: Read timed out"));
                }
                turn.ask(Effect::Arm(Timer::Learner, limit - silent));
                Ok(())
            }
            Phase::PersistAccepted
            | Phase::PersistViews
            | Phase::AtNewLeader
            | Phase::AtUpToDate => Ok(()),
        }
    }

    const fn read_limit(&self, core: &Core<M>) -> SimDuration {
        match self.phase {
            Phase::Sync2 | Phase::AtUpToDate | Phase::Follow => core.settings.sync_time(),
            Phase::Connecting
            | Phase::RetrySleep
            | Phase::AwaitLeaderInfo
            | Phase::PersistAccepted
            | Phase::AwaitMode
            | Phase::Sync
            | Phase::AtNewLeader
            | Phase::PersistViews => core.settings.init_time(),
        }
    }

    const fn writing(&self) -> bool {
        matches!(
            self.phase,
            Phase::PersistAccepted | Phase::PersistViews | Phase::AtNewLeader | Phase::AtUpToDate
        )
    }

    /// A packet of the leader.
    pub fn packet(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        if self.writing() {
            self.inbox.push_back(packet);
            return Ok(());
        }
        self.last_heard = turn.now;
        self.mind_config(&packet, core, turn)?;
        match self.phase {
            Phase::PersistViews => {
                self.inbox.push_front(packet);
                Ok(())
            }
            Phase::AwaitLeaderInfo => self.leader_info(&packet, core, turn),
            Phase::AwaitMode => self.begin_sync(packet, core, turn),
            Phase::Sync => self.sync(packet, core, turn),
            Phase::Sync2 => self.sync_2(packet, core, turn),
            Phase::Follow => {
                self.follow(packet, core, turn);
                if core.designated.is_some() {
                    return Err(reconfig::MAJOR_CHANGE);
                }
                if self.failed { Err(Leave("Unexpected internal error")) } else { Ok(()) }
            }
            Phase::Connecting
            | Phase::RetrySleep
            | Phase::PersistAccepted
            | Phase::AtNewLeader
            | Phase::AtUpToDate => Err(Leave("a packet before the connection")),
        }
    }

    fn leader_info(
        &mut self,
        packet: &ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        let ToLearner::LeaderInfo { epoch } = *packet else {
            return Err(Leave("First packet should have been LEADERINFO"));
        };
        let promised = core.promised();
        if epoch < promised {
            return Err(Leave("Leaders epoch is less than accepted epoch"));
        }
        self.epoch = epoch;
        if promised < epoch {
            self.phase = Phase::PersistAccepted;
            core.promise(epoch, turn);
            return Ok(());
        }
        self.ack_epoch(None, turn);
        Ok(())
    }

    fn ack_epoch(&mut self, current_epoch: Option<Epoch>, turn: &mut Turn<'_, M>) {
        let last_zxid = self.last_zxid;
        turn.ask(Effect::ToLeader(ToLeader::AckEpoch { current_epoch, last_zxid }));
        self.phase = Phase::AwaitMode;
    }

    /// `acceptedEpoch` is durable: only now the promise is sent.
    pub fn accepted_epoch_written(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        if self.phase != Phase::PersistAccepted {
            return Ok(());
        }
        core.accepted_epoch = self.epoch;
        self.ack_epoch(Some(core.current_epoch), turn);
        self.resume(core, turn)
    }

    /// Reads what came while the thread wrote.
    fn resume(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) -> Result<(), Leave> {
        self.last_heard = turn.now;
        turn.ask(Effect::Arm(Timer::Learner, self.read_limit(core)));
        while !self.writing() {
            match self.inbox.pop_front() {
                Some(packet) => self.packet(packet, core, turn)?,
                None if self.lost => return Err(Leave("Exception when following the leader")),
                None => return Ok(()),
            }
        }
        Ok(())
    }

    fn follow(&mut self, packet: ToLearner<M>, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        match packet {
            ToLearner::Ping { zxid } => turn.ask(Effect::ReplyPing(zxid)),
            ToLearner::Proposal(logged) => {
                self.log_request(logged, core);
                core.kick_log(turn);
            }
            ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. } => {
                self.commit(zxid, core, turn)
            }
            ToLearner::LeaderInfo { .. }
            | ToLearner::Diff { .. }
            | ToLearner::Trunc { .. }
            | ToLearner::Snap { .. }
            | ToLearner::NewLeader { .. }
            | ToLearner::UpToDate
            | ToLearner::Other => {}
        }
    }

    /// `FollowerZooKeeperServer#logRequest`.
    fn log_request(&mut self, logged: Logged<M::Txn>, core: &mut Core<M>) {
        self.pending.push_back(logged.clone());
        core.log.submit(logged);
    }

    /// `FollowerZooKeeperServer#commit`. It does not wait for the own fsync.
    fn commit(&mut self, zxid: Zxid, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        let Some(head) = self.pending.pop_front() else { return }; // only a warning
        if head.zxid != zxid {
            return turn.ask(Effect::Exit("UNMATCHED_TXN_COMMIT"));
        }
        core.commit(head, turn);
    }

    /// `SendAckRequestProcessor`: a batch is durable.
    pub fn log_flushed(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) -> Result<(), Leave> {
        let durable = core.log_flushed(turn);
        match &mut self.held_acks {
            Some(held) => held.extend(durable),
            None => {
                for zxid in durable {
                    turn.ask(Effect::ToLeader(ToLeader::Ack { zxid }));
                }
            }
        }
        if self.awaits_log(core) { self.at_new_leader(core, turn) } else { Ok(()) }
    }
}
