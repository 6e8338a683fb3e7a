//! HAProxy in front of Metastores, impalads or databases.

use hadr_core::model::{Placed, Population, RoleSpec, System};
use hadr_core::mutation;
use hadr_hms::api::{HMS_PORT, ThriftHiveMetastore};
use hadr_impala::api::{HS2_PORT, ImpalaHiveServer2};
use hadr_rdbms::api::{
    MYSQL_PORT, MySql, PATRONI_PORT, Packet, PatroniApi, Reply, RestMessage, Statement,
};
use hadr_rdbms::system::patroni_of;
use hadr_routing::proxy::system::SYSTEM as PROXY;
use hadr_routing::proxy::system::tcp_balancer;
use hadr_routing::{AgentProbe, HealthProbe, build_balancer};

use super::METASTORE;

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
            tcp_balancer::<ThriftHiveMetastore>(METASTORE, HMS_PORT, build, placed)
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
        build: |build, placed| tcp_balancer::<ImpalaHiveServer2>(IMPALAD, HS2_PORT, build, placed),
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
            build_balancer(DATABASE, MYSQL_PORT, Some(primary_probe()), build, placed)
        },
    },
];

/// The registry entry for HAProxy.
pub const SYSTEM: System = System { roles: &[&ROLES], ..PROXY };

/// Models a script that runs `SELECT @@read_only` and responds with HTTP 200 or 503.
fn primary_probe() -> HealthProbe<MySql> {
    let evaluate = |response: &Packet| {
        if let Packet::Reply(Reply::Status(status)) = response {
            Some(mutation!("proxy/read-only-passes-check", status.writable, true))
        } else {
            None
        }
    };
    HealthProbe { request: Packet::Query(Statement::Status, 1), evaluate, agent: patroni_probe }
}

/// `GET /primary` on the REST API of the server's Patroni, if it has one.
fn patroni_probe(population: &Population, server: &Placed) -> Option<AgentProbe> {
    Some(AgentProbe {
        process: patroni_of(population, server)?,
        send: |patroni, ctx| {
            let conn = ctx.connect::<PatroniApi>(patroni, PATRONI_PORT);
            ctx.send::<PatroniApi>(conn, RestMessage::GetPrimary);
            conn
        },
        evaluate: |response, ctx| ctx.take::<PatroniApi>(response) == RestMessage::Ok,
    })
}
