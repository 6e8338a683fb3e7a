//! Weighs designs by annual downtime, data loss and cost, finds the Pareto front and makes
//! recommendations.

mod advice;
mod totals;

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_measure::quantile::beyond_max;

use self::advice::Adviser;
use self::totals::{Totals, was_injected};
use super::assessment::Assessment;
use super::compare::{Comparison, counted_runs};
use super::cost::AnnualCost;
use super::lead::Lead;
use super::year::{Split, years};

/// A design's expected annual figures, over the services that all designs offer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The design's name.
    pub architecture: String,
    /// Annual time in which any service is down.
    pub away: SimDuration,
    /// Whether `away` is only a lower bound.
    pub away_at_least: bool,
    /// Annual data loss, as the time window of lost acknowledged writes.
    pub lost: SimDuration,
    /// Whether `lost` is only a lower bound.
    pub lost_at_least: bool,
    /// Whether any included service was audited for lost writes. If not, `lost` is meaningless.
    pub is_audited: bool,
    /// Expected split brains per million years.
    pub split_brains: u64,
    /// The most frequent split brain, or one seen under a disaster without a rate.
    pub split: Option<Split>,
    /// Annual cost.
    pub bill: AnnualCost,
    /// Whether another design Pareto-dominates it beyond sampling error.
    pub beaten: bool,
    /// A service did not recover, an audit was incomplete or all writes were lost, so the totals
    /// only reflect the run length.
    is_censored: bool,
    /// Each disaster's contribution to downtime plus data loss.
    parts: BTreeMap<String, SimDuration>,
}

/// The reason for a recommendation. `hadr compare` gives only `Cheapest`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecommendationReason {
    /// The least downtime plus data loss.
    Best,
    /// The cheapest design that meets every objective.
    Cheapest,
    /// The smallest change from the baseline that is significantly better.
    SmallestStep,
}

impl RecommendationReason {
    /// The name used in output files.
    pub const fn name(self) -> &'static str {
        match self {
            RecommendationReason::Best => "best",
            RecommendationReason::Cheapest => "cheapest",
            RecommendationReason::SmallestStep => "smallest-step",
        }
    }
}

/// A recommended design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recommendation {
    pub why: RecommendationReason,
    /// The design's name.
    pub architecture: String,
    /// The disaster that causes the most downtime. Empty if there is no downtime.
    pub mostly: String,
    /// The command that reproduces one run of that disaster.
    pub look: String,
    /// (service, disaster) pairs in which a service excluded from the totals does not recover.
    pub stays_away: Vec<(String, String)>,
    /// Services excluded from the totals that lose writes.
    pub loses: Vec<String>,
    /// Disasters that count against other designs but were not injected into this one.
    pub spared: Vec<String>,
    /// Disasters that cause a permanent outage or data loss but have no rate, and so no weight.
    pub unrated: Vec<String>,
    /// For the best design, the smallest change in one disaster's rate that makes another design
    /// best.
    pub unless: Option<RateSensitivity>,
    /// For the best design, its smallest insignificant lead, or else its smallest lead.
    pub lead: Option<Lead>,
}

/// A change in an assumed disaster rate that would change the best design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RateSensitivity {
    pub disaster: String,
    /// Whether the rate must fall rather than rise.
    pub rarer: bool,
    /// The factor, in tenths, rounded up.
    pub tenths: u64,
    /// The design that would be best then.
    pub architecture: String,
}

/// Rate errors above a factor of 100 are not considered plausible.
const TENTHS_MAX: u64 = 1_000;

/// The evaluated designs and the recommendations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    /// The currency of all costs.
    pub currency: String,
    /// In order of the designs.
    pub choices: Vec<Choice>,
    /// At most one recommendation per reason. Empty with a single run, which gives no confidence
    /// interval.
    pub advice: Vec<Recommendation>,
    /// Services excluded from the totals because some design lacks them.
    pub unshared: Vec<String>,
    /// Designs with no annual figures, because no disaster with a rate was injected into them.
    pub unstruck: Vec<String>,
    /// Whether no design has objectives.
    pub no_objectives: bool,
    /// The smallest number of runs in any cell, which limits how rare a detectable failure can be.
    pub runs: usize,
}

/// A design and its cost.
pub struct PricedDesign<'a> {
    pub architecture: &'a str,
    /// Annual cost.
    pub bill: AnnualCost,
}

impl Decision {
    /// The 95% upper confidence bound on the split-brain probability of a disaster when no run
    /// showed one.
    pub fn unseen(&self) -> f64 {
        beyond_max(self.runs)
    }
}

impl Choice {
    /// Sort key for annual downtime plus data loss. Censored totals rank after all others.
    fn impact(&self) -> (bool, SimDuration) {
        (self.is_censored, self.away + self.lost)
    }

    /// Whether the links can carry a day's writes. An undersized link is cheap, and runs do not
    /// expose it.
    const fn has_enough_bandwidth(&self) -> bool {
        self.bill.line_carries_percent.is_none()
    }

    /// For each disaster, the change in its rate at which `other` ties with this design.
    fn break_even_rates<'a>(&'a self, other: &'a Choice) -> impl Iterator<Item = RateSensitivity> {
        let lead = u128::from(other.impact().1.saturating_sub(self.impact().1).as_nanos());
        let disasters = self.parts.keys().chain(other.parts.keys());
        disasters.filter_map(move |disaster| {
            let [own, others] = [self, other].map(|choice| {
                u128::from(choice.parts.get(disaster).copied().unwrap_or_default().as_nanos())
            });
            let (rarer, gap) = (own < others, own.abs_diff(others));
            let (more, less) =
                if rarer { (gap, gap.checked_sub(lead)?) } else { (gap + lead, gap) };
            let tenths = u64::try_from((0 < less).then(|| (10 * more).div_ceil(less))?).ok()?;
            let (disaster, architecture) = (disaster.clone(), other.architecture.clone());
            (tenths <= TENTHS_MAX).then_some(RateSensitivity {
                disaster,
                rarer,
                tenths,
                architecture,
            })
        })
    }

    /// Pareto dominance. A design with censored totals dominates nothing.
    fn dominates(&self, other: &Choice) -> bool {
        let all = |choice: &Choice| {
            [
                choice.away.as_nanos(),
                choice.lost.as_nanos(),
                choice.split_brains,
                choice.bill.a_year,
            ]
        };
        let pairs = all(self).into_iter().zip(all(other));
        let is_as_sound = (self.split.is_none() || other.split.is_some())
            && (self.has_enough_bandwidth() || !other.has_enough_bandwidth());
        let as_good =
            !self.is_censored && is_as_sound && pairs.clone().all(|(one, another)| one <= another);
        as_good && pairs.into_iter().any(|(one, another)| one < another)
    }
}

/// Evaluates the candidate designs. `commands` holds the command that reruns each cell, and
/// `baseline` names the current design. This ranks the runs as they are and skips designs with a
/// split brain; [`crate::assessment`] has the rule that `hadr compare` uses.
///
/// Returns `None` if no disaster has a rate or the designs share no service.
pub fn decide(
    comparison: &Comparison,
    commands: &[String],
    (candidates, baseline): (&[PricedDesign<'_>], Option<&str>),
    currency: &str,
) -> Option<Decision> {
    weigh(comparison, commands, candidates, Pick::Ranked { baseline }, currency)
}

/// How the recommended designs are chosen.
#[derive(Clone, Copy)]
pub(crate) enum Pick<'a> {
    /// One for each [`RecommendationReason`].
    Ranked { baseline: Option<&'a str> },
    /// The same, led by the assessment's recommendation if there are targets or objectives.
    Given(&'a Assessment),
}

impl Pick<'_> {
    fn may_name(self, choice: &Choice) -> bool {
        let Pick::Given(Assessment { designs, .. }) = self else { return true };
        let mut own = designs.iter().filter(|one| one.architecture == choice.architecture);
        !own.any(|design| design.hypothetical || design.downtime_at_least)
    }
}

pub(crate) fn weigh(
    comparison: &Comparison,
    commands: &[String],
    candidates: &[PricedDesign<'_>],
    pick: Pick<'_>,
    currency: &str,
) -> Option<Decision> {
    let baseline = match pick {
        Pick::Ranked { baseline } => baseline,
        Pick::Given(_) => {
            candidates.first().map(|one| one.architecture).filter(|name| *name == "baseline")
        }
    };

    let years = years(comparison);
    let (candidates, unstruck): (Vec<_>, Vec<_>) =
        candidates.iter().partition(|one| was_injected(comparison, &years, one.architecture));
    let totals = Totals::new(comparison, &years, &candidates);
    if candidates.is_empty() || totals.shared.is_empty() {
        return None;
    }

    let mut choices = Vec::from_iter(candidates.iter().map(|candidate| totals.choice(candidate)));
    for at in 0..choices.len() {
        choices[at].beaten = totals.is_beaten(&choices[at], &choices, pick);
    }

    let runs = comparison.records.iter().map(|records| counted_runs(records).count());
    let runs = runs.filter(|runs| 0 < *runs).min()?;
    let no_objectives = comparison.plan.cells.iter().all(|cell| cell.asked.objectives.is_empty());
    let adviser =
        Adviser { totals: &totals, choices: &choices, commands, pick, baseline, no_objectives };

    Some(Decision {
        currency: currency.to_owned(),
        advice: if 1 < runs { adviser.advice() } else { Vec::new() },
        choices,
        unshared: totals.unshared.iter().map(|service| (*service).to_owned()).collect(),
        unstruck: unstruck.iter().map(|candidate| candidate.architecture.to_owned()).collect(),
        no_objectives,
        runs,
    })
}

#[cfg(test)]
mod tests;
