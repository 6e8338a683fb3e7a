//! Renders one run as a self-contained HTML page: a space-time diagram, and a debugger that shows
//! the messages and the servers' states at its steps.

mod data;
mod messages;
mod opening;
pub mod states;

pub(crate) use data::{timeline_json, us};
use hadr_core::model::Registry;
use hadr_notes::Notes;
use hadr_runner::snapshot::Snapshot;
use hadr_runner::{Record, Trace};
use hadr_text::Language;
pub use messages::{MESSAGES_MAX, described_period};
use serde_json::Value;

use crate::frame::{self, Page};

const PAGE: Page = Page {
    body: include_str!("../../../web/run/page/page.html"),
    styles: &[
        include_str!("../../../web/run/page/page.css"),
        include_str!("../../../web/run/page/debugger/debugger.css"),
    ],
    scripts: SCRIPTS,
    texts: &[],
};
const SCRIPTS: &[&str] = &[
    frame::SCRIPT,
    include_str!("../../../web/run/page/view.js"),
    include_str!("../../../web/run/page/lanes.js"),
    include_str!("../../../web/run/page/metrics/charts.js"),
    include_str!("../../../web/run/page/debugger/states.js"),
    include_str!("../../../web/run/page/debugger/inspector.js"),
    include_str!("../../../web/run/page/debugger/lists.js"),
    include_str!("../../../web/run/page/debugger/gestures.js"),
    include_str!("../../../web/run/page/page.js"),
];
/// With its scripts and styles, a page then stays under 5 MB and can be attached to a ticket.
const DATA_BYTES_MAX: usize = 4_700_000;

/// What the page shows.
pub struct RunPage<'a> {
    /// The run, with its simulated times only.
    pub record: &'a Record,
    /// The run with its computed phases, as the terminal reports it.
    pub concluded: &'a Record,
    /// Whether the RTO also has phases that are not simulated.
    pub has_computed_phases: bool,
    pub notes: &'a Notes,
    pub trace: &'a Trace,
    /// The states at [`states::instants`].
    pub snapshots: &'a [Snapshot],
    /// The charts of the run's metrics.
    pub charts: Option<Value>,
    pub registry: &'a Registry,
}

impl RunPage<'_> {
    /// Renders the complete HTML file.
    pub fn render(self) -> String {
        let RunPage { record, trace, .. } = self;
        let mut data = data::data(record, self.concluded, trace);
        let order = trace.lanes_in_display_order();
        data["headline"] = opening::headline(record, trace).into();
        data["outcome"] = opening::outcome(record, self.has_computed_phases).into();
        data["roles"] = opening::roles(trace, &order, self.registry).into();
        data["order"] = order.into();
        data["notes"] = crate::notes::for_page(self.notes);
        data["metrics"] = self.charts.into();

        let bytes_left =
            |data: &Value| DATA_BYTES_MAX.saturating_sub(frame::embed_json(data).len());
        data["states"] = states::packed(record, trace, self.snapshots, bytes_left(&data) / 2);
        data["messages"] = messages::packed(record, trace, bytes_left(&data));
        PAGE.render(&record.scenario, Language::English, &data)
    }
}
