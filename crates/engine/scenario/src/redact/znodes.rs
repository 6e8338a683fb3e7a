//! Removes passwords and their hashes from ZooKeeper credentials and ACLs.

use super::REDACTED;

/// Keeps each entry's scheme and user, and the permissions of an ACL entry.
pub(super) fn redact_digests(key: &str, value: &str) -> String {
    let is_acl = key.contains(".acl");
    if value.trim_start().starts_with('@') {
        return format!("@{REDACTED}");
    }
    let entries =
        value.split(',').map(str::trim).map(|entry| match Vec::from_iter(entry.split(':'))[..] {
            [""] => String::new(),
            ["world" | "sasl" | "auth" | "ip" | "x509", ..] if is_acl => entry.to_string(),
            ["digest", user, .., perms] if is_acl && perms.chars().all(|c| "rwcda".contains(c)) => {
                format!("digest:{user}:{REDACTED}:{perms}")
            }
            ["digest", user, _, ..] => format!("digest:{user}:{REDACTED}"),
            _ => REDACTED.to_string(),
        });
    Vec::from_iter(entries).join(",")
}
