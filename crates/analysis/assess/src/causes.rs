//! Finds the findings that explain the worst failures. Their fixes lead the advice, whatever their
//! severity.

use std::cmp::Reverse;

use Harm::{Any, Loss, Outage};
use hadr_campaign::recovery::FailureClass;
use hadr_check::{CheckReport, Design};
use hadr_systems::graph::role_label;

use super::failures::StandardFailure;
use super::outcome::Outcome;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Harm {
    /// A service stays down until an operator acts.
    Outage,
    /// Acknowledged writes are lost.
    Loss,
    Any,
}

/// Each rule, the role whose failure shows its mistake, and what happens then.
const EXPLANATIONS: [(&str, &str, Harm); 33] = [
    ("fencing/missing", "namenode", Outage),
    ("fencing/ssh-alone", "namenode", Outage),
    ("failover/manual", "namenode", Outage),
    ("failover/one-namenode", "namenode", Any),
    ("clients/one-namenode", "namenode", Outage),
    ("voters/journals-without-spare", "journalnode", Outage),
    ("voters/zookeeper-without-spare", "zookeeper", Outage),
    ("places/zookeeper-together", "zookeeper", Outage),
    ("disks/shared-directory", "filer", Outage),
    ("disks/one-replica", "datanode", Any),
    ("streams/no-spare-datanode", "datanode", Outage),
    ("routers/single-router", "router", Outage),
    ("yarn/ha-disabled", "resourcemanager", Outage),
    ("yarn/manual-failover", "resourcemanager", Outage),
    ("yarn/no-recovery", "resourcemanager", Loss),
    ("kerberos/one-kdc", "kdc", Outage),
    ("statements/one-metastore", "metastore", Outage),
    ("statements/one-database", "database", Any),
    ("statements/manual-promotion", "database", Outage),
    ("statements/nobody-to-promote", "database", Outage),
    ("statements/successor-not-in-address", "database", Outage),
    ("statements/commits-do-not-wait", "database", Loss),
    ("statements/commits-soon-alone", "database", Loss),
    ("statements/relay-log-thrown-away", "database", Loss),
    ("statements/one-catalogd", "catalogd", Outage),
    ("hiveserver2/one-server", "hiveserver2", Outage),
    ("hbase/one-master", "hbase-master", Outage),
    ("hbase/one-regionserver", "hbase-regionserver", Outage),
    ("kafka/single-replica", "kafka-broker", Any),
    ("kafka/internal-topic-single-replica", "kafka-broker", Outage),
    ("kafka/weak-acks", "kafka-broker", Loss),
    ("kafka/controllers-together", "kafka-controller", Outage),
    ("etcd/quorum-in-one-domain", "etcd", Outage),
];
/// A rule, and the service that its mistake stops even without a fault.
const BROKEN_BY: (&str, &str) = ("statements/embedded-derby", "hms-ddl");

/// The user's own failures that need an operator and take the longest, by index.
fn longest_outages(failures: &[&StandardFailure], outcomes: &[Outcome]) -> Vec<usize> {
    let is_outage = |at: &usize| outcomes[*at].needs_operator() && !failures[*at].is_assumed;
    let mut outages = Vec::from_iter((0..outcomes.len()).filter(is_outage));
    let longest = outages.iter().map(|at| outcomes[*at].headline.rto).max();
    outages.retain(|at| Some(outcomes[*at].headline.rto) == longest);
    outages.sort_by_key(|at| Reverse(outcomes[*at].loses_data()));
    outages
}

fn explanations(outcome: &Outcome, harm: Harm, risks: &CheckReport) -> Vec<&'static str> {
    let fitting = EXPLANATIONS.iter().filter(|(rule, role, own)| {
        [harm, Any].contains(own)
            && outcome.roles_hit.contains(*role)
            && risks.findings.iter().any(|finding| finding.rule.id == *rule)
    });
    fitting.map(|(rule, ..)| *rule).collect()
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
    let losses = outcomes.iter().filter(|it| it.loses_data() || !it.lossy_services.is_empty());
    let losses = losses.flat_map(|outcome| explanations(outcome, Loss, risks));
    let (rule, service) = BROKEN_BY;
    let broken = broken_services.iter().any(|broken| broken == service).then_some(rule);
    outages.chain(losses).chain(broken).collect()
}

/// A lost host that runs the only server of some roles.
pub struct MissingSpare {
    pub host: String,
    /// The labels of the roles.
    pub roles: Vec<&'static str>,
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
    let roles = Vec::from_iter(sole.filter_map(|role| role_label(role.name)));
    let host = outcome.lost_hosts.first()?.clone();
    (!roles.is_empty()).then_some(MissingSpare { host, roles })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_exist() {
        let families = hadr_check::FAMILIES.iter();
        let ids = Vec::from_iter(families.flat_map(|it| it.rules).map(|rule| rule.id));
        for id in EXPLANATIONS.iter().map(|(id, ..)| id).chain([&BROKEN_BY.0]) {
            assert!(ids.contains(id), "{id}");
        }
    }
}
