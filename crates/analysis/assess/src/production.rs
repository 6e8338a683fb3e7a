//! Judges the cluster of an estate's `config` for `hadr plan`, with the failures of `hadr assess`.

use std::ops::Range;

use hadr_campaign::Evaluator;
use hadr_campaign::assessment::Targets;
use hadr_check::Severity;
use hadr_import::Coverage;
use hadr_measure::undecided::Affects;
use hadr_plan::design::{System, Systems};
use hadr_plan::estate::Measure;
use hadr_plan::production::{CLASSES, Gap, Judgement, Tested};
use hadr_recovery::FailureClass;

use crate::cluster::Cluster;
use crate::doubts::{Answer, Difference, Doubt, Remedy, Variants};
use crate::failures::{StandardFailure, is_stand_in};
use crate::guessed::{FACTOR, FACTOR_OPTION};
use crate::inspection::Inspection;
use crate::outcome::Outcome;
use crate::simulator::Simulator;
use crate::{Error, undecided};

/// What the names of each system's services start with.
const SERVICES: [(System, &str); 8] = [
    (System::Hdfs, "hdfs-"),
    (System::Hbase, "hbase-"),
    (System::Kafka, "kafka-"),
    (System::Kudu, "kudu-"),
    (System::Metastore, "hms-"),
    (System::Hive, "hive-"),
    (System::Impala, "sql-"),
    (System::Yarn, "yarn-"),
];

/// For each of `all_targets`, what keeps the cluster's `systems` from meeting them.
///
/// # Errors
/// Fails if the cluster cannot be loaded with the probes, or a run panics.
pub fn gaps(
    inspection: &Inspection,
    systems: Systems,
    all_targets: &[Targets],
    seeds: Range<u64>,
    evaluator: &Evaluator<'_>,
) -> Result<Judgement, Error> {
    let is_used = |service: &String| {
        SERVICES.iter().any(|(system, prefix)| systems.has(*system) && service.starts_with(prefix))
    };
    let services = inspection.scenario.loads.iter().map(|load| load.service.clone());
    let (used, unused): (Vec<_>, Vec<_>) = services.partition(is_used);
    let unused_count = unused.len();
    let cluster = Cluster::probing_all_but(unused, inspection, &evaluator.registry)?;

    let undescribed_systems = undescribed(&cluster, systems, &used);
    let is_complete = undescribed_systems.is_empty();
    let undescribed_gap =
        (!is_complete).then_some(Gap::Undescribed { systems: undescribed_systems });
    // Without a service or a target, there is nothing to simulate.
    if used.is_empty() || all_targets.is_empty() {
        let gaps = vec![undescribed_gap; all_targets.len()];
        return Ok(Judgement { gaps, ..Judgement::default() });
    }

    // One set of runs serves all targets, so none of them may end the sampling early. The first
    // targets then only supply the level and the confidence.
    let first_targets = all_targets[0];
    let simulator = &Simulator { evaluator, targets: first_targets, seeds, may_stop_early: false };
    let cluster = cluster.without_broken_services(simulator)?;
    let (failures, outcomes) = cluster.measure("testing today's cluster", simulator)?;

    let coverage = inspection.source.coverage();
    // `probing_all_but` has listed the unused services as broken, so only further ones count.
    let has_broken_service = cluster.broken_services.len() > unused_count;
    let has_untested_parts = has_broken_service || !undecided::of_input(&coverage).is_empty();

    let mut findings = inspection.report.findings.iter();
    let critical = findings.find(|finding| finding.rule.severity == Severity::Critical);
    let critical = critical.map(|finding| Gap::Critical { rule: finding.rule.id });

    let mut variants = Variants::of(&cluster, simulator);
    let mut gaps = Vec::new();
    for targets in all_targets {
        // A plan does not claim that there is no single point of failure. With `false`, the
        // guesses that could hide one would become doubts.
        let answer = Answer { outcomes: &outcomes, has_single_point: true, targets: *targets };
        let doubts = variants.doubts(&answer)?;
        let miss = certain_miss(&failures, &answer, &doubts, &variants);
        // Whether an operator is needed does not matter to a plan, which asks only about targets.
        let doubt = doubts.iter().find(|doubt| doubt.difference != Difference::Recovers);

        // A definite gap comes first, and then the one that is easiest to settle.
        let definite = miss.or_else(|| critical.clone());
        let open = undescribed_gap.clone().or(doubt.map(unknown));
        gaps.push(definite.or(open).or_else(|| untested(&answer, &coverage, has_untested_parts)));
    }
    Ok(Judgement { gaps, is_complete, tested: tested(&failures, &outcomes, &first_targets) })
}

/// The worst miss that no guess could undo.
fn certain_miss(
    failures: &[StandardFailure],
    Answer { outcomes, targets, .. }: &Answer<'_>,
    doubts: &[Doubt],
    variants: &Variants<'_>,
) -> Option<Gap> {
    let mut undecided = doubts.iter().filter_map(Doubt::undecided);
    let may_meet = undecided.any(|entry| entry.affects == Affects::Misses);
    if !may_meet && let Some(miss) = worst_miss(failures, outcomes, targets) {
        return Some(miss);
    }

    // The files may state a placement that only a variant has simulated.
    if !doubts.iter().any(Doubt::is_certain_miss) {
        return None;
    }
    let (variant_failures, variant_outcomes) = variants.certain_results()?;
    worst_miss(variant_failures, variant_outcomes, targets)
}

/// Set if the runs say nothing about a target, or about a part of the cluster.
fn untested(
    Answer { outcomes, targets, .. }: &Answer<'_>,
    coverage: &Coverage,
    has_untested_parts: bool,
) -> Option<Gap> {
    let is_tested = |class| outcomes.iter().any(|outcome| outcome.class == class);
    let untested_class = targets.named_classes().find(|class| !is_tested(*class));
    let mut covered = outcomes.iter().filter(|outcome| targets.cover(outcome.class));
    let has_unknown = covered.any(|outcome| outcome.meets(targets).is_none());

    // No rack fails unless the files give the racks, which a line of the inventory file can do.
    let placement = coverage.inventory.guesses.iter().find(|guess| guess.role.is_none());
    let racks = placement.filter(|_| untested_class == Some(FailureClass::Rack));
    let line = racks.map(|guess| guess.line.clone());
    (has_untested_parts || untested_class.is_some() || has_unknown)
        .then_some(Gap::Unknown { line, file: None })
}

/// The names of those of `systems` that the files do not describe. `used` are their services.
fn undescribed(cluster: &Cluster<'_>, systems: Systems, used: &[String]) -> Vec<&'static str> {
    let is_probed = |system: System| {
        let has_service = |prefix| used.iter().any(|service| service.starts_with(prefix));
        SERVICES.iter().any(|(owner, prefix)| *owner == system && has_service(prefix))
    };
    let missing = System::ALL.into_iter().filter(|&(system, _, role)| {
        // HBase needs an HDFS, although its applications write no files.
        let is_needed = systems.has(system) || (system == System::Hdfs && systems.has_namenodes());
        let is_invented = is_needed && is_stand_in(&cluster.design(), role);
        let is_unprobed = systems.has(system) && !is_probed(system);
        is_invented || is_unprobed
    });
    missing.map(|(_, name, _)| name).collect()
}

fn unknown(doubt: &Doubt) -> Gap {
    match &doubt.remedy {
        Remedy::Line(line) => Gap::Unknown { line: Some(line.clone()), file: None },
        // `plan` has no `--set`, so the setting must be in the files.
        Remedy::File(FACTOR_OPTION) => Gap::Unknown { line: None, file: Some(FACTOR) },
        Remedy::File(file) => Gap::Unknown { line: None, file: Some(file.english) },
    }
}

fn tested(failures: &[StandardFailure], outcomes: &[Outcome], targets: &Targets) -> Vec<Tested> {
    let all = failures.iter().zip(outcomes);
    let local = all.filter(|(_, outcome)| {
        CLASSES.contains(&outcome.class) && outcome.not_measured().is_none()
    });
    Vec::from_iter(local.map(|(failure, outcome)| Tested {
        class: outcome.class,
        role: failure.role,
        rto: outcome.samples().rto.tail(targets.confidence),
        rpo: outcome.samples().rpo.tail(targets.confidence),
    }))
}

/// The missed failure with the longest recovery.
fn worst_miss(
    failures: &[StandardFailure],
    outcomes: &[Outcome],
    targets: &Targets,
) -> Option<Gap> {
    let missed =
        failures.iter().zip(outcomes).filter(|(_, outcome)| outcome.meets(targets) == Some(false));
    // Reversed, so that the first of equally long recoveries is named.
    let (failure, outcome) =
        missed.rev().max_by_key(|(_, outcome)| outcome.figures.headline.rto)?;

    let (class, samples) = (outcome.class, outcome.samples());
    let measures = [
        (Measure::Rto, &samples.rto, targets.rto(class)),
        (Measure::Rpo, &samples.rpo, targets.rpo(class)),
    ];
    measures.into_iter().find_map(|(measure, sample, target)| {
        let target_s = target?;
        let is_missed = sample.verdict(target_s, targets.confidence).is_met() == Some(false);
        let (failure, figure) = (failure.name.clone(), sample.tail(targets.confidence));
        is_missed.then_some(Gap::Misses { failure, class, measure, figure, target_s })
    })
}
