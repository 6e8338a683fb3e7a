//! Renders one run as a self-contained HTML page with a space-time diagram.

pub mod data;

pub(crate) use data::{timeline_json, us};
use hadr_runner::{Record, Trace};
use hadr_systems::notes::Notes;

use crate::format::html;

const TEMPLATE: &str = include_str!("page.html");
const STYLE: &str = include_str!("page.css");
const SCRIPTS: [&str; 4] = [
    include_str!("view.js"),
    include_str!("lanes.js"),
    include_str!("metrics/charts.js"),
    include_str!("page.js"),
];

/// Renders the complete HTML file.
pub fn page(record: &Record, trace: &Trace) -> String {
    page_with(record, &Notes::default(), trace, None)
}

/// Like [`page`], with the notes of the run's scenario and charts of its metrics.
pub fn page_with(
    record: &Record,
    notes: &Notes,
    trace: &Trace,
    charts: Option<serde_json::Value>,
) -> String {
    let mut data = data::data(record, trace);
    crate::notes::write_to(notes, &mut data["run"]);
    data["metrics"] = charts.into();
    let parts = [
        ("style", STYLE.to_string()),
        ("data", html::embed_json(&data)),
        ("script", SCRIPTS.concat()),
    ];
    html::render(TEMPLATE, &[("title", &record.scenario)], &parts)
}
