//! Searches for the smallest change that meets the targets or helps most.
//!
//! Timeouts mask each other, so that one alone often gains nothing. The search therefore applies
//! every candidate and then removes those that are not needed (backward elimination).

use std::collections::BTreeSet;
use std::ops::Range;

use hadr_campaign::assessment::Targets;
use hadr_campaign::recovery::{FigureKind, Seconds};
use hadr_check::{CheckReport, Design, Origin, Rule, Severity};

use super::changes::{Change, candidates, overrides};
use super::cluster::Cluster;
use super::failures::StandardFailure;
use super::outcome::{Outcome, STALE_READS};
use super::pauses::{self, PauseCost};
use super::simulator::Simulator;
use crate::Error;
use crate::systems::check;

const SEARCH_RUNS: u64 = 4;

#[derive(Default)]
pub(crate) struct Advice {
    pub(crate) changes: Vec<Change>,
    /// By failure, on seeds that the search did not use. Empty without changes.
    pub(crate) after: Vec<Outcome>,
    pub(crate) search_seeds: Range<u64>,
    pub(crate) pauses: Vec<PauseCost>,
    /// What the changes make worse.
    pub(crate) side_effects: Vec<String>,
    /// Why the result of the search is not suggested.
    pub(crate) rejected: Option<&'static str>,
}

pub(super) struct Search<'a> {
    pub(super) cluster: &'a Cluster<'a>,
    pub(super) simulator: &'a Simulator<'a>,
    pub(super) failures: &'a [&'a StandardFailure],
    pub(super) targets: Targets,
}

impl Search<'_> {
    pub(super) fn advise(&self, risks: &CheckReport, before: &[Outcome]) -> Result<Advice, Error> {
        let open = Vec::from_iter((0..before.len()).filter(|at| self.is_open(&before[*at])));
        let mut changes = candidates(&self.cluster.design(), risks, self.targets.rto_s.is_some());
        changes.retain(|change| {
            change.fixes.is_some() || open.iter().any(|at| concerns(change, &before[*at]))
        });
        let mut changes = self.eliminate(changes, &open, before)?;
        let mut advice = Advice { search_seeds: self.seeds(), ..Advice::default() };
        while !changes.is_empty() {
            let changed = self.cluster.scenario(&overrides(&changes))?;
            let seeds = self.simulator.seeds.clone();
            let after = self.simulator.measure("confirming", &changed, self.failures, seeds)?;
            let added = self.added_risks(&changes)?;
            let is_tuned = changes.iter().any(|change| change.fixes.is_none());
            let any = |test: &dyn Fn(&Outcome, &Outcome) -> bool| {
                before.iter().zip(&after).any(|(old, new)| test(old, new))
            };
            if any(&|old, new| old.not_measured.is_none() && new.loses_data() && !old.loses_data())
            {
                advice.rejected = Some("it lost data in a simulation");
            } else if is_tuned && added.iter().any(|rule| rule.severity == Severity::Lethal) {
                advice.rejected = Some("it adds a critical risk");
            } else if is_tuned && !any(&|old, new| self.is_worse(old, new)) {
                advice.rejected = Some("fresh seeds did not confirm its gain");
            } else {
                advice.side_effects = self.side_effects(before, &after);
                let added = added.iter().map(|rule| format!("new risk: {}", rule.title));
                advice.side_effects.extend(added);
                advice.pauses = pauses::costs(self.cluster, &changes, self.simulator)?;
                return Ok(Advice { changes: without_overridden(changes), after, ..advice });
            }
            changes.retain(|change| is_tuned && change.fixes.is_some());
        }
        Ok(advice)
    }

    fn seeds(&self) -> Range<u64> {
        let Range { start, end } = self.simulator.seeds;
        end..end + SEARCH_RUNS.min(end - start)
    }

    /// Whether a failure leaves anything to improve.
    fn is_open(&self, outcome: &Outcome) -> bool {
        match self.targets.are_set() {
            true => outcome.meets(&self.targets) != Some(true),
            false => outcome.rto.kind != FigureKind::Below || outcome.loses_data(),
        }
    }

    /// Whether the difference is worth a change. An RTO just within the target still counts,
    /// because other seeds may exceed it.
    fn is_worse(&self, one: &Outcome, other: &Outcome) -> bool {
        let meets = |outcome: &Outcome| outcome.meets(&self.targets) == Some(true);
        let safe_rto = self.targets.rto_s.map(|target| Seconds(target.0.scaled(9, 10)));
        one.loses_data() && !other.loses_data()
            || meets(other) && !meets(one)
            || one.is_slower_than(other) && !safe_rto.is_some_and(|rto| one.rto.meets(rto))
    }

    fn measure(&self, step: &str, changes: &[Change], of: &[usize]) -> Result<Vec<Outcome>, Error> {
        let failures = Vec::from_iter(of.iter().map(|at| self.failures[*at]));
        let design = self.cluster.scenario(&overrides(changes))?;
        self.simulator.measure(step, &design, &failures, self.seeds())
    }

    fn eliminate(
        &self,
        mut changes: Vec<Change>,
        open: &[usize],
        before: &[Outcome],
    ) -> Result<Vec<Change>, Error> {
        if changes.iter().all(|change| change.fixes.is_some()) {
            return Ok(changes);
        }
        // Trials are compared with this one reference, so that small losses cannot add up.
        let best = open.iter().copied().zip(self.measure("searching", &changes, open)?);
        let best = Vec::from_iter(best.filter(|(at, best)| self.is_worse(&before[*at], best)));
        let count = changes.len();
        'changes: for index in (0..count).rev() {
            let mut fewer = changes.clone();
            let removed = fewer.remove(index);
            if removed.fixes.is_some() {
                continue;
            }
            let step = format!("trying change {} of {count}", count - index);
            let design = self.cluster.scenario(&overrides(&fewer))?;
            for (at, best) in best.iter().filter(|(_, best)| concerns(&removed, best)) {
                let failure = [self.failures[*at]];
                let trial = self.simulator.measure(&step, &design, &failure, self.seeds())?;
                if self.is_worse(&trial[0], best) {
                    continue 'changes;
                }
            }
            changes = fewer;
        }
        Ok(changes)
    }

    /// The warnings and critical findings that only the changed cluster has.
    fn added_risks(&self, changes: &[Change]) -> Result<Vec<&'static Rule>, Error> {
        let rules = |sets: &[String]| {
            let (scenario, said) = &self.cluster.inspection.source.load(sets)?;
            let words = &self.cluster.vocabulary;
            let report = check(&Design { scenario, said, words, origin: Origin::Scenario });
            Ok::<_, Error>(Vec::from_iter(report.findings.iter().map(|finding| finding.rule)))
        };
        let mut known = BTreeSet::from_iter(rules(&[])?.iter().map(|rule| rule.id));
        let mut added = rules(&overrides(changes))?;
        added.retain(|rule| rule.severity != Severity::Note && known.insert(rule.id));
        Ok(added)
    }

    fn side_effects(&self, before: &[Outcome], after: &[Outcome]) -> Vec<String> {
        let mut effects = Vec::new();
        for ((failure, old), new) in self.failures.iter().zip(before).zip(after) {
            let mut add = |effect: &str| effects.push(format!("{}: {effect}", failure.name));
            if old.split_brain_grade < STALE_READS && STALE_READS <= new.split_brain_grade {
                add("the old active serves stale reads");
            } else if let Some(property) = new.violated.difference(&old.violated).next() {
                add(&format!("{property} is violated"));
            }
            if new.is_slower_than(old) {
                add("recovery is slower");
            }
            if new.loses_data() && old.rpo < new.rpo {
                add("more data is lost");
            }
        }
        effects
    }
}

fn concerns(change: &Change, outcome: &Outcome) -> bool {
    outcome.not_measured.is_some() || change.role.is_none_or(|it| outcome.roles_hit.contains(it))
}

/// Leaves one edit for each key: the last value, under the first change that sets the key.
fn without_overridden(mut changes: Vec<Change>) -> Vec<Change> {
    let all = Vec::from_iter(changes.iter().flat_map(|change| change.edits.clone()));
    let mut seen = BTreeSet::new();
    changes.retain_mut(|change| {
        let own = change.edits.iter().filter(|edit| seen.insert(edit.key.clone()));
        let last = own.filter_map(|edit| all.iter().rfind(|last| last.key == edit.key));
        change.edits = last.cloned().collect();
        !change.edits.is_empty()
    });
    changes
}
