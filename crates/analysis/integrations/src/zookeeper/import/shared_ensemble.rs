//! Connects a system to an imported ZooKeeper ensemble, or gives it one of its own.

use hadr_import::hadoop::ZOOKEEPER;
use hadr_import::importer::cluster::ImportedProcess;
use hadr_import::{Draft, same_host};
use hadr_scenario::syntax::diagnostic::SourcePos;

use super::gaps;

/// The setting in which a system lists its ZooKeeper servers.
pub(crate) struct ConnectString<'a> {
    pub(crate) family: &'static str,
    pub(crate) key: &'a str,
    pub(crate) hosts: Vec<String>,
    /// The setting names no other host, as in a sample file.
    pub(crate) is_local: bool,
    pub(crate) place: SourcePos,
}

/// Uses the servers of an imported ensemble if the setting names any, or adds an ensemble.
pub(crate) fn connect(draft: &mut Draft<'_>, setting: ConnectString<'_>) {
    let ConnectString { family, key, hosts, is_local, place } = setting;
    let cluster = &mut draft.cluster;
    // A standalone `zoo.cfg` does not name its host. Counting it beside the listed servers would
    // invent one.
    if let Some(host) = hosts.first().filter(|_| !is_local) {
        cluster.facts.name_host(ZOOKEEPER, host, place);
    }
    let existing = cluster.count(ZOOKEEPER);
    let is_needed = existing == 0 && cluster.facts.expects(ZOOKEEPER);
    let servers = cluster.facts.servers().filter(|(_, server)| server.role == ZOOKEEPER);
    let listed =
        servers.zip(1_u32..).filter(|((host, _), _)| hosts.iter().any(|it| same_host(it, host)));
    let mut names = Vec::from_iter(
        listed.map(|((_, server), number)| server.name.clone().unwrap_or(format!("zk{number}"))),
    );
    // Without HDFS, nothing else explains why a zoo.cfg was given.
    let explains_zoo_cfg = cluster.groups.is_empty() && cluster.has_zoo_cfg;
    let is_implied = explains_zoo_cfg && hosts.len() <= existing;
    let is_shared = !names.is_empty() || is_implied || is_local && (0 < existing || is_needed);
    if hosts.is_empty() && existing == 0 {
        return cluster.facts.lack(ZOOKEEPER, &gaps::ENSEMBLE, place);
    }
    if is_shared {
        hosts.iter().for_each(|host| cluster.facts.refer(ZOOKEEPER, host, place));
    }
    if is_shared && names.is_empty() {
        return draft.note(place, &format!("assuming {key} names the ensemble of the other files"));
    }
    // The other system's ensemble may be unknown, but nothing says that it is this one.
    let is_separate = !is_shared && (0 < existing || is_needed && !explains_zoo_cfg);
    if !is_shared {
        let group = is_separate.then(|| family.to_string());
        let prefix = group.as_ref().map_or(String::new(), |group| format!("{group}-"));
        for (number, host) in (1..).zip(&hosts) {
            let name = format!("{prefix}zk{number}");
            let server =
                ImportedProcess { role: ZOOKEEPER, name: Some(name.clone()), group: group.clone() };
            cluster.facts.state(host, server, place);
            names.push(name);
        }
    } else if names.len() < hosts.len() {
        draft.note(place, &format!("ignoring the servers of {key} that the ensemble lacks"));
    }
    if is_separate || names.len() < draft.cluster.count(ZOOKEEPER) {
        let setting = format!("hadr.{family}.zookeeper-servers");
        draft.add_setting(family, &setting, &names.join(","), place);
    }
}
