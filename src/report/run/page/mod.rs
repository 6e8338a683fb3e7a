//! Renders one run as a self-contained HTML page with a space-time diagram.

pub(crate) mod data;

pub(crate) use data::{timeline_json, us};
use hadr_runner::{Record, Trace};

use crate::report::format::html;
use crate::warnings::Warning;

const TEMPLATE: &str = include_str!("page.html");
const STYLE: &str = include_str!("page.css");
const SCRIPTS: [&str; 3] =
    [include_str!("view.js"), include_str!("lanes.js"), include_str!("page.js")];

/// Renders the complete HTML file.
pub fn page(record: &Record, trace: &Trace) -> String {
    page_with_warnings(record, &[], trace)
}

/// Like [`page`], with the warnings of the run's scenario.
pub(crate) fn page_with_warnings(record: &Record, warnings: &[Warning], trace: &Trace) -> String {
    let mut data = data::data(record, trace);
    data["run"]["warnings"] = serde_json::json!(warnings);
    let parts = [
        ("style", STYLE.to_string()),
        ("data", html::embed_json(&data)),
        ("script", SCRIPTS.concat()),
    ];
    html::render(TEMPLATE, &[("title", &record.scenario)], &parts)
}
