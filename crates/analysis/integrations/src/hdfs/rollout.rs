//! The configuration files of HDFS, and how a change to them takes effect.

use crate::config_files::{ConfigFile, KeyOrigin, Managed, Syntax};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, ANY_ORDER, Daemons, Keys, Limit, STANDBY_FIRST};
use crate::yarn::rollout::YARN_SITE;

pub(crate) const CORE_SITE: ConfigFile = ConfigFile {
    name: "core-site.xml",
    fragment: "changes/core-site.fragment.xml",
    syntax: Syntax::Xml,
    managed: Some(Managed {
        cloudera: "Cluster-wide",
        cloudera_file: Some("core-site.xml"),
        ambari: Some("HDFS > Custom core-site"),
    }),
    takes: |key| is_hadoop(key) && !is_for_hdfs_site(key),
};

pub(super) const HDFS_SITE: ConfigFile = ConfigFile {
    name: "hdfs-site.xml",
    fragment: "changes/hdfs-site.fragment.xml",
    syntax: Syntax::Xml,
    managed: Some(Managed {
        cloudera: "HDFS Service and HDFS Client",
        cloudera_file: Some("hdfs-site.xml"),
        ambari: Some("HDFS > Custom hdfs-site"),
    }),
    takes: |key| is_hadoop(key) && is_for_hdfs_site(key),
};

const IPC: Keys = (CORE_SITE, &["ipc."]);

const HDFS_CLIENT_KEYS: &[&str] =
    &["ipc.", "fs.", "dfs.client.", "dfs.replication", "dfs.datanode.socket."];

pub(crate) const CORE_CLIENT: Keys = (CORE_SITE, HDFS_CLIENT_KEYS);

pub(crate) const HDFS_CLIENT: Keys = (HDFS_SITE, HDFS_CLIENT_KEYS);

pub(super) const DAEMONS: &[Daemons] = &[
    Daemons {
        rank: 20,
        role: "journalnode",
        name: "JournalNodes",
        order: "waiting for each to accept edits",
        reads: &[(HDFS_SITE, &["dfs.journalnode."]), KERBEROS],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 30,
        role: "namenode",
        name: "NameNodes",
        order: STANDBY_FIRST,
        reads: &[(CORE_SITE, ALL_KEYS), (HDFS_SITE, ALL_KEYS), KERBEROS],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 40,
        role: "zkfc",
        name: "ZKFCs",
        order: "the standby's first; restarting the active's causes a failover",
        reads: &[(CORE_SITE, ALL_KEYS), (HDFS_SITE, &["dfs.ha.", "ha.", "ipc."]), KERBEROS],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 50,
        role: "datanode",
        name: "DataNodes",
        order: "waiting for each to register",
        reads: &[
            IPC,
            (HDFS_SITE, &["dfs.datanode.", "dfs.client.socket-", "dfs.heartbeat.", "ipc."]),
            KERBEROS,
        ],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 60,
        role: "router",
        name: "routers",
        order: ANY_ORDER,
        reads: &[(CORE_SITE, ALL_KEYS), (HDFS_SITE, ALL_KEYS), KERBEROS],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] = &[CORE_CLIENT, HDFS_CLIENT];

pub(super) const LIMITS: &[Limit] = &[
    (
        (HDFS_SITE, &["dfs.replication"]),
        "existing files keep their replication: raise it with hdfs dfs -setrep -w 3 /",
    ),
    (
        (CORE_SITE, &["net.topology."]),
        "install the topology script first; existing blocks stay in their racks",
    ),
];

/// Whether the key is Hadoop's, and not left to YARN's own file.
fn is_hadoop(key: &KeyOrigin<'_>) -> bool {
    key.family == "hadoop" && !(YARN_SITE.takes)(key)
}

/// A key stays in the file that sets it.
fn is_for_hdfs_site(key: &KeyOrigin<'_>) -> bool {
    key.path.ends_with("hdfs-site.xml")
        || key.key.starts_with("dfs.") && !key.path.ends_with("core-site.xml")
}
