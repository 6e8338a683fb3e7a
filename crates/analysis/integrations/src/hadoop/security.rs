//! Prepares the security keys of the site files, which are simulated only with a `krb5.conf`.

use hadr_hdfs::keys::security::{AUTHENTICATION, ZOOKEEPER_ACL, ZOOKEEPER_AUTH};
use hadr_hms::service_keys::{METASTORE_SASL, SERVER2_AUTHENTICATION};
use hadr_import::Draft;
use hadr_import::hadoop::KDC;
use hadr_scenario::redact::redact_setting;
use hadr_scenario::syntax::diagnostic::SourcePos;

/// The position of a setting that enables Kerberos.
pub(crate) fn kerberos_setting(draft: &Draft<'_>) -> Option<SourcePos> {
    let [hadoop, hive] = &draft.properties;
    let switches = [
        (hadoop, AUTHENTICATION.name, "kerberos"),
        (hive, SERVER2_AUTHENTICATION.name, "kerberos"),
        (hive, METASTORE_SASL.name, "true"),
        (hive, METASTORE_SASL.deprecated[0], "true"),
    ];
    switches.into_iter().find_map(|(keys, key, on)| {
        keys.properties
            .get(key)
            .filter(|set| set.value.to_lowercase().contains(on))
            .map(|set| set.place)
    })
}

/// Removes ZooKeeper passwords, and notes what cannot be simulated.
pub(crate) fn prepare(draft: &mut Draft<'_>) {
    let has_kdc = draft.cluster.count(KDC) != 0;
    if let Some(place) = kerberos_setting(draft).filter(|_| !has_kdc) {
        draft.note(place, "pass --krb5-conf to simulate Kerberos and TLS");
        draft.cluster.unassessed.push((place, hadr_import::inventory::unassessed::KERBEROS.into()));
    }
    let keys = &mut draft.properties[0];
    let is_znode_key =
        |name: &str| [ZOOKEEPER_ACL, ZOOKEEPER_AUTH].iter().any(|key| name.starts_with(key.name));
    let may_hide_password = keys.place("hadoop.security.credential.provider.path").is_some()
        && keys.place(ZOOKEEPER_AUTH.name).is_none();
    for old in keys.overridden.iter_mut().filter(|old| is_znode_key(&old.name)) {
        old.value = redact_setting(&old.name, &old.value);
    }
    for (name, set) in keys.properties.iter_mut().filter(|(name, _)| is_znode_key(name)) {
        let is_elsewhere = set.value.starts_with('@')
            || set.value.contains("${")
            || may_hide_password && set.value.contains("digest:");
        set.value = redact_setting(name, if is_elsewhere { "@" } else { &set.value });
        if is_elsewhere && has_kdc {
            keys.notes.push((
                set.place,
                format!("{name} depends on another file; assuming the ZKFCs have access"),
            ));
        }
    }
}
