//! SWIM membership: direct and indirect probes, suspicion, refutation and piggybacked updates.
//!
//! Follows hashicorp/memberlist at `1b4c746c` (`state.go`, `queue.go`, `awareness.go`), after Das,
//! Gupta and Motivala (2002) and Lifeguard. Long-dead members are contacted again as in Serf.
//! Graceful leave and the TCP fallback probe are not modelled.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::suspicion::{Suspicion, timeout_of};
use super::{MemberInstance, Outgoing, RandomIndex, sample};

/// The memberlist configuration.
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

/// A member's state, as another member sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Alive,
    /// A probe of the member failed.
    Suspect,
    /// The member did not refute a suspicion in time.
    Dead,
}

/// A claim about a member's state. The higher incarnation wins, and only the member itself raises
/// it. Each restart begins at a higher incarnation, where upstream would use the node's `Meta`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberUpdate {
    /// The member described.
    pub member: ProcessId,
    pub incarnation: u64,
    pub state: State,
    /// The member that made the claim.
    pub from: ProcessId,
}

/// A packet's message type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// `compound`: updates only.
    Gossip,
    /// `ping`, with a sequence number.
    Ping(u64),
    /// `indirectPing`: asks the receiver to probe this member.
    IndirectPing(u64, ProcessId),
    /// `ackResp`: the probed member responded.
    Ack(u64),
    /// `nackResp`: the relay is alive, but the target did not respond.
    Nack(u64),
    /// `pushPull`: carries the sender's full state and requests the receiver's.
    Push,
    /// The response to `Push`.
    Pull,
}

/// A datagram between members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Packet {
    pub purpose: Purpose,
    /// Piggybacked membership updates.
    pub news: Vec<MemberUpdate>,
}

/// The number of updates that fit in a 1,400-byte packet.
const UPDATES_MAX: usize = 20;

#[derive(Clone, Debug)]
struct Member {
    incarnation: u64,
    state: State,
    since: Monotonic,
    suspicion: Option<Suspicion>,
}

#[derive(Clone, Copy, Debug)]
struct Probe {
    number: u64,
    target: ProcessId,
    /// When to send indirect probes. `None` once they are sent.
    indirect_at: Option<Monotonic>,
    end: Monotonic,
    /// Relays that have not responded.
    missing_nacks: u64,
}

/// A probe made on behalf of another member.
#[derive(Clone, Copy, Debug)]
struct RelayedProbe {
    requester: (ProcessId, u64),
    end: Monotonic,
}

/// One member's SWIM state.
#[derive(Clone, Debug)]
pub struct Swim {
    me: ProcessId,
    settings: Settings,
    /// Addresses to contact when joining.
    addresses: Vec<ProcessId>,
    incarnation: u64,
    /// Lifeguard's local health score. Higher values lengthen probes.
    awareness: u64,
    members: OrdMap<ProcessId, Member>,
    /// Remaining probe targets, taken from the end.
    probe_order: Vec<ProcessId>,
    probe: Option<Probe>,
    relayed_probes: OrdMap<u64, RelayedProbe>,
    last: u64,
    /// Updates to broadcast, with their transmission counts.
    queue: Vec<(MemberUpdate, u64)>,
    next_probe: Monotonic,
    next_gossip: Monotonic,
    next_push: Monotonic,
}

impl Swim {
    /// Creates a member that joins at its first [`Swim::wake`]. Its periodic tasks start at random
    /// phases.
    pub fn new(
        (me, generation): MemberInstance,
        settings: Settings,
        others: &[ProcessId],
        now: Monotonic,
        random: RandomIndex<'_>,
    ) -> Swim {
        let mut within = |period: SimDuration| now + period.scaled(random(1_000) as u64, 1_000);
        Swim {
            me,
            settings,
            addresses: others.to_vec(),
            incarnation: generation << 32,
            awareness: 0,
            members: OrdMap::new(),
            probe_order: Vec::new(),
            probe: None,
            relayed_probes: OrdMap::new(),
            last: 0,
            queue: Vec::new(),
            next_probe: within(settings.probe_interval),
            next_gossip: within(settings.gossip_interval),
            next_push: now,
        }
    }

    fn in_state(&self, predicate: impl Fn(&Member) -> bool) -> Vec<ProcessId> {
        self.members.iter().filter(|(_, member)| predicate(member)).map(|(id, _)| *id).collect()
    }

    /// The live members, including suspects and this member.
    pub fn live(&self) -> Vec<MemberInstance> {
        let live = self.members.iter().filter(|(_, member)| member.state != State::Dead);
        let mut live: Vec<MemberInstance> =
            live.map(|(id, member)| (*id, member.incarnation >> 32)).collect();
        live.push((self.me, self.incarnation >> 32));
        live.sort_unstable();
        live
    }

    /// A member's state, or `None` if it is unknown.
    pub fn state(&self, member: ProcessId) -> Option<State> {
        self.members.get(&member).map(|known| known.state)
    }

    /// When [`Swim::wake`] must next be called.
    pub fn due(&self) -> Monotonic {
        let probe =
            self.probe.map_or(self.next_probe, |probe| probe.indirect_at.unwrap_or(probe.end));
        let relayed_probes = self.relayed_probes.values().map(|relayed| relayed.end);
        let suspicions =
            self.members.values().filter_map(|member| Some(member.suspicion.as_ref()?.deadline()));
        let periods = [probe, self.next_gossip, self.next_push];
        relayed_probes.chain(suspicions).chain(periods).fold(probe, Monotonic::min)
    }

    /// Runs the timeouts and periodic tasks that are due.
    pub fn wake(&mut self, now: Monotonic, random: RandomIndex<'_>, out: &mut Outgoing<Packet>) {
        self.expire_relayed_probes(now, out);
        self.expire_suspicions(now);
        self.advance_probe(now, random, out);
        if self.probe.is_none() && self.next_probe <= now {
            self.next_probe = now + self.settings.probe_interval;
            self.begin_probe(now, random, out);
        }
        if self.next_push <= now {
            self.next_push = now + self.settings.push_pull_interval;
            self.push(random, out);
        }
        if self.next_gossip <= now {
            self.next_gossip = now + self.settings.gossip_interval;
            self.gossip(now, random, out);
        }
    }

    fn number(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    /// `getBroadcasts`: attaches the least-transmitted updates first.
    fn packet(&mut self, purpose: Purpose) -> Packet {
        self.queue.sort_by_key(|(_, transmits)| *transmits);
        let count = self.queue.len().min(UPDATES_MAX);
        let news = self.queue[..count].iter().map(|(news, _)| *news).collect();
        self.queue[..count].iter_mut().for_each(|(_, transmits)| *transmits += 1);
        // `retransmitLimit`: the multiplier times the number of digits in the cluster size.
        let digits = u64::from((self.members.len() + 1).ilog10()) + 1;
        let limit = self.settings.retransmit_mult * digits;
        self.queue.retain(|(_, transmits)| *transmits < limit);
        Packet { purpose, news }
    }

    fn queue_broadcast(&mut self, update: MemberUpdate) {
        self.queue.retain(|(older, _)| older.member != update.member);
        self.queue.insert(0, (update, 0));
    }

    fn gossip(&mut self, now: Monotonic, random: RandomIndex<'_>, out: &mut Outgoing<Packet>) {
        let recent = |peer: &Member| now.since(peer.since) <= self.settings.gossip_to_the_dead;
        let to = self.in_state(|member| member.state != State::Dead || recent(member));
        for peer in sample(to, self.settings.gossip_nodes, random) {
            if !self.queue.is_empty() {
                out.push((peer, self.packet(Purpose::Gossip)));
            }
        }
    }

    /// Sends the full state to a live member, and sometimes to a failed address. A member without
    /// live peers tries all addresses.
    fn push(&mut self, random: RandomIndex<'_>, out: &mut Outgoing<Packet>) {
        let live = self.in_state(|member| member.state != State::Dead);
        let failed: Vec<ProcessId> =
            self.addresses.iter().copied().filter(|process| !live.contains(process)).collect();
        let tries = if live.is_empty() {
            failed.len()
        } else {
            usize::from(random(live.len()) < failed.len())
        };
        let mut to = sample(failed, tries, random);
        to.extend(sample(live, 1, random));
        out.extend(to.into_iter().map(|process| (process, self.full_state(Purpose::Push))));
    }

    fn full_state(&self, purpose: Purpose) -> Packet {
        let (me, from) = (self.me, self.me);
        let mine =
            MemberUpdate { member: me, incarnation: self.incarnation, state: State::Alive, from };
        let news = self.members.iter().map(|(member, known)| {
            let Member { incarnation, state, .. } = *known;
            MemberUpdate { member: *member, incarnation, state, from }
        });
        Packet { purpose, news: news.chain([mine]).collect() }
    }

    /// `probe`: visits each member once per round, reshuffling between rounds.
    fn begin_probe(&mut self, now: Monotonic, random: RandomIndex<'_>, out: &mut Outgoing<Packet>) {
        for _ in 0..2 {
            while let Some(target) = self.probe_order.pop() {
                let Some(member) = self.members.get(&target) else { continue };
                let Member { incarnation, state, .. } = *member;
                if state == State::Dead {
                    continue;
                }
                let number = self.number();
                let indirect_at = Some(now + self.settings.probe_timeout);
                let end = now + self.settings.probe_interval.times(self.awareness + 1);
                self.probe = Some(Probe { number, target, indirect_at, end, missing_nacks: 0 });
                let mut ping = self.packet(Purpose::Ping(number));
                if state == State::Suspect {
                    // Notify the suspect so that it can refute.
                    ping.news.push(MemberUpdate {
                        member: target,
                        incarnation,
                        state,
                        from: self.me,
                    });
                }
                return out.push((target, ping));
            }
            // `resetNodes`
            let is_recent =
                |member: &Member| now.since(member.since) <= self.settings.gossip_to_the_dead;
            self.members.retain(|_, member| member.state != State::Dead || is_recent(member));
            let members = self.in_state(|_| true);
            self.probe_order = sample(members, usize::MAX, random);
        }
    }

    fn advance_probe(
        &mut self,
        now: Monotonic,
        random: RandomIndex<'_>,
        out: &mut Outgoing<Packet>,
    ) {
        let Some(mut probe) = self.probe else { return };
        if probe.indirect_at.is_some_and(|at| at <= now) {
            let others = self.in_state(|member| member.state == State::Alive);
            let others = others.into_iter().filter(|peer| *peer != probe.target).collect();
            let relays = sample(others, self.settings.indirect_checks, random);
            (probe.indirect_at, probe.missing_nacks) = (None, relays.len() as u64);
            self.probe = Some(probe);
            for peer in relays {
                let purpose = Purpose::IndirectPing(probe.number, probe.target);
                out.push((peer, self.packet(purpose)));
            }
        }
        if probe.end <= now {
            self.probe = None;
            // Missing nacks suggest that the problem is local.
            let is_alone = self.members.len() < 2;
            self.raise_awareness(probe.missing_nacks + u64::from(is_alone));
            if let Some(member) = self.members.get(&probe.target) {
                let (incarnation, from) = (member.incarnation, self.me);
                let state = State::Suspect;
                self.apply_update(
                    MemberUpdate { member: probe.target, incarnation, state, from },
                    now,
                );
            }
        }
    }

    fn raise_awareness(&mut self, more: u64) {
        self.awareness = (self.awareness + more).min(self.settings.awareness_max - 1);
    }

    fn expire_relayed_probes(&mut self, now: Monotonic, out: &mut Outgoing<Packet>) {
        let is_expired = |_: &u64, relayed: &mut RelayedProbe| relayed.end <= now;
        for (_, RelayedProbe { requester: (from, number), .. }) in
            self.relayed_probes.extract(is_expired)
        {
            out.push((from, self.packet(Purpose::Nack(number))));
        }
    }

    fn expire_suspicions(&mut self, now: Monotonic) {
        let is_expired = |member: &Member| {
            member.suspicion.as_ref().is_some_and(|suspicion| suspicion.deadline() <= now)
        };
        for member in self.in_state(is_expired) {
            let (incarnation, from) = (self.members[&member].incarnation, self.me);
            self.apply_update(MemberUpdate { member, incarnation, state: State::Dead, from }, now);
        }
    }

    /// Handles an incoming packet.
    pub fn hear(
        &mut self,
        (from, packet): (ProcessId, Packet),
        now: Monotonic,
        out: &mut Outgoing<Packet>,
    ) {
        let is_full_state = matches!(packet.purpose, Purpose::Push | Purpose::Pull);
        for mut update in packet.news {
            if is_full_state && update.state != State::Alive {
                // `mergeState`: downgrade dead to suspect, so that the member can refute.
                (update.state, update.from) = (State::Suspect, self.me);
            }
            self.apply_update(update, now);
        }
        let response = match packet.purpose {
            Purpose::Gossip | Purpose::Pull => return,
            Purpose::Ping(number) => self.packet(Purpose::Ack(number)),
            Purpose::Push => self.full_state(Purpose::Pull),
            Purpose::IndirectPing(requester_number, target) => {
                let number = self.number();
                let end = now + self.settings.probe_timeout;
                self.relayed_probes
                    .insert(number, RelayedProbe { requester: (from, requester_number), end });
                return out.push((target, self.packet(Purpose::Ping(number))));
            }
            Purpose::Ack(number) => {
                if self.probe.is_some_and(|probe| probe.number == number) {
                    self.probe = None;
                    self.awareness = self.awareness.saturating_sub(1);
                }
                let Some(relayed) = self.relayed_probes.remove(&number) else { return };
                let (from, number) = relayed.requester;
                return out.push((from, self.packet(Purpose::Ack(number))));
            }
            Purpose::Nack(number) => {
                let probe = self.probe.as_mut().filter(|probe| probe.number == number);
                probe
                    .into_iter()
                    .for_each(|probe| probe.missing_nacks = probe.missing_nacks.saturating_sub(1));
                return;
            }
        };
        out.push((from, response));
    }

    /// `aliveNode`, `suspectNode`, `deadNode`
    fn apply_update(&mut self, update: MemberUpdate, now: Monotonic) {
        let MemberUpdate { member, incarnation, state, from } = update;
        if member == self.me {
            let must_refute = match state {
                State::Alive => self.incarnation < incarnation,
                State::Suspect | State::Dead => self.incarnation <= incarnation,
            };
            if must_refute && !mutation!("impala/no-refutation") {
                self.refute(incarnation);
            }
            return;
        }
        let members = self.members.len() + 1;
        let Some(known) = self.members.get_mut(&member) else {
            if state == State::Alive {
                let known = Member { incarnation, state, since: now, suspicion: None };
                self.members.insert(member, known);
                self.queue_broadcast(update);
            }
            return;
        };
        let is_newer = match (state, known.state) {
            (State::Alive, _) => known.incarnation < incarnation,
            _ if incarnation < known.incarnation => false,
            (State::Suspect, State::Suspect) => {
                let suspicion = known.suspicion.as_mut().expect("the member is suspected");
                if suspicion.confirm(from) {
                    self.queue_broadcast(update);
                }
                return;
            }
            (State::Suspect, State::Alive) => true,
            (State::Suspect, State::Dead) => false,
            (State::Dead, was) => was != State::Dead,
        };
        if !is_newer {
            return;
        }
        if known.state != state {
            known.since = now;
        }
        (known.incarnation, known.state) = (incarnation, state);
        known.suspicion =
            (state == State::Suspect).then(|| self.settings.suspicion(from, members, now));
        self.queue_broadcast(update);
    }

    /// Announces that this member is alive, with a higher incarnation.
    fn refute(&mut self, accused: u64) {
        self.incarnation = accused + 1;
        self.raise_awareness(1);
        let (member, from) = (self.me, self.me);
        let incarnation = self.incarnation;
        self.queue_broadcast(MemberUpdate { member, incarnation, state: State::Alive, from });
    }
}

impl Settings {
    fn suspicion(&self, from: ProcessId, members: usize, now: Monotonic) -> Suspicion {
        let expected = self.suspicion_mult.saturating_sub(2);
        // Neither the suspect nor this member can confirm.
        let expected = if (members as u64) < expected + 2 { 0 } else { expected };
        let min = timeout_of(members, self.suspicion_mult, self.probe_interval);
        Suspicion::new(from, expected, (min, min.times(self.suspicion_max_mult)), now)
    }
}
