//! Combines a design with a disaster, as a Jepsen test combines a system with a nemesis.

use std::collections::BTreeSet;

use hadr_core::engine::digest::hash;
use hadr_faults::{End, Fault, Group, Kind};
use hadr_migrate::spelling::hashed_fault;

use super::model::{Disaster, Host, Scenario, Topology};
use super::neutral_targets::resolve_all;
use super::vocabulary::Vocabulary;

impl Scenario {
    /// Returns this design with the disaster's faults added.
    ///
    /// # Errors
    /// Returns why the disaster is not applicable: the design lacks one of its targets or already
    /// has faults, the disaster would end during warm-up, or it would destroy all clients.
    pub fn with_disaster(
        &self,
        disaster: &Disaster,
        vocabulary: &Vocabulary,
    ) -> Result<Scenario, String> {
        if !self.is_architecture() {
            return Err(
                "the design already defines faults; remove its [[fault]] entries or omit the \
                 disaster"
                    .to_string(),
            );
        }
        if !disaster.faults.is_empty() && disaster.faults.iter().all(Fault::is_setup) {
            let reason =
                "a command at \"0s\" is part of start-up and is not measured; use at = \"1s\"";
            return Err(reason.to_string());
        }
        let resolve = |fault| resolve_all(fault, &self.topology, vocabulary);
        let added = disaster.faults.iter().map(resolve).collect::<Result<Vec<_>, _>>()?;
        for mut group in added.iter().flat_map(Fault::groups) {
            while let Group::Beside { whom, .. } = group {
                group = whom;
            }
            let topology = &self.topology;
            let runs = |role: &str| topology.processes.iter().any(|process| process.role == role);
            let (has, what) = match group {
                Group::Everything | Group::Servers | Group::Actor | Group::Beside { .. } => {
                    continue;
                }
                Group::Selector(name) => {
                    let role = vocabulary.selector(name).map_or(name.as_str(), |s| s.role);
                    (runs(role), role.to_string())
                }
                Group::Role(role) => {
                    let is_loaded = self.loads.iter().any(|load| load.service == *role);
                    (runs(role) || is_loaded, role.clone())
                }
                Group::Process(name) => {
                    (topology.processes.iter().any(|process| process.name == *name), name.clone())
                }
                Group::Host(_)
                | Group::Rack(_)
                | Group::Site(_)
                | Group::Region(_)
                | Group::Domain(_)
                | Group::RegionOf(_) => (!self.hosts_in(group).is_empty(), group.phrase()),
            };
            if !has {
                return Err(format!("it has no {what}"));
            }
        }
        let is_permanent =
            |fault: &&Fault| fault.kind == Kind::PowerLoss && fault.until == End::Never;
        let lost = disaster
            .faults
            .iter()
            .filter(is_permanent)
            .map(|fault| self.hosts_in(&fault.target.of));
        let lost: BTreeSet<usize> = lost.flatten().collect();
        let mut clients = self.topology.processes.iter().filter(|process| process.load.is_some());
        if !lost.is_empty() && clients.all(|client| lost.contains(&client.host)) {
            let reason =
                "the disaster also destroys all clients; move their site to another region";
            return Err(reason.to_string());
        }
        // Shard files store this hash, so the `Debug` output of `Fault` and of every type within it
        // must not change. `tests/it/stored_hashes` pins it.
        let words: Vec<String> =
            disaster.faults.iter().map(|fault| hashed_fault(&format!("{fault:?}"))).collect();
        let hash = hash(format!("{:016x} {}", self.hash, words.join(" ")).as_bytes());
        let faults = self.faults.iter().cloned().chain(added).collect();
        Ok(Scenario { hash, faults, ..self.clone() })
    }

    /// The hosts in a location. Empty if `place` is not a location.
    pub fn hosts_in(&self, place: &Group) -> Vec<usize> {
        let Topology { sites, racks, hosts, domains, .. } = &self.topology;
        let rack = |host: &Host| &racks[host.rack];
        let site = |host: &Host| &sites[rack(host).site];
        let region_of = |name: &String| {
            sites.iter().find(|site| site.name == *name).map(|site| site.region.as_str())
        };
        let contains = |at: &usize, host: &Host| match place {
            Group::Domain(name) => {
                domains.iter().any(|domain| domain.name == *name && domain.hosts.contains(at))
            }
            Group::Host(name) => host.name == *name,
            Group::Rack(name) => rack(host).name == *name,
            Group::Site(name) => site(host).name == *name,
            Group::Region(name) => site(host).region == *name,
            Group::RegionOf(name) => region_of(name) == Some(site(host).region.as_str()),
            Group::Selector(_)
            | Group::Role(_)
            | Group::Process(_)
            | Group::Beside { .. }
            | Group::Actor
            | Group::Servers
            | Group::Everything => false,
        };
        (0..).zip(hosts).filter(|(at, host)| contains(at, host)).map(|(index, _)| index).collect()
    }

    /// Whether the scenario has no faults other than start-up commands.
    pub fn is_architecture(&self) -> bool {
        self.faults.iter().all(Fault::is_setup)
    }
}
