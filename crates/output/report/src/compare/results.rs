//! Assembles the screen and the files of a finished comparison.

use hadr_campaign::assessment::Assessment;
use hadr_campaign::compare::Comparison;
use hadr_check::CheckReport;
use hadr_notes::Notes;
use hadr_recovery::layout::{Layout, ReplicationLink};
use hadr_runner::Record;
use hadr_text::{Language, Phrase};
use serde_json::Value;

use super::page::{self, Screened, Source};
use super::runs_csv::{Labels, labelled_runs};
use super::{json, planes, text};
use crate::hypothetical::Hypothetical;
use crate::notes::{self, NoteStyle};
use crate::run::text::TextOptions;
use crate::{plots, pretty};

const SCREEN_LINES: usize = 40;
/// The lines that name the command and the report.
const FOOTER_LINES: usize = 2;

/// A finished comparison.
pub struct CompareResults {
    pub assessment: Assessment,
    /// The runs, with their computed phases.
    pub runs: Comparison,
    pub notes: Notes,
    /// The value of `--mode`.
    pub mode: String,
    /// By cell, the mode in which it ran.
    pub modes: Vec<Option<String>>,
    /// By cell, the command that reproduces a run, without the seed.
    pub commands: Vec<String>,
    pub reproduce: String,
}

/// What the page shows besides the results.
pub struct PageInputs {
    /// The site layout and the static check findings of each design.
    pub designs: Vec<(Layout, CheckReport)>,
    /// By design.
    pub links: Vec<Vec<ReplicationLink>>,
    /// Each name and description.
    pub disasters: Vec<(String, String)>,
    /// Of the designs and the disasters.
    pub descriptions: Vec<Phrase>,
    /// By cell, some runs with their timelines.
    pub timelines: Vec<Vec<Record>>,
    pub screened: Vec<Screened>,
}

/// The parts of the files that depend on where the runs came from.
pub struct Provenance<'a> {
    /// The content of `summary.json`.
    pub document: &'a Value,
    pub manifest: &'a Value,
    /// The release that made the runs, if it is not this one.
    pub release: Option<&'a str>,
}

impl CompareResults {
    /// The content of `summary.json`.
    pub fn json(&self) -> Value {
        json::document(self)
    }

    /// Each path within the output folder, and its content.
    pub fn files(
        &self,
        Provenance { document, manifest, release }: Provenance<'_>,
        inputs: &PageInputs,
        language: Language,
    ) -> Vec<(String, String)> {
        let assessment = &self.assessment;
        let summary = &assessment.statistics;
        let hypothetical = Hypothetical::of_assessment(assessment);
        let delays =
            assessment.cells.iter().map(|cell| Some(cell.aftermath().detection_delay_s?.0));
        let labels = Labels {
            release,
            hypothetical: Some(&hypothetical),
            modes: &self.modes,
            commands: &self.commands,
            parameters: None,
            detection_delays: &Vec::from_iter(delays),
        };
        let phrases = assessment.phrases().chain(inputs.descriptions.iter().cloned());
        let phrases = Vec::from_iter(phrases.chain(hadr_notes::harms::data_units()));
        let source = Source {
            manifest,
            commands: &self.commands,
            screened: &inputs.screened,
            stories: &inputs.timelines,
            designs: &inputs.designs,
            disasters: &inputs.disasters,
            notes: &self.notes,
            phrases: &phrases,
        };
        let page = page::page(summary, &source, language, document.clone(), &inputs.links);

        let mut files = vec![
            ("summary.json".to_owned(), pretty(document)),
            ("runs.csv".to_owned(), labelled_runs(&self.runs, &labels)),
            ("manifest.json".to_owned(), pretty(manifest)),
            ("report.html".to_owned(), page),
        ];
        for plot in plots::plots(&hypothetical.marked_summary(summary)) {
            files.push((format!("plots/{}.svg", plot.name), hypothetical.label_plot(plot.svg)));
        }
        files
    }

    /// The text for the terminal. A gate against a baseline needs all tables.
    pub fn screen(
        &self,
        inputs: &PageInputs,
        options: TextOptions,
        has_gate: bool,
        folder: &str,
    ) -> String {
        let assessment = &self.assessment;
        // Tables without runs would read as if the faults had been skipped.
        if assessment.statistics.runs == 0 {
            return "No seed finished, so there is no result. Repeat the command to go on.\n"
                .into();
        }
        let may_abridge = !options.details && !has_gate;
        let is_by_plane = may_abridge && !planes::rows(assessment).is_empty();
        let is_brief = is_by_plane || may_abridge && self.has_brief_form();

        let hypothetical = Hypothetical::of_assessment(assessment);
        let marked = hypothetical.marked_assessment(assessment);
        let mut page = if is_by_plane {
            text::systems(&marked, &inputs.designs, options)
        } else if is_brief {
            text::one_screen(&marked, options)
        } else if may_abridge {
            text::by_service(&marked, &inputs.designs, options)
        } else {
            text::full(&marked, &inputs.designs, options, has_gate)
        };

        let style = NoteStyle::with_page(options.paint, assessment.designs.len(), options.details);
        let notes = notes::screen(&self.notes, style) + "\n";
        let lines = page.lines().count() + notes.lines().count() + FOOTER_LINES;
        // The conclusion is at the top of a brief result, and must not scroll away.
        let is_too_long = is_brief && SCREEN_LINES < lines;
        page += &if is_too_long { notes::screen_with_limit(&self.notes, style, 1) } else { notes };
        if !is_brief {
            page += &text::digest_line(self.runs.digest_of_digests(), options.paint);
        }
        let more = if may_abridge { "; all tables: --details" } else { "" };
        let files = format!("{folder}/report.html (data: summary.json, runs.csv{more})");
        format!("{page}reproduce: {}\nreport: {files}", self.reproduce)
    }

    /// Whether the conclusions suffice: for a choice among DR designs, or without faults.
    fn has_brief_form(&self) -> bool {
        let assessment = &self.assessment;
        let designs = &assessment.designs;
        let are_dr_designs = 1 < designs.len()
            && designs.iter().all(|design| !design.hypothetical)
            && assessment.classes.iter().any(|class| class.is_site_level());
        let is_uneventful = assessment.inject_command.is_some()
            && assessment.statistics.cells.iter().all(|cell| cell.passed == cell.runs());
        assessment.targets.are_set() || are_dr_designs || is_uneventful
    }
}
