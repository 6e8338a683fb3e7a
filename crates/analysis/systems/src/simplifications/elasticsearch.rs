//! Simplifications in the model of Elasticsearch's shard allocation.

use super::Rule;
use super::resources::has_limited_disk;

pub(super) const RULES: &[Rule] = &[Rule {
    applies: |plan| has_limited_disk(plan, "elasticsearch"),
    warning: "shards never move off a node above the high watermark in the model, and their files \
              count only through disk.used; a real cluster moves them if another node has room",
}];
