//! The keys of `krb5.conf` as the JDK reads them, and those of MIT's `kdc.conf`.

use hadr_core::engine::config::Profile;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

/// Defaults of OpenJDK 17 clients and an MIT Kerberos 1.20 KDC.
pub const KRB5_1_20: Profile = Profile("krb5-1.20");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// The KDCs to try, in order and separated by commas. Empty means all, starting with those of
    /// the process's own group, and then of its region.
    KDC: &'static str {
        name: "kdc",
        unit: Plain,
        default: &[(KRB5_1_20, "")],
        sweep: ("", "kdc1"),
        mechanism: "kerberos/client",
    }
    /// Time that a Java client waits for each response of a KDC (milliseconds).
    KDC_TIMEOUT: SimDuration {
        name: "kdc_timeout",
        unit: Millis,
        zero: Stock,
        default: &[(KRB5_1_20, s(30))],
        sweep: (s(1), s(60)),
        mechanism: "kerberos/client",
    }
    /// Attempts at an unresponsive KDC before a Java client tries the next.
    MAX_RETRIES: u64 {
        name: "max_retries",
        unit: Plain,
        zero: Stock,
        default: &[(KRB5_1_20, 3)],
        sweep: (1, 5),
        mechanism: "kerberos/client",
    }
    /// Ticket lifetime that clients request (seconds).
    TICKET_LIFETIME: SimDuration {
        name: "ticket_lifetime",
        unit: Secs,
        zero: Stock,
        default: &[(KRB5_1_20, s(86_400))],
        sweep: (s(60), s(86_400)),
        mechanism: "kerberos/client",
    }
    /// Largest tolerated difference between two clocks (seconds).
    CLOCKSKEW: SimDuration {
        name: "clockskew",
        unit: Secs,
        default: &[(KRB5_1_20, s(300))],
        sweep: (s(1), s(3_600)),
        mechanism: "kerberos/client",
    }
    /// Longest ticket lifetime that a KDC grants (seconds).
    MAX_LIFE: SimDuration {
        name: "max_life",
        unit: Secs,
        zero: Stock,
        default: &[(KRB5_1_20, s(86_400))],
        sweep: (s(60), s(604_800)),
        mechanism: "kerberos/kdc",
    }
    /// Interval at which the primary KDC runs kprop to copy its database to the replicas (seconds).
    PROPAGATION_INTERVAL: SimDuration {
        name: "hadr.kdc.propagation-interval",
        unit: Secs,
        zero: Refused,
        default: &[(KRB5_1_20, s(300))],
        sweep: (s(10), s(3_600)),
        mechanism: "kerberos/kdc",
    }
}
