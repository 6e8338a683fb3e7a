//! Renders a comparison as a self-contained HTML page in English and Chinese.

mod data;
mod descriptions;

use hadr_campaign::screen::Ranking;
use hadr_campaign::summary::Summary;
use hadr_check::CheckReport;
use hadr_notes::Notes;
use hadr_recovery::layout::{Layout, ReplicationLink};
use hadr_runner::Record;
use hadr_text::{Language, Phrase};
use serde_json::Value;

pub use self::descriptions::description;
use crate::frame::{self, Page};

/// The plan's page also uses these styles and texts.
pub(crate) const STYLE: &str = concat!(
    include_str!("../../../web/compare/page/matrix.css"),
    include_str!("../../../web/compare/page/cell.css"),
    include_str!("../../../web/compare/page/designs.css"),
    include_str!("../../../web/compare/page/summary.css"),
    include_str!("../../../web/compare/page/media.css"),
);
pub(crate) const TEXTS: &str = include_str!("texts.json");
pub(crate) const PAGE: Page = Page {
    body: include_str!("../../../web/compare/page/page.html"),
    styles: &[STYLE],
    scripts: SCRIPTS,
    texts: &[TEXTS],
};
const SCRIPTS: &[&str] = &[
    frame::SCRIPT,
    frame::REPORT_SCRIPT,
    include_str!("../../../web/compare/page/matrix.js"),
    include_str!("../../../web/compare/page/curves.js"),
    include_str!("../../../web/compare/page/assessment/format.js"),
    include_str!("../../../web/compare/page/assessment/misses.js"),
    include_str!("../../../web/compare/page/assessment/recommendation.js"),
    include_str!("../../../web/compare/page/assessment/impact.js"),
    include_str!("../../../web/compare/page/assessment/targets.js"),
    include_str!("../../../web/compare/page/assessment/address.js"),
    include_str!("../../../web/compare/page/assessment/focus.js"),
    include_str!("../../../web/compare/page/assessment/overview.js"),
    include_str!("../../../web/compare/page/assessment/chart.js"),
    include_str!("../../../web/compare/page/assessment/conclusion.js"),
    include_str!("../../../web/compare/page/assessment/matrix.js"),
    include_str!("../../../web/compare/page/assessment/planes.js"),
    include_str!("../../../web/compare/page/assessment/reasons.js"),
    include_str!("../../../web/compare/page/assessment/phases.js"),
    include_str!("../../../web/compare/page/assessment/diagram.js"),
    include_str!("../../../web/compare/page/assessment/annual.js"),
    include_str!("../../../web/compare/page/assessment/assumptions.js"),
    include_str!("../../../web/compare/page/cell.js"),
    include_str!("../../../web/compare/page/designs.js"),
    include_str!("../../../web/compare/page/page.js"),
];

/// The settings of one design, ranked by sensitivity screening.
pub struct Screened {
    pub architecture: String,
    /// The disaster used for screening.
    pub disaster: String,
    /// The number of times each parameter was varied.
    pub trajectories: usize,
    /// One ranking per service and measure.
    pub rankings: Vec<Ranking>,
}

/// The page's inputs other than the summary.
pub struct Source<'a> {
    /// `hadr.manifest/1`: version, digests, the command.
    pub manifest: &'a Value,
    /// For each cell, the command that reproduces a run, without the seed.
    pub commands: &'a [String],
    /// For each cell, representative runs with their timelines.
    pub stories: &'a [Vec<Record>],
    /// The site layout and static check findings of each design.
    pub designs: &'a [(Layout, CheckReport)],
    /// Sensitivity rankings, for the designs that were screened.
    pub screened: &'a [Screened],
    /// The name and description of each disaster.
    pub disasters: &'a [(String, String)],
    pub notes: &'a Notes,
    /// The descriptions, reasons and sources that the other fields and `summary.json` have only in
    /// English.
    pub phrases: &'a [Phrase],
}

/// Renders the HTML file. `document` is `summary.json`, and `links` has each design's replication.
pub fn page(
    summary: &Summary,
    source: &Source<'_>,
    language: Language,
    document: Value,
    links: &[Vec<ReplicationLink>],
) -> String {
    let mut data = data::data(summary, source);
    data["notes"] = crate::notes::for_page(source.notes);
    data["summary"] = document;
    for (index, links) in links.iter().enumerate() {
        data["designs"][index]["links"] = serde_json::json!(links);
    }
    let phrases = source.phrases.iter();
    data["chinese"] =
        phrases.map(|phrase| (phrase.english.as_str(), phrase.chinese.as_str())).collect();
    PAGE.render("hadr", language, &data)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::labels::display_label;

    #[test]
    fn phase_names_match_the_text_reports() {
        let texts: Value = serde_json::from_str(TEXTS).expect("the texts are JSON");
        for (key, text) in texts.as_object().expect("by key") {
            if let Some(phase) = key.strip_prefix("phase.") {
                assert_eq!(text["en"], display_label(phase));
            }
        }
    }
}
