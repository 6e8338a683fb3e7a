//! Finds the cheapest design that meets the targets, and says how firm that choice is.
//!
//! report.html makes the same choice for the targets that a reader enters.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use serde::Serialize;

use super::{Assessment, DesignVerdict, TargetVerdict};
use hadr_recovery::basis::PhaseKind;
use hadr_recovery::{FailureClass, Figure};

/// The recommendation.
#[derive(Clone, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Answer {
    /// The cheapest design that meets the targets in every class.
    pub design: Option<String>,
    /// Whether it meets them with the required confidence, and there is no contender.
    pub firm: bool,
    /// The designs that may be cheaper and have not been shown to miss.
    pub contenders: Vec<String>,
    /// If there is none, the cheapest of those that meet them in the most classes. It has no
    /// unknown result and loses no data permanently.
    pub closest: Option<String>,
    /// The classes in which a restore takes longer than an RTO target given for all classes.
    pub beyond_restore: Vec<FailureClass>,
    /// If there are such classes, the choice for the others.
    pub for_other_classes: Option<Selection>,
    /// If untested services prevent a recommendation, the provisional choice without them.
    pub for_tested_services: Option<String>,
    /// The limit per cell, if runs were added until the targets were decided. A provisional
    /// verdict then counts as undecided.
    pub max_runs: Option<u64>,
    pub by_class: Vec<ClassAnswer>,
    pub designs: Vec<DesignVerdict>,
}

/// The cheapest design for some classes. The fields are those of [`Answer`].
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Selection {
    pub design: Option<String>,
    pub firm: bool,
    pub contenders: Vec<String>,
}

/// The cheapest design that meets the targets in one class.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ClassAnswer {
    pub class: FailureClass,
    pub design: Option<String>,
    pub firm: bool,
}

/// A class in which even the fastest design must restore its data.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct RestoreLimit {
    pub class: FailureClass,
    pub rto: Figure,
}

/// What a design is chosen for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    All,
    OtherClasses,
    Class(FailureClass),
}

impl Answer {
    /// Whether some design meets the targets in one class, or in all. `None` if it is undecided.
    /// Hypothetical designs count only if there is no other.
    pub fn is_met(&self, class: Option<FailureClass>) -> Option<bool> {
        let ranked = self.ranked(class.map_or(Scope::All, Scope::Class));
        let best = ranked.iter().map(|(_, verdict)| *verdict).min();
        best.map_or(Some(false), |verdict| self.decides(verdict))
    }

    fn decides(&self, verdict: TargetVerdict) -> Option<bool> {
        verdict.is_met().filter(|_| self.max_runs.is_none() || !verdict.is_provisional())
    }

    pub(super) fn classes(&self, scope: Scope) -> Vec<FailureClass> {
        let classes = self.by_class.iter().map(|answer| answer.class).filter(|class| match scope {
            Scope::All => true,
            Scope::OtherClasses => !self.beyond_restore.contains(class),
            Scope::Class(only) => *class == only,
        });
        classes.collect()
    }

    /// The designs that count and their verdicts, cheapest first.
    pub(super) fn ranked(&self, scope: Scope) -> Vec<(&DesignVerdict, TargetVerdict)> {
        let classes = self.classes(scope);
        let verdict = |design: &DesignVerdict| match scope {
            Scope::All => design.verdict,
            Scope::OtherClasses if design.misses.iter().any(|miss| miss.permanent_loss) => {
                TargetVerdict::Missed
            }
            Scope::OtherClasses if !design.is_fallback => {
                design.verdict_in(&classes).max(TargetVerdict::Unknown)
            }
            Scope::OtherClasses | Scope::Class(_) => design.verdict_in(&classes),
        };

        let all_count = self.designs.iter().all(|design| design.hypothetical);
        let counted = self.designs.iter().filter(|design| all_count || !design.hypothetical);
        let mut ranked = Vec::from_iter(counted.map(|design| (design, verdict(design))));
        ranked.sort_by_key(|(design, _)| design.total_cost);
        ranked
    }

    fn select(&self, scope: Scope) -> Selection {
        let mut open = self.ranked(scope);
        open.retain(|(design, verdict)| !design.hypothetical && *verdict != TargetVerdict::Missed);
        let index = open.iter().position(|(_, verdict)| self.decides(*verdict) == Some(true));
        let rest = open.split_off(index.unwrap_or(open.len()));

        // The cost of downtime is itself an estimate, so a dearer design may be the cheaper one.
        if let Some(((chosen, _), dearer)) = rest.split_first() {
            let limit = chosen.total_cost.saturating_add(chosen.cost_margin);
            open.extend(
                dearer.iter().filter(|(other, _)| {
                    other.total_cost.saturating_sub(other.cost_margin) < limit
                }),
            );
        }
        Selection {
            design: rest.first().map(|(design, _)| design.architecture.clone()),
            firm: open.is_empty() && matches!(rest.first(), Some((_, TargetVerdict::Met))),
            contenders: open.iter().map(|(design, _)| design.architecture.clone()).collect(),
        }
    }

    /// Names what comes nearest when no design is recommended.
    fn add_fallbacks(&mut self, assessment: &Assessment) {
        let (targets, classes) = (&assessment.targets, self.classes(Scope::All));
        let deployable = || self.designs.iter().filter(|design| !design.hypothetical);
        let name = |design: &DesignVerdict| design.architecture.clone();
        let met = |design: &DesignVerdict| {
            classes.iter().filter(|class| design.misses_in(Some(**class)).count() == 0).count()
        };
        let near = deployable().filter(|design| design.is_fallback && 0 < met(design));
        self.closest = near.min_by_key(|one| (Reverse(met(one)), one.total_cost)).map(name);

        let passing = deployable().filter(|design| design.misses.is_empty());
        let passing = passing.min_by_key(|design| design.total_cost);
        self.for_tested_services =
            passing.filter(|one| !one.untested_services.is_empty()).map(name);

        let beyond = assessment.restore_limits.iter().filter(|limit| {
            targets.rto_by_class.get(limit.class).is_none()
                && targets.rto_s.is_some_and(|target| !limit.rto.meets(target))
        });
        self.beyond_restore = beyond.map(|limit| limit.class).collect();
        if (1..classes.len()).contains(&self.beyond_restore.len()) {
            self.for_other_classes = Some(self.select(Scope::OtherClasses));
        }
    }
}

pub(super) fn restore_limits(assessment: &Assessment) -> Vec<RestoreLimit> {
    let limit = |&class: &FailureClass| {
        let deployable = assessment.designs.iter().filter(|design| !design.hypothetical);
        let (design, fastest) = deployable
            .filter_map(|design| Some((design, design.class(class)?)))
            .filter(|(_, figures)| figures.rpo != Figure::PERMANENT && figures.rto_tail.s.is_some())
            .min_by_key(|(_, figures)| figures.rto_tail)?;

        let cells = assessment.cells_of(&design.architecture);
        let mut phases = cells
            .filter(|cell| cell.class == Some(class))
            .flat_map(|cell| &cell.judged().rto_phases);
        phases
            .any(|phase| matches!(phase.kind, PhaseKind::Restore | PhaseKind::CopyBack))
            .then_some(RestoreLimit { class, rto: fastest.rto_tail })
    };
    assessment.classes.iter().filter_map(limit).collect()
}

/// `None` without faults, or without targets and objectives.
pub(super) fn answer(assessment: &Assessment, max_runs: Option<u64>) -> Option<Answer> {
    let Assessment { targets, has_objectives, .. } = assessment;
    if assessment.classes.is_empty() || !has_objectives && !targets.are_set() {
        return None;
    }

    let injected = assessment.classes.iter().copied();
    let judged = injected.filter(|class| *has_objectives || targets.cover(*class));
    let classes = Vec::from_iter(BTreeSet::from_iter(judged.chain(targets.named_classes())));
    let designs = assessment.designs.iter().map(|one| DesignVerdict::of(one, assessment, &classes));
    let by_class = classes.iter().map(|&class| ClassAnswer { class, design: None, firm: false });
    let mut answer = Answer {
        max_runs,
        designs: designs.collect(),
        by_class: by_class.collect(),
        ..Answer::default()
    };

    // Objectives alone state no confidence.
    for (index, &class) in classes.iter().enumerate() {
        let Selection { design, firm, .. } = answer.select(Scope::Class(class));
        answer.by_class[index] = ClassAnswer { class, design, firm: firm && targets.cover(class) };
    }
    let Selection { design, firm, contenders } = answer.select(Scope::All);
    if design.is_none() {
        answer.add_fallbacks(assessment);
    }
    Some(Answer { design, firm: firm && targets.are_set(), contenders, ..answer })
}
