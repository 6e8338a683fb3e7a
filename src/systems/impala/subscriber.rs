//! Subscriber: a daemon's side of one or two statestoreds.
//!
//! Here: registration, how long silence is borne, which statestored is listened to, the time after
//! a return in which the list of members is not believed.
//! Never here: the list itself (`membership`).
//! Modelled on: Impala `be/src/statestore/statestore-subscriber.cc`; `GetProtocolVersion` and
//! `RegisterSubscriber` are one call.

use std::sync::Arc;

use super::api::{
    ActiveCatalogd, Delta, Load, Registration, STATESTORE_PORT, SUBSCRIBER_PORT, StatestoreMessage,
    StatestoreService, StatestoreSubscriber, SubscriberMessage,
};
use super::call::{Called, Caller};
use super::keys;
use super::topic::{Outbox, Topic};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::mutation;
use crate::protocols::statestore::bugs::Rules;

/// `SLEEP_INTERVAL_MS`
const POLL_PERIOD: SimDuration = SimDuration::from_secs(5);
/// `statestore_client_rpc_timeout_ms`
const REGISTER_MAX: SimDuration = SimDuration::from_secs(300);

const POLL_PHASE: Purpose = Purpose::named("subscriber/poll-phase");

/// Kinds of its timers; their argument is the statestored.
const POLL: u32 = 0x10;
const AGAIN: u32 = 0x11;
const OVER: u32 = 0x12;

/// What a subscriber is made with.
#[derive(Clone, Debug)]
pub(super) struct Options {
    silence_max: SimDuration,
    attempts: u64,
    retry: SimDuration,
    grace: SimDuration,
    heartbeat: SimDuration,
    notices_restart: bool,
}

impl Options {
    pub(super) fn read(config: &Config, rules: Rules) -> Options {
        Options {
            silence_max: config.get(keys::SUBSCRIBER_TIMEOUT),
            attempts: config.get(keys::SUBSCRIBER_CNXN_ATTEMPTS),
            retry: config.get(keys::SUBSCRIBER_CNXN_RETRY_INTERVAL),
            grace: config.get(keys::RECOVERY_GRACE_PERIOD),
            heartbeat: config.get(keys::HEARTBEAT_FREQUENCY),
            notices_restart: rules.notices_restart,
        }
    }
}

/// `StatestoreStub`: one statestored, as the subscriber sees it.
#[derive(Clone, Debug)]
struct Stub {
    caller: Caller<StatestoreService>,
    registration: Option<Registration>,
    is_registered: bool,
    /// The daemon starts, and has not tried this one to the end yet.
    is_starting: bool,
    /// The connection was lost once: after a return, others may still be missing from the list.
    was_lost: bool,
    /// `lock_` is held while it registers: who asks about this statestored waits.
    is_locked: bool,
    attempts: u64,
    /// The failure detector's last heartbeat.
    heard: Option<Monotonic>,
    /// Until then the list of members is not believed.
    grace_end: Option<Monotonic>,
}

/// A topic update that the daemon has to answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Update {
    pub conn: Conn,
    pub members: Arc<OrdSet<ProcessId>>,
    pub loads: Arc<OrdMap<ProcessId, Load>>,
    pub is_delta: bool,
}

/// The subscriber.
#[derive(Clone, Debug)]
pub(super) struct Subscriber {
    options: Options,
    is_catalogd: bool,
    stubs: Vec<Stub>,
    /// `active_statestore_`
    active: Option<usize>,
    /// The active catalogd, as the active statestored says; version zero after a registration.
    catalogd: Option<ActiveCatalogd>,
    /// What the catalogd has published whose subscriber this is, and how far everybody is.
    pub topic: Topic,
    outbox: Outbox,
    pub everywhere: u64,
    /// Until when it is sent the list of members and believes it. Updates that say nothing are left
    /// out; they come as long as heartbeats of the active statestored do.
    pub updated: Monotonic,
    /// What a coordinator has heard of the catalog, and not looked at yet.
    pub news: Option<Delta>,
    inbound: OrdSet<Conn>,
    /// Over what the list of members came last, and whether it has been told of a load since.
    asks: Option<(Conn, bool)>,
    /// Heartbeats that ask about a statestored whose lock is held.
    waiting: Vec<(usize, Conn)>,
}

impl Subscriber {
    pub(super) fn new(
        options: Options,
        statestoreds: &[ProcessId],
        is_catalogd: bool,
    ) -> Subscriber {
        let stub = |(at, statestored): (u64, &ProcessId)| Stub {
            caller: Caller::new(*statestored, STATESTORE_PORT, Tag::with(OVER, at)),
            registration: None,
            is_registered: false,
            is_starting: true,
            was_lost: false,
            is_locked: false,
            attempts: 0,
            heard: None,
            grace_end: None,
        };
        Subscriber {
            outbox: Outbox::new(options.notices_restart),
            options,
            is_catalogd,
            stubs: (0..).zip(statestoreds).map(stub).collect(),
            active: None,
            catalogd: None,
            topic: Topic::default(),
            everywhere: 0,
            updated: Monotonic::default(),
            news: None,
            inbound: OrdSet::new(),
            asks: None,
            waiting: Vec::new(),
        }
    }

    /// A daemon without a statestored: `catalog_service_host` says where the catalogd is.
    pub(super) fn alone(options: Options, catalogd: Option<ProcessId>) -> Subscriber {
        let catalogd = catalogd.map(|catalogd| (catalogd, 0));
        Subscriber { catalogd, ..Subscriber::new(options, &[], false) }
    }

    /// Whether a statestored tells it of the catalog.
    pub(super) const fn has_topics(&self) -> bool {
        !self.stubs.is_empty()
    }

    /// Whether `Start` has returned: it has tried every statestored to the end.
    pub(super) fn has_started(&self) -> bool {
        self.stubs.iter().all(|stub| !stub.is_starting)
    }

    /// Registers with the first statestored, and when that has ended with the other.
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        if self.stubs.is_empty() {
            return;
        }
        ctx.listen::<StatestoreSubscriber>(SUBSCRIBER_PORT);
        self.register(0, ctx);
    }

    fn register(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let stub = &mut self.stubs[at];
        (stub.is_locked, stub.attempts, stub.registration) = (true, 0, None);
        stub.caller.call(
            StatestoreMessage::Register { is_catalogd: self.is_catalogd },
            REGISTER_MAX,
            ctx,
        );
    }

    fn on_called(&mut self, at: usize, called: &Called<StatestoreMessage>, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let stub = &mut self.stubs[at];
        if let Called::Answer(StatestoreMessage::Registered { registration, is_active, catalogd }) =
            called
        {
            (stub.registration, stub.heard) = (Some(*registration), Some(now));
            stub.is_registered = true;
            stub.grace_end = stub.was_lost.then(|| now + self.options.grace);
            if self.active == Some(at) {
                ctx.note(Fact::Listening { clock: now });
            }
            self.unlock(at, ctx);
            if *is_active {
                self.follow(at, *catalogd, ctx);
            }
        } else {
            stub.attempts += 1;
            if stub.attempts < self.options.attempts {
                ctx.arm(self.options.retry, Tag::with(AGAIN, at as u64));
                return;
            }
        }
        let was_starting = std::mem::replace(&mut self.stubs[at].is_starting, false);
        let word = ctx.dice(POLL_PHASE, at as u64).first();
        // After a while of running, heartbeats and polls are at any phase of each other.
        let poll =
            if was_starting { uniform(SimDuration::ZERO, POLL_PERIOD, word) } else { POLL_PERIOD };
        ctx.arm(poll, Tag::with(POLL, at as u64));
        if was_starting && at + 1 < self.stubs.len() {
            self.register(at + 1, ctx);
        }
    }

    /// The statestored `at` says that it is active.
    fn follow(&mut self, at: usize, catalogd: Option<ActiveCatalogd>, ctx: &mut Ctx<'_>) {
        if self.active.is_some_and(|active| active != at) {
            let now = ctx.now().monotonic;
            ctx.note(Fact::Listening { clock: now });
            self.stubs[at].grace_end = Some(now + self.options.grace);
        }
        self.active = Some(at);
        let known = self.catalogd.map(|(known, _)| (known, 0));
        self.catalogd = catalogd.or(known);
    }

    /// This daemon has another load: the statestored is to ask for it when it next would.
    pub(super) fn has_load(&mut self, ctx: &mut Ctx<'_>) {
        if let Some((conn, is_told @ false)) = &mut self.asks {
            *is_told = true;
            ctx.send::<StatestoreSubscriber>(*conn, SubscriberMessage::HasLoad);
        }
    }

    /// This catalogd has become active: all of its topic is sent anew.
    pub(super) fn publish_all(&mut self) {
        self.outbox.begin(&self.topic);
    }

    /// The active catalogd.
    pub(super) fn catalogd(&self) -> Option<ProcessId> {
        self.catalogd.map(|(catalogd, _)| catalogd)
    }

    fn unlock(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        self.stubs[at].is_locked = false;
        let misses_other = self.misses(at, ctx.now().monotonic);
        for (_, conn) in self.waiting.extract_if(.., |(about, _)| *about == at) {
            ctx.send::<StatestoreSubscriber>(conn, SubscriberMessage::Alive { misses_other });
        }
    }

    fn misses(&self, at: usize, now: Monotonic) -> bool {
        let heard = self.stubs[at].heard;
        heard.is_some_and(|heard| self.options.silence_max <= now.since(heard))
    }

    /// `RecoveryModeChecker`
    fn poll(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let lost = self.misses(at, ctx.now().monotonic);
        if lost || !self.stubs[at].is_registered {
            self.stubs[at].was_lost = true;
            self.register(at, ctx);
        } else {
            ctx.arm(POLL_PERIOD, Tag::with(POLL, at as u64));
        }
    }

    fn stub_of(&self, registration: Registration) -> Option<usize> {
        let is = |stub: &Stub| stub.registration == Some(registration);
        self.stubs.iter().position(is)
    }

    /// Whether a message comes from the active statestored, and nobody registers there just now.
    fn listens_to(&self, registration: Registration) -> bool {
        let from = self.stub_of(registration);
        self.has_started()
            && from.is_some_and(|at| self.active == Some(at) && !self.stubs[at].is_locked)
    }

    fn on_message(
        &mut self,
        conn: Conn,
        message: SubscriberMessage,
        ctx: &mut Ctx<'_>,
    ) -> Option<Update> {
        let now = ctx.now().monotonic;
        let answer = match message {
            SubscriberMessage::Heartbeat { registration, asks } => {
                let known = self.stub_of(registration);
                if let Some(at) = known {
                    self.stubs[at].heard = Some(now);
                }
                if !asks && self.listens_to(registration) && self.grace(now).is_zero() {
                    self.updated = now + self.options.heartbeat;
                }
                let other =
                    known.map(|at| 1 - at).filter(|other| asks && *other < self.stubs.len());
                if let Some(other) = other.filter(|other| {
                    mutation!("impala/reply-while-registering", self.stubs[*other].is_locked, false)
                }) {
                    self.waiting.push((other, conn));
                    return None;
                }
                let misses_other = other.is_some_and(|other| self.misses(other, now));
                SubscriberMessage::Alive { misses_other }
            }
            SubscriberMessage::UpdateState { registration, members, loads, is_delta } => {
                if self.listens_to(registration) {
                    self.asks = Some((conn, false));
                    return Some(Update { conn, members, loads, is_delta });
                }
                SubscriberMessage::updated(true)
            }
            SubscriberMessage::UpdateCatalog { registration, version, everywhere, delta } => {
                if self.listens_to(registration) {
                    self.everywhere = everywhere;
                    let (published, delta) = if self.is_catalogd {
                        self.outbox.answer(version, &self.topic).unwrap_or_default()
                    } else {
                        self.news = Some(delta);
                        Default::default()
                    };
                    let version = version.max(published);
                    SubscriberMessage::HasCatalog { version, published, delta }
                } else {
                    SubscriberMessage::updated(true)
                }
            }
            SubscriberMessage::UpdateCatalogd(registration, catalogd) => {
                let is_heard = self.listens_to(registration);
                let version = self.catalogd.map_or(0, |(_, version)| version);
                if is_heard && version < catalogd.1 {
                    self.catalogd = Some(catalogd);
                }
                SubscriberMessage::updated(!is_heard)
            }
            SubscriberMessage::UpdateStatestoredRole(registration, catalogd) => {
                if let Some(at) = self.stub_of(registration) {
                    self.follow(at, catalogd, ctx);
                }
                SubscriberMessage::Heard
            }
            SubscriberMessage::Alive { .. }
            | SubscriberMessage::Updated { .. }
            | SubscriberMessage::HasLoad
            | SubscriberMessage::HasCatalog { .. }
            | SubscriberMessage::Heard => return None,
        };
        ctx.send::<StatestoreSubscriber>(conn, answer);
        None
    }

    /// `Err`: the connection is not one of these. An update waits for its answer.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Result<Option<Update>, ()> {
        if let Some(at) = self.stubs.iter().position(|stub| stub.caller.has(conn)) {
            let called = self.stubs[at].caller.on_connection(conn, event, ctx);
            called.iter().for_each(|called| self.on_called(at, called, ctx));
            return Ok(None);
        }
        match event {
            ConnEvent::Accepted { port: SUBSCRIBER_PORT, .. } => {
                self.inbound.insert(conn);
            }
            _ if !self.inbound.contains(&conn) => return Err(()),
            ConnEvent::Message(slot) => {
                let message = ctx.take::<StatestoreSubscriber>(slot);
                return Ok(self.on_message(conn, message, ctx));
            }
            ConnEvent::Accepted { .. } | ConnEvent::Connected | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.inbound.remove(&conn);
                self.asks = self.asks.filter(|(asks, _)| *asks != conn);
                self.waiting.retain(|(_, waiting)| *waiting != conn);
            }
        }
        Ok(None)
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(&mut self, Tag { kind, arg }: Tag, ctx: &mut Ctx<'_>) -> bool {
        let at = usize::try_from(arg).unwrap_or(usize::MAX);
        match kind {
            POLL => self.poll(at, ctx),
            AGAIN => {
                let stub = &mut self.stubs[at];
                stub.caller.call(
                    StatestoreMessage::Register { is_catalogd: self.is_catalogd },
                    REGISTER_MAX,
                    ctx,
                );
            }
            OVER => {
                let called = self.stubs[at].caller.on_timeout(ctx);
                self.on_called(at, &called, ctx);
            }
            _ => return false,
        }
        true
    }

    /// How long others may take to register anew.
    pub(super) const fn grace_period(&self) -> SimDuration {
        self.options.grace
    }

    /// `IsInPostRecoveryGracePeriod`: how long the list of members is not to be believed.
    pub(super) fn grace(&self, now: Monotonic) -> SimDuration {
        let end = self.active.and_then(|active| self.stubs[active].grace_end);
        end.filter(|end| now < *end).map_or(SimDuration::ZERO, |end| end.since(now))
    }

    pub(super) const fn tag_name(tag: Tag) -> Option<&'static str> {
        Some(match tag.kind {
            POLL => "statestore subscriber poll",
            AGAIN => "statestore registration retry",
            OVER => "statestore registration time-out",
            _ => return None,
        })
    }
}
