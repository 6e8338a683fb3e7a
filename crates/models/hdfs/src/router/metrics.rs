//! A router's metrics, named as in Hadoop's `FederationRPCMetrics`.

use hadr_core::engine::metrics::{Metric, Scrape};

const BEAN: &str = "Router/FederationRPC";

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Counters {
    pub(super) forwarded: u64,
    pub(super) retries: u64,
    pub(super) standby: u64,
    pub(super) unreachable: u64,
    pub(super) no_namenodes: u64,
    pub(super) permit_rejected: u64,
    pub(super) safe_mode: u64,
}

impl Counters {
    pub(super) fn export(&self, scrape: &mut Scrape) {
        for (name, help, value) in [
            ("ProxyOps", "Calls forwarded to NameNodes", self.forwarded),
            ("ProxyOpRetries", "Calls repeated on the same NameNode", self.retries),
            ("ProxyOpFailureStandby", "Calls that reached a standby or timed out", self.standby),
            ("ProxyOpFailureCommunicate", "Calls whose connection failed", self.unreachable),
            ("ProxyOpNoNamenodes", "Calls rejected with no known active", self.no_namenodes),
            ("ProxyOpPermitRejected", "Calls rejected for fairness", self.permit_rejected),
            ("RouterFailureSafemodeOps", "Calls rejected in safe mode", self.safe_mode),
        ] {
            scrape.add(Metric::counter(BEAN, name, help), value);
        }
    }
}
