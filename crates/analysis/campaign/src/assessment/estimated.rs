//! The runs of one cell at one level, each with the RTO and RPO of its services.

use std::borrow::Cow;
use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_measure::rto_level::RtoLevel;
use hadr_recovery::basis::with_operator_phases;
use hadr_recovery::{
    Estimate, Figure, FigureKind, LabelledPhase, OperatorTime, RecoveryModel, Seconds,
    measure_with, resolution,
};
use hadr_runner::Record;
use hadr_runner::measurement::Measurement;
use hadr_runner::record::FaultRecord;

use super::downtime::any_service_down;
use super::impact::further_interruptions;
use super::{Confidence, Samples};
use crate::case::Case;
use crate::compare::counted_runs;

/// A job takes so long that it could hide an outage of 40 s. Submissions need the same
/// ResourceManager and are probed far more often, so they give the bound unless a worker failed.
const COARSE_SERVICE: &str = "yarn-job";
const FINE_SERVICE: &str = "yarn-submit";
const WORKER_ROLE: &str = "nodemanager";

/// One run. Its three lists have one entry for each service, in the order of the record.
#[derive(Clone)]
struct Run<'a> {
    record: &'a Record,
    measurements: Vec<Measurement<'a>>,
    estimates: Vec<Estimate>,
    /// The figure of each service, as it counts towards the worst of the run.
    rtos: Vec<Figure>,
    /// Whether the site returned first only because the operators were slower than the percentile.
    /// Such a run says nothing about that percentile.
    is_outpaced: bool,
}

/// The same runs with other times for the operators than those of a percentile.
#[derive(Clone)]
struct OtherSpeeds<'a> {
    median: Estimated<'a>,
    as_simulated: Estimated<'a>,
}

/// Holds only the runs that count, and none if no fault was injected.
#[derive(Clone)]
pub(super) struct Estimated<'a> {
    case: &'a Case,
    /// That of `case`, or a variant with other assumptions.
    model: &'a RecoveryModel,
    pub(super) level: RtoLevel,
    runs: Vec<Run<'a>>,
    /// `None` if they would not differ.
    at_other_speeds: Option<Box<OtherSpeeds<'a>>>,
}

/// The share of the runs in which something happened.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RunCount {
    pub(super) runs: u64,
    pub(super) of: u64,
}

/// The RTO of each service of a run, with the tighter bound for [`COARSE_SERVICE`].
fn with_finer_bound(record: &Record, estimates: &[Estimate]) -> Vec<Figure> {
    let fine = record.services.iter().find(|service| service.name == FINE_SERVICE);
    let bound = fine.map(|service| Seconds(resolution(&service.measure)));
    Vec::from_iter(estimates.iter().map(|Estimate { service, rto, .. }| {
        let is_coarse_bound = service == COARSE_SERVICE && rto.kind == FigureKind::Below;
        if is_coarse_bound && bound.is_some() { Figure { s: bound, ..*rto } } else { *rto }
    }))
}

impl<'a> Estimated<'a> {
    /// Gives the operators the time of the percentile to which targets apply. The median and the
    /// worst figure of the samples do not depend on that percentile.
    pub(super) fn for_targets(
        case: &'a Case,
        model: &'a RecoveryModel,
        level: RtoLevel,
        confidence: Confidence,
    ) -> Self {
        let at_speed = |time| Estimated::new(case, model, level, time);
        let at_other_speeds = case.has_manual_failover().then(|| {
            Box::new(OtherSpeeds {
                median: at_speed(OperatorTime::MEDIAN),
                as_simulated: at_speed(OperatorTime::AsSimulated),
            })
        });
        Estimated { at_other_speeds, ..at_speed(confidence.operator_time()) }
    }

    /// The same runs with another time for the operators.
    pub(super) fn with_operator_time(&self, time: OperatorTime) -> Cow<'_, Self> {
        match self.case.has_manual_failover() {
            true => Cow::Owned(Estimated::new(self.case, self.model, self.level, time)),
            false => Cow::Borrowed(self),
        }
    }

    pub(super) fn new(
        case: &'a Case,
        model: &'a RecoveryModel,
        level: RtoLevel,
        operator_time: OperatorTime,
    ) -> Self {
        let records = case.runs.records();
        let is_injected = !records.iter().all(Record::faults_were_ineffective);

        // The finer bound holds for jobs only if no worker failed; see `COARSE_SERVICE`.
        let mut services = records.iter().flat_map(|record| &record.services);
        let has_jobs = services.any(|service| service.name == COARSE_SERVICE);
        let are_workers_spared =
            has_jobs && case.scenario.is_some() && !case.roles_hit().contains(WORKER_ROLE);

        // A run is restated if its failover can be retimed for these operators. Unless some run
        // can be, no run is set aside as outpaced.
        let timed = model.with_operator_time(operator_time);
        let is_quantile = matches!(operator_time, OperatorTime::Quantile(_));
        let is_any_restated = is_quantile && counted_runs(records).any(|run| timed.restates(run));

        let runs = counted_runs(records).filter(|_| is_injected).map(|record| {
            let measurements = Vec::from_iter(record.measurements(level));
            let estimates = measurements.iter().map(|measured| timed.estimate(record, measured));
            let estimates = Vec::from_iter(estimates);
            let rtos = match are_workers_spared {
                true => with_finer_bound(record, &estimates),
                false => estimates.iter().map(|estimate| estimate.rto).collect(),
            };
            let is_outpaced =
                is_any_restated && !timed.restates(record) && timed.has_slower_operators(record);
            Run { record, measurements, estimates, rtos, is_outpaced }
        });
        Estimated { case, model, level, runs: runs.collect(), at_other_speeds: None }
    }

    /// Reduces each RTO from the sum of the interruptions to the longest one.
    pub(super) fn longest_only(mut self) -> Self {
        assert_eq!(self.level, RtoLevel::Service, "only the service level adds up interruptions");
        self.at_other_speeds = self.at_other_speeds.map(|others| {
            Box::new(OtherSpeeds {
                median: others.median.longest_only(),
                as_simulated: others.as_simulated.longest_only(),
            })
        });

        for Run { record, estimates, rtos, .. } in &mut self.runs {
            for (Estimate { service, rto, .. }, counted) in estimates.iter_mut().zip(rtos) {
                let level = record.evidence.services.get(service).filter(|level| !level.is_down());
                let Seconds(further) = level.map(further_interruptions).unwrap_or_default();
                for figure in [rto, counted] {
                    figure.s = figure.s.map(|Seconds(sum)| Seconds(sum.saturating_sub(further)));
                }
            }
        }
        self
    }

    /// Of the worst service in each run.
    pub(super) fn samples(&self) -> Samples {
        let mut samples = self.no_samples(Self::samples);
        for Run { record, measurements, estimates, rtos, .. } in self.sampled_runs() {
            let with_rto = |(estimate, &rto): (&Estimate, _)| Estimate { rto, ..estimate.clone() };
            let counted = Vec::from_iter(estimates.iter().zip(rtos).map(with_rto));
            samples.add(record, measurements.iter().zip(&counted));
        }
        samples
    }

    pub(super) fn samples_of(&self, service: &str) -> Samples {
        let mut samples = self.no_samples(|other| other.samples_of(service));
        for Run { record, measurements, estimates, .. } in self.sampled_runs() {
            let services = measurements.iter().zip(estimates);
            samples.add(record, services.filter(|(_, estimate)| estimate.service == service));
        }
        samples
    }

    /// Omits the [outpaced](Run::is_outpaced) runs. One with an unknown figure or a permanent loss
    /// still counts, since it decides a verdict.
    fn sampled_runs(&self) -> impl Iterator<Item = &Run<'a>> {
        let has_values = |estimate: &Estimate| estimate.rto.s.is_some() && estimate.rpo.s.is_some();
        self.runs
            .iter()
            .filter(move |run| !(run.is_outpaced && run.estimates.iter().all(has_values)))
    }

    /// Samples without runs, which have their median and worst figure from the other speeds.
    fn no_samples(&self, samples_at: impl Fn(&Self) -> Samples) -> Samples {
        let mut samples = Samples::default();
        if let Some(others) = &self.at_other_speeds {
            let (typical, simulated) =
                (samples_at(&others.median), samples_at(&others.as_simulated));
            samples.rto.set_extremes(&typical.rto, &simulated.rto);
            samples.rpo.set_extremes(&typical.rpo, &simulated.rpo);
        }
        samples
    }

    /// The last estimate that has `rpo`, which may be the worst figure of the runs as simulated.
    pub(super) fn with_rpo(&self, rpo: Figure) -> Option<&Estimate> {
        let at_this_speed = self.estimates().filter(|estimate| estimate.rpo == rpo).last();
        at_this_speed.or_else(|| self.at_other_speeds.as_ref()?.as_simulated.with_rpo(rpo))
    }

    pub(super) fn records(&self) -> impl Iterator<Item = &'a Record> {
        self.runs.iter().map(|run| run.record)
    }

    /// Each run, with the estimates of its services.
    pub(super) fn runs(&self) -> impl Iterator<Item = (&'a Record, &[Estimate])> {
        self.runs.iter().map(|run| (run.record, &run.estimates[..]))
    }

    pub(super) fn estimates(&self) -> impl Iterator<Item = &Estimate> {
        self.runs.iter().flat_map(|run| &run.estimates)
    }

    pub(super) fn service_names(&self) -> BTreeSet<&str> {
        self.estimates().map(|estimate| estimate.service.as_str()).collect()
    }

    /// Whether in some run a repair was simulated, and left a service down.
    pub(super) fn has_failed_repair(&self) -> bool {
        self.records().any(|record| self.model.has_failed_repair(record))
    }

    /// The last run and service that have `rto`.
    fn with_rto(&self, rto: Figure) -> Option<(&Run<'a>, &Estimate)> {
        self.runs.iter().rev().find_map(|run| {
            let index = run.rtos.iter().rposition(|service_rto| *service_rto == rto)?;
            Some((run, &run.estimates[index]))
        })
    }

    /// Empty if `rto` is unknown because a service served no request.
    pub(super) fn slowest_service(&self, rto: Figure) -> String {
        self.with_rto(rto).map(|(_, estimate)| estimate.service.clone()).unwrap_or_default()
    }

    pub(super) fn rto_phases(&self, rto: Figure) -> Vec<LabelledPhase> {
        let Some((run, slowest)) = self.with_rto(rto) else { return Vec::new() };
        with_operator_phases(slowest, &run.estimates)
    }

    /// Whether the service with `rto` was down for about as long as the longest fault lasted.
    pub(super) fn lasts_whole_fault(&self, rto: Figure) -> bool {
        let Some((run, estimate)) = self.with_rto(rto) else { return false };
        // Without phases, the figure is only a bound.
        if estimate.rto_phases.is_empty() {
            return false;
        }

        let longest_fault = run.record.failures().filter_map(FaultRecord::length).max();
        let (Some(Seconds(outage)), Some(longest_fault)) = (rto.s, longest_fault) else {
            return false;
        };
        // After the fault ends, the service may need a quarter of that time again to recover.
        let with_recovery = longest_fault.scaled(5, 4);
        (longest_fault..with_recovery).contains(&outage)
    }

    /// By run, the time in which any service is down.
    pub(super) fn downtimes(&self) -> impl Iterator<Item = SimDuration> {
        self.runs.iter().map(|Run { record, measurements, estimates, .. }| {
            let services = measurements.iter().zip(estimates);
            let measures =
                services.map(|(measured, estimate)| measure_with(record, measured, estimate.rto));
            any_service_down(&Vec::from_iter(measures))
        })
    }

    /// The runs in which some data is lost permanently.
    pub(super) fn permanent_losses(&self) -> RunCount {
        let is_permanent =
            |run: &&Run<'_>| run.estimates.iter().any(|estimate| estimate.rpo == Figure::PERMANENT);
        let runs = self.runs.iter().filter(is_permanent).count() as u64;
        RunCount { runs, of: self.runs.len() as u64 }
    }
}
