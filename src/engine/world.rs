//! World: a run: built once, stepped event by event, cloned to fork.
//!
//! Here: building, and what a run tells those who watch it.
//! Never here: what goes wrong (`control`), the next event (`dispatch`), a loop over runs.
//! Modelled on: -

use super::cause::CriticalPath;
use super::census::CensusRow;
use super::core::{Broken, Core, HostState, ProcessState, Turn};
use super::dice::{Purpose, below, entity, weather_word};
use super::digest::Digest;
use super::disk::{Device, DiskOptions};
use super::event::Event;
use super::host::Cores;
use super::id::{EventId, HostId, InterfaceId, ProcessId, RackId, ResourceId, SiteId};
use super::limits::CAUSES_MAX;
use super::net::{HostNet, LinkClasses, LinkOptions, Sides};
use super::note::{Note, Stamped};
use super::process::{Mark, Process, Tag};
use super::time::{SimDuration, SimTime};
use super::trigger::{MarkHit, Passed};
use super::volume::Volume;
use crate::collections::OrdSet;

pub use super::host::{Contention, HostOptions, Pace};

/// When a host had booted, before the run: what counts from there (a grid of expiry) has a random
/// phase against all else.
const BOOTED: Purpose = Purpose::named("engine/booted");
const BOOTED_NS_MAX: u64 = 3_600_000_000_000;

/// How a process is run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessOptions {
    /// Starts so long after the world does.
    pub start_after: SimDuration,
    /// Is not started by itself.
    pub manual_start: bool,
    /// Is started again so long after it ended; `None`: stays down.
    pub restart_after: Option<SimDuration>,
    /// May look at and kill its neighbours on the host.
    pub agent: bool,
    /// Has a disk of its own instead of the host's first.
    pub disk: Option<DiskOptions>,
}

/// One run. Cloning forks it.
#[derive(Clone)]
pub struct World {
    pub(super) core: Core,
    pub(super) processes: Vec<Option<Box<dyn Process>>>,
    pub(super) blueprints: Vec<Option<Box<dyn Process>>>,
    /// Hashes of their names: no two draw the same.
    entities: OrdSet<u64>,
}

pub(super) fn id(index: usize) -> u32 {
    u32::try_from(index).expect("ids are u32")
}

impl World {
    /// An empty world: the root of every draw and the links by distance.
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
            silent: false,
            misnamed: false,
            moves: 0,
            sides: Sides::default(),
            nic_free_at: SimTime::START,
        });
        let address = self.core.address(&format!("host:{name}"));
        let booted_ns = below(weather_word(address, BOOTED, 0), BOOTED_NS_MAX);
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
            demand: 1,
        });
        host
    }

    fn add_device(&mut self, host: HostId, name: &str, options: DiskOptions) -> u32 {
        let address = self.core.address(&format!("disk:{name}"));
        self.core.devices.push(Device::new(host, options, address));
        id(self.core.devices.len() - 1)
    }

    /// Linux's `tcp_syn_linear_timeouts`, of all hosts: 0 up to 6.4, then 4.
    pub fn repeat_syns_linearly(&mut self, count: u8) {
        self.core.net.syn_linear_timeouts = count;
    }

    /// Gives two sites a link of their own.
    pub fn connect_sites(&mut self, one: SiteId, other: SiteId, options: LinkOptions) {
        self.core.net.connect_sites(one, other, options);
    }

    /// Gives the link from one host to another options of its own.
    pub fn override_link(&mut self, from: HostId, to: HostId, options: LinkOptions) {
        self.core.net.override_link(from, to, options);
    }

    /// Reserves a process's id, so that its peers can be told before it is made.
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
            dying: false,
            teardown: SimDuration::ZERO,
            start_again: false,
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
        self.core.waits.push(false);
        self.core.rounds.add_process();
        self.core.apart.push(false);
        self.core.pinging.add_process(options.agent);
        self.processes.push(None);
        self.blueprints.push(None);
        if !options.manual_start {
            let at = SimTime::START + options.start_after;
            self.core.schedule(at, Event::Start { process });
        }
        process
    }

    /// Puts the process in its place: every start takes a copy of it.
    pub fn install(&mut self, process: ProcessId, blueprint: Box<dyn Process>) {
        self.blueprints[process.index()] = Some(blueprint);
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

    /// Ends the run after so many events, with a finding.
    pub fn limit_events(&mut self, events: u64) {
        self.core.events_max = events;
    }

    /// Counts messages from now on.
    pub fn take_census(&mut self) {
        self.rouse();
        self.core.census = Some(Default::default());
        self.core.refresh_watches_messages();
    }

    /// The counts so far.
    pub fn census(&self) -> Vec<CensusRow> {
        let name = |interface: InterfaceId| self.core.slabs.name(interface);
        self.core.census.as_ref().map(|census| census.rows(name)).unwrap_or_default()
    }

    /// The present.
    pub const fn now(&self) -> SimTime {
        self.core.now
    }

    /// When the next event is due.
    #[inline]
    pub fn next_due(&mut self) -> Option<SimTime> {
        self.core.list.peek()
    }

    /// Events so far.
    pub const fn events(&self) -> u64 {
        self.core.event.0
    }

    /// Over every kernel event; compared only within one version.
    pub const fn digest(&self) -> Digest {
        self.core.digest
    }

    /// Over the neutral history; what is cited.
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

    /// What a timer, lock or disk operation of a process is called.
    pub fn tag_name(&self, process: ProcessId, tag: Tag) -> &'static str {
        let of = |place: &Vec<Option<Box<dyn Process>>>| {
            place[process.index()].as_ref().map(|process| process.tag_name(tag))
        };
        of(&self.processes).or_else(|| of(&self.blueprints)).unwrap_or("timer")
    }

    /// What a process calls one of its resources.
    pub fn resource_name(&self, process: ProcessId, resource: ResourceId) -> &'static str {
        self.core.resource_name(process, resource)
    }

    /// What has been spoken or listened for so far.
    pub fn interfaces(&self) -> impl Iterator<Item = &'static str> {
        self.core.slabs.names()
    }

    /// What an interface is called.
    pub fn interface_name(&self, interface: InterfaceId) -> &'static str {
        self.core.slabs.name(interface)
    }

    /// The notes since the last call.
    pub fn drain_notes(&mut self) -> std::vec::Drain<'_, Stamped> {
        self.core.notes.drain(..)
    }

    /// The same for who has an empty vector to give for them.
    pub fn swap_notes(&mut self, empty: &mut Vec<Stamped>) {
        assert!(empty.is_empty());
        std::mem::swap(&mut self.core.notes, empty);
    }

    /// Whether there are notes, turns, hits or broken invariants that nobody has taken.
    #[inline]
    pub const fn has_news(&self) -> bool {
        !self.core.notes.is_empty() || self.has_more_than_notes()
    }

    /// Whether there are turns, hits or broken invariants.
    #[inline]
    pub const fn has_more_than_notes(&self) -> bool {
        self.core.turns.len() | self.core.hits.len() | self.core.broken.len() != 0
    }

    /// Turns in the lives of processes since the last call.
    pub fn take_turns(&mut self) -> Vec<Turn> {
        std::mem::take(&mut self.core.turns)
    }

    /// Triggers hit since the last call.
    pub fn take_hits(&mut self) -> Vec<MarkHit> {
        std::mem::take(&mut self.core.hits)
    }

    /// Keeps every mark that is passed from now on.
    pub fn watch_marks(&mut self) {
        self.core.passed = Some(Vec::new());
    }

    /// Marks passed since the last call; none unless they are watched.
    pub fn drain_passed(&mut self) -> impl Iterator<Item = Passed> {
        self.core.passed.iter_mut().flat_map(|passed| passed.drain(..))
    }

    /// Invariants found broken since the last call.
    pub fn take_broken(&mut self) -> Vec<Broken> {
        std::mem::take(&mut self.core.broken)
    }

    /// Writes a fact on behalf of a process that can no longer do so.
    pub fn note(&mut self, by: ProcessId, note: impl Into<Note>) {
        self.core.note(by, note.into());
    }

    /// Keeps causes from now on.
    pub fn record_causes(&mut self) {
        self.rouse();
        let next = EventId(self.core.event.0 + 1);
        self.core.causes.start(next, self.core.now, CAUSES_MAX);
    }

    /// Lays a mark at a past event, for critical paths alone: no trigger sees it.
    pub fn lay_milestone(&mut self, event: EventId, mark: Mark) {
        self.core.causes.milestone(event, mark);
    }

    /// Whether causes are kept now.
    pub const fn keeps_causes(&self) -> bool {
        self.core.causes.recording()
    }

    /// Keeps no more causes; paths among those that were kept can still be walked.
    pub const fn end_causes(&mut self) {
        self.core.causes.end();
    }

    /// The path from the onset to an event.
    pub fn critical_path(&self, end: EventId, onset: SimTime) -> CriticalPath {
        self.core.causes.critical_path(end, onset)
    }

    /// Goes on under another lineage: state and history stay, draws are new.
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

    /// The lineage as one word; 0: never forked.
    pub const fn lineage(&self) -> u64 {
        self.core.lineage
    }
}
