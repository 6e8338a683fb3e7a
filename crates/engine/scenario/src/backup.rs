//! Backups whose RPO, restore time and cost are computed, not simulated.

use hadr_core::engine::time::SimDuration;

use crate::model::{ProcessSpec, Scenario, Topology};

/// A system that a backup can name.
#[derive(Clone, Copy, Debug)]
pub struct BackupSystem {
    pub name: &'static str,
    /// Any of these roles shows that a design runs the system. Messages name the first.
    pub roles: &'static [&'static str],
}

impl BackupSystem {
    pub(crate) fn first_server(self, topology: &Topology) -> Option<&ProcessSpec> {
        topology.processes.iter().find(|process| self.roles.contains(&&*process.role))
    }
}

/// A role whose second cluster is the cold standby that `cold_standby = true` selects.
#[derive(Clone, Copy, Debug)]
pub struct StandbyRole(pub &'static str);

/// One `[[backup]]`: a full copy in object storage, and the changes of each interval.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BackupPolicy {
    /// Empty for all systems.
    pub systems: Vec<&'static str>,
    /// Index into the topology's sites, or `None` for a region in which the design has no site.
    pub site: Option<usize>,
    /// Time between backups. Above zero.
    pub interval: SimDuration,
    /// How long each backup can be restored. At least `interval`.
    pub retention: SimDuration,
    /// Whether no credentials can change or delete a backup before its retention ends.
    pub is_immutable: bool,
    /// The data that it holds, or `None` for all of `[data]`.
    pub stored_bytes: Option<u64>,
    /// The daily change of that data, or `None` for its share of the change in `[data]`.
    pub written_bytes_per_day: Option<u64>,
}

impl BackupPolicy {
    /// Whether it holds the data of `system`, such as `kafka`.
    pub fn covers(&self, system: &str) -> bool {
        self.systems.is_empty() || self.systems.contains(&system)
    }
}

impl Scenario {
    /// The first site that runs a system of `backup`, from which its data is sent.
    pub fn source_of(&self, backup: &BackupPolicy) -> usize {
        let topology = &self.topology;
        let systems = self.facts.rows::<BackupSystem>().iter();
        let mut covered = systems.filter(|system| backup.covers(system.name));
        let server = covered.find_map(|system| system.first_server(topology));
        server.map_or(0, |server| topology.racks[topology.hosts[server.host].rack].site)
    }
}
