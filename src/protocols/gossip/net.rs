//! Net: members that send each other packets, some of which are lost.
//!
//! Here: time, loss, draws.
//! Never here: what the packets say.
//! Modelled on: UDP.

use super::phi::{self, Phi};
use super::swim::{Packet, Swim};
use super::{Draw, Post};
use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};

pub(super) const LATENCY: SimDuration = SimDuration::from_micros(100);

/// What both kinds of members do.
pub(super) trait Member {
    type Message;
    fn due(&self) -> Monotonic;
    fn wake(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<Self::Message>);
    fn hear(
        &mut self,
        from: (ProcessId, Self::Message),
        now: Monotonic,
        post: &mut Post<Self::Message>,
    );
}

macro_rules! member {
    ($member:ty, $message:ty) => {
        impl Member for $member {
            type Message = $message;
            fn due(&self) -> Monotonic {
                <$member>::due(self)
            }
            fn wake(&mut self, now: Monotonic, draw: Draw<'_>, post: &mut Post<$message>) {
                <$member>::wake(self, now, draw, post);
            }
            fn hear(
                &mut self,
                from: (ProcessId, $message),
                now: Monotonic,
                post: &mut Post<$message>,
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
pub(super) struct Dice(pub u64);

impl Dice {
    pub(super) fn word(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ self.0 >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ mixed >> 31
    }

    pub(super) fn below(&mut self, bound: usize) -> usize {
        let high = (u128::from(self.word()) * bound as u128) >> 64;
        usize::try_from(high).expect("below a usize")
    }
}

pub(super) struct Net<M: Member> {
    pub now: Monotonic,
    /// By process; none: it is dead.
    pub members: Vec<Option<M>>,
    pub dice: Dice,
    /// So many packets of a hundred are lost.
    pub loss: usize,
    /// Members below this one do not hear the others.
    pub cut: usize,
    /// Takes something out of each packet.
    pub strip: fn(&mut M::Message),
    way: OrdMap<(Monotonic, u64), (ProcessId, ProcessId, M::Message)>,
    sent: u64,
}

impl<M: Member> Net<M> {
    pub(super) fn new(
        count: usize,
        seed: u64,
        member: impl Fn(ProcessId, &[ProcessId], &mut Dice) -> M,
    ) -> Net<M> {
        let mut dice = Dice(seed);
        let all: Vec<ProcessId> = (0..).map(ProcessId).take(count).collect();
        let new = |id: &ProcessId| {
            let others: Vec<ProcessId> = all.iter().copied().filter(|one| one != id).collect();
            Some(member(*id, &others, &mut dice))
        };
        let members = all.iter().map(new).collect();
        let now = Monotonic::from_nanos(0);
        let way = OrdMap::new();
        Net { now, members, dice, loss: 0, cut: 0, strip: |_| (), way, sent: 0 }
    }

    fn send(&mut self, from: ProcessId, post: Post<M::Message>) {
        for (to, mut message) in post {
            (self.strip)(&mut message);
            let is_cut = (from.index() < self.cut) != (to.index() < self.cut);
            if !is_cut && self.loss <= self.dice.below(100) {
                self.sent += 1;
                self.way.insert((self.now + LATENCY, self.sent), (from, to, message));
            }
        }
    }

    /// Who wakes at one moment does so before anybody hears of it.
    pub(super) fn run_until(&mut self, end: Monotonic) {
        loop {
            let members = self.members.iter().enumerate();
            let due = members.filter_map(|(at, member)| Some((member.as_ref()?.due(), at))).min();
            let arrives = self.way.first_key_value().map(|((at, _), _)| *at);
            let (due, at) = due.expect("somebody lives");
            if end < due.min(arrives.unwrap_or(due)) {
                self.now = end;
                return;
            }
            let mut post = Vec::new();
            if arrives.is_some_and(|arrives| arrives < due) {
                let ((now, _), (from, to, message)) = self.way.pop_first().expect("it arrives");
                self.now = now;
                if let Some(member) = &mut self.members[to.index()] {
                    member.hear((from, message), now, &mut post);
                    self.send(to, post);
                }
            } else {
                self.now = self.now.max(due);
                let dice = &mut self.dice;
                let member = self.members[at].as_mut().expect("it lives");
                member.wake(self.now, &mut |bound| dice.below(bound), &mut post);
                self.send(ProcessId(u32::try_from(at).expect("few")), post);
            }
        }
    }

    pub(super) fn run_for(&mut self, span: SimDuration) {
        self.run_until(self.now + span);
    }
}
