//! Build: what a role's builder can ask while a world is assembled.
//!
//! Here: who is placed where under which configuration, and the dense names of the run.
//! Never here: the scenario's file format, the world's clock.
//! Modelled on: -

use std::collections::BTreeMap;

use crate::engine::config::Config;
use crate::engine::id::{HostId, ProcessId, RackId};
use crate::engine::time::SimDuration;
use crate::history::{ResourceName, ServiceName};

/// A process at its place.
#[derive(Clone, Debug)]
pub struct Placed {
    /// Unique: `nn1`.
    pub name: String,
    /// Its role: `namenode`.
    pub role: String,
    /// The registered role that builds it: another one where it was replaced.
    pub built_by: String,
    /// Its id in the world.
    pub process: ProcessId,
    /// Where it runs.
    pub host: HostId,
    /// Where that stands.
    pub rack: RackId,
    /// The city, as a number.
    pub region: u32,
    /// What it belongs to: a nameservice.
    pub group: Option<String>,
    /// What it reads, not yet scoped to a nameservice.
    pub config: Config,
    /// What it calls, if it is a client.
    pub load: Option<Load>,
}

/// Who calls a service, and how.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Load {
    /// A registered service: `hdfs-meta-write`.
    pub service: String,
    /// Client processes.
    pub clients: u32,
    /// Threads in each, sharing its connections.
    pub threads: u32,
    /// When they call.
    pub arrival: Arrival,
    /// Clients that stay with the server that first answers them begin so long after the run: or
    /// whichever is up first would have them all.
    pub settled_after: SimDuration,
    /// Whether each call comes from a new client that shares nothing.
    pub fresh: bool,
    /// Operation names of the service and their weights.
    pub mix: Vec<(String, u32)>,
}

/// When clients call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// At random instants, whether or not earlier calls have ended.
    Open {
        /// Mean time between two calls of all clients of the load together.
        mean_gap: SimDuration,
    },
    /// Each thread calls, waits for the end, then for the rest of a pace.
    Closed {
        /// From one call of a thread to the next, unless the call takes longer.
        pace: SimDuration,
    },
}

/// Everybody who is placed.
#[derive(Clone, Debug, Default)]
pub struct Population {
    placed: Vec<Placed>,
    /// Their places by role.
    by_role: BTreeMap<String, Vec<usize>>,
}

impl Population {
    /// Of these.
    pub fn new(placed: Vec<Placed>) -> Population {
        let mut by_role: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (index, one) in placed.iter().enumerate() {
            by_role.entry(one.role.clone()).or_default().push(index);
        }
        Population { placed, by_role }
    }

    /// Everybody, in the order of placement.
    pub fn all(&self) -> &[Placed] {
        &self.placed
    }

    /// Those of a role, in order.
    pub fn of_role<'a>(&'a self, role: &'a str) -> impl Iterator<Item = &'a Placed> {
        self.by_role.get(role).into_iter().flatten().map(|index| &self.placed[*index])
    }

    /// Those of a role and a group, in order.
    pub fn of_group<'a>(
        &'a self,
        role: &'a str,
        group: Option<&'a str>,
    ) -> impl Iterator<Item = &'a Placed> {
        self.of_role(role).filter(move |placed| placed.group.as_deref() == group)
    }

    /// Those of a role that serve a group: its own, or else those of nobody in particular.
    pub fn serving<'a>(&'a self, role: &'a str, group: Option<&'a str>) -> Vec<&'a Placed> {
        let own: Vec<&Placed> = self.of_group(role, group).collect();
        if own.is_empty() { self.of_group(role, None).collect() } else { own }
    }

    /// The same, or else those of the first group: who needs an ensemble must not get two.
    pub fn serving_or_first<'a>(
        &'a self,
        role: &'a str,
        group: Option<&'a str>,
    ) -> Vec<&'a Placed> {
        let serving = self.serving(role, group);
        match self.of_role(role).next().filter(|_| serving.is_empty()) {
            Some(first) => self.serving(role, first.group.as_deref()),
            None => serving,
        }
    }

    /// One by name.
    pub fn named(&self, name: &str) -> Option<&Placed> {
        self.placed.iter().find(|placed| placed.name == name)
    }

    /// One by id.
    pub fn of_process(&self, process: ProcessId) -> Option<&Placed> {
        self.placed.iter().find(|placed| placed.process == process)
    }
}

/// The assembly of one world.
pub struct Build<'a> {
    /// Everybody who is placed; ids are reserved, so that peers can be named.
    pub population: &'a Population,
    /// Root of every draw.
    pub seed: u64,
    /// Bugs to plant.
    pub plants: &'a [String],
    /// The system whose process is being built.
    pub system: &'static str,
    sizes: &'a BTreeMap<String, u64>,
    names: &'a mut Names,
}

/// The dense names of a run.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// By [`ResourceName`].
    pub resources: Vec<String>,
    /// By [`ResourceName`]: the system that named it first.
    pub owners: Vec<&'static str>,
    /// By [`ServiceName`].
    pub services: Vec<String>,
}

fn intern(names: &mut Vec<String>, name: &str) -> u32 {
    let known = names.iter().position(|known| known == name);
    let index = known.unwrap_or_else(|| {
        names.push(name.to_string());
        names.len() - 1
    });
    u32::try_from(index).expect("names are few")
}

impl<'a> Build<'a> {
    /// Begins an assembly.
    pub const fn new(
        population: &'a Population,
        seed: u64,
        plants: &'a [String],
        sizes: &'a BTreeMap<String, u64>,
        names: &'a mut Names,
    ) -> Build<'a> {
        Build { population, seed, plants, system: "", sizes, names }
    }

    /// The dense name of a thing that can have one holder.
    pub fn resource(&mut self, name: &str) -> ResourceName {
        let name = intern(&mut self.names.resources, name);
        self.names.owners.resize(self.names.resources.len(), self.system);
        ResourceName(name)
    }

    /// The dense name of a service.
    pub fn service(&mut self, name: &str) -> ServiceName {
        ServiceName(intern(&mut self.names.services, name))
    }

    /// A size that the scenario gives. The loader has filled in the defaults.
    ///
    /// # Panics
    /// If no system registers the size.
    pub fn size(&self, name: &str) -> u64 {
        let size = self.sizes.get(name).copied();
        size.unwrap_or_else(|| panic!("no system registers the size {name}"))
    }

    /// Whether a historic bug is planted.
    pub fn planted(&self, name: &str) -> bool {
        self.plants.iter().any(|plant| plant == name)
    }
}
