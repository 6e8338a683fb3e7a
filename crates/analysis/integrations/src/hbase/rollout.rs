//! The configuration files of HBase, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::hdfs::rollout::{CORE_CLIENT, HDFS_CLIENT};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, Daemons, Keys};
use hadr_text::StaticPhrase;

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
        name: StaticPhrase::new("HBase Masters", "HBase Master"),
        order: StaticPhrase::new("the backups first", "先重启备用节点"),
        reads: &[(HBASE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 100,
        role: "hbase-regionserver",
        name: StaticPhrase::new("RegionServers", "RegionServer"),
        order: StaticPhrase::new("moving the regions off each first", "每次先迁走其上的 Region"),
        reads: &[(HBASE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] =
    &[(HBASE_SITE, &["hbase.client.", "hbase.rpc.", "hbase.zookeeper.", "zookeeper."])];
