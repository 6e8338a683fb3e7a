//! The replicas, placement and settings of Kafka's topics, and the rules that check them.

use std::collections::BTreeSet;

use hadr_runner::Record;

use crate::cli::Folder;
use crate::test_support::Case;

const STRETCHED: &str = "../fuzz/kafka-stretched";
const DEFAULT_OFFSETS: &str = "config.kafka.offsets.topic.replication.factor=3";
const PARTNER_LOST: &str = "{kind='power-loss',target='site:partner',at='0s',until='never'}";

fn load(case: &str, sets: &[&str]) -> Case {
    Case::load(case, sets).expect("a case")
}

fn recovers(record: &Record, service: &str) -> bool {
    let found = record.services.iter().find(|it| it.name == service).expect(service);
    !found.measure.rto.censored()
}

fn alter(arguments: &str, at: &str) -> String {
    format!("{{kind='admin',command='kafka-configs',arguments=[{arguments}],at='{at}'}}")
}

#[test]
fn exactly_one_broker_stops_a_group_whose_offsets_have_one_replica() {
    let coordinator = |seed| {
        let fatal = Vec::from_iter((1..=3).filter(|broker| {
            let fault =
                format!("fault=[{{kind='kill',target='broker{broker}',at='0s',until='never'}}]");
            let sets = [&fault, "config.kafka.hadr.kafka.start-index=-1", "run.horizon=3m"];
            let record = load("kafka/offsets-topic-one-replica", &sets).run(seed);
            assert!(recovers(&record, "kafka-produce"), "{seed} {broker}");
            !recovers(&record, "kafka-consume")
        }));
        assert_eq!(fatal.len(), 1, "{seed}: {fatal:?}");
        fatal[0]
    };
    assert!(1 < BTreeSet::from_iter((0..4).map(coordinator)).len());
}

/// On Kafka 3.9.1, 24 of 50 groups could not commit with three replicas, and none with four.
#[test]
fn site_loss_stops_half_of_the_groups_unless_offsets_have_four_replicas() {
    let stopped = |set, runs| {
        let case = load(STRETCHED, &[set, &format!("fault=[{PARTNER_LOST}]"), "run.horizon=2m"]);
        let records = Vec::from_iter((0..runs).map(|seed| case.run(seed)));
        assert!(records.iter().all(|record| recovers(record, "kafka-produce")));
        records.iter().filter(|record| !recovers(record, "kafka-consume")).count()
    };
    let count = stopped(DEFAULT_OFFSETS, 24);
    assert!((6..=18).contains(&count), "{count}");
    assert_eq!(stopped("config.kafka.offsets.topic.replication.factor=4", 8), 0);
}

/// On Kafka 3.9.1, two of three partitions received nothing.
#[test]
fn one_target_broker_stops_two_thirds_of_a_copy_with_two_replicas() {
    let percent_missing = |factor: u32| {
        let sets = [
            &format!("config.mirrormaker.replication.factor={factor}"),
            "fault=[{kind='kill',target='broker4',at='0s',until='never'}]",
            "run.horizon=5m",
        ];
        let record = load("kafka/mirror/stopped", &sets).run(0);
        let lag = &record.evidence.mirror_lags[0];
        // Two records are produced per second.
        100 * lag.backlog_at_end / (2 * lag.lag_at_end.as_millis() / 1_000).max(100)
    };
    let percent = percent_missing(2);
    assert!((58..=75).contains(&percent), "{percent}");
    assert!(percent_missing(3) <= 2);
}

#[test]
fn lower_minimum_restores_only_the_altered_topics() {
    for design in ["kafka-kraft", "kafka-zookeeper"] {
        let recovered = |topics: &str| {
            let faults = format!(
                "fault=[{{kind='kill',target='broker2',at='0s',until='never'}},
                        {{kind='kill',target='broker3',at='0s',until='never'}},{},
                        {{kind='kill',target='broker1',at='60s',for='25s'}}]",
                alter(&format!("'{topics}','min.insync.replicas=1'"), "40s")
            );
            let workload = "workload=[{service='kafka-produce',clients=1,rate='2/s'},
                                      {service='kafka-consume',clients=1,rate='1/s'}]";
            let sets = [&faults, workload, "run.horizon=4m"];
            let record = load(&format!("../architectures/kafka/{design}"), &sets).run(0);
            ["kafka-produce", "kafka-consume"].map(|service| recovers(&record, service))
        };
        assert_eq!(recovered("data"), [true, false], "{design}");
        assert_eq!(recovered("__consumer_offsets"), [false, true], "{design}");
        assert_eq!(recovered("all"), [true, true], "{design}");
    }
}

#[test]
fn topic_can_be_allowed_unclean_elections() {
    for design in ["kafka-kraft", "kafka-zookeeper"] {
        let recovered = |is_allowed: bool| {
            let settings = format!(
                "'data','min.insync.replicas=1','unclean.leader.election.enable={is_allowed}'"
            );
            let faults = format!(
                "fault=[{{kind='kill',target='broker1',at='0s',for='60s'}},
                        {{kind='kill',target='broker2',at='30s',until='never'}},
                        {{kind='kill',target='broker3',at='30s',until='never'}},{}]",
                alter(&settings, "90s")
            );
            let workload = "workload=[{service='kafka-produce',clients=1,rate='1/s'}]";
            // The producer's last metadata has only the two lost brokers.
            let rebootstrap = "config.kafka-client.metadata.recovery.strategy=rebootstrap";
            let sets = [&faults, workload, rebootstrap, "run.horizon=8m"];
            recovers(
                &load(&format!("../architectures/kafka/{design}"), &sets).run(0),
                "kafka-produce",
            )
        };
        assert_eq!([false, true].map(recovered), [false, true], "{design}");
    }
}

#[test]
fn kafka_configs_rejects_what_it_cannot_apply() {
    for (arguments, error) in [
        ("'orders','min.insync.replicas=1'", "expected data, copies"),
        ("'data'", "expected min.insync.replicas=N"),
        ("'data','min.insync.replicas=0'", "expected min.insync.replicas=N"),
        ("'data','retention.ms=1'", "expected min.insync.replicas=N"),
    ] {
        let fault = alter(arguments, "1s");
        let command =
            format!("run builtin/cases/kafka/leader-killed.toml --set \"fault=[{fault}]\"");
        Folder::new().expect(&command, 2, error);
    }
}

#[test]
fn every_broker_refuses_an_erased_ensemble() {
    let (_, text) = Folder::new().run("run builtin/cases/kafka/zookeeper-erased.toml --details");
    for broker in ["broker1", "broker2", "broker3"] {
        let is_exit = |line: &str| line.contains(broker) && line.contains("Invalid cluster.id");
        assert!(text.lines().any(is_exit), "{broker}: {text}");
    }
}

fn check(arguments: &str) -> String {
    Folder::new().run(&format!("check {arguments}")).1
}

#[test]
fn check_finds_the_topic_that_a_site_loss_stops() {
    const RULE: &str = "kafka/site-loss-stops-topic";
    let stretched = "builtin/fuzz/kafka-stretched.toml";
    assert!(!check(stretched).contains(RULE));
    let text = check(&format!("{stretched} --set {DEFAULT_OFFSETS}"));
    assert!(text.contains(RULE) && text.contains("offsets.topic.replication.factor = 4"), "{text}");

    let metro = "builtin/architectures/platform/metro-active-active-remote-warm.toml";
    assert!(!check(metro).contains(RULE));
    assert!(
        check(&format!("{metro} --set config.mirrormaker.replication.factor=3")).contains(RULE)
    );
}

#[test]
fn check_finds_the_default_factor_of_copies() {
    let check = |lines: &str| {
        let folder = Folder::new();
        let clusters = "clusters=a,b\na.bootstrap.servers=a1:9092\nb.bootstrap.servers=b1:9092\n";
        folder.file("mm2.properties", &format!("{clusters}a->b.enabled=true\n{lines}"));
        folder.run("check mm2.properties").1
    };
    for (lines, fix) in [
        ("", Some("replication.factor = 3")),
        ("replication.factor=${FACTOR}", Some("replication.factor = 3")),
        ("a->b.replication.factor=3", None),
        ("replication.factor=-1", None),
        (
            "replication.factor=3\nb.offset.storage.replication.factor=2",
            Some("storage.replication.factor = 3"),
        ),
    ] {
        let text = check(lines);
        assert_eq!(text.contains("mirrormaker/no-spare-replica"), fix.is_some(), "{lines}: {text}");
        assert!(text.contains(fix.unwrap_or_default()), "{lines}: {text}");
    }
}

#[test]
fn check_compares_the_size_limits_of_a_mirror_and_its_source() {
    let is_found = |set: &str| {
        let text = check(&format!("builtin/cases/kafka/sites/record-too-large.toml {set}"));
        text.contains("mirrormaker/record-too-large")
    };
    let raised = "--set config.mirrormaker.producer.max.request.size=5000000";
    assert!(is_found("") && !is_found(raised));
    assert!(is_found(&format!("{raised} --set override.broker5.message.max.bytes=1048588")));
}

#[test]
fn connect_cluster_must_be_the_target() {
    let text = include_str!("../data/containers/mirror-writes-to-its-source.yaml");
    let folder = Folder::new();
    folder.file("wrong.yaml", text);
    folder.expect("check wrong.yaml", 1, "mirrormaker/connect-cluster-not-target");
    folder.file("right.yaml", &text.replace("connectCluster: east", "connectCluster: west"));
    assert!(!folder.run("check right.yaml").1.contains("connect-cluster-not-target"));
}
