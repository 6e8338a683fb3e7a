//! Translates `KafkaMirrorMaker2` resources into the file of a dedicated MirrorMaker cluster.
//!
//! Follows Strimzi's `KafkaMirrorMaker2Connectors`. Its API `v1beta2` lists the clusters in
//! `spec.clusters`, and `v1` has `spec.target` and a `source` in each mirror.

use std::collections::BTreeSet;

use hadr_import::containers::dns::hosts_in;
use hadr_import::containers::document::Node;
use hadr_import::containers::kubernetes::{Resource, Resources};
use hadr_import::containers::output::{NewFile, Output};
use hadr_import::containers::service::{Value, plain_name};
use hadr_import::containers::settings::{Format, Settings, check_count};
use hadr_scenario::syntax::diagnostic::Diagnostic;

use super::{config_of, mark_imported};
use crate::kafka::import::MIRROR;

/// Precedes a key on which the connectors disagree. A check rule reports it.
const DISAGREEMENT: &str = "connectors-differ";
const KIND: &str = "KafkaMirrorMaker2";
const PATTERNS: [(&str, &str); 6] = [
    // The deprecated fields come first, so that their successors replace them.
    ("topicsBlacklistPattern", "topics.exclude"),
    ("groupsBlacklistPattern", "groups.exclude"),
    ("topicsPattern", "topics"),
    ("topicsExcludePattern", "topics.exclude"),
    ("groupsPattern", "groups"),
    ("groupsExcludePattern", "groups.exclude"),
];

/// The starts of the keys that only the checkpoint connector reads.
const CHECKPOINT_KEYS: [&str; 4] =
    ["sync.group.offsets.", "emit.checkpoints.", "checkpoints.topic.", "refresh.groups."];
/// The keys that both connectors read, and their defaults. If these differ, the checkpoint
/// connector looks for offsets or topics where the source connector writes none.
const SHARED_KEYS: [(&str, &str); 3] = [
    ("offset-syncs.topic.location", "source"),
    ("replication.policy.class", "org.apache.kafka.connect.mirror.DefaultReplicationPolicy"),
    ("replication.policy.separator", "."),
];

/// The source and the target cluster of a mirror.
fn ends<'a>(resource: &'a Node, mirror: &'a Node) -> Option<[&'a Node; 2]> {
    let listed = |field| {
        let mut clusters = resource.items_at(&["spec", "clusters"]).iter().take(64);
        clusters.find(|cluster| cluster.text_at(&["alias"]) == mirror.text_at(&[field]))
    };
    let source = mirror.get("source").or_else(|| listed("sourceCluster"))?;
    Some([source, resource.at(&["spec", "target"]).or_else(|| listed("targetCluster"))?])
}

/// The `connectCluster`, if it is neither the target nor another alias for its brokers.
fn wrong_connect_cluster(resource: &Node, target: &Node) -> Option<Value> {
    let named = resource.at(&["spec", "connectCluster"])?;
    let alias = named.text()?;
    let is_target = |cluster: &Node| {
        cluster.text_at(&["alias"]) == alias
            && cluster.text_at(&["bootstrapServers"]) == target.text_at(&["bootstrapServers"])
    };
    let is_right = is_target(target)
        || resource.items_at(&["spec", "clusters"]).iter().take(64).any(is_target);
    (!is_right).then(|| Value::new(plain_name(alias), &named.place))
}

fn is_end(end: &Node, cluster: &Resource<'_>) -> bool {
    let service = format!("{}-kafka-bootstrap", cluster.name);
    hosts_in(end.text_at(&["bootstrapServers"]))
        .any(|host| host.split('.').next() == Some(&service))
}

fn all_ends<'a>(resource: &Resource<'a>) -> impl Iterator<Item = [&'a Node; 2]> {
    let node = resource.node;
    node.items_at(&["spec", "mirrors"]).iter().filter_map(move |mirror| ends(node, mirror))
}

pub(super) fn is_source(resources: &Resources<'_>, cluster: &Resource<'_>) -> bool {
    resources.of_kind(KIND).iter().flat_map(all_ends).any(|[source, _]| is_end(source, cluster))
}

fn running<'a>(mirror: &'a Node, connector: &str) -> Option<&'a Node> {
    mirror.get(connector).filter(|connector| {
        ["", "running"].contains(&connector.text_at(&["state"]))
            && connector.text_at(&["pause"]) != "true"
    })
}

fn add_flow(mirror: &Node, flow: &str, settings: &mut Settings) -> Result<(), Diagnostic> {
    settings.set_default(&format!("{flow}.enabled"), "true", &mirror.place);
    let checkpoints = running(mirror, "checkpointConnector");
    let [source, checkpoint] = [running(mirror, "sourceConnector"), checkpoints]
        .map(|connector| connector.map_or(Ok(Settings::default()), config_of));
    let (source, checkpoint) = (source?, checkpoint?);
    let is_for_checkpoints = |key: &str| CHECKPOINT_KEYS.iter().any(|it| key.starts_with(it));
    for (config, is_checkpoint) in [(&source, false), (&checkpoint, true)] {
        for (key, value) in config.0.iter().filter(|it| is_for_checkpoints(&it.0) == is_checkpoint)
        {
            settings.set(&format!("{flow}.{key}"), value.clone());
        }
    }
    for (key, default) in SHARED_KEYS.into_iter().filter(|_| checkpoints.is_some()) {
        let [one, other] = [&source, &checkpoint].map(|it| it.get(key));
        let text = |value: Option<&Value>| value.map_or(default, |it| it.text.trim()).to_string();
        if let Some(value) = one.or(other).filter(|_| text(one) != text(other)) {
            settings.0.push((format!("{DISAGREEMENT}.{key}"), value.clone()));
        }
    }
    if checkpoints.is_none() {
        for key in ["emit.checkpoints.enabled", "sync.group.offsets.enabled"] {
            settings.set(&format!("{flow}.{key}"), Value::new("false", &mirror.place));
        }
    }
    for (field, key) in PATTERNS {
        let pattern = mirror.get(field).and_then(|it| Some(Value::new(it.text()?, &it.place)));
        pattern.into_iter().for_each(|pattern| settings.set(&format!("{flow}.{key}"), pattern));
    }
    check_count(settings.0.len(), &mirror.place)
}

/// `described` is the imported cluster and its brokers. A mirror between others is left out.
pub(super) fn add(
    resources: &Resources<'_>,
    described: Option<(&Resource<'_>, &[String])>,
    output: &mut Output<'_>,
) -> Result<(), Diagnostic> {
    // The source would be a guess, made from the target's settings.
    if let Some((cluster, _)) = described.filter(|(cluster, _)| !is_source(resources, cluster)) {
        for resource in resources.of_kind(KIND) {
            let (own, cluster) = (resource.label(), cluster.label());
            let note =
                format!("left out {own}, which does not copy {cluster}; pass it alone to check it");
            output.note(&resource.node.place, &note);
        }
        return Ok(());
    }
    let (mut settings, mut aliases, mut first) = (Settings::default(), BTreeSet::new(), None);
    for resource in resources.of_kind(KIND) {
        let (node, label) = (resource.node, resource.label());
        let is_related = |it| all_ends(resource).flatten().any(|end| is_end(end, it));
        if node.text_at(&["spec", "replicas"]) == "0"
            || described.is_some_and(|(cluster, _)| !is_related(cluster))
            || output.is_described(&[MIRROR], &label, &node.place)
        {
            continue;
        }
        for mirror in node.items_at(&["spec", "mirrors"]) {
            let undefined = || {
                mirror.place.error("this mirror's clusters are not defined", "check their aliases")
            };
            let ends = ends(node, mirror).ok_or_else(undefined)?;
            if running(mirror, "sourceConnector").is_none() {
                output.note(&mirror.place, "left out this mirror: no source connector is running");
                continue;
            }
            let [source, target] = ends.map(|end| plain_name(end.text_at(&["alias"])));
            for (end, alias) in ends.into_iter().zip([&source, &target]) {
                let address = end.get("bootstrapServers").unwrap_or(end);
                let servers = match described.filter(|(cluster, _)| is_end(end, cluster)) {
                    Some((_, hosts)) => {
                        Vec::from_iter(hosts.iter().map(|it| format!("{it}:9092"))).join(",")
                    }
                    None => address.text().unwrap_or_default().to_string(),
                };
                settings.set(
                    &format!("{alias}.bootstrap.servers"),
                    Value::new(servers, &address.place),
                );
                config_of(end)?
                    .0
                    .into_iter()
                    .for_each(|(key, it)| settings.set(&format!("{alias}.{key}"), it));
                aliases.insert(alias.clone());
            }
            if let Some(alias) = wrong_connect_cluster(node, ends[1]) {
                settings.set("connectCluster", alias);
            }
            add_flow(mirror, &format!("{source}->{target}"), &mut settings)?;
            mark_imported(resource, output);
            first.get_or_insert(resource);
            if !["", "1"].contains(&node.text_at(&["spec", "replicas"])) {
                output.remark(&node.place, "simulating one worker for each mirror of", &label);
            }
        }
    }
    let Some(first) = first else { return Ok(()) };
    let (owner, place) = (&*plain_name(first.name), &first.node.place);
    settings.set("clusters", Value::new(Vec::from_iter(aliases).join(","), place));
    let file =
        NewFile { flag: MIRROR, owner, place, name: "mm2.properties", format: Format::Properties };
    output.add(&file, &settings).map(drop)
}
