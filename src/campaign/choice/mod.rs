//! Choice: the designs against each other, for whoever has to pay for one.
//!
//! Here: what a year of each costs its users and its owner, which are beaten, which are advised.
//! Never here: prices (`bill`), rates (`year`).
//! Modelled on: Pareto fronts; reference: brute force over all pairs.

use std::collections::{BTreeMap, BTreeSet};

use super::bill::Bill;
use super::compare::{Cell, Comparison, telling};
use super::lead::{AWAY, BOTH, LOST, Lead, give_or_take};
use super::year::{Split, Year, split_brains, years};
use crate::engine::time::SimDuration;
use crate::measure::quantile::beyond_max;
use crate::runner::record::{Record, ServiceRecord};

/// One design in a mean year: the services that every design has, all together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The design's name.
    pub architecture: String,
    /// Without service.
    pub away: SimDuration,
    /// Or longer.
    pub away_at_least: bool,
    /// Acknowledged writes of so long are gone.
    pub lost: SimDuration,
    /// Or more.
    pub lost_at_least: bool,
    /// Writes of some service in these sums were looked for: else `lost` says nothing.
    pub is_audited: bool,
    /// Two processes act as the only one, so often in a million years.
    pub split_brains: u64,
    /// The commonest of these; or one that was seen under a disaster without a rate.
    pub split: Option<Split>,
    /// What it costs.
    pub bill: Bill,
    /// Another design is as good in all of these, and better in one, and not by chance.
    pub beaten: bool,
    /// Some service was not seen to come back, some writes could not be looked for, or all that
    /// were ever made are gone: how many minutes those are says only how long a run is.
    is_open: bool,
    /// What each disaster contributes to time without service and writes lost.
    parts: BTreeMap<String, SimDuration>,
}

/// Why a design is advised. None is in which two ever act as the only one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Why {
    /// Least time without service and writes lost.
    Best,
    /// The cheapest that keeps every objective.
    Cheapest,
    /// The smallest step from the baseline to something that is better, and not by chance.
    SmallestStep,
}

impl Why {
    /// In files.
    pub const fn name(self) -> &'static str {
        match self {
            Why::Best => "best",
            Why::Cheapest => "cheapest",
            Why::SmallestStep => "smallest-step",
        }
    }
}

/// A design for someone to consider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// For which reason.
    pub why: Why,
    /// The design's name.
    pub architecture: String,
    /// What costs it most time; empty: it was never away.
    pub mostly: String,
    /// The command that shows one run of that.
    pub look: String,
    /// Service and disaster, where one that was not weighed does not come back.
    pub stays_away: Vec<(String, String)>,
    /// Services that were not weighed, and lose writes.
    pub loses: Vec<String>,
    /// Disasters that others are charged with, and that did not strike it.
    pub spared: Vec<String>,
    /// Disasters without a rate, which weigh nothing, after which some service does not come back,
    /// or writes are gone.
    pub unrated: Vec<String>,
    /// Of the best: the least change of one rate under which another one is.
    pub unless: Option<Unless>,
    /// Of the best: the least lead that may be chance, or else the least.
    pub lead: Option<Lead>,
}

/// Rates are assumptions: what the best one's lead rests on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unless {
    /// Whose rate it is.
    pub disaster: String,
    /// It strikes less often, or else more.
    pub rarer: bool,
    /// By that factor, in tenths, rounded up.
    pub tenths: u64,
    /// The design that would be best then.
    pub architecture: String,
}

/// Nobody's rate is wrong by more.
const TENTHS_MAX: u64 = 1_000;

/// Everything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    /// Of all bills.
    pub currency: String,
    /// In order of the designs.
    pub choices: Vec<Choice>,
    /// At most one for each reason; none of a single run, which cannot tell a lead from chance.
    pub advice: Vec<Advice>,
    /// Services that are in no sum, since some design lacks them.
    pub unshared: Vec<String>,
    /// Designs that no disaster with a rate has struck: of their years nothing is known.
    pub unstruck: Vec<String>,
    /// Nobody has said what must hold.
    pub no_objectives: bool,
    /// Of the cell that has the fewest: what is rarer than they can show rules no design out.
    pub runs: usize,
}

/// A design that can be bought.
pub struct Offer<'a> {
    /// Its name.
    pub architecture: &'a str,
    /// What it costs.
    pub bill: Bill,
}

impl Decision {
    /// The share of a disaster's strikes that may have a split brain though no run had one, with
    /// 95 % confidence.
    pub fn unseen(&self) -> f64 {
        beyond_max(self.runs)
    }
}

impl Choice {
    /// What users miss in a year: time without service, and time whose writes are gone. What was
    /// not seen to come back misses more than anything that was, however soon its runs ended.
    fn missed(&self) -> (bool, SimDuration) {
        (self.is_open, self.away + self.lost)
    }

    /// A line that cannot carry a day's writes is cheap, and runs do not show what it does.
    const fn keeps_up(&self) -> bool {
        self.bill.line_carries_percent.is_none()
    }

    /// Under which rates of a single disaster another one would draw level.
    fn unless<'a>(&'a self, other: &'a Choice) -> impl Iterator<Item = Unless> {
        let lead = u128::from(other.missed().1.saturating_sub(self.missed().1).as_nanos());
        let disasters = self.parts.keys().chain(other.parts.keys());
        disasters.filter_map(move |disaster| {
            let [own, others] = [self, other].map(|one| {
                u128::from(one.parts.get(disaster).copied().unwrap_or_default().as_nanos())
            });
            let (rarer, gap) = (own < others, own.abs_diff(others));
            let (more, less) =
                if rarer { (gap, gap.checked_sub(lead)?) } else { (gap + lead, gap) };
            let tenths = u64::try_from((0 < less).then(|| (10 * more).div_ceil(less))?).ok()?;
            let (disaster, architecture) = (disaster.clone(), other.architecture.clone());
            (tenths <= TENTHS_MAX).then_some(Unless { disaster, rarer, tenths, architecture })
        })
    }

    /// As good in everything, and better in something; a lower bound is neither.
    fn beats(&self, other: &Choice) -> bool {
        let all = |one: &Choice| {
            [one.away.as_nanos(), one.lost.as_nanos(), one.split_brains, one.bill.a_year]
        };
        let pairs = all(self).into_iter().zip(all(other));
        let is_as_sound = (self.split.is_none() || other.split.is_some())
            && (self.keeps_up() || !other.keeps_up());
        let as_good =
            !self.is_open && is_as_sound && pairs.clone().all(|(one, another)| one <= another);
        as_good && pairs.into_iter().any(|(one, another)| one < another)
    }
}

/// Weighs the offers; `commands`: of each cell, what repeats one of its runs; `baseline`: the
/// design that stands today. None: no disaster says how often it strikes, or the designs have no
/// service in common.
pub fn decide(
    comparison: &Comparison,
    commands: &[String],
    (offers, baseline): (&[Offer<'_>], Option<&str>),
    currency: &str,
) -> Option<Decision> {
    let years = years(comparison);
    let of = |name: &str| years.iter().filter(|year| year.architecture == name).collect::<Vec<_>>();
    let has = |name: &str, service: &str| of(name).iter().any(|year| year.service == service);
    // Of a design that no disaster can strike nothing is known.
    let cells = || comparison.plan.cells.iter().zip(&comparison.records);
    let struck = |offer: &&Offer<'_>| {
        let mut own = cells().filter(|(cell, _)| cell.architecture == offer.architecture);
        !of(offer.architecture).is_empty()
            && own.any(|(cell, records)| {
                cell.every.is_some() && !records.iter().all(Record::is_blank)
            })
    };
    let (offers, unstruck): (Vec<&Offer<'_>>, Vec<_>) = offers.iter().partition(struck);
    let unstruck = unstruck.iter().map(|offer| offer.architecture.to_owned()).collect();
    let everywhere =
        |year: &&&Year| offers.iter().all(|offer| has(offer.architecture, &year.service));
    let sum = |years: &[&&Year], of: fn(&Year) -> SimDuration| {
        years.iter().fold(SimDuration::ZERO, |sum, year| sum + of(year))
    };
    if offers.is_empty() {
        return None;
    }
    let mut choices: Vec<Choice> = Vec::new();
    for offer in &offers {
        let all = of(offer.architecture);
        let shared: Vec<_> = all.iter().filter(everywhere).collect();
        if shared.is_empty() {
            return None;
        }
        let mut parts: BTreeMap<String, SimDuration> = BTreeMap::new();
        for (disaster, part, _) in shared.iter().flat_map(|year| &year.parts) {
            *parts.entry(disaster.clone()).or_default() += *part;
        }
        let (split_brains, split) = split_brains(comparison, offer.architecture);
        choices.push(Choice {
            architecture: offer.architecture.to_owned(),
            away: sum(&shared, |year| year.away),
            away_at_least: shared.iter().any(|year| year.at_least),
            lost: sum(&shared, |year| year.lost),
            lost_at_least: shared.iter().any(|year| year.lost_at_least),
            is_audited: shared.iter().any(|year| year.is_audited),
            split_brains,
            split,
            bill: offer.bill,
            beaten: false,
            is_open: shared.iter().any(|year| year.at_least || year.lost_at_least),
            parts,
        });
    }
    let weighed = BTreeSet::from_iter(
        years.iter().filter(|year| everywhere(&year)).map(|year| year.service.as_str()),
    );
    let weighed = Vec::from_iter(weighed);
    let is_surely_as_good = |one: &Choice, other: &Choice| {
        let designs = [&*one.architecture, &*other.architecture];
        let leads = [(AWAY, other.away - one.away), (LOST, other.lost - one.lost)];
        leads.into_iter().all(|(of, by)| {
            give_or_take(comparison, designs, (&weighed, of)).is_some_and(|doubt| doubt <= by)
        })
    };
    for at in 0..choices.len() {
        // Who does less for less is not better.
        let own = of(&choices[at].architecture);
        let does_as_much =
            |other: &&Choice| own.iter().all(|year| has(&other.architecture, &year.service));
        let mut better =
            choices.iter().filter(does_as_much).filter(|other| other.beats(&choices[at]));
        choices[at].beaten = better.any(|other| is_surely_as_good(other, &choices[at]));
    }

    let no_objectives = cells().all(|(cell, _)| cell.asked.objectives.is_empty());
    let keeps_all = |choice: &&Choice| {
        let mut own = cells().filter(|(cell, _)| cell.architecture == choice.architecture);
        own.all(|(cell, records)| records.is_empty() || keeps(comparison, cell, records, baseline))
    };
    let today = choices.iter().find(|choice| Some(choice.architecture.as_str()) == baseline);
    let step = |choice: &&Choice| {
        let today = today.map(|today| today.bill).unwrap_or_default();
        let places = |bill: Bill| bill.data_centres + bill.witnesses;
        let more = places(choice.bill).abs_diff(places(today));
        (more, choice.bill.servers.abs_diff(today.servers), choice.missed())
    };
    let lead = |choice: &Choice, next: &Choice| Lead {
        over: next.architecture.clone(),
        by: next.missed().1.saturating_sub(choice.missed().1),
        give_or_take: give_or_take(
            comparison,
            [&choice.architecture, &next.architecture],
            (&weighed, BOTH),
        ),
    };
    let open = |choice: &Choice| -> usize {
        let unended =
            |year: &Year| year.parts.iter().filter(|(.., stays_away)| *stays_away).count();
        let all = of(&choice.architecture);
        all.iter()
            .filter(everywhere)
            .map(|year| unended(year) + usize::from(year.lost_at_least))
            .sum()
    };
    let better = |choice: &&Choice| {
        // Of two lower bounds the smaller may be that of shorter runs.
        let is_sure = |today: &Choice| match today.is_open {
            true => open(choice) < open(today),
            false => !lead(choice, today).may_be_chance(),
        };
        today.is_some_and(|today| choice.missed() < today.missed() && is_sure(today))
    };
    let sound = || choices.iter().filter(|choice| choice.split.is_none());
    let found = [
        (Why::Best, sound().min_by_key(|one| (one.missed(), one.bill.a_year))),
        (
            Why::Cheapest,
            sound()
                .filter(|one| !no_objectives && one.keeps_up())
                .filter(keeps_all)
                .min_by_key(|one| (one.bill.a_year, one.missed())),
        ),
        (Why::SmallestStep, sound().filter(better).min_by_key(step)),
    ];
    let advice = found.into_iter().filter_map(|(why, choice)| {
        let (choice, architecture) = (choice?, choice?.architecture.clone());
        let mostly = of(&architecture).iter().max_by_key(|year| year.away)?.mostly.clone();
        let at = cells().position(|(cell, records)| {
            let is_meant = cell.disaster == mostly || mostly.is_empty() && !records.is_empty();
            cell.architecture == architecture && is_meant
        })?;
        let seed = comparison.records[at].first()?.seed;
        let look = format!("{} --seed {seed} --html run.html", commands[at]);
        let unweighed = of(&architecture).into_iter().filter(|year| !everywhere(&year));
        let loses = unweighed.clone().map(|year| year.service.clone());
        let loses = loses.filter(|name| loses_writes(comparison, &architecture, name)).collect();
        let stays_away = unweighed.flat_map(|year| {
            let parts = year.parts.iter().filter(|(_, _, stays_away)| *stays_away);
            parts.map(|(disaster, _, _)| (year.service.clone(), disaster.clone()))
        });
        let stays_away = stays_away.collect();
        let rivals = || sound().filter(|other| why == Why::Best && !other.is_open);
        let unless = rivals().flat_map(|other| choice.unless(other)).min_by_key(|one| one.tenths);
        let leads = rivals().filter(|other| *other != choice).map(|next| lead(choice, next));
        let lead = leads.min_by_key(|lead| (!lead.may_be_chance(), lead.by));
        let (spared, unrated) = not_weighed(comparison, &architecture);
        Some(Advice {
            why,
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
    let runs = comparison.records.iter().map(|records| telling(records).count());
    let runs = runs.filter(|runs| 0 < *runs).min()?;
    let advice = advice.filter(|_| 1 < runs).collect();
    let unshared = years.iter().filter(|year| !everywhere(&year)).map(|year| year.service.clone());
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

/// Whether a cell's runs keep what was asked of it. Nothing is set over a baseline: without
/// objectives of its own it has those of the others.
fn keeps(comparison: &Comparison, cell: &Cell, records: &[Record], baseline: Option<&str>) -> bool {
    let borrows = baseline == Some(&cell.architecture) && cell.asked.objectives.is_empty();
    let counts = |other: &&Cell| {
        let is_meant = borrows || other.architecture == cell.architecture;
        is_meant && other.disaster == cell.disaster && !other.asked.objectives.is_empty()
    };
    let mut asked = comparison.plan.cells.iter().filter(counts).peekable();
    asked.peek().is_some()
        && asked.all(|other| {
            let (missed, open) = other.asked.of_design(records);
            missed.is_empty() && open.is_empty()
        })
}

/// For good: it is not back, or writes are gone.
fn is_harmed(one: &ServiceRecord) -> bool {
    one.measure.rto.censored() || one.measure.loss.is_some_and(|loss| 0 < loss.lost_ops)
}

/// What a design's year leaves out: disasters with a rate that did not strike it, and those without
/// one that harm it for good.
fn not_weighed(comparison: &Comparison, architecture: &str) -> (Vec<String>, Vec<String>) {
    let cells = || comparison.plan.cells.iter().zip(&comparison.records);
    let (mut spared, mut unrated) = (Vec::new(), Vec::new());
    for (cell, records) in cells().filter(|(cell, _)| cell.architecture == architecture) {
        let was_run =
            cells().any(|(other, runs)| other.disaster == cell.disaster && !runs.is_empty());
        let mut services = records.iter().flat_map(|record| &record.services);
        if cell.every.is_some() && was_run && records.iter().all(Record::is_blank) {
            spared.push(cell.disaster.clone());
        } else if cell.every.is_none() && services.any(is_harmed) {
            unrated.push(cell.disaster.clone());
        }
    }
    (spared, unrated)
}

/// Whether a service of a design has lost a write in any run, however young.
fn loses_writes(comparison: &Comparison, architecture: &str, service: &str) -> bool {
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let runs = cells.filter(|(cell, _)| cell.architecture == architecture).flat_map(|of| of.1);
    let own = runs.flat_map(|run| &run.services).filter(|one| one.name == service);
    own.filter_map(|one| one.measure.loss).any(|loss| 0 < loss.lost_ops)
}

#[cfg(test)]
mod tests;
