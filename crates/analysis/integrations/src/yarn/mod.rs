//! Ties YARN to hadr's commands.

mod consequences;
pub(crate) mod import;
mod procedures;
pub(crate) mod rollout;
mod rules;
mod simplifications;

use hadr_core::history::Role;
use hadr_core::model::Placed;
use hadr_recovery::facts::{Facts, Services};
use hadr_recovery::stores::{Finder, Group, Store};
use hadr_runner::service_facts::WriteAudit;
use hadr_scenario::leader::Leader;
use hadr_scenario::reader::limits::SizeLimit;
use hadr_scenario::warm_up::Activation;
use hadr_status::View;
use hadr_text::{Phrase, StaticPhrase};

use crate::causes::{Cause, Harm};
use crate::checks::Headcount;
use crate::consequences::sessions::Session;
use crate::dependencies::{Builder, Step, qualified};
use crate::failures::{CRASH, Failure, HANG, HOST};
use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Family::{Clock, Dns, Load, SlowDisk};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, RESOLVED_AGAIN, except};
use crate::fault_coverage::{Condition, Declaration};
use crate::integration::{Exemption, Integration, RoleInfo, Service, Workers};
use crate::known_bugs::KnownBugs;
use crate::server_state::servers::{Check, Servers, is_latest, may_end, needs_repair};
use crate::tuning::Tuning;
use crate::zookeeper;

pub(crate) const INTEGRATION: Integration = Integration {
    importers: &[import::IMPORTER],
    beside_hadoop: &[(10, import::read)],
    consequences: &[consequences::unhealthy_nodes],
    sessions: &[Session {
        holder: "resourcemanager",
        server: "resourcemanager",
        ensemble: "zookeeper",
        timeout_key: "hadoop.zk.timeout-ms",
    }],
    services: SERVICES,
    facts: FACTS,
    known_bugs: &[KnownBugs { rank: 30, role: "resourcemanager", fixes: &[&[hadr_yarn::FIX]] }],
    simplifications: simplifications::ALL,
    rule_families: &[(130, rules::FAMILY)],
    headcounts: &[Headcount::new(100, "resourcemanager", "ResourceManager")],
    sole_servers: &[|design| Vec::from_iter(rules::connection::sole_server(design))],
    roles: &[
        RoleInfo::new("resourcemanager", StaticPhrase::verbatim("ResourceManager")).shared(),
        RoleInfo::new("nodemanager", StaticPhrase::verbatim("NodeManager")),
    ],
    exempt: &[("rmadmin", Exemption::Tool), ("resourcemanager-name", Exemption::Address)],
    dependencies: &[Step { rank: 40, add: add_to_graph }],
    procedures: procedures::USAGES,
    failures: FAILURES,
    causes: &[
        Cause::new(130, "yarn/ha-disabled", "resourcemanager", Harm::Outage),
        Cause::new(140, "yarn/manual-failover", "resourcemanager", Harm::Outage),
        Cause::new(150, "yarn/no-recovery", "resourcemanager", Harm::Loss),
    ],
    workers: &[(10, Workers { role: "nodemanager", plural: "NodeManagers", is_scaled: false })],
    tunings: TUNINGS,
    config_files: &[(30, rollout::YARN_SITE)],
    restarts: rollout::DAEMONS,
    client_keys: rollout::CLIENT_KEYS,
    limits: &[(30, rollout::LIMITS)],
    service_owners: &[("yarn-", StaticPhrase::verbatim("YARN"))],
    invariants: &[(50, hadr_yarn::invariants::ACTIONS), (290, hadr_yarn::invariants::RESPONSES)],
    leaders: &[Leader { service_prefix: "yarn-", selector: "active-resourcemanager" }],
    size_limits: &[SizeLimit { size: "yarn-stored-applications", max: 100_000 }],
    activation: &[
        Activation::Command("rmadmin-transition-to-active"),
        Activation::WaitingRole("resourcemanager"),
    ],
    ..Integration::of(hadr_yarn::system::SYSTEM, COVERAGE)
};

const FACTS: Facts = Facts {
    services: &[Services::new("yarn", recovery_stores).using(&["hdfs"]).labelled(
        60,
        "YARN",
        "resourcemanager",
    )],
    ..Facts::NONE
};

/// Each ApplicationMaster is a new JVM, but shares its NodeManager's addresses in the model.
const NEW_CALLERS: Condition = Condition {
    text: "if jobs run, or each call comes from a new client",
    holds: |plan, _, _| {
        plan.scenario.loads.iter().any(|load| load.fresh || load.service == "yarn-job")
    },
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, Modelled), (&[Dns, Load, Clock], Modelled)],
    exceptions: &[
        except(
            &["nodemanager"],
            &[SlowDisk],
            NotModelled(StaticPhrase::new(
                "containers wait for their local files",
                "容器要等待本地文件的读写",
            )),
        ),
        except(&["resourcemanager"], &[Dns], RESOLVED_AGAIN).only(NEW_CALLERS),
        except(&["rmadmin", "resourcemanager-name"], &[Clock], MONOTONIC),
    ],
};

const SERVICES: &[Service] = &[
    Service::new("yarn-submit", needs).probed(2, "3s"),
    Service::new("yarn-job", |view, client| {
        needs(view, client)?;
        Servers::of(view, client, "nodemanager").through(|node| starts_containers(view, node))
    })
    // Each job's submission is audited as a request of the other service.
    .audited(WriteAudit::Never { peers: &["yarn-submit"] })
    .probed(1, "10s"),
];

const FAILURES: &[Failure] = &[
    Failure::new(
        120,
        StaticPhrase::new("ResourceManager crash", "ResourceManager 进程崩溃"),
        "resourcemanager",
        "active-resourcemanager",
        CRASH,
    ),
    Failure::new(
        130,
        StaticPhrase::new("ResourceManager hang", "ResourceManager 挂起"),
        "resourcemanager",
        "active-resourcemanager",
        HANG,
    ),
    Failure::new(
        140,
        StaticPhrase::new("ResourceManager host loss", "ResourceManager 主机断电"),
        "resourcemanager",
        "active-resourcemanager",
        HOST,
    ),
    Failure::new(
        150,
        StaticPhrase::new("NodeManager host loss", "NodeManager 主机断电"),
        "nodemanager",
        "busiest-nodemanager",
        HOST,
    ),
];

const TUNINGS: &[Tuning] = &[
    Tuning {
        risk: 110,
        role: "resourcemanager",
        keys: &[
            ("ipc.client.connect.timeout", "4000", "2000"),
            ("ipc.client.rpc-timeout.ms", "60000", "30000"),
        ],
        effect: StaticPhrase::new(
            "clients and NodeManagers stop waiting for a failed ResourceManager sooner",
            "客户端和 NodeManager 会更快停止等待故障的 ResourceManager",
        ),
        caution: StaticPhrase::new(
            "slower RPCs time out, in HDFS too unless you set this in yarn-site.xml only",
            "较慢的 RPC 会超时；除非只在 yarn-site.xml 中设置，HDFS 也受影响",
        ),
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 120,
        role: "nodemanager",
        keys: &[("yarn.nm.liveness-monitor.expiry-interval-ms", "180000", "90000")],
        effect: StaticPhrase::new(
            "the containers of a failed NodeManager are replaced sooner",
            "故障 NodeManager 上的容器会更快被替换",
        ),
        caution: StaticPhrase::new(
            "a shorter pause or partition of a NodeManager kills its containers",
            "NodeManager 更短的停顿或网络分区就会终止其容器",
        ),
        ..Tuning::PLAIN
    },
];

fn add_to_graph(builder: &mut Builder<'_>) {
    let design = builder.design;
    let groups = design.groups("resourcemanager");
    for (group, managers) in &groups {
        let value = |name| {
            design
                .effective_value(managers[0], &format!("yarn.resourcemanager.{name}"))
                .text
                .to_lowercase()
        };
        let stores_in =
            |class| value("recovery.enabled") == "true" && value("store.class").contains(class);
        let is_automatic = 1 < managers.len()
            && value("ha.enabled") != "false"
            && value("ha.automatic-failover.enabled") == "true";

        let ensemble = builder.ensembles.get(group).or(builder.ensembles.values().next()).copied();
        let needs = [
            builder.quorum(1, managers),
            Some(builder.takeover(managers, ensemble.filter(|_| is_automatic))),
            // Unlike a NameNode, an elected ResourceManager steps down without ZooKeeper.
            ensemble.filter(|_| is_automatic || stores_in("zkrm")),
            builder.hdfs.filter(|_| {
                stores_in("filesystem") && !value("fs.state-store.uri").starts_with("file:")
            }),
            builder.any("nodemanager"),
            builder.kerberos_if(managers[0], "hadoop.security.authentication", "kerberos"),
        ];
        builder.service(qualified(Phrase::verbatim("YARN"), *group, groups.len()), &needs);
    }
}

fn needs(view: &dyn View, client: &Placed) -> Check {
    const AUTOMATIC: &str = "yarn.resourcemanager.ha.automatic-failover.enabled";
    let managers = Servers::of(view, client, "resourcemanager");
    if managers.holder(Role::Active).is_none() && 1 < managers.all.len() {
        managers.through(|manager| {
            if manager
                .config
                .written(AUTOMATIC)
                .is_some_and(|value| value.eq_ignore_ascii_case("false"))
            {
                return needs_repair("an operator's failover (YARN's automatic failover is off)");
            }
            zookeeper::needs(view, manager)?;
            zookeeper::reconnection(view, manager, "rm/neutral", &["rm/won"])?;
            if is_latest(view, manager, "rm/promotion-failed", &["rm/active"]) {
                return may_end(format!(
                    "{} to become active (its last attempt failed)",
                    manager.name
                ));
            }
            Ok(())
        })?;
    }
    managers.leader(Role::Active).map(drop)
}

fn starts_containers(view: &dyn View, node: &Placed) -> Check {
    if is_latest(view, node, "nm/unhealthy", &["nm/healthy"]) {
        may_end(format!("{} to become healthy (its disk is short of space)", node.name))
    } else if is_latest(view, node, "nm/token-expired", &["nm/token-accepted"]) {
        may_end(format!("{} to accept container tokens (its clock is ahead)", node.name))
    } else {
        Ok(())
    }
}

fn recovery_stores(finder: Finder<'_>, _service: &str, group: Group<'_>) -> Vec<Store> {
    let group = finder.failover_order("resourcemanager", group)[0];
    let ensemble = finder.serving("zookeeper", finder.cluster_of("zookeeper", group));
    let holders = [finder.serving("resourcemanager", group), ensemble].concat();
    vec![Store { has_data: false, ..finder.unreplicated("yarn", holders) }]
}
