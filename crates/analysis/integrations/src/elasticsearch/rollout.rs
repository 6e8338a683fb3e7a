//! The configuration files of Elasticsearch, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Syntax};
use crate::rollout::{ALL_KEYS, Daemons, Limit};
use hadr_text::StaticPhrase;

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
    name: StaticPhrase::new("Elasticsearch nodes", "Elasticsearch 节点"),
    order: StaticPhrase::new(
        "the elected master last, waiting for green health after each",
        "当选的主节点放在最后，每次都等健康状态变为绿色",
    ),
    reads: &[(ELASTICSEARCH_YML, ALL_KEYS)],
    ..Daemons::PLAIN
}];

pub(super) const LIMITS: &[Limit] = &[(
    (ELASTICSEARCH_YML, &["cluster.routing.", "cluster.no_master_block"]),
    StaticPhrase::new(
        "the cluster settings API overrides this file; existing indices keep their own settings",
        "集群配置 API 优先于该文件；已有索引保留各自的配置",
    ),
)];
