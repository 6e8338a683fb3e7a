//! Lists the restarts that changes need, and the existing state that they do not change.

use hadr_check::{Design, Origin};
use serde::Serialize;

use super::changes::{Change, Edit};
use super::config_files::{
    CORE_SITE, ConfigFile, ELASTICSEARCH_YML, HBASE_SITE, HDFS_SITE, HIVE_SITE, IMPALA_FLAGS,
    KAFKA_PRODUCER, KAFKA_SERVER, KRB5_CONF, YARN_SITE, ZOO_CFG,
};

#[derive(Default, Serialize)]
pub struct Rollout {
    /// In order.
    pub restarts: Vec<Restart>,
    pub limits: Vec<Limit>,
}

#[derive(Serialize)]
pub struct Restart {
    pub daemons: &'static str,
    pub(crate) text: String,
}

/// What an edit alone does not achieve. The "after" figures assume that it has been done.
#[derive(PartialEq, Serialize)]
pub struct Limit {
    pub(crate) file: ConfigFile,
    pub text: &'static str,
}

/// A file, and the prefixes of the keys in it that a daemon reads.
type Keys = (ConfigFile, &'static [&'static str]);

const ALL: &[&str] = &[""];
const KERBEROS: Keys = (KRB5_CONF, ALL);
const IPC: Keys = (CORE_SITE, &["ipc."]);
const HDFS_CLIENT_KEYS: &[&str] =
    &["ipc.", "fs.", "dfs.client.", "dfs.replication", "dfs.datanode.socket."];
const CORE_CLIENT: Keys = (CORE_SITE, HDFS_CLIENT_KEYS);
const HDFS_CLIENT: Keys = (HDFS_SITE, HDFS_CLIENT_KEYS);

const ANY_ORDER: &str = "in any order";
const LEADER_LAST: &str = "the leader last, waiting for each to rejoin the quorum";
const STANDBY_FIRST: &str = "the standby first; fail over to it, then restart the other";

/// Each role with its name, the order among its daemons and what it reads. A service follows those
/// that it depends on.
const DAEMONS: &[(&str, &str, &str, &[Keys])] = &[
    ("zookeeper", "ZooKeeper", LEADER_LAST, &[(ZOO_CFG, ALL), KERBEROS]),
    (
        "journalnode",
        "JournalNodes",
        "waiting for each to accept edits",
        &[(HDFS_SITE, &["dfs.journalnode."]), KERBEROS],
    ),
    ("namenode", "NameNodes", STANDBY_FIRST, &[(CORE_SITE, ALL), (HDFS_SITE, ALL), KERBEROS]),
    (
        "zkfc",
        "ZKFCs",
        "the standby's first; restarting the active's causes a failover",
        &[(CORE_SITE, ALL), (HDFS_SITE, &["dfs.ha.", "ha.", "ipc."]), KERBEROS],
    ),
    (
        "datanode",
        "DataNodes",
        "waiting for each to register",
        &[
            IPC,
            (HDFS_SITE, &["dfs.datanode.", "dfs.client.socket-", "dfs.heartbeat.", "ipc."]),
            KERBEROS,
        ],
    ),
    ("router", "routers", ANY_ORDER, &[(CORE_SITE, ALL), (HDFS_SITE, ALL), KERBEROS]),
    (
        "resourcemanager",
        "ResourceManagers",
        STANDBY_FIRST,
        &[(YARN_SITE, ALL), (CORE_SITE, ALL), HDFS_CLIENT, KERBEROS],
    ),
    (
        "nodemanager",
        "NodeManagers",
        "which ends their containers unless NodeManager recovery is enabled",
        &[(YARN_SITE, &["ipc.", "yarn.client.", "yarn.nodemanager."]), CORE_CLIENT, KERBEROS],
    ),
    (
        "hbase-master",
        "HBase Masters",
        "the backups first",
        &[(HBASE_SITE, ALL), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    ),
    (
        "hbase-regionserver",
        "RegionServers",
        "moving the regions off each first",
        &[(HBASE_SITE, ALL), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    ),
    ("metastore", "Metastores", ANY_ORDER, &[(HIVE_SITE, ALL), CORE_CLIENT, HDFS_CLIENT, KERBEROS]),
    (
        "hiveserver2",
        "HiveServer2",
        "which ends its sessions",
        &[(HIVE_SITE, ALL), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    ),
    (
        "impalad",
        "Impala",
        "statestored, catalogd and then each impalad, which ends its queries",
        &[(IMPALA_FLAGS, ALL), (HIVE_SITE, ALL), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    ),
    ("kafka-controller", "KRaft controllers", LEADER_LAST, &[(KAFKA_SERVER, ALL)]),
    (
        "kafka-broker",
        "Kafka brokers",
        "waiting after each until no partition is under-replicated",
        &[(KAFKA_SERVER, ALL)],
    ),
    (
        "elasticsearch",
        "Elasticsearch nodes",
        "the elected master last, waiting for green health after each",
        &[(ELASTICSEARCH_YML, ALL)],
    ),
];

const HDFS_SERVERS: [&str; 4] = ["journalnode", "namenode", "zkfc", "datanode"];

const CLIENTS_NAME: &str = "clients";
const CLIENTS: &[Keys] = &[
    CORE_CLIENT,
    HDFS_CLIENT,
    KERBEROS,
    (YARN_SITE, &["ipc.", "yarn.client.", "yarn.resourcemanager.connect."]),
    (HBASE_SITE, &["hbase.client.", "hbase.rpc.", "hbase.zookeeper.", "zookeeper."]),
    (HIVE_SITE, &["metastore.client.", "hive.metastore.client.", "hive.zookeeper."]),
    (KAFKA_PRODUCER, ALL),
];

const LIMITS: &[(Keys, &str)] = &[
    (
        (KAFKA_SERVER, &["default.replication.factor", "min.insync.replicas"]),
        "existing topics keep their replicas: first reassign them to at least 3 brokers \
         (kafka-reassign-partitions.sh), or min.insync.replicas can block their writes",
    ),
    (
        (KAFKA_SERVER, &["offsets.topic."]),
        "an existing __consumer_offsets topic keeps its replicas: first reassign it to 3 brokers",
    ),
    (
        (KAFKA_SERVER, &["transaction.state."]),
        "an existing __transaction_state topic keeps its replicas: first reassign it to 3 brokers",
    ),
    (
        (KAFKA_SERVER, &["min.insync.replicas", "unclean.leader."]),
        "a value set on a topic or with kafka-configs.sh overrides this file",
    ),
    (
        (KAFKA_PRODUCER, &["request.timeout.ms"]),
        "admin clients and consumers have their own files: set request.timeout.ms there too",
    ),
    (
        (HDFS_SITE, &["dfs.replication"]),
        "existing files keep their replication: raise it with hdfs dfs -setrep -w 3 /",
    ),
    (
        (CORE_SITE, &["net.topology."]),
        "install the topology script first; existing blocks stay in their racks",
    ),
    ((HDFS_SITE, &["dfs.ha.automatic-failover."]), NEW_LOCK),
    ((HDFS_SITE, &["ha.zookeeper.parent-znode"]), NEW_LOCK),
    ((CORE_SITE, &["ha.zookeeper.parent-znode"]), NEW_LOCK),
    (
        (YARN_SITE, &["yarn.resourcemanager.recovery.", "yarn.resourcemanager.store."]),
        "applications that are running at the first restart are not recovered",
    ),
    (
        (ELASTICSEARCH_YML, &["cluster.routing.", "cluster.no_master_block"]),
        "the cluster settings API overrides this file; existing indices keep their own settings",
    ),
];
const NEW_LOCK: &str =
    "this cannot be rolled: stop all ZKFCs, and run hdfs zkfc -formatZK before you start them";

fn matches(edit: &Edit, (file, prefixes): &Keys) -> bool {
    edit.file == *file && prefixes.iter().any(|prefix| edit.name.starts_with(prefix))
}

impl Rollout {
    pub fn restarts_servers(&self) -> bool {
        self.restarts.iter().any(|step| step.daemons != CLIENTS_NAME)
    }

    pub(crate) fn of(design: &Design<'_>, changes: &[Change]) -> Rollout {
        let edits = || changes.iter().flat_map(|change| &change.edits);
        let is_edited = |keys: &Keys| edits().any(|edit| matches(edit, keys));

        let mut rollout = Rollout::default();
        for &(role, daemons, order, reads) in DAEMONS {
            let order = match design.of_role(role).count() {
                0 => continue,
                // These servers have other files.
                _ if design.origin == Origin::Client && HDFS_SERVERS.contains(&role) => continue,
                1 if role != "impalad" => "there is only one, so plan for an outage",
                _ => order,
            };
            if reads.iter().any(is_edited) {
                rollout.restarts.push(Restart { daemons, text: format!("{daemons}: {order}") });
            }
        }
        if CLIENTS.iter().any(is_edited) {
            let text = "clients: every application that uses these files".to_string();
            rollout.restarts.push(Restart { daemons: CLIENTS_NAME, text });
        }
        let limits = LIMITS.iter().filter(|(keys, _)| is_edited(keys));
        rollout.limits.extend(limits.map(|&((file, _), text)| Limit { file, text }));
        rollout.limits.dedup();
        rollout
    }
}
