//! Finds the continuous replication between the clusters of a system such as Kafka or HBase.

use std::collections::BTreeMap;

use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;

use super::links::group;

/// A system's replication process, which runs in the group of its target.
#[derive(Clone, Copy)]
pub struct Mirroring {
    pub role: &'static str,
    /// The role by which the system's clusters are found.
    pub server: &'static str,
}

impl Mirroring {
    /// The first server of the source and of the target of each flow. A disabled flow is kept for a
    /// failback, and has copied nothing before the disaster.
    pub(crate) fn flows(self, design: &Scenario) -> Vec<[&ProcessSpec; 2]> {
        let of_role = |role| design.topology.processes.iter().filter(move |it| it.role == role);
        let clusters = BTreeMap::from_iter(of_role(self.server).rev().map(|it| (group(it), it)));
        let flow = |process: &ProcessSpec| {
            let config = design.settings.config_of(process);
            let setting =
                |name| config.written(&format!("hadr.{}.{name}", self.role)).unwrap_or_default();
            let enabled = setting("enabled").trim().to_lowercase();
            let is_disabled = ["false", "no", "off", "0"].contains(&&*enabled);

            let (name, target) = (setting("source").trim(), *clusters.get(group(process))?);
            let others = clusters.values().copied().filter(|it| group(it) != group(process));
            match Vec::from_iter(others.filter(|it| name.is_empty() || group(it) == name))[..] {
                [source] if !is_disabled => Some([source, target]),
                _ => None,
            }
        };
        of_role(self.role).filter_map(flow).collect()
    }
}
