//! Search: runs for whoever looks for faults that break something: warm, judged, not measured.
//!
//! Here: a run up to the moment when faults may begin, faults added to it, the verdict.
//! Never here: which faults; a loop over runs.
//! Modelled on: Antithesis' and moonpool's branches; DESIGN 3.5.

use std::sync::Arc;

use super::assemble::check_commands_among;
use super::behaviour::Behaviour;
use super::session::{Session, Watch};
use super::targets::Targets;
use crate::engine::time::{SimDuration, SimTime};
use crate::faults::draw::Typos;
use crate::faults::{Fate, Fault, Group, Injury, Kind};
use crate::oracle::sometimes::Reached;
use crate::oracle::{Gap, Violation};
use crate::scenario::Scenario;
use crate::systems::Registry;

/// A run that goes on for longer goes in circles (a server that finds no room for its epoch joins
/// its leader 300 times a second) and costs as much as fifty others.
const EVENTS_MAX: u64 = 300_000;
/// Large designs have more than that in the 25 minutes that they must be watched for, from their
/// heartbeats alone: some five a second and process. They get twice as many.
const EVENTS_PER_PROCESS_MAX: u64 = 15_000;

/// What a search learns of a run.
#[derive(Clone, Debug)]
pub struct Judged {
    /// Properties that do not hold. The run ended with the first.
    pub violations: Vec<Violation>,
    /// What was not looked at.
    pub gaps: Vec<Gap>,
    /// What became of each fault, in the plan's order.
    pub injuries: Vec<Injury>,
    /// Where it has been, the audit not included.
    pub behaviour: Behaviour,
    /// What it came to, of all that should happen sometimes.
    pub reached: Reached,
    /// Where the run ended, the audit not included.
    pub ended_at: SimTime,
    /// Events dispatched.
    pub events: u64,
    /// It had too many, and was ended.
    pub given_up: bool,
    /// Of the whole run's history, the audit included.
    pub history_digest: u64,
}

impl Judged {
    /// What became of the faults that were added last.
    pub fn fates_of<'a>(
        &'a self,
        added: &'a [Fault],
    ) -> impl Iterator<Item = (&'a Injury, &'a Fault)> {
        self.injuries[self.injuries.len() - added.len()..].iter().zip(added)
    }
}

impl Session {
    /// A run at the zero of its scenario's clock, from which many can go on: clone it, add faults.
    /// Such a run ends with its first violation, and nobody can ask it why anything took so long.
    ///
    /// # Errors
    /// What a role's builder refuses.
    pub fn warm(
        scenario: Arc<Scenario>,
        registry: Arc<Registry>,
        seed: u64,
    ) -> Result<Session, String> {
        let mut session = Session::warm_up(scenario, registry, (seed, Watch::default()))?;
        session.behaviour = Some(Behaviour::new(&session.roles(), &session.registry));
        session.ends_when_violated = true;
        session.sometimes.reached = Reached::default(); // what a start comes to, every run has
        session.injuries.leave_unexplained();
        session.world.watch_marks();
        let events = EVENTS_MAX.max(EVENTS_PER_PROCESS_MAX * session.world.process_count() as u64);
        session.world.limit_events(session.world.events() + events);
        Ok(session)
    }

    /// What is run, without what was added to its plan.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Puts more faults on the plan. The run is the same as if they had always stood there.
    ///
    /// # Panics
    /// If one is due already.
    pub fn add_faults(&mut self, faults: &[Fault]) {
        self.injuries.add(faults);
        let due = self.injuries.next_due();
        assert!(due.is_none_or(|due| self.now() <= due), "a fault was due before it was added");
    }

    /// Whether somebody listens for messages of this kind's interface, or has spoken it.
    pub fn may_say(&self, message: &str) -> bool {
        let interface = message.split_once('.').map_or(message, |(interface, _)| interface);
        self.world.interfaces().any(|known| known == interface)
    }

    /// Whether a group means anybody now: not every design elects a housekeeper.
    pub fn has_somebody_in(&self, group: &Group) -> bool {
        let who = (&*self.population, &*self.registry, &self.claims);
        !Targets::of(&who, self.seed).processes_of(group, &self.world).is_empty()
    }

    /// Whether a warm run, left alone, goes on for so long before it is given up.
    pub fn lasts(mut self, span: SimDuration) -> bool {
        let until = self.now() + span;
        self.advance(until);
        self.world.limit_hit().is_none()
    }

    /// Whether in a warm run, left alone, nobody asks for some service of the workload.
    pub fn goes_unasked(mut self) -> bool {
        while self.unasked().next().is_some() && self.world.limit_hit().is_none() {
            if self.horizon() <= self.now() {
                return true;
            }
            let until = self.now() + SimDuration::from_secs(1);
            self.advance(until);
        }
        false
    }

    /// The roles that a fault has struck in a branch of this run, by process or by host.
    pub fn roles_struck(&self, injury: &Injury) -> Vec<&str> {
        let Fate::Struck { processes, hosts, .. } = &injury.fate else { return Vec::new() };
        let all = self.population.all().iter();
        let struck =
            all.filter(|one| processes.contains(&one.process) || hosts.contains(&one.host));
        struck.map(|one| &*one.role).collect()
    }

    /// The role that a group speaks of, unless it is a place.
    pub fn role_named<'a>(&'a self, group: &'a Group) -> Option<&'a str> {
        if let Group::Selector(name) = group {
            return self.registry.selectors().find(|spec| spec.name == name).map(|spec| spec.of);
        }
        if let Group::Role(role) = group { Some(role) } else { None }
    }

    /// Whether a file of this design may have it: it is no command that the design refuses.
    pub fn takes(&self, kind: &Kind) -> bool {
        check_commands_among([kind], self.scenario(), &self.registry).is_ok()
    }

    /// The same typos key by key, each for those who read its key: to others it is a mere restart.
    pub fn aimed(&self, typos: &[Typos]) -> Vec<Typos> {
        let who = (&*self.population, &*self.registry);
        let reads = |one: &Group, (key, value): &(String, String)| {
            let Group::Process(name) = one else { return false };
            self.population
                .named(name)
                .is_some_and(|one| self.injuries.reads(one, (key, value), who))
        };
        let by_key = typos.iter().flat_map(|Typos { of, lines }| {
            lines.chunk_by(|one, other| one.0 == other.0).map(|lines| Typos {
                of: of.iter().filter(|one| reads(one, &lines[0])).cloned().collect(),
                lines: lines.to_vec(),
            })
        });
        by_key.filter(|typos| !typos.of.is_empty()).collect()
    }

    /// Whether every process and host is there that a fault calls by its name.
    pub fn knows_all_of(&self, fault: &Fault) -> bool {
        fault.groups().into_iter().all(|mut group| {
            while let Group::Beside { whom, .. } = group {
                group = whom;
            }
            !matches!(group, Group::Process(name) if self.world.process_named(name).is_none())
                && !matches!(group, Group::Host(name) if self.world.host_named(name).is_none())
        })
    }

    /// The role of each process, by its id.
    fn roles(&self) -> Vec<String> {
        let all = self.population.all();
        let mut roles = vec![String::new(); self.world.process_count()];
        for placed in all {
            roles[placed.process.index()].clone_from(&placed.role);
        }
        roles
    }

    /// Runs to the end, audits unless something is wrong already, and says what was found.
    pub fn judge(mut self) -> Judged {
        self.injuries.keep_open(false);
        self.advance_to_end();
        let ended_at = self.now();
        let behaviour = self.behaviour.take().expect("a warm run watches it");
        let ended_well = !self.oracle.violated() && self.world.limit_hit().is_none();
        if ended_well {
            if !self.scenario.loads.is_empty() {
                self.audit();
            }
            self.inspect();
        }
        let history_digest = self.history_digest();
        let (violations, mut gaps) = self.oracle.finish(ended_at);
        if let Some(limit) = self.world.limit_hit() {
            gaps.push(Gap::Unseen { what: format!("the run was aborted at a limit: {limit}") });
        }
        let services = self.names.services.iter().zip(self.measures.finish(ended_at).services);
        for (service, measure) in services.filter(|_| ended_well) {
            if let Some(loss) = measure.loss.filter(|loss| loss.unaudited != 0) {
                let (service, unaudited) = (service.clone(), loss.unaudited);
                gaps.push(Gap::AuditIncomplete { service, unaudited });
            }
        }
        Judged {
            violations,
            gaps,
            injuries: self.injuries.fates(),
            behaviour,
            reached: self.sometimes.reached,
            ended_at,
            events: self.world.events(),
            given_up: self.world.limit_hit().is_some(),
            history_digest,
        }
    }
}
