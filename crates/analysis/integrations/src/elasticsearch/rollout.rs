//! The configuration files of Elasticsearch, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Syntax};
use crate::rollout::{ALL_KEYS, Daemons, Limit};

pub(super) const ELASTICSEARCH_YML: ConfigFile = ConfigFile {
    name: "elasticsearch.yml",
    fragment: "changes/elasticsearch.fragment.yml",
    syntax: Syntax::Yaml,
    managed: None,
    takes: |key| key.family == "elasticsearch" && key.key.starts_with("cluster."),
};

pub(super) const DAEMONS: &[Daemons] = &[Daemons {
    rank: 160,
    role: "elasticsearch",
    name: "Elasticsearch nodes",
    order: "the elected master last, waiting for green health after each",
    reads: &[(ELASTICSEARCH_YML, ALL_KEYS)],
    ..Daemons::PLAIN
}];

pub(super) const LIMITS: &[Limit] = &[(
    (ELASTICSEARCH_YML, &["cluster.routing.", "cluster.no_master_block"]),
    "the cluster settings API overrides this file; existing indices keep their own settings",
)];
