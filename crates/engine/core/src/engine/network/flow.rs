//! Bulk transfers that share links at max-min fair rates, as in SimGrid's flow-level models. A
//! transfer stalls during a partition and resumes afterwards.

use super::bandwidth::{Channel, Crossing, FULL_CAPACITY, UNLIMITED_BYTES_S};
use crate::collections::OrdMap;
use crate::engine::core::Core;
use crate::engine::id::{EventId, FlowId, HostId, ProcessId};
use crate::engine::queue::event::Event;
use crate::engine::queue::event_list::Handle;
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// A notification to the process that started a flow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FlowProgress {
    /// All bytes have arrived.
    Done,
    /// The path is partitioned and the transfer is waiting.
    Stalled,
    /// The path has healed.
    Resumed,
    /// The peer has died.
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
    /// The event that started or last resumed the flow, recorded as the cause of its completion.
    cause: EventId,
}

/// The running flows of a world.
#[derive(Clone, Default)]
pub(crate) struct Flows {
    running: Vec<Flow>,
    loads: OrdMap<Channel, Load>,
    last: u32,
    updated: SimTime,
    due: Option<Handle>,
}

/// The load that flows put on one link.
#[derive(Clone, Copy, Default)]
struct Load {
    /// The share of capacity in use.
    used: u128,
    /// The number of flows with a non-zero rate.
    active_flows: u128,
    /// The share needed to speed up every unconstrained flow by one byte per second.
    marginal_cost: u128,
}

impl Flows {
    /// Allocates a flow id.
    pub(crate) const fn next(&mut self) -> FlowId {
        self.last += 1;
        FlowId(self.last)
    }

    pub(crate) const fn is_idle(&self) -> bool {
        self.running.is_empty()
    }

    /// Returns a message's transmission time on a link shared with flows. It gets the unused
    /// capacity, but at least an equal share.
    pub(crate) fn message_time(&self, alone: SimDuration, link: Channel) -> SimDuration {
        let Some(Load { used, active_flows, .. }) = self.loads.get(&link) else { return alone };
        let share = FULL_CAPACITY.saturating_sub(*used).max(FULL_CAPACITY / (active_flows + 1));
        let ns = u128::from(alone.as_nanos()) * FULL_CAPACITY / share;
        SimDuration::from_nanos(u64::try_from(ns).unwrap_or(u64::MAX))
    }
}

impl Core {
    pub(crate) fn start_flow(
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
            cause: self.event,
        };
        if !self.processes[peer.index()].alive {
            return self.notify_flow(owner, id, FlowProgress::Failed);
        }
        if flow.stalled {
            self.notify_flow(owner, id, FlowProgress::Stalled);
        }
        self.flows.running.push(flow);
        self.plan_flows();
    }

    pub(crate) fn stop_flow(&mut self, id: FlowId) {
        self.advance_flows();
        self.flows.running.retain(|flow| flow.id != id);
        self.plan_flows();
    }

    /// Flows of a dead owner stop; flows towards a dead peer fail.
    pub(crate) fn end_flows_of(&mut self, process: ProcessId) {
        if self.flows.running.is_empty() {
            return;
        }
        self.advance_flows();
        self.flows.running.retain(|flow| flow.owner != process);
        let failed: Vec<Flow> =
            self.flows.running.extract_if(.., |flow| flow.peer == process).collect();
        for flow in failed {
            self.notify_flow(flow.owner, flow.id, FlowProgress::Failed);
        }
        self.plan_flows();
    }

    /// Stalls or resumes flows after a connectivity change.
    pub(crate) fn flows_path_changed(&mut self) {
        if self.flows.running.is_empty() {
            return;
        }
        self.advance_flows();
        let mut changed = Vec::new();
        for flow in &mut self.flows.running {
            let [from, to] = flow.hosts;
            flow.crossings = self.net.crossings(from, to);
            let stalled = !self.net.open_both_ways(from, to);
            if mutation!("engine/flow-ignores-partition", stalled != flow.stalled, false) {
                (flow.stalled, flow.cause) = (stalled, self.event);
                changed.push((flow.owner, flow.id, stalled));
            }
        }
        for (owner, id, stalled) in changed {
            let progress = if stalled { FlowProgress::Stalled } else { FlowProgress::Resumed };
            self.notify_flow(owner, id, progress);
        }
        self.plan_flows();
    }

    /// Completes the finished flows.
    pub(crate) fn on_flow(&mut self) {
        self.flows.due = None;
        self.advance_flows();
        let done: Vec<Flow> =
            self.flows.running.extract_if(.., |flow| flow.bytes_left == 0).collect();
        for Flow { owner, id, cause, .. } in done {
            self.with_cause(cause, |core| core.notify_flow(owner, id, FlowProgress::Done));
        }
        self.plan_flows();
    }

    fn advance_flows(&mut self) {
        let elapsed_ns = self.now.since(self.flows.updated.min(self.now)).as_nanos();
        for flow in &mut self.flows.running {
            let moved = u128::from(flow.rate) * u128::from(elapsed_ns) / 1_000_000_000;
            let moved = u64::try_from(moved).unwrap_or(u64::MAX);
            flow.bytes_left = flow.bytes_left.saturating_sub(moved);
        }
        self.flows.updated = self.now;
    }

    fn plan_flows(&mut self) {
        let flows = &mut self.flows.running;
        self.flows.loads = allocate_rates(flows);
        let left = |flow: &Flow| {
            let ns = u128::from(flow.bytes_left) * 1_000_000_000 / u128::from(flow.rate);
            SimDuration::from_nanos(u64::try_from(ns).unwrap_or(u64::MAX).saturating_add(1))
        };
        let first = flows.iter().filter(|flow| flow.rate != 0).map(left).min();
        if let Some(due) = self.flows.due.take() {
            self.list.cancel(due);
        }
        if let Some(delay) = first {
            let due = self.schedule(self.now + delay, Event::Flow);
            self.flows.due = Some(due);
        }
    }
}

/// Progressive filling: raises all rates together, fixing each flow's rate when it reaches its cap
/// or saturates a link.
fn allocate_rates(flows: &mut [Flow]) -> OrdMap<Channel, Load> {
    flows.iter_mut().for_each(|flow| flow.rate = 0);
    let mut open: Vec<&mut Flow> = flows.iter_mut().filter(|flow| !flow.stalled).collect();
    let mut loads: OrdMap<Channel, Load> = OrdMap::new();
    for (link, cost) in open.iter().flat_map(|flow| &flow.crossings) {
        loads.entry(*link).or_default().marginal_cost += cost;
    }
    // How far the open flows' rates can rise before this flow is constrained.
    let headroom = |flow: &Flow, loads: &OrdMap<Channel, Load>| {
        let left = flow.crossings.iter().map(|(link, _)| {
            let Load { used, marginal_cost, .. } = loads[link];
            u64::try_from(FULL_CAPACITY.saturating_sub(used) / marginal_cost).unwrap_or(u64::MAX)
        });
        left.fold(flow.rate_cap - flow.rate, u64::min)
    };
    while let Some(step) = open.iter().map(|flow| headroom(flow, &loads)).min() {
        open.iter_mut().for_each(|flow| flow.rate += step);
        loads.values_mut().for_each(|load| load.used += u128::from(step) * load.marginal_cost);
        let constrained: Vec<_> = open.extract_if(.., |flow| headroom(flow, &loads) == 0).collect();
        for flow in constrained {
            for (link, cost) in &flow.crossings {
                let load = loads.entry(*link).or_default();
                load.marginal_cost -= cost;
                load.active_flows += u128::from(flow.rate != 0);
            }
        }
    }
    loads
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::network::net::{LinkClasses, LinkOptions};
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

    /// Sends the given bytes as a flow or, if 0, a 10 MB message after one second. Records each
    /// arrival.
    #[derive(Clone)]
    struct Transfer(Option<(ProcessId, u64)>);

    impl Process for Transfer {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            let event = EncodedEvent { kind: 99, fields: [0; 5] };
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
                    ctx.record(event);
                }
                (Input::Flow(_, FlowProgress::Done), _) => ctx.record(event),
                _ => {}
            }
        }
    }

    /// Runs (from, to, bytes) transfers on two sites of two hosts, linked at 100 MB/s. Returns
    /// arrival times in milliseconds.
    fn arrival_times_ms(transfers: &[(usize, usize, u64)]) -> Vec<u64> {
        let mut world = run_transfers(transfers);
        world.drain_history().map(|stamped| stamped.at.as_nanos() / 1_000_000).collect()
    }

    fn run_transfers(transfers: &[(usize, usize, u64)]) -> World {
        let mut world = World::new(7, LinkClasses::default());
        world.trace();
        let sites = ["here", "there"].map(|name| world.add_site(name));
        let link = LinkOptions::of(Latency::Fixed(SimDuration::ZERO));
        let link = LinkOptions { bandwidth_bytes_s: 100_000_000, ..link };
        world.connect_sites(sites[0], sites[1], link);
        let hosts: Vec<HostId> = (0..4)
            .map(|at| {
                let rack = world.add_rack(&format!("r{at}"), sites[at / 2]);
                world.add_host(&format!("h{at}"), rack, HostOptions::default())
            })
            .collect();
        let mut run = |name: String, host, transfer| {
            world.add_process(&name, host, ProcessOptions::default(), Box::new(transfer))
        };
        let ends: Vec<ProcessId> =
            (0..4).map(|at| run(format!("end{at}"), hosts[at], Transfer(None))).collect();
        for (number, (from, to, bytes)) in transfers.iter().enumerate() {
            run(format!("c{number}"), hosts[*from], Transfer(Some((ends[*to], *bytes))));
        }
        world.advance(SimTime::START + SimDuration::from_secs(100));
        world
    }

    #[test]
    fn flow_completion_is_caused_by_its_start() {
        let world = run_transfers(&[(0, 2, 1_000_000_000), (3, 1, 1_000_000)]);
        let all: OrdMap<_, _> = world.causes().collect();
        let ends = all.values().filter(|cause| cause.what == crate::engine::cause::EventKind::Flow);
        let own = ends.map(|end| [end.cause, end.gate].map(|by| all[&by].process == end.process));
        assert_eq!(own.collect::<Vec<_>>(), [[true; 2]; 2]);
    }

    #[test]
    fn flows_share_inter_site_link() {
        let gigabyte = 1_000_000_000;
        assert_eq!(arrival_times_ms(&[(0, 2, gigabyte)]), [10_000]);
        assert_eq!(arrival_times_ms(&[(0, 2, gigabyte), (1, 3, gigabyte)]), [20_000, 20_000]);
        // Flows in the opposite direction or within a site do not compete.
        assert_eq!(arrival_times_ms(&[(0, 2, gigabyte), (3, 1, gigabyte)]), [10_000, 10_000]);
        assert_eq!(arrival_times_ms(&[(0, 2, gigabyte), (0, 1, gigabyte)]), [869, 10_000]);
    }

    #[test]
    fn message_shares_link_with_flows() {
        assert_eq!(arrival_times_ms(&[(0, 2, 0)]), [1_100]);
        let gigabyte = 1_000_000_000;
        assert_eq!(arrival_times_ms(&[(1, 3, gigabyte), (0, 2, 0)]), [1_200, 10_000]);
    }
}
