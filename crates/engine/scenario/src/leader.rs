//! The fault target `leader`, which lets one disaster apply to different systems.

use hadr_faults::Group;

use crate::model::Topology;
use crate::vocabulary::Vocabulary;

pub(crate) const LEADER: &str = "leader";

/// The leader of a system. Of several rows for one system, the first whose role is placed applies.
#[derive(Clone, Copy, Debug)]
pub struct Leader {
    /// The start of the names of the system's services, such as `hdfs-`.
    pub service_prefix: &'static str,
    pub selector: &'static str,
}

/// The selector for the leader of the system that the first workload calls.
pub(crate) fn selector(topology: &Topology, vocabulary: &Vocabulary) -> Option<Group> {
    let client = topology.processes.iter().find(|process| process.load == Some(0))?;
    let service = vocabulary.services.iter().find(|service| service.client == client.role)?;

    let leaders = vocabulary.facts.rows::<Leader>().iter();
    let mut selectors = leaders
        .filter(|leader| service.name.starts_with(leader.service_prefix))
        .filter_map(|leader| vocabulary.selector(leader.selector));
    let is_placed = |role| topology.processes.iter().any(|process| process.role == role);
    let found = selectors.find(|selector| is_placed(selector.role))?;
    Some(Group::Selector(found.name.to_owned()))
}
