//! The context available to role builders: placed processes, their configuration, and interned
//! names.

use std::any::Any;
use std::collections::BTreeMap;

use crate::engine::config::Config;
use crate::engine::id::{HostId, ProcessId, RackId};
use crate::engine::time::SimDuration;
use crate::history::{ResourceName, ServiceName};
use crate::model::programs::Programs;

/// A process with its location and configuration.
#[derive(Clone, Debug)]
pub struct Placed {
    /// The unique name, such as `nn1`.
    pub name: String,
    /// The role, such as `namenode`.
    pub role: String,
    /// The registered role that builds the process. Differs from `role` if that was replaced.
    pub built_by: String,
    pub process: ProcessId,
    pub host: HostId,
    pub rack: RackId,
    /// The index of the site.
    pub site: u32,
    /// The index of the region.
    pub region: u32,
    /// The group, such as a nameservice.
    pub group: Option<String>,
    /// The configuration, not yet scoped to a nameservice.
    pub config: Config,
    /// The workload, if the process is a client.
    pub load: Option<Load>,
}

/// A client workload on a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Load {
    /// A registered service, such as `hdfs-meta-write`.
    pub service: String,
    /// The number of client processes.
    pub clients: u32,
    /// Threads per process, which share its connections.
    pub threads: u32,
    pub arrival: Arrival,
    /// Start delay for clients that stick to one server. Without it, the first server to start
    /// would get all of them.
    pub settled_after: SimDuration,
    /// Whether each call comes from a new client that shares nothing.
    pub fresh: bool,
    /// Operation names of the service and their weights.
    pub mix: Vec<(String, u32)>,
}

/// The arrival process of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// Open loop: calls arrive at random, whether or not earlier ones have finished.
    Open {
        /// Mean time between calls, across all clients of the workload.
        mean_gap: SimDuration,
    },
    /// Closed loop: each thread waits for its call to finish, then for the rest of `pace`.
    Closed {
        /// Minimum time between the starts of a thread's calls.
        pace: SimDuration,
    },
}

/// All placed processes of a scenario.
#[derive(Clone, Debug, Default)]
pub struct Population {
    placed: Vec<Placed>,
    /// Indices into `placed`, by role.
    by_role: BTreeMap<String, Vec<usize>>,
}

impl Population {
    pub fn new(placed: Vec<Placed>) -> Population {
        let mut by_role: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (index, process) in placed.iter().enumerate() {
            by_role.entry(process.role.clone()).or_default().push(index);
        }
        Population { placed, by_role }
    }

    /// All processes, in placement order.
    pub fn all(&self) -> &[Placed] {
        &self.placed
    }

    /// The processes of a role, in placement order.
    pub fn of_role<'a>(&'a self, role: &'a str) -> impl Iterator<Item = &'a Placed> {
        self.by_role.get(role).into_iter().flatten().map(|index| &self.placed[*index])
    }

    /// The processes of a role in a group, in placement order.
    pub fn of_group<'a>(
        &'a self,
        role: &'a str,
        group: Option<&'a str>,
    ) -> impl Iterator<Item = &'a Placed> {
        self.of_role(role).filter(move |placed| placed.group.as_deref() == group)
    }

    /// The group's processes of a role, or the ungrouped ones if it has none.
    pub fn serving<'a>(&'a self, role: &'a str, group: Option<&'a str>) -> Vec<&'a Placed> {
        let own: Vec<&Placed> = self.of_group(role, group).collect();
        if own.is_empty() { self.of_group(role, None).collect() } else { own }
    }

    /// Like `serving`, but falls back to the first group, so that the result never mixes two
    /// ensembles.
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

    /// Finds a process by name.
    pub fn named(&self, name: &str) -> Option<&Placed> {
        self.placed.iter().find(|placed| placed.name == name)
    }

    /// Finds a process by ID.
    pub fn of_process(&self, process: ProcessId) -> Option<&Placed> {
        self.placed.iter().find(|placed| placed.process == process)
    }
}

/// The context for building one world's processes.
pub struct Build<'a> {
    /// All processes. Their IDs are already reserved, so builders can refer to peers.
    pub population: &'a Population,
    /// The run's random seed.
    pub seed: u64,
    /// Names of the bugs to inject.
    pub injected_bugs: &'a [String],
    /// The system whose process is being built.
    pub system: &'static str,
    sizes: &'a BTreeMap<String, u64>,
    names: &'a mut Names,
    pub(crate) programs: Option<&'a Programs>,
    shared: BTreeMap<(&'static str, Option<String>), Box<dyn Any>>,
}

/// The interned names of a run.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// Indexed by [`ResourceName`].
    pub resources: Vec<String>,
    /// The system that first interned each resource, indexed by [`ResourceName`].
    pub owners: Vec<&'static str>,
    /// Indexed by [`ServiceName`].
    pub services: Vec<String>,
}

fn intern(names: &mut Vec<String>, name: &str) -> u32 {
    let known = names.iter().position(|known| known == name);
    let index = known.unwrap_or_else(|| {
        names.push(name.to_string());
        names.len() - 1
    });
    u32::try_from(index).expect("the index fits in u32")
}

impl<'a> Build<'a> {
    pub const fn new(
        population: &'a Population,
        seed: u64,
        injected_bugs: &'a [String],
        sizes: &'a BTreeMap<String, u64>,
        names: &'a mut Names,
    ) -> Build<'a> {
        let shared = BTreeMap::new();
        Build { population, seed, injected_bugs, system: "", sizes, names, programs: None, shared }
    }

    /// A value that all servers of a group need. Computing it for each would take quadratic time.
    ///
    /// # Panics
    /// If `name` has been used for another type.
    pub fn shared<T: Clone + 'static>(
        &mut self,
        (name, group): (&'static str, Option<&str>),
        compute: impl FnOnce(&Self) -> T,
    ) -> T {
        let key = (name, group.map(str::to_owned));
        if let Some(known) = self.shared.get(&key) {
            return known.downcast_ref::<T>().expect("a name has one type").clone();
        }
        let value = compute(self);
        self.shared.insert(key, Box::new(value.clone()));
        value
    }

    /// Interns the name of a resource that can have only one holder.
    pub fn resource(&mut self, name: &str) -> ResourceName {
        let name = intern(&mut self.names.resources, name);
        self.names.owners.resize(self.names.resources.len(), self.system);
        ResourceName(name)
    }

    /// Interns the name of a service.
    pub fn service(&mut self, name: &str) -> ServiceName {
        ServiceName(intern(&mut self.names.services, name))
    }

    /// A size from the scenario, or its default.
    ///
    /// # Panics
    /// If no system registers the size.
    pub fn size(&self, name: &str) -> u64 {
        let size = self.sizes.get(name).copied();
        size.unwrap_or_else(|| panic!("no system registers the size {name}"))
    }

    /// Whether the named bug is injected.
    pub fn is_injected(&self, name: &str) -> bool {
        self.injected_bugs.iter().any(|bug| bug == name)
    }
}
