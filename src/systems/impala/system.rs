//! System: what Impala registers.
//!
//! Here: the rows, and how each process is made.
//! Never here: behaviour.
//! Modelled on: DESIGN, Registry.

use super::api::{
    CatalogService, ControlService, GossipService, ImpalaAdmin, ImpalaCommand, ImpalaHiveServer2,
    StatestoreHaService, StatestoreService, StatestoreSubscriber,
};
use super::catalogd::{self, Catalogd};
use super::clients;
use super::daemon::Impalad;
use super::gossip::Gossip;
use super::keys::{self, IMPALA_5_0};
use super::statestored::{Backup, LIBRARY, Options, Statestored};
use super::subscriber::{self, Subscriber};
use crate::clients::zookeeper::ZkOptions;
use crate::engine::id::ProcessId;
use crate::engine::process::Process;
use crate::history::{ResourceName, Role};
use crate::protocols::statestore::bugs::{BUGS, Rules};
use crate::protocols::with_planted;
use crate::systems::hdfs::api::file_system;
use crate::systems::hms::api::metastore_options;
use crate::systems::zookeeper::api::CLIENT_PORT as ZOOKEEPER_PORT;
use crate::systems::{
    Address, Build, CommandSpec, InterfaceSpec, KeySection, MarkSpec, NoteSpec, Placed, PlantSpec,
    RoleSpec, SelectorSpec, SizeSpec, System, Who,
};

const METASTORE: &str = "metastore";
const ZOOKEEPER: &str = "zookeeper";
const CATALOG_TABLES: &str = "catalog-tables";

/// The role of daemons.
pub const IMPALAD: &str = "impalad";
/// The role of statestoreds.
pub const STATESTORED: &str = "statestored";

/// The role of the address that they share.
const STATESTORE_ADDRESS: &str = "statestore-address";

/// The role of catalogds.
pub const CATALOGD: &str = "catalogd";

const ROLES: [RoleSpec; 4] = [
    RoleSpec {
        name: STATESTORED,
        short: "statestored",
        beside: None,
        family: "impala",
        client: None,
        grouped: false,
        meaning: "Impala statestore; distributes cluster membership; two form an active/standby \
                  pair",
        build: statestored,
    },
    RoleSpec {
        name: STATESTORE_ADDRESS,
        short: "statestorevip",
        beside: None,
        family: "impala",
        client: None,
        grouped: false,
        meaning: "address of the statestored that holds the membership lease in ZooKeeper",
        build: |_, _| Ok(Box::new(Address)),
    },
    RoleSpec {
        name: CATALOGD,
        short: "catalogd",
        beside: None,
        family: "impala",
        client: None,
        grouped: false,
        meaning: "Impala catalog server; loads metadata for coordinators; two form an \
                  active/standby pair",
        build: catalogd,
    },
    RoleSpec {
        name: IMPALAD,
        short: "impalad",
        beside: None,
        family: "impala",
        client: None,
        grouped: false,
        meaning: "Impala daemon; coordinates queries and executes fragments",
        build: impalad,
    },
];

/// A statestored serves.
pub const ACTIVE: MarkSpec = MarkSpec {
    name: "statestore/active",
    ends_phase: Some("statestore election"),
    meaning: "a statestored becomes active",
};
/// A member is taken off the list.
pub const REMOVED: MarkSpec = MarkSpec {
    name: "statestore/removed",
    ends_phase: Some("membership removal"),
    meaning: "a statestored removes a daemon from the cluster membership",
};
/// The same, where no statestored keeps the list.
pub const GOSSIPED: MarkSpec = MarkSpec {
    name: "gossip/removed",
    ends_phase: Some("membership removal"),
    meaning: "a daemon removes a peer from its gossip membership list",
};
/// The active catalogd is given up.
pub const CATALOGD_GONE: MarkSpec = MarkSpec {
    name: "statestore/catalogd-gone",
    ends_phase: Some("detection"),
    meaning: "a statestored declares the active catalogd dead and designates another",
};
/// A catalogd serves.
pub const CATALOG_ACTIVE: MarkSpec = MarkSpec {
    name: "catalogd/serves",
    ends_phase: Some("event catch-up"),
    meaning: "a newly active catalogd starts serving",
};
/// An executor is given no work.
pub const BLACKLISTED: MarkSpec = MarkSpec {
    name: "impala/blacklisted",
    ends_phase: Some("blacklisting"),
    meaning: "a coordinator blacklists an unreachable executor",
};

/// The same.
pub const RESET: NoteSpec = NoteSpec {
    name: "catalogd/reset",
    phrase: "reloaded the table list and started serving",
    headline: true,
};
/// A catalogd that has become active keeps what it knows.
pub const CAUGHT_UP: NoteSpec = NoteSpec {
    name: "catalogd/catches-up",
    phrase: "started catching up to Metastore event {0} before serving",
    headline: true,
};
/// A subscriber has failed.
pub const GONE: NoteSpec =
    NoteSpec { name: "statestore/gone", phrase: "marked {0p} as failed", headline: true };
/// A member has failed, as one daemon sees it.
pub const MISSES: NoteSpec = NoteSpec {
    name: "gossip/gone",
    phrase: "removed {0p} from its gossip membership list",
    headline: false,
};
/// A standby has made up its mind.
pub const TAKES_OVER: NoteSpec = NoteSpec {
    name: "statestore/takes-over",
    phrase: "took over: {0} of {1} subscribers lost contact with the active statestored",
    headline: true,
};
/// One of two active ones gives way.
pub const YIELDS: NoteSpec = NoteSpec {
    name: "statestore/yields",
    phrase: "stepped down until its peer confirms which statestored is active",
    headline: false,
};
/// An executor gets no work.
pub const BLACKLISTS: NoteSpec =
    NoteSpec { name: "impala/blacklists", phrase: "blacklisted {0p}", headline: true };
/// An audit has found partitions that point at nothing: metadata are newer than data.
pub const WITHOUT_FILE: NoteSpec = NoteSpec {
    name: "sql-insert/without-file",
    phrase: "found {0} partitions with missing files",
    headline: true,
};
/// It has found files at which nothing points: data are newer than metadata.
pub const WITHOUT_PARTITION: NoteSpec = NoteSpec {
    name: "sql-insert/without-partition",
    phrase: "found {0} files that belong to no partition",
    headline: true,
};
/// Queries end with a daemon.
pub const CANCELLED: NoteSpec = NoteSpec {
    name: "impala/cancelled",
    phrase: "cancelled {0} queries running on failed daemons",
    headline: true,
};

const INVALIDATE: CommandSpec = CommandSpec {
    name: "invalidate-metadata",
    meaning: "IMPALAD: runs INVALIDATE METADATA on this daemon; the catalogd discards all table \
              metadata",
    aimed: false,
    tried: (IMPALAD, &[]),
    give: |world, population, arguments| {
        let [name] = arguments else { return Err("expected the name of one impalad".to_string()) };
        let daemon = population.of_role(IMPALAD).find(|daemon| daemon.name == *name);
        let daemon = daemon.ok_or_else(|| format!("unknown impalad {name}"))?;
        Ok(world.command::<ImpalaAdmin>(daemon.process, ImpalaCommand::InvalidateMetadata))
    },
};

const PLANTS: [PlantSpec; BUGS.len()] = PlantSpec::of(&BUGS);

fn rules(build: &Build<'_>) -> Rules {
    with_planted(Rules::HONEST, &BUGS, |name| build.planted(name))
}

/// Impala.
pub const SYSTEM: System = System {
    name: "impala",
    model_version: 14,
    roles: &[&ROLES, &clients::ROLES],
    interfaces: &[&[
        InterfaceSpec {
            name: "StatestoreService",
            kinds: StatestoreService::KINDS,
            meaning: "between a registering daemon and a statestored",
        },
        InterfaceSpec {
            name: "StatestoreSubscriber",
            kinds: StatestoreSubscriber::KINDS,
            meaning: "between a statestored and its subscribers",
        },
        InterfaceSpec {
            name: "StatestoreHaService",
            kinds: StatestoreHaService::KINDS,
            meaning: "between two statestoreds",
        },
        InterfaceSpec {
            name: "GossipService",
            kinds: GossipService::KINDS,
            meaning: "between impalads, for gossip membership",
        },
        InterfaceSpec {
            name: "CatalogService",
            kinds: CatalogService::KINDS,
            meaning: "between an impalad and the catalogd",
        },
        InterfaceSpec {
            name: "ControlService",
            kinds: ControlService::KINDS,
            meaning: "between impalads, for query execution",
        },
        InterfaceSpec {
            name: "ImpalaHiveServer2",
            kinds: ImpalaHiveServer2::KINDS,
            meaning: "between a client and an impalad",
        },
        InterfaceSpec {
            name: "ImpalaAdmin",
            kinds: ImpalaAdmin::KINDS,
            meaning: "between an operator and an impalad",
        },
        InterfaceSpec {
            name: "SqlClientAdmin",
            kinds: &["stop-load", "audit"],
            meaning: "between the simulator and its SQL clients",
        },
    ]],
    sections: &[KeySection {
        name: "impala",
        family: "impala",
        profiles: &[IMPALA_5_0],
        mended: &[],
        keys: keys::ALL,
    }],
    services: &[&clients::SERVICES],
    rests_on: &["hms", "hdfs"],
    sizes: &[&[SizeSpec {
        name: CATALOG_TABLES,
        default: 10_000,
        meaning: "number of tables that a catalogd lists before it starts serving",
    }]],
    marks: &[&[ACTIVE, REMOVED, GOSSIPED, CATALOGD_GONE, CATALOG_ACTIVE, BLACKLISTED]],
    notes: &[
        &[GONE, MISSES, TAKES_OVER, YIELDS, RESET, CAUGHT_UP, BLACKLISTS, CANCELLED],
        &[WITHOUT_FILE, WITHOUT_PARTITION],
        &clients::NOTES,
    ],
    milestones: &[(RESET.note(), "metadata reset")],
    waits: &[],
    selectors: &[&[
        SelectorSpec {
            name: "busiest-impalad",
            of: IMPALAD,
            who: Who::Busiest,
            meaning: "the impalad with the most incoming connections",
        },
        SelectorSpec {
            name: "active-statestored",
            of: STATESTORED,
            who: Who::Holds(Role::Active),
            meaning: "a statestored that considers itself active",
        },
        SelectorSpec {
            name: "active-catalogd",
            of: CATALOGD,
            who: Who::Holds(Role::Active),
            meaning: "a catalogd that considers itself active",
        },
    ]],
    commands: &[&[INVALIDATE]],
    plants: &[&PLANTS],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions: |_| Vec::new(),
};

/// What a cluster's daemons share; of several clusters, each has its own.
fn resource(of: &str, build: &mut Build<'_>, placed: &Placed) -> ResourceName {
    match &placed.group {
        Some(group) => build.resource(&format!("{of}/{group}")),
        None => build.resource(of),
    }
}

/// The processes of a role in the cluster of one.
fn peers(role: &str, build: &Build<'_>, placed: &Placed) -> Vec<ProcessId> {
    let serving = build.population.serving(role, placed.group.as_deref());
    serving.into_iter().map(|one| one.process).collect()
}

/// Where daemons register.
fn statestoreds(build: &Build<'_>, placed: &Placed) -> Vec<ProcessId> {
    let at = |role| peers(role, build, placed);
    let address = at(STATESTORE_ADDRESS);
    if address.is_empty() { at(STATESTORED) } else { address }
}

/// The lease in ZooKeeper, or the other one of a pair.
fn backup(build: &Build<'_>, placed: &Placed) -> Result<Backup, String> {
    let Some(address) = peers(STATESTORE_ADDRESS, build, placed).first().copied() else {
        let all = peers(STATESTORED, build, placed);
        let peer = all.into_iter().find(|other| *other != placed.process);
        return Ok(peer.map_or(Backup::None, Backup::Peer));
    };
    let servers = build.population.serving_or_first(ZOOKEEPER, placed.group.as_deref());
    let servers: Vec<_> = servers.iter().map(|server| (server.process, ZOOKEEPER_PORT)).collect();
    if servers.is_empty() {
        return Err(
            "it requires a ZooKeeper server to store the membership; add one to the scenario"
                .to_owned(),
        );
    }
    let session_timeout = placed.config.get(keys::HADR_STATESTORED_LEASE);
    Ok(Backup::Lease(
        ZkOptions { servers, session_timeout, base_kind: LIBRARY, silence_max: None },
        address,
    ))
}

fn statestored(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    if 2 < peers(STATESTORED, build, placed).len() {
        return Err("at most two statestoreds are supported (active and standby)".to_owned());
    }
    let backup = backup(build, placed)?;
    let catalogds = peers(CATALOGD, build, placed).len();
    if 2 < catalogds {
        return Err("at most two catalogds are supported (active and standby)".to_owned());
    }
    let rules = rules(build);
    let resource = resource(STATESTORED, build, placed);
    let options = Options::read(&placed.config, resource, backup, catalogds, rules);
    Ok(Box::new(Statestored::new(options)))
}

fn catalogd(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let thousands = build.size(CATALOG_TABLES).div_ceil(1_000);
    // It reads the same hive-site.xml as the Metastores.
    let hive = build.population.of_role(METASTORE).next().map(|first| first.config.clone());
    let hive = hive.ok_or("it requires a Metastore; add one to the scenario")?;
    let count = |key| usize::try_from(placed.config.get(key)).expect("threads are few").max(1);
    let options = catalogd::Options {
        resource: resource(CATALOGD, build, placed),
        start: placed.config.get(keys::HADR_CATALOGD_START),
        reset: placed.config.get(keys::HADR_RESET_PER_THOUSAND).times(thousands),
        poll: placed.config.get(keys::HMS_EVENT_POLLING_INTERVAL),
        loaders: count(keys::NUM_METADATA_LOADING_THREADS),
        files: placed.config.get(keys::HADR_TABLE_FILES),
        fetches: count(keys::CATALOG_MAX_PARALLEL_PARTIAL_FETCH),
        resets: placed.config.get(keys::CATALOGD_HA_RESET_METADATA),
        catch_up: placed.config.get(keys::CATALOGD_HA_CATCHUP_TIMEOUT),
        is_alone: peers(CATALOGD, build, placed).len() == 1,
        is_full: has_full_topic(build, placed)?,
        metastore: metastore_options(build.population, &hive)?,
        rules: rules(build),
    };
    let registration = subscriber::Options::read(&placed.config, rules(build));
    let subscriber = match statestoreds(build, placed)[..] {
        [] if 1 < peers(CATALOGD, build, placed).len() => {
            return Err("two catalogds require a statestored to choose the active one; add a \
                     statestored"
                .to_owned());
        }
        [] => Subscriber::alone(registration, Some(placed.process)),
        ref statestoreds => Subscriber::new(registration, statestoreds, true),
    };
    Ok(Box::new(Catalogd::new(subscriber, options)))
}

/// Of a catalogd. Upstream a coordinator for whom nothing is published never opens its port.
fn has_full_topic(build: &Build<'_>, placed: &Placed) -> Result<bool, String> {
    let mode = placed.config.get(keys::CATALOG_TOPIC_MODE);
    for daemon in build.population.serving(IMPALAD, placed.group.as_deref()) {
        let is_local = daemon.config.get(keys::USE_LOCAL_CATALOG);
        let has = format!("{} has use_local_catalog = {is_local}", daemon.name);
        let wanted = if is_local { "minimal" } else { "full" };
        if mode != wanted && mode != "mixed" {
            return Err(format!(
                "{has}: expected catalog_topic_mode {wanted} or mixed, not {mode}"
            ));
        }
        if !is_local && statestoreds(build, placed).is_empty() {
            return Err(format!(
                "{has}, which requires a statestored to deliver metadata; add one"
            ));
        }
    }
    Ok(mode != "minimal")
}

fn impalad(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let mut others = peers(IMPALAD, build, placed);
    others.retain(|other| *other != placed.process);
    let gossip = Gossip::read(&placed.config, others)?;
    let registration = subscriber::Options::read(&placed.config, rules(build));
    let subscriber = match (&statestoreds(build, placed)[..], &gossip) {
        ([], None) => return Err("it requires a statestored; add one to the scenario".to_owned()),
        ([], Some(_)) => {
            let catalogd = peers(CATALOGD, build, placed).first().copied();
            Subscriber::alone(registration, catalogd)
        }
        // Of daemons that gossip a statestored still hears, and tells them of the catalogd.
        (statestoreds, _) => Subscriber::new(registration, statestoreds, false),
    };
    let hdfs = file_system(build.population, placed.group.as_deref());
    let parts = (subscriber, gossip);
    let daemon = Impalad::new(&placed.config, placed.process, parts, hdfs, rules(build))?;
    let has_catalogd = !peers(CATALOGD, build, placed).is_empty();
    Ok(Box::new(if has_catalogd { daemon } else { daemon.without_catalogd() }))
}
