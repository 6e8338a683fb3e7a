//! What a container platform does for the daemons, and what unread containers leave open.

use hadr_import::Bearing;
use hadr_scenario::model::Restart;

use super::assessments::assess_files;
use super::*;
use crate::cli::Folder;

const SITE: [(&str, &str); 2] = [
    (
        "core-site.xml",
        "<configuration><property><name>fs.defaultFS</name><value>hdfs://namenode:9000</value>\
         </property></configuration>",
    ),
    (
        "hdfs-site.xml",
        "<configuration><property><name>dfs.namenode.name.dir</name>\
         <value>file:///srv/dfs/name</value></property></configuration>",
    ),
];

/// Three ZooKeeper services, each with one further field.
pub(super) fn ensemble(field: &str) -> Files {
    let server = |id| {
        format!(
            "  zk{id}:\n    image: zookeeper:3.9\n    {field}\n    environment:\n      \
             ZOO_MY_ID: {id}\n      ZOO_SERVERS: server.1=zk1:2888:3888;2181 \
             server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181\n"
        )
    };
    let compose = format!("services:\n{}", String::from_iter((1..=3).map(server)));
    Files::of(&[("compose.yml", &compose)])
}

fn pods(affinity: &str) -> Files {
    let servers = (0..3).map(|it| format!("server.{}=zk-{it}.zk:2888:3888;2181 ", it + 1));
    let manifest = format!(
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: zk}}\nspec:\n  replicas: 3\n  \
         serviceName: zk\n  volumeClaimTemplates: [{{metadata: {{name: data}}}}]\n  template:\n    \
         metadata: {{labels: {{app: zk}}}}\n    spec:\n      affinity: {{{affinity}}}\n      \
         containers:\n      - name: zk\n        image: zookeeper:3.9\n        volumeMounts: \
         [{{name: data, mountPath: /data}}, {{name: data, mountPath: /datalog}}]\n        \
         env: [{{name: ZOO_SERVERS, value: '{}'}}]\n",
        String::from_iter(servers)
    );
    Files::of(&[("zk.yaml", &manifest)])
}

fn restarts(files: &Files) -> bool {
    let processes = read(files).inspection.scenario.topology.processes;
    processes.iter().any(|it| it.role == "zookeeper" && !matches!(it.restart, Restart::None))
}

/// The names of the inputs that keep `check` from passing.
fn undecided(files: &Files) -> Vec<String> {
    let coverage = read(files).inspection.source.coverage();
    coverage.undecided(Bearing::Findings).map(|it| it.name.to_string()).collect()
}

#[test]
fn the_platform_restarts_a_crashed_daemon() {
    for (field, expected) in [
        ("restart: unless-stopped", true),
        ("restart: on-failure:3", true),
        ("restart: 'no'", false),
        ("init: true", false),
        ("deploy: {restart_policy: {delay: 20s}}", true),
        ("deploy: {restart_policy: {condition: none}}", false),
    ] {
        assert_eq!(restarts(&ensemble(field)), expected, "{field}");
    }
    assert!(restarts(&pods("")));

    let all = ensemble("restart: always");
    let some = text(&all, "compose.yml").replacen("restart: always", "init: true", 1);
    assert!(!restarts(&with(&all, &[("compose.yml", &some)])));
}

#[test]
fn a_required_anti_affinity_settles_the_placement() {
    let is_guessed = |kind: &str, app: &str| {
        let files = pods(&format!(
            "podAntiAffinity: {{{kind}DuringSchedulingIgnoredDuringExecution: [{{topologyKey: \
             kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: {app}}}}}}}]}}"
        ));
        read(&files).inspection.source.coverage().assumed_placement.is_some()
    };
    assert!(!is_guessed("required", "zk"));
    assert!(is_guessed("required", "web") && is_guessed("preferred", "zk"));
}

#[test]
fn an_unread_server_prevents_a_pass_but_a_tool_does_not() {
    let beside = |service: &str| {
        let files = ensemble("init: true");
        let compose = format!("{}  {service}\n", text(&files, "compose.yml"));
        undecided(&with(&files, &[("compose.yml", &compose)]))
    };
    assert_eq!(beside("bus: {image: example/alpine-kafka}"), ["service bus"]);
    assert_eq!(beside("hive: {build: .}"), ["service hive"]);
    for tool in [
        "view: {image: example/kafka-eagle}",
        "bus-init: {image: example/kafka}",
        "once: {image: apache/kafka, command: kafka-topics.sh --list}",
        "shop: {image: postgres}",
    ] {
        assert!(beside(tool).is_empty(), "{tool}");
    }
}

#[test]
fn a_server_template_prevents_a_pass() {
    let template = "listen db\n bind *:5000\n server-template pg 3 pg.example:5432 check\n";
    let known = "listen hms\n bind *:9083\n server a m1:9083 check\n server b m2:9083 check\n";
    for haproxy in [template.to_string(), format!("{known}{template}")] {
        let files = [("my.cnf", "[mysqld]\nserver-id=1\n"), ("haproxy.cfg", haproxy.as_str())];
        assert_eq!(undecided(&Files::of(&files)).len(), 1, "{haproxy}");
    }
}

#[test]
fn home_built_hdfs_containers_show_their_datanodes_and_volumes() {
    let compose = "services:\n  namenode: {build: ., volumes: ['n:/hadoop/dfs/name']}\n  \
                   datanode1: {build: .}\n  datanode2: {build: .}\n";
    let files = with(&Files::of(&SITE), &[("compose.yml", compose)]);
    let reading = read(&files);
    assert_eq!(reading.hosts("datanode"), ["datanode1", "datanode2"]);
    assert_eq!(reading.cited("disks/ephemeral-storage"), ["compose.yml"]);
    // The image may declare a volume of its own, so an unrelated one proves nothing.
    for target in ["/srv/dfs", "/var/log"] {
        let other = edited(&files, "compose.yml", "/hadoop/dfs/name", target);
        assert!(!read(&other).rules().contains("disks/ephemeral-storage"), "{target}");
    }
}

#[test]
fn no_line_is_cited_for_the_replicas_that_two_tablet_servers_allow() {
    let service = |name: &str, command: &str| {
        format!(
            "  {name}: {{image: apache/kudu, command: [{command}], \
             environment: [KUDU_MASTERS=m]}}\n"
        )
    };
    let services = [service("m", "master"), service("a", "tserver"), service("b", "tserver")];
    let reading =
        read(&Files::of(&[("compose.yml", &format!("services:\n{}", services.concat()))]));
    let mut findings = reading.inspection.report.findings.iter();
    assert!(findings.find(|it| it.rule.id == "kudu/few-replicas").unwrap().wrote.is_none());
}

#[test]
fn a_variable_may_hold_a_brokers_whole_file() {
    let files = ensemble("init: true");
    let compose = text(&files, "compose.yml")
        + "  bus:\n    image: example/kafka\n    environment:\n      KAFKA_FILE: |\n        \
           listeners=PLAINTEXT://:9092\n        zookeeper.connect=zk1:2181\n        \
           unclean.leader.election.enable=true\n";
    let reading = read(&with(&files, &[("compose.yml", &compose)]));
    assert_eq!(reading.hosts("kafka-broker"), ["bus"]);
    assert_eq!(reading.value("unclean.leader.election.enable"), Some("true"));
}

#[test]
fn mysql_containers_need_no_option_file() {
    let official = "services:\n  b: {image: mysql, command: --server-id=2}\n  \
                    a: {image: mysql, command: --server-id=1 --sync-binlog=0}\n";
    let reading = read(&Files::of(&[("compose.yml", official)]));
    assert_eq!(reading.hosts("database"), ["a", "b"]);
    assert_eq!(reading.value("sync_binlog"), Some("0"));

    let bitnami = "services:\n  r: {image: bitnami/mariadb, scale: 2, environment: \
                   [MARIADB_REPLICATION_MODE=slave]}\n  p: {image: bitnami/mariadb, environment: \
                   [MARIADB_REPLICATION_MODE=master]}\n";
    let reading = read(&Files::of(&[("compose.yml", bitnami)]));
    assert_eq!(reading.hosts("database"), ["p", "r-1", "r-2"]);
}

#[test]
fn replicas_that_may_not_acknowledge_leave_the_rpo_unknown() {
    let primary = "[mysqld]\nlog_bin=bin\nsync_binlog=1\nrpl_semi_sync_master_enabled=1\n";
    let doubts = |my_cnf: &str| {
        let files = Files::of(&[("my.cnf", my_cnf), ("hadr-inventory.toml", "database = 3")]);
        let (status, screen, _) = assess_files(&files, "--rpo 0");
        let reason = "because no file enables rpl_semi_sync_slave_enabled. With replicas that do \
                      not acknowledge, database host loss is not shown to meet the targets";
        (status, screen.contains(reason))
    };
    assert_eq!(doubts(primary), (3, true));
    assert_eq!(doubts(&format!("{primary}rpl_semi_sync_slave_enabled=1\n")), (0, false));
}

#[test]
fn a_refusal_names_the_next_step() {
    let template = "scope: shop\nname: %%%Host%%%\nrestapi:\n  listen: 0.0.0.0:8008\n";
    let error = try_read(&Files::of(&[("patroni.yml", template)])).err().unwrap();
    assert!(error.contains("render it first"), "{error}");

    let folder = Folder::new();
    folder.file("conf/compose.yml", "services:\n  db: {image: postgres}\n");
    folder.file("conf/dump.sql", &"-- row\n".repeat(200_000));
    let (status, screen) = folder.run("check conf");
    assert!(
        status == 2 && screen.contains("docker cp") && !screen.contains("dump.sql"),
        "{screen}"
    );
}

#[test]
#[ignore = "run by .ci/long plans"]
fn topics_that_no_file_describes_leave_the_answer_unknown() {
    let broker = |id| {
        let text = format!(
            "broker.id={id}\nadvertised.listeners=PLAINTEXT://k{id}:9092\nlog.dirs=/data\n\
             zookeeper.connect=z1:2181,z2:2181,z3:2181\nauto.create.topics.enable=false\n"
        );
        (format!("k{id}/server.properties"), text.into_bytes())
    };
    let (status, screen, _) = assess_files(&Files((1..=3).map(broker).collect()), "");
    assert!(status == 3 && screen.contains("factor of undeclared topics"), "{screen}");
}
