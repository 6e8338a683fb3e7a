//! Suffix: keys that end in the name of one cluster's nameservice, laid over another design.
//!
//! Here: which of them lose their suffix, and which are refused.
//! Never here: which keys may have one (`settings`).
//! Modelled on: Hadoop `DFSUtil.setGenericConf`: the longest suffix wins.

use std::collections::BTreeSet;

use super::complaint::{Wrong, shortened};
use super::tree::{Node, Value};

/// Makes the keys of a cluster's only nameservice those of every one of a design.
///
/// # Errors
/// A key that nobody in the design would read: of one nameservice among several, or of a NameNode.
pub(super) fn for_any_nameservice(cluster: &mut Node, design: &Node) -> Result<(), Wrong> {
    let [own, designs] = [&*cluster, design].map(|root| root.get("topology").map(groups));
    let (own, designs) = (own.unwrap_or_default(), designs.unwrap_or_default());
    let Value::Table(root) = &mut cluster.value else { return Ok(()) };
    let Some(Value::Table(sections)) = root.get_mut("config").map(|one| &mut one.node.value) else {
        return Ok(());
    };
    let is_foreign = |word: &str| own.contains(word) && !designs.contains(word);
    for section in sections.values_mut() {
        let Value::Table(keys) = &mut section.node.value else { continue };
        let is_suffixed = |name: &String| name.rsplit('.').take(2).any(is_foreign);
        let suffixed: Vec<_> = keys.extract_if(.., |name, _| is_suffixed(name)).collect();
        for (name, entry) in suffixed {
            let bare = name.rsplit_once('.').filter(|(_, last)| own.len() == 1 && is_foreign(last));
            let Some((bare, _)) = bare else {
                let claim = format!("the design has nobody to read \"{}\"", shortened(&name));
                let hint = "without its suffix it holds for all; or take it out";
                return Err(Wrong::at(entry.place, claim).hint(hint));
            };
            keys.insert(bare.to_string(), entry);
        }
    }
    Ok(())
}

/// Every `group` that is named at any depth.
fn groups(node: &Node) -> BTreeSet<String> {
    match &node.value {
        Value::Table(table) => {
            let own = node.get("group").and_then(Node::text).map(str::to_string);
            table.values().flat_map(|entry| groups(&entry.node)).chain(own).collect()
        }
        Value::List(items) => items.iter().flat_map(groups).collect(),
        Value::Text(_) | Value::Number(_) | Value::Flag(_) => BTreeSet::new(),
    }
}
