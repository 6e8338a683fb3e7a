//! The configuration files of Impala, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::hdfs::rollout::{CORE_CLIENT, HDFS_CLIENT};
use crate::hms::rollout::HIVE_SITE;
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, Daemons};
use hadr_text::StaticPhrase;

pub(super) const IMPALA_FLAGS: ConfigFile = ConfigFile {
    name: "impala.flags",
    fragment: "changes/impala.fragment.flags",
    syntax: Syntax::Flags,
    managed: Some(Managed {
        cloudera: "Impala Command Line Argument",
        cloudera_file: None,
        ambari: None,
    }),
    takes: |key| key.family == "impala",
};

pub(super) const DAEMONS: &[Daemons] = &[Daemons {
    rank: 130,
    role: "impalad",
    name: StaticPhrase::verbatim("Impala"),
    order: StaticPhrase::new(
        "statestored, catalogd and then each impalad, which ends its queries",
        "依次为 statestored、catalogd 和每个 impalad，后者的查询会中断",
    ),
    reads: &[(IMPALA_FLAGS, ALL_KEYS), (HIVE_SITE, ALL_KEYS), CORE_CLIENT, HDFS_CLIENT, KERBEROS],
    spans_roles: true,
    ..Daemons::PLAIN
}];
