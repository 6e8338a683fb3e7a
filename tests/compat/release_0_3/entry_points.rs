//! A program that uses the entry points of release 0.3.0. Do not edit it.
//!
//! `paths.rs` pins only names. The type annotations here also pin signatures and fields.

use std::num::NonZeroUsize;
use std::path::Path;

use hadr::campaign::assessment::{Sample, Threshold};
use hadr::campaign::recovery::Seconds;
use hadr::compare::{
    ClassTargets, CompareReport, Confidence, FailureClass, Figure, TargetVerdict, Targets,
};
use hadr::engine::{SimDuration, SimTime};
use hadr::measure::service_level::{Degradation, Interruption, ServiceLevel};
use hadr::plan::{PlanReport, Planner};
use hadr::{Compare, Error, Record};

fn confidence(share_percent: f64, level_percent: f64) -> Confidence {
    let confidence: Option<Confidence> = Confidence::new(share_percent, level_percent);
    let confidence = confidence.unwrap_or_default();
    let _: [f64; 2] = [confidence.share_percent(), confidence.level_percent()];
    let _: usize = confidence.runs_needed();
    let _: u64 = confidence.default_max_runs();
    confidence
}

fn plan(estate: &str, runs: u64, seed: u64, cache_bytes: u64) -> Result<(), Error> {
    let planner: Planner = Planner::of(estate)
        .runs(runs)
        .max_runs(runs)
        .base_seed(seed)
        .confidence(confidence(80.0, 90.0))
        .jobs(NonZeroUsize::MIN)
        .cache_in(Path::new("cache"), cache_bytes)
        .on_progress(|_step: &str, _finished: usize, _total: usize| {});
    let _: [Planner; 3] = [planner.clone(), Planner::of(estate.to_owned()), Planner::example()];
    let _: &(dyn Send + Sync) = &planner;

    let result: Result<PlanReport, Error> = planner.run();
    let report = result?;
    let _ = format!("{:?}", report.clone());
    let _: Option<bool> = report.has_plan;
    let _: bool = report.is_firm;
    let _: Option<u64> = report.annual_cost;
    let _: serde_json::Value = report.json;
    let _: Vec<(String, String)> = report.files;
    Ok(())
}

fn class_targets(rto: SimDuration, rpo: SimDuration) -> Targets {
    let mut by_class = ClassTargets::default();
    by_class.set(FailureClass::Site, rto);
    let _: &[FailureClass] = ClassTargets::CLASSES;
    let _: Option<Seconds> = by_class.get(FailureClass::Site);
    let _: Vec<(FailureClass, Seconds)> = by_class.iter().collect();
    let _: bool = by_class.is_empty();

    let mut targets = Targets::new(Some(rto), Some(rpo), None);
    targets.rto_by_class = by_class;
    targets.rpo_by_class = by_class;
    targets.full_recovery = true;
    targets.confidence = confidence(80.0, 90.0);
    let _: Option<Seconds> = targets.rto(FailureClass::Host);
    let _: Option<Seconds> = targets.rpo(FailureClass::Logical);
    let _: bool = targets.cover(FailureClass::Rack);
    let _: Vec<FailureClass> = targets.named_classes().collect();
    let _: Vec<String> = targets.arguments();
    targets
}

fn compare(design: &str, targets: Targets, max_runs: u64) -> Result<(), Error> {
    let report: CompareReport =
        Compare::of([design, "site-loss.toml"]).targets(targets).max_runs(max_runs).run()?;
    if let Some(answer) = &report.assessment.recommendation {
        let _: bool = answer.firm;
        let _: Option<u64> = answer.max_runs;
        let _: &Vec<String> = &answer.contenders;
    }

    for cell in report.assessment.cells_of(design) {
        let [rto, _]: [&Sample; 2] = [&cell.samples.rto, &cell.samples.rpo];
        let _: [Figure; 3] = [rto.median(), rto.tail(targets.confidence), rto.worst()];
        for Threshold { from_s, verdict, .. } in rto.thresholds(targets.confidence) {
            let _: [TargetVerdict; 2] = [verdict, rto.verdict(from_s, targets.confidence)];
        }

        let verdict: TargetVerdict = cell.samples.verdict(FailureClass::Site, &targets);
        let _: (Option<bool>, bool) = (verdict.is_met(), verdict.is_provisional());
    }
    Ok(())
}

const VERDICTS: [TargetVerdict; 5] = [
    TargetVerdict::Met,
    TargetVerdict::ProvisionallyMet,
    TargetVerdict::Unknown,
    TargetVerdict::ProvisionallyMissed,
    TargetVerdict::Missed,
];

fn service_levels(record: &Record) {
    let _: Record = record.at_service_level();
    for service in &record.services {
        let level: ServiceLevel = record.service_level(service);
        let _: Option<Degradation> = level.degradation;
        for Interruption { from, to, is_open, is_partial, .. } in level.interruptions {
            let _: (SimTime, SimTime, bool, bool) = (from, to, is_open, is_partial);
        }
    }
}
