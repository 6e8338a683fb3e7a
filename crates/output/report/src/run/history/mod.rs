//! Writes a run's history: as it is encoded, as a table with names, and as a table of requests.

mod events_csv;
mod requests_csv;

use std::fmt::Write;

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::history::{HistoryEvent, Outcome};
use hadr_runner::Session;

use self::requests_csv::Requests;
use crate::format::decimal::moment;

/// The names of the files that [`files`] returns.
pub const FILES: [&str; 3] = ["history.jsonl", "history.csv", "requests.csv"];

/// The name and content of each file. `session` is any session of the run's scenario.
pub fn files(
    history: &[Stamped],
    session: &Session,
) -> impl Iterator<Item = (&'static str, String)> {
    let requests = Requests::of(history);
    let events = events_csv::table(history, &requests, session);
    FILES.into_iter().zip([lines(history), events, requests.table(session)])
}

/// Renders `hadr.history/1`, with one JSON line per event.
pub fn lines(history: &[Stamped]) -> String {
    let mut lines = String::from("{\"schema\":\"hadr.history/1\"}\n");
    for entry in history {
        let event = HistoryEvent::read(&entry.note);
        let text = event.map_or_else(String::new, |event| format!("{event:?}"));
        let line = serde_json::json!({
            "at_s": moment(entry.at),
            "by": entry.by.0,
            "event": entry.event.0,
            "kind": entry.note.kind,
            "fields": entry.note.fields,
            "fact": text,
        });
        let _infallible = writeln!(lines, "{line}");
    }
    lines
}

const fn outcome_name(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Served => "served",
        Outcome::Refused => "refused",
        Outcome::Failed => "failed",
        Outcome::Unknown => "unknown",
    }
}
