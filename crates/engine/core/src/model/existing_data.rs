//! Lets each system count how much of the data that existed before a run has no copy left.
//!
//! Clients read back only their own writes. Older data is audited on the disks, so a copy counts
//! even if its host is down or unreachable.

use std::collections::{BTreeMap, BTreeSet};

use super::Population;
use crate::engine::control::DiskImage;
use crate::engine::id::ProcessId;

/// The disks of all processes at one instant.
#[derive(Clone, Debug, Default)]
pub struct Disks {
    /// Indexed by process ID.
    pub images: Vec<DiskImage>,
    /// The same disks just before this instant's faults. Empty at the end of the run.
    pub images_before: Vec<DiskImage>,
    /// Processes whose original files have been wiped or replaced, now or earlier.
    pub erased: BTreeSet<ProcessId>,
    /// Processes whose files were wiped at this instant.
    pub just_wiped: BTreeSet<ProcessId>,
    /// Processes whose files were restored at this instant.
    pub just_restored: BTreeSet<ProcessId>,
}

impl Disks {
    /// Returns the files of a process.
    pub fn of(&self, process: ProcessId) -> &DiskImage {
        &self.images[process.index()]
    }

    /// Whether no fault has wiped or replaced the files of a process.
    pub fn is_original(&self, process: ProcessId) -> bool {
        !self.erased.contains(&process)
    }
}

/// A cluster of one system.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cluster {
    /// The name shown to users, such as `hdfs`.
    pub system: &'static str,
    pub group: Option<String>,
}

impl Cluster {
    pub fn new(system: &'static str, group: Option<&str>) -> Cluster {
        Cluster { system, group: group.map(str::to_string) }
    }
}

/// The loss of one kind of data within a cluster.
#[derive(Clone, Debug)]
pub struct Tally {
    /// What is counted, in the plural, such as `blocks`.
    pub unit: &'static str,
    /// The services that need one of these roles are affected.
    pub roles: &'static [&'static str],
    pub lost: u64,
    pub total: u64,
    /// Whether `lost` is an expected value rather than a count.
    pub is_estimate: bool,
}

impl Tally {
    pub const fn new(
        unit: &'static str,
        roles: &'static [&'static str],
        lost: u64,
        total: u64,
    ) -> Tally {
        Tally { unit, roles, lost, total, is_estimate: false }
    }
}

/// The input and the results of an audit.
pub struct DataAudit<'a> {
    pub population: &'a Population,
    pub sizes: &'a BTreeMap<String, u64>,
    /// The disks just after each wipe or restore, oldest first.
    pub changes: &'a [Disks],
    /// The disks at the end of the run.
    pub end: &'a Disks,
    /// The loss within each cluster, whatever other clusters hold.
    pub tallies: Vec<(Cluster, Tally)>,
    /// Pairs of clusters that hold the same old data, because one replicates the other.
    pub mirrors: Vec<[Cluster; 2]>,
}

impl<'a> DataAudit<'a> {
    pub const fn new(
        population: &'a Population,
        sizes: &'a BTreeMap<String, u64>,
        changes: &'a [Disks],
        end: &'a Disks,
    ) -> DataAudit<'a> {
        DataAudit { population, sizes, changes, end, tallies: Vec::new(), mirrors: Vec::new() }
    }

    /// Returns the groups that have a process of this role.
    pub fn groups(&self, role: &'static str) -> BTreeSet<Option<&'a str>> {
        self.population.of_role(role).map(|placed| placed.group.as_deref()).collect()
    }

    /// Returns the processes of a role in a group.
    pub fn members(&self, role: &str, group: Option<&str>) -> Vec<ProcessId> {
        self.population.of_group(role, group).map(|placed| placed.process).collect()
    }

    /// Whether a fault left none of `holders` with a copy, and no restore has brought one back.
    ///
    /// The final disks alone do not show this, because a wiped store may start again empty.
    pub fn is_destroyed(
        &self,
        holders: &[ProcessId],
        has_copy: impl Fn(&Disks, ProcessId) -> bool,
    ) -> bool {
        let restores = |disks: &Disks| holders.iter().any(|id| disks.just_restored.contains(id));
        let since = self.changes.iter().rposition(restores).unwrap_or(0);
        self.changes[since..].iter().chain([self.end]).any(|disks| {
            holders.iter().any(|holder| !disks.is_original(*holder))
                && !holders.iter().any(|holder| has_copy(disks, *holder))
        })
    }
}

/// Adds the stored data of one system to an audit.
pub type DataAuditor = fn(&mut DataAudit<'_>);
