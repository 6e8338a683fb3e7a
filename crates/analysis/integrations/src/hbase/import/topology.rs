//! Places HBase's daemons, and states what it needs of HDFS and ZooKeeper.

use std::collections::BTreeSet;

use hadr_import::formats::host_files::is_loopback;
use hadr_import::hadoop::{DATANODE, NAMENODE, ZOOKEEPER};
use hadr_import::importer::cluster::ImportedProcess;
use hadr_import::inventory::Need;
use hadr_import::inventory::gaps::SAMPLED;
use hadr_import::inventory::hosts::bounded_list;
use hadr_import::{Draft, host_and_port};
use hadr_scenario::syntax::diagnostic::SpannedError;

use super::{FAMILY, HBase, Hosts, MASTER, REGION_SERVER, gaps};
use crate::hdfs::import as hdfs;
use crate::zookeeper::import::shared_ensemble::{ConnectString, connect};

const QUORUM: &str = "hbase.zookeeper.quorum";
/// The number of daemons of each role that are simulated. More would not change a failover.
const DAEMONS_MAX: usize = 12;

/// The distinct hosts of a list, without `localhost`.
fn resolve(hosts: &Hosts, draft: &Draft<'_>) -> Result<Hosts, SpannedError> {
    let named = hosts.iter().filter(|(name, _)| !is_loopback(name));
    let named = named.map(|(name, at)| Ok((draft.table.host(name, *at)?, *at)));
    let mut hosts = named.collect::<Result<Hosts, SpannedError>>()?;
    let mut seen = BTreeSet::new();
    hosts.retain(|(host, _)| seen.insert(host.clone()));
    Ok(hosts)
}

/// The hosts in a list of addresses.
fn addresses(hbase: &mut HBase, key: &str) -> Result<Hosts, SpannedError> {
    let setting = hbase.keys.take(key).filter(|text| !text.contains("${"));
    let Some((text, place)) = setting.zip(hbase.keys.place(key)) else { return Ok(Vec::new()) };
    let read = |address: String| match host_and_port(&address) {
        (_, Some(port)) if port.parse::<u16>().is_err() => {
            Err(SpannedError::at(place, format!("{key}: invalid port"))
                .hint("expected HOST or HOST:PORT, separated by commas"))
        }
        (host, _) => Ok((host.to_string(), place)),
    };
    // A chroot may follow the last address.
    bounded_list(text.split('/').next().unwrap_or_default(), place)?.into_iter().map(read).collect()
}

pub(super) fn place(hbase: &mut HBase, draft: &mut Draft<'_>) -> Result<(), SpannedError> {
    let group = add_hdfs(hbase, draft);
    let process = |role| ImportedProcess { role, name: None, group: group.clone() };
    let first = hbase.first;
    let need = |role, gap| Need { group: group.clone(), ..Need::new(role, gap, first) };

    let mut masters = [addresses(hbase, "hbase.masters")?, hbase.masters.clone()].concat();
    // `start-hbase.sh` starts one Master on its own host, and one on each host in `backup-masters`.
    if resolve(&masters, draft)?.is_empty() && hbase.backup_masters.is_some() {
        draft.note(first, "assuming the first HBase Master has a host of its own");
        draft.cluster.facts.state_unnamed("unknown-hmaster1", process(MASTER), first);
    }
    masters.extend(hbase.backup_masters.iter().flatten().cloned());
    let masters = resolve(&masters, draft)?;
    let servers = resolve(hbase.servers.as_ref().unwrap_or(&Vec::new()), draft)?;
    for (role, hosts) in [(MASTER, &masters), (REGION_SERVER, &servers)] {
        let step = hosts.len().div_ceil(DAEMONS_MAX);
        if 1 < step {
            let (some, all) = (hosts.len().div_ceil(step), hosts.len());
            draft.note(first, &format!("simulating {role} on {some} of {all} hosts"));
        }
        for (index, (host, at)) in hosts.iter().enumerate() {
            match index % step {
                0 => draft.cluster.facts.state(host, process(role), *at),
                _ => draft.cluster.facts.state_unmodelled(role, (host, *at), SAMPLED),
            }
        }
    }
    draft.cluster.facts.need(need(MASTER, &gaps::HBASE_MASTERS));
    let gap = match servers.is_empty() && draft.cluster.count(DATANODE) != 0 {
        true => &gaps::REGION_SERVERS_ON_DATANODES,
        false => &gaps::REGION_SERVERS,
    };
    draft.cluster.facts.need(need(REGION_SERVER, gap));

    scale_minimum(hbase, servers.len(), draft);
    draft.add_workload(REGION_SERVER);
    add_zookeeper(hbase, draft)
}

/// Gives each RegionServer a region, once their number is settled.
pub(super) fn add_regions(draft: &mut Draft<'_>) {
    let lines = draft.settings.iter().filter(|(family, _)| *family == FAMILY);
    let place = lines.flat_map(|(_, lines)| lines).map(|line| line.place).min();
    let regions = draft.cluster.count(REGION_SERVER);
    if 0 < regions && draft.cluster.workload_roles.contains(REGION_SERVER) {
        let place = place.unwrap_or_default();
        draft.add_setting(FAMILY, "hadr.hbase.regions", &regions.to_string(), place);
    }
}

/// Lowers `mintostart` if it counts RegionServers that are not simulated. `known` is 0 if their
/// number is unknown.
fn scale_minimum(hbase: &mut HBase, known: usize, draft: &mut Draft<'_>) {
    let simulated = draft.cluster.count(REGION_SERVER);
    if let Some(set) =
        hbase.keys.properties.get_mut("hbase.master.wait.on.regionservers.mintostart")
        && let Ok(minimum @ 2..) = set.value.parse::<usize>()
        && (known == 0 || known != simulated)
    {
        set.value = minimum.saturating_mul(simulated).checked_div(known).unwrap_or(1).to_string();
        draft.note(set.place, &format!("using {} for the simulated RegionServers", set.value));
    }
}

/// Returns the nameservice that holds the WALs, if there are several.
fn add_hdfs(hbase: &mut HBase, draft: &mut Draft<'_>) -> Option<String> {
    let [root, wal, distributed] = ["hbase.rootdir", "hbase.wal.dir", "hbase.cluster.distributed"]
        .map(|key| hbase.keys.take(key).zip(hbase.keys.place(key)));
    if let Some((_, place)) = distributed.filter(|(value, _)| !value.eq_ignore_ascii_case("true")) {
        let note = "standalone HBase is not modelled; simulating a distributed cluster";
        draft.cluster.note_unmodelled(place, note);
    }
    let groups = Vec::from_iter(draft.cluster.groups.iter().flatten().cloned());
    let mut group = None;
    for (uri, place) in root.iter().chain(&wal).filter(|(uri, _)| uri.contains(":/")) {
        let authority =
            uri.strip_prefix("hdfs:").map(|rest| rest.strip_prefix("//").unwrap_or("/"));
        let name = authority.and_then(|rest| rest.split([':', '/']).next());
        group = groups.iter().find(|group| Some(group.as_str()) == name);
        if group.is_none() && name.is_none_or(|name| !name.is_empty() && !groups.is_empty()) {
            draft.note(*place, "simulating this directory in the cluster's first HDFS nameservice");
        }
    }
    draft.cluster.facts.lack(DATANODE, &hdfs::gaps::SUPPORTING_DATANODES, hbase.first);
    if !draft.cluster.facts.expects(NAMENODE) {
        draft.cluster.facts.lack(NAMENODE, &hdfs::gaps::SUPPORTING_NAMENODE, hbase.first);
    }
    group.filter(|_| 1 < groups.len()).cloned()
}

fn add_zookeeper(hbase: &mut HBase, draft: &mut Draft<'_>) -> Result<(), SpannedError> {
    let hosts = resolve(&addresses(hbase, QUORUM)?, draft)?;
    let hosts = Vec::from_iter(hosts.into_iter().map(|(host, _)| host));
    let (is_local, place) = (hosts.is_empty(), hbase.keys.place(QUORUM).unwrap_or(hbase.first));
    if !draft.cluster.facts.expects(ZOOKEEPER) {
        // These apply only to an ensemble that HBase starts.
        for name in ["tickTime", "initLimit", "syncLimit", "maxSessionTimeout"] {
            let key = format!("hbase.zookeeper.property.{name}");
            if let Some((value, at)) = hbase.keys.take(&key).zip(hbase.keys.place(&key)) {
                draft.add_setting(ZOOKEEPER, name, &value, at);
            }
        }
    }
    connect(draft, ConnectString { family: FAMILY, key: QUORUM, hosts, is_local, place });
    Ok(())
}
