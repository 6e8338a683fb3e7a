//! Detects statistically significant regressions against a baseline design, as Criterion does for
//! benchmarks.

use hadr_core::engine::time::SimDuration;
use hadr_measure::agreement::{Count, fisher};
use hadr_measure::interval::{Share, rare};
use hadr_measure::quantile::{Level, quantile};
use hadr_runner::Record;

use super::summary::{CellSummary, ResourceSummary, Rpo, Rto, ServiceSummary, Summary};

/// A metric that must not regress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Criterion {
    /// The median time to recover.
    RtoP50,
    /// The 95th percentile of the RTO.
    RtoP95,
    /// The 99th percentile of the RTO.
    RtoP99,
    /// The frequency and size of data loss.
    Rpo,
    /// The frequency and grade of split brain.
    SplitBrain,
}

impl Criterion {
    /// All criteria with their names.
    pub const ALL: [(&'static str, Criterion); 5] = [
        ("rto_p50", Criterion::RtoP50),
        ("rto_p95", Criterion::RtoP95),
        ("rto_p99", Criterion::RtoP99),
        ("rpo", Criterion::Rpo),
        ("split_brain", Criterion::SplitBrain),
    ];

    /// The name used on the command line.
    pub fn name(self) -> &'static str {
        let found = Criterion::ALL.iter().find(|(_, criterion)| *criterion == self);
        found.expect("all are listed").0
    }
}

/// The comparison of one metric with the baseline, for one design and disaster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    pub criterion: Criterion,
    pub architecture: String,
    pub disaster: String,
    /// The service, or the resource for a split brain.
    pub of: String,
    /// Whether it regressed. `None` if the data is insufficient.
    pub worse: Option<bool>,
    /// A message with both values.
    pub claim: String,
}

/// Compares every design with the first, which is the baseline, under each disaster.
pub fn judge(summary: &Summary, criteria: &[Criterion]) -> Vec<Judgement> {
    let mut judged = Vec::new();
    for (old, cell) in baseline_pairs(summary) {
        for criterion in criteria.iter().filter(|criterion| !is_unaudited(**criterion, [old, cell]))
        {
            for (what, mut worse, mut message) in compare(*criterion, old, cell) {
                if let (Some(false), unharmed @ 1..) = (worse, old.unharmed + cell.unharmed) {
                    (worse, message) =
                        (None, format!("in {unharmed} runs {}", Record::INEFFECTIVE_FAULTS));
                }
                judged.push(Judgement {
                    criterion: *criterion,
                    architecture: cell.architecture.clone(),
                    disaster: cell.disaster.clone(),
                    worse,
                    claim: format!("{} of {what}: {message}", criterion.name()),
                    of: what,
                });
            }
        }
    }
    judged
}

/// Comparisons that more runs cannot decide: a disaster that applies to one side only, a service
/// that only the baseline has, or unaudited losses.
pub fn unmatched(summary: &Summary, criteria: &[Criterion]) -> Vec<Judgement> {
    let mut all = Vec::new();
    for (old, new) in baseline_pairs(summary) {
        for criterion in criteria {
            let unaudited = is_unaudited(*criterion, [old, new])
                .then(|| ("any service", "no workload has writes that are read back".to_string()));
            all.extend(unmatched_services(old, new).into_iter().chain(unaudited).map(
                |(of, reason)| Judgement {
                    criterion: *criterion,
                    architecture: new.architecture.clone(),
                    disaster: new.disaster.clone(),
                    of: of.to_string(),
                    worse: None,
                    claim: format!("{} of {of}: {reason}", criterion.name()),
                },
            ));
        }
    }
    all
}

fn is_unaudited(criterion: Criterion, cells: [&CellSummary; 2]) -> bool {
    criterion == Criterion::Rpo
        && cells.iter().all(|cell| !cell.services.is_empty())
        && !cells.iter().all(|cell| cell.is_audited())
}

fn unmatched_services<'a>(old: &'a CellSummary, new: &CellSummary) -> Vec<(&'a str, String)> {
    match (&old.not_applicable, &new.not_applicable) {
        (Some(reason), None) => {
            vec![("any service", format!("the disaster does not apply to the baseline: {reason}"))]
        }
        (None, Some(reason)) => {
            vec![("any service", format!("the disaster applies only to the baseline: {reason}"))]
        }
        (Some(_), Some(_)) | (None, None) => {
            let names = old.services.iter().map(|service| &*service.name);
            let dropped = names.filter(|name| new.services.iter().all(|new| new.name != *name));
            dropped.map(|name| (name, "only the baseline has this workload".to_string())).collect()
        }
    }
}

/// Whether data loss or split brain is more frequent than in the baseline, significantly or not.
pub fn leans_worse(summary: &Summary, criteria: &[Criterion]) -> bool {
    let loses = |old: &ServiceSummary, new: &ServiceSummary| {
        old.name == new.name && is_more(&new.lost, &old.lost)
    };
    let splits = |old: &ResourceSummary, new: &ResourceSummary| {
        let at = |grade| is_more(&at_least_grade(new, grade), &at_least_grade(old, grade));
        old.resource == new.resource && (1..=3).any(at)
    };
    baseline_pairs(summary).any(|(old, new)| {
        let (mut services, mut resources) = (old.services.iter(), old.split_brain.iter());
        criteria.contains(&Criterion::Rpo)
            && services.any(|old| new.services.iter().any(|new| loses(old, new)))
            || criteria.contains(&Criterion::SplitBrain)
                && resources.any(|old| new.split_brain.iter().any(|new| splits(old, new)))
    })
}

/// Pairs each cell with the baseline's cell for the same disaster.
fn baseline_pairs(summary: &Summary) -> impl Iterator<Item = (&CellSummary, &CellSummary)> {
    let is_baseline = |cell: &CellSummary| cell.architecture == summary.cells[0].architecture;
    summary.cells.iter().filter(move |new| !is_baseline(new)).filter_map(move |new| {
        let same = |old: &&CellSummary| is_baseline(old) && old.disaster == new.disaster;
        Some((summary.cells.iter().find(same)?, new))
    })
}

/// (service or resource, whether it regressed, message).
type Compared = (String, Option<bool>, String);

fn compare(criterion: Criterion, old: &CellSummary, new: &CellSummary) -> Vec<Compared> {
    if criterion == Criterion::SplitBrain {
        let resources = new.split_brain.iter().filter_map(|new| {
            let Some(old) = old.split_brain.iter().find(|old| old.resource == new.resource) else {
                // Group names differ between designs.
                let (without, of) = (new.grades[0].events, new.grades[0].of);
                let message = format!(
                    "no split brain in {without} of {of} runs; the baseline has no such resource"
                );
                return (without < of).then(|| (new.resource.clone(), None, message));
            };
            if let Some(message) = worse_split_grade(old, new) {
                return Some((new.resource.clone(), Some(true), message));
            }
            // Grade 0 is no split brain: fewer of those is worse.
            let (old, now) = (&old.grades[0], &new.grades[0]);
            let message = format!(
                "no split brain in {} of {} runs (baseline: {} of {})",
                now.events, now.of, old.events, old.of
            );
            Some((
                new.resource.clone(),
                has_enough_runs(old, now).then_some(is_significantly_more(old, now)),
                message,
            ))
        });
        return resources.collect();
    }
    let services = new.services.iter().filter_map(|new| {
        let old = old.services.iter().find(|old| old.name == new.name)?;
        let (worse, message) = match criterion {
            Criterion::RtoP50 => compare_rto(old, new, Level::MEDIAN),
            Criterion::RtoP95 => compare_rto(old, new, Level::P95),
            Criterion::RtoP99 => compare_rto(old, new, Level::P99),
            Criterion::Rpo | Criterion::SplitBrain => compare_loss(old, new),
        };
        Some((new.name.clone(), worse, message))
    });
    services.collect()
}

/// Describes a harmful split-brain grade that became significantly more frequent.
fn worse_split_grade(old: &ResourceSummary, new: &ResourceSummary) -> Option<String> {
    [(3_usize, "divergence"), (2, "stale reads or divergence")].into_iter().find_map(
        |(grade, name)| {
            let [old, now] = [old, new].map(|resource| at_least_grade(resource, grade));
            let Share { events, of, .. } = now;
            let message = format!("{name} in {events} of {of} runs (baseline: {})", old.events);
            is_significantly_more(&now, &old).then_some(message)
        },
    )
}

/// The proportion of runs with this grade or worse.
fn at_least_grade(resource: &ResourceSummary, grade: usize) -> Share {
    rare(resource.grades[grade..].iter().map(|share| share.events).sum(), resource.grades[0].of)
}

/// A quantile regresses if the confidence intervals do not overlap. Not recovering is the worst
/// value.
fn compare_rto(old: &ServiceSummary, new: &ServiceSummary, level: Level) -> (Option<bool>, String) {
    let [never_before, never] =
        [old, new].map(|service| rare(service.full_recovery().censored, service.runs));
    let quantiles = [old, new].map(|service| quantile(&service.full_recovery().rto.sorted, level));
    let [Some(old), Some(now)] = quantiles else {
        let (runs, min_runs) = (new.runs, level.sample_min());
        return (
            None,
            format!("{runs} runs are too few for this percentile; use --runs {min_runs}"),
        );
    };
    let value = |rto: Rto| match rto {
        Rto::Lasted(span) => seconds(span),
        Rto::LongerThan(span) => format!("more than {}", seconds(span)),
    };
    let message = format!("{} (baseline: {})", value(now.at), value(old.at));
    if old.upper.censored() && now.lower.censored() && is_significantly_more(&never, &never_before)
    {
        let (Share { events, of, .. }, before) = (never, never_before.events);
        return (
            Some(true),
            format!("{message}; {events} of {of} runs did not recover (baseline: {before})"),
        );
    }
    // An unbounded baseline interval overlaps everything, so it cannot show that there is no
    // regression.
    if old.upper.censored() && !old.at.censored() && old.at < now.lower {
        let Share { events, of, .. } = never_before;
        let message = format!("{message}, but {events} of {of} baseline runs did not recover");
        return (None, message);
    }
    if old.at.censored() && !now.at.censored() && old.upper.span() < now.lower.span() {
        return (None, format!("{message}; increase the baseline's run.horizon"));
    }
    (Some(!old.upper.censored() && old.upper < now.lower), message)
}

fn seconds(span: SimDuration) -> String {
    let ms = span.as_millis();
    format!("{}.{:03} s", ms / 1_000, ms % 1_000)
}

/// Describes a data loss quantile that became significantly larger.
fn larger_loss(old: &ServiceSummary, new: &ServiceSummary) -> Option<String> {
    let levels = [(&old.rpo, &new.rpo), (&old.lost_span, &new.lost_span)]
        .map(|(old, new)| [("median", old.p50, new.p50), ("p95", old.p95, new.p95)]);
    levels.into_iter().flatten().find_map(|(share, old, now)| {
        let (old, now) = old.zip(now).filter(|(old, now)| old.upper < now.lower)?;
        let (Rpo::Lost(old), Rpo::Lost(now)) = (old.at, now.at) else { return None };
        Some(format!("{share} data loss {} (baseline: {})", seconds(now), seconds(old)))
    })
}

/// Compares data loss. The result is undecided if audits became less complete.
fn compare_loss(old: &ServiceSummary, new: &ServiceSummary) -> (Option<bool>, String) {
    if old.rpo.max.is_none() && new.rpo.max.is_none() {
        return (Some(false), "the service has no writes that are read back".to_string());
    }
    if let Some(message) = larger_loss(old, new) {
        // The baseline lost all its writes, so its RPO is only a lower bound.
        if old.rpo_at_least && !is_significantly_more(&new.lost, &old.lost) {
            let reason = "in some runs the baseline lost every write; increase run.warm_up";
            return (None, format!("{message}, but {reason}"));
        }
        return (Some(true), message);
    }
    let [unread_before, unread] =
        [old, new].map(|service| rare(service.rpo_censored, service.runs));
    let (old, new) = (&old.lost, &new.lost);
    if !is_significantly_more(new, old) && is_significantly_more(&unread, &unread_before) {
        let Share { events, of, .. } = unread;
        return (None, format!("in {events} of {of} runs not all writes could be read back"));
    }
    let message = format!(
        "data loss in {} of {} runs (baseline: {} of {})",
        new.events, new.of, old.events, old.of
    );
    (has_enough_runs(old, new).then_some(is_significantly_more(new, old)), message)
}

/// Fisher's exact test, two-sided at the 5% level.
fn is_significantly_more(share: &Share, than: &Share) -> bool {
    let count = |share: &Share| Count { seen: share.events, of: share.of };
    is_more(share, than) && fisher(count(share), count(than)) < 0.05
}

const fn is_more(share: &Share, than: &Share) -> bool {
    than.events * share.of < share.events * than.of
}

/// Whether the samples are large enough to distinguish 0% from 100%.
fn has_enough_runs(old: &Share, new: &Share) -> bool {
    rare(0, old.of).upper < rare(new.of, new.of).lower
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compare::Comparison;
    use crate::sample;
    use crate::summary::summarize;

    /// Two designs under one disaster, the second slower by `ms` in every run.
    fn later_by(ms: u64, runs: u64) -> Vec<Judgement> {
        let Comparison { plan, mut records } = sample::comparison(runs);
        let base = plan.cells.iter().position(|cell| cell.architecture == "qjm-stock");
        let base = base.expect("the sample has it");
        let mut slow = records[base].clone();
        for record in &mut slow {
            for service in &mut record.services {
                let rto = service.measure.rto.span() + SimDuration::from_millis(ms);
                service.measure.rto = Rto::Lasted(rto);
            }
        }
        let cell = plan.cells[base].clone();
        let other = crate::compare::Cell { architecture: "new".into(), ..cell.clone() };
        records = vec![records[base].clone(), slow];
        let plan = crate::compare::Plan { cells: vec![cell, other], ..plan };
        judge(&summarize(&Comparison { plan, records }), &[Criterion::RtoP50, Criterion::Rpo])
    }

    #[test]
    fn flags_only_significant_regressions() {
        let worse = |judged: Vec<Judgement>| {
            judged.iter().map(|judgement| judgement.worse).collect::<Vec<_>>()
        };
        assert!(worse(later_by(600_000, 40)).contains(&Some(true)));
        assert!(worse(later_by(0, 40)).iter().all(|worse| *worse == Some(false)));
        assert!(worse(later_by(600_000, 2)).contains(&None));
        assert!(
            !has_enough_runs(&rare(0, 5), &rare(0, 5)) && has_enough_runs(&rare(0, 6), &rare(0, 6))
        );
    }

    #[test]
    fn reports_one_sided_measurements() {
        let cell = summarize(&sample::comparison(20)).cells.remove(0);
        let no_workload = CellSummary { services: Vec::new(), ..cell.clone() };
        let inapplicable =
            CellSummary { not_applicable: Some("no such site".into()), ..no_workload.clone() };
        for (old, new) in [(&cell, &no_workload), (&cell, &inapplicable), (&inapplicable, &cell)] {
            assert!(!unmatched_services(old, new).is_empty());
        }
        for (old, new) in [(&cell, &cell), (&inapplicable, &inapplicable), (&no_workload, &cell)] {
            assert_eq!(unmatched_services(old, new), []);
        }
    }

    /// Against 0 of 60, five events give p = 0.057 and six give 0.027. The intervals overlap up to
    /// seven.
    #[test]
    fn six_losses_in_sixty_are_significant() {
        let significant = |events| is_significantly_more(&rare(events, 60), &rare(0, 60));
        assert_eq!([0, 5, 6].map(significant), [false, false, true]);
        assert!(!is_significantly_more(&rare(0, 60), &rare(6, 60)));
    }

    #[test]
    fn higher_split_brain_grade_is_regression() {
        let always = |grade: usize| {
            let mut cell = summarize(&sample::comparison(20)).cells.remove(0);
            cell.split_brain[0].grades = [rare(0, 20); 4];
            cell.split_brain[0].grades[grade] = rare(20, 20);
            cell
        };
        let worse = |old, new| compare(Criterion::SplitBrain, &always(old), &always(new))[0].1;
        assert_eq!([worse(1, 2), worse(2, 3)], [Some(true); 2]);
        assert_eq!([worse(3, 3), worse(3, 1)], [Some(false); 2]);
    }

    #[test]
    fn larger_loss_is_regression() {
        let losing = |least_s: u64, later_s: u64| {
            let mut comparison = sample::comparison(40);
            for (nth, record) in (0..).zip(&mut comparison.records[1]) {
                let loss = record.services[0].measure.loss.as_mut().expect("it writes");
                (loss.lost_ops, loss.rpo) = (1, Some(SimDuration::from_secs(least_s + nth)));
                (loss.rpo_at_least, loss.later) = (false, SimDuration::from_secs(later_s));
            }
            summarize(&comparison).cells.remove(1).services.remove(0)
        };
        let worse =
            [0, 61, 3_600].map(|least_s| compare_loss(&losing(60, 0), &losing(least_s, 0)).0);
        assert_eq!(worse, [Some(false), Some(false), Some(true)]);
        assert_eq!(compare_loss(&losing(60, 0), &losing(60, 600)).0, Some(true), "after the fault");
        let lost_all = ServiceSummary { rpo_at_least: true, ..losing(60, 0) };
        let worse = [60, 3_600].map(|least_s| compare_loss(&lost_all, &losing(least_s, 0)).0);
        assert_eq!(worse, [Some(false), None]);
    }

    #[test]
    fn unaudited_design_is_undecided() {
        let mut cells = summarize(&sample::comparison(40)).cells;
        let old = cells.remove(1).services.remove(0);
        let new = ServiceSummary { rpo_censored: 40, lost: rare(0, 0), ..old.clone() };
        assert_eq!([&old, &new].map(|service| compare_loss(&old, service).0), [Some(false), None]);
    }

    #[test]
    fn censored_baseline_does_not_hide_regression() {
        let lasting = |seconds: u64, never: usize| {
            let mut comparison = sample::comparison(60);
            let span = SimDuration::from_secs(seconds);
            for (nth, record) in comparison.records[1].iter_mut().enumerate() {
                let rto = if nth < never { Rto::LongerThan(span) } else { Rto::Lasted(span) };
                record.services[0].measure.rto = rto;
            }
            summarize(&comparison).cells.remove(1).services.remove(0)
        };
        let worse =
            |(seconds, never)| compare_rto(&lasting(7, 1), &lasting(seconds, never), Level::P95).0;
        assert_eq!([(7, 1), (300, 0), (7, 60)].map(worse), [Some(false), None, Some(true)]);
        // A regression is detected even if the baseline's quantile is censored.
        let worse = |never| compare_rto(&lasting(7, 6), &lasting(7, never), Level::P95).0;
        assert_eq!([7, 60].map(worse), [Some(false), Some(true)]);
        // The result is undecided if the baseline's runs ended before the other design recovered.
        let worse = |s| compare_rto(&lasting(90, 60), &lasting(s, 0), Level::P95).0;
        assert_eq!([60, 300].map(worse), [Some(false), None]);
    }

    #[test]
    fn one_extra_loss_only_leans_worse() {
        let mut summary = summarize(&sample::comparison(40));
        summary.cells.truncate(1);
        summary.cells[0].services[0].lost = rare(0, 40);
        let mut new = CellSummary { architecture: "new".into(), ..summary.cells[0].clone() };
        summary.cells.push(new.clone());
        assert!(!leans_worse(&summary, &[Criterion::Rpo, Criterion::SplitBrain]));
        new.services[0].lost = rare(1, 40);
        summary.cells[1] = new;
        assert_eq!(judge(&summary, &[Criterion::Rpo])[0].worse, Some(false));
        let leans = [Criterion::Rpo, Criterion::SplitBrain]
            .map(|criterion| leans_worse(&summary, &[criterion]));
        assert_eq!(leans, [true, false]);
    }
}
