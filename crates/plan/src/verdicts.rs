//! Tests a finalist against its targets, by the rules of `hadr compare`.

use std::ops::Range;
use std::rc::Rc;

use hadr_campaign::assessment::{Confidence, Sample, TargetVerdict, Targets};
use hadr_campaign::internal::{CellFigures, Grade, next_run_count};
use hadr_campaign::recovery::{Figure, Seconds};
use hadr_core::engine::time::SimDuration;

use crate::design::Timeouts;
use crate::estate::{Measure, Target};
use crate::finalist::{Computed, Finalist, Part};
use crate::lab::Lab;
use crate::lessons::{Lesson, Miss};
use crate::outcome::Rejection;
use crate::phases::measured;
use crate::{Disaster, PlanError};

/// Two misses in two runs already rule a design out.
pub(crate) const SCREENING_RUNS: u64 = 2;
/// Longer than TCP and HDFS take to give up on a lost host, so it may never end.
const LASTING_DEGRADATION: SimDuration = SimDuration::from_secs(1_200);

/// How many runs decide a verdict.
#[derive(Clone, Copy)]
pub(crate) struct Rule {
    pub(crate) first_seed: u64,
    pub(crate) runs: u64,
    /// Without it, no runs are added and a provisional verdict counts.
    pub(crate) max_runs: Option<u64>,
    pub(crate) confidence: Confidence,
    /// Whether default timeouts give way to tuned ones at the first sign of trouble.
    pub(crate) may_defer: bool,
}

impl Rule {
    /// The search has learned from the screening runs, so they cannot confirm its result.
    pub(crate) const fn fresh_seeds(&self, runs: u64) -> Range<u64> {
        self.first_seed + SCREENING_RUNS..self.first_seed + SCREENING_RUNS + runs
    }

    fn next_count(&self, runs: u64) -> Option<u64> {
        let limit = self.max_runs.filter(|limit| runs < *limit)?;
        Some(next_run_count(runs, self.confidence, limit))
    }
}

/// The results of one application that passed.
pub(crate) struct Passed {
    /// By disaster.
    pub(crate) cells: Vec<(Rc<CellFigures>, TargetVerdict)>,
    pub(crate) write_latency: Option<(String, SimDuration)>,
}

pub(crate) enum Stop {
    /// The application at `part` fails.
    Rejected {
        part: usize,
        lesson: Lesson,
        rejection: Box<Rejection>,
    },
    /// Tuned timeouts cost the same, and should be tried first.
    Deferred,
    Error(PlanError),
}

impl From<PlanError> for Stop {
    fn from(error: PlanError) -> Stop {
        Stop::Error(error)
    }
}

pub(crate) fn sample(figures: &CellFigures, measure: Measure) -> &Sample {
    if measure == Measure::Rto { &figures.samples.rto } else { &figures.samples.rpo }
}

/// The figure to which the target applies, with what the scenario does not know.
pub(crate) fn tail(
    figures: &CellFigures,
    computed: &Computed,
    measure: Measure,
    confidence: Confidence,
) -> Figure {
    let mut figure = sample(figures, measure).tail(confidence);
    figure.s = figure.s.map(|own| Seconds(own.0.saturating_add(computed.added(measure))));
    figure
}

struct Judge<'a> {
    finalist: &'a Finalist<'a>,
    rule: &'a Rule,
}

/// Screens every application, and then adds fresh runs until each verdict is decided.
pub(crate) fn test(
    finalist: &Finalist<'_>,
    rule: &Rule,
    suspects: &[Disaster],
    lab: &mut Lab<'_>,
) -> Result<Vec<Passed>, Stop> {
    let (judge, mut results) = (Judge { finalist, rule }, Vec::new());
    let screening = rule.first_seed..rule.first_seed + SCREENING_RUNS;
    for (at, part) in finalist.parts.iter().enumerate() {
        let write_latency = judge.write_latency(at, lab)?;
        // A disaster that has ruled out other designs is the cheapest way to rule out this one.
        let all = 0..part.computed.len();
        let first = Vec::from_iter(
            all.clone().filter(|it| suspects.contains(&part.computed[*it].disaster)),
        );
        judge.cells("screening", at, &first, screening.clone(), false, lab)?;
        let cells =
            judge.cells("screening", at, &Vec::from_iter(all), screening.clone(), false, lab)?;
        let cells =
            cells.into_iter().map(|(figures, _)| (figures, TargetVerdict::ProvisionallyMet));
        results.push(Passed { cells: cells.collect(), write_latency });
    }

    let mut next = Some(rule.runs);
    while let Some(runs) = next {
        next = rule.next_count(runs);
        for (at, Passed { cells, .. }) in results.iter_mut().enumerate() {
            let open =
                Vec::from_iter((0..cells.len()).filter(|it| cells[*it].1 != TargetVerdict::Met));
            let judged = judge.cells(
                "confirming",
                at,
                &open,
                rule.fresh_seeds(runs),
                next.is_none(),
                lab,
            )?;
            open.into_iter().zip(judged).for_each(|(index, cell)| cells[index] = cell);
        }
    }
    Ok(results)
}

impl Judge<'_> {
    fn rejection(&self, part: &Part<'_>, verdict: TargetVerdict) -> Box<Rejection> {
        let shape = part.subject.shape();
        Box::new(Rejection {
            annual_cost: self.finalist.candidate.annual_cost,
            application: part.subject.application.name.clone(),
            protection: part.subject.choice.protection(),
            is_automatic: shape.standby.map(|standby| standby.is_automatic),
            timeouts: shape.timeouts,
            disaster: None,
            measure: None,
            figure: Figure::UNKNOWN,
            target_s: None,
            verdict,
            unknown_because: None,
            longest_phase: None,
        })
    }

    fn write_latency(
        &self,
        at: usize,
        lab: &mut Lab<'_>,
    ) -> Result<Option<(String, SimDuration)>, Stop> {
        let part = &self.finalist.parts[at];
        let limit = part.targets.get(Target::WRITE_LATENCY);
        if limit.is_none() && !part.subject.choice.is_stretched {
            return Ok(None);
        }
        let measured = lab.write_latency(part, self.rule.first_seed)?;
        let Some(limit) = limit else { return Ok(measured) };
        let p99 = measured.as_ref().map(|(_, p99)| *p99);
        if p99.is_some_and(|p99| p99 <= limit) {
            return Ok(measured);
        }

        let mut rejection =
            self.rejection(part, p99.map_or(TargetVerdict::Unknown, |_| TargetVerdict::Missed));
        (rejection.measure, rejection.target_s) =
            (Some(Measure::WriteLatency), Some(Seconds(limit)));
        rejection.figure = p99.map_or(Figure::UNKNOWN, hadr_campaign::internal::figure);
        rejection.unknown_because = p99.is_none().then(|| "no write was acknowledged".to_owned());
        Err(Stop::Rejected { part: at, lesson: Lesson::WriteLatency(p99), rejection })
    }

    /// Runs and judges some disasters of one application. `is_last` says that no runs will follow.
    fn cells(
        &self,
        step: &str,
        at: usize,
        indexes: &[usize],
        seeds: Range<u64>,
        is_last: bool,
        lab: &mut Lab<'_>,
    ) -> Result<Vec<(Rc<CellFigures>, TargetVerdict)>, Stop> {
        let part = &self.finalist.parts[at];
        let disasters = Vec::from_iter(indexes.iter().map(|index| part.computed[*index].disaster));
        let figures = lab.figures(step, part, &disasters, seeds)?;
        let cells = Vec::from_iter(indexes.iter().zip(figures).map(|(index, figures)| {
            let (verdict, measure) = self.verdict(part, &part.computed[*index], &figures);
            (&part.computed[*index], figures, verdict, measure)
        }));

        let allows_divergence = part.subject.estate.options.allows_divergence;
        if let Some((computed, ..)) =
            cells.iter().find(|it| it.1.split_brain == Grade::Divergence && !allows_divergence)
        {
            let mut rejection = self.rejection(part, TargetVerdict::Missed);
            rejection.disaster = Some(computed.disaster);
            return Err(Stop::Rejected { part: at, lesson: Lesson::Diverges, rejection });
        }

        let fails = |verdict| match verdict {
            TargetVerdict::Met => false,
            TargetVerdict::ProvisionallyMet => is_last && self.rule.max_runs.is_some(),
            TargetVerdict::ProvisionallyMissed => is_last,
            TargetVerdict::Unknown | TargetVerdict::Missed | _ => true,
        };
        let failed = cells.iter().filter(|cell| fails(cell.2)).max_by_key(|cell| cell.2);
        let is_doubtful = cells.iter().any(|(computed, figures, verdict, _)| {
            figures.needs_repair
                || LASTING_DEGRADATION < figures.degraded
                || TargetVerdict::ProvisionallyMet < *verdict
                || self.has_miss(part, computed, figures)
        });
        let may_defer = self.rule.may_defer && part.subject.frame.timeouts == Timeouts::Default;
        match failed {
            Some((computed, figures, verdict, measure))
                if *verdict == TargetVerdict::Missed || !may_defer =>
            {
                Err(self.miss(at, computed, figures, *verdict, *measure))
            }
            _ if may_defer && (is_doubtful || failed.is_some()) => Err(Stop::Deferred),
            _ => Ok(cells.into_iter().map(|(_, figures, verdict, _)| (figures, verdict)).collect()),
        }
    }

    /// The targets of a disaster, less what is added to the scenario's results.
    fn limits(
        &self,
        part: &Part<'_>,
        computed: &Computed,
    ) -> impl Iterator<Item = (Measure, Seconds)> {
        let limit = |measure| {
            let limit = part.targets.get(Target::of(measure, computed.disaster.class()))?;
            Some((measure, Seconds(limit.saturating_sub(computed.added(measure)))))
        };
        [Measure::Rpo, Measure::Rto].map(limit).into_iter().flatten()
    }

    fn has_miss(&self, part: &Part<'_>, computed: &Computed, figures: &CellFigures) -> bool {
        self.limits(part, computed)
            .any(|(measure, limit)| 0 < sample(figures, measure).runs_over(limit))
    }

    /// The worse verdict of both measures, and its measure.
    fn verdict(
        &self,
        part: &Part<'_>,
        computed: &Computed,
        figures: &CellFigures,
    ) -> (TargetVerdict, Measure) {
        let verdicts = self.limits(part, computed).map(|(measure, limit)| {
            let only = |wanted| (measure == wanted).then_some(limit.0);
            let mut targets = Targets::new(only(Measure::Rto), only(Measure::Rpo), None);
            targets.confidence = self.rule.confidence;
            (figures.samples.verdict(computed.disaster.class(), &targets), measure)
        });
        verdicts.max_by_key(|(verdict, _)| *verdict).unwrap_or((TargetVerdict::Met, Measure::Rto))
    }

    fn miss(
        &self,
        at: usize,
        computed: &Computed,
        figures: &CellFigures,
        verdict: TargetVerdict,
        measure: Measure,
    ) -> Stop {
        let (part, confidence) = (&self.finalist.parts[at], self.rule.confidence);
        let (own, added) = (sample(figures, measure), computed.added(measure));
        let limit = part.targets.limit(measure, computed.disaster.class());
        let better = own.thresholds(confidence).into_iter().filter(|it| it.verdict < verdict);
        let least_target =
            better.map(|it| it.from_s.0.saturating_add(added)).find(|it| limit < *it);
        let never_returns =
            verdict == TargetVerdict::Unknown && figures.samples.rto.unknown_because().is_some();
        let (choice, is_permanent) =
            (part.subject.choice, figures.samples.rpo.worst() == Figure::PERMANENT);
        let miss = Miss {
            disaster: computed.disaster,
            measure,
            computed: computed.figure(measure),
            least_target: least_target.filter(|_| !never_returns),
            backups: is_permanent.then_some((choice.has_local_backups, choice.remote_backups)),
        };

        let mut rejection = self.rejection(part, verdict);
        (rejection.disaster, rejection.measure) = (Some(computed.disaster), Some(measure));
        rejection.figure = if is_permanent {
            Figure::PERMANENT
        } else {
            tail(figures, computed, measure, confidence)
        };
        rejection.target_s = Some(Seconds(limit));
        let phases = measured(self.rule, part, computed, figures, measure).phases;
        rejection.longest_phase = phases.into_iter().max_by_key(|it| it.s).map(|it| it.name);
        let reason = own.unknown_because().or(figures.samples.rto.unknown_because());
        let unresolved = (verdict == TargetVerdict::Unknown)
            .then_some("the target is below the resolution of the simulated requests");
        rejection.unknown_because = reason.or(unresolved).map(str::to_owned);
        Stop::Rejected { part: at, lesson: Lesson::Misses(miss), rejection }
    }
}
