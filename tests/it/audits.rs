//! Every service that acknowledges writes notices when they are lost.

use hadr::{Record, Simulation, Verdict};
use serde_json::Value;

use crate::cli::{Folder, outcome};

/// The database returns to its state after one minute, ten minutes into the run.
fn restored_metastore(workload: &str) -> Record {
    let design = format!(
        "run = {{ warm_up = '60s', horizon = '30m', jitter = '0s' }}\n\
         topology.roles = {{ database = 1, metastore = 1 }}\n\
         config.hive.metastore.housekeeping.threads.on = true\n\
         workload = [{{ {workload} }}]\n\
         fault = [{{ kind = 'restore', target = 'database', taken = '1m', at = '10m' }}]\n"
    );
    let folder = Folder::new();
    Simulation::builder(&folder.file("restored.toml", &design)).load().unwrap().run(0).unwrap()
}

#[test]
fn restore_loses_overwritten_changes_since_the_dump() {
    // Clients of `hive-insert` take turns, because they lock the same table.
    for (service, clients) in [("hive-insert", 1), ("hive-insert", 2), ("hms-alter", 2)] {
        let workload = format!("service = '{service}', clients = {clients}, pace = '30s'");
        let record = restored_metastore(&workload);
        let loss = record.services[0].measure.loss.unwrap();
        // Nine minutes have 18 writes of each client.
        assert!((17 * clients..=19 * clients).contains(&loss.lost_ops), "{workload}: {loss:?}");
        assert!((510..=545).contains(&(loss.span().as_millis() / 1_000)), "{workload}: {loss:?}");
        assert_eq!(loss.unaudited, 0);
        assert!(matches!(record.verdict(), Verdict::Violated(_)), "{workload}");
    }
}

const KUBERNETES: &str =
    "etcd = 1, kube-apiserver = 1, kube-controller-manager = 1, kube-scheduler = 1, kubelet = 1";

/// The services that are audited from a log, each with its roles and the one that stores its data.
const LOGGED: [(&str, &str, &str); 7] = [
    ("etcd-shared", "etcd = 3", "etcd"),
    ("hdfs-shared", "namenode = 1", "namenode"),
    ("kube-api-shared", KUBERNETES, "etcd"),
    ("kube-job", KUBERNETES, "etcd"),
    ("kudu-shared", "kudu-master = 1, kudu-tserver = 3", "kudu-tserver"),
    ("zk-session", "zookeeper = 3", "zookeeper"),
    ("zk-shared", "zookeeper = 1", "zookeeper"),
];

fn logged_run(service: &str, roles: &str, fault: &str) -> Record {
    let design = format!(
        "run = {{ warm_up = '60s', horizon = '30m', jitter = '0s' }}\n\
         topology.roles = {{ {roles} }}\n\
         workload = [{{ service = '{service}', clients = 2, pace = '2s' }}]\n\
         fault = [{{ {fault}, at = '3m' }}]\n"
    );
    let folder = Folder::new();
    Simulation::builder(&folder.file("logged.toml", &design)).load().unwrap().run(0).unwrap()
}

#[test]
fn restore_loses_writes_that_cannot_be_read_back() {
    for (service, roles, store) in LOGGED {
        let restore = format!("kind = 'restore', target = '{store}', taken = '1m'");
        let record = logged_run(service, roles, &restore);
        let loss = record.services[0].measure.loss.expect(service);
        // The restore removes two minutes, and the first write may come some seconds into them.
        assert!((105..=121).contains(&(loss.span().as_millis() / 1_000)), "{service}: {loss:?}");
        let claim = format!("{service} lost {} acknowledged writes", loss.lost_ops);
        assert!(record.violations.iter().any(|it| it.claim == claim), "{service}");
        assert!(!record.services[0].facts.writes_without_audit());
    }
}

#[test]
fn restart_loses_no_logged_write() {
    for (service, roles, store) in LOGGED {
        let record =
            logged_run(service, roles, &format!("kind = 'kill', target = '{store}', for = '5s'"));
        let loss = record.services[0].measure.loss.expect(service);
        assert_eq!((loss.unaudited, loss.lost_ops), (0, 0), "{service}");
    }
}

#[test]
fn log_gives_no_rpo_if_its_store_is_down_or_abandoned() {
    let down =
        logged_run("zk-shared", "zookeeper = 1", "kind = 'kill', target = 'zk1', until = 'never'");
    let workload =
        "workload=[{service='hdfs-shared',clients=1,pace='2s',on='site:users',group='data'}]";
    let abandoned = Simulation::builder("builtin/fuzz/site-failover.toml").set(workload);
    for record in [down, abandoned.load().unwrap().run(0).unwrap()] {
        let loss = record.services[0].measure.loss.unwrap();
        assert!(loss.rpo.is_none() && 0 < loss.unaudited, "{loss:?}");
        assert_ne!(record.verdict(), Verdict::Passed);
    }
}

#[test]
fn every_bundled_writer_is_read_back() {
    let registry = hadr_integrations::registry();
    let writers = registry.services().filter(|service| service.writes);
    for service in writers {
        let scenario = SCENARIOS.iter().find(|(prefix, _)| service.name.starts_with(prefix));
        let (_, design) = scenario.unwrap_or_else(|| panic!("add a design for {}", service.name));
        let builder = Simulation::builder(&format!("builtin/architectures/{design}.toml"))
            .set(&format!(r#"workload=[{{service="{}",clients=1,pace="5s"}}]"#, service.name))
            .set("run.stability=60s");
        let record = builder.load().expect(service.name).run(0).expect(service.name);
        let own = record.services.iter().find(|one| one.name == service.name).expect(service.name);
        let loss = own.measure.loss.unwrap_or_else(|| panic!("{} wrote nothing", service.name));
        assert_eq!((loss.unaudited, loss.lost_ops), (0, 0), "{}", service.name);
        assert!(!own.facts.writes_without_audit());
    }
}

/// A design for the services that start with each prefix. The first match applies.
const SCENARIOS: [(&str, &str); 14] = [
    ("es-", "elasticsearch/elasticsearch"),
    ("etcd-", "kubernetes/kubernetes"),
    ("hbase-", "hbase/hbase"),
    ("hdfs-", "paradigms/hdfs-ha"),
    ("hive-insert", "hms/hms-uri-list"),
    ("hive-", "hiveserver2/hiveserver2-zookeeper"),
    ("hms-", "hms/hms-uri-list"),
    ("kafka-", "kafka/kafka-kraft"),
    ("kerberos-", "kerberos/secure-qjm"),
    ("kube-", "kubernetes/kubernetes"),
    ("kudu-", "hms/hms-on-kudu"),
    ("sql-", "full-stack"),
    ("yarn-", "yarn/yarn-ha-zookeeper"),
    ("zk-", "stock-qjm"),
];

#[test]
fn fault_can_target_the_clients_of_a_service() {
    let run = |target: &str| {
        let workload = r#"workload=[{service="zk-write",clients=1},{service="zk-read",clients=2}]"#;
        let fault = format!(r#"fault=[{{kind="stop",target="{target}",at="5s",for="1s"}}]"#);
        let design = "builtin/architectures/stock-qjm.toml";
        outcome(&["run", design, "--set", workload, "--set", &fault, "--format=json"])
    };
    let (text, errors, _) = run("zk-read");
    let result: Value = serde_json::from_str(&text).expect(&errors);
    assert_eq!(result["faults"][0]["target"], "zkclient2 zkclient3");

    let (_, errors, status) = run("kafka-consume");
    assert!(status == 2 && errors.contains("no workload uses kafka-consume"), "{errors}");
}

#[test]
fn permanent_faults_hide_no_stuck_copy_and_check_sees_its_factors() {
    for (command, file, expected) in [
        ("run", "mirror-lost", "copy_lag < 5m: measured"),
        ("run", "failed-task-with-clock-drift", "copy/catches-up"),
        ("run", "copy-replica-isolated", "copy/catches-up"),
        ("check", "offsets-without-spare", "kafka/internal-topic-no-spare"),
        ("check", "copies-with-one-replica", "kafka/internal-topic-single-replica"),
    ] {
        let path = format!("{}/tests/data/copies/{file}.toml", env!("CARGO_MANIFEST_DIR"));
        let (text, errors, status) = outcome(&[command, &path]);
        assert!(status == 1 && text.contains(expected), "{file}: {text}{errors}");
    }
}
