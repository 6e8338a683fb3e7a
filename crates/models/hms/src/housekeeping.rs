//! Election of the housekeeping leader, and the leader's periodic tasks.
//!
//! The lease is an ordinary Hive lock on a non-existent table. Its holder sends heartbeats and the
//! others queue behind it. A lock expires only when a timeout pass runs, so waiting Metastores run
//! that pass too.
//!
//! Follows Hive 4.0.1 `LeaderElectionContext`, `StaticLeaderElection`, `LeaseLeaderElection`,
//! `HouseKeepingTasks` and `AcidHouseKeeperService`. Not modelled: notification log cleaning, and
//! the separate leases for compaction (initiated here by the housekeeping leader) and for tasks
//! that embedded Metastores also run.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::HostId;
use hadr_core::engine::process::{Tag, Timer};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};
use hadr_core::model::EventSpec;
use hadr_core::mutation;

use super::api::{CompactionRequest, HmsResponse, TableName, TxnRequest};
use super::txns::number_of;

pub(super) const BECAME_LEADER: EventSpec = EventSpec {
    name: "metastore/keeps-house",
    phrase: "became the housekeeping leader",
    headline: false,
};

const FIRST_HEARTBEAT: Purpose = Purpose::named("metastore/first-heartbeat");

/// `sys.metastore_housekeeping_leader`
const MUTEX: TableName = TableName { database: TableName::PREEXISTING + 1, table: 0 };

const HOUSEKEEPER: u32 = 0;
const LEASE: u32 = 1;
const INITIATE: u32 = 2;

/// `nextSleep`: the initial delay before requesting the lock again. Doubles with each attempt.
const BACKOFF: SimDuration = SimDuration::from_millis(100);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Election {
    /// `host`: the leader is fixed by configuration. `true` if it is this Metastore.
    Host(bool),
    /// `lock`: the lease holder leads. Carries the lease's name in the history.
    Lock(ResourceName),
}

/// `compactor.Initiator`
#[derive(Clone, Copy, Debug)]
pub(super) struct Initiator {
    /// `hive.compactor.check.interval`
    pub(super) interval: SimDuration,
    /// `hive.compactor.worker.timeout`
    pub(super) timeout: SimDuration,
    /// The host whose workers lose their jobs when the initiator starts.
    pub(super) revokes: Option<HostId>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct HousekeepingOptions {
    pub(super) election: Election,
    /// `metastore.housekeeping.threads.on`
    pub(super) has_threads: bool,
    /// `metastore.acid.housekeeper.interval`
    pub(super) interval: SimDuration,
    /// `metastore.txn.timeout`
    pub(super) timeout: SimDuration,
    /// `metastore.lock.numretries`
    pub(super) lock_retries: u32,
    /// `metastore.lock.sleep.between.retries`
    pub(super) lock_pause: SimDuration,
    /// Whether to exit if the election cannot be joined.
    pub(super) aborts: bool,
    /// `None` if there are no compaction workers.
    pub(super) initiator: Option<Initiator>,
    /// The first of [`Housekeeping::TIMER_KINDS`] tag kinds that belong to it.
    pub(super) base_kind: u32,
}

/// A background thread, with at most one call in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Task {
    /// Expiring transactions and locks.
    Housekeeper,
    /// Taking part in the election.
    Lease,
    /// Initiating compactions.
    Initiate,
}

/// The state of the election thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lease {
    /// Nothing to elect, or the thread has ended.
    Inactive,
    /// Requesting the lock: the attempt number, and the delay if it fails.
    Requesting(u32, SimDuration),
    /// `Heartbeater`, with this lock.
    Holding(u64),
    /// `NonLeaderWatcher`, with the queued lock and the iteration number.
    Waiting(u64, u32),
}

/// A call to the Metastore's own handler.
type Call = (Task, TxnRequest);

#[derive(Clone, Debug)]
pub(super) struct Housekeeping {
    options: HousekeepingOptions,
    lease: Lease,
    role: Option<(Role, Term)>,
    /// The timer of the next pass. `Some` only on the leader.
    pass_timer: Option<Timer>,
    pass_in_flight: bool,
    /// The timer of the initiator's next run.
    initiate: Timer,
}

impl Housekeeping {
    pub(super) const TIMER_KINDS: u32 = 3;

    pub(super) const fn new(options: HousekeepingOptions) -> Housekeeping {
        Housekeeping {
            options,
            lease: Lease::Inactive,
            role: None,
            pass_timer: None,
            pass_in_flight: false,
            initiate: Timer::NONE,
        }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) -> Option<Call> {
        match self.options.election {
            Election::Host(false) => {}
            Election::Host(true) => self.start_leader_tasks(ctx),
            Election::Lock(_) => return Some(self.try_be_leader(1, BACKOFF)),
        }
        None
    }

    fn arm(&self, kind: u32, delay: SimDuration, ctx: &mut Ctx<'_>) -> Timer {
        ctx.arm(delay, Tag::new(self.options.base_kind + kind))
    }

    fn schedule_pass(&mut self, ctx: &mut Ctx<'_>) {
        let is_on = self.options.has_threads;
        self.pass_timer = Some(if is_on {
            self.arm(HOUSEKEEPER, self.options.interval, ctx)
        } else {
            Timer::NONE
        });
    }

    fn start_leader_tasks(&mut self, ctx: &mut Ctx<'_>) {
        self.schedule_pass(ctx);
        if self.options.initiator.is_some() {
            let first = Tag::with(self.options.base_kind + INITIATE, 1);
            self.initiate = ctx.arm(SimDuration::ZERO, first);
        }
    }

    /// `tryBeLeader`
    fn try_be_leader(&mut self, attempt: u32, backoff: SimDuration) -> Call {
        self.lease = Lease::Requesting(attempt, backoff);
        (Task::Lease, TxnRequest::Lock(MUTEX, 0))
    }

    /// `doWork`: becomes the leader or a watcher, depending on whether the lock was granted.
    fn on_lock_state(&mut self, (lock, is_leader): (u64, bool), ctx: &mut Ctx<'_>) -> Option<Call> {
        let role = if is_leader { Role::Active } else { Role::Standby };
        if let Election::Lock(resource) = self.options.election
            && self.role.is_none_or(|(was, _)| was != role)
        {
            let term = Term(number_of(lock));
            if let Some((role, term)) = self.role.replace((role, term)) {
                ctx.record(HistoryEvent::RoleLost { resource, role, term });
            }
            ctx.record(HistoryEvent::RoleClaimed { resource, role, term });
            if let Some(pass_timer) = self.pass_timer.take() {
                ctx.cancel(pass_timer);
                ctx.cancel(self.initiate);
            }
            if is_leader {
                ctx.record(HistoryEvent::Noted {
                    name: BECAME_LEADER.event_name(),
                    fields: [0; 4],
                });
                self.start_leader_tasks(ctx);
            }
        }
        if !is_leader {
            return Some(self.watch(lock, 0));
        }
        self.lease = Lease::Holding(lock);
        let random = ctx.random(FIRST_HEARTBEAT, number_of(lock)).first();
        let latest = self.options.timeout.scaled(3, 8);
        self.arm(LEASE, uniform(SimDuration::ZERO, latest, random), ctx);
        None
    }

    /// Every third iteration, a watcher expires timed-out locks, including the leader's.
    fn watch(&mut self, lock: u64, nth: u32) -> Call {
        self.lease = Lease::Waiting(lock, nth);
        let request = match nth % 3 {
            0 => mutation!(
                "hms/no-lock-expiry",
                TxnRequest::PerformTimeOuts(self.options.timeout),
                TxnRequest::CheckLock(lock)
            ),
            _ => TxnRequest::CheckLock(lock),
        };
        (Task::Lease, request)
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Option<Call> {
        if tag.kind == self.options.base_kind + HOUSEKEEPER {
            self.schedule_pass(ctx);
            let is_free = !std::mem::replace(&mut self.pass_in_flight, true);
            let request = TxnRequest::PerformTimeOuts(self.options.timeout);
            return is_free.then_some((Task::Housekeeper, request));
        }
        if tag.kind == self.options.base_kind + INITIATE {
            let Initiator { timeout, revokes, .. } = self.options.initiator?;
            let revoke = revokes.filter(|_| tag.arg == 1).map(CompactionRequest::Revoke);
            let request = revoke.unwrap_or(CompactionRequest::Initiate(timeout));
            return Some((Task::Initiate, TxnRequest::Compaction(request)));
        }
        match self.lease {
            Lease::Inactive => None,
            Lease::Requesting(attempt, backoff) => {
                Some(self.try_be_leader(attempt + 1, backoff.times(2).min(self.options.lock_pause)))
            }
            Lease::Holding(lock) => Some((Task::Lease, TxnRequest::Heartbeat(0, lock))),
            Lease::Waiting(lock, iteration) => Some(self.watch(lock, iteration + 1)),
        }
    }

    pub(super) fn on_response(
        &mut self,
        task: Task,
        response: &HmsResponse,
        ctx: &mut Ctx<'_>,
    ) -> Option<Call> {
        if task == Task::Housekeeper {
            self.pass_in_flight = false;
            return None;
        }
        if task == Task::Initiate {
            let initiator = self.options.initiator.filter(|_| self.pass_timer.is_some())?;
            ctx.cancel(self.initiate);
            self.initiate = self.arm(INITIATE, initiator.interval, ctx);
            return None;
        }
        let delay = match (self.lease, response) {
            (Lease::Requesting(..), HmsResponse::Lock(lock, is_leader)) => {
                return self.on_lock_state((*lock, *is_leader), ctx);
            }
            (Lease::Waiting(..), HmsResponse::Lock(lock, true)) => {
                return self.on_lock_state((*lock, true), ctx);
            }
            (Lease::Waiting(..) | Lease::Holding(_), HmsResponse::NoSuchLock) => {
                return Some(self.try_be_leader(1, BACKOFF));
            }
            (Lease::Requesting(attempt, backoff), _) if attempt < self.options.lock_retries => {
                backoff
            }
            (Lease::Requesting(..), _) if self.role.is_some() => {
                // the watcher retries in its next iteration
                self.lease = Lease::Requesting(0, BACKOFF);
                self.options.lock_pause
            }
            (Lease::Requesting(..) | Lease::Inactive, _) => {
                self.lease = Lease::Inactive;
                if self.options.aborts {
                    ctx.exit("could not join the housekeeping leader election");
                }
                return None;
            }
            (Lease::Holding(_), _) => self.options.timeout.scaled(1, 2),
            (Lease::Waiting(..), _) => self.options.lock_pause,
        };
        self.arm(LEASE, delay, ctx);
        None
    }

    pub(super) const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind) {
            Some(HOUSEKEEPER) => Some("housekeeping interval"),
            Some(LEASE) => Some("housekeeping lease"),
            Some(INITIATE) => Some("compaction check interval"),
            Some(_) | None => None,
        }
    }
}
