//! Chooses the cells whose further runs can change the recommendation.
//!
//! Designs are examined from the cheapest up, until one meets the targets. The choice depends only
//! on finished runs, so it is the same for any number of threads or shards.

use std::collections::BTreeSet;

use super::recommend::Scope;
use super::{Answer, Assessment, CellAssessment, CellStatus, Confidence, TargetVerdict};
use crate::compare::{Comparison, Plan};

/// Runs are added in multiples of this number.
pub const BATCH: u64 = 10;

/// The number of runs to have next, if `runs` have not decided a verdict.
///
/// The sample grows by about a quarter, and pauses at the fewest runs that can confirm a target.
pub fn next_run_count(runs: u64, confidence: Confidence, limit: u64) -> u64 {
    let grown = runs + (runs / 4).max(1).next_multiple_of(BATCH);
    let needed = confidence.runs_needed() as u64;
    limit.min(if runs < needed { grown.min(needed) } else { grown })
}

/// The number of runs that each cell should have next, or `None` if no run would help.
pub(super) fn next_counts(assessment: &Assessment, counts: &[u64]) -> Option<Vec<u64>> {
    let answer = assessment.recommendation.as_ref()?;
    let max_runs = answer.max_runs?;
    let confidence = assessment.targets.confidence;
    let enough = confidence.runs_needed() as u64;

    // The picks for single classes get only the runs that confirm a clear case.
    let mut scopes = vec![(Scope::All, max_runs)];
    scopes.extend(answer.for_other_classes.as_ref().map(|_| (Scope::OtherClasses, max_runs)));
    scopes.extend(answer.by_class.iter().map(|pick| {
        let is_open = answer.is_met(Some(pick.class)).is_none();
        (Scope::Class(pick.class), if is_open { max_runs } else { enough.min(max_runs) })
    }));

    scopes.into_iter().find_map(|(scope, limit)| {
        let mut next = counts.to_vec();
        for cell in deciding_cells(assessment, answer, scope, |cell| counts[cell] < limit)? {
            next[cell] = next_run_count(counts[cell], confidence, limit);
        }
        Some(next)
    })
}

/// The open cells of the cheapest design that more runs may decide.
fn deciding_cells(
    Assessment { cells, targets, .. }: &Assessment,
    answer: &Answer,
    scope: Scope,
    has_budget: impl Fn(usize) -> bool,
) -> Option<Vec<usize>> {
    let classes = answer.classes(scope);
    let verdict_of = |cell: &CellAssessment| {
        let class = cell.class.filter(|class| classes.contains(class))?;
        (cell.status == CellStatus::Assessed).then(|| cell.judged().samples.verdict(class, targets))
    };

    let ranked = answer.ranked(scope).into_iter();
    let cheaper = ranked.take_while(|(_, verdict)| *verdict != TargetVerdict::Met);
    cheaper.filter(|(_, verdict)| verdict.is_provisional()).find_map(|(design, verdict)| {
        // One miss settles a design, so its other cells wait while one is likely to miss.
        let open = Vec::from_iter((0..cells.len()).filter(|&at| {
            cells[at].architecture == design.architecture && verdict_of(&cells[at]) == Some(verdict)
        }));
        (!open.is_empty() && open.iter().all(|&at| has_budget(at))).then_some(open)
    })
}

/// Continues each applicable cell with its next seeds until it has the `wanted` number of runs.
/// It stops early if `run` does.
///
/// # Errors
/// Returns the first error from `run`.
pub fn add_runs<E>(
    comparison: &mut Comparison,
    wanted: &[u64],
    mut run: impl FnMut(Plan) -> Result<Comparison, E>,
) -> Result<(), E> {
    // Cells that need the same seeds run together, and share their warm-ups.
    let ranges = Vec::from_iter(comparison.run_counts().into_iter().zip(wanted.iter().copied()));
    let batches = ranges.iter().filter(|(from, to)| (1..*to).contains(from));
    for &(from, to) in BTreeSet::from_iter(batches) {
        let mut cells = comparison.plan.cells.clone();
        for (at, cell) in cells.iter_mut().enumerate() {
            if ranges.get(at) != Some(&(from, to)) {
                cell.scenario = Err("it has enough runs".to_owned());
            }
        }

        let batch = run(Plan { cells, root: comparison.plan.root + from, runs: to - from })?;
        let reached = from + batch.plan.runs;
        comparison.plan.runs = comparison.plan.runs.max(reached);
        comparison.records.iter_mut().zip(batch.records).for_each(|(old, new)| old.extend(new));
        if reached < to {
            break;
        }
    }
    Ok(())
}
