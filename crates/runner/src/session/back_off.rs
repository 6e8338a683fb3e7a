//! Slows the probes of a run while it only waits, as it does through a long outage.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::internal::set_think_time_min;

use super::{Goal, Session};

/// Most failovers are over by this time, so they are measured at the probes' own pace.
const FULL_PACE: SimDuration = SimDuration::from_secs(150);
/// The gap between probes is this fraction of the wait so far, and adds at most that to an RTO.
const WAIT_PER_GAP: u64 = 30;
/// A longer gap could hide a later interruption, or outlast the stability window.
const GAP_MAX: SimDuration = SimDuration::from_secs(15);

impl Session {
    /// A fault, its end and a change of an active role each restore the full pace.
    pub(super) fn pace_probes(&mut self, goal: Goal) {
        let role_change = self.active_changed_at.unwrap_or(SimTime::START);
        let last_change = self.injector.last_change().max(role_change).min(self.now());
        let waited = self.now().since(last_change);
        let is_waiting = FULL_PACE <= waited && !matches!(goal, Goal::Audited);
        let gap = waited.scaled(1, WAIT_PER_GAP).min(GAP_MAX);
        set_think_time_min(&mut self.world, if is_waiting { gap } else { SimDuration::ZERO });
    }
}
