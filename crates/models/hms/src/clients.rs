//! Registers the `hms-client` role and the `hms-ddl`, `hms-alter` and `hive-insert` services.

use hadr_core::engine::config::{Config, KeySpec, Unit, parse_duration};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Port, Process};
use hadr_core::engine::world::World;
use hadr_core::history::ServiceName;
use hadr_core::model::{
    Build, ClientSpec, CommandSpec, EventSpec, Load, Operations, Placed, Population, RoleSpec,
    ServiceSpec,
};

use super::alter_client::AlterClient;
use super::api::{AUDIT_ENDED, HMS_PORT, HmsClientAdmin, HmsClientCommand};
use super::client::{TableCalls, TableClient};
use super::inserts::Inserter;
use super::keys;
use super::local::LocalMetastore;
use super::row_store::RowHandler;
use super::system::{DATABASE, METASTORE, handler_options, row_handler};
use crate::client_lib::transactions::TxnOptions;
use crate::client_lib::{MetaStoreClient, MetaStoreOptions};

pub(super) const CLIENT: &str = "hms-client";
const DDL: &str = "hms-ddl";
const ALTER: &str = "hms-alter";
const INSERT: &str = "hive-insert";
/// Roles that can front the Metastores, in order of precedence.
const FRONTEND_ROLES: [&str; 4] = ["metastore-proxy", "metastore-address", "metastore-lvs", NAME];
/// A DNS name, which resolves to Metastores but forwards no traffic.
const NAME: &str = "metastore-name";

/// Runner hooks for clients that operate on tables.
pub const TABLE_CLIENT: ClientSpec = ClientSpec { stop_load, audit, audit_ended: AUDIT_ENDED };

/// Used with `database-damage` to measure the time until repair.
pub(super) const WATCH: CommandSpec = CommandSpec {
    name: "hms-watch-written",
    meaning: "makes clients that create tables also check their oldest table; from then on, a \
              missing table counts as an outage",
    aimed: true,
    tried: (CLIENT, &[]),
    give: |world, population, arguments| {
        CommandSpec::no_arguments(arguments)?;
        for client in population.of_role(CLIENT) {
            world.command::<HmsClientAdmin>(client.process, HmsClientCommand::Watch);
        }
        Ok(true)
    },
};

pub(super) const ROLES: [RoleSpec; 1] = [RoleSpec {
    name: CLIENT,
    short: "hmsclient",
    beside: None,
    family: "hive",
    client: Some(TABLE_CLIENT),
    grouped: false,
    meaning: "Metastore client with one connection per thread",
    build: client,
}];

pub(super) const SERVICES: [ServiceSpec; 3] = [
    ServiceSpec {
        name: DDL,
        client_role: CLIENT,
        needs: DATABASE,
        operations: &["create table"],
        writes: true,
        last_phase: "client retry",
        meaning: "table creation, acknowledged once the table has also been read back",
    },
    ServiceSpec {
        name: ALTER,
        client_role: CLIENT,
        needs: DATABASE,
        operations: &["alter table"],
        writes: true,
        last_phase: "client retry",
        meaning: "Hive alters tables while other clients read them",
    },
    ServiceSpec {
        name: INSERT,
        client_role: CLIENT,
        needs: DATABASE,
        operations: &["insert overwrite"],
        writes: true,
        last_phase: "client retry",
        meaning: "Hive overwrites tables under a lock; thread N of every client writes table N",
    },
];

pub(super) const NOTES: [EventSpec; 1] = [EventSpec {
    name: "hms-client/audit-ended",
    phrase: "audit finished: {0} tables checked, {1} missing, {2} unreadable, {3} without a \
             notification event",
    headline: false,
}];

fn stop_load(world: &mut World, client: ProcessId) -> bool {
    world.command::<HmsClientAdmin>(client, HmsClientCommand::StopLoad)
}

fn audit(world: &mut World, client: ProcessId) -> bool {
    world.command::<HmsClientAdmin>(client, HmsClientCommand::Audit)
}

fn client(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("an hms-client requires a load")?;
    if ![DDL, ALTER, INSERT].contains(&load.service.as_str()) || load.fresh {
        return Err(format!(
            "an hms-client supports only {DDL}, {ALTER} or {INSERT}, and does not support `fresh \
             = true`"
        ));
    }
    let service = build.service(&load.service);
    let (operations, threads) = Operations::of(service, true, load);
    let operations = operations.once_settled(load);
    if load.service == INSERT {
        let job_duration = placed.config.get(keys::HADR_HIVE_JOB);
        let options = TxnOptions {
            metastore: metastore_options(build.population, &placed.config)?,
            timeout: placed.config.get(keys::TXN_TIMEOUT),
            lock_retries: count(&placed.config, keys::LOCK_NUMRETRIES),
            lock_pause: placed.config.get(keys::LOCK_SLEEP_BETWEEN_RETRIES),
        };
        let inserter = Inserter::new(service, (operations, threads), job_duration, &options);
        return Ok(Box::new(inserter));
    }
    // The audit of altered tables has a session of its own, since every thread may be stuck.
    let threads = threads + u32::from(load.service == ALTER);
    if build.population.of_role(METASTORE).next().is_none() {
        // As with an empty `metastore.thrift.uris`, each process embeds its own Metastore.
        let thread = |n| row_handler(build, placed, RowHandler::<()>::base_kind(n));
        let on_rows: Option<Vec<RowHandler<()>>> =
            (0..threads).map(thread).collect::<Result<_, _>>()?;
        if let Some(calls) = on_rows {
            let changed = changed_before(build, placed);
            return Ok(build_client((service, operations), load, changed, calls));
        }
        let thread = |n| {
            let base_kind = LocalMetastore::base_kind(n);
            Ok(LocalMetastore::new(handler_options(build, placed, base_kind)?))
        };
        let calls = (0..threads).map(thread).collect::<Result<_, String>>()?;
        return Ok(build_client((service, operations), load, changed_before(build, placed), calls));
    }
    let options = metastore_options(build.population, &placed.config)?;
    let thread = |n: u32| {
        let base_kind = MetaStoreClient::base_kind(n);
        MetaStoreClient::new(MetaStoreOptions { base_kind, ..options.clone() })
    };
    let calls = (0..threads).map(thread).collect();
    Ok(build_client((service, operations), load, changed_before(build, placed), calls))
}

fn build_client<C: TableCalls>(
    (service, operations): (ServiceName, Operations),
    load: &Load,
    changed_before: u32,
    calls: Vec<C>,
) -> Box<dyn Process> {
    match load.service == ALTER {
        true => Box::new(AlterClient::new(service, operations, changed_before, calls)),
        false => Box::new(TableClient::new(service, operations, calls)),
    }
}

/// Whether any workload uses transactions and locks, which housekeeping must time out.
pub(super) fn has_transactions(population: &Population) -> bool {
    let mut loads = population.of_role(CLIENT).filter_map(|client| client.load.as_ref());
    loads.any(|load| load.service == INSERT)
}

pub(super) fn count(config: &Config, key: &KeySpec<u64>) -> u32 {
    u32::try_from(config.get(key)).unwrap_or(u32::MAX)
}

/// Tables that [`ALTER`] changes, one for each thread.
fn changed_by<'a>(clients: impl Iterator<Item = &'a Placed>) -> u32 {
    let loads = clients.filter_map(|client| client.load.as_ref());
    let loads = loads.filter(|load| load.service == ALTER);
    loads.map(Operations::threads_of).sum()
}

fn changed_before(build: &Build<'_>, placed: &Placed) -> u32 {
    let clients = build.population.of_role(CLIENT);
    changed_by(clients.take_while(|client| client.process != placed.process))
}

/// The number of tables that `hms-alter` workloads change.
pub fn changed_tables(population: &Population) -> u32 {
    changed_by(population.of_role(CLIENT))
}

/// Client options for calling a scenario's Metastores.
///
/// # Errors
/// Fails if there is no Metastore or the address cache TTL is invalid.
pub fn metastore_options(
    population: &Population,
    config: &Config,
) -> Result<MetaStoreOptions, String> {
    let addresses = |role| population.of_role(role).map(|server| (server.process, HMS_PORT));
    let front = FRONTEND_ROLES.into_iter().find(|role| addresses(role).next().is_some());
    let uris: Vec<_> = addresses(front.unwrap_or(METASTORE)).collect();
    options_of(config, (uris, front == Some(NAME)))
}

/// Client options for calling one group's Metastores directly.
pub(super) fn options_of_group(
    build: &Build<'_>,
    group: Option<&str>,
    placed: &Placed,
) -> Result<MetaStoreOptions, String> {
    let addresses =
        build.population.of_group(METASTORE, group).map(|server| (server.process, HMS_PORT));
    options_of(&placed.config, (addresses.collect(), false))
}

/// `is_name` means that the address is a name server's.
fn options_of(
    config: &Config,
    (uris, is_name): (Vec<(ProcessId, Port)>, bool),
) -> Result<MetaStoreOptions, String> {
    let Some((first, _)) = uris.first().copied() else {
        return Err("it requires a Metastore; add one to the scenario".to_owned());
    };
    let cache_ttl = match config.get(keys::ADDRESS_CACHE_TTL).as_str() {
        "-1" => None,
        text => Some(parse_duration(text, Some(Unit::Secs))?),
    };
    Ok(MetaStoreOptions {
        uris,
        random: config.get(keys::THRIFT_URI_SELECTION).eq_ignore_ascii_case("RANDOM"),
        connect_retries: count(config, keys::CONNECT_RETRIES),
        retry_delay: config.get(keys::CLIENT_CONNECT_RETRY_DELAY),
        failure_retries: count(config, keys::FAILURE_RETRIES),
        socket_timeout: config.get(keys::CLIENT_SOCKET_TIMEOUT),
        socket_lifetime: config.get(keys::CLIENT_SOCKET_LIFETIME),
        connection_timeout: config.get(keys::CLIENT_CONNECTION_TIMEOUT),
        name: is_name.then_some((first, cache_ttl)),
        base_kind: 0,
    })
}
