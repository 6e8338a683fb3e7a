//! Finds the findings that explain the worst failures. Their fixes lead the advice, whatever their
//! severity.

use std::cmp::Reverse;

use hadr_check::{CheckReport, Design, Procedure};
use hadr_integrations::causes::Harm::{self, Any, Loss, Outage};
use hadr_integrations::graph::role_label;
use hadr_integrations::procedures::adding_spares;
use hadr_recovery::FailureClass;
use hadr_text::StaticPhrase;

use super::failures::StandardFailure;
use super::outcome::Outcome;

/// The user's own failures that need an operator and take the longest, by index.
fn longest_outages(failures: &[&StandardFailure], outcomes: &[Outcome]) -> Vec<usize> {
    let is_outage = |at: &usize| outcomes[*at].needs_operator() && !failures[*at].is_assumed;
    let mut outages = Vec::from_iter((0..outcomes.len()).filter(is_outage));
    let longest = outages.iter().map(|at| outcomes[*at].figures.headline.rto).max();
    outages.retain(|at| Some(outcomes[*at].figures.headline.rto) == longest);
    outages.sort_by_key(|at| Reverse(outcomes[*at].loses_data()));
    outages
}

fn explanations(outcome: &Outcome, harm: Harm, risks: &CheckReport) -> Vec<&'static str> {
    let causes = hadr_integrations::sorted_rows(|system| system.causes, |cause| cause.rank);
    let fitting = causes.into_iter().filter(|cause| {
        [harm, Any].contains(&cause.harm)
            && outcome.roles_hit.contains(cause.role)
            && risks.findings.iter().any(|finding| finding.rule.id == cause.rule)
    });
    fitting.map(|cause| cause.rule).collect()
}

/// The rules that explain the longest outage, any loss of data and any broken service, in this
/// order. A rule may be repeated.
pub(crate) fn causes(
    risks: &CheckReport,
    failures: &[&StandardFailure],
    outcomes: &[Outcome],
    broken_services: &[String],
) -> Vec<&'static str> {
    let outages = longest_outages(failures, outcomes).into_iter();
    let outages = outages.flat_map(|at| explanations(&outcomes[at], Outage, risks));
    let losses = outcomes
        .iter()
        .filter(|outcome| outcome.loses_data() || !outcome.figures.lossy_services.is_empty());
    let losses = losses.flat_map(|outcome| explanations(outcome, Loss, risks));
    let broken = hadr_integrations::rows(|system| system.breaking_rules)
        .filter(|(_, service)| broken_services.iter().any(|broken| broken == service))
        .map(|(rule, _)| *rule);
    outages.chain(losses).chain(broken).collect()
}

/// A lost host that runs the only server of some roles.
pub struct MissingSpare {
    pub host: String,
    /// The labels of the roles.
    pub roles: Vec<StaticPhrase>,
    pub procedures: Vec<&'static Procedure>,
}

/// The host of the longest outage, if no finding explains that and it has no spare.
pub(crate) fn missing_spare(
    design: &Design<'_>,
    risks: &CheckReport,
    failures: &[&StandardFailure],
    outcomes: &[Outcome],
) -> Option<MissingSpare> {
    let outcome = &outcomes[*longest_outages(failures, outcomes).first()?];
    if outcome.class != FailureClass::Host || !explanations(outcome, Outage, risks).is_empty() {
        return None;
    }
    let hit = outcome.roles_hit.iter().filter_map(|role| design.words.role(role));
    let sole = hit.filter(|role| design.of_role(role.name).count() == 1);
    let names = Vec::from_iter(sole.map(|role| role.name));
    let roles = Vec::from_iter(names.iter().filter_map(|name| role_label(name)));
    let procedures = adding_spares(&names);
    let host = outcome.lost_hosts.first()?.clone();
    (!roles.is_empty()).then_some(MissingSpare { host, roles, procedures })
}
