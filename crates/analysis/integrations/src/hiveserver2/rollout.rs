//! How a change to the configuration of HiveServer2 takes effect.

use crate::hdfs::rollout::{CORE_CLIENT, HDFS_CLIENT};
use crate::hms::rollout::HIVE_SITE;
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, Daemons};
use hadr_text::StaticPhrase;

pub(super) const DAEMONS: &[Daemons] = &[Daemons {
    rank: 120,
    role: "hiveserver2",
    name: StaticPhrase::verbatim("HiveServer2"),
    order: StaticPhrase::new("which ends its sessions", "其会话会中断"),
    reads: &[(HIVE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    ..Daemons::PLAIN
}];
