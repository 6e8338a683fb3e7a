//! Dispatch: the next event reaches its process, or the kernel.
//!
//! Here: the loop, and what each kind of event becomes.
//! Never here: how a world is built and watched (`world`), what a process asks for (`ctx`).
//! Modelled on: discrete-event simulation's event loop.

use super::cause::What;
use super::core::{Bound, Delivery, Life, Parked};
use super::ctx::Ctx;
use super::event::{Event, Kind, Segment};
use super::event_list::{Due, Handle};
use super::id::{EventId, ProcessId};
use super::process::{ConnEvent, Input, Tag};
use super::time::SimTime;
use super::world::World;

/// So many notes fit into the first cache beside what their readers keep.
const NOTES_AT_ONCE: usize = 256;

impl World {
    /// Runs all events due up to and including `until`; the present becomes `until`.
    pub fn advance(&mut self, until: SimTime) {
        while self.limit_hit().is_none() && self.step_by(until) {}
        self.core.now = self.core.now.max(until);
    }

    /// Runs the next event. `false`: there is none.
    #[inline]
    pub fn step(&mut self) -> bool {
        self.step_by(SimTime::NEVER)
    }

    /// Runs the next event, if it is due by then.
    pub fn step_by(&mut self, until: SimTime) -> bool {
        self.run_by(until, 0)
    }

    /// Runs events that are due by then, up to one that makes news or meets a limit. `false`: none
    /// did.
    pub fn step_to_news(&mut self, until: SimTime) -> bool {
        self.run_by(until, 1)
    }

    /// The same for who does not act on notes: they are news only once they are many. Whoever reads
    /// them then finds his code in the caches.
    pub fn step_past_notes(&mut self, until: SimTime) -> bool {
        self.run_by(until, NOTES_AT_ONCE)
    }

    /// Stops once so many notes wait; 0: after one event.
    #[inline(never)]
    fn run_by(&mut self, until: SimTime, notes_max: usize) -> bool {
        loop {
            self.core.settle(until);
            let Some(Due { handle, at, cause, event }) = self.core.list.pop_by(until) else {
                return false;
            };
            self.core.now = at;
            let bound = Bound { cause, ..Bound::default() };
            // What most events are stays within the loop.
            if let Event::Segment { end, segment: Segment { gate, index, sequence, kind } } = *event
            {
                if kind == Kind::Data
                    && let Some((process, input, detail)) = self.core.read_at_once(end, index)
                {
                    let bound = Bound { gate: EventId(gate.into()), detail, ..bound };
                    self.enter(process, input, (handle, &bound));
                } else {
                    let segment = Segment { gate, index, sequence, kind };
                    self.dispatch(&Event::Segment { end, segment }, handle, cause);
                }
            } else if let Event::Timer { process, kind, arg } = *event {
                self.enter(process, Input::Timer(Tag { kind, arg }), (handle, &bound));
            } else if let Event::Worked { batch } = *event {
                self.on_worked(batch, cause);
            } else if let Event::Disk { operation } = *event {
                self.on_disk(operation, handle, cause);
            } else {
                let event = *event;
                self.dispatch(&event, handle, cause);
            }
            if notes_max <= self.core.notes.len()
                || self.has_more_than_notes()
                || self.limit_hit().is_some()
            {
                return true;
            }
        }
    }

    #[inline(never)]
    fn dispatch(&mut self, event: &Event, handle: Handle, cause: EventId) {
        let bound = Bound { cause, ..Bound::default() };
        match *event {
            Event::Segment { end, segment } => {
                let read = self.core.because_of(cause, |core| core.on_segment(end, segment));
                if let Some((process, input, detail)) = read {
                    let bound = Bound { gate: segment.gate(), detail, ..bound };
                    self.enter(process, input, (handle, &bound));
                }
            }
            Event::Timer { process, kind, arg } | Event::Quiet { process, kind, arg, .. } => {
                self.enter(process, Input::Timer(Tag { kind, arg }), (handle, &bound));
            }
            Event::Round { process, round } => {
                let tag = self.core.tag_of_round(round);
                self.enter(process, Input::Timer(tag), (handle, &bound));
            }
            Event::Ping { process, pings, .. } => {
                let tag = self.core.tag_of_pings(pings);
                self.enter(process, Input::Timer(tag), (handle, &bound));
            }
            Event::Granted { process, resource, waited_us, kind, arg } => {
                let bound = Bound { detail: waited_us, resource, ..bound };
                let input = Input::Granted(Tag { kind, arg });
                self.enter(process, input, (handle, &bound));
            }
            Event::Disk { operation } => self.on_disk(operation, handle, cause),
            Event::Worked { batch } => self.on_worked(batch, cause),
            Event::Unpark { process } => {
                let state = &mut self.core.processes[process.index()];
                if let Some(parked) = state.parked.pop_front() {
                    self.core.refresh_waits(process);
                    if let Some((conn, ConnEvent::Message(slot))) = parked.delivery.connection() {
                        self.core.read_late(conn, slot);
                    }
                    // What kept it waiting lasted longer than what had sent it.
                    let gate = parked.bound.gate.max(cause);
                    let bound = Bound { gate, ..parked.bound };
                    match parked.delivery {
                        Delivery::Input(input) => self.deliver(process, input, &bound),
                        Delivery::Worked(batch) => self.apply_worked((process, batch), bound),
                    }
                    self.core.unpark(process);
                }
            }
            Event::Syn { slot, attempt } => {
                self.core.because_of(cause, |core| core.on_syn(slot, attempt))
            }
            Event::Unreachable { slot } => {
                self.core.because_of(cause, |core| core.on_unreachable(slot))
            }
            Event::Retransmit { end } => {
                self.core.because_of(cause, |core| core.on_retransmit(end))
            }
            Event::GiveUp { end } => self.core.because_of(cause, |core| core.on_give_up(end)),
            Event::Flow => self.core.on_flow(),
            Event::Boot { host } => self.core.because_of(cause, |core| core.boot(host)),
            Event::Start { process } => self.start_now(process, bound),
            Event::Freed { process } => self.core.on_freed(process, cause),
            Event::Exit { process, reason } => {
                self.core.because_of(cause, |core| {
                    core.end_process(process, Life::Exited(reason), false)
                });
            }
        }
    }

    #[inline(never)]
    fn on_disk(&mut self, operation: u32, handle: Handle, cause: EventId) {
        if let Some((process, tag, outcome)) = self.core.on_disk(operation) {
            let bound = Bound { cause, ..Bound::default() };
            self.enter(process, Input::Disk(tag, outcome), (handle, &bound));
        }
    }

    #[inline(never)]
    fn on_worked(&mut self, batch: u32, cause: EventId) {
        let Some(process) = self.core.held.owner(batch) else {
            return self.core.release_held(batch);
        };
        let bound = Bound { cause, ..Bound::default() };
        if self.core.parks(process) {
            let delivery = Delivery::Worked(batch);
            return self.core.park(process, Parked { delivery, handle: Handle::NONE, bound });
        }
        self.apply_worked((process, batch), bound);
    }

    #[inline(always)]
    fn apply_worked(&mut self, (process, batch): (ProcessId, u32), bound: Bound) {
        self.core.begin();
        self.core.bind(process, &bound, What::Worked);
        self.core.fold(process, 1, 0);
        self.core.release_held(batch);
        self.grant();
    }

    fn start_now(&mut self, process: ProcessId, bound: Bound) {
        let index = process.index();
        let host = self.core.processes[index].host;
        let Some(blueprint) = &self.blueprints[index] else { return };
        self.core.processes[index].start_again = self.core.processes[index].dying;
        if !self.core.net.hosts[host.index()].up {
            return self.core.hosts[host.index()].was_running.push(process); // it starts at boot
        }
        if self.core.processes[index].alive {
            return;
        }
        self.processes[index] = Some(blueprint.clone());
        let state = &mut self.core.processes[index];
        state.alive = true;
        state.teardown = blueprint.teardown();
        state.starts += 1;
        state.started_at = self.core.now;
        self.core.turn(process, Life::Started);
        let (input, handle) = (Input::Started, Handle::NONE);
        self.enter(process, input, (handle, &bound));
    }

    /// An input reaches a process, or waits until it runs. What let it through is read by few: it
    /// is not copied.
    #[inline(always)] // so that an input is made where its process reads it
    fn enter(&mut self, process: ProcessId, input: Input, from: (Handle, &Bound)) {
        let (handle, bound) = from;
        if self.core.parks(process) {
            std::hint::cold_path();
            if let Input::Connection(conn, ConnEvent::Message(slot)) = input {
                self.core.unread(conn, slot);
            }
            let delivery = Delivery::Input(input);
            return self.core.park(process, Parked { delivery, handle, bound: *bound });
        }
        self.deliver(process, input, bound);
    }

    #[inline(always)]
    fn deliver(&mut self, process: ProcessId, input: Input, bound: &Bound) {
        self.core.begin();
        if self.core.causes.recording() {
            self.core.bind_input(process, *bound, input);
        }
        let (kind, arg) = match input {
            Input::Started => (2, 0),
            Input::Connection(conn, event) => (3, u64::from(conn.end) << 8 | code(event)),
            Input::Timer(tag) => (4, u64::from(tag.kind) << 48 ^ tag.arg),
            Input::Disk(tag, _) => (5, u64::from(tag.kind) << 48 ^ tag.arg),
            Input::Granted(tag) => (6, u64::from(tag.kind) << 48 ^ tag.arg),
            Input::Flow(flow, _) => (7, u64::from(flow.0)),
            Input::Admin(_) => (9, 0),
        };
        self.core.fold(process, kind, arg);
        self.run(process, input);
        self.grant();
    }

    #[inline(always)]
    pub(super) fn run(&mut self, process: ProcessId, input: Input) {
        let Some(state) = self.processes[process.index()].as_mut() else { return };
        let mut ctx = Ctx::new(&mut self.core, process);
        state.step(input, &mut ctx);
        ctx.finish();
    }

    /// A fault or a command begins an event of its own, so that what follows has a cause.
    pub(super) fn intervene(&mut self, process: ProcessId, what: What) {
        self.rouse();
        self.core.begin();
        self.core.bind(process, &Bound::default(), what);
        self.core.fold(process, 10, 0);
    }
}

const fn code(event: ConnEvent) -> u64 {
    match event {
        ConnEvent::Accepted { .. } => 1,
        ConnEvent::Connected => 2,
        ConnEvent::Refused => 3,
        ConnEvent::Unreachable => 4,
        ConnEvent::TimedOut => 5,
        ConnEvent::Message(_) => 6,
        ConnEvent::Drained => 7,
        ConnEvent::Reset => 8,
        ConnEvent::Closed => 9,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::net::LinkClasses;
    use crate::engine::{HostOptions, Process, ProcessOptions, SimDuration};

    /// Arms a timer that is due at once, again and again.
    #[derive(Clone)]
    struct Livelock;

    impl Process for Livelock {
        fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
            ctx.arm(SimDuration::ZERO, Tag::new(0));
        }
    }

    #[test]
    fn a_livelock_ends_the_run_with_the_limit_that_it_met() {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        world.add_process("loop", host, ProcessOptions::default(), Box::new(Livelock));
        world.limit_events(1_000);
        world.advance(SimTime::START + SimDuration::from_secs(1));
        assert_eq!((world.limit_hit(), world.events()), (Some("EVENTS_PER_RUN_MAX"), 1_001));
    }
}
