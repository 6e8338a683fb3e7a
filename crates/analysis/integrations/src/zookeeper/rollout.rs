//! The configuration files of ZooKeeper, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, Daemons, LEADER_LAST};
use hadr_text::StaticPhrase;

pub(super) const ZOO_CFG: ConfigFile = ConfigFile {
    name: "zoo.cfg",
    fragment: "changes/zoo.fragment.cfg",
    syntax: Syntax::Properties,
    managed: Some(Managed {
        cloudera: "ZooKeeper Server",
        cloudera_file: Some("zoo.cfg"),
        ambari: Some("ZooKeeper > Custom zoo.cfg"),
    }),
    takes: |key| key.family == "zookeeper",
};

pub(super) const DAEMONS: &[Daemons] = &[Daemons {
    rank: 10,
    role: "zookeeper",
    name: StaticPhrase::verbatim("ZooKeeper"),
    order: LEADER_LAST,
    reads: &[(ZOO_CFG, ALL_KEYS), KERBEROS],
    ..Daemons::PLAIN
}];
