//! System: what a failover to another site registers.
//!
//! Here: the rows, and what it is told of the sites.
//! Never here: behaviour.
//! Modelled on: DESIGN, Registry.

use super::failover::{Plan, SiteFailover};
use super::gslb::Gslb;
use super::impala_operations::{self, ImpalaOperations};
use super::keys::{self, PLAIN};
use super::people::People;
use super::switch::{Site, Switch};
use super::systemctl::Systemctl;
use crate::clients::hadoop_ipc::{CallPolicy, ServerAddress};
use crate::engine::id::ProcessId;
use crate::engine::process::{Interface, Process};
use crate::systems::hdfs::api::led::site_of;
use crate::systems::hdfs::api::namenode_protocol::HA_PORT;
use crate::systems::impala::api::CATALOG_SERVICE_PORT;
use crate::systems::{
    Build, CommandSpec, Companion, InterfaceSpec, KeySection, MarkSpec, NoteSpec, Placed, RoleSpec,
    System,
};

const ROLE: &str = "site-failover";
const GSLB: &str = "gslb";
const NAMENODE: &str = "namenode";
const DATABASE: &str = "database";

/// Names that applications use, and what each can lead to in a site: the first of these roles that
/// is there.
const NAMES: [(&str, &[&str]); 3] = [
    ("namenode-name", &[NAMENODE]),
    ("impala-name", &[DOOR, "impalad"]),
    ("kudu-master-name", &["kudu-master"]),
];
const DOOR: &str = "impala-proxy";

const IMPALA_OPERATIONS: &str = "impala-operations";
const SYSTEMCTL: &str = "systemctl";
const CATALOGD: &str = "catalogd";

const ROLES: [RoleSpec; 4] = [
    RoleSpec {
        name: ROLE,
        short: "operations",
        beside: None,
        family: "sites",
        client: None,
        grouped: true,
        meaning: "people or a rule that take the applications of its group to another site",
        build: failover,
    },
    RoleSpec {
        name: GSLB,
        short: GSLB,
        beside: None,
        family: "sites",
        client: None,
        grouped: true,
        meaning: "leads the names of its group to the first site that is healthy, and back",
        build: gslb,
    },
    RoleSpec {
        name: IMPALA_OPERATIONS,
        short: "impalaops",
        beside: None,
        family: "sites",
        client: None,
        grouped: false,
        meaning: "people who restart a catalogd of its group when all are standbys",
        build: impala_operations,
    },
    RoleSpec {
        name: SYSTEMCTL,
        short: SYSTEMCTL,
        beside: Some(CATALOGD),
        family: "sites",
        client: None,
        grouped: false,
        meaning: "what they restart it with; it comes with them",
        build: systemctl,
    },
];

/// Each catalogd that somebody may restart has a shell beside it.
fn companions(placed: &[Placed]) -> Vec<Companion> {
    if placed.iter().all(|one| one.role != IMPALA_OPERATIONS) {
        return Vec::new();
    }
    let catalogds = placed.iter().filter(|one| one.role == CATALOGD);
    let beside = |catalogd: &Placed| Companion {
        name: shell_of(&catalogd.name),
        role: SYSTEMCTL,
        beside: catalogd.name.clone(),
        group: None,
    };
    catalogds.map(beside).collect()
}

fn shell_of(catalogd: &str) -> String {
    format!("{SYSTEMCTL}-{catalogd}")
}

/// Monitoring has seen enough.
pub const CALLED: MarkSpec = MarkSpec {
    name: "sites/called",
    ends_phase: Some("monitoring"),
    meaning: "a site has not served for several checks in a row",
};
/// Somebody is there.
pub const ANSWERED: MarkSpec = MarkSpec {
    name: "sites/answered",
    ends_phase: Some("on call"),
    meaning: "somebody looks at what monitoring shows",
};
/// It will be done.
pub const DECIDED: MarkSpec = MarkSpec {
    name: "sites/decided",
    ends_phase: Some("decision"),
    meaning: "the applications will go to another site",
};
/// It is done.
pub const MOVED: MarkSpec = MarkSpec {
    name: "sites/moved",
    ends_phase: Some("runbook"),
    meaning: "the last step to another site is done",
};

/// A catalogd is stopped, to be started again.
pub const RESTARTED: MarkSpec = MarkSpec {
    name: "sites/restarted",
    ends_phase: Some("runbook"),
    meaning: "somebody restarts a catalogd because none of them serves",
};

/// The same.
pub const RESTARTS: NoteSpec = NoteSpec {
    name: "sites/restarts",
    phrase: "restarts {0p}: all catalogds are standbys",
    headline: true,
};
/// Somebody is called.
pub const PAGED: NoteSpec = NoteSpec {
    name: "sites/paged",
    phrase: "the site has not served for {0} checks: calls for help",
    headline: true,
};
/// It was nothing.
pub const STANDS_DOWN: NoteSpec = NoteSpec {
    name: "sites/stands-down",
    phrase: "the site serves again: nothing is moved",
    headline: true,
};
/// It was something.
pub const LEADS: NoteSpec = NoteSpec {
    name: "sites/leads",
    phrase: "takes the applications to site {0} of its list",
    headline: true,
};

/// Users are to come back.
pub const RETURNS: NoteSpec = NoteSpec {
    name: "sites/returns",
    phrase: "has everything copied back to the first site",
    headline: true,
};
/// They do.
pub const RETURNED: NoteSpec = NoteSpec {
    name: "sites/returned",
    phrase: "leads the applications back to the first site",
    headline: true,
};

/// An operator, and whoever carries it out. There is one command.
#[derive(Clone, Copy, Debug)]
pub(super) struct SitesAdmin;

impl Interface for SitesAdmin {
    const NAME: &'static str = "SitesAdmin";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "return"
    }

    fn bytes((): &()) -> u32 {
        0
    }
}

const RETURN: CommandSpec = CommandSpec {
    name: "sites-return",
    meaning: "copies to the first site what was written since it was left, and leads users back",
    aimed: true,
    tried: (ROLE, &[]),
    give: |world, population, arguments| {
        CommandSpec::no_arguments(arguments)?;
        let all: Vec<_> = population.of_role(ROLE).map(|one| one.process).collect();
        let give = |one| world.command::<SitesAdmin>(one, ());
        Ok(all.into_iter().map(give).filter(|given| *given).count() > 0)
    },
};

/// Failover to another site.
pub const SYSTEM: System = System {
    name: "sites",
    model_version: 6,
    roles: &[&ROLES],
    interfaces: &[&[
        InterfaceSpec {
            name: "SitesAdmin",
            kinds: &["return"],
            meaning: "an operator and whoever leads users to another site",
        },
        InterfaceSpec {
            name: "SecondOpinion",
            kinds: &["ask", "answer"],
            meaning: "two who watch the same site",
        },
        InterfaceSpec {
            name: "Shell",
            kinds: &["restart"],
            meaning: "an operator and the shell of a host",
        },
    ]],
    sections: &[KeySection {
        name: "sites",
        family: "sites",
        profiles: &[PLAIN],
        mended: &[],
        keys: keys::ALL,
    }],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[&[CALLED, ANSWERED, DECIDED, MOVED, RESTARTED]],
    notes: &[&[PAGED, STANDS_DOWN, LEADS, RETURNS, RETURNED, RESTARTS]],
    milestones: &[],
    waits: &[],
    selectors: &[],
    commands: &[&[RETURN]],
    plants: &[],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions,
};

fn impala_operations(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let catalogds = build.population.serving(CATALOGD, placed.group.as_deref());
    let with_shell = |catalogd: &Placed| {
        let shell = build.population.named(&shell_of(&catalogd.name));
        (catalogd.process, shell.expect("it comes with it").process)
    };
    let catalogds: Vec<_> = catalogds.into_iter().map(with_shell).collect();
    if catalogds.is_empty() {
        return Err(format!("no {CATALOGD} to look after"));
    }
    let config = &placed.config;
    let (interval, threshold) = (config.get(keys::CHECK_INTERVAL), config.get(keys::THRESHOLD));
    let plan = impala_operations::Plan { catalogds, interval, threshold: threshold.max(1) };
    Ok(Box::new(ImpalaOperations::new(plan, People::read(config))))
}

fn systemctl(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let mut catalogds = build.population.of_role(CATALOGD);
    let own = catalogds.find(|catalogd| shell_of(&catalogd.name) == placed.name);
    let own = own.ok_or_else(|| format!("{} stands beside no {CATALOGD}", placed.name))?;
    Ok(Box::new(Systemctl::new((own.process, CATALOG_SERVICE_PORT))))
}

fn listed(text: &str) -> Vec<String> {
    let names = text.split(',').map(str::trim).filter(|name| !name.is_empty());
    names.map(str::to_string).collect()
}

/// How it leads the users of its group, and where to.
fn ways(build: &mut Build<'_>, placed: &Placed) -> Result<(Switch, Vec<Site>), String> {
    let (population, config) = (build.population, &placed.config);
    let mut sites = Vec::new();
    for nameservice in listed(&config.get(keys::NAMESERVICES)) {
        let of = |role| population.of_group(role, Some(&nameservice)).map(|one| one.process);
        let address = |process| ServerAddress { process, port: HA_PORT };
        let namenodes: Vec<ServerAddress> = of(NAMENODE).map(address).collect();
        if namenodes.is_empty() {
            let key = keys::NAMESERVICES.name;
            return Err(format!("{key} names {nameservice}, which has no NameNode"));
        }
        let names = NAMES.iter().flat_map(|(name, roles)| {
            let names = population.of_group(name, placed.group.as_deref());
            let led_to = roles.iter().find(|role| of(role).next().is_some());
            let led_to = led_to.into_iter().flat_map(|role| of(role)).collect::<Vec<_>>();
            names.map(|name| name.process).zip(led_to.into_iter().cycle()).collect::<Vec<_>>()
        });
        let (doors, copies) = (of(DOOR).collect(), of("distcp").chain(of("kudu-backup")).collect());
        let leaders = population.of_role(ROLE).chain(population.of_role(GSLB));
        let mut others = leaders.filter(|other| other.group != placed.group);
        let home =
            |other: &Placed| listed(&other.config.get(keys::NAMESERVICES)).into_iter().next();
        let has_own_users = others.any(|other| home(other).as_ref() == Some(&nameservice));
        sites.push(Site { names: names.collect(), doors, has_own_users, copies, namenodes });
    }
    let switch = Switch::read(config, site_of(build, placed.group.as_deref()))?;
    Ok((switch, sites))
}

/// How it calls NameNodes.
fn policy(build: &Build<'_>) -> Result<CallPolicy, String> {
    let first = build.population.of_role(NAMENODE).next();
    let policy = first.map(|one| CallPolicy::generic(&one.config));
    policy.ok_or_else(|| "no NameNode to watch".to_owned())
}

fn gslb(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let (ways, config) = (ways(build, placed)?, &placed.config);
    if ways.1.is_empty() {
        return Err(format!("{} names no site", keys::NAMESERVICES.name));
    }
    let (interval, threshold) = (config.get(keys::CHECK_INTERVAL), config.get(keys::THRESHOLD));
    Ok(Box::new(Gslb::new(ways, policy(build)?, interval, threshold.max(1))))
}

fn failover(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let (population, config) = (build.population, &placed.config);
    let (switch, sites) = ways(build, placed)?;
    let database = |name: &String| -> Result<ProcessId, String> {
        let found = population.named(name).filter(|placed| placed.role == DATABASE);
        let found = found.map(|placed| placed.process);
        found.ok_or_else(|| format!("{name} is no database server"))
    };
    let promoted = listed(&config.get(keys::DATABASES));
    let others = population.of_group(ROLE, placed.group.as_deref());
    let others = others.map(|one| one.process).filter(|other| *other != placed.process);
    let asks = config.get(keys::SECOND_OPINION);
    let others: Vec<ProcessId> = others.filter(|_| asks).collect();
    if asks && others.is_empty() {
        let key = keys::SECOND_OPINION.name;
        return Err(format!("{key} needs another {ROLE} of its group"));
    }
    let promoted: Vec<ProcessId> = promoted.iter().map(database).collect::<Result<_, _>>()?;
    let all = || population.of_role(DATABASE).map(|server| server.process);
    let databases: Vec<ProcessId> = if promoted.is_empty() { Vec::new() } else { all().collect() };
    let plan = Plan {
        switch,
        sites,
        others,
        home: databases.iter().copied().find(|server| !promoted.contains(server)),
        databases,
        promoted,
        interval: config.get(keys::CHECK_INTERVAL),
        threshold: config.get(keys::THRESHOLD).max(1),
        preparations: config.get(keys::PREPARATIONS),
        policy: policy(build)?,
    };
    Ok(Box::new(SiteFailover::new(plan, People::read(config))))
}
