//! States the recommendation and how sure it is.

use hadr_campaign::Grade;
use hadr_campaign::assessment::{Answer, Assessment, DesignVerdict, TargetVerdict, Targets};
use hadr_recovery::FailureClass;
use hadr_text::plural;

use super::figures::{self, figure, grouped_by_text};
use crate::evidence::{Evidence, rule, too_few_runs};

/// The design that the answer puts forward, for all classes or for some.
pub(crate) fn named_design(answer: &Answer) -> Option<&String> {
    let for_others = answer.for_other_classes.as_ref().and_then(|others| others.design.as_ref());
    let fallback = answer.for_tested_services.as_ref().or(answer.closest.as_ref());
    answer.design.as_ref().or(for_others).or(fallback)
}

/// That no design meets the targets is confirmed once every design is shown to miss one.
pub(super) fn evidence(answer: &Answer) -> Evidence {
    let is_certain = match answer.design {
        Some(_) => answer.firm,
        None => answer.designs.iter().all(|design| !design.verdict.is_provisional()),
    };
    Evidence::of_answer(answer.is_met(None).is_some(), is_certain)
}

pub(crate) fn sentences(assessment: &Assessment, answer: &Answer) -> Vec<String> {
    let targets = &assessment.targets;
    let goal = match (figures::targets(targets), assessment.has_objectives) {
        (goal, _) if goal.is_empty() => "the objectives".to_owned(),
        (goal, true) => format!("the objectives, {goal}"),
        (goal, false) => goal,
    };
    let is_general = assessment.has_objectives || targets.rto_s.or(targets.rpo_s).is_some();
    let goal = if is_general { format!("{goal} in every failure class tested") } else { goal };
    let hypothetical = Vec::from_iter(answer.designs.iter().filter(|design| design.hypothetical));
    let noun = if hypothetical.is_empty() { "design" } else { "deployable design" };

    let mut sentences = vec![match (&answer.design, answer.is_met(None)) {
        (Some(design), _) if answer.max_runs.is_some() && !answer.firm => {
            format!("Provisional: {design} is the cheapest {noun} shown to meet {goal}.")
        }
        (Some(design), _) => {
            format!("Recommended: {design}, the cheapest {noun} that meets {goal}.")
        }
        (None, None) => format!("No {noun} was shown to meet {goal}."),
        (None, Some(_)) => format!("No {noun} meets {goal}."),
    }];
    match &answer.design {
        Some(design) => {
            sentences.extend(confidence(assessment, answer, Some(design), &answer.contenders))
        }
        None => sentences.extend(fallback(assessment, answer)),
    }

    let meeting = hypothetical.iter().filter(|design| design.verdict.is_met() == Some(true));
    let meeting = Vec::from_iter(meeting.map(|design| design.architecture.as_str())).join(", ");
    if !meeting.is_empty() {
        sentences.push(format!("Within the targets, but hypothetical: {meeting}."));
    }
    sentences
}

fn verdict_of<'a>(answer: &'a Answer, design: &str) -> Option<&'a DesignVerdict> {
    answer.designs.iter().find(|verdict| verdict.architecture == design)
}

/// What comes nearest when no design is recommended.
fn fallback(assessment: &Assessment, answer: &Answer) -> Vec<String> {
    if let Some(design) =
        answer.for_tested_services.as_ref().and_then(|name| verdict_of(answer, name))
    {
        return vec![format!(
            "Not tested: {}. For the other services, the provisional choice is {}.",
            design.untested_services.join(", "),
            design.architecture
        )];
    }

    let limits = assessment.restore_limits.iter();
    let limits = limits.filter(|limit| answer.beyond_restore.contains(&limit.class));
    let mut sentences = Vec::from_iter(limits.map(|limit| {
        let (class, rto) = (limit.class.name(), figure(limit.rto));
        format!(
            "A restore after a {class} failure takes {rto} at best; set --rto {class}=DURATION."
        )
    }));

    let others = answer.for_other_classes.as_ref();
    let design = others.and_then(|others| others.design.as_ref());
    let contenders = others.map_or(&answer.contenders, |others| &others.contenders);
    if let Some(design) = design {
        sentences.push(format!("Best for the other classes: {design}."));
    } else if let Some(design) = answer.closest.as_ref().filter(|_| 1 < answer.designs.len()) {
        sentences.push(format!("The closest is {design}."));
    }
    sentences.extend(confidence(assessment, answer, design, contenders));
    sentences
}

/// Whether the choice of `design`, or of none, is confirmed.
fn confidence(
    assessment: &Assessment,
    answer: &Answer,
    design: Option<&String>,
    contenders: &[String],
) -> Vec<String> {
    let targets = &assessment.targets;
    if !targets.are_set() {
        return Vec::new();
    }
    let rule = rule(targets.confidence);

    let chosen = design.and_then(|design| verdict_of(answer, design));
    let mut sentences = Vec::from_iter(chosen.map(|chosen| {
        let open = chosen.unconfirmed.iter().filter(|miss| counts(answer, miss.class));
        match open.map(|miss| miss.runs).min() {
            Some(runs) => too_few_runs(runs, targets.confidence),
            None if contenders.is_empty() => {
                format!("Confirmed: {rule}, and every cheaper design misses.")
            }
            None => format!("For it, {rule}."),
        }
    }));
    sentences.extend(design.and_then(|design| outliers(assessment, answer, design)));

    let contenders = contenders.iter().filter_map(|name| verdict_of(answer, name));
    let doubts = grouped_by_text(contenders.map(|one| (&*one.architecture, doubt(answer, one))));
    if !doubts.is_empty() {
        let is_provisional =
            design.is_none() && answer.max_runs.is_none() && answer.is_met(None).is_some();
        let label = if is_provisional { "Provisional" } else { "Undecided" };
        sentences.push(format!("{label} for {doubts}."));
    }
    sentences
}

/// The disaster in which a design that meets the targets most often exceeds one.
fn outliers(assessment: &Assessment, answer: &Answer, design: &str) -> Option<String> {
    let targets = &assessment.targets;
    let checks = assessment.cells_of(design).flat_map(|cell| {
        let class = cell.class.filter(|class| counts(answer, *class));
        let [rto, rpo] = [Targets::rto, Targets::rpo].map(|target| target(targets, class?));
        [("RTO", &cell.judged().samples.rto, rto), ("RPO", &cell.judged().samples.rpo, rpo)].map(
            |(name, sample, target)| {
                Some((sample.runs_over(target?), name, sample, &cell.disaster))
            },
        )
    });
    let exceeded = checks.flatten().filter(|(over, ..)| 0 < *over);
    let (over, name, sample, disaster) = exceeded.max_by_key(|(over, ..)| *over)?;
    let (runs, worst) = (sample.runs(), figure(sample.worst()));
    Some(format!("Under {disaster}, {over} of {runs} runs exceeded the {name} (worst: {worst})."))
}

/// Whether the choice that the answer names is made for `class`.
fn counts(answer: &Answer, class: FailureClass) -> bool {
    answer.for_other_classes.is_none() || !answer.beyond_restore.contains(&class)
}

/// Why a contender is neither chosen nor ruled out.
fn doubt(answer: &Answer, design: &DesignVerdict) -> String {
    let open = design.misses.iter().chain(&design.unconfirmed);
    let open =
        open.filter(|miss| counts(answer, miss.class) || miss.verdict == TargetVerdict::Unknown);
    match open.max_by_key(|miss| (miss.verdict, miss.runs_over)) {
        _ if !design.untested_services.is_empty() => {
            format!("{} not tested", design.untested_services.join(", "))
        }
        Some(miss) if miss.verdict == TargetVerdict::Unknown => {
            format!("no result for {}", miss.disaster.as_deref().unwrap_or(miss.class.name()))
        }
        Some(miss) if 0 < miss.runs_over => format!(
            "{} over the target in {} of {} under {}",
            miss.measure.to_uppercase(),
            miss.runs_over,
            plural(miss.runs, "run"),
            miss.disaster.as_deref().unwrap_or_default()
        ),
        Some(_) => "too few runs".to_owned(),
        None => "the costs with downtime are too close".to_owned(),
    }
}

/// Warns if the design that the answer names accepts conflicting writes.
pub(crate) fn divergence(assessment: &Assessment, answer: &Answer) -> Option<String> {
    let name = named_design(answer)?;
    let design = assessment.designs.iter().find(|design| design.architecture == *name)?;
    let risk =
        design.split_brain.first().filter(|risk| Grade::of(risk.grade) == Grade::Divergence)?;
    Some(format!(
        "Warning: {name} diverges under {} ({}/{} runs): both sides accept writes. Mitigation: {}.",
        risk.disaster,
        risk.runs,
        risk.of,
        risk.mitigation.text()
    ))
}
