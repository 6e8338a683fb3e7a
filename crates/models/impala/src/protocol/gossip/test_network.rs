//! A lossy datagram network for testing the gossip protocols.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::phi::{self, Phi};
use super::swim::{Packet, Swim};
use super::{Outgoing, RandomIndex};

pub(super) const LATENCY: SimDuration = SimDuration::from_micros(100);

/// The interface common to both protocols.
pub(super) trait Member {
    type Message;
    fn due(&self) -> Monotonic;
    fn wake(&mut self, now: Monotonic, draw: RandomIndex<'_>, post: &mut Outgoing<Self::Message>);
    fn hear(
        &mut self,
        from: (ProcessId, Self::Message),
        now: Monotonic,
        post: &mut Outgoing<Self::Message>,
    );
}

macro_rules! member {
    ($member:ty, $message:ty) => {
        impl Member for $member {
            type Message = $message;
            fn due(&self) -> Monotonic {
                <$member>::due(self)
            }
            fn wake(
                &mut self,
                now: Monotonic,
                draw: RandomIndex<'_>,
                post: &mut Outgoing<$message>,
            ) {
                <$member>::wake(self, now, draw, post);
            }
            fn hear(
                &mut self,
                from: (ProcessId, $message),
                now: Monotonic,
                post: &mut Outgoing<$message>,
            ) {
                <$member>::hear(self, from, now, post);
            }
        }
    };
}

member!(Swim, Packet);
member!(Phi, phi::Message);

/// SplitMix64.
#[derive(Clone)]
pub(super) struct Rng(pub u64);

impl Rng {
    pub(super) fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ self.0 >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ mixed >> 31
    }

    pub(super) fn below(&mut self, bound: usize) -> usize {
        let high = (u128::from(self.next_u64()) * bound as u128) >> 64;
        usize::try_from(high).expect("the index fits in usize")
    }
}

pub(super) struct Net<M: Member> {
    pub now: Monotonic,
    /// Indexed by process. `None` for a dead member.
    pub members: Vec<Option<M>>,
    pub dice: Rng,
    /// Packet loss in percent.
    pub loss: usize,
    /// Members below this index are partitioned from the rest.
    pub cut: usize,
    /// Modifies each packet before it is sent.
    pub strip: fn(&mut M::Message),
    in_flight: OrdMap<(Monotonic, u64), (ProcessId, ProcessId, M::Message)>,
    sent: u64,
}

impl<M: Member> Net<M> {
    pub(super) fn new(
        count: usize,
        seed: u64,
        member: impl Fn(ProcessId, &[ProcessId], &mut Rng) -> M,
    ) -> Net<M> {
        let mut rng = Rng(seed);
        let all: Vec<ProcessId> = (0..).map(ProcessId).take(count).collect();
        let new = |id: &ProcessId| {
            let others: Vec<ProcessId> =
                all.iter().copied().filter(|process| process != id).collect();
            Some(member(*id, &others, &mut rng))
        };
        let members = all.iter().map(new).collect();
        let now = Monotonic::from_nanos(0);
        let in_flight = OrdMap::new();
        Net { now, members, dice: rng, loss: 0, cut: 0, strip: |_| (), in_flight, sent: 0 }
    }

    fn send(&mut self, from: ProcessId, out: Outgoing<M::Message>) {
        for (to, mut message) in out {
            (self.strip)(&mut message);
            let is_partitioned = (from.index() < self.cut) != (to.index() < self.cut);
            if !is_partitioned && self.loss <= self.dice.below(100) {
                self.sent += 1;
                self.in_flight.insert((self.now + LATENCY, self.sent), (from, to, message));
            }
        }
    }

    /// Timers fire before messages that are due at the same instant.
    pub(super) fn run_until(&mut self, end: Monotonic) {
        loop {
            let members = self.members.iter().enumerate();
            let due = members.filter_map(|(at, member)| Some((member.as_ref()?.due(), at))).min();
            let arrives = self.in_flight.first_key_value().map(|((at, _), _)| *at);
            let (due, at) = due.expect("at least one member is alive");
            if end < due.min(arrives.unwrap_or(due)) {
                self.now = end;
                return;
            }
            let mut out = Vec::new();
            if arrives.is_some_and(|arrives| arrives < due) {
                let ((now, _), (from, to, message)) =
                    self.in_flight.pop_first().expect("a message is in flight");
                self.now = now;
                if let Some(member) = &mut self.members[to.index()] {
                    member.hear((from, message), now, &mut out);
                    self.send(to, out);
                }
            } else {
                self.now = self.now.max(due);
                let rng = &mut self.dice;
                let member = self.members[at].as_mut().expect("the member is alive");
                member.wake(self.now, &mut |bound| rng.below(bound), &mut out);
                self.send(ProcessId(u32::try_from(at).expect("few")), out);
            }
        }
    }

    pub(super) fn run_for(&mut self, duration: SimDuration) {
        self.run_until(self.now + duration);
    }
}
