//! The safe orders of changes to Elasticsearch's nodes.
//!
//! Based on Elastic's guide "Adding and removing nodes".

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &CHANGE_NODES,
        &[
            "elasticsearch/few-masters",
            "elasticsearch/masters-together",
            "elasticsearch/single-copy",
        ],
    )
    .adding(&["elasticsearch"]),
    Usage::new(&CHANGE_NODES, TOO_MANY).only_if(|design, _| is_oversized(design, "elasticsearch")),
    Usage::new(&CHANGE_SEEDS, &["elasticsearch/one-seed-host", "elasticsearch/no-seed-hosts"]),
];

const CHANGE_NODES: Procedure = Procedure {
    title: StaticPhrase::new(
        "add, move or remove Elasticsearch nodes",
        "添加、迁移或移除 Elasticsearch 节点",
    ),
    hazard: StaticPhrase::new(
        "A new node with cluster.initial_master_nodes can form a second, empty cluster.",
        "带有 cluster.initial_master_nodes 的新节点可能组成第二个空集群。",
    ),
    steps: &[
        StaticPhrase::new(
            "Take a snapshot. Remove cluster.initial_master_nodes and any discovery.type of \
             single-node from all nodes, and restart a node that had the latter.",
            "创建快照。从所有节点删除 cluster.initial_master_nodes 和取值为 single-node 的 \
             discovery.type，并重启曾有后者的节点。",
        ),
        StaticPhrase::new(
            "Start each new node with an empty path.data, the same cluster.name, and the present \
             master-eligible nodes in discovery.seed_hosts. Wait until `GET _cat/nodes` lists it.",
            "以空的 path.data 和相同的 cluster.name 启动每个新节点，并在 discovery.seed_hosts \
             中列出现有的候选主节点。等待 `GET _cat/nodes` 列出它。",
        ),
        StaticPhrase::new(
            "Update discovery.seed_hosts on every node. Raise the number of replicas if you need \
             to, and wait for green health.",
            "更新每个节点的 discovery.seed_hosts。按需提高副本数，并等待健康状态变为绿色。",
        ),
        StaticPhrase::new(
            "Before you stop an old node, move its shards away and run `POST \
             _cluster/voting_config_exclusions?node_names=NAME`. Clear the exclusions afterwards.",
            "停止旧节点之前，先迁走其分片并运行 `POST \
             _cluster/voting_config_exclusions?node_names=NAME`，事后清除排除列表。",
        ),
    ],
    tried_on: None,
};

const CHANGE_SEEDS: Procedure = Procedure {
    title: StaticPhrase::new("change Elasticsearch's seed hosts", "修改 Elasticsearch 的种子主机"),
    hazard: StaticPhrase::new(
        "Nodes that have formed separate clusters cannot be merged.",
        "已各自组成集群的节点无法合并。",
    ),
    steps: &[
        StaticPhrase::new(
            "Check that `GET /` shows the same cluster_uuid on every node. Snapshot any other \
             cluster, and empty the path.data of its nodes.",
            "确认 `GET /` 在每个节点上显示相同的 cluster_uuid。若有其他集群，为它创建快照，\
             并清空其节点的 path.data。",
        ),
        StaticPhrase::new(
            "Change the list, and restart one node at a time with the elected master last. Wait \
             for green health each time.",
            "修改列表并逐个重启节点，当选的主节点放在最后。每次都等待健康状态变为绿色。",
        ),
    ],
    tried_on: None,
};
