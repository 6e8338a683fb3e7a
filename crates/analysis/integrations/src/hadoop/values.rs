//! The values that Hadoop, Hive and the databases accept, although no model does.

use hadr_core::engine::config::Key;

/// The starts of the keys that upstream reads as numbers without checking their range.
const UNCHECKED_NUMBERS: [&str; 8] = [
    "dfs.client.block.write.replace-datanode-on-failure.min-replication",
    "dfs.federation.router.",
    "dfs.namenode.delegation.token.",
    "hadoop.kerberos.min.seconds.before.relogin",
    "hive.server2.long.polling.timeout",
    "hive.zookeeper.session.timeout",
    "ipc.client.connect.max.retries.on.sasl",
    "max_connections",
];
/// The keys that take PostgreSQL's fractions and units, such as `1.5GB` or `30min`.
const QUANTITIES: [&str; 4] =
    ["max_slot_wal_keep_size", "max_wal_size", "member_slots_ttl", "primary_start_timeout"];
const UNITS: [&str; 12] = ["", "B", "kB", "MB", "GB", "TB", "us", "ms", "s", "min", "h", "d"];
const HIVE_MECHANISMS: [&str; 8] =
    ["NOSASL", "NONE", "LDAP", "KERBEROS", "CUSTOM", "PAM", "SAML", "JWT"];

pub(super) fn accepts(key: &dyn Key, value: &str) -> bool {
    let name = key.name();
    let is_mechanism = |item: &str| HIVE_MECHANISMS.contains(&&*item.trim().to_uppercase());
    let is_quantity = |unit: &&str| {
        value.strip_suffix(unit).is_some_and(|number| number.trim().parse::<f32>().is_ok())
    };
    match name {
        "hive.server2.authentication" => value.split(',').all(is_mechanism),
        // Upstream loads any class on its class path.
        _ if name.starts_with("dfs.federation.router.") && name.ends_with(".class")
            || name == "hive.cluster.delegation.token.store.class" =>
        {
            value.contains('.')
        }
        _ if QUANTITIES.contains(&name) && UNITS.iter().any(is_quantity) => true,
        _ => {
            UNCHECKED_NUMBERS.iter().any(|start| name.starts_with(start))
                && value.parse::<i64>().is_ok()
        }
    }
}
