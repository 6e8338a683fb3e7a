//! Clients: the role and services by which a scenario places users of a nameservice.
//!
//! Here: `hdfs-client`; services on the namespace alone and on files with data; their notes.
//! Never here: what a client does (`client`, `file_client`).
//! Modelled on: the calibration's clients; DESIGN, Registry.

use super::api::client_admin::{AUDIT_ENDED, ClientAdmin, ClientCommand};
use super::api::copy_job::{CopyJob, JobMessage};
use super::api::led::Led;
use super::api::namenode_protocol::CLIENT_PORT;
use super::client::HdfsClient;
use super::client_load::{ClientLoad, Operation};
use super::distcp::{self, DistCp};
use super::dual_ingest::{self, Conflicts, DualIngest};
use super::file_client::{DELETED, FileClient, REMOVED};
use super::file_system::{BUGS, ClientOptions};
use super::keys;
use super::restore::RESTORED;
use super::snapshot_policy::SnapshotPolicy;
use super::streams::{DfsClient, StreamOptions};
use crate::clients::hadoop_ipc::ServerAddress;
use crate::engine::dice::entity;
use crate::engine::id::ProcessId;
use crate::engine::process::Process;
use crate::engine::world::World;
use crate::history::ServiceName;
use crate::systems::{
    Address, Arrival, Build, ClientSpec, CommandSpec, NoteSpec, Operations, Placed, PlantSpec,
    Population, RoleSpec, ServiceSpec,
};

/// The role of NameNodes.
const NAMENODE: &str = "namenode";
const CLIENT: &str = "hdfs-client";
const NAME: &str = "namenode-name";
const DISTCP: &str = "distcp";
const SNAPSHOT_POLICY: &str = "snapshot-policy";
/// Of files that writers at several sites number.
const NAMES: &str = "file-names";
const WRITE: &str = "hdfs-meta-write";
const READ: &str = "hdfs-meta-read";
const FIRST_WRITE: &str = "hdfs-first-write";
const SHARED: &str = "hdfs-shared";
const FILE_WRITE: &str = "hdfs-write";
const FILE_READ: &str = "hdfs-read";
const DATANODE: &str = "datanode";

/// Who uses a nameservice.
pub const ROLES: [RoleSpec; 4] = [
    RoleSpec {
        name: CLIENT,
        short: "client",
        beside: None,
        family: "hadoop",
        client: Some(ASKED),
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

/// Bugs of the clients' history; those that are measured get them.
pub const PLANTS: [PlantSpec; BUGS.len()] = PlantSpec::of(&BUGS);

const ASKED: ClientSpec = ClientSpec { stop_load, audit, audit_ended: AUDIT_ENDED };

/// What they call.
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

/// What people do to files, by mistake or not.
pub const COMMANDS: [CommandSpec; 5] = [
    CommandSpec {
        name: "hdfs-dfs-setrep",
        meaning: "REPLICAS: sets the replication factor of all data files that clients have \
                  written",
        aimed: false,
        tried: (DATANODE, &["1", "2"]),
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
            Ok(tell(world, population, ClientCommand::DeleteWritten))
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
            Ok(tell(world, population, ClientCommand::RemoveWritten))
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
            Ok(tell(world, population, ClientCommand::Restore))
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
            // Where nobody has a copy nothing can be done, and that is done.
            let (mut given, mut none) = (false, true);
            for job in population.of_role(DISTCP) {
                given |= world.command::<CopyJob>(job.process, JobMessage::Run);
                none = false;
            }
            Ok(given || none)
        },
    },
];

/// What their timeline says.
pub const NOTES: [NoteSpec; 10] = [
    NoteSpec {
        name: "hdfs-client/audit-ended",
        phrase: "audit finished: {0} writes checked, {1} missing, {2} unreadable",
        headline: false,
    },
    distcp::COPIED,
    distcp::FAILED,
    distcp::LEFT_ALONE,
    DELETED,
    REMOVED,
    RESTORED,
    dual_ingest::OVERWRITES,
    dual_ingest::GIVES_WAY,
    dual_ingest::REFUSED,
];

fn setrep(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let copies = match arguments {
        [copies] => copies.parse().ok().filter(|copies| *copies != 0),
        _ => None,
    };
    let copies = copies.ok_or("expected a replication factor from 1 to 255")?;
    Ok(tell(world, population, ClientCommand::SetReplication(copies)))
}

/// Whether a client has heard it.
fn tell(world: &mut World, population: &Population, command: ClientCommand) -> bool {
    let mut is_heard = false;
    for client in population.of_role(CLIENT) {
        is_heard |= world.command::<ClientAdmin>(client.process, command);
    }
    is_heard
}

fn stop_load(world: &mut World, process: ProcessId) -> bool {
    world.command::<ClientAdmin>(process, ClientCommand::StopLoad)
}

fn audit(world: &mut World, process: ProcessId) -> bool {
    world.command::<ClientAdmin>(process, ClientCommand::Audit)
}

/// Whom a client of that group calls: names that lead to NameNodes, or else these themselves.
fn namenodes(population: &Population, group: Option<&str>) -> Vec<ServerAddress> {
    let of = |role| {
        let address = |one: &Placed| ServerAddress { process: one.process, port: CLIENT_PORT };
        population.of_group(role, group).map(address).collect::<Vec<_>>()
    };
    let names = of(NAME);
    if names.is_empty() { of(NAMENODE) } else { names }
}

/// The `FileSystem` of a process of another system, which reads the `hdfs-site.xml` of the
/// NameNodes of its group, or else of the first nameservice; none: there is no HDFS. And whether
/// it can hold data.
pub fn file_system(population: &Population, group: Option<&str>) -> Option<(DfsClient, bool)> {
    let first = first_namenode(population, group)?;
    let has_datanodes = population.of_role(DATANODE).next().is_some();
    Some((client_like(first, namenodes(population, first.group.as_deref())), has_datanodes))
}

/// `fs.defaultFS` of a process that serves several sites: the same, but by the first names that
/// users call, if there are any, so that it follows them when a site is left.
pub fn default_file_system(population: &Population, group: Option<&str>) -> Option<DfsClient> {
    let first = first_namenode(population, group)?;
    let is_own = first.group.as_deref() == group;
    let called = population.of_role(NAME).next().filter(|_| !is_own).unwrap_or(first);
    Some(client_like(first, namenodes(population, called.group.as_deref())))
}

fn first_namenode<'a>(population: &'a Population, group: Option<&'a str>) -> Option<&'a Placed> {
    population.of_group(NAMENODE, group).next().or_else(|| population.of_role(NAMENODE).next())
}

/// A client with the configuration of a NameNode.
fn client_like(namenode: &Placed, called: Vec<ServerAddress>) -> DfsClient {
    let config = namenode.config.clone().scoped(namenode.group.as_deref(), None);
    DfsClient::new(ClientOptions::new(&config, called), StreamOptions::read(&config))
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
    Ok(Box::new(DistCp::new(&placed.config, hdfs)))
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

/// The way of a writer to the `other` nameservice.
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
    Ok((options, DualIngest::new(conflicts, service, build.resource(NAMES))))
}

fn client(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("an hdfs-client requires a load")?;
    let spec = SERVICES.iter().find(|spec| spec.name == load.service).ok_or_else(|| {
        format!(
            "an hdfs-client does not support the service {}; see `hadr list services`",
            load.service
        )
    })?;
    let group = placed.group.as_deref();
    let mut namenodes = namenodes(build.population, group);
    let only = placed.config.get(keys::HADR_CLIENT_NAMENODE);
    if !only.is_empty() {
        let only = build.population.named(&only).map(|one| one.process);
        namenodes.retain(|one| Some(one.process) == only);
    }
    if namenodes.is_empty() {
        return Err("it requires a NameNode; add one to the scenario".to_owned());
    }
    let config = placed.config.clone().scoped(group, None);
    let options = ClientOptions::new(&config, namenodes).with_planted(|name| build.planted(name));
    let service = build.service(spec.name);
    if spec.needs == DATANODE {
        let mut streams = StreamOptions::read(&config);
        let has_trash = |one: &Placed| one.config.get(keys::FS_TRASH_INTERVAL) != 0;
        streams.has_trash |= build.population.of_role(NAMENODE).any(has_trash); // it decides
        let (operations, threads) = Operations::of(service, spec.writes, load);
        let operations = (operations.with_bytes(streams.file_bytes), threads);
        let mut writer = FileClient::new((service, spec.writes), options, streams, operations);
        if build.population.of_group(NAME, group).next().is_some() {
            writer = writer.led(Led::new(build, group));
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
    fn every_operation_has_a_call_and_the_note_a_phrase() {
        for spec in SERVICES.iter().filter(|spec| spec.needs == NAMENODE) {
            assert!(spec.operations.iter().all(|name| Operation::named(name).is_some()));
        }
        assert_eq!(NOTES[0].note(), AUDIT_ENDED);
    }
}
