//! The configuration files of HBase, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::hdfs::rollout::{CORE_CLIENT, HDFS_CLIENT};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, Daemons, Keys};

pub(super) const HBASE_SITE: ConfigFile = ConfigFile {
    name: "hbase-site.xml",
    fragment: "changes/hbase-site.fragment.xml",
    syntax: Syntax::Xml,
    managed: Some(Managed {
        cloudera: "HBase Service and HBase Client",
        cloudera_file: Some("hbase-site.xml"),
        ambari: Some("HBase > Custom hbase-site"),
    }),
    takes: |key| key.family == "hbase",
};

pub(super) const DAEMONS: &[Daemons] = &[
    Daemons {
        rank: 90,
        role: "hbase-master",
        name: "HBase Masters",
        order: "the backups first",
        reads: &[(HBASE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 100,
        role: "hbase-regionserver",
        name: "RegionServers",
        order: "moving the regions off each first",
        reads: &[(HBASE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] =
    &[(HBASE_SITE, &["hbase.client.", "hbase.rpc.", "hbase.zookeeper.", "zookeeper."])];
