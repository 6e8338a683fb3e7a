//! System: what the database registers.
//!
//! Here: the rows, and how each process is made.
//! Never here: behaviour.
//! Modelled on: DESIGN, Registry.

use super::archive::{Archive, ArchiveOptions};
use super::backup_keys;
use super::commands::COMMANDS;
use super::group::GroupSettings;
use super::keys::{self, MARIADB_10_11, MYSQL_8_4};
use super::masterha::node::{MhaNode, Node};
use super::masterha::{self, Masterha, MasterhaOptions, Server, secondary_hosts};
use super::masterha_keys;
use super::orchestrator::Orchestrator;
use super::patroni::{Patroni, PatroniOptions};
use super::postgres::PostgresSettings;
use super::postgres_keys::{self, POSTGRESQL_17};
use super::recovery::Stored;
use super::server::{Database, Options};
use super::xcom;
use crate::clients::jdbc::wire;
use crate::collections::OrdSet;
use crate::engine::process::Process;
use crate::engine::time::SimDuration;
use crate::history::Role;
use crate::protocols::rdbms::bugs::BUGS;
use crate::protocols::rdbms::rules::Rules;
use crate::protocols::with_planted;
use crate::systems::zookeeper::api::CLIENT_PORT;
use crate::systems::{
    Address, Build, Companion, InterfaceSpec, KeySection, MarkSpec, NoteSpec, Placed, PlantSpec,
    RoleSpec, SelectorSpec, System, Who,
};

/// The role of database servers.
pub const DATABASE: &str = "database";

const POSTGRESQL: &str = "postgresql";
const PATRONI: &str = "patroni";
const MASTERHA: &str = "masterha-manager";
const MHA_NODE: &str = "mha-node";

/// The role of their virtual address.
pub const ADDRESS: &str = "database-address";

/// The role of who takes its backups.
pub(super) const BACKUP: &str = "database-backup";

const ROLES: [RoleSpec; 8] = [
    RoleSpec {
        name: DATABASE,
        short: "db",
        beside: None,
        family: "mysql",
        client: None,
        grouped: false,
        meaning: "relational database server; the first is the primary and the others are replicas",
        build: database,
    },
    RoleSpec {
        name: ADDRESS,
        short: "dbvip",
        beside: None,
        family: "mysql",
        client: None,
        grouped: false,
        meaning: "virtual IP of the primary database; without one, clients try each server",
        build: |_, _| Ok(Box::new(Address)),
    },
    RoleSpec {
        name: "database-manager",
        short: "orchestrator",
        beside: None,
        family: "mysql",
        client: None,
        grouped: false,
        meaning: "Orchestrator; promotes a replica when the primary fails",
        build: manager,
    },
    RoleSpec {
        name: BACKUP,
        short: "dbbackup",
        beside: None,
        family: "mysql",
        client: None,
        grouped: false,
        meaning: "backup host; takes base backups of the database and archives its log",
        build: archive,
    },
    RoleSpec {
        name: MASTERHA,
        short: "mha",
        beside: None,
        family: "mysql",
        client: None,
        grouped: false,
        meaning: "MHA manager; performs one failover when the primary fails, then exits",
        build: masterha,
    },
    RoleSpec {
        name: MHA_NODE,
        short: "mhanode",
        beside: Some(DATABASE),
        family: "mysql",
        client: None,
        grouped: false,
        meaning: "SSH daemon through which MHA runs commands on a host",
        build: |_, placed| {
            Ok(Box::new(Node::new(placed.config.get(masterha_keys::HADR_COMMAND_SPAN))))
        },
    },
    RoleSpec {
        name: POSTGRESQL,
        short: "pg",
        beside: None,
        family: POSTGRESQL,
        client: None,
        grouped: false,
        meaning: "PostgreSQL server managed by Patroni; use it instead of `database`",
        build: postgresql,
    },
    RoleSpec {
        name: PATRONI,
        short: PATRONI,
        beside: Some(DATABASE),
        family: POSTGRESQL,
        client: None,
        grouped: false,
        meaning: "Patroni; manages a PostgreSQL server using a leader lock in ZooKeeper",
        build: patroni,
    },
];

/// A commit is in the log.
pub const FLUSHED: MarkSpec = MarkSpec {
    name: "db/flushed",
    ends_phase: None,
    meaning: "a database server has synced a group of commits",
};
/// It accepts writes.
pub const WRITABLE: MarkSpec = MarkSpec {
    name: "db/writable",
    ends_phase: Some("database recovery"),
    meaning: "a database server starts accepting writes",
};

/// Semi-synchronous replication is switched.
pub const SEMI_SYNC: NoteSpec = NoteSpec {
    name: "db/semi-sync",
    phrase: "switched to {0:asynchronous|semi-synchronous} replication",
    headline: true,
};
/// Somebody makes a mistake.
pub const DAMAGED: NoteSpec =
    NoteSpec { name: "db/damaged", phrase: "lost {0} rows of a table", headline: true };
/// A server has what its backups had.
pub const RESTORED: NoteSpec = NoteSpec {
    name: "db/restored",
    phrase: "restored its data from backups up to transaction {0}",
    headline: true,
};
/// Or stays as it is.
pub const NO_BACKUP: NoteSpec = NoteSpec {
    name: "db/no-backup",
    phrase: "found no base backup before the recovery target; started with its existing data",
    headline: true,
};
/// A base backup is whole.
pub const BACKED_UP: NoteSpec = NoteSpec {
    name: "db-backup/taken",
    phrase: "completed a base backup up to transaction {0}",
    headline: false,
};
/// And the log.
pub const ARCHIVED: NoteSpec = NoteSpec {
    name: "db-backup/archived",
    phrase: "archived the log up to transaction {0}",
    headline: false,
};
/// Or not.
pub const BACKUP_FAILED: NoteSpec = NoteSpec {
    name: "db-backup/failed",
    phrase: "base backup failed: the database is unreachable",
    headline: true,
};
/// The log was deleted before it was archived.
pub const ARCHIVE_GAP: NoteSpec = NoteSpec {
    name: "db-backup/gap",
    phrase: "could not archive transactions {0} to {1}: the server has purged them",
    headline: true,
};
/// The database goes on in another history.
pub const ARCHIVE_CUT: NoteSpec = NoteSpec {
    name: "db-backup/cut",
    phrase: "restarted archiving: the database's history diverged after transaction {0}",
    headline: true,
};
/// A group has another view.
pub const VIEW: NoteSpec = NoteSpec {
    name: "db/view",
    phrase: "installed a group view with {0} members and primary {1p}",
    headline: true,
};
/// A controller has the lock.
pub const LOCKED: NoteSpec =
    NoteSpec { name: "patroni/locked", phrase: "acquired the leader lock", headline: true };
/// A controller stops a server that must not be the primary.
pub const DEMOTES: NoteSpec = NoteSpec {
    name: "patroni/demotes",
    phrase: "began restarting {0p} as a replica",
    headline: true,
};
/// And one member less.
pub const EXPELLED: NoteSpec = NoteSpec {
    name: "db/expelled",
    phrase: "dropped out of the replication group",
    headline: true,
};
/// Replication stops.
pub const DIVERGED: NoteSpec = NoteSpec {
    name: "db/diverged",
    phrase: "stopped replicating: its transaction {0} does not exist on the source",
    headline: true,
};

/// A replica has tried `master_retry_count` times.
pub const GIVES_UP: NoteSpec = NoteSpec {
    name: "db/gives-source-up",
    phrase: "stopped replicating after {0} consecutive failed connections to the source",
    headline: true,
};

/// A manager has made up its mind.
pub const DEAD_PRIMARY: NoteSpec =
    NoteSpec { name: "db/dead-primary", phrase: "declared the primary {0p} dead", headline: true };
/// And acts.
pub const PROMOTES: NoteSpec =
    NoteSpec { name: "db/promotes", phrase: "started promoting {0p}", headline: true };

const SELECTORS: [SelectorSpec; 2] = [
    SelectorSpec {
        name: "primary-database",
        of: DATABASE,
        who: Who::Holds(Role::Active),
        meaning: "a database server that accepts writes",
    },
    SelectorSpec {
        name: "replica-database",
        of: DATABASE,
        who: Who::Holds(Role::Standby),
        meaning: "the database servers that replicate from another server",
    },
];

const PLANTS: [PlantSpec; BUGS.len()] = PlantSpec::of(&BUGS);

/// The database.
pub const SYSTEM: System = System {
    name: "rdbms",
    model_version: 11,
    roles: &[&ROLES],
    interfaces: &[&[
        InterfaceSpec {
            name: "MySql",
            kinds: &wire::KINDS,
            meaning: "between a database server and its clients or replicas",
        },
        InterfaceSpec {
            name: "DatabaseConsole",
            kinds: &[
                "promote",
                "demote",
                "force-members",
                "damage",
                "restore",
                "recover",
                "reseed",
            ],
            meaning: "between an operator and a database server",
        },
        InterfaceSpec {
            name: "Backups",
            kinds: Stored::KINDS,
            meaning: "between a database server being restored and its backup host",
        },
        InterfaceSpec {
            name: "MhaNode",
            kinds: MhaNode::KINDS,
            meaning: "between the MHA manager and the SSH daemons on other hosts",
        },
        InterfaceSpec {
            name: "XCom",
            kinds: &xcom::KINDS,
            meaning: "between members of a replication group",
        },
    ]],
    sections: &[
        KeySection {
            name: "mysql",
            family: "mysql",
            profiles: &[MARIADB_10_11, MYSQL_8_4],
            mended: &[],
            keys: keys::ALL,
        },
        KeySection {
            name: BACKUP,
            family: "mysql",
            profiles: &[MARIADB_10_11, MYSQL_8_4],
            mended: &[],
            keys: backup_keys::ALL,
        },
        KeySection {
            name: "masterha",
            family: "mysql",
            profiles: &[MARIADB_10_11, MYSQL_8_4],
            mended: &[],
            keys: masterha_keys::ALL,
        },
        KeySection {
            name: POSTGRESQL,
            family: POSTGRESQL,
            profiles: &[POSTGRESQL_17],
            mended: &[],
            keys: postgres_keys::ALL,
        },
        KeySection {
            name: PATRONI,
            family: POSTGRESQL,
            profiles: &[POSTGRESQL_17],
            mended: &[],
            keys: postgres_keys::patroni::ALL,
        },
    ],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[&[FLUSHED, WRITABLE]],
    notes: &[&[
        SEMI_SYNC,
        DAMAGED,
        RESTORED,
        NO_BACKUP,
        BACKED_UP,
        ARCHIVED,
        BACKUP_FAILED,
        ARCHIVE_GAP,
        ARCHIVE_CUT,
        VIEW,
        EXPELLED,
        LOCKED,
        DEMOTES,
        DIVERGED,
        GIVES_UP,
        DEAD_PRIMARY,
        PROMOTES,
    ]],
    milestones: &[(DEAD_PRIMARY.note(), "detection"), (RESTORED.note(), "restore")],
    waits: &super::server::WAITS,
    selectors: &[&SELECTORS],
    commands: &[&COMMANDS],
    plants: &[&PLANTS],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[POSTGRESQL],
    companions,
};

/// Each PostgreSQL server has a controller, and each host that MHA needs an ssh daemon.
fn companions(placed: &[Placed]) -> Vec<Companion> {
    let mut companions = controllers(placed);
    companions.extend(mha_nodes(placed));
    companions
}

fn mha_nodes(placed: &[Placed]) -> Vec<Companion> {
    let managers = || placed.iter().filter(|placed| placed.built_by == MASTERHA);
    let asked: Vec<String> = managers().flat_map(|one| secondary_hosts(&one.config)).collect();
    let has_manager = managers().next().is_some();
    let is_needed = |one: &Placed| has_manager && one.role == DATABASE || asked.contains(&one.name);
    let mut hosts = OrdSet::new();
    let needed = placed.iter().filter(|one| is_needed(one) && hosts.insert(one.host));
    let beside = |one: &Placed| Companion {
        name: format!("{MHA_NODE}-{}", one.name),
        role: MHA_NODE,
        beside: one.name.clone(),
        group: None,
    };
    needed.map(beside).collect()
}

fn controllers(placed: &[Placed]) -> Vec<Companion> {
    let servers = placed.iter().filter(|placed| placed.built_by == POSTGRESQL);
    let beside = |server: &Placed| Companion {
        name: format!("patroni-{}", server.name),
        role: PATRONI,
        beside: server.name.clone(),
        group: None,
    };
    servers.map(beside).collect()
}

fn manager(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let servers = build.population.serving(DATABASE, placed.group.as_deref());
    Ok(Box::new(Orchestrator::new(&placed.config, &servers)))
}

fn masterha(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let population = build.population;
    let node_of = |one: &Placed| {
        let node = population.of_role(MHA_NODE).find(|node| node.host == one.host);
        node.map(|node| node.process).ok_or_else(|| format!("{} has no SSH daemon", one.name))
    };
    let read =
        |one: &Placed| Ok::<Server, String>(Server::read(&one.config, one.process, node_of(one)?));
    let servers = population.serving(DATABASE, placed.group.as_deref());
    let is_gtid = servers.iter().all(|server| server.config.profile() == MYSQL_8_4);
    let servers: Vec<Server> = servers.into_iter().map(read).collect::<Result<_, _>>()?;
    let find = |name: &String| {
        let named = population.named(name);
        node_of(named.ok_or_else(|| format!("unknown process {name}"))?)
    };
    let secondary = secondary_hosts(&placed.config).iter().map(find).collect::<Result<_, _>>()?;
    let options = MasterhaOptions::read(&placed.config, servers, secondary, !is_gtid)?;
    Ok(Box::new(Masterha::new(options)))
}

fn postgresql(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let resource = build.resource(DATABASE);
    let address = build.population.of_role(ADDRESS).next().map(|address| address.process);
    let find = |name: &str| build.population.named(name).map(|placed| placed.process.0);
    let config = &placed.config;
    let mut options = Options::read(config, resource, [None, address]);
    options.postgres = Some(PostgresSettings::read(config, find, rules(build))?);
    options.waits_before_commit = true;
    (options.lock_wait, options.retry_count) = (SimDuration::MAX, 0);
    options.silence_max = config.get(postgres_keys::WAL_RECEIVER_TIMEOUT);
    options.connect_retry = config.get(postgres_keys::WAL_RETRIEVE_RETRY_INTERVAL);
    Ok(Box::new(Database::new(options)))
}

fn rules(build: &Build<'_>) -> Rules {
    with_planted(Rules::HONEST, &BUGS, |name| build.planted(name))
}

fn patroni(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let zookeeper = build.population.serving_or_first("zookeeper", placed.group.as_deref());
    let zookeeper: Vec<_> = zookeeper.iter().map(|zk| (zk.process, CLIENT_PORT)).collect();
    if zookeeper.is_empty() {
        return Err("it requires a ZooKeeper server for the leader lock; add one to the scenario"
            .to_owned());
    }
    let servers = || build.population.of_role(DATABASE);
    let own = servers().find(|server| placed.name == format!("patroni-{}", server.name));
    let own = own
        .ok_or_else(|| format!("{} must run on the same host as a PostgreSQL server", placed.name))?
        .process;
    let servers = Vec::from_iter(servers());
    let options = PatroniOptions::read(&placed.config, own, &servers, zookeeper, rules(build));
    Ok(Box::new(Patroni::new(options)))
}

fn database(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let group = placed.group.as_deref();
    let resource = match group {
        Some(group) => build.resource(&format!("{DATABASE}/{group}")),
        None => build.resource(DATABASE),
    };
    let servers = build.population.of_group(DATABASE, group).map(|server| server.process);
    let servers: Vec<_> = servers.collect();
    let source = servers.first().copied().filter(|first| *first != placed.process);
    let address = build.population.serving(ADDRESS, group).first().map(|address| address.process);
    let group = GroupSettings::read(&placed.config, servers);
    if group.is_some() && placed.config.profile() != MYSQL_8_4 {
        return Err(format!(
            "MariaDB does not support group replication; use the profile {}",
            MYSQL_8_4.0
        ));
    }
    let mut options = Options::read(&placed.config, resource, [source, address]);
    let mut masterha = build.population.of_role(MASTERHA);
    options.address_follows = masterha.all(|one| masterha::moves_address(&one.config));
    options.group = group;
    options.copied =
        (!build.population.serving(BACKUP, placed.group.as_deref()).is_empty()).then(|| {
            (
                placed.config.get(backup_keys::HADR_DATABASE_SIZE),
                placed.config.get(backup_keys::HADR_BACKUP_RATE),
            )
        });
    Ok(Box::new(Database::new(options)))
}

fn archive(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let servers = build.population.serving(DATABASE, placed.group.as_deref());
    if servers.is_empty() || servers.iter().any(|server| server.built_by == POSTGRESQL) {
        return Err(
            "it requires a MariaDB or MySQL server; PostgreSQL backups are not modelled".to_owned()
        );
    }
    let address = build.population.serving(ADDRESS, placed.group.as_deref());
    let asked = if address.is_empty() { servers } else { address };
    let asked = asked.into_iter().map(|one| one.process).collect();
    Ok(Box::new(Archive::new(ArchiveOptions::read(&placed.config, asked))))
}
