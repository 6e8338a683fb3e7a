//! The configuration files of HDFS, and how a change to them takes effect.

use crate::config_files::{ConfigFile, KeyOrigin, Managed, Syntax};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, ANY_ORDER, Daemons, Keys, Limit, STANDBY_FIRST};
use crate::yarn::rollout::YARN_SITE;
use hadr_text::StaticPhrase;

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
        name: StaticPhrase::new("JournalNodes", "JournalNode"),
        order: StaticPhrase::new("waiting for each to accept edits", "每次都等它开始接受编辑"),
        reads: &[(HDFS_SITE, &["dfs.journalnode."]), KERBEROS],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 30,
        role: "namenode",
        name: StaticPhrase::new("NameNodes", "NameNode"),
        order: STANDBY_FIRST,
        reads: &[(CORE_SITE, ALL_KEYS), (HDFS_SITE, ALL_KEYS), KERBEROS],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 40,
        role: "zkfc",
        name: StaticPhrase::new("ZKFCs", "故障切换控制器（ZKFC）"),
        order: StaticPhrase::new(
            "the standby's first; restarting the active's causes a failover",
            "先重启备用节点上的；重启主节点上的会引发故障切换",
        ),
        reads: &[(CORE_SITE, ALL_KEYS), (HDFS_SITE, &["dfs.ha.", "ha.", "ipc."]), KERBEROS],
        has_own_files: true,
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 50,
        role: "datanode",
        name: StaticPhrase::new("DataNodes", "DataNode"),
        order: StaticPhrase::new("waiting for each to register", "每次都等它完成注册"),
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
        name: StaticPhrase::new("routers", "Router"),
        order: ANY_ORDER,
        reads: &[(CORE_SITE, ALL_KEYS), (HDFS_SITE, ALL_KEYS), KERBEROS],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] = &[CORE_CLIENT, HDFS_CLIENT];

pub(super) const LIMITS: &[Limit] = &[
    (
        (HDFS_SITE, &["dfs.replication"]),
        StaticPhrase::new(
            "existing files keep their replication: raise it with hdfs dfs -setrep -w 3 /",
            "已有文件的副本数不变，请用 `hdfs dfs -setrep -w 3 /` 提高",
        ),
    ),
    (
        (CORE_SITE, &["net.topology."]),
        StaticPhrase::new(
            "install the topology script first; existing blocks stay in their racks",
            "先安装拓扑脚本；已有数据块仍留在原机架",
        ),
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
