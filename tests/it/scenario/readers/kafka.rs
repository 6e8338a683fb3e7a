//! Kafka's server.properties and producer.properties.

use super::{assert_contains, assert_refused, beside_site, file, flagged, folder};
use crate::kafka::SERVER;

fn kraft(id: u32, roles: &str, more: &str) -> String {
    format!(
        "process.roles={roles}\nnode.id={id}\ncontroller.quorum.voters=1@c1:9093,2@c2:9093,\\\n\
         3@c3:9093\nlog.dirs=/data\ndefault.replication.factor=3\nmin.insync.replicas=2\n{more}"
    )
}

#[test]
fn one_file_describes_a_cluster() {
    for (text, design) in [
        (SERVER.to_string(), "3 ZooKeeper servers, 3 Kafka brokers"),
        (kraft(2, "broker,controller", ""), "3 Kafka brokers, 3 KRaft controllers"),
        (kraft(1, "controller", ""), "3 Kafka brokers, 3 KRaft controllers"),
        (kraft(7, "broker", ""), "3 Kafka brokers, 3 KRaft controllers"),
    ] {
        let checked = file("any-name", text).unwrap();
        assert_eq!(checked.report.design, design);
        assert!(checked.rules().iter().all(|rule| !rule.starts_with("kafka/")));
    }
}

#[test]
fn servers_keep_their_own_settings() {
    let broker = |id, more| kraft(id, "broker", &format!("listeners=A://b{id}:9092\n{more}"));
    let checked = folder(&[
        ("a/server.properties", &broker(4, "")),
        ("b/server.properties", &broker(5, "min.insync.replicas=3")),
        ("sample/server.properties", "broker.id=0\nzookeeper.connect=localhost:2181"),
        ("game/server.properties", "motd=hello\nmax-players=20"),
        ("producer.properties", "bootstrap.servers=b4:9092\nacks=1"),
    ])
    .unwrap();
    assert_eq!(checked.location("kafka/no-spare-replica"), "b/server.properties:9");
    assert_eq!(checked.location("kafka/weak-acks"), "producer.properties:2");
    assert_contains(checked.toml(), "skipped as a sample");
}

#[test]
fn shares_the_ensemble_only_if_it_names_its_servers() {
    let with = |connect: &str| {
        let text = SERVER.replace("m1:2181,m2:2181,m3:2181/kafka", connect);
        beside_site(&[("server.properties", &text)]).unwrap()
    };
    assert_contains(&with("m1,m2,m3").report.design, "3 ZooKeeper servers");
    assert_contains(&with("k1,k2,k3").report.design, "6 ZooKeeper servers");
    let chrooted = with("m1:2181/kafka,m2:2181/kafka,m3:2181/kafka");
    assert_eq!(chrooted.location("kafka/one-zookeeper-server"), "server.properties:2");
}

#[test]
fn rejects_what_kafka_rejects() {
    for line in [
        "min.insync.replicas=0",
        "min.insync.replicas=2 # safe",
        "default.replication.factor=99999999999",
        "broker.session.timeout.ms=9s",
        "unclean.leader.election.enable=yes",
        "replica.lag.time.max.ms=100",
        "process.roles=leader",
        "node.id=9",
        "controller.quorum.voters=c1:9093",
        "controller.quorum.voters=1@c1:9093,1@c2:9093",
        "advertised.listeners=A://0.0.0.0:9092",
        "broker.rack={{ rack }}",
    ] {
        assert_refused(flagged("--kafka-server", &kraft(1, "controller", line)), "file:8");
    }
    for lines in ["\nacks=2", "acks=1\nenable.idempotence=true", "\ndelivery.timeout.ms=100"] {
        assert_refused(flagged("--kafka-producer", lines), "file:2");
    }
    let other = kraft(7, "broker", "");
    assert_refused(folder(&[("a", SERVER), ("b", &other)]), "different Kafka clusters");
}

#[test]
fn kafka_keys_are_not_read_as_zookeeper_settings() {
    let text = "broker.id=0\nzookeeper.connect=z1\nzookeeper.connection.timeout.ms=18000";
    let findings = file("server.properties", text).unwrap().report.findings;
    let mut fixes = findings.into_iter().filter_map(|finding| finding.drill?.advice).flatten();
    assert!(fixes.any(|set| set.as_str() == "topology.roles.zookeeper=2"));
}

#[test]
fn hides_secrets() {
    let secrets = "ssl.key.password=hunter2\nsasl.jaas.config=Login required \\\n\
                   user_admin=\"hunter2\";\nsasl.jaas.config=Login user_bob=\"hunter2\";";
    let checked = file("server.properties", format!("{SERVER}{secrets}")).unwrap();
    assert!(!format!("{} {:?}", checked.toml(), checked.report).contains("hunter2"));
}

const MM2: &str = "clusters = east, west\neast.bootstrap.servers = e1:9092, e2:9092\n\
                   west.bootstrap.servers = w1:9092\neast->west.enabled = true\n";

#[test]
fn mirror_file_describes_its_clusters_and_flows() {
    let checked = file("any-name", MM2).unwrap();
    assert_eq!(checked.report.design, "6 Kafka brokers, 6 KRaft controllers, 1 MirrorMaker worker");
    assert_contains(checked.toml(), "\"hadr.mirrormaker.source\" = \"east\"");
    assert_contains(checked.toml(), "service = \"kafka-consume\"");

    let both = format!("{MM2}west->east.enabled = TRUE\n");
    assert_contains(
        &file("mm2.properties", &*both).unwrap().report.design,
        "2 MirrorMaker workers",
    );
    let looping = format!(
        "{both}replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
    );
    assert_contains(file("mm2.properties", looping).unwrap().toml(), "back and forth");
}

#[test]
fn mirror_settings_follow_their_prefixes() {
    let settings = "offset.lag.max = 5\neast->west.offset.lag.max = 7\n\
                    sync.group.offsets.enabled = true\noffset.flush.interval.ms = 1111\n\
                    west.offset.flush.interval.ms = 2222\n\
                    east.consumer.auto.offset.reset = latest\n\
                    east.producer.request.timeout.ms = 3333\nwest->east.offset.lag.max = 9\n";
    let checked = file("mm2.properties", format!("{MM2}{settings}")).unwrap();
    let lines = checked.toml().lines().skip_while(|line| *line != "[override.mirror1]").skip(1);
    let set = lines.map_while(|line| Some(line.split_once(" # ")?.0.replace('"', "")));
    let expected = [
        "consumer.auto.offset.reset = latest",
        "hadr.mirrormaker.source = east",
        "offset.flush.interval.ms = 2222",
        "offset.lag.max = 7",
        "sync.group.offsets.enabled = true",
    ];
    assert_eq!(Vec::from_iter(set), expected);
    assert_contains(checked.toml(), "ignores offset.flush.interval.ms");
}

#[test]
fn server_files_describe_one_of_the_mirrored_clusters() {
    let server = kraft(7, "broker", "listeners=A://w1:9092");
    let checked = folder(&[("server.properties", &server), ("mm2.properties", MM2)]).unwrap();
    assert_contains(checked.toml(), "name = \"broker1\", group = \"west\"");

    let sample = "clusters = A, B\nA.bootstrap.servers = A_host1:9092\nA->B.enabled = true";
    let checked = folder(&[("server.properties", &server), ("mm2.properties", sample)]).unwrap();
    assert_eq!(checked.report.design, "3 Kafka brokers, 3 KRaft controllers");
}

#[test]
fn rejects_invalid_mirror_files() {
    for line in [
        "clusters = a,b,c,d,e,f,g,h,i",
        "east->west.enabled = true # on",
        "west.bootstrap.servers = w1",
        "east->west.offset.lag.max = many",
        "sync.group.offsets.interval.seconds = 60s",
        "offset-syncs.topic.location = both",
    ] {
        assert_refused(flagged("--kafka-mirror", &format!("{MM2}{line}")), "file:5");
    }
    assert_refused(flagged("--kafka-mirror", "clusters=a,b\na->b.enabled=true"), "file:2");
    assert_refused(flagged("--kafka-mirror", "clusters=a,b"), "enables no replication flow");
}

#[test]
fn hides_secrets_of_mirrored_clusters() {
    let secrets = "east.ssl.key.password=hunter2\nwest.sasl.jaas.config=Login required \\\n\
                   password=\"hunter2\";\neast->west.producer.override.sasl.jaas.config=a hunter2";
    let checked = file("mm2.properties", format!("{MM2}{secrets}")).unwrap();
    assert!(!format!("{} {:?}", checked.toml(), checked.report).contains("hunter2"));
}

#[test]
fn accepts_unlimited_and_variable_retention() {
    for line in ["log.retention.ms=-1", "log.retention.hours=${HOURS}"] {
        assert!(file("server.properties", format!("{SERVER}{line}")).is_ok(), "{line}");
    }
}

#[test]
fn internal_topics_need_a_spare_replica() {
    const RULE: &str = "kafka/internal-topic-no-spare";
    let with = |lines: &str| file("server.properties", format!("{SERVER}{lines}")).unwrap();
    for (lines, fix) in [
        ("offsets.topic.replication.factor=2", "offsets.topic.replication.factor = 3"),
        ("transaction.state.log.replication.factor=2", "log.replication.factor = 3"),
        ("transaction.state.log.min.isr=3", "transaction.state.log.min.isr = 2"),
        ("default.replication.factor=4\nmin.insync.replicas=3", "min.insync.replicas = 2"),
    ] {
        assert_contains(with(lines).fix(RULE), fix);
    }
    let lenient = with("offsets.topic.replication.factor=2\nmin.insync.replicas=1");
    assert!(!lenient.rules().contains(&RULE));
    assert_contains(lenient.fix("kafka/min-isr-one"), "offsets.topic.replication.factor = 3");
}

#[test]
fn controllers_need_their_own_replication_factor() {
    let (broker, controller) = (kraft(7, "broker", ""), kraft(1, "controller", ""));
    let with = |text: &str| folder(&[("broker", &broker), ("controller", text)]).unwrap();
    assert_eq!(with(&controller).rules(), [""; 0]);
    let lacking = with(&controller.replace("default.replication.factor=3\n", ""));
    assert_eq!(lacking.location("kafka/controller-single-replica"), "controller:1");
}

#[test]
fn bootstrap_servers_need_not_list_every_controller() {
    let server = |id, roles, host: &str, quorum: &str| {
        format!(
            "process.roles={roles}\nnode.id={id}\nlisteners=A://{host}:9092\nlog.dirs=/data\n\
             controller.quorum.bootstrap.servers={quorum}\ndefault.replication.factor=3\n\
             min.insync.replicas=2"
        )
    };
    for quorum in ["all.example:9093", "c1:9093,c2:9093"] {
        let checked = file("broker", server(7, "broker", "b1", quorum)).unwrap();
        assert_eq!(checked.report.design, "3 Kafka brokers, 3 KRaft controllers");
        assert_eq!(checked.rules(), [""; 0]);
        assert_contains(checked.toml(), "no file lists every KRaft controller; assuming");

        let texts = [1, 2, 3].map(|id| server(id, "broker,controller", &format!("c{id}"), quorum));
        let all = folder(&[("a", &texts[0]), ("b", &texts[1]), ("c", &texts[2])]).unwrap();
        assert_eq!((&all.report.design, all.assumed()), (&checked.report.design, vec![]));
    }
}

#[test]
fn standalone_zookeeper_file_adds_no_server() {
    let standalone = "clientPort=2181\ndataDir=/tmp/zookeeper\n";
    let with = |name| folder(&[("server.properties", SERVER), (name, standalone)]).unwrap();
    let sample = with("zookeeper.properties");
    assert_eq!(sample.report.design, "3 ZooKeeper servers, 3 Kafka brokers");
    assert_eq!(sample.rules(), [""; 0]);

    let own = with("zoo.cfg");
    assert_eq!(own.report.design, "1 ZooKeeper server, 3 Kafka brokers");
    assert!(own.rules().contains(&"voters/servers-ignored"));
}

#[test]
fn producer_file_may_hold_only_timeouts() {
    let producer = "request.timeout.ms=10000\ndefault.api.timeout.ms=20000\n";
    let checked =
        folder(&[("server.properties", SERVER), ("producer.properties", producer)]).unwrap();
    assert_contains(checked.toml(), "\"request.timeout.ms\" = 10000");
    assert_contains(checked.toml(), "producers ignore default.api.timeout.ms");
    assert!(!checked.toml().contains("\"default.api.timeout.ms\" ="));
}
