//! Places: what one host, rack, site, city or domain takes along when it is lost.
//!
//! Here: a single place without which nobody serves, though there are spares elsewhere.
//! Never here: too few voters (`voters`); sets of several hosts (`cuts`).
//! Modelled on: common-cause failures of fault trees.

use std::collections::BTreeSet;

use super::Family;
use super::cuts::{met, to_elect, to_lock, to_write};
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault};
use super::extents::{Place, places};
use super::failover::{all_servers, list_is_short};
use super::finding::{Finding, Rule, Severity};
use crate::scenario::model::Placed;

const HOST: Rule = Rule {
    id: "places/one-host",
    severity: Severity::Lethal,
    title: "one host is a single point of failure",
    because: "a host failure stops every daemon on the host, which may include both the active \
              NameNode and the quorum needed to replace it",
};
const RACK: Rule = Rule {
    id: "places/one-rack",
    severity: Severity::Warning,
    title: "one rack is a single point of failure",
    because: "the hosts in a rack share a switch and a power supply",
};
const SITE: Rule = Rule {
    id: "places/one-site",
    severity: Severity::Warning,
    title: "one site is a single point of failure",
    because: "with two sites, one always holds at least half of the voters; a quorum needs a \
              third site to survive the loss of either",
};
const REGION: Rule = Rule {
    id: "places/one-region",
    severity: Severity::Warning,
    title: "one city is a single point of failure",
    because: "a multi-city cluster survives the loss of a city only if that city holds fewer than \
              half of the voters, however many sites it has",
};
const DOMAIN: Rule = Rule {
    id: "places/one-domain",
    severity: Severity::Warning,
    title: "a power feed, chiller or switch is a single point of failure",
    because: "racks that depend on the same equipment fail together",
};
const ELECTION: Rule = Rule {
    id: "places/zookeeper-together",
    severity: Severity::Warning,
    title: "the ZooKeeper quorum depends on one failure domain",
    because: "without a quorum no failover controller can acquire the lock; the active NameNode \
              keeps serving, but cannot fail over",
};

pub(super) const FAMILY: Family = Family {
    name: "places",
    about: "single points of failure among hosts, racks, sites, cities and shared equipment",
    rules: &[&HOST, &RACK, &SITE, &REGION, &DOMAIN, &ELECTION],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let services = design.nameservices();
    let found = services.iter().flat_map(|service| of_service(design, service));
    let automatic = services.iter().filter(|service| service.automatic);
    found.chain(automatic.filter_map(|service| election(design, service, &services))).collect()
}

/// Whether somebody serves after such a loss, whoever was active.
pub(super) fn serves_without(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    lost: &BTreeSet<usize>,
) -> bool {
    let replaced = service.namenodes.iter().any(|namenode| lost.contains(&namenode.host));
    let elects = !replaced || !service.automatic || met(&to_lock(design, service), lost);
    elects && met(&to_write(service), lost)
}

fn of_service(design: &Design<'_>, service: &Nameservice<'_>) -> Vec<Finding> {
    let ends = |lost: &BTreeSet<usize>| !serves_without(design, service, lost);
    let alone = |host: usize| ends(&BTreeSet::from([host]));
    let [hosts, racks, mut sites, mut regions, domains] = places(&design.scenario.topology);
    let holds_all = |place: &Place<'_>| daemons(service).all(|one| place.hosts.contains(&one.host));
    // Who stretches a cluster means it to outlive a place; who keeps it in one city knows.
    regions.retain(|region| !holds_all(region));
    if design.of_role("site-failover").chain(design.of_role("gslb")).next().is_some() {
        // Elsewhere there is a cluster of its own, and somebody leads users there.
        sites.retain(|site| !holds_all(site));
        regions.clear();
    }
    let mut found = Vec::new();
    // With one or two journals every loss ends the service: `voters` says so.
    let has_spare = service.filer.is_some() || 2 < service.journals.len();
    for place in hosts.iter().filter(|place| has_spare && ends(&place.hosts)) {
        // A filer that somebody's directory stands for is on no host of theirs.
        let assumed = design.origin != Origin::Scenario
            && service.filer.is_some_and(|filer| place.hosts.contains(&filer.host));
        if !assumed {
            found.push(finding(design, service, &HOST, place));
        }
    }
    // What a smaller place does is not said again of a larger one.
    let mut said: Vec<&Place<'_>> = Vec::new();
    for (rule, places) in
        [(&RACK, &racks), (&SITE, &sites), (&REGION, &regions), (&DOMAIN, &domains)]
    {
        for place in places.iter().filter(|place| ends(&place.hosts)) {
            let smaller = said.iter().any(|other| other.hosts.is_subset(&place.hosts));
            if !smaller && !place.hosts.iter().any(|host| alone(*host)) {
                found.push(finding(design, service, rule, place));
                said.push(place);
            }
        }
    }
    found
}

/// Those that a nameservice fails over with.
fn daemons<'a>(service: &Nameservice<'a>) -> impl Iterator<Item = &'a Placed> {
    let own = service.namenodes.iter().chain(&service.journals).copied();
    own.chain(service.filer).chain(service.servers.iter().copied())
}

/// The smallest place that ends the elections of one of the `services`, and nothing else.
fn election(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    services: &[Nameservice<'_>],
) -> Option<Finding> {
    let elect = to_elect(design, &service.servers);
    // With one or two servers every loss ends elections: `voters` says so.
    if service.servers.len() < 3 {
        return None;
    }
    let all = places(&design.scenario.topology);
    let place = all.iter().flatten().find(|place| {
        !met(&elect, &place.hosts)
            && services.iter().all(|service| serves_without(design, service, &place.hosts))
    })?;
    let (kind, name) = (place.kind, place.name);
    let servers = service.servers.iter().copied();
    let servers = servers.filter(|server| place.hosts.contains(&server.host));
    let (at, run) = (if kind == "host" { "on" } else { "in" }, list(servers));
    let faults = [
        fault("power-loss", &format!("{kind}:{name}"), "10s", "never"),
        fault("kill", "active-namenode", "60s", "never"),
    ];
    let injury = format!("{kind} {name} loses power, and the active NameNode is killed 50 s later");
    let load = (Load::Writers(service.name), callers(design, place));
    let drill = Drill::from_rack(&injury, load, &faults, Shows::Outage);
    let said = design.servers_named(Some(service));
    let finding = Finding::missing(&ELECTION, said).says(
        format!(
            "{run} {at} {kind} {name}. While that {kind} is down, ZooKeeper has no quorum and \
             automatic failover cannot happen."
        ),
        format!("Spread the ZooKeeper servers over three {kind}s, with fewer than half {at} each."),
    );
    Some(finding.shown_by(drill))
}

/// `zk1 and zk2 run`.
fn list<'a>(processes: impl Iterator<Item = &'a Placed>) -> String {
    let mut names: Vec<&str> = processes.map(|process| process.name.as_str()).collect();
    let last = names.pop().unwrap_or_default();
    match names.is_empty() {
        true => format!("{last} runs"),
        false => format!("{} and {last} run", names.join(", ")),
    }
}

/// A rack for callers that are not to be lost themselves; with a host none are.
fn callers<'a>(design: &Design<'a>, place: &Place<'_>) -> Option<&'a str> {
    let topology = &design.scenario.topology;
    let elsewhere = (0..topology.hosts.len()).find(|host| !place.hosts.contains(host))?;
    let rack = topology.racks[topology.hosts[elsewhere].rack].name.as_str();
    (place.kind != "host").then_some(rack)
}

fn finding(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    rule: &'static Rule,
    place: &Place<'_>,
) -> Finding {
    let inside = |host: usize| place.hosts.contains(&host);
    let run = list(daemons(service).filter(|process| inside(process.host)));
    let (active, others): (Vec<&Placed>, Vec<&Placed>) =
        service.namenodes.iter().partition(|namenode| inside(namenode.host));
    // Without a majority of the journals it does not matter who is active.
    let while_active = match (active.as_slice(), others.is_empty()) {
        ([one], false) if met(&to_write(service), &place.hosts) => {
            format!(" while {} is active", one.name)
        }
        _ => String::new(),
    };
    let (kind, name) = (place.kind, place.name);
    let at = if kind == "host" { "on" } else { "in" };
    let consequence = format!(
        "{run} {at} {kind} {name}. If that {kind} fails{while_active}, HDFS is unavailable until \
         the {kind} recovers."
    );
    let apart = format!("Place one NameNode and a majority of each quorum outside this {kind}.");
    let instead = match kind {
        _ if others.is_empty() => &apart,
        "host" => {
            "Place enough quorum members on other hosts to keep a majority without this host."
        }
        "rack" => "Spread each quorum over three racks, with fewer than half in each.",
        "region" => "Spread each quorum over three cities, with fewer than half in each.",
        "domain" => {
            "Spread each quorum over three power feeds, chillers or switches, with fewer than \
             half on each."
        }
        _ => "Move quorum members to a third site, so that each site has fewer than half.",
    };
    // Whoever was active at the start, it is one of those that will be lost.
    let mut faults = Vec::new();
    if let (Some(lost), Some(other)) = (active.first(), others.first()) {
        faults.push(format!(
            "{{kind=\"admin\",target=\"{}\",command=\"haadmin-failover\",arguments=[\"{}\",\"{}\"],\
             at=\"0s\"}}",
            lost.name, other.name, lost.name
        ));
    }
    faults.push(fault("power-loss", &format!("{kind}:{name}"), "40s", "never"));
    let injury = format!("{kind} {name} loses power{while_active}");
    let load = (Load::Writers(service.name), callers(design, place));
    let drill = Drill::from_rack(&injury, load, &faults, Shows::Outage);
    let said = design.first_of(&["dfs.namenode.shared.edits.dir", "journalnode", "namenode"]);
    // Where all majorities are left, it is the controllers' list that ends the service.
    let has_votes = [to_write(service), to_elect(design, &service.servers)].concat();
    let (finding, drill) = match met(&has_votes, &place.hosts) {
        true => (list_is_short(design, service, rule, consequence), drill.advice(all_servers())),
        false => (Finding::missing(rule, said).says(consequence, instead), drill),
    };
    // Nobody would be left to call.
    let is_everything = place.hosts.len() == design.scenario.topology.hosts.len();
    if is_everything && place.kind != "host" { finding } else { finding.shown_by(drill) }
}
