//! Injuries: the plan of a run carried out: faults strike, end, or are said never to have struck.
//!
//! Here: the agenda, and what became of each fault.
//! Never here: what a kind does to the world (`blows`), what sets a fault off (`triggers`).
//! Modelled on: Jepsen's nemesis; DESIGN 3.6.

mod blows;
mod courses;
mod errands;
mod pace;
mod triggers;
mod typos;
mod wires;

use std::sync::Arc;

use self::triggers::{Armed, Edge};
use super::claims::Claims;
use super::targets::{Struck, Targets};
use crate::collections::OrdMap;
use crate::engine::control::DiskImage;
use crate::engine::dice::{Address, Purpose, below, entity, weather_word};
use crate::engine::id::{HostId, ProcessId};
use crate::engine::net::CutId;
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::World;
use crate::faults::{Backup, End, Fate, Fault, Injury, Kind, Trigger, Unstruck, When};
use crate::scenario::Scenario;
use crate::systems::{Names, Population, Registry};

/// A fault that is due and finds nobody looks again this often.
const LOOK_AGAIN: SimDuration = SimDuration::from_millis(10);

/// Of a link that flaps for ever, a run sees so many cuts at least, within its horizon.
const FLAPS_WATCHED: u32 = 3;

/// No plan has so many.
const FAULTS_MAX: u32 = 1 << 20;

const JITTER: Purpose = Purpose::named("faults/jitter");
const WITHIN: Purpose = Purpose::named("faults/within");

/// What is on the agenda.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    /// The window of a trigger opens: it counts from now on.
    Arm(usize),
    /// It closes.
    Disarm(usize),
    /// Due since then.
    Strike(usize, SimTime),
    /// A crash point has struck this process.
    Crashed(usize, ProcessId),
    /// The message that it lay in wait for was sent.
    Caught(usize, ProcessId),
    /// Copies of all volumes are taken, for a later restore.
    TakeCopies(usize),
    Heal(usize),
    /// The n-th turn in the course of a fault that comes and goes.
    Turn(usize, u32),
    /// Whether an operator's tool is still at work.
    LookAtErrands {
        were_open: bool,
    },
    /// What it has done has had time to show.
    EndCalm,
}

#[derive(Clone, Debug)]
struct State {
    fault: Fault,
    armed: Option<Armed>,
    /// Who set it off.
    actor: Option<ProcessId>,
    /// Of one that lies in wait: the engine's number, and for whom.
    ambush: Option<(u32, Struck)>,
    /// The volumes of all processes, if some were copied.
    pictures: Vec<DiskImage>,
    struck: Option<(SimTime, Struck)>,
    /// Of one on the wires: who answered to `from`, and not to `except`, when it struck.
    far: Vec<HostId>,
    cuts: Vec<CutId>,
    /// Whom a restart has taken down, and not started yet.
    taken_down: Option<ProcessId>,
    unstruck: Option<Unstruck>,
    until: Option<SimTime>,
    over: bool,
}

/// The faults of a run.
#[derive(Clone, Debug)]
pub(super) struct Injuries {
    states: Vec<State>,
    agenda: OrdMap<(SimTime, u32), Action>,
    planned: u32,
    seed: u64,
    kit: Arc<typos::Kit>,
    /// Where the scenario's clock is at zero.
    zero: SimTime,
    /// The jitter that was drawn.
    put_off: SimDuration,
    explained: bool,
    /// None: nobody waits for commands to end. A search does not, so neither does its finding.
    calm_after_errands: Option<SimDuration>,
    /// Whether more may be added: then nothing is over yet.
    open: bool,
}

/// With what a name is resolved.
pub(super) type Who<'a> = (&'a Population, &'a Registry, &'a Claims);

/// What happened in one act of the plan.
#[derive(Clone, Debug, Default)]
pub(super) struct Happened {
    pub(super) struck: Vec<SimTime>,
    pub(super) healed: Vec<SimTime>,
    pub(super) lines: Vec<(SimTime, (String, String))>,
    /// Kinds of those that struck, whether they are climates, and every process that was hit.
    pub(super) whom: Vec<(SimTime, (&'static str, bool), Vec<ProcessId>)>,
    /// A design has to do without these from now on, though they live.
    pub(super) stopped_for_good: Vec<ProcessId>,
}

impl Injuries {
    pub(super) fn plan(scenario: &Scenario, names: Names, seed: u64) -> Injuries {
        let (plants, sizes) = (scenario.plants.clone(), scenario.sizes.clone());
        let zero = SimTime::START + scenario.run.warm_up;
        let address = Address { seed, lineage: 0, entity: entity("plan") };
        let word = weather_word(address, JITTER, 0);
        let jitter = scenario.run.jitter.as_nanos();
        let put_off = SimDuration::from_nanos(if jitter == 0 { 0 } else { below(word, jitter) });
        let mut injuries = Injuries {
            states: Vec::new(),
            agenda: OrdMap::new(),
            planned: 0,
            seed,
            kit: Arc::new(typos::Kit { plants, sizes, names }),
            zero,
            put_off,
            explained: true,
            calm_after_errands: scenario.finding.is_none().then_some(scenario.run.stability),
            open: false,
        };
        injuries.add(&scenario.faults);
        injuries
    }

    /// More faults; none may be due already.
    pub(super) fn add(&mut self, faults: &[Fault]) {
        for fault in faults {
            let index = self.states.len();
            self.states.push(State {
                fault: fault.clone(),
                armed: None,
                actor: None,
                ambush: None,
                pictures: Vec::new(),
                struck: None,
                far: Vec::new(),
                cuts: Vec::new(),
                taken_down: None,
                unstruck: None,
                until: None,
                over: false,
            });
            let (zero, window) = (self.zero, fault.when.window);
            let by_the_clock = zero + self.wait(&fault.when) + self.put_off;
            // Entries of the plan come first, in its order, whenever they were added.
            let nth = 2 * u32::try_from(index).expect("plans are short");
            if let Kind::Restore(Backup::Taken(at)) = fault.kind {
                // A copy that is due with its restore is taken first.
                self.agenda.insert((zero + at + self.put_off, nth), Action::TakeCopies(index));
            }
            let mut put = |at, action| self.agenda.insert((at, nth + 1), action);
            if fault.when.trigger == Trigger::Clock {
                // Half way through the warm-up every daemon is up, and nothing is measured yet.
                let due = match fault.brings_up() {
                    true => SimTime::START + zero.since_start().scaled(1, 2),
                    false => by_the_clock,
                };
                put(due, Action::Strike(index, due));
            } else {
                put(zero + window.since, Action::Arm(index));
                if let Some(before) = window.before {
                    put(zero + before, Action::Disarm(index));
                }
            }
        }
    }

    /// When any of these would first have something to do, if they were added.
    pub(super) fn first_due_of(&self, faults: &[Fault]) -> Option<SimTime> {
        let (states, agenda, kit) = (Vec::new(), OrdMap::new(), self.kit.clone());
        let mut alone = Injuries { states, agenda, kit, ..*self };
        alone.add(faults);
        alone.next_due()
    }

    /// From what sets a fault off to the strike.
    fn wait(&self, when: &When) -> SimDuration {
        let address = Address { seed: self.seed, lineage: 0, entity: entity("plan") };
        let within = when.within.as_nanos();
        let drawn = || below(weather_word(address, WITHIN, within), within);
        when.after + SimDuration::from_nanos(if within == 0 { 0 } else { drawn() })
    }

    /// Whether more faults will be added.
    pub(super) const fn keep_open(&mut self, open: bool) {
        self.open = open;
    }

    /// One of very many runs, which nobody explains: no causes are kept, no errands awaited.
    pub(super) const fn leave_unexplained(&mut self) {
        (self.explained, self.calm_after_errands) = (false, None);
    }

    fn explain(&self, world: &mut World) {
        // From the first fault on; what brings a design up is none.
        if self.explained && self.zero <= world.now() {
            world.record_causes();
        }
    }

    /// The plan, with all that was added.
    pub(super) fn faults(&self) -> impl Iterator<Item = &Fault> {
        self.states.iter().map(|state| &state.fault)
    }

    fn put(&mut self, at: SimTime, action: Action) {
        self.agenda.insert((at, FAULTS_MAX + self.planned), action);
        self.planned += 1;
    }

    pub(super) fn next_due(&self) -> Option<SimTime> {
        self.agenda.keys().next().map(|(at, _)| *at)
    }

    /// Whether nothing is left that may strike or heal.
    pub(super) fn all_over(&self) -> bool {
        !self.open && self.states.iter().all(|state| state.over)
    }

    /// Whether one that has no end still has turns to take, or a command is under way: calm
    /// says nothing then.
    pub(super) fn unfolds(&self) -> bool {
        self.agenda.values().any(|action| {
            let Action::Turn(index, nth) = action else {
                return matches!(action, Action::LookAtErrands { .. } | Action::EndCalm);
            };
            let State { fault, until, .. } = &self.states[*index];
            let flaps = matches!(fault.kind, Kind::Flap { .. }) && *nth < 2 * FLAPS_WATCHED;
            until.is_none() && (flaps || matches!(fault.kind, Kind::Swizzle { .. }))
        })
    }

    /// When a fault that strikes `at` ends at the latest.
    fn ends_by(&self, fault: &Fault, at: SimTime) -> Option<SimTime> {
        match &fault.until {
            End::After(span) => Some(at + *span),
            End::On(when) => when.window.before.map(|before| (self.zero + before).max(at)),
            End::Never | End::Tolerated | End::Act => None,
        }
    }

    /// Whether each fault that struck was healed or was an act: nothing stays broken by plan.
    pub(super) fn all_heal(&self) -> bool {
        let heals = |fault: &Fault| fault.until != End::Never || fault.kind == Kind::Supervise;
        self.states.iter().all(|state| heals(&state.fault))
    }

    /// What became of the faults, in the plan's order.
    pub(super) fn fates(&self) -> Vec<Injury> {
        let fate = |state: &State| match (&state.struck, state.unstruck) {
            (Some((at, struck)), _) => Fate::Struck {
                at: *at,
                processes: struck.processes.clone(),
                hosts: struck.hosts.clone(),
                until: state.until,
            },
            (None, None) if state.ambush.is_some() => Fate::NeverStruck(Unstruck::NoMessage),
            (None, why) => Fate::NeverStruck(why.unwrap_or(Unstruck::NoTrigger)),
        };
        let states = self.states.iter().enumerate();
        states.map(|(fault, state)| Injury { fault, fate: fate(state) }).collect()
    }

    /// Carries out everything that is due now.
    pub(super) fn act(&mut self, world: &mut World, who: &Who<'_>) -> Happened {
        let mut happened = Happened::default();
        while self.agenda.first_key_value().is_some_and(|((at, _), _)| *at <= world.now())
            && let Some((_, action)) = self.agenda.pop_first()
        {
            let mut targets = Targets::of(who, self.seed);
            match action {
                Action::Arm(index) => self.arm(index, Edge::Strike, world, &targets),
                Action::Disarm(index) => self.disarm(index, world),
                Action::Strike(index, due) => {
                    targets.actor = self.states[index].actor;
                    self.strike((index, due), world, &targets, &mut happened);
                }
                Action::Crashed(index, process) => {
                    let found = self.states[index].fault.kind.struck_by_crash(process, world);
                    self.has_struck(index, found, (world, &targets), &mut happened);
                }
                Action::Caught(index, sender) => {
                    self.has_caught((index, sender), world, &mut happened)
                }
                Action::TakeCopies(index) => {
                    let all = (0..world.process_count()).map(|index| {
                        let process = ProcessId(u32::try_from(index).expect("ids are u32"));
                        world.image_of_disk(process)
                    });
                    self.states[index].pictures = all.collect();
                }
                Action::LookAtErrands { were_open } => self.look_at_errands(were_open, world),
                Action::EndCalm => {}
                Action::Heal(index) => self.heal(index, (world, &targets), &mut happened),
                Action::Turn(index, nth) => {
                    self.turn((index, nth), world, &targets, &mut happened);
                }
            }
            self.look_whether_others_are_over(world.now());
        }
        happened
    }

    fn strike(
        &mut self,
        what: (usize, SimTime),
        world: &mut World,
        targets: &Targets<'_>,
        happened: &mut Happened,
    ) {
        let (index, due) = what;
        let fault = &self.states[index].fault;
        let found = targets.resolve(fault, world);
        let now = world.now();
        if found.is_empty() {
            if now < due + fault.give_up {
                return self.put(now + LOOK_AGAIN, Action::Strike(index, due));
            }
            return self.never(index, Unstruck::NoTarget);
        }
        self.explain(world);
        match self.apply(index, &found, world, targets) {
            Err(why) => self.never(index, why),
            Ok(()) if self.states[index].ambush.is_some() => {} // it strikes when it catches
            Ok(()) => self.has_struck(index, found, (world, targets), happened),
        }
    }

    fn never(&mut self, index: usize, why: Unstruck) {
        self.states[index].unstruck = Some(why);
        self.states[index].over = true;
    }

    /// It struck these, now: what is told of it.
    fn tell(&mut self, index: usize, found: Struck, world: &mut World, happened: &mut Happened) {
        self.explain(world);
        let now = world.now();
        let state = &mut self.states[index];
        match state.fault.kind == Kind::Supervise {
            true => happened.healed.push(now), // it disturbs, and is no outage's onset
            false => happened.struck.push(now),
        }
        let on_hosts = found.hosts.iter().flat_map(|host| world.processes_on(*host));
        let whom = found.processes.iter().copied().chain(on_hosts).collect();
        if let (Kind::Stop | Kind::Freeze, End::Tolerated) = (&state.fault.kind, &state.fault.until)
        {
            happened.stopped_for_good.extend(&whom);
        }
        happened.whom.push((now, (state.fault.kind.name(), state.fault.is_climate()), whom));
        let phrase = state.fault.kind.phrase(&state.fault.until);
        happened.lines.push((now, (found.phrase(world), phrase)));
        state.struck = Some((now, found));
    }

    /// The same, and when it ends.
    fn has_struck(
        &mut self,
        index: usize,
        found: Struck,
        (world, targets): (&mut World, &Targets<'_>),
        happened: &mut Happened,
    ) {
        self.tell(index, found, world, happened);
        let (now, state) = (world.now(), &mut self.states[index]);
        match (&state.fault.until, &state.fault.kind) {
            (End::After(span), _) => {
                let due = now + *span;
                self.put(due, Action::Heal(index));
            }
            (End::On(_), _) => self.await_end(index, world, targets),
            (End::Never | End::Tolerated, _) => state.over = true,
            (End::Act, Kind::Restart { .. }) => {}
            (End::Act, _) => (state.until, state.over) = (Some(now), true),
        }
    }

    /// Of a fault that something ends, or else the end of that trigger's window.
    fn await_end(&mut self, index: usize, world: &mut World, targets: &Targets<'_>) {
        if let Some(end) = self.ends_by(&self.states[index].fault, world.now()) {
            self.put(end, Action::Heal(index));
        }
        self.arm(index, Edge::Heal, world, targets);
    }

    /// Takes it back, from the same whom it struck.
    fn heal(
        &mut self,
        index: usize,
        (world, targets): (&mut World, &Targets<'_>),
        happened: &mut Happened,
    ) {
        if let Some((number, _)) = self.states[index].ambush {
            world.end_interception(number);
        }
        if self.states[index].over {
            return; // the n-th message was caught
        }
        let Some((_, found)) = self.states[index].struck.clone() else {
            return self.never(index, Unstruck::NoMessage);
        };
        let now = world.now();
        self.states[index].until = Some(now);
        if self.heals_one_by_one(index, world) {
            return;
        }
        self.states[index].over = true;
        let freed = self.freed(index, &found, world);
        self.let_go(index, &freed, world);
        if let Kind::Typo { .. } = self.states[index].fault.kind {
            let mended = self.restart_with(None, &found.processes, (world, targets));
            mended.expect("only a new line can be without effect");
        }
        let kind = &self.states[index].fault.kind;
        happened.healed.push(now + kind.aftermath());
        if !freed.is_empty() {
            happened.lines.push((now, (freed.phrase(world), kind.healed_phrase().to_string())));
        }
    }
}
