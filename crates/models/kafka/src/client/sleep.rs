//! The wait of a client's network thread in `NetworkClient.poll`, which checks its timeouts only
//! when that wait ends.

use hadr_core::engine::{Ctx, Monotonic, SimDuration, Tag, Timer};

use crate::tags;

#[derive(Clone)]
pub(super) struct Sleep {
    woke_at: Monotonic,
    timer: Timer,
    /// Timeouts that have passed since the thread last ran.
    unnoticed: Vec<Tag>,
}

impl Sleep {
    pub(super) fn new() -> Sleep {
        Sleep { woke_at: Monotonic::default(), timer: Timer::NONE, unnoticed: Vec::new() }
    }

    /// Keeps a timeout until something else wakes the thread.
    pub(super) fn defer(&mut self, tag: Tag) {
        self.unnoticed.push(tag);
    }

    /// Keeps a producer's `timeout` until its wait ends. Each wait lasts that whole timeout again,
    /// or `other` if that is shorter (`NetworkClient.poll`). Returns `false` if a wait ends now.
    pub(super) fn defer_until_poll_ends(
        &mut self,
        tag: Tag,
        timeout: SimDuration,
        other: SimDuration,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let left = time_left(ctx.now().monotonic.since(self.woke_at), timeout, other);
        if left.is_zero() {
            return false;
        }
        if self.unnoticed.is_empty() {
            let is_request = tag.kind == tags::REQUEST_TIMEOUT;
            let kind = if is_request { tags::LATE_REQUEST_TIMEOUT } else { tags::POLL_ENDED };
            self.timer = ctx.arm(left, Tag::new(kind));
        }
        self.defer(tag);
        true
    }

    /// Returns the timeouts that the thread now notices.
    pub(super) fn wake(&mut self, ctx: &mut Ctx<'_>) -> Vec<Tag> {
        self.woke_at = ctx.now().monotonic;
        if self.timer != Timer::NONE {
            ctx.cancel(std::mem::replace(&mut self.timer, Timer::NONE));
        }
        std::mem::take(&mut self.unnoticed)
    }
}

/// The rest of the current wait, if nothing has woken the thread for `idle`.
fn time_left(idle: SimDuration, timeout: SimDuration, other: SimDuration) -> SimDuration {
    if timeout <= idle {
        return SimDuration::ZERO;
    }
    let (idle, period) = (idle.as_nanos(), timeout.min(other).as_nanos().max(1));
    SimDuration::from_nanos(idle.max(1).next_multiple_of(period) - idle)
}
