//! What a comparison's per-service tables do not show: warnings and destroyed data.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_campaign::compare::{Cell, Comparison};
use hadr_core::model::Registry;
use hadr_runner::Record;
use hadr_runner::record::DestroyedData;
use hadr_scenario::Scenario;
use hadr_systems::warnings::{HYPOTHETICAL, Warning, warnings};
use hadr_text::hanging;
use serde_json::{Value, json};

use super::format::paint::{Ink, Paint};
use super::jobs::{self, CellJobs};
use super::run::deliveries;
use super::run::json::destroyed;
use crate::format::decimal::in_stored_warning;

/// The loss of one kind of pre-existing data in one cell.
#[derive(Clone)]
struct CellLoss {
    cell: Cell,
    /// The largest loss, and the first seed that has it.
    worst: (DestroyedData, u64),
    runs: usize,
    of: usize,
}

#[derive(Clone)]
pub struct Caveats {
    /// Each with the name of its design.
    warnings: Vec<(String, Warning)>,
    losses: Vec<CellLoss>,
    jobs: Vec<CellJobs>,
}

/// A design that serves old data has no outage, and would otherwise look the better one.
fn staleness(cell: &Cell, records: &[Record]) -> Option<Warning> {
    let services = records.iter().flat_map(|record| &record.services);
    let stale = services.filter(|one| Some(one.measure.noticeable) < one.measure.staleness);
    let worst = stale.max_by_key(|service| service.measure.staleness)?;
    let (name, age) = (&worst.name, in_stored_warning(worst.measure.staleness?));
    let message = format!("reads of {name} were up to {age} out of date ({})", cell.disaster);
    Some(Warning { kind: "staleness", message })
}

impl Caveats {
    pub fn of(
        scenarios: &[Option<Arc<Scenario>>],
        comparison: &Comparison,
        registry: &Registry,
    ) -> Caveats {
        Caveats::of_cells(scenarios.iter().map(Option::as_deref), comparison, registry)
    }

    /// `scenarios` has an entry for each cell, which is `None` if its disaster is not applicable.
    pub(crate) fn of_cells<'s>(
        scenarios: impl Iterator<Item = Option<&'s Scenario>>,
        comparison: &Comparison,
        registry: &Registry,
    ) -> Caveats {
        let jobs = CellJobs::all(comparison);
        let mut caveats = Caveats { warnings: jobs::warnings(&jobs), losses: Vec::new(), jobs };
        // A warning may depend on the disaster, so each cell is examined.
        for (cell, scenario) in comparison.plan.cells.iter().zip(scenarios) {
            for warning in scenario.iter().flat_map(|scenario| warnings(scenario, registry)) {
                let entry = (cell.architecture.clone(), warning);
                if !caveats.warnings.contains(&entry) {
                    caveats.warnings.push(entry);
                }
            }
        }
        for (cell, records) in comparison.plan.cells.iter().zip(&comparison.records) {
            let mut by_store = BTreeMap::new();
            for record in records {
                for data in record.destroyed_data() {
                    let worst = (data.clone(), record.seed);
                    let first = CellLoss {
                        cell: cell.clone(),
                        worst: worst.clone(),
                        runs: 0,
                        of: records.len(),
                    };
                    let loss = by_store.entry((data.store, data.unit)).or_insert(first);
                    loss.runs += 1;
                    if loss.worst.0.lost < data.lost {
                        loss.worst = worst;
                    }
                }
            }
            caveats.losses.extend(by_store.into_values());
            caveats
                .warnings
                .extend(staleness(cell, records).map(|one| (cell.architecture.clone(), one)));
            let found = deliveries::warnings(&cell.disaster, records);
            caveats.warnings.extend(found.into_iter().map(|one| (cell.architecture.clone(), one)));
        }
        caveats
    }

    /// Adds `warnings`, `destroyed_data` and `jobs` to the `summary.json` of a comparison or sweep.
    pub fn add_to(&self, mut summary: Value) -> Value {
        let warnings = self.warnings.iter().map(|(design, Warning { kind, message })| {
            json!({ "architecture": design, "kind": kind, "message": message })
        });
        let losses = self.losses.iter().map(|loss| {
            json!({
                "architecture": loss.cell.architecture,
                "disaster": loss.cell.disaster,
                "runs": loss.runs,
                "of": loss.of,
                "worst": destroyed(&loss.worst.0),
                "seed": loss.worst.1,
            })
        });
        summary["warnings"] = warnings.collect();
        summary["destroyed_data"] = losses.collect();
        if !self.jobs.is_empty() {
            summary["jobs"] = self.jobs.iter().map(CellJobs::json).collect();
        }
        summary
    }

    /// Like [`Self::paragraphs`], but several simplifications take one line together.
    pub fn brief_paragraphs(mut self, paint: Paint) -> Vec<String> {
        let is_simplification = |(_, warning): &(String, Warning)| warning.kind == "simplification";
        let found = self.warnings.iter().filter(|entry| is_simplification(entry));
        let count = BTreeSet::from_iter(found.map(|(_, warning)| &warning.message)).len();
        if count < 2 {
            return self.paragraphs(paint);
        }
        self.warnings.retain(|entry| !is_simplification(entry));
        let line = format!(
            "warning: {count} simplifications of the models could hide a failure; see the report"
        );
        [self.paragraphs(paint), vec![paint.with(Ink::Doubt, &line)]].concat()
    }

    /// Returns a paragraph for each loss and for each distinct warning.
    pub fn paragraphs(&self, paint: Paint) -> Vec<String> {
        self.paragraphs_with(|designs| format!("{}: ", designs.join(", ")), paint)
    }

    /// Like [`Self::paragraphs`], but a warning that applies to all `cells` does not list them.
    pub(crate) fn sweep_paragraphs(&self, cells: usize, paint: Paint) -> Vec<String> {
        let subject = |labels: &[&str]| match labels.len() == cells {
            true => String::new(),
            false => format!("at {}: ", labels.join(", ")),
        };
        self.paragraphs_with(subject, paint)
    }

    /// `subject` names the designs to which a warning applies.
    fn paragraphs_with(&self, subject: impl Fn(&[&str]) -> String, paint: Paint) -> Vec<String> {
        let losses = self.losses.iter().map(|CellLoss { cell, worst: (worst, _), runs, of }| {
            let Cell { architecture, disaster, .. } = cell;
            let text =
                format!("{architecture} ({disaster}), {runs} of {of} runs; at worst, {worst}");
            paint.with(Ink::Bad, &hanging("data loss: ", &text))
        });
        let mut designs: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        // The tables mark hypothetical designs.
        for (design, warning) in self.warnings.iter().filter(|(_, one)| one.kind != HYPOTHETICAL) {
            designs.entry(&warning.message).or_default().push(design);
        }
        let warnings = designs.into_iter().map(|(message, designs)| {
            let text = subject(&designs) + message;
            paint.with(Ink::Doubt, &hanging("warning: ", &text))
        });
        losses.chain(warnings).collect()
    }
}
