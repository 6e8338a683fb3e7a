//! Keys of a failover to another site: what an operations centre has settled.
//!
//! Here: one row for each thing that can be settled; all are this program's own.
//! Never here: where sites are (topology), who copies what.
//! Modelled on: Google's SRE book (an answer within 5 minutes); the rest are assumptions.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// What somebody has who settled nothing.
pub const PLAIN: Profile = Profile("plain");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Nameservices to which the names of its group lead: the first, then the others in turn; with
    /// commas.
    NAMESERVICES: &'static str {
        name: "hadr.site-failover.nameservices",
        unit: Plain,
        stock: &[(PLAIN, "")],
        sweep: ("", ""),
        mechanism: "sites/failover",
    }
    /// Database servers that are promoted on the way, one each time; with commas.
    DATABASES: &'static str {
        name: "hadr.site-failover.databases",
        unit: Plain,
        stock: &[(PLAIN, "")],
        sweep: ("", ""),
        mechanism: "sites/failover",
    }
    /// From one look at the site to the next; seconds.
    CHECK_INTERVAL: SimDuration {
        name: "hadr.site-failover.check-interval",
        unit: Secs,
        zero: Refused,
        stock: &[(PLAIN, s(30))],
        sweep: (s(5), s(300)),
        mechanism: "sites/watch",
    }
    /// Bad looks in a row after which somebody is called.
    THRESHOLD: u64 {
        name: "hadr.site-failover.threshold",
        unit: Plain,
        stock: &[(PLAIN, 3)],
        sweep: (1, 10),
        mechanism: "sites/watch",
    }
    /// Whether another one of its group has to see the site as badly, from where that one stands.
    SECOND_OPINION: bool {
        name: "hadr.site-failover.second-opinion",
        unit: Plain,
        stock: &[(PLAIN, false)],
        sweep: (false, true),
        mechanism: "sites/watch",
    }
    /// Whether people answer, decide and carry it out; else a rule does, at once.
    PEOPLE: bool {
        name: "hadr.site-failover.people",
        unit: Plain,
        stock: &[(PLAIN, true)],
        sweep: (false, true),
        mechanism: "sites/people",
    }
    /// Median time until the one on call is at work; seconds.
    ANSWER: SimDuration {
        name: "hadr.site-failover.answer",
        unit: Secs,
        stock: &[(PLAIN, s(300))],
        sweep: (s(60), s(3_600)),
        mechanism: "sites/people",
    }
    /// Median time until somebody dares to leave a site; seconds.
    DECISION: SimDuration {
        name: "hadr.site-failover.decision",
        unit: Secs,
        stock: &[(PLAIN, s(1_800))],
        sweep: (s(60), s(7_200)),
        mechanism: "sites/people",
    }
    /// Median time of one step of the runbook; seconds.
    STEP: SimDuration {
        name: "hadr.site-failover.step",
        unit: Secs,
        stock: &[(PLAIN, s(300))],
        sweep: (s(10), s(3_600)),
        mechanism: "sites/people",
    }
    /// Steps by hand before anything is switched: what stands idle is installed, restored, started.
    PREPARATIONS: u64 {
        name: "hadr.site-failover.preparations",
        unit: Plain,
        stock: &[(PLAIN, 0)],
        sweep: (0, 100),
        mechanism: "sites/people",
    }
    /// How many steps of a hundred go wrong, and are done again.
    WRONG_STEPS: u64 {
        name: "hadr.site-failover.wrong-steps",
        unit: Plain,
        stock: &[(PLAIN, 5)],
        sweep: (0, 50),
        mechanism: "sites/people",
    }
    /// How long hosts keep the copy of a name: a record's TTL of 60 s, and 30 s in a JVM; seconds.
    NAME_TTL: SimDuration {
        name: "hadr.site-failover.name-ttl",
        unit: Secs,
        stock: &[(PLAIN, s(90))],
        sweep: (s(1), s(3_600)),
        mechanism: "sites/names",
    }
    /// How many hosts of a hundred keep a name for longer than its TTL.
    STALE_HOSTS: u64 {
        name: "hadr.site-failover.stale-hosts",
        unit: Plain,
        stock: &[(PLAIN, 0)],
        sweep: (0, 100),
        mechanism: "sites/names",
    }
    /// How long those keep it: an assumption; seconds.
    STALE_TTL: SimDuration {
        name: "hadr.site-failover.stale-ttl",
        unit: Secs,
        stock: &[(PLAIN, s(1_800))],
        sweep: (s(60), s(7_200)),
        mechanism: "sites/names",
    }
    /// Whether the names stay and their addresses go to the other site (a VIP), so that no copy of
    /// a name is ever wrong.
    MOVES_ADDRESSES: bool {
        name: "hadr.site-failover.moves-addresses",
        unit: Plain,
        stock: &[(PLAIN, false)],
        sweep: (false, true),
        mechanism: "sites/names",
    }
}
