//! Reports the gate of a comparison as messages, CI results and an exit status.

use hadr_campaign::assessment::Assessment;
use hadr_campaign::gate::{Gate, GateOutcome};
use hadr_campaign::regression::Judgement;
use hadr_campaign::summary::Summary;
use hadr_core::engine::digest::hash;
use hadr_report::ci::{TestResult, file_result};
use hadr_report::compare::ci;
use hadr_report::hypothetical::label_result;
use hadr_report::run::json::hex;
use hadr_scenario::Vocabulary;

use super::campaign::was_interrupted;
use super::common::print_stderr;
use super::compare::CompareArgs;
use super::{Failure, Outcome, locations};
use crate::compare::grid::{BASELINE, LoadedDesign};

const STOPPED: &str = "inconclusive: the comparison was interrupted";

fn evaluate(args: &CompareArgs, assessment: &Assessment, designs: &[LoadedDesign]) -> Gate {
    let scenarios = designs.iter().map(|design| &design.scenario);
    Gate::evaluate(assessment, scenarios, &args.fail_if_worse, was_interrupted())
}

/// The opening of the screen of a gate: its verdict, and what decided it. It is empty if there is
/// neither a baseline nor an objective.
pub(super) fn headline(
    args: &CompareArgs,
    assessment: &Assessment,
    designs: &[LoadedDesign],
) -> String {
    let summary = &assessment.statistics;
    let gate = evaluate(args, assessment, designs);
    let (held, open): (Vec<_>, Vec<_>) =
        gate.judgements.iter().partition(|it| it.worse == Some(false));
    let open = open.into_iter().map(|it| {
        let is = if it.worse.is_some() { "is worse" } else { "may be worse" };
        format!("{} {is} under {}: {}", it.architecture, it.disaster, it.claim)
    });
    let (count, total) = (held.len(), gate.judgements.len());
    let held = format!("The result is no worse than the baseline in {count} of {total} checks.");
    let criteria = open.chain((0 < count).then_some(held));
    let objectives = objectives(summary, designs).into_iter();
    let lines = criteria.chain(objectives.map(|it| format!("{}: {}", it.name, it.claim)));
    let lines = String::from_iter(lines.map(|line| hadr_text::paragraph("  ", &line)));
    if lines.is_empty() || summary.runs == 0 {
        return String::new();
    }
    let verdict = match gate.outcome.exit_status() {
        0 => "passed",
        1 => "failed",
        _ => "is inconclusive",
    };
    format!("The gate {verdict}.\n{lines}\n")
}

/// Fails if a design misses an objective or regresses, if none meets the targets, or if the
/// comparison is inconclusive.
pub(super) fn report(
    args: &CompareArgs,
    assessment: &Assessment,
    designs: &[LoadedDesign],
    vocabulary: &Vocabulary,
) -> Outcome {
    let summary = &assessment.statistics;
    let gate = evaluate(args, assessment, designs);
    let comparisons = &gate.judgements;
    let mut all = objectives(summary, designs);
    all.extend(ci::targets(assessment, &designs[0].file));
    for entry in all.iter().filter(|entry| args.output.style.quiet && entry.property.is_some()) {
        print_stderr(&format!("{}: {}", entry.name, entry.claim));
    }
    let mut unevaluated = unevaluated(&gate, designs);
    let baseline = args.baseline.as_deref().unwrap_or_default();
    if gate.is_baseline_unmatched {
        let claim = "inconclusive: the baseline has no measurement in common with another design";
        unevaluated.push(file_result(BASELINE, baseline, Some(TestResult::INCONCLUSIVE), claim));
    }
    unevaluated.iter().for_each(|entry| print_stderr(&format!("{}: {}", entry.name, entry.claim)));
    all.extend_from_slice(&unevaluated);
    all.splice(
        ..0,
        comparisons.iter().map(|entry| baseline_result(baseline, entry, designs, vocabulary)),
    );
    for result in &mut all {
        result.reproduce = args.reproduce();
        result.fingerprint = hex(hash(result.name.as_bytes()));
        if result.property.is_none() && was_interrupted() {
            result.property = Some(TestResult::INCONCLUSIVE.into());
            result.claim = STOPPED.into();
        }
    }
    for design in assessment.designs.iter().filter(|design| design.hypothetical) {
        let prefix = format!("{} under ", design.architecture);
        all.iter_mut().filter(|result| result.name.starts_with(&prefix)).for_each(label_result);
    }
    args.ci.report(&all)?;
    for entry in comparisons.iter().filter(|entry| entry.worse != Some(false)) {
        let is = if entry.worse.is_some() { "worse than the baseline" } else { "inconclusive" };
        print_stderr(&format!(
            "{} under {}: {is}: {}",
            entry.architecture, entry.disaster, entry.claim
        ));
    }
    let is_no_worse =
        !comparisons.is_empty() && comparisons.iter().all(|entry| entry.worse == Some(false));
    if gate.outcome == GateOutcome::Interrupted {
        print_stderr(STOPPED);
    } else if is_no_worse && gate.outcome != GateOutcome::NotEvaluated {
        print_stderr("no worse than the baseline");
    }
    match gate.outcome.exit_status() {
        0 => Ok(()),
        status => Err(Failure::Status(status)),
    }
}

/// The result for one measure, located at the first line that differs from the baseline.
fn baseline_result(
    baseline: &str,
    comparison: &Judgement,
    designs: &[LoadedDesign],
    vocabulary: &Vocabulary,
) -> TestResult {
    let design = designs.iter().find(|design| design.scenario.name == comparison.architecture);
    let (file, line) =
        locations::of_change(design.map_or("", |design| &design.file), baseline, vocabulary);
    TestResult { line, ..ci::baseline(comparison, &file) }
}

/// One result for each cell that has objectives.
fn objectives(summary: &Summary, designs: &[LoadedDesign]) -> Vec<TestResult> {
    let results = summary.cells.iter().filter_map(|cell| {
        let design = designs.iter().find(|design| design.scenario.name == cell.architecture)?;
        let is_evaluated = !design.scenario.objectives.is_empty() && cell.not_applicable.is_none();
        is_evaluated.then(|| ci::objectives(cell, &design.file))
    });
    results.collect()
}

/// Inconclusive results for designs that have objectives but no applicable disaster.
fn unevaluated(gate: &Gate, designs: &[LoadedDesign]) -> Vec<TestResult> {
    let is_unevaluated =
        |design: &&LoadedDesign| gate.unevaluated_designs.contains(&design.scenario.name);
    let results = designs.iter().filter(is_unevaluated).map(|design| {
        let name = format!("{}: objectives", design.scenario.name);
        let claim = "inconclusive: none of the disasters applies to this design";
        file_result(&name, &design.file, Some(TestResult::INCONCLUSIVE), claim)
    });
    results.collect()
}
