//! The ZKFC's ZooKeeper identity and ACL (`ZKFailoverController.initZK`, `ZKUtil.parseACLs`).

use hadr_core::engine::config::Config;
use hadr_zookeeper::acl::{Acl, Credentials, Identity, Perms};

use crate::keys::security::{AUTHENTICATION, NAMENODE_PRINCIPAL, ZOOKEEPER_ACL, ZOOKEEPER_AUTH};

/// The scheme and user of `digest:user:secret` or `sasl:user/host@REALM`.
fn id_of(entry: &str) -> String {
    Vec::from_iter(entry.trim().split([':', '/', '@']).take(2)).join(":")
}

fn perms_of(entry: &str) -> Option<Perms> {
    let (_, letters) = entry.trim().split_once(':')?.1.rsplit_once(':')?;
    let all = [Perms::READ, Perms::WRITE, Perms::CREATE, Perms::DELETE, Perms::ADMIN];
    letters.chars().try_fold(Perms::NONE, |sum, letter| Some(sum.union(all["rwcda".find(letter)?])))
}

/// Returns `None` if the ZKFC needs no credentials.
pub(crate) fn credentials(config: &Config, has_kdc: bool) -> Result<Option<Credentials>, String> {
    let credentials = read(config, has_kdc)?.map(|(identity, acl)| Credentials::new(identity, acl));
    Ok(credentials.filter(|credentials| *credentials != Credentials::default()))
}

/// Whether the ACL is invalid, or keeps the ZKFC from using its own znodes.
pub fn is_locked_out(config: &Config, has_kdc: bool) -> bool {
    let needed = Perms::READ.union(Perms::WRITE).union(Perms::CREATE);
    !read(config, has_kdc)
        .is_ok_and(|found| found.is_none_or(|(identity, acl)| acl.permits(identity, needed)))
}

/// Returns `None` if access depends on a file, an IP address or a KDC that is not simulated.
fn read(config: &Config, has_kdc: bool) -> Result<Option<(Identity, Acl)>, String> {
    let (acl, auth) = (config.get(ZOOKEEPER_ACL), config.get(ZOOKEEPER_AUTH));
    if acl.starts_with('@') || auth.starts_with('@') || acl.contains("ip:") {
        return Ok(None);
    }
    let mut own = Vec::from_iter(auth.split_terminator(',').map(id_of));
    if config.get(AUTHENTICATION).eq_ignore_ascii_case("kerberos") {
        if !has_kdc && own.is_empty() {
            return Ok(None);
        }
        own.push(id_of(&format!("sasl:{}", config.get(NAMENODE_PRINCIPAL))));
        if own.iter().any(|id| id == "sasl:nn") {
            own.push("sasl:hdfs".to_string()); // The usual `auth_to_local` rule.
        }
    }
    let (mut world, mut entries) = (Perms::NONE, Vec::new());
    for entry in if acl.is_empty() { "auth::rwcda" } else { &acl }.split_terminator(',') {
        let invalid = || format!("{}: expected entries such as sasl:nn:rwcda", ZOOKEEPER_ACL.name);
        let perms = perms_of(entry).ok_or_else(invalid)?;
        match id_of(entry).as_str() {
            "world:anyone" => world = world.union(perms),
            id if id.starts_with("auth:") => {
                entries.extend(own.iter().map(|id| (id.clone(), perms)))
            }
            id => entries.push((id.to_string(), perms)),
        }
    }
    // A simulated ACL has one owner, so all listed users act as the first in alphabetical order.
    let named = |id: Option<&String>| id.map_or(Identity::ANONYMOUS, |id| Identity::named(id));
    let owner = named(entries.iter().map(|(id, _)| id).min());
    let listed = entries.iter().find(|(id, _)| own.contains(id));
    let identity = if listed.is_some() { owner } else { named(own.first()) };
    let perms = listed.or(entries.first()).map_or(Perms::NONE, |(_, perms)| *perms);
    Ok(Some((identity, Acl::new(owner, perms, world))))
}
