//! Translates the names in `opensearch.yml` to those of Elasticsearch, from which it was forked.

use std::collections::BTreeSet;

use hadr_import::formats::lines::Line;
use hadr_import::importer::display::file_name;

use super::ROLES;
use super::file::items;

pub(super) const NOTE: &str = "simulating OpenSearch as Elasticsearch 8; where a result says \
                               master in a key or role, write cluster_manager";
const MANAGER: &str = "cluster_manager";
const MASTER: &str = "master";
/// The keys that OpenSearch 2 renamed. It accepts the old names too.
const RENAMED: [&str; 2] =
    ["cluster.initial_cluster_manager_nodes", "cluster.no_cluster_manager_block"];

pub(super) fn is_own(path: &str, lines: &[Line]) -> bool {
    file_name(path).starts_with("opensearch")
        || lines.iter().any(|line| {
            RENAMED.contains(&&*line.key)
                || line.key.starts_with("plugins.security.")
                || line.key == ROLES && items(&line.value).any(|role| role == MANAGER)
        })
}

/// OpenSearch accepts any role name. Those that are not in `known` hold no primary shard or vote.
pub(super) fn translate(lines: &mut Vec<Line>, known: &[&str]) {
    let renamed = lines.iter().filter(|line| RENAMED.contains(&&*line.key));
    let replaced = BTreeSet::from_iter(renamed.map(|line| line.key.replace(MANAGER, MASTER)));
    lines.retain(|line| !replaced.contains(&line.key));
    for line in lines {
        if RENAMED.contains(&&*line.key) {
            line.key = line.key.replace(MANAGER, MASTER);
        } else if line.key == ROLES && !line.value.is_empty() && !line.value.contains("${") {
            let roles = items(&line.value).map(|role| if role == MANAGER { MASTER } else { role });
            line.value = Vec::from_iter(roles.filter(|role| known.contains(role))).join(",");
            // An empty list is a coordinating node, not a missing value.
            line.is_quoted = true;
        }
    }
}
