//! Records the time that a stream loses on a failed DataNode before it turns to another.
//!
//! From outside, this wait looks like an outage. The runner uses the event to count it as
//! degradation, since other DataNodes could have served the request all along.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;

/// The runner's `service_level` module reads this event by its name.
pub(crate) const BYPASSED_REPLICA: EventSpec = EventSpec {
    name: "request/bypassed-replica",
    phrase: "gave up on a DataNode after {0s} s, to try another",
    headline: false,
};
/// A refused connection delays no request noticeably.
const WAIT_MIN: SimDuration = SimDuration::from_millis(500);

pub(crate) fn record_bypass(waiting_since: Monotonic, ctx: &mut Ctx<'_>) {
    let waited = ctx.now().monotonic.since(waiting_since);
    if WAIT_MIN <= waited {
        let fields = [waited.as_nanos(), 0, 0, 0];
        ctx.record(HistoryEvent::Noted { name: BYPASSED_REPLICA.event_name(), fields });
    }
}
