//! What a user's configuration files say about a cluster that runs today.

use std::collections::{BTreeMap, BTreeSet};

/// Empty if the estate names no files. Every name in it passes [`is_safe_name`].
#[derive(Clone, Debug, Default)]
pub struct ExistingCluster {
    /// Each role that the files show, and those of its hosts that they name.
    pub roles: BTreeMap<&'static str, Vec<ExistingHost>>,
    pub nameservice: Option<String>,
    /// The name of the Metastore's database.
    pub database: Option<String>,
    /// In the order of the NameNodes' hosts.
    pub namenode_ids: Vec<String>,
    /// By the names that `hadr-deploy` gives them, such as `namenode_http`.
    pub ports: BTreeMap<&'static str, u16>,
    /// Each key and value of the files, modelled or not. Keys are [`Self::plain_key`]s.
    pub written: BTreeSet<(String, String)>,
    /// The keys of `written` that have one value on all servers, unless it may hold a secret.
    pub values: BTreeMap<String, String>,
    /// For each file that a cluster manager generates, where the manager takes its settings.
    pub managed_files: BTreeMap<&'static str, String>,
    /// The keys whose values were redacted, so that no other cluster can use them.
    pub withheld: Vec<String>,
}

impl ExistingCluster {
    /// Whether the cluster already belongs to a realm.
    pub fn has_realm(&self) -> bool {
        let turns_on = |(key, value): &(String, String)| match &**key {
            "hadoop.security.authentication" | "hive.server2.authentication" => {
                value.to_lowercase().contains("kerberos")
            }
            "metastore.sasl.enabled" | "hive.metastore.sasl.enabled" => {
                value.eq_ignore_ascii_case("true")
            }
            _ => false,
        };
        self.roles.contains_key("kdc") || self.written.iter().any(turns_on)
    }

    /// The realm of the NameNodes' principal, or else that of any other.
    pub fn realm(&self) -> Option<&str> {
        let principals = self.values.iter().filter(|(key, _)| key.ends_with("principal"));
        let first = self.values.get("dfs.namenode.kerberos.principal");
        let mut principals = first.into_iter().chain(principals.map(|(_, value)| value));
        principals.find_map(|it| Some(it.rsplit_once('@')?.1).filter(|realm| is_safe_name(realm)))
    }

    /// The values that need no quotes in a command, such as most paths and principals.
    pub fn plain_values(&self) -> BTreeMap<String, String> {
        let is_plain = |value: &str| {
            !value.starts_with('-')
                && value.chars().all(|c| c.is_ascii_alphanumeric() || "-_./:@".contains(c))
        };
        self.values.clone().into_iter().filter(|(_, value)| is_plain(value)).collect()
    }

    /// One spelling for a flag, and for the options of MySQL, which take `-` for `_`.
    pub fn plain_key(key: &str) -> String {
        let key = key.trim_start_matches('-').trim_start_matches("loose-");
        if key.contains('.') { key.to_owned() } else { key.replace('-', "_") }
    }
}

#[derive(Clone, Debug)]
pub struct ExistingHost {
    pub name: String,
    /// `/SITE/RACK` or `/RACK`, if the files give one.
    pub location: Option<String>,
}

/// Whether a name from the user's files needs no quotes in a command, and cannot be an option.
pub fn is_safe_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}
