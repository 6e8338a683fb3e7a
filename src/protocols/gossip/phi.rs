//! Phi: members exchange how often each has beaten, and miss whoever falls silent for too long.
//!
//! Here: rounds of three messages, the failure detector, who counts as alive.
//! Never here: sockets; ring, tokens, other application states.
//! Modelled on: Cassandra `gms/Gossiper.java`, `gms/FailureDetector.java`.
//! Left out: leaving on purpose, quarantine of those who did, the shadow round.

use super::window::Window;
use super::{Draw, Life, Post, some_of};
use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// What members are told at their start.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// `intervalInMillis`
    pub interval: SimDuration,
    /// `phi_convict_threshold`
    pub threshold: u64,
}

impl Settings {
    /// As Cassandra's.
    pub const STOCK: Settings = Settings { interval: SimDuration::from_secs(1), threshold: 8 };
}

/// `MAX_LOCAL_PAUSE_IN_NANOS`: who has slept for longer does not blame others for its own silence.
const PAUSE_MAX: SimDuration = SimDuration::from_secs(5);

/// `HeartBeatState`: when a member started, and how often it has beaten since.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Beat {
    /// `generation`
    pub generation: u64,
    /// `version`
    pub version: u64,
}

/// Members, and what is known of them.
pub type Beats = Vec<(ProcessId, Beat)>;

/// What they send each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// `GossipDigestSyn`: how much I know of everybody.
    Syn(Beats),
    /// `GossipDigestAck`: what you did not know, and of whom you know more.
    Ack(Beats, Vec<ProcessId>),
    /// `GossipDigestAck2`: that is this.
    Ack2(Beats),
    /// `ECHO_REQ`: somebody says that you live.
    Echo,
    /// `ECHO_RSP`: I do.
    Echoed,
}

#[derive(Clone, Debug)]
struct Member {
    beat: Beat,
    window: Window,
    is_alive: bool,
}

/// A member, with what it knows of the others.
#[derive(Clone, Debug)]
pub struct Phi {
    me: ProcessId,
    settings: Settings,
    /// Whom a member asks that knows nobody.
    seeds: Vec<ProcessId>,
    beat: Beat,
    members: OrdMap<ProcessId, Member>,
    next: Monotonic,
    looked: Monotonic,
    paused: Option<Monotonic>,
}

impl Phi {
    /// A member that has just started.
    pub fn new(
        (me, generation): Life,
        settings: Settings,
        seeds: &[ProcessId],
        now: Monotonic,
    ) -> Phi {
        Phi {
            me,
            settings,
            seeds: seeds.iter().copied().filter(|seed| *seed != me).collect(),
            beat: Beat { generation, version: 0 },
            members: OrdMap::new(),
            next: now + settings.interval,
            looked: now,
            paused: None,
        }
    }

    fn split(&self) -> (Vec<ProcessId>, Vec<ProcessId>) {
        let members = self.members.iter();
        let (live, gone): (Vec<_>, Vec<_>) = members.partition(|(_, member)| member.is_alive);
        (
            live.into_iter().map(|(id, _)| *id).collect(),
            gone.into_iter().map(|(id, _)| *id).collect(),
        )
    }

    /// Who lives, this one included.
    pub fn live(&self) -> Vec<Life> {
        let live = self.members.iter().filter(|(_, member)| member.is_alive);
        let mut live: Vec<Life> = live.map(|(id, one)| (*id, one.beat.generation)).collect();
        live.push((self.me, self.beat.generation));
        live.sort_unstable();
        live
    }

    /// When [`Phi::wake`] has something to do.
    pub const fn due(&self) -> Monotonic {
        self.next
    }

    /// `GossipTask`
    pub fn wake(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<Message>) {
        if now < self.next {
            return;
        }
        self.next = now + self.settings.interval;
        self.beat.version += 1;
        let (live, gone) = self.split();
        let mut to = some_of(live.clone(), 1, draw);
        if draw(live.len() + 1) < gone.len() {
            to.extend(some_of(gone, 1, draw));
        }
        let asks_seed = to.first().is_some_and(|one| self.seeds.contains(one));
        if !asks_seed || live.len() < self.seeds.len() {
            // `doGossipToSeed`: always if nobody lives, else as often as it is one of so many.
            if live.is_empty() || draw(self.members.len()) < self.seeds.len() {
                to.extend(some_of(self.seeds.clone(), 1, draw));
            }
        }
        to.sort_unstable();
        to.dedup();
        let digests = self.beats(|_| true);
        post.extend(to.into_iter().map(|one| (one, Message::Syn(digests.clone()))));
        self.look(now);
    }

    /// `doStatusCheck`
    fn look(&mut self, now: Monotonic) {
        let slept = now.since(self.looked);
        self.looked = now;
        if PAUSE_MAX < slept {
            self.paused = Some(now);
        }
        if self.paused.is_some_and(|paused| now.since(paused) < PAUSE_MAX) {
            return;
        }
        for member in self.members.values_mut() {
            if member.window.is_over(self.settings.threshold, now) {
                member.is_alive = false;
            }
        }
    }

    fn beats(&self, of: impl Fn(ProcessId) -> bool) -> Beats {
        let others = self.members.iter().map(|(id, member)| (*id, member.beat));
        others.chain([(self.me, self.beat)]).filter(|(id, _)| of(*id)).collect()
    }

    fn known(&self, member: ProcessId) -> Option<Beat> {
        let known = || self.members.get(&member).map(|known| known.beat);
        if member == self.me { Some(self.beat) } else { known() }
    }

    /// A message has come.
    pub fn hear(
        &mut self,
        (from, message): (ProcessId, Message),
        now: Monotonic,
        post: &mut Post<Message>,
    ) {
        let answer = match message {
            Message::Syn(digests) => {
                // `examineGossiper`
                let theirs: OrdMap<ProcessId, Beat> = digests.into_iter().collect();
                let newer = self.beats(|id| theirs.get(&id).copied() < self.known(id));
                let is_older = |(id, beat): &(&ProcessId, &Beat)| self.known(**id) < Some(**beat);
                let older = theirs.iter().filter(is_older).map(|(id, _)| *id).collect();
                Message::Ack(newer, older)
            }
            Message::Ack(newer, wanted) => {
                self.apply(newer, now, post);
                if wanted.is_empty() {
                    return;
                }
                Message::Ack2(self.beats(|id| wanted.contains(&id)))
            }
            Message::Ack2(newer) => return self.apply(newer, now, post),
            Message::Echo => Message::Echoed,
            Message::Echoed => {
                // `realMarkAlive`
                if let Some(member) = self.members.get_mut(&from) {
                    member.is_alive = true;
                }
                return;
            }
        };
        post.push((from, answer));
    }

    /// `notifyFailureDetector`, `applyStateLocally`. Who is not held for alive is asked first.
    fn apply(&mut self, newer: Beats, now: Monotonic, post: &mut Post<Message>) {
        let longest = self.settings.interval.times(2);
        for (id, beat) in newer.into_iter().filter(|(id, _)| *id != self.me) {
            let new = || Member { beat, window: Window::new(longest, now), is_alive: false };
            let known = self.members.entry(id).or_insert_with(new);
            if known.beat.generation < beat.generation {
                *known = new();
            } else if known.beat < beat {
                known.beat = beat;
                known.window.add(now);
            }
            if mutation!("impala/no-liveness-probe", !known.is_alive, false) {
                post.push((id, Message::Echo));
            }
        }
    }
}
