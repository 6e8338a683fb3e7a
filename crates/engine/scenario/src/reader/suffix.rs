//! Strips nameservice suffixes so that a cluster's configuration can be applied to another design.
//!
//! The longest suffix wins, as in Hadoop's `DFSUtil.setGenericConf`.

use std::collections::{BTreeMap, BTreeSet};

use crate::syntax::diagnostic::{SpannedError, shortened};
use crate::syntax::tree::{Entry, Node, Table, Value};

/// Removes the suffixes of nameservices that `design` lacks, in `section` or in all sections. For
/// per-NameNode keys such as addresses and directories, the first value is used.
///
/// # Errors
/// Fails if the nameservices have different values for a key.
pub(crate) fn strip_nameservice_suffixes(
    cluster: &mut Node,
    section: Option<&String>,
    design: &Node,
) -> Result<(), SpannedError> {
    let all = |root: &Node, field| root.get("topology").map(|node| field_values(node, field));
    let [own, designs, names] = [(&*cluster, "group"), (design, "group"), (cluster, "name")]
        .map(|(root, field)| all(root, field).unwrap_or_default());
    let foreign = &own - &designs;
    let Value::Table(root) = &mut cluster.value else { return Ok(()) };
    let Some(Value::Table(sections)) = root.get_mut("config").map(|entry| &mut entry.node.value)
    else {
        return Ok(());
    };
    let selected = sections.iter_mut().filter(|(name, _)| section.is_none_or(|only| only == *name));
    for (_, section) in selected {
        let Value::Table(keys) = &mut section.node.value else { continue };
        for (bare, mut entries) in take_suffixed(keys, |name| strip_suffix(name, &foreign)) {
            let last = entries.pop().expect("some key had this name");
            let differs = |other: &Entry| other.node.scalar() != last.node.scalar();
            if entries.len() + 1 < foreign.len() || entries.iter().any(differs) {
                let message =
                    format!("the nameservices have different values for \"{}\"", shortened(&bare));
                let hint =
                    "the design uses other nameservice names; set one value without a suffix";
                return Err(SpannedError::at(last.place, message).hint(hint));
            }
            keys.insert(bare, last);
        }
        let per_namenode =
            take_suffixed(keys, |name| strip_suffix(strip_suffix(name, &names)?, &foreign));
        keys.extend(per_namenode.into_iter().map(|(bare, mut entries)| (bare, entries.remove(0))));
    }
    Ok(())
}

/// Strips the last component of `name` if it is in `suffixes`.
fn strip_suffix<'a>(name: &'a str, suffixes: &BTreeSet<String>) -> Option<&'a str> {
    name.rsplit_once('.').filter(|(_, last)| suffixes.contains(*last)).map(|(bare, _)| bare)
}

/// Removes the suffixed keys and groups them by unsuffixed name.
fn take_suffixed(
    keys: &mut Table,
    bare: impl Fn(&str) -> Option<&str>,
) -> BTreeMap<String, Vec<Entry>> {
    let mut taken: BTreeMap<String, Vec<Entry>> = BTreeMap::new();
    for (name, entry) in keys.extract_if(.., |name, _| bare(name).is_some()) {
        taken.entry(bare(&name).unwrap_or_default().to_string()).or_default().push(entry);
    }
    taken
}

/// Every value of a field, at any depth.
fn field_values(node: &Node, field: &str) -> BTreeSet<String> {
    match &node.value {
        Value::Table(table) => {
            let own = node.get(field).and_then(Node::text).map(str::to_string);
            table.values().flat_map(|entry| field_values(&entry.node, field)).chain(own).collect()
        }
        Value::List(items) => items.iter().flat_map(|item| field_values(item, field)).collect(),
        Value::Text(_) | Value::Number(_) | Value::Flag(_) => BTreeSet::new(),
    }
}
