//! Core: the state of a run apart from the processes themselves.
//!
//! Here: the tables, the present, and what every room of the engine shares.
//! Never here: stepping a process (that is `world`), connections, disks, flows (rooms of their
//! own).
//! Modelled on: -

use std::collections::VecDeque;

use super::cause::{Cause, Causes, What};
use super::census::Census;
use super::clock::Clock;
use super::dice::{Address, Noise, Purpose, entity};
use super::digest::Digest;
use super::disk::{Device, Operation};
use super::event::Event;
use super::event_list::{EventList, Handle};
use super::flow::{FlowProgress, Flows};
use super::held::Held;
use super::host::Cores;
use super::id::{EventId, FlowId, HostId, ProcessId, ResourceId, SiteId};
use super::intercept::Interceptions;
use super::limits::{EVENTS_PENDING_MAX, PARKED_MAX};
use super::log::Log;
use super::net::{LinkClasses, Net};
use super::note::{Note, Stamped};
use super::process::{Conn, ConnEvent, Gate, Input, Port, Slot, Tag};
use super::resource::{Grant, ResourceState};
use super::rest::{Pinging, Rounds};
use super::slab::Slabs;
use super::tcp::address::{Holder, Through};
use super::tcp::ipvs::Ipvs;
use super::tcp::name::Names;
use super::tcp::{Connection, Neighbour};
use super::time::{SimDuration, SimTime};
use super::trace::Letter;
use super::trigger::{MarkHit, Passed, Triggers};
use super::volume::{AnyFile, Volume};
use crate::collections::OrdMap;
use crate::mutation;

/// What became of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Life {
    /// It started.
    Started,
    /// It ended itself: upstream's own assertion or `terminate`.
    Exited(&'static str),
    /// It was killed, or its host lost power.
    Killed,
    /// It was stopped or frozen.
    Stopped,
    /// It goes on.
    Resumed,
}

/// A turn in a process's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn {
    /// When.
    pub at: SimTime,
    /// Whose.
    pub process: ProcessId,
    /// Which.
    pub life: Life,
}

/// An invariant of a model that did not hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Broken {
    /// When.
    pub at: SimTime,
    /// In which process.
    pub process: ProcessId,
    /// Its name, without `model/`.
    pub name: &'static str,
}

/// What let an input through; enough to tell its cause if anybody keeps causes.
#[derive(Clone, Copy, Default)]
pub(super) struct Bound {
    pub(super) cause: EventId,
    pub(super) gate: EventId,
    /// Of a message its sender, of a grant its wait in microseconds.
    pub(super) detail: u32,
    /// Of a grant: which resource.
    pub(super) resource: u16,
}

/// What waits for a process that does not run.
#[derive(Clone, Copy)]
pub(super) enum Delivery {
    Input(Input),
    /// Effects behind work that was done meanwhile.
    Worked(u32),
}

impl Delivery {
    /// The message in it, if it holds one.
    pub(super) const fn message(self) -> Option<Slot> {
        match self {
            Delivery::Input(
                Input::Connection(_, ConnEvent::Message(slot)) | Input::Admin(slot),
            ) => Some(slot),
            Delivery::Input(_) | Delivery::Worked(_) => None,
        }
    }

    /// The connection that it concerns, with what happened to it.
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
    pub(super) bound: Bound,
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
    pub(super) noise: Noise,
    pub(super) alive: bool,
    pub(super) stopped: bool,
    /// Killed, and its kernel frees its memory: `death`.
    pub(super) dying: bool,
    /// From SIGKILL to closed sockets.
    pub(super) teardown: SimDuration,
    /// Someone started it while it died.
    pub(super) start_again: bool,
    /// An operator took it down: no supervisor starts it again.
    pub(super) kept_down: bool,
    /// Dies when it wants to or is killed, and is started again so long after.
    pub(super) restart_after: Option<SimDuration>,
    /// May look at and kill its neighbours on the host (sshd, a supervisor).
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
    /// How often it lost power.
    pub(super) power_losses: u64,
    /// Its users call so many times as often as they usually do.
    pub(super) demand: u32,
}

#[derive(Clone)]
pub(super) struct Core {
    pub(super) now: SimTime,
    pub(super) seed: u64,
    pub(super) lineage: u64,
    pub(super) list: EventList<Event>,
    /// The event whose step runs.
    pub(super) event: EventId,
    pub(super) processes: Vec<ProcessState>,
    /// Per process: its inputs wait.
    pub(super) waits: Vec<bool>,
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
    pub(super) conn_numbers: OrdMap<(ProcessId, ProcessId), u64>,
    /// Who has each virtual address, and the connections made to one.
    pub(super) holders: OrdMap<ProcessId, Holder>,
    pub(super) through: Vec<Through>,
    pub(super) names: Names,
    pub(super) ipvs: Ipvs,
    pub(super) stalled: Vec<u32>,
    /// Whom a host knows to be silent.
    pub(super) neighbours: OrdMap<(HostId, HostId), Neighbour>,
    pub(super) slabs: Slabs,
    pub(super) held: Held,
    /// What was free and is granted when the step ends that asked for it.
    pub(super) granted: Vec<(ProcessId, ResourceId, Tag)>,
    pub(super) devices: Vec<Device>,
    pub(super) operations: Vec<Option<Operation>>,
    pub(super) operations_free: Vec<u32>,
    /// What files will hold, by the operation that replaces them.
    pub(super) replacements: OrdMap<u32, Box<dyn AnyFile>>,
    pub(super) flows: Flows,
    pub(super) rounds: Rounds,
    pub(super) pinging: Pinging,
    /// Per process: its events were found to neither end a rest nor keep one from beginning. Who
    /// may have changed that says `false`.
    pub(super) apart: Vec<bool>,
    /// Everything is carried out.
    pub(super) sleepless: bool,
    pub(super) gates: OrdMap<(ProcessId, Gate), EventId>,
    pub(super) causes: Causes,
    pub(super) digest: Digest,
    pub(super) history_digest: Digest,
    pub(super) notes: Vec<Stamped>,
    pub(super) turns: Vec<Turn>,
    pub(super) hits: Vec<MarkHit>,
    /// Every mark since somebody asked for them.
    pub(super) passed: Option<Vec<Passed>>,
    pub(super) broken: Vec<Broken>,
    pub(super) triggers: Triggers,
    pub(super) interceptions: Interceptions,
    pub(super) census: Option<Census>,
    /// Every message sent, if the run is traced.
    pub(super) letters: Option<Log<Letter>>,
    /// By one of those three: a flag, since every message asks.
    pub(super) watches_messages: bool,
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
            waits: Vec::new(),
            hosts: Vec::new(),
            has_drift: false,
            racks: Vec::new(),
            sites: Vec::new(),
            domains: OrdMap::new(),
            net: Net::new(classes),
            conns: Vec::new(),
            conns_free: Vec::new(),
            conn_numbers: OrdMap::new(),
            holders: OrdMap::new(),
            through: Vec::new(),
            names: Names::default(),
            ipvs: Ipvs::default(),
            stalled: Vec::new(),
            neighbours: OrdMap::new(),
            slabs: Slabs::default(),
            held: Held::default(),
            granted: Vec::new(),
            devices: Vec::new(),
            operations: Vec::new(),
            operations_free: Vec::new(),
            replacements: OrdMap::new(),
            flows: Flows::default(),
            rounds: Rounds::default(),
            pinging: Pinging::default(),
            apart: Vec::new(),
            sleepless: false,
            gates: OrdMap::new(),
            causes: Causes::default(),
            digest: Digest(seed),
            history_digest: Digest(seed),
            notes: Vec::new(),
            turns: Vec::new(),
            hits: Vec::new(),
            passed: None,
            broken: Vec::new(),
            triggers: Triggers::default(),
            interceptions: Interceptions::default(),
            census: None,
            letters: None,
            watches_messages: false,
            limit_hit: None,
            events_max: super::limits::EVENTS_PER_RUN_MAX,
        }
    }

    pub(super) fn address(&self, name: &str) -> Address {
        Address { seed: self.seed, lineage: self.lineage, entity: entity(name) }
    }

    pub(super) fn process_noise(&self, name: &str) -> Noise {
        Noise::of(self.address(name), PROCESS_KEY, 0)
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

    /// The same for what most events are: it is made in its slot, not copied there.
    #[inline(always)]
    pub(super) fn schedule_in_place(&mut self, at: SimTime, event: impl Fn() -> Event) -> Handle {
        if at == self.now || !self.list.has_room() {
            std::hint::cold_path();
            return self.schedule(at, event());
        }
        self.list.fill_room(at, self.event, event())
    }

    #[inline(never)]
    pub(super) fn arm(&mut self, at: SimTime, tag: Tag, process: ProcessId) -> Handle {
        if self.now < at && self.list.has_fresh_room(at) {
            return self.list.fill_fresh_room(at, self.event, Event::timer(process, tag));
        }
        self.arm_near(at, tag, process)
    }

    #[inline(never)] // so that `arm` calls nothing on its usual way, and saves no registers
    fn arm_near(&mut self, at: SimTime, tag: Tag, process: ProcessId) -> Handle {
        self.schedule_in_place(at, || Event::timer(process, tag))
    }

    /// The run ends behind this event.
    #[cold]
    pub(super) fn hit_limit(&mut self, name: &'static str) {
        self.limit_hit.get_or_insert(name);
    }

    /// What the kernel does between two events is none itself: all that it lets through has this
    /// cause, and not whatever happened last.
    #[inline(always)]
    pub(super) fn because_of<T>(&mut self, cause: EventId, act: impl FnOnce(&mut Core) -> T) -> T {
        let last = std::mem::replace(&mut self.event, cause);
        let done = act(self);
        self.event = last;
        done
    }

    /// Begins an event: counts it.
    #[inline]
    pub(super) fn begin(&mut self) {
        self.event.0 = self.event.0.wrapping_add(1); // the limit comes first
        if self.events_max < self.event.0 {
            self.hit_limit("EVENTS_PER_RUN_MAX");
        }
    }

    /// Keeps the cause of the event that began, if anybody wants causes.
    #[inline(always)]
    pub(super) fn bind(&mut self, process: ProcessId, bound: &Bound, what: What) {
        if self.causes.recording() {
            let Bound { cause, gate, .. } = *bound;
            self.causes.record(Cause { at: self.now, process, what, cause, gate });
        }
    }

    /// The same for an input.
    #[inline(never)] // its cause is written where it is kept, and outside the loop
    pub(super) fn bind_input(&mut self, process: ProcessId, bound: Bound, input: Input) {
        self.bind(process, &bound, self.what(input, &bound));
    }

    /// What an input is to a path.
    #[inline(always)]
    pub(super) fn what(&self, input: Input, bound: &Bound) -> What {
        match input {
            Input::Started => What::Started,
            Input::Timer(tag) => What::Timer(tag),
            Input::Disk(tag, _) => What::Disk(tag),
            Input::Granted(tag) => What::Granted {
                resource: ResourceId(bound.resource.into()),
                tag,
                waited: SimDuration::from_micros(bound.detail.into()),
            },
            Input::Connection(conn, ConnEvent::Message(slot)) => What::Message {
                interface: slot.interface,
                kind: self.slabs.kind(slot),
                from: ProcessId(bound.detail),
                place: slot.index,
                conn: conn.end >> 1,
                turn: self.slabs.turn(slot),
            },
            Input::Connection(_, ConnEvent::Connected) => What::Connected(ProcessId(bound.detail)),
            Input::Connection(_, event) => What::Connection(event.word()),
            Input::Flow(..) => What::Flow,
            Input::Admin(_) => What::Admin,
        }
    }

    #[inline(always)]
    pub(super) fn fold(&mut self, process: ProcessId, kind: u64, arg: u64) {
        let who = u64::from(process.0) << 32 | kind;
        self.digest = self.digest.with_words([self.now.as_nanos(), who, arg]);
    }

    #[inline(always)]
    pub(super) fn note(&mut self, by: ProcessId, note: Note) {
        let [a, b, c, d, e] = note.fields;
        let who = u64::from(by.0) << 16 | u64::from(note.kind);
        self.history_digest =
            self.history_digest.with_words([self.now.as_nanos(), who, a, b, c, d, e]);
        let note = Note { kind: note.kind, fields: [a, b, c, d, e] }; // not copied as a whole
        self.notes.push(Stamped { at: self.now, by, event: self.event, note });
    }

    /// Whether something comes before whatever follows from the event under way at once: another
    /// event that is due, or a blow by those who watch, if they were told anything.
    pub(super) fn is_interrupted(&mut self) -> bool {
        self.list.has_due(self.now)
            || self.notes.last().is_some_and(|entry| entry.event == self.event)
            || self.turns.last().is_some_and(|turn| turn.at == self.now)
            || self.hits.last().is_some_and(|hit| hit.at == self.now)
    }

    pub(super) fn turn(&mut self, process: ProcessId, life: Life) {
        self.turns.push(Turn { at: self.now, process, life });
    }

    pub(super) fn is_running(&self, process: ProcessId) -> bool {
        let state = &self.processes[process.index()];
        state.alive && !state.stopped && self.kernel_runs(state.host)
    }

    pub(super) fn kernel_runs(&self, host: HostId) -> bool {
        let net = &self.net.hosts[host.index()];
        net.up && !net.frozen
    }

    /// Whether the process must wait with its inputs: a flag, since every input asks.
    #[inline]
    pub(super) fn parks(&self, process: ProcessId) -> bool {
        self.waits[process.index()]
    }

    /// Sets the flag anew after a stop, a freeze, a change of what is parked, or a death.
    pub(super) fn refresh_waits(&mut self, process: ProcessId) {
        let state = &self.processes[process.index()];
        let frozen = self.net.hosts[state.host.index()].frozen;
        self.waits[process.index()] = mutation!("engine/ignore-sigstop", state.stopped, false)
            || frozen
            || !state.parked.is_empty();
    }

    pub(super) fn park(&mut self, process: ProcessId, parked: Parked) {
        let queue = &mut self.processes[process.index()].parked;
        if PARKED_MAX <= queue.len() {
            self.hit_limit("PARKED_MAX");
            return;
        }
        queue.push_back(parked);
        self.refresh_waits(process);
    }

    /// An input of the local kernel, at once, behind what already waits.
    pub(super) fn tell(&mut self, process: ProcessId, input: Input) {
        let bound = Bound { cause: self.event, ..Bound::default() };
        let delivery = Delivery::Input(input);
        self.park(process, Parked { delivery, handle: Handle::NONE, bound });
        if self.processes[process.index()].parked.len() == 1 {
            self.unpark(process);
        }
    }

    pub(super) fn tell_flow(&mut self, owner: ProcessId, id: FlowId, progress: FlowProgress) {
        self.tell(owner, Input::Flow(id, progress));
    }

    /// What waited goes on, one input an event.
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
            self.let_pass(process, resource);
        }
    }

    /// Grants a resource to those at the head of its queue who may have it now.
    #[inline(never)]
    pub(super) fn let_pass(&mut self, process: ProcessId, resource: ResourceId) {
        while let Some(grant) = self.processes[process.index()].resources[resource.index()].pass() {
            self.deliver_grant(process, resource, grant);
        }
    }

    /// What was to be granted within this event becomes events: whatever is due at once and was
    /// asked for later comes behind them.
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

    /// The host's kernel runs: packets find it, and what had run starts.
    pub(super) fn boot(&mut self, host: HostId) {
        self.net.disturb(host, |net| &mut net.up, true);
        for process in std::mem::take(&mut self.hosts[host.index()].was_running) {
            self.schedule(self.now, Event::Start { process });
        }
        self.path_changed();
        self.flows_path_changed();
    }

    /// Takes the starts and boots that are due on a host out of the list.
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
