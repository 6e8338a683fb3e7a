//! Rules for the addresses by which Kafka's servers and clients find each other.

use std::collections::{BTreeMap, BTreeSet};

use hadr_check::{Design, Finding, Rule, Severity, SoleServer};
use hadr_import::{host_and_port, same_host};
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;
use hadr_text::Phrase;

use super::BROKER;

pub(super) const VOTERS_DIFFER: Rule = Rule {
    id: "kafka/voters-differ",
    severity: Severity::Critical,
    title: "KRaft controllers list different voters",
    because: "each controller counts a majority of its own controller.quorum.voters",
};
pub(super) const SAME_ADDRESS: Rule = Rule {
    id: "kafka/same-address",
    severity: Severity::Critical,
    title: "two Kafka brokers advertise the same address",
    because: "clients and followers reach the leader of a partition at its advertised.listeners",
};
pub(super) const ONE_BOOTSTRAP: Rule = Rule {
    id: "kafka/one-bootstrap-server",
    severity: Severity::Warning,
    title: "a Kafka producer knows only one broker at start-up",
    because: "a new client learns the other brokers from one of its bootstrap.servers",
};

pub(super) fn find(design: &Design<'_>) -> Vec<Finding> {
    let files = design.files_of("kafka");
    let found = [voters_differ(&files), same_address(design, &files), one_bootstrap(design)];
    found.into_iter().flatten().collect()
}

fn get<'a>(file: &[&'a RawSetting], key: &str) -> Option<&'a RawSetting> {
    file.iter().rfind(|setting| setting.key == key).copied()
}

fn items(list: &RawSetting) -> impl Iterator<Item = &str> {
    list.value.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Only the IDs are compared, because hosts may know each other by different names.
fn voters_differ(files: &[Vec<&RawSetting>]) -> Option<Finding> {
    let lists = files.iter().filter_map(|file| {
        get(file, "process.roles").filter(|roles| roles.value.contains("controller"))?;
        let list = get(file, "controller.quorum.voters")?;
        Some((list, BTreeSet::from_iter(items(list).filter_map(|it| Some(it.split_once('@')?.0)))))
    });
    let lists = Vec::from_iter(lists);
    let (longest, all) = lists.iter().max_by_key(|(_, ids)| ids.len())?;
    let (other, _) = lists.iter().find(|(_, ids)| ids != all)?;
    Some(Finding::about(&VOTERS_DIFFER, Some(other)).explain(
        format!(
            "{}:{} lists other voters. The controllers can elect two leaders, or have fewer spare \
             votes than they seem to.",
            longest.at.file, longest.at.line
        ),
        "Give every controller the same voters.\n(If one has led a quorum of its own, format its \
         metadata directory again first.)",
    ))
}

/// A container's start script may replace a shared address with its own.
fn same_address(design: &Design<'_>, files: &[Vec<&RawSetting>]) -> Option<Finding> {
    let mut owners = BTreeMap::new();
    for file in files.iter().filter(|_| !design.has_containers()) {
        let id = get(file, "node.id").or(get(file, "broker.id"));
        let Some((id, list)) = id.zip(get(file, "advertised.listeners")) else { continue };
        for address in items(list).filter_map(|it| Some(it.split_once("://")?.1)) {
            let is_own = ["", "localhost", "127.0.0.1"].contains(&host_and_port(address).0);
            let owner = *owners.entry(address).or_insert(&id.value);
            if *owner != id.value && !is_own && !address.contains('$') {
                return Some(Finding::about(&SAME_ADDRESS, Some(list)).explain(
                    format!("Requests for this broker's partitions reach broker {owner} and fail."),
                    "Advertise each broker's own host and port.",
                ));
            }
        }
    }
    None
}

/// A name that is not a broker's may be a load balancer, or resolve to all brokers.
fn listed_alone<'a>(design: &Design<'a>) -> Option<(&'a RawSetting, &'a ProcessSpec)> {
    let list = design.all_of("bootstrap.servers").find(|it| it.family == Some("kafka-client"))?;
    let [address] = Vec::from_iter(items(list))[..] else { return None };
    let host = list.host(host_and_port(address.rsplit("://").next()?).0);
    let (named, others): (Vec<_>, Vec<_>) =
        design.of_role(BROKER).partition(|broker| same_host(design.host(broker), host));
    Some((list, *named.first().filter(|_| !others.is_empty())?))
}

fn one_bootstrap(design: &Design<'_>) -> Option<Finding> {
    let (list, broker) = listed_alone(design)?;
    Some(Finding::about(&ONE_BOOTSTRAP, Some(list)).explain(
        format!("While {} is down, a producer that starts cannot send.", design.host(broker)),
        "List at least two brokers, on different hosts.",
    ))
}

pub(crate) fn sole_broker<'a>(design: &Design<'a>) -> Option<SoleServer<'a>> {
    let (list, server) = listed_alone(design)?;
    Some(SoleServer {
        user: Phrase::new("new Kafka producers", "新的 Kafka 生产者"),
        services: "kafka-",
        stops_all: false,
        server,
        setting: &list.name,
        rule: Some(&ONE_BOOTSTRAP),
    })
}
