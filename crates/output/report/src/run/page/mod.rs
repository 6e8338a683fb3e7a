//! Renders one run as a self-contained HTML page with a space-time diagram.

pub mod data;

pub(crate) use data::{timeline_json, us};
use hadr_runner::{Record, Trace};
use hadr_systems::notes::Notes;

use crate::compare::page::Language;
use crate::frame::{self, Page};

const PAGE: Page = Page {
    body: include_str!("page.html"),
    styles: &[include_str!("page.css")],
    scripts: SCRIPTS,
    texts: &[],
};
const SCRIPTS: &[&str] = &[
    frame::SCRIPT,
    include_str!("view.js"),
    include_str!("lanes.js"),
    include_str!("metrics/charts.js"),
    include_str!("page.js"),
];

/// Renders the complete HTML file, with the notes of the run's scenario and charts of its metrics.
pub fn page_with(
    record: &Record,
    notes: &Notes,
    trace: &Trace,
    charts: Option<serde_json::Value>,
) -> String {
    let mut data = data::data(record, trace);
    data["notes"] = serde_json::json!(notes);
    data["metrics"] = charts.into();
    PAGE.render(&record.scenario, Language::English, &data)
}
