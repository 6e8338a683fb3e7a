//! Transactions: how a statement of Hive has a table to itself, by way of the Metastore.
//!
//! Here: opening, waiting for the lock, heartbeats beside the statement, its end.
//! Never here: what a statement does meanwhile; who takes away what is silent.
//! Modelled on: Hive 4.0.1 `DbTxnManager`, `DbLockManager`, `HeartbeaterThread`.
//! Left out: several statements in a transaction, `hive.txn.heartbeat.threadpool.size`.

use std::collections::VecDeque;

use super::wire::{HmsRequest, HmsResponse, TableName, TxnRequest};
use super::{Called, MetaStoreClient, MetaStoreOptions};
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::process::{Conn, ConnEvent, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::mutation;

const FIRST_HEARTBEAT: Purpose = Purpose::named("metastore-client/first-heartbeat");

const HEARTBEAT: u32 = 0;
const PAUSE: u32 = 1;
const CALLS: u32 = 2;
const HEARTBEATS: u32 = CALLS + MetaStoreClient::TIMER_KINDS;

/// `DbLockManager.backoff`: slept before a lock is looked at again; twice as much each time.
const BACKOFF: SimDuration = SimDuration::from_millis(100);
/// And no less than this at last, whatever `metastore.lock.sleep.between.retries` says.
const BACKOFF_MAX_MIN: SimDuration = SimDuration::from_secs(15);

/// What a transaction manager is made with.
#[derive(Clone, Debug)]
pub struct TxnOptions {
    /// Its two clients'; their `base_kind` is the first of [`TxnManager::TIMER_KINDS`] tag kinds.
    pub metastore: MetaStoreOptions,
    /// `metastore.txn.timeout`: a heartbeat each half of it.
    pub timeout: SimDuration,
    /// `metastore.lock.numretries`
    pub lock_retries: u32,
    /// `metastore.lock.sleep.between.retries`
    pub lock_pause: SimDuration,
}

/// What the statement hears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Told {
    /// The table is its own.
    Locked,
    /// What it did is there.
    Committed,
    /// What it did is not there, unless the commit alone was not heard of.
    Failed {
        /// The answer to the commit was lost.
        maybe_committed: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Rests,
    Opens(TableName),
    Locks,
    /// Before it looks at its lock again; how long, and how often it has.
    Sleeps(u64, SimDuration, u32),
    Looks(SimDuration, u32),
    Holds,
    Commits,
    RollsBack,
}

/// One session's, for one transaction at a time.
#[derive(Clone, Debug)]
pub struct TxnManager {
    options: TxnOptions,
    calls: MetaStoreClient,
    heartbeats: MetaStoreClient,
    phase: Phase,
    /// The open transaction; 0: none.
    txn: u64,
    /// The next heartbeat.
    beat: Option<Timer>,
    /// Whose heartbeat is under way.
    beats: Option<u64>,
    /// A heartbeat failed: the statement ends as soon as somebody looks.
    is_lost: bool,
    opened: u64,
    told: VecDeque<Told>,
}

impl TxnManager {
    /// Tag kinds that belong to one manager.
    pub const TIMER_KINDS: u32 = HEARTBEATS + MetaStoreClient::TIMER_KINDS;

    /// A manager that has opened nothing yet.
    pub fn new(options: TxnOptions) -> TxnManager {
        let client = |kind| {
            let base_kind = options.metastore.base_kind + kind;
            MetaStoreClient::new(MetaStoreOptions { base_kind, ..options.metastore.clone() })
        };
        TxnManager {
            calls: client(CALLS),
            heartbeats: client(HEARTBEATS),
            options,
            phase: Phase::Rests,
            txn: 0,
            beat: None,
            beats: None,
            is_lost: false,
            opened: 0,
            told: VecDeque::new(),
        }
    }

    /// What the statement has not heard yet.
    pub fn told(&mut self) -> Option<Told> {
        self.told.pop_front()
    }

    fn ask(&mut self, phase: Phase, request: TxnRequest, ctx: &mut Ctx<'_>) {
        self.phase = phase;
        self.calls.call(HmsRequest::Txn(request), ctx);
    }

    /// Opens a transaction and locks a table.
    pub fn begin(&mut self, table: TableName, ctx: &mut Ctx<'_>) {
        self.ask(Phase::Opens(table), TxnRequest::Open, ctx);
        self.go_on(ctx);
    }

    /// The statement has done its work.
    pub fn commit(&mut self, ctx: &mut Ctx<'_>) {
        self.stop_heartbeat(ctx);
        self.ask(Phase::Commits, TxnRequest::Commit(self.txn), ctx);
        self.go_on(ctx);
    }

    fn interval(&self) -> SimDuration {
        self.options.timeout.scaled(1, 2)
    }

    fn arm_heartbeat(&mut self, span: SimDuration, ctx: &mut Ctx<'_>) {
        self.beat = Some(ctx.arm(span, Tag::new(self.options.metastore.base_kind + HEARTBEAT)));
    }

    fn stop_heartbeat(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(beat) = self.beat.take() {
            ctx.cancel(beat);
        }
    }

    /// `rollbackTxn`; nobody minds if that fails.
    fn roll_back(&mut self, ctx: &mut Ctx<'_>) {
        self.stop_heartbeat(ctx);
        self.ask(Phase::RollsBack, TxnRequest::Abort(self.txn), ctx);
    }

    fn ends(&mut self, told: Told) {
        (self.phase, self.txn, self.is_lost) = (Phase::Rests, 0, false);
        self.told.push_back(told);
    }

    fn on_called(&mut self, Called { reply, maybe_executed }: Called, ctx: &mut Ctx<'_>) {
        match (self.phase, reply) {
            (Phase::Opens(table), Some(HmsResponse::Txn(txn))) => {
                (self.txn, self.opened) = (txn, self.opened + 1);
                let ordinal = u64::from(self.options.metastore.base_kind) << 32 | self.opened;
                let word = ctx.dice(FIRST_HEARTBEAT, ordinal).first();
                let first = uniform(SimDuration::ZERO, self.interval().scaled(3, 4), word);
                self.arm_heartbeat(first, ctx);
                self.ask(Phase::Locks, TxnRequest::Lock(table, txn), ctx);
            }
            (Phase::Opens(_), _) => self.ends(Told::Failed { maybe_committed: false }),
            (Phase::Locks | Phase::Looks(..), Some(HmsResponse::Lock(_, true))) => {
                self.phase = Phase::Holds;
                if self.is_lost {
                    return self.roll_back(ctx);
                }
                self.told.push_back(Told::Locked);
            }
            (Phase::Locks, Some(HmsResponse::Lock(lock, _))) => {
                mutation!("hms/no-lock-wait", self.sleep(lock, (BACKOFF, 1), ctx), {
                    self.phase = Phase::Holds;
                    self.told.push_back(Told::Locked)
                });
            }
            (Phase::Looks(slept, times), Some(HmsResponse::Lock(lock, _)))
                if times < self.options.lock_retries =>
            {
                let longest = self.options.lock_pause.max(BACKOFF_MAX_MIN);
                self.sleep(lock, (slept.times(2).min(longest), times + 1), ctx);
            }
            (Phase::Locks | Phase::Looks(..), _) => self.roll_back(ctx),
            (Phase::Commits, Some(HmsResponse::Done)) => self.ends(Told::Committed),
            (Phase::Commits, Some(HmsResponse::TxnAborted)) => {
                self.ends(Told::Failed { maybe_committed: false });
            }
            // Nobody rolls it back: the table is locked until heartbeats are missed.
            (Phase::Commits, _) => self.ends(Told::Failed { maybe_committed: maybe_executed }),
            (Phase::RollsBack, _) => self.ends(Told::Failed { maybe_committed: false }),
            (Phase::Rests | Phase::Sleeps(..) | Phase::Holds, _) => {}
        }
    }

    fn sleep(&mut self, lock: u64, (span, times): (SimDuration, u32), ctx: &mut Ctx<'_>) {
        self.phase = Phase::Sleeps(lock, span, times);
        ctx.arm(span, Tag::new(self.options.metastore.base_kind + PAUSE));
    }

    /// What happened to a connection. False: it is not this manager's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = self.calls.on_connection(conn, event, ctx)
            || self.heartbeats.on_connection(conn, event, ctx);
        self.go_on(ctx);
        is_mine
    }

    /// A timer went off. False: it is not this manager's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = match (tag.kind.checked_sub(self.options.metastore.base_kind), self.phase) {
            (Some(HEARTBEAT), _) => {
                self.arm_heartbeat(self.interval(), ctx);
                if self.beats.is_none() {
                    self.beats = Some(self.txn);
                    let heartbeat = TxnRequest::Heartbeat(self.txn, 0);
                    self.heartbeats.call(HmsRequest::Txn(heartbeat), ctx);
                }
                true
            }
            (Some(PAUSE), Phase::Sleeps(lock, slept, times)) => {
                self.ask(Phase::Looks(slept, times), TxnRequest::CheckLock(lock), ctx);
                true
            }
            (_, _) => self.calls.on_timer(tag, ctx) || self.heartbeats.on_timer(tag, ctx),
        };
        self.go_on(ctx);
        is_mine
    }

    fn go_on(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(called) = self.heartbeats.ended() {
            let is_of_this = self.beats.take() == Some(self.txn) && self.beat.is_some();
            self.is_lost |= is_of_this && called.reply != Some(HmsResponse::Done);
        }
        if self.is_lost && self.phase == Phase::Holds {
            self.roll_back(ctx);
        }
        while let Some(called) = self.calls.ended() {
            self.on_called(called, ctx);
        }
    }

    /// What its timers are called.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.metastore.base_kind) {
            Some(HEARTBEAT) => Some("transaction heartbeat"),
            Some(PAUSE) => Some("lock back-off"),
            Some(_) | None => self.calls.tag_name(tag).or_else(|| self.heartbeats.tag_name(tag)),
        }
    }
}
