//! Timers for control loops, which re-evaluate their conditions after every input.

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

/// The timer of each condition that holds. `None` once it has fired.
#[derive(Clone, Debug, Default)]
pub(crate) struct Waits(OrdMap<Tag, Option<Timer>>);

impl Waits {
    /// Whether the condition has held in every call during the last `duration`.
    pub(crate) fn has_held(
        &mut self,
        tag: Tag,
        holds: bool,
        duration: SimDuration,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if !holds {
            self.reset(tag, ctx);
        }
        let arm = || (!duration.is_zero()).then(|| ctx.arm(duration, tag));
        holds && self.0.entry(tag).or_insert_with(arm).is_none()
    }

    pub(crate) fn reset(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if let Some(Some(timer)) = self.0.remove(&tag) {
            ctx.cancel(timer);
        }
    }

    pub(crate) fn on_timer(&mut self, tag: Tag) {
        if let Some(timer) = self.0.get_mut(&tag) {
            *timer = None;
        }
    }
}
