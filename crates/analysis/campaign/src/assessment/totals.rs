//! Sums each design's annual figures over the services that all designs offer, and finds the
//! designs that another one Pareto-dominates.
#![expect(clippy::float_arithmetic, reason = "rates")]

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_measure::quantile::beyond_max;
use hadr_measure::{Loss, ServiceMeasure};
use hadr_runner::Record;

use super::DesignAssessment;
use super::annual::{RatedCell, margin_of_sum};
use super::downtime::{any_service_down, mean};
use crate::compare::{Cell, counted_runs};
use crate::grade::Grade;
use hadr_recovery::year::{YEAR, annual_rate, float, span};

/// A design's expected annual figures, over the services that all designs offer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// The time in which any service lacks its full recovery.
    pub downtime: SimDuration,
    pub downtime_at_least: bool,
    /// The window of lost acknowledged writes.
    pub loss: SimDuration,
    pub loss_at_least: bool,
    /// Whether any of the services was audited for lost writes. If not, `loss` is meaningless.
    pub is_audited: bool,
    /// The split brains with stale reads or divergence per million years.
    pub split_brains: u64,
    /// Their most frequent cause, which may be a disaster without a rate.
    pub split_brain_cause: Option<SplitBrainCause>,
    /// Whether another design Pareto-dominates it beyond sampling error.
    pub is_dominated: bool,
}

/// Where a design shows a split brain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SplitBrainCause {
    pub disaster: String,
    /// The resource that had two holders.
    pub resource: String,
    /// Other disasters that cause a split brain but have no rate, and so are not counted.
    pub unrated: Vec<String>,
}

/// What the [`Totals`] of a comparison leave out.
#[derive(Clone, Debug, PartialEq)]
pub struct TotalsScope {
    /// The services that some design lacks.
    pub unshared_services: Vec<String>,
    /// The designs without totals, because no disaster with a rate was injected into them.
    pub omitted_designs: Vec<String>,
    /// The 95% upper confidence bound on the probability of a split brain that no run showed.
    pub unseen_split_brain: f64,
}

/// Extracts a duration from the measurements of one run's services.
type Metric = fn(&[&ServiceMeasure]) -> SimDuration;
const DOWNTIME: Metric = |services| any_service_down(services.iter().copied());
const DATA_LOSS: Metric = |services| {
    services.iter().filter_map(|service| service.loss).map(Loss::span).max().unwrap_or_default()
};

/// The runs from which totals are computed.
struct SharedRuns<'a> {
    rated: &'a [RatedCell<'a>],
    /// The services that all designs offer.
    services: Vec<&'a str>,
}

/// Gives totals to the designs that have annual figures. `cells` are all cells with their runs, and
/// `rated` those with a frequency. Returns `None` if those designs share no service.
pub(super) fn add_totals(
    designs: &mut [DesignAssessment],
    cells: &[(&Cell, &[Record])],
    rated: &[RatedCell<'_>],
) -> Option<TotalsScope> {
    let offered = designs.iter().map(services_of).filter(|services| !services.is_empty());
    let shared = offered.clone().reduce(|shared, own| &shared & &own)?;
    if shared.is_empty() {
        return None;
    }
    let unshared = &offered.flatten().collect() - &shared;
    let runs = SharedRuns { rated, services: shared.iter().map(String::as_str).collect() };

    for design in designs.iter_mut().filter(|design| !design.years.full_recovery.is_empty()) {
        design.totals = Some(runs.totals(design, cells));
    }
    for index in 0..designs.len() {
        let is_dominated = designs.iter().any(|other| runs.dominates(other, &designs[index]));
        if let Some(totals) = &mut designs[index].totals {
            totals.is_dominated = is_dominated;
        }
    }

    let omitted = designs.iter().filter(|design| design.totals.is_none());
    let counts = cells.iter().map(|(_, records)| counted_runs(records).count());
    Some(TotalsScope {
        unshared_services: unshared.into_iter().collect(),
        omitted_designs: omitted.map(|design| design.architecture.clone()).collect(),
        unseen_split_brain: beyond_max(counts.filter(|runs| 0 < *runs).min()?),
    })
}

fn services_of(design: &DesignAssessment) -> BTreeSet<String> {
    design.years.full_recovery.iter().map(|year| year.service.clone()).collect()
}

impl SharedRuns<'_> {
    fn totals(&self, design: &DesignAssessment, cells: &[(&Cell, &[Record])]) -> Totals {
        let name = &design.architecture;
        let years = design.years.full_recovery.iter();
        let years = years.filter(|year| self.services.contains(&year.service.as_str()));
        let (split_brains, split_brain_cause) = split_brains(cells, name);
        Totals {
            downtime: self.annual(name, DOWNTIME),
            downtime_at_least: years.clone().any(|year| year.downtime_at_least),
            loss: self.annual(name, DATA_LOSS),
            loss_at_least: years.clone().any(|year| year.loss_at_least),
            is_audited: years.clone().any(|year| year.is_audited),
            split_brains,
            split_brain_cause,
            is_dominated: false,
        }
    }

    /// The seed of each run of a cell, and its value of `metric`.
    fn values(&self, cell: &RatedCell<'_>, metric: Metric) -> Vec<(u64, SimDuration)> {
        cell.measures(&self.services).map(|(seed, measures)| (seed, metric(&measures))).collect()
    }

    fn annual(&self, design: &str, metric: Metric) -> SimDuration {
        let own = self.rated.iter().filter(|rated| rated.cell.architecture == design);
        let parts = own.map(|rated| {
            let mean = mean(self.values(rated, metric).into_iter().map(|(_, value)| value));
            mean.scaled(YEAR.as_nanos(), rated.every.as_nanos().max(1))
        });
        parts.fold(SimDuration::ZERO, |sum, part| sum + part)
    }

    /// The 95% interval half-width of the annual difference between two designs.
    fn margin(&self, designs: [&str; 2], metric: Metric) -> Option<SimDuration> {
        margin_of_sum(self.rated.iter().filter_map(|rated| {
            let side = designs.iter().position(|design| *design == rated.cell.architecture)?;
            Some(([1.0, -1.0][side] * annual_rate(rated.every), self.values(rated, metric)))
        }))
    }

    /// Whether `one` Pareto-dominates `other` beyond sampling error.
    fn dominates(&self, one: &DesignAssessment, other: &DesignAssessment) -> bool {
        let (Some(own), Some(others)) = (&one.totals, &other.totals) else { return false };
        // Lower bounds only reflect the run length, and a hypothetical design cannot be built.
        if own.downtime_at_least || own.loss_at_least || one.downtime_at_least || one.hypothetical {
            return false;
        }

        // Fewer services and an undersized link are cheap, and the totals expose neither.
        let has_small_link = |design: &DesignAssessment| design.link_carries_percent.is_some();
        let is_as_sound = services_of(one).is_superset(&services_of(other))
            && (!has_small_link(one) || has_small_link(other))
            && (own.split_brain_cause.is_none() || others.split_brain_cause.is_some());

        let pairs = [
            (own.downtime.as_nanos(), others.downtime.as_nanos()),
            (own.loss.as_nanos(), others.loss.as_nanos()),
            (own.split_brains, others.split_brains),
            (one.annual_cost, other.annual_cost),
        ];
        let is_better = pairs.iter().all(|(own, others)| own <= others)
            && pairs.iter().any(|(own, others)| own < others);

        let is_certain = |metric, lead: SimDuration| {
            let margin = self.margin([&one.architecture, &other.architecture], metric);
            margin.is_some_and(|margin| margin <= lead)
        };
        is_as_sound
            && is_better
            && is_certain(DOWNTIME, others.downtime - own.downtime)
            && is_certain(DATA_LOSS, others.loss - own.loss)
    }
}

/// The harmful split brains per million years, and their most frequent cause. A disaster without a
/// rate adds nothing to the count but may be named as the cause.
fn split_brains(cells: &[(&Cell, &[Record])], design: &str) -> (u64, Option<SplitBrainCause>) {
    let split_resource = |record: &Record| {
        let mut resources = record.split_brain.iter();
        let affected = resources.find(|resource| Grade::of(resource.found.grade()).is_harmful());
        affected.map(|resource| resource.resource.clone())
    };
    let own = cells.iter().filter(|(cell, _)| cell.architecture == design);
    let causes = Vec::from_iter(own.filter_map(|(cell, records)| {
        let affected = Vec::from_iter(records.iter().filter_map(split_resource));
        let runs = counted_runs(records).count().max(1);
        let share = float(affected.len() as u64) / float(runs as u64);
        Some((share * cell.every.map_or(0.0, annual_rate), cell, affected.first()?.clone()))
    }));

    let per_year: f64 = causes.iter().map(|(rate, ..)| rate).sum();
    let most_frequent = causes.iter().max_by(|one, other| one.0.total_cmp(&other.0));
    let cause = most_frequent.map(|(_, main, resource)| {
        let cells = causes.iter().map(|(_, cell, _)| cell);
        let unrated = cells.filter(|cell| cell.every.is_none() && cell.disaster != main.disaster);
        SplitBrainCause {
            disaster: main.disaster.clone(),
            resource: resource.clone(),
            unrated: unrated.map(|cell| cell.disaster.clone()).collect(),
        }
    });
    (span(1e6 * per_year).as_nanos(), cause)
}

#[cfg(test)]
mod tests {
    use hadr_runner::record::{Rto, ServiceRecord};

    use super::super::Year;
    use super::super::annual::tests::{rated_cells, rated_sample};
    use super::*;
    use crate::compare::Comparison;
    use crate::sample;

    /// The totals of the sample's designs, after `edit` has changed those.
    fn totals_of(
        comparison: &Comparison,
        edit: impl Fn(&mut [DesignAssessment; 3]),
    ) -> ([Option<Totals>; 3], Option<TotalsScope>) {
        let rated = rated_cells(comparison);
        let mut designs = sample::DESIGNS.map(|name| {
            let mut design = DesignAssessment { architecture: name.into(), ..Default::default() };
            design.years.full_recovery = Year::of_design(&rated, name);
            design
        });
        edit(&mut designs);
        let records = comparison.records.iter().map(Vec::as_slice);
        let cells = Vec::from_iter(comparison.plan.cells.iter().zip(records));
        let scope = add_totals(&mut designs, &cells, &rated);
        (designs.map(|design| design.totals), scope)
    }

    /// Two disasters, each twice a year. The second design is down for `second` seconds by seed,
    /// and the others for `first`.
    fn with_downtimes(first: &[u64], second: &[u64]) -> Comparison {
        let mut comparison = rated_sample(first.len() as u64, YEAR.scaled(1, 2));
        for (cell, records) in comparison.plan.cells.iter().zip(&mut comparison.records) {
            let downtimes = if cell.architecture == sample::DESIGNS[1] { second } else { first };
            for (record, s) in records.iter_mut().zip(downtimes) {
                let measure = &mut record.services[0].measure;
                measure.unavailable = SimDuration::from_secs(*s);
                measure.rto = Rto::Lasted(measure.unavailable);
            }
        }
        comparison
    }

    fn is_first_dominated(
        comparison: &Comparison,
        edit: impl Fn(&mut [DesignAssessment; 3]),
    ) -> bool {
        let ([first, ..], _) = totals_of(comparison, edit);
        first.expect("it has annual figures").is_dominated
    }

    #[test]
    fn margin_is_a_paired_t_interval() {
        let margin_ms = |first: &[u64], second: &[u64]| {
            let comparison = with_downtimes(first, second);
            let rated = rated_cells(&comparison);
            let runs = SharedRuns { rated: &rated, services: vec!["hdfs-meta-write"] };
            let margin = runs.margin([sample::DESIGNS[0], sample::DESIGNS[1]], DOWNTIME);
            margin.map(|margin| (margin.as_nanos() + 500_000) / 1_000_000)
        };
        // With four disasters a year, the differences are 0, 0, 0 and 16 s, giving 3.182 * 8 s /
        // sqrt(4).
        assert_eq!(margin_ms(&[5, 5, 5, 5], &[5, 5, 5, 9]), Some(12_728));
        assert_eq!(margin_ms(&[1, 900, 7], &[4, 903, 10]), Some(0), "the seeds are shared");
        assert_eq!(margin_ms(&[1], &[900]), None);
    }

    #[test]
    fn dominance_needs_a_significant_lead() {
        let is_dominated = |pairs: usize| {
            let comparison = with_downtimes(&[14, 8].repeat(pairs), &[10, 10].repeat(pairs));
            is_first_dominated(&comparison, |_| ())
        };
        assert_eq!([2, 50].map(is_dominated), [false, true]);
    }

    #[test]
    fn doubtful_design_dominates_nothing() {
        let mut comparison = with_downtimes(&[90; 3], &[10; 3]);
        assert!(is_first_dominated(&comparison, |_| ()));
        assert!(!is_first_dominated(&comparison, |all| all[1].link_carries_percent = Some(50)));
        assert!(!is_first_dominated(&comparison, |all| all[1].hypothetical = true));
        assert!(!is_first_dominated(&comparison, |all| all[1].annual_cost = 1));

        let measure = &mut comparison.records[1][0].services[0].measure;
        measure.rto = Rto::LongerThan(measure.unavailable);
        assert!(!is_first_dominated(&comparison, |_| ()), "it did not recover");
    }

    #[test]
    fn names_the_causes_of_split_brain() {
        let mut comparison = rated_sample(90, YEAR);
        let unrated =
            Cell { disaster: "return".into(), every: None, ..comparison.plan.cells[2].clone() };
        comparison.plan.cells.push(unrated);
        comparison.records.push(comparison.records[2].clone());

        let (totals, scope) = totals_of(&comparison, |_| ());
        let [first, second, third] = totals.map(Option::unwrap);
        assert_eq!([first.split_brain_cause, second.split_brain_cause], [None, None]);
        assert_eq!(third.split_brains, 1_000_000);
        assert_eq!(third.split_brain_cause.unwrap().unrated, ["return"]);
        // The rule of three.
        assert!((0.032..0.034).contains(&scope.unwrap().unseen_split_brain));

        let only_unrated = [(&comparison.plan.cells[6], &comparison.records[6][..])];
        let (count, cause) = split_brains(&only_unrated, sample::DESIGNS[2]);
        assert_eq!((count, cause.unwrap().disaster.as_str()), (0, "return"));
    }

    #[test]
    fn excludes_service_that_some_design_lacks() {
        let mut comparison = rated_sample(2, YEAR);
        let lossy = comparison.records[2][0].services[0].clone();
        comparison.records.iter_mut().flatten().for_each(|run| run.services[0].measure.loss = None);
        comparison.records[1][0].services.push(ServiceRecord { name: "own".into(), ..lossy });

        let (totals, scope) = totals_of(&comparison, |_| ());
        assert_eq!(scope.unwrap().unshared_services, ["own"]);
        assert_eq!(totals.map(|totals| totals.unwrap().is_audited), [false; 3]);
    }

    #[test]
    fn omits_design_without_injected_faults() {
        let mut comparison = rated_sample(3, YEAR);
        for index in [1, 4] {
            comparison.records[index].iter_mut().for_each(sample::clear_faults);
        }
        let (totals, scope) = totals_of(&comparison, |_| ());
        assert_eq!(totals.map(|totals| totals.is_some()), [true, false, true]);
        assert_eq!(scope.unwrap().omitted_designs, ["qjm-stock"]);
        assert_eq!(totals_of(&sample::comparison(3), |_| ()).1, None, "no disaster has a rate");
    }
}
