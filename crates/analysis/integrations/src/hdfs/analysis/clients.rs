//! How long HDFS clients wait and retry.

use hadr_check::Design;
use hadr_core::engine::time::SimDuration;
use hadr_scenario::reader::raw_settings::EffectiveValue;

use super::failover::survives_host_loss;
use crate::hdfs::nameservices::Nameservice;

pub(crate) const ATTEMPTS: &str = "dfs.client.failover.max.attempts";
pub(crate) const RPC: &str = "ipc.client.rpc-timeout.ms";

/// How long a client retries if every second attempt times out, as it does when the old active's
/// host is down.
fn retry_duration(
    base: SimDuration,
    max_sleep: SimDuration,
    connect: SimDuration,
    attempts: u64,
) -> SimDuration {
    let pauses = (1..attempts).map(|k| base.times(1 << k.min(16)).min(max_sleep));
    let connects = connect.times(attempts.div_ceil(2));
    pauses.fold(connects, SimDuration::saturating_add)
}

/// Clients that give up before failover completes.
pub(crate) struct RetryShortfall {
    /// The setting for the number of attempts.
    pub(crate) effective: EffectiveValue,
    /// The approximate duration of failover after a host failure.
    pub(crate) failover: SimDuration,
    /// How long a new client retries.
    pub(crate) retry_duration: SimDuration,
}

/// Returns `None` unless more attempts would carry a client through a failover.
pub(crate) fn retry_shortfall(
    design: &Design<'_>,
    service: &Nameservice<'_>,
) -> Option<RetryShortfall> {
    let namenode = service.namenodes[0];
    let duration = |key| design.effective_value(namenode, key).span.unwrap_or_default();
    let effective = design.effective_value(namenode, ATTEMPTS);
    let attempts: u64 = effective.text.parse().ok()?;
    let connect = duration("ipc.client.connect.timeout");
    let (base, max_sleep) = (
        duration("dfs.client.failover.sleep.base.millis"),
        duration("dfs.client.failover.sleep.max.millis"),
    );
    // After the active's host fails, its session must expire and two connections to it must time
    // out.
    let failover = duration("ha.zookeeper.session-timeout.ms").saturating_add(connect.times(2));
    let retry_duration = retry_duration(base, max_sleep, connect, attempts.min(1_000));
    // More retries do not help if failover cannot succeed. Other rules report that.
    if effective.stock || failover <= retry_duration || !survives_host_loss(design, service) {
        return None;
    }
    Some(RetryShortfall { effective, failover, retry_duration })
}

/// Whether calls to a failed host block until the TCP timeout of about 15 minutes.
pub(crate) fn clients_wait_for_tcp(design: &Design<'_>) -> bool {
    design
        .of_role("namenode")
        .any(|placed| design.effective_value(placed, RPC).span == Some(SimDuration::ZERO))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_retries_outlast_failover() {
        let ms = SimDuration::from_millis;
        let retry_duration =
            |attempts| retry_duration(ms(500), ms(15_000), ms(20_000), attempts).as_millis();
        assert_eq!(retry_duration(3), 40_000 + 1_000 + 2_000);
        assert!(150_000 < retry_duration(15));
    }
}
