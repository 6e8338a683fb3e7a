//! Core: what outlives the roles of a peer, and the turn in which a role acts.
//!
//! Here: epochs, database, log thread; the effects that every role asks for in the same way.
//! Never here: what a leader or a learner decides.
//! Modelled on: 3.8.4 `QuorumPeer` (fields), `ZooKeeperServer` (shared pipeline).

use super::database::Database;
use super::interface::{Effect, Logged, Machine, Ticket, Timer, Volume, WriteKind};
use super::log_thread::LogThread;
use super::oracle::Oracle;
use super::rules::{Progress, Rules};
use super::types::{Ballot, Epoch, Settings, Sid, Zxid};
use super::verifier::Views;
use crate::collections::OrdSet;
use crate::engine::time::Monotonic;
use crate::protocols::Outbox;

/// What outlives the roles.
#[derive(Clone, Debug)]
pub struct Core<M: Machine> {
    /// What the operator wrote.
    pub settings: Settings,
    /// The decisions.
    pub rules: Rules,
    /// The oracle, as its reigns have left it.
    pub oracle: Option<Oracle>,
    /// The tree.
    pub db: Database<M>,
    /// The log thread.
    pub log: LogThread<M::Txn>,
    /// As in the file, since its last write.
    pub accepted_epoch: Epoch,
    /// As in the file, since its last write.
    pub current_epoch: Epoch,
    /// The latest promise of a voter for which it has given up leading. In memory alone.
    pub outbid_by: Epoch,
    /// Roles taken so far.
    pub reign: u32,
    /// It has lost its files, and its vote does not count.
    pub amnesiac: bool,
    /// The log was not cut, and what it was written through is closed: snapshots are not saved.
    pub stores_closed: bool,
    /// The log was rolled; the snapshot that goes with it is still to be taken.
    pub snapshot_due: bool,
    /// Who votes; none without `reconfigEnabled`.
    pub views: Option<Views>,
    /// Their file could not be written.
    pub views_unsaved: bool,
    /// `reconfigFlag`, and whom it is for: who leads when this role is over.
    pub designated: Option<Ballot>,
}

/// One step: the moment, the volume, and where effects go.
pub struct Turn<'a, M: Machine> {
    /// The host's clock.
    pub now: Monotonic,
    /// What lies on the disk.
    pub volume: &'a dyn Volume<M>,
    /// Effects so far.
    pub out: &'a mut Outbox<Effect<M>>,
}

impl<M: Machine> Turn<'_, M> {
    /// Asks for one more effect.
    pub fn ask(&mut self, effect: Effect<M>) {
        self.out.ask(effect);
    }
}

impl<M: Machine> Core<M> {
    /// The ticket of a write of the present role.
    pub const fn ticket(&self, kind: WriteKind) -> Ticket {
        Ticket { kind, reign: self.reign }
    }

    /// Whether these servers are a quorum.
    pub fn is_quorum(&self, servers: &OrdSet<Sid>) -> bool {
        let (votes, of) = self.votes(servers);
        (self.rules.quorum)(votes, of)
    }

    /// How many votes they have, and of how many. An oracle's yes stands for all.
    pub fn votes(&self, servers: &OrdSet<Sid>) -> (usize, usize) {
        if let Some(views) = &self.views {
            return views.committed.voters.votes(servers);
        }
        let (votes, of) = self.settings.groups.votes(servers, self.settings.voters.len());
        (if self.oracle.is_some_and(Oracle::grants_quorum) { of } else { votes }, of)
    }

    /// The vote for oneself, with which an election begins.
    pub fn ballot(&self) -> Ballot {
        let last = self.db.last_processed();
        let zxid = if self.amnesiac && last == Zxid::ZERO { Zxid::UNKNOWN } else { last };
        Ballot { epoch: self.current_epoch, zxid, leader: self.settings.me }
    }

    /// The highest epoch that this server has promised.
    pub fn promised(&self) -> Epoch {
        (self.rules.leading.promised)(self.accepted_epoch, self.db.last_processed())
    }

    /// What a new epoch must exceed. Who gave way to a promise speaks for it: its voter may come
    /// too late again, and each reign would be only one epoch nearer.
    pub fn bid(&self) -> Epoch {
        self.promised().max(self.outbid_by)
    }

    /// `setAcceptedEpoch`: the role goes on when the file is written.
    pub fn promise(&mut self, epoch: Epoch, turn: &mut Turn<'_, M>) {
        if !self.rules.disk.epoch_after_file {
            self.accepted_epoch = epoch;
        }
        turn.ask(Effect::WriteAcceptedEpoch(epoch, self.ticket(WriteKind::AcceptedEpoch)));
    }

    /// `takeSnapshot` of what a sync brought. False: nothing to wait for.
    pub fn save(&self, synced: bool, turn: &mut Turn<'_, M>) -> bool {
        if self.stores_closed {
            return false;
        }
        let (zxid, state) = (self.db.last_processed(), self.db.tree().clone());
        let ticket = synced.then(|| self.ticket(WriteKind::Snapshot));
        turn.ask(Effect::WriteSnapshot(zxid, state, ticket));
        synced
    }

    /// `takeSnapshot` in the middle of a transaction: behind the first of its parts, if the own log
    /// has them all, and else before it.
    fn save_within(&self, logged: &Logged<M::Txn>, turn: &mut Turn<'_, M>) {
        let midway = self.db.tree().midway(logged.zxid, &logged.txn);
        let (progress, state) = match midway.filter(|_| logged.zxid <= turn.volume.last_logged()) {
            Some(state) => (Progress::FirstPart, state),
            None => (Progress::Begun, self.db.tree().clone()),
        };
        let is_processed = self.rules.disk.processed_at <= progress;
        let zxid = if is_processed { logged.zxid } else { self.db.last_processed() };
        turn.ask(Effect::WriteSnapshot(zxid, state, None));
    }

    /// Whether a copy that begins while this is logged meets it half applied. It does wherever
    /// that can be told from a copy before it: by a part that is there, or by the copy's name.
    fn is_met_by_snapshot(&self, logged: &Logged<M::Txn>) -> bool {
        let has_parts = || self.db.tree().midway(logged.zxid, &logged.txn).is_some();
        self.rules.disk.processed_at == Progress::Begun
            || self.db.last_processed() < logged.zxid && has_parts()
    }

    /// Commits and applies.
    pub fn commit(&mut self, logged: Logged<M::Txn>, turn: &mut Turn<'_, M>) {
        if std::mem::take(&mut self.snapshot_due) {
            self.save_within(&logged, turn);
        }
        let outcome = self.db.commit(&logged);
        turn.ask(Effect::Committed { logged, outcome });
    }

    /// Lets the log thread begin its next batch, or poll for more to go with it.
    pub fn kick_log(&mut self, turn: &mut Turn<'_, M>) {
        match self.log.polls(turn.now) {
            Some(span) => turn.ask(Effect::Arm(Timer::Log, span)),
            None => self.flush_log(turn),
        }
    }

    /// Appends to the log.
    pub fn append(&self, logged: Logged<M::Txn>, turn: &mut Turn<'_, M>) {
        if !self.log.writes_beyond_hole() {
            turn.ask(Effect::Append(logged));
        }
    }

    /// Begins the next batch.
    pub fn flush_log(&mut self, turn: &mut Turn<'_, M>) {
        let Some(batch) = self.log.next_batch() else { return };
        let rolls_at = batch.append.last().filter(|_| batch.roll);
        let is_met = rolls_at.is_some_and(|logged| self.is_met_by_snapshot(logged));
        for logged in batch.append {
            self.append(logged, turn);
        }
        turn.ask(Effect::SyncLog(self.ticket(WriteKind::Log)));
        if batch.roll {
            turn.ask(Effect::RollLog);
            self.log.rolled();
            if is_met {
                self.snapshot_due = true;
            } else {
                // A background copy, not fsynced; taken whole here.
                self.save(false, turn);
            }
        }
    }

    /// `SyncRequestProcessor#shutdown`: whoever ends the role waits until the log thread has
    /// written what it has, and syncs what a dead one left. An idle one is not waited for.
    pub fn join_log(&mut self, turn: &mut Turn<'_, M>) {
        if self.log.is_dead() {
            self.log.die();
            self.log.write_through();
        } else if !self.log.idle() {
            return self.flush_log(turn);
        }
        turn.ask(Effect::SyncLog(self.ticket(WriteKind::Log)));
    }

    /// An fsync is over whose role is ending.
    pub fn joined_log_written(&mut self, written: bool, turn: &mut Turn<'_, M>) {
        self.log.let_go();
        self.log.flushed(turn.now);
        if !written {
            self.log.die();
        }
        self.flush_log(turn);
    }

    /// The fsync is over; says what is durable and begins the next batch.
    pub fn log_flushed(&mut self, turn: &mut Turn<'_, M>) -> Vec<Zxid> {
        let durable = self.log.flushed(turn.now);
        self.kick_log(turn);
        durable
    }
}
