//! Simulates the consequence of each finding, and ranks the findings.

use std::cmp::Reverse;

use hadr_check::reproduction::Symptom;
use hadr_check::{CheckReport, Finding, Proof, Severity};
use hadr_runner::Watch;
use hadr_scenario::Override;

use super::cluster::Cluster;
use super::simulator::Simulator;
use crate::Error;

pub(crate) fn ranked(
    cluster: &Cluster<'_>,
    simulator: &Simulator<'_>,
) -> Result<CheckReport, Error> {
    let mut report = cluster.inspection.report.clone();
    let run = |sets: &[Override]| {
        let scenario = cluster.sampled(sets).map_err(|error| error.to_string())?;
        let watch = Watch { story: true, ..Watch::default() };
        simulator.evaluator.cache.run(&scenario, &simulator.evaluator.registry, 0, watch)
    };
    // Notes come last, and are not simulated.
    let count = report.findings.len() - report.count(Severity::Note);
    let proofs =
        simulator.evaluator.each("simulating risks", count, |at| report.prove(at, &run))?;
    for (finding, proof) in report.findings.iter_mut().zip(proofs) {
        // A reproduction may need workers that are not in the sample.
        finding.proof = proof.ok().flatten().filter(Proof::holds);
    }
    report.findings.sort_by_key(|finding| Reverse((finding.rule.severity, harm(finding))));
    Ok(report)
}

/// Orders simulated data loss above a lasting outage, and that above any other symptom.
fn harm(finding: &Finding) -> Option<(bool, bool)> {
    use Symptom::{Diverged, Forgotten, Lost, Outage, TwoLeaders, TwoPrimaries, TwoWriters};
    let symptom = finding.proof.as_ref().and(finding.drill.as_ref())?.shows;
    let losses = [Diverged, Forgotten, Lost, TwoLeaders, TwoPrimaries, TwoWriters];
    Some((losses.contains(&symptom), symptom == Outage))
}
