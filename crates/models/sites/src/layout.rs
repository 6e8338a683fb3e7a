//! Finds what a failover controller monitors, closes, starts and restarts at each site.

use hadr_core::engine::id::ProcessId;
use hadr_core::model::serving_site::representative;
use hadr_core::model::{Placed, Population};
use hadr_core::rpc::hadoop_ipc::ServerAddress;
use hadr_hdfs::api::namenode_protocol::HA_PORT;
use hadr_hdfs::distcp::HADR_DISTCP_SOURCE;
use hadr_hdfs::dual_ingest::HADR_DUAL_INGEST_OTHER;
use hadr_hdfs::scheduled_jobs;

use crate::firewall_placement::firewalls;
use crate::keys;
use crate::monitor::HealthChecks;
use crate::services::{
    IMPALA_BALANCER, MONITORED_PORTS, Prerequisite, SERVICES, has_stream_writers, is_long_running,
    parse_list,
};
use crate::switch::Site;
use crate::system::{GSLB, NAMENODE, ROLE};

/// The roles that replicate continuously into their own group, and the keys that name the source.
const MIRRORS: [(&str, &str); 2] = [
    ("mirrormaker", "hadr.mirrormaker.source"),
    ("hbase-replication", "hadr.hbase-replication.source"),
];

/// The sites of a controller, in failover order.
pub(super) fn sites(population: &Population, controller: &Placed) -> Result<Vec<Site>, String> {
    let listed = parse_list(&controller.config.get(keys::NAMESERVICES));
    listed.iter().map(|group| site(population, controller, group, &listed)).collect()
}

fn site(
    population: &Population,
    controller: &Placed,
    group: &str,
    listed: &[String],
) -> Result<Site, String> {
    let representative = representative(population, Some(group)).ok_or_else(|| {
        let key = keys::NAMESERVICES.name;
        format!("{key} lists {group}, which has no NameNode, Kafka broker or ResourceManager")
    })?;
    let is_mirror = population
        .of_group("hdfs-client", controller.group.as_deref())
        .any(|client| client.config.get(HADR_DUAL_INGEST_OTHER) == group);

    let controllers = population.of_role(ROLE).chain(population.of_role(GSLB));
    let mut others = controllers.filter(|other| other.group != controller.group);
    let primary_site =
        |other: &Placed| parse_list(&other.config.get(keys::NAMESERVICES)).into_iter().next();

    Ok(Site {
        representative,
        health: health_checks(population, group),
        names: names(population, controller, group),
        balancers: processes(population, IMPALA_BALANCER, group),
        has_own_users: others.any(|other| primary_site(other).as_deref() == Some(group)),
        copy_jobs: copy_jobs(population, group, listed),
        stream_jobs: match has_stream_writers(population, controller.group.as_deref()) {
            true => processes(population, "distcp", group),
            false => Vec::new(),
        },
        diff_jobs: scheduled_jobs(population)
            .filter(|job| job.group.as_deref() == Some(group))
            .map(|job| job.process)
            .collect(),
        firewalls: firewalls(population, controller, group),
        is_mirror,
    })
}

fn processes(population: &Population, role: &str, group: &str) -> Vec<ProcessId> {
    population.of_group(role, Some(group)).map(|placed| placed.process).collect()
}

fn health_checks(population: &Population, group: &str) -> HealthChecks {
    let addresses = |(role, port)| {
        let servers = processes(population, role, group).into_iter();
        Vec::from_iter(servers.map(|process| ServerAddress { process, port }))
    };
    let namenodes = addresses((NAMENODE, HA_PORT));
    let ports = MONITORED_PORTS.into_iter().filter(|_| namenodes.is_empty()).flat_map(addresses);
    HealthChecks { ports: ports.collect(), namenodes }
}

/// Pairs each of the controller's names with a server of the site.
fn names(population: &Population, controller: &Placed, group: &str) -> Vec<(ProcessId, ProcessId)> {
    let mut pairs = Vec::new();
    for service in SERVICES {
        let roles = service.targets_in(population.all());
        let mut candidates = roles.iter().map(|role| processes(population, role, group));
        let targets = candidates.find(|targets| !targets.is_empty()).unwrap_or_default();
        let names = population.of_group(service.name, controller.group.as_deref());
        pairs.extend(names.map(|name| name.process).zip(targets.into_iter().cycle()));
    }
    pairs
}

fn copy_jobs(
    population: &Population,
    group: &str,
    listed: &[String],
) -> Vec<(ProcessId, Option<usize>)> {
    let index_of = |source: &str| listed.iter().position(|site| site == source);
    let distcp = population.of_group("distcp", Some(group));
    let mut jobs = Vec::from_iter(
        distcp.map(|job| (job.process, index_of(&job.config.get(HADR_DISTCP_SOURCE)))),
    );
    jobs.extend(processes(population, "kudu-backup", group).into_iter().map(|job| (job, None)));
    for (role, key) in MIRRORS {
        let mirrors = population.of_group(role, Some(group));
        jobs.extend(mirrors.map(|job| (job.process, job.config.written(key).and_then(index_of))));
    }
    jobs
}

/// The controller's applications that reach a service through its names and need a restart.
pub(super) fn restarted_clients(
    population: &Population,
    controller: &Placed,
) -> Vec<(ProcessId, Prerequisite)> {
    let group = controller.group.as_deref();
    let named = SERVICES.iter().filter(|it| population.of_group(it.name, group).next().is_some());
    let clients = named.flat_map(|service| {
        let all = service.clients.iter().flat_map(move |role| population.of_group(role, group));
        all.filter(|it| is_long_running(it)).map(|it| (it.process, service.prerequisite))
    });
    clients.collect()
}
