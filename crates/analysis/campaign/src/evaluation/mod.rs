//! Derives the released [`Summary`], its decision and its [`Comparison`] from an assessment.
//!
//! These types compute their statistics from records. This adapter therefore gives them copies of
//! the runs that have the computed phases written in.

mod from_summary;

use hadr_runner::Record;
use hadr_runner::objectives::Objectives;

use crate::assessment::evaluate::{Assessed, assess_study, check};
use crate::assessment::{Assessment, Study};
use crate::case::Case;
use crate::compare::Comparison;
use crate::cost::itemized_cost;
use crate::decision::{Pick, PricedDesign, weigh};
use crate::evaluator::Evaluator;
use crate::pool::{Panicked, Pool};
use crate::summary::{Summary, summarize};
use crate::volumes::Volumes;
use crate::year::years;

/// The properties that fail whenever service resumes from an older copy.
const LOSS_PROPERTIES: [&str; 5] = [
    "audit/acked-writes-survive",
    "log/applied-survives",
    "log/committed-survives",
    "log/complete",
    "log/ids-unique",
];

/// The result of [`Study::evaluate`].
#[non_exhaustive]
pub struct Evaluation {
    /// The runs, with provisioning, restore and transfer times added.
    pub comparison: Comparison,
    pub summary: Summary,
    pub assessment: Assessment,
    /// The statistics of the same runs, with the sum of the interruptions as each RTO.
    pub service_summary: Summary,
}

impl Study<'_> {
    /// Runs each design once without faults, repeats runs that were cut short, and assesses them.
    ///
    /// # Errors
    /// Returns the panic of one of those runs.
    pub fn evaluate(&self, pool: &Pool<'_>) -> Result<Evaluation, Panicked> {
        let evaluator = Evaluator::new(&self.registry, self.cache, pool.jobs);
        let assessed = assess_study(self, &evaluator, None, |_, _| Ok(()), |panicked| panicked)?;
        Ok(summarise(self, &assessed))
    }
}

impl Assessed {
    /// The simulated runs, with those of each cell that has faults replaced.
    fn rewritten(&self, rewrite: impl Fn(usize, &Case) -> Vec<Record>) -> Comparison {
        let cells = self.cases.iter().zip(&self.simulated.records).enumerate();
        let records = cells.map(|(at, (case, simulated))| match case {
            Some(case) => rewrite(at, case),
            None => simulated.clone(),
        });
        Comparison { plan: self.simulated.plan.clone(), records: records.collect() }
    }

    fn service_summary(&self) -> Summary {
        let mut extended = self.simulated.clone();
        for (records, case) in extended.records.iter_mut().zip(&self.cases) {
            for record in records {
                *record = record.at_service_level();
                case.iter().for_each(|case| case.model.extend(record, &Objectives::default()));
            }
        }
        // Objectives keep their own level, and annual figures need the completed runs.
        for cell in &mut extended.plan.cells {
            cell.asked = Objectives::default();
            cell.every = None;
        }
        let completed = self.rewritten(|_, case| case.model.completed(case.runs.at_level(false)));
        let mut summary = Summary { years: years(&completed), ..summarize(&extended) };

        // These two are inferred from outages. `Impact` has what was measured at this level.
        for service in summary.cells.iter_mut().flat_map(|cell| &mut cell.services) {
            service.fitful = 0;
            service.partial = 0;
        }
        summary
    }
}

/// Adds the statistics that agree with the assessment.
pub fn summarise(study: &Study<'_>, assessed: &Assessed) -> Evaluation {
    let Assessed { assessment, simulated, latencies, .. } = assessed;
    let cells = &simulated.plan.cells;
    let completed = assessed.rewritten(|_, case| case.model.completed(case.runs.records()));
    let extended = assessed.rewritten(|at, case| {
        let mut records = case.model.extended(&simulated.records[at], &cells[at].asked);
        for record in records.iter_mut().filter(|_| assessment.cells[at].loss_within_target) {
            record.violations.retain(|one| !LOSS_PROPERTIES.contains(&one.property));
        }
        records
    });

    let mut summary = Summary { years: years(&completed), ..summarize(&extended) };
    for (at, cell) in summary.cells.iter_mut().enumerate() {
        (cell.missed, cell.undecided) =
            check(&cells[at].asked, &extended.records[at], &completed.records[at]);
    }
    for (design, latency) in study.designs.iter().zip(latencies) {
        // Latency does not depend on the disaster, so only the first cell reports it.
        let mut cells = summary.cells.iter_mut().filter(|cell| cell.not_applicable.is_none());
        if let Some(cell) = cells.find(|cell| cell.architecture == design.name) {
            let (missed, undecided) = latency.check(&design.objectives);
            cell.missed.extend(missed);
            cell.undecided.extend(undecided);
        }
    }

    let prices = study.prices;
    let priced = Vec::from_iter(study.designs.iter().map(|design| {
        let (bill, _) = itemized_cost(design, prices, &Volumes::of(design, prices));
        PricedDesign { architecture: &design.name, bill }
    }));
    let pick = Pick::Given(assessment);
    summary.decision = weigh(&completed, study.commands, &priced, pick, &prices.currency);
    if let Some(decision) = &mut summary.decision {
        decision.no_objectives = assessment.recommendation.is_none();
    }
    Evaluation {
        comparison: extended,
        summary,
        assessment: assessment.clone(),
        service_summary: assessed.service_summary(),
    }
}
