//! Registers the ZooKeeper workload roles (`zk-client`, `zk-owner`, `zk-watcher`), their services
//! and their events.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Process;
use hadr_core::engine::random::rng::Ratio;
use hadr_core::engine::world::World;
use hadr_core::model::{
    Arrival, Build, ClientSpec, EventSpec, Load, Placed, RoleSpec, ServiceSpec,
};

use super::api::{AUDIT_ENDED, CLIENT_PORT, ZkLoadAdmin, ZkLoadCommand};
use super::client_process::{Pace, Task, ZkWorkload, ZkWorkloadClient};
use super::keys::{CLIENT_JVM_START, CLIENT_SESSION_TIMEOUT, CLIENT_ZNODE_BYTES, OWNER_PACE};

/// The role of the ensemble's members.
pub const SERVER_ROLE: &str = "zookeeper";
use crate::client_process::recipes::{self, Mix};

const WRITE: &str = "zk-write";
const READ: &str = "zk-read";
const SHARED: &str = "zk-shared";
const SESSION: &str = "zk-session";
const MULTI: &str = "multi";

/// The roles that use an ensemble directly.
pub const ROLES: [RoleSpec; 3] = [
    RoleSpec {
        name: "zk-client",
        short: "zkclient",
        beside: None,
        family: "zookeeper",
        client: Some(ClientSpec { stop_load, audit, audit_ended: AUDIT_ENDED }),
        grouped: false,
        meaning: "ZooKeeper client; each thread has a session and reads or writes its own znodes",
        build: client,
    },
    RoleSpec {
        name: "zk-owner",
        short: "zkowner",
        beside: None,
        family: "zookeeper",
        client: None,
        grouped: false,
        meaning: "ZooKeeper session that owns an ephemeral znode and optionally polls it",
        build: owner,
    },
    RoleSpec {
        name: "zk-watcher",
        short: "zkwatcher",
        beside: None,
        family: "zookeeper",
        client: None,
        grouped: false,
        meaning: "ZooKeeper session that watches all owners' ephemeral znodes",
        build: watcher,
    },
];

fn stop_load(world: &mut World, client: ProcessId) -> bool {
    world.command::<ZkLoadAdmin>(client, ZkLoadCommand::StopLoad)
}

fn audit(world: &mut World, client: ProcessId) -> bool {
    world.command::<ZkLoadAdmin>(client, ZkLoadCommand::Audit)
}

/// The services that the workload clients call.
pub const SERVICES: [ServiceSpec; 4] = [
    ServiceSpec {
        name: WRITE,
        client_role: "zk-client",
        needs: SERVER_ROLE,
        operations: &["setData", MULTI],
        writes: true,
        last_phase: "client reconnect",
        meaning: "znode updates, acknowledged by a quorum",
    },
    ServiceSpec {
        name: READ,
        client_role: "zk-client",
        needs: SERVER_ROLE,
        operations: &["getData"],
        writes: false,
        last_phase: "client reconnect",
        meaning: "znode reads from the connected server; may be stale",
    },
    ServiceSpec {
        name: SHARED,
        client_role: "zk-client",
        needs: SERVER_ROLE,
        operations: &recipes::OPERATIONS,
        writes: false,
        last_phase: "client reconnect",
        meaning: "updates and reads of a few znodes shared by all sessions, for consistency checks",
    },
    ServiceSpec {
        name: SESSION,
        client_role: "zk-client",
        needs: SERVER_ROLE,
        operations: &["connect, create -e, close"],
        writes: false,
        last_phase: "client reconnect",
        meaning: "short-lived sessions that each create an ephemeral znode",
    },
];

/// The timeline events of the workload clients.
pub const EVENTS: [EventSpec; 6] = [
    EventSpec { name: "zk-client/connected", phrase: "session {0} connected", headline: false },
    EventSpec {
        name: "zk-client/disconnected",
        phrase: "session {0} disconnected",
        headline: false,
    },
    EventSpec { name: "zk-client/expired", phrase: "session {0} expired", headline: true },
    EventSpec {
        name: "zk-client/ephemeral-owned",
        phrase: "created ephemeral znode {0}",
        headline: true,
    },
    EventSpec {
        name: "zk-client/ephemeral-gone",
        phrase: "was notified that ephemeral znode {0} was deleted",
        headline: true,
    },
    EventSpec {
        name: "zk-client/audit-ended",
        phrase: "audit finished: {0} writes checked, {1} missing, {2} unreadable",
        headline: true,
    },
];

fn client(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("a zk-client requires a load")?;
    if load.fresh {
        return Err("a zk-client keeps its session between calls; remove `fresh = true`".to_owned());
    }
    let pace = pace(load);
    let task = match load.service.as_str() {
        WRITE => Task::Write(pace),
        READ => Task::Read(pace),
        SHARED => Task::Share(pace),
        SESSION => Task::Brief(pace),
        other => {
            return Err(format!(
                "a zk-client does not support the service {other}; see `hadr list services`"
            ));
        }
    };
    let tasks = vec![task; load.threads as usize];
    workload(build, placed, tasks)
}

/// The pace of one session. An open-loop rate is divided among all sessions.
fn pace(load: &Load) -> Pace {
    match load.arrival {
        Arrival::Closed { pace } => Pace::Closed(pace),
        Arrival::Open { mean_gap } => {
            Pace::Open(mean_gap.times(u64::from(load.clients) * u64::from(load.threads)))
        }
    }
}

/// The fraction of the operation mix that is `multi`. The weights are never all zero.
fn multis(load: &Load) -> Ratio {
    let multi = load.mix.iter().find(|(name, _)| name == MULTI);
    let all = load.mix.iter().map(|(_, weight)| weight).sum();
    multi.map_or(Ratio::ZERO, |(_, weight)| Ratio::new(*weight, all))
}

fn owner(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let mut owners = build.population.of_role(&placed.role);
    let number = owners.position(|other| other.name == placed.name);
    let owner = number.ok_or("it is not listed among the ephemeral znode owners")? as u64;
    let pace = Some(placed.config.get(OWNER_PACE)).filter(|pace| !pace.is_zero());
    workload(build, placed, vec![Task::Own { owner, busy: pace.map(Pace::Closed) }])
}

fn watcher(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let owners = build.population.of_role("zk-owner").count() as u64;
    workload(build, placed, vec![Task::Watch((0..owners).collect())])
}

fn workload(
    build: &mut Build<'_>,
    placed: &Placed,
    tasks: Vec<Task>,
) -> Result<Box<dyn Process>, String> {
    // If every ensemble has a group, a client without one uses the first.
    let population = build.population;
    let first = population.of_role(SERVER_ROLE).next().and_then(|placed| placed.group.as_deref());
    let needs_fallback = placed.group.is_none() && population.serving(SERVER_ROLE, None).is_empty();
    let group = if needs_fallback { first } else { placed.group.as_deref() };
    let servers = population.serving(SERVER_ROLE, group);
    let Some(ensemble) = servers.first().map(|server| server.group.as_deref()) else {
        return Err(
            "it requires a ZooKeeper server in its group; add one to the scenario".to_owned()
        );
    };
    let workload = ZkWorkload {
        shared_prefix: ensemble.map_or("/shared".to_string(), |name| format!("/shared-{name}")),
        servers: servers.iter().map(|server| (server.process, CLIENT_PORT)).collect(),
        session_timeout: placed.config.get(CLIENT_SESSION_TIMEOUT),
        jvm_start: placed.config.get(CLIENT_JVM_START),
        tasks,
        multis: placed.load.as_ref().map_or(Ratio::ZERO, multis),
        write: build.service(WRITE),
        read: build.service(READ),
        shared: build.service(SHARED),
        session: build.service(SESSION),
    };
    // A multi holds several writes, and its size must fit in 32 bits.
    let bytes = u32::try_from(placed.config.get(CLIENT_ZNODE_BYTES)).ok();
    let bytes = bytes
        .filter(|bytes| *bytes <= 1 << 29)
        .ok_or_else(|| format!("{} must be at most 512m", CLIENT_ZNODE_BYTES.name))?;
    let mix = placed.load.as_ref().map_or_else(Mix::default, |load| Mix::of(&load.mix));
    let client = ZkWorkloadClient::new(&placed.name, workload);
    Ok(Box::new(client.with_write_bytes(bytes).with_mix(mix)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api;

    #[test]
    fn zk_client_events_match_specs() {
        let recorded = [
            api::CONNECTED,
            api::DISCONNECTED,
            api::EXPIRED,
            api::EPHEMERAL_OWNED,
            api::EPHEMERAL_GONE,
            api::AUDIT_ENDED,
        ];
        assert_eq!(EVENTS.map(|spec| spec.event_name()), recorded);
    }
}
