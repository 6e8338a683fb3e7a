//! The DataNode's metrics. Upstream: Hadoop `DataNodeMetrics`.

use hadr_core::engine::meters::MeterKey;
use hadr_core::engine::metrics::{Metric, Scrape};

const ACTIVITY: &str = "DataNode/DataNodeActivity";

pub(super) const HEARTBEATS: MeterKey = ("heartbeats", 0);

pub(super) fn scrape(scrape: &mut Scrape) {
    let metric = Metric::counter(ACTIVITY, "HeartbeatsNumOps", "Heartbeats that were answered");
    scrape.add(metric, scrape.meters().get(HEARTBEATS));
}
