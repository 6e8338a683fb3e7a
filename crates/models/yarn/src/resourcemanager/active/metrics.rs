//! `ClusterMetrics` and the root queue's `QueueMetrics`. Both restart from 0 at each transition.

use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};

use super::{ActiveServices, Phase};
use crate::records::FinalState;

const CLUSTER: &str = "ResourceManager/ClusterMetrics";
const QUEUE: &str = "ResourceManager/QueueMetrics";

#[derive(Clone, Default)]
pub(super) struct Counters {
    pub(super) submitted: u64,
    /// Indexed by [`FinalState`].
    pub(super) ended: [u64; 3],
}

type Reader = fn(&ActiveServices) -> u64;

const METRICS: [(Metric, Reader); 11] = [
    (Metric::gauge(CLUSTER, "NumActiveNMs", "Healthy NodeManagers").plotted(), |active| {
        active.nodes.values().filter(|node| node.is_healthy).count() as u64
    }),
    (Metric::gauge(CLUSTER, "NumUnhealthyNMs", "Unhealthy NodeManagers"), |active| {
        active.nodes.values().filter(|node| !node.is_healthy).count() as u64
    }),
    (Metric::gauge(CLUSTER, "NumLostNMs", "Expired NodeManagers"), |active| {
        active.lost_nodes.len() as u64
    }),
    (Metric::counter(QUEUE, "AppsSubmitted", "Accepted applications"), |active| {
        active.counters.submitted
    }),
    (Metric::gauge(QUEUE, "AppsRunning", "Applications with a container").plotted(), |active| {
        active.running()
    }),
    (Metric::gauge(QUEUE, "AppsPending", "Applications without a container"), |active| {
        active.attempts.len() as u64 - active.running()
    }),
    (Metric::counter(QUEUE, "AppsCompleted", "Finished applications"), |active| {
        active.counters.ended[FinalState::Finished as usize]
    }),
    (Metric::counter(QUEUE, "AppsFailed", "Failed applications"), |active| {
        active.counters.ended[FinalState::Failed as usize]
    }),
    (Metric::counter(QUEUE, "AppsKilled", "Killed applications"), |active| {
        active.counters.ended[FinalState::Killed as usize]
    }),
    (Metric::gauge(QUEUE, "AllocatedContainers", "Allocated containers"), |active| {
        active.nodes.values().map(|node| node.containers.len() as u64).sum()
    }),
    (Metric::gauge(QUEUE, "PendingContainers", "Requested containers"), |active| {
        let attempts = active.attempts.values();
        attempts
            .map(|attempt| attempt.asked + u64::from(matches!(attempt.phase, Phase::Scheduled)))
            .sum()
    }),
];

impl ActiveServices {
    fn running(&self) -> u64 {
        self.attempts.values().filter(|attempt| attempt.master != 0).count() as u64
    }

    /// A standby reports zeros.
    pub(crate) fn export_metrics(active: Option<&ActiveServices>, scrape: &mut Scrape) {
        for (metric, read) in METRICS {
            let queue = (metric.bean == QUEUE).then(|| ("queue", LabelValue::Text("root".into())));
            scrape.add_all(queue, &[(metric, active.map_or(0, read))]);
        }
    }
}
