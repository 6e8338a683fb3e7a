//! The sentences that the terminal output and the page share.

use hadr_check::{Finding, Severity};

use crate::assess::ClusterAssessment;
use crate::assess::graph::{Impact, Kind};
use crate::assess::outcome::Outcome;
use crate::report::compare::figures::{figure, targets};

pub(super) const REPAIR_NOTE: &str =
    "* down until an operator acts; the repair time is assumed, and RPO 0 assumes intact disks";

pub(super) fn counted(count: usize, one: &str, many: &str) -> String {
    match count {
        0 => format!("no {one}"),
        1 => format!("1 {one}"),
        _ => format!("{count} {many}"),
    }
}

/// The first `limit` names, and the number of the others.
pub(super) fn some(names: &[impl AsRef<str>], limit: usize) -> String {
    let shown = Vec::from_iter(names.iter().take(limit).map(AsRef::as_ref)).join(", ");
    match names.len().saturating_sub(limit) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

pub(super) fn rto(outcome: &Outcome) -> String {
    format!("{}{}", figure(outcome.rto), if outcome.needs_operator() { "*" } else { "" })
}

pub(super) const fn split_brain(grade: u8) -> &'static str {
    match grade {
        0 => "none",
        1 => "dual active",
        2 => "stale reads",
        _ => "divergence",
    }
}

/// The RTO, RPO and split brain.
pub(super) fn figures(outcome: &Outcome) -> [String; 3] {
    let grade = split_brain(outcome.split_brain_grade);
    let grade = if outcome.not_measured.is_some() { "unknown" } else { grade };
    [rto(outcome), figure(outcome.rpo), grade.to_string()]
}

pub(super) const fn verdict(is_met: Option<bool>) -> &'static str {
    match is_met {
        Some(true) => "met",
        Some(false) => "missed",
        None => "undecided",
    }
}

pub(super) fn headline(assessment: &ClusterAssessment<'_>) -> String {
    let ClusterAssessment { risks, impacts, failures, outcomes, advice, .. } = assessment;
    let points = impacts.iter().filter(|impact| impact.is_single_point()).count();
    let mut text = format!(
        "Found {}, {} and {}.",
        counted(risks.count(Severity::Lethal), "critical risk", "critical risks"),
        counted(risks.count(Severity::Warning), "warning", "warnings"),
        counted(points, "single point of failure", "single points of failure"),
    );
    let worst = |outcomes: &[Outcome]| {
        let measured = outcomes.iter().zip(failures).filter(|(one, _)| one.not_measured.is_none());
        let (outcome, failure) = measured.rev().max_by_key(|(outcome, _)| outcome.rto)?;
        Some((rto(outcome).replace('*', " (an assumed repair time)"), &failure.name))
    };
    let goal = &assessment.targets;
    let met = |all: &[Outcome]| all.iter().filter(|one| one.meets(goal) == Some(true)).count();
    let Some((slowest, failure)) = worst(outcomes) else {
        return text + " No failure could be measured.";
    };
    let after = if goal.are_set() {
        let (now, all) = (met(outcomes), outcomes.len());
        text += &format!(" The cluster meets {} in {now} of {all} failures", targets(goal));
        (!advice.after.is_empty() && met(&advice.after) != now)
            .then(|| format!("in {}", met(&advice.after)))
    } else {
        text += &format!(" The worst RTO is {slowest}, for {failure}");
        worst(&advice.after).map(|(after, _)| after).filter(|after| *after != slowest)
    };
    text += &after.map_or(".".into(), |after| format!("; with the changes below, {after}."));
    let lossy = outcomes.iter().zip(failures).filter(|(outcome, _)| outcome.loses_data());
    match Vec::from_iter(lossy.map(|(_, failure)| &failure.name)) {
        names if names.is_empty() => text,
        names => format!("{text} Data is lost in: {}.", some(&names, 2)),
    }
}

/// The single points of failure, one sentence for those that stop the same services.
pub(super) fn single_points(impacts: &[Impact], names_max: usize) -> Vec<String> {
    let mut groups: Vec<(&[String], Vec<String>)> = Vec::new();
    for impact in impacts.iter().filter(|impact| impact.is_single_point()) {
        let name = format!("{} {}", impact.kind.name(), impact.name);
        match groups.iter_mut().find(|(services, _)| **services == impact.services) {
            Some((_, names)) => names.push(name),
            None => groups.push((&impact.services, vec![name])),
        }
    }
    let sentences = groups.iter().map(|(services, names)| {
        let verb = if names.len() == 1 { "can stop" } else { "can each stop" };
        format!("{} {verb} {}", some(names, names_max), services.join(", "))
    });
    sentences.collect()
}

/// What the list of single points of failure leaves out.
pub(super) fn shared_fate(impacts: &[Impact]) -> &'static str {
    let is_sole = |kind| impacts.iter().any(|one| one.kind == kind && one.holds_everything);
    match (is_sole(Kind::Rack), is_sole(Kind::Site)) {
        (true, _) => ", apart from the only rack and site",
        (false, true) => ", apart from the only site",
        (false, false) => "",
    }
}

pub(super) fn location(finding: &Finding) -> String {
    finding.at.as_ref().map_or("default".to_string(), |at| format!("{}:{}", at.file, at.line))
}

pub(super) fn no_changes(assessment: &ClusterAssessment<'_>) -> String {
    let ClusterAssessment { outcomes, targets, advice, .. } = assessment;
    let is_met = targets.are_set() && outcomes.iter().all(|one| one.meets(targets) == Some(true));
    match advice.rejected {
        Some(reason) => format!("A change was found but is not suggested: {reason}."),
        None if is_met => "No setting needs to change to meet the targets.".to_string(),
        None => "None of the settings searched shortens a recovery enough to suggest it.".into(),
    }
}

/// What the changes leave to do.
pub(super) fn remaining(assessment: &ClusterAssessment<'_>) -> Option<String> {
    let ClusterAssessment { outcomes, targets, advice, failures, .. } = assessment;
    let outcomes = if advice.after.is_empty() { outcomes } else { &advice.after };
    let open = outcomes.iter().zip(failures).filter(|(outcome, _)| match targets.are_set() {
        true => outcome.meets(targets) == Some(false),
        false => outcome.needs_operator() || outcome.loses_data(),
    });
    let names = Vec::from_iter(open.map(|(_, failure)| &failure.name));

    (!names.is_empty()).then(|| format!("Not solved by tuning: {}", some(&names, 3)))
}

pub(super) fn seeds(seeds: &std::ops::Range<u64>) -> String {
    match seeds.end - seeds.start {
        1 => format!("seed {}", seeds.start),
        _ => format!("seeds {} to {}", seeds.start, seeds.end - 1),
    }
}

pub(super) fn statistic(assessment: &ClusterAssessment<'_>) -> String {
    match assessment.seeds.end - assessment.seeds.start {
        1 => "1 run each".to_string(),
        runs @ ..20 => format!("worst of {runs} runs"),
        runs => format!("95th percentile of {runs} runs"),
    }
}

/// The price of the changes in unnecessary failovers.
pub(super) fn pause_cost(assessment: &ClusterAssessment<'_>) -> Option<String> {
    let pauses = &assessment.advice.pauses;
    let totals = pauses.iter().map(|pause| [pause.before, pause.after, pause.runs]);
    let [before, after, runs] = totals.reduce(|sum, one| [0, 1, 2].map(|at| sum[at] + one[at]))?;
    let mut new = Vec::from_iter(pauses.iter().filter(|pause| pause.before < pause.after));
    new.dedup_by_key(|pause| pause.daemon);
    let new =
        Vec::from_iter(new.iter().map(|one| format!("{} s in the {}", one.pause_s, one.daemon)));
    let detail =
        if new.is_empty() { String::new() } else { format!("; now also at {}", new.join(", ")) };
    Some(format!("{after} of {runs} GC pauses cause a failover (was {before}){detail}"))
}
