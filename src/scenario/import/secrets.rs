//! Secrets: what of an operator's files is not repeated in a scenario or a finding.
//!
//! Here: keys and values that hold passwords; JDBC addresses without theirs.
//! Never here: what a value means.
//! Modelled on: Hadoop `ConfigRedactor`, `hadoop.security.sensitive-config-keys`.

use crate::systems::hms::api::driver::{is_read, options};

const HIDDEN: &str = "(not shown)";
/// Parts of the names of keys whose values are secret.
const KEYS: [&str; 10] = [
    "password",
    "passwd",
    "pwd",
    "secret",
    "token",
    "credential",
    "account.key",
    "access.key",
    "encryption.key",
    "encrypt_key",
];
/// What stands before a password in an address.
const NAMES: [&str; 3] = ["password=", "passwd=", "pwd="];
/// Parts of values that hold a secret among other things.
const VALUES: [&str; 4] = ["password", "passwd", "pwd=", "auth "];

/// A value that counts, unless its key says that it is nobody's business.
pub(super) fn said_openly<'a>(key: &str, value: &'a str) -> &'a str {
    let key = key.to_lowercase();
    let is_secret = key.ends_with("auth") || KEYS.iter().any(|word| key.contains(word));
    if is_secret { HIDDEN } else { value }
}

/// A value that nothing reads: a look at it is enough to withhold it.
pub(super) fn repeated(key: &str, value: &str) -> String {
    let value = said_openly(key, value).trim();
    if value.starts_with("jdbc:") {
        return bare_address(value);
    }
    let lower = value.to_lowercase();
    let has_user = lower.split_once("://").is_some_and(|(_, rest)| rest.contains('@'));
    let is_secret = has_user || VALUES.iter().any(|word| lower.contains(word));
    if is_secret { HIDDEN } else { value }.to_string()
}

/// A JDBC address without anybody's password, and of its options those that are read.
pub(super) fn bare_address(url: &str) -> String {
    // Before an `@` stand user and password, with any mark in them; unless it is in an option.
    let named =
        |text: &str| NAMES.iter().filter_map(|name| text.to_ascii_lowercase().find(name)).min();
    let has_option =
        |text: &str| text.split_once(['?', ';']).is_some_and(|(_, rest)| rest.contains('='));
    let user =
        url.split_once('@').filter(|(before, _)| !has_option(before) && named(before).is_none());
    let without_user = user.map_or(url.to_string(), |(before, rest)| {
        let rest = rest.split(['?', ';']).next().and_then(|one| one.rsplit('@').next());
        let rest = rest.unwrap_or_default();
        match before.split_once("//") {
            Some((scheme, _)) => format!("{scheme}//{rest}"),
            // `jdbc:oracle:thin:user/password@servers`
            None => format!("{}:@{rest}", Vec::from_iter(before.split(':').take(3)).join(":")),
        }
    });
    let mut kept = without_user.split(['?', ';']).next().unwrap_or_default().to_string();
    kept.truncate(named(&kept).unwrap_or(kept.len()));
    for (name, value) in options(url).filter(is_read) {
        let mark = if kept.contains('?') { '&' } else { '?' };
        kept.push_str(&format!("{mark}{name}={value}"));
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_keeps_its_servers_and_what_is_read() {
        let url = "jdbc:mysql://hive:secret@db1:3306,db2/hive?password=secret&socketTimeout=60000";
        assert_eq!(bare_address(url), "jdbc:mysql://db1:3306,db2/hive?socketTimeout=60000");
        assert_eq!(bare_address("jdbc:sqlserver://db;password=x"), "jdbc:sqlserver://db");
        assert_eq!(bare_address("jdbc:db2://db/h:password=x@y;"), "jdbc:db2://db/h:");
        assert_eq!(bare_address("jdbc:mysql://u:a;b@c@db/h"), "jdbc:mysql://db/h");
        assert_eq!(bare_address("jdbc:mysql://u:a==@passwd-db/h"), "jdbc:mysql://passwd-db/h");
        assert_eq!(bare_address("jdbc:derby:;create=true"), "jdbc:derby:");
        assert_eq!(bare_address("jdbc:oracle:thin:u/p@//db/h"), "jdbc:oracle:thin:@//db/h");
    }

    #[test]
    fn what_nothing_reads_is_repeated_without_passwords() {
        for (key, value) in [
            ("stats", "auth admin:PW"),
            ("user", "admin insecure-password PW"),
            ("wsrep_sst_auth", "sst:PW"),
            ("primary_conninfo", "host=a password=PW"),
            ("fs.azure.account.key.x.blob.core.windows.net", "PW"),
            ("proxy", "http://me:PW@proxy"),
        ] {
            assert_eq!(repeated(key, value), HIDDEN, "{key}");
        }
        assert_eq!(repeated("hadoop.security.authentication", "kerberos"), "kerberos");
    }
}
