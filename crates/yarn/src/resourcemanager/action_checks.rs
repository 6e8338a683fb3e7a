//! Checks a ResourceManager's HA state against what its elector was told, and has told it.

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::protocol::action_check::{Checked, require};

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
        require("model/resourcemanager-needs-zookeeper", !is_active)
    }

    pub(super) fn on_promotion_failed(&self, is_active: bool) -> Checked {
        require("model/resourcemanager-fails-to-standby", !is_active)?;
        require("model/resourcemanager-retries-promotion", self.has_error)
    }
}
