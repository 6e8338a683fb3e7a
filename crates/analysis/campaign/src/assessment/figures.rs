//! Turns the runs of one design under one disaster into figures.
//!
//! [`CellFigures::of`] is the only such function, so every command gives the same runs the same
//! RTO, RPO and split brain. It reads the records and never edits them.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;
use hadr_measure::model_limit::Understated;
use hadr_measure::quantile::Level;
use serde::Serialize;

use super::downtime::mean;
use super::estimated::Estimated;
use super::{Headline, Impact, Sample, Samples, ServiceFigures, Targets, split_brain};
use crate::case::Case;
use crate::compare::counted_runs;
use crate::grade::Grade;
use crate::rto_level::{ByLevel, RtoLevel};
use hadr_recovery::basis::is_repair;
use hadr_recovery::{
    Figure, FigureKind, LabelledPhase, OperatorTime, RecoveryModel, Seconds, resolution,
};

/// The results of one design under one disaster.
#[derive(Clone)]
pub struct CellFigures {
    pub runs: usize,
    /// At the level that the targets select. Verdicts come from these.
    pub samples: Samples,
    /// At the level and percentile of the targets.
    pub headline: RecoveryTimes,
    /// At the 95th percentile.
    pub full_recovery: RecoveryTimes,
    /// The longest interruption in each run.
    pub service_rto: Sample,
    /// The sum of a service's interruptions in each run.
    pub service_downtime: Sample,
    pub(super) p95_service_rto: Figure,
    pub(super) p95_service_downtime: Figure,
    /// Of the worst service in the worst run.
    pub rpo: Figure,
    pub rpo_phases: Vec<LabelledPhase>,
    /// Of the run at the percentile of the targets.
    pub tail_rpo_phases: Vec<LabelledPhase>,
    /// The services that are known to lose acknowledged writes in some run.
    pub lossy_services: BTreeSet<String>,
    pub split_brain: Grade,
    /// Why the real cluster could diverge, whatever the runs show.
    pub split_brain_limit: Option<String>,
    /// The longest degradation of any service in any run.
    pub degraded: SimDuration,
    /// Whether in some run a service recovers only after a restart or a replacement of hardware.
    pub needs_repair: bool,
    pub services: BTreeMap<String, ServiceFigures>,
    /// The service that has `rpo`.
    pub(super) rpo_service: Option<String>,
    /// The mean time in which any service lacks its full recovery.
    pub(super) downtime: SimDuration,
    /// The runs with permanent loss, and all runs that count.
    pub(super) permanent_runs: (u64, u64),
}

/// The recovery times at one level and percentile.
#[derive(Clone, Serialize)]
pub struct RecoveryTimes {
    /// Of the slowest service, in the run at the percentile.
    pub rto: Figure,
    pub rto_service: String,
    pub rto_phases: Vec<LabelledPhase>,
    pub rto_by_service: BTreeMap<String, Figure>,
    /// The worst RTO among the services that recover without an operator.
    pub unaided_rto: Option<Figure>,
    /// Whether the RTO includes an assumed repair time, or the usual repair does not work.
    pub needs_operator: bool,
}

fn has_computed_phase(phases: &[LabelledPhase]) -> bool {
    phases.iter().any(|phase| phase.computed)
}

/// The figure at the 95th percentile.
fn p95(sample: &Sample) -> Figure {
    sample.at_rank(Level::P95.rank(sample.runs().max(1)))
}

impl RecoveryTimes {
    pub const UNKNOWN: RecoveryTimes = RecoveryTimes {
        rto: Figure::UNKNOWN,
        rto_service: String::new(),
        rto_phases: Vec::new(),
        rto_by_service: BTreeMap::new(),
        unaided_rto: None,
        needs_operator: false,
    };

    /// Whether a service is slower than in `other` by more than a fifth and two seconds. Smaller
    /// differences are common between seeds.
    pub fn is_slower_than(&self, other: &RecoveryTimes) -> bool {
        let ms = |figure: Figure| figure.s.map_or(u64::MAX / 2, |rto| rto.0.as_millis());
        // A bound only says how often the service was probed.
        let is_slower = |(own, other): (Figure, Figure)| {
            own.kind != FigureKind::Below && ms(other) + ms(other) / 5 + 2_000 < ms(own)
        };
        // A service that waits for a repair either way must not hide the others.
        is_slower((self.rto, other.rto))
            || self.needs_operator
                && other.needs_operator
                && self.unaided_rto.zip(other.unaided_rto).is_some_and(is_slower)
    }

    fn of(runs: &Estimated<'_>, model: &RecoveryModel, pick: impl Fn(&Sample) -> Figure) -> Self {
        let rto = pick(&runs.samples().rto);
        let rto_phases = runs.rto_phases(rto);
        let own_rto = |name: &str| (name.to_owned(), pick(&runs.samples_of(name).rto));
        let unaided = runs.estimates().filter(|one| !has_computed_phase(&one.rto_phases));
        let is_beyond_repair = || runs.records().any(|record| model.has_failed_repair(record));
        RecoveryTimes {
            rto,
            rto_service: runs.slowest_service(rto),
            rto_by_service: runs.service_names().into_iter().map(own_rto).collect(),
            unaided_rto: unaided.map(|one| one.rto).filter(|rto| rto.s.is_some()).max(),
            needs_operator: has_computed_phase(&rto_phases)
                || rto == Figure::UNKNOWN && is_beyond_repair(),
            rto_phases,
        }
    }
}

impl CellFigures {
    /// Without runs in which the disaster struck, every figure is unknown.
    pub fn of(case: &Case, targets: &Targets) -> CellFigures {
        let Case { model, runs, .. } = case;
        let estimated = ByLevel::from_fn(|level| {
            Estimated::for_targets(case, model, (level, targets.confidence))
        });
        let restated = |level, time| estimated[level].restated((case, model, level), time);
        let summed = restated(RtoLevel::Service, OperatorTime::P95);
        let strict = &restated(RtoLevel::FullRecovery, OperatorTime::P95);
        let longest = Estimated::clone(&summed).longest_only();
        let chosen = &estimated[targets.level()];
        let tail = |sample: &Sample| sample.tail(targets.confidence);

        let service = |name: &str| {
            let samples = chosen.samples_of(name);
            let measured = strict.records().flat_map(|run| &run.services);
            let own = measured.filter(|service| service.name == name);
            let levels = strict.records().filter_map(|run| run.evidence.services.get(name));
            let figures = ServiceFigures {
                rto: p95(&strict.samples_of(name).rto),
                rpo: samples.rpo.worst(),
                resolution_s: own.map(|service| Seconds(resolution(&service.measure))).max(),
                service_rto: Some(p95(&longest.samples_of(name).rto)),
                service_downtime: Some(p95(&summed.samples_of(name).rto)),
                headline: Some(Headline::of(&samples, targets.confidence)),
                impact: Impact::of(levels),
            };
            (name.to_owned(), figures)
        };

        let samples = chosen.samples();
        let rpo = samples.rpo.worst();
        let with_rpo = |rpo| chosen.with_rpo(rpo);
        let rpo_phases = |rpo| with_rpo(rpo).map(|it| it.rpo_phases.clone()).unwrap_or_default();
        let lossy = chosen.estimates().filter(|estimate| is_loss(estimate.rpo));
        let levels = counted_runs(runs.records()).flat_map(|run| run.evidence.services.values());
        let degraded = levels.filter_map(|level| Some(level.degradation?.duration));
        let mut hidden = strict.records().flat_map(|run| run.limits_on(Understated::SplitBrain));
        CellFigures {
            runs: runs.count(),
            headline: RecoveryTimes::of(chosen, model, tail),
            full_recovery: RecoveryTimes::of(strict, model, p95),
            service_rto: estimated.service.clone().longest_only().samples().rto,
            service_downtime: estimated.service.samples().rto,
            p95_service_rto: p95(&longest.samples().rto),
            p95_service_downtime: p95(&summed.samples().rto),
            rpo,
            rpo_phases: rpo_phases(rpo),
            tail_rpo_phases: rpo_phases(tail(&samples.rpo)),
            rpo_service: with_rpo(rpo).map(|estimate| estimate.service.clone()),
            lossy_services: lossy.map(|estimate| estimate.service.clone()).collect(),
            split_brain: split_brain::worst(model, runs.records()),
            split_brain_limit: hidden.next().map(|limit| limit.reason.clone()),
            degraded: degraded.max().unwrap_or_default(),
            needs_repair: chosen.estimates().flat_map(|it| &it.rto_phases).any(is_repair),
            services: strict.service_names().into_iter().map(service).collect(),
            downtime: mean(restated(RtoLevel::FullRecovery, OperatorTime::Mean).downtimes()),
            permanent_runs: strict.permanent_runs(),
            samples,
        }
    }
}

/// Whether acknowledged writes are known to be lost.
pub fn is_loss(rpo: Figure) -> bool {
    rpo != Figure::UNKNOWN && !rpo.meets(Seconds::default())
}

/// The time to full recovery, if the RTO target holds at the service level but not for that time.
pub fn full_recovery_miss(case: &Case, targets: &Targets) -> Option<Figure> {
    let target = targets.rto(case.model.class()).filter(|_| !targets.full_recovery)?;
    let model = case.model.with_operator_time(targets.confidence.operator_time());
    let sample = |level| Estimated::new(case, &model, level).samples().rto;
    let is_met =
        |sample: &Sample| sample.verdict(target, targets.confidence).is_met() == Some(true);
    let strict = sample(RtoLevel::FullRecovery);
    let tail = strict.tail(targets.confidence);
    // A time within the target is no miss, although it is too uncertain to pass.
    let figure = if tail.s.is_some_and(|time| time <= target) { Figure::UNKNOWN } else { tail };
    (!is_met(&strict) && is_met(&sample(RtoLevel::Service))).then_some(figure)
}

/// Whether some service stayed down until an operator acted, in every run.
pub fn always_needs_operator(case: &Case) -> bool {
    let estimated = Estimated::new(case, &case.model, RtoLevel::Service);
    let needing = estimated.runs().filter(|(record, estimates)| {
        estimates.iter().any(|estimate| has_computed_phase(&estimate.rto_phases))
            || case.model.has_failed_repair(record)
    });
    needing.count() == case.runs.count()
}
