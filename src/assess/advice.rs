//! Searches for the smallest change that meets the targets or helps most.
//!
//! Timeouts mask each other, so that one alone often gains nothing. The search therefore applies
//! every candidate and then removes those that are not needed (backward elimination).

use std::collections::{BTreeMap, BTreeSet};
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

/// The unconfirmed result of the search.
#[derive(Default)]
struct Found {
    changes: Vec<Change>,
    /// The changes before any was removed.
    all: Vec<Change>,
    /// The failures that met the targets with all of those, or without any.
    attainable: Vec<usize>,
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
        let [usual, tight] =
            [false, open.iter().any(|at| self.targets.rto(before[*at].class).is_some())].map(
                |may_be_tight| {
                    let mut changes = candidates(&self.cluster.design(), risks, may_be_tight);
                    changes.retain(|change| {
                        change.fixes.is_some()
                            || open.iter().any(|at| concerns(change, &before[*at]))
                    });
                    changes
                },
            );
        let Found { mut changes, mut all, attainable } =
            self.eliminate([usual, tight], &open, before)?;
        let mut advice = Advice { search_seeds: self.seeds(), ..Advice::default() };
        let misses = |outcomes: &[Outcome]| {
            attainable.iter().any(|at| outcomes[*at].meets(&self.targets) == Some(false))
        };
        if changes.is_empty() && misses(before) {
            changes = std::mem::take(&mut all);
        }
        while !changes.is_empty() {
            let changed = self.cluster.scenario(&overrides(&changes))?;
            let seeds = self.simulator.seeds.clone();
            let after = self.simulator.measure("confirming", &changed, self.failures, seeds)?;
            // The search removed too much if its few seeds were lucky.
            let unreduced = std::mem::take(&mut all);
            if misses(&after) && changes.len() < unreduced.len() {
                changes = unreduced;
                continue;
            }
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
                let added = added.iter().map(|rule| {
                    let kind =
                        if rule.severity == Severity::Lethal { "critical risk" } else { "warning" };
                    format!("new {kind}: {}", rule.title)
                });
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
            false => outcome.full_recovery.rto.kind != FigureKind::Below || outcome.loses_data(),
        }
    }

    /// Whether the difference is worth a change. An RTO just within the target still counts,
    /// because other seeds may exceed it.
    fn is_worse(&self, one: &Outcome, other: &Outcome) -> bool {
        let meets = |outcome: &Outcome| outcome.meets(&self.targets) == Some(true);
        let safe_rto = self.targets.rto(one.class).map(|target| Seconds(target.0.scaled(85, 100)));
        let has_margin =
            |outcome: &Outcome| safe_rto.is_some_and(|rto| outcome.headline.rto.meets(rto));
        one.loses_data() && !other.loses_data()
            || meets(other) && !meets(one)
            || !has_margin(one) && (has_margin(other) || one.is_slower_than(other))
    }

    fn measure(&self, step: &str, changes: &[Change], of: &[usize]) -> Result<Vec<Outcome>, Error> {
        let failures = Vec::from_iter(of.iter().map(|at| self.failures[*at]));
        let design = self.cluster.scenario(&overrides(changes))?;
        self.simulator.measure(step, &design, &failures, self.seeds())
    }

    fn eliminate(
        &self,
        [mut changes, tight]: [Vec<Change>; 2],
        open: &[usize],
        before: &[Outcome],
    ) -> Result<Found, Error> {
        if tight.iter().all(|change| change.fixes.is_some()) {
            return Ok(Found { changes, ..Found::default() });
        }
        let mut best = self.measure("searching", &changes, open)?;
        if changes.len() < tight.len() {
            // A shorter timeout can delay recovery, if clients then retry before the failover ends.
            let other = self.measure("searching", &tight, open)?;
            let losses = |own: &[Outcome], other: &[Outcome]| {
                own.iter().zip(other).filter(|(own, other)| self.is_worse(own, other)).count()
            };
            if losses(&other, &best) < losses(&best, &other) {
                (changes, best) = (tight, other);
            }
        }
        // Trials are compared with this one reference, so that small losses cannot add up.
        let best = open.iter().copied().zip(best);
        let best = Vec::from_iter(best.filter(|(at, best)| self.is_worse(&before[*at], best)));
        let met = best.iter().filter(|(_, best)| best.meets(&self.targets) == Some(true));
        let met_before = (0..before.len()).filter(|at| !open.contains(at));
        let attainable = met.map(|(at, _)| *at).chain(met_before).collect();
        let (count, all) = (changes.len(), changes.clone());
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
        Ok(Found { changes, all, attainable })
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
        let mut effects: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for ((failure, old), new) in self.failures.iter().zip(before).zip(after) {
            let mut add =
                |effect: &str| effects.entry(effect.into()).or_default().push(&failure.name);
            if old.split_brain_grade < STALE_READS && STALE_READS <= new.split_brain_grade {
                add("the old active serves stale reads");
            } else if let Some(property) = new.violated.difference(&old.violated).next() {
                add(&format!("{property} is violated"));
            }
            if [old, new].map(|one| one.meets(&self.targets)) == [Some(true), Some(false)] {
                add("the target is no longer met");
            } else if new.is_slower_than(old) {
                add("recovery is slower");
            }
            if new.loses_data() && old.rpo < new.rpo {
                add("more data is lost");
            }
        }
        effects.iter().map(|(effect, names)| format!("{effect} ({})", names.join(", "))).collect()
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
