//! SWIM: each member asks one other a second whether it lives, and others for help if it is silent.
//!
//! Here: probes, direct and by way of others; suspicion and its refutation; what is passed on.
//! Never here: sockets. A packet that is lost is lost.
//! Modelled on: hashicorp/memberlist at `1b4c746c` (`state.go`, `queue.go`, `awareness.go`), after
//! Das, Gupta and Motivala (2002) and Lifeguard; who was away long is asked again as Serf does it.
//! Left out: leaving on purpose; the probe over TCP that goes beside the indirect ones.

use super::suspicion::{Suspicion, timeout_of};
use super::{Draw, Life, Post, some_of};
use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// What members are told at their start; `DefaultLANConfig`.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// `ProbeInterval`
    pub probe_interval: SimDuration,
    /// `ProbeTimeout`
    pub probe_timeout: SimDuration,
    /// `IndirectChecks`
    pub indirect_checks: usize,
    /// `SuspicionMult`
    pub suspicion_mult: u64,
    /// `SuspicionMaxTimeoutMult`
    pub suspicion_max_mult: u64,
    /// `RetransmitMult`
    pub retransmit_mult: u64,
    /// `GossipInterval`
    pub gossip_interval: SimDuration,
    /// `GossipNodes`
    pub gossip_nodes: usize,
    /// `GossipToTheDeadTime`
    pub gossip_to_the_dead: SimDuration,
    /// `PushPullInterval`, and Serf's `ReconnectInterval`
    pub push_pull_interval: SimDuration,
    /// `AwarenessMaxMultiplier`
    pub awareness_max: u64,
}

impl Settings {
    /// `DefaultLANConfig`
    pub const LAN: Settings = Settings {
        probe_interval: SimDuration::from_secs(1),
        probe_timeout: SimDuration::from_millis(500),
        indirect_checks: 3,
        suspicion_mult: 4,
        suspicion_max_mult: 6,
        retransmit_mult: 4,
        gossip_interval: SimDuration::from_millis(200),
        gossip_nodes: 3,
        gossip_to_the_dead: SimDuration::from_secs(30),
        push_pull_interval: SimDuration::from_secs(30),
        awareness_max: 8,
    };
}

/// What a member is held for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// It answers.
    Alive,
    /// Somebody could not reach it.
    Suspect,
    /// It has not refuted that in time.
    Dead,
}

/// What somebody says of a member. Of two that differ the higher incarnation counts, and only the
/// member itself raises it; each of its lives begins with a higher one, for which upstream would
/// use the node's `Meta`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct News {
    /// Of whom.
    pub member: ProcessId,
    /// Of which of its incarnations.
    pub incarnation: u64,
    /// What it is held for.
    pub state: State,
    /// By whom.
    pub from: ProcessId,
}

/// What a packet is for, beside its news.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// `compound`: nothing else.
    Gossip,
    /// `ping`: do you live?
    Ping(u64),
    /// `indirectPing`: does this one live?
    IndirectPing(u64, ProcessId),
    /// `ackResp`: I do, or it does.
    Ack(u64),
    /// `nackResp`: it says nothing, but I do.
    Nack(u64),
    /// `pushPull`: all that I know; what do you?
    Push,
    /// Its answer.
    Pull,
}

/// What members send each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Packet {
    /// What for.
    pub purpose: Purpose,
    /// What is passed on with it.
    pub news: Vec<News>,
}

/// What fits into a packet of 1,400 bytes.
const NEWS_MAX: usize = 20;

#[derive(Clone, Debug)]
struct Member {
    incarnation: u64,
    state: State,
    since: Monotonic,
    suspicion: Option<Suspicion>,
}

/// A probe under way.
#[derive(Clone, Copy, Debug)]
struct Probe {
    number: u64,
    target: ProcessId,
    /// When others are asked for help; none: they have been.
    help: Option<Monotonic>,
    end: Monotonic,
    /// So many who were asked have said nothing yet.
    owed: u64,
}

/// A probe for somebody else.
#[derive(Clone, Copy, Debug)]
struct Errand {
    asked: (ProcessId, u64),
    end: Monotonic,
}

/// A member, with what it knows of the others.
#[derive(Clone, Debug)]
pub struct Swim {
    me: ProcessId,
    settings: Settings,
    /// Addresses to join by.
    addresses: Vec<ProcessId>,
    incarnation: u64,
    /// `awareness`: how much this member has reason to doubt itself.
    doubt: u64,
    members: OrdMap<ProcessId, Member>,
    /// Whom it asks next, from behind.
    round: Vec<ProcessId>,
    probe: Option<Probe>,
    errands: OrdMap<u64, Errand>,
    last: u64,
    /// What is passed on, and how often each was already.
    queue: Vec<(News, u64)>,
    next_probe: Monotonic,
    next_gossip: Monotonic,
    next_push: Monotonic,
}

impl Swim {
    /// A member that has just started, and joins at its first [`Swim::wake`]. Its periods begin at
    /// moments that are drawn.
    pub fn new(
        (me, life): Life,
        settings: Settings,
        others: &[ProcessId],
        now: Monotonic,
        draw: Draw<'_>,
    ) -> Swim {
        let mut within = |span: SimDuration| now + span.scaled(draw(1_000) as u64, 1_000);
        Swim {
            me,
            settings,
            addresses: others.to_vec(),
            incarnation: life << 32,
            doubt: 0,
            members: OrdMap::new(),
            round: Vec::new(),
            probe: None,
            errands: OrdMap::new(),
            last: 0,
            queue: Vec::new(),
            next_probe: within(settings.probe_interval),
            next_gossip: within(settings.gossip_interval),
            next_push: now,
        }
    }

    fn in_state(&self, is: impl Fn(&Member) -> bool) -> Vec<ProcessId> {
        self.members.iter().filter(|(_, member)| is(member)).map(|(id, _)| *id).collect()
    }

    /// Who lives, this one included. A suspect does.
    pub fn live(&self) -> Vec<Life> {
        let live = self.members.iter().filter(|(_, member)| member.state != State::Dead);
        let mut live: Vec<Life> =
            live.map(|(id, member)| (*id, member.incarnation >> 32)).collect();
        live.push((self.me, self.incarnation >> 32));
        live.sort_unstable();
        live
    }

    /// What a member is held for.
    pub fn state(&self, member: ProcessId) -> Option<State> {
        self.members.get(&member).map(|known| known.state)
    }

    /// When [`Swim::wake`] has something to do.
    pub fn due(&self) -> Monotonic {
        let probe = self.probe.map_or(self.next_probe, |probe| probe.help.unwrap_or(probe.end));
        let errands = self.errands.values().map(|errand| errand.end);
        let suspicions =
            self.members.values().filter_map(|one| Some(one.suspicion.as_ref()?.end()));
        let periods = [probe, self.next_gossip, self.next_push];
        errands.chain(suspicions).chain(periods).fold(probe, Monotonic::min)
    }

    /// Does what is due.
    pub fn wake(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<Packet>) {
        self.end_errands(now, post);
        self.end_suspicions(now);
        self.go_on_with_probe(now, draw, post);
        if self.probe.is_none() && self.next_probe <= now {
            self.next_probe = now + self.settings.probe_interval;
            self.begin_probe(now, draw, post);
        }
        if self.next_push <= now {
            self.next_push = now + self.settings.push_pull_interval;
            self.push(draw, post);
        }
        if self.next_gossip <= now {
            self.next_gossip = now + self.settings.gossip_interval;
            self.gossip(now, draw, post);
        }
    }

    fn number(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    /// `getBroadcasts`: what was passed on least often first.
    fn packet(&mut self, purpose: Purpose) -> Packet {
        self.queue.sort_by_key(|(_, times)| *times);
        let told = self.queue.len().min(NEWS_MAX);
        let news = self.queue[..told].iter().map(|(news, _)| *news).collect();
        self.queue[..told].iter_mut().for_each(|(_, times)| *times += 1);
        // `retransmitLimit`: the number of digits of the number of members, so many times.
        let digits = u64::from((self.members.len() + 1).ilog10()) + 1;
        let limit = self.settings.retransmit_mult * digits;
        self.queue.retain(|(_, times)| *times < limit);
        Packet { purpose, news }
    }

    fn pass_on(&mut self, news: News) {
        self.queue.retain(|(older, _)| older.member != news.member);
        self.queue.insert(0, (news, 0));
    }

    fn gossip(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<Packet>) {
        let recent = |one: &Member| now.since(one.since) <= self.settings.gossip_to_the_dead;
        let to = self.in_state(|member| member.state != State::Dead || recent(member));
        for one in some_of(to, self.settings.gossip_nodes, draw) {
            if !self.queue.is_empty() {
                post.push((one, self.packet(Purpose::Gossip)));
            }
        }
    }

    /// All that is known, to a member that lives; and to an address where none does. Whoever is
    /// alone tries them all.
    fn push(&mut self, draw: Draw<'_>, post: &mut Post<Packet>) {
        let live = self.in_state(|member| member.state != State::Dead);
        let gone: Vec<ProcessId> =
            self.addresses.iter().copied().filter(|one| !live.contains(one)).collect();
        let tries =
            if live.is_empty() { gone.len() } else { usize::from(draw(live.len()) < gone.len()) };
        let mut to = some_of(gone, tries, draw);
        to.extend(some_of(live, 1, draw));
        post.extend(to.into_iter().map(|one| (one, self.all(Purpose::Push))));
    }

    fn all(&self, purpose: Purpose) -> Packet {
        let (me, from) = (self.me, self.me);
        let mine = News { member: me, incarnation: self.incarnation, state: State::Alive, from };
        let news = self.members.iter().map(|(member, known)| {
            let Member { incarnation, state, .. } = *known;
            News { member: *member, incarnation, state, from }
        });
        Packet { purpose, news: news.chain([mine]).collect() }
    }

    /// `probe`: each member once in a round, in an order that is drawn for each.
    fn begin_probe(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<Packet>) {
        for _ in 0..2 {
            while let Some(target) = self.round.pop() {
                let Some(member) = self.members.get(&target) else { continue };
                let Member { incarnation, state, .. } = *member;
                if state == State::Dead {
                    continue;
                }
                let number = self.number();
                let help = Some(now + self.settings.probe_timeout);
                let end = now + self.settings.probe_interval.times(self.doubt + 1);
                self.probe = Some(Probe { number, target, help, end, owed: 0 });
                let mut ping = self.packet(Purpose::Ping(number));
                if state == State::Suspect {
                    // Whoever is suspected hears of it, and can refute it.
                    ping.news.push(News { member: target, incarnation, state, from: self.me });
                }
                return post.push((target, ping));
            }
            // `resetNodes`
            let lasts = |one: &Member| now.since(one.since) <= self.settings.gossip_to_the_dead;
            self.members.retain(|_, member| member.state != State::Dead || lasts(member));
            let members = self.in_state(|_| true);
            self.round = some_of(members, usize::MAX, draw);
        }
    }

    fn go_on_with_probe(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<Packet>) {
        let Some(mut probe) = self.probe else { return };
        if probe.help.is_some_and(|at| at <= now) {
            let others = self.in_state(|member| member.state == State::Alive);
            let others = others.into_iter().filter(|one| *one != probe.target).collect();
            let asked = some_of(others, self.settings.indirect_checks, draw);
            (probe.help, probe.owed) = (None, asked.len() as u64);
            self.probe = Some(probe);
            for one in asked {
                let purpose = Purpose::IndirectPing(probe.number, probe.target);
                post.push((one, self.packet(purpose)));
            }
        }
        if probe.end <= now {
            self.probe = None;
            // Who gets no word from those either has to doubt itself.
            let is_alone = self.members.len() < 2;
            self.doubts(probe.owed + u64::from(is_alone));
            if let Some(member) = self.members.get(&probe.target) {
                let (incarnation, from) = (member.incarnation, self.me);
                let state = State::Suspect;
                self.learn(News { member: probe.target, incarnation, state, from }, now);
            }
        }
    }

    fn doubts(&mut self, more: u64) {
        self.doubt = (self.doubt + more).min(self.settings.awareness_max - 1);
    }

    fn end_errands(&mut self, now: Monotonic, post: &mut Post<Packet>) {
        let is_over = |_: &u64, errand: &mut Errand| errand.end <= now;
        for (_, Errand { asked: (from, number), .. }) in self.errands.extract(is_over) {
            post.push((from, self.packet(Purpose::Nack(number))));
        }
    }

    fn end_suspicions(&mut self, now: Monotonic) {
        let is_over = |one: &Member| one.suspicion.as_ref().is_some_and(|one| one.end() <= now);
        for member in self.in_state(is_over) {
            let (incarnation, from) = (self.members[&member].incarnation, self.me);
            self.learn(News { member, incarnation, state: State::Dead, from }, now);
        }
    }

    /// A packet has come.
    pub fn hear(
        &mut self,
        (from, packet): (ProcessId, Packet),
        now: Monotonic,
        post: &mut Post<Packet>,
    ) {
        let is_whole = matches!(packet.purpose, Purpose::Push | Purpose::Pull);
        for mut news in packet.news {
            if is_whole && news.state != State::Alive {
                // `mergeState`: who is dead to others may defend itself.
                (news.state, news.from) = (State::Suspect, self.me);
            }
            self.learn(news, now);
        }
        let answer = match packet.purpose {
            Purpose::Gossip | Purpose::Pull => return,
            Purpose::Ping(number) => self.packet(Purpose::Ack(number)),
            Purpose::Push => self.all(Purpose::Pull),
            Purpose::IndirectPing(asked, target) => {
                let number = self.number();
                let end = now + self.settings.probe_timeout;
                self.errands.insert(number, Errand { asked: (from, asked), end });
                return post.push((target, self.packet(Purpose::Ping(number))));
            }
            Purpose::Ack(number) => {
                if self.probe.is_some_and(|probe| probe.number == number) {
                    self.probe = None;
                    self.doubt = self.doubt.saturating_sub(1);
                }
                let Some(errand) = self.errands.remove(&number) else { return };
                let (from, number) = errand.asked;
                return post.push((from, self.packet(Purpose::Ack(number))));
            }
            Purpose::Nack(number) => {
                let probe = self.probe.as_mut().filter(|probe| probe.number == number);
                probe.into_iter().for_each(|probe| probe.owed = probe.owed.saturating_sub(1));
                return;
            }
        };
        post.push((from, answer));
    }

    /// `aliveNode`, `suspectNode`, `deadNode`
    fn learn(&mut self, news: News, now: Monotonic) {
        let News { member, incarnation, state, from } = news;
        if member == self.me {
            let is_wrong = match state {
                State::Alive => self.incarnation < incarnation,
                State::Suspect | State::Dead => self.incarnation <= incarnation,
            };
            if is_wrong {
                if !mutation!("impala/no-refutation") {
                    self.refute(incarnation);
                }
            }
            return;
        }
        let members = self.members.len() + 1;
        let Some(known) = self.members.get_mut(&member) else {
            if state == State::Alive {
                let known = Member { incarnation, state, since: now, suspicion: None };
                self.members.insert(member, known);
                self.pass_on(news);
            }
            return;
        };
        let is_news = match (state, known.state) {
            (State::Alive, _) => known.incarnation < incarnation,
            _ if incarnation < known.incarnation => false,
            (State::Suspect, State::Suspect) => {
                let suspicion = known.suspicion.as_mut().expect("who is suspected");
                if suspicion.confirm(from) {
                    self.pass_on(news);
                }
                return;
            }
            (State::Suspect, State::Alive) => true,
            (State::Suspect, State::Dead) => false,
            (State::Dead, was) => was != State::Dead,
        };
        if !is_news {
            return;
        }
        if known.state != state {
            known.since = now;
        }
        (known.incarnation, known.state) = (incarnation, state);
        known.suspicion =
            (state == State::Suspect).then(|| self.settings.suspicion(from, members, now));
        self.pass_on(news);
    }

    /// It lives, whatever somebody says.
    fn refute(&mut self, accused: u64) {
        self.incarnation = accused + 1;
        self.doubts(1);
        let (member, from) = (self.me, self.me);
        let incarnation = self.incarnation;
        self.pass_on(News { member, incarnation, state: State::Alive, from });
    }
}

impl Settings {
    fn suspicion(&self, from: ProcessId, members: usize, now: Monotonic) -> Suspicion {
        let wanted = self.suspicion_mult.saturating_sub(2);
        // The suspect and this member cannot be among those who agree.
        let wanted = if (members as u64) < wanted + 2 { 0 } else { wanted };
        let min = timeout_of(members, self.suspicion_mult, self.probe_interval);
        Suspicion::new(from, wanted, (min, min.times(self.suspicion_max_mult)), now)
    }
}
