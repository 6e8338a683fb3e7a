//! Reads `domain` and `[hosts]`, which give the hosts of a plan their real names.

use std::collections::BTreeMap;

use hadr_scenario::syntax::diagnostic::{Sources, SpannedError};
use hadr_scenario::syntax::tree::{Entry, Node};

use super::keys::top;
use super::table::{Fields, refuse_option};
use super::values::{self, Read, expected};

/// The limits of RFC 1035.
const LABEL_BYTES_MAX: usize = 63;
const NAME_BYTES_MAX: usize = 253;
/// Leaves room for any label and its dot.
const DOMAIN_BYTES_MAX: usize = NAME_BYTES_MAX - LABEL_BYTES_MAX - 1;

#[derive(Clone, Debug)]
pub struct HostNames {
    pub domain: String,
    /// By placeholder.
    pub given: BTreeMap<String, GivenName>,
}

#[derive(Clone, Debug)]
pub struct GivenName {
    /// In lower case, and with its domain.
    pub name: String,
    pub line: usize,
}

impl HostNames {
    /// The full name of the host with this placeholder.
    pub fn of(&self, placeholder: &str) -> String {
        match self.given.get(placeholder) {
            Some(given) => given.name.clone(),
            None => format!("{placeholder}.{}", self.domain),
        }
    }

    pub(super) fn read(estate: Fields<'_>, sources: &Sources) -> Read<HostNames> {
        let domain = estate.get(&top::DOMAIN)?;
        let table = estate.node_of(&top::HOSTS).map(|node| {
            let hint = "write [hosts], and below it lines such as lake-master1 = \"nn1\"";
            node.table().ok_or_else(|| expected(node, "a table").hint(hint))
        });
        let table = table.transpose()?;

        // In the order of the file, so that an error points at the second of two equal names.
        let mut entries = Vec::from_iter(table.into_iter().flatten());
        entries.sort_by_key(|(_, entry)| entry.place);
        let mut given = BTreeMap::new();
        let mut placeholders = BTreeMap::new();
        for (placeholder, entry) in entries {
            check_placeholder(placeholder, entry)?;
            let name = dns_name(&entry.node, NAME_BYTES_MAX)?;
            let name = if name.contains('.') { name } else { format!("{name}.{domain}") };
            if let Some(other) = placeholders.insert(name.clone(), placeholder) {
                let message = format!("{other} and {placeholder} both have the name {name}");
                let hint = "give each its own host, because the plan lets them fail separately";
                return Err(SpannedError::at(entry.node.place, message).hint(hint));
            }
            let line = sources.line_and_column(entry.place).0;
            given.insert(placeholder.clone(), GivenName { name, line });
        }
        Ok(HostNames { domain, given })
    }
}

pub(super) fn domain(node: &Node) -> Read<String> {
    dns_name(node, DOMAIN_BYTES_MAX)
}

fn check_placeholder(placeholder: &str, entry: &Entry) -> Read<()> {
    refuse_option(placeholder, entry, "[hosts]")?;
    // TOML reads a key with dots as nested tables.
    let has_dots = entry.node.table().is_some();
    if has_dots || label_fault(placeholder).is_some() || placeholder.contains(char::is_uppercase) {
        let error = SpannedError::at(entry.place, "expected a placeholder, such as lake-master1");
        return Err(error.hint("copy a host from the plan's inventory.ini, without its domain"));
    }
    Ok(())
}

/// Why `label` cannot stand between the dots of a host name (RFC 1123).
fn label_fault(label: &str) -> Option<String> {
    if let Some(other) = label.chars().find(|c| !c.is_ascii_alphanumeric() && *c != '-') {
        Some(format!("it has {other:?}"))
    } else if label.is_empty() {
        Some("it has an empty part".to_owned())
    } else if LABEL_BYTES_MAX < label.len() {
        Some(format!("a part is longer than {LABEL_BYTES_MAX} characters"))
    } else if label.starts_with('-') || label.ends_with('-') {
        Some("a part starts or ends with a hyphen".to_owned())
    } else {
        None
    }
}

/// In lower case, and without the dot of the root. It is safe in any command and file.
fn dns_name(node: &Node, bytes_max: usize) -> Read<String> {
    let text = values::text(node)?;
    let name = text.strip_suffix('.').unwrap_or(text).to_ascii_lowercase();
    let refused = |cause: String, hint: &str| {
        Err(SpannedError::at(node.place, format!("this is not a DNS name: {cause}")).hint(hint))
    };
    if let Some(cause) = name.split('.').find_map(label_fault) {
        return refused(
            cause,
            "use ASCII letters, digits and hyphens, with dots between the parts",
        );
    }
    if bytes_max < name.len() {
        return refused(format!("it is longer than {bytes_max} characters"), "shorten it");
    }
    if name.rsplit('.').next().is_some_and(|last| last.bytes().all(|byte| byte.is_ascii_digit())) {
        let cause = "it ends in a number, as an IP address does".to_owned();
        return refused(cause, "use the name that resolves to the address");
    }
    Ok(name)
}
