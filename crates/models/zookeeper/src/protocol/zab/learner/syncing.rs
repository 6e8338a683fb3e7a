//! Synchronises a learner with its leader, from DIFF, TRUNC or SNAP to UPTODATE.
//!
//! Follows ZooKeeper 3.8.4 and 3.9.4 `Learner#syncWithLeader` and `ZKDatabase#truncateLog`.

use hadr_core::mutation;

use super::{Learner, Phase};
use crate::protocol::zab::core::{Core, Turn};
use crate::protocol::zab::interface::{
    Effect, Logged, Machine, StepDownReason, ToLeader, ToLearner, WriteKind,
};
use crate::protocol::zab::rules::{DiskRules, LogScope, NewLeaderStep, NewerSnapshots, SyncMode};
use crate::protocol::zab::types::Zxid;

impl<M: Machine> Learner<M> {
    /// The first packet of `syncWithLeader`.
    pub(super) fn begin_sync(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        match packet {
            ToLearner::Diff { .. } => {
                self.mode = SyncMode::Diff;
                (self.snapshot_needed, self.write_to_log) = (false, true);
            }
            ToLearner::Trunc { zxid } => {
                self.mode = SyncMode::Trunc;
                truncate(zxid, core, turn)?;
            }
            ToLearner::Snap { zxid, state } => {
                self.mode = SyncMode::Snap;
                core.db.replace(state, zxid);
                if core.rules.disk.snap_begins_log {
                    core.log.rolled();
                    turn.emit(Effect::RollLog);
                }
            }
            ToLearner::LeaderInfo { .. }
            | ToLearner::NewLeader { .. }
            | ToLearner::UpToDate
            | ToLearner::Proposal(_)
            | ToLearner::Commit { .. }
            | ToLearner::CommitAndActivate { .. }
            | ToLearner::Ping { .. }
            | ToLearner::Other => return Err(StepDownReason("Got unexpected packet from leader")),
        }
        self.phase = Phase::Sync;
        Ok(())
    }

    /// Handles packets up to and including NEWLEADER.
    pub(super) fn sync(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        match packet {
            ToLearner::Proposal(logged) => self.proposal_in_sync(logged, core),
            ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. } => {
                self.commit_in_sync(zxid, core)
            }
            ToLearner::NewLeader { .. } => {
                self.phase = Phase::AtNewLeader;
                let synced = (core.rules.disk.snapshot_synced)(self.mode);
                let waits = self.snapshot_needed && core.save(synced, turn);
                if waits { Ok(()) } else { self.run_new_leader_steps(core, turn) }
            }
            ToLearner::LeaderInfo { .. }
            | ToLearner::Diff { .. }
            | ToLearner::Trunc { .. }
            | ToLearner::Snap { .. }
            | ToLearner::UpToDate
            | ToLearner::Ping { .. }
            | ToLearner::Other => Ok(()),
        }
    }

    /// `enforceContinuousProposal`: the proposals of one epoch must arrive without a gap.
    fn proposal_in_sync(
        &mut self,
        logged: Logged<M::Txn>,
        core: &Core<M>,
    ) -> Result<(), StepDownReason> {
        let (last, zxid) = (self.last_queued, logged.zxid);
        let is_contiguous =
            last == Zxid::ZERO || zxid == last.next() || last.epoch() < zxid.epoch();
        if core.rules.sync.minds_gaps && !is_contiguous {
            return Err(StepDownReason("DIFF sync got a proposal that does not follow"));
        }
        self.last_queued = zxid;
        self.not_committed.push_back(logged);
        Ok(())
    }

    /// Handles COMMIT during synchronisation. Upstream always reads the head of the queue first, so
    /// an empty queue throws a NullPointerException (ZOOKEEPER-4394).
    fn commit_in_sync(&mut self, zxid: Zxid, core: &mut Core<M>) -> Result<(), StepDownReason> {
        let Some(head) = self.not_committed.front() else {
            return Err(StepDownReason("NullPointerException: no proposal for the commit"));
        };
        if self.write_to_log {
            self.committed.push_back(zxid);
        } else if head.zxid == zxid
            && let Some(logged) = self.not_committed.pop_front()
        {
            apply(&logged, core); // applied in memory without being logged
        }
        Ok(())
    }

    /// Continues NEWLEADER once the synchronised state is durable as a snapshot.
    pub(in crate::protocol::zab) fn on_snapshot_written(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        if self.phase != Phase::AtNewLeader {
            return Ok(());
        }
        // A learner at the start of an epoch with no proposals receives a state older than its
        // disk. Truncate only now, because until the snapshot is durable that disk may hold the
        // only copy of committed data.
        let keep = core.db.last_processed();
        let truncates = core.rules.disk.snap_cuts && self.mode == SyncMode::Snap;
        if truncates && keep < turn.volume.last_logged() {
            turn.emit(Effect::TruncateLog(keep));
            turn.emit(Effect::RemoveSnapshots(keep));
            core.log.on_truncated(core.rules.disk.reopens);
        }
        self.run_new_leader_steps(core, turn)
    }

    /// `currentEpoch` is durable.
    pub(in crate::protocol::zab) fn on_current_epoch_written(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        if !self.is_writing() {
            return Ok(());
        }
        core.current_epoch = self.epoch;
        self.steps_done += 1;
        self.run_new_leader_steps(core, turn)
    }

    /// Runs the NEWLEADER steps in the order set by the rules. Steps after the acknowledgement run
    /// at UPTODATE.
    pub(super) fn run_new_leader_steps(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        self.write_to_log = true;
        let steps = core.rules.sync.at_new_leader;
        while let Some(step) = steps.get(self.steps_done) {
            match step {
                NewLeaderStep::PersistEpoch => {
                    let ticket = core.ticket(WriteKind::CurrentEpoch);
                    turn.emit(Effect::WriteCurrentEpoch(self.epoch, ticket));
                    return Ok(());
                }
                NewLeaderStep::HoldAcks => self.held_acks = Some(Vec::new()),
                NewLeaderStep::Log(LogScope::All) => {
                    self.mode = SyncMode::None;
                    self.queue_to_log(core, turn);
                }
                NewLeaderStep::Log(LogScope::Committed) => self.log_committed(core, turn),
                NewLeaderStep::AwaitLog if !core.log.idle() => return Ok(()),
                NewLeaderStep::AwaitLog => {}
                NewLeaderStep::Acknowledge => {
                    self.mode = SyncMode::None;
                    self.phase = Phase::AwaitUpToDate;
                    self.steps_done += 1;
                    let zxid = Zxid::of(self.epoch, 0);
                    turn.emit(Effect::ToLeader(ToLeader::Ack { zxid }));
                    return self.resume(core, turn);
                }
            }
            self.steps_done += 1;
        }
        self.serve(core, turn);
        self.resume(core, turn)
    }

    /// Whether the thread waits for the log.
    pub(super) fn awaits_log(&self, core: &Core<M>) -> bool {
        let step = core.rules.sync.at_new_leader.get(self.steps_done);
        self.is_writing() && step == Some(&NewLeaderStep::AwaitLog)
    }

    /// Moves every queued proposal to `pendingTxns` and the log thread.
    fn queue_to_log(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        for logged in std::mem::take(&mut self.not_committed) {
            self.log_request(logged, core);
        }
        core.kick_log(turn);
    }

    /// Appends and applies the committed proposals on this thread, without acknowledging them.
    fn log_committed(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        let mut written = false;
        for zxid in std::mem::take(&mut self.committed) {
            // Upstream only logs a warning if the head has a different zxid.
            let head = self.not_committed.pop_front_if(|head| head.zxid == zxid);
            if let Some(logged) = head {
                apply(&logged, core);
                core.append(logged, turn);
                written = true;
            }
        }
        if written {
            core.log.write_through();
            turn.emit(Effect::SyncLog(core.ticket(WriteKind::Log)));
        }
    }

    /// Handles packets between NEWLEADER and UPTODATE.
    pub(super) fn sync_after_new_leader(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        match packet {
            ToLearner::Proposal(logged) => self.proposal_in_sync(logged, core),
            ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. } => {
                self.commit_in_sync(zxid, core)
            }
            ToLearner::UpToDate => {
                if self.steps_done < core.rules.sync.at_new_leader.len() {
                    self.phase = Phase::AtUpToDate;
                    return self.run_new_leader_steps(core, turn);
                }
                self.serve(core, turn);
                Ok(())
            }
            ToLearner::LeaderInfo { .. }
            | ToLearner::Diff { .. }
            | ToLearner::Trunc { .. }
            | ToLearner::Snap { .. }
            | ToLearner::NewLeader { .. }
            | ToLearner::Ping { .. } // ignored, not answered
            | ToLearner::Other => Ok(()),
        }
    }

    fn serve(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        self.phase = Phase::Follow;
        let zxid = Zxid::of(self.epoch, 0);
        turn.emit(Effect::ToLeader(ToLeader::Ack { zxid }));
        for zxid in self.held_acks.take().unwrap_or_default() {
            turn.emit(Effect::ToLeader(ToLeader::Ack { zxid }));
        }
        turn.emit(Effect::Follows(self.epoch));
        self.queue_to_log(core, turn);
        for zxid in std::mem::take(&mut self.committed) {
            self.commit(zxid, core, turn);
        }
    }
}

/// `ZooKeeperServer#processTxn` before the server starts. The result is not visible yet: the
/// transaction may exist only on the leader, and is committed by the NEWLEADER quorum.
fn apply<M: Machine>(logged: &Logged<M::Txn>, core: &mut Core<M>) {
    if core.rules.sync.remembered {
        core.db.commit(logged);
    } else {
        core.db.process(logged);
    }
}

/// `truncateLog`. If the rules also remove newer snapshots, a learner that cannot roll back to
/// `keep` keeps its data and reconnects until it receives a snapshot.
fn truncate<M: Machine>(
    keep: Zxid,
    core: &mut Core<M>,
    turn: &mut Turn<'_, M>,
) -> Result<(), StepDownReason> {
    let DiskRules { newer, reopens, minds_failed_cut, .. } = core.rules.disk;
    if !turn.volume.has_room() && !minds_failed_cut {
        core.stores_closed = true;
        return Err(StepDownReason("IOException: No space left on device"));
    }
    core.db.truncate_log(turn.volume, keep, (newer != NewerSnapshots::Loaded).then_some(keep));
    let reached = core.db.last_processed() == keep || keep.counter() == 0;
    if newer == NewerSnapshots::Removed && !reached {
        return Err(StepDownReason("Not able to truncate the log"));
    }
    if !turn.volume.has_room() || !turn.volume.has_log() && newer != NewerSnapshots::Removed {
        turn.emit(Effect::Exit("Not able to truncate the log"));
        return Ok(());
    }
    if !mutation!("zab/no-truncate") {
        turn.emit(Effect::TruncateLog(keep));
    }
    if newer == NewerSnapshots::Removed {
        turn.emit(Effect::RemoveSnapshots(keep));
    }
    core.log.on_truncated(reopens);
    core.db.set_last_processed(keep);
    Ok(())
}
