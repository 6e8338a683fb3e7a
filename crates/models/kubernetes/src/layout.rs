//! Derives the nodes, StatefulSets and pods from the scenario's processes.

use std::sync::Arc;

use hadr_core::collections::OrdSet;
use hadr_core::engine::id::ProcessId;
use hadr_core::model::{Placed, Population};

use crate::keys;
use crate::system::{APP, KUBELET};

/// Every component holds all nodes and pods.
const OBJECTS_MAX: usize = 500;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Volume {
    /// A `ReadWriteOnce` volume, which can be attached to any one node.
    Network,
    /// A local volume, which ties the pod to its node.
    Local,
    /// Only an `emptyDir`.
    None,
}

#[derive(Clone, Debug)]
pub(crate) struct PodSpec {
    /// The first container.
    pub(crate) id: ProcessId,
    pub(crate) containers: Vec<ProcessId>,
    pub(crate) first_node: ProcessId,
    pub(crate) volume: Volume,
}

#[derive(Clone, Debug)]
pub(crate) struct StatefulSet {
    /// The first pod.
    pub(crate) id: ProcessId,
    pub(crate) role: String,
    pub(crate) pods: Vec<PodSpec>,
}

#[derive(Clone, Debug)]
pub(crate) struct Layout {
    pub(crate) nodes: Vec<ProcessId>,
    pub(crate) sets: Vec<StatefulSet>,
}

impl Layout {
    pub(crate) fn of(population: &Population) -> Result<Arc<Layout>, String> {
        let kubelets = Vec::from_iter(population.of_role(KUBELET));
        if OBJECTS_MAX < kubelets.len() {
            return Err(format!("too many kubelets; use at most {OBJECTS_MAX}"));
        }
        let mut hosts = OrdSet::new();
        if let Some(second) = kubelets.iter().find(|kubelet| !hosts.insert(kubelet.host)) {
            return Err(format!("the host of {} has two kubelets; remove one", second.name));
        }
        let name = keys::STATEFUL_SETS.name;
        let list = population.all().iter().find_map(|placed| placed.config.written(name));
        let mut layout =
            Layout { nodes: kubelets.iter().map(|it| it.process).collect(), sets: Vec::new() };
        for entry in list.unwrap_or_default().split(',').filter(|entry| !entry.trim().is_empty()) {
            layout.add(entry, population).map_err(|error| format!("{name}: {error}"))?;
        }
        if population.of_role(APP).any(|app| !layout.has_container(app.process)) {
            layout.add(&format!("{APP}:none"), population)?;
        }
        Ok(Arc::new(layout))
    }

    pub(crate) fn pods(&self) -> impl Iterator<Item = &PodSpec> {
        self.sets.iter().flat_map(|set| &set.pods)
    }

    fn has_container(&self, process: ProcessId) -> bool {
        self.pods().any(|pod| pod.containers.contains(&process))
    }

    /// Adds one StatefulSet for each group of the entry's first role.
    fn add(&mut self, entry: &str, population: &Population) -> Result<(), String> {
        let (roles, volume) = entry.split_once(':').unwrap_or((entry, "network"));
        let volume = match volume.trim() {
            "network" => Volume::Network,
            "local" => Volume::Local,
            "none" => Volume::None,
            other => return Err(format!("unknown volume {other:?}; use network, local or none")),
        };
        let roles = Vec::from_iter(roles.split('+').map(str::trim));
        for role in &roles {
            if *role == KUBELET || !population.of_role(role).any(|placed| placed.load.is_none()) {
                return Err(format!(
                    "{role:?} cannot run in a pod; name a daemon's role in this scenario"
                ));
            }
        }
        for main in population.of_role(roles[0]) {
            let pod = self.pod(main, &roles[1..], volume, population)?;
            let id =
                population.of_group(roles[0], main.group.as_deref()).next().unwrap_or(main).process;
            match self.sets.iter_mut().find(|set| set.id == id) {
                Some(set) => set.pods.push(pod),
                None => {
                    self.sets.push(StatefulSet { id, role: main.role.clone(), pods: vec![pod] })
                }
            }
        }
        Ok(())
    }

    fn pod(
        &self,
        main: &Placed,
        sidecars: &[&str],
        volume: Volume,
        population: &Population,
    ) -> Result<PodSpec, String> {
        let name = &main.name;
        if self.has_container(main.process) {
            return Err(format!("{name} would be in two pods; list its role once"));
        } else if OBJECTS_MAX <= self.pods().count() {
            return Err(format!("too many pods; use at most {OBJECTS_MAX}"));
        }
        let beside = |role| population.of_role(role).filter(|other| other.host == main.host);
        let missing = |role| format!("pod {name} needs a {role} on its host; add one");
        let first_node = beside(KUBELET).next().ok_or_else(|| missing(KUBELET))?.process;
        let mut containers = vec![main.process];
        for role in sidecars {
            let free = beside(role)
                .filter(|it| !self.has_container(it.process) && !containers.contains(&it.process));
            let sidecar =
                free.min_by_key(|it| it.group != main.group).ok_or_else(|| missing(role))?;
            containers.push(sidecar.process);
        }
        Ok(PodSpec { id: main.process, containers, first_node, volume })
    }
}
