//! The configuration files of YARN, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::hdfs::rollout::{CORE_CLIENT, CORE_SITE, HDFS_CLIENT};
use crate::kerberos::rollout::KERBEROS;
use crate::rollout::{ALL_KEYS, Daemons, Keys, Limit, STANDBY_FIRST};
use hadr_text::StaticPhrase;

pub(crate) const YARN_SITE: ConfigFile = ConfigFile {
    name: "yarn-site.xml",
    fragment: "changes/yarn-site.fragment.xml",
    syntax: Syntax::Xml,
    managed: Some(Managed {
        cloudera: "YARN Service and YARN Client",
        cloudera_file: Some("yarn-site.xml"),
        ambari: Some("YARN > Custom yarn-site"),
    }),
    takes: |key| {
        key.family == "hadoop" && (key.section == "yarn" || key.path.ends_with("yarn-site.xml"))
    },
};

pub(super) const DAEMONS: &[Daemons] = &[
    Daemons {
        rank: 70,
        role: "resourcemanager",
        name: StaticPhrase::new("ResourceManagers", "ResourceManager"),
        order: STANDBY_FIRST,
        reads: &[(YARN_SITE, ALL_KEYS), (CORE_SITE, ALL_KEYS), HDFS_CLIENT, KERBEROS],
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 80,
        role: "nodemanager",
        name: StaticPhrase::new("NodeManagers", "NodeManager"),
        order: StaticPhrase::new(
            "which ends their containers unless NodeManager recovery is enabled",
            "除非开启了 NodeManager 恢复，其容器会被终止",
        ),
        reads: &[
            (YARN_SITE, &["ipc.", "yarn.client.", "yarn.nodemanager."]),
            CORE_CLIENT,
            KERBEROS,
        ],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] =
    &[(YARN_SITE, &["ipc.", "yarn.client.", "yarn.resourcemanager.connect."])];

pub(super) const LIMITS: &[Limit] = &[(
    (YARN_SITE, &["yarn.resourcemanager.recovery.", "yarn.resourcemanager.store."]),
    StaticPhrase::new(
        "applications that are running at the first restart are not recovered",
        "第一次重启时正在运行的应用不会被恢复",
    ),
)];
