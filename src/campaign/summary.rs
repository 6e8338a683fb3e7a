//! Summary: what a comparison says, in numbers.
//!
//! Here: quantiles, shares, mean phases and paired differences of a comparison's records.
//! Never here: formatting; the definition of a measure.
//! Modelled on: DESIGN sections 7 and 8, `hadr.compare/1`.

use std::collections::{BTreeMap, BTreeSet};

use super::choice::Decision;
use super::compare::{Comparison, telling};
use super::year::{Year, years};
use crate::engine::time::SimDuration;
use crate::measure::Loss;
use crate::measure::interval;
use crate::measure::quantile::{Level, beyond_max, quantile};
use crate::measure::survival;
use crate::oracle::{Gap, Verdict, Violation};
use crate::runner::record::{Record, ServiceRecord};

pub use crate::measure::interval::{Difference, Paired, Share};
pub use crate::measure::quantile::Quantile;
pub use crate::measure::survival::Step;
pub use crate::runner::record::Rto;

/// Age of a loss in one run; what could not be audited sorts last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rpo {
    /// The audit saw everything.
    Lost(SimDuration),
    /// It did not.
    NotAudited,
}

/// Where the values of a sample lie.
#[derive(Clone, Debug, PartialEq)]
pub struct Spread<T> {
    /// Median, if there are enough runs.
    pub p50: Option<Quantile<T>>,
    /// 95 % of runs are no longer, if there are enough.
    pub p95: Option<Quantile<T>>,
    /// 99 %.
    pub p99: Option<Quantile<T>>,
    /// The greatest seen.
    pub max: Option<T>,
    /// The share of runs that may exceed it, at most, with 95 % confidence.
    pub beyond_max: f64,
    /// The sample, sorted.
    pub sorted: Vec<T>,
}

/// Everything that is said of a comparison.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    /// Seed of the first replication.
    pub root: u64,
    /// Replications.
    pub runs: u64,
    /// In the plan's order.
    pub cells: Vec<CellSummary>,
    /// How long each design is away in a year; empty if no disaster says how often it strikes.
    pub years: Vec<Year>,
    /// Designs as choices; none: there are no years, or nobody has priced them.
    pub decision: Option<Decision>,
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
    /// Failovers in a run: the fewest, the median, the most. `None`: there is no run.
    pub failovers: Option<[usize; 3]>,
    /// Runs that passed.
    pub passed: u64,
    /// Runs in which a property or an objective was violated.
    pub violated: u64,
    /// By property: runs that break it, and the seed of the first.
    pub broken: BTreeMap<&'static str, (u64, u64)>,
    /// Runs in which too little was seen.
    pub inconclusive: u64,
    /// Runs in which no fault struck, though one was to, or too early or late to tell.
    pub unharmed: u64,
    /// Objectives that are missed.
    pub missed: Vec<Violation>,
    /// Objectives that these runs cannot decide.
    pub undecided: Vec<Gap>,
}

/// One service in one cell.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceSummary {
    /// `hdfs-meta-write` say.
    pub name: String,
    /// Runs.
    pub runs: u64,
    /// Runs that ended within an outage.
    pub censored: u64,
    /// Runs whose RTO, of a minute or more, is mostly time in which the service was well: a late
    /// outage is dated from the fault, too.
    pub fitful: u64,
    /// Other runs with such an RTO, in which it is that of some clients: no gap between anybody's
    /// acknowledgements was a tenth of it.
    pub partial: u64,
    /// Runs in which anyone noticed anything.
    pub noticed: Share,
    /// Of all runs; where nobody noticed anything it is zero.
    pub rto: Spread<Rto>,
    /// Of the runs in which writes were acknowledged.
    pub rpo: Spread<Rpo>,
    /// The same with the writes from after the fault: [`Loss::span`].
    pub lost_span: Spread<Rpo>,
    /// In some run all that was ever written is gone.
    pub rpo_at_least: bool,
    /// Runs whose audit was not complete.
    pub rpo_censored: u64,
    /// Runs that lost anything acknowledged, of those in which that is known.
    pub lost: Share,
    /// Most acknowledged operations lost in one run.
    pub lost_most: u64,
    /// The longest time whose writes one run lost, those from after the fault too.
    pub span_most: SimDuration,
    /// Runs that left an operation of which one store has its part and another has not.
    pub halved: u64,
    /// Most such operations in one run.
    pub halves_most: u64,
    /// Mean time per phase, over the runs that have phases, in the order of the path.
    pub phases: Vec<(String, SimDuration)>,
    /// Share of runs that are not back after so long.
    pub survival: Vec<Step>,
    /// Runs to look at.
    pub shown_by: ShownBy,
}

/// The run behind a number: the seed of the first that has it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShownBy {
    /// Its RTO is the median.
    pub p50: Option<u64>,
    /// What 95 % stay below.
    pub p95: Option<u64>,
    /// The longest.
    pub max: Option<u64>,
    /// It lost the most; none: no run lost anything.
    pub lost: Option<u64>,
}

/// One resource in one cell.
#[derive(Clone, Debug, PartialEq)]
pub struct ResourceSummary {
    /// `hdfs:ns1` say.
    pub resource: String,
    /// Whose users two holders can reach.
    pub services: Vec<String>,
    /// Share of the runs that ended in grade 0, 1, 2, 3.
    pub grades: [Share; 4],
    /// The grade of each of those runs.
    pub by_run: Vec<u8>,
    /// The longest time of any run in which two held it.
    pub dual_belief_most: SimDuration,
    /// In some run two still held it at the end.
    pub dual_is_open: bool,
    /// Seed of the first run that reached the worst grade seen; none: there was no split brain.
    pub shown_by: Option<u64>,
}

/// Two architectures on the same replications.
#[derive(Clone, Debug, PartialEq)]
pub struct PairSummary {
    /// The disaster's name.
    pub disaster: String,
    /// The service's.
    pub service: String,
    /// The first architecture's.
    pub first: String,
    /// The other's.
    pub second: String,
    /// RTO of the second minus that of the first.
    pub rto: Paired,
}

impl Summary {
    /// Recoveries that were not seen to end before their run did, and all: one for each run and
    /// service.
    pub fn not_seen_to_end(&self) -> (u64, u64) {
        let services = || self.cells.iter().flat_map(|cell| &cell.services);
        (services().map(|one| one.censored).sum(), services().map(|one| one.runs).sum())
    }

    /// Every objective that is missed or not decided, by cell.
    pub fn verdict(&self) -> Verdict {
        let missed = self.cells.iter().flat_map(|cell| cell.missed.iter().cloned());
        let undecided = self.cells.iter().flat_map(|cell| cell.undecided.iter().cloned());
        Verdict::of(missed.collect(), undecided.collect())
    }
}

impl<T: Ord + Copy> Spread<T> {
    fn of(sample: impl Iterator<Item = T>) -> Spread<T> {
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

impl CellSummary {
    /// Whether some service has writes that are read back: else nothing is known of losses.
    pub fn is_audited(&self) -> bool {
        self.services.iter().any(|service| service.rpo.max.is_some())
    }

    /// Whether no run had a fault that came in time: its numbers say nothing of its disaster.
    pub const fn is_unstruck(&self) -> bool {
        self.unharmed == self.passed + self.violated + self.inconclusive
    }
}

/// Runs in which any of these resources has ended in that grade; `None`: there is no resource.
pub fn graded<'a>(
    resources: impl Iterator<Item = &'a ResourceSummary> + Clone,
    grade: usize,
) -> Option<Share> {
    let runs = resources.clone().next()?.by_run.len();
    let has = |run: &usize| resources.clone().any(|one| usize::from(one.by_run[*run]) == grade);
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

/// Says it.
pub fn summarize(comparison: &Comparison) -> Summary {
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let cells = cells.map(|(cell, records)| {
        let count = |is: fn(&Verdict) -> bool| {
            records.iter().filter(|record| is(&record.verdict())).count() as u64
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
            services: services(records).map(|name| service(records, name)).collect(),
            split_brain: resources(records),
            failovers: failovers(records),
            broken: broken(records),
            unharmed: records.iter().filter(|record| record.went_unharmed()).count() as u64,
            passed: count(|verdict| matches!(verdict, Verdict::Passed)),
            violated: count(|verdict| matches!(verdict, Verdict::Violated(_))),
            inconclusive: count(|verdict| matches!(verdict, Verdict::Inconclusive(_))),
        }
    });
    Summary {
        root: comparison.plan.root,
        runs: comparison.plan.runs,
        cells: cells.collect(),
        years: years(comparison),
        decision: None,
        paired: paired(comparison),
    }
}

fn failovers(records: &[Record]) -> Option<[usize; 3]> {
    let mut counts: Vec<usize> = telling(records).map(|record| record.failovers.len()).collect();
    counts.sort_unstable();
    let last = counts.len().checked_sub(1)?;
    Some([0, last / 2, last].map(|at| counts[at]))
}

impl Summary {
    /// Whether its cells differ in how often roles change hands.
    pub fn failovers_differ(&self) -> bool {
        let counts = self.cells.iter().filter_map(|cell| cell.failovers);
        1 < BTreeSet::from_iter(counts).len()
    }
}

fn broken(records: &[Record]) -> BTreeMap<&'static str, (u64, u64)> {
    let mut broken = BTreeMap::new();
    for record in records {
        let properties: BTreeSet<_> = record.violations.iter().map(|one| one.property).collect();
        for property in properties {
            broken.entry(property).or_insert((0, record.seed)).0 += 1;
        }
    }
    broken
}

/// Of all runs, in order of name: a run lacks a service that nobody has asked for in it.
fn services(records: &[Record]) -> impl Iterator<Item = &str> {
    let all = records.iter().flat_map(|record| &record.services);
    BTreeSet::from_iter(all.map(|one| one.name.as_str())).into_iter()
}

/// In order of replication.
fn of_service<'a>(records: &'a [Record], name: &'a str) -> impl Iterator<Item = &'a ServiceRecord> {
    telling(records).flat_map(|record| &record.services).filter(move |one| one.name == name)
}

fn service(records: &[Record], name: &str) -> ServiceSummary {
    let all: Vec<_> = of_service(records, name).collect();
    let count =
        |is: &dyn Fn(&ServiceRecord) -> bool| all.iter().filter(|one| is(one)).count() as u64;
    let runs = all.len() as u64;
    let losses = || all.iter().filter_map(|one| one.measure.loss.as_ref());
    let lost = losses().filter(|loss| 0 < loss.lost_ops).count() as u64;
    let is_known = |loss: &&Loss| 0 < loss.lost_ops || loss.rpo.is_some();
    let lost_most = losses().map(|loss| loss.lost_ops).max().unwrap_or(0);
    let rtos: Vec<Rto> = all.iter().map(|one| one.measure.rto).collect();
    let mut rto = Spread::of(rtos.iter().copied());
    // What is still open may be shorter so far than one that is over.
    if let Some(Rto::LongerThan(span)) = &mut rto.max {
        *span = rtos.iter().map(|rto| rto.span()).fold(*span, SimDuration::max);
    }
    let first = |is: &dyn Fn(&ServiceRecord) -> bool| {
        let here = |record: &&Record| record.services.iter().any(|one| one.name == name && is(one));
        telling(records).find(here).map(|record| record.seed)
    };
    let lasted = |rto: Option<Rto>| first(&|one| Some(one.measure.rto) == rto);
    let lost_so_much = |one: &ServiceRecord| {
        one.measure.loss.as_ref().is_some_and(|loss| loss.lost_ops == lost_most)
    };
    ServiceSummary {
        name: name.to_owned(),
        runs,
        censored: count(&|one| one.measure.rto.censored()),
        fitful: count(&is_fitful),
        partial: count(&is_partial),
        noticed: interval::rare(count(&|one| one.measure.worst.is_some()), runs),
        survival: survival::curve(&rtos),
        shown_by: ShownBy {
            p50: lasted(rto.sorted.get((rto.sorted.len().max(1) - 1) / 2).copied()),
            p95: lasted(rto.p95.as_ref().map(|p95| p95.at)),
            max: lasted(rto.sorted.last().copied()),
            lost: first(&lost_so_much).filter(|_| 0 < lost_most),
        },
        rto,
        rpo: Spread::of(losses().map(Rpo::of)),
        lost_span: Spread::of(losses().map(Rpo::with_later)),
        rpo_at_least: losses().any(|loss| loss.rpo_at_least),
        rpo_censored: losses().filter(|loss| loss.rpo.is_none()).count() as u64,
        lost: interval::rare(lost, losses().filter(is_known).count() as u64),
        lost_most,
        span_most: losses().map(|loss| loss.span()).max().unwrap_or_default(),
        halved: losses().filter(|loss| 0 < loss.halves).count() as u64,
        halves_most: losses().map(|loss| loss.halves).max().unwrap_or(0),
        phases: phases(&all),
    }
}

/// Shorter RTOs are not told apart further: the load's resolution is much of them.
const FLAGGED_MIN: SimDuration = SimDuration::from_secs(60);

fn is_fitful(ServiceRecord { measure, .. }: &ServiceRecord) -> bool {
    let unnoticed = measure.noticeable.times(measure.outages.len() as u64);
    let rto = measure.rto.span();
    !measure.damaged && FLAGGED_MIN <= rto && (measure.unavailable + unnoticed).times(2) < rto
}

fn is_partial(service: &ServiceRecord) -> bool {
    let (measure, rto) = (&service.measure, service.measure.rto.span());
    let is_heard = measure.ack_gap.is_some_and(|gap| gap.times(10) < rto);
    !measure.damaged && FLAGGED_MIN <= rto && is_heard && !is_fitful(service)
}

fn phases(all: &[&ServiceRecord]) -> Vec<(String, SimDuration)> {
    let with: Vec<_> = all.iter().filter(|one| !one.phases.is_empty()).collect();
    let mut order: Vec<&str> = Vec::new();
    for one in &with {
        weave(&mut order, one.phases.iter().map(|phase| phase.name.as_str()));
    }
    let mut sums: BTreeMap<&str, SimDuration> = BTreeMap::new();
    for phase in with.iter().flat_map(|one| &one.phases) {
        *sums.entry(&phase.name).or_default() += phase.span;
    }
    let mean = |name: &str| sums[name].scaled(1, with.len() as u64);
    order.into_iter().map(|name| (name.to_owned(), mean(name))).collect()
}

/// Adds the phases of one path to those of others: a new one stands before those that follow its
/// first appearance.
pub(crate) fn weave<'a>(order: &mut Vec<&'a str>, path: impl Iterator<Item = &'a str>) {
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
    for resource in telling(records).flat_map(|record| &record.split_brain) {
        let grades = counts.entry(&resource.resource).or_default();
        grades[usize::from(resource.found.grade())] += 1;
    }
    let runs = telling(records).count() as u64;
    let share = |count| interval::rare(count, runs);
    let summary = |(resource, grades): (&str, [u64; 4])| {
        let worst = grades.iter().rposition(|count| 0 < *count).filter(|grade| 0 < *grade);
        let grade = |record: &Record| {
            let here = record.split_brain.iter().find(|one| one.resource == resource);
            here.map_or(0, |one| one.found.grade())
        };
        let reached = |record: &&Record| Some(usize::from(grade(record))) == worst;
        let all = records.iter().flat_map(|record| &record.split_brain);
        let own = all.filter(|one| one.resource == resource);
        let services = own.clone().next().map(|one| one.services.clone());
        ResourceSummary {
            resource: resource.to_owned(),
            services: services.unwrap_or_default(),
            grades: grades.map(share),
            by_run: telling(records).map(grade).collect(),
            dual_is_open: own.clone().any(|one| one.found.dual_is_open),
            dual_belief_most: own.map(|one| one.found.dual_belief).max().unwrap_or_default(),
            shown_by: records.iter().find(reached).map(|record| record.seed),
        }
    };
    counts.into_iter().map(summary).collect()
}

fn paired(comparison: &Comparison) -> Vec<PairSummary> {
    let cells: Vec<_> = comparison.plan.cells.iter().zip(&comparison.records).collect();
    let Some(baseline) = cells.first().map(|(cell, _)| &cell.architecture) else { return vec![] };
    // Who was spared would win every pair.
    let hit = |records: &[Record]| !records.iter().all(Record::is_blank);
    let mut found = Vec::new();
    for (other, records) in cells.iter().filter(|(cell, _)| cell.architecture != *baseline) {
        let first = cells
            .iter()
            .find(|(cell, _)| cell.architecture == *baseline && cell.disaster == other.disaster);
        let Some((_, base)) = first.filter(|(_, base)| hit(base) && hit(records)) else { continue };
        for name in services(records) {
            let rto = |record: &Record| {
                record.services.iter().find(|one| one.name == name).map(|one| one.measure.rto)
            };
            let others: BTreeMap<u64, _> = telling(records).map(|run| (run.seed, run)).collect();
            let runs = telling(base).filter_map(|run| Some((run, *others.get(&run.seed)?)));
            let (first, second): (Vec<Rto>, Vec<Rto>) =
                runs.filter_map(|(one, two)| rto(one).zip(rto(two))).unzip();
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
    fn the_greatest_rto_is_not_below_one_that_was_seen() {
        let s = SimDuration::from_secs;
        let records = [Rto::Lasted(s(100)), Rto::LongerThan(s(5))].map(|rto| {
            let mut record = crate::runner::sample::record();
            record.services[1].measure.rto = rto;
            record
        });
        assert_eq!(service(&records, "hdfs-meta-write").rto.max, Some(Rto::LongerThan(s(100))));
    }

    #[test]
    fn a_phase_that_the_first_run_lacks_stands_where_it_happens() {
        let mut order = Vec::new();
        for path in ["lock fencing retry", "repair lock failed lock fencing retry"] {
            weave(&mut order, path.split(' '));
        }
        assert_eq!(order, ["repair", "lock", "failed", "fencing", "retry"]);
    }
}
