//! Kafka's MBeans, named as by the Prometheus JMX exporter.

use hadr_core::engine::metrics::{Metric, Scrape};

use crate::protocol::metadata::Image;

const fn gauge(name: &'static str, help: &'static str) -> Metric {
    Metric::gauge("", name, help)
}

const ACTIVE_CONTROLLER: Metric =
    gauge("kafka_controller_kafkacontroller_activecontrollercount", "1 on the active controller")
        .plotted();
const OFFLINE_PARTITIONS: Metric =
    gauge("kafka_controller_kafkacontroller_offlinepartitionscount", "Partitions without a leader");
const ACTIVE_BROKERS: Metric =
    gauge("kafka_controller_kafkacontroller_activebrokercount", "Registered, unfenced brokers");
pub(crate) const LEADERS: Metric =
    gauge("kafka_server_replicamanager_leadercount", "Partitions that this broker leads");
pub(crate) const UNDER_REPLICATED: Metric = gauge(
    "kafka_server_replicamanager_underreplicatedpartitions",
    "Led partitions with a replica outside the ISR",
)
.plotted();
pub(crate) const UNDER_MIN_ISR: Metric = gauge(
    "kafka_server_replicamanager_underminisrpartitioncount",
    "Led partitions whose ISR is smaller than min.insync.replicas",
);
pub(crate) const QUORUM_EPOCH: Metric =
    gauge("kafka_server_raft_metrics_current_epoch", "The voter's quorum epoch");

/// Every KRaft controller has `metadata`. In ZooKeeper mode, only the active one does.
pub(crate) fn export_controller(is_active: bool, metadata: Option<&Image>, scrape: &mut Scrape) {
    let states = metadata.iter().flat_map(|image| &image.partitions);
    scrape.add(ACTIVE_CONTROLLER, is_active);
    scrape.add(OFFLINE_PARTITIONS, states.filter(|state| state.leader.is_none()).count());
    scrape.add(ACTIVE_BROKERS, metadata.map_or(0, |image| image.live_brokers().count()));
}
