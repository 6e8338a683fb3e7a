//! Run page: one run as a page to look at, in one file that opens anywhere.
//!
//! Here: the shell, and the order in which its parts are put in.
//! Never here: a link to another file; what the page says (that is `data`, and the scripts).
//! Modelled on: space-time diagrams; flame charts, which keep one axis of time for everything.

mod data;

use super::html;
use crate::runner::{Record, Trace};

pub(super) use data::{told, us};

const SHELL: &str = include_str!("page.html");
const STYLE: &str = include_str!("page.css");
const SCRIPTS: [&str; 3] =
    [include_str!("view.js"), include_str!("lanes.js"), include_str!("page.js")];

/// The whole file.
pub fn page(record: &Record, trace: &Trace) -> String {
    let parts = [
        ("style", STYLE.to_string()),
        ("data", html::embedded(&data::data(record, trace))),
        ("script", SCRIPTS.concat()),
    ];
    html::filled(SHELL, &[("title", &record.scenario)], &parts)
}
