//! Successors: copies of a database that are of no use on the day.
//!
//! Here: rules over who may be promoted, and whether the Metastores would find it.
//! Never here: what a promotion loses (`databases`).
//! Modelled on: Patroni 4 `tags.py`; addresses with several hosts in pgjdbc and Connector/J.

use super::DATABASE_URL;
use super::databases::{is_galera, promotion, replicated};
use crate::check::design::{Design, Origin};
use crate::check::drill::{Drill, Load, Shows, fault, quoted};
use crate::check::finding::{Finding, Rule, Severity};
use crate::scenario::model::Placed;
use crate::scenario::said::Reads;

pub(super) const ALL_BARRED: Rule = Rule {
    id: "statements/nobody-to-promote",
    severity: Severity::Warning,
    title: "Patroni tags prevent every replica from being promoted",
    because: "Patroni never promotes a member with nofailover or a failover_priority of 0, or, in \
              synchronous_mode, a member with nosync",
};
pub(super) const LEFT_OUT: Rule = Rule {
    id: "statements/successor-not-in-address",
    severity: Severity::Warning,
    title: "the JDBC URL omits a possible primary",
    because: "the driver connects only to the hosts in javax.jdo.option.ConnectionURL, regardless \
              of which server is promoted",
};

const NOFAILOVER: &str = "tags.nofailover";
const SEEKS_PRIMARY: &str = "targetServerType=primary";
const NOSYNC: &str = "tags.nosync";
/// Those of the JDBC address, as an import has found them; empty: all.
const CALLED: &str = "hadr.metastore.databases";

pub(super) fn has_patroni(server: &Placed) -> bool {
    server.built_by == "postgresql"
}

/// The tag by which a server never leads.
fn nofailover(design: &Design<'_>, server: &Placed) -> Option<Reads> {
    let said = has_patroni(server).then(|| design.reads(server, NOFAILOVER))?;
    match said.stock {
        true => Some(design.reads(server, "tags.failover_priority")).filter(|it| it.text == "0"),
        false => Some(said).filter(|it| it.text == "true"),
    }
}

/// The tag by which a copy is never promoted.
fn bar(design: &Design<'_>, copy: &Placed) -> Option<Reads> {
    let on =
        |key| has_patroni(copy).then(|| design.reads(copy, key)).filter(|it| it.text == "true");
    nofailover(design, copy).or_else(|| on("synchronous_mode").and(on(NOSYNC)))
}

/// The primary with which a run begins, and its copies, where there is one database.
pub(super) fn members<'a>(design: &Design<'a>) -> Option<(&'a Placed, Vec<&'a Placed>)> {
    let [(_, mut servers)] = design.groups("database").try_into().ok()?;
    let first = servers.iter().position(|server| nofailover(design, server).is_none());
    Some((servers.remove(first.unwrap_or(0)), servers))
}

/// Whether an import has made it up, for all members whose files are unknown.
fn stands_in(design: &Design<'_>, server: &Placed) -> bool {
    design.origin != Origin::Scenario && design.host(server) == "database-replica"
}

/// The databases of the JDBC address; without Metastores each client is its own.
fn called(design: &Design<'_>) -> Option<Reads> {
    let readers = design.of_role("metastore").chain(design.of_role("hms-client"));
    readers.map(|one| design.reads(one, CALLED)).min_by_key(|reads| reads.text.is_empty())
}

fn is_in(called: &Reads, server: &Placed) -> bool {
    called.text.is_empty() || called.text.split(',').any(|name| name.trim() == server.name)
}

/// Whether a successor may lack a standby that its commits wait for: then no advice helps.
pub(super) fn may_wait_for_ever(design: &Design<'_>, server: &Placed) -> bool {
    let reads = |key| design.reads(server, key).text;
    has_patroni(server)
        && match reads("synchronous_mode") == "true" {
            true => {
                reads("synchronous_mode_strict") == "true" && design.of_role("database").count() < 3
            }
            false => !reads("synchronous_standby_names").is_empty(),
        }
}

/// Its host lives, so that nobody's time-out decides. With the advice Metastores find who follows.
fn patroni_lost(design: &Design<'_>, primary: &Placed, mut advice: Vec<String>) -> Option<Drill> {
    if !is_in(&called(design)?, primary) || may_wait_for_ever(design, primary) {
        return None;
    }
    let url = quoted(&format!("jdbc:postgresql://DATABASES/hive?{SEEKS_PRIMARY}"));
    let url = format!("config.hive.{DATABASE_URL}={url}");
    advice.extend([calls_all(), url]);
    let killed = ["patroni@primary-database", "primary-database"];
    let faults = killed.map(|whom| fault("kill", whom, "10s", "never"));
    let injury = "the primary database and its Patroni agent are killed";
    Some(Drill::new(injury, Load::Tables, &faults, Shows::Outage).advice(advice))
}

fn calls_all() -> String {
    format!("config.hive.{CALLED}=\"\"")
}

pub(super) fn all_barred(design: &Design<'_>) -> Option<Finding> {
    let (primary, copies) = members(design)?;
    let bars: Vec<Reads> = copies.iter().map(|copy| bar(design, copy)).collect::<Option<_>>()?;
    let (copy, tag) = (copies.first()?, bars.first()?);
    if stands_in(design, primary) {
        return None;
    }
    let own = design.all_of(&tag.name).find(|said| said.only.as_ref() == Some(&copy.name));
    let finding = Finding::about(&ALL_BARRED, own.or_else(|| design.written(tag))).says(
        format!(
            "Unless the cluster has other members, no replica is promoted when {} fails. Every \
             Metastore then fails until an operator intervenes.",
            design.host(primary)
        ),
        format!("{NOFAILOVER} = false\n{NOSYNC} = false\n(Set both on {}.)", design.host(copy)),
    );
    // In a run that begins with the change, these two may have each other's parts.
    let free = |one: &Placed| [NOFAILOVER, NOSYNC].map(|tag| tagged(one, tag, false));
    let drill = patroni_lost(design, primary, [free(copy), free(primary)].concat());
    Some(Finding { drill, ..finding })
}

fn tagged(member: &Placed, tag: &str, is_on: bool) -> String {
    format!("override.{}.{tag}={is_on}", member.name)
}

pub(super) fn left_out(design: &Design<'_>) -> Option<Finding> {
    let (called, (primary, mut copies)) = (called(design)?, members(design)?);
    copies.retain(|copy| bar(design, copy).is_none());
    let (known, unknown): (Vec<_>, Vec<_>) =
        [primary].into_iter().chain(copies).partition(|one| is_in(&called, one));
    let successor = unknown.first().filter(|_| !is_galera(design))?;
    let host = |one| if stands_in(design, one) { "another member" } else { design.host(one) };
    let hosts = Vec::from_iter(unknown.iter().copied().map(host)).join(" or ");
    let finds_primary = match has_patroni(primary) {
        true => SEEKS_PRIMARY,
        false => "the driver options that allow writes to a host other than the first",
    };
    let said = design.first_of(&[DATABASE_URL]).or_else(|| design.written(&called));
    let finding = Finding::about(&LEFT_OUT, said).says(
        format!(
            "While {hosts} is the primary, every Metastore fails although the database is \
             healthy. This does not apply if a host name in the URL always resolves to the current \
             primary."
        ),
        format!(
            "Point {DATABASE_URL} at a load balancer, or list all servers and add {finds_primary}."
        ),
    );
    let drill = if has_patroni(primary) {
        let losers = known.iter().skip(1).map(|copy| tagged(copy, NOFAILOVER, true));
        patroni_lost(design, primary, Vec::new()).map(|drill| losers.fold(drill, Drill::set))
    } else {
        // Further ones that are known would hold the driver, which takes the first that answers.
        (known.len() == 1 && is_in(&called, primary)).then(|| {
            let is_by_hand = replicated(design).any(|one| one.name == successor.name);
            let mut faults = Vec::from_iter(is_by_hand.then(|| promotion(successor, "11s")));
            faults.push(fault("kill", &primary.name, "10s", "never"));
            let injury = "the primary database is killed, and a replica is promoted";
            Drill::new(injury, Load::Tables, &faults, Shows::Outage).advice(vec![calls_all()])
        })
    };
    Some(Finding { drill, ..finding })
}

/// Other drills with tables count on a database that is promoted, and found.
pub(in crate::check) fn drop_drills_without_successor(design: &Design<'_>, all: &mut [Finding]) {
    let is_own = |one: &Finding| [&ALL_BARRED, &LEFT_OUT].contains(&one.rule);
    let copies = members(design).map(|(_, copies)| copies).unwrap_or_default();
    let are_barred = !copies.is_empty() && copies.iter().all(|copy| bar(design, copy).is_some());
    if are_barred || called(design).is_some_and(|called| !called.text.is_empty()) {
        for finding in all.iter_mut().filter(|one| !is_own(one)) {
            finding.drill.take_if(|drill| drill.service == "hms-ddl");
        }
    }
}
