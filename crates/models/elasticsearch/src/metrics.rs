//! Cluster health, named as by the Prometheus `elasticsearch_exporter`.

use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};

use crate::protocol::state::{ClusterState, Health, Routing};

const fn gauge(name: &'static str, help: &'static str) -> Metric {
    Metric::gauge("", name, help)
}

const STATUS: Metric = gauge("elasticsearch_cluster_health_status", "1 for the current health");
const NODES: Metric =
    gauge("elasticsearch_cluster_health_number_of_nodes", "Nodes in the cluster").plotted();
const PRIMARIES: Metric =
    gauge("elasticsearch_cluster_health_active_primary_shards", "Started primaries");
const ACTIVE: Metric =
    gauge("elasticsearch_cluster_health_active_shards", "Started copies").plotted();
const INITIALIZING: Metric =
    gauge("elasticsearch_cluster_health_initializing_shards", "Recovering copies");
const UNASSIGNED: Metric =
    gauge("elasticsearch_cluster_health_unassigned_shards", "Copies without a node");
const DELAYED: Metric = gauge(
    "elasticsearch_cluster_health_delayed_unassigned_shards",
    "Copies that wait for a departed node",
);

/// Like the health API, reports nothing without a master.
pub(crate) fn export(state: &ClusterState, scrape: &mut Scrape) {
    if state.master.is_none() {
        return;
    }
    for (health, name) in
        [(Health::Green, "green"), (Health::Yellow, "yellow"), (Health::Red, "red")]
    {
        scrape.add_labelled(
            STATUS,
            ("color", LabelValue::Text(name.into())),
            state.health() == health,
        );
    }
    let sum = |count: fn(&Routing) -> usize| state.shards.iter().map(count).sum::<usize>();
    let (assigned, active) =
        (sum(|shard| shard.copies.len()), sum(|shard| shard.started().count()));
    scrape.add(NODES, state.nodes.len());
    scrape.add(PRIMARIES, sum(|shard| shard.active_primary().is_some().into()));
    scrape.add(ACTIVE, active);
    scrape.add(INITIALIZING, assigned - active);
    scrape.add(UNASSIGNED, state.shards.len() * state.copies - assigned);
    scrape.add(DELAYED, sum(|shard| shard.delayed));
}
