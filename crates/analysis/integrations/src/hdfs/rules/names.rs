//! Rules for mismatched IDs, host names and ports.
//!
//! Key suffixes follow Hadoop's `DFSUtil.addKeySuffixes`.

use std::collections::BTreeSet;
use std::net::IpAddr;

use hadr_check::overrides::{process_setting, run_setting};
use hadr_check::{Design, Family, Finding, Origin, Reproduction, Rule, Severity, Symptom, fault};
use hadr_core::engine::time::SimDuration;
use hadr_import::{host_and_port, same_host};
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::syntax::diagnostic::nearest;

use super::fixes::hadoop;
use super::scenarios::{checkpoint, ignored_setting, on_actives, without_controllers};
use crate::hdfs::analysis::connect_string::quorum_of;
use crate::hdfs::analysis::failover::{can_fail_over, survives_host_loss};
use crate::hdfs::analysis::names::{
    HTTP, LIFELINE, NAMENODES, PROVIDER, RPC, SERVICE_RPC, SHARED, SUFFIXED, listed, nameservices,
};
use crate::hdfs::nameservices::{Nameservice, Nameservices};
use crate::hdfs::workloads::writers;

const UNKNOWN_SUFFIX: Rule = Rule {
    id: "names/suffix-of-nobody",
    severity: Severity::Warning,
    title: "a key refers to an undefined nameservice or NameNode",
    because: "a key with a suffix applies only to the nameservice or NameNode with that ID",
};
const TWO_HOSTS: Rule = Rule {
    id: "names/one-namenode-two-hosts",
    severity: Severity::Warning,
    title: "a NameNode's RPC and HTTP addresses name different hosts",
    because: "checkpoint uploads and standby bootstrap use the HTTP address, while clients use \
              the RPC address",
};
const PORT: Rule = Rule {
    id: "names/port-of-nobody",
    severity: Severity::Warning,
    title: "an address uses a port that the servers do not listen on",
    because: "the address list and the listening port are separate settings, and Hadoop does not \
              check that they match",
};
const PORT_CONFLICT: Rule = Rule {
    id: "names/port-taken",
    severity: Severity::Warning,
    title: "two services use the same port on one host",
    because: "a NameNode binds one port per address and its failover controller binds another; \
              neither falls back to a free port (ipc.Server.bind)",
};
const STALE_POD_ADDRESSES: Rule = Rule {
    id: "names/addresses-move",
    severity: Severity::Note,
    title: "cached pod addresses can become stale",
    because: "a replaced pod keeps its name but gets a new IP address; a JVM caches the old one \
              for networkaddress.cache.ttl (default 30 s), and some connections keep it longer",
};

pub(crate) const FAMILY: Family = Family {
    name: "names",
    about: "mismatched IDs, host names and ports",
    rules: &[&UNKNOWN_SUFFIX, &TWO_HOSTS, &PORT, &PORT_CONFLICT, &STALE_POD_ADDRESSES],
    find,
};
const BIND_HOST: &str = "dfs.namenode.http-bind-host";
/// A separate key, although it looks like a suffixed RPC address.
const AUXILIARY: &str = "dfs.namenode.rpc-address.auxiliary-ports";

fn find(design: &Design<'_>) -> Vec<Finding> {
    if design.origin == Origin::Scenario {
        return Vec::new();
    }
    let moving = design.said.iter().find(|setting| setting.value.contains(".svc.cluster.local"));
    let moves = moving.map(|setting| {
        let finding = Finding::about(&STALE_POD_ADDRESSES, Some(setting)).explain(
            "After a pod is replaced, daemons and clients cannot reach it until its old IP \
             address expires from the JVM's DNS cache (30 s by default).",
            "Give each pod a Service with a stable IP address, or set networkaddress.cache.ttl to \
             5 in java.security on every daemon and client.",
        );
        Finding { drill: pods_replaced(design), ..finding }
    });
    let services = nameservices(design);
    if services.is_empty() {
        return moves.into_iter().collect();
    }
    // If no local nameservice has a provider, the `clients` rules report the stray one.
    let provided = design.all_of(PROVIDER).any(|setting| {
        services.iter().any(|service| setting.name == format!("{PROVIDER}.{service}"))
    });
    let mut found: Vec<Finding> = moves.into_iter().collect();
    for key in SUFFIXED.iter().filter(|key| provided || **key != PROVIDER) {
        for setting in design.all_of(key).filter(|setting| setting.name != AUXILIARY) {
            let Some(suffix) =
                setting.name.strip_prefix(key).and_then(|rest| rest.strip_prefix('.'))
            else {
                continue;
            };
            found.extend(unknown_suffix(design, setting, (*key, suffix), &services));
        }
    }
    found.extend(design.all_of(HTTP).filter_map(|setting| two_hosts(design, setting)));
    for service in &design.nameservices() {
        found.extend(port_of_zookeeper(design, service));
        found.extend(port_of_journals(design, service));
        found.extend(
            service.namenodes.iter().filter_map(|process| port_conflict(design, service, process)),
        );
    }
    found
}

/// The port in `2181`, `host:2181` or `[address]:2181`.
fn port(address: &str) -> Option<u16> {
    address.rsplit(':').next()?.trim().parse().ok()
}

/// Reports a list whose addresses all use one port that is not `open`. Mixed ports are skipped:
/// each server then has its own file, and at most one is known.
fn closed_port(
    setting: &RawSetting,
    addresses: &[&str],
    open: &[u16],
    consequence: &str,
) -> Option<Finding> {
    let (used, listening) = (port(addresses.first()?)?, open.first()?);
    if open.contains(&used) || addresses.iter().any(|address| port(address) != Some(used)) {
        return None;
    }
    let fixed = setting.value.replace(&format!(":{used}"), &format!(":{listening}"));
    Some(Finding::about(&PORT, Some(setting)).explain(
        format!(
            "These files configure the servers to listen on port {listening}. Unless port {used} \
             is forwarded to it or the servers use other files, {consequence}."
        ),
        format!("{} = {fixed}", setting.name),
    ))
}

/// Applies only to hosts listed in `zoo.cfg`, since another name may be a port-mapping proxy.
fn port_of_zookeeper(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let setting = quorum_of(design, service).filter(|_| service.automatic)?;
    let addresses = Vec::from_iter(setting.value.split('/').next()?.split(','));
    let listed = design.all_of("server").map(|server| server.host(host_and_port(&server.value).0));
    let listed = Vec::from_iter(listed);
    let is_listed = |one: &&str| {
        let host = setting.host(host_and_port(one).0);
        listed.iter().any(|listed| same_host(listed, host))
    };
    let common = ["clientPort", "secureClientPort"].into_iter().flat_map(|key| design.all_of(key));
    let own = design.all_of("server").flat_map(|server| server.value.split(';').skip(1));
    let open = Vec::from_iter(common.map(|setting| &*setting.value).chain(own).filter_map(port));
    let consequence = "the failover controllers cannot start and no NameNode becomes active";
    let finding = closed_port(setting, &addresses, &open, consequence)?;
    let repro = can_fail_over(design, service).then(|| without_controllers(service));
    addresses.iter().all(is_listed).then_some(Finding { drill: repro, ..finding })
}

/// Applies only if the files also configure JournalNodes and no nameservice uses their port.
fn port_of_journals(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    const ADDRESS: &str = "dfs.journalnode.rpc-address";
    let own = design.first_of(&[ADDRESS, "dfs.journalnode.edits.dir"])?;
    let open = if own.key.starts_with(ADDRESS) { port(&own.value)? } else { 8485 };
    if design.all_of(SHARED).any(|setting| setting.value.contains(&format!(":{open}"))) {
        return None;
    }
    let setting = design.first_of(&[&service.suffixed(SHARED), SHARED])?;
    let addresses = setting.value.strip_prefix("qjournal://")?.split('/').next()?.split(';');
    let consequence = "no NameNode can reach the JournalNodes or become active";
    let finding = closed_port(setting, &Vec::from_iter(addresses), &[open], consequence)?;
    let killed = [fault("kill", "journalnode", "10s", "never")];
    let description = "the JournalNodes refuse every connection";
    Some(finding.with_reproduction(Reproduction::new(
        description,
        writers(service.name),
        &killed,
        Symptom::Outage,
    )))
}

/// Reports a NameNode or ZKFC port that another setting also assigns. Host names must match
/// exactly, since two names for one machine may be different interfaces.
fn port_conflict(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    namenode: &ProcessSpec,
) -> Option<Finding> {
    let line = |key: &str| {
        let name = format!("{}.{}", service.suffixed(key), namenode.name);
        design.all_of(key).find(|setting| setting.key == name)
    };
    let mut own = Vec::from_iter(
        [RPC, SERVICE_RPC, LIFELINE, HTTP]
            .into_iter()
            .filter_map(line)
            .map(|setting| (setting.name.clone(), Some(setting), host_and_port(&setting.value))),
    );
    let controller = design.zkfc_value(namenode, "dfs.ha.zkfc.port");
    if service.automatic {
        let (host, _) = host_and_port(&line(SERVICE_RPC).or_else(|| line(RPC))?.value);
        let address = (host, Some(controller.text.as_str()));
        own.push((design.name_of(&controller), design.source_of(&controller), address));
    }
    let lists = [design.first_of(&[&service.suffixed(SHARED), SHARED]), quorum_of(design, service)];
    let listed = lists.into_iter().flatten().flat_map(|setting| {
        let addresses = setting.value.split([';', ',', '/']).map(host_and_port);
        addresses.map(move |address| (setting.name.clone(), Some(setting), address))
    });
    let listed = Vec::from_iter(listed);
    own.iter().enumerate().find_map(|(at, (name, setting, address))| {
        let number = port(address.1?).filter(|number| *number != 0)?;
        let (other, other_setting, _) =
            own[..at].iter().chain(&listed).find(|one| one.2 == *address)?;
        let finding =
            Finding::about(&PORT_CONFLICT, setting.or(*other_setting)).naming([name, other]);
        let finding = finding.explain(
            format!(
                "{name} and {other} both use port {number} on the same host. Unless the daemons \
                 use other files, the second attempt to bind it fails with a BindException and \
                 that daemon exits."
            ),
            "Assign a different port to each.",
        );
        let faults = [
            fault("kill", "standby-namenode", "10s", "never"),
            on_actives("kill").timed("20s", "never"),
        ];
        let description = "the standby exits, and then the active NameNode is killed";
        let repro = Reproduction::new(description, writers(service.name), &faults, Symptom::Outage);
        let repro = match *name == design.name_of(&controller) {
            true => without_controllers(service),
            false => repro.with_fixed_faults(&faults[1..]),
        };
        let is_pair = design.of_role("namenode").count() == 2;
        Some(Finding {
            drill: (is_pair && can_fail_over(design, service)).then_some(repro),
            ..finding
        })
    })
}

/// The JournalNodes restart at new addresses immediately. The fault's duration models the JVM's DNS
/// cache.
fn pods_replaced(design: &Design<'_>) -> Option<Reproduction> {
    let services = design.nameservices();
    let mut on_journals = services
        .iter()
        .filter(|nameservice| nameservice.filer.is_none() && !nameservice.journals.is_empty());
    let service = on_journals.find(|nameservice| can_fail_over(design, nameservice))?;
    let address_change = |duration| fault("new-address", "jn-majority", "10s", duration);
    let description = "a majority of JournalNode pods are replaced";
    let symptom = Symptom::Silence(SimDuration::from_secs(30));
    let repro =
        Reproduction::new(description, writers(service.name), &[address_change("30s")], symptom);
    Some(repro.with_fixed_faults(&[address_change("5s")]))
}

/// A suffix that names no nameservice, or none of its NameNodes.
fn unknown_suffix(
    design: &Design<'_>,
    setting: &RawSetting,
    (key, suffix): (&str, &str),
    services: &BTreeSet<String>,
) -> Option<Finding> {
    let service = services.iter().find(|id| {
        suffix
            .strip_prefix(id.as_str())
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    });
    // The text around the unknown ID, the valid IDs, and the setting that lists them.
    let (before, unknown_id, after, known, list) = match service {
        None => {
            let unknown_id = suffix.split('.').next().unwrap_or_default();
            let known = services.iter().cloned().collect();
            (format!("{key}."), unknown_id, &suffix[unknown_id.len()..], known, None)
        }
        Some(service) => {
            let namenode = suffix.strip_prefix(service.as_str())?.strip_prefix('.')?;
            let list = design.first_of(&[&format!("{NAMENODES}.{service}")])?;
            (format!("{key}.{service}."), namenode, "", listed(list), Some(list))
        }
    };
    if known.iter().any(|id| id == unknown_id) {
        return None;
    }
    let what = if list.is_some() { "NameNode" } else { "nameservice" };
    // Suggest only IDs that do not already have this key.
    let named = |id: &str| format!("{before}{id}{after}");
    let has =
        |id: &str| design.said.iter().any(|setting| setting.counts && setting.name == named(id));
    let lacking: Vec<&str> = known.iter().map(String::as_str).filter(|id| !has(id)).collect();
    let mut repro = None;
    let fix = match (nearest(unknown_id, &lacking), lacking.as_slice(), list) {
        (Some(near), _, _) | (None, &[near], _) => {
            repro = suffix_reproduction(design, (key, &named(near)), setting);
            format!("{} = {}", named(near), setting.value)
        }
        (None, [], Some(list)) => {
            format!(
                "{} = {},{unknown_id}\n(Alternatively, remove the ignored setting.)",
                list.name, list.value
            )
        }
        (None, [], None) => "Remove this setting.".to_string(),
        (None, several, _) => format!("Use one of these IDs: {}", several.join(", ")),
    };
    let consequence = format!("No {what} \"{unknown_id}\" is defined, so this setting is ignored.");
    Some(Finding {
        drill: repro,
        ..Finding::about(&UNKNOWN_SUFFIX, Some(setting)).explain(consequence, fix)
    })
}

/// Only the service RPC address has an observable effect, and only when clients saturate the
/// handlers.
fn suffix_reproduction(
    design: &Design<'_>,
    (key, name): (&str, &str),
    setting: &RawSetting,
) -> Option<Reproduction> {
    let services = design.nameservices();
    let (service, namenode) = owner(&services, key, name)?;
    if key != SERVICE_RPC
        || setting.value.is_empty()
        || !design.effective_value(namenode, key).stock
        || !survives_host_loss(design, service)
    {
        return None;
    }
    let busy = [("dfs.namenode.handler.count", "1"), ("hadr.namenode.call-work", "3ms")];
    let busy = busy.map(|(key, value)| hadoop(key, value));
    let repro =
        busy.into_iter().fold(ignored_setting(service.name, hadoop(name, "")), Reproduction::set);
    Some(repro.with_fix(vec![hadoop(name, &setting.value)]))
}

/// The NameNode identified by the suffix of `name`.
fn owner<'a>(
    services: &'a [Nameservice<'a>],
    key: &str,
    name: &str,
) -> Option<(&'a Nameservice<'a>, &'a ProcessSpec)> {
    let mut all = services
        .iter()
        .flat_map(|service| service.namenodes.iter().map(move |process| (service, *process)));
    all.find(|(service, process)| name == format!("{}.{}", service.suffixed(key), process.name))
}

fn two_hosts(design: &Design<'_>, http: &RawSetting) -> Option<Finding> {
    let suffix = http.name.strip_prefix("dfs.namenode.http-address.")?;
    let rpc = design
        .said
        .iter()
        .find(|setting| setting.counts && setting.name == format!("{RPC}.{suffix}"))?;
    let ((one, port), (other, _)) = (host_and_port(&http.value), host_and_port(&rpc.value));
    // A name and an IP address may denote the same host, which cannot be verified here.
    let is_address = |host: &str| host.parse::<IpAddr>().is_ok();
    let unknown = is_address(one) != is_address(other) || [one, other].contains(&"0.0.0.0");
    if unknown || same_host(http.host(one), rpc.host(other)) {
        return None;
    }
    let own = rpc.value.rsplit_once(':').map_or(rpc.value.as_str(), |(host, _)| host);
    let fails = match design.first_of(&[BIND_HOST]) {
        Some(_) => {
            "this NameNode receives no fsimage while it is active, and its edit log keeps growing"
        }
        None => "this NameNode cannot bind its HTTP port and does not start",
    };
    let repro = wrong_http_host(design, http);
    Some(Finding { drill: repro, ..Finding::about(&TWO_HOSTS, Some(http)) }.explain(
        format!(
            "RPCs go to {other}, but checkpoints go to {one}. If these are different hosts, \
             {fails}."
        ),
        format!("{} = {own}:{}", http.name, port.unwrap_or("9870")),
    ))
}

fn wrong_http_host(design: &Design<'_>, http: &RawSetting) -> Option<Reproduction> {
    let services = design.nameservices();
    let (service, namenode) = owner(&services, HTTP, &http.name)?;
    let name = &namenode.name;
    let repro = if design.effective_value(namenode, BIND_HOST).text.is_empty() {
        Reproduction::new(
            "the NameNodes start",
            writers(service.name),
            &[],
            Symptom::Thrown("BindException"),
        )
    } else if can_fail_over(design, service) && services.len() == 1 {
        let others = service.namenodes.iter().filter(|other| other.name != *name);
        let faults = Vec::from_iter(others.map(|other| fault("kill", &other.name, "0s", "20s")));
        let description = format!("the standby creates a checkpoint while {name} is active");
        checkpoint(design, service, &description, &faults).set(run_setting("warm_up", "15s"))
    } else {
        return None;
    };
    let override_with = |wrong_http_host| {
        process_setting(name, "hadr.namenode.wrong-http-address", wrong_http_host)
    };
    Some(repro.set(override_with(true)).with_fix(vec![override_with(false)]))
}
