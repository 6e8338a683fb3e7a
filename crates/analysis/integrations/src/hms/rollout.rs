//! The configuration files of the Hive Metastore, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::hdfs::rollout::{CORE_CLIENT, HDFS_CLIENT};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, ANY_ORDER, Daemons, Keys};
use hadr_text::StaticPhrase;

pub(crate) const HIVE_SITE: ConfigFile = ConfigFile {
    name: "hive-site.xml",
    fragment: "changes/hive-site.fragment.xml",
    syntax: Syntax::Xml,
    managed: Some(Managed {
        cloudera: "Hive Service and Hive Client",
        cloudera_file: Some("hive-site.xml"),
        ambari: Some("Hive > Custom hive-site"),
    }),
    takes: |key| key.family == "hive",
};

pub(super) const DAEMONS: &[Daemons] = &[Daemons {
    rank: 110,
    role: "metastore",
    name: StaticPhrase::new("Metastores", "Metastore"),
    order: ANY_ORDER,
    reads: &[(HIVE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    ..Daemons::PLAIN
}];

pub(super) const CLIENT_KEYS: &[Keys] =
    &[(HIVE_SITE, &["metastore.client.", "hive.metastore.client.", "hive.zookeeper."])];
