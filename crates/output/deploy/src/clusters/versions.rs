//! The releases whose behaviour and defaults a cluster's simulation had.

use std::collections::BTreeMap;

use hadr_plan::estate::Configuration;

use super::ClusterSetting;

/// Roles, and the section of a scenario that selects the release of each.
const SECTIONS: [(&str, &str); 11] = [
    ("namenode", "hdfs"),
    ("zookeeper", "zookeeper"),
    ("hbase_master", "hbase"),
    ("kafka_broker", "kafka"),
    ("kudu_master", "kudu"),
    ("metastore", "hive"),
    ("database", "mysql"),
    ("impalad", "impala"),
    ("hiveserver2_proxy", "haproxy"),
    ("impala_proxy", "haproxy"),
    ("kdc", "krb5"),
];

/// The names of the profiles, such as `hadoop-3.4`.
pub(super) fn simulated(
    roles: &BTreeMap<String, Vec<String>>,
    settings: &[ClusterSetting],
    own: &Configuration,
) -> Vec<String> {
    let registry = hadr_integrations::registry();
    let has_group_replication = settings.iter().any(|it| it.key == "group_replication_group_name");
    let profile = |section: &str| {
        // MariaDB, which is the default, has no Group Replication.
        if section == "mysql" && has_group_replication {
            return Some("mysql-8.4".to_owned());
        }
        let imported = own.settings.iter().find(|it| it.section == section && it.key == "profile");
        let default = registry.sections().find(|it| it.name == section)?.profiles.first()?;
        Some(imported.map_or(default.0, |setting| &setting.value).to_owned())
    };
    let present = SECTIONS.iter().filter(|(role, _)| roles.contains_key(*role));
    let mut profiles = Vec::from_iter(present.filter_map(|(_, section)| profile(section)));
    // Hive and Impala share their load balancer.
    profiles.dedup();
    profiles
}
