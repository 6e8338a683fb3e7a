//! Client side of Hive transactions: open, lock a table, send heartbeats, then commit or roll back.
//!
//! Follows Hive 4.0.1 `DbTxnManager`, `DbLockManager` and `HeartbeaterThread`. Multi-statement
//! transactions and `hive.txn.heartbeat.threadpool.size` are not modelled.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;

use super::wire::{HmsRequest, HmsResponse, TableName, TxnRequest};
use super::{CallResult, MetaStoreClient, MetaStoreOptions};

const FIRST_HEARTBEAT: Purpose = Purpose::named("metastore-client/first-heartbeat");

const HEARTBEAT: u32 = 0;
const PAUSE: u32 = 1;
const CALLS: u32 = 2;
const HEARTBEATS: u32 = CALLS + MetaStoreClient::TIMER_KINDS;

/// `DbLockManager.backoff`: the initial sleep between lock checks. It doubles each time.
const BACKOFF: SimDuration = SimDuration::from_millis(100);
/// The lowest backoff cap, whatever `metastore.lock.sleep.between.retries` is.
const BACKOFF_MAX_MIN: SimDuration = SimDuration::from_secs(15);

#[derive(Clone, Debug)]
pub struct TxnOptions {
    /// Options for both clients. `base_kind` is the first of `TxnManager::TIMER_KINDS` tag kinds.
    pub metastore: MetaStoreOptions,
    /// `metastore.txn.timeout`. The heartbeat interval is half of it.
    pub timeout: SimDuration,
    /// `metastore.lock.numretries`
    pub lock_retries: u32,
    /// `metastore.lock.sleep.between.retries`
    pub lock_pause: SimDuration,
}

/// A notification to the running statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TxnEvent {
    /// The table lock was acquired.
    Locked,
    Committed,
    /// The transaction failed, or its outcome is unknown.
    Failed {
        /// The commit response was lost.
        maybe_committed: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Idle,
    Opening(TableName),
    Locking,
    /// Backing off: the lock id, the current sleep and the attempt count.
    Sleeping(u64, SimDuration, u32),
    CheckingLock(SimDuration, u32),
    Locked,
    Committing,
    RollingBack,
}

/// A session's transaction manager. It runs one transaction at a time.
#[derive(Clone, Debug)]
pub struct TxnManager {
    options: TxnOptions,
    calls: MetaStoreClient,
    heartbeats: MetaStoreClient,
    phase: Phase,
    /// The open transaction; 0: none.
    txn: u64,
    heartbeat_timer: Option<Timer>,
    /// The transaction whose heartbeat is in flight.
    heartbeat_txn: Option<u64>,
    /// A heartbeat failed, so the statement rolls back at its next check.
    is_lost: bool,
    opened: u64,
    events: VecDeque<TxnEvent>,
}

impl TxnManager {
    /// Tag kinds that belong to one manager.
    pub const TIMER_KINDS: u32 = HEARTBEATS + MetaStoreClient::TIMER_KINDS;

    pub fn new(options: TxnOptions) -> TxnManager {
        let client = |kind| {
            let base_kind = options.metastore.base_kind + kind;
            MetaStoreClient::new(MetaStoreOptions { base_kind, ..options.metastore.clone() })
        };
        TxnManager {
            calls: client(CALLS),
            heartbeats: client(HEARTBEATS),
            options,
            phase: Phase::Idle,
            txn: 0,
            heartbeat_timer: None,
            heartbeat_txn: None,
            is_lost: false,
            opened: 0,
            events: VecDeque::new(),
        }
    }

    /// Whether the Metastore last answered that another transaction holds the lock.
    pub(crate) const fn awaits_lock(&self) -> bool {
        matches!(self.phase, Phase::Sleeping(..) | Phase::CheckingLock(..))
    }

    /// The ID of the open transaction, or 0.
    pub(crate) const fn txn(&self) -> u64 {
        self.txn
    }

    /// Pops the next notification.
    pub fn next_event(&mut self) -> Option<TxnEvent> {
        self.events.pop_front()
    }

    fn call(&mut self, phase: Phase, request: TxnRequest, ctx: &mut Ctx<'_>) {
        self.phase = phase;
        self.calls.call(HmsRequest::Txn(request), ctx);
    }

    /// Opens a transaction and locks a table.
    pub fn begin(&mut self, table: TableName, ctx: &mut Ctx<'_>) {
        self.call(Phase::Opening(table), TxnRequest::Open, ctx);
        self.drain_completions(ctx);
    }

    /// Stops heartbeats and commits the transaction.
    pub fn commit(&mut self, ctx: &mut Ctx<'_>) {
        self.stop_heartbeat(ctx);
        self.call(Phase::Committing, TxnRequest::Commit(self.txn), ctx);
        self.drain_completions(ctx);
    }

    fn interval(&self) -> SimDuration {
        self.options.timeout.scaled(1, 2)
    }

    fn arm_heartbeat(&mut self, delay: SimDuration, ctx: &mut Ctx<'_>) {
        self.heartbeat_timer =
            Some(ctx.arm(delay, Tag::new(self.options.metastore.base_kind + HEARTBEAT)));
    }

    fn stop_heartbeat(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(heartbeat_timer) = self.heartbeat_timer.take() {
            ctx.cancel(heartbeat_timer);
        }
    }

    /// `rollbackTxn`. Its failure is ignored.
    fn roll_back(&mut self, ctx: &mut Ctx<'_>) {
        self.stop_heartbeat(ctx);
        self.call(Phase::RollingBack, TxnRequest::Abort(self.txn), ctx);
    }

    fn finish(&mut self, event: TxnEvent) {
        (self.phase, self.txn, self.is_lost) = (Phase::Idle, 0, false);
        self.events.push_back(event);
    }

    fn on_result(&mut self, CallResult { reply, maybe_executed }: CallResult, ctx: &mut Ctx<'_>) {
        match (self.phase, reply) {
            (Phase::Opening(table), Some(HmsResponse::Txn(txn))) => {
                (self.txn, self.opened) = (txn, self.opened + 1);
                let ordinal = u64::from(self.options.metastore.base_kind) << 32 | self.opened;
                let word = ctx.random(FIRST_HEARTBEAT, ordinal).first();
                let first = uniform(SimDuration::ZERO, self.interval().scaled(3, 4), word);
                self.arm_heartbeat(first, ctx);
                self.call(Phase::Locking, TxnRequest::Lock(table, txn), ctx);
            }
            (Phase::Opening(_), _) => self.finish(TxnEvent::Failed { maybe_committed: false }),
            (Phase::Locking | Phase::CheckingLock(..), Some(HmsResponse::Lock(_, true))) => {
                self.phase = Phase::Locked;
                if self.is_lost {
                    return self.roll_back(ctx);
                }
                self.events.push_back(TxnEvent::Locked);
            }
            (Phase::Locking, Some(HmsResponse::Lock(lock, _))) => {
                mutation!("hms/no-lock-wait", self.sleep(lock, (BACKOFF, 1), ctx), {
                    self.phase = Phase::Locked;
                    self.events.push_back(TxnEvent::Locked)
                });
            }
            (Phase::CheckingLock(slept, times), Some(HmsResponse::Lock(lock, _)))
                if times < self.options.lock_retries =>
            {
                let longest = self.options.lock_pause.max(BACKOFF_MAX_MIN);
                self.sleep(lock, (slept.times(2).min(longest), times + 1), ctx);
            }
            (Phase::Locking | Phase::CheckingLock(..), _) => {
                ctx.log_error("LockException: the lock could not be acquired");
                self.roll_back(ctx);
            }
            (Phase::Committing, Some(HmsResponse::Done)) => self.finish(TxnEvent::Committed),
            (Phase::Committing, Some(HmsResponse::TxnAborted)) => {
                self.finish(TxnEvent::Failed { maybe_committed: false });
            }
            // No rollback follows, so the table stays locked until the transaction times out.
            (Phase::Committing, _) => {
                self.finish(TxnEvent::Failed { maybe_committed: maybe_executed })
            }
            (Phase::RollingBack, _) => self.finish(TxnEvent::Failed { maybe_committed: false }),
            (Phase::Idle | Phase::Sleeping(..) | Phase::Locked, _) => {}
        }
    }

    fn sleep(&mut self, lock: u64, (delay, times): (SimDuration, u32), ctx: &mut Ctx<'_>) {
        self.phase = Phase::Sleeping(lock, delay, times);
        ctx.arm(delay, Tag::new(self.options.metastore.base_kind + PAUSE));
    }

    /// Handles a connection event. Returns `false` if the connection is not this manager's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = self.calls.on_connection(conn, event, ctx)
            || self.heartbeats.on_connection(conn, event, ctx);
        self.drain_completions(ctx);
        is_mine
    }

    /// Handles a timer. Returns `false` if it is not this manager's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = match (tag.kind.checked_sub(self.options.metastore.base_kind), self.phase) {
            (Some(HEARTBEAT), _) => {
                self.arm_heartbeat(self.interval(), ctx);
                if self.heartbeat_txn.is_none() {
                    self.heartbeat_txn = Some(self.txn);
                    let heartbeat = TxnRequest::Heartbeat(self.txn, 0);
                    self.heartbeats.call(HmsRequest::Txn(heartbeat), ctx);
                }
                true
            }
            (Some(PAUSE), Phase::Sleeping(lock, slept, times)) => {
                self.call(Phase::CheckingLock(slept, times), TxnRequest::CheckLock(lock), ctx);
                true
            }
            (_, _) => self.calls.on_timer(tag, ctx) || self.heartbeats.on_timer(tag, ctx),
        };
        self.drain_completions(ctx);
        is_mine
    }

    fn drain_completions(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(result) = self.heartbeats.ended() {
            let is_current =
                self.heartbeat_txn.take() == Some(self.txn) && self.heartbeat_timer.is_some();
            self.is_lost |= is_current && result.reply != Some(HmsResponse::Done);
        }
        if self.is_lost && self.phase == Phase::Locked {
            self.roll_back(ctx);
        }
        while let Some(result) = self.calls.ended() {
            self.on_result(result, ctx);
        }
    }

    /// The display name of one of this manager's timers.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.metastore.base_kind) {
            Some(HEARTBEAT) => Some("transaction heartbeat"),
            Some(PAUSE) => Some("lock back-off"),
            Some(_) | None => self.calls.tag_name(tag).or_else(|| self.heartbeats.tag_name(tag)),
        }
    }
}
