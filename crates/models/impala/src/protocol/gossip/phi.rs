//! Heartbeat gossip with a phi accrual failure detector.
//!
//! Follows Cassandra `gms/Gossiper.java` and `gms/FailureDetector.java`. Application state,
//! graceful leave, quarantine and the shadow round are not modelled.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::window::Window;
use super::{MemberInstance, Outgoing, RandomIndex, sample};

/// Gossip and failure detector settings.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// `intervalInMillis`
    pub interval: SimDuration,
    /// `phi_convict_threshold`
    pub threshold: u64,
}

impl Settings {
    /// Cassandra's defaults.
    pub const DEFAULT: Settings = Settings { interval: SimDuration::from_secs(1), threshold: 8 };
}

/// `MAX_LOCAL_PAUSE_IN_NANOS`: after a longer local pause, a member briefly convicts no others.
const PAUSE_MAX: SimDuration = SimDuration::from_secs(5);

/// `HeartBeatState`: a member's generation and heartbeat counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HeartbeatState {
    /// `generation`
    pub generation: u64,
    /// `version`
    pub version: u64,
}

/// Heartbeat states by member.
pub type HeartbeatStates = Vec<(ProcessId, HeartbeatState)>;

/// A gossip message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// `GossipDigestSyn`: the sender's version of every member.
    Syn(HeartbeatStates),
    /// `GossipDigestAck`: newer states, and the members whose state the sender requests.
    Ack(HeartbeatStates, Vec<ProcessId>),
    /// `GossipDigestAck2`: the requested states.
    Ack2(HeartbeatStates),
    /// `ECHO_REQ`: checks a member directly before marking it alive.
    Echo,
    /// `ECHO_RSP`
    Echoed,
}

#[derive(Clone, Debug)]
struct Member {
    heartbeat: HeartbeatState,
    window: Window,
    is_alive: bool,
}

/// One member's gossip state.
#[derive(Clone, Debug)]
pub struct Phi {
    me: ProcessId,
    settings: Settings,
    /// Initial contacts.
    seeds: Vec<ProcessId>,
    heartbeat: HeartbeatState,
    members: OrdMap<ProcessId, Member>,
    next: Monotonic,
    last_check: Monotonic,
    paused: Option<Monotonic>,
}

impl Phi {
    pub fn new(
        (me, generation): MemberInstance,
        settings: Settings,
        seeds: &[ProcessId],
        now: Monotonic,
    ) -> Phi {
        Phi {
            me,
            settings,
            seeds: seeds.iter().copied().filter(|seed| *seed != me).collect(),
            heartbeat: HeartbeatState { generation, version: 0 },
            members: OrdMap::new(),
            next: now + settings.interval,
            last_check: now,
            paused: None,
        }
    }

    fn split(&self) -> (Vec<ProcessId>, Vec<ProcessId>) {
        let members = self.members.iter();
        let (live, unreachable): (Vec<_>, Vec<_>) =
            members.partition(|(_, member)| member.is_alive);
        (
            live.into_iter().map(|(id, _)| *id).collect(),
            unreachable.into_iter().map(|(id, _)| *id).collect(),
        )
    }

    /// The live members, including this one.
    pub fn live(&self) -> Vec<MemberInstance> {
        let live = self.members.iter().filter(|(_, member)| member.is_alive);
        let mut live: Vec<MemberInstance> =
            live.map(|(id, member)| (*id, member.heartbeat.generation)).collect();
        live.push((self.me, self.heartbeat.generation));
        live.sort_unstable();
        live
    }

    /// When [`Phi::wake`] must next be called.
    pub const fn due(&self) -> Monotonic {
        self.next
    }

    /// `GossipTask`
    pub fn wake(&mut self, now: Monotonic, random: RandomIndex<'_>, out: &mut Outgoing<Message>) {
        if now < self.next {
            return;
        }
        self.next = now + self.settings.interval;
        self.heartbeat.version += 1;
        let (live, unreachable) = self.split();
        let mut to = sample(live.clone(), 1, random);
        if random(live.len() + 1) < unreachable.len() {
            to.extend(sample(unreachable, 1, random));
        }
        let targets_seed = to.first().is_some_and(|process| self.seeds.contains(process));
        if !targets_seed || live.len() < self.seeds.len() {
            // `doGossipToSeed`: always if no peer is alive, otherwise with probability seeds /
            // members.
            if live.is_empty() || random(self.members.len()) < self.seeds.len() {
                to.extend(sample(self.seeds.clone(), 1, random));
            }
        }
        to.sort_unstable();
        to.dedup();
        let digests = self.heartbeats(|_| true);
        out.extend(to.into_iter().map(|process| (process, Message::Syn(digests.clone()))));
        self.check_status(now);
    }

    /// `doStatusCheck`
    fn check_status(&mut self, now: Monotonic) {
        let elapsed = now.since(self.last_check);
        self.last_check = now;
        if PAUSE_MAX < elapsed {
            self.paused = Some(now);
        }
        if self.paused.is_some_and(|paused| now.since(paused) < PAUSE_MAX) {
            return;
        }
        for member in self.members.values_mut() {
            if member.window.exceeds(self.settings.threshold, now) {
                member.is_alive = false;
            }
        }
    }

    fn heartbeats(&self, include: impl Fn(ProcessId) -> bool) -> HeartbeatStates {
        let others = self.members.iter().map(|(id, member)| (*id, member.heartbeat));
        others.chain([(self.me, self.heartbeat)]).filter(|(id, _)| include(*id)).collect()
    }

    fn known(&self, member: ProcessId) -> Option<HeartbeatState> {
        let known = || self.members.get(&member).map(|known| known.heartbeat);
        if member == self.me { Some(self.heartbeat) } else { known() }
    }

    /// Handles an incoming message.
    pub fn hear(
        &mut self,
        (from, message): (ProcessId, Message),
        now: Monotonic,
        out: &mut Outgoing<Message>,
    ) {
        let response = match message {
            Message::Syn(digests) => {
                // `examineGossiper`
                let theirs: OrdMap<ProcessId, HeartbeatState> = digests.into_iter().collect();
                let newer = self.heartbeats(|id| theirs.get(&id).copied() < self.known(id));
                let is_older = |(id, heartbeat): &(&ProcessId, &HeartbeatState)| {
                    self.known(**id) < Some(**heartbeat)
                };
                let older = theirs.iter().filter(is_older).map(|(id, _)| *id).collect();
                Message::Ack(newer, older)
            }
            Message::Ack(newer, wanted) => {
                self.apply(newer, now, out);
                if wanted.is_empty() {
                    return;
                }
                Message::Ack2(self.heartbeats(|id| wanted.contains(&id)))
            }
            Message::Ack2(newer) => return self.apply(newer, now, out),
            Message::Echo => Message::Echoed,
            Message::Echoed => {
                // `realMarkAlive`
                if let Some(member) = self.members.get_mut(&from) {
                    member.is_alive = true;
                }
                return;
            }
        };
        out.push((from, response));
    }

    /// `notifyFailureDetector`, `applyStateLocally`. A member marked down must answer an echo
    /// before it counts as alive.
    fn apply(&mut self, newer: HeartbeatStates, now: Monotonic, out: &mut Outgoing<Message>) {
        let longest = self.settings.interval.times(2);
        for (id, heartbeat) in newer.into_iter().filter(|(id, _)| *id != self.me) {
            let new = || Member { heartbeat, window: Window::new(longest, now), is_alive: false };
            let known = self.members.entry(id).or_insert_with(new);
            if known.heartbeat.generation < heartbeat.generation {
                *known = new();
            } else if known.heartbeat < heartbeat {
                known.heartbeat = heartbeat;
                known.window.add(now);
            }
            if mutation!("impala/no-liveness-probe", !known.is_alive, false) {
                out.push((id, Message::Echo));
            }
        }
    }
}
