//! Finds the clusters that hold a copy of an HDFS cluster, and the links that fill them.

use hadr_core::engine::config::Unit;
use hadr_core::engine::time::SimDuration;
use hadr_recovery::layout::links::{Links, Mode, group};
use hadr_recovery::stores::{Finder, Group, HDFS, Link, Snapshots, Store};
use hadr_scenario::model::ProcessSpec;

use super::distcp::{is_filtered_out, keeps_partial_files, with_open_files};

const LABEL: &str = "HDFS";
const NAMENODE: &str = "namenode";

/// The namespace that serves `group`, and its blocks if the service needs them.
pub(crate) fn store(
    finder: Finder<'_>,
    service: &str,
    group: Group<'_>,
    needs_blocks: bool,
) -> Store {
    let home = |group: Group<'_>| finder.failover_order(NAMENODE, group)[0];
    let jobs = finder.of_role("distcp").filter(|job| !is_filtered_out(finder, job, service));
    let mut links = Vec::from_iter(jobs.filter_map(|job| {
        Some(Link {
            from: home(Some(&finder.setting(job, "hadr.distcp.source"))),
            to: home(finder.group(job)),
            schedule: Some(with_open_files(finder, finder.schedule(job, "hadr.distcp")?, service)),
        })
    }));
    for client in finder.of_role("hdfs-client").filter(|_| service.starts_with(HDFS)) {
        let other = finder.setting(client, "hadr.dual-ingest.other");
        if !other.is_empty() {
            let from = home(finder.group(client));
            let to = home(Some(&other));
            links.push(Link { from, to, schedule: None });
        }
    }

    let order = finder.failover_order(NAMENODE, group);
    let mut store = finder.replicated(HDFS, &order, &links, |it| parts(finder, it, needs_blocks));
    for cluster in &mut store.clusters {
        let policies = finder.serving("snapshot-policy", cluster.group.as_deref());
        cluster.snapshots = policies.into_iter().map(|it| snapshots(finder, it)).collect();
    }
    Store { keeps_partial_files: keeps_partial_files(finder, service), ..store }
}

pub(crate) fn parts<'a>(
    finder: Finder<'a>,
    group: Group<'_>,
    needs_blocks: bool,
) -> Vec<Vec<&'a ProcessSpec>> {
    let blocks = finder
        .of_role("datanode")
        .filter(|datanode| needs_blocks && [None, group].contains(&datanode.group.as_deref()));
    vec![namespace_holders(finder, group), blocks.collect()]
}

fn snapshots(finder: Finder<'_>, policy: &ProcessSpec) -> Snapshots {
    let interval = finder.duration(policy, "hadr.snapshot-policy.interval");
    let interval = interval.max(SimDuration::from_secs(1));
    let kept = finder.text_and_unit(policy, "hadr.snapshot-policy.kept");
    let kept = kept.and_then(|(text, _)| text.trim().parse().ok()).unwrap_or(1_u64).max(1);
    let retention = SimDuration::from_nanos(interval.as_nanos().saturating_mul(kept));
    Snapshots { interval, retention }
}

/// JournalNodes hold only recent edits, from which a namespace cannot be rebuilt.
fn namespace_holders<'a>(finder: Finder<'a>, group: Group<'_>) -> Vec<&'a ProcessSpec> {
    if finder.of_role(NAMENODE).any(|one| one.built_by == "stateless-namenode") {
        return finder.serving("etcd", finder.cluster_of("etcd", group));
    }
    [NAMENODE, "secondary-namenode", "fsimage-backup"].map(|it| finder.serving(it, group)).concat()
}

pub(crate) fn add_links(links: &mut Links<'_>) {
    links.add_stretched_clusters(LABEL, "datanode");
    add_dual_ingest(links);
    add_distcp(links);
}

/// The first NameNode of the cluster that serves a group before any failover.
fn home_of<'a>(links: &Links<'a>, name: &str) -> Option<&'a ProcessSpec> {
    links.first("namenode", name).or_else(|| {
        let controller = links.first("site-failover", name).or(links.first("gslb", name))?;
        let nameservices = links.setting(controller, "hadr.site-failover.nameservices");
        links.first("namenode", nameservices.split(',').next()?.trim())
    })
}

fn add_dual_ingest(links: &mut Links<'_>) {
    let loads = &links.scenario.loads;
    let writes = |it: &&ProcessSpec| it.load.is_some_and(|at| loads[at].service == "hdfs-write");
    for client in links.of_role("hdfs-client").filter(writes) {
        let other = home_of(links, &links.setting(client, "hadr.dual-ingest.other"));
        let mode = match links.seconds(client, "hadr.dual-ingest.sync-timeout", Unit::Secs) {
            Some(1..) => Mode::Synchronous,
            Some(0) | None => Mode::Continuous,
        };
        links.add(LABEL, [home_of(links, group(client)), other], mode);
    }
}

fn add_distcp(links: &mut Links<'_>) {
    for job in links.of_role("distcp") {
        let source = home_of(links, &links.setting(job, "hadr.distcp.source"));
        let interval_s = links.seconds(job, "hadr.distcp.interval", Unit::Secs).unwrap_or(900);
        links.add(LABEL, [source, home_of(links, group(job))], Mode::Periodic(interval_s));
    }
}
