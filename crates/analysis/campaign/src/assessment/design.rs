//! Combines the cells of one design into figures by failure class and by year.
#![expect(clippy::float_arithmetic, reason = "rates and probabilities")]

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_runner::write_latency::{Percentiles, WriteLatencies};
use serde::Serialize;

use super::estimated::RunCount;
use super::figures::CellFigures;
use super::{
    CellAssessment, CellStatus, Confidence, DesignHeadline, SplitBrainRisk, Totals, Year, tier,
};
use hadr_measure::rto_level::ByLevel;
use hadr_recovery::cost::{AnnualCost, CostParts};
use hadr_recovery::volumes::{Volumes, times, whole};
use hadr_recovery::year::{YEAR, available_ppm, float};
use hadr_recovery::{FailureClass, Figure, Seconds};

/// Three times the default time to rebuild a site.
const UNPROTECTED_MAX: Seconds = Seconds(SimDuration::from_secs(90 * 86_400));

/// The worst RTO and RPO among the disasters of one class.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ClassFigures {
    pub class: FailureClass,
    /// The time to full recovery.
    pub rto: Figure,
    pub rto_disaster: String,
    pub service_rto: Figure,
    pub service_downtime: Figure,
    /// Of the [headline](super::Headline) RTO.
    pub rto_median: Figure,
    pub rto_tail: Figure,
    pub rpo: Figure,
    pub rpo_disaster: String,
}

/// The latency of one service's writes or reads without faults.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct WriteLatency {
    pub service: String,
    pub p50_s: Seconds,
    pub p99_s: Seconds,
    pub samples: usize,
}

/// An objective that is missed or undecided.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct UnmetObjective {
    /// `None` applies to every class.
    pub class: Option<FailureClass>,
    pub disaster: Option<String>,
    pub text: String,
    pub undecided: bool,
}

/// One design under all disasters. The annual figures are `None` if no disaster has a frequency.
#[derive(Clone, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct DesignAssessment {
    pub architecture: String,
    /// Whether it has a part that no released software has. Such a design is never recommended.
    pub hypothetical: bool,
    pub classes: Vec<ClassFigures>,
    /// The figures for the loss of a site or, if that was not tested, a region.
    pub site_loss: Option<ClassFigures>,
    /// Worst first.
    pub split_brain: Vec<SplitBrainRisk>,
    pub annual_downtime_s: Option<Seconds>,
    /// `None` if an RTO is unknown.
    pub availability_ppm: Option<u64>,
    /// Whether the downtime is a lower bound, because an RTO is unknown.
    pub downtime_at_least: bool,
    /// The probability of at least one permanent loss in a year.
    pub permanent_loss_probability: Option<f64>,
    pub permanent_loss_disasters: Vec<String>,
    /// In workload order.
    pub write_latency: Vec<WriteLatency>,
    pub read_latency: Vec<WriteLatency>,
    /// The network messages that one write to the first service of `write_latency` adds.
    pub messages_per_write: Option<f64>,
    pub annual_cost: u64,
    pub cost_parts: CostParts,
    pub stored_tb: f64,
    pub changed_tb_per_day: f64,
    /// Set if the slowest link cannot carry the daily change.
    pub link_carries_percent: Option<u64>,
    /// The share of the slowest link that the daily change takes, if it is from 80 to 100 %.
    pub link_nearly_full_percent: Option<u64>,
    pub tier: Option<u8>,
    pub objectives: Vec<UnmetObjective>,
    pub headline: DesignHeadline,
    /// The disaster that adds most to the headline downtime.
    pub main_downtime_cause: Option<String>,
    /// The systems that it runs without a workload, and the services that only the other designs
    /// are tested on.
    pub untested_services: Vec<String>,
    /// The longest time from a disaster until the data has all its copies again.
    pub protected_again: Option<Figure>,
    /// Whether that takes more than 90 days.
    pub is_slow_to_protect: bool,
    /// The sites, servers, staff and energy that `annual_cost` pays for.
    #[serde(skip)]
    pub resources: AnnualCost,
    /// The annual figures of each service.
    #[serde(skip)]
    pub years: ByLevel<Vec<Year>>,
    /// `None` without annual figures, or if the designs have no service in common.
    #[serde(skip)]
    pub totals: Option<Totals>,
}

/// 1 - e^-rate to six decimals, by repeated squaring so that no platform library is involved.
fn at_least_once(rate: f64) -> f64 {
    let none = (0..24).fold((1.0 - rate / float(1 << 24)).max(0.0), |power, _| power * power);
    ((1.0 - none) * 1e6).round() / 1e6
}

fn permanent_losses(cell: &CellAssessment) -> RunCount {
    cell.figures().map(|figures| figures.permanent_losses).unwrap_or_default()
}

/// The assessed cells of one design whose disaster has a frequency, with its occurrences a year.
struct RatedCells<'a>(Vec<(&'a CellAssessment, f64)>);

impl<'a> RatedCells<'a> {
    fn among(cells: &[&'a CellAssessment]) -> RatedCells<'a> {
        let assessed = cells.iter().filter(|cell| cell.status == CellStatus::Assessed);
        RatedCells(assessed.filter_map(|cell| Some((*cell, cell.per_year?))).collect())
    }

    /// The expected sum of a time over a year. `None` if no disaster has a frequency.
    fn annual(&self, time_in: fn(&CellAssessment) -> Seconds) -> Option<Seconds> {
        let parts = self.0.iter().map(|(cell, per_year)| times(time_in(cell).0, *per_year));
        parts.reduce(SimDuration::saturating_add).map(|sum| Seconds(sum.min(YEAR)))
    }

    fn permanent_losses_a_year(&self) -> f64 {
        let share = |RunCount { runs, of }| float(runs) / float(of.max(1));
        self.0.iter().map(|(cell, per_year)| per_year * share(permanent_losses(cell))).sum()
    }

    /// The cell that adds most to the annual downtime, unless there is none.
    fn main_cause(&self) -> Option<&'a CellAssessment> {
        let causes = self.0.iter().filter(|(cell, _)| !cell.judged().downtime.0.is_zero());
        let main = causes.max_by_key(|(cell, per_year)| times(cell.judged().downtime.0, *per_year));
        main.map(|(cell, _)| *cell)
    }

    fn has_unknown_rto(&self) -> bool {
        self.0.iter().any(|(cell, _)| cell.rto().is_some_and(|rto| rto.s.is_none()))
    }
}

fn by_class<'a>(
    cells: impl Iterator<Item = &'a CellAssessment>,
    confidence: Confidence,
) -> Vec<ClassFigures> {
    let mut classes = BTreeMap::new();
    for cell in cells {
        let (Some(class), Some(rpo)) = (cell.class, cell.rpo()) else { continue };
        // These three are unknown during sensitivity analysis, whose answer does not need them.
        let figure = |of: fn(&CellFigures) -> Figure| cell.figures().map(of).unwrap_or_default();
        let rto = figure(|figures| figures.full_recovery.rto);
        let service_rto = figure(|figures| figures.p95_service_rto);
        let service_downtime = figure(|figures| figures.p95_service_downtime);

        let rtos = &cell.judged().samples.rto;
        let (rto_median, rto_tail) = (rtos.median(), rtos.tail(confidence));
        let name = || cell.disaster.clone();
        let worst = classes.entry(class).or_insert_with(|| ClassFigures {
            class,
            rto,
            rto_disaster: name(),
            service_rto,
            service_downtime,
            rto_median,
            rto_tail,
            rpo,
            rpo_disaster: name(),
        });

        worst.service_rto = worst.service_rto.max(service_rto);
        worst.service_downtime = worst.service_downtime.max(service_downtime);
        worst.rto_median = worst.rto_median.max(rto_median);
        worst.rto_tail = worst.rto_tail.max(rto_tail);
        if worst.rto < rto {
            (worst.rto, worst.rto_disaster) = (rto, name());
        }
        if worst.rpo < rpo {
            (worst.rpo, worst.rpo_disaster) = (rpo, name());
        }
    }
    classes.into_values().collect()
}

impl DesignAssessment {
    /// The figures for one class, if it was injected into this design.
    pub fn class(&self, class: FailureClass) -> Option<&ClassFigures> {
        self.classes.iter().find(|figures| figures.class == class)
    }

    /// Adds the figures of the run without faults.
    pub(super) fn with_latencies(self, measured: &WriteLatencies) -> DesignAssessment {
        let latency = |(service, percentiles, samples): Percentiles<'_>| {
            let [p50_s, p99_s] = percentiles.map(Seconds);
            WriteLatency { service: service.to_owned(), p50_s, p99_s, samples }
        };
        DesignAssessment {
            write_latency: measured.percentiles().map(latency).collect(),
            read_latency: measured.read_percentiles().map(latency).collect(),
            messages_per_write: measured.messages_per_ten_writes().map(|count| float(count) / 10.0),
            ..self
        }
    }

    /// Adds the figures that depend on assumptions.
    pub(super) fn with_figures(
        mut self,
        cells: &[CellAssessment],
        volumes: &Volumes,
        (cost, cost_parts): (AnnualCost, CostParts),
        confidence: Confidence,
    ) -> DesignAssessment {
        let own = cells.iter().filter(|cell| cell.architecture == self.architecture);
        let own = Vec::from_iter(own);
        let classes = by_class(own.iter().copied(), confidence);
        let rated = RatedCells::among(&own);

        // An unknown RTO makes the annual downtime a lower bound, which gives no availability.
        let availability = |downtime: Option<Seconds>, rto: fn(&ClassFigures) -> Figure| {
            let is_known = classes.iter().all(|figures| rto(figures).s.is_some());
            downtime.filter(|_| is_known).map(|downtime| available_ppm(downtime.0))
        };
        let downtime = rated
            .annual(|cell| Seconds(cell.figures().map(|all| all.downtime).unwrap_or_default()));
        let headline_downtime = rated.annual(|cell| cell.judged().downtime);
        let headline = DesignHeadline {
            annual_downtime_s: headline_downtime,
            downtime_margin_s: rated
                .annual(|cell| cell.judged().downtime_margin)
                .unwrap_or_default(),
            availability_ppm: availability(headline_downtime, |figures| figures.rto_tail),
            tier: tier::of(&classes, |figures| figures.rto_tail),
        };

        let permanent = Vec::from_iter(own.iter().filter(|cell| 0 < permanent_losses(cell).runs));
        let loss_rate = rated.permanent_losses_a_year();
        // If only disasters without a frequency lose the data, a chance of zero would mislead.
        let is_loss_rated = downtime.is_some() && (permanent.is_empty() || 0.0 < loss_rate);
        let protected_again = own.iter().filter_map(|cell| cell.aftermath().protected_again).max();

        self.objectives.extend(cost.line_carries_percent.map(|percent| UnmetObjective {
            class: None,
            disaster: None,
            text: format!("its slowest link carries only {percent} % of the daily change"),
            undecided: false,
        }));
        DesignAssessment {
            site_loss: classes.iter().find(|figures| figures.class.is_site_level()).cloned(),
            tier: tier::of(&classes, |figures| figures.rto),
            headline,
            main_downtime_cause: rated.main_cause().map(|cell| cell.disaster.clone()),
            protected_again,
            is_slow_to_protect: protected_again.is_some_and(|time| !time.meets(UNPROTECTED_MAX)),
            annual_downtime_s: downtime,
            availability_ppm: availability(downtime, |figures| figures.rto),
            classes,
            downtime_at_least: rated.has_unknown_rto(),
            permanent_loss_probability: is_loss_rated.then(|| at_least_once(loss_rate)),
            permanent_loss_disasters: permanent.iter().map(|cell| cell.disaster.clone()).collect(),
            annual_cost: cost.a_year,
            cost_parts,
            resources: cost,
            stored_tb: volumes.stored_tb,
            changed_tb_per_day: volumes.changed_tb_per_day,
            link_carries_percent: cost.line_carries_percent,
            link_nearly_full_percent: Some(volumes.utilisation())
                .filter(|share| (0.8..=1.0).contains(share))
                .map(|share| whole(100.0 * share)),
            ..self
        }
    }
}
