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
    assert!(fixes.any(|set| set == "topology.roles.zookeeper=2"));
}

#[test]
fn hides_secrets() {
    let secrets = "ssl.key.password=hunter2\nsasl.jaas.config=Login required \\\n\
                   user_admin=\"hunter2\";\nsasl.jaas.config=Login user_bob=\"hunter2\";";
    let checked = file("server.properties", format!("{SERVER}{secrets}")).unwrap();
    assert!(!format!("{} {:?}", checked.toml(), checked.report).contains("hunter2"));
}
