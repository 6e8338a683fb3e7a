//! Finds the assumptions on which a design turns, and the values at which it changes.
//!
//! Nothing here is simulated. Targets apply to a high percentile, so the operators take twice their
//! medians.

use hadr_recovery::volumes::seconds;

use crate::arithmetic::{Deployment, from_seconds};
use crate::choice::{Candidate, Choice};
use crate::constraints::Evidence;
use crate::estate::{Estate, SiteKind};
use crate::outcome::{DecidingAssumption, Unit};
use crate::search::{Query, Search};

/// An assumption that must be further off than this does not decide the design.
const FACTOR_MAX: f64 = 4.0;
const SHOWN_MAX: usize = 3;

struct Assumption {
    field: &'static str,
    unit: Unit,
    /// Whether a higher value makes the targets harder to meet.
    is_burden: bool,
    /// `None` if the estate does not use it.
    get: fn(&Estate) -> Option<f64>,
    set: fn(&mut Estate, f64),
}

fn provider(estate: &Estate) -> Option<usize> {
    (1..estate.sites.len()).find(|at| estate.sites[*at].kind == SiteKind::Provider)
}

const ASSUMPTIONS: [Assumption; 6] = [
    Assumption {
        field: "recovery.provision",
        unit: Unit::S,
        is_burden: true,
        get: |estate| Some(seconds(estate.prices.recovery.provision)),
        set: |estate, value| estate.prices.recovery.provision = from_seconds(value),
    },
    Assumption {
        field: "site.provision",
        unit: Unit::S,
        is_burden: true,
        get: |estate| Some(seconds(estate.provision(provider(estate)?))),
        set: |estate, value| {
            if let Some(site) = provider(estate) {
                estate.sites[site].provision = Some(from_seconds(value));
            }
        },
    },
    Assumption {
        field: "recovery.rebuild_site",
        unit: Unit::S,
        is_burden: true,
        get: |estate| Some(seconds(estate.prices.recovery.rebuild_site)),
        set: |estate, value| estate.prices.recovery.rebuild_site = from_seconds(value),
    },
    Assumption {
        field: "restore_bandwidth",
        unit: Unit::GbitS,
        is_burden: false,
        get: |estate| Some(estate.restore_gbit_s()),
        set: |estate, value| estate.prices.data.restore_gbit_s = Some(value),
    },
    Assumption {
        field: "operators.decision",
        unit: Unit::S,
        is_burden: true,
        get: |estate| Some(seconds(estate.options.operators.decision)),
        set: |estate, value| estate.options.operators.decision = from_seconds(value),
    },
    Assumption {
        field: "peak_factor",
        unit: Unit::Factor,
        is_burden: true,
        get: |estate| Some(estate.options.peak_factor),
        set: |estate, value| estate.options.peak_factor = value,
    },
];

/// The round values from `value` upwards or downwards, nearest first.
fn steps(unit: Unit, value: f64, is_upwards: bool) -> Vec<f64> {
    // Each grid is a step, and its first and last multiple.
    let grids: &[(f64, u32, u32)] = match unit {
        Unit::S => &[(60.0, 1, 119), (3_600.0, 2, 71), (86_400.0, 3, 3_650)],
        Unit::GbitS => &[(0.125, 1, 7), (1.0, 1, 99), (10.0, 10, 10_000)],
        Unit::Factor => &[(0.5, 2, 48)],
    };
    let all = grids.iter().flat_map(|&(step, first, last)| {
        (first..=last).map(move |multiple| step * f64::from(multiple))
    });
    let ratio = |other: &f64| if is_upwards { other / value } else { value / other };
    let mut near = Vec::from_iter(all.filter(|it| 1.0 < ratio(it) && ratio(it) <= FACTOR_MAX));
    near.sort_by(|one, two| ratio(one).total_cmp(&ratio(two)));
    near
}

/// The applications that `other` protects in another way. Bandwidths and intervals do not count.
fn redesigned(plan: &Candidate, other: &Candidate) -> Vec<usize> {
    let design = |candidate: &Candidate, choice: &Choice| {
        let is_automatic =
            candidate.setup.is_automatic && choice.is_replicated() && !choice.is_kept;
        let sites = [choice.standby_site, choice.backup_site()];
        (choice.is_stretched, choice.resumption, choice.has_local_backups, sites, is_automatic)
    };
    let pairs = plan.choices.iter().zip(&other.choices).enumerate();
    let differing = pairs.filter(|(_, (own, theirs))| design(plan, own) != design(other, theirs));
    differing.map(|(at, _)| at).collect()
}

struct Question<'a> {
    search: &'a Search<'a>,
    plan: &'a Candidate,
    assumption: &'a Assumption,
    is_easier: bool,
    is_cautious: bool,
    /// What the plan adds to today's cost, and at least 1.
    added: u64,
}

impl Question<'_> {
    /// The redesigned applications, or else those whose link changes the cost by a quarter.
    fn changed(&self, other: &Candidate) -> Vec<usize> {
        let (estate, plan) = (self.search.estate, self.plan);
        let redesigned = redesigned(plan, other);
        if !redesigned.is_empty() || other.annual_cost.abs_diff(plan.annual_cost) < self.added / 4 {
            return redesigned;
        }
        let has_other_link = |at: &usize| {
            let (application, choice) = (&estate.applications[*at], plan.choices[*at]);
            let deployment = Deployment { estate, application, setup: &plan.setup, choice };
            (1..estate.sites.len())
                .any(|site| plan.links[site] != other.links[site] && deployment.uses_link(site))
        };
        (0..plan.choices.len()).filter(has_other_link).collect()
    }

    /// The plan at another value, which may be none. `None` if the design stays the same.
    fn change_at(&self, value: f64) -> Option<Option<Candidate>> {
        let mut estate = self.search.estate.clone();
        (self.assumption.set)(&mut estate, value);
        let mut search = self.search.varied(&estate, Evidence::All);
        search.is_cautious = self.is_cautious;
        let bound = if self.is_easier { self.plan.annual_cost } else { u64::MAX };
        match search.quick(Query::of(&estate.targets()), bound) {
            None => (!self.is_easier).then_some(None),
            Some(other) => (!self.changed(&other).is_empty()).then_some(Some(other)),
        }
    }

    /// The answer, and how much it matters: the change in cost against that of the value.
    fn answer(&self, today_cost: u64) -> Option<(DecidingAssumption, f64)> {
        let (estate, Assumption { field, unit, is_burden, get, .. }) =
            (self.search.estate, self.assumption);
        let value = get(estate)?;
        let steps = steps(*unit, value, *is_burden != self.is_easier);
        // Having no plan counts like having to buy this one again.
        let added = self.added;
        let difference = |other: &Option<Candidate>| {
            other.as_ref().map_or(added, |it| it.annual_cost.abs_diff(self.plan.annual_cost))
        };

        // A trifling change, such as a smaller standby, must not hide the one that matters.
        let most = difference(&self.change_at(*steps.last()?)?);
        let least = (most / 2).min(added / 4).max(1);
        let large_change_at = |value| self.change_at(value).filter(|it| least <= difference(it));
        let changes_at = *steps.get(steps.partition_point(|it| large_change_at(*it).is_none()))?;
        let other = large_change_at(changes_at)?;

        let distance = (changes_at / value).max(value / changes_at) - 1.0;
        let names = other.iter().flat_map(|other| self.changed(other));
        let found = DecidingAssumption {
            field,
            unit: *unit,
            value,
            changes_at,
            added_annual_cost: other.as_ref().map(|it| it.annual_cost.saturating_sub(today_cost)),
            applications: names.map(|at| estate.applications[at].name.clone()).collect(),
        };
        Some((found, difference(&other) as f64 / distance))
    }
}

/// The assumptions on which `plan` turns, the most decisive first.
pub(crate) fn assumptions(
    search: &Search<'_>,
    plan: &Candidate,
    today_cost: u64,
) -> Vec<DecidingAssumption> {
    // The runs may have confirmed a plan that the cautious arithmetic already rules out. Every
    // higher value would then seem to change it, so those are judged by the medians.
    let mut cautious = search.varied(search.estate, Evidence::All);
    cautious.is_cautious = true;
    let same = cautious.quick(Query::of(&search.estate.targets()), plan.annual_cost + 1);
    let has_slack = same.is_some();

    let added = plan.annual_cost.saturating_sub(today_cost).max(1);
    let questions = ASSUMPTIONS.iter().flat_map(|assumption| {
        [true, false].map(|is_easier| {
            let is_cautious = is_easier || has_slack;
            Question { search, plan, assumption, is_easier, is_cautious, added }
        })
    });
    let mut found = Vec::from_iter(questions.filter_map(|question| question.answer(today_cost)));
    found.sort_by(|one, two| two.1.total_cmp(&one.1));
    found.into_iter().take(SHOWN_MAX).map(|(assumption, _)| assumption).collect()
}
