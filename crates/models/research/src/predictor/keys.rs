//! The predictor's keys. The defaults are assumptions.

use hadr_core::engine::config::Profile;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

pub(super) const PROFILE: Profile = Profile("predictor");

key_table! {
    /// Risk above which the predictor requests a failover. Risk ranges from 0 to 100, so 100 turns
    /// prediction off.
    THRESHOLD: u64 {
        name: "hadr.predictor.threshold",
        unit: Plain,
        default: &[(PROFILE, 95)],
        sweep: (85, 100),
        mechanism: "predictor/alarm",
    }
    /// Interval between polls of the NameNodes, and the timeout of a poll (milliseconds).
    INTERVAL: SimDuration {
        name: "hadr.predictor.interval",
        unit: Millis,
        zero: Refused,
        default: &[(PROFILE, SimDuration::from_secs(5))],
        sweep: (SimDuration::from_secs(1), SimDuration::from_secs(60)),
        mechanism: "predictor/alarm",
    }
    /// Minimum time from the end of one requested failover to the next request (milliseconds).
    COOLDOWN: SimDuration {
        name: "hadr.predictor.cooldown",
        unit: Millis,
        default: &[(PROFILE, SimDuration::from_secs(60))],
        sweep: (SimDuration::ZERO, SimDuration::from_secs(600)),
        mechanism: "predictor/alarm",
    }
}
