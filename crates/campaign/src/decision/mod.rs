//! Weighs designs by annual downtime, data loss and cost, finds the Pareto front and makes
//! recommendations.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;
use hadr_measure::quantile::beyond_max;
use hadr_runner::record::{Record, ServiceRecord};

use super::assessment::Assessment;
use super::compare::{Cell, Comparison, counted_runs};
use super::cost::AnnualCost;
use super::downtime::annual_by_disaster;
use super::lead::{DATA_LOSS, DOWNTIME, Lead, TOTAL_IMPACT, half_width};
use super::year::{Split, Year, split_brains, years};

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
    let of = |name: &str| years.iter().filter(|year| year.architecture == name).collect::<Vec<_>>();
    let has = |name: &str, service: &str| of(name).iter().any(|year| year.service == service);
    // A design into which no disaster was injected cannot be evaluated.
    let cells = || comparison.plan.cells.iter().zip(&comparison.records);
    let was_injected = |candidate: &&PricedDesign<'_>| {
        let mut own = cells().filter(|(cell, _)| cell.architecture == candidate.architecture);
        !of(candidate.architecture).is_empty()
            && own.any(|(cell, records)| {
                cell.every.is_some() && !records.iter().all(Record::is_blank)
            })
    };
    let (candidates, unstruck): (Vec<&PricedDesign<'_>>, Vec<_>) =
        candidates.iter().partition(was_injected);
    let unstruck = unstruck.iter().map(|candidate| candidate.architecture.to_owned()).collect();
    let is_shared = |year: &&&Year| {
        candidates.iter().all(|candidate| has(candidate.architecture, &year.service))
    };
    if candidates.is_empty() {
        return None;
    }
    let mut choices: Vec<Choice> = Vec::new();
    for candidate in &candidates {
        let all = of(candidate.architecture);
        let shared: Vec<_> = all.iter().filter(is_shared).collect();
        if shared.is_empty() {
            return None;
        }
        let services = Vec::from_iter(shared.iter().map(|year| year.service.as_str()));
        let annual = |of| annual_by_disaster(comparison, candidate.architecture, &services, of);
        let sum = |of| annual(of).fold(SimDuration::ZERO, |sum, (_, part)| sum + part);
        let parts = annual(TOTAL_IMPACT).collect();
        let (split_brains, split) = split_brains(comparison, candidate.architecture);
        choices.push(Choice {
            architecture: candidate.architecture.to_owned(),
            away: sum(DOWNTIME),
            away_at_least: shared.iter().any(|year| year.at_least),
            lost: sum(DATA_LOSS),
            lost_at_least: shared.iter().any(|year| year.lost_at_least),
            is_audited: shared.iter().any(|year| year.is_audited),
            split_brains,
            split,
            bill: candidate.bill,
            beaten: false,
            is_censored: shared.iter().any(|year| year.at_least || year.lost_at_least),
            parts,
        });
    }
    let included = BTreeSet::from_iter(
        years.iter().filter(|year| is_shared(&year)).map(|year| year.service.as_str()),
    );
    let included = Vec::from_iter(included);
    let is_surely_as_good = |one: &Choice, other: &Choice| {
        let designs = [&*one.architecture, &*other.architecture];
        let leads = [(DOWNTIME, other.away - one.away), (DATA_LOSS, other.lost - one.lost)];
        leads.into_iter().all(|(of, by)| {
            half_width(comparison, designs, (&included, of)).is_some_and(|margin| margin <= by)
        })
    };
    for at in 0..choices.len() {
        // A design that offers fewer services cannot dominate.
        let own = of(&choices[at].architecture);
        let has_all_services =
            |other: &&Choice| own.iter().all(|year| has(&other.architecture, &year.service));
        let mut better =
            choices.iter().filter(has_all_services).filter(|other| other.dominates(&choices[at]));
        choices[at].beaten =
            better.any(|other| pick.may_name(other) && is_surely_as_good(other, &choices[at]));
    }

    let no_objectives = cells().all(|(cell, _)| cell.asked.objectives.is_empty());
    let meets_all = |choice: &&Choice| {
        let mut own = cells().filter(|(cell, _)| cell.architecture == choice.architecture);
        own.all(|(cell, records)| {
            records.is_empty() || meets_objectives(comparison, cell, records, baseline)
        })
    };
    let current = choices.iter().find(|choice| Some(choice.architecture.as_str()) == baseline);
    let step = |choice: &&Choice| {
        let current = current.map(|current| current.bill).unwrap_or_default();
        let places = |bill: AnnualCost| bill.data_centres + bill.witnesses;
        let more = places(choice.bill).abs_diff(places(current));
        (more, choice.bill.servers.abs_diff(current.servers), choice.impact())
    };
    let lead = |choice: &Choice, next: &Choice| Lead {
        over: next.architecture.clone(),
        by: next.impact().1.saturating_sub(choice.impact().1),
        give_or_take: half_width(
            comparison,
            [&choice.architecture, &next.architecture],
            (&included, TOTAL_IMPACT),
        ),
    };
    let censored_count = |choice: &Choice| -> usize {
        let unrecovered =
            |year: &Year| year.parts.iter().filter(|(.., stays_away)| *stays_away).count();
        let all = of(&choice.architecture);
        all.iter()
            .filter(is_shared)
            .map(|year| unrecovered(year) + usize::from(year.lost_at_least))
            .sum()
    };
    let better = |choice: &&Choice| {
        // Lower bounds are not comparable, since the smaller may just come from shorter runs.
        let is_significant = |current: &Choice| match current.is_censored {
            true => censored_count(choice) < censored_count(current),
            false => !lead(choice, current).may_be_chance(),
        };
        current.is_some_and(|current| choice.impact() < current.impact() && is_significant(current))
    };
    let eligible =
        || choices.iter().filter(|choice| choice.split.is_none() && pick.may_name(choice));
    let ranked = [
        (
            RecommendationReason::Best,
            eligible().min_by_key(|choice| (choice.impact(), choice.bill.a_year)),
        ),
        (
            RecommendationReason::Cheapest,
            eligible()
                .filter(|choice| !no_objectives && choice.has_enough_bandwidth())
                .filter(meets_all)
                .min_by_key(|choice| (choice.bill.a_year, choice.impact())),
        ),
        (RecommendationReason::SmallestStep, eligible().filter(better).min_by_key(step)),
    ];
    let found = match pick {
        Pick::Ranked { .. } | Pick::Given(Assessment { recommendation: None, .. }) => {
            ranked.to_vec()
        }
        Pick::Given(Assessment { recommendation, .. }) => {
            let name = recommendation.as_ref().and_then(|answer| answer.design.as_deref());
            let choice = choices.iter().find(|choice| Some(&*choice.architecture) == name);
            // Scripts read the first entry as the recommendation, so there is none without it.
            let [best, _, smallest_step] = ranked;
            let all = [(RecommendationReason::Cheapest, choice), best, smallest_step];
            all.into_iter().filter(|_| choice.is_some()).collect()
        }
    };
    let advice = found.into_iter().filter_map(|(reason, choice)| {
        let (choice, architecture) = (choice?, choice?.architecture.clone());
        let mostly = of(&architecture).iter().max_by_key(|year| year.away)?.mostly.clone();
        let at = cells().position(|(cell, records)| {
            let matches = cell.disaster == mostly || mostly.is_empty() && !records.is_empty();
            cell.architecture == architecture && matches
        })?;
        let seed = comparison.records[at].first()?.seed;
        let look = format!("{} --seed {seed} --html run.html", commands[at]);
        let excluded = of(&architecture).into_iter().filter(|year| !is_shared(&year));
        let loses = excluded.clone().map(|year| year.service.clone());
        let loses = loses.filter(|name| loses_writes(comparison, &architecture, name)).collect();
        let stays_away = excluded.flat_map(|year| {
            let parts = year.parts.iter().filter(|(_, _, stays_away)| *stays_away);
            parts.map(|(disaster, _, _)| (year.service.clone(), disaster.clone()))
        });
        let stays_away = stays_away.collect();
        let rivals = || {
            eligible().filter(|other| reason == RecommendationReason::Best && !other.is_censored)
        };
        let unless = rivals()
            .flat_map(|other| choice.break_even_rates(other))
            .min_by_key(|sensitivity| sensitivity.tenths);
        let leads = rivals().filter(|other| *other != choice).map(|next| lead(choice, next));
        let lead = leads.min_by_key(|lead| (!lead.may_be_chance(), lead.by));
        let (spared, unrated) = excluded_disasters(comparison, &architecture);
        Some(Recommendation {
            why: reason,
            architecture,
            mostly,
            look,
            stays_away,
            loses,
            spared,
            unrated,
            unless,
            lead,
        })
    });
    let runs = comparison.records.iter().map(|records| counted_runs(records).count());
    let runs = runs.filter(|runs| 0 < *runs).min()?;
    let advice = advice.filter(|_| 1 < runs).collect();
    let unshared = years.iter().filter(|year| !is_shared(&year)).map(|year| year.service.clone());
    let unshared = Vec::from_iter(BTreeSet::from_iter(unshared));
    Some(Decision {
        currency: currency.to_owned(),
        choices,
        advice,
        unshared,
        unstruck,
        no_objectives,
        runs,
    })
}

/// Whether a cell's runs meet its objectives. Overrides do not apply to the baseline, so if it has
/// no objectives it uses those of the other designs.
fn meets_objectives(
    comparison: &Comparison,
    cell: &Cell,
    records: &[Record],
    baseline: Option<&str>,
) -> bool {
    let borrows = baseline == Some(&cell.architecture) && cell.asked.objectives.is_empty();
    let counts = |other: &&Cell| {
        let matches = borrows || other.architecture == cell.architecture;
        matches && other.disaster == cell.disaster && !other.asked.objectives.is_empty()
    };
    let mut applicable = comparison.plan.cells.iter().filter(counts).peekable();
    applicable.peek().is_some()
        && applicable.all(|other| {
            let (missed, undecided) = other.asked.of_design(records);
            missed.is_empty() && undecided.is_empty()
        })
}

/// Whether the service failed to recover or lost writes.
fn has_permanent_damage(service: &ServiceRecord) -> bool {
    service.measure.rto.censored() || service.measure.loss.is_some_and(|loss| 0 < loss.lost_ops)
}

/// The disasters missing from a design's totals: rated ones that were not injected, and unrated
/// ones that cause permanent damage.
fn excluded_disasters(comparison: &Comparison, architecture: &str) -> (Vec<String>, Vec<String>) {
    let cells = || comparison.plan.cells.iter().zip(&comparison.records);
    let (mut spared, mut unrated) = (Vec::new(), Vec::new());
    for (cell, records) in cells().filter(|(cell, _)| cell.architecture == architecture) {
        let was_run =
            cells().any(|(other, runs)| other.disaster == cell.disaster && !runs.is_empty());
        let mut services = records.iter().flat_map(|record| &record.services);
        if cell.every.is_some() && was_run && records.iter().all(Record::is_blank) {
            spared.push(cell.disaster.clone());
        } else if cell.every.is_none() && services.any(has_permanent_damage) {
            unrated.push(cell.disaster.clone());
        }
    }
    (spared, unrated)
}

/// Whether the service lost a write in any run, even with an RPO of zero.
fn loses_writes(comparison: &Comparison, architecture: &str, service: &str) -> bool {
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let runs = cells.filter(|(cell, _)| cell.architecture == architecture).flat_map(|of| of.1);
    let own = runs.flat_map(|run| &run.services).filter(|one| one.name == service);
    own.filter_map(|service| service.measure.loss).any(|loss| 0 < loss.lost_ops)
}

#[cfg(test)]
mod tests;
