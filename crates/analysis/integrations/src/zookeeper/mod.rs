//! Ties ZooKeeper to hadr's commands.

pub(crate) mod ensemble;
pub(crate) mod import;
mod procedures;
mod rollout;
pub(crate) mod rules;
mod session_timeouts;
mod simplifications;

use hadr_core::history::{EventName, Role};
use hadr_core::model::Placed;
use hadr_recovery::facts::{Facts, Services};
use hadr_scenario::NegativeValue;
use hadr_scenario::backup::BackupSystem;
use hadr_scenario::leader::Leader;
use hadr_scenario::reader::limits::SizeLimit;
use hadr_status::View;
use hadr_text::{Phrase, StaticPhrase};
use hadr_zookeeper::keys::{ORACLE_PATH, RECONFIG_ENABLED};

use crate::NoteKind;
use crate::causes::{Cause, Harm};
use crate::checks::Headcount;
use crate::consequences::sessions;
use crate::dependencies::{Builder, Step, majority, qualified};
use crate::failures::{CRASH, Failure, HOST, PARTITION};
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Family::{Clock, Dns, Load, SlowDisk};
use crate::fault_coverage::common::{
    BASIC, BUFFERED, DISK, LIGHT, MONOTONIC, NO_CPU, except, is_set, unsynced,
};
use crate::fault_coverage::{Condition, Declaration};
use crate::integration::{Exemption, Integration, RoleInfo, Service};
use crate::known_bugs::KnownBugs;
use crate::quorum_size::Voters;
use crate::server_state::servers::{Check, Servers, is_latest, needs_repair};
use crate::storage::Storage;
use crate::tuning::{Pause, Tuning};

pub(crate) const INTEGRATION: Integration = Integration {
    audit: Some(hadr_zookeeper::existing_data::audit),
    // One rule covers the `sessions` of all systems.
    consequences: &[sessions::session_expiry],
    services: SERVICES,
    facts: FACTS,
    known_bugs: &[KnownBugs { rank: 10, role: "zookeeper", fixes: &[hadr_zookeeper::FIXES] }],
    simplifications: simplifications::ALL,
    notes: &[(NoteKind::AdjustedSetting, session_timeouts::warnings)],
    unread_keys: &[
        hadr_zookeeper::keys::ELECTION_PORT_BIND_RETRY.name,
        hadr_zookeeper::keys::QUORUM_CNXN_TIMEOUT_MS.name,
    ],
    rule_families: &[(30, rules::voters::FAMILY)],
    counting_rules: &[
        ("places/zookeeper-together", "zookeeper"),
        ("voters/zookeeper-without-spare", "zookeeper"),
        ("voters/zookeeper-even", "zookeeper"),
    ],
    observed: &[(
        "voters/oracle",
        "after a network partition, both servers become leader if both oracle files contain 1; \
         only one does if the other file contains 0",
    )],
    headcounts: &[
        Headcount::new(70, "zookeeper", "ZooKeeper server").unknown_if(ensemble::lacks_server_list)
    ],
    goals: &[(20, ensemble::election_goals)],
    voters: &[Voters::all("zookeeper")],
    storage: &[Storage::new("zookeeper", "the transactions that it acknowledged")],
    roles: &[RoleInfo::new("zookeeper", StaticPhrase::verbatim("ZooKeeper")).shared()],
    exempt: &[
        ("zk-admin", Exemption::Tool),
        ("zk-owner", Exemption::Workload),
        ("zk-watcher", Exemption::Workload),
    ],
    dependencies: &[Step { rank: 20, add: add_to_graph }],
    procedures: procedures::USAGES,
    failures: FAILURES,
    causes: &[
        Cause::new(70, "voters/zookeeper-without-spare", "zookeeper", Harm::Outage),
        Cause::new(80, "places/zookeeper-together", "zookeeper", Harm::Outage),
    ],
    tunings: TUNINGS,
    config_files: &[(60, rollout::ZOO_CFG)],
    restarts: rollout::DAEMONS,
    service_owners: &[("zk-", StaticPhrase::verbatim("ZooKeeper"))],
    invariants: &[
        (10, hadr_zookeeper::invariants::ACTIONS),
        (260, hadr_zookeeper::invariants::STATES),
        (280, hadr_zookeeper::invariants::RESPONSES),
    ],
    backups: &[(80, BackupSystem { name: "zookeeper", roles: &["zookeeper"] })],
    leaders: &[Leader { service_prefix: "zk-", selector: "zk-leader" }],
    size_limits: &[SizeLimit { size: "zk-commit-log", max: 1_000_000_000 }],
    negative_values: NEGATIVE_VALUES,
    ..Integration::of(hadr_zookeeper::system::SYSTEM, COVERAGE)
};

/// See `DatadirCleanupManager`.
const NEGATIVE_VALUES: &[NegativeValue] = &[
    NegativeValue::new("maxCnxns", 0, "connections are unlimited"),
    NegativeValue::new("autopurge.purgeInterval", 0, "nothing is purged"),
    NegativeValue::new("autopurge.snapRetainCount", 3, "the minimum applies"),
];

const FACTS: Facts = Facts {
    services: &[Services::new("zk", |finder, _, group| vec![finder.alone("zookeeper", group)])],
    small_stores: &[(20, &["zookeeper"])],
    ..Facts::NONE
};

const UNSYNCED: Condition = unsynced(|plan, _, daemon| is_set(plan, daemon, "forceSync", "no"));

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, Modelled),
        (&[Dns], Modelled),
        (&[Load], NO_CPU),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[
        except(&["zk-admin"], &[Load], LIGHT),
        except(&["zookeeper"], &[SlowDisk], BUFFERED).only(UNSYNCED),
    ],
};

const SERVICES: &[Service] = &[
    Service::new("zk-write", needs).probed(3, "200ms"),
    Service::new("zk-read", needs).reading(),
    Service::new("zk-shared", needs).reading().sharing_log("zookeeper", &["zk-write"]),
    Service::new("zk-session", needs).writing_to_log("zookeeper", &["zk-write"]),
];

const FAILURES: &[Failure] = &[
    Failure::new(
        80,
        StaticPhrase::new("ZooKeeper host loss", "ZooKeeper 主机断电"),
        "zookeeper",
        "zk-leader",
        HOST,
    ),
    Failure::new(
        90,
        StaticPhrase::new("ZooKeeper crash", "ZooKeeper 进程崩溃"),
        "zk-client",
        "zk-leader",
        CRASH,
    ),
    Failure::new(
        100,
        StaticPhrase::new("ZooKeeper partition", "ZooKeeper 网络分区"),
        "zk-client",
        "zk-leader",
        PARTITION,
    ),
];

const TUNINGS: &[Tuning] = &[Tuning {
    risk: 130,
    role: "zookeeper",
    keys: &[("syncLimit", "5", "2")],
    effect: StaticPhrase::new(
        "followers detect a failed leader sooner",
        "从节点会更快发现主节点故障",
    ),
    caution: StaticPhrase::new(
        "a shorter pause of the leader causes an election",
        "主节点更短的停顿就会引发选举",
    ),
    pauses: &[Pause {
        daemon: StaticPhrase::new("ZooKeeper leader", "ZooKeeper 主节点"),
        selector: "zk-leader",
        role: "zookeeper",
        seconds: [3, 7, 15, 45],
    }],
    ..Tuning::PLAIN
}];

fn add_to_graph(builder: &mut Builder<'_>) {
    let groups = builder.design.groups("zookeeper");
    let is_weighted = builder.design.first_of(&["group", "oraclePath"]).is_some();
    for (group, servers) in &groups {
        let mut needs =
            vec![builder.quorum(if is_weighted { 1 } else { majority(servers) }, servers)];
        needs.extend(builder.cut_sets("election", *group).into_iter().map(Some));
        let node =
            builder.service(qualified(Phrase::verbatim("ZooKeeper"), *group, groups.len()), &needs);
        builder.ensembles.insert(*group, node);
    }
}

pub(crate) fn needs(view: &dyn View, user: &Placed) -> Check {
    let servers = Servers::of(view, user, "zookeeper");
    servers.any()?;
    if servers.holder(Role::Leader).or_else(|| servers.holder(Role::Follower)).is_some() {
        return servers.disks();
    }
    let counts_all_votes = servers.all.iter().all(|Placed { config, .. }| {
        !config.get(RECONFIG_ENABLED)
            && config.get(ORACLE_PATH).is_empty()
            && (0..=u8::MAX).all(|group| config.written(&format!("group.{group}")).is_none())
    });
    if counts_all_votes {
        servers.quorum()?;
        servers.disks()?;
    }
    servers.leader(Role::Leader).map(drop)
}

/// Fails if an elector has been disconnected since before ZooKeeper lost its data. A server refuses
/// a client that has seen a later zxid, so the elector never learns that its session is gone.
pub(crate) fn reconnection(view: &dyn View, elector: &Placed, lost: &str, ends: &[&str]) -> Check {
    let lost_at = view.last_event(elector.process, EventName::named(lost));
    let leader = Servers::of(view, elector, "zookeeper").holder(Role::Leader);
    let is_behind = leader.is_some_and(|Placed { process, .. }| {
        view.is_erased(*process) && lost_at < Some(view.world().started_at(*process))
    });
    if is_behind && is_latest(view, elector, lost, ends) {
        return needs_repair(format!(
            "{} to rejoin the election (it has been disconnected since ZooKeeper lost its data)",
            elector.name
        ));
    }
    Ok(())
}
