//! A model of two statestoreds and their subscribers in one-second steps, after Impala
//! `statestore.cc` and `statestore-subscriber.cc`. Crossing handshakes are tested in `pair`.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::super::catalogds::Catalogds;
use super::super::pair::{HaState, Pair, PairRules, Settings};

pub(super) const SUBSCRIBERS: usize = 3;
/// The first two subscribers are catalogds.
pub(super) const CATALOGDS: usize = 2;

/// `statestore_subscriber_timeout_seconds`, `statestore_peer_timeout_seconds`
const TIMEOUT_S: u64 = 30;
/// `statestore_max_missed_heartbeats`
const MISSED_MAX: u64 = 10;
/// `SLEEP_INTERVAL_MS`
const POLL_PERIOD: u64 = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// A statestored is dead.
    Dead(usize),
    /// A partition between the statestoreds. Subscribers marked `true` reach only the second, and
    /// the rest only the first.
    Partition([bool; SUBSCRIBERS]),
}

/// A statestored's record of a subscriber.
#[derive(Clone, Debug)]
struct Registration {
    missed: u64,
    lost_active: bool,
    /// The subscriber has been notified that this statestored is active.
    notified: bool,
    catalogd: u64,
}

#[derive(Clone, Debug)]
struct Statestored {
    pair: Pair,
    /// A handshake response in flight, with its arrival time.
    response: Option<(u64, (u64, bool))>,
    catalogds: Catalogds,
    registrations: [Option<Registration>; SUBSCRIBERS],
}

impl Statestored {
    fn is_active(&self) -> bool {
        self.pair.state() == HaState::Active
    }
}

/// A subscriber's local view.
#[derive(Clone, Debug, Default)]
struct Subscriber {
    /// The last heartbeat from each statestored. `None` if not registered there.
    last_heartbeat: [Option<u64>; 2],
    active: Option<usize>,
    catalogd: Option<(ProcessId, u64)>,
}

#[derive(Clone, Debug)]
pub(super) struct Cluster {
    now: u64,
    /// Whether later IDs are lower, and so win ties.
    later_wins: bool,
    ids_issued: u64,
    statestoreds: [Option<Statestored>; 2],
    subscribers: [Subscriber; SUBSCRIBERS],
    partition: Option<[bool; SUBSCRIBERS]>,
    /// Latency of handshake responses, in seconds.
    pub(super) delay: u64,
}

fn at(secs: u64) -> Monotonic {
    Monotonic::from_nanos(secs * 1_000_000_000)
}

fn catalogd(subscriber: usize) -> ProcessId {
    ProcessId(u32::try_from(subscriber).expect("few"))
}

impl Cluster {
    pub(super) fn new(later_wins: bool) -> Cluster {
        let mut cluster = Cluster {
            now: 0,
            later_wins,
            ids_issued: 0,
            statestoreds: [None, None],
            subscribers: Default::default(),
            partition: None,
            delay: 0,
        };
        cluster.start(0);
        cluster.start(1);
        cluster
    }

    fn id(&mut self) -> u64 {
        self.ids_issued += 1;
        if self.later_wins { 1_000_000 - self.ids_issued } else { self.ids_issued }
    }

    fn start(&mut self, index: usize) {
        let silence_max = SimDuration::from_secs(TIMEOUT_S);
        let settings = Settings { silence_max, is_forced: false, rules: PairRules::CORRECT };
        self.statestoreds[index] = Some(Statestored {
            pair: Pair::new(self.id(), settings, at(self.now)),
            response: None,
            catalogds: Catalogds::new(true, SimDuration::from_secs(10)),
            registrations: [const { None }; SUBSCRIBERS],
        });
    }

    pub(super) fn begin(&mut self, failure: Failure) {
        match failure {
            Failure::Dead(index) => self.statestoreds[index] = None,
            Failure::Partition(sides) => self.partition = Some(sides),
        }
    }

    pub(super) fn end(&mut self, failure: Failure) {
        match failure {
            Failure::Dead(index) if self.statestoreds[index].is_none() => self.start(index),
            Failure::Dead(_) => {}
            Failure::Partition(_) => self.partition = None,
        }
    }

    fn reaches(&self, index: usize, subscriber: usize) -> bool {
        self.partition.is_none_or(|sides| usize::from(sides[subscriber]) == index)
    }

    /// Runs one second of heartbeats and polls.
    pub(super) fn tick(&mut self) {
        self.now += 1;
        for index in [0, 1] {
            self.tick_peer(index);
            self.tick_subscribers(index);
        }
        for subscriber in 0..SUBSCRIBERS {
            // Stagger the polls across the period.
            if (self.now + 2 * subscriber as u64).is_multiple_of(POLL_PERIOD) {
                self.poll(subscriber);
            }
        }
    }

    /// `MonitorStatestoredHaHeartbeat`
    fn tick_peer(&mut self, index: usize) {
        let (now, is_partitioned) = (at(self.now), self.partition.is_some());
        let Some(mut me) = self.statestoreds[index].take() else { return };
        let peer = self.statestoreds[1 - index].as_mut().filter(|_| !is_partitioned);
        match (me.response, peer) {
            (Some((due, response)), _) if due <= self.now => {
                me.response = None;
                assert!(me.pair.on_handshake_response(response, now));
            }
            (Some(_), _) => {}
            (None, Some(peer)) if me.pair.needs_handshake() => {
                let (id, _) = peer.pair.handshake_request();
                let response =
                    (id, peer.pair.on_handshake_request(me.pair.handshake_request(), now));
                if self.delay == 0 {
                    assert!(me.pair.on_handshake_response(response, now));
                } else {
                    me.response = Some((self.now + self.delay, response));
                }
            }
            (None, None) if me.pair.needs_handshake() => me.pair.on_handshake_failed(now),
            (None, Some(peer)) if me.pair.sends_heartbeats() => {
                peer.pair.on_peer_heartbeat(now);
                me.pair.on_heartbeat_result(true);
            }
            (None, _) => {}
        }
        let registration = me.registrations.iter().flatten();
        let disconnected =
            registration.clone().filter(|registration| registration.lost_active).count();
        me.pair.monitor_peer(registration.count(), disconnected, now);
        self.statestoreds[index] = Some(me);
    }

    /// Sends heartbeats and, if active, role notifications.
    fn tick_subscribers(&mut self, index: usize) {
        let Some(mut me) = self.statestoreds[index].take() else { return };
        me.catalogds.check(at(self.now));
        for at in 0..SUBSCRIBERS {
            let Some(registration) = &mut me.registrations[at] else { continue };
            if !self.reaches(index, at) {
                registration.missed += 1;
                if MISSED_MAX <= registration.missed {
                    me.registrations[at] = None;
                    if at < CATALOGDS {
                        me.catalogds.unregister(catalogd(at));
                    }
                }
                continue;
            }
            let subscriber = &mut self.subscribers[at];
            subscriber.last_heartbeat[index] = Some(self.now);
            registration.missed = 0;
            let silence = subscriber.last_heartbeat[1 - index]
                .map(|last_heartbeat| self.now - last_heartbeat);
            let is_active = me.pair.state() == HaState::Active;
            // While re-registering with the other statestored, a subscriber holds the lock and
            // reports nothing.
            if let Some(silence) = silence {
                registration.lost_active = !is_active && TIMEOUT_S <= silence;
            }
            let active = me.catalogds.active();
            if is_active && !std::mem::replace(&mut registration.notified, true) {
                subscriber.active = Some(index);
                subscriber.catalogd = active;
            }
            let version = active.map_or(0, |(_, version)| version);
            if is_active && subscriber.active == Some(index) && registration.catalogd < version {
                (subscriber.catalogd, registration.catalogd) = (active, version);
            }
        }
        if !me.is_active() {
            me.registrations
                .iter_mut()
                .flatten()
                .for_each(|registration| registration.notified = false);
        }
        self.statestoreds[index] = Some(me);
    }

    /// `RecoveryModeChecker`
    fn poll(&mut self, subscriber: usize) {
        for index in [0, 1] {
            let last_heartbeat = self.subscribers[subscriber].last_heartbeat[index];
            if last_heartbeat.is_some_and(|last_heartbeat| self.now - last_heartbeat < TIMEOUT_S) {
                continue;
            }
            self.subscribers[subscriber].last_heartbeat[index] = None;
            let id = self.id();
            let is_reachable = self.reaches(index, subscriber);
            let Some(server) = self.statestoreds[index].as_mut().filter(|_| is_reachable) else {
                continue;
            };
            if subscriber < CATALOGDS {
                server.catalogds.register(catalogd(subscriber), id, at(self.now));
            }
            let registration =
                Registration { missed: 0, lost_active: false, notified: false, catalogd: 0 };
            server.registrations[subscriber] = Some(registration);
            self.subscribers[subscriber].last_heartbeat[index] = Some(self.now);
        }
    }

    /// How many statestoreds are active.
    pub(super) fn actives(&self) -> usize {
        self.statestoreds.iter().flatten().filter(|statestored| statestored.is_active()).count()
    }

    /// How many catalogds consider themselves active.
    pub(super) fn active_catalogds(&self) -> usize {
        let believes = |at: &usize| {
            self.subscribers[*at].catalogd.is_some_and(|(active, _)| active == catalogd(*at))
        };
        (0..CATALOGDS).filter(believes).count()
    }

    /// Whether all subscribers follow the sole active statestored and agree on the active catalogd.
    pub(super) fn has_converged(&self) -> bool {
        let is_active = |one: usize| self.statestoreds[one].as_ref().is_some_and(|s| s.is_active());
        let [first, ..] = &self.subscribers;
        let follows = |subscriber: &Subscriber| subscriber.active.is_some_and(is_active);
        let active = first.catalogd.map(|(active, _)| active);
        let same = |subscriber: &Subscriber| subscriber.catalogd.map(|(other, _)| other) == active;
        active.is_some()
            && self.actives() == 1
            && self.subscribers.iter().all(|subscriber| follows(subscriber) && same(subscriber))
    }
}
