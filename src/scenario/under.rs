//! Under: a design struck by a disaster.
//!
//! Here: whether the disaster can happen to it, and the scenario that the two make.
//! Never here: files, what a fault does.
//! Modelled on: Jepsen, where a test is a system and a nemesis.

use std::collections::BTreeSet;

use super::model::{Disaster, Host, Scenario, Topology};
use super::vocabulary::Vocabulary;
use crate::engine::digest::hash;
use crate::faults::{End, Fault, Group, Kind};

impl Scenario {
    /// This design under a disaster.
    ///
    /// # Errors
    /// It lacks a role, host or place that the disaster names: "not applicable", no mistake. Or it
    /// has faults of its own, which would be dropped; or the disaster would be over in the
    /// warm-up.
    pub fn under(&self, disaster: &Disaster, words: &Vocabulary) -> Result<Scenario, String> {
        if !self.is_architecture() {
            return Err(
                "the design already defines faults; remove its [[fault]] entries or omit the \
                 disaster"
                    .to_string(),
            );
        }
        if !disaster.faults.is_empty() && disaster.faults.iter().all(Fault::brings_up) {
            let why =
                "a command at \"0s\" is part of start-up and is not measured; use at = \"1s\"";
            return Err(why.to_string());
        }
        for mut group in disaster.faults.iter().flat_map(Fault::groups) {
            while let Group::Beside { whom, .. } = group {
                group = whom;
            }
            let t = &self.topology;
            let runs = |role: &str| t.processes.iter().any(|process| process.role == role);
            let (has, what) = match group {
                Group::Everything | Group::Servers | Group::Actor | Group::Beside { .. } => {
                    continue;
                }
                Group::Selector(name) => {
                    let role = words.selector(name).map_or(name.as_str(), |s| s.role);
                    (runs(role), role.to_string())
                }
                Group::Role(role) => (runs(role), role.clone()),
                Group::Process(name) => {
                    (t.processes.iter().any(|process| process.name == *name), name.clone())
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
        let ends = |fault: &&Fault| fault.kind == Kind::PowerLoss && fault.until == End::Never;
        let lost = disaster.faults.iter().filter(ends).map(|fault| self.hosts_in(&fault.target.of));
        let lost: BTreeSet<usize> = lost.flatten().collect();
        let mut users = self.topology.processes.iter().filter(|process| process.load.is_some());
        if !lost.is_empty() && users.all(|user| lost.contains(&user.host)) {
            let why = "the disaster also destroys all clients; move their site to another region";
            return Err(why.to_string());
        }
        let words: Vec<String> = disaster.faults.iter().map(|fault| format!("{fault:?}")).collect();
        let hash = hash(format!("{:016x} {}", self.hash, words.join(" ")).as_bytes());
        let faults = self.faults.iter().chain(&disaster.faults).cloned().collect();
        Ok(Scenario { hash, faults, ..self.clone() })
    }

    /// The hosts of a place; empty if it is none.
    pub(super) fn hosts_in(&self, place: &Group) -> Vec<usize> {
        let Topology { sites, racks, hosts, domains, .. } = &self.topology;
        let rack = |host: &Host| &racks[host.rack];
        let site = |host: &Host| &sites[rack(host).site];
        let region_of = |name: &String| {
            sites.iter().find(|site| site.name == *name).map(|site| site.region.as_str())
        };
        let is_there = |at: &usize, host: &Host| match place {
            Group::Domain(name) => {
                domains.iter().any(|one| one.name == *name && one.hosts.contains(at))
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
        (0..).zip(hosts).filter(|(at, host)| is_there(at, host)).map(|(index, _)| index).collect()
    }

    /// Whether it brings no faults of its own, but for what brings it up.
    pub fn is_architecture(&self) -> bool {
        self.faults.iter().all(Fault::brings_up)
    }
}
