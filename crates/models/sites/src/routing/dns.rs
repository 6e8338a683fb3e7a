//! The DNS name of the Metastores.

use hadr_core::engine::process::Process;
use hadr_core::model::{Build, Placed, RoleSpec, System};
use hadr_hms::api::{HMS_PORT, ThriftHiveMetastore};
use hadr_routing::NameServer;
use hadr_routing::dns::system::SYSTEM as DNS;

use super::METASTORE;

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

/// The registry entry for DNS.
pub const SYSTEM: System = System { roles: &[&ROLES], ..DNS };

fn name_server(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let mut servers = build.population.of_role(METASTORE).map(|placed| placed.process).peekable();
    if servers.peek().is_none() {
        return Err("it requires a Metastore; add one to the scenario".to_owned());
    }
    Ok(Box::new(NameServer::<ThriftHiveMetastore>::new(&placed.config, HMS_PORT, servers)))
}
