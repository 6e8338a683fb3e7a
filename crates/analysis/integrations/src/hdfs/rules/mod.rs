//! The check rules of HDFS.
//!
//! No family imports another. Shared code belongs in `analysis`, `fixes` or `scenarios`.

pub(crate) mod clients;
pub(crate) mod copies;
pub(crate) mod data;
pub(crate) mod defaults;
pub(crate) mod disks;
pub(crate) mod failover;
pub(crate) mod fencing;
pub(crate) mod fixes;
pub(crate) mod journals;
pub(crate) mod keys;
pub(crate) mod names;
pub(crate) mod observed;
pub(crate) mod placement;
mod residents;
pub(crate) mod routers;
pub(crate) mod scenarios;
pub(crate) mod streams;
mod symptoms;
pub(crate) mod tenants;
pub(crate) mod timeouts;

use hadr_check::overrides::run_setting;
use hadr_check::{Design, Finding, Rule, Symptom};

use super::analysis::clients::clients_wait_for_tcp;
use super::nameservices::Nameservices;

/// Reproductions need exactly one active NameNode, with all its JournalNodes in sync.
pub(super) const MASKING_RULES: &[&Rule] =
    &[&disks::FEW_DIRECTORIES, &disks::NO_QUEUE, &failover::TWO_LOCKS, &failover::OBSERVERS_ONLY];

pub(super) fn revise_findings(design: &Design<'_>, findings: &mut Vec<Finding>) {
    drop_invalidated_findings(findings);
    // Most reproductions need a standby, and an observer does not count.
    if design.client_nameservices().iter().any(|service| service.namenodes.len() < 2) {
        findings.iter_mut().for_each(|finding| finding.drill = None);
    }
    routers::adapt_reproductions(design, findings);

    let promotions = scenarios::promotions(design);
    let waits_for_tcp = clients_wait_for_tcp(design);
    for repro in findings.iter_mut().filter_map(|finding| finding.drill.as_mut()) {
        repro.setup.extend(promotions.iter().rev().cloned());
        // With the fix, clients of a failed host recover only after the TCP timeout.
        if let Some(fix) = &mut repro.advice
            && waits_for_tcp
            && repro.shows == Symptom::Outage
        {
            fix.push(run_setting("horizon", "30m"));
        }
    }
}

/// Removes all other findings about a setting whose value cannot be parsed.
fn drop_invalidated_findings(findings: &mut Vec<Finding>) {
    let is_unparsable = |finding: &Finding| finding.rule == &keys::NOT_A_NUMBER;
    let unparsable = findings
        .iter()
        .filter(|finding| is_unparsable(finding))
        .map(|finding| finding.wrote.clone());
    let unparsable: Vec<Option<String>> = unparsable.collect();
    findings.retain(|finding| is_unparsable(finding) || !unparsable.contains(&finding.wrote));
}
