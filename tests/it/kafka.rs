//! Kafka's durability settings, scaling, known bugs, keys and measurements.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::{Imported, Inputs, import_with};
use hadr_integrations::IMPORTERS;
use hadr_runner::Record;
use hadr_scenario::{FileReader, Vocabulary};

use crate::test_support::Case;

/// A broker's file without findings.
pub(crate) const SERVER: &str = "broker.id=1\nzookeeper.connect=m1:2181,m2:2181,m3:2181/kafka\n\
    log.dirs=/data\ndefault.replication.factor=3\nmin.insync.replicas=2\n";

pub(crate) struct Text(pub(crate) String);

impl FileReader for Text {
    fn read(&self, _path: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.clone().into_bytes())
    }
}

/// Imports [`SERVER`] with further lines.
pub(crate) fn import(lines: &str, vocabulary: &Vocabulary) -> Imported {
    let mut inputs = Inputs::default();
    inputs.add("--kafka-server", "server.properties");
    import_with(IMPORTERS, &inputs, &Text(format!("{SERVER}{lines}")), vocabulary).unwrap()
}

fn run(case: &str, sets: &[&str]) -> Record {
    Case::load(&format!("kafka/{case}"), sets).expect("a case").run(0)
}

pub(crate) fn violated(record: &Record) -> BTreeSet<&'static str> {
    record.violations.iter().map(|violation| violation.property).collect()
}

/// The time of an event's first occurrence after the fault.
fn event_ms(record: &Record, name: &str) -> Option<u64> {
    let moment = record.moments.iter().find(|moment| moment.name == name)?;
    Some(moment.at.since_start().as_millis())
}

const LOST: &str = "audit/acked-writes-survive";

#[test]
fn settings_decide_which_records_survive() {
    let (one, unclean) =
        ("config.kafka.min.insync.replicas=1", "config.kafka.unclean.leader.election.enable=true");
    let rows: [(&str, &[&str], bool); 8] = [
        ("acks-one", &["config.kafka-client.acks=0"], true),
        ("acks-one", &[], true),
        ("acks-one", &["config.kafka-client.acks=all"], false),
        ("isr-collapse", &[one], false),
        ("isr-collapse", &[unclean], false),
        ("isr-collapse", &[one, unclean], true),
        ("power-lost-everywhere", &[], true),
        ("power-lost-everywhere", &["config.kafka.log.flush.interval.messages=1"], false),
    ];
    for (case, sets, loses) in rows {
        let violated = violated(&run(case, sets));
        assert_eq!(
            (violated.contains(LOST), violated.is_empty()),
            (loses, !loses),
            "{case} {sets:?}"
        );
    }
}

#[test]
fn deposed_leader_diverges_only_without_acks_all() {
    let grade = |acks| run("acks-one", &[acks]).split_brain.iter().map(|it| it.found.grade()).max();
    assert_eq!(
        ["config.kafka-client.acks=1", "config.kafka-client.acks=all"].map(grade),
        [Some(3), Some(1)]
    );
}

#[test]
fn old_records_are_lost_only_with_the_last_in_sync_replica() {
    assert!(!run("last-replica-wiped", &[]).destroyed_data().is_empty());
    assert!(run("leader-killed", &["fault.0.kind=disk-wipe"]).destroyed_data().is_empty());
}

#[test]
fn retry_duplicates_only_without_idempotence() {
    let fault = "fault=[{kind='message-lost',target='broker1',message='Kafka.Produce',\
                 part='reply',nth=1,at='0s'}]";
    for is_idempotent in [true, false] {
        let set = format!("config.kafka-client.enable.idempotence={is_idempotent}");
        let case = Case::load("kafka/leader-killed", &[fault, &set]).expect("a case");
        let record =
            case.open(0, hadr_runner::Watch { story: true, ..Default::default() }).finish();
        let has_duplicate = record.timeline.iter().any(|line| line.what.contains("duplicate"));
        assert_eq!((has_duplicate, record.violations.len()), (!is_idempotent, 0));
    }
}

#[test]
fn only_zookeeper_failover_grows_with_partitions() {
    let load_ms = |case, partitions: u32| {
        let record = run(case, &[&format!("sizes.kafka-idle-partitions={partitions}")]);
        let [elected, ready] = ["kafka/controller-elected", "kafka/controller-ready"]
            .map(|name| event_ms(&record, name).expect(name));
        ready - elected
    };
    let [small, large] = [500, 2_000].map(|count| load_ms("zookeeper-controller-killed", count));
    assert!(100 < small && (3 * small..5 * small).contains(&large), "{small} {large}");
    assert!(load_ms("kraft-controller-killed", 20_000) < 100);
}

#[test]
fn producer_leaves_a_deposed_leader_only_with_a_short_timeout() {
    let rtos = |timeout_ms: u32| {
        let set = format!("config.kafka-client.request.timeout.ms={timeout_ms}");
        let case = Case::load("../fidelity/kafka/kafka-kraft-leader-cut", &[&set]).expect("a case");
        Vec::from_iter((0..12).map(|seed| case.run(seed).services[0].measure.rto))
    };
    assert!(rtos(30_000).iter().all(|rto| rto.censored()));

    // The successor is elected within 9 s. Each timeout that the leader reports first adds 3 s.
    let short = rtos(3_000);
    let seconds = BTreeSet::from_iter(short.iter().map(|rto| rto.span().as_millis() / 1_000));
    assert!(short.iter().all(|rto| !rto.censored()), "{short:?}");
    assert!(seconds.first() <= Some(&12) && Some(&15) <= seconds.last(), "{short:?}");
}

/// Of real producers, too, only those that rebootstrap recovered (`testbed/kafka/LostBroker.java`).
#[test]
fn producer_leaves_its_only_known_broker_only_if_it_rebootstraps() {
    let recovers = |strategy| {
        let set = format!("config.kafka-client.metadata.recovery.strategy={strategy}");
        !run("only-known-broker-hangs", &[&set]).services[0].measure.rto.censored()
    };
    assert_eq!(["none", "rebootstrap"].map(recovers), [false, true]);
}

#[test]
fn clients_leave_a_silent_site_only_after_the_rebootstrap_trigger() {
    // The clients fetch their metadata while the partner's brokers are fenced.
    let faults = "fault=[{kind='kill',target='rack:partner',at='0s',for='1ms'},
                  {kind='power-loss',target='servers@site:main',at='10s',until='never'}]";
    let stuck_runs = |trigger_ms| {
        let key = "config.kafka-client.metadata.recovery.rebootstrap.trigger.ms";
        let sets = [faults, "run.jitter=0s", "run.horizon=5m", &format!("{key}={trigger_ms}")];
        let case = Case::load("../fuzz/kafka-stretched", &sets).expect("a scenario");
        let is_stuck = |record: &Record| record.services.iter().any(|it| it.measure.rto.censored());
        (0..8).map(|seed| case.run(seed)).filter(is_stuck).count()
    };
    assert!(0 < stuck_runs(0));
    assert_eq!(stuck_runs(30_000), 0);
}

#[test]
fn broker_without_a_name_cannot_be_reached_after_a_restart() {
    let rto_s = |restart: &str| {
        let fault =
            format!("fault=[{{kind='dns-missing',target='broker2',at='0s',for='2m'}}{restart}]");
        let record = run("leader-killed", &[&fault, "config.kafka.default.replication.factor=1"]);
        let produce = record.services.iter().find(|it| it.name == "kafka-produce").unwrap();
        produce.measure.rto.span().as_millis() / 1_000
    };
    assert_eq!(rto_s(""), 0);
    let restarted = rto_s(",{kind='kill',target='broker2',at='5s',for='10s'}");
    assert!((115..120).contains(&restarted), "{restarted}");
}

/// The last value of a controller metric on each KRaft controller.
fn controller_metric(arguments: &str, name: &str) -> Vec<u64> {
    let folder = crate::cli::Folder::new();
    let (_, output) = folder.run(&format!(
        "run builtin/architectures/kafka/kafka-kraft.toml --metrics run.om {arguments}"
    ));
    assert!(output.contains("verdict"), "{output}");
    let (file, prefix) =
        (folder.read("run.om"), format!("kafka_controller_kafkacontroller_{name}{{"));
    let samples = file.lines().filter_map(|line| line.strip_prefix(&prefix)?.rsplit_once("} "));
    let values = samples.map(|(labels, rest)| (labels, rest.split(' ').next().unwrap()));
    BTreeMap::from_iter(values).values().map(|value| value.parse().unwrap()).collect()
}

#[test]
fn every_kraft_controller_reports_brokers_and_offline_partitions() {
    let arguments = "--set \"fault=[{kind='kill',target='broker1',at='0s',until='never'}]\" \
                     --set config.kafka.default.replication.factor=1 --set run.horizon=1m";
    assert_eq!(controller_metric(arguments, "activebrokercount"), [2; 3]);
    assert_eq!(controller_metric(arguments, "offlinepartitionscount"), [1; 3]);
    assert_eq!(controller_metric(arguments, "activecontrollercount").iter().sum::<u64>(), 1);
}

#[test]
fn broker_stays_fenced_if_the_controller_has_lost_its_registration() {
    let active_brokers = |further: &str| {
        let arguments = format!(
            "--set topology.roles.kafka-controller=1 --set run.stability=1m --set \
             \"fault=[{{kind='kill',target='broker1',at='10s',for='15s'}},\
             {{kind='restore',target='kraft1',taken='5s',at='60s'}}{further}]\""
        );
        controller_metric(&arguments, "activebrokercount")
    };
    assert_eq!(active_brokers(""), [2]);
    assert_eq!(active_brokers(",{kind='kill',target='broker1',at='90s',for='1s'}"), [3]);
}

#[test]
fn detects_known_bugs() {
    for (bug, case, property) in [
        ("KAFKA-1211", "double-failover", LOST),
        ("KAFKA-6361", "unknown-epoch", "model/kafka-follower-matches-leader"),
        ("KAFKA-6082", "deposed-controller", "log/complete"),
        ("KAFKA-15489", "kraft-leader-cut-off", "model/kraft-leader-has-quorum"),
        ("KAFKA-1028", "isr-collapse", LOST),
    ] {
        let found = violated(&run(case, &[&format!("inject_bugs=['{bug}']")]));
        assert!(found.contains(property), "{bug}: {found:?}");
    }
}

#[test]
#[ignore = "run by .ci/long keys"]
fn every_key_has_effect() {
    let faults = |quorum| {
        format!(
        "fault=[{{kind='network-partition',target='broker1',from='kafka-broker',at='0s',for='20s'}},
         {{kind='message-lost',target='broker1',message='Kafka.Produce',nth=1,at='0s'}},
         {{kind='power-loss',target='broker1',at='15s',for='30s'}},
         {{kind='pause',target='{quorum}',at='70s',for='20s'}},
         {{kind='kill',target='broker2',at='71s',for='1s'}},
         {{kind='kill',target='broker3',at='110s',for='20s'}},
         {{kind='kill',target='broker1',at='110s',for='20s'}},
         {{kind='kill',target='broker2',at='120s',for='30s'}}]"
    )
    };
    let digest = |(mode, quorum), set: &str| {
        let racks = "override={broker1={'broker.rack'='c'},broker2={'broker.rack'='b'}}";
        let sets = [&faults(quorum), racks, "run.jitter=0s", "run.horizon=3m", set];
        Case::load(&format!("../fuzz/kafka-{mode}"), &sets).expect("a scenario").run(0).digest
    };
    let modes = [("kraft", "kraft-majority"), ("zookeeper", "zookeeper")];
    let modes = modes.map(|mode| (mode, digest(mode, "run.jitter=0s")));
    let (registry, mut inert) = (hadr_integrations::registry(), Vec::new());
    for section in registry.sections().filter(|section| section.name.starts_with("kafka")) {
        for key in section.keys.iter().filter(|it| !crate::kafka_mirror::KEYS.contains(&it.name()))
        {
            let values = <[String; 2]>::from(key.sweep_text());
            let sets =
                values.map(|value| format!("config.{}.{}='{value}'", section.name, key.name()));
            if sets.iter().all(|set| modes.iter().all(|(mode, plain)| digest(*mode, set) == *plain))
            {
                inert.push(key.name());
            }
        }
    }
    assert_eq!(inert, [""; 0]);
}

#[test]
#[ignore = "run by .ci/long commands"]
fn failovers_match_measurements() {
    compare_with_measurements("kafka");
}

/// Compares outcomes, and medians within 10% or 0.5 s. `differences.txt` lists the exceptions.
#[expect(clippy::float_arithmetic, reason = "compares measured medians with a tolerance")]
pub(crate) fn compare_with_measurements(system: &str) {
    let root = env!("CARGO_MANIFEST_DIR");
    let data = format!("{root}/tests/data/fidelity/{system}");
    let files = crate::cases::scenarios(&format!("fidelity/{system}")).into_iter();
    let files = files.map(|path| format!("{data}/{}.jsonl", path.file_stem().unwrap().display()));
    let out = tempfile::tempdir().unwrap();
    let mut command = assert_cmd::Command::new(env!("CARGO_BIN_EXE_hadr"));
    command.arg("validate").args(files).args(["--runs", "15", "--out"]).arg(out.path());
    command.args(["--scenario", &format!("{root}/scenarios/fidelity/{system}")]).output().unwrap();
    let report = std::fs::read(out.path().join("validation.json")).unwrap();
    let report: serde_json::Value = serde_json::from_slice(&report).unwrap();
    let mut differences = String::new();
    for experiment in report["experiments"].as_array().unwrap() {
        for outcome in experiment["outcomes"].as_array().unwrap() {
            let [real, model] = ["measured", "simulated"].map(|side| outcome[side]["seen"] == 0);
            assert_eq!(real, model, "{} {outcome}", experiment["name"]);
        }
        for span in experiment["spans"].as_array().unwrap() {
            let [real, model] = ["measured", "simulated"]
                .map(|side| span[side]["p50_s"].as_f64().unwrap_or(f64::MAX));
            let differs = (real / 10.0).max(0.5) < (real - model).abs();
            if differs {
                differences += &format!(
                    "{} {}: measured {real:.1} s, simulated {model:.1} s\n",
                    experiment["name"], span["name"]
                );
            }
        }
    }
    expect_test::expect_file![format!("{data}/differences.txt")].assert_eq(&differences);
}

#[test]
fn broken_pem_block_is_rejected_and_not_printed() {
    let folder = crate::cli::Folder::new();
    let text = "broker.id=1\nzookeeper.connect=z:2181\nssl.keystore.key=-----BEGIN\nSECRET==\n";
    folder.file("server.properties", text);
    let (status, output) = folder.run("import server.properties");
    assert!(status == 2 && output.contains("PEM") && !output.contains("SECRET"), "{output}");
}
