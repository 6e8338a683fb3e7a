//! Session: one run, from open to finish; the only way to run anything.
//!
//! Here: the clock that advances world and plan together, and the watchers of its history.
//! Never here: files, output, a loop over seeds.
//! Modelled on: madsim's runtime; DESIGN 2, `runner::Session`.

use std::sync::Arc;

use super::assemble::{Assembled, assemble};
use super::behaviour::Behaviour;
use super::claims::Claims;
use super::injuries::Injuries;
use super::lineage::Lineage;
use super::moments::Moments;
use super::record::Weight;
use super::story::Story;
use crate::collections::OrdMap;
use crate::engine::core::{Life, Turn};
use crate::engine::id::{EventId, HostId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::World;
use crate::faults::Fate;
use crate::history::{Fact, NoteName, Role, ServiceName};
use crate::measure::{Measures, Setup};
use crate::oracle::sometimes::Sometimes;
use crate::oracle::{self, Oracle};
use crate::scenario::Scenario;
use crate::systems::{Names, Population, Registry, inspect};

mod hearing;

/// What a run is watched for, beyond what is always watched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Watch {
    /// Lines for people.
    pub story: bool,
    /// Counts of messages.
    pub census: bool,
    /// The whole history, for `finish_watched` to hand out.
    pub history: bool,
    /// Every event with its cause, every message, who was what when.
    pub trace: bool,
    /// The trace goes on through the audit.
    pub audit: bool,
}

/// One run under way. Cloning it forks it.
#[derive(Clone)]
pub struct Session {
    pub(super) scenario: Arc<Scenario>,
    pub(super) registry: Arc<Registry>,
    pub(super) seed: u64,
    pub(super) lineage: Lineage,
    pub(super) watch: Watch,
    pub(super) world: World,
    pub(super) population: Arc<Population>,
    pub(super) names: Arc<Names>,
    pub(super) measures: Measures,
    pub(super) oracle: Oracle,
    pub(super) sometimes: Sometimes,
    pub(super) claims: Claims,
    pub(super) injuries: Injuries,
    pub(super) story: Story,
    pub(super) turns: Vec<Turn>,
    pub(super) moments: Moments,
    pub(super) history: Vec<Stamped>,
    /// Empty between two looks: room for what the world notes.
    heard: Vec<Stamped>,
    pub(super) audits_open: u32,
    audit_names: Arc<[NoteName]>,
    healed_demanded: bool,
    pub(super) ends_when_violated: bool,
    /// Of runs in a search.
    pub(super) behaviour: Option<Behaviour>,
}

/// What ends an advance before its time.
#[derive(Clone, Copy)]
pub(super) enum Goal {
    /// Nothing.
    Time,
    /// So many have been dispatched.
    Events(u64),
    /// Everything is over.
    End,
    /// Every client has read its writes back.
    Audited,
}

/// An audit that takes longer says nothing about the writes that it did not reach.
const AUDIT_MAX: SimDuration = SimDuration::from_secs(1_800);
/// A search learns nothing more from a design that only limps.
const LIMPING_MAX: SimDuration = SimDuration::from_secs(120);
/// Servers answer an inspection at once; who keeps copies for others tells them first.
const INSPECTION: SimDuration = SimDuration::from_millis(100);

impl Session {
    /// Assembles a world and installs the plan.
    ///
    /// # Errors
    /// What a role's builder refuses.
    pub fn open(
        scenario: Arc<Scenario>,
        registry: Arc<Registry>,
        seed: u64,
        watch: Watch,
    ) -> Result<Session, String> {
        let Assembled { mut world, population, names } = assemble(&scenario, &registry, seed)?;
        if watch.census {
            world.take_census();
        }
        if watch.trace {
            world.trace();
        }
        let count = |names: &[String]| u32::try_from(names.len()).expect("names are few");
        let zero = SimTime::START + scenario.run.warm_up;
        let setup = Setup {
            stability: scenario.run.stability,
            noticeable_min: scenario.run.noticeable,
            measure_from: scenario.run.measure_from.map(|from| zero + from),
            since: zero,
            ..Setup::new(count(&names.services), count(&names.resources))
        };
        let processes: Vec<String> = (0..world.process_count())
            .map(|index| {
                let index = u32::try_from(index).expect("ids are u32");
                world.process_name(ProcessId(index)).to_string()
            })
            .collect();
        let mut groups = vec![0; processes.len()];
        let mut numbers = OrdMap::new();
        for placed in population.all() {
            let next = numbers.len();
            groups[placed.process.index()] = *numbers.entry(&placed.group).or_insert(next);
        }
        let oracle = Oracle::new(oracle::Names {
            processes: processes.into(),
            groups: groups.into(),
            resources: names.resources.clone().into(),
            services: names.services.clone().into(),
        })
        .with_notations(super::words::notations(&names).collect());
        let injuries = Injuries::plan(&scenario, names.clone(), seed);
        let audit_names: Vec<NoteName> =
            registry.roles().filter_map(|role| role.client).map(|spec| spec.audit_ended).collect();
        Ok(Session {
            measures: Measures::new(&setup),
            story: Story::new(watch.story, &registry),
            scenario,
            registry,
            seed,
            lineage: Lineage::default(),
            watch,
            world,
            population: Arc::new(population),
            names: Arc::new(names),
            oracle,
            sometimes: Sometimes::default(),
            claims: Claims::default(),
            injuries,
            turns: Vec::new(),
            moments: Moments::default(),
            history: Vec::new(),
            heard: Vec::new(),
            audits_open: 0,
            audit_names: audit_names.into(),
            healed_demanded: false,
            ends_when_violated: false,
            behaviour: None,
        })
    }

    /// Carries out every exchange, also those that decide nothing while the world is at rest. The
    /// history is the same.
    pub fn never_rest(&mut self) {
        self.world.never_rest();
    }

    /// An entry of a history of this scenario for people: who noted it, and what it says.
    pub fn say(&self, entry: &Stamped) -> Option<(String, String)> {
        let fact = Fact::read(&entry.note)?;
        Some(self.story.say(entry.by, &fact, (&self.world, &self.names)))
    }

    /// The present.
    pub const fn now(&self) -> SimTime {
        self.world.now()
    }

    /// Events so far.
    pub const fn events(&self) -> u64 {
        self.world.events()
    }

    /// The digest of kernel events so far.
    pub const fn digest(&self) -> u64 {
        self.world.digest().0
    }

    /// The digest of the history so far.
    pub const fn history_digest(&self) -> u64 {
        self.world.history_digest().0
    }

    /// The world, for those who look and do not touch.
    pub const fn world(&self) -> &World {
        &self.world
    }

    /// When the scenario's clock runs out.
    pub fn horizon(&self) -> SimTime {
        let run = &self.scenario.run;
        SimTime::START + run.warm_up + run.horizon
    }

    /// Advances to `until`; faults strike and heal at their moments.
    pub fn advance(&mut self, until: SimTime) {
        self.advance_to(until, Goal::Time);
    }

    /// Advances event by event until so many have been dispatched.
    pub fn advance_to_event(&mut self, events: u64) {
        let horizon = self.horizon() + AUDIT_MAX;
        self.advance_to(horizon, Goal::Events(events));
    }

    /// Advances until everything is over: faults healed, services stable, or the horizon.
    pub fn advance_to_end(&mut self) {
        let horizon = self.horizon();
        self.advance_to(horizon, Goal::End);
    }

    fn is_over(&self) -> bool {
        if self.ends_when_violated && self.oracle.violated() {
            return true;
        }
        if !self.injuries.all_over() {
            return false;
        }
        let run = &self.scenario.run;
        let calm_first = SimTime::START + run.warm_up + run.stability; // if nothing goes wrong
        let now = self.world.now();
        let good_enough = || self.ends_when_violated && self.measures.limps(now, LIMPING_MAX);
        let is_well = || self.measures.settled(now) && self.unasked().next().is_none();
        let settled = calm_first <= now && (is_well() || good_enough());
        settled && !self.injuries.unfolds() && !self.oracle.waits(now)
    }

    /// Services of the workload that nobody has asked for since the warm-up: calm says nothing.
    pub(super) fn unasked(&self) -> impl Iterator<Item = &String> {
        let is_loaded =
            |name: &String| self.scenario.loads.iter().any(|load| load.service == *name);
        let services = (0..).map(ServiceName).zip(&self.names.services);
        services
            .filter(move |(at, name)| self.measures.first_asked(*at).is_none() && is_loaded(name))
            .map(|(_, name)| name)
    }

    #[inline]
    fn has_reached(&self, goal: Goal) -> bool {
        match goal {
            Goal::Time => false,
            Goal::Events(events) => events <= self.world.events(),
            Goal::End => self.is_over(),
            Goal::Audited => self.audits_open == 0,
        }
    }

    /// Whether no note until `stop` can end the advance or set a fault off, so that they may be
    /// heard together.
    fn may_hear_late(&self, goal: Goal, stop: SimTime) -> bool {
        let goes_on = match goal {
            Goal::Time => true,
            Goal::End => !(self.injuries.all_over() && self.measures.may_settle_by(stop)),
            Goal::Events(_) | Goal::Audited => false,
        };
        // A search ends with a violation, and follows marks and notes in one order.
        let is_searched = self.ends_when_violated || self.behaviour.is_some();
        goes_on && !is_searched && !self.injuries.listens()
    }

    /// The one loop. The goal is looked for at whole seconds and after each event that may reach
    /// it, so that where a run ends does not depend on where it was forked.
    pub(super) fn advance_to(&mut self, until: SimTime, goal: Goal) {
        loop {
            if self.world.limit_hit().is_some() || self.has_reached(goal) {
                return;
            }
            // A trace keeps them, so that its events have the same numbers however far it goes.
            if self.world.keeps_causes() && !self.watch.trace && self.is_over() {
                self.world.end_causes(); // nothing that lies ahead belongs to an outage's path
            }
            let second = self.world.now().as_nanos() / 1_000_000_000 + 1;
            let look_at = SimTime::START + SimDuration::from_secs(second);
            let planned = self.injuries.next_due().unwrap_or(SimTime::NEVER);
            let stop = until.min(look_at).min(planned);
            let asks_each_event = matches!(goal, Goal::Events(_));
            let hears_late = self.may_hear_late(goal, stop) && !self.world.has_news();
            let step = match (asks_each_event, hears_late) {
                (true, _) => World::step_by,
                (false, true) => World::step_past_notes,
                (false, false) => World::step_to_news,
            };
            while step(&mut self.world, stop) {
                if self.world.has_news() || asks_each_event {
                    self.absorb();
                    if self.has_reached(goal) {
                        return;
                    }
                    if self.injuries.next_due().is_some_and(|due| due < stop) {
                        break; // a trigger planned something sooner
                    }
                }
                if self.world.limit_hit().is_some() {
                    return;
                }
            }
            if hears_late {
                self.hear();
            }
            let stop = stop.min(self.injuries.next_due().unwrap_or(SimTime::NEVER));
            if self.world.next_due().is_none_or(|due| stop < due) {
                self.world.advance(stop.max(self.world.now()));
            }
            while self.injuries.next_due().is_some_and(|due| due <= self.world.now()) {
                self.act();
                self.absorb();
            }
            if until <= self.world.now() {
                return;
            }
        }
    }

    /// Carries out what the plan has due.
    fn act(&mut self) {
        let Session { injuries, world, population, registry, claims, .. } = self;
        let struck = injuries.act(world, &(&**population, &**registry, &*claims));
        // What an operator did before that brought the design up.
        let zero = SimTime::START + self.scenario.run.warm_up;
        for (at, line) in struck.lines {
            let weight = if zero <= at { Weight::Fault } else { Weight::Step };
            self.story.fault(at, EventId(self.world.events()), line, weight);
        }
        for at in struck.struck {
            self.measures.fault_struck(at);
            if zero <= at {
                // Nobody has heard of the fault yet: who was active still claims to be.
                let active = self.holders(Role::Active).into_iter().map(str::to_string).collect();
                self.moments.struck(active);
            }
        }
        if let Some(behaviour) = &mut self.behaviour {
            for (at, kind, whom) in &struck.whom {
                behaviour.struck(*at, *kind, whom);
            }
        }
        for at in struck.healed {
            self.measures.fault_healed(at);
        }
        for process in struck.stopped_for_good {
            self.has_died(process, false); // what it holds itself for matters to nobody any more
        }
        if self.injuries.all_over() && !self.healed_demanded && self.injuries.all_heal() {
            self.healed_demanded = true;
            self.world.note(ProcessId::NOBODY, Fact::Healed);
        }
    }

    /// Takes the world's news to all who watch.
    fn absorb(&mut self) {
        let is_rare = self.world.has_more_than_notes();
        let mut heard = is_rare && self.absorb_turns();
        if let Some(behaviour) = &mut self.behaviour {
            self.world
                .drain_passed()
                .for_each(|one| behaviour.passed(one.at, one.process, one.mark));
        }
        heard |= self.hear();
        if heard {
            let Session { injuries, world, population, registry, claims, .. } = self;
            injuries.aim(world, &(&**population, &**registry, &*claims));
        }
        if is_rare {
            self.absorb_breaks_and_hits();
        }
    }

    /// Whether anything was noted before them.
    #[cold]
    fn absorb_turns(&mut self) -> bool {
        let turns = self.world.take_turns();
        // A process that dies in the middle of a step has said something before.
        let heard = !turns.is_empty() && self.hear();
        turns.into_iter().for_each(|turn| self.on_turn(turn));
        heard
    }

    #[cold]
    fn absorb_breaks_and_hits(&mut self) {
        for broken in self.world.take_broken() {
            let event = EventId(self.world.events());
            self.oracle.broken(broken.name, (broken.at, event, broken.process));
        }
        for hit in self.world.take_hits() {
            let Session { injuries, world, population, registry, claims, .. } = self;
            injuries.on_hit(hit, world, &(&**population, &**registry, &*claims));
        }
    }

    fn on_turn(&mut self, turn: Turn) {
        let Turn { at, process, life } = turn;
        self.turns.push(turn);
        self.story.turn(at, EventId(self.world.events()), self.world.process_name(process), life);
        match life {
            Life::Started => {
                let intact = self.volume_is_intact(process);
                self.world.note(process, Fact::Started { intact });
            }
            Life::Exited(_) => self.has_died(process, true),
            Life::Killed => self.has_died(process, false),
            Life::Stopped => self.measures.process_stopped(process, at),
            Life::Resumed => self.measures.process_resumed(process, at),
        }
    }

    fn has_died(&mut self, process: ProcessId, by_itself: bool) {
        if self.world.is_on_errand(process) && !self.world.is_alive(process) {
            let at = (self.world.now(), EventId(self.world.events()));
            self.story.errand_lost(at, self.world.process_name(process));
        }
        self.world.note(process, Fact::Died { by_itself });
        self.measures.process_ended(process, self.world.now());
        // The dead hold nothing; nobody else can say so.
        for claim in self.claims.of(process) {
            let (resource, role, term) = (claim.resource, claim.role, claim.term);
            self.world.note(process, Fact::RoleLost { resource, role, term });
        }
    }

    /// Whether no fault so far has taken anything from the process's volume that was durable.
    fn volume_is_intact(&self, process: ProcessId) -> bool {
        let fates = self.injuries.fates().into_iter().zip(self.injuries.faults());
        let mut spoilt = fates.filter(|(_, fault)| fault.kind.spoils_a_disk());
        !spoilt.any(|(injury, _)| match &injury.fate {
            Fate::Struck { processes, hosts, .. } => {
                let there = |host: &HostId| self.world.processes_on(*host).contains(&process);
                processes.contains(&process) || hosts.iter().any(there)
            }
            Fate::NeverStruck(_) => false,
        })
    }

    /// Goes on under another lineage, with new draws.
    #[must_use]
    pub fn fork(&self, branch: u64) -> Session {
        let mut fork = self.clone();
        fork.world = self.world.fork(branch);
        fork.lineage.push(self.world.events(), branch);
        fork
    }

    /// Repeats a lineage from the start. It counts the events of runs that may rest, and a traced
    /// one does not: a trace begins with the last fork.
    ///
    /// # Errors
    /// What a role's builder refuses; a fork beyond the horizon.
    pub fn open_lineage(
        scenario: Arc<Scenario>,
        registry: Arc<Registry>,
        seed: u64,
        how: (Watch, &Lineage),
    ) -> Result<Session, String> {
        let (watch, lineage) = how;
        let untraced = Watch { trace: false, history: watch.history || watch.trace, ..watch };
        let mut session = Session::open(scenario, registry, seed, untraced)?;
        for (events, branch) in lineage.forks() {
            session.advance_to_event(*events);
            if session.horizon() < session.now() {
                return Err(format!(
                    "cannot fork at event {events}: the run ends before that event"
                ));
            }
            session = session.fork(*branch);
        }
        session.watch = watch;
        if watch.trace {
            session.world.trace();
        }
        Ok(session)
    }

    /// Asks every client to stop, and then to read back what was acknowledged; waits for them.
    pub(super) fn audit(&mut self) {
        self.measures.load_stopped(self.now());
        self.for_clients(|spec| spec.stop_load);
        self.advance(self.now() + SimDuration::from_secs(1));
        self.measures.audit_began(self.now());
        self.audits_open = self.for_clients(|spec| spec.audit);
        let deadline = self.now() + AUDIT_MAX;
        self.advance_to(deadline, Goal::Audited);
    }

    /// Asks every server what it holds.
    pub(super) fn inspect(&mut self) {
        for placed in Arc::clone(&self.population).all() {
            if self.registry.is_inspected(&placed.built_by) {
                inspect(&mut self.world, placed.process); // the dead hold nothing
            }
        }
        self.advance(self.now() + INSPECTION);
    }

    fn for_clients(
        &mut self,
        command: impl Fn(&crate::systems::ClientSpec) -> fn(&mut World, ProcessId) -> bool,
    ) -> u32 {
        let mut heard = 0;
        for index in 0..self.population.all().len() {
            let (role, process) = {
                let placed = &self.population.all()[index];
                (self.registry.role(&placed.built_by).and_then(|role| role.client), placed.process)
            };
            if let Some(spec) = role {
                heard += u32::from(command(&spec)(&mut self.world, process));
            }
        }
        heard
    }

    /// Who holds a role now, oldest claim first.
    pub fn holders(&self, role: Role) -> Vec<&str> {
        let holders = self.claims.holders(role);
        holders.into_iter().map(|process| self.world.process_name(process)).collect()
    }
}
