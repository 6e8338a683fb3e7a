//! Slows the probes of a run during a long outage.

use hadr_core::engine::time::{SimDuration, SimTime};

use super::{Goal, Session};

/// Most failovers are over by this time, so they are measured at the probes' own pace.
const FULL_PACE: SimDuration = SimDuration::from_secs(150);
/// The gap between probes is this fraction of the wait so far, and adds at most that to an RTO.
const WAIT_PER_GAP: u64 = 30;
/// A longer gap could hide an interruption of another service.
const GAP_MAX: SimDuration = SimDuration::from_secs(15);

impl Session {
    /// A fault, its end, a change of an active role and recovery each restore the full pace.
    pub(super) fn pace_probes(&mut self, goal: Goal) {
        let now = self.now();
        let role_change = self.active_changed_at.unwrap_or(SimTime::START);
        let waited = now.since(self.injector.last_change().max(role_change).min(now));

        // Without an outage, the gap itself would be the reported bound on the RTO.
        let silent_since = SimTime::START + now.since_start().saturating_sub(FULL_PACE);
        let is_in_long_outage = FULL_PACE <= waited
            && self.measures.has_silent_service(silent_since)
            && !matches!(goal, Goal::Audited);
        let gap = waited.scaled(1, WAIT_PER_GAP).min(GAP_MAX);
        let gap = if is_in_long_outage { gap } else { SimDuration::ZERO };
        self.world.set_think_time_min(gap);
    }
}
