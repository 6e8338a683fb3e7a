//! Targets: who answers to a name at this moment.
//!
//! Here: selectors over claims, roles, hosts, racks and sites, resolved to ids.
//! Never here: what is done to them.
//! Modelled on: DESIGN 3.6: a role is a selector over claims in history.

use super::claims::Claims;
use super::injuries::Who;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::dice::{Address, Purpose, below, entity, weather};
use crate::engine::id::{HostId, ProcessId};
use crate::engine::world::World;
use crate::faults::{Fault, Group, Pick};
use crate::systems::{self, Population, Registry};

const CHOICE: Purpose = Purpose::named("faults/choice");

/// Whom a fault struck.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Struck {
    /// Empty for a kind that strikes hosts.
    pub(super) processes: Vec<ProcessId>,
    /// Empty for a kind that strikes processes.
    pub(super) hosts: Vec<HostId>,
}

impl Struck {
    pub(super) fn is_empty(&self) -> bool {
        self.processes.is_empty() && self.hosts.is_empty()
    }

    pub(super) fn phrase(&self, world: &World) -> String {
        let processes = self.processes.iter().map(|process| world.process_name(*process));
        let hosts = self.hosts.iter().map(|host| world.host_name(*host));
        processes.chain(hosts).collect::<Vec<_>>().join(" ")
    }
}

/// What names are resolved with.
pub(super) struct Targets<'a> {
    pub(super) population: &'a Population,
    pub(super) registry: &'a Registry,
    pub(super) claims: &'a Claims,
    pub(super) seed: u64,
    /// Who set the fault off.
    pub(super) actor: Option<ProcessId>,
    /// Drawn into a minority or a majority only if the others are too few.
    last: Vec<ProcessId>,
}

impl<'a> Targets<'a> {
    pub(super) const fn of(who: &Who<'a>, seed: u64) -> Targets<'a> {
        let (population, registry, claims) = *who;
        Targets { population, registry, claims, seed, actor: None, last: Vec::new() }
    }

    /// For the other side of a fault, which is drawn from those that are not its target.
    pub(super) fn opposite(&self, fault: &Fault, world: &World) -> Targets<'a> {
        Targets { last: self.processes(fault, world), ..*self }
    }

    /// Whom the fault strikes if it strikes now.
    pub(super) fn resolve(&self, fault: &Fault, world: &World) -> Struck {
        let group = &fault.target.of;
        if !fault.kind.strikes_hosts() {
            return Struck { processes: self.processes(fault, world), hosts: Vec::new() };
        }
        let hosts = if let Group::Selector(_) | Group::Beside { .. } = group {
            let chosen = self.processes(fault, world);
            chosen.into_iter().map(|process| world.host_of(process)).collect()
        } else {
            self.hosts_of(group, world)
        };
        Struck { processes: Vec::new(), hosts: unique(hosts) }
    }

    /// The processes that answer to the fault's target, whatever its kind strikes.
    pub(super) fn processes(&self, fault: &Fault, world: &World) -> Vec<ProcessId> {
        unique(self.picked(&fault.target.of, (&fault.name, fault.target.pick), world))
    }

    fn picked(&self, group: &Group, how: (&str, Pick), world: &World) -> Vec<ProcessId> {
        if let Group::Selector(name) = group {
            self.select(name, how, world, |_| true)
        } else if let Group::Beside { role, whom } = group {
            let whom = self.picked(whom, how, world);
            let hosts: Vec<HostId> = whom.iter().map(|process| world.host_of(*process)).collect();
            let is_beside = |process: &ProcessId| hosts.contains(&world.host_of(*process));
            match self.registry.role(role) {
                Some(_) => self.of_role(role).into_iter().filter(is_beside).collect(),
                None if role == Group::SERVERS => {
                    let daemons = self.population.all().iter().filter(|one| one.load.is_none());
                    daemons.map(|one| one.process).filter(is_beside).collect()
                }
                None => self.select(role, how, world, is_beside),
            }
        } else {
            self.processes_of(group, world)
        }
    }

    /// The processes that a group means.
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

    /// The hosts that a group means.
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
                let daemons = self.population.all().iter().filter(|one| one.load.is_none());
                Vec::from_iter(OrdSet::from_iter(daemons.map(|one| one.host)))
            }
            Group::Everything => world.hosts(),
        }
    }

    fn of_role(&self, role: &str) -> Vec<ProcessId> {
        self.population.of_role(role).map(|placed| placed.process).collect()
    }

    /// Whom a selector finds among those of its role that `counts`.
    fn select(
        &self,
        name: &str,
        how: (&str, Pick),
        world: &World,
        counts: impl Fn(&ProcessId) -> bool,
    ) -> Vec<ProcessId> {
        let (fault, pick) = how;
        let Some(spec) = self.registry.selectors().find(|spec| spec.name == name) else {
            return Vec::new();
        };
        let all: Vec<_> = self.of_role(spec.of).into_iter().filter(counts).collect();
        let found = match spec.who {
            systems::Who::Holds(role) => {
                let mut holders = self.claims.holders(role);
                holders.retain(|holder| all.contains(holder));
                holders
            }
            systems::Who::HoldsNot(role) => {
                let holders = self.claims.holders(role);
                let not =
                    |process: &&ProcessId| world.is_alive(**process) && !holders.contains(process);
                all.iter().filter(not).copied().collect()
            }
            systems::Who::Stores => {
                let mut stored = self.claims.stored().to_vec();
                stored.retain(|process| all.contains(process));
                stored
            }
            systems::Who::Busiest => {
                let mut all = all.clone();
                // Connections to a host that has vanished stay open for long.
                if pick != Pick::All && all.iter().any(|one| world.is_alive(*one)) {
                    all.retain(|one| world.is_alive(*one));
                }
                all.sort_by_key(|process| world.connections_to(*process));
                all
            }
            systems::Who::Minority => return self.draw(&all, |voters| (voters - 1) / 2, fault),
            systems::Who::Majority => return self.draw(&all, |voters| voters / 2 + 1, fault),
        };
        // Which of two clusters came up last is chance, and the second may serve nobody.
        let first = found.iter().copied().min();
        let group = |process| self.population.of_process(process).map(|placed| &placed.group);
        let mut near = found.iter().copied().filter(|one| group(*one) == first.and_then(group));
        match pick {
            Pick::All => found,
            Pick::Newest => near.next_back().into_iter().collect(),
            Pick::First => first.into_iter().collect(),
            Pick::Oldest => near.next().into_iter().collect(),
        }
    }

    /// So many of each group, which is a quorum of its own; addressed by the fault's name.
    fn draw(&self, of: &[ProcessId], count: fn(usize) -> usize, fault: &str) -> Vec<ProcessId> {
        let mut quorums: OrdMap<Option<&str>, Vec<ProcessId>> = OrdMap::new();
        for placed in self.population.all().iter().filter(|placed| of.contains(&placed.process)) {
            quorums.entry(placed.group.as_deref()).or_default().push(placed.process);
        }
        let some = |voters: Vec<ProcessId>| {
            let count = count(voters.len());
            let mut voters = self.shuffled(voters, fault);
            voters.sort_by_key(|voter| self.last.contains(voter));
            voters.into_iter().take(count)
        };
        let mut drawn: Vec<ProcessId> = quorums.into_values().flat_map(some).collect();
        drawn.sort_unstable();
        drawn
    }

    /// All of them in an order that is addressed by the fault's name.
    pub(super) fn shuffled<T>(&self, mut of: Vec<T>, fault: &str) -> Vec<T> {
        let address = Address { seed: self.seed, lineage: 0, entity: entity(fault) };
        let mut weather = weather(address, CHOICE, 0);
        let mut drawn = Vec::new();
        while !of.is_empty() {
            let at = below(weather.word(), of.len() as u64);
            drawn.push(of.swap_remove(usize::try_from(at).expect("an index")));
        }
        drawn
    }
}

fn unique<T: Ord + Copy>(all: Vec<T>) -> Vec<T> {
    let mut seen = Vec::new();
    for one in all {
        if !seen.contains(&one) {
            seen.push(one);
        }
    }
    seen
}
