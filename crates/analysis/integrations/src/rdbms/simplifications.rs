//! Where the model of MySQL, MariaDB and PostgreSQL is simpler than the real software.

use hadr_core::engine::config::KeySpec;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::Role;
use hadr_faults::{Fault, Kind};
use hadr_rdbms::keys;
use hadr_rdbms::postgres_keys::patroni;
use hadr_runner::record::{FailoverRecord, Record};
use hadr_scenario::model::{Measure, ProcessSpec};
use hadr_text::StaticPhrase;

use super::scripts::assumes_shutdown;
use super::unsynced;
use crate::simplifications::plan::{
    Plan, ends, is_crash, is_failure, majority, may_lose_active_host, may_outlast,
};
use crate::simplifications::{DRILL, Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 30,
        applies: |plan| assumes_shutdown(plan) && may_lose_active_host(plan, MYSQL),
        warning: StaticPhrase::new(
            "MHA's shutdown_script is assumed to power off an unreachable primary; if it fails, \
             MHA promotes no replica",
            "本结果假定 MHA 的 shutdown_script 能关闭失联主库的电源；若脚本失败，MHA 不会提升任何\
             从库",
        ),
        limit: Some(
            Limit::on_rto(StaticPhrase::new(
                "set hadr.masterha.power-off to its duration, or to 0",
                "把 hadr.masterha.power-off 设为断电所需的时间，或设为 0",
            ))
            .in_runs(has_promotion),
        ),
    },
    unsynced::COMMITS,
    unsynced::FILES,
    Simplification {
        rank: 130,
        applies: emulates_row_store,
        warning: StaticPhrase::new(
            "the results are those of a Metastore on a relational database without transactions \
             (hms-autocommit), not on Kudu or HBase",
            "本结果对应的是运行在无事务关系型数据库（hms-autocommit）上的 Metastore，而非运行在 \
             Kudu 或 HBase 上",
        ),
        limit: None,
    },
    Simplification {
        rank: 140,
        applies: restarts_writable_replica,
        warning: StaticPhrase::new(
            "without read_only = ON, a restarted database replica accepts writes; the results \
             assume that it stays read-only",
            "未设置 read_only = ON 时，从库重启后会接受写入；本结果假定它保持只读",
        ),
        limit: Some(Limit::on_divergence(StaticPhrase::new(
            "set read_only = ON",
            "设置 read_only = ON",
        ))),
    },
    Simplification {
        rank: 150,
        applies: promotes_lagging_replica,
        warning: StaticPhrase::new(
            "with delayed promotion, Orchestrator promotes none of several lagging MariaDB \
             replicas; the results assume that it promotes one",
            "启用延迟提升时，若多个 MariaDB 从库都有延迟，Orchestrator 不会提升任何一个；本结果假\
             定它会提升一个",
        ),
        limit: Some(Limit::on_rto(DRILL).in_runs(has_promotion)),
    },
    Simplification {
        rank: 160,
        applies: |plan| last_replica_wait(plan).is_some(),
        warning: StaticPhrase::new(
            "a promoted database without a semi-synchronous replica can block for \
             rpl_semi_sync_master_timeout; the results omit that wait",
            "新主库没有半同步从库时，写入可能阻塞 rpl_semi_sync_master_timeout 所设的时间；本结果\
             未计入这段等待",
        ),
        limit: Some(
            Limit::on_rto(StaticPhrase::new(
                "add a replica that survives",
                "增加一个不受此故障影响的从库",
            ))
            .at_most(last_replica_wait)
            .in_runs(has_promotion),
        ),
    },
    Simplification {
        rank: 170,
        applies: rejoins_group,
        warning: StaticPhrase::new(
            "a restarted Group Replication member that the group still lists needs an operator; \
             the results assume that it rejoins by itself",
            "MySQL 组复制的成员重启时若仍在成员列表中，需要人工处理；本结果假定它能自行重新加入",
        ),
        limit: Some(Limit::on_rto(DRILL)),
    },
    Simplification {
        rank: 180,
        applies: old_primary_keeps_address,
        warning: StaticPhrase::new(
            "a former primary can keep the database's virtual IP, and acknowledge writes that are \
             then lost; the results assume that all clients move at once",
            "原主库可能仍持有数据库的虚拟 IP，并确认随后会丢失的写入；本结果假定所有客户端同时切换",
        ),
        limit: Some(
            Limit::on_divergence(StaticPhrase::new(
                "route the clients through a database-proxy",
                "让客户端通过 database-proxy 访问",
            ))
            .in_runs(has_promotion),
        ),
    },
    Simplification {
        rank: 190,
        applies: watchdog_spares_host,
        warning: StaticPhrase::new(
            "Patroni's watchdog resets the whole host, with its other daemons; the results assume \
             that it ends only PostgreSQL",
            "Patroni 的看门狗会重启整台主机，包括其上的其他进程；本结果假定它只终止 PostgreSQL",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "test a power-loss of that host instead",
            "改为测试该主机断电（power-loss）",
        ))),
    },
    Simplification {
        rank: 195,
        applies: overlooks_damage,
        warning: StaticPhrase::new(
            "the RTO omits the time until database-damage is discovered, except for hms-ddl after \
             the command hms-watch-written",
            "RTO 不含发现 database-damage 所需的时间，执行 hms-watch-written 命令之后的 hms-ddl 除\
             外",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "add that workload and command, and check that service",
            "加入该负载和命令，并以该服务为准",
        ))),
    },
];

pub(super) const MYSQL: &str = "database";
pub(super) const POSTGRESQL: &str = "postgresql";
const ADDRESS: &str = "database-address";

pub(super) fn promotions(record: &Record) -> impl Iterator<Item = &FailoverRecord> {
    record.failovers.iter().filter(|it| it.resource.starts_with(hadr_rdbms::system::DATABASE))
}

pub(super) fn has_promotion(record: &Record) -> bool {
    promotions(record).next().is_some()
}

fn is_on(plan: &Plan<'_>, server: &ProcessSpec, key: &KeySpec<&'static str>) -> bool {
    ["ON", "1"].contains(&plan.setting(server, key).as_str())
}

fn is_group_member(plan: &Plan<'_>, server: &ProcessSpec) -> bool {
    !plan.setting(server, keys::GROUP_NAME).is_empty()
}

/// Each MySQL server that starts as a primary, with its replicas.
fn replica_sets<'a>(plan: &Plan<'a>) -> Vec<(&'a ProcessSpec, Vec<&'a ProcessSpec>)> {
    let mut sets: Vec<(&ProcessSpec, Vec<_>)> = Vec::new();
    for server in plan.all(MYSQL).filter(|server| !is_group_member(plan, server)) {
        match sets.iter_mut().find(|(primary, _)| primary.group == server.group) {
            Some((_, replicas)) => replicas.push(server),
            None => sets.push((server, Vec::new())),
        }
    }
    sets
}

fn can_promote(plan: &Plan<'_>) -> bool {
    [POSTGRESQL, "database-manager", "masterha-manager", "site-failover"]
        .into_iter()
        .any(|role| plan.has(role))
        || plan.commands("database-promote").next().is_some()
}

fn restarts_writable_replica(plan: &Plan<'_>) -> bool {
    let restarts = |server| {
        !is_on(plan, server, keys::READ_ONLY)
            && plan
                .faults_on(server)
                .any(|fault| plan.restarts(fault, server) && !plan.selects(fault, Role::Active))
    };
    let demotes = plan.commands("database-demote").next().is_some();
    (plan.has("database-proxy") || !plan.has(ADDRESS))
        && replica_sets(plan).into_iter().any(|(primary, replicas)| {
            replicas.into_iter().chain(demotes.then_some(primary)).any(restarts)
        })
}

fn promotes_lagging_replica(plan: &Plan<'_>) -> bool {
    let has_surge = plan.scenario.faults.iter().any(|it| matches!(it.kind, Kind::Surge { .. }));
    let slows =
        |fault: &Fault| matches!(fault.kind, Kind::Slow { .. } | Kind::DiskStall | Kind::DiskFull);
    let may_lag = |replica: &&ProcessSpec| {
        let config = plan.scenario.settings.config_of(replica);
        config.profile() != keys::MYSQL_8_4
            && (has_surge
                || config.written(keys::HADR_APPLY_WORK.name).is_some()
                || plan.faults_on(replica).any(slows))
    };
    plan.all("database-manager").any(|manager| plan.setting(manager, keys::DELAY_PROMOTION))
        && replica_sets(plan).into_iter().any(|(primary, replicas)| {
            plan.fails_while_active(primary) && 1 < replicas.into_iter().filter(may_lag).count()
        })
}

/// How long the first commit of a promoted server can wait if no replica is left.
fn last_replica_wait(plan: &Plan<'_>) -> Option<SimDuration> {
    let mut waits = Vec::new();
    for (primary, replicas) in replica_sets(plan) {
        if !can_promote(plan) || !plan.fails_while_active(primary) {
            continue;
        }

        // Servers that all fail and restart together leave none of them without a replica.
        let servers = [&[primary], &replicas[..]].concat();
        let restarts_all = |fault: &Fault| {
            let is_this = |other: &Fault| other.name == fault.name;
            is_crash(fault) && ends(fault) && plan.hits_at_least(&servers, servers.len(), is_this)
        };
        let can_leave_one = |fault: &Fault| is_failure(fault) && !restarts_all(fault);

        // The wait is that of the promoted server's own settings.
        let can_be_last = |survivor: &&ProcessSpec| {
            let others = servers.iter().copied().filter(|server| server.name != survivor.name);
            plan.hits_at_least(&Vec::from_iter(others), replicas.len(), can_leave_one)
        };
        let survivors = replicas.iter().copied().filter(can_be_last);
        let waiting = survivors.filter(|survivor| is_on(plan, survivor, keys::SEMI_SYNC_ENABLED));
        waits.extend(waiting.map(|survivor| plan.setting(survivor, keys::SEMI_SYNC_TIMEOUT)));
    }
    waits.into_iter().max().filter(|wait| !wait.is_zero())
}

/// A missing member matters only if the group needs it for a majority.
fn rejoins_group(plan: &Plan<'_>) -> bool {
    /// Until suspicion, plus the interval at which suspicions are checked.
    const DETECTION: SimDuration = SimDuration::from_secs(20);
    plan.all(MYSQL).filter(|server| is_group_member(plan, server)).any(|member| {
        let listed_for = DETECTION + plan.setting(member, keys::MEMBER_EXPEL_TIMEOUT);
        plan.faults_on(member)
            .any(|fault| plan.restarts(fault, member) && !may_outlast(fault, listed_for))
    }) && plan.hits_many(MYSQL, majority, is_failure)
}

/// Whether the server's Patroni can fail alone for long enough to lose the leader lock.
fn loses_patroni(plan: &Plan<'_>, server: &ProcessSpec) -> bool {
    let name = format!("patroni-{}", server.name);
    let controller = ProcessSpec { name, role: "patroni".to_string(), ..server.clone() };
    let margin = plan.setting(server, patroni::TTL).scaled(1, 2);
    plan.faults_on(&controller).any(|fault| {
        is_failure(fault)
            && may_outlast(fault, margin)
            && !plan.hits(fault, server)
            && !plan.selects(fault, Role::Standby)
    })
}

fn has_watchdog(plan: &Plan<'_>, server: &ProcessSpec) -> bool {
    plan.setting(server, patroni::WATCHDOG_MODE) == "required"
}

/// Whether a commit still waits when the partition ends, or when something stops the primary: the
/// end of its lease, or an operator within a day.
fn outlasts(plan: &Plan<'_>, timeout: SimDuration, partition: &Fault) -> bool {
    let leases = plan.all("site-failover").map(|it| plan.setting(it, hadr_sites::keys::LEASE));
    let lease = leases.filter(|lease| !lease.is_zero()).max();
    !may_outlast(partition, timeout) || lease.unwrap_or(SimDuration::from_secs(86_400)) <= timeout
}

fn has_client(plan: &Plan<'_>, partition: &Fault, metastore: &ProcessSpec) -> bool {
    let mut clients = plan.processes().filter(|process| process.load.is_some());
    clients.any(|client| !plan.separates(partition, metastore, client))
}

fn old_primary_keeps_address(plan: &Plan<'_>) -> bool {
    let is_cut_off_with_clients = |(primary, replicas): (&ProcessSpec, Vec<&ProcessSpec>)| {
        plan.scenario.faults.iter().filter(|it| !plan.selects(it, Role::Standby)).any(|fault| {
            let is_apart = |other| plan.separates(fault, primary, other);
            // A primary that waits for its replicas throughout acknowledges nothing.
            let waits = is_on(plan, primary, keys::SEMI_SYNC_ENABLED)
                && outlasts(plan, plan.setting(primary, keys::SEMI_SYNC_TIMEOUT), fault);
            !replicas.is_empty()
                && !waits
                && replicas.iter().copied().all(is_apart)
                && plan.all("metastore").any(|it| !is_apart(it) && has_client(plan, fault, it))
        })
    };
    let is_unfenced = |server| loses_patroni(plan, server) && !has_watchdog(plan, server);
    plan.has(ADDRESS)
        && !plan.has("database-proxy")
        && can_promote(plan)
        && (replica_sets(plan).into_iter().any(is_cut_off_with_clients)
            || plan.all(POSTGRESQL).any(is_unfenced))
}

fn emulates_row_store(plan: &Plan<'_>) -> bool {
    let has_transactions = |metastore| {
        plan.setting(metastore, hadr_hms::keys::RAW_STORE_IMPL).ends_with(".ObjectStore")
    };
    plan.scenario.metastore_store().is_none() && !plan.all("metastore").all(has_transactions)
}

fn watchdog_spares_host(plan: &Plan<'_>) -> bool {
    plan.all(POSTGRESQL).filter(|server| has_watchdog(plan, server)).any(|server| {
        let hangs = plan.faults_on(server).any(|fault| fault.kind == Kind::Stop);
        let mut local = plan.processes().filter(|other| other.host == server.host);
        (hangs || loses_patroni(plan, server))
            && local.any(|other| other.name != server.name && other.role != ADDRESS)
    })
}

/// Other clients notice only the restore. A target takes the worst service, so one that notices
/// the damage is enough, but an objective takes a single service.
fn overlooks_damage(plan: &Plan<'_>) -> bool {
    const WATCHER: &str = "hms-ddl";
    let is_unaware = |service: &str| {
        service != WATCHER && ["hms-", "hive-", "sql-"].iter().any(|it| service.starts_with(it))
    };
    let services = Vec::from_iter(plan.scenario.loads.iter().map(|load| load.service.as_str()));
    let mut judged = plan.scenario.objectives.iter().filter_map(|objective| {
        let is_rto =
            matches!(objective.measure, Measure::Rto | Measure::ServiceRto | Measure::RtoFirst);
        objective.service.as_deref().or(services.first().copied()).filter(|_| is_rto)
    });
    let is_watched =
        services.contains(&WATCHER) && plan.commands("hms-watch-written").next().is_some();
    let is_overlooked = match is_watched {
        true => judged.any(is_unaware),
        false => services.iter().any(|it| *it == WATCHER || is_unaware(it)),
    };
    is_overlooked && plan.commands("database-damage").next().is_some()
}
