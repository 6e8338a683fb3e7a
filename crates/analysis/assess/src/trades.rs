//! Finds what changes make worse. Without a target, nothing justifies a new risk.

use std::collections::BTreeMap;

use hadr_campaign::Grade;
use hadr_campaign::assessment::Targets;
use hadr_check::{Rule, Severity};
use hadr_integrations::chinese;
use hadr_text::{Phrase, phrase};

use super::failures::StandardFailure;
use super::outcome::Outcome;

pub(crate) fn new_risk(rule: &Rule) -> Phrase {
    let title = chinese::title(rule);
    match rule.severity == Severity::Critical {
        true => phrase!("new critical risk: {title}", "新的严重风险：{title}", title),
        false => phrase!("new warning: {title}", "新的警告：{title}", title),
    }
}

/// How a failure has become less safe, if it has.
pub(crate) fn new_harm(old: &Outcome, new: &Outcome) -> Option<Phrase> {
    if old.not_measured().is_some() {
        return None;
    }
    let is_worse = old.figures.split_brain < new.figures.split_brain;
    match new.figures.split_brain {
        _ if new.loses_data() && !old.loses_data() => {
            Some(Phrase::new("data is lost", "数据会丢失"))
        }
        Grade::StaleReads if is_worse => {
            Some(Phrase::new("the old active serves stale reads", "旧主节点会返回过期数据"))
        }
        Grade::Divergence if is_worse => Some(Phrase::new(
            "two daemons accept conflicting writes",
            "两个守护进程会接受相互冲突的写入",
        )),
        // An overlap of two actives that no client notices does no harm.
        Grade::None | Grade::DualActive | Grade::StaleReads | Grade::Divergence => new
            .observed
            .violated
            .difference(&old.observed.violated)
            .next()
            .map(|name| violation(name)),
    }
}

/// The most frequent violation is put in words, because an operator does not know the properties.
fn violation(property: &str) -> Phrase {
    match property {
        "service/returns-after-heal" => Phrase::new(
            "the service stays down after the fault has ended",
            "故障结束后服务仍不可用",
        ),
        _ => phrase!("the guarantee {property} is broken", "保证 {property} 被破坏"),
    }
}

/// How a failure has become more costly, if it has.
pub(crate) fn new_cost(old: &Outcome, new: &Outcome, targets: &Targets) -> Option<Phrase> {
    if new.loses_data() && old.figures.rpo < new.figures.rpo {
        Some(Phrase::new("more data is lost", "丢失的数据更多"))
    } else if [old, new].map(|outcome| outcome.meets(targets)) == [Some(true), Some(false)] {
        Some(Phrase::new("the target is no longer met", "不再达标"))
    } else {
        new.is_slower_than(old).then(|| Phrase::new("recovery is slower", "恢复更慢"))
    }
}

/// An effect, with the failures that show it.
pub(crate) fn under<'a>(effect: &Phrase, failures: impl IntoIterator<Item = &'a Phrase>) -> Phrase {
    let failures = Phrase::list(failures.into_iter().cloned());
    phrase!("{effect} ({failures})", "{effect}（{failures}）", effect, failures)
}

/// Each distinct effect, with the failures that show it.
pub(crate) fn by_effect(
    failures: &[&StandardFailure],
    [before, after]: [&[Outcome]; 2],
    effect: impl Fn(&Outcome, &Outcome) -> Option<Phrase>,
) -> Vec<Phrase> {
    let mut effects: BTreeMap<Phrase, Vec<&Phrase>> = BTreeMap::new();
    for ((failure, old), new) in failures.iter().zip(before).zip(after) {
        if let Some(effect) = effect(old, new) {
            effects.entry(effect).or_default().push(&failure.name);
        }
    }
    effects.into_iter().map(|(effect, names)| under(&effect, names)).collect()
}
