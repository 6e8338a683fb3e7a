//! Building, observing and forking a simulated world.

use super::cause::CriticalPath;
use super::core::{Core, HostState, InvariantViolation, LifecycleEvent, ProcessState};
use super::digest::Digest;
use super::encoded_event::{EncodedEvent, Stamped};
use super::host::Cores;
pub use super::host::{Contention, HostOptions, Slowdown};
use super::id::{EventId, HostId, InterfaceId, ProcessId, RackId, ResourceId, SiteId};
use super::limits::CAUSES_MAX;
use super::network::message_counts::MessageCountRow;
use super::network::net::{HostNet, LinkClasses, LinkOptions, Sides};
use super::process::{Process, Tag, Tracepoint};
use super::queue::event::Event;
use super::random::rng::{Purpose, below, entity, environment_word};
use super::storage::disk::{Device, DiskOptions};
use super::storage::volume::Volume;
use super::time::{SimDuration, SimTime};
use super::trigger::{TracepointRecord, TriggerHit};
use crate::collections::OrdSet;

/// Gives each host a random initial uptime, so that anything aligned to its clock, such as expiry
/// buckets, has a random phase.
const BOOTED: Purpose = Purpose::named("engine/booted");
const BOOTED_NS_MAX: u64 = 3_600_000_000_000;

/// How a process is run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessOptions {
    /// The delay from the start of the run to the first start.
    pub start_after: SimDuration,
    /// Disables the automatic first start.
    pub manual_start: bool,
    /// The restart delay after an exit or kill. `None` disables restarts.
    pub restart_after: Option<SimDuration>,
    /// Allows inspecting and killing other processes on the host.
    pub agent: bool,
    /// A dedicated disk, instead of the host's shared one.
    pub disk: Option<DiskOptions>,
}

/// One run. Cloning forks it.
#[derive(Clone)]
pub struct World {
    pub(super) core: Core,
    pub(super) processes: Vec<Option<Box<dyn Process>>>,
    pub(super) blueprints: Vec<Option<Box<dyn Process>>>,
    /// Hashes of process names. They must be unique, because they key the RNGs.
    entities: OrdSet<u64>,
}

pub(super) fn id(index: usize) -> u32 {
    u32::try_from(index).expect("ids are u32")
}

impl World {
    /// Creates an empty world.
    pub fn new(seed: u64, classes: LinkClasses) -> World {
        let (processes, blueprints) = (Vec::new(), Vec::new());
        World { core: Core::new(seed, classes), processes, blueprints, entities: OrdSet::new() }
    }

    /// Adds a data centre that is a region of its own.
    pub fn add_site(&mut self, name: &str) -> SiteId {
        self.add_site_in(name, name)
    }

    /// Adds a data centre to a region (a city).
    pub fn add_site_in(&mut self, name: &str, region: &str) -> SiteId {
        self.core.sites.push((name.to_string(), region.to_string()));
        SiteId(id(self.core.sites.len() - 1))
    }

    /// Adds a rack to a site.
    pub fn add_rack(&mut self, name: &str, site: SiteId) -> RackId {
        self.core.racks.push((name.to_string(), site));
        RackId(id(self.core.racks.len() - 1))
    }

    /// Adds a host to a rack.
    pub fn add_host(&mut self, name: &str, rack: RackId, options: HostOptions) -> HostId {
        let host = HostId(id(self.core.hosts.len()));
        let site = self.core.racks[rack.index()].1;
        self.core.net.hosts.push(HostNet {
            rack,
            site,
            up: true,
            frozen: false,
            isolated: false,
            stale_address: false,
            address_changes: 0,
            sides: Sides::default(),
            nic_free_at: SimTime::START,
        });
        let address = self.core.address(&format!("host:{name}"));
        let booted_ns = below(environment_word(address, BOOTED, 0), BOOTED_NS_MAX);
        let clock = super::clock::Clock::new(booted_ns, options.drift_ppm);
        self.core.has_drift |= options.drift_ppm != 0;
        let cores = Cores::new(&options, address);
        let name = name.to_string();
        let disk = self.add_device(host, &name, options.disk);
        self.core.hosts.push(HostState {
            name,
            clock,
            cores,
            disk,
            was_running: Vec::new(),
            power_losses: 0,
            load_multiplier: 1,
        });
        host
    }

    fn add_device(&mut self, host: HostId, name: &str, options: DiskOptions) -> u32 {
        let address = self.core.address(&format!("disk:{name}"));
        self.core.devices.push(Device::new(host, options, address));
        id(self.core.devices.len() - 1)
    }

    /// Sets `tcp_syn_linear_timeouts` on all hosts. Linux uses 0 up to 6.4 and 4 since.
    pub fn repeat_syns_linearly(&mut self, count: u8) {
        self.core.net.syn_linear_timeouts = count;
    }

    /// Sets the link options between two sites.
    pub fn connect_sites(&mut self, one: SiteId, other: SiteId, options: LinkOptions) {
        self.core.net.connect_sites(one, other, options);
    }

    /// Overrides the link options from one host to another.
    pub fn override_link(&mut self, from: HostId, to: HostId, options: LinkOptions) {
        self.core.net.override_link(from, to, options);
    }

    /// Allocates a process id, so that peers can refer to it before `install`.
    pub fn reserve(&mut self, name: &str, host: HostId, options: ProcessOptions) -> ProcessId {
        let process = ProcessId(id(self.core.processes.len()));
        let device = match options.disk {
            Some(disk) => self.add_device(host, name, disk),
            None => self.core.hosts[host.index()].disk,
        };
        let is_new = self.entities.insert(entity(name));
        assert!(is_new, "two processes share the name or hash of {name}");
        self.core.processes.push(ProcessState {
            name: name.to_string(),
            host,
            noise: self.core.process_noise(name),
            alive: false,
            stopped: false,
            pause: None,
            dying: false,
            teardown: SimDuration::ZERO,
            start_pending: false,
            kept_down: false,
            restart_after: options.restart_after,
            agent: options.agent,
            starts: 0,
            started_at: SimTime::START,
            parked: Default::default(),
            listening: Vec::new(),
            resources: Vec::new(),
            volume: Volume::default(),
            device,
        });
        self.core.must_park.push(false);
        self.core.periodic_tasks.add_process();
        self.core.independent.push(false);
        self.core.pinging.add_process(options.agent);
        self.processes.push(None);
        self.blueprints.push(None);
        if !options.manual_start {
            let at = SimTime::START + options.start_after;
            self.core.schedule(at, Event::Start { process });
        }
        process
    }

    /// Sets a reserved process's initial value, which is cloned at every start.
    pub fn install(&mut self, process: ProcessId, blueprint: Box<dyn Process>) {
        self.core.longest_lease = self.core.longest_lease.max(blueprint.lease());
        for peer in blueprint.setup_peers() {
            self.core.add_neighbour(process, *peer);
        }
        self.blueprints[process.index()] = Some(blueprint);
    }

    /// The longest [`Process::lease`] of any installed process.
    pub const fn longest_lease(&self) -> SimDuration {
        self.core.longest_lease
    }

    /// Reserves and installs.
    pub fn add_process(
        &mut self,
        name: &str,
        host: HostId,
        options: ProcessOptions,
        blueprint: Box<dyn Process>,
    ) -> ProcessId {
        let process = self.reserve(name, host, options);
        self.install(process, blueprint);
        process
    }

    /// Sets the event limit. Exceeding it ends the run and is reported by `limit_hit`.
    pub fn limit_events(&mut self, events: u64) {
        self.core.events_max = events;
    }

    /// Counts messages from now on.
    pub fn count_messages(&mut self) {
        self.catch_up();
        self.core.message_counts = Some(Default::default());
        self.core.refresh_watches_messages();
    }

    pub fn message_counts(&self) -> Vec<MessageCountRow> {
        let name = |interface: InterfaceId| self.core.slabs.name(interface);
        self.core
            .message_counts
            .as_ref()
            .map(|message_counts| message_counts.rows(name))
            .unwrap_or_default()
    }

    /// The current simulated time.
    pub const fn now(&self) -> SimTime {
        self.core.now
    }

    /// When the next event is due.
    #[inline]
    pub fn next_due(&mut self) -> Option<SimTime> {
        self.core.list.peek()
    }

    /// The number of events processed.
    pub const fn events(&self) -> u64 {
        self.core.event.0
    }

    /// The digest of all kernel events. Comparable only within one hadr version.
    pub const fn digest(&self) -> Digest {
        self.core.digest
    }

    /// The digest of the history, which results cite.
    pub const fn history_digest(&self) -> Digest {
        self.core.history_digest
    }

    /// The limit that ended the run, if one did.
    pub const fn limit_hit(&self) -> Option<&'static str> {
        self.core.limit_hit
    }

    /// Whether a process has been started and has neither ended nor been killed (it may be
    /// stopped).
    pub fn is_alive(&self, process: ProcessId) -> bool {
        let state = &self.core.processes[process.index()];
        state.alive && !state.dying
    }

    /// When a process was started last.
    pub fn started_at(&self, process: ProcessId) -> SimTime {
        self.core.processes[process.index()].started_at
    }

    /// The display name of a process's timer, lock or disk operation.
    pub fn tag_name(&self, process: ProcessId, tag: Tag) -> &'static str {
        let of = |table: &Vec<Option<Box<dyn Process>>>| {
            table[process.index()].as_ref().map(|process| process.tag_name(tag))
        };
        of(&self.processes).or_else(|| of(&self.blueprints)).unwrap_or("timer")
    }

    /// The display name of a process's resource.
    pub fn resource_name(&self, process: ProcessId, resource: ResourceId) -> &'static str {
        self.core.resource_name(process, resource)
    }

    /// The names of all interfaces used so far.
    pub fn interfaces(&self) -> impl Iterator<Item = &'static str> {
        self.core.slabs.names()
    }

    pub fn interface_name(&self, interface: InterfaceId) -> &'static str {
        self.core.slabs.name(interface)
    }

    /// Drains the buffered history events.
    pub fn drain_history(&mut self) -> std::vec::Drain<'_, Stamped> {
        self.core.history.drain(..)
    }

    /// Takes the buffered history events by swapping in an empty vector.
    pub fn swap_history(&mut self, empty: &mut Vec<Stamped>) {
        assert!(empty.is_empty());
        std::mem::swap(&mut self.core.history, empty);
    }

    /// Whether any history events, lifecycle events, trigger hits or invariant violations are
    /// buffered.
    #[inline]
    pub const fn has_output(&self) -> bool {
        !self.core.history.is_empty() || self.has_non_history_output()
    }

    /// Whether any lifecycle events, trigger hits or invariant violations are buffered.
    #[inline]
    pub const fn has_non_history_output(&self) -> bool {
        self.core.lifecycle_events.len() | self.core.hits.len() | self.core.violations.len() != 0
    }

    /// Takes the lifecycle events since the last call.
    pub fn take_lifecycle_events(&mut self) -> Vec<LifecycleEvent> {
        std::mem::take(&mut self.core.lifecycle_events)
    }

    /// Triggers hit since the last call.
    pub fn take_hits(&mut self) -> Vec<TriggerHit> {
        std::mem::take(&mut self.core.hits)
    }

    /// Starts recording all tracepoint hits.
    pub fn record_tracepoints(&mut self) {
        self.core.tracepoint_hits = Some(Vec::new());
    }

    /// Drains the tracepoint hits. Empty unless `record_tracepoints` was called.
    pub fn drain_tracepoints(&mut self) -> impl Iterator<Item = TracepointRecord> {
        self.core.tracepoint_hits.iter_mut().flat_map(|passed| passed.drain(..))
    }

    /// Takes the invariant violations since the last call.
    pub fn take_violations(&mut self) -> Vec<InvariantViolation> {
        std::mem::take(&mut self.core.violations)
    }

    /// Records a history event on behalf of a process, for example one that has died.
    pub fn record(&mut self, by: ProcessId, record: impl Into<EncodedEvent>) {
        self.core.record(by, record.into());
    }

    /// Starts recording causes for critical-path analysis.
    pub fn record_causes(&mut self) {
        self.catch_up();
        let next = EventId(self.core.event.0 + 1);
        self.core.causes.start(next, self.core.now, CAUSES_MAX);
    }

    /// Attaches a tracepoint to a past event. It affects critical paths but not triggers.
    pub fn add_milestone(&mut self, event: EventId, tracepoint: Tracepoint) {
        self.core.causes.milestone(event, tracepoint);
    }

    pub const fn is_recording_causes(&self) -> bool {
        self.core.causes.recording()
    }

    /// Stops recording causes. Those already recorded remain available.
    pub const fn stop_recording_causes(&mut self) {
        self.core.causes.end();
    }

    /// The path from the onset to an event.
    pub fn critical_path(&self, end: EventId, onset: SimTime) -> CriticalPath {
        self.core.causes.critical_path(end, onset)
    }

    /// Forks the run: the copy has the same state and history, but different future randomness for
    /// each `branch`.
    #[must_use]
    pub fn fork(&self, branch: u64) -> World {
        let mut fork = self.clone();
        let core = &mut fork.core;
        core.lineage = Digest(core.lineage).with_words([core.event.0, branch]).0;
        for index in 0..core.processes.len() {
            core.processes[index].noise = core.process_noise(&core.processes[index].name);
        }
        for index in 0..core.devices.len() {
            let name = format!("disk:{}", core.hosts[core.devices[index].host.index()].name);
            let address = core.address(&format!("{name}/{index}"));
            core.devices[index].rekey(address);
        }
        for index in 0..core.hosts.len() {
            let address = core.address(&format!("host:{}", core.hosts[index].name));
            core.hosts[index].cores.rekey(address);
        }
        core.rekey_connections();
        fork
    }

    /// A hash of the run's fork history; 0 if never forked.
    pub const fn lineage(&self) -> u64 {
        self.core.lineage
    }
}
