//! Each service's expected annual downtime and data loss, as alternating renewal processes.
//!
//! Each disaster contributes its rate times the mean of its runs. Disasters are assumed not to
//! overlap: correlated ones such as `both-namenodes` have their own rate, and `long_horizon`
//! simulates overlaps. An unrecovered run counts until its end, making the sum a lower bound. The
//! 95% intervals cover sampling error, not errors in the rates.
#![expect(clippy::float_arithmetic, reason = "measure: means of spans")]

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_measure::ServiceMeasure;
use hadr_measure::mean::Mean;
use hadr_measure::rto_level::RtoLevel;
use hadr_runner::Record;

use super::bad_year::p95_annual_downtime;
use crate::compare::{Cell, counted_runs};
use hadr_recovery::year::{YEAR, annual_rate, available_ppm, float, span};
use hadr_recovery::{OperatorTime, RecoveryModel};

/// The annual figures of one service of one design.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Year {
    pub service: String,
    /// Expected annual downtime.
    pub downtime: SimDuration,
    /// The half-width of its 95% confidence interval.
    pub margin: SimDuration,
    /// The 95th percentile of annual downtime.
    pub p95_downtime: SimDuration,
    /// Whether `downtime` is a lower bound because some run did not recover.
    pub downtime_at_least: bool,
    /// The disaster that contributes the most downtime. Empty if there is no downtime.
    pub main_cause: String,
    /// The expected annual window of lost acknowledged writes, including writes after a fault.
    pub loss: SimDuration,
    /// Whether `loss` is a lower bound because a run lost all its writes or was not fully audited.
    pub loss_at_least: bool,
    /// Whether any writes were audited. If not, `loss` is meaningless.
    pub is_audited: bool,
}

/// A cell whose disaster has a frequency.
pub(super) struct RatedCell<'a> {
    pub(super) cell: &'a Cell,
    pub(super) every: SimDuration,
    records: &'a [Record],
    /// The runs that count, each with the estimated measurements of its services.
    runs: Vec<(&'a Record, Vec<ServiceMeasure>)>,
    /// The same with the operators' simulated time in place of their mean, which hides a bad year.
    /// Empty if they did no work.
    simulated: Vec<(&'a Record, Vec<ServiceMeasure>)>,
}

impl<'a> RatedCell<'a> {
    /// `None` if the disaster has no frequency. A cell without faults has no `model`.
    pub(super) fn new(
        cell: &'a Cell,
        records: &'a [Record],
        model: Option<&RecoveryModel>,
        level: RtoLevel,
    ) -> Option<RatedCell<'a>> {
        let every = cell.every?;
        let runs_with = |time| {
            let model = model.map(|model| model.with_operator_time(time));
            let measures = |record: &Record| match &model {
                Some(model) => model.estimated_measures(record, level),
                None => record.measurements(level).map(|own| own.measure.into_owned()).collect(),
            };
            Vec::from_iter(counted_runs(records).map(|record| (record, measures(record))))
        };
        let has_operators = records.iter().any(|run| !run.evidence.operator_tasks.is_empty());
        let simulated = has_operators.then(|| runs_with(OperatorTime::AsSimulated));
        let (runs, simulated) = (runs_with(OperatorTime::Mean), simulated.unwrap_or_default());
        Some(RatedCell { cell, every, records, runs, simulated })
    }

    /// The downtime of `service` in each run, with the spread of the operators' time.
    fn simulated_downtimes(&self, service: &str) -> Vec<SimDuration> {
        let runs = if self.simulated.is_empty() { &self.runs } else { &self.simulated };
        Vec::from_iter(runs.iter().filter_map(|(record, measures)| {
            let at = record.services.iter().position(|own| own.name == service)?;
            Some(measures[at].unavailable)
        }))
    }

    /// The seed of each run, and the measurements of those of `services` that it has.
    pub(super) fn measures(
        &self,
        services: &[&str],
    ) -> impl Iterator<Item = (u64, Vec<&ServiceMeasure>)> {
        self.runs.iter().map(move |(record, measures)| {
            let all = record.services.iter().zip(measures);
            let included = all.filter(|(service, _)| services.contains(&service.name.as_str()));
            (record.seed, included.map(|(_, measure)| measure).collect())
        })
    }
}

impl Year {
    /// Availability in parts per million, rounded down.
    pub fn available_ppm(&self) -> u64 {
        available_ppm(self.downtime)
    }

    /// One entry for each service of `design`. Empty if no disaster with a rate was injected into
    /// it, because its figures are then unknown rather than perfect.
    pub(super) fn of_design(cells: &[RatedCell<'_>], design: &str) -> Vec<Year> {
        let own = Vec::from_iter(cells.iter().filter(|rated| rated.cell.architecture == design));
        let injected =
            own.iter().filter(|rated| !rated.records.iter().all(Record::faults_were_ineffective));

        // A run omits the services that had no requests.
        let mut names: Vec<&str> = Vec::new();
        for service in injected.flat_map(|rated| rated.records).flat_map(|run| &run.services) {
            if !names.contains(&service.name.as_str()) {
                names.push(&service.name);
            }
        }
        names.into_iter().map(|name| Year::of_service(&own, name)).collect()
    }

    fn of_service(cells: &[&RatedCell<'_>], service: &str) -> Year {
        let mut year = Year { service: service.to_owned(), ..Year::default() };
        let mut downtime_ns = 0.0;
        let mut loss_ns = 0.0;
        let mut largest_ns = 0.0;
        let mut terms = Vec::new();
        let mut samples = Vec::new();

        for rated in cells {
            let names = [service];
            let runs = rated.measures(&names).filter_map(|(seed, own)| Some((seed, *own.first()?)));
            let (seeds, measures): (Vec<_>, Vec<_>) = runs.unzip();
            let rate = annual_rate(rated.every);

            let downtimes = Vec::from_iter(measures.iter().map(|measure| measure.unavailable));
            let part_ns = rate * mean_ns(downtimes.iter().copied());
            downtime_ns += part_ns;
            if largest_ns < part_ns {
                largest_ns = part_ns;
                year.main_cause.clone_from(&rated.cell.disaster);
            }
            year.downtime_at_least |= measures.iter().any(|measure| measure.rto.censored());
            terms.push((rate, seeds.into_iter().zip(downtimes.iter().copied()).collect()));
            let spread = rated.simulated_downtimes(service);
            samples.push((rated.cell.disaster.as_str(), rated.every, spread));

            let losses = Vec::from_iter(measures.iter().filter_map(|measure| measure.loss));
            loss_ns += rate * mean_ns(losses.iter().map(|loss| loss.span()));
            year.loss_at_least |= losses.iter().any(|loss| loss.rpo_at_least || loss.rpo.is_none());
            year.is_audited |= !losses.is_empty();
        }

        Year {
            downtime: span(downtime_ns),
            margin: margin_of_sum(terms).unwrap_or_default(),
            p95_downtime: p95_annual_downtime(&samples, YEAR),
            loss: span(loss_ns),
            ..year
        }
    }
}

fn mean_ns(durations: impl Iterator<Item = SimDuration>) -> f64 {
    Mean::of(&Vec::from_iter(durations.map(|duration| float(duration.as_nanos())))).value
}

/// The 95% interval half-width of a weighted sum of means. Each term is a weight and its (seed,
/// value) samples.
///
/// Cells share seeds, so the seed is the independent unit (common random numbers; Law, Simulation
/// Modeling and Analysis). Returns `None` with fewer than two seeds.
pub(super) fn margin_of_sum(
    terms: impl IntoIterator<Item = (f64, Vec<(u64, SimDuration)>)>,
) -> Option<SimDuration> {
    // Each seed's contribution to the deviation from the mean. Cells may have different run counts.
    let mut deviations: BTreeMap<u64, f64> = BTreeMap::new();
    for (factor, runs) in terms {
        let mean = mean_ns(runs.iter().map(|(_, value)| *value));
        let weight = factor / float(runs.len() as u64);
        for (seed, value) in runs {
            *deviations.entry(seed).or_default() += weight * (float(value.as_nanos()) - mean);
        }
    }
    let seeds = deviations.len() as u64;
    let deviations = Vec::from_iter(deviations.into_values());
    (1 < seeds).then(|| span(float(seeds) * Mean::of(&deviations).give_or_take))
}

#[cfg(test)]
pub(super) mod tests {
    use hadr_runner::record::Rto;

    use super::*;
    use crate::compare::Comparison;
    use crate::sample;
    use crate::summary::summarize;

    /// The sample comparison, with each disaster once in `every`.
    pub(in crate::assessment) fn rated_sample(runs: u64, every: SimDuration) -> Comparison {
        let mut comparison = sample::comparison(runs);
        comparison.plan.cells.iter_mut().for_each(|cell| cell.every = Some(every));
        comparison
    }

    pub(in crate::assessment) fn rated_cells(comparison: &Comparison) -> Vec<RatedCell<'_>> {
        let cells = comparison.plan.cells.iter().zip(&comparison.records);
        cells
            .filter_map(|(cell, records)| {
                RatedCell::new(cell, records, None, RtoLevel::FullRecovery)
            })
            .collect()
    }

    fn years(comparison: &Comparison, design: &str) -> Vec<Year> {
        Year::of_design(&rated_cells(comparison), design)
    }

    #[test]
    fn no_annual_figures_without_injected_faults() {
        let mut comparison = rated_sample(2, YEAR);
        assert!(!years(&comparison, "qjm-stock").is_empty());
        let records = comparison.records.iter_mut().flatten();
        records.flat_map(|record| &mut record.faults).for_each(|fault| fault.at = None);
        assert_eq!(years(&comparison, "qjm-stock"), []);
    }

    #[test]
    fn counts_service_missing_from_first_run() {
        let mut comparison = rated_sample(8, YEAR);
        for records in comparison.records.iter_mut().filter(|records| !records.is_empty()) {
            records[0].services.clear();
        }
        comparison.records[1][1].services.clear();
        assert_eq!(sample::DESIGNS.map(|design| years(&comparison, design).len()), [1; 3]);

        let summary = summarize(&comparison);
        assert_eq!(summary.cells[0].services[0].runs, 7);
        assert_eq!(summary.paired[0].rto.pairs, 6, "a pair is two runs of one seed");
    }

    /// A system that fails every 1,000 h and is down for 2 h is up for 1,000 of every 1,002 h.
    #[test]
    fn availability_matches_renewal_process() {
        let mut comparison = rated_sample(8, SimDuration::from_secs(3_600_000));
        for service in comparison.records.iter_mut().flatten().flat_map(|run| &mut run.services) {
            service.measure.unavailable = SimDuration::from_secs(7_200);
        }
        // The rates of the applicable disasters add up.
        for (design, disasters) in sample::DESIGNS.into_iter().zip([2, 2, 1]) {
            let year = &years(&comparison, design)[0];
            let exact = 1_000_000 * 1_000 / (1_000 + 2 * disasters);
            assert!(year.available_ppm().abs_diff(exact) < 100, "{year:?}, exactly {exact}");
            assert_eq!(year.margin, SimDuration::ZERO);
        }
    }

    #[test]
    fn shared_seeds_give_correlated_errors() {
        let mut comparison = rated_sample(4, YEAR);
        for records in &mut comparison.records {
            for (record, s) in records.iter_mut().zip([5, 5, 5, 9]) {
                record.services[0].measure.unavailable = SimDuration::from_secs(s);
            }
        }
        // Two disasters give annual totals of 10, 10, 10 and 18 s, hence 3.182 * 4 s / sqrt(4).
        let margin = years(&comparison, "qjm-stock")[0].margin;
        assert!(margin.as_millis().abs_diff(6_364) <= 1, "{margin:?}");
    }

    #[test]
    fn statistics_exclude_runs_without_injection() {
        let mut comparison = sample::comparison(10);
        let minute = SimDuration::from_secs(60);
        comparison.plan.cells[1].every = Some(YEAR);
        for record in &mut comparison.records[1] {
            let is_missed = record.seed < 6;
            record.faults.iter_mut().filter(|_| is_missed).for_each(|fault| fault.at = None);
            let measure = &mut record.services[0].measure;
            measure.unavailable = if is_missed { SimDuration::ZERO } else { minute };
            measure.rto = Rto::Lasted(measure.unavailable);
        }
        assert_eq!(years(&comparison, "qjm-stock")[0].downtime, minute);

        let summary = summarize(&comparison);
        let rtos = &summary.cells[1].services[0].full_recovery().rto;
        assert_eq!(rtos.sorted, [Rto::Lasted(minute); 4]);
        assert_eq!((summary.cells[1].unharmed, summary.paired[0].rto.pairs), (6, 4));
    }
}
