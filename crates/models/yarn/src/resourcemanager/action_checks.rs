//! Checks a ResourceManager's HA state against its elector's, and whom it serves.

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;

#[derive(Clone, Default)]
pub(super) struct ActionChecks {
    neutral: Option<Timer>,
    /// Whether the store or the configuration has failed during the current promotion.
    has_error: bool,
}

impl ActionChecks {
    pub(super) const NEUTRAL_TOO_LONG: u32 = 0x370;

    pub(super) fn on_neutral(&mut self, session_timeout: SimDuration, ctx: &mut Ctx<'_>) {
        let tag = Tag::new(ActionChecks::NEUTRAL_TOO_LONG);
        self.neutral.get_or_insert_with(|| ctx.arm(session_timeout.times(2), tag));
    }

    /// The elector or an operator has chosen the active state.
    pub(super) fn on_promotion(&mut self, ctx: &mut Ctx<'_>) {
        self.has_error = false;
        if let Some(timer) = self.neutral.take() {
            ctx.cancel(timer);
        }
    }

    pub(super) const fn on_error(&mut self) {
        self.has_error = true;
    }

    pub(super) const fn on_neutral_too_long(&mut self, is_active: bool) -> Checked {
        self.neutral = None;
        require(invariants::RESOURCEMANAGER_NEEDS_ZOOKEEPER, !is_active)
    }

    /// Another ResourceManager may own the store, so this one's state is no longer the stored one.
    pub(super) const fn on_store_failed(has_ha: bool, is_stepping_down: bool) -> Checked {
        require(invariants::RESOURCEMANAGER_STOPS_WHEN_FENCED, !has_ha || is_stepping_down)
    }

    pub(super) fn on_promotion_failed(&self, is_active: bool) -> Checked {
        require(invariants::RESOURCEMANAGER_FAILS_TO_STANDBY, !is_active)?;
        require(invariants::RESOURCEMANAGER_RETRIES_PROMOTION, self.has_error)
    }
}

/// Two ApplicationMasters of one application would both run its tasks and commit its output.
pub(super) const fn may_serve_attempt(attempt: u8, latest: u8) -> Checked {
    require(invariants::RESOURCEMANAGER_SERVES_LATEST_ATTEMPT, attempt == latest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_staying_active_after_a_store_failure() {
        assert!(ActionChecks::on_store_failed(true, false).is_err());
        assert_eq!(ActionChecks::on_store_failed(true, true), Ok(()));
        assert_eq!(ActionChecks::on_store_failed(false, false), Ok(()));
    }

    #[test]
    fn rejects_a_replaced_attempt() {
        assert!(may_serve_attempt(1, 2).is_err() && may_serve_attempt(2, 2).is_ok());
    }
}
