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
        meaning: "operators or automation that fail the group's applications over to another site",
        build: failover,
    },
    RoleSpec {
        name: GSLB,
        short: GSLB,
        beside: None,
        family: "sites",
        client: None,
        grouped: true,
        meaning: "global load balancer; points the group's DNS names at the first healthy site, \
                  with automatic failback",
        build: gslb,
    },
    RoleSpec {
        name: IMPALA_OPERATIONS,
        short: "impalaops",
        beside: None,
        family: "sites",
        client: None,
        grouped: false,
        meaning: "operators who restart a catalogd when all catalogds in the group are standby",
        build: impala_operations,
    },
    RoleSpec {
        name: SYSTEMCTL,
        short: SYSTEMCTL,
        beside: Some(CATALOGD),
        family: "sites",
        client: None,
        grouped: false,
        meaning: "service manager that operators use to restart a catalogd; added automatically",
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
    meaning: "a site has failed several consecutive health checks",
};
/// Somebody is there.
pub const ANSWERED: MarkSpec = MarkSpec {
    name: "sites/answered",
    ends_phase: Some("on call"),
    meaning: "the on-call operator responds to the alert",
};
/// It will be done.
pub const DECIDED: MarkSpec = MarkSpec {
    name: "sites/decided",
    ends_phase: Some("decision"),
    meaning: "the decision to fail over to another site is made",
};
/// It is done.
pub const MOVED: MarkSpec = MarkSpec {
    name: "sites/moved",
    ends_phase: Some("runbook"),
    meaning: "the last step of the site failover runbook is complete",
};

/// A catalogd is stopped, to be started again.
pub const RESTARTED: MarkSpec = MarkSpec {
    name: "sites/restarted",
    ends_phase: Some("runbook"),
    meaning: "an operator restarts a catalogd because none is active",
};

/// The same.
pub const RESTARTS: NoteSpec = NoteSpec {
    name: "sites/restarts",
    phrase: "began restarting {0p} because all catalogds are standby",
    headline: true,
};
/// Somebody is called.
pub const PAGED: NoteSpec = NoteSpec {
    name: "sites/paged",
    phrase: "raised an alert: the site failed {0} consecutive health checks",
    headline: true,
};
/// It was nothing.
pub const STANDS_DOWN: NoteSpec = NoteSpec {
    name: "sites/stands-down",
    phrase: "cancelled the failover because the site recovered",
    headline: true,
};
/// It was something.
pub const LEADS: NoteSpec = NoteSpec {
    name: "sites/leads",
    phrase: "started switching applications to site {0}",
    headline: true,
};

/// Users are to come back.
pub const RETURNS: NoteSpec = NoteSpec {
    name: "sites/returns",
    phrase: "started failback: copying data to the primary site",
    headline: true,
};
/// They do.
pub const RETURNED: NoteSpec = NoteSpec {
    name: "sites/returned",
    phrase: "switched applications back to the primary site",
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
    meaning: "fails back: copies data written since the failover to the primary site, then routes \
              clients to it",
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
            meaning: "between an operator and the site failover process",
        },
        InterfaceSpec {
            name: "SecondOpinion",
            kinds: &["ask", "answer"],
            meaning: "between two monitors of the same site",
        },
        InterfaceSpec {
            name: "Shell",
            kinds: &["restart"],
            meaning: "between an operator and a host's shell",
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
        return Err(format!("it requires a {CATALOGD}; add one to the scenario"));
    }
    let config = &placed.config;
    let (interval, threshold) = (config.get(keys::CHECK_INTERVAL), config.get(keys::THRESHOLD));
    let plan = impala_operations::Plan { catalogds, interval, threshold: threshold.max(1) };
    Ok(Box::new(ImpalaOperations::new(plan, People::read(config))))
}

fn systemctl(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let mut catalogds = build.population.of_role(CATALOGD);
    let own = catalogds.find(|catalogd| shell_of(&catalogd.name) == placed.name);
    let own =
        own.ok_or_else(|| format!("{} must run on the same host as a {CATALOGD}", placed.name))?;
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
            return Err(format!("{key} lists {nameservice}, which has no NameNode"));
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
    policy.ok_or_else(|| "it requires a NameNode; add one to the scenario".to_owned())
}

fn gslb(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let (ways, config) = (ways(build, placed)?, &placed.config);
    if ways.1.is_empty() {
        return Err(format!("{} must list at least one nameservice", keys::NAMESERVICES.name));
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
        found.ok_or_else(|| format!("{name} is not a database server"))
    };
    let promoted = listed(&config.get(keys::DATABASES));
    let others = population.of_group(ROLE, placed.group.as_deref());
    let others = others.map(|one| one.process).filter(|other| *other != placed.process);
    let asks = config.get(keys::SECOND_OPINION);
    let others: Vec<ProcessId> = others.filter(|_| asks).collect();
    if asks && others.is_empty() {
        let key = keys::SECOND_OPINION.name;
        return Err(format!("{key} requires a second {ROLE} in the same group"));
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
