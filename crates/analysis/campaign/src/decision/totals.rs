//! Sums each design's annual figures over the services that all designs offer.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_runner::record::Record;

use super::{Choice, Pick, PricedDesign};
use crate::compare::{Cell, Comparison};
use crate::downtime::annual_by_disaster;
use crate::lead::{DATA_LOSS, DOWNTIME, Lead, TOTAL_IMPACT, half_width};
use crate::year::{Year, split_brains};

pub(super) struct Totals<'a> {
    pub(super) comparison: &'a Comparison,
    years: &'a [Year],
    /// The services that every candidate offers.
    pub(super) shared: Vec<&'a str>,
    pub(super) unshared: Vec<&'a str>,
}

pub(super) fn cells_of<'a>(
    comparison: &'a Comparison,
    design: &str,
) -> impl Iterator<Item = (&'a Cell, &'a Vec<Record>)> {
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    cells.filter(move |(cell, _)| cell.architecture == design)
}

/// A design can be evaluated only if a disaster with a rate was injected into it.
pub(super) fn was_injected(comparison: &Comparison, years: &[Year], design: &str) -> bool {
    years.iter().any(|year| year.architecture == design)
        && cells_of(comparison, design)
            .any(|(cell, records)| cell.every.is_some() && !records.iter().all(Record::is_blank))
}

fn offers(years: &[Year], design: &str, service: &str) -> bool {
    years.iter().any(|year| year.architecture == design && year.service == service)
}

impl<'a> Totals<'a> {
    pub(super) fn new(
        comparison: &'a Comparison,
        years: &'a [Year],
        candidates: &[&PricedDesign<'_>],
    ) -> Totals<'a> {
        let services = BTreeSet::from_iter(years.iter().map(|year| year.service.as_str()));
        let (shared, unshared) = services.into_iter().partition(|service| {
            candidates.iter().all(|candidate| offers(years, candidate.architecture, service))
        });
        Totals { comparison, years, shared, unshared }
    }

    pub(super) fn years_of(&self, design: &str) -> impl Iterator<Item = &'a Year> + Clone {
        self.years.iter().filter(move |year| year.architecture == design)
    }

    pub(super) fn is_shared(&self, year: &Year) -> bool {
        self.shared.contains(&year.service.as_str())
    }

    pub(super) fn choice(&self, candidate: &PricedDesign<'_>) -> Choice {
        let design = candidate.architecture;
        let shared = Vec::from_iter(self.years_of(design).filter(|year| self.is_shared(year)));
        let services = Vec::from_iter(shared.iter().map(|year| year.service.as_str()));

        let annual = |of| annual_by_disaster(self.comparison, design, &services, of);
        let sum = |of| annual(of).fold(SimDuration::ZERO, |sum, (_, part)| sum + part);
        let (split_brains, split) = split_brains(self.comparison, design);

        Choice {
            architecture: design.to_owned(),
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
            parts: annual(TOTAL_IMPACT).collect(),
        }
    }

    /// Whether another design dominates `choice` beyond sampling error.
    pub(super) fn is_beaten(&self, choice: &Choice, all: &[Choice], pick: Pick<'_>) -> bool {
        // A design that offers fewer services cannot dominate.
        let has_all_services = |other: &&Choice| {
            let mut own = self.years_of(&choice.architecture);
            own.all(|year| offers(self.years, &other.architecture, &year.service))
        };
        let mut better = all.iter().filter(has_all_services).filter(|it| it.dominates(choice));
        better.any(|other| pick.may_name(other) && self.is_surely_as_good(other, choice))
    }

    fn is_surely_as_good(&self, one: &Choice, other: &Choice) -> bool {
        let designs = [&*one.architecture, &*other.architecture];
        let leads = [(DOWNTIME, other.away - one.away), (DATA_LOSS, other.lost - one.lost)];
        leads.into_iter().all(|(of, by)| {
            half_width(self.comparison, designs, (&self.shared, of))
                .is_some_and(|margin| margin <= by)
        })
    }

    pub(super) fn lead(&self, choice: &Choice, next: &Choice) -> Lead {
        let designs = [&*choice.architecture, &*next.architecture];
        Lead {
            over: next.architecture.clone(),
            by: next.impact().1.saturating_sub(choice.impact().1),
            give_or_take: half_width(self.comparison, designs, (&self.shared, TOTAL_IMPACT)),
        }
    }

    pub(super) fn is_significantly_better(&self, choice: &Choice, current: &Choice) -> bool {
        // Lower bounds are not comparable, since the smaller may just come from shorter runs.
        let is_significant = || match current.is_censored {
            true => self.censored_count(choice) < self.censored_count(current),
            false => !self.lead(choice, current).may_be_chance(),
        };
        choice.impact() < current.impact() && is_significant()
    }

    fn censored_count(&self, choice: &Choice) -> usize {
        let unrecovered =
            |year: &Year| year.parts.iter().filter(|(.., stays_away)| *stays_away).count();
        let shared = self.years_of(&choice.architecture).filter(|year| self.is_shared(year));
        shared.map(|year| unrecovered(year) + usize::from(year.lost_at_least)).sum()
    }
}
