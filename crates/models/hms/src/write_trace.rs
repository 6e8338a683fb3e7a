//! The events from which the runner audits writes that overwrite each other. The last value alone
//! cannot show that a restore removed some of the earlier ones.

use hadr_core::engine::ctx::Ctx;
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;

use crate::api::{HmsRequest, object_of};

// The runner's `overwrites` module reads these events by their names.
const REPLACED: EventSpec = EventSpec {
    name: "overwrite/replaced",
    phrase: "replaced value {2} of object {0} with that of write {1}",
    headline: false,
};
pub(crate) const ACKNOWLEDGED: EventSpec = EventSpec {
    name: "overwrite/acknowledged",
    phrase: "write {1} to object {0} was acknowledged",
    headline: false,
};
pub(crate) const FINAL_VALUE: EventSpec = EventSpec {
    name: "overwrite/final-value",
    phrase: "found the value of write {1} in object {0}",
    headline: false,
};
pub(crate) const NUMBERED: EventSpec = EventSpec {
    name: "overwrite/numbered",
    phrase: "runs write {1} as transaction {0}",
    headline: false,
};

pub(crate) const EVENTS: &[EventSpec] = &[REPLACED, ACKNOWLEDGED, FINAL_VALUE, NUMBERED];

pub(crate) fn record(event: EventSpec, [first, second, third]: [u64; 3], ctx: &mut Ctx<'_>) {
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields: [first, second, third, 0] });
}

/// Call when a Metastore has read the definition that the request may replace.
pub(crate) fn on_table_read(request: HmsRequest, old: Option<u64>, ctx: &mut Ctx<'_>) {
    if let HmsRequest::AlterTable(table, new) = request {
        record(REPLACED, [object_of(table).0, new, old.unwrap_or(0)], ctx);
    }
}
