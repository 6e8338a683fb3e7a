//! Recovers the site files' settings from a daemon's saved `/conf` page (`ConfServlet`).
//!
//! The page also lists every default, and the values that the daemon set while starting
//! (`NameNode.initializeGenericKeys`). Each property names the resource that it came from.

use std::collections::BTreeSet;

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_scenario::syntax::tree::Node;

use crate::formats::json;
use crate::formats::xml::Property;

pub const NOTE: &str =
    "this is a saved /conf page; its defaults are replaced by those of --profile";

/// Reads the page's JSON form.
pub fn read_json(source: usize, text: &str) -> Result<Vec<Property>, SpannedError> {
    let property = |item: &Node| {
        let key = item.get("key")?;
        let place = SourcePos { source, offset: key.place.offset + 1 };
        Some(Property {
            is_final: item.get("isFinal").and_then(Node::scalar).is_some_and(|it| it == "true"),
            resource: json::text(item, "resource").to_string(),
            ..Property::new(key.text()?, item.get("value")?.scalar()?, place)
        })
    };
    let root = json::read(source, text)?;
    let properties = Vec::from_iter(json::items(&root, "properties").iter().filter_map(property));
    if properties.is_empty() {
        return Err(SpannedError::at(root.place, "this JSON file is not a saved /conf page")
            .hint("pass it without a flag, so that hadr recognises its format"));
    }
    Ok(properties)
}

/// Whether a file is a whole page. Hadoop applies properties that were pasted into a site file,
/// whichever resource they name.
pub fn is_page(properties: &[Property]) -> bool {
    let named = properties.iter().map(|it| &it.resource).filter(|resource| !resource.is_empty());
    properties.len() * 9 <= named.clone().count() * 10 && 1 < BTreeSet::from_iter(named).len()
}

/// Removes the defaults and undoes the daemon's own changes.
pub fn keep_site_settings(properties: &mut Vec<Property>) {
    properties.retain(|property| !property.resource.ends_with("-default.xml"));
    let names = BTreeSet::from_iter(properties.iter().map(|property| property.name.clone()));
    let value_of = |name: &str| Some(&properties.iter().find(|it| it.name == name)?.value);
    let nameservice = value_of("dfs.nameservice.id").or_else(|| value_of("dfs.nameservices"));
    let nameservice =
        nameservice.filter(|id| names.contains(&format!("dfs.ha.namenodes.{id}"))).cloned();
    properties.retain_mut(|property| {
        // Hadoop 2 writes "programatically", and an alias has "because KEY is deprecated".
        if !["program", "because "].iter().any(|start| property.resource.starts_with(start)) {
            return true;
        }
        let is_default_fs = ["fs.defaultFS", "fs.default.name"].contains(&&*property.name);
        if let Some(id) = &nameservice {
            let suffixed = format!("{}.{id}", property.name);
            if names.range(suffixed.clone()..).next().is_some_and(|it| it.starts_with(&suffixed)) {
                return false;
            }
            if is_default_fs {
                property.value = format!("hdfs://{id}");
            }
        }
        is_default_fs || ["dfs.", "yarn.", "hbase."].iter().any(|it| property.name.starts_with(it))
    });
}
