//! The timeouts that determine how long failover takes.

use hadr_check::Design;
use hadr_core::engine::time::SimDuration;
use hadr_scenario::reader::raw_settings::EffectiveValue;

use crate::hdfs::nameservices::{Nameservice, Nameservices};

pub(crate) const SESSION: &str = "ha.zookeeper.session-timeout.ms";
pub(crate) const HEALTH: &str = "ha.health-monitor.rpc-timeout.ms";
pub(crate) const GRACEFUL: &str = "ha.failover-controller.graceful-fence.rpc-timeout.ms";
pub(crate) const CONNECTS: &str = "ha.failover-controller.graceful-fence.connection.retries";
/// A ZKFC requests a thread dump from its NameNode before it releases the lock.
const DUMP: &str = "dfs.ha.zkfc.nn.http.timeout.ms";

pub(crate) const fn secs(secs: u64) -> SimDuration {
    SimDuration::from_secs(secs)
}

/// The minimum and maximum session timeouts that the servers grant.
pub(crate) fn session_range(design: &Design<'_>) -> Option<(SimDuration, SimDuration)> {
    let server = design.of_role("zookeeper").next()?;
    let duration = |key| design.effective_value(server, key).span.unwrap_or_default();
    let tick = duration("tickTime");
    let or =
        |written: SimDuration, ticks| if written.is_zero() { tick.times(ticks) } else { written };
    Some((or(duration("minSessionTimeout"), 2), or(duration("maxSessionTimeout"), 20)))
}

/// Whether the timeouts allow a hung active NameNode to be replaced within the given time.
pub(crate) fn replaces_within(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    duration: SimDuration,
) -> bool {
    let limit = |key| design.zkfc_value(service.namenodes[0], key).span.unwrap_or_default();
    let [health, dump, graceful] = [HEALTH, DUMP, GRACEFUL].map(limit);
    zero_ping_interval(design, service).is_none()
        && !health.min(graceful).is_zero()
        && health.saturating_add(dump).saturating_add(graceful) <= duration
}

/// The ZKFC's ping interval, if it disables RPC timeouts.
pub(crate) fn zero_ping_interval(
    design: &Design<'_>,
    service: &Nameservice<'_>,
) -> Option<EffectiveValue> {
    let [pings, interval] = ["ipc.client.ping", "ipc.ping.interval"]
        .map(|key| design.zkfc_value(service.namenodes[0], key));
    (pings.text == "true" && interval.span?.is_zero()).then_some(interval)
}

/// Whether failover after a host failure is about as fast as with the defaults.
pub(crate) fn host_failover_is_fast(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    let effective = |key| design.zkfc_value(service.namenodes[0], key);
    let session = effective(SESSION).span.max(session_range(design).map(|(min, _)| min));
    let sync = sync_limit(design).map(|(_, ticks, tick)| tick.times(ticks));
    session.max(sync) <= Some(secs(30))
        && effective(CONNECTS).text.parse().is_ok_and(|count: u64| count <= 3)
}

/// Returns the `syncLimit` setting, its value in ticks, and the tick time.
pub(crate) fn sync_limit(design: &Design<'_>) -> Option<(EffectiveValue, u64, SimDuration)> {
    // Fewer than three servers cannot replace a leader anyway.
    let server = design.of_role("zookeeper").nth(2)?;
    let (limit, tick) = (
        design.effective_value(server, "syncLimit"),
        design.effective_value(server, "tickTime").span?,
    );
    let ticks: u64 = limit.text.parse().ok()?;
    Some((limit, ticks, tick))
}
