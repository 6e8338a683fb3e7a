//! Derives HDFS routers from `hdfs-rbf-site.xml` and from the nameservice under which clients list
//! them.
//!
//! Follows Hadoop 3.4.1 `RBFConfigKeys` and `Router.createNamenodeHeartbeatServices`.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::hadoop::resources::{ResolvedProperty, Resources};
use hadr_import::hadoop::{NAMENODE, RPC, SHARED_EDITS, ZOOKEEPER};
use hadr_import::host_and_port;
use hadr_import::importer::cluster::{Cluster, ImportedProcess, list};
use hadr_import::inventory::gaps::SAMPLED;
use hadr_import::inventory::hosts::HostTable;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_text::StaticPhrase;

use super::gaps;
use super::topology::ClusterBuilder;
use crate::zookeeper::import as zookeeper;

const ROUTER: &str = "router";
pub(crate) const PREFIX: &str = "dfs.federation.router.";
const ADDRESS: &str = "dfs.federation.router.rpc-address";
const MONITORED: &str = "dfs.federation.router.monitor.namenode";
const NAMESERVICES: &str = "dfs.nameservices";
const PROVIDER: &str = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider";
const ROUTERS_MAX: usize = 64;
/// Keys that name a class, with the modelled classes. The first replaces any other.
const CLASSES: [(&str, [&str; 2]); 2] = [
    ("store.driver.class", ["StateStoreZooKeeperImpl", "StateStoreFileImpl"]),
    (
        "fairness.policy.controller.class",
        ["NoRouterRpcFairnessPolicyController", "StaticRouterRpcFairnessPolicyController"],
    ),
];

pub(crate) struct Routers {
    /// The first router setting.
    place: SourcePos,
    /// The nameservice that lists the routers, and the keys of their addresses.
    nameservice: Option<(String, Vec<String>)>,
    /// `dfs.nameservices` as written.
    listed: Option<ResolvedProperty>,
    has_placeholder_namenodes: bool,
}

fn items(keys: &Resources, key: &str) -> Vec<String> {
    keys.scoped(key, &[]).map(|set| list(&set.value)).unwrap_or_default()
}

fn assume(keys: &mut Resources, name: &str, value: &str, place: SourcePos) {
    let (name, value) = (name.to_string(), value.to_string());
    let set = ResolvedProperty { name: name.clone(), value, is_blank: false, place, used: true };
    keys.properties.insert(name, set);
}

/// The NameNode ids in the monitor list, by nameservice.
fn monitored(keys: &mut Resources) -> BTreeMap<String, BTreeSet<String>> {
    let mut services: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let is_id = |id: &str| {
        !id.is_empty() && id.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
    };
    for entry in items(keys, MONITORED) {
        if !entry.splitn(2, '.').all(is_id) {
            // A router logs an entry that it cannot split, and starts.
            let note = format!(
                "ignoring {MONITORED}: expected NAMESERVICE.NAMENODE, separated by commas: \
                 ns1.nn1,ns1.nn2"
            );
            keys.notes.extend(keys.properties.remove(MONITORED).map(|set| (set.place, note)));
            return BTreeMap::new();
        }
        let mut parts = entry.split('.').map(str::to_string);
        services.entry(parts.next().unwrap_or_default()).or_default().extend(parts);
    }
    services
}

impl Routers {
    /// Looks for router settings. Hides the routers' nameservice until [`Routers::add`], so that
    /// they are not imported as NameNodes.
    pub(crate) fn find(keys: &mut Resources) -> Result<Option<Routers>, SpannedError> {
        let own = keys.properties.iter().filter(|(name, _)| name.starts_with(PREFIX));
        let Some(place) = own.map(|(_, set)| set.place).min() else { return Ok(None) };
        let monitored = monitored(keys);
        let address = keys.scoped(ADDRESS, &[]).filter(|set| !set.value.contains("${"));
        let is_invalid = |port: &str| port.parse::<u16>().is_err();
        if let Some(set) = address.filter(|set| host_and_port(&set.value).1.is_some_and(is_invalid))
        {
            let error = SpannedError::at(set.place, format!("{ADDRESS}: invalid port"));
            return Err(error.hint("expected HOST:PORT, such as 0.0.0.0:8888"));
        }
        let port_of = |key: &str| host_and_port(&keys.scoped(key, &[])?.value).1;
        let port = port_of(ADDRESS).unwrap_or("8888");
        let mut names = items(keys, NAMESERVICES);
        let internal = items(keys, "dfs.internal.nameservices");
        let candidates = names.iter().filter_map(|name| {
            let ids = items(keys, &format!("dfs.ha.namenodes.{name}"));
            let addresses = Vec::from_iter(ids.iter().map(|id| format!("{RPC}.{name}.{id}")));
            let has_namenodes = monitored.contains_key(name)
                || internal.contains(name)
                || keys.place(&format!("{SHARED_EDITS}.{name}")).is_some();
            let has_port = addresses.iter().all(|key| port_of(key) == Some(port));
            (!ids.is_empty() && has_port && !has_namenodes).then(|| (name.clone(), addresses))
        });
        let nameservice = candidates.max_by_key(|(name, _)| is_default(keys, name));
        let mut listed = keys.properties.get(NAMESERVICES).cloned();
        if let (Some((name, _)), Some(listed)) = (&nameservice, &listed) {
            names.retain(|other| other != name);
            assume(keys, NAMESERVICES, &names.join(","), listed.place);
        }
        let has_placeholder_namenodes = names.is_empty() && keys.place(RPC).is_none();
        if has_placeholder_namenodes {
            add_placeholder_namenodes(keys, monitored, place);
            listed = None;
        }
        Ok(Some(Routers { place, nameservice, listed, has_placeholder_namenodes }))
    }

    pub(crate) fn add(
        self,
        mut cluster: Cluster,
        keys: &mut Resources,
        table: &HostTable,
    ) -> Result<Cluster, SpannedError> {
        if let Some(listed) = &self.listed {
            let restored = ResolvedProperty { used: true, ..listed.clone() };
            keys.properties.insert(NAMESERVICES.to_string(), restored);
        }
        if self.has_placeholder_namenodes {
            let note = "these files have no NameNode addresses, so HA pairs are assumed; pass \
                        hdfs-site.xml too";
            cluster.note(self.place, note);
            for host in Vec::from_iter(cluster.hosts_of(NAMENODE).cloned()) {
                cluster.facts.doubt(
                    NAMENODE,
                    (&host, self.place),
                    StaticPhrase::new("no file has its address", "没有文件给出其地址"),
                );
            }
        }
        for (key, classes) in CLASSES {
            if let Some(set) = keys.scoped(&format!("{PREFIX}{key}"), &[])
                && !classes.iter().any(|class| set.value.ends_with(class))
            {
                let note = format!("this class is not modelled; using {} instead", classes[0]);
                cluster.note_unmodelled(set.place, &format!("{PREFIX}{key}: {note}"));
            }
        }
        let mut builder = ClusterBuilder::new(cluster, keys, table);
        let hosts = self.hosts(&mut builder)?;
        if ROUTERS_MAX < hosts.len() {
            builder.note(self.place, &format!("importing only the first {ROUTERS_MAX} routers"));
        }
        for (index, (host, place)) in hosts.iter().enumerate() {
            let facts = &mut builder.cluster.facts;
            match index < ROUTERS_MAX {
                true => facts.state(host, ImportedProcess::new(ROUTER), *place),
                false => facts.state_unmodelled(ROUTER, (host, *place), SAMPLED),
            }
        }
        self.add_state_store(&mut builder)?;
        Ok(builder.cluster)
    }

    fn hosts(
        &self,
        builder: &mut ClusterBuilder<'_>,
    ) -> Result<Vec<(String, SourcePos)>, SpannedError> {
        let own = builder.keys.take(ADDRESS);
        if let Some((name, addresses)) = &self.nameservice {
            builder.keys.take(&format!("dfs.ha.namenodes.{name}"));
            let place = builder.place(&addresses[0]);
            assume(builder.keys, "hadr.client.router-nameservice", name, place);
            if is_default(builder.keys, name) {
                builder.cluster.default_fs_note = None;
            } else {
                builder.note(place, "assuming all clients use the routers");
            }
            let host = |key: &String| {
                let address = builder.keys.take(key).unwrap_or_default();
                Ok((builder.host_of(&address, key)?, builder.place(key)))
            };
            return addresses.iter().map(host).collect();
        }
        let is_host = |address: &String| {
            !address.contains("${") && !["", "0.0.0.0", "::"].contains(&host_and_port(address).0)
        };
        builder.cluster.facts.lack(ROUTER, &gaps::ROUTERS, self.place);
        let own = own.filter(|it| is_host(it) && !self.has_placeholder_namenodes);
        let host = own.map(|address| builder.host_of(&address, ADDRESS)).transpose()?;
        Ok(Vec::from_iter(host.map(|host| (host, builder.place(ADDRESS)))))
    }

    fn add_state_store(&self, builder: &mut ClusterBuilder<'_>) -> Result<(), SpannedError> {
        let keys = ["dfs.federation.router.store.driver.zk.address", "hadoop.zk.address"];
        let set = keys.into_iter().find_map(|key| Some((key, builder.keys.take(key)?)));
        let (key, servers) = set.filter(|(_, value)| !value.contains("${")).unwrap_or_default();
        let servers = list(servers.split('/').next().unwrap_or_default());
        let hosts = servers.iter().take(ROUTERS_MAX).map(|server| builder.host_of(server, key));
        let hosts: BTreeSet<String> = hosts.collect::<Result<_, _>>()?;
        let place = builder.keys.place(key).unwrap_or(self.place);
        if 0 < builder.cluster.count(ZOOKEEPER) {
            if !builder.cluster.hosts_of(ZOOKEEPER).any(|host| hosts.contains(host)) {
                builder.note(self.place, "assuming the routers use the same ZooKeeper as HDFS");
            }
            hosts.iter().for_each(|host| builder.cluster.facts.refer(ZOOKEEPER, host, place));
        } else {
            for host in &hosts {
                builder.cluster.facts.state(host, ImportedProcess::new(ZOOKEEPER), place);
            }
            builder.cluster.facts.lack(ZOOKEEPER, &zookeeper::gaps::ENSEMBLE, place);
        }
        Ok(())
    }
}

fn is_default(keys: &Resources, name: &str) -> bool {
    keys.scoped("fs.defaultFS", &[]).is_some_and(|set| set.value.split('/').nth(2) == Some(name))
}

/// Describes the monitored nameservices as a client's `hdfs-site.xml` would.
fn add_placeholder_namenodes(
    keys: &mut Resources,
    mut services: BTreeMap<String, BTreeSet<String>>,
    place: SourcePos,
) {
    if services.is_empty() {
        services.insert("ns1".to_string(), BTreeSet::new());
    }
    assume(keys, NAMESERVICES, &Vec::from_iter(services.keys().cloned()).join(","), place);
    for (name, mut ids) in services {
        for id in ["nn1", "nn2"] {
            ids.extend((ids.len() < 2).then(|| id.to_string()));
        }
        for id in &ids {
            let host = format!("unknown-{name}-{id}").replace('_', "-");
            assume(keys, &format!("{RPC}.{name}.{id}"), &format!("{host}:8020"), place);
        }
        assume(keys, &format!("dfs.ha.namenodes.{name}"), &Vec::from_iter(ids).join(","), place);
        assume(keys, &format!("dfs.client.failover.proxy.provider.{name}"), PROVIDER, place);
    }
}
