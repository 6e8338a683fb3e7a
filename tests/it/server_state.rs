//! Tests the evidence that requests do not give: unavailable data, what a service waits for, and
//! harm that is not measured.

use hadr_runner::service_facts::ServiceFacts;
use serde_json::{Value, json};

use crate::cli::{Folder, outcome};

const RUN: &str = "run = { warm_up = '60s', horizon = '3m', jitter = '0s' }\n";
const HA: &str = "namenode = 2, zkfc = 2, journalnode = 3, zookeeper = 3";
const FAILOVER: &str = "config.hdfs.dfs.ha.automatic-failover.enabled = true
                        config.hdfs.dfs.ha.fencing.methods = 'shell(/bin/true)'";

fn output(scenario: &str, format: &str) -> String {
    let folder = Folder::new();
    let file = folder.file("s.toml", &format!("{RUN}{scenario}"));
    let (text, stderr, _) = outcome(&["run", &file, format]);
    assert!(!text.is_empty(), "{stderr}");
    text
}

fn run(scenario: &str) -> Value {
    serde_json::from_str(&output(scenario, "--format=json")).expect("the result is JSON")
}

fn scenario(roles: &str, service: &str, faults: &str, rest: &str) -> String {
    format!(
        "topology.roles = {{ {roles} }}
         workload = [{{ service = '{service}', clients = 1, pace = '2s' }}]
         fault = [{faults}]
         {rest}\n"
    )
}

fn forever(kind: &str, targets: &str) -> String {
    let fault =
        |target| format!("{{ kind = '{kind}', target = '{target}', at = '5s', until = 'never' }}");
    Vec::from_iter(targets.split_whitespace().map(fault)).join(", ")
}

#[test]
fn blocks_without_a_reachable_replica_are_a_partial_outage() {
    let with = |replication: u8, faults: &str| {
        let config = format!("config.hdfs.dfs.replication = {replication}");
        run(&scenario("namenode = 1, datanode = 5", "hdfs-write", faults, &config))
    };
    for kind in ["kill", "pause", "power-loss", "network-partition", "disk-wipe", "disk-stall"] {
        let result = with(1, &forever(kind, "dn1"));
        let waits = &result["services"]["hdfs-write"]["waiting_for"];
        assert_eq!(waits[0], "a reachable replica of about 2000 of 10000 HDFS blocks", "{kind}");
        assert_ne!(result["verdict"], "passed");
    }
    for (replication, lost, is_down) in
        [(2, "dn1", false), (2, "dn1 dn2", true), (3, "dn1 dn2", false), (3, "dn1 dn2 dn3", true)]
    {
        let result = with(replication, &forever("kill", lost));
        assert_eq!(result["services"]["hdfs-write"]["service_rto_censored"], is_down, "{lost}");
    }

    let healed = with(1, "{ kind = 'kill', target = 'dn1', at = '5s', for = '40s' }");
    assert_eq!(healed["services"]["hdfs-write"]["service_rto_s"].as_f64(), Some(40.0));
    assert_eq!(healed["verdict"], "passed");
}

#[test]
fn blocks_written_during_the_run_count() {
    for service in ["hdfs-write", "hdfs-stream"] {
        let with = |faults: &str| {
            // Without safe mode, a file opened during start-up gets a shorter pipeline.
            let rest = "sizes.namespace-blocks = 0
                        config.hdfs.dfs.namenode.safemode.min.datanodes = 4";
            let text = scenario("namenode = 1, datanode = 4", service, faults, rest);
            run(&text.replace("clients = 1", "clients = 12"))["services"][service].take()
        };
        for kind in ["kill", "disk-stall"] {
            let waits = with(&forever(kind, "dn1 dn2 dn3"))["waiting_for"].to_string();
            assert!(waits.contains("a reachable replica of"), "{service}, {kind}: {waits}");
            assert_eq!(waits.contains("disks (dn1, dn2, dn3)"), kind == "disk-stall");
        }
        assert_eq!(with(&forever("kill", "dn1"))["service_rto_censored"], false, "{service}");
    }
}

#[test]
fn lasting_damage_to_disks_needs_a_repair() {
    let full = |target| forever("disk-full", target);
    let wiped = "{ kind = 'disk-wipe', target = 'zookeeper', at = '1s', for = '2s' }, ".to_owned()
        + &forever("kill", "active-namenode");
    for (roles, service, faults, cause) in [
        ("namenode = 1, datanode = 3", "hdfs-write", full("datanode"), "full disk"),
        ("elasticsearch = 3", "es-index", full("servers"), "full disk"),
        ("zookeeper = 3", "zk-write", forever("disk-stall", "zk1 zk2"), "stalled disk"),
        (HA, "hdfs-meta-write", wiped, "since ZooKeeper lost its data"),
    ] {
        let config = if roles == HA { FAILOVER } else { "" };
        let gaps = run(&scenario(roles, service, &faults, config))["gaps"].to_string();
        assert!(gaps.contains(cause) && gaps.contains("needs a repair that"), "{service}: {gaps}");
    }
}

#[test]
fn slow_disk_is_not_modelled_for_writes_without_fsync() {
    let kudu = "kudu-master = 1, kudu-tserver = 3";
    for (roles, service, config, warns) in [
        ("namenode = 1, datanode = 3", "hdfs-write", "", true),
        (kudu, "kudu-upsert", "", true),
        (kudu, "kudu-upsert", "config.kudu.log_force_fsync_all = true", false),
        ("zookeeper = 1", "zk-write", "config.zookeeper.forceSync = 'no'", true),
        ("zookeeper = 1", "zk-write", "", false),
    ] {
        let fault = "{ kind = 'disk-stall', target = 'servers', at = '5s', for = '1s' }";
        let result = run(&scenario(roles, service, fault, config)).to_string();
        assert_eq!(result.contains("even without fsync"), warns, "{service}: {config}");
    }
}

#[test]
fn partition_that_no_request_uses_is_a_partial_outage() {
    let with = |factor: u8| {
        let rest = format!(
            "sizes = {{ kafka-partitions = 1, kafka-idle-partitions = 3 }}
             config.kafka.hadr.kafka.start-index = 0
             config.kafka.default.replication.factor = {factor}"
        );
        let roles = "kafka-broker = 4, kafka-controller = 1";
        run(&scenario(roles, "kafka-produce", &forever("kill", "broker4"), &rest))
    };
    let (lost, moved) = (with(1), with(2));
    let service = &lost["services"]["kafka-produce"];
    assert_eq!(service["noticed"], false);
    assert_eq!(service["waiting_for"], json!(["in-sync replicas of 1 of 4 Kafka partitions"]));
    assert_eq!(lost["verdict"], "inconclusive");

    // The broker's session lasts 9 s from its last heartbeat.
    let service = &moved["services"]["kafka-produce"];
    assert_eq!(service["noticed"], false);
    assert!(service["service_rto_s"].as_f64().is_some_and(|rto| (7.0..14.0).contains(&rto)));
    assert_eq!(moved["verdict"], "passed");
}

#[test]
fn unrecovered_service_names_what_it_waits_for() {
    let hbase =
        "namenode = 1, datanode = 3, zookeeper = 1, hbase-master = 1, hbase-regionserver = 2";
    for (roles, service, lost, expected) in [
        ("zookeeper = 3", "zk-write", "zk1 zk2", "zookeeper quorum (1 of 3 running"),
        ("etcd = 3", "etcd-write", "etcd1 etcd2", "etcd quorum (1 of 3 running"),
        (HA, "hdfs-meta-write", "jn1 jn2", "journalnode quorum (1 of 3 running"),
        (HA, "hdfs-meta-write", "zk1 zk2 active-namenode", "zookeeper quorum"),
        ("database = 2, metastore = 1", "hms-ddl", "db1", "an operator to promote"),
        ("database = 1, metastore = 1, hiveserver2 = 1", "hive-ddl", "db1", "running database"),
        ("kudu-master = 1, kudu-tserver = 3", "kudu-upsert", "tserver1 tserver2", "a majority of"),
        ("elasticsearch = 3", "es-admin", "es1 es2", "elasticsearch quorum (1 of 3 running"),
        (hbase, "hbase-write", "hbase-master rs1", "regions, and for a running hbase-master"),
    ] {
        let config = if roles == HA { FAILOVER } else { "" };
        let result = run(&scenario(roles, service, &forever("kill", lost), config));
        let gaps = result["gaps"].to_string();
        assert!(gaps.contains(expected) && gaps.contains("needs a repair"), "{service}: {gaps}");
    }
}

#[test]
fn safe_mode_counts_the_missing_reports() {
    let faults =
        forever("kill", "datanode") + ", { kind = 'kill', target = 'nn1', at = '5s', for = '1s' }";
    let result = run(&scenario("namenode = 1, datanode = 3", "hdfs-meta-write", &faults, ""));
    assert_eq!(
        result["services"]["hdfs-meta-write"]["waiting_for"],
        json!(["nn1 to leave safe mode (it needs reports of 9990 more of its 10000 blocks)"])
    );
}

#[test]
fn longer_horizon_is_advised_only_if_the_fault_ends() {
    let advises = |fault: &str| {
        let result = run(&scenario("namenode = 1", "hdfs-meta-read", fault, ""));
        result["gaps"].to_string().contains("increase run.horizon")
    };
    assert!(advises("{ kind = 'kill', target = 'nn1', at = '5s', for = '1h' }"));
    assert!(!advises(&forever("kill", "nn1")));
}

#[test]
fn objective_on_unmeasured_harm_is_inconclusive() {
    const YARN: &str = "resourcemanager = 1, nodemanager = 1";
    for (roles, service, objective, verdict) in [
        ("zookeeper = 1", "zk-session", "lost_acked = 0", "passed"),
        ("database = 1, metastore = 1", "hive-insert", "lost_acked = 0", "passed"),
        ("namenode = 1", "hdfs-meta-write", "stale_reads = 0", "inconclusive"),
        ("namenode = 1", "hdfs-meta-read", "stale_reads = 0", "passed"),
        ("namenode = 1", "hdfs-meta-read", "conflicting_writes = 0", "inconclusive"),
        ("namenode = 1", "hdfs-meta-read", "staleness < 1s", "inconclusive"),
        ("namenode = 1", "hdfs-shared", "rpo < 1s", "passed"),
        (YARN, "yarn-job", "yarn-job.rpo < 1s", "inconclusive"),
    ] {
        let result = run(&scenario(roles, service, "", &format!("objectives = ['{objective}']")));
        assert_eq!(result["verdict"], verdict, "{service}: {objective}");
        assert_eq!(result["gaps"].to_string().contains("not measured"), verdict != "passed");
    }

    let jobs = scenario(YARN, "yarn-job", "", "");
    assert!(output(&jobs, "--format=text").contains("not measured"));
    assert_eq!(run(&jobs)["services"]["yarn-job"]["not_measured"][0], "rpo_s");
}

#[test]
fn every_unaudited_service_declares_its_unmeasured_harm() {
    let mut record = hadr_runner::sample::record();
    let mut service = record.services.remove(0);
    (service.measure.loss, service.measure.staleness) = (None, None);
    let registry = hadr_integrations::registry();
    for spec in registry.services().filter(|spec| !spec.writes) {
        service.facts = ServiceFacts::of(spec.name, registry.facts());
        let has_no_data =
            ["kerberos-login", "kube-pod-http", "protected-write"].contains(&spec.name);
        assert_eq!(record.unmeasured_fields(&service).is_empty(), has_no_data, "{}", spec.name);
    }
}

#[test]
fn only_a_deposed_namenode_serves_stale_reads() {
    let staleness = |fault: &str| {
        let result = run(&format!(
            "topology.roles = {{ {HA} }}
             {FAILOVER}
             fault = [{fault}]
             [[workload]]
             service = 'hdfs-shared'
             mix.getFileInfo = 1
             clients = 1
             pace = '1s'
             [[workload]]
             service = 'hdfs-shared'
             clients = 1
             rate = '3/s'
             fresh = true"
        ));
        result["services"]["hdfs-shared"]["staleness_s"].as_f64()
    };
    assert_eq!(staleness(""), Some(0.0));

    let cut = "{ kind = 'network-partition', target = 'active-namenode', except = 'client1', \
               at = '5s', for = '2m' }";
    assert!(Some(10.0) < staleness(cut));
}

#[test]
fn observer_that_stops_tailing_serves_stale_reads() {
    for seed in 1..=4 {
        let folder = Folder::new();
        let scenario = format!(
            "{RUN}include = 'builtin/architectures/hdfs/routers.toml'
             topology.roles.namenode = {{ count = 3, on = ['rack:a', 'rack:b', 'rack:c'] }}
             topology.roles.zkfc = 3
             override.nn3.dfs.namenode.observer.enabled = true
             override.client2.hadr.client.uses-routers = false
             workload = [
               {{ service = 'hdfs-shared', mix = {{ getFileInfo = 1 }}, clients = 1, pace = '1s' }},
               {{ service = 'hdfs-shared', mix = {{ create = 1 }}, clients = 1, pace = '200ms' }},
             ]
             [[fault]]
             kind = 'network-partition'
             target = 'nn3'
             from = 'journalnode'
             at = '20s'
             for = '1m'
             [config.hdfs]
             dfs.client.rbf.observer.read.enable = true
             dfs.federation.router.monitor.namenode = 'nn1,nn2,nn3'
             dfs.federation.router.observer.read.default = true
             dfs.federation.router.observer.state.id.refresh.period = '1d'
             dfs.ha.tail-edits.in-progress = true
             dfs.ha.tail-edits.period = '200ms'
             dfs.namenode.state.context.enabled = true"
        );
        let (file, seed) = (folder.file("s.toml", &scenario), format!("--seed={seed}"));
        let (text, stderr, _) = outcome(&["run", &file, &seed, "--format=json"]);
        let result: Value = serde_json::from_str(&text).expect(&stderr);
        let staleness = result["services"]["hdfs-shared"]["staleness_s"].as_f64();
        // The observer may not resume tailing before the run ends, 30 s after the partition.
        assert!(staleness.is_some_and(|age| (50.0..92.0).contains(&age)), "{staleness:?}");
    }
}
