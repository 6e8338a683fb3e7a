//! Simplifications in the models of HDFS, ZooKeeper, Impala and Kudu.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Backup, Fault, Kind};
use hadr_hdfs::keys::client::DFS_CLIENT_FAILOVER_PROXY_PROVIDER;

use super::Rule;
use super::plan::{Plan, ends, is_failure, is_pause, majority, may_outlast};

pub(super) const RULES: &[Rule] = &[
    Rule {
        applies: replaces_proxy_provider,
        warning: "the HDFS failover proxy provider is simulated as \
                  ConfiguredFailoverProxyProvider; real clients may not fail over",
    },
    Rule {
        applies: restores_old_metadata,
        warning: "a real NameNode restored from old metadata can stay in safe mode because \
                  DataNodes report newer blocks; the model leaves it",
    },
    Rule {
        applies: ignores_torn_records,
        warning: "a log record torn by the power loss can keep a real ZooKeeper server from \
                  starting; the model always starts",
    },
    Rule {
        applies: removes_voters,
        warning: "simulated ZooKeeper clients know every server; real clients that list only \
                  removed servers cannot reconnect",
    },
    Rule {
        applies: repairs_kudu_metadata,
        warning: "Kudu metadata lost with the power is repaired in the model; without \
                  cmeta_force_fsync or XFS, real replicas can stay failed",
    },
    Rule {
        applies: outwaits_metastore,
        warning: "a real catalogd exits after waiting 120 s for a Metastore; the model keeps \
                  retrying",
    },
    Rule {
        applies: pauses_shared_statestore,
        warning: "the shared statestore has no fencing token; disagreement after its pause may be \
                  understated",
    },
];

fn replaces_proxy_provider(plan: &Plan<'_>) -> bool {
    const MODELLED: [&str; 4] = [
        "",
        "ConfiguredFailoverProxyProvider",
        "RequestHedgingProxyProvider",
        "ObserverReadProxyProvider",
    ];
    plan.all("namenode").chain(plan.all("hdfs-client")).any(|process| {
        let class = plan.setting(process, DFS_CLIENT_FAILOVER_PROXY_PROVIDER);
        let class = class.rsplit('.').next().unwrap_or_default();
        !(MODELLED.contains(&class)
            || plan.has("router") && class.starts_with("RouterObserverRead"))
    }) && plan.all("namenode").any(|namenode| plan.fails_while_active(namenode))
}

fn restores_old_metadata(plan: &Plan<'_>) -> bool {
    let is_old = |fault: &Fault| {
        let Kind::Restore(backup) = &fault.kind else { return false };
        let Backup::Of(source) = backup else { return true };
        !plan.all("namenode").any(|namenode| plan.contains(source, namenode))
    };
    // Intact JournalNodes supply the edits that the backup lacks.
    let loses_edits =
        |fault: &Fault| matches!(fault.kind, Kind::DiskWipe { .. } | Kind::Restore(_));
    plan.has("datanode")
        && plan.all("namenode").any(|namenode| plan.faults_on(namenode).any(is_old))
        && (!plan.has("journalnode") || plan.hits_many("journalnode", majority, loses_edits))
}

fn is_power_cycle(fault: &Fault) -> bool {
    fault.kind == Kind::PowerLoss && ends(fault)
}

/// A record can be torn only while it is being written, which needs a write load.
fn ignores_torn_records(plan: &Plan<'_>) -> bool {
    plan.has("zk-client") && plan.hits_many("zookeeper", majority, is_power_cycle)
}

fn removes_voters(plan: &Plan<'_>) -> bool {
    let arguments = plan.commands("zk-reconfig").flat_map(|arguments| arguments.windows(2));
    let lists = arguments.filter(|pair| pair[0] == "-remove");
    1 < lists.flat_map(|pair| pair[1].split(',')).count()
}

fn repairs_kudu_metadata(plan: &Plan<'_>) -> bool {
    ["kudu-master", "kudu-tserver"].into_iter().any(|role| {
        plan.all(role).any(|server| !plan.setting(server, hadr_kudu::keys::CMETA_FORCE_FSYNC))
            && plan.hits_many(role, |size| size.min(2), is_power_cycle)
    })
}

fn outwaits_metastore(plan: &Plan<'_>) -> bool {
    plan.all("catalogd").any(|catalogd| {
        let is_long = |fault: &Fault| {
            is_failure(fault)
                && may_outlast(fault, SimDuration::from_secs(120))
                && ends(fault)
                && !plan.hits(fault, catalogd)
        };
        plan.faults_on(catalogd).any(is_failure)
            && plan.hits_many("metastore", |size| size, is_long)
    })
}

fn pauses_shared_statestore(plan: &Plan<'_>) -> bool {
    plan.has("statestore-address")
        && plan.all("statestored").any(|statestored| {
            let lease = plan.setting(statestored, hadr_impala::keys::HADR_STATESTORED_LEASE);
            plan.faults_on(statestored)
                .any(|fault| is_pause(fault) && ends(fault) && may_outlast(fault, lease))
        })
}
