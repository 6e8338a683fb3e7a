//! Finds what changes make worse. Without a target, nothing justifies a new risk.

use std::collections::BTreeMap;

use hadr_campaign::Grade;
use hadr_campaign::assessment::Targets;
use hadr_check::{Rule, Severity};

use super::failures::StandardFailure;
use super::outcome::Outcome;

pub(crate) fn new_risk(rule: &Rule) -> String {
    let kind = if rule.severity == Severity::Lethal { "critical risk" } else { "warning" };
    format!("new {kind}: {}", rule.title)
}

/// How a failure has become less safe, if it has.
pub(crate) fn new_harm(old: &Outcome, new: &Outcome) -> Option<String> {
    if old.not_measured.is_some() {
        return None;
    }
    let is_worse = old.split_brain_grade < new.split_brain_grade;
    match new.split_brain_grade {
        _ if new.loses_data() && !old.loses_data() => Some("data is lost".into()),
        Grade::StaleReads if is_worse => Some("the old active serves stale reads".into()),
        Grade::Divergence if is_worse => Some("two daemons accept conflicting writes".into()),
        // An overlap of two actives that no client notices does no harm.
        Grade::None | Grade::DualActive | Grade::StaleReads | Grade::Divergence => {
            new.violated.difference(&old.violated).next().map(|name| violation(name))
        }
    }
}

/// The most frequent violation is put in words, because an operator does not know the properties.
fn violation(property: &str) -> String {
    match property {
        "service/returns-after-heal" => "the service stays down after the fault has ended".into(),
        _ => format!("{property} is violated"),
    }
}

/// How a failure has become more costly, if it has.
pub(crate) fn new_cost(old: &Outcome, new: &Outcome, targets: &Targets) -> Option<String> {
    let effect = if new.loses_data() && old.rpo < new.rpo {
        "more data is lost"
    } else if [old, new].map(|one| one.meets(targets)) == [Some(true), Some(false)] {
        "the target is no longer met"
    } else {
        new.is_slower_than(old).then_some("recovery is slower")?
    };
    Some(effect.into())
}

/// Each distinct effect, with the failures that show it.
pub(crate) fn by_effect(
    failures: &[&StandardFailure],
    [before, after]: [&[Outcome]; 2],
    effect: impl Fn(&Outcome, &Outcome) -> Option<String>,
) -> Vec<String> {
    let mut effects: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for ((failure, old), new) in failures.iter().zip(before).zip(after) {
        if let Some(effect) = effect(old, new) {
            effects.entry(effect).or_default().push(&failure.name);
        }
    }
    effects.iter().map(|(effect, names)| format!("{effect} ({})", names.join(", "))).collect()
}
