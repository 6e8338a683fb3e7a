//! Objectives: bounds that a scenario sets on measures, held against finished runs.
//!
//! A bound on each run is held against every run by itself. A bound on a statistic is *decided* by
//! its 95 % interval: kept if all of that lies in the bound, missed if none of it does, else open.
//! Who asks about some seeds and not about the design, a single run or a test, takes the statistic
//! of these as it is. What was not measured is open, and so is a count of writes that nobody could
//! look for; a span that was not seen to end, an RPO as well, is longer than any.
//!
//! Here: a measure's value in a record, statistics over records.
//! Never here: the definition of a measure.
//! Modelled on: service level objectives.

use std::cmp::Ordering;

use super::record::{Gap, Record, ServiceRecord, Violation};
use crate::engine::time::{SimDuration, SimTime};
use crate::measure::mean::Mean;
use crate::measure::quantile::{Level, is_beyond, quantile};
use crate::measure::{Loss, Rto};
use crate::scenario::Scenario;
use crate::scenario::model::{Bound, Measure, Objective, Statistic};

/// The name under which a missed objective is a violation.
pub const PROPERTY: &str = "objective";

/// Fewer runs may all be alike by chance, and their interval has no width.
const MEAN_RUNS_MIN: usize = 30;

/// What a scenario asks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Asked {
    /// In the order of its file.
    pub objectives: Vec<Objective>,
    /// The service that is meant where an objective names none; lost writes are then those of all.
    pub service: String,
}

impl Asked {
    /// By a scenario; its first load's service is meant.
    pub fn by(scenario: &Scenario) -> Asked {
        let service = scenario.loads.first().map_or("", |load| load.service.as_str());
        Asked { objectives: scenario.objectives.clone(), service: service.to_owned() }
    }

    /// Bounds on each run that this one misses, or leaves open.
    pub fn of_run(&self, record: &Record) -> (Vec<Violation>, Vec<Gap>) {
        let each = self.objectives.iter().filter(|one| one.statistic == Statistic::Each);
        self.held(each, std::slice::from_ref(record), Of::Sample)
    }

    /// Bounds on statistics that these very runs miss.
    pub fn of_sample(&self, records: &[Record]) -> (Vec<Violation>, Vec<Gap>) {
        let statistics = self.objectives.iter().filter(|one| one.statistic != Statistic::Each);
        self.held(statistics, records, Of::Sample)
    }

    /// All bounds that a design misses, as these runs of it show, and those that they leave open.
    pub fn of_design(&self, records: &[Record]) -> (Vec<Violation>, Vec<Gap>) {
        self.held(self.objectives.iter(), records, Of::Design)
    }

    /// Bounds on each run that none of these has measured, or that one may have missed unseen.
    pub fn left_open(&self, records: &[Record]) -> Vec<Gap> {
        let each = self.objectives.iter().filter(|one| one.statistic == Statistic::Each);
        self.held(each, records, Of::Sample).1
    }

    fn held<'a>(
        &self,
        objectives: impl Iterator<Item = &'a Objective>,
        records: &[Record],
        of: Of,
    ) -> (Vec<Violation>, Vec<Gap>) {
        let (mut violations, mut gaps) = (Vec::new(), Vec::new());
        for objective in objectives {
            match hold(objective, &self.service, records, of) {
                Held::Yes => {}
                Held::No { value, at } => violations.push(Violation {
                    property: PROPERTY,
                    at,
                    claim: format!(
                        "{}: measured {}",
                        objective.text,
                        shown(objective.measure, value)
                    ),
                    evidence: vec![],
                }),
                Held::Unseen(why) => {
                    gaps.push(Gap::Unseen { what: format!("{}: {why}", objective.text) });
                }
            }
        }
        (violations, gaps)
    }
}

/// What a statistic is meant to be of.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Of {
    Sample,
    Design,
}

enum Held {
    Yes,
    No { value: Option<u64>, at: SimTime },
    Unseen(&'static str),
}

fn hold(objective: &Objective, first: &str, records: &[Record], of: Of) -> Held {
    let Objective { measure, bound, statistic, .. } = *objective;
    let seen = |record| Some((value(record, objective, first)?, record));
    let mut runs: Vec<_> = records.iter().filter_map(seen).collect();
    // Shortest first, what was not seen to end last.
    runs.sort_by_key(|(value, _)| (value.is_none(), *value));
    let Some(longest) = runs.last() else {
        return Held::Unseen("no run produced this measurement");
    };
    let values: Vec<Option<u64>> = runs.iter().map(|(value, _)| *value).collect();
    let ((value, record), is_sure) = match statistic {
        Statistic::Each => {
            (*runs.iter().rfind(|(value, _)| !bound.holds(*value)).unwrap_or(longest), true)
        }
        Statistic::Mean => {
            let (mean, is_sure) = mean(&values, bound);
            ((mean, runs[0].1), is_sure)
        }
        Statistic::Quantile(thousandths) => {
            let level = Level::thousandths(thousandths);
            (runs[level.rank(runs.len())], is_quantile_sure(&values, level, bound))
        }
    };
    let is_loss = matches!(measure, Measure::LostAcked | Measure::LostBytes | Measure::HalfThere);
    let mut losses = records.iter().flat_map(|record| &record.services);
    let unaudited = |one: &ServiceRecord| {
        is_about(objective, one) && one.measure.loss.is_some_and(|loss| loss.rpo.is_none())
    };
    let is_cut_short = |one: &ServiceRecord| is_lower_bound(objective, first, one);
    let is_ageless = |one: &ServiceRecord| {
        let is_beyond = |loss: Loss| !bound.holds(Some(loss.span().as_nanos()));
        let is_so = one
            .measure
            .loss
            .is_some_and(|loss| loss.is_ageless() || !loss.later.is_zero() && is_beyond(loss));
        measure == Measure::Rpo && is_about(objective, one) && is_so
    };
    let is_split = |one: &ServiceRecord| {
        measure == Measure::Rto
            && one.name == objective.service.as_deref().unwrap_or(first)
            && one.measure.unbroken().is_some_and(|span| !bound.holds(Some(span.as_nanos())))
    };
    match bound.holds(value) {
        _ if of == Of::Design && !is_sure => Held::Unseen("too few runs"),
        false => Held::No { value, at: record.ended_at },
        true if is_loss && bound.high.is_some() && losses.any(unaudited) => {
            Held::Unseen("some acknowledged writes could not be read back")
        }
        true if of == Of::Design && records.iter().any(Record::went_unharmed) => Held::Unseen(
            "in some runs faults were skipped or mistimed, or operator commands failed",
        ),
        true if may_be_more(objective, is_cut_short, &runs, of) => {
            Held::Unseen("the value is only a lower bound; a longer run would measure more")
        }
        true if may_be_more(objective, is_split, &runs, of) => Held::Unseen(
            "no request succeeded between two outages; increase the request rate or run.stability",
        ),
        true if of == Of::Design
            && may_be_more(objective, |one| is_cut_short(one) || is_ageless(one), &runs, of) =>
        {
            Held::Unseen(
                "writes made after the fault were lost, which RPO does not count; see lost_acked",
            )
        }
        true => Held::Yes,
    }
}

fn is_about(objective: &Objective, service: &ServiceRecord) -> bool {
    objective.service.as_ref().is_none_or(|name| *name == service.name)
}

/// Whether an upper bound might be missed for the runs whose values say too little.
fn may_be_more(
    objective: &Objective,
    says_too_little: impl Fn(&ServiceRecord) -> bool,
    runs: &[(Option<u64>, &Record)],
    of: Of,
) -> bool {
    if objective.bound.high.is_none() {
        return false;
    }
    let is_whole = |run: &Record| !run.services.iter().any(&says_too_little);
    let Statistic::Quantile(thousandths) = objective.statistic else {
        return !runs.iter().all(|(_, run)| is_whole(run));
    };
    let whole = runs.iter().filter(|(_, run)| is_whole(run));
    let mut at_most: Vec<Option<u64>> = whole.map(|(value, _)| *value).collect();
    at_most.resize(runs.len(), None);
    let level = Level::thousandths(thousandths);
    !objective.bound.holds(at_most[level.rank(runs.len())])
        || of == Of::Design && !is_quantile_sure(&at_most, level, objective.bound)
}

/// Whether a value says only how long its run was: not back, or all that was ever written is gone.
fn is_lower_bound(objective: &Objective, first: &str, one: &ServiceRecord) -> bool {
    if objective.measure == Measure::Rpo {
        return is_about(objective, one) && one.measure.loss.is_some_and(|loss| loss.rpo_at_least);
    }
    matches!(
        objective.measure,
        Measure::Unavailable | Measure::AckGap | Measure::Failed | Measure::Unknown
    ) && one.name == objective.service.as_deref().unwrap_or(first)
        && one.measure.rto.censored()
}

/// Below the bound, in it, or above.
fn side(bound: Bound, value: Option<u64>) -> Ordering {
    match value {
        _ if bound.holds(value) => Ordering::Equal,
        Some(value) if value < bound.low => Ordering::Less,
        Some(_) | None => Ordering::Greater,
    }
}

/// Whether the quantile of these sorted values is known to lie on its side of a bound.
fn is_quantile_sure(sorted: &[Option<u64>], level: Level, bound: Bound) -> bool {
    let sides: Vec<Ordering> = sorted.iter().map(|value| side(bound, *value)).collect();
    quantile(&sides, level).is_some_and(|found| found.lower == found.upper)
        || is_beyond(sides.len(), level, sides.iter().filter(|side| side.is_gt()).count())
}

/// The mean, and whether it is known to lie on its side of a bound.
#[expect(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the width of an interval"
)]
fn mean(values: &[Option<u64>], bound: Bound) -> (Option<u64>, bool) {
    let Some(values) = values.iter().copied().collect::<Option<Vec<u64>>>() else {
        return (None, true);
    };
    let sum: u128 = values.iter().copied().map(u128::from).sum();
    let mean = u64::try_from(sum / values.len() as u128).unwrap_or(u64::MAX);
    let floats: Vec<f64> = values.iter().map(|value| *value as f64).collect();
    let width = Mean::of(&floats).give_or_take as u64;
    let [lower, upper] = [mean.saturating_sub(width), mean.saturating_add(width)];
    let is_sure = side(bound, Some(lower)) == side(bound, Some(upper));
    (Some(mean), is_sure && MEAN_RUNS_MIN <= values.len())
}

/// Spans in nanoseconds; inner `None`: longer than was seen. Outer: not measured in this run.
fn value(record: &Record, objective: &Objective, first: &str) -> Option<Option<u64>> {
    let named = |one: &&ServiceRecord| one.name == objective.service.as_deref().unwrap_or(first);
    let service = record.services.iter().find(named).map(|one| &one.measure);
    if objective.service.is_some() && service.is_none() {
        return None;
    }
    let about = record.services.iter().filter(|one| is_about(objective, one));
    let losses = about.filter_map(|one| one.measure.loss);
    let lost = |of: fn(Loss) -> u64| losses.clone().map(of).reduce(u64::saturating_add).map(Some);
    let found = || record.split_brain.iter().map(|one| &one.found);
    let span = |span: Option<SimDuration>| Some(span.map(|one| one.as_nanos()));
    let sum = |values: &mut dyn Iterator<Item = u64>| Some(Some(values.sum()));
    match objective.measure {
        Measure::Rto => match service?.rto {
            Rto::Lasted(lasted) => span(Some(lasted)),
            Rto::LongerThan(_) => Some(None),
        },
        Measure::RtoFirst => match (service?.rto_first, service?.worst) {
            (None, None) => Some(Some(0)),
            (first, _) => span(first),
        },
        Measure::AckGap => span(service?.ack_gap),
        Measure::Staleness => span(Some(service?.staleness?)),
        Measure::Unavailable => span(Some(service?.unavailable)),
        Measure::Rpo => span(losses.map(|loss| loss.rpo).max_by_key(|rpo| (rpo.is_none(), *rpo))?),
        Measure::LostAcked => lost(|loss| loss.lost_ops),
        Measure::LostBytes => lost(|loss| loss.lost_bytes),
        Measure::HalfThere => lost(|loss| loss.halves),
        Measure::Failed => Some(Some(service?.failed)),
        Measure::Unknown => Some(Some(service?.unknown)),
        Measure::Outages => Some(Some(service?.outages.len() as u64)),
        Measure::Failovers => Some(Some(record.failovers.len() as u64)),
        Measure::SplitBrain => {
            Some(Some(found().map(|one| u64::from(one.grade())).max().unwrap_or(0)))
        }
        Measure::DualBelief if found().any(|one| one.dual_is_open) => Some(None),
        Measure::DualBelief => {
            span(Some(found().map(|one| one.dual_belief).max().unwrap_or_default()))
        }
        Measure::StaleReads => sum(&mut found().map(|one| one.stale_reads)),
        Measure::ConflictingWrites => sum(&mut found().map(|one| one.conflicting_writes)),
    }
}

fn shown(measure: Measure, value: Option<u64>) -> String {
    let Some(value) = value else { return "no value (the run ended first)".to_owned() };
    match measure {
        Measure::Rto
        | Measure::RtoFirst
        | Measure::AckGap
        | Measure::Staleness
        | Measure::Unavailable
        | Measure::Rpo
        | Measure::DualBelief => {
            format!("{} s", SimDuration::from_nanos(value))
        }
        Measure::LostAcked
        | Measure::LostBytes
        | Measure::HalfThere
        | Measure::Failed
        | Measure::Unknown
        | Measure::Outages
        | Measure::Failovers
        | Measure::SplitBrain
        | Measure::StaleReads
        | Measure::ConflictingWrites => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;

    fn objective(measure: Measure, statistic: Statistic, high: u64) -> Objective {
        let bound = Bound { low: 0, high: Some(high) };
        Objective { text: "bound".into(), service: None, measure, statistic, bound }
    }

    fn with_rto(rto: Rto) -> Record {
        let mut record = sample::record();
        record.services[1].measure.outages.clear();
        record.services[1].measure.rto = rto;
        record
    }

    fn asked(objective: Objective) -> Asked {
        Asked { objectives: vec![objective], service: "hdfs-meta-write".to_owned() }
    }

    #[test]
    fn seconds_of_dual_belief_are_not_added_over_resources() {
        let mut record = sample::record();
        let dual = objective(Measure::DualBelief, Statistic::Each, 0);
        let alone = value(&record, &dual, "");
        record.split_brain.extend_from_within(..);
        assert!(Some(Some(0)) < alone && alone == value(&record, &dual, ""));
    }

    /// Missed, and open.
    fn judge(objective: Objective, records: &[Record]) -> (usize, usize) {
        let (missed, open) = asked(objective).of_design(records);
        (missed.len(), open.len())
    }

    #[test]
    fn one_run_is_its_own_statistic() {
        let run = [sample::record()]; // its RTO is 2.531 s
        for statistic in [Statistic::Each, Statistic::Mean, Statistic::Quantile(990)] {
            let missed = |high| {
                let asked = asked(objective(Measure::Rto, statistic, high));
                asked.of_run(&run[0]).0.len() + asked.of_sample(&run).0.len()
            };
            assert_eq!([2_531_000_000, 2_530_999_999].map(missed), [0, 1]);
        }
        assert_eq!(judge(objective(Measure::LostAcked, Statistic::Each, 0), &run), (1, 0));
        assert_eq!(judge(objective(Measure::SplitBrain, Statistic::Each, 3), &run), (0, 0));
    }

    #[test]
    fn what_did_not_end_is_longer_than_any_bound_and_few_runs_prove_no_quantile() {
        let second = SimDuration::from_secs(1);
        let mut runs = vec![with_rto(Rto::Lasted(second)); 20];
        let p95 = || objective(Measure::Rto, Statistic::Quantile(950), 2_000_000_000);
        assert_eq!(judge(p95(), &runs[..1]), (0, 1), "too few runs");
        assert_eq!(judge(p95(), &runs), (0, 1), "too few runs");
        runs.resize(200, with_rto(Rto::Lasted(second)));
        assert_eq!(judge(p95(), &runs), (0, 0));
        runs[17] = with_rto(Rto::LongerThan(second));
        assert_eq!(judge(p95(), &runs), (0, 0));
        assert_eq!(judge(objective(Measure::Rto, Statistic::Each, u64::MAX), &runs), (1, 0));
        assert_eq!(judge(objective(Measure::Rto, Statistic::Mean, u64::MAX), &runs), (1, 0));
    }

    /// Runs of 1 to 100 s: the median lies above 41 s and at most at 61 s, the mean between 44.7
    /// and 56.3 s.
    #[test]
    fn a_bound_within_the_interval_is_neither_kept_nor_missed() {
        let runs: Vec<_> =
            (1..=100).map(|s| with_rto(Rto::Lasted(SimDuration::from_secs(s)))).collect();
        let within = |statistic, runs: &[Record], s: u64| {
            judge(objective(Measure::Rto, statistic, s * 1_000_000_000), runs)
        };
        let [missed, open, kept] = [(1, 0), (0, 1), (0, 0)];
        let median = [41, 42, 60, 61].map(|s| within(Statistic::Quantile(500), &runs, s));
        assert_eq!(median, [missed, open, open, kept]);
        let mean = [44, 45, 56, 57].map(|s| within(Statistic::Mean, &runs, s));
        assert_eq!(mean, [missed, open, open, kept]);
        assert_eq!(within(Statistic::Mean, &runs[..29], 100), open);
        let of_twenty = [16, 17].map(|s| within(Statistic::Quantile(950), &runs[..20], s));
        assert_eq!(of_twenty, [missed, open]);
    }

    #[test]
    fn what_a_longer_run_would_have_made_more_keeps_no_bound() {
        let under = |measure, run: &Record| {
            judge(objective(measure, Statistic::Each, u64::MAX), std::slice::from_ref(run))
        };
        let mut run = with_rto(Rto::LongerThan(SimDuration::from_secs(80)));
        assert_eq!(under(Measure::Unavailable, &run), (0, 1));
        assert_eq!(under(Measure::Failed, &run), (0, 1));
        let alone = asked(objective(Measure::Unavailable, Statistic::Each, u64::MAX)).of_run(&run);
        assert_eq!(alone.1.len(), 1);
        let median = |never: usize| {
            let mut runs = vec![run.clone(); never];
            runs.resize(100, with_rto(Rto::Lasted(SimDuration::from_secs(1))));
            judge(objective(Measure::Unavailable, Statistic::Quantile(500), u64::MAX), &runs)
        };
        assert_eq!([10, 45, 60].map(median), [(0, 0), (0, 1), (0, 1)]);
        assert_eq!(under(Measure::Rpo, &run), (0, 0));
        run.services[1].measure.loss.as_mut().expect("it writes").rpo_at_least = true;
        assert_eq!(under(Measure::Rpo, &run), (0, 1));
    }

    #[test]
    fn a_loss_without_an_age_keeps_no_bound_on_the_rpo() {
        let losing = |lost_ops| {
            let mut run = sample::record();
            let loss = run.services[1].measure.loss.as_mut().expect("it writes");
            (loss.lost_ops, loss.rpo) = (lost_ops, Some(SimDuration::ZERO));
            run
        };
        let none = |statistic, runs: &[Record]| judge(objective(Measure::Rpo, statistic, 0), runs);
        assert_eq!([0, 44].map(|lost| none(Statistic::Each, &[losing(lost)])), [(0, 0), (0, 1)]);
        let median = |count: usize| {
            let mut runs = vec![losing(44); count];
            runs.resize(100, losing(0));
            none(Statistic::Quantile(500), &runs)
        };
        assert_eq!([10, 60].map(median), [(0, 0), (0, 1)]);
        // One of them is from before the fault.
        let mut run = [losing(44)];
        let loss = run[0].services[1].measure.loss.as_mut().expect("it writes");
        (loss.rpo, loss.later) = (Some(SimDuration::from_nanos(1)), SimDuration::from_nanos(5));
        let at_most = |ns| judge(objective(Measure::Rpo, Statistic::Each, ns), &run);
        assert_eq!([2, 6].map(at_most), [(0, 1), (0, 0)]);
    }

    #[test]
    fn writes_that_nobody_could_look_for_are_not_known_to_be_there() {
        let mut run = sample::record();
        let loss = run.services[1].measure.loss.as_mut().expect("it writes");
        (loss.lost_ops, loss.unaudited, loss.rpo) = (2, 400, None);
        let run = [run];
        let at_most = |lost| judge(objective(Measure::LostAcked, Statistic::Each, lost), &run);
        assert_eq!([1, 2].map(at_most), [(1, 0), (0, 1)]);
        let absent = Some("kudu-upsert".to_owned());
        let absent = Objective { service: absent, ..objective(Measure::Rto, Statistic::Each, 1) };
        assert_eq!(judge(absent, &run), (0, 1));
    }
}
