//! The simulated kernel's state: everything in a run except the process objects, which `World`
//! owns.

use std::collections::VecDeque;

use super::cause::{Cause, Causes, EventKind};
use super::clock::Clock;
use super::digest::Digest;
use super::effects::DeferredEffects;
use super::encoded_event::{EncodedEvent, Stamped};
use super::fast_forward::{PeriodicTasks, PingState};
use super::host::Cores;
use super::id::{EventId, FlowId, HostId, ProcessId, ResourceId, SiteId};
use super::limits::{EVENTS_PENDING_MAX, PARKED_MAX};
use super::network::flow::{FlowProgress, Flows};
use super::network::intercept::Interceptions;
use super::network::message_counts::MessageCounts;
use super::network::net::{LinkClasses, Net};
use super::network::tcp::address::{Holder, VirtualConn};
use super::network::tcp::dns::Dns;
use super::network::tcp::ipvs::Ipvs;
use super::network::tcp::{Connection, Neighbour};
use super::process::{Conn, ConnEvent, Gate, Input, Port, Slot, Tag};
use super::queue::event::Event;
use super::queue::event_list::{EventList, Handle};
use super::queue::slab::Slabs;
use super::random::rng::{Address, CounterRng, Purpose, entity};
use super::resource::{Grant, ResourceState};
use super::sparse::Sparse;
use super::storage::disk::{Device, Operation};
use super::storage::log::Log;
use super::storage::volume::{AnyFile, Volume};
use super::time::{SimDuration, SimTime};
use super::trace::TracedMessage;
use super::trigger::{TracepointRecord, TriggerHit, Triggers};
use crate::collections::OrdMap;
use crate::history::kind::{ROLE_CLAIMED, ROLE_LOST};
use crate::mutation;

/// A change in a process's lifecycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lifecycle {
    Started,
    /// The process exited on an upstream assertion or `terminate`.
    Exited(&'static str),
    /// The process was killed, or its host lost power.
    Killed,
    /// The process was stopped, or its host was frozen.
    Stopped,
    Resumed,
}

/// A timestamped lifecycle change of one process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LifecycleEvent {
    pub at: SimTime,
    pub process: ProcessId,
    /// The new state.
    pub life: Lifecycle,
}

/// A violated model invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InvariantViolation {
    pub at: SimTime,
    pub process: ProcessId,
    /// The invariant's name, such as `model/zab-commit-in-order`.
    pub name: &'static str,
}

/// The causal links of an input, for critical-path recording.
#[derive(Clone, Copy, Default)]
pub(super) struct Provenance {
    pub(super) cause: EventId,
    pub(super) gate: EventId,
    /// The sender of a message, or the queueing time of a grant in microseconds.
    pub(super) detail: u32,
    /// The granted resource, if the input is a grant.
    pub(super) resource: u16,
}

/// An item queued for a process that is not running.
#[derive(Clone, Copy)]
pub(super) enum Delivery {
    Input(Input),
    /// A batch of deferred effects whose CPU work has completed.
    Worked(u32),
}

impl Delivery {
    pub(super) const fn message(self) -> Option<Slot> {
        match self {
            Delivery::Input(
                Input::Connection(_, ConnEvent::Message(slot)) | Input::Admin(slot),
            ) => Some(slot),
            Delivery::Input(_) | Delivery::Worked(_) => None,
        }
    }

    pub(super) const fn connection(self) -> Option<(Conn, ConnEvent)> {
        match self {
            Delivery::Input(Input::Connection(conn, event)) => Some((conn, event)),
            Delivery::Input(_) | Delivery::Worked(_) => None,
        }
    }
}

#[derive(Clone)]
pub(super) struct Parked {
    pub(super) delivery: Delivery,
    pub(super) handle: Handle,
    pub(super) provenance: Provenance,
}

/// An open port.
#[derive(Clone, Copy, Debug)]
pub(super) struct Listener {
    pub(super) port: Port,
    pub(super) interface: super::id::InterfaceId,
    /// How many connections may wait for `accept`.
    pub(super) backlog: u32,
    /// The event that opened it.
    pub(super) since: EventId,
}

#[derive(Clone)]
pub(super) struct ProcessState {
    pub(super) name: String,
    pub(super) host: HostId,
    pub(super) noise: CounterRng,
    pub(super) alive: bool,
    pub(super) stopped: bool,
    /// The timer that ends the current `Ctx::pause`.
    pub(super) pause: Option<Handle>,
    /// Killed, but the kernel is still freeing its memory. See `termination`.
    pub(super) dying: bool,
    /// Time from SIGKILL until the sockets close.
    pub(super) teardown: SimDuration,
    /// A start was requested during teardown.
    pub(super) start_pending: bool,
    /// Stopped by an operator, so the supervisor must not restart it.
    pub(super) kept_down: bool,
    /// Supervisor restart delay after an exit or kill.
    pub(super) restart_after: Option<SimDuration>,
    /// May inspect and kill other processes on its host, like sshd or a supervisor.
    pub(super) agent: bool,
    pub(super) starts: u32,
    pub(super) started_at: SimTime,
    pub(super) parked: VecDeque<Parked>,
    pub(super) listening: Vec<Listener>,
    pub(super) resources: Vec<ResourceState>,
    pub(super) volume: Volume,
    pub(super) device: u32,
}

#[derive(Clone)]
pub(super) struct HostState {
    pub(super) name: String,
    pub(super) clock: Clock,
    pub(super) cores: Cores,
    /// The device that its processes share.
    pub(super) disk: u32,
    /// Processes to start when the host boots.
    pub(super) was_running: Vec<ProcessId>,
    pub(super) power_losses: u64,
    /// Request rate multiplier for clients on this host.
    pub(super) load_multiplier: u32,
}

#[derive(Clone)]
pub(super) struct Core {
    pub(super) now: SimTime,
    pub(super) seed: u64,
    pub(super) lineage: u64,
    pub(super) list: EventList<Event>,
    /// The event being processed.
    pub(super) event: EventId,
    pub(super) processes: Vec<ProcessState>,
    /// Per process: whether inputs must be parked.
    pub(super) must_park: Vec<bool>,
    pub(super) hosts: Vec<HostState>,
    /// Whether any host's clock drifts.
    pub(super) has_drift: bool,
    pub(super) racks: Vec<(String, SiteId)>,
    /// Name and region.
    pub(super) sites: Vec<(String, String)>,
    pub(super) domains: OrdMap<String, Vec<HostId>>,
    pub(super) net: Net,
    pub(super) conns: Vec<Connection>,
    pub(super) conns_free: Vec<u32>,
    /// The two processes of ended connections whose input may still be parked, by slot and
    /// generation.
    pub(super) conns_ended: OrdMap<(usize, u32), [ProcessId; 2]>,
    pub(super) conn_numbers: OrdMap<(ProcessId, ProcessId), u64>,
    /// The holder of each virtual address.
    pub(super) holders: OrdMap<ProcessId, Holder>,
    pub(super) virtual_conns: Vec<VirtualConn>,
    pub(super) names: Dns,
    pub(super) ipvs: Ipvs,
    pub(super) pods: super::pods::Pods,
    pub(super) stalled: Vec<u32>,
    /// ARP entries, by owner and neighbour.
    pub(super) neighbours: OrdMap<(HostId, HostId), Neighbour>,
    pub(super) longest_lease: SimDuration,
    /// The pending expiry of the watchdog device that guards each process.
    pub(super) watchdog_devices: OrdMap<ProcessId, Handle>,
    pub(super) slabs: Slabs,
    pub(super) deferred: DeferredEffects,
    /// Uncontended grants to deliver at the end of the current step.
    pub(super) granted: Vec<(ProcessId, ResourceId, Tag)>,
    pub(super) devices: Vec<Device>,
    pub(super) operations: Vec<Option<Operation>>,
    pub(super) operations_free: Vec<u32>,
    /// New file contents, keyed by the pending replace operation.
    pub(super) replacements: OrdMap<u32, Box<dyn AnyFile>>,
    pub(super) flows: Flows,
    pub(super) periodic_tasks: PeriodicTasks,
    pub(super) pinging: PingState,
    pub(super) sparse: Sparse,
    /// Per process: caches that its events neither end nor prevent fast-forwarding. Reset it
    /// whenever that may have changed.
    pub(super) independent: Vec<bool>,
    /// Disables fast-forwarding.
    pub(super) fast_forward_disabled: bool,
    /// `None` unless the run is monitored.
    pub(super) meters: Option<super::metrics::MetersByStart>,
    pub(super) gates: OrdMap<(ProcessId, Gate), EventId>,
    pub(super) causes: Causes,
    pub(super) digest: Digest,
    pub(super) history_digest: Digest,
    pub(super) history: Vec<Stamped>,
    pub(super) lifecycle_events: Vec<LifecycleEvent>,
    pub(super) hits: Vec<TriggerHit>,
    /// All tracepoint hits since their recording was enabled.
    pub(super) tracepoint_hits: Option<Vec<TracepointRecord>>,
    pub(super) violations: Vec<InvariantViolation>,
    pub(super) triggers: Triggers,
    pub(super) interceptions: Interceptions,
    pub(super) message_counts: Option<MessageCounts>,
    /// Every message sent, if the run is traced.
    pub(super) message_trace: Option<Log<TracedMessage>>,
    pub(super) traced_messages_max: usize,
    /// `None` unless the fields of messages are kept.
    pub(super) details: Option<Box<super::details::Details>>,
    /// `None` unless the run's states are described.
    pub(super) session_owners: Option<Vec<super::description::SessionOwner>>,
    pub(super) errors: Vec<super::error_log::LoggedError>,
    /// `None` unless the lines are kept.
    pub(super) log_lines: Option<Vec<super::process_log::LogLine>>,
    /// Whether interception, counting or tracing is on. Cached because every send checks it.
    pub(super) watches_messages: bool,
    pub(super) back_off: super::back_off::BackOff,
    pub(super) operator_work: super::operator_work::OperatorWork,
    pub(super) limit_hit: Option<&'static str>,
    pub(super) events_max: u64,
}

const PROCESS_KEY: Purpose = Purpose::named("engine/process");

impl Core {
    pub(super) fn new(seed: u64, classes: LinkClasses) -> Core {
        Core {
            now: SimTime::START,
            seed,
            lineage: 0,
            list: EventList::new(),
            event: EventId(0),
            processes: Vec::new(),
            must_park: Vec::new(),
            hosts: Vec::new(),
            has_drift: false,
            racks: Vec::new(),
            sites: Vec::new(),
            domains: OrdMap::new(),
            net: Net::new(classes),
            conns: Vec::new(),
            conns_free: Vec::new(),
            conns_ended: OrdMap::new(),
            conn_numbers: OrdMap::new(),
            holders: OrdMap::new(),
            virtual_conns: Vec::new(),
            names: Dns::default(),
            ipvs: Ipvs::default(),
            pods: Default::default(),
            stalled: Vec::new(),
            neighbours: OrdMap::new(),
            longest_lease: SimDuration::ZERO,
            watchdog_devices: OrdMap::new(),
            slabs: Slabs::default(),
            deferred: DeferredEffects::default(),
            granted: Vec::new(),
            devices: Vec::new(),
            operations: Vec::new(),
            operations_free: Vec::new(),
            replacements: OrdMap::new(),
            flows: Flows::default(),
            periodic_tasks: PeriodicTasks::default(),
            pinging: PingState::default(),
            sparse: Sparse::default(),
            independent: Vec::new(),
            fast_forward_disabled: false,
            meters: None,
            gates: OrdMap::new(),
            causes: Causes::default(),
            digest: Digest(seed),
            history_digest: Digest(seed),
            history: Vec::new(),
            lifecycle_events: Vec::new(),
            hits: Vec::new(),
            tracepoint_hits: None,
            violations: Vec::new(),
            triggers: Triggers::default(),
            interceptions: Interceptions::default(),
            message_counts: None,
            message_trace: None,
            traced_messages_max: super::limits::CAUSES_MAX,
            errors: Vec::new(),
            log_lines: None,
            details: None,
            session_owners: None,
            back_off: Default::default(),
            operator_work: Default::default(),
            watches_messages: false,
            limit_hit: None,
            events_max: super::limits::EVENTS_PER_RUN_MAX,
        }
    }

    pub(super) fn address(&self, name: &str) -> Address {
        Address { seed: self.seed, lineage: self.lineage, entity: entity(name) }
    }

    pub(super) fn process_noise(&self, name: &str) -> CounterRng {
        CounterRng::of(self.address(name), PROCESS_KEY, 0)
    }

    #[inline(never)]
    pub(super) fn schedule(&mut self, at: SimTime, event: Event) -> Handle {
        if at == self.now && !self.granted.is_empty() {
            self.postpone_grants();
        }
        let handle = self.list.schedule(at, self.event, event);
        if EVENTS_PENDING_MAX < self.list.peak() {
            self.hit_limit("EVENTS_PENDING_MAX");
        }
        handle
    }

    /// Fast path of `schedule` that constructs the event directly in its slot.
    #[inline(always)]
    pub(super) fn schedule_in_place(&mut self, at: SimTime, event: impl Fn() -> Event) -> Handle {
        if at == self.now || !self.list.has_free_slot() {
            std::hint::cold_path();
            return self.schedule(at, event());
        }
        self.list.schedule_in_free_slot(at, self.event, event())
    }

    #[inline(never)]
    pub(super) fn arm(&mut self, at: SimTime, tag: Tag, process: ProcessId) -> Handle {
        if self.now < at && self.list.can_schedule_fresh(at) {
            return self.list.schedule_fresh(at, self.event, Event::timer(process, tag));
        }
        self.arm_near(at, tag, process)
    }

    // so that the fast path of `arm` makes no calls and saves no registers
    #[inline(never)]
    fn arm_near(&mut self, at: SimTime, tag: Tag, process: ProcessId) -> Handle {
        self.schedule_in_place(at, || Event::timer(process, tag))
    }

    /// Ends the run after the current event.
    #[cold]
    pub(super) fn hit_limit(&mut self, name: &'static str) {
        self.limit_hit.get_or_insert(name);
    }

    /// Runs `act` with `cause` as the current event. Kernel activity has no event id of its own,
    /// and its effects must not be attributed to whichever event ran last.
    #[inline(always)]
    pub(super) fn with_cause<T>(&mut self, cause: EventId, act: impl FnOnce(&mut Core) -> T) -> T {
        let last = std::mem::replace(&mut self.event, cause);
        let result = act(self);
        self.event = last;
        result
    }

    /// Starts a new event and checks the event limit.
    #[inline]
    pub(super) fn begin_event(&mut self) {
        self.event.0 = self.event.0.wrapping_add(1); // the limit is hit before it wraps
        if self.events_max < self.event.0 {
            self.hit_limit("EVENTS_PER_RUN_MAX");
        }
    }

    /// Records the cause of the current event, if recording is on.
    #[inline(always)]
    pub(super) fn record_cause(
        &mut self,
        process: ProcessId,
        provenance: &Provenance,
        event_kind: EventKind,
    ) {
        if self.causes.recording() {
            let Provenance { cause, gate, .. } = *provenance;
            self.causes.record(Cause { at: self.now, process, what: event_kind, cause, gate });
        }
    }

    #[inline(never)] // builds the cause in place, outside the event loop
    pub(super) fn record_input_cause(
        &mut self,
        process: ProcessId,
        provenance: Provenance,
        input: Input,
    ) {
        self.record_cause(process, &provenance, self.event_kind(input, &provenance));
    }

    #[inline(always)]
    pub(super) fn event_kind(&self, input: Input, provenance: &Provenance) -> EventKind {
        match input {
            Input::Started => EventKind::Started,
            Input::Timer(tag) => EventKind::Timer(tag),
            Input::Disk(tag, _) => EventKind::Disk(tag),
            Input::Granted(tag) => EventKind::Granted {
                resource: ResourceId(provenance.resource.into()),
                tag,
                waited: SimDuration::from_micros(provenance.detail.into()),
            },
            Input::Connection(conn, ConnEvent::Message(slot)) => EventKind::Message {
                interface: self.slabs.resolve(slot).interface,
                kind: self.slabs.kind(slot),
                from: ProcessId(provenance.detail),
                place: self.slabs.resolve(slot).index,
                conn: conn.end >> 1,
                turn: self.slabs.rpc_role(slot),
            },
            Input::Connection(_, ConnEvent::Connected) => {
                EventKind::Connected(ProcessId(provenance.detail))
            }
            Input::Connection(_, event) => EventKind::Connection(event.name()),
            Input::Flow(..) => EventKind::Flow,
            Input::Admin(_) => EventKind::Admin,
        }
    }

    #[inline(always)]
    pub(super) fn update_digest(&mut self, process: ProcessId, kind: u64, arg: u64) {
        let header = u64::from(process.0) << 32 | kind;
        self.digest = self.digest.with_words([self.now.as_nanos(), header, arg]);
    }

    #[inline(always)]
    pub(super) fn record(&mut self, by: ProcessId, record: EncodedEvent) {
        let [a, b, c, d, e] = record.fields;
        let header = u64::from(by.0) << 16 | u64::from(record.kind);
        self.history_digest =
            self.history_digest.with_words([self.now.as_nanos(), header, a, b, c, d, e]);
        // avoids a whole-struct copy
        let record = EncodedEvent { kind: record.kind, fields: [a, b, c, d, e] };
        self.history.push(Stamped { at: self.now, by, event: self.event, note: record });
        if matches!(record.kind, ROLE_CLAIMED | ROLE_LOST) {
            self.end_steady_period();
        }
    }

    /// Whether something may run before an immediate follow-up to the current event: another due
    /// event, or a fault that an observer injects in response to new output.
    pub(super) fn is_interrupted(&mut self) -> bool {
        self.list.has_due(self.now)
            || self.history.last().is_some_and(|entry| entry.event == self.event)
            || self.lifecycle_events.last().is_some_and(|turn| turn.at == self.now)
            || self.hits.last().is_some_and(|hit| hit.at == self.now)
    }

    pub(super) fn record_lifecycle(&mut self, process: ProcessId, life: Lifecycle) {
        self.lifecycle_events.push(LifecycleEvent { at: self.now, process, life });
        self.end_steady_period();
    }

    pub(super) fn is_running(&self, process: ProcessId) -> bool {
        let state = &self.processes[process.index()];
        state.alive && !state.stopped && state.pause.is_none() && self.kernel_runs(state.host)
    }

    pub(super) fn kernel_runs(&self, host: HostId) -> bool {
        let net = &self.net.hosts[host.index()];
        net.up && !net.frozen
    }

    /// Whether the process's inputs must be parked. Cached because every input checks it.
    #[inline]
    pub(super) fn should_park(&self, process: ProcessId) -> bool {
        self.must_park[process.index()]
    }

    /// Recomputes `must_park`. Call after a stop, freeze, exit or change to the parked queue.
    pub(super) fn refresh_must_park(&mut self, process: ProcessId) {
        let state = &self.processes[process.index()];
        let frozen = self.net.hosts[state.host.index()].frozen;
        self.must_park[process.index()] = mutation!("engine/ignore-sigstop", state.stopped, false)
            || frozen
            || state.pause.is_some()
            || !state.parked.is_empty();
    }

    pub(super) fn park(&mut self, process: ProcessId, parked: Parked) {
        if self.processes[process.index()].pause == Some(parked.handle) {
            return self.end_pause(process, parked);
        }
        let queue = &mut self.processes[process.index()].parked;
        if PARKED_MAX <= queue.len() {
            self.hit_limit("PARKED_MAX");
            return;
        }
        queue.push_back(parked);
        self.refresh_must_park(process);
    }

    /// Queues an input from the local kernel without delay, after any parked inputs.
    pub(super) fn notify(&mut self, process: ProcessId, input: Input) {
        let provenance = Provenance { cause: self.event, ..Provenance::default() };
        let delivery = Delivery::Input(input);
        self.park(process, Parked { delivery, handle: Handle::NONE, provenance });
        if self.processes[process.index()].parked.len() == 1 {
            self.unpark(process);
        }
    }

    pub(super) fn notify_flow(&mut self, owner: ProcessId, id: FlowId, progress: FlowProgress) {
        self.notify(owner, Input::Flow(id, progress));
    }

    /// Resumes delivery of parked inputs, one per event.
    pub(super) fn unpark(&mut self, process: ProcessId) {
        if !self.processes[process.index()].parked.is_empty() && self.is_running(process) {
            self.schedule(self.now, Event::Unpark { process });
        }
    }

    pub(super) fn resource_name(&self, process: ProcessId, resource: ResourceId) -> &'static str {
        let resources = &self.processes[process.index()].resources;
        resources.get(resource.index()).map_or("resource", |state| state.name)
    }

    #[inline]
    pub(super) fn release(&mut self, process: ProcessId, resource: ResourceId, shared: bool) {
        let Some(state) = self.processes[process.index()].resources.get_mut(resource.index())
        else {
            return;
        };
        state.release(shared);
        if state.waiting() != 0 {
            self.grant_to_waiters(process, resource);
        }
    }

    /// Grants a resource to the eligible waiters at the head of its queue.
    #[inline(never)]
    pub(super) fn grant_to_waiters(&mut self, process: ProcessId, resource: ResourceId) {
        while let Some(grant) =
            self.processes[process.index()].resources[resource.index()].grant_next()
        {
            self.deliver_grant(process, resource, grant);
        }
    }

    /// Turns pending inline grants into events, so that they precede events scheduled later for the
    /// same instant.
    #[cold]
    pub(super) fn postpone_grants(&mut self) {
        for (process, resource, tag) in std::mem::take(&mut self.granted) {
            self.schedule(self.now, Event::granted(process, resource, tag, 0));
        }
    }

    pub(super) fn deliver_grant(&mut self, process: ProcessId, resource: ResourceId, grant: Grant) {
        let waited_us = self.now.since(grant.since).as_nanos() / 1_000;
        let event = Event::granted(process, resource, grant.tag, waited_us);
        self.schedule(self.now, event);
    }

    /// Brings a host up and restarts the processes that were running.
    pub(super) fn boot(&mut self, host: HostId) {
        self.neighbours.retain(|(owner, _), _| *owner != host);
        self.net.set_host_flag(host, |net| &mut net.up, true);
        for process in std::mem::take(&mut self.hosts[host.index()].was_running) {
            self.schedule(self.now, Event::Start { process });
        }
        self.path_changed();
        self.flows_path_changed();
    }

    /// Cancels a host's pending boots and process starts, and returns the affected processes.
    pub(super) fn take_starts(&mut self, host: HostId) -> Vec<ProcessId> {
        let mut starts = Vec::new();
        let processes = &self.processes;
        let elsewhere = |event: &Event| {
            if let Event::Start { process } = event {
                processes[process.index()].host != host
            } else {
                *event != Event::Boot { host }
            }
        };
        self.list.retain(elsewhere, |event| {
            if let Event::Start { process } = event {
                starts.push(process);
            }
        });
        starts.sort_unstable();
        starts
    }

    pub(super) fn name_of(&self, process: ProcessId) -> &str {
        &self.processes[process.index()].name
    }

    pub(super) fn discard(&mut self, slot: Slot) {
        self.slabs.discard(slot);
    }
}
