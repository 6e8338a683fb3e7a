//! Timeline events.

use hadr_core::engine::Ctx;
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;

pub(crate) const LISTENING: EventSpec = EventSpec {
    name: "hiveserver2/listening",
    phrase: "started accepting connections",
    headline: true,
};
pub(crate) const REGISTERED: EventSpec =
    EventSpec { name: "hiveserver2/registered", phrase: "registered in ZooKeeper", headline: true };
pub(crate) const DEREGISTERED: EventSpec = EventSpec {
    name: "hiveserver2/deregistered",
    phrase: "left ZooKeeper, and stops when its {0} sessions have ended",
    headline: true,
};
pub(crate) const LEADER: EventSpec = EventSpec {
    name: "hiveserver2/leader",
    phrase: "became the active HiveServer2",
    headline: false,
};
pub(crate) const PASSIVE: EventSpec = EventSpec {
    name: "hiveserver2/passive",
    phrase: "became passive and closed {0} sessions",
    headline: true,
};
pub(crate) const SESSION_OPENED: EventSpec =
    EventSpec { name: "jdbc/session-opened", phrase: "opened a session on {0p}", headline: false };
pub(crate) const RECONNECTED: EventSpec =
    EventSpec { name: "jdbc/reconnected", phrase: "opened a new session on {0p}", headline: true };
pub(crate) const SESSION_LOST: EventSpec =
    EventSpec { name: "jdbc/session-lost", phrase: "lost its session on {0p}", headline: true };
pub(crate) const STATEMENT_LOST: EventSpec = EventSpec {
    name: "jdbc/statement-lost",
    phrase: "lost a statement that it had started on {0p} {1s} s earlier",
    headline: true,
};

pub(crate) const ALL: &[EventSpec] = &[
    LISTENING,
    REGISTERED,
    DEREGISTERED,
    LEADER,
    PASSIVE,
    SESSION_OPENED,
    RECONNECTED,
    SESSION_LOST,
    STATEMENT_LOST,
];

pub(crate) fn record(event: EventSpec, values: &[u64], ctx: &mut Ctx<'_>) {
    let fields = std::array::from_fn(|index| values.get(index).copied().unwrap_or(0));
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}
