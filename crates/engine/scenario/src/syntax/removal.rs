//! Applies `topology.remove`, which deletes inherited roles from a document tree.
//!
//! Whatever only describes a role goes with it. Whatever uses the role stays, so that the reader
//! reports it.

use std::collections::BTreeSet;

use super::diagnostic::{SourcePos, SpannedError, nearest, shortened};
use super::tree::{Node, Table, Value};
use crate::vocabulary::Vocabulary;

/// One entry of `topology.remove`.
#[derive(Clone, Debug)]
pub(crate) struct Removal {
    pub(crate) role: String,
    pub(crate) place: SourcePos,
    /// The roles of everything that the entry was applied to.
    inherited: BTreeSet<String>,
}

impl Removal {
    /// Fails if there was no such role to remove.
    pub(crate) fn check(&self) -> Result<(), SpannedError> {
        if self.inherited.contains(&self.role) {
            return Ok(());
        }
        let known = Vec::from_iter(self.inherited.iter().map(String::as_str));
        let hint = match nearest(&self.role, &known) {
            Some(near) => format!("did you mean \"{near}\"?"),
            None if known.is_empty() => {
                "include a design that has the role, or delete this entry".to_string()
            }
            None => format!("delete this entry, or name one of: {}", known.join(", ")),
        };
        let role = shortened(&self.role);
        let message = format!("cannot remove \"{role}\": it is not an inherited role");
        Err(SpannedError::at(self.place, message).hint(hint))
    }
}

/// Takes `topology.remove` out of a document.
pub(super) fn take_removals(root: &mut Node) -> Result<Vec<Removal>, SpannedError> {
    let entry = table_at(root, &["topology"]).and_then(|topology| topology.remove("remove"));
    let Some(entry) = entry else { return Ok(Vec::new()) };
    let read = |node: &Node| {
        let role = node.text().ok_or_else(|| {
            SpannedError::at(node.place, format!("expected a role, found {}", node.kind()))
                .hint("for example, remove = [\"zkfc\", \"zookeeper\"]")
        })?;
        Ok(Removal { role: role.to_string(), place: node.place, inherited: BTreeSet::new() })
    };
    entry.node.list().unwrap_or(std::slice::from_ref(&entry.node)).iter().map(read).collect()
}

/// How removals are applied.
#[derive(Clone, Copy, Default)]
pub(crate) struct Remover<'a> {
    /// Without it, the overrides of numbered processes such as `nn1` are not recognised.
    pub(crate) vocabulary: Option<&'a Vocabulary>,
    /// A role that stays, to find out whether its removal causes an error.
    pub(crate) kept: Option<&'a str>,
}

impl Remover<'_> {
    /// Removes roles from `base`, before `later` is merged into it.
    pub(super) fn apply(self, removals: &mut [Removal], base: &mut Node, later: Option<&Node>) {
        if removals.is_empty() {
            return;
        }
        let inherited = roles(base);
        let mut vacated = BTreeSet::new();
        for removal in removals {
            removal.inherited.extend(inherited.iter().cloned());
            if inherited.contains(&removal.role) && self.kept != Some(&removal.role) {
                self.remove_overrides(&removal.role, base);
                for table in ["roles", "replace", "restart"] {
                    retain_entries(base, &["topology", table], |name| name != removal.role);
                }
                vacated.extend(remove_from_hosts(&removal.role, base));
            }
        }

        for document in [&*base].into_iter().chain(later) {
            vacated.retain(|host| !mentions(document, &format!("host:{host}")));
        }
        if let Some(hosts) = hosts_mut(base) {
            hosts.retain(|host| name_of(host).is_none_or(|name| !vacated.contains(name)));
        }
    }

    /// Removes the overrides of a role and of its processes.
    fn remove_overrides(self, role: &str, base: &mut Node) {
        let short = |role: &str| Some(self.vocabulary?.role(role)?.short);
        let is_shared = roles(base).iter().any(|it| it != role && short(it) == short(role));
        let prefix = short(role).filter(|_| !is_shared);
        let belongs = |name: &str| {
            let named = processes(base).find(|process| name_of(process) == Some(name));
            let number = prefix.and_then(|prefix| name.strip_prefix(prefix));
            let is_numbered = number.is_some_and(|number| number.parse::<u32>().is_ok());
            named.map_or(name == role || is_numbered, |process| role_of(process) == Some(role))
        };
        let overrides =
            base.get("override").and_then(Node::table).into_iter().flat_map(Table::keys);
        let removed = BTreeSet::from_iter(overrides.filter(|name| belongs(name)).cloned());
        retain_entries(base, &["override"], |name| !removed.contains(name));
    }
}

/// Removes a role's processes from the declared hosts. Returns the hosts that this leaves empty.
fn remove_from_hosts(role: &str, base: &mut Node) -> Vec<String> {
    let mut vacated = Vec::new();
    for host in hosts_mut(base).into_iter().flatten() {
        let Some(Value::List(runs)) = value_at(host, &["runs"]) else { continue };
        let was_in_use = !runs.is_empty();
        runs.retain(|process| role_of(process) != Some(role));
        if was_in_use && runs.is_empty() {
            vacated.extend(name_of(host).map(str::to_string));
        }
    }
    vacated
}

/// Filters the table at `path`, and removes it if that empties it.
fn retain_entries(root: &mut Node, path: &[&str], keeps: impl Fn(&str) -> bool) {
    let Some(table) = table_at(root, path).filter(|table| !table.is_empty()) else { return };
    table.retain(|name, _| keeps(name));
    if table.is_empty()
        && let Some((name, parent)) = path.split_last()
        && let Some(parent) = table_at(root, parent)
    {
        parent.remove(*name);
    }
}

fn roles(root: &Node) -> BTreeSet<String> {
    let counted = root.get("topology").and_then(|topology| topology.get("roles")?.table());
    let declared = processes(root).filter_map(role_of).map(str::to_string);
    counted.into_iter().flat_map(Table::keys).cloned().chain(declared).collect()
}

/// The entries of `runs` of all declared hosts.
fn processes(root: &Node) -> impl Iterator<Item = &Node> {
    let hosts = root.get("topology").and_then(|topology| topology.get("host")?.list());
    hosts.into_iter().flatten().filter_map(|host| host.get("runs")?.list()).flatten()
}

fn role_of(process: &Node) -> Option<&str> {
    process.get("role").unwrap_or(process).text()
}

fn name_of(node: &Node) -> Option<&str> {
    node.get("name")?.text()
}

/// Whether any string names the location, alone or as in `zkfc@host:h1`.
fn mentions(node: &Node, location: &str) -> bool {
    match &node.value {
        Value::Text(text) => text.ends_with(location),
        Value::List(items) => items.iter().any(|item| mentions(item, location)),
        Value::Table(table) => table.values().any(|entry| mentions(&entry.node, location)),
        Value::Number(_) | Value::Flag(_) => false,
    }
}

fn hosts_mut(root: &mut Node) -> Option<&mut Vec<Node>> {
    let Value::List(hosts) = value_at(root, &["topology", "host"])? else { return None };
    Some(hosts)
}

fn table_at<'a>(root: &'a mut Node, path: &[&str]) -> Option<&'a mut Table> {
    let Value::Table(table) = value_at(root, path)? else { return None };
    Some(table)
}

fn value_at<'a>(root: &'a mut Node, path: &[&str]) -> Option<&'a mut Value> {
    path.iter().try_fold(&mut root.value, |value, step| {
        let Value::Table(table) = value else { return None };
        Some(&mut table.get_mut(*step)?.node.value)
    })
}
