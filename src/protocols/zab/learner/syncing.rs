//! Syncing: how a learner takes over its leader's history, from the first packet to UPTODATE.
//!
//! Here: DIFF, TRUNC and SNAP; the steps at NEWLEADER in the order that the rules give.
//! Never here: discovery, following.
//! Modelled on: 3.8.4 and 3.9.4 `Learner#syncWithLeader`, `ZKDatabase#truncateLog`.

use super::{Learner, Phase};
use crate::mutation;
use crate::protocols::zab::core::{Core, Turn};
use crate::protocols::zab::interface::{
    Effect, Leave, Logged, Machine, ToLeader, ToLearner, WriteKind,
};
use crate::protocols::zab::rules::{DiskRules, NewLeaderStep, Newer, Part, SyncMode};
use crate::protocols::zab::types::Zxid;

impl<M: Machine> Learner<M> {
    /// The first packet of `syncWithLeader`.
    pub(super) fn begin_sync(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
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
                    turn.ask(Effect::RollLog);
                }
            }
            ToLearner::LeaderInfo { .. }
            | ToLearner::NewLeader { .. }
            | ToLearner::UpToDate
            | ToLearner::Proposal(_)
            | ToLearner::Commit { .. }
            | ToLearner::CommitAndActivate { .. }
            | ToLearner::Ping { .. }
            | ToLearner::Other => return Err(Leave("Got unexpected packet from leader")),
        }
        self.phase = Phase::Sync;
        Ok(())
    }

    /// Until NEWLEADER.
    pub(super) fn sync(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        match packet {
            ToLearner::Proposal(logged) => self.proposal_in_sync(logged, core),
            ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. } => {
                self.commit_in_sync(zxid, core)
            }
            ToLearner::NewLeader { .. } => {
                self.phase = Phase::AtNewLeader;
                let synced = (core.rules.disk.snapshot_synced)(self.mode);
                let waits = self.snapshot_needed && core.save(synced, turn);
                if waits { Ok(()) } else { self.at_new_leader(core, turn) }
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

    /// `enforceContinuousProposal`: a reign's proposals come without a gap.
    fn proposal_in_sync(&mut self, logged: Logged<M::Txn>, core: &Core<M>) -> Result<(), Leave> {
        let (last, zxid) = (self.last_queued, logged.zxid);
        let follows = last == Zxid::ZERO || zxid == last.next() || last.epoch() < zxid.epoch();
        if core.rules.sync.minds_gaps && !follows {
            return Err(Leave("DIFF sync got a proposal that does not follow"));
        }
        self.last_queued = zxid;
        self.not_committed.push_back(logged);
        Ok(())
    }

    /// COMMIT during the sync. The head of the queue is looked at first, whatever is to be done
    /// with it: an empty queue is a NullPointerException (ZOOKEEPER-4394).
    fn commit_in_sync(&mut self, zxid: Zxid, core: &mut Core<M>) -> Result<(), Leave> {
        let Some(head) = self.not_committed.front() else {
            return Err(Leave("NullPointerException: no proposal for the commit"));
        };
        if self.write_to_log {
            self.committed.push_back(zxid);
        } else if head.zxid == zxid
            && let Some(logged) = self.not_committed.pop_front()
        {
            apply(&logged, core); // to memory at once, not logged
        }
        Ok(())
    }

    /// What the sync brought is durable as a snapshot.
    pub(in crate::protocols::zab) fn snapshot_written(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        if self.phase != Phase::AtNewLeader {
            return Ok(());
        }
        // Who stands at the beginning of an epoch in which nothing was proposed is sent a state
        // that is older than its disk. Not sooner: that disk alone may hold what was committed.
        let keep = core.db.last_processed();
        let cuts = core.rules.disk.snap_cuts && self.mode == SyncMode::Snap;
        if cuts && keep < turn.volume.last_logged() {
            turn.ask(Effect::TruncateLog(keep));
            turn.ask(Effect::RemoveSnapshots(keep));
            core.log.cut(core.rules.disk.reopens);
        }
        self.at_new_leader(core, turn)
    }

    /// `currentEpoch` is durable.
    pub(in crate::protocols::zab) fn current_epoch_written(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        if !self.writing() {
            return Ok(());
        }
        core.current_epoch = self.epoch;
        self.steps_done += 1;
        self.at_new_leader(core, turn)
    }

    /// NEWLEADER, step by step, in the order that the rules give; what is left behind the
    /// acknowledgement, at UPTODATE.
    pub(super) fn at_new_leader(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        self.write_to_log = true;
        let steps = core.rules.sync.at_new_leader;
        while let Some(step) = steps.get(self.steps_done) {
            match step {
                NewLeaderStep::PersistEpoch => {
                    let ticket = core.ticket(WriteKind::CurrentEpoch);
                    turn.ask(Effect::WriteCurrentEpoch(self.epoch, ticket));
                    return Ok(());
                }
                NewLeaderStep::HoldAcks => self.held_acks = Some(Vec::new()),
                NewLeaderStep::Log(Part::All) => {
                    self.mode = SyncMode::None;
                    self.queue_to_log(core, turn);
                }
                NewLeaderStep::Log(Part::Committed) => self.log_committed(core, turn),
                NewLeaderStep::AwaitLog if !core.log.idle() => return Ok(()),
                NewLeaderStep::AwaitLog => {}
                NewLeaderStep::Acknowledge => {
                    self.mode = SyncMode::None;
                    self.phase = Phase::Sync2;
                    self.steps_done += 1;
                    let zxid = Zxid::of(self.epoch, 0);
                    turn.ask(Effect::ToLeader(ToLeader::Ack { zxid }));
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
        self.writing() && step == Some(&NewLeaderStep::AwaitLog)
    }

    /// Every queued proposal to `pendingTxns` and to the log thread.
    fn queue_to_log(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        for logged in std::mem::take(&mut self.not_committed) {
            self.log_request(logged, core);
        }
        core.kick_log(turn);
    }

    /// What is committed is appended and applied by this very thread, and acknowledged by nobody.
    fn log_committed(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        let mut written = false;
        for zxid in std::mem::take(&mut self.committed) {
            // Another one in front is only warned of.
            let head = self.not_committed.pop_front_if(|head| head.zxid == zxid);
            if let Some(logged) = head {
                apply(&logged, core);
                core.append(logged, turn);
                written = true;
            }
        }
        if written {
            core.log.write_through();
            turn.ask(Effect::SyncLog(core.ticket(WriteKind::Log)));
        }
    }

    /// Between NEWLEADER and UPTODATE.
    pub(super) fn sync_2(
        &mut self,
        packet: ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), Leave> {
        match packet {
            ToLearner::Proposal(logged) => self.proposal_in_sync(logged, core),
            ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. } => {
                self.commit_in_sync(zxid, core)
            }
            ToLearner::UpToDate => {
                if self.steps_done < core.rules.sync.at_new_leader.len() {
                    self.phase = Phase::AtUpToDate;
                    return self.at_new_leader(core, turn);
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
        turn.ask(Effect::ToLeader(ToLeader::Ack { zxid }));
        for zxid in self.held_acks.take().unwrap_or_default() {
            turn.ask(Effect::ToLeader(ToLeader::Ack { zxid }));
        }
        turn.ask(Effect::Follows(self.epoch));
        self.queue_to_log(core, turn);
        for zxid in std::mem::take(&mut self.committed) {
            self.commit(zxid, core, turn);
        }
    }
}

/// `ZooKeeperServer#processTxn` before the server runs. Nobody sees it yet: what a leader sends
/// may be its own, and commits with the quorum of NEWLEADER.
fn apply<M: Machine>(logged: &Logged<M::Txn>, core: &mut Core<M>) {
    if core.rules.sync.remembered {
        core.db.commit(logged);
    } else {
        core.db.process(logged);
    }
}

/// `truncateLog`. Where newer snapshots go with the log, a learner that cannot get back to `keep`
/// keeps what it has, and comes again until it is sent a state.
fn truncate<M: Machine>(
    keep: Zxid,
    core: &mut Core<M>,
    turn: &mut Turn<'_, M>,
) -> Result<(), Leave> {
    let DiskRules { newer, reopens, minds_failed_cut, .. } = core.rules.disk;
    if !turn.volume.has_room() && !minds_failed_cut {
        core.stores_closed = true;
        return Err(Leave("IOException: No space left on device"));
    }
    core.db.cut_back(turn.volume, keep, (newer != Newer::Loaded).then_some(keep));
    let reached = core.db.last_processed() == keep || keep.counter() == 0;
    if newer == Newer::Removed && !reached {
        return Err(Leave("Not able to truncate the log"));
    }
    if !turn.volume.has_room() || !turn.volume.has_log() && newer != Newer::Removed {
        turn.ask(Effect::Exit("Not able to truncate the log"));
        return Ok(());
    }
    if !mutation!("zab/no-truncate") {
        turn.ask(Effect::TruncateLog(keep));
    }
    if newer == Newer::Removed {
        turn.ask(Effect::RemoveSnapshots(keep));
    }
    core.log.cut(reopens);
    core.db.set_last_processed(keep);
    Ok(())
}
