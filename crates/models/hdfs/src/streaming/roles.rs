//! Registers the role, service, command and keys of streaming writers.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Interface, Process};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::world::World;
use hadr_core::key_table;
use hadr_core::model::{
    Build, ClientSpec, CommandSpec, Operations, Placed, Population, RoleSpec, ServiceSpec,
};

use super::StreamClient;
use super::workload::{StreamWriter, WriterOptions};
use crate::api::client_admin::AUDIT_ENDED;
use crate::api::site_tracker::SiteTracker;
use crate::clients::workload_options;
use crate::keys::HADOOP_3_4;
use crate::streams::{DfsClient, StreamOptions};

const WRITER: &str = "hdfs-stream-client";
const SERVICE: &str = "hdfs-stream";
const RECORD_BYTES_MAX: u32 = 1 << 30;

key_table! {
    /// Size of each record that a streaming writer flushes (bytes). The default is an assumption.
    HADR_STREAM_RECORD_BYTES: u64 {
        name: "hadr.stream.record-bytes",
        unit: Bytes,
        zero: Refused,
        default: &[(HADOOP_3_4, 1_024)],
        sweep: (1, 1_048_576),
        mechanism: "hdfs/pipeline",
    }
    /// Age at which a streaming writer closes its file (milliseconds). 0 means never. The default
    /// is HBase's; Flume's is 30 s.
    HADR_STREAM_ROLL_INTERVAL: SimDuration {
        name: "hadr.stream.roll-interval",
        unit: Millis,
        default: &[(HADOOP_3_4, SimDuration::from_secs(3_600))],
        sweep: (SimDuration::from_secs(5), SimDuration::from_secs(3_600)),
        mechanism: "hdfs/pipeline",
    }
    /// Whether a streaming writer appends to its previous file after a close, an error or a
    /// restart. If false, it creates a new file.
    HADR_STREAM_APPEND: bool {
        name: "hadr.stream.append",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/pipeline",
    }
}

pub(crate) const ROLES: [RoleSpec; 1] = [RoleSpec {
    name: WRITER,
    short: "writer",
    beside: None,
    family: "hadoop",
    client: Some(ClientSpec {
        stop_load: |world, writer| world.command::<WriterAdmin>(writer, WriterCommand::StopLoad),
        audit: |world, writer| world.command::<WriterAdmin>(writer, WriterCommand::Audit),
        audit_ended: AUDIT_ENDED,
    }),
    grouped: true,
    meaning: "HDFS client that keeps a file open, like a Flume sink or a write-ahead log",
    build: writer,
}];

pub(crate) const SERVICES: [ServiceSpec; 1] = [ServiceSpec {
    name: SERVICE,
    client_role: WRITER,
    needs: "datanode",
    operations: &["hflush", "hsync", "read"],
    writes: true,
    last_phase: "client retry",
    meaning: "records written to an open file, acknowledged by hflush (the default) or hsync",
}];

pub(crate) const COMMANDS: [CommandSpec; 1] = [CommandSpec {
    name: "hdfs-debug-recover-lease",
    meaning: "WRITER: recovers the leases of a streaming writer's open files, from another \
              writer's host if there is one",
    aimed: false,
    tried: (WRITER, &["{}"]),
    give: recover_lease,
}];

pub(super) struct WriterAdmin;

#[derive(Clone, Copy, Debug)]
pub(super) enum WriterCommand {
    StopLoad,
    Audit,
    RecoverLeasesOf(ProcessId),
}

impl Interface for WriterAdmin {
    const NAME: &'static str = "StreamWriterAdmin";
    type Message = WriterCommand;

    fn kind(command: &WriterCommand) -> &'static str {
        match command {
            WriterCommand::StopLoad => "stop-load",
            WriterCommand::Audit => "audit",
            WriterCommand::RecoverLeasesOf(_) => "recover-lease",
        }
    }

    fn bytes(_command: &WriterCommand) -> u32 {
        0 // not sent over the network
    }
}

fn recover_lease(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let holder = population.of_role(WRITER).find(|writer| arguments == [writer.name.as_str()]);
    let holder = holder.ok_or("expected the name of a streaming writer, such as writer1")?;
    let writers = population.of_group(WRITER, holder.group.as_deref());
    let others = writers.filter(|writer| writer.process != holder.process);
    let command = WriterCommand::RecoverLeasesOf(holder.process);
    Ok(others.chain([holder]).any(|writer| world.command::<WriterAdmin>(writer.process, command)))
}

fn writer(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("an hdfs-stream-client requires a workload")?;
    let config = placed.config.clone().scoped(placed.group.as_deref(), None);
    let hdfs = DfsClient::new(workload_options(build, placed)?, StreamOptions::read(&config));
    let record_bytes = u32::try_from(config.get(HADR_STREAM_RECORD_BYTES)).ok();
    let record_bytes = record_bytes
        .filter(|bytes| (1..=RECORD_BYTES_MAX).contains(bytes))
        .ok_or_else(|| format!("set {} to between 1 and 1g", HADR_STREAM_RECORD_BYTES.name))?;
    let weight = |operation: &str| {
        let own = load.mix.iter().filter(|(name, _)| name == operation);
        own.map(|(_, weight)| u64::from(*weight)).sum()
    };
    let options = WriterOptions {
        service: build.service(SERVICE),
        record_bytes,
        roll_interval: config.get(HADR_STREAM_ROLL_INTERVAL),
        appends: config.get(HADR_STREAM_APPEND),
        hflush_weight: weight("hflush"),
        hsync_weight: weight("hsync"),
        read_weight: weight("read"),
    };
    let (operations, _) = Operations::of(options.service, true, load);
    let operations = operations.with_bytes(record_bytes.into());
    let group = placed.group.as_deref();
    let has_names = build.population.of_group("namenode-name", group).next().is_some();
    let site_tracker = has_names.then(|| SiteTracker::new(build, group));
    Ok(Box::new(StreamWriter::new(options, StreamClient::new(hdfs), operations, site_tracker)))
}
