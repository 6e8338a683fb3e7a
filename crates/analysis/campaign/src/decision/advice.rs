//! Chooses the recommended designs, and lists the reservations about each.

use hadr_runner::record::{Record, ServiceRecord};

use super::RecommendationReason::{self, Best, Cheapest, SmallestStep};
use super::totals::{Totals, cells_of};
use super::{Choice, Pick, Recommendation};
use crate::assessment::Assessment;
use crate::compare::{Cell, Comparison};
use crate::cost::AnnualCost;

pub(super) struct Adviser<'a> {
    pub(super) totals: &'a Totals<'a>,
    pub(super) choices: &'a [Choice],
    /// The command that reruns each cell.
    pub(super) commands: &'a [String],
    pub(super) pick: Pick<'a>,
    pub(super) baseline: Option<&'a str>,
    pub(super) no_objectives: bool,
}

impl Adviser<'_> {
    pub(super) fn advice(&self) -> Vec<Recommendation> {
        let best = (Best, self.eligible().min_by_key(|it| (it.impact(), it.bill.a_year)));
        let smallest_step = (SmallestStep, self.smallest_step());

        let chosen = match self.pick {
            Pick::Given(Assessment { recommendation: Some(answer), .. }) => {
                // Scripts read the first entry as the recommendation, so there is none without it.
                let Some(choice) = self.named(answer.design.as_deref()) else { return Vec::new() };
                [(Cheapest, Some(choice)), best, smallest_step]
            }
            Pick::Given(_) | Pick::Ranked { .. } => {
                [best, (Cheapest, self.cheapest()), smallest_step]
            }
        };
        chosen.into_iter().filter_map(|(reason, choice)| self.explain(reason, choice?)).collect()
    }

    fn named(&self, name: Option<&str>) -> Option<&Choice> {
        self.choices.iter().find(|choice| Some(&*choice.architecture) == name)
    }

    fn eligible(&self) -> impl Iterator<Item = &Choice> {
        self.choices.iter().filter(|choice| choice.split.is_none() && self.pick.may_name(choice))
    }

    fn cheapest(&self) -> Option<&Choice> {
        let comparison = self.totals.comparison;
        let meets_all = |choice: &&Choice| {
            cells_of(comparison, &choice.architecture).all(|(cell, records)| {
                records.is_empty() || meets_objectives(comparison, cell, records, self.baseline)
            })
        };

        self.eligible()
            .filter(|choice| !self.no_objectives && choice.has_enough_bandwidth())
            .filter(meets_all)
            .min_by_key(|choice| (choice.bill.a_year, choice.impact()))
    }

    fn smallest_step(&self) -> Option<&Choice> {
        let current = self.named(self.baseline)?;
        let places = |bill: AnnualCost| bill.data_centres + bill.witnesses;

        let better = self.eligible().filter(|it| self.totals.is_significantly_better(it, current));
        better.min_by_key(|choice| {
            let more_places = places(choice.bill).abs_diff(places(current.bill));
            (more_places, choice.bill.servers.abs_diff(current.bill.servers), choice.impact())
        })
    }

    fn explain(&self, reason: RecommendationReason, choice: &Choice) -> Option<Recommendation> {
        let totals = self.totals;
        let design = choice.architecture.as_str();
        let mostly = totals.years_of(design).max_by_key(|year| year.away)?.mostly.clone();

        let excluded = totals.years_of(design).filter(|year| !totals.is_shared(year));
        let loses = excluded.clone().map(|year| year.service.clone());
        let stays_away = excluded.flat_map(|year| {
            let parts = year.parts.iter().filter(|(_, _, stays_away)| *stays_away);
            parts.map(|(disaster, _, _)| (year.service.clone(), disaster.clone()))
        });
        let (spared, unrated) = excluded_disasters(totals.comparison, design);

        let rivals = || self.eligible().filter(|other| reason == Best && !other.is_censored);
        let break_even_rates = rivals().flat_map(|other| choice.break_even_rates(other));
        let leads = rivals().filter(|other| *other != choice).map(|next| totals.lead(choice, next));

        Some(Recommendation {
            why: reason,
            architecture: design.to_owned(),
            look: self.command_for(design, &mostly)?,
            mostly,
            stays_away: stays_away.collect(),
            loses: loses.filter(|name| loses_writes(totals.comparison, design, name)).collect(),
            spared,
            unrated,
            unless: break_even_rates.min_by_key(|sensitivity| sensitivity.tenths),
            lead: leads.min_by_key(|lead| (!lead.may_be_chance(), lead.by)),
        })
    }

    /// The command that shows one run under `disaster`, or under any if that is empty.
    fn command_for(&self, design: &str, disaster: &str) -> Option<String> {
        let Comparison { plan, records, .. } = self.totals.comparison;
        let at = plan.cells.iter().zip(records).position(|(cell, records)| {
            let matches = cell.disaster == disaster || disaster.is_empty() && !records.is_empty();
            cell.architecture == design && matches
        })?;
        let seed = records[at].first()?.seed;
        Some(format!("{} --seed {seed} --html run.html", self.commands[at]))
    }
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
pub(super) fn excluded_disasters(
    comparison: &Comparison,
    architecture: &str,
) -> (Vec<String>, Vec<String>) {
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
