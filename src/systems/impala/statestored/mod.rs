//! Statestored: keeps a list of who lives, and tells everybody.
//!
//! Here: registration, heartbeats, the topic `impala-membership`, the part a peer plays, who hears
//! of the active catalogd.
//! Never here: which of two is active (`protocols::statestore`), what a daemon makes of the list.
//! Modelled on: Impala `be/src/statestore/statestore.cc`.
//! Left out: topic updates that would say nothing, but for one to whoever no longer answers: it
//! holds a thread as upstream's do.

mod catalog_topic;
mod options;
mod pair;
mod priority_topics;
mod shared;

use std::sync::Arc;

use super::api::{
    CATALOGD_HUNG_UP, Load, Registration, STATESTORE_HA_PORT, STATESTORE_PORT, StatestoreHaService,
    StatestoreMessage, StatestoreService, StatestoreSubscriber, SubscriberMessage,
};
use super::call::{Called, Caller};
use super::system::{ACTIVE, CATALOGD_GONE, GONE, REMOVED};
use super::threads::Threads;
use super::topic::Topic;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Port, Process, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{Fact, Role, Term};
use crate::mutation;
use crate::protocols::statestore::catalogds::Catalogds;
use crate::protocols::statestore::pair::Pair;

pub(super) use options::{Backup, LIBRARY, Options};
use pair::Peer;
use shared::{Kept, Shared, State, Told};

const STATESTORE_ID: Purpose = Purpose::named("statestored/id");

const REGISTRATION_ID: Purpose = Purpose::named("statestored/registration-id");
const HEARTBEAT_PHASE: Purpose = Purpose::named("statestored/heartbeat-phase");

const READY: u32 = 1;
const HEARTBEAT: u32 = 2;
const HEARTBEAT_OVER: u32 = 3;
const UPDATE: u32 = 4;
const UPDATE_OVER: u32 = 5;
const ROLE: u32 = 6;
const ROLE_OVER: u32 = 7;
const MONITOR: u32 = 8;
const PEER_OVER: u32 = 9;
const CATALOGD: u32 = 10;
const CATALOGD_OVER: u32 = 11;
const CATALOGD_WAIT: u32 = 12;
const TOPIC: u32 = 13;
const TOPIC_OVER: u32 = 14;

/// `update_statestore_rpc_resend_interval_ms`, `update_catalogd_rpc_resend_interval_ms`
const ROLE_AGAIN: SimDuration = SimDuration::from_millis(100);
/// `statestore_update_statestore_tcp_timeout_seconds`, and the same for a catalogd.
const ROLE_MAX: SimDuration = SimDuration::from_secs(3);
/// The `statestore_id` of a list that outlives its statestoreds.
const SHARED_ID: u64 = 1;

/// A subscriber, under its registration.
#[derive(Clone, Debug)]
struct Subscriber {
    process: ProcessId,
    is_catalogd: bool,
    /// It has not answered a heartbeat yet.
    is_new: bool,
    /// Of its next heartbeat.
    beat: Timer,
    missed: u64,
    /// `active_conn_states_`: it does not hear the active statestored.
    misses_active: bool,
    /// The version of the list that it has, and that it is being told.
    has: Option<u64>,
    told: u64,
    /// When it was last told something: from then on every `update`.
    updated: Monotonic,
    is_awaited: bool,
    registered: Monotonic,
    /// How far it is with the topic `catalog-update`.
    catalog: u64,
    awaits_topic: bool,
}

impl Subscriber {
    const fn new(process: ProcessId, is_catalogd: bool, now: Monotonic) -> Subscriber {
        Subscriber {
            process,
            is_catalogd,
            is_new: true,
            beat: Timer::NONE,
            missed: 0,
            misses_active: false,
            has: None,
            told: 0,
            updated: now,
            is_awaited: false,
            registered: now,
            catalog: 0,
            awaits_topic: false,
        }
    }
}

/// A statestored.
#[derive(Clone, Debug)]
pub(super) struct Statestored {
    options: Options,
    id: u64,
    peer: Option<Peer>,
    /// The list lies elsewhere, too.
    shared: Option<Shared>,
    /// It is active. Its terms in the history are its lives: a clock may be set back.
    active_since: Option<Term>,
    stands_by: Option<Term>,
    subscribers: OrdMap<u64, Subscriber>,
    last: u64,
    /// Who is a member, and which registration says so.
    members: OrdMap<ProcessId, u64>,
    /// `impala-request-queue`
    loads: OrdMap<ProcessId, Load>,
    version: u64,
    heartbeats: Threads,
    updates: Threads,
    roles: Threads,
    catalogds: Catalogds,
    /// Tells everybody of the active catalogd.
    catalogd: Threads,
    /// `catalog-update`, and who tells it.
    catalog: Topic,
    topics: Threads,
    /// Who has connected, and to which port.
    inbound: OrdMap<Conn, (Port, ProcessId)>,
}

impl Statestored {
    pub(super) fn new(options: Options) -> Statestored {
        Statestored {
            id: 0,
            peer: None,
            shared: None,
            active_since: None,
            stands_by: None,
            subscribers: OrdMap::new(),
            last: 0,
            members: OrdMap::new(),
            loads: OrdMap::new(),
            version: 0,
            heartbeats: options.heartbeats.clone(),
            updates: options.updates.clone(),
            roles: Threads::new(1, ROLE_MAX, ROLE_OVER),
            catalogds: options.catalogds.clone(),
            catalogd: Threads::new(1, ROLE_MAX, CATALOGD_OVER),
            catalog: Topic::default(),
            topics: options.topics.clone(),
            inbound: OrdMap::new(),
            options,
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.id = ctx.dice(STATESTORE_ID, u64::from(ctx.starts())).first();
        ctx.listen::<StatestoreService>(STATESTORE_PORT);
        let peer = match &self.options.backup {
            Backup::None => return self.serve(ctx),
            Backup::Lease(options, address) => {
                self.id = SHARED_ID;
                let shared = self.shared.insert(Shared::new(options.clone(), *address));
                return shared.start(ctx);
            }
            Backup::Peer(peer) => *peer,
        };
        ctx.listen::<StatestoreHaService>(STATESTORE_HA_PORT);
        let now = ctx.now().monotonic;
        self.peer = Some(Peer {
            pair: Pair::new(self.id, self.options.pair, now),
            caller: Caller::new(peer, STATESTORE_HA_PORT, Tag::new(PEER_OVER)),
        });
        self.monitor(ctx);
    }

    /// It is active from now on.
    fn serve(&mut self, ctx: &mut Ctx<'_>) {
        let term = Term(ctx.starts().into());
        self.active_since = Some(term);
        if let Some(term) = self.stands_by.take() {
            let resource = self.options.resource;
            ctx.note(Fact::RoleLost { resource, role: Role::Standby, term });
        }
        ctx.mark(ACTIVE.mark());
        ctx.note(Fact::RoleClaimed { resource: self.options.resource, role: Role::Active, term });
        for registration in self.subscribers.keys().copied().collect::<Vec<_>>() {
            self.roles.is_due(registration);
            self.await_update(registration, ctx);
        }
    }

    /// What the lease says.
    fn on_told(&mut self, told: Told, ctx: &mut Ctx<'_>) {
        match told {
            Told::Serve(state) => {
                self.restore(state, ctx);
                self.serve(ctx);
            }
            Told::Resume => self.serve(ctx),
            Told::StandBy => {
                self.stop(ctx);
                self.stand_by(ctx);
            }
        }
    }

    /// The list as its last holder left it. Nobody has to register anew.
    fn restore(&mut self, state: State, ctx: &mut Ctx<'_>) {
        for registration in self.subscribers.keys().copied().collect::<Vec<_>>() {
            self.unregister(registration, ctx);
        }
        self.catalog = Topic::default(); // of an earlier reign: the catalogd is to send all again
        self.last = state.subscribers.last_key_value().map_or(0, |(last, _)| *last);
        let catalogds = state.subscribers.iter().filter(|(_, kept)| kept.is_catalogd);
        let catalogds = catalogds.map(|(registration, kept)| (kept.process, *registration));
        self.catalogds.restore(catalogds.collect(), state.catalogd);
        for (registration, kept) in state.subscribers {
            let now = ctx.now().monotonic;
            let subscriber = Subscriber::new(kept.process, kept.is_catalogd, now);
            self.subscribers.insert(registration, subscriber);
            if kept.is_member {
                self.members.insert(kept.process, registration);
            }
            self.heartbeats.is_due(registration);
            self.await_topic(registration, ctx);
        }
        self.version += 1;
        if let Some(shared) = &self.shared {
            ctx.take_address(shared.address);
        }
    }

    /// Writes down what is known of a subscriber.
    fn keep(&mut self, registration: u64, ctx: &mut Ctx<'_>) {
        let Some(shared) = &mut self.shared else { return };
        let kept = self.subscribers.get(&registration).map(|subscriber| Kept {
            process: subscriber.process,
            is_catalogd: subscriber.is_catalogd,
            is_member: self.members.get(&subscriber.process) == Some(&registration),
        });
        shared.keep(registration, kept, ctx);
        self.keep_catalogd(ctx);
    }

    fn keep_catalogd(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(shared) = &mut self.shared {
            shared.keep_catalogd(self.catalogds.active(), ctx);
        }
    }

    fn register(&mut self, conn: Conn, process: ProcessId, is_catalogd: bool, ctx: &mut Ctx<'_>) {
        let old = self.subscribers.iter().find(|(_, one)| one.process == process);
        if let Some(old) = old.map(|(old, _)| *old) {
            self.unregister(old, ctx);
        }
        self.last += 1;
        let subscriber = Subscriber::new(process, is_catalogd, ctx.now().monotonic);
        self.subscribers.insert(self.last, subscriber);
        if is_catalogd {
            let id = ctx.dice(REGISTRATION_ID, self.last).first();
            if self.catalogds.register(process, id, ctx.now().monotonic) {
                self.tell_of_catalogd();
            }
            ctx.arm(self.options.catalogd_wait, Tag::new(CATALOGD_WAIT));
        }
        self.keep(self.last, ctx);
        let is_active = self.active_since.is_some();
        let registration = Registration { statestore: self.id, id: self.last };
        let catalogd = self.catalogds.active().filter(|_| is_active);
        let registered = StatestoreMessage::Registered { registration, is_active, catalogd };
        ctx.send::<StatestoreService>(conn, registered);
        self.heartbeats.is_due(self.last);
        self.topics.is_due(self.last);
        if !is_catalogd {
            self.updates.is_due(self.last);
        }
    }

    /// `SendUpdateCatalogdNotification`
    fn tell_of_catalogd(&mut self) {
        self.subscribers.keys().for_each(|one| self.catalogd.is_due(*one));
    }

    fn unregister(&mut self, registration: u64, ctx: &mut Ctx<'_>) {
        let Some(subscriber) = self.subscribers.remove(&registration) else { return };
        let Statestored { heartbeats, updates, roles, catalogd, topics, .. } = self;
        for threads in [heartbeats, updates, roles, catalogd, topics] {
            threads.forget(registration, ctx);
        }
        if self.members.get(&subscriber.process) == Some(&registration) {
            self.members.remove(&subscriber.process);
            self.loads.remove(&subscriber.process);
            ctx.mark(REMOVED.mark());
            if !mutation!("impala/no-removal-update") {
                self.changed(ctx);
            }
        }
        if self.active_since.is_some() {
            self.keep(registration, ctx);
        }
    }

    /// Threads that are free take who is due.
    fn call(&mut self, ctx: &mut Ctx<'_>) {
        let (id, is_active) = (self.id, self.active_since.is_some());
        if self.shared.is_some() && !is_active {
            return; // it may not speak for the list
        }
        let registration = |one| Registration { statestore: id, id: one };
        while let Some(one) = self.heartbeats.next() {
            let Some(subscriber) = self.subscribers.get(&one) else { continue };
            let asks = self.peer.is_some() && !is_active;
            let heartbeat = SubscriberMessage::Heartbeat { registration: registration(one), asks };
            self.heartbeats.call(one, subscriber.process, heartbeat, ctx);
        }
        while let Some(one) = self.updates.next() {
            let Some(subscriber) = self.subscribers.get_mut(&one) else { continue };
            if !is_active {
                continue;
            }
            subscriber.told = self.version;
            let update = SubscriberMessage::UpdateState {
                registration: registration(one),
                members: Arc::new(self.members.keys().copied().collect()),
                loads: Arc::new(self.loads.clone()),
                is_delta: subscriber.has.is_some(),
            };
            self.updates.call(one, subscriber.process, update, ctx);
        }
        while let Some(one) = self.topics.next() {
            let told = self.topic_for(one).filter(|_| is_active);
            if let (Some((version, everywhere, delta)), Some(subscriber)) =
                (told, self.subscribers.get(&one))
            {
                let registration = registration(one);
                let catalog =
                    SubscriberMessage::UpdateCatalog { registration, version, everywhere, delta };
                self.topics.call(one, subscriber.process, catalog, ctx);
            } else {
                self.await_topic(one, ctx);
            }
        }
        while let Some(one) = self.roles.next() {
            let Some(subscriber) = self.subscribers.get(&one) else { continue };
            if is_active {
                let catalogd = self.catalogds.active();
                let role = SubscriberMessage::UpdateStatestoredRole(registration(one), catalogd);
                self.roles.call(one, subscriber.process, role, ctx);
            }
        }
        while let Some(one) = self.catalogd.next() {
            let Some(subscriber) = self.subscribers.get(&one) else { continue };
            if let Some(active) = self.catalogds.active().filter(|_| is_active) {
                let catalogd = SubscriberMessage::UpdateCatalogd(registration(one), active);
                self.catalogd.call(one, subscriber.process, catalogd, ctx);
            }
        }
    }

    fn on_heartbeat(&mut self, one: u64, called: &Called<SubscriberMessage>, ctx: &mut Ctx<'_>) {
        let Some(subscriber) = self.subscribers.get_mut(&one) else {
            return self.heartbeats.forget(one, ctx);
        };
        if let Called::Answer(SubscriberMessage::Alive { misses_other }) = called {
            subscriber.missed = 0;
            subscriber.misses_active = *misses_other && self.active_since.is_none();
        } else {
            subscriber.missed += 1;
            if subscriber.missed == 1 && !subscriber.is_catalogd && !self.updates.is_calling(one) {
                self.updates.is_due(one);
            }
            if mutation!(
                "impala/no-heartbeat-threshold",
                self.options.missed_max <= subscriber.missed,
                true
            ) {
                let process = subscriber.process;
                let fields = [u64::from(process.0), 0, 0, 0];
                ctx.note(Fact::Noted { name: GONE.note(), fields });
                let is_catalogd = subscriber.is_catalogd;
                self.unregister(one, ctx);
                if is_catalogd && self.catalogds.unregister(process) {
                    ctx.mark(CATALOGD_GONE.mark());
                    self.keep_catalogd(ctx);
                    self.tell_of_catalogd();
                }
                return;
            }
        }
        let period = self.options.heartbeat;
        // After a while of running, heartbeats of two statestoreds are at any phase of each other.
        let word = ctx.dice(HEARTBEAT_PHASE, one).first();
        let is_new = std::mem::replace(&mut subscriber.is_new, false);
        let pause = if is_new { uniform(SimDuration::ZERO, period, word) } else { period };
        ctx.cancel(subscriber.beat); // one from an earlier reign may have been answered too
        subscriber.beat = ctx.arm(pause, Tag::with(HEARTBEAT, one));
    }

    fn on_role_told(&mut self, one: u64, called: &Called<SubscriberMessage>, ctx: &mut Ctx<'_>) {
        if !self.subscribers.contains_key(&one) {
            self.roles.forget(one, ctx);
        } else if let Called::Failed { .. } = called {
            ctx.arm(ROLE_AGAIN, Tag::with(ROLE, one));
        }
    }

    fn on_catalogd_told(
        &mut self,
        one: u64,
        called: &Called<SubscriberMessage>,
        ctx: &mut Ctx<'_>,
    ) {
        let heard = SubscriberMessage::updated(false);
        if !self.subscribers.contains_key(&one) {
            self.catalogd.forget(one, ctx);
        } else if *called != Called::Answer(heard) && self.options.rules.tells_again {
            ctx.arm(ROLE_AGAIN, Tag::with(CATALOGD, one));
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if self.shared.as_mut().is_some_and(|shared| shared.on_connection(conn, event, ctx)) {
            return;
        }
        if let Some(peer) = self.peer.as_mut().filter(|peer| peer.caller.has(conn)) {
            if let Some(called) = peer.caller.on_connection(conn, event, ctx) {
                self.on_peer_called(called, ctx);
            }
        } else if let Some((one, called)) = self.heartbeats.on_connection(conn, event, ctx) {
            if matches!(event, ConnEvent::Closed | ConnEvent::Reset)
                && let Some((active, _)) = self.catalogds.active()
                && self.subscribers.get(&one).is_some_and(|one| one.process == active)
            {
                ctx.open_gate(CATALOGD_HUNG_UP);
            }
            called.iter().for_each(|called| self.on_heartbeat(one, called, ctx));
        } else if let ConnEvent::Message(slot) = event
            && let Some(one) = self.updates.whose(conn)
            && *ctx.peek::<StatestoreSubscriber>(slot) == SubscriberMessage::HasLoad
        {
            ctx.discard(slot);
            self.await_update(one, ctx);
        } else if let Some((one, called)) = self.updates.on_connection(conn, event, ctx) {
            called.iter().for_each(|called| self.on_updated(one, called, ctx));
            if called.is_none() && self.updates.whose(conn).is_none() {
                self.await_update(one, ctx); // without a connection it cannot ask to be asked
            }
        } else if let Some((one, called)) = self.roles.on_connection(conn, event, ctx) {
            called.iter().for_each(|called| self.on_role_told(one, called, ctx));
        } else if let Some((one, called)) = self.catalogd.on_connection(conn, event, ctx) {
            called.iter().for_each(|called| self.on_catalogd_told(one, called, ctx));
        } else if let Some((one, called)) = self.topics.on_connection(conn, event, ctx) {
            called.iter().for_each(|called| self.on_topic_told(one, called, ctx));
        } else {
            self.on_inbound(conn, event, ctx);
        }
    }

    fn on_inbound(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Accepted { port, from } => {
                self.inbound.insert(conn, (port, from));
            }
            ConnEvent::Message(slot) => match self.inbound.get(&conn) {
                Some((STATESTORE_HA_PORT, _)) => {
                    let message = ctx.take::<StatestoreHaService>(slot);
                    self.on_peer_message(conn, message, ctx);
                }
                Some((_, from)) => {
                    let from = *from;
                    if let StatestoreMessage::Register { is_catalogd } =
                        ctx.take::<StatestoreService>(slot)
                    {
                        self.register(conn, from, is_catalogd, ctx);
                    }
                }
                None => ctx.discard(slot),
            },
            ConnEvent::Connected | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.inbound.remove(&conn);
            }
        }
    }

    fn on_timer(&mut self, Tag { kind, arg }: Tag, ctx: &mut Ctx<'_>) {
        match kind {
            READY => self.start(ctx),
            HEARTBEAT => self.heartbeats.is_due(arg),
            UPDATE => {
                if let Some(subscriber) = self.subscribers.get_mut(&arg) {
                    subscriber.is_awaited = false;
                    self.updates.is_due(arg);
                }
            }
            ROLE => self.roles.is_due(arg),
            CATALOGD => self.catalogd.is_due(arg),
            TOPIC => self.on_topic_due(arg),
            TOPIC_OVER => {
                let called = self.topics.on_timeout(arg, ctx);
                called.iter().for_each(|called| self.on_topic_told(arg, called, ctx));
            }
            CATALOGD_WAIT => {
                if self.catalogds.check(ctx.now().monotonic) {
                    self.keep_catalogd(ctx);
                    self.tell_of_catalogd();
                }
            }
            MONITOR => self.monitor(ctx),
            HEARTBEAT_OVER => {
                let called = self.heartbeats.on_timeout(arg, ctx);
                called.iter().for_each(|called| self.on_heartbeat(arg, called, ctx));
            }
            UPDATE_OVER => {
                let called = self.updates.on_timeout(arg, ctx);
                called.iter().for_each(|called| self.on_updated(arg, called, ctx));
            }
            CATALOGD_OVER => {
                let called = self.catalogd.on_timeout(arg, ctx);
                called.iter().for_each(|called| self.on_catalogd_told(arg, called, ctx));
            }
            ROLE_OVER => {
                let called = self.roles.on_timeout(arg, ctx);
                called.iter().for_each(|called| self.on_role_told(arg, called, ctx));
            }
            PEER_OVER => {
                let called = self.peer.as_mut().map(|peer| peer.caller.on_timeout(ctx));
                called.into_iter().for_each(|called| self.on_peer_called(called, ctx));
            }
            _ => {
                let _taken = self
                    .shared
                    .as_mut()
                    .is_some_and(|shared| shared.on_timer(Tag::with(kind, arg), ctx));
            }
        }
    }
}

impl Process for Statestored {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(self.options.start, Tag::new(READY));
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(told) = self.shared.as_mut().and_then(|shared| shared.poll(ctx)) {
            self.on_told(told, ctx);
        }
        self.call(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            READY => "statestored start",
            HEARTBEAT => "statestore heartbeat interval",
            HEARTBEAT_OVER => "statestore heartbeat time-out",
            UPDATE => "topic update interval",
            UPDATE_OVER => "topic update time-out",
            ROLE | ROLE_OVER => "statestored role notification",
            CATALOGD | CATALOGD_OVER => "catalogd notification",
            CATALOGD_WAIT => "catalogd preemption wait",
            TOPIC => "catalog topic interval",
            TOPIC_OVER => "catalog topic time-out",
            MONITOR => "statestored monitor",
            PEER_OVER => "statestored peer time-out",
            _ => self.shared.as_ref().and_then(|one| one.tag_name(tag)).unwrap_or("timer"),
        }
    }
}
