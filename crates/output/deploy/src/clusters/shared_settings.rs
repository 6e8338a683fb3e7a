//! The user's settings that no simulation reads, but that a standby must share with production.

use hadr_plan::estate::ExistingCluster;

use super::ClusterSetting;

const HANDSHAKE: &str = "As in production. Otherwise the two clusters cannot connect.";
const ACCOUNTS: &str = "As in production, so that the same accounts have the same rights.";
const ZONES: &str = "As in production. Encryption zones get their keys here.";
const ACCEPTED: &str = "As in production, so that this cluster accepts all that a copy brings.";
const TABLES: &str = "As in production, so that new tables lie beside the others.";

/// Each section and key, and the reason.
const SHARED: [(&str, &str, &str); 21] = [
    ("core", "hadoop.rpc.protection", HANDSHAKE),
    ("core", "hadoop.security.auth_to_local", ACCOUNTS),
    ("core", "hadoop.security.auth_to_local.mechanism", ACCOUNTS),
    ("core", "hadoop.security.key.provider.path", ZONES),
    ("hdfs", "dfs.encryption.key.provider.uri", ZONES),
    ("hdfs", "dfs.data.transfer.protection", HANDSHAKE),
    ("hdfs", "dfs.encrypt.data.transfer", HANDSHAKE),
    ("hdfs", "dfs.encrypt.data.transfer.algorithm", HANDSHAKE),
    ("hdfs", "dfs.encrypt.data.transfer.cipher.suites", HANDSHAKE),
    ("hdfs", "dfs.encrypt.data.transfer.cipher.key.bitlength", HANDSHAKE),
    ("hdfs", "dfs.permissions.superusergroup", ACCOUNTS),
    ("hdfs", "dfs.namenode.acls.enabled", ACCEPTED),
    ("hdfs", "dfs.namenode.fs-limits.max-component-length", ACCEPTED),
    ("hdfs", "dfs.namenode.fs-limits.max-directory-items", ACCEPTED),
    ("hdfs", "dfs.namenode.fs-limits.min-block-size", ACCEPTED),
    ("hbase", "hbase.rpc.protection", HANDSHAKE),
    ("hive", "hive.metastore.warehouse.dir", TABLES),
    ("hive", "hive.metastore.warehouse.external.dir", TABLES),
    ("hive", "metastore.warehouse.dir", TABLES),
    ("hive", "metastore.warehouse.external.dir", TABLES),
    ("kafka", "message.max.bytes", ACCEPTED),
];

/// Adds those that `production` has to the `settings` of another cluster of its group. Returns the
/// keys whose value is not known.
pub(super) fn add(settings: &mut Vec<ClusterSetting>, production: &ExistingCluster) -> Vec<String> {
    let mut withheld = Vec::new();
    for (section, key, why) in SHARED {
        let is_written = production.written.iter().any(|it| it.0 == key && !it.1.is_empty());
        let is_read = settings.iter().any(|it| it.section == section);
        if !is_written || !is_read || settings.iter().any(|it| it.key == key) {
            continue;
        }
        let key = key.to_owned();
        let Some(value) = production.values.get(&key) else {
            withheld.push(key);
            continue;
        };
        let value = super::one_line(value, " ");
        settings.push(ClusterSetting {
            section,
            key,
            value,
            why,
            is_own: true,
            replaces_own: false,
        });
    }
    withheld
}
