//! Registers the DNS name of the Metastores.

use hadr_core::engine::process::Process;
use hadr_core::model::{
    Build, EventSpec, InterfaceSpec, KeySection, Placed, RoleSpec, System, TracepointSpec,
};
use hadr_core::rpc::resolver;
use hadr_hms::api::{HMS_PORT, ThriftHiveMetastore};

use super::keys::{self, ROUTE_53};
use super::server::NameServer;

const METASTORE: &str = "metastore";

const ROLES: [RoleSpec; 1] = [RoleSpec {
    name: "metastore-name",
    short: "hmsdns",
    beside: None,
    family: "dns",
    client: None,
    grouped: false,
    meaning: "DNS server that returns the address of the first healthy Metastore",
    build: name_server,
}];

/// A server was marked unhealthy.
pub const UNHEALTHY: EventSpec = EventSpec {
    name: "dns/unhealthy",
    phrase: "marked {0p} unhealthy (DNS health check failed)",
    headline: true,
};
/// A server was marked healthy again.
pub const HEALTHY: EventSpec = EventSpec {
    name: "dns/healthy",
    phrase: "marked {0p} healthy (DNS health check passed)",
    headline: true,
};

pub(super) const NAME_MOVED: TracepointSpec = TracepointSpec {
    name: "dns/name-moved",
    ends_phase: Some("name failover"),
    meaning: "a DNS server switches its record to another server",
};

/// The registry entry for DNS.
pub const SYSTEM: System = System {
    name: "dns",
    model_version: 3,
    roles: &[&ROLES],
    interfaces: &[&[InterfaceSpec {
        name: "DNS",
        kinds: &resolver::KINDS,
        meaning: "between a resolver and a DNS server",
    }]],
    sections: &[KeySection {
        name: "dns",
        family: "dns",
        profiles: &[ROUTE_53],
        mended: &[],
        keys: keys::ALL,
    }],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[&[NAME_MOVED]],
    notes: &[&[UNHEALTHY, HEALTHY]],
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

fn name_server(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let mut servers = build.population.of_role(METASTORE).map(|placed| placed.process).peekable();
    if servers.peek().is_none() {
        return Err("it requires a Metastore; add one to the scenario".to_owned());
    }
    Ok(Box::new(NameServer::<ThriftHiveMetastore>::new(&placed.config, HMS_PORT, servers)))
}
