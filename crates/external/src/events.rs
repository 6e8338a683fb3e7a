//! The timeline events and tracepoints of external programs.

use hadr_core::engine::ctx::Ctx;
use hadr_core::history::HistoryEvent;
use hadr_core::model::{EventSpec, TracepointSpec};

pub(crate) const SESSION: EventSpec = EventSpec {
    name: "external/session",
    phrase: "ZooKeeper session {1:x} {0:is connected|is disconnected|has expired|is closed}",
    headline: true,
};
pub(crate) const NEW_WRITER: EventSpec = EventSpec {
    name: "external/new-writer",
    phrase: "accepted a write from {0p}, which replaces the previous writer",
    headline: true,
};
pub(crate) const REJECTED: EventSpec = EventSpec {
    name: "external/write-rejected",
    phrase: "rejected a write from {0p}: its token {1} is below {2}",
    headline: true,
};
pub(crate) const FENCED: EventSpec = EventSpec {
    name: "external/fenced",
    phrase: "{1:failed to power off|powered off} the host of {0p}",
    headline: true,
};
pub(crate) const TRANSITION: EventSpec = EventSpec {
    name: "external/transition",
    phrase: "asked {0p} to become {1:standby|active}",
    headline: true,
};
pub(crate) const AUDIT_ENDED: EventSpec = EventSpec {
    name: "external/audit-ended",
    phrase: "has accepted {0} writes since it started",
    headline: false,
};
pub(crate) const ALL: &[EventSpec] =
    &[SESSION, NEW_WRITER, REJECTED, FENCED, TRANSITION, AUDIT_ENDED];

pub(crate) const DECIDED: TracepointSpec = TracepointSpec {
    name: "external/write:decided",
    ends_phase: None,
    meaning: "an external program has decided to write to the protected resource",
};

pub(crate) fn note(event: EventSpec, [first, second, third]: [u64; 3], ctx: &mut Ctx<'_>) {
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields: [first, second, third, 0] });
}
