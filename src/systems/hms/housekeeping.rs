//! Housekeeping: which Metastore keeps the house, and what that one does.
//!
//! The lease is a lock like any other's, on a table that does not exist: who holds it makes
//! heartbeats, the others wait behind it. Since it would expire only if somebody looked, those who
//! wait look as well.
//!
//! Here: the election, rounds over what has not been heard of.
//! Never here: how a lock expires (`txns`), who calls a Metastore from outside (`server`).
//! Modelled on: Hive 4.0.1 `LeaderElectionContext`, `StaticLeaderElection`, `LeaseLeaderElection`,
//! `HouseKeepingTasks`, `AcidHouseKeeperService`.
//! Left out: the two other leases (of compaction, which the keeper of the house initiates here, and
//! of tasks that local Metastores have too); cleaning of the notification log.

use super::api::{CompactionRequest, HmsResponse, TableName, TxnRequest};
use super::txns::number_of;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::id::HostId;
use crate::engine::process::{Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::{Fact, ResourceName, Role, Term};
use crate::mutation;
use crate::systems::NoteSpec;

/// A Metastore has the lease.
pub(super) const LEADS: NoteSpec = NoteSpec {
    name: "metastore/keeps-house",
    phrase: "became the housekeeping leader",
    headline: false,
};

const FIRST_HEARTBEAT: Purpose = Purpose::named("metastore/first-heartbeat");

/// `sys.metastore_housekeeping_leader`
const MUTEX: TableName = TableName { database: TableName::STOCK + 1, table: 0 };

const ROUND: u32 = 0;
const LEASE: u32 = 1;
const INITIATE: u32 = 2;

/// `nextSleep`: slept before the lock is asked for again; twice as much each time.
const BACKOFF: SimDuration = SimDuration::from_millis(100);

/// How a leader is found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Election {
    /// `host`: as configured, for good; whether it is this one.
    Host(bool),
    /// `lock`: who has the lease of this leadership.
    Lock(ResourceName),
}

/// `compactor.Initiator`
#[derive(Clone, Copy, Debug)]
pub(super) struct Initiator {
    /// `hive.compactor.check.interval`
    pub(super) interval: SimDuration,
    /// `hive.compactor.worker.timeout`
    pub(super) timeout: SimDuration,
    /// When it starts, it takes the workers of this host for dead.
    pub(super) revokes: Option<HostId>,
}

/// What a Metastore keeps the house with.
#[derive(Clone, Copy, Debug)]
pub(super) struct HouseOptions {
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
    /// Who cannot take part in the election ends itself.
    pub(super) aborts: bool,
    /// None: nobody compacts.
    pub(super) initiator: Option<Initiator>,
    /// The first of [`Housekeeping::TIMER_KINDS`] tag kinds that belong to it.
    pub(super) base_kind: u32,
}

/// A thread of it, each with one call at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Duty {
    /// Keeping the house.
    Round,
    /// Taking part in the election.
    Lease,
    /// Initiating compactions.
    Initiate,
}

/// What the thread of the election is at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lease {
    /// Nothing to elect, or the thread has ended.
    Nothing,
    /// It asks for the lock for the n-th time; how long it sleeps if that fails.
    Asks(u32, SimDuration),
    /// `Heartbeater`, with this lock.
    Holds(u64),
    /// `NonLeaderWatcher`, with this lock and at its n-th turn.
    Waits(u64, u32),
}

/// What a Metastore asks itself for.
type Call = (Duty, TxnRequest);

/// One life of a Metastore's.
#[derive(Clone, Debug)]
pub(super) struct Housekeeping {
    options: HouseOptions,
    lease: Lease,
    role: Option<(Role, Term)>,
    /// The next round, as long as the house is this one's.
    round: Option<Timer>,
    is_at_it: bool,
    /// The initiator's next round.
    initiate: Timer,
}

impl Housekeeping {
    /// Tag kinds that belong to it.
    pub(super) const TIMER_KINDS: u32 = 3;

    pub(super) const fn new(options: HouseOptions) -> Housekeeping {
        Housekeeping {
            options,
            lease: Lease::Nothing,
            role: None,
            round: None,
            is_at_it: false,
            initiate: Timer::NONE,
        }
    }

    /// The Metastore is ready.
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) -> Option<Call> {
        match self.options.election {
            Election::Host(false) => {}
            Election::Host(true) => self.keep_house(ctx),
            Election::Lock(_) => return Some(self.ask(1, BACKOFF)),
        }
        None
    }

    fn arm(&self, kind: u32, span: SimDuration, ctx: &mut Ctx<'_>) -> Timer {
        ctx.arm(span, Tag::new(self.options.base_kind + kind))
    }

    fn arm_round(&mut self, ctx: &mut Ctx<'_>) {
        let is_on = self.options.has_threads;
        self.round =
            Some(if is_on { self.arm(ROUND, self.options.interval, ctx) } else { Timer::NONE });
    }

    fn keep_house(&mut self, ctx: &mut Ctx<'_>) {
        self.arm_round(ctx);
        if self.options.initiator.is_some() {
            let first = Tag::with(self.options.base_kind + INITIATE, 1);
            self.initiate = ctx.arm(SimDuration::ZERO, first);
        }
    }

    /// `tryBeLeader`
    fn ask(&mut self, times: u32, sleeps: SimDuration) -> Call {
        self.lease = Lease::Asks(times, sleeps);
        (Duty::Lease, TxnRequest::Lock(MUTEX, 0))
    }

    /// `doWork`: it has the lock, or waits for it.
    fn takes_part(&mut self, (lock, leads): (u64, bool), ctx: &mut Ctx<'_>) -> Option<Call> {
        let role = if leads { Role::Active } else { Role::Standby };
        if let Election::Lock(resource) = self.options.election
            && self.role.is_none_or(|(was, _)| was != role)
        {
            let term = Term(number_of(lock));
            if let Some((role, term)) = self.role.replace((role, term)) {
                ctx.note(Fact::RoleLost { resource, role, term });
            }
            ctx.note(Fact::RoleClaimed { resource, role, term });
            if let Some(round) = self.round.take() {
                ctx.cancel(round);
                ctx.cancel(self.initiate);
            }
            if leads {
                ctx.note(Fact::Noted { name: LEADS.note(), fields: [0; 4] });
                self.keep_house(ctx);
            }
        }
        if !leads {
            return Some(self.turn(lock, 0));
        }
        self.lease = Lease::Holds(lock);
        let word = ctx.dice(FIRST_HEARTBEAT, number_of(lock)).first();
        let latest = self.options.timeout.scaled(3, 8);
        self.arm(LEASE, uniform(SimDuration::ZERO, latest, word), ctx);
        None
    }

    /// Who waits takes away what is silent at each third turn, the leader's lock too.
    fn turn(&mut self, lock: u64, nth: u32) -> Call {
        self.lease = Lease::Waits(lock, nth);
        let request = match nth % 3 {
            0 => mutation!(
                "hms/no-lock-expiry",
                TxnRequest::PerformTimeOuts(self.options.timeout),
                TxnRequest::CheckLock(lock)
            ),
            _ => TxnRequest::CheckLock(lock),
        };
        (Duty::Lease, request)
    }

    /// One of its timers went off.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Option<Call> {
        if tag.kind == self.options.base_kind + ROUND {
            self.arm_round(ctx);
            let is_free = !std::mem::replace(&mut self.is_at_it, true);
            let request = TxnRequest::PerformTimeOuts(self.options.timeout);
            return is_free.then_some((Duty::Round, request));
        }
        if tag.kind == self.options.base_kind + INITIATE {
            let Initiator { timeout, revokes, .. } = self.options.initiator?;
            let revoke = revokes.filter(|_| tag.arg == 1).map(CompactionRequest::Revoke);
            let request = revoke.unwrap_or(CompactionRequest::Initiate(timeout));
            return Some((Duty::Initiate, TxnRequest::Compaction(request)));
        }
        match self.lease {
            Lease::Nothing => None,
            Lease::Asks(times, slept) => {
                Some(self.ask(times + 1, slept.times(2).min(self.options.lock_pause)))
            }
            Lease::Holds(lock) => Some((Duty::Lease, TxnRequest::Heartbeat(0, lock))),
            Lease::Waits(lock, turn) => Some(self.turn(lock, turn + 1)),
        }
    }

    /// What it asked for has ended.
    pub(super) fn on_answer(
        &mut self,
        duty: Duty,
        answer: &HmsResponse,
        ctx: &mut Ctx<'_>,
    ) -> Option<Call> {
        if duty == Duty::Round {
            self.is_at_it = false;
            return None;
        }
        if duty == Duty::Initiate {
            let initiator = self.options.initiator.filter(|_| self.round.is_some())?;
            ctx.cancel(self.initiate);
            self.initiate = self.arm(INITIATE, initiator.interval, ctx);
            return None;
        }
        let span = match (self.lease, answer) {
            (Lease::Asks(..), HmsResponse::Lock(lock, leads)) => {
                return self.takes_part((*lock, *leads), ctx);
            }
            (Lease::Waits(..), HmsResponse::Lock(lock, true)) => {
                return self.takes_part((*lock, true), ctx);
            }
            (Lease::Waits(..) | Lease::Holds(_), HmsResponse::NoSuchLock) => {
                return Some(self.ask(1, BACKOFF));
            }
            (Lease::Asks(times, sleeps), _) if times < self.options.lock_retries => sleeps,
            (Lease::Asks(..), _) if self.role.is_some() => {
                self.lease = Lease::Asks(0, BACKOFF); // the watcher tries again at its next turn
                self.options.lock_pause
            }
            (Lease::Asks(..) | Lease::Nothing, _) => {
                self.lease = Lease::Nothing;
                if self.options.aborts {
                    ctx.exit("could not join the housekeeping leader election");
                }
                return None;
            }
            (Lease::Holds(_), _) => self.options.timeout.scaled(1, 2),
            (Lease::Waits(..), _) => self.options.lock_pause,
        };
        self.arm(LEASE, span, ctx);
        None
    }

    /// What its timers are called.
    pub(super) const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind) {
            Some(ROUND) => Some("housekeeping interval"),
            Some(LEASE) => Some("housekeeping lease"),
            Some(INITIATE) => Some("compaction check interval"),
            Some(_) | None => None,
        }
    }
}
