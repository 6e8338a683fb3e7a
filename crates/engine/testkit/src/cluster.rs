//! Runs a test's world and keeps what its processes have reported.

use std::collections::BTreeMap;

use hadr_core::engine::core::{Lifecycle, LifecycleEvent};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::network::net::PartitionId;
use hadr_core::engine::{Ctx, SimDuration, SimTime, World};
use hadr_core::history::{HistoryEvent, Role};
use hadr_core::model::{Build, Names, Placed, Population, Registry};

use crate::topology::SEED;
use crate::{Component, Probe};

/// A running cluster. Every method that advances time panics if a model invariant is violated.
pub struct TestCluster {
    pub world: World,
    population: Population,
    sizes: BTreeMap<String, u64>,
    names: Names,
    /// The processes of the system under test.
    tested: Vec<ProcessId>,
    /// The events that those have recorded.
    history: Vec<(SimTime, ProcessId, HistoryEvent)>,
    lifecycle: Vec<LifecycleEvent>,
}

impl TestCluster {
    pub(crate) fn new(
        mut world: World,
        population: Population,
        sizes: BTreeMap<String, u64>,
        registry: &Registry,
    ) -> TestCluster {
        let mut names = Names::default();
        let mut build = Build::new(&population, SEED, &[], &sizes, &mut names);
        for placed in population.all() {
            if let Some(role) = registry.role(&placed.role) {
                let process = (role.build)(&mut build, placed).expect("the topology is valid");
                world.install(placed.process, process);
            }
        }

        let roles = registry.systems()[0].roles.iter().copied().flatten();
        let tested = roles.flat_map(|role| population.of_role(role.name));
        TestCluster {
            tested: tested.map(|placed| placed.process).collect(),
            world,
            population,
            sizes,
            names,
            history: Vec::new(),
            lifecycle: Vec::new(),
        }
    }

    pub fn id(&self, name: &str) -> ProcessId {
        self.population.named(name).expect("the topology has the process").process
    }

    /// Makes a process run a component instead of its role. Call it before time advances.
    pub fn probe<C: Component>(
        &mut self,
        name: &str,
        make: impl FnOnce(&mut Build<'_>, &Placed) -> C,
    ) -> Probe<C> {
        let placed = self.population.named(name).expect("the topology has the process");
        let mut build = Build::new(&self.population, SEED, &[], &self.sizes, &mut self.names);
        let probe = Probe::new(placed.process, make(&mut build, placed));

        self.world.install(probe.id, Box::new(probe.clone()));
        probe
    }

    pub fn run_for(&mut self, duration: SimDuration) {
        self.world.advance(self.world.now() + duration);
        self.collect();
    }

    pub fn run_secs(&mut self, seconds: u64) {
        self.run_for(SimDuration::from_secs(seconds));
    }

    /// Runs `action` as a step of the probe's process, without advancing time.
    pub fn call<C: Component>(
        &mut self,
        probe: &Probe<C>,
        action: impl FnOnce(&mut C, &mut Ctx<'_>) + Send + 'static,
    ) {
        probe.submit(Box::new(action), &mut self.world);
        self.run_for(SimDuration::ZERO);
        assert!(probe.is_idle(), "the probe's process is paused");
    }

    /// Runs until `result` returns something, or for at most `seconds`.
    pub fn wait_for<C: Component, T>(
        &mut self,
        probe: &Probe<C>,
        seconds: u64,
        mut result: impl FnMut(&mut C) -> Option<T>,
    ) -> Option<T> {
        let deadline = self.world.now() + SimDuration::from_secs(seconds);
        loop {
            let found = probe.with(&mut result);
            if found.is_some() || !self.world.step_by(deadline) {
                self.collect();
                return found;
            }
        }
    }

    /// Drops all packets between a process's host and the hosts of `others`, until the result is
    /// passed to [`World::heal`].
    pub fn partition(&mut self, process: ProcessId, others: &[ProcessId]) -> PartitionId {
        let others = others.iter().filter(|other| **other != process);
        let hosts = Vec::from_iter(others.map(|other| self.world.host_of(*other)));
        self.world.partition(&[self.world.host_of(process)], &hosts, true)
    }

    /// Kills a process and starts it again a second later.
    pub fn restart(&mut self, process: ProcessId) {
        assert!(self.world.kill(process), "the process is not running");
        self.run_secs(1);
        self.world.start(process);
    }

    /// Every claim of a role in the system under test, oldest first.
    pub fn claims(&self, role: Role) -> Vec<(SimTime, ProcessId)> {
        let claims = self.history.iter().filter(|(_, _, event)| {
            matches!(event, HistoryEvent::RoleClaimed { role: claimed, .. } if *claimed == role)
        });
        claims.map(|(at, process, _)| (*at, *process)).collect()
    }

    /// The running processes of the system under test that claim a role for any resource.
    pub fn holders(&self, role: Role) -> Vec<ProcessId> {
        let mut held = BTreeMap::new();
        for &(at, process, event) in &self.history {
            if !self.world.is_alive(process) || at < self.world.started_at(process) {
                continue;
            }
            if let HistoryEvent::RoleClaimed { resource, role, .. } = event {
                held.insert((process, resource, role), true);
            } else if let HistoryEvent::RoleLost { resource, role, .. } = event {
                held.insert((process, resource, role), false);
            }
        }

        held.retain(|(_, _, claimed), is_held| *is_held && *claimed == role);
        let mut holders = Vec::from_iter(held.into_keys().map(|(process, ..)| process));
        holders.dedup();
        holders
    }

    /// The only holder of a role. Panics if it has none or several.
    #[track_caller]
    pub fn holder(&self, role: Role) -> ProcessId {
        let holders = self.holders(role);
        assert_eq!(holders.len(), 1, "{role:?} is held by {holders:?}");
        holders[0]
    }

    /// When and why a process first exited.
    pub fn exit_of(&self, process: ProcessId) -> Option<(SimTime, &'static str)> {
        self.lifecycle.iter().filter(|event| event.process == process).find_map(|event| {
            let Lifecycle::Exited(reason) = event.life else { return None };
            Some((event.at, reason))
        })
    }

    fn collect(&mut self) {
        let events = self.world.drain_history().filter(|event| self.tested.contains(&event.by));
        self.history.extend(events.filter_map(|event| {
            HistoryEvent::read(&event.note).map(|decoded| (event.at, event.by, decoded))
        }));
        self.lifecycle.extend(self.world.take_lifecycle_events());

        assert_eq!(self.world.take_violations(), []);
        assert_eq!(self.world.limit_hit(), None);
    }
}
