//! Worse: whether designs do worse than a baseline, beyond what chance explains.
//!
//! Here: which measures can be judged, and when two of them differ.
//! Never here: what a measure is (`measure`); what follows from it.
//! Modelled on: criterion's comparison with a saved baseline.

use super::summary::{CellSummary, Quantile, ResourceSummary, Rpo, Rto, ServiceSummary, Summary};
use crate::engine::time::SimDuration;
use crate::measure::agreement::{Count, fisher};
use crate::measure::interval::{Share, rare};
use crate::measure::quantile::Level;
use crate::runner::Record;

/// What may not become worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Criterion {
    /// The median time to recover.
    RtoP50,
    /// What 95 % of runs stay below.
    RtoP95,
    /// What 99 % stay below.
    RtoP99,
    /// Runs that lose acknowledged writes, and the age of what they lose.
    Rpo,
    /// Runs with more than one holder of a role, and how grave that is.
    SplitBrain,
}

impl Criterion {
    /// All, by name.
    pub const ALL: [(&'static str, Criterion); 5] = [
        ("rto_p50", Criterion::RtoP50),
        ("rto_p95", Criterion::RtoP95),
        ("rto_p99", Criterion::RtoP99),
        ("rpo", Criterion::Rpo),
        ("split_brain", Criterion::SplitBrain),
    ];

    /// As written.
    pub fn name(self) -> &'static str {
        let found = Criterion::ALL.iter().find(|(_, criterion)| *criterion == self);
        found.expect("all are listed").0
    }
}

/// One measure of one design under one disaster, beside the baseline's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    /// Which measure.
    pub criterion: Criterion,
    /// The design.
    pub architecture: String,
    /// The disaster.
    pub disaster: String,
    /// The service, or what a split brain is of.
    pub of: String,
    /// `Some(true)`: worse; `None`: too few runs to say, or none of one side.
    pub worse: Option<bool>,
    /// Both values, for people.
    pub claim: String,
}

/// Judges every design but the first, which is the baseline, under each disaster.
pub fn judge(summary: &Summary, criteria: &[Criterion]) -> Vec<Judgement> {
    let mut judged = Vec::new();
    for (old, cell) in beside_baseline(summary) {
        for criterion in criteria.iter().filter(|one| !is_blind(**one, [old, cell])) {
            for (what, mut worse, mut claim) in compare(*criterion, old, cell) {
                if let (Some(false), unharmed @ 1..) = (worse, old.unharmed + cell.unharmed) {
                    (worse, claim) = (None, format!("in {unharmed} runs {}", Record::UNHARMED));
                }
                judged.push(Judgement {
                    criterion: *criterion,
                    architecture: cell.architecture.clone(),
                    disaster: cell.disaster.clone(),
                    worse,
                    claim: format!("{} of {what}: {claim}", criterion.name()),
                    of: what,
                });
            }
        }
    }
    judged
}

/// What no number of runs decides: a disaster that strikes one side only, a service that only the
/// baseline is asked for, losses that nobody looks for.
pub fn unmatched(summary: &Summary, criteria: &[Criterion]) -> Vec<Judgement> {
    let mut all = Vec::new();
    for (old, new) in beside_baseline(summary) {
        for criterion in criteria {
            let blind = is_blind(*criterion, [old, new])
                .then(|| ("any service", "no workload has writes that are read back".to_string()));
            all.extend(lacking(old, new).into_iter().chain(blind).map(|(of, why)| Judgement {
                criterion: *criterion,
                architecture: new.architecture.clone(),
                disaster: new.disaster.clone(),
                of: of.to_string(),
                worse: None,
                claim: format!("{} of {of}: {why}", criterion.name()),
            }));
        }
    }
    all
}

fn is_blind(criterion: Criterion, cells: [&CellSummary; 2]) -> bool {
    criterion == Criterion::Rpo
        && cells.iter().all(|cell| !cell.services.is_empty())
        && !cells.iter().all(|cell| cell.is_audited())
}

fn lacking<'a>(old: &'a CellSummary, new: &CellSummary) -> Vec<(&'a str, String)> {
    match (&old.not_applicable, &new.not_applicable) {
        (Some(why), None) => {
            vec![("any service", format!("the disaster does not apply to the baseline: {why}"))]
        }
        (None, Some(why)) => {
            vec![("any service", format!("the disaster applies only to the baseline: {why}"))]
        }
        (Some(_), Some(_)) | (None, None) => {
            let names = old.services.iter().map(|service| &*service.name);
            let dropped = names.filter(|name| new.services.iter().all(|new| new.name != *name));
            dropped.map(|name| (name, "only the baseline has this workload".to_string())).collect()
        }
    }
}

/// Whether more runs lose writes or split a brain than the baseline's, by chance or not.
pub fn leans_worse(summary: &Summary, criteria: &[Criterion]) -> bool {
    let loses = |old: &ServiceSummary, new: &ServiceSummary| {
        old.name == new.name && is_more(&new.lost, &old.lost)
    };
    let splits = |old: &ResourceSummary, new: &ResourceSummary| {
        let at = |grade| is_more(&reaching(new, grade), &reaching(old, grade));
        old.resource == new.resource && (1..=3).any(at)
    };
    beside_baseline(summary).any(|(old, new)| {
        let (mut services, mut resources) = (old.services.iter(), old.split_brain.iter());
        criteria.contains(&Criterion::Rpo)
            && services.any(|old| new.services.iter().any(|new| loses(old, new)))
            || criteria.contains(&Criterion::SplitBrain)
                && resources.any(|old| new.split_brain.iter().any(|new| splits(old, new)))
    })
}

/// The baseline's cell and another design's, of one disaster.
fn beside_baseline(summary: &Summary) -> impl Iterator<Item = (&CellSummary, &CellSummary)> {
    let is_baseline = |cell: &CellSummary| cell.architecture == summary.cells[0].architecture;
    summary.cells.iter().filter(move |new| !is_baseline(new)).filter_map(move |new| {
        let same = |old: &&CellSummary| is_baseline(old) && old.disaster == new.disaster;
        Some((summary.cells.iter().find(same)?, new))
    })
}

/// What it is of, whether it is worse, both values.
type Compared = (String, Option<bool>, String);

fn compare(criterion: Criterion, old: &CellSummary, new: &CellSummary) -> Vec<Compared> {
    if criterion == Criterion::SplitBrain {
        let resources = new.split_brain.iter().filter_map(|new| {
            let Some(old) = old.split_brain.iter().find(|old| old.resource == new.resource) else {
                // Groups have other names in other designs.
                let (without, of) = (new.grades[0].events, new.grades[0].of);
                let claim = format!(
                    "no split brain in {without} of {of} runs; the baseline has no such resource"
                );
                return (without < of).then(|| (new.resource.clone(), None, claim));
            };
            if let Some(claim) = splits_graver(old, new) {
                return Some((new.resource.clone(), Some(true), claim));
            }
            // Grade 0 is no split brain: fewer of those is worse.
            let (old, now) = (&old.grades[0], &new.grades[0]);
            let claim = format!(
                "no split brain in {} of {} runs (baseline: {} of {})",
                now.events, now.of, old.events, old.of
            );
            Some((
                new.resource.clone(),
                tell_apart(old, now).then_some(is_commoner(old, now)),
                claim,
            ))
        });
        return resources.collect();
    }
    let services = new.services.iter().filter_map(|new| {
        let old = old.services.iter().find(|old| old.name == new.name)?;
        let (worse, claim) = match criterion {
            Criterion::RtoP50 => slower(old, new, Level::MEDIAN, |one| one.rto.p50),
            Criterion::RtoP95 => slower(old, new, Level::P95, |one| one.rto.p95),
            Criterion::RtoP99 => slower(old, new, Level::P99, |one| one.rto.p99),
            Criterion::Rpo | Criterion::SplitBrain => loses_more(old, new),
        };
        Some((new.name.clone(), worse, claim))
    });
    services.collect()
}

/// Both counts of a grade that more runs reach now.
fn splits_graver(old: &ResourceSummary, new: &ResourceSummary) -> Option<String> {
    [(3_usize, "divergence"), (2, "stale reads or divergence")].into_iter().find_map(
        |(grade, name)| {
            let [old, now] = [old, new].map(|one| reaching(one, grade));
            let Share { events, of, .. } = now;
            let claim = format!("{name} in {events} of {of} runs (baseline: {})", old.events);
            is_commoner(&now, &old).then_some(claim)
        },
    )
}

/// The runs of this grade or a graver one.
fn reaching(one: &ResourceSummary, grade: usize) -> Share {
    rare(one.grades[grade..].iter().map(|share| share.events).sum(), one.grades[0].of)
}

/// Two quantiles differ if their intervals do not meet; nothing is slower than never back.
fn slower(
    old: &ServiceSummary,
    new: &ServiceSummary,
    level: Level,
    quantile: fn(&ServiceSummary) -> Option<Quantile<Rto>>,
) -> (Option<bool>, String) {
    let [never_before, never] = [old, new].map(|one| rare(one.censored, one.runs));
    let (Some(old), Some(now)) = (quantile(old), quantile(new)) else {
        let (runs, least) = (new.runs, level.sample_min());
        return (None, format!("{runs} runs are too few for this percentile; use --runs {least}"));
    };
    let value = |rto: Rto| match rto {
        Rto::Lasted(span) => seconds(span),
        Rto::LongerThan(span) => format!("more than {}", seconds(span)),
    };
    let claim = format!("{} (baseline: {})", value(now.at), value(old.at));
    if old.upper.censored() && now.lower.censored() && is_commoner(&never, &never_before) {
        let (Share { events, of, .. }, before) = (never, never_before.events);
        return (
            Some(true),
            format!("{claim}; {events} of {of} runs did not recover (baseline: {before})"),
        );
    }
    // An interval without an end meets every other, and so vouches for none.
    if old.upper.censored() && !old.at.censored() && old.at < now.lower {
        let Share { events, of, .. } = never_before;
        let claim = format!("{claim}, but {events} of {of} baseline runs did not recover");
        return (None, claim);
    }
    if old.at.censored() && !now.at.censored() && old.upper.span() < now.lower.span() {
        return (None, format!("{claim}; increase the baseline's run.horizon"));
    }
    (Some(!old.upper.censored() && old.upper < now.lower), claim)
}

fn seconds(span: SimDuration) -> String {
    let ms = span.as_millis();
    format!("{}.{:03} s", ms / 1_000, ms % 1_000)
}

/// Both values of a quantile by which what is lost has become older, or that of a longer time.
fn loses_older(old: &ServiceSummary, new: &ServiceSummary) -> Option<String> {
    let levels = [(&old.rpo, &new.rpo), (&old.lost_span, &new.lost_span)]
        .map(|(old, new)| [("median", old.p50, new.p50), ("p95", old.p95, new.p95)]);
    levels.into_iter().flatten().find_map(|(share, old, now)| {
        let (old, now) = old.zip(now).filter(|(old, now)| old.upper < now.lower)?;
        let (Rpo::Lost(old), Rpo::Lost(now)) = (old.at, now.at) else { return None };
        Some(format!("{share} data loss {} (baseline: {})", seconds(now), seconds(old)))
    })
}

/// Writes that could be read back before and cannot now may be lost.
fn loses_more(old: &ServiceSummary, new: &ServiceSummary) -> (Option<bool>, String) {
    if old.rpo.max.is_none() && new.rpo.max.is_none() {
        return (Some(false), "the service has no writes that are read back".to_string());
    }
    if let Some(claim) = loses_older(old, new) {
        // Who lost all there was might have lost more.
        if old.rpo_at_least && !is_commoner(&new.lost, &old.lost) {
            let why = "in some runs the baseline lost every write; increase run.warm_up";
            return (None, format!("{claim}, but {why}"));
        }
        return (Some(true), claim);
    }
    let [unread_before, unread] = [old, new].map(|one| rare(one.rpo_censored, one.runs));
    let (old, new) = (&old.lost, &new.lost);
    if !is_commoner(new, old) && is_commoner(&unread, &unread_before) {
        let Share { events, of, .. } = unread;
        return (None, format!("in {events} of {of} runs not all writes could be read back"));
    }
    let claim = format!(
        "data loss in {} of {} runs (baseline: {} of {})",
        new.events, new.of, old.events, old.of
    );
    (tell_apart(old, new).then_some(is_commoner(new, old)), claim)
}

/// Whether more runs have it than chance explains: Fisher's exact test, at 5 % for both sides.
fn is_commoner(one: &Share, than: &Share) -> bool {
    let count = |share: &Share| Count { seen: share.events, of: share.of };
    is_more(one, than) && fisher(count(one), count(than)) < 0.05
}

const fn is_more(one: &Share, than: &Share) -> bool {
    than.events * one.of < one.events * than.of
}

/// Whether so many runs can vouch for anything: the intervals of all and of none do not meet.
fn tell_apart(old: &Share, new: &Share) -> bool {
    rare(0, old.of).upper < rare(new.of, new.of).lower
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::compare::Comparison;
    use crate::campaign::sample;
    use crate::campaign::summary::summarize;

    /// Two designs of one disaster, the second slower by so much in every run.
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
        let other = crate::campaign::compare::Cell { architecture: "new".into(), ..cell.clone() };
        records = vec![records[base].clone(), slow];
        let plan = crate::campaign::compare::Plan { cells: vec![cell, other], ..plan };
        judge(&summarize(&Comparison { plan, records }), &[Criterion::RtoP50, Criterion::Rpo])
    }

    #[test]
    fn worse_is_what_chance_does_not_explain() {
        let worse = |judged: Vec<Judgement>| judged.iter().map(|one| one.worse).collect::<Vec<_>>();
        assert!(worse(later_by(600_000, 40)).contains(&Some(true)));
        assert!(worse(later_by(0, 40)).iter().all(|worse| *worse == Some(false)));
        assert!(worse(later_by(600_000, 2)).contains(&None));
        assert!(!tell_apart(&rare(0, 6), &rare(0, 6)) && tell_apart(&rare(0, 7), &rare(0, 7)));
    }

    #[test]
    fn what_was_measured_of_one_side_alone_is_not_passed_over() {
        let cell = summarize(&sample::comparison(20)).cells.remove(0);
        let unasked = CellSummary { services: Vec::new(), ..cell.clone() };
        let spared = CellSummary { not_applicable: Some("no such site".into()), ..unasked.clone() };
        for (old, new) in [(&cell, &unasked), (&cell, &spared), (&spared, &cell)] {
            assert!(!lacking(old, new).is_empty());
        }
        for (old, new) in [(&cell, &cell), (&spared, &spared), (&unasked, &cell)] {
            assert_eq!(lacking(old, new), []);
        }
    }

    /// Against none of 60, five have p = 0.057 and six 0.027; their intervals meet up to seven.
    #[test]
    fn six_runs_of_sixty_that_lose_writes_are_worse_than_none() {
        let commoner = |events| is_commoner(&rare(events, 60), &rare(0, 60));
        assert_eq!([0, 5, 6].map(commoner), [false, false, true]);
        assert!(!is_commoner(&rare(0, 60), &rare(6, 60)));
    }

    #[test]
    fn who_diverges_where_two_only_believed_is_worse() {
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
    fn who_loses_in_every_run_as_before_but_more_is_worse() {
        let losing = |least_s: u64, later_s: u64| {
            let mut comparison = sample::comparison(40);
            for (nth, record) in (0..).zip(&mut comparison.records[1]) {
                let loss = record.services[0].measure.loss.as_mut().expect("it writes");
                (loss.lost_ops, loss.rpo) = (1, Some(SimDuration::from_secs(least_s + nth)));
                (loss.rpo_at_least, loss.later) = (false, SimDuration::from_secs(later_s));
            }
            summarize(&comparison).cells.remove(1).services.remove(0)
        };
        let worse = [0, 61, 3_600].map(|least_s| loses_more(&losing(60, 0), &losing(least_s, 0)).0);
        assert_eq!(worse, [Some(false), Some(false), Some(true)]);
        assert_eq!(loses_more(&losing(60, 0), &losing(60, 600)).0, Some(true), "after the fault");
        let lost_all = ServiceSummary { rpo_at_least: true, ..losing(60, 0) };
        let worse = [60, 3_600].map(|least_s| loses_more(&lost_all, &losing(least_s, 0)).0);
        assert_eq!(worse, [Some(false), None]);
    }

    #[test]
    fn a_design_whose_writes_cannot_be_read_back_is_not_found_to_be_as_good() {
        let mut cells = summarize(&sample::comparison(40)).cells;
        let old = cells.remove(1).services.remove(0);
        let new = ServiceSummary { rpo_censored: 40, lost: rare(0, 0), ..old.clone() };
        assert_eq!([&old, &new].map(|one| loses_more(&old, one).0), [Some(false), None]);
    }

    #[test]
    fn a_baseline_that_once_was_not_back_does_not_excuse_everything() {
        let lasting = |seconds: u64, never: usize| {
            let mut comparison = sample::comparison(60);
            let span = SimDuration::from_secs(seconds);
            for (nth, record) in comparison.records[1].iter_mut().enumerate() {
                let rto = if nth < never { Rto::LongerThan(span) } else { Rto::Lasted(span) };
                record.services[0].measure.rto = rto;
            }
            summarize(&comparison).cells.remove(1).services.remove(0)
        };
        let worse = |(seconds, never)| {
            slower(&lasting(7, 1), &lasting(seconds, never), Level::P95, |one| one.rto.p95).0
        };
        assert_eq!([(7, 1), (300, 0), (7, 60)].map(worse), [Some(false), None, Some(true)]);
        // Nor does one whose quantile itself is not back.
        let worse =
            |never| slower(&lasting(7, 6), &lasting(7, never), Level::P95, |one| one.rto.p95).0;
        assert_eq!([7, 60].map(worse), [Some(false), Some(true)]);
        // Nor one that was not watched for as long as the other takes.
        let worse = |s| slower(&lasting(90, 60), &lasting(s, 0), Level::P95, |one| one.rto.p95).0;
        assert_eq!([60, 300].map(worse), [Some(false), None]);
    }

    #[test]
    fn one_loss_more_is_not_worse_but_a_reason_to_look_on() {
        let mut summary = summarize(&sample::comparison(40));
        summary.cells.truncate(1);
        summary.cells[0].services[0].lost = rare(0, 40);
        let mut new = CellSummary { architecture: "new".into(), ..summary.cells[0].clone() };
        summary.cells.push(new.clone());
        assert!(!leans_worse(&summary, &[Criterion::Rpo, Criterion::SplitBrain]));
        new.services[0].lost = rare(1, 40);
        summary.cells[1] = new;
        assert_eq!(judge(&summary, &[Criterion::Rpo])[0].worse, Some(false));
        let leans =
            [Criterion::Rpo, Criterion::SplitBrain].map(|one| leans_worse(&summary, &[one]));
        assert_eq!(leans, [true, false]);
    }
}
