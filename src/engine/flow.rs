//! Flow: bulk transfers that share links by processor sharing.
//!
//! Here: max-min fair rates over the wires that flows cross, stalls in a cut, resumption.
//! Never here: what is transferred.
//! Modelled on: flow-level models of SimGrid (max-min fairness).

use super::core::Core;
use super::event::Event;
use super::event_list::Handle;
use super::id::{EventId, FlowId, HostId, ProcessId};
use super::time::{SimDuration, SimTime};
use super::wire::{Crossing, UNLIMITED_BYTES_S, WHOLE, Wire};
use crate::collections::OrdMap;
use crate::mutation;

/// What a flow tells the process that started it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FlowProgress {
    /// All bytes are there.
    Done,
    /// The path is cut; the transport waits.
    Stalled,
    /// It goes on.
    Resumed,
    /// The other end is gone.
    Failed,
}

#[derive(Clone)]
struct Flow {
    id: FlowId,
    owner: ProcessId,
    peer: ProcessId,
    hosts: [HostId; 2],
    crossings: Vec<Crossing>,
    bytes_left: u64,
    rate_cap: u64,
    rate: u64,
    stalled: bool,
    /// What started it, or let it go on: the cause of its end. Other flows only slow it down.
    moved_by: EventId,
}

/// The running flows of a world.
#[derive(Clone, Default)]
pub(super) struct Flows {
    running: Vec<Flow>,
    loads: OrdMap<Wire, Load>,
    last: u32,
    updated: SimTime,
    due: Option<Handle>,
}

/// What flows make of one wire.
#[derive(Clone, Copy, Default)]
struct Load {
    /// Its share that they take.
    used: u128,
    /// How many move on it.
    moving: u128,
    /// What one more byte a second would take, for all that may still become faster.
    rising: u128,
}

impl Flows {
    /// The id of a flow that is about to start.
    pub(super) const fn next(&mut self) -> FlowId {
        self.last += 1;
        FlowId(self.last)
    }

    pub(super) const fn is_idle(&self) -> bool {
        self.running.is_empty()
    }

    /// How long a message takes that shares a wire with the flows: it gets what they leave, and no
    /// less than any of them.
    pub(super) fn slow(&self, alone: SimDuration, wire: Wire) -> SimDuration {
        let Some(Load { used, moving, .. }) = self.loads.get(&wire) else { return alone };
        let share = WHOLE.saturating_sub(*used).max(WHOLE / (moving + 1));
        let ns = u128::from(alone.as_nanos()) * WHOLE / share;
        SimDuration::from_nanos(u64::try_from(ns).unwrap_or(u64::MAX))
    }
}

impl Core {
    pub(super) fn start_flow(
        &mut self,
        id: FlowId,
        (owner, peer): (ProcessId, ProcessId),
        bytes: u64,
        rate_cap: Option<u64>,
    ) {
        let hosts = [owner, peer].map(|process| self.processes[process.index()].host);
        let rate_cap = rate_cap.filter(|cap| *cap != 0).unwrap_or(UNLIMITED_BYTES_S);
        self.advance_flows();
        let flow = Flow {
            id,
            owner,
            peer,
            hosts,
            crossings: self.net.crossings(hosts[0], hosts[1]),
            bytes_left: bytes,
            rate_cap,
            rate: 0,
            stalled: !self.net.open_both_ways(hosts[0], hosts[1]),
            moved_by: self.event,
        };
        if !self.processes[peer.index()].alive {
            return self.tell_flow(owner, id, FlowProgress::Failed);
        }
        if flow.stalled {
            self.tell_flow(owner, id, FlowProgress::Stalled);
        }
        self.flows.running.push(flow);
        self.plan_flows();
    }

    pub(super) fn stop_flow(&mut self, id: FlowId) {
        self.advance_flows();
        self.flows.running.retain(|flow| flow.id != id);
        self.plan_flows();
    }

    /// Flows of a dead owner stop; flows towards a dead peer fail.
    pub(super) fn flows_of_dead(&mut self, process: ProcessId) {
        if self.flows.running.is_empty() {
            return;
        }
        self.advance_flows();
        self.flows.running.retain(|flow| flow.owner != process);
        let failed: Vec<Flow> =
            self.flows.running.extract_if(.., |flow| flow.peer == process).collect();
        for flow in failed {
            self.tell_flow(flow.owner, flow.id, FlowProgress::Failed);
        }
        self.plan_flows();
    }

    /// After a cut or a heal: flows stall or go on.
    pub(super) fn flows_path_changed(&mut self) {
        if self.flows.running.is_empty() {
            return;
        }
        self.advance_flows();
        let mut turned = Vec::new();
        for flow in &mut self.flows.running {
            let [from, to] = flow.hosts;
            flow.crossings = self.net.crossings(from, to);
            let stalled = !self.net.open_both_ways(from, to);
            if mutation!("engine/flow-ignores-partition", stalled != flow.stalled, false) {
                (flow.stalled, flow.moved_by) = (stalled, self.event);
                turned.push((flow.owner, flow.id, stalled));
            }
        }
        for (owner, id, stalled) in turned {
            let progress = if stalled { FlowProgress::Stalled } else { FlowProgress::Resumed };
            self.tell_flow(owner, id, progress);
        }
        self.plan_flows();
    }

    /// The first flow is done.
    pub(super) fn on_flow(&mut self) {
        self.flows.due = None;
        self.advance_flows();
        let done: Vec<Flow> =
            self.flows.running.extract_if(.., |flow| flow.bytes_left == 0).collect();
        for Flow { owner, id, moved_by, .. } in done {
            self.because_of(moved_by, |core| core.tell_flow(owner, id, FlowProgress::Done));
        }
        self.plan_flows();
    }

    fn advance_flows(&mut self) {
        let span = self.now.since(self.flows.updated.min(self.now)).as_nanos();
        for flow in &mut self.flows.running {
            let moved = u128::from(flow.rate) * u128::from(span) / 1_000_000_000;
            let moved = u64::try_from(moved).unwrap_or(u64::MAX);
            flow.bytes_left = flow.bytes_left.saturating_sub(moved);
        }
        self.flows.updated = self.now;
    }

    fn plan_flows(&mut self) {
        let flows = &mut self.flows.running;
        self.flows.loads = fill(flows);
        let left = |flow: &Flow| {
            let ns = u128::from(flow.bytes_left) * 1_000_000_000 / u128::from(flow.rate);
            SimDuration::from_nanos(u64::try_from(ns).unwrap_or(u64::MAX).saturating_add(1))
        };
        let first = flows.iter().filter(|flow| flow.rate != 0).map(left).min();
        if let Some(due) = self.flows.due.take() {
            self.list.cancel(due);
        }
        if let Some(span) = first {
            let due = self.schedule(self.now + span, Event::Flow);
            self.flows.due = Some(due);
        }
    }
}

/// Progressive filling: raise all rates together; who meets its cap or a full wire stays.
fn fill(flows: &mut [Flow]) -> OrdMap<Wire, Load> {
    flows.iter_mut().for_each(|flow| flow.rate = 0);
    let mut open: Vec<&mut Flow> = flows.iter_mut().filter(|flow| !flow.stalled).collect();
    let mut loads: OrdMap<Wire, Load> = OrdMap::new();
    for (wire, cost) in open.iter().flat_map(|flow| &flow.crossings) {
        loads.entry(*wire).or_default().rising += cost;
    }
    // How much faster all that are open may become before this one has to stay.
    let room = |flow: &Flow, loads: &OrdMap<Wire, Load>| {
        let left = flow.crossings.iter().map(|(wire, _)| {
            let Load { used, rising, .. } = loads[wire];
            u64::try_from(WHOLE.saturating_sub(used) / rising).unwrap_or(u64::MAX)
        });
        left.fold(flow.rate_cap - flow.rate, u64::min)
    };
    while let Some(step) = open.iter().map(|flow| room(flow, &loads)).min() {
        open.iter_mut().for_each(|flow| flow.rate += step);
        loads.values_mut().for_each(|load| load.used += u128::from(step) * load.rising);
        let staying: Vec<_> = open.extract_if(.., |flow| room(flow, &loads) == 0).collect();
        for flow in staying {
            for (wire, cost) in &flow.crossings {
                let load = loads.entry(*wire).or_default();
                load.rising -= cost;
                load.moving += u128::from(flow.rate != 0);
            }
        }
    }
    loads
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::net::{LinkClasses, LinkOptions};
    use crate::engine::note::Note;
    use crate::engine::process::{ConnEvent, Input, Interface, Port, Process, Tag};
    use crate::engine::world::{HostOptions, ProcessOptions, World};
    use crate::engine::{Ctx, Latency};

    struct Blob;

    /// Ten megabytes.
    impl Interface for Blob {
        const NAME: &'static str = "Blob";
        type Message = ();
        fn kind((): &()) -> &'static str {
            "blob"
        }
        fn bytes((): &()) -> u32 {
            10_000_000
        }
    }

    const PORT: Port = Port(1);

    /// Sends so many bytes to a peer as a flow, or ten megabytes in a message after a second;
    /// notes when either is there.
    #[derive(Clone)]
    struct Carrier(Option<(ProcessId, u64)>);

    impl Process for Carrier {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            let note = Note { kind: 99, fields: [0; 5] };
            match (input, self.0) {
                (Input::Started, None) => ctx.listen::<Blob>(PORT),
                (Input::Started, Some((_, 0))) => {
                    ctx.arm(SimDuration::from_secs(1), Tag::new(0));
                }
                (Input::Started, Some((to, bytes))) => {
                    ctx.start_flow(to, bytes, None);
                }
                (Input::Timer(_), Some((to, _))) => {
                    let conn = ctx.connect::<Blob>(to, PORT);
                    ctx.send::<Blob>(conn, ());
                }
                (Input::Connection(_, ConnEvent::Message(slot)), _) => {
                    ctx.take::<Blob>(slot);
                    ctx.note(note);
                }
                (Input::Flow(_, FlowProgress::Done), _) => ctx.note(note),
                _ => {}
            }
        }
    }

    /// Two sites of two hosts each, 100 MB/s between them. Each carrier goes from one host to the
    /// other by their numbers; returns who was there when, in milliseconds.
    fn carried(carriers: &[(usize, usize, u64)]) -> Vec<u64> {
        let mut world = carry(carriers);
        world.drain_notes().map(|stamped| stamped.at.as_nanos() / 1_000_000).collect()
    }

    fn carry(carriers: &[(usize, usize, u64)]) -> World {
        let mut world = World::new(7, LinkClasses::default());
        world.trace();
        let sites = ["here", "there"].map(|name| world.add_site(name));
        let wire = LinkOptions::of(Latency::Fixed(SimDuration::ZERO));
        let wire = LinkOptions { bandwidth_bytes_s: 100_000_000, ..wire };
        world.connect_sites(sites[0], sites[1], wire);
        let hosts: Vec<HostId> = (0..4)
            .map(|at| {
                let rack = world.add_rack(&format!("r{at}"), sites[at / 2]);
                world.add_host(&format!("h{at}"), rack, HostOptions::default())
            })
            .collect();
        let mut run = |name: String, host, carrier| {
            world.add_process(&name, host, ProcessOptions::default(), Box::new(carrier))
        };
        let ends: Vec<ProcessId> =
            (0..4).map(|at| run(format!("end{at}"), hosts[at], Carrier(None))).collect();
        for (number, (from, to, bytes)) in carriers.iter().enumerate() {
            run(format!("c{number}"), hosts[*from], Carrier(Some((ends[*to], *bytes))));
        }
        world.advance(SimTime::START + SimDuration::from_secs(100));
        world
    }

    #[test]
    fn the_end_of_a_flow_is_caused_by_its_own_beginning() {
        let world = carry(&[(0, 2, 1_000_000_000), (3, 1, 1_000_000)]);
        let all: OrdMap<_, _> = world.causes().collect();
        let ends = all.values().filter(|one| one.what == crate::engine::cause::What::Flow);
        let own = ends.map(|end| [end.cause, end.gate].map(|by| all[&by].process == end.process));
        assert_eq!(own.collect::<Vec<_>>(), [[true; 2]; 2]);
    }

    #[test]
    fn flows_of_different_hosts_share_the_link_of_their_sites() {
        let gigabyte = 1_000_000_000;
        assert_eq!(carried(&[(0, 2, gigabyte)]), [10_000]);
        assert_eq!(carried(&[(0, 2, gigabyte), (1, 3, gigabyte)]), [20_000, 20_000]);
        // The other direction and a flow within a site are none of theirs.
        assert_eq!(carried(&[(0, 2, gigabyte), (3, 1, gigabyte)]), [10_000, 10_000]);
        assert_eq!(carried(&[(0, 2, gigabyte), (0, 1, gigabyte)]), [869, 10_000]);
    }

    #[test]
    fn a_message_shares_the_link_with_the_flows_on_it() {
        assert_eq!(carried(&[(0, 2, 0)]), [1_100]);
        let gigabyte = 1_000_000_000;
        assert_eq!(carried(&[(1, 3, gigabyte), (0, 2, 0)]), [1_200, 10_000]);
    }
}
