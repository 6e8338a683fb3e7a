//! Runs that exercise the action checks. Injected bugs and the `actions/` mutations violate them
//! before any data is lost.

use std::collections::BTreeSet;

use crate::test_support::Case;

const KILL_ACTIVE: &str = "fault=[{kind='kill',target='active-namenode',at='1s',for='30s'}]";
const KILL_LEADER: &str = "fault=[{kind='kill',target='zk-leader',at='1s',for='30s'}]";
const CHECKPOINTS: &str = "run.warm_up=200s";

fn violated(design: &str, sets: &[&str]) -> Vec<&'static str> {
    let sets = [&["run.jitter=0s"], sets].concat();
    let case = Case::load(&format!("../fuzz/{design}"), &sets).expect("a committed scenario");
    let violations = case.run(0).violations;
    Vec::from_iter(BTreeSet::from_iter(violations.iter().map(|violation| violation.property)))
}

#[test]
fn correct_models_pass_action_checks() {
    let lost_report = "fault=[{kind='message-lost',target='everything',at='1s',for='5s',\
                       message='DatanodeProtocol.blockReceivedAndDeleted'}]";
    let minority = "fault=[{kind='kill',target='zk-majority',at='1s',for='20s'}]";
    let few_extra = "config.hdfs.dfs.namenode.num.extra.edits.retained=10";
    let runs: [(&str, &[&str]); 5] = [
        ("zookeeper-five", &["run.warm_up=40s", minority]),
        ("hdfs-ha-five", &[CHECKPOINTS, few_extra, KILL_ACTIVE]),
        ("hdfs-data", &[lost_report]),
        ("hms-housekeeping", &[]),
        ("impala-pairs", &[]),
    ];
    for (design, sets) in runs {
        assert_eq!(violated(design, sets), [""; 0], "{design}");
    }
}

#[test]
fn wrong_action_is_reported_without_harm() {
    let setrep = "fault=[{kind='kill',target='active-namenode',at='1s',for='30s'},
                  {kind='admin',command='hdfs-dfs-setrep',arguments=['2'],at='20s'}]";
    let one_writer = "workload=[{service='hms-ddl',clients=1,pace='5s'}]";
    for (bug, design, set, invariant) in [
        ("ZOOKEEPER-1282", "zookeeper", KILL_LEADER, "model/zab-epoch-is-durable"),
        ("HDFS-2794", "hdfs-ha-busy", CHECKPOINTS, "model/namenode-keeps-needed-edits"),
        ("HDFS-1972", "hdfs-data", setrep, "model/namenode-deletes-spare-replicas"),
        ("HIVE-16886", "hms", one_writer, "model/metastore-locks-before-update"),
    ] {
        assert_eq!(violated(design, &[set]), [""; 0], "without {bug}");
        assert_eq!(violated(design, &[set, &format!("inject_bugs=['{bug}']")]), [invariant]);
    }
}

/// Each run reaches a step at which a mutation of the databases or the newer systems acts wrongly.
#[test]
fn newer_models_pass_action_checks() {
    let restart = "fault=[{kind='kill',target='db1',at='1s',for='1ms'}]";
    let manager_cut_off =
        "fault=[{kind='network-partition',target='db1',from='orchestrator1',at='1s',for='20s'}]";
    let [db2_lags, db3_lags] = ["db2", "db3"].map(|replica| {
        format!(
            "fault=[{{kind='network-partition',target='db1',from='{replica}',at='0s',for='30s'}},
                    {{kind='kill',target='primary-database',at='5s',for='30s'}}]"
        )
    });
    let no_dcs = "fault=[{kind='kill',target='zookeeper',at='1s',for='30s'}]";
    let no_primary = "fault=[{kind='power-loss',target='primary-database',at='1s',for='60s'}]";
    let standbys_lag = "fault=[{kind='kill',target='replica-database',pick='all',at='1s',for='5s'},
        {kind='disk-stall',target='replica-database',pick='all',at='0s',for='30s'}]";
    let no_leader = "fault=[{kind='kill',target='tablet-leader',at='1s',for='30s'}]";
    let leader_cut_off = "fault=[{kind='network-partition',target='active-hiveserver2',\
                          from='zookeeper',at='1s',for='3m'}]";
    let kadmin = "workload=[{service='hdfs-meta-write',clients=1,pace='5s'},
                            {service='kerberos-admin',clients=1,pace='2s'}]";

    let runs: [(&str, &[&str]); 11] = [
        ("mysql-orchestrator", &[restart, "config.mysql.InstancePollSeconds=20"]),
        ("mysql-orchestrator", &[manager_cut_off]),
        ("mysql-orchestrator", &[db2_lags.as_str(), "config.mysql.hadr.mysqld.apply-work=2s"]),
        ("mysql-mha", &[db3_lags.as_str()]),
        ("database", &[no_dcs]),
        ("database", &[no_primary, "config.patroni.synchronous_mode=false"]),
        ("database", &[standbys_lag]),
        ("kudu", &[no_leader]),
        ("elasticsearch", &[]),
        ("hiveserver2", &[leader_cut_off]),
        ("kerberos", &[kadmin]),
    ];
    for (design, sets) in runs {
        // MHA's old primary restarts as a second one, which is not the fault of any action.
        let mut violated = violated(design, sets);
        violated.retain(|property| property.starts_with("model/"));
        assert_eq!(violated, [""; 0], "{design} with {sets:?}");
    }
}
