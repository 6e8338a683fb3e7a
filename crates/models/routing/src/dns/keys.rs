//! Configuration keys of a DNS record and its health checks, from the Route 53 API
//! (`ResourceRecordSet`, `HealthCheckConfig`).

use hadr_core::engine::config::Profile;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

/// Route 53 defaults, with the TTL that its guide recommends for failover records.
pub const ROUTE_53: Profile = Profile("route-53");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Time for which a resolver may cache a record (seconds).
    TTL: SimDuration {
        name: "TTL",
        unit: Secs,
        default: &[(ROUTE_53, s(60))],
        sweep: (s(0), s(300)),
        mechanism: "dns/record",
    }
    /// Interval between health checks (seconds).
    REQUEST_INTERVAL: SimDuration {
        name: "RequestInterval",
        unit: Secs,
        zero: Refused,
        default: &[(ROUTE_53, s(30))],
        sweep: (s(10), s(30)),
        mechanism: "dns/checks",
    }
    /// Consecutive check results needed to change a server's health state.
    FAILURE_THRESHOLD: u64 {
        name: "FailureThreshold",
        unit: Plain,
        default: &[(ROUTE_53, 3)],
        sweep: (1, 10),
        mechanism: "dns/checks",
    }
}
