//! The stores whose data a service uses, and the description of their unavailable part.

use hadr_core::model::Placed;
use hadr_kafka::client_keys::{ACKS, Acks};
use hadr_status::{Access, Outlook, Probe, ShardProbe, Shortfall, Store, View, Wait};

use super::servers::{Servers, abridged};
use super::service_of;

pub(super) const BROKER: &str = "kafka-broker";
pub(super) const DATANODE: &str = "datanode";
pub(super) const ELASTICSEARCH: &str = "elasticsearch";
pub(super) const REGION_SERVER: &str = "hbase-regionserver";
pub(super) const TSERVER: &str = "kudu-tserver";

/// A store and the processes that access it.
type Use<'a> = (Store, Vec<&'a Placed>);

pub(super) fn used_by<'a>(view: &'a dyn View, client: &'a Placed) -> Vec<Use<'a>> {
    let direct = |role, access| uses(view, role, access, vec![client]);
    let files_of = |role| uses(view, DATANODE, Access::Single, Servers::of(view, client, role).all);
    match service_of(client) {
        "kafka-produce" if client.config.get(ACKS) == Acks::All => {
            direct(BROKER, Access::Replicated)
        }
        "kafka-produce" => direct(BROKER, Access::Single),
        "es-index" => direct(ELASTICSEARCH, Access::Replicated),
        "es-search" => direct(ELASTICSEARCH, Access::Single),
        "kudu-upsert" => direct(TSERVER, Access::Replicated),
        "hbase-read" | "hbase-write" => {
            [direct(REGION_SERVER, Access::Single), files_of(REGION_SERVER)].concat()
        }
        // Writers count too: they are often the only workload, and stand for the jobs of a cluster.
        "hdfs-read" | "hdfs-write" | "hdfs-stream" => direct(DATANODE, Access::Single),
        "sql-query" | "sql-first-query" => files_of("impalad"),
        "hive-query" => files_of("hiveserver2"),
        "hms-ddl" | "hms-alter" | "hive-ddl" | "sql-ddl" | "sql-insert" => {
            let metastores = Servers::of(view, client, "metastore").all;
            let users = if metastores.is_empty() { vec![client] } else { metastores };
            match view.metastore_store() {
                TSERVER => uses(view, TSERVER, Access::Replicated, users),
                REGION_SERVER => uses(view, REGION_SERVER, Access::Single, users),
                _ => Vec::new(),
            }
        }
        _ => Vec::new(),
    }
}

fn uses<'a>(
    view: &'a dyn View,
    role: &'static str,
    access: Access,
    users: Vec<&'a Placed>,
) -> Vec<Use<'a>> {
    // DataNodes may serve several nameservices, so a block pool is named after its NameNodes.
    let named_after = if role == DATANODE { "namenode" } else { role };
    let of_group = |users: &[&'a Placed]| {
        let first = *Servers::of(view, users[0], named_after).all.first()?;
        Some((Store::new(role, first.group.as_deref(), access), users.to_vec()))
    };
    users.chunk_by(|one, other| one.group == other.group).filter_map(of_group).collect()
}

pub(super) fn probe(view: &dyn View, store: &Store) -> Option<Box<dyn Probe>> {
    let group = store.group.as_deref();
    if store.role == DATANODE {
        return hadr_hdfs::internal::probe(view, group);
    }
    let servers = view.population().of_group(store.role, group).map(|server| server.process);
    let probe = ShardProbe::new(servers.collect(), store.access);
    Some(Box::new(if store.role == ELASTICSEARCH { probe.forwarding() } else { probe }))
}

/// Explains why blocks are unavailable on DataNodes that are running.
pub(super) fn stalled_datanodes(view: &dyn View, store: &Store) -> Option<Wait> {
    let stalled = view.population().of_role(DATANODE).filter(|one| {
        (one.group.is_none() || one.group == store.group) && view.is_disk_stalled(one.process)
    });
    let names = abridged(stalled.map(|one| one.name.clone()), ", ");
    (store.role == DATANODE && !names.is_empty())
        .then(|| Wait::new(Outlook::NeedsRepair, format!("stalled DataNode disks ({names})")))
}

/// Returns `None` if no server is left to count the shards.
pub(super) fn wait(store: &Store, found: Shortfall) -> Option<Wait> {
    let (units, repair) = match store.role {
        BROKER if found.under_replicated == found.stranded => {
            ("Kafka partitions", "enough in-sync replicas (min.insync.replicas)")
        }
        BROKER => ("Kafka partitions", "in-sync replicas"),
        ELASTICSEARCH => ("Elasticsearch shards", "an in-sync copy"),
        REGION_SERVER => ("HBase regions", "a RegionServer"),
        TSERVER => ("Kudu tablets", "a majority of the replicas"),
        _ => ("HDFS blocks", "a reachable replica"),
    };
    let (outlook, what, count) = match found.stranded {
        0 => (Outlook::MayEnd, "the failover", found.unavailable),
        stranded => (Outlook::NeedsRepair, repair, stranded),
    };
    let about = if found.is_estimate { "about " } else { "" };
    (0 < found.total)
        .then(|| Wait::new(outlook, format!("{what} of {about}{count} of {} {units}", found.total)))
}
