//! Reports the gate of a comparison as messages, CI results and an exit status.

use hadr_campaign::assessment::Assessment;
use hadr_campaign::gate::{Gate, GateOutcome};
use hadr_campaign::regression::Judgement;
use hadr_campaign::summary::Summary;
use hadr_core::engine::digest::hash;
use hadr_report::ci::TestResult;
use hadr_report::compare::{answer, figures};
use hadr_report::evidence::Evidence;
use hadr_report::hypothetical::label_result;
use hadr_report::run::json::hex;
use hadr_scenario::Vocabulary;
use hadr_systems::notes::HYPOTHETICAL_NOTE;

use super::campaign::was_interrupted;
use super::common::print_stderr;
use super::compare::CompareArgs;
use super::{Failure, Outcome, locations};
use crate::compare::grid::{BASELINE, LoadedDesign};

const STOPPED: &str = "inconclusive: the comparison was interrupted";

/// Fails if a design misses an objective or regresses, if none meets the targets, or if the
/// comparison is inconclusive.
pub(super) fn report(
    args: &CompareArgs,
    summary: &Summary,
    assessment: &Assessment,
    designs: &[LoadedDesign],
    vocabulary: &Vocabulary,
) -> Outcome {
    let scenarios = designs.iter().map(|design| &design.scenario);
    let gate = Gate::evaluate(summary, scenarios, &args.fail_if_worse, was_interrupted())
        .with_targets(assessment);
    let comparisons = &gate.judgements;
    let mut all = objectives(summary, designs);
    all.extend(targets(assessment, &designs[0].file));
    for entry in all.iter().filter(|entry| args.output.style.quiet && entry.property.is_some()) {
        print_stderr(&format!("{}: {}", entry.name, entry.claim));
    }
    let mut unevaluated = unevaluated(&gate, designs);
    if gate.is_baseline_unmatched {
        unevaluated.push(TestResult {
            name: BASELINE.to_string(),
            file: args.baseline.clone().unwrap_or_default(),
            line: 1,
            property: Some(TestResult::INCONCLUSIVE.to_string()),
            claim: "inconclusive: the baseline has no measurement in common with another design"
                .into(),
            ..TestResult::default()
        });
    }
    unevaluated.iter().for_each(|entry| print_stderr(&format!("{}: {}", entry.name, entry.claim)));
    all.extend_from_slice(&unevaluated);
    let baseline = args.baseline.as_deref().unwrap_or_default();
    all.splice(
        ..0,
        comparisons.iter().map(|entry| baseline_result(baseline, entry, designs, vocabulary)),
    );
    for result in &mut all {
        (result.reproduce, result.fingerprint) =
            (args.reproduce(), hex(hash(result.name.as_bytes())));
        if result.property.is_none() && was_interrupted() {
            (result.property, result.claim) =
                (Some(TestResult::INCONCLUSIVE.into()), STOPPED.into());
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
    let criterion = comparison.criterion.name();
    TestResult {
        name: format!(
            "{} under {}: {criterion} of {}",
            comparison.architecture, comparison.disaster, comparison.of
        ),
        file,
        line,
        property: match comparison.worse {
            Some(worse) => worse.then(|| format!("baseline/{criterion}")),
            None => Some(TestResult::INCONCLUSIVE.to_string()),
        },
        claim: comparison.claim.clone(),
        ..TestResult::default()
    }
}

/// With `--rto` or `--rpo`, one result for each failure class and one for all of them.
fn targets(assessment: &Assessment, file: &str) -> Vec<TestResult> {
    if !assessment.targets.are_set() {
        return Vec::new();
    }
    let goal = figures::targets(&assessment.targets);
    let result = |scope: &str, is_met: Option<bool>, claim| TestResult {
        name: format!("targets: {scope}"),
        file: file.to_owned(),
        line: 1,
        property: match is_met {
            Some(is_met) => (!is_met).then(|| "target".to_owned()),
            None => Some(TestResult::INCONCLUSIVE.to_owned()),
        },
        claim,
        ..TestResult::default()
    };
    const ALL: &str = "all failure classes";
    let Some(answer) = &assessment.recommendation else {
        return vec![result(ALL, None, "inconclusive: no fault was injected".to_owned())];
    };
    let picks = answer.by_class.iter().map(|pick| (Some(pick.class), &pick.design, pick.firm));
    let results =
        picks.chain([(None, &answer.design, answer.firm)]).map(|(class, pick, is_firm)| {
            let misses = answer.designs.iter().map(|design| {
                let mut parts = vec![match class {
                    Some(_) => figures::misses(design.misses_in(class)),
                    None => figures::shortfalls(design),
                }];
                parts.extend(design.misses_in(class).find_map(|miss| miss.unknown_because.clone()));
                parts.extend(design.hypothetical.then(|| HYPOTHETICAL_NOTE.to_owned()));
                parts.retain(|text| !text.is_empty());
                let text =
                    if parts.is_empty() { "too few runs".to_owned() } else { parts.join("; ") };
                format!("{} ({text})", design.architecture)
            });
            let misses = Vec::from_iter(misses).join(", ");

            let is_met = answer.is_met(class);
            let evidence = Evidence::of_answer(true, is_firm).word();
            let mut claim = match (pick, is_met) {
                (Some(design), _) => {
                    format!("{design} is the cheapest design that meets {goal} ({evidence})")
                }
                (None, Some(true)) => format!("{goal} met by a {HYPOTHETICAL_NOTE}"),
                (None, Some(false)) => format!("no design meets {goal}: {misses}"),
                (None, None) => {
                    format!("inconclusive: no design was shown to meet {goal}: {misses}")
                }
            };
            if class.is_none() {
                let rest = answer::sentences(assessment, answer).into_iter().skip(1);
                let rest = rest.chain(answer::divergence(assessment, answer));
                claim.push('.');
                claim.extend(rest.map(|sentence| format!(" {sentence}")));
            }
            result(class.map_or(ALL, |class| class.name()), is_met, claim)
        });
    results.collect()
}

/// One result for each cell that has objectives.
fn objectives(summary: &Summary, designs: &[LoadedDesign]) -> Vec<TestResult> {
    let results = summary.cells.iter().filter_map(|cell| {
        let design = designs.iter().find(|design| design.scenario.name == cell.architecture)?;
        let missed = cell.missed.iter().map(|missed| missed.claim.clone());
        let open: Vec<_> = missed.chain(cell.undecided.iter().map(ToString::to_string)).collect();
        let property = cell.missed.first().map(|missed| missed.property);
        let property = property.or((!open.is_empty()).then_some(TestResult::INCONCLUSIVE));
        let is_evaluated = !design.scenario.objectives.is_empty() && cell.not_applicable.is_none();
        is_evaluated.then(|| TestResult {
            name: format!("{} under {}: objectives", cell.architecture, cell.disaster),
            file: design.file.clone(),
            line: 1,
            property: property.map(str::to_string),
            claim: if open.is_empty() { "all objectives met".to_string() } else { open.join("; ") },
            ..TestResult::default()
        })
    });
    results.collect()
}

/// Inconclusive results for designs that have objectives but no applicable disaster.
fn unevaluated(gate: &Gate, designs: &[LoadedDesign]) -> Vec<TestResult> {
    let is_unevaluated =
        |design: &&LoadedDesign| gate.unevaluated_designs.contains(&design.scenario.name);
    let results = designs.iter().filter(is_unevaluated).map(|design| TestResult {
        name: format!("{}: objectives", design.scenario.name),
        file: design.file.clone(),
        line: 1,
        property: Some(TestResult::INCONCLUSIVE.to_string()),
        claim: "inconclusive: none of the disasters applies to this design".to_string(),
        ..TestResult::default()
    });
    results.collect()
}
