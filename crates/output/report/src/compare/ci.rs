//! The results of a comparison for CI systems.

use hadr_campaign::assessment::Assessment;
use hadr_campaign::regression::Judgement;
use hadr_campaign::summary::CellSummary;
use hadr_notes::HYPOTHETICAL_NOTE;

use super::{answer, figures};
use crate::ci::{TestResult, failed_property, file_result};
use crate::evidence::Evidence;

/// The result for one measure that is compared with the baseline.
pub fn baseline(judgement: &Judgement, file: &str) -> TestResult {
    let Judgement { architecture, disaster, of, worse, claim, .. } = judgement;
    let criterion = judgement.criterion.name();
    let name = format!("{architecture} under {disaster}: {criterion} of {of}");
    let property = format!("baseline/{criterion}");
    file_result(&name, file, failed_property(&property, worse.map(|worse| !worse)), claim)
}

/// With `--rto` or `--rpo`, one result for each failure class and one for all of them.
pub fn targets(assessment: &Assessment, file: &str) -> Vec<TestResult> {
    if !assessment.targets.are_set() {
        return Vec::new();
    }
    let goal = figures::targets(&assessment.targets);
    let result = |scope: &str, is_met, claim: &str| {
        file_result(&format!("targets: {scope}"), file, failed_property("target", is_met), claim)
    };
    const ALL: &str = "all failure classes";
    let Some(answer) = &assessment.recommendation else {
        return vec![result(ALL, None, "inconclusive: no fault was injected")];
    };
    let picks = answer.by_class.iter().map(|pick| (Some(pick.class), &pick.design, pick.firm));
    let results =
        picks.chain([(None, &answer.design, answer.firm)]).map(|(class, pick, is_firm)| {
            let misses = answer.designs.iter().map(|design| {
                let mut parts = vec![match class {
                    Some(_) => figures::misses(design.misses_in(class)),
                    None => figures::shortfalls(design),
                }];
                let undecided =
                    design.misses_in(class).find_map(|miss| miss.unknown_because.as_ref());
                parts.extend(undecided.map(ToString::to_string));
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
            result(class.map_or(ALL, |class| class.name()), is_met, &claim)
        });
    results.collect()
}

/// The result for a cell of a design that has objectives.
pub fn objectives(cell: &CellSummary, file: &str) -> TestResult {
    let missed = cell.missed.iter().map(|missed| missed.claim.clone());
    let open: Vec<_> = missed.chain(cell.undecided.iter().map(ToString::to_string)).collect();
    let property = cell.missed.first().map(|missed| missed.property);
    let property = property.or((!open.is_empty()).then_some(TestResult::INCONCLUSIVE));
    let name = format!("{} under {}: objectives", cell.architecture, cell.disaster);
    let claim = if open.is_empty() { "all objectives met" } else { &open.join("; ") };
    file_result(&name, file, property, claim)
}
