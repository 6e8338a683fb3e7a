//! Names: ids and hosts that do not match.
//!
//! Here: suffixes that name nobody, addresses of one NameNode on two hosts, ports closed or taken.
//! Never here: misspelt keys (`keys`).
//! Modelled on: Hadoop `DFSUtil.addKeySuffixes`.

use std::collections::BTreeSet;
use std::net::IpAddr;

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, FAULTS, Load, Shows, fault, hadoop};
use super::failover::{outlives_a_host, quorum_of, without_controllers, works};
use super::finding::{Finding, Rule, Severity};
use super::timeouts::checkpoint;
use crate::engine::time::SimDuration;
use crate::scenario::Said;
use crate::scenario::complaint::nearest;
use crate::scenario::import::{host_and_port, same_host};
use crate::scenario::model::Placed;

const NOBODY: Rule = Rule {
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
const PORT_TAKEN: Rule = Rule {
    id: "names/port-taken",
    severity: Severity::Warning,
    title: "two services use the same port on one host",
    because: "a NameNode binds one port per address and its failover controller binds another; \
              neither falls back to a free port (ipc.Server.bind)",
};
const ADDRESSES_MOVE: Rule = Rule {
    id: "names/addresses-move",
    severity: Severity::Note,
    title: "cached pod addresses can become stale",
    because: "a replaced pod keeps its name but gets a new IP address; a JVM caches the old one \
              for networkaddress.cache.ttl (default 30 s), and some connections keep it longer",
};

pub(super) const FAMILY: Family = Family {
    name: "names",
    about: "mismatched IDs, host names and ports",
    rules: &[&NOBODY, &TWO_HOSTS, &PORT, &PORT_TAKEN, &ADDRESSES_MOVE],
    find,
};

const RPC: &str = "dfs.namenode.rpc-address";
const SERVICE_RPC: &str = "dfs.namenode.servicerpc-address";
const LIFELINE: &str = "dfs.namenode.lifeline.rpc-address";
const HTTP: &str = "dfs.namenode.http-address";
const BIND_HOST: &str = "dfs.namenode.http-bind-host";
/// A key of its own, although it looks like the one above with a suffix.
const AUXILIARY: &str = "dfs.namenode.rpc-address.auxiliary-ports";
const SHARED: &str = "dfs.namenode.shared.edits.dir";
const NAMENODES: &str = "dfs.ha.namenodes";
const PROVIDER: &str = "dfs.client.failover.proxy.provider";

/// Keys that are written with the id of a nameservice, and mostly of a NameNode, behind them.
pub(super) const SUFFIXED: &[&str] = &[
    RPC,
    HTTP,
    "dfs.namenode.https-address",
    SERVICE_RPC,
    LIFELINE,
    SHARED,
    NAMENODES,
    PROVIDER,
    "dfs.ha.automatic-failover.enabled",
];

fn find(design: &Design<'_>) -> Vec<Finding> {
    if design.origin == Origin::Scenario {
        return Vec::new();
    }
    let moving = design.said.iter().find(|said| said.value.contains(".svc.cluster.local"));
    let moves = moving.map(|said| {
        let finding = Finding::about(&ADDRESSES_MOVE, Some(said)).says(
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
    // Of a provider for others where there is none for ours `clients` speaks.
    let provided = design
        .all_of(PROVIDER)
        .any(|said| services.iter().any(|service| said.name == format!("{PROVIDER}.{service}")));
    let mut found: Vec<Finding> = moves.into_iter().collect();
    for key in SUFFIXED.iter().filter(|key| provided || **key != PROVIDER) {
        for said in design.all_of(key).filter(|said| said.name != AUXILIARY) {
            let Some(suffix) = said.name.strip_prefix(key).and_then(|rest| rest.strip_prefix('.'))
            else {
                continue;
            };
            found.extend(nobody(design, said, (*key, suffix), &services));
        }
    }
    found.extend(design.all_of(HTTP).filter_map(|said| two_hosts(design, said)));
    for service in &design.nameservices() {
        found.extend(port_of_zookeeper(design, service));
        found.extend(port_of_journals(design, service));
        found.extend(service.namenodes.iter().filter_map(|one| port_taken(design, service, one)));
    }
    found
}

/// The port in `2181`, `host:2181` or `[address]:2181`.
fn port(address: &str) -> Option<u16> {
    address.rsplit(':').next()?.trim().parse().ok()
}

/// A list that calls all its hosts at one port, and at none of the `open` ones. With several
/// ports each server has a file of its own, of which one is known at most.
fn closed_port(said: &Said, called: &[&str], open: &[u16], then: &str) -> Option<Finding> {
    let (wrong, right) = (port(called.first()?)?, open.first()?);
    if open.contains(&wrong) || called.iter().any(|address| port(address) != Some(wrong)) {
        return None;
    }
    let mended = said.value.replace(&format!(":{wrong}"), &format!(":{right}"));
    Some(Finding::about(&PORT, Some(said)).says(
        format!(
            "These files configure the servers to listen on port {right}. Unless port {wrong} is \
             forwarded to it or the servers use other files, {then}."
        ),
        format!("{} = {mended}", said.name),
    ))
}

/// Only of hosts that zoo.cfg lists: behind another name there may be any mapping.
fn port_of_zookeeper(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let said = quorum_of(design, service).filter(|_| service.automatic)?;
    let called = Vec::from_iter(said.value.split('/').next()?.split(','));
    let listed = design.all_of("server").map(|server| server.host(host_and_port(&server.value).0));
    let listed = Vec::from_iter(listed);
    let is_listed = |one: &&str| {
        let host = said.host(host_and_port(one).0);
        listed.iter().any(|listed| same_host(listed, host))
    };
    let common = ["clientPort", "secureClientPort"].into_iter().flat_map(|key| design.all_of(key));
    let own = design.all_of("server").flat_map(|server| server.value.split(';').skip(1));
    let open = Vec::from_iter(common.map(|said| &*said.value).chain(own).filter_map(port));
    let then = "the failover controllers cannot start and no NameNode becomes active";
    let finding = closed_port(said, &called, &open, then)?;
    let drill = works(design, service).then(|| without_controllers(service));
    called.iter().all(is_listed).then_some(Finding { drill, ..finding })
}

/// Only where the files are those of JournalNodes too, and no other nameservice calls their port.
fn port_of_journals(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    const ADDRESS: &str = "dfs.journalnode.rpc-address";
    let own = design.first_of(&[ADDRESS, "dfs.journalnode.edits.dir"])?;
    let open = if own.key.starts_with(ADDRESS) { port(&own.value)? } else { 8485 };
    if design.all_of(SHARED).any(|said| said.value.contains(&format!(":{open}"))) {
        return None;
    }
    let said = design.first_of(&[&service.suffixed(SHARED), SHARED])?;
    let called = said.value.strip_prefix("qjournal://")?.split('/').next()?.split(';');
    let then = "no NameNode can reach the JournalNodes or become active";
    let finding = closed_port(said, &Vec::from_iter(called), &[open], then)?;
    let killed = [fault("kill", "journalnode", "10s", "never")];
    let injury = "the JournalNodes refuse every connection";
    Some(finding.shown_by(Drill::new(injury, Load::Writers(service.name), &killed, Shows::Outage)))
}

/// A port of a NameNode or its controller that another line gives away as well. Hosts must be spelt
/// alike: two names of one machine may be two of its addresses.
fn port_taken(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    namenode: &Placed,
) -> Option<Finding> {
    let line = |key: &str| {
        let name = format!("{}.{}", service.suffixed(key), namenode.name);
        design.all_of(key).find(|said| said.key == name)
    };
    let mut own = Vec::from_iter(
        [RPC, SERVICE_RPC, LIFELINE, HTTP]
            .into_iter()
            .filter_map(line)
            .map(|said| (said.name.clone(), Some(said), host_and_port(&said.value))),
    );
    let controller = design.controller_reads(namenode, "dfs.ha.zkfc.port");
    if service.automatic {
        let (host, _) = host_and_port(&line(SERVICE_RPC).or_else(|| line(RPC))?.value);
        let address = (host, Some(controller.text.as_str()));
        own.push((design.name_of(&controller), design.written(&controller), address));
    }
    let lists = [design.first_of(&[&service.suffixed(SHARED), SHARED]), quorum_of(design, service)];
    let listed = lists.into_iter().flatten().flat_map(|said| {
        let addresses = said.value.split([';', ',', '/']).map(host_and_port);
        addresses.map(move |address| (said.name.clone(), Some(said), address))
    });
    let listed = Vec::from_iter(listed);
    own.iter().enumerate().find_map(|(at, (name, said, address))| {
        let number = port(address.1?).filter(|number| *number != 0)?;
        let (other, its, _) = own[..at].iter().chain(&listed).find(|one| one.2 == *address)?;
        let finding = Finding::about(&PORT_TAKEN, said.or(*its)).says(
            format!(
                "{name} and {other} both use port {number} on the same host. Unless the daemons \
                 use other files, the second attempt to bind it fails with a BindException and \
                 that daemon exits."
            ),
            "Assign a different port to each.",
        );
        let faults = [("standby-namenode", "10s"), ("active-namenode", "20s")];
        let faults = faults.map(|(whom, at)| fault("kill", whom, at, "never"));
        let injury = "the standby exits, and then the active NameNode is killed";
        let drill = Drill::new(injury, Load::Writers(service.name), &faults, Shows::Outage);
        let drill = match *name == design.name_of(&controller) {
            true => without_controllers(service),
            false => drill.advice(vec![format!("{FAULTS}[{}]", faults[1])]),
        };
        let is_pair = design.of_role("namenode").count() == 2;
        Some(Finding { drill: (is_pair && works(design, service)).then_some(drill), ..finding })
    })
}

/// The journals come back at once, elsewhere; the fault lasts as long as JVMs keep an address.
fn pods_replaced(design: &Design<'_>) -> Option<Drill> {
    let services = design.nameservices();
    let mut on_journals =
        services.iter().filter(|one| one.filer.is_none() && !one.journals.is_empty());
    let service = on_journals.find(|one| works(design, one))?;
    let remembered = |span| fault("new-address", "jn-majority", "10s", span);
    let injury = "a majority of JournalNode pods are replaced";
    let shows = Shows::Silence(SimDuration::from_secs(30));
    let drill = Drill::new(injury, Load::Writers(service.name), &[remembered("30s")], shows);
    Some(drill.advice(vec![format!("{FAULTS}[{}]", remembered("5s"))]))
}

/// The ids of all nameservices that the files name.
pub(super) fn nameservices(design: &Design<'_>) -> BTreeSet<String> {
    let lists = ["dfs.nameservices", "dfs.internal.nameservices"];
    lists.iter().flat_map(|key| design.all_of(key)).flat_map(listed).collect()
}

fn listed(said: &Said) -> Vec<String> {
    let ids = said.value.split(',').map(str::trim).filter(|id| !id.is_empty());
    ids.map(str::to_string).collect()
}

/// A suffix that names no nameservice, or none of its NameNodes.
fn nobody(
    design: &Design<'_>,
    said: &Said,
    (key, suffix): (&str, &str),
    services: &BTreeSet<String>,
) -> Option<Finding> {
    let service = services.iter().find(|id| {
        suffix
            .strip_prefix(id.as_str())
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    });
    // What stands before and behind the wrong id, the ids that there are, and where they stand.
    let (before, wrong, behind, known, list) = match service {
        None => {
            let wrong = suffix.split('.').next().unwrap_or_default();
            let known = services.iter().cloned().collect();
            (format!("{key}."), wrong, &suffix[wrong.len()..], known, None)
        }
        Some(service) => {
            let namenode = suffix.strip_prefix(service.as_str())?.strip_prefix('.')?;
            let list = design.first_of(&[&format!("{NAMENODES}.{service}")])?;
            (format!("{key}.{service}."), namenode, "", listed(list), Some(list))
        }
    };
    if known.iter().any(|id| id == wrong) {
        return None;
    }
    let what = if list.is_some() { "NameNode" } else { "nameservice" };
    // Who has such a line already is not to get another one's value.
    let named = |id: &str| format!("{before}{id}{behind}");
    let has = |id: &str| design.said.iter().any(|one| one.counts && one.name == named(id));
    let lacking: Vec<&str> = known.iter().map(String::as_str).filter(|id| !has(id)).collect();
    let mut drill = None;
    let instead = match (nearest(wrong, &lacking), lacking.as_slice(), list) {
        (Some(near), _, _) | (None, &[near], _) => {
            drill = meant_for(design, (key, &named(near)), said);
            format!("{} = {}", named(near), said.value)
        }
        (None, [], Some(list)) => {
            format!(
                "{} = {},{wrong}\n(Alternatively, remove the ignored setting.)",
                list.name, list.value
            )
        }
        (None, [], None) => "Remove this setting.".to_string(),
        (None, several, _) => format!("Use one of these IDs: {}", several.join(", ")),
    };
    let consequence = format!("No {what} \"{wrong}\" is defined, so this setting is ignored.");
    Some(Finding { drill, ..Finding::about(&NOBODY, Some(said)).says(consequence, instead) })
}

/// Of these keys a run feels the port for other daemons, if clients keep the handlers busy.
fn meant_for(design: &Design<'_>, (key, name): (&str, &str), said: &Said) -> Option<Drill> {
    let services = design.nameservices();
    let (service, namenode) = owner(&services, key, name)?;
    if key != SERVICE_RPC
        || said.value.is_empty()
        || !design.reads(namenode, key).stock
        || !outlives_a_host(design, service)
    {
        return None;
    }
    let busy = [("dfs.namenode.handler.count", "1"), ("hadr.namenode.call-work", "3ms")];
    let busy = busy.map(|(key, value)| hadoop(key, value));
    let drill = busy.into_iter().fold(Drill::unheard(service.name, hadoop(name, "")), Drill::set);
    Some(drill.advice(vec![hadoop(name, &said.value)]))
}

/// The NameNode whose ids follow a key in a name.
fn owner<'a>(
    services: &'a [Nameservice<'a>],
    key: &str,
    name: &str,
) -> Option<(&'a Nameservice<'a>, &'a Placed)> {
    let mut all = services.iter().flat_map(|of| of.namenodes.iter().map(move |one| (of, *one)));
    all.find(|(of, one)| name == format!("{}.{}", of.suffixed(key), one.name))
}

fn two_hosts(design: &Design<'_>, http: &Said) -> Option<Finding> {
    let suffix = http.name.strip_prefix("dfs.namenode.http-address.")?;
    let rpc =
        design.said.iter().find(|said| said.counts && said.name == format!("{RPC}.{suffix}"))?;
    let ((one, port), (other, _)) = (host_and_port(&http.value), host_and_port(&rpc.value));
    // A name and an address may be one host's: only its resolver knows.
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
    let drill = elsewhere(design, http);
    Some(Finding { drill, ..Finding::about(&TWO_HOSTS, Some(http)) }.says(
        format!(
            "RPCs go to {other}, but checkpoints go to {one}. If these are different hosts, \
             {fails}."
        ),
        format!("{} = {own}:{}", http.name, port.unwrap_or("9870")),
    ))
}

fn elsewhere(design: &Design<'_>, http: &Said) -> Option<Drill> {
    let services = design.nameservices();
    let (service, namenode) = owner(&services, HTTP, &http.name)?;
    let name = &namenode.name;
    let drill = if design.reads(namenode, BIND_HOST).text.is_empty() {
        Drill::new(
            "the NameNodes start",
            Load::Writers(service.name),
            &[],
            Shows::Thrown("BindException"),
        )
    } else if works(design, service) && services.len() == 1 {
        let others = service.namenodes.iter().filter(|other| other.name != *name);
        let away = Vec::from_iter(others.map(|other| fault("kill", &other.name, "0s", "20s")));
        let injury = format!("the standby creates a checkpoint while {name} is active");
        checkpoint(design, service, &injury, &away).set("run.warm_up=15s".to_string())
    } else {
        return None;
    };
    let is = |elsewhere| format!("override.{name}.hadr.namenode.http-elsewhere={elsewhere}");
    Some(drill.set(is(true)).advice(vec![is(false)]))
}
