//! Resolves fault targets (selectors, roles, hosts, racks and sites) to the IDs that they currently
//! match.

use std::cmp::Reverse;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::random::rng::{Address, Purpose, below, entity, environment_rng};
use hadr_core::engine::world::World;
use hadr_core::model as systems;
use hadr_core::model::{Population, Registry};
use hadr_faults::{Fault, Group, Pick};

use super::claims::Claims;
use super::injector::TargetContext;

const CHOICE: Purpose = Purpose::named("faults/choice");

/// The processes or hosts affected by a fault.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Victims {
    /// Empty for a host fault.
    pub(super) processes: Vec<ProcessId>,
    /// Empty for a process fault.
    pub(super) hosts: Vec<HostId>,
}

impl Victims {
    pub(super) fn is_empty(&self) -> bool {
        self.processes.is_empty() && self.hosts.is_empty()
    }

    pub(super) fn phrase(&self, world: &World) -> String {
        let processes = self.processes.iter().map(|process| world.process_name(*process));
        let hosts = self.hosts.iter().map(|host| world.host_name(*host));
        processes.chain(hosts).collect::<Vec<_>>().join(" ")
    }
}

/// Resolves target names.
pub(super) struct TargetResolver<'a> {
    pub(super) population: &'a Population,
    pub(super) registry: &'a Registry,
    pub(super) claims: &'a Claims,
    pub(super) seed: u64,
    /// The process that fired the fault's trigger.
    pub(super) actor: Option<ProcessId>,
    /// Chosen for a minority or majority only if there are too few others.
    last_resort: Vec<ProcessId>,
}

impl<'a> TargetResolver<'a> {
    pub(super) const fn of(context: &TargetContext<'a>, seed: u64) -> TargetResolver<'a> {
        let (population, registry, claims) = *context;
        TargetResolver { population, registry, claims, seed, actor: None, last_resort: Vec::new() }
    }

    /// Returns a resolver for the other side of a fault, which avoids choosing the fault's own
    /// targets.
    pub(super) fn opposite(&self, fault: &Fault, world: &World) -> TargetResolver<'a> {
        TargetResolver { last_resort: self.processes(fault, world), ..*self }
    }

    /// Returns the fault's victims if it were injected now.
    pub(super) fn resolve(&self, fault: &Fault, world: &World) -> Victims {
        let group = &fault.target.of;
        if !fault.kind.targets_hosts() {
            return Victims { processes: self.processes(fault, world), hosts: Vec::new() };
        }
        let hosts = if let Group::Selector(_) | Group::Beside { .. } = group {
            let chosen = self.processes(fault, world);
            chosen.into_iter().map(|process| world.host_of(process)).collect()
        } else {
            self.hosts_of(group, world)
        };
        Victims { processes: Vec::new(), hosts: unique(hosts) }
    }

    /// Returns the processes that match the fault's target, even for a host fault.
    pub(super) fn processes(&self, fault: &Fault, world: &World) -> Vec<ProcessId> {
        unique(self.picked(&fault.target.of, (&fault.name, fault.target.pick), world))
    }

    fn picked(&self, group: &Group, selection: (&str, Pick), world: &World) -> Vec<ProcessId> {
        if let Group::Selector(name) = group {
            self.select(name, selection, world, |_| true)
        } else if let Group::Beside { role, whom } = group {
            let whom = self.picked(whom, selection, world);
            let hosts: Vec<HostId> = whom.iter().map(|process| world.host_of(*process)).collect();
            let is_beside = |process: &ProcessId| hosts.contains(&world.host_of(*process));
            match self.registry.role(role) {
                Some(_) => self.of_role(role).into_iter().filter(is_beside).collect(),
                None if role == Group::SERVERS => {
                    let daemons =
                        self.population.all().iter().filter(|placed| placed.load.is_none());
                    daemons.map(|placed| placed.process).filter(is_beside).collect()
                }
                None if self.registry.services().any(|service| service.name == role) => {
                    self.of_role(role).into_iter().filter(is_beside).collect()
                }
                None => self.select(role, selection, world, is_beside),
            }
        } else {
            self.processes_of(group, world)
        }
    }

    pub(super) fn processes_of(&self, group: &Group, world: &World) -> Vec<ProcessId> {
        match group {
            Group::Selector(_) | Group::Beside { .. } => self.picked(group, ("", Pick::All), world),
            Group::Role(role) => self.of_role(role),
            Group::Process(name) => world.process_named(name).into_iter().collect(),
            Group::Actor => self.actor.into_iter().collect(),
            Group::Host(_)
            | Group::Rack(_)
            | Group::Site(_)
            | Group::Region(_)
            | Group::Domain(_)
            | Group::RegionOf(_)
            | Group::Servers
            | Group::Everything => {
                let hosts = self.hosts_of(group, world);
                hosts.into_iter().flat_map(|host| world.processes_on(host)).collect()
            }
        }
    }

    pub(super) fn hosts_of(&self, group: &Group, world: &World) -> Vec<HostId> {
        match group {
            Group::Selector(_)
            | Group::Role(_)
            | Group::Process(_)
            | Group::Beside { .. }
            | Group::Actor => {
                let processes = self.processes_of(group, world);
                processes.into_iter().map(|process| world.host_of(process)).collect()
            }
            Group::Host(name) => world.host_named(name).into_iter().collect(),
            Group::Rack(name) => world.hosts_in_rack(name),
            Group::Site(name) => world.hosts_in_site(name),
            Group::Region(name) => world.hosts_in_region(name),
            Group::Domain(name) => world.hosts_in_domain(name),
            Group::RegionOf(site) => world.hosts_around(site),
            Group::Servers => {
                let daemons = self.population.all().iter().filter(|placed| placed.load.is_none());
                Vec::from_iter(OrdSet::from_iter(daemons.map(|placed| placed.host)))
            }
            Group::Everything => world.hosts(),
        }
    }

    /// A service acts as the role of its clients.
    fn of_role(&self, role: &str) -> Vec<ProcessId> {
        let members = self.population.all().iter().filter(|placed| {
            &*placed.role == role || placed.load.as_ref().is_some_and(|load| load.service == role)
        });
        members.map(|placed| placed.process).collect()
    }

    /// Evaluates a selector over the processes of its role that satisfy `eligible`.
    fn select(
        &self,
        name: &str,
        selection: (&str, Pick),
        world: &World,
        eligible: impl Fn(&ProcessId) -> bool,
    ) -> Vec<ProcessId> {
        let (fault, pick) = selection;
        let Some(spec) = self.registry.selectors().find(|spec| spec.name == name) else {
            return Vec::new();
        };
        let all: Vec<_> = self.of_role(spec.of).into_iter().filter(eligible).collect();
        let found = match spec.who {
            systems::SelectionRule::Holds(role) => {
                let mut holders = self.claims.holders(role);
                holders.retain(|holder| all.contains(holder));
                if self.are_interchangeable(&holders) {
                    // On a tie, choose the one that new clients try first.
                    holders.sort_by_key(|it| (world.connections_to(*it), Reverse(*it)));
                }
                holders
            }
            systems::SelectionRule::HoldsNot(role) => {
                let holders = self.claims.holders(role);
                let lacks_role =
                    |process: &&ProcessId| world.is_alive(**process) && !holders.contains(process);
                all.iter().filter(lacks_role).copied().collect()
            }
            systems::SelectionRule::Stores => {
                let mut stored = self.claims.stored().to_vec();
                stored.retain(|process| all.contains(process));
                stored
            }
            systems::SelectionRule::Busiest => {
                let mut all = all.clone();
                // Skip dead processes, since connections to a vanished host stay open for a long
                // time.
                if pick != Pick::All && all.iter().any(|process| world.is_alive(*process)) {
                    all.retain(|process| world.is_alive(*process));
                }
                all.sort_by_key(|process| world.connections_to(*process));
                all
            }
            systems::SelectionRule::Minority => {
                return self.sample_per_group(&all, |voters| (voters - 1) / 2, fault);
            }
            systems::SelectionRule::Majority => {
                return self.sample_per_group(&all, |voters| voters / 2 + 1, fault);
            }
        };
        // Pick within the first cluster. Startup order is random, and another cluster may have no
        // clients.
        let first = found.iter().copied().min();
        let group = |process| self.population.of_process(process).map(|placed| &placed.group);
        let mut same_cluster =
            found.iter().copied().filter(|process| group(*process) == first.and_then(group));
        match pick {
            Pick::All => found,
            Pick::Newest => same_cluster.next_back().into_iter().collect(),
            Pick::First => first.into_iter().collect(),
            Pick::Oldest => same_cluster.next().into_iter().collect(),
        }
    }

    /// Whether a replacement lets several processes of a group hold a role without competing for
    /// one resource, as stateless NameNodes do. The busiest then counts as the newest.
    fn are_interchangeable(&self, holders: &[ProcessId]) -> bool {
        let placed = holders.iter().filter_map(|holder| self.population.of_process(*holder));
        let replaced = Vec::from_iter(placed.filter(|placed| placed.built_by != placed.role));
        let groups = OrdSet::from_iter(replaced.iter().map(|placed| &placed.group));
        let claims = Vec::from_iter(replaced.iter().flat_map(|it| self.claims.of(it.process)));
        let resources = OrdSet::from_iter(claims.iter().map(|claim| claim.resource));
        groups.len() < replaced.len() && resources.len() == claims.len()
    }

    /// Samples `count(n)` of the n members of each group, seeded by the fault's name.
    fn sample_per_group(
        &self,
        candidates: &[ProcessId],
        count: fn(usize) -> usize,
        fault: &str,
    ) -> Vec<ProcessId> {
        let mut quorums: OrdMap<Option<&str>, Vec<ProcessId>> = OrdMap::new();
        for placed in
            self.population.all().iter().filter(|placed| candidates.contains(&placed.process))
        {
            quorums.entry(placed.group.as_deref()).or_default().push(placed.process);
        }
        let sample = |voters: Vec<ProcessId>| {
            let count = count(voters.len());
            let mut voters = self.shuffled(voters, fault);
            voters.sort_by_key(|voter| self.last_resort.contains(voter));
            voters.into_iter().take(count)
        };
        let mut drawn: Vec<ProcessId> = quorums.into_values().flat_map(sample).collect();
        drawn.sort_unstable();
        drawn
    }

    /// Shuffles the items, seeded by the fault's name.
    pub(super) fn shuffled<T>(&self, mut items: Vec<T>, fault: &str) -> Vec<T> {
        let address = Address { seed: self.seed, lineage: 0, entity: entity(fault) };
        let mut rng = environment_rng(address, CHOICE, 0);
        let mut drawn = Vec::new();
        while !items.is_empty() {
            let at = below(rng.word(), items.len() as u64);
            drawn.push(items.swap_remove(usize::try_from(at).expect("the index fits in usize")));
        }
        drawn
    }
}

fn unique<T: Ord + Copy>(all: Vec<T>) -> Vec<T> {
    let mut seen = Vec::new();
    for item in all {
        if !seen.contains(&item) {
            seen.push(item);
        }
    }
    seen
}
