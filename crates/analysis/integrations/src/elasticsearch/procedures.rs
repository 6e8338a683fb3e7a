//! The safe orders of changes to Elasticsearch's nodes.
//!
//! Based on Elastic's guide "Adding and removing nodes".

use hadr_check::Procedure;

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
    title: "add, move or remove Elasticsearch nodes",
    hazard: "A new node with cluster.initial_master_nodes can form a second, empty cluster.",
    steps: &[
        "Take a snapshot. Remove cluster.initial_master_nodes and any discovery.type of \
         single-node from all nodes, and restart a node that had the latter.",
        "Start each new node with an empty path.data, the same cluster.name, and the present \
         master-eligible nodes in discovery.seed_hosts. Wait until `GET _cat/nodes` lists it.",
        "Update discovery.seed_hosts on every node. Raise the number of replicas if you need to, \
         and wait for green health.",
        "Before you stop an old node, move its shards away and run `POST \
         _cluster/voting_config_exclusions?node_names=NAME`. Clear the exclusions afterwards.",
    ],
    tried_on: None,
};

const CHANGE_SEEDS: Procedure = Procedure {
    title: "change Elasticsearch's seed hosts",
    hazard: "Nodes that have formed separate clusters cannot be merged.",
    steps: &[
        "Check that `GET /` shows the same cluster_uuid on every node. Snapshot any other \
         cluster, and empty the path.data of its nodes.",
        "Change the list, and restart one node at a time with the elected master last. Wait for \
         green health each time.",
    ],
    tried_on: None,
};
