//! HAProxy's registry entry, with one role per balanced interface.

use hadr_core::engine::process::{Interface, Port, Process};
use hadr_core::model::{Build, EventSpec, InterfaceSpec, KeySection, Placed, RoleSpec, System};
use hadr_core::mutation;
use hadr_hms::api::{HMS_PORT, ThriftHiveMetastore};
use hadr_impala::api::{HS2_PORT, ImpalaHiveServer2};
use hadr_rdbms::api::{MYSQL_PORT, MySql, Packet, Reply, Statement};
use hadr_rdbms::system::patroni_of;

use super::balancer::{Balancer, HealthProbe, Options};
use super::keys::{self, HAPROXY_2_6};

const METASTORE: &str = "metastore";
const IMPALAD: &str = "impalad";
const DATABASE: &str = "database";

const ROLES: [RoleSpec; 3] = [
    RoleSpec {
        name: "metastore-proxy",
        short: "hmslb",
        beside: None,
        family: "haproxy",
        client: None,
        grouped: false,
        meaning: "HAProxy that routes all client traffic to its group's Metastores",
        build: |build, placed| {
            build_balancer::<ThriftHiveMetastore>((METASTORE, HMS_PORT), None, build, placed)
        },
    },
    RoleSpec {
        name: "impala-proxy",
        short: "impalalb",
        beside: None,
        family: "haproxy",
        client: None,
        grouped: false,
        meaning: "HAProxy that routes all client traffic to its group's impalads (no group: all \
                  impalads; a nameservice without impalads: those with no other balancer)",
        build: |build, placed| {
            build_balancer::<ImpalaHiveServer2>((IMPALAD, HS2_PORT), None, build, placed)
        },
    },
    RoleSpec {
        name: "database-proxy",
        short: "dblb",
        beside: None,
        family: "haproxy",
        client: None,
        grouped: false,
        meaning: "HAProxy that routes all Metastore traffic to its group's databases",
        build: |build, placed| {
            let has_httpchk = placed.config.get(keys::HTTPCHK) == "yes";
            build_balancer((DATABASE, MYSQL_PORT), has_httpchk.then(primary_probe), build, placed)
        },
    },
];

/// Recorded when health checks mark a server down.
pub const DOWN: EventSpec = EventSpec {
    name: "proxy/down",
    phrase: "marked {0p} DOWN (health check failed)",
    headline: true,
};
/// Recorded when health checks mark a server up.
pub const UP: EventSpec =
    EventSpec { name: "proxy/up", phrase: "marked {0p} UP (health check passed)", headline: true };

/// The registry entry for HAProxy.
pub const SYSTEM: System = System {
    name: "proxy",
    model_version: 5,
    roles: &[&ROLES],
    interfaces: &[&[InterfaceSpec {
        name: "HaproxyStats",
        kinds: &["set server state maint", "set server state ready"],
        meaning: "between an operator and HAProxy",
    }]],
    sections: &[KeySection {
        name: "haproxy",
        family: "haproxy",
        profiles: &[HAPROXY_2_6],
        mended: &[],
        keys: keys::ALL,
    }],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[],
    notes: &[&[DOWN, UP]],
    milestones: &[],
    waits: &[],
    selectors: &[],
    commands: &[],
    plants: &[],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions: |_| Vec::new(),
};

/// Models a script that runs `SELECT @@read_only` and responds with HTTP 200 or 503.
fn primary_probe() -> HealthProbe<MySql> {
    let evaluate = |response: &Packet| {
        if let Packet::Reply(Reply::Status(status)) = response {
            Some(mutation!("proxy/read-only-passes-check", status.writable, true))
        } else {
            None
        }
    };
    HealthProbe { request: Packet::Query(Statement::Status, 1), evaluate }
}

/// Builds a load balancer with TCP health checks for another crate's `role`.
///
/// # Errors
/// There is no such server, or `backup` names an unknown one.
#[doc(hidden)]
pub fn tcp_balancer<I: Interface + Clone + Send>(
    role: &str,
    port: Port,
    build: &Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    build_balancer::<I>((role, port), None, build, placed)
}

/// Builds a load balancer for a system that this crate does not know. With `httpchk`, it sends
/// `request` after the server's greeting, for which `evaluate` returns `None`.
///
/// # Errors
/// Fails if there is no server or a setting names an unknown one.
#[doc(hidden)]
pub fn build_http_balancer<I: Interface + Clone + Send>(
    backend: (&str, Port),
    request: I::Message,
    evaluate: fn(&I::Message) -> Option<bool>,
    build: &Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let has_httpchk = placed.config.get(keys::HTTPCHK) == "yes";
    let probe = has_httpchk.then_some(HealthProbe::<I> { request, evaluate });
    build_balancer(backend, probe, build, placed)
}

/// Builds a load balancer in front of the servers of `role`.
fn build_balancer<I: Interface + Clone + Send>(
    (role, port): (&str, Port),
    probe: Option<HealthProbe<I>>,
    build: &Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let (population, group) = (build.population, placed.group.as_deref());
    let mut servers = population.serving(role, group);
    if servers.is_empty() && group.is_none() {
        servers.extend(population.of_role(role)); // Servers of all clusters.
    } else if servers.is_empty() && population.of_group("namenode", group).next().is_some() {
        // Several clusters over one nameservice.
        let has_no_balancer = |server: &&Placed| {
            population.of_group(&placed.role, server.group.as_deref()).next().is_none()
        };
        servers.extend(population.of_role(role).filter(has_no_balancer));
    }
    let patroni =
        servers.iter().map(|server| probe.as_ref().and(patroni_of(population, server))).collect();
    let servers: Vec<_> = servers.into_iter().map(|server| server.process).collect();
    if servers.is_empty() {
        return Err(format!("it has no backend; add at least one {role} to the scenario"));
    }
    let backups = placed.config.get(keys::BACKUP);
    let backups = backups.split(',').map(str::trim).filter(|name| !name.is_empty()).map(|name| {
        let unknown = || format!("backup: unknown process \"{name}\"");
        population.named(name).map(|server| server.process).ok_or_else(unknown)
    });
    let options =
        Options::read(&placed.config, port, (servers, backups.collect::<Result<_, _>>()?));
    Ok(Box::new(Balancer::<I>::new(options, probe, patroni)))
}
