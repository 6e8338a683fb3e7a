//! Derives addresses and host lists from the placement of an Ambari blueprint's components.

use hadr_import::formats::json::{items, text};
use hadr_import::hadoop::{DATANODE, NAMENODE, RPC, ZOOKEEPER};
use hadr_import::host_and_port;
use hadr_import::importer::cluster::list;
use hadr_import::inventory::Installed;
use hadr_import::inventory::unassessed::name_of_type;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};

use super::ambari::HostGroup;
use super::{BROKERS_MAX, Export, ExportedBroker, Settings, addresses};
use crate::hdfs::import::JOURNALNODE;
use crate::hiveserver2::import as hiveserver2;
use crate::hms::import::metastore::METASTORE;
use crate::zookeeper::import::ensembles::QUORUM;

type Hosts = Vec<(String, SourcePos)>;

const NODE_MANAGER: &str = "nodemanager";
/// The imported components whose number depends on the size of their groups, with their roles.
const SCALED: [(&str, &str); 9] = [
    ("DATANODE", DATANODE),
    ("JOURNALNODE", JOURNALNODE),
    ("ZOOKEEPER_SERVER", ZOOKEEPER),
    ("NODEMANAGER", NODE_MANAGER),
    ("HIVE_METASTORE", METASTORE),
    ("HIVE_SERVER", hiveserver2::SERVER),
    ("HBASE_MASTER", "hbase-master"),
    ("HBASE_REGIONSERVER", "hbase-regionserver"),
    ("KAFKA_BROKER", "kafka-broker"),
];
/// The other imported components.
const FIXED: [&str; 5] =
    ["NAMENODE", "SECONDARY_NAMENODE", "ZKFC", "RESOURCEMANAGER", "MYSQL_SERVER"];
/// The components that are imported from the addresses in the settings. Each has its role, and a
/// component that shows that the blueprint installs the service.
const NAMED_BY_SETTINGS: [(&str, &str, &str); 4] = [
    ("NAMENODE", NAMENODE, "NAMENODE"),
    ("JOURNALNODE", JOURNALNODE, "NAMENODE"),
    ("RESOURCEMANAGER", "resourcemanager", "RESOURCEMANAGER"),
    ("HIVE_METASTORE", METASTORE, "HIVE_METASTORE"),
];
/// The client libraries whose names do not end in `CLIENT`.
const LIBRARIES: [&str; 5] = ["PIG", "SQOOP", "HCAT", "SLIDER", "MAHOUT"];

fn hosts_of(groups: &[HostGroup<'_>], name: &str) -> Hosts {
    let placed = groups.iter().filter_map(|group| Some((group, group.component(name)?.place)));
    placed.flat_map(|(group, at)| group.hosts.iter().map(move |it| (it.clone(), at))).collect()
}

/// Sets an address unless the blueprint has one. The stacks' defaults name localhost.
fn derive(settings: &mut Settings, key: &str, hosts: &[(String, SourcePos)], form: (&str, &str)) {
    if !hosts.is_empty() && settings.get(key).is_none_or(|value| value.contains("localhost")) {
        settings.set(key, &addresses(hosts, form.0, form.1), hosts[0].1);
    }
}

/// `kafka` holds the `kafka-broker` configuration.
pub(super) fn add(
    groups: &[HostGroup<'_>],
    kafka: Settings,
    export: &mut Export,
) -> Result<(), SpannedError> {
    let port = shortened(export.zoo_cfg.get("clientPort").unwrap_or("2181"));
    let mut ensemble = hosts_of(groups, "ZOOKEEPER_SERVER");
    add_hdfs(groups, (&ensemble, &port), export)?;
    add_zookeeper(groups, &mut ensemble, export);
    add_hive(groups, export);
    add_yarn(groups, (&ensemble, &port), export);
    add_kafka(groups, kafka, (&ensemble, &port), export);
    export.hbase_masters = hosts_of(groups, "HBASE_MASTER");
    export.region_servers = hosts_of(groups, "HBASE_REGIONSERVER");
    if let Some((_, place)) = export.hbase_masters.first() {
        export.hbase_site.set_default("hbase.cluster.distributed", "true", *place);
    }
    groups.iter().for_each(|group| record_gaps(group, export));
    for (component, role, service) in NAMED_BY_SETTINGS {
        let hosts = hosts_of(groups, component).into_iter().map(|(host, _)| host).collect();
        if let Some(&(_, place)) = hosts_of(groups, service).first() {
            export.installed.push(Installed { role, hosts, place });
        }
    }
    Ok(())
}

/// Records the components that are left out, and those whose number is only a minimum.
fn record_gaps(group: &HostGroup<'_>, export: &mut Export) {
    for component in items(group.node, "components") {
        let name = text(component, "name");
        let is_library = name.ends_with("CLIENT") && name != "KERBEROS_CLIENT";
        match SCALED.iter().find(|(scaled, _)| *scaled == name) {
            Some((_, role)) => {
                export.minimums.extend(group.may_grow.then_some((*role, group.node.place)))
            }
            None if is_library || LIBRARIES.contains(&name) || FIXED.contains(&name) => {}
            None => export.unassessed.push((component.place, name_of_type(name))),
        }
    }
}

fn add_hdfs(
    groups: &[HostGroup<'_>],
    (ensemble, port): (&Hosts, &str),
    export: &mut Export,
) -> Result<(), SpannedError> {
    export.workers = hosts_of(groups, "DATANODE");
    let namenodes = hosts_of(groups, "NAMENODE");
    if export.hdfs_site.get("dfs.nameservices").is_some() {
        derive(&mut export.core_site, QUORUM, ensemble, ("", port));
        require_controllers(groups, export);
    } else if let Some((_, place)) = namenodes.get(1) {
        return Err(SpannedError::at(*place, "there are several NameNodes, but no nameservice")
            .hint("add dfs.nameservices and the other HA settings to hdfs-site"));
    } else {
        derive(&mut export.hdfs_site, RPC, &namenodes, ("", "8020"));
        let key = "dfs.namenode.secondary.http-address";
        derive(&mut export.hdfs_site, key, &hosts_of(groups, "SECONDARY_NAMENODE"), ("", "50090"));
    }
    Ok(())
}

/// A NameNode without a ZKFC is never promoted automatically.
fn require_controllers(groups: &[HostGroup<'_>], export: &mut Export) {
    let alone = groups.iter().filter(|group| group.component("ZKFC").is_none());
    let Some(namenode) = alone.filter_map(|group| group.component("NAMENODE")).next() else {
        return;
    };
    let settings = export.hdfs_site.0.iter_mut().chain(&mut export.core_site.0);
    for (_, flag) in
        settings.filter(|(key, _)| key.starts_with("dfs.ha.automatic-failover.enabled"))
    {
        if flag.0.eq_ignore_ascii_case("true") {
            *flag = ("false".to_string(), namenode.place);
            let note = "this NameNode has no failover controller, so failover is manual";
            export.notes.push((namenode.place, note.to_string()));
        }
    }
}

fn add_zookeeper(groups: &[HostGroup<'_>], servers: &mut Hosts, export: &mut Export) {
    // A blueprint may use real host names, which cannot be matched to its groups.
    let quorum = export.hdfs_site.get(QUORUM).or(export.core_site.get(QUORUM)).unwrap_or_default();
    let named = Vec::from_iter(list(quorum).iter().map(|it| host_and_port(it).0.to_string()));
    if groups.iter().flat_map(|group| &group.hosts).all(|host| !named.contains(host)) {
        servers.iter_mut().zip(named).for_each(|(server, name)| server.0 = name);
    }
    for (id, (host, place)) in (1_u32..).zip(&*servers) {
        export.zoo_cfg.set_default(&format!("server.{id}"), &format!("{host}:2888:3888"), *place);
    }
}

fn add_hive(groups: &[HostGroup<'_>], export: &mut Export) {
    let metastores = hosts_of(groups, "HIVE_METASTORE");
    derive(&mut export.hive_site, "hive.metastore.uris", &metastores, ("thrift://", "9083"));
    if let Some((host, place)) =
        hosts_of(groups, "MYSQL_SERVER").first().filter(|_| !metastores.is_empty())
    {
        let url = format!("jdbc:mysql://{host}");
        export.hive_site.set_default("javax.jdo.option.ConnectionURL", &url, *place);
    }
    export.hive_servers.hosts = hosts_of(groups, "HIVE_SERVER");
    if let Some((host, place)) = export.hive_servers.hosts.first() {
        export.hive_site.set_default(hiveserver2::BIND_HOST, host, *place);
    }
}

fn add_yarn(groups: &[HostGroup<'_>], (ensemble, port): (&Hosts, &str), export: &mut Export) {
    let (managers, site) = (hosts_of(groups, "RESOURCEMANAGER"), &mut export.yarn_site);
    let Some((_, place)) = managers.first() else { return };
    export.node_managers = hosts_of(groups, "NODEMANAGER");
    let key = |name: &str| format!("yarn.resourcemanager.{name}");
    let is_ha = site.get(&key("ha.enabled")).is_some_and(|on| on.eq_ignore_ascii_case("true"));
    let mut suffixes = vec![String::new()];
    if is_ha {
        let ids = Vec::from_iter((1..=managers.len()).map(|number| format!("rm{number}")));
        site.set_default(&key("ha.rm-ids"), &ids.join(","), *place);
        let ids = list(site.get(&key("ha.rm-ids")).unwrap_or_default());
        suffixes = ids.iter().map(|id| format!(".{id}")).collect();
        if site.get("hadoop.zk.address").is_none() {
            derive(site, &key("zk-address"), ensemble, ("", port));
        }
    }
    for (suffix, (host, place)) in suffixes.iter().zip(&managers) {
        let [name, address] = ["hostname", "address"].map(|name| key(name) + suffix);
        for key in [&name, &address] {
            if site.get(key).is_some_and(|value| value.contains("localhost")) {
                site.0.remove(key);
            }
        }
        site.set_default(&name, host, *place);
    }
}

fn add_kafka(
    groups: &[HostGroup<'_>],
    mut file: Settings,
    (ensemble, port): (&Hosts, &str),
    export: &mut Export,
) {
    let brokers = hosts_of(groups, "KAFKA_BROKER");
    let Some((_, place)) = brokers.first() else { return };
    derive(&mut file, "zookeeper.connect", ensemble, ("", port));
    file.set_default("log.dirs", "/kafka-logs", *place);
    export.note_broker_sample(brokers.len(), *place);
    let brokers = brokers.into_iter().take(BROKERS_MAX);
    export.brokers.extend(brokers.map(|(host, place)| ExportedBroker {
        host,
        place,
        lines: file.lines(),
    }));
}
