//! Clients: whether they find the active NameNode, and how long they look.
//!
//! Here: rules over proxy providers, the default file system, a client's patience.
//! Never here: what the stock values do (`stock`).
//! Modelled on: Hadoop `NameNodeProxiesClient`, `RetryPolicies.FailoverOnNetworkExceptionRetry`.

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault, hadoop, seconds};
use super::failover::{outlives_a_host, works};
use super::finding::{Finding, Rule, Severity};
use super::names::nameservices;
use crate::engine::time::SimDuration;
use crate::scenario::Said;
use crate::scenario::complaint::{distance, nearest};
use crate::scenario::import::{host_and_port, same_host};
use crate::scenario::linear_retry;

const PROVIDER: &str = "dfs.client.failover.proxy.provider";
/// Of Hadoop's own proxy providers.
pub(super) const PACKAGE: &str = "org.apache.hadoop.hdfs.server.namenode.ha";
pub(super) const CONFIGURED: &str = "ConfiguredFailoverProxyProvider";
const OBSERVER_READ: &str = "ObserverReadProxyProvider";
/// Those in that package which a client may name.
const CLASSES: &[&str] = &[
    CONFIGURED,
    "IPFailoverProxyProvider",
    OBSERVER_READ,
    "ObserverReadProxyProviderWithIPFailover",
    "RequestHedgingProxyProvider",
    "RouterObserverReadConfiguredFailoverProxyProvider",
    "RouterObserverReadProxyProvider",
];
const ATTEMPTS: &str = "dfs.client.failover.max.attempts";
const STATE_CONTEXT: &str = "dfs.namenode.state.context.enabled";
const DEFAULT_FS: &str = "fs.defaultFS";
/// What a host in it comes to in a scenario.
const ONLY: &str = "hadr.client.namenode";

const NO_PROVIDER: Rule = Rule {
    id: "clients/no-proxy-provider",
    severity: Severity::Lethal,
    title: "clients cannot resolve the nameservice",
    because: "without a failover proxy provider, a client treats the nameservice ID as a host \
              name, which does not resolve (NameNodeProxiesClient)",
};
const ONE_NAMENODE: Rule = Rule {
    id: "clients/one-namenode",
    severity: Severity::Warning,
    title: "fs.defaultFS points to a single NameNode",
    because: "unqualified paths use fs.defaultFS; if it names a host, clients contact that \
              NameNode even when it is not active",
};
const IMPATIENT: Rule = Rule {
    id: "clients/impatient",
    severity: Severity::Warning,
    title: "clients give up before failover completes",
    because: "a call fails after dfs.client.failover.max.attempts attempts, with exponential \
              backoff between them",
};
const STAYING: Rule = Rule {
    id: "clients/stay-with-the-dead",
    severity: Severity::Warning,
    title: "clients retry a dead NameNode instead of failing over",
    because: "dfs.client.retry.policy.enabled is meant for non-HA clusters, but also applies when \
              an HA proxy connects (NameNodeProxiesClient; observed on Hadoop 3.4.1)",
};
const UNALIGNED: Rule = Rule {
    id: "clients/stale-observer",
    severity: Severity::Warning,
    title: "an Observer NameNode serves stale reads",
    because: "without the state context, responses carry no transaction ID, so an observer \
              neither waits to catch up nor rejects the read (GlobalStateIdContext; observed on \
              Hadoop 3.4.1)",
};

pub(super) const FAMILY: Family = Family {
    name: "clients",
    about: "how HDFS clients find the active NameNode and how long they retry",
    rules: &[&NO_PROVIDER, &ONE_NAMENODE, &IMPATIENT, &STAYING, &UNALIGNED],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let services = design.called();
    let mut found = Vec::new();
    for service in &services {
        if design.origin != Origin::Scenario {
            found.extend(no_provider(design, service));
        }
        found.extend(impatient(design, service));
        found.extend(staying(design, service));
    }
    found.extend(design.namespaces().iter().filter_map(|service| unaligned(design, service)));
    found.extend(one_namenode(design, &services));
    found.extend(misspelt(design));
    found
}

/// What gives the clients of a drill one of Hadoop's own classes.
pub(super) fn provider(service: &Nameservice<'_>, class: &str) -> String {
    hadoop(&service.suffixed(PROVIDER), &format!("{PACKAGE}.{class}"))
}

fn staying(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    /// A failover takes as long anyway.
    const BEARABLE: SimDuration = SimDuration::from_secs(30);
    let namenode = service.namenodes[0];
    let span = linear_retry(&design.scenario.settings.config_of(namenode))?.mean_total();
    if span <= BEARABLE {
        return None;
    }
    let reads = design.reads(namenode, "dfs.client.retry.policy.enabled");
    let finding = Finding::about(&STAYING, design.written(&reads)).says(
        format!(
            "If a NameNode process dies, a client may retry it for about {} s before trying \
             another NameNode.",
            seconds(span)
        ),
        format!("{} = false", design.name_of(&reads)),
    );
    let killed = [fault("kill", "active-namenode", "10s", "never")];
    let shows = Shows::Trouble(span.scaled(1, 2).min(SimDuration::from_secs(240)));
    let drill =
        Drill::new("the active NameNode is killed", Load::Writers(service.name), &killed, shows);
    let drill = drill.advice(vec![hadoop(&reads.name, "false")]);
    Some(Finding { drill: works(design, service).then_some(drill), ..finding })
}

/// An observer that is made by command stands in no file; that clients look for one tells of it.
fn unaligned(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let mut all = service.namenodes.iter().chain(&service.observers);
    let is_sought = 1 < service.namenodes.len()
        && design.reads(service.namenodes[0], PROVIDER).text.contains("ObserverRead");
    if design.origin == Origin::Client || service.observers.is_empty() && !is_sought {
        return None;
    }
    let reads = all.find_map(|namenode| {
        Some(design.reads(namenode, STATE_CONTEXT)).filter(|reads| reads.text != "true")
    })?;
    let finding = match design.written(&reads) {
        Some(said) => Finding::about(&UNALIGNED, Some(said)),
        None => Finding::missing(&UNALIGNED, design.first_of(&[PROVIDER, "namenode"])),
    };
    let finding = finding.says(
        "A client that reads from an observer may miss acknowledged writes, including its own, \
         and gets no error.",
        format!("{STATE_CONTEXT} = true\n(Set this on every NameNode.)"),
    );
    if service.observers.is_empty() {
        return Some(finding);
    }
    let drill =
        Drill::new("clients start", Load::Onlookers(service.name), &[], Shows::MissedWrites)
            .set(provider(service, OBSERVER_READ));
    Some(finding.shown_by(drill.advice(vec![hadoop(STATE_CONTEXT, "true")])))
}

fn no_provider(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    // A provider without a suffix is nobody's.
    let key = service.suffixed(PROVIDER);
    let mended = |finding: Finding, consequence: &str, exception, class: String| {
        let drill =
            Drill::new("clients start", Load::Writers(service.name), &[], Shows::Thrown(exception));
        let drill = drill
            .set(hadoop("hadr.client.needs-provider", "true"))
            .advice(vec![hadoop(&key, &class)]);
        Some(finding.says(consequence, format!("{key} = {class}")).shown_by(drill))
    };
    if let Some(said) =
        design.all_of(PROVIDER).find(|said| said.key == key && !said.value.is_empty())
    {
        let finding = Finding::about(&NO_PROVIDER, Some(said));
        if said.value.starts_with("org.apache.hadoop.yarn.") {
            let consequence = "This class belongs to YARN. Every HDFS client that uses this file \
                               fails with \"Couldn't create proxy provider\".";
            return Some(finding.says(consequence, format!("{key} = {PACKAGE}.{CONFIGURED}")));
        }
        if let Some(meant) = class_meant(&said.value) {
            let consequence = "Hadoop has no such class, so every client that uses this file \
                               fails.";
            let class = format!("{PACKAGE}.{meant}");
            let finding = mended(finding, consequence, "ClassNotFoundException", class)?;
            // A scenario finds any class with a package: one without stands for this one.
            let drill = finding.drill.map(|drill| drill.set(hadoop(&key, meant)));
            return Some(Finding { drill, ..finding });
        }
        let class = match said.value.as_str() {
            class if class.contains(['.', '$']) => return None,
            class if class.ends_with("Provider") => format!("{PACKAGE}.{class}"),
            _ => format!("{PACKAGE}.{CONFIGURED}"),
        };
        let consequence = "The class name has no package and cannot be loaded, so every client \
                           that uses this file fails.";
        return mended(finding, consequence, "ClassNotFoundException", class);
    }
    let name = service.name.unwrap_or_default();
    let services = nameservices(design);
    let named = |said: &Said| {
        said.key.strip_prefix(PROVIDER).unwrap_or_default().trim_start_matches('.').to_string()
    };
    let other = design.all_of(PROVIDER).find(|said| !services.contains(&named(said)));
    let (finding, why) = match other {
        Some(other) => {
            let why = format!(
                "This provider is for \"{}\", but the nameservice is \"{name}\"",
                named(other)
            );
            (Finding::about(&NO_PROVIDER, Some(other)), why)
        }
        None => {
            let beside = design.first_of(&["dfs.nameservices"]);
            (
                Finding::missing(&NO_PROVIDER, beside),
                format!("No proxy provider is set for \"{name}\""),
            )
        }
    };
    let consequence = format!(
        "{why}. Every client of {name} that uses this file fails with UnknownHostException: \
         {name}."
    );
    mended(finding, &consequence, "UnknownHostException", format!("{PACKAGE}.{CONFIGURED}"))
}

/// Hadoop's own provider that a class is but for a slip, or for its package. Vendors put theirs
/// into the same package, under names that begin otherwise.
fn class_meant(class: &str) -> Option<&'static str> {
    let (package, name) = class.rsplit_once('.')?;
    let is_right = package == PACKAGE && CLASSES.contains(&name);
    if is_right || !class.starts_with("org.apache.hadoop.") {
        return None;
    }
    let near = nearest(name, CLASSES)?;
    let slips = if name.starts_with(&near[..1]) { 2 } else { 1 };
    (distance(&name.to_lowercase(), &near.to_lowercase()) <= slips).then_some(near)
}

/// The default file system, and the host or nameservice in it.
fn default_fs<'a>(design: &Design<'a>) -> Option<(&'a Said, &'a str)> {
    let said = design.first_of(&[DEFAULT_FS])?;
    let authority = said.value.strip_prefix("hdfs://")?.split('/').next().unwrap_or_default();
    Some((said, host_and_port(authority).0))
}

/// Meant for a nameservice, and nothing that the files know: it has no provider either.
fn misspelt(design: &Design<'_>) -> Option<Finding> {
    let ((said, name), ids) = (default_fs(design)?, nameservices(design));
    let is_host = design.of_role("namenode").any(|nn| same_host(design.host(nn), said.host(name)));
    let has_provider = design.all_of(&format!("{PROVIDER}.{name}")).next().is_some();
    if is_host || has_provider || ids.contains(name) || name.contains('.') {
        return None;
    }
    // Left over from Apache's manual, or from Cloudera's; any other name may be a router's.
    let first = ids.first().filter(|_| ["mycluster", "nameservice1"].contains(&name));
    let near = nearest(name, &Vec::from_iter(ids.iter().map(String::as_str)))
        .or(first.map(String::as_str))?;
    Some(Finding::about(&NO_PROVIDER, Some(said)).says(
        format!(
            "Nameservice \"{name}\" is not defined. Unless a host has that name, access to any \
             unqualified path fails with UnknownHostException: {name}."
        ),
        format!("{DEFAULT_FS} = hdfs://{near}"),
    ))
}

fn one_namenode(design: &Design<'_>, services: &[Nameservice<'_>]) -> Option<Finding> {
    let (said, host) = default_fs(design)?;
    let mut namenodes = services
        .iter()
        .flat_map(|service| service.namenodes.iter().map(move |namenode| (service, *namenode)));
    let (service, namenode) =
        namenodes.find(|(_, namenode)| same_host(design.host(namenode), said.host(host)))?;
    if services.iter().any(|service| service.name == Some(host)) {
        return None;
    }
    let name = service.name.unwrap_or_default();
    let finding = Finding::about(&ONE_NAMENODE, Some(said)).says(
        format!(
            "While {} is not active, access to any path without the prefix \"hdfs://{name}\" \
             fails.",
            namenode.name
        ),
        format!("{DEFAULT_FS} = hdfs://{name}"),
    );
    // Where nobody takes over, clients of the nameservice fare no better.
    if !works(design, service) {
        return Some(finding);
    }
    let killed = [fault("kill", &namenode.name, "10s", "60s")];
    let injury = format!("{} is killed and restarts as a standby a minute later", namenode.name);
    let drill = Drill::new(&injury, Load::Writers(service.name), &killed, Shows::Outage);
    let drill = drill.set(hadoop(ONLY, &namenode.name));
    Some(finding.shown_by(drill.advice(vec![hadoop(ONLY, "")])))
}

/// How long a client goes on that meets a silent host at every other attempt, as one does whose
/// old active lost its host.
fn patience(
    base: SimDuration,
    most: SimDuration,
    connect: SimDuration,
    attempts: u64,
) -> SimDuration {
    let pauses = (1..attempts).map(|k| base.times(1 << k.min(16)).min(most));
    let connects = connect.times(attempts.div_ceil(2));
    pauses.fold(connects, SimDuration::saturating_add)
}

pub(super) fn impatient(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let namenode = service.namenodes[0];
    let span = |key| design.reads(namenode, key).span.unwrap_or_default();
    let reads = design.reads(namenode, ATTEMPTS);
    let attempts: u64 = reads.text.parse().ok()?;
    let connect = span("ipc.client.connect.timeout");
    let (base, most) = (
        span("dfs.client.failover.sleep.base.millis"),
        span("dfs.client.failover.sleep.max.millis"),
    );
    // The host of the active is lost: its session ends, and two connects to it time out.
    let failover = span("ha.zookeeper.session-timeout.ms").saturating_add(connect.times(2));
    let patience = patience(base, most, connect, attempts.min(1_000));
    // Where nobody takes over, patience is of no use: other rules say so.
    if reads.stock || failover <= patience || !outlives_a_host(design, service) {
        return None;
    }
    let whose =
        if design.origin == Origin::Client { " (assuming default server settings)" } else { "" };
    let finding = Finding::about(&IMPATIENT, design.written(&reads)).says(
        format!(
            "If the active NameNode's host fails, failover takes about {} s{whose}. A new client \
             gives up after about {} s, and its job fails.",
            seconds(failover),
            seconds(patience)
        ),
        format!("{ATTEMPTS} = 15"),
    );
    let lost = [fault("power-loss", "active-namenode", "10s", "never")];
    let load = Load::NewClients(service.name);
    let injury = "the active NameNode's host loses power";
    let drill = Drill::new(injury, load, &lost, Shows::FailedCalls);
    Some(finding.shown_by(drill.advice(vec![hadoop(&reads.name, "15")])))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stock_clients_outlast_a_failover_and_three_attempts_do_not() {
        let ms = SimDuration::from_millis;
        let patience = |attempts| patience(ms(500), ms(15_000), ms(20_000), attempts).as_millis();
        assert_eq!(patience(3), 40_000 + 1_000 + 2_000);
        assert!(150_000 < patience(15));
    }
}
