//! Clients: the role and the service by which a scenario places users of Kudu.
//!
//! Here: `kudu-client`, `kudu-upsert`, their notes.
//! Never here: what a client does (`client`).
//! Modelled on: DESIGN, Registry.

use super::api::{AUDIT_ENDED, KuduClientAdmin, KuduClientCommand};
use super::backup::{FAILED, KuduBackup, RESTORED, SOURCE, TARGET};
use super::client::{LIBRARY, UpsertClient};
use super::keys;
use super::system::{MASTER, TABLETS, TSERVER, tablets};
use crate::clients::kudu::{KuduClient, KuduClientOptions};
use crate::engine::id::ProcessId;
use crate::engine::process::Process;
use crate::engine::world::World;
use crate::systems::{
    Address, Build, ClientSpec, NoteSpec, Operations, Placed, RoleSpec, ServiceSpec,
};

const CLIENT: &str = "kudu-client";
const UPSERT: &str = "kudu-upsert";
const NAME: &str = "kudu-master-name";

/// Who uses Kudu.
pub(super) const ROLES: [RoleSpec; 3] = [
    RoleSpec {
        name: CLIENT,
        short: "kuduclient",
        beside: None,
        family: "kudu",
        client: Some(ClientSpec { stop_load, audit, audit_ended: AUDIT_ENDED }),
        grouped: false,
        meaning: "a process whose threads share a client of Kudu",
        build: client,
    },
    RoleSpec {
        name: NAME,
        short: "kuduname",
        beside: None,
        family: "kudu",
        client: None,
        grouped: false,
        meaning: "a name by which clients call a Kudu master, of this site or of another one day",
        build: |_, _| Ok(Box::new(Address)),
    },
    RoleSpec {
        name: "kudu-backup",
        short: "kudubackup",
        beside: None,
        family: "kudu",
        client: None,
        grouped: false,
        meaning: "a job that copies the rows of another Kudu to that of its group, now and then",
        build: backup,
    },
];

/// What they call.
pub(super) const SERVICES: [ServiceSpec; 1] = [ServiceSpec {
    name: UPSERT,
    client_role: CLIENT,
    needs: TSERVER,
    operations: &["upsert"],
    writes: true,
    last_phase: "client retry",
    meaning: "rows that are written into a table of Kudu",
}];

/// What their timeline says.
pub(super) const NOTES: [NoteSpec; 3] = [
    NoteSpec {
        name: "kudu-client/audit-ended",
        phrase: "audit: {0} rows looked for, {1} absent, {2} not read",
        headline: false,
    },
    RESTORED,
    FAILED,
];

fn stop_load(world: &mut World, client: ProcessId) -> bool {
    world.command::<KuduClientAdmin>(client, KuduClientCommand::StopLoad)
}

fn audit(world: &mut World, client: ProcessId) -> bool {
    world.command::<KuduClientAdmin>(client, KuduClientCommand::Audit)
}

/// A client of these masters, or names that lead to masters.
fn options(
    masters: Vec<&Placed>,
    placed: &Placed,
    base_kind: u32,
) -> Result<KuduClientOptions, String> {
    let masters: Vec<ProcessId> = masters.into_iter().map(|master| master.process).collect();
    if masters.is_empty() {
        return Err(format!("no {MASTER} to ask"));
    }
    let timeout = placed.config.get(keys::DEFAULT_RPC_TIMEOUT);
    let locations_live = placed.config.get(keys::TABLE_LOCATIONS_TTL);
    let said = placed.config.get(keys::OPERATION_TIMEOUT);
    let operation_timeout = if said.is_zero() { timeout } else { said };
    Ok(KuduClientOptions { masters, timeout, operation_timeout, locations_live, base_kind })
}

fn backup(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let (named, own) = (placed.config.get(keys::HADR_KUDU_BACKUP_SOURCE), placed.group.as_deref());
    let is_way_back = Some(named.as_str()) == own;
    let groups = build.population.of_role(MASTER).map(|master| master.group.as_deref());
    let is_meant = |group: &Option<&str>| named.is_empty() || is_way_back || *group == Some(&named);
    let Some(source) = groups.filter(is_meant).find(|group| *group != own) else {
        let key = keys::HADR_KUDU_BACKUP_SOURCE.name;
        return Err(format!("{key} names no other group of {MASTER}s"));
    };
    let of = |group| build.population.of_group(MASTER, group).collect();
    let source = options(of(source), placed, SOURCE)?;
    let target = options(of(own), placed, TARGET)?;
    let tablets = tablets(build.size(TABLETS))?;
    Ok(Box::new(KuduBackup::new(&placed.config, is_way_back, tablets, [source, target])))
}

fn client(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("a kudu-client has a load")?;
    if load.service != UPSERT || load.fresh {
        return Err(format!("a kudu-client calls {UPSERT}, and keeps its connections"));
    }
    let group = placed.group.as_deref();
    let names = build.population.serving(NAME, group);
    let masters = if names.is_empty() { build.population.serving(MASTER, group) } else { names };
    let kudu = KuduClient::new(options(masters, placed, LIBRARY)?);
    let service = build.service(UPSERT);
    let (operations, _threads) = Operations::of(service, true, load);
    let tablets = tablets(build.size(TABLETS))?;
    Ok(Box::new(UpsertClient::new(service, operations, kudu, tablets)))
}
