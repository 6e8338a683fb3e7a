//! What the recovery arithmetic, the cost and the site diagram know about each built-in system.
//!
//! The descriptors in `hadr-integrations` put these facts in the registry, and each scenario
//! carries them. Where several systems appear in one list, a rank gives their order.

use hadr_core::model::FactTables;
use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;

use crate::forced_start::ForcedCommand;
use crate::layout::links::Links;
use crate::layout::streams::Mirroring;
use crate::stores::{Finder, Group, Store};
use crate::undecided::PossibleLimit;

/// A role of which each process stores only some of the data.
pub struct ShardedRole(pub &'static str);

/// Finds the limits of the models that could decide a verdict on a scenario.
pub type FindLimits = fn(&Scenario) -> Vec<PossibleLimit>;

/// The facts of one system.
#[derive(Clone, Copy)]
pub struct Facts {
    pub services: &'static [Services],
    /// The ranked steps that list its replication between sites.
    pub links: &'static [(u16, AddLinks)],
    /// The roles that can acknowledge a write before another server has it.
    pub asynchronous_roles: &'static [&'static str],
    /// The jobs that keep older states of a store.
    pub backup_roles: &'static [&'static str],
    /// Recognizes a server that stores nothing although its role does, such as a tiebreaker.
    pub is_dataless: fn(&Scenario, &ProcessSpec) -> bool,
    /// The operator commands that erase data.
    pub destructive_commands: &'static [&'static str],
    /// The roles that imply storage servers at their sites, if a design simulates none.
    pub metadata_roles: &'static [&'static str],
    /// The keys that say how many real servers a simulated storage server stands for.
    pub scale_keys: &'static [&'static str],
    /// The ranked roles whose sites are the data centres of a design without bulk storage.
    pub small_stores: &'static [(u16, &'static [&'static str])],
    /// Replication between clusters that store their own data, and so need their own staff.
    pub staffed_mirrors: &'static [Mirroring],
}

type AddLinks = fn(&mut Links<'_>);
type Stores = for<'a> fn(Finder<'a>, &str, Group<'a>) -> Vec<Store>;
type Commands = fn(&Scenario) -> Vec<ForcedCommand>;

/// The services whose names start with one word, including any that another program registers.
#[derive(Clone, Copy)]
pub struct Services {
    /// For example `hdfs`, for `hdfs-write`.
    pub prefix: &'static str,
    /// The prefixes of the other systems for which these services may wait.
    pub uses: &'static [&'static str],
    /// Finds the stores that a service's clients in a group need. They write to the first.
    pub stores: Stores,
    /// `None` for a system that is tested only through others.
    pub label: Option<Label>,
    /// The ranked commands that override the system's safety checks.
    pub forced_start: Option<(u16, Commands)>,
}

/// How a report names a system that runs without a workload.
#[derive(Clone, Copy)]
pub struct Label {
    pub rank: u16,
    pub name: &'static str,
    /// A role that only this system has.
    pub role: &'static str,
}

impl Facts {
    pub const NONE: Facts = Facts {
        services: &[],
        links: &[],
        asynchronous_roles: &[],
        backup_roles: &[],
        is_dataless: |_, _| false,
        destructive_commands: &[],
        metadata_roles: &[],
        scale_keys: &[],
        small_stores: &[],
        staffed_mirrors: &[],
    };
}

impl Services {
    pub const fn new(prefix: &'static str, stores: Stores) -> Services {
        Services { prefix, uses: &[], stores, label: None, forced_start: None }
    }

    pub const fn using(self, uses: &'static [&'static str]) -> Services {
        Services { uses, ..self }
    }

    pub const fn labelled(self, rank: u16, name: &'static str, role: &'static str) -> Services {
        Services { label: Some(Label { rank, name, role }), ..self }
    }

    pub const fn forced_by(self, rank: u16, commands: Commands) -> Services {
        Services { forced_start: Some((rank, commands)), ..self }
    }

    /// `None` for the service of a custom system.
    pub fn of(service: &str, tables: &FactTables) -> Option<Services> {
        let (prefix, _) = service.split_once('-')?;
        rows(tables, |facts| facts.services).find(|services| services.prefix == prefix)
    }

    /// Whether `service` is one of these services, or may wait for their system.
    pub fn are_used_by(&self, service: &str, tables: &FactTables) -> bool {
        Services::of(service, tables)
            .is_some_and(|own| own.prefix == self.prefix || own.uses.contains(&self.prefix))
    }
}

/// The rows of one field of all systems, in registration order.
pub fn rows<T: Copy + 'static>(
    tables: &FactTables,
    field: fn(&Facts) -> &'static [T],
) -> impl Iterator<Item = T> {
    tables.rows::<Facts>().iter().flat_map(field).copied()
}

/// Whether some system lists `name` in `field`.
pub fn lists(
    tables: &FactTables,
    field: fn(&Facts) -> &'static [&'static str],
    name: &str,
) -> bool {
    rows(tables, field).any(|listed| listed == name)
}

pub fn by_rank<T>(rows: impl Iterator<Item = (u16, T)>) -> impl Iterator<Item = T> {
    let mut rows = Vec::from_iter(rows);
    rows.sort_by_key(|(rank, _)| *rank);
    rows.into_iter().map(|(_, row)| row)
}

pub(crate) fn is_sharded(tables: &FactTables, role: &str) -> bool {
    tables.rows::<ShardedRole>().iter().any(|sharded| sharded.0 == role)
}

pub(crate) fn limits(scenario: &Scenario) -> Vec<PossibleLimit> {
    scenario.facts.rows::<FindLimits>().iter().flat_map(|find| find(scenario)).collect()
}

pub(crate) fn is_dataless(design: &Scenario, process: &ProcessSpec) -> bool {
    design.facts.rows::<Facts>().iter().any(|facts| (facts.is_dataless)(design, process))
}
