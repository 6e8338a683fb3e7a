//! The fault coverage of each built-in system.
//!
//! A family is modelled only if the daemon's code uses the mechanism: it waits for its disk,
//! handles a failed write, spends CPU time on requests, reads the wall clock, or is resolved by
//! name when upstream resolves it. When in doubt, declare it not modelled.

use hadr_faults::{Fault, Kind};
use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;

use super::Coverage::{Harmless, Modelled, NotModelled};
use super::Family::{
    Clock, Crash, Dns, FullDisk, Load, LostFiles, Network, Operator, Pause, SlowDisk,
};
use super::{Condition, Coverage, Declaration, Exception, Family};
use crate::simplifications::{Plan, is_failure, majority};

/// The engine applies these to every process, and every protocol has timeouts and a restart path.
const BASIC: (&[Family], Coverage) = (&[Crash, Pause, Network, Operator], Modelled);
const DISK: &[Family] = &[SlowDisk, FullDisk, LostFiles];

const STATELESS: Coverage = Harmless("it keeps no state on its disk");
const MONOTONIC: Coverage =
    Harmless("its timeouts use the monotonic clock, whose drift is modelled");
const BY_ADDRESS: Coverage = Harmless("it is reached by its address");
const LIGHT: Coverage = Harmless("it does no work for each client request");
const NO_CPU: Coverage = NotModelled("real requests need CPU time, so they queue and can time out");
const RESOLVED_AGAIN: Coverage =
    NotModelled("real clients resolve the name for each new connection, and fail");
const SCHEDULED: Coverage = NotModelled("a real scheduler skips or delays runs by the wall clock");

const UNHEALTHY_NODE: &str = "above 90 %, a real node becomes unhealthy and loses its containers";
const DISK_PRESSURE: &str = "above 90 %, a real kubelet evicts pods and admits none";
const FLOOD_STAGE: &str = "real nodes move shards away above 90 %, and reject writes above 95 %";

const BUFFERED: Coverage =
    NotModelled("real writes block even without fsync, once the kernel stops buffering them");

const UNSYNCED: Condition =
    Condition { text: "unless it syncs every write", holds: |plan, _, it| !syncs_writes(plan, it) };
const RESTARTS: Condition = Condition {
    text: "if it restarts",
    holds: |plan, fault, process| plan.restarts(fault, process),
};
const HOST_SURVIVES: Condition = Condition {
    text: "if its host survives",
    holds: |_, fault, _| matches!(fault.kind, Kind::Kill | Kind::Restart { .. }),
};
const WIPED_UNDER_KRAFT: Condition = Condition {
    text: "if wiped and restarted under KRaft",
    holds: |plan, fault, process| {
        matches!(fault.kind, Kind::DiskWipe { .. })
            && plan.has("kafka-controller")
            && plan.restarts(fault, process)
    },
};
const STARTS_WITHOUT_ETCD: Condition = Condition {
    text: "if it restarts while etcd is down",
    holds: |plan, fault, process| {
        let is_outage =
            |fault: &Fault| is_failure(fault) && !matches!(fault.kind, Kind::Restart { .. });
        plan.restarts(fault, process) && plan.hits_many("etcd", majority, is_outage)
    },
};
const NEW_CLIENTS: Condition = Condition {
    text: "if each call comes from a new client",
    holds: |plan, _, _| plan.scenario.loads.iter().any(|load| load.fresh),
};
const CORRUPTED: Condition = Condition {
    text: "if corrupted",
    holds: |_, fault, _| matches!(fault.kind, Kind::DiskCorrupt { .. }),
};

/// The engine delays only reads and syncs, so other writes never wait for a disk.
fn syncs_writes(plan: &Plan<'_>, daemon: &ProcessSpec) -> bool {
    let config = plan.scenario.settings.config_of(daemon);
    let is = |key, value| config.written(key).is_some_and(|it| it.eq_ignore_ascii_case(value));
    match daemon.built_by.as_str() {
        "kudu-master" | "kudu-tserver" => {
            plan.setting(daemon, hadr_kudu::keys::LOG_FORCE_FSYNC_ALL)
        }
        "zookeeper" => !is("forceSync", "no"),
        "elasticsearch" => !is("index.translog.durability", "async"),
        "redis" => is("appendonly", "yes") && is("appendfsync", "always"),
        _ => false,
    }
}

const fn except(
    roles: &'static [&'static str],
    families: &'static [Family],
    coverage: Coverage,
) -> Exception {
    Exception { roles, families, condition: None, coverage }
}

impl Exception {
    const fn only(self, condition: Condition) -> Exception {
        Exception { condition: Some(condition), ..self }
    }
}

/// What the real daemon does on a disk that is nearly full from the start.
pub(super) fn passed_watermark(scenario: &Scenario, daemon: &ProcessSpec) -> Option<&'static str> {
    let effect = match daemon.built_by.as_str() {
        "nodemanager" => UNHEALTHY_NODE,
        "kubelet" => DISK_PRESSURE,
        "elasticsearch" => FLOOD_STAGE,
        _ => return None,
    };
    let space = scenario.disk_space(&scenario.topology.hosts[daemon.host].name)?;
    (space.capacity.saturating_sub(space.used) <= space.capacity / 10).then_some(effect)
}

pub(super) const SYSTEMS: &[Declaration] = &[
    Declaration {
        system: "zookeeper",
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
    },
    Declaration {
        system: "hdfs",
        defaults: &[BASIC, (DISK, Modelled), (&[Dns, Load, Clock], Modelled)],
        exceptions: &[
            except(&["namenode", "router"], &[Dns], RESOLVED_AGAIN).only(NEW_CLIENTS),
            except(&["datanode"], &[SlowDisk], BUFFERED),
            except(&["datanode", "router", "filer"], &[Load], NO_CPU),
            except(
                &["zkfc", "sshd", "haadmin", "router", "namenode-name", "snapshot-policy"],
                DISK,
                STATELESS,
            ),
            except(
                &["distcp"],
                &[SlowDisk, FullDisk],
                NotModelled("a real job needs local disk space, and stalls or fails"),
            ),
            except(&["distcp", "snapshot-policy", "fsimage-backup"], &[Clock], SCHEDULED),
            except(&["journalnode", "zkfc", "datanode"], &[Clock], MONOTONIC),
            except(
                &["datanode"],
                &[Dns],
                NotModelled("a real NameNode refuses to register a DataNode without a name"),
            ),
        ],
    },
    Declaration {
        system: "rdbms",
        defaults: &[BASIC, (DISK, Modelled), (&[Dns, Load, Clock], Modelled)],
        exceptions: &[
            except(
                &["database-backup"],
                &[SlowDisk, FullDisk],
                NotModelled("real backups and log archiving stall or fail"),
            ),
            except(&["database-backup"], &[Clock], SCHEDULED),
            except(
                &["database-manager", "masterha-manager", "mha-node"],
                &[SlowDisk, FullDisk],
                NotModelled("a real failover writes its state or logs, and can stall or fail"),
            ),
            except(&["database-address"], DISK, STATELESS),
            except(
                &["database"],
                &[LostFiles],
                NotModelled("a real server can refuse to start; the model only shortens its log"),
            )
            .only(CORRUPTED),
        ],
    },
    Declaration {
        system: "hms",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (&[Dns, Load], Modelled),
            (&[Clock], Harmless("transactions expire by the database's clock")),
        ],
        exceptions: &[except(&["hive-repl"], &[Clock], SCHEDULED)],
    },
    Declaration {
        system: "impala",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (&[Load], Modelled),
            (&[Dns], RESOLVED_AGAIN),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[
            except(
                &["impalad"],
                &[SlowDisk, FullDisk],
                NotModelled("real queries that spill to disk stall or fail"),
            ),
            except(
                &["statestored"],
                &[Load],
                NotModelled("real heartbeats and topic updates fall behind"),
            ),
        ],
    },
    Declaration {
        system: "kudu",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Load], NO_CPU),
            (&[Dns], NotModelled("real peers and clients resolve the name again, and fail")),
            (
                &[Clock],
                NotModelled("real servers reject timestamps or exit if their clock is wrong"),
            ),
        ],
        exceptions: &[
            except(
                &["kudu-master", "kudu-tserver"],
                &[LostFiles],
                NotModelled("a real replica can fail to start; the model only shortens its log"),
            )
            .only(CORRUPTED),
            except(&["kudu-master", "kudu-tserver"], &[SlowDisk], BUFFERED).only(UNSYNCED),
            except(
                &["kudu-master", "kudu-tserver"],
                &[FullDisk],
                NotModelled("a real server exits when it cannot append to its log"),
            )
            .only(UNSYNCED),
            except(&["kudu-backup"], &[Clock], SCHEDULED),
            except(&["kudu-master-name"], &[Clock], MONOTONIC),
        ],
    },
    Declaration {
        system: "proxy",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (&[Load], NO_CPU),
            (&[Dns], Modelled),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[except(&["impala-proxy"], &[Dns], RESOLVED_AGAIN)],
    },
    Declaration {
        system: "keepalived",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (
                &[Load],
                NotModelled("a starved daemon sends advertisements late, and loses its address"),
            ),
            (&[Dns], Modelled),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "dns",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (&[Load], LIGHT),
            (&[Dns], BY_ADDRESS),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "sites",
        defaults: &[
            BASIC,
            (&[LostFiles, Clock], Modelled),
            (
                &[SlowDisk, FullDisk],
                NotModelled("real automation can stall when it cannot record its progress"),
            ),
            (&[Load], LIGHT),
            (&[Dns], BY_ADDRESS),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "workloads",
        defaults: &[
            BASIC,
            (
                &[Dns, Load, SlowDisk, FullDisk, LostFiles, Clock],
                Harmless("a benchmark of the engine has no real counterpart"),
            ),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "yarn",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Dns, Load], Modelled),
            (
                &[Clock],
                NotModelled("with 10 minutes of skew, real nodes reject containers as expired"),
            ),
        ],
        exceptions: &[
            except(&["nodemanager"], &[FullDisk], NotModelled(UNHEALTHY_NODE)),
            except(
                &["nodemanager"],
                &[SlowDisk],
                NotModelled("real containers wait for their local files"),
            ),
            except(&["nodemanager"], &[Dns], RESOLVED_AGAIN),
            except(
                &["nodemanager"],
                &[Crash, LostFiles, Operator],
                NotModelled(
                    "with the default ephemeral port, real jobs wait 10 minutes for the old \
                     node to expire",
                ),
            )
            .only(RESTARTS),
            except(&["resourcemanager"], &[Dns], RESOLVED_AGAIN).only(NEW_CLIENTS),
            except(&["rmadmin"], &[Clock], MONOTONIC),
        ],
    },
    Declaration {
        system: "kerberos",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Clock], Modelled),
            (&[Load], NO_CPU),
            (&[Dns], RESOLVED_AGAIN),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "hiveserver2",
        defaults: &[
            BASIC,
            (&[LostFiles], STATELESS),
            (
                &[SlowDisk, FullDisk],
                NotModelled("real sessions and queries need local scratch directories"),
            ),
            (&[Load], NO_CPU),
            (&[Dns], RESOLVED_AGAIN),
            (&[Clock], NotModelled("real sessions and operations expire by the wall clock")),
        ],
        exceptions: &[
            except(&["hiveserver2-proxy"], DISK, STATELESS),
            except(&["hiveserver2-proxy"], &[Clock], MONOTONIC),
        ],
    },
    Declaration {
        system: "kafka",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Load], Modelled),
            (&[Dns], RESOLVED_AGAIN),
            (
                &[Clock],
                NotModelled("real election, replica lag and retention timers use the wall clock"),
            ),
        ],
        exceptions: &[
            except(
                &["kafka-broker"],
                &[SlowDisk],
                NotModelled("a real broker waits for its disk before it leads a partition"),
            ),
            except(&["kafka-broker"], &[Load], NO_CPU),
            except(
                &["kafka-broker"],
                &[LostFiles],
                NotModelled("a real broker does not start until its directory is formatted"),
            )
            .only(WIPED_UNDER_KRAFT),
        ],
    },
    Declaration {
        system: "etcd",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Load], NO_CPU),
            (&[Dns], RESOLVED_AGAIN),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "kubernetes",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (&[Load], NO_CPU),
            (&[Dns], BY_ADDRESS),
            (
                &[Clock],
                NotModelled("real certificates, tokens and eviction times use the wall clock"),
            ),
        ],
        exceptions: &[
            except(&["kubelet"], &[FullDisk], NotModelled(DISK_PRESSURE)),
            except(
                &["kubelet"],
                &[SlowDisk, LostFiles],
                NotModelled("a real node needs its disk to start pods and stay ready"),
            ),
            except(&["kube-apiserver", "kube-apiserver-proxy"], &[Dns], RESOLVED_AGAIN),
            except(
                &["kube-apiserver"],
                &[Crash],
                NotModelled(
                    "without etcd, a real one exits after 20 s and restarts with a back-off",
                ),
            )
            .only(STARTS_WITHOUT_ETCD),
        ],
    },
    Declaration {
        system: "hbase",
        defaults: &[
            BASIC,
            (DISK, Harmless("its files are in HDFS")),
            (&[Dns], Modelled),
            (&[Load], NO_CPU),
            (
                &[Clock],
                NotModelled("with 30 s of skew, a real RegionServer cannot join and aborts"),
            ),
        ],
        exceptions: &[except(
            &["hbase-master", "hbase-regionserver"],
            &[Crash],
            NotModelled("HBase's start script deletes the znode, so real recovery begins sooner"),
        )
        .only(HOST_SURVIVES)],
    },
    Declaration {
        system: "elasticsearch",
        defaults: &[
            BASIC,
            (&[Dns, SlowDisk, LostFiles], Modelled),
            (&[FullDisk], NotModelled(FLOOD_STAGE)),
            (&[Load], NO_CPU),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[except(&["elasticsearch"], &[SlowDisk], BUFFERED).only(UNSYNCED)],
    },
    Declaration {
        system: "cache-journal",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Dns, Load], Modelled),
            (
                &[Clock],
                NotModelled("real Redis timers use the wall clock, and a jump suspends Sentinel"),
            ),
        ],
        exceptions: &[
            except(&["redis-sentinel"], &[Load], LIGHT),
            except(
                &["redis"],
                &[FullDisk],
                NotModelled("a real server rejects writes after a failed save"),
            )
            .only(UNSYNCED),
            except(&["redis"], &[SlowDisk], BUFFERED).only(UNSYNCED),
        ],
    },
    Declaration {
        system: "pbft",
        defaults: &[BASIC, (DISK, Modelled), (&[Dns, Load], Modelled), (&[Clock], MONOTONIC)],
        exceptions: &[],
    },
    Declaration {
        system: "predictor",
        defaults: &[
            BASIC,
            (DISK, STATELESS),
            (&[Dns], Harmless("nothing connects to it")),
            (&[Load], LIGHT),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[],
    },
    Declaration {
        system: "stateless",
        defaults: &[BASIC, (DISK, STATELESS), (&[Dns, Load], Modelled), (&[Clock], MONOTONIC)],
        exceptions: &[],
    },
    Declaration {
        system: "raft-zookeeper",
        defaults: &[
            BASIC,
            (DISK, Modelled),
            (&[Dns], Modelled),
            (&[Load], NO_CPU),
            (&[Clock], MONOTONIC),
        ],
        exceptions: &[],
    },
];
