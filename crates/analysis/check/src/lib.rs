//! Checks a cluster configuration for HA risks and suggests fixes.
//!
//! Families of rules inspect a design and produce findings. Most findings have a reproduction
//! scenario, which is run on request. Another crate adds rules by defining a [`Family`], which is
//! passed to [`check_with`].

mod analysis;
pub mod cut_sets;
pub mod design;
mod family;
pub mod finding;
mod fixes;
mod observed;
mod repeats;
pub mod reproduction;
mod rules;
mod scenarios;
mod sole_servers;

use std::collections::BTreeSet;

pub use analysis::quorum_size::{OversizedQuorum, oversized_quorums};
pub use cut_sets::Goal;
pub use design::{Design, Origin};
pub use family::Family;
pub use finding::{Finding, Rule, Severity};
use hadr_scenario::Scenario;
pub use hadr_scenario::SourceSpan;
pub use repeats::{Mistake, cite_all_files, count_mistakes, mistakes};
pub use reproduction::{Observation, Proof, Reproduction, Run};
pub use rules::FAMILIES;
pub use rules::kafka::advised_factor;
pub use sole_servers::{SoleServer, sole_servers};

/// The result of checking a design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckReport {
    /// A one-line summary of the design.
    pub design: String,
    /// Sorted by descending severity, then by location.
    pub findings: Vec<Finding>,
    /// The minimal cut sets of each goal.
    pub goals: Vec<Goal>,
}

/// Runs this crate's rules on a design.
pub fn check(design: &Design<'_>) -> CheckReport {
    check_with(design, FAMILIES)
}

/// Runs the rules of `families` on a design.
pub fn check_with<'a>(
    design: &Design<'_>,
    families: impl IntoIterator<Item = &'a Family>,
) -> CheckReport {
    let mut findings: Vec<Finding> =
        families.into_iter().flat_map(|family| (family.find)(design)).collect();
    rules::drop_invalidated_findings(&mut findings);
    rules::drop_guessed_findings(design, &mut findings);
    rules::drop_repeated_storage_findings(design, &mut findings);
    findings.sort_by(|one, other| {
        let rank = |finding: &Finding| {
            (std::cmp::Reverse(finding.rule.severity), finding.at.is_none(), finding.at.clone())
        };
        rank(one).cmp(&rank(other))
    });
    // A reproduction replaces the clients, which would break references to them by name.
    let Scenario { topology, settings, .. } = design.scenario;
    let mut clients = topology.processes.iter().filter(|process| process.load.is_some());
    let is_named = |name: &String| {
        settings.overrides.contains_key(name)
            || topology.domains.iter().any(|domain| domain.named.contains(name))
    };
    // Most reproductions need a standby, and an observer does not count.
    let lacks_successor =
        design.client_nameservices().iter().any(|service| service.namenodes.len() < 2);
    if lacks_successor || clients.any(|client| is_named(&client.name)) {
        findings.iter_mut().for_each(|finding| finding.drill = None);
    }
    rules::drop_masked_reproductions(design, &mut findings);
    for repro in findings.iter_mut().filter_map(|finding| finding.drill.as_mut()) {
        adapt_reproduction(repro, design);
    }
    // The user's values must not control the terminal.
    for Finding { wrote, consequence, instead, .. } in &mut findings {
        for text in wrote.iter_mut().chain([consequence, instead]) {
            *text = text.replace(|c: char| c.is_control() && !"\n\t".contains(c), " ");
        }
    }
    // Nameservices that share a setting produce duplicate findings.
    let mut seen = BTreeSet::new();
    findings.retain(|finding| {
        seen.insert((
            finding.rule.id,
            finding.at.clone(),
            finding.consequence.clone(),
            finding.instead.clone(),
        ))
    });
    CheckReport { design: design.summary(), findings, goals: cut_sets::goals(design) }
}

/// Adapts a reproduction to the design's manual promotions, overrides and client timeouts.
fn adapt_reproduction(repro: &mut Reproduction, design: &Design<'_>) {
    scenarios::promotions(design).iter().for_each(|command| repro.prepend_fault(command));
    let Some(overrides) = &mut repro.advice else { return };
    *overrides = overrides.iter().flat_map(|set| design.with_overrides(set)).collect();
    if repro.shows == reproduction::Symptom::Outage
        && analysis::clients::clients_wait_for_tcp(design)
    {
        overrides.push("run.horizon=30m".to_string());
    }
}

impl CheckReport {
    /// The number of findings with this severity.
    pub fn count(&self, severity: Severity) -> usize {
        self.findings.iter().filter(|finding| finding.rule.severity == severity).count()
    }

    /// Runs a finding's reproduction. Returns `None` if it has none or another finding masks it.
    ///
    /// # Errors
    /// Returns any error from `run`.
    pub fn prove(&self, finding: usize, run: Run<'_>) -> Result<Option<Proof>, String> {
        let Some(repro) = &self.findings[finding].drill else { return Ok(None) };
        let others = self.findings.iter().enumerate().filter(|(at, _)| *at != finding);
        let others = others.filter_map(|(_, other)| other.drill.as_ref());
        let changes: Vec<String> = others.flat_map(Reproduction::design_changes).cloned().collect();
        repro.prove(&changes, run)
    }
}
