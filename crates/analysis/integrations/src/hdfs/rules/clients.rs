//! Rules for how HDFS clients find the active NameNode and how long they retry.
//!
//! Based on Hadoop's `NameNodeProxiesClient` and `RetryPolicies.FailoverOnNetworkExceptionRetry`.

use hadr_check::reproduction::seconds;
use hadr_check::{
    Design, Family, Finding, Origin, Reproduction, Rule, Severity, SoleServer, Symptom, fault,
};
use hadr_core::engine::time::SimDuration;
use hadr_hdfs::file_system::linear_retry;
use hadr_import::{host_and_port, same_host};
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::syntax::diagnostic::{distance, nearest};
use hadr_text::phrase;

use super::fixes::{CONFIGURED, PACKAGE, PROVIDER, hadoop, provider};
use super::scenarios::on_actives;
use crate::hdfs::analysis::clients::{ATTEMPTS, RetryShortfall, retry_shortfall};
use crate::hdfs::analysis::failover::can_fail_over;
use crate::hdfs::analysis::names::nameservices;
use crate::hdfs::nameservices::{Nameservice, Nameservices};
use crate::hdfs::workloads::{new_clients, shared_files, writers};
use crate::tuning::advised;

const OBSERVER_READ: &str = "ObserverReadProxyProvider";
/// The providers in [`PACKAGE`] that a client can use.
const CLASSES: &[&str] = &[
    CONFIGURED,
    "IPFailoverProxyProvider",
    OBSERVER_READ,
    "ObserverReadProxyProviderWithIPFailover",
    "RequestHedgingProxyProvider",
    "RouterObserverReadConfiguredFailoverProxyProvider",
    "RouterObserverReadProxyProvider",
];
const STATE_CONTEXT: &str = "dfs.namenode.state.context.enabled";
const DEFAULT_FS: &str = "fs.defaultFS";
/// The scenario equivalent of a host name in `fs.defaultFS`.
const PINNED_NAMENODE: &str = "hadr.client.namenode";

const NO_PROVIDER: Rule = Rule {
    id: "clients/no-proxy-provider",
    severity: Severity::Critical,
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
const PINNED_PATH: Rule = Rule {
    id: "clients/path-to-one-namenode",
    severity: Severity::Warning,
    title: "a service's HDFS path points to a single NameNode",
    because: "only a URI that names a nameservice gets a failover proxy (NameNodeProxiesClient)",
};
/// Keys that hold an HDFS URI, and what depends on it.
const PATHS: [(&str, &str); 8] = [
    ("hbase.rootdir", "HBase"),
    ("hbase.wal.dir", "HBase"),
    ("hive.metastore.warehouse", "Hive"),
    ("metastore.warehouse", "Hive"),
    ("hive.exec.scratchdir", "Hive"),
    ("yarn.nodemanager.remote-app-log-dir", "YARN log aggregation"),
    ("yarn.resourcemanager.fs.state-store.uri", "The ResourceManager"),
    ("fs.viewfs.mounttable", "This mount point"),
];
const TOO_FEW_RETRIES: Rule = Rule {
    id: "clients/impatient",
    severity: Severity::Warning,
    title: "clients give up before failover completes",
    because: "a call fails after dfs.client.failover.max.attempts attempts, with exponential \
              backoff between them",
};
const RETRIES_DEAD_NAMENODE: Rule = Rule {
    id: "clients/stay-with-the-dead",
    severity: Severity::Warning,
    title: "clients retry a dead NameNode instead of failing over",
    because: "dfs.client.retry.policy.enabled is meant for non-HA clusters, but also applies when \
              an HA proxy connects (NameNodeProxiesClient; observed on Hadoop 3.4.1)",
};
const STALE_OBSERVER: Rule = Rule {
    id: "clients/stale-observer",
    severity: Severity::Warning,
    title: "an Observer NameNode serves stale reads",
    because: "without the state context, responses carry no transaction ID, so an observer \
              neither waits to catch up nor rejects the read (GlobalStateIdContext; observed on \
              Hadoop 3.4.1)",
};

pub(crate) const FAMILY: Family = Family {
    name: "clients",
    about: "how HDFS clients find the active NameNode and how long they retry",
    rules: &[
        &NO_PROVIDER,
        &ONE_NAMENODE,
        &PINNED_PATH,
        &TOO_FEW_RETRIES,
        &RETRIES_DEAD_NAMENODE,
        &STALE_OBSERVER,
    ],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let services = design.client_nameservices();
    let mut found = Vec::new();
    for service in &services {
        if design.origin != Origin::Scenario {
            found.extend(no_provider(design, service));
        }
        found.extend(too_few_retries(design, service));
        found.extend(retries_dead_namenode(design, service));
    }
    found.extend(design.namespaces().iter().filter_map(|service| stale_observer(design, service)));
    found.extend(one_namenode(design, &services));
    for (key, user) in PATHS {
        found.extend(
            design.all_of(key).filter_map(|path| pinned_path(design, &services, path, user)),
        );
    }
    found.extend(misspelt(design));
    found
}

fn retries_dead_namenode(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    /// A failover takes about this long anyway.
    const TOLERATED: SimDuration = SimDuration::from_secs(30);
    let namenode = service.namenodes[0];
    let duration = linear_retry(&design.scenario.settings.config_of(namenode))?.mean_total();
    if duration <= TOLERATED {
        return None;
    }
    let effective = design.effective_value(namenode, "dfs.client.retry.policy.enabled");
    let finding = Finding::about(&RETRIES_DEAD_NAMENODE, design.source_of(&effective)).explain(
        format!(
            "If a NameNode process dies, a client may retry it for about {} s before trying \
             another NameNode.",
            seconds(duration)
        ),
        format!("{} = false", design.name_of(&effective)),
    );
    let killed = [on_actives("kill").timed("10s", "never")];
    let symptom = Symptom::Trouble(duration.scaled(1, 2).min(SimDuration::from_secs(240)));
    let repro =
        Reproduction::new("the active NameNode is killed", writers(service.name), &killed, symptom);
    let repro = repro.with_fix(vec![hadoop(&effective.name, "false")]);
    Some(Finding { drill: can_fail_over(design, service).then_some(repro), ..finding })
}

/// An observer created by command appears in no file, so an observer-read provider also triggers
/// this rule.
fn stale_observer(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let mut all = service.namenodes.iter().chain(&service.observers);
    let reads_from_observer = 1 < service.namenodes.len()
        && design.effective_value(service.namenodes[0], PROVIDER).text.contains("ObserverRead");
    if design.origin == Origin::Client || service.observers.is_empty() && !reads_from_observer {
        return None;
    }
    let effective = all.find_map(|namenode| {
        Some(design.effective_value(namenode, STATE_CONTEXT))
            .filter(|effective| effective.text != "true")
    })?;
    let finding = match design.source_of(&effective) {
        Some(setting) => Finding::about(&STALE_OBSERVER, Some(setting)),
        None => Finding::missing(&STALE_OBSERVER, design.first_of(&[PROVIDER, "namenode"])),
    };
    let finding = finding.explain(
        "A client that reads from an observer may miss acknowledged writes, including its own, \
         and gets no error.",
        format!("{STATE_CONTEXT} = true\n(Set this on every NameNode.)"),
    );
    if service.observers.is_empty() {
        return Some(finding);
    }
    let repro =
        Reproduction::new("clients start", shared_files(service.name), &[], Symptom::MissedWrites)
            .set(provider(service, OBSERVER_READ));
    Some(finding.with_reproduction(repro.with_fix(vec![hadoop(STATE_CONTEXT, "true")])))
}

fn no_provider(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    // Hadoop ignores a provider without a nameservice suffix.
    let key = service.suffixed(PROVIDER);
    let with_fix = |finding: Finding, consequence: &str, exception, class: String| {
        let repro = Reproduction::new(
            "clients start",
            writers(service.name),
            &[],
            Symptom::Thrown(exception),
        );
        let repro = repro
            .set(hadoop("hadr.client.needs-provider", "true"))
            .with_fix(vec![hadoop(&key, &class)]);
        Some(finding.explain(consequence, format!("{key} = {class}")).with_reproduction(repro))
    };
    if let Some(setting) =
        design.all_of(PROVIDER).find(|setting| setting.key == key && !setting.value.is_empty())
    {
        let finding = Finding::about(&NO_PROVIDER, Some(setting));
        if setting.value.starts_with("org.apache.hadoop.yarn.") {
            let consequence = "This class belongs to YARN. Every HDFS client that uses this file \
                               fails with \"Couldn't create proxy provider\".";
            return Some(finding.explain(consequence, format!("{key} = {PACKAGE}.{CONFIGURED}")));
        }
        if let Some(intended) = intended_class(&setting.value) {
            let consequence = "Hadoop has no such class, so every client that uses this file \
                               fails.";
            let class = format!("{PACKAGE}.{intended}");
            let finding = with_fix(finding, consequence, "ClassNotFoundException", class)?;
            // The model accepts any qualified class name, so reproduce the failure with an
            // unqualified one.
            let repro = finding.drill.map(|repro| repro.set(hadoop(&key, intended)));
            return Some(Finding { drill: repro, ..finding });
        }
        let class = match setting.value.as_str() {
            class if class.contains(['.', '$']) => return None,
            class if class.ends_with("Provider") => format!("{PACKAGE}.{class}"),
            _ => format!("{PACKAGE}.{CONFIGURED}"),
        };
        let consequence = "The class name has no package and cannot be loaded, so every client \
                           that uses this file fails.";
        return with_fix(finding, consequence, "ClassNotFoundException", class);
    }
    let name = service.name.unwrap_or_default();
    let services = nameservices(design);
    let named = |setting: &RawSetting| {
        setting.key.strip_prefix(PROVIDER).unwrap_or_default().trim_start_matches('.').to_string()
    };
    let other = design.all_of(PROVIDER).find(|setting| !services.contains(&named(setting)));
    let (finding, reason) = match other {
        Some(other) => {
            let reason = format!(
                "This provider is for \"{}\", but the nameservice is \"{name}\"",
                named(other)
            );
            (Finding::about(&NO_PROVIDER, Some(other)), reason)
        }
        None => {
            let anchor = design.first_of(&["dfs.nameservices"]);
            (
                Finding::missing(&NO_PROVIDER, anchor),
                format!("No proxy provider is set for \"{name}\""),
            )
        }
    };
    let consequence = format!(
        "{reason}. Every client of {name} that uses this file fails with UnknownHostException: \
         {name}."
    );
    with_fix(finding, &consequence, "UnknownHostException", format!("{PACKAGE}.{CONFIGURED}"))
}

/// The built-in provider that `class` matches apart from a typo or its package. Vendor classes
/// share the package but start differently, so a different first letter tightens the match.
fn intended_class(class: &str) -> Option<&'static str> {
    let (package, name) = class.rsplit_once('.')?;
    let is_right = package == PACKAGE && CLASSES.contains(&name);
    if is_right || !class.starts_with("org.apache.hadoop.") {
        return None;
    }
    let near = nearest(name, CLASSES)?;
    let max_edits = if name.starts_with(&near[..1]) { 2 } else { 1 };
    (distance(&name.to_lowercase(), &near.to_lowercase()) <= max_edits).then_some(near)
}

/// The default file system, and the host or nameservice in it.
fn default_fs<'a>(design: &Design<'a>) -> Option<(&'a RawSetting, &'a str)> {
    let setting = design.first_of(&[DEFAULT_FS])?;
    let authority = setting.value.strip_prefix("hdfs://")?.split('/').next().unwrap_or_default();
    Some((setting, host_and_port(authority).0))
}

/// Reports an `fs.defaultFS` that resembles a nameservice but matches no nameservice, host or
/// provider.
fn misspelt(design: &Design<'_>) -> Option<Finding> {
    let ((setting, name), ids) = (default_fs(design)?, nameservices(design));
    let is_host =
        design.of_role("namenode").any(|nn| same_host(design.host(nn), setting.host(name)));
    let has_provider = design.all_of(&format!("{PROVIDER}.{name}")).next().is_some();
    if is_host || has_provider || ids.contains(name) || name.contains('.') {
        return None;
    }
    // These names are copied from Apache's and Cloudera's manuals. Any other could be a router.
    let first = ids.first().filter(|_| ["mycluster", "nameservice1"].contains(&name));
    let near = nearest(name, &Vec::from_iter(ids.iter().map(String::as_str)))
        .or(first.map(String::as_str))?;
    Some(Finding::about(&NO_PROVIDER, Some(setting)).explain(
        format!(
            "Nameservice \"{name}\" is not defined. Unless a host has that name, access to any \
             unqualified path fails with UnknownHostException: {name}."
        ),
        format!("{DEFAULT_FS} = hdfs://{near}"),
    ))
}

/// The NameNode that a URI names instead of its nameservice.
fn pinned_namenode<'a, 's>(
    design: &Design<'_>,
    services: &'s [Nameservice<'a>],
    setting: &RawSetting,
) -> Option<(&'s Nameservice<'a>, &'a ProcessSpec)> {
    let host = host_and_port(setting.value.strip_prefix("hdfs://")?.split('/').next()?).0;
    if services.iter().any(|service| service.name == Some(host)) {
        return None;
    }
    let mut namenodes = services
        .iter()
        .flat_map(|service| service.namenodes.iter().map(move |namenode| (service, *namenode)));
    namenodes.find(|(_, namenode)| same_host(design.host(namenode), setting.host(host)))
}

pub(crate) fn sole_namenodes<'a>(design: &Design<'a>) -> Vec<SoleServer<'a>> {
    let (services, mut found) = (design.client_nameservices(), Vec::new());
    let paths = PATHS.map(|(key, _)| (key, &PINNED_PATH));
    for (key, rule) in [(DEFAULT_FS, &ONE_NAMENODE)].into_iter().chain(paths) {
        found.extend(design.all_of(key).filter_map(|setting| {
            let (_, server) = pinned_namenode(design, &services, setting)?;
            let services = match key.split('.').next() {
                Some("hbase") => "hbase-",
                Some("hive" | "metastore") => "hms-",
                Some("yarn") => "yarn-",
                _ => "hdfs-",
            };
            // HBase's daemons abort without their directories. The others fail only some requests.
            let stops_all = services == "hbase-";
            let (setting, rule) = (setting.name.as_str(), Some(rule));
            let user = phrase!("access to {setting}", "对 {setting} 的访问");
            Some(SoleServer { user, services, stops_all, server, setting, rule })
        }));
    }
    found
}

fn pinned_path(
    design: &Design<'_>,
    services: &[Nameservice<'_>],
    setting: &RawSetting,
    user: &str,
) -> Option<Finding> {
    let (service, namenode) = pinned_namenode(design, services, setting)?;
    let path = setting.value.splitn(4, '/').nth(3).unwrap_or_default();
    let finding = Finding::about(&PINNED_PATH, Some(setting)).explain(
        format!("{user} uses only {}, and stops working at the first failover.", namenode.name),
        format!("{} = hdfs://{}/{path}", setting.name, service.name.unwrap_or_default()),
    );
    Some(Finding { drill: pinned_reproduction(design, service, namenode), ..finding })
}

fn one_namenode(design: &Design<'_>, services: &[Nameservice<'_>]) -> Option<Finding> {
    let setting = design.first_of(&[DEFAULT_FS])?;
    let (service, namenode) = pinned_namenode(design, services, setting)?;
    let name = service.name.unwrap_or_default();
    let finding = Finding::about(&ONE_NAMENODE, Some(setting)).explain(
        format!(
            "While {} is not active, access to any path without the prefix \"hdfs://{name}\" \
             fails.",
            namenode.name
        ),
        format!("{DEFAULT_FS} = hdfs://{name}"),
    );
    Some(Finding { drill: pinned_reproduction(design, service, namenode), ..finding })
}

fn pinned_reproduction(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    namenode: &ProcessSpec,
) -> Option<Reproduction> {
    // Without working failover the fix would not help.
    if !can_fail_over(design, service) {
        return None;
    }
    let killed = [fault("kill", &namenode.name, "10s", "60s")];
    let description =
        format!("{} is killed and restarts as a standby a minute later", namenode.name);
    let repro = Reproduction::new(&description, writers(service.name), &killed, Symptom::Outage);
    let repro = repro.set(hadoop(PINNED_NAMENODE, &namenode.name));
    Some(repro.with_fix(vec![hadoop(PINNED_NAMENODE, "")]))
}

fn too_few_retries(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let RetryShortfall { effective, failover, retry_duration } = retry_shortfall(design, service)?;
    let caveat =
        if design.origin == Origin::Client { " (assuming default server settings)" } else { "" };
    let finding = Finding::about(&TOO_FEW_RETRIES, design.source_of(&effective)).explain(
        format!(
            "If the active NameNode's host fails, failover takes about {} s{caveat}. A new client \
             gives up after about {} s, and its job fails.",
            seconds(failover),
            seconds(retry_duration)
        ),
        format!("{ATTEMPTS} = {}", advised(ATTEMPTS)),
    );
    let lost = [on_actives("power-loss").timed("10s", "never")];
    let load = new_clients(service.name);
    let description = "the active NameNode's host loses power";
    let repro = Reproduction::new(description, load, &lost, Symptom::FailedCalls);
    Some(
        finding.with_reproduction(repro.with_fix(vec![hadoop(&effective.name, advised(ATTEMPTS))])),
    )
}
