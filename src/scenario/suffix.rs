//! Suffix: keys that end in the name of one cluster's nameservice, laid over another design.
//!
//! Here: which of them lose their suffix, and which are refused.
//! Never here: which keys may have one (`settings`).
//! Modelled on: Hadoop `DFSUtil.setGenericConf`: the longest suffix wins.

use std::collections::{BTreeMap, BTreeSet};

use super::complaint::{Wrong, shortened};
use super::tree::{Entry, Node, Table, Value};

/// Makes the keys of a cluster's nameservices those of every one of a design, in one section or in
/// all. Of keys for single NameNodes, their addresses and folders, the first stands for all.
///
/// # Errors
/// The cluster's nameservices do not agree on a key.
pub(super) fn for_any_nameservice(
    cluster: &mut Node,
    section: Option<&String>,
    design: &Node,
) -> Result<(), Wrong> {
    let all = |root: &Node, field| root.get("topology").map(|node| named(node, field));
    let [own, designs, names] = [(&*cluster, "group"), (design, "group"), (cluster, "name")]
        .map(|(root, field)| all(root, field).unwrap_or_default());
    let foreign = &own - &designs;
    let Value::Table(root) = &mut cluster.value else { return Ok(()) };
    let Some(Value::Table(sections)) = root.get_mut("config").map(|one| &mut one.node.value) else {
        return Ok(());
    };
    let laid = sections.iter_mut().filter(|(name, _)| section.is_none_or(|only| only == *name));
    for (_, section) in laid {
        let Value::Table(keys) = &mut section.node.value else { continue };
        for (bare, mut each) in take_suffixed(keys, |name| without(name, &foreign)) {
            let last = each.pop().expect("some key had this name");
            let differs = |other: &Entry| other.node.scalar() != last.node.scalar();
            if each.len() + 1 < foreign.len() || each.iter().any(differs) {
                let claim =
                    format!("the nameservices have different values for \"{}\"", shortened(&bare));
                let hint =
                    "the design uses other nameservice names; set one value without a suffix";
                return Err(Wrong::at(last.place, claim).hint(hint));
            }
            keys.insert(bare, last);
        }
        let of_namenodes = take_suffixed(keys, |name| without(without(name, &names)?, &foreign));
        keys.extend(of_namenodes.into_iter().map(|(bare, mut each)| (bare, each.remove(0))));
    }
    Ok(())
}

/// A name without its last part, if that is one of these.
fn without<'a>(name: &'a str, suffixes: &BTreeSet<String>) -> Option<&'a str> {
    name.rsplit_once('.').filter(|(_, last)| suffixes.contains(*last)).map(|(bare, _)| bare)
}

/// Takes out the keys that have a shorter name, by that name.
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
fn named(node: &Node, field: &str) -> BTreeSet<String> {
    match &node.value {
        Value::Table(table) => {
            let own = node.get(field).and_then(Node::text).map(str::to_string);
            table.values().flat_map(|entry| named(&entry.node, field)).chain(own).collect()
        }
        Value::List(items) => items.iter().flat_map(|item| named(item, field)).collect(),
        Value::Text(_) | Value::Number(_) | Value::Flag(_) => BTreeSet::new(),
    }
}
