//! Takes the hosts, racks, ports and names that a plan's commands need from an imported cluster.

use std::collections::{BTreeMap, BTreeSet};

use hadr_check::Design;
use hadr_import::{Basis, Coverage, REDACTED, host_and_port};
use hadr_integrations::config_files::FILES;
use hadr_plan::estate::{ExistingCluster, ExistingHost, is_safe_name};
use hadr_scenario::reader::raw_settings::RawSetting;

/// Each port, and the starts of the keys that may give it. A server's own key comes first.
const PORT_KEYS: [(&str, &[&str]); 12] = [
    ("namenode", &["dfs.namenode.rpc-address", "fs.defaultFS"]),
    ("namenode_http", &["dfs.namenode.http-address"]),
    ("journalnode", &["dfs.journalnode.rpc-address", "dfs.namenode.shared.edits.dir"]),
    ("zookeeper", &["clientPort", "ha.zookeeper.quorum", "zookeeper.connect"]),
    ("resourcemanager", &["yarn.resourcemanager.address"]),
    ("hbase_master", &["hbase.master.port"]),
    ("hbase_regionserver", &["hbase.regionserver.port"]),
    ("kafka_broker", &["advertised.listeners", "listeners"]),
    ("kafka_controller", &["controller.quorum.voters", "controller.quorum.bootstrap.servers"]),
    ("metastore", &["hive.metastore.port", "hive.metastore.uris", "metastore.thrift.uris"]),
    ("database", &["javax.jdo.option.ConnectionURL"]),
    ("hiveserver2", &["hive.server2.thrift.port"]),
];

/// Describes the first cluster of each system, as [`crate::cluster_settings`] does.
pub fn read(cluster: &Design<'_>, coverage: &Coverage) -> ExistingCluster {
    let servers = || coverage.inventory.servers.iter().filter(|it| it.stand_in.is_none());
    let mut roles: BTreeMap<_, Vec<ExistingHost>> = BTreeMap::new();
    let mut first_groups = BTreeMap::new();
    let mut server_counts = BTreeMap::new();
    for server in servers() {
        let group = *first_groups.entry(server.role).or_insert(&server.group);
        let hosts = roles.entry(server.role).or_default();
        *server_counts.entry(server.role).or_default() += usize::from(*group == server.group);
        // Commands run on another machine, where these would name the wrong host.
        let is_local = ["localhost", "127.0.0.1", "0.0.0.0"].contains(&&*server.host);
        let is_usable = server.basis == Basis::Named && is_safe_name(&server.host) && !is_local;
        if is_usable && *group == server.group && hosts.iter().all(|it| it.name != server.host) {
            let location = location(cluster, &server.host);
            hosts.push(ExistingHost { name: server.host.clone(), location });
        }
    }

    let said = Vec::from_iter(cluster.said.iter().filter(|setting| setting.counts));
    let nameservice = first_groups.get("namenode").and_then(|group| group.as_deref());
    let nameservice = nameservice.filter(|name| is_safe_name(name));
    let ids_key = format!("dfs.ha.namenodes.{}", nameservice.unwrap_or_default());
    let ids = said.iter().filter(|it| it.name == ids_key).flat_map(|it| it.value.split(','));
    let ids = ids.map(str::trim).filter(|id| is_safe_name(id));
    let managed = FILES.iter().filter_map(|it| Some((it.name, it.place_in(coverage.manager?)?)));
    let ports = PORT_KEYS.iter().filter_map(|(name, keys)| Some((*name, port(&said, keys)?)));
    let written = said.iter().map(|it| (ExistingCluster::plain_key(&it.name), it.value.clone()));
    let written = written.collect();
    ExistingCluster {
        roles,
        server_counts,
        nameservice: nameservice.map(str::to_owned),
        database: database(&said).map(str::to_owned),
        namenode_ids: ids.map(str::to_owned).collect(),
        ports: ports.collect(),
        values: single_values(&written),
        written,
        managed_files: managed.collect(),
        final_keys: BTreeSet::new(),
        settings: crate::own_settings::read(&said),
    }
}

fn single_values(written: &BTreeSet<(String, String)>) -> BTreeMap<String, String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    written.iter().for_each(|(key, _)| *counts.entry(key).or_default() += 1);
    let is_known = |(key, value): &&(String, String)| {
        counts[key.as_str()] == 1 && !value.is_empty() && !value.contains(REDACTED)
    };
    written.iter().filter(is_known).cloned().collect()
}

/// The import names a rack `SITE-RACK`, puts racks without a site in `site1`, and gives a host
/// without a rack one whose name, or whose site's, starts with `unknown-`.
fn location(cluster: &Design<'_>, host: &str) -> Option<String> {
    let topology = &cluster.scenario.topology;
    let rack = &topology.racks[topology.hosts.iter().find(|it| it.name == host)?.rack];
    let site = topology.sites[rack.site].name.as_str();
    let rack = rack.name.strip_prefix(site)?.strip_prefix('-')?;
    let is_real = |name: &str| is_safe_name(name) && !name.starts_with("unknown-");
    let site_step = if site == "site1" { String::new() } else { format!("/{site}") };
    (is_real(site) && is_real(rack)).then(|| format!("{site_step}/{rack}"))
}

/// The name in a JDBC URL, if SQL needs no quotes for it.
fn database<'a>(said: &[&'a RawSetting]) -> Option<&'a str> {
    let url = said.iter().find(|it| it.name == "javax.jdo.option.ConnectionURL")?;
    let name = url.value.split(['?', ';']).next()?.split_once("://")?.1.split_once('/')?.1;
    Some(name).filter(|name| is_safe_name(name) && !name.contains(['-', '.']))
}

/// The first port in a number, an address or a list of URIs.
fn port(said: &[&RawSetting], keys: &[&str]) -> Option<u16> {
    let settings = keys.iter().flat_map(|key| said.iter().filter(|it| it.name.starts_with(*key)));
    let entries = settings.flat_map(|setting| setting.value.split([',', ';']));
    // A combined Kafka server also lists its controller's port, which clients cannot use.
    entries.filter(|entry| !entry.contains("CONTROLLER")).find_map(|entry| {
        let address = entry.rsplit("://").next()?.split('/').next()?;
        let (host, port) = host_and_port(address);
        port.unwrap_or(host).parse().ok()
    })
}
