//! Registers the roles, services, commands and events of HDFS clients and jobs.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Process;
use hadr_core::engine::random::rng::entity;
use hadr_core::engine::world::World;
use hadr_core::history::ServiceName;
use hadr_core::model::copy_job::{CopyJob, JobMessage};
use hadr_core::model::{
    Address, Arrival, BugSpec, Build, ClientSpec, CommandSpec, EventSpec, Operations, Placed,
    Population, RoleSpec, ServiceSpec,
};
use hadr_core::rpc::hadoop_ipc::ServerAddress;

use super::api::client_admin::{AUDIT_ENDED, ClientAdmin, ClientCommand};
use super::api::namenode_protocol::CLIENT_PORT;
use super::api::site_tracker::SiteTracker;
use super::client::HdfsClient;
use super::client_load::{ClientLoad, Operation};
use super::distcp::filters::Filters;
use super::distcp::{self, DistCp};
use super::dual_ingest::{self, Conflicts, DualIngest};
use super::file_client::{DELETED, FileClient, REMOVED};
use super::file_system::{BUGS, ClientOptions};
use super::restore::RESTORED;
use super::snapshot_policy::SnapshotPolicy;
use super::streams::{DfsClient, StreamOptions};
use super::{keys, router};

const NAMENODE: &str = "namenode";
const CLIENT: &str = "hdfs-client";
const NAME: &str = "namenode-name";
const DISTCP: &str = "distcp";
const SNAPSHOT_POLICY: &str = "snapshot-policy";
/// The history resource for file names that writers at several sites share.
const NAMES: &str = "file-names";
const WRITE: &str = "hdfs-meta-write";
const READ: &str = "hdfs-meta-read";
const FIRST_WRITE: &str = "hdfs-first-write";
const SHARED: &str = "hdfs-shared";
const FILE_WRITE: &str = "hdfs-write";
const FILE_READ: &str = "hdfs-read";
const DATANODE: &str = "datanode";

pub const ROLES: [RoleSpec; 4] = [
    RoleSpec {
        name: CLIENT,
        short: "client",
        beside: None,
        family: "hadoop",
        client: Some(CLIENT_SPEC),
        grouped: true,
        meaning: "HDFS client; its threads share one FileSystem or create one per call",
        build: client,
    },
    RoleSpec {
        name: NAME,
        short: "name",
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "DNS name for a NameNode; can be redirected to another site",
        build: |_, _| Ok(Box::new(Address)),
    },
    RoleSpec {
        name: DISTCP,
        short: DISTCP,
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "DistCp job that periodically copies another nameservice to its own",
        build: distcp,
    },
    RoleSpec {
        name: SNAPSHOT_POLICY,
        short: "snapshots",
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "job that takes periodic snapshots of its nameservice and deletes the oldest",
        build: snapshot_policy,
    },
];

/// Known client bugs. They are injected only into measured clients.
pub const BUG_SPECS: [BugSpec; BUGS.len()] = BugSpec::of(&BUGS);

const CLIENT_SPEC: ClientSpec = ClientSpec { stop_load, audit, audit_ended: AUDIT_ENDED };

pub const SERVICES: [ServiceSpec; 6] = [
    ServiceSpec {
        name: FILE_WRITE,
        client_role: CLIENT,
        needs: DATANODE,
        operations: &["write file"],
        writes: true,
        last_phase: "client retry",
        meaning: "file writes, acknowledged at close and read back by the data-loss audit",
    },
    ServiceSpec {
        name: FILE_READ,
        client_role: CLIENT,
        needs: DATANODE,
        operations: &["read file"],
        writes: false,
        last_phase: "client retry",
        meaning: "reads from DataNodes of files that the client wrote earlier",
    },
    ServiceSpec {
        name: WRITE,
        client_role: CLIENT,
        needs: NAMENODE,
        operations: &["mkdirs", "create"],
        writes: true,
        last_phase: "client retry",
        meaning: "namespace changes, acknowledged when their edits are durable",
    },
    ServiceSpec {
        name: READ,
        client_role: CLIENT,
        needs: NAMENODE,
        operations: &["getFileInfo"],
        writes: false,
        last_phase: "client retry",
        meaning: "namespace reads from a NameNode that considers itself active; may be stale",
    },
    ServiceSpec {
        name: FIRST_WRITE,
        client_role: CLIENT,
        needs: NAMENODE,
        operations: &["mkdirs", "create"],
        writes: true,
        last_phase: "client retry",
        meaning: "namespace changes by separately measured clients, such as newly started ones",
    },
    ServiceSpec {
        name: SHARED,
        client_role: CLIENT,
        needs: NAMENODE,
        operations: &["create", "getFileInfo"],
        writes: false,
        last_phase: "client retry",
        meaning: "creates, deletes and reads of files shared by all clients, for consistency \
                  checks",
    },
];

pub(crate) const BULK_WRITE: ServiceSpec = ServiceSpec {
    name: "hdfs-bulk-write",
    client_role: CLIENT,
    needs: NAMENODE,
    operations: &["mkdirs", "create"],
    writes: true,
    last_phase: "client retry",
    meaning: "namespace changes by a batch job or another tenant, measured separately",
};

/// Operator commands on files, including accidental deletion.
pub const COMMANDS: [CommandSpec; 5] = [
    CommandSpec {
        name: "hdfs-dfs-setrep",
        meaning: "REPLICAS: sets the replication factor of all data files that clients have \
                  written",
        aimed: false,
        // With one replica, losing a DataNode would lose data in any design.
        tried: (DATANODE, &["3", "2"]),
        give: setrep,
    },
    CommandSpec {
        name: "hdfs-delete-written",
        meaning: "deletes all data files that clients have written, bypassing the trash (a faulty \
                  job)",
        aimed: true,
        tried: (CLIENT, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(broadcast(world, population, ClientCommand::DeleteWritten))
        },
    },
    CommandSpec {
        name: "hdfs-dfs-rm-written",
        meaning: "runs `hdfs dfs -rm` on all data files that clients have written; uses the trash \
                  if enabled",
        aimed: true,
        tried: (CLIENT, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(broadcast(world, population, ClientCommand::RemoveWritten))
        },
    },
    CommandSpec {
        name: "hdfs-restore-written",
        meaning: "restores missing client files from the trash, or else from the newest snapshot \
                  that contains them",
        aimed: true,
        tried: (CLIENT, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(broadcast(world, population, ClientCommand::Restore))
        },
    },
    CommandSpec {
        name: "distcp-run",
        meaning: "runs every DistCp job now, in each configured direction; compares all files and \
                  copies those missing from the target",
        aimed: true,
        tried: (DISTCP, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            // With no DistCp job, the command succeeds as a no-op.
            let (mut delivered, mut no_jobs) = (false, true);
            for job in population.of_role(DISTCP) {
                delivered |= world.command::<CopyJob>(job.process, JobMessage::Run);
                no_jobs = false;
            }
            Ok(delivered || no_jobs)
        },
    },
];

pub const EVENTS: [EventSpec; 10] = [
    EventSpec {
        name: "hdfs-client/audit-ended",
        phrase: "audit finished: {0} writes checked, {1} missing, {2} unreadable",
        headline: false,
    },
    distcp::COPIED,
    distcp::FAILED,
    distcp::SKIPPED,
    DELETED,
    REMOVED,
    RESTORED,
    dual_ingest::OVERWRITES,
    dual_ingest::DISCARDED,
    dual_ingest::REFUSED,
];

fn setrep(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let replication = match arguments {
        [replication] => replication.parse().ok().filter(|replication| *replication != 0),
        _ => None,
    };
    let replication = replication.ok_or("expected a replication factor from 1 to 255")?;
    Ok(broadcast(world, population, ClientCommand::SetReplication(replication)))
}

/// Sends a command to every client. Returns whether any received it.
fn broadcast(world: &mut World, population: &Population, command: ClientCommand) -> bool {
    let mut is_delivered = false;
    for client in population.of_role(CLIENT) {
        is_delivered |= world.command::<ClientAdmin>(client.process, command);
    }
    is_delivered
}

fn stop_load(world: &mut World, process: ProcessId) -> bool {
    world.command::<ClientAdmin>(process, ClientCommand::StopLoad)
}

fn audit(world: &mut World, process: ProcessId) -> bool {
    world.command::<ClientAdmin>(process, ClientCommand::Audit)
}

/// The group's NameNode DNS names if it has any, otherwise its NameNodes.
fn namenodes(population: &Population, group: Option<&str>) -> Vec<ServerAddress> {
    let addresses_of = |role| {
        let address =
            |placed: &Placed| ServerAddress { process: placed.process, port: CLIENT_PORT };
        population.of_group(role, group).map(address).collect::<Vec<_>>()
    };
    let names = addresses_of(NAME);
    if names.is_empty() { addresses_of(NAMENODE) } else { names }
}

/// Builds a `FileSystem` for another system's process, using the `hdfs-site.xml` of its group's
/// NameNodes or else of the first nameservice.
///
/// Also returns whether there are DataNodes. Returns `None` if the scenario has no HDFS.
pub fn file_system(population: &Population, group: Option<&str>) -> Option<(DfsClient, bool)> {
    let first = first_namenode(population, group)?;
    let has_datanodes = population.of_role(DATANODE).next().is_some();
    Some((
        client_with_config_of(first, namenodes(population, first.group.as_deref())),
        has_datanodes,
    ))
}

/// `fs.defaultFS` for a process that serves several sites. Like [`file_system`], but uses the first
/// NameNode DNS names, if any, so that it follows a site failover.
pub fn default_file_system(population: &Population, group: Option<&str>) -> Option<DfsClient> {
    let first = first_namenode(population, group)?;
    let is_own = first.group.as_deref() == group;
    let endpoint = population.of_role(NAME).next().filter(|_| !is_own).unwrap_or(first);
    Some(client_with_config_of(first, namenodes(population, endpoint.group.as_deref())))
}

fn first_namenode<'a>(population: &'a Population, group: Option<&'a str>) -> Option<&'a Placed> {
    population.of_group(NAMENODE, group).next().or_else(|| population.of_role(NAMENODE).next())
}

/// A client with the configuration of a NameNode.
fn client_with_config_of(namenode: &Placed, addresses: Vec<ServerAddress>) -> DfsClient {
    let config = namenode.config.clone().scoped(namenode.group.as_deref(), None);
    DfsClient::new(ClientOptions::new(&config, addresses), StreamOptions::read(&config))
}

fn distcp(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let (population, group) = (build.population, placed.group.as_deref());
    let client = |group| {
        let config = placed.config.clone().scoped(group, None);
        ClientOptions::new(&config, namenodes(population, group))
    };
    let source = placed.config.get(distcp::HADR_DISTCP_SOURCE);
    let source = Some(source.as_str());
    if population.of_group(NAMENODE, source).next().is_none() || source == group {
        let key = distcp::HADR_DISTCP_SOURCE.name;
        return Err(format!("{key} must name another nameservice"));
    }
    let streams = StreamOptions::read(&placed.config.clone().scoped(group, None));
    let hdfs = DfsClient::new(client(group), streams).with_source(client(source));
    let filters = Filters::of(placed, population)?;
    Ok(Box::new(DistCp::new(&placed.config, hdfs).with_filters(filters)))
}

fn snapshot_policy(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let group = placed.group.as_deref();
    let namenodes = namenodes(build.population, group);
    if namenodes.is_empty() {
        return Err("it requires a NameNode; add one to the scenario".to_owned());
    }
    let config = placed.config.clone().scoped(group, None);
    let streams = StreamOptions::read(&config);
    let hdfs = DfsClient::new(ClientOptions::new(&config, namenodes), streams);
    Ok(Box::new(SnapshotPolicy::new(&placed.config, hdfs)))
}

/// Builds a writer's client options and conflict policy for the `other` nameservice.
fn dual_ingest(
    build: &mut Build<'_>,
    placed: &Placed,
    (service, other): (ServiceName, &str),
) -> Result<(ClientOptions, DualIngest), String> {
    let namenodes = namenodes(build.population, Some(other));
    if namenodes.is_empty() || placed.group.as_deref() == Some(other) {
        let key = dual_ingest::HADR_DUAL_INGEST_OTHER.name;
        return Err(format!("{key} must name another nameservice"));
    }
    let conflicts = placed.config.get(dual_ingest::HADR_DUAL_INGEST_CONFLICTS);
    let conflicts = Conflicts::named(&conflicts).ok_or_else(|| {
        let key = dual_ingest::HADR_DUAL_INGEST_CONFLICTS.name;
        format!("{key} must be own-paths, last-writer-wins or reject")
    })?;
    let options = ClientOptions::new(&placed.config.clone().scoped(Some(other), None), namenodes);
    let dual = DualIngest::new(conflicts, service, build.resource(NAMES));
    let sync_timeout = placed.config.get(dual_ingest::HADR_DUAL_INGEST_SYNC_TIMEOUT);
    Ok((options, dual.with_sync_timeout(sync_timeout)))
}

/// How a workload client reaches its nameservice: through routers, DNS names or directly.
pub(crate) fn workload_options(
    build: &Build<'_>,
    placed: &Placed,
) -> Result<ClientOptions, String> {
    let group = placed.group.as_deref();
    let mut namenodes = namenodes(build.population, group);
    let only = placed.config.get(keys::HADR_CLIENT_NAMENODE);
    if !only.is_empty() {
        let only = build.population.named(&only).map(|placed| placed.process);
        namenodes.retain(|address| Some(address.process) == only);
    }
    if namenodes.is_empty() {
        return Err("it requires a NameNode; add one to the scenario".to_owned());
    }
    let config = placed.config.clone().scoped(group, None);
    let has_fixed_route =
        !only.is_empty() || build.population.of_group(NAME, group).next().is_some();
    let routers = router::roles::addresses(build.population, placed);
    let options = match has_fixed_route || routers.is_empty() {
        true => ClientOptions::new(&config, namenodes),
        false => ClientOptions::for_routers(&config, routers),
    };
    Ok(options.with_injected_bugs(|name| build.is_injected(name)))
}

fn client(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("an hdfs-client requires a load")?;
    let spec =
        SERVICES.iter().chain([&BULK_WRITE]).find(|spec| spec.name == load.service).ok_or_else(
            || {
                format!(
                    "an hdfs-client does not support the service {}; see `hadr list services`",
                    load.service
                )
            },
        )?;
    let group = placed.group.as_deref();
    let config = placed.config.clone().scoped(group, None);
    let options = workload_options(build, placed)?;
    let service = build.service(spec.name);
    if spec.needs == DATANODE {
        let mut streams = StreamOptions::read(&config);
        let has_trash = |placed: &Placed| placed.config.get(keys::FS_TRASH_INTERVAL) != 0;
        // the server's setting takes precedence
        streams.has_trash |= build.population.of_role(NAMENODE).any(has_trash);
        let (operations, threads) = Operations::of(service, spec.writes, load);
        let operations = (operations.with_bytes(streams.file_bytes), threads);
        let mut writer = FileClient::new((service, spec.writes), options, streams, operations);
        if build.population.of_group(NAME, group).next().is_some() {
            writer = writer.site_tracker(SiteTracker::new(build, group));
        }
        let other = placed.config.get(dual_ingest::HADR_DUAL_INGEST_OTHER);
        if other.is_empty() || !spec.writes {
            return Ok(Box::new(writer));
        }
        let (other, dual) = dual_ingest(build, placed, (service, &other))?;
        return Ok(Box::new(writer.with_other(other, dual)));
    }
    let operation = |name: &str| {
        let known = spec.operations.contains(&name).then(|| Operation::named(name)).flatten();
        known.ok_or_else(|| format!("{} has no operation {name}", spec.name))
    };
    let mut mix = Vec::new();
    for (name, weight) in load.mix.iter().filter(|(_, weight)| *weight > 0) {
        mix.push((operation(name)?, *weight));
    }
    if mix.is_empty() {
        mix.push((operation(spec.operations[0])?, 1));
    }
    let arrival = match load.arrival {
        Arrival::Closed { pace } => Arrival::Closed { pace },
        Arrival::Open { mean_gap } => {
            Arrival::Open { mean_gap: mean_gap.times(u64::from(load.clients)) }
        }
    };
    let load = ClientLoad {
        service,
        writes: spec.writes,
        shared: spec.name == SHARED,
        namespace: group.map_or(0, entity),
        mix,
        arrival,
        threads: load.threads,
        fresh: load.fresh,
    };
    Ok(Box::new(HdfsClient::new(options, load)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_operations_and_audit_event_are_registered() {
        for spec in SERVICES.iter().filter(|spec| spec.needs == NAMENODE) {
            assert!(spec.operations.iter().all(|name| Operation::named(name).is_some()));
        }
        assert_eq!(EVENTS[0].event_name(), AUDIT_ENDED);
    }
}
