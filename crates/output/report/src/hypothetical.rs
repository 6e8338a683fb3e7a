//! Labels the results of designs that no released software has.
//!
//! Tables and plots mark their names. Data files keep the names, which identify the designs.

use std::collections::BTreeSet;

use hadr_campaign::assessment::Assessment;
use hadr_campaign::summary::Summary;
use hadr_core::model::Registry;
use hadr_notes::{HYPOTHETICAL_NOTE, NoteKind, Notes};
use hadr_runner::is_hypothetical;
use hadr_scenario::Scenario;

use super::ci::TestResult;
use super::format::paint::{Ink, Paint};

pub(crate) const MARK: &str = "†";
const HYPOTHETICAL: &str = "hypothetical";

/// The hypothetical designs of a result, by name. Without any, the methods change nothing.
#[derive(Default)]
pub struct Hypothetical(BTreeSet<String>);

impl Hypothetical {
    pub fn of(design: &Scenario, registry: &Registry) -> Hypothetical {
        Hypothetical::among([(design.name.as_str(), design)], registry)
    }

    pub(crate) fn among<'a>(
        designs: impl IntoIterator<Item = (&'a str, &'a Scenario)>,
        registry: &Registry,
    ) -> Hypothetical {
        let found = designs.into_iter().filter(|(_, design)| is_hypothetical(design, registry));
        Hypothetical(found.map(|(name, _)| name.to_string()).collect())
    }

    pub(crate) fn of_assessment(assessment: &Assessment) -> Hypothetical {
        let found = assessment.designs.iter().filter(|design| design.hypothetical);
        Hypothetical(found.map(|design| design.architecture.clone()).collect())
    }

    /// Whether the design is hypothetical, or `None` if no design is.
    pub(crate) fn flag(&self, design: &str) -> Option<bool> {
        self.note().map(|_| self.0.contains(design))
    }

    pub(crate) fn note(&self) -> Option<&'static str> {
        (!self.0.is_empty()).then_some(HYPOTHETICAL_NOTE)
    }

    /// The line for a result of one design.
    pub fn warning(&self, paint: Paint) -> Option<String> {
        Some(paint.with(Ink::Doubt, &format!("warning: {}", self.note()?)))
    }

    fn mark<'a>(&self, names: impl Iterator<Item = &'a mut String>) {
        names.filter(|name| self.0.contains(*name)).for_each(|name| name.push_str(MARK));
    }

    pub(crate) fn marked_summary(&self, summary: &Summary) -> Summary {
        let mut marked = summary.clone();
        self.mark(marked.cells.iter_mut().map(|cell| &mut cell.architecture));
        self.mark(marked.paired.iter_mut().flat_map(|pair| [&mut pair.first, &mut pair.second]));
        marked
    }

    pub(crate) fn marked_assessment(&self, assessment: &Assessment) -> Assessment {
        let mut marked = assessment.clone();
        marked.statistics = self.marked_summary(&assessment.statistics);
        self.mark(marked.cells.iter_mut().map(|cell| &mut cell.architecture));
        self.mark(marked.designs.iter_mut().map(|design| &mut design.architecture));
        let verdicts = marked.recommendation.iter_mut().flat_map(|answer| &mut answer.designs);
        self.mark(verdicts.map(|verdict| &mut verdict.architecture));
        marked
    }

    /// Adds a line of text below a plot.
    pub fn label_plot(&self, svg: String) -> String {
        // A plot that marks the names needs a footnote, and any other a warning.
        let prefix = if svg.contains(MARK) { MARK } else { "warning:" };
        let caption = self.note().map(|note| format!("{prefix} {note}"));
        caption.and_then(|caption| super::plots::with_caption(&svg, &caption)).unwrap_or(svg)
    }
}

/// Labels the CI results of one design, if its notes say that it is hypothetical.
pub fn label_results(mut results: Vec<TestResult>, notes: &Notes) -> Vec<TestResult> {
    if notes.of_kind(NoteKind::Hypothetical).next().is_some() {
        results.iter_mut().for_each(label_result);
    }
    results
}

/// JUnit shows only the name of a passed test, and SARIF only the message.
pub fn label_result(result: &mut TestResult) {
    result.name = format!("{} ({HYPOTHETICAL})", result.name);
    result.claim = format!("{} ({HYPOTHETICAL_NOTE})", result.claim);
}
