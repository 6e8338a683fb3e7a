//! Statistics of a comparison: quantiles, proportions, mean phase durations and paired differences.
//!
//! They need nothing but records, so sweeps and the stopping rule use them too.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;
pub use hadr_measure::interval::{Difference, Paired, Share};
pub use hadr_measure::quantile::Quantile;
use hadr_measure::quantile::{Level, beyond_max, quantile};
use hadr_measure::rto_level::{ByLevel, RtoLevel};
pub use hadr_measure::survival::Step;
use hadr_measure::{Loss, ServiceMeasure, interval, survival};
use hadr_oracle::{Gap, Verdict, Violation};
pub use hadr_runner::record::Rto;
use hadr_runner::record::{Record, ServiceRecord};

use crate::compare::{Cell, Comparison, counted_runs, indexed_counted_runs};

/// The RPO of one run. Unaudited runs sort last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rpo {
    /// The audit was complete.
    Lost(SimDuration),
    /// The audit was incomplete.
    NotAudited,
}

/// The distribution of a sample.
#[derive(Clone, Debug, PartialEq)]
pub struct Spread<T> {
    /// Median, if there are enough runs.
    pub p50: Option<Quantile<T>>,
    /// The 95th percentile, if there are enough runs.
    pub p95: Option<Quantile<T>>,
    /// The 99th percentile, if there are enough runs.
    pub p99: Option<Quantile<T>>,
    pub max: Option<T>,
    /// The 95% upper confidence bound on the fraction of runs that exceed `max`.
    pub beyond_max: f64,
    /// The sample, sorted.
    pub sorted: Vec<T>,
}

/// The statistics of a comparison.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Summary {
    /// Seed of the first replication.
    pub root: u64,
    /// Replications. Under a stopping rule, some cells may have fewer.
    pub runs: u64,
    /// In the plan's order.
    pub cells: Vec<CellSummary>,
    /// Every architecture against the first one, disaster by disaster.
    pub paired: Vec<PairSummary>,
}

/// One architecture under one disaster.
#[derive(Clone, Debug, PartialEq)]
pub struct CellSummary {
    /// The design's name.
    pub architecture: String,
    /// The disaster's name.
    pub disaster: String,
    /// Why nothing was run.
    pub not_applicable: Option<String>,
    /// In order of name.
    pub services: Vec<ServiceSummary>,
    /// In order of name.
    pub split_brain: Vec<ResourceSummary>,
    /// Failovers per run, as [minimum, median, maximum]. `None` without runs.
    pub failovers: Option<[usize; 3]>,
    /// Runs that passed.
    pub passed: u64,
    /// Runs in which a property or an objective was violated.
    pub violated: u64,
    /// For each violated property, the number of runs and the first seed.
    pub broken: BTreeMap<&'static str, (u64, u64)>,
    /// Runs with an inconclusive verdict.
    pub inconclusive: u64,
    /// Runs whose faults were not injected, or were injected too early or late to measure.
    pub unharmed: u64,
    /// Objectives that are missed.
    pub missed: Vec<Violation>,
    /// Objectives that these runs cannot decide.
    pub undecided: Vec<Gap>,
}

/// One service in one cell.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceSummary {
    /// For example `hdfs-meta-write`.
    pub name: String,
    pub runs: u64,
    pub recovery: ByLevel<RtoSummary>,
    /// Intermittent outages: runs with an RTO of at least a minute during most of which the service
    /// was up. A late outage is still dated from the fault.
    pub fitful: u64,
    /// Partial outages: other runs with such an RTO, in which every gap between acknowledgements
    /// was below a tenth of it.
    pub partial: u64,
    /// Over the runs with acknowledged writes.
    pub rpo: Spread<Rpo>,
    /// Like `rpo`, but including writes lost after the fault.
    pub lost_span: Spread<Rpo>,
    /// Some run lost all its writes, so the RPO is a lower bound.
    pub rpo_at_least: bool,
    /// Whether the service writes data that no run audits.
    pub writes_without_audit: bool,
    /// Runs whose audit was not complete.
    pub rpo_censored: u64,
    /// Runs that lost acknowledged writes or older data, among those with a known result.
    pub lost: Share,
    /// Most acknowledged operations lost in one run.
    pub lost_most: u64,
    /// The longest window of lost writes in any run, including writes after the fault.
    pub span_most: SimDuration,
    /// Runs with a partially present write, such as metadata without data.
    pub halved: u64,
    /// The most partially present writes in one run.
    pub halves_most: u64,
    /// Mean duration of each phase in critical-path order, over the runs that have phases.
    pub phases: Vec<(String, SimDuration)>,
    /// The fraction of runs not yet recovered, over time.
    pub survival: Vec<Step>,
    /// Seeds of representative runs.
    pub shown_by: ExampleSeeds,
}

/// The recovery times of one service in one cell, at one level.
#[derive(Clone, Debug, PartialEq)]
pub struct RtoSummary {
    /// Over all runs, counting zero if there was no outage.
    pub rto: Spread<Rto>,
    /// Runs with an outage, out of all runs.
    pub noticed: Share,
    /// Runs that ended within an outage.
    pub censored: u64,
}

/// The first seed that exhibits each statistic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExampleSeeds {
    /// The median RTO.
    pub p50: Option<u64>,
    /// The p95 RTO.
    pub p95: Option<u64>,
    /// The longest RTO.
    pub max: Option<u64>,
    /// The largest loss, if any.
    pub lost: Option<u64>,
}

/// One resource in one cell.
#[derive(Clone, Debug, PartialEq)]
pub struct ResourceSummary {
    /// For example `hdfs:ns1`.
    pub resource: String,
    /// The services that a split brain on it affects.
    pub services: Vec<String>,
    /// Share of the runs that ended in grade 0, 1, 2, 3.
    pub grades: [Share; 4],
    /// The grade of each of those runs.
    pub by_run: Vec<u8>,
    /// The longest dual-active period in any run.
    pub dual_active_most: SimDuration,
    /// Some run ended while still dual active.
    pub dual_is_open: bool,
    /// The first seed with the worst grade. `None` without a split brain.
    pub shown_by: Option<u64>,
}

/// Two architectures on the same replications.
#[derive(Clone, Debug, PartialEq)]
pub struct PairSummary {
    pub disaster: String,
    pub service: String,
    /// The baseline design.
    pub first: String,
    /// The design compared with it.
    pub second: String,
    /// RTO of the second minus that of the first.
    pub rto: Paired,
}

/// One service in one run of a comparison, by their indexes.
#[derive(Clone, Copy)]
pub(crate) struct Position {
    pub(crate) cell: usize,
    pub(crate) run: usize,
    pub(crate) service: usize,
}

/// The measurements at the service level of one service, in each run of a cell that counts.
type Downtimes<'a> = &'a dyn Fn(&str) -> Vec<ServiceMeasure>;

impl Summary {
    /// `downtime_at` measures a service at the service level.
    pub(crate) fn of(
        comparison: &Comparison,
        downtime_at: impl Fn(Position) -> ServiceMeasure,
    ) -> Summary {
        let cells = comparison.plan.cells.iter().zip(&comparison.records).enumerate();
        let cells = cells.map(|(cell_index, (cell, records))| {
            let downtimes = |name: &str| {
                let positions = indexed_counted_runs(records).filter_map(|(run, record)| {
                    let service = record.services.iter().position(|own| own.name == name)?;
                    Some(Position { cell: cell_index, run, service })
                });
                positions.map(&downtime_at).collect()
            };
            CellSummary::of(cell, records, &downtimes)
        });
        Summary {
            root: comparison.plan.root,
            runs: comparison.plan.runs,
            cells: cells.collect(),
            paired: paired(comparison),
        }
    }

    /// Whether the cells differ in their failover counts.
    pub fn failovers_differ(&self) -> bool {
        let counts = self.cells.iter().filter_map(|cell| cell.failovers);
        1 < BTreeSet::from_iter(counts).len()
    }

    /// Returns (censored, total) recoveries, counting one per run and service.
    pub fn censored_recoveries(&self) -> (u64, u64) {
        let services = || self.cells.iter().flat_map(|cell| &cell.services);
        (
            services().map(|service| service.full_recovery().censored).sum(),
            services().map(|service| service.runs).sum(),
        )
    }

    /// The smallest number of runs of any applicable cell.
    pub fn fewest_runs(&self) -> u64 {
        self.cells.iter().map(CellSummary::runs).filter(|runs| 0 < *runs).min().unwrap_or(self.runs)
    }

    /// The verdict over the objectives of all cells.
    pub fn verdict(&self) -> Verdict {
        let missed = self.cells.iter().flat_map(|cell| cell.missed.iter().cloned());
        let undecided = self.cells.iter().flat_map(|cell| cell.undecided.iter().cloned());
        Verdict::of(missed.collect(), undecided.collect())
    }
}

impl<T: Ord + Copy> Spread<T> {
    pub(crate) fn of(sample: impl Iterator<Item = T>) -> Spread<T> {
        let mut sorted: Vec<T> = sample.collect();
        sorted.sort_unstable();
        Spread {
            p50: quantile(&sorted, Level::MEDIAN),
            p95: quantile(&sorted, Level::P95),
            p99: quantile(&sorted, Level::P99),
            max: sorted.last().copied(),
            beyond_max: beyond_max(sorted.len()),
            sorted,
        }
    }
}

impl RtoSummary {
    /// `measures` are those of one service in each run.
    fn of<'a>(measures: impl IntoIterator<Item = &'a ServiceMeasure>) -> RtoSummary {
        let measures = Vec::from_iter(measures);
        let rtos = measures.iter().map(|measure| measure.rto);
        let mut rto = Spread::of(rtos.clone());
        // A censored RTO sorts last but may be shorter than a completed one.
        if let Some(Rto::LongerThan(span)) = &mut rto.max {
            *span = rtos.clone().map(Rto::span).fold(*span, SimDuration::max);
        }
        let outages = measures.iter().filter(|measure| measure.worst.is_some()).count();
        RtoSummary {
            rto,
            noticed: interval::rare(outages as u64, measures.len() as u64),
            censored: rtos.filter(|rto| rto.censored()).count() as u64,
        }
    }
}

impl ServiceSummary {
    /// The level that all other fields refer to.
    pub const fn full_recovery(&self) -> &RtoSummary {
        &self.recovery.full_recovery
    }
}

impl CellSummary {
    fn of(cell: &Cell, records: &[Record], downtimes: Downtimes<'_>) -> CellSummary {
        let count = |predicate: fn(&Record) -> bool| {
            records.iter().filter(|record| predicate(record)).count() as u64
        };
        let (missed, undecided) = match records.is_empty() {
            true => (Vec::new(), Vec::new()),
            false => cell.asked.of_design(records),
        };
        CellSummary {
            missed,
            undecided,
            architecture: cell.architecture.clone(),
            disaster: cell.disaster.clone(),
            not_applicable: cell.scenario.as_ref().err().cloned(),
            services: services(records)
                .map(|name| service(records, name, &downtimes(name)))
                .collect(),
            split_brain: resources(records),
            failovers: failovers(records),
            broken: violated_properties(records),
            unharmed: count(Record::faults_were_ineffective),
            passed: count(|record| matches!(record.verdict(), Verdict::Passed)),
            violated: count(|record| matches!(record.verdict(), Verdict::Violated(_))),
            inconclusive: count(|record| matches!(record.verdict(), Verdict::Inconclusive(_))),
        }
    }

    /// The number of runs, including those that the statistics exclude.
    pub const fn runs(&self) -> u64 {
        self.passed + self.violated + self.inconclusive
    }

    /// Whether any service's writes are read back. Otherwise losses are unknown.
    pub fn is_audited(&self) -> bool {
        self.services.iter().any(|service| service.rpo.max.is_some())
    }

    /// Whether no run had a fault injected in time, so that the results do not reflect the
    /// disaster.
    pub const fn has_no_injection(&self) -> bool {
        self.unharmed == self.runs()
    }
}

/// The proportion of runs in which any of `resources` has this split-brain grade. `None` if there
/// are no resources.
pub fn graded<'a>(
    resources: impl Iterator<Item = &'a ResourceSummary> + Clone,
    grade: usize,
) -> Option<Share> {
    let runs = resources.clone().next()?.by_run.len();
    let has =
        |run: &usize| resources.clone().any(|resource| usize::from(resource.by_run[*run]) == grade);
    Some(interval::rare((0..runs).filter(has).count() as u64, runs as u64))
}

impl Rpo {
    fn of(loss: &Loss) -> Rpo {
        loss.rpo.map_or(Rpo::NotAudited, Rpo::Lost)
    }

    fn with_later(loss: &Loss) -> Rpo {
        loss.rpo.map_or(Rpo::NotAudited, |_| Rpo::Lost(loss.span()))
    }
}

/// Computes the statistics of the runs as they are.
pub fn summarize(comparison: &Comparison) -> Summary {
    Summary::of(comparison, |Position { cell, run, service }| {
        let record = &comparison.records[cell][run];
        record.measurement(&record.services[service], RtoLevel::Service).measure.into_owned()
    })
}

fn failovers(records: &[Record]) -> Option<[usize; 3]> {
    let mut counts: Vec<usize> =
        counted_runs(records).map(|record| record.failovers.len()).collect();
    counts.sort_unstable();
    let last = counts.len().checked_sub(1)?;
    Some([0, last / 2, last].map(|at| counts[at]))
}

fn violated_properties(records: &[Record]) -> BTreeMap<&'static str, (u64, u64)> {
    let mut violated_properties = BTreeMap::new();
    for record in records {
        let properties: BTreeSet<_> =
            record.violations.iter().map(|violation| violation.property).collect();
        for property in properties {
            violated_properties.entry(property).or_insert((0, record.seed)).0 += 1;
        }
    }
    violated_properties
}

/// The sorted service names of all runs. A single run omits services that had no requests.
fn services(records: &[Record]) -> impl Iterator<Item = &str> {
    let all = records.iter().flat_map(|record| &record.services);
    BTreeSet::from_iter(all.map(|service| service.name.as_str())).into_iter()
}

/// In order of replication.
fn of_service<'a>(records: &'a [Record], name: &'a str) -> impl Iterator<Item = &'a ServiceRecord> {
    counted_runs(records)
        .flat_map(|record| &record.services)
        .filter(move |service| service.name == name)
}

/// `downtimes` are the service's measurements at the service level.
fn service(records: &[Record], name: &str, downtimes: &[ServiceMeasure]) -> ServiceSummary {
    let all: Vec<_> = of_service(records, name).collect();
    let count = |predicate: &dyn Fn(&ServiceRecord) -> bool| {
        all.iter().filter(|service| predicate(service)).count() as u64
    };
    let runs = all.len() as u64;
    let losses = || all.iter().filter_map(|service| service.measure.loss.as_ref());
    // The seed of each run whose loss is known, and whether it lost data.
    let known = Vec::from_iter(counted_runs(records).filter_map(|record| {
        let service = record.services.iter().find(|service| service.name == name)?;
        let is_audited = service.measure.loss.is_some_and(|loss| loss.rpo.is_some());
        let has_lost = record.lost_data(service);
        (has_lost || is_audited).then_some((record.seed, has_lost))
    }));
    let lossy = || known.iter().filter(|(_, has_lost)| *has_lost).map(|(seed, _)| *seed);
    let lost_most = losses().map(|loss| loss.lost_ops).max().unwrap_or(0);
    let rtos: Vec<Rto> = all.iter().map(|service| service.measure.rto).collect();
    let recovery = ByLevel {
        service: RtoSummary::of(downtimes),
        full_recovery: RtoSummary::of(all.iter().map(|service| &service.measure)),
    };
    let rto = &recovery.full_recovery.rto;
    let first = |predicate: &dyn Fn(&ServiceRecord) -> bool| {
        let here = |record: &&Record| {
            record.services.iter().any(|service| service.name == name && predicate(service))
        };
        counted_runs(records).find(here).map(|record| record.seed)
    };
    let lasted = |rto: Option<Rto>| first(&|service| Some(service.measure.rto) == rto);
    let has_max_loss = |service: &ServiceRecord| {
        service.measure.loss.as_ref().is_some_and(|loss| loss.lost_ops == lost_most)
    };
    ServiceSummary {
        name: name.to_owned(),
        runs,
        fitful: count(&is_intermittent),
        partial: count(&is_partial),
        survival: survival::curve(&rtos),
        shown_by: ExampleSeeds {
            p50: lasted(rto.sorted.get((rto.sorted.len().max(1) - 1) / 2).copied()),
            p95: lasted(rto.p95.as_ref().map(|p95| p95.at)),
            max: lasted(rto.sorted.last().copied()),
            lost: first(&has_max_loss).filter(|_| 0 < lost_most).or(lossy().next()),
        },
        recovery,
        rpo: Spread::of(losses().map(Rpo::of)),
        lost_span: Spread::of(losses().map(Rpo::with_later)),
        rpo_at_least: losses().any(|loss| loss.rpo_at_least),
        writes_without_audit: all.iter().any(|service| service.facts.writes_without_audit()),
        rpo_censored: losses().filter(|loss| loss.rpo.is_none()).count() as u64,
        lost: interval::rare(lossy().count() as u64, known.len() as u64),
        lost_most,
        span_most: losses().map(|loss| loss.span()).max().unwrap_or_default(),
        halved: losses().filter(|loss| 0 < loss.halves).count() as u64,
        halves_most: losses().map(|loss| loss.halves).max().unwrap_or(0),
        phases: phases(&all),
    }
}

/// Shorter RTOs are not classified, since the request interval is a large part of them.
const FLAGGED_MIN: SimDuration = SimDuration::from_secs(60);

fn is_intermittent(ServiceRecord { measure, .. }: &ServiceRecord) -> bool {
    let unnoticed = measure.outage_threshold.times(measure.outages.len() as u64);
    let rto = measure.rto.span();
    !measure.damaged && FLAGGED_MIN <= rto && (measure.unavailable + unnoticed).times(2) < rto
}

fn is_partial(service: &ServiceRecord) -> bool {
    let (measure, rto) = (&service.measure, service.measure.rto.span());
    let has_steady_acks = measure.ack_gap.is_some_and(|gap| gap.times(10) < rto);
    !measure.damaged && FLAGGED_MIN <= rto && has_steady_acks && !is_intermittent(service)
}

fn phases(all: &[&ServiceRecord]) -> Vec<(String, SimDuration)> {
    let with: Vec<_> = all.iter().filter(|service| !service.phases.is_empty()).collect();
    let mut order: Vec<&str> = Vec::new();
    for service in &with {
        merge_phase_order(&mut order, service.phases.iter().map(|phase| phase.name.as_str()));
    }
    let mut sums: BTreeMap<&str, SimDuration> = BTreeMap::new();
    for phase in with.iter().flat_map(|service| &service.phases) {
        *sums.entry(&phase.name).or_default() += phase.span;
    }
    let mean = |name: &str| sums[name].scaled(1, with.len() as u64);
    order.into_iter().map(|name| (name.to_owned(), mean(name))).collect()
}

/// Merges one critical path into the phase order. A new phase is inserted before those that follow
/// its first occurrence.
pub fn merge_phase_order<'a>(order: &mut Vec<&'a str>, path: impl Iterator<Item = &'a str>) {
    let mut seen = BTreeSet::new();
    let mut at = order.len();
    for name in Vec::from_iter(path.filter(|name| seen.insert(*name))).into_iter().rev() {
        match order.iter().position(|known| *known == name) {
            Some(known) => at = known,
            None => order.insert(at, name),
        }
    }
}

fn resources(records: &[Record]) -> Vec<ResourceSummary> {
    let mut counts: BTreeMap<&str, [u64; 4]> = BTreeMap::new();
    for resource in counted_runs(records).flat_map(|record| &record.split_brain) {
        let grades = counts.entry(&resource.resource).or_default();
        grades[usize::from(resource.found.grade())] += 1;
    }
    let runs = counted_runs(records).count() as u64;
    let share = |count| interval::rare(count, runs);
    let summary = |(resource, grades): (&str, [u64; 4])| {
        let worst = grades.iter().rposition(|count| 0 < *count).filter(|grade| 0 < *grade);
        let grade = |record: &Record| {
            let here = record.split_brain.iter().find(|own| own.resource == resource);
            here.map_or(0, |resource| resource.found.grade())
        };
        let reached = |record: &&Record| Some(usize::from(grade(record))) == worst;
        let all = records.iter().flat_map(|record| &record.split_brain);
        let own = all.filter(|own| own.resource == resource);
        let services = own.clone().next().map(|resource| resource.services.clone());
        ResourceSummary {
            resource: resource.to_owned(),
            services: services.unwrap_or_default(),
            grades: grades.map(share),
            by_run: counted_runs(records).map(grade).collect(),
            dual_is_open: own.clone().any(|resource| resource.found.dual_is_open),
            dual_active_most: own
                .map(|resource| resource.found.dual_active)
                .max()
                .unwrap_or_default(),
            shown_by: records.iter().find(reached).map(|record| record.seed),
        }
    };
    counts.into_iter().map(summary).collect()
}

fn paired(comparison: &Comparison) -> Vec<PairSummary> {
    let cells: Vec<_> = comparison.plan.cells.iter().zip(&comparison.records).collect();
    let Some(baseline) = cells.first().map(|(cell, _)| &cell.architecture) else { return vec![] };
    // A design without injected faults would win every pair.
    let was_injected = |records: &[Record]| !records.iter().all(Record::is_blank);
    let mut found = Vec::new();
    for (other, records) in cells.iter().filter(|(cell, _)| cell.architecture != *baseline) {
        let first = cells
            .iter()
            .find(|(cell, _)| cell.architecture == *baseline && cell.disaster == other.disaster);
        let Some((_, base)) = first.filter(|(_, base)| was_injected(base) && was_injected(records))
        else {
            continue;
        };
        for name in services(records) {
            let rto = |record: &Record| {
                record
                    .services
                    .iter()
                    .find(|service| service.name == name)
                    .map(|service| service.measure.rto)
            };
            let others: BTreeMap<u64, _> =
                counted_runs(records).map(|run| (run.seed, run)).collect();
            let runs = counted_runs(base).filter_map(|run| Some((run, *others.get(&run.seed)?)));
            let (first, second): (Vec<Rto>, Vec<Rto>) =
                runs.filter_map(|(first, second)| rto(first).zip(rto(second))).unzip();
            if first.is_empty() {
                continue; // a service that only one of the designs has
            }
            found.push(PairSummary {
                disaster: other.disaster.clone(),
                service: name.to_owned(),
                first: baseline.clone(),
                second: other.architecture.clone(),
                rto: interval::paired(&first, &second),
            });
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn censored_max_covers_completed_rtos() {
        let s = SimDuration::from_secs;
        let records = [Rto::Lasted(s(100)), Rto::LongerThan(s(5))].map(|rto| {
            let mut record = hadr_runner::sample::record();
            record.services[1].measure.rto = rto;
            record
        });
        assert_eq!(
            RtoSummary::of(records.iter().map(|record| &record.services[1].measure)).rto.max,
            Some(Rto::LongerThan(s(100)))
        );
    }

    #[test]
    fn merges_new_phases_in_path_order() {
        let mut order = Vec::new();
        for path in ["lock fencing retry", "repair lock failed lock fencing retry"] {
            merge_phase_order(&mut order, path.split(' '));
        }
        assert_eq!(order, ["repair", "lock", "failed", "fencing", "retry"]);
    }
}
