//! The configuration files of Kafka, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::rollout::{ALL_KEYS, Daemons, Keys, LEADER_LAST, Limit};

pub const KAFKA_SERVER: ConfigFile = ConfigFile {
    name: "server.properties",
    fragment: "changes/server.fragment.properties",
    syntax: Syntax::Properties,
    managed: Some(Managed {
        cloudera: "Kafka Broker",
        cloudera_file: Some("kafka.properties"),
        ambari: Some("Kafka > Custom kafka-broker"),
    }),
    takes: |key| key.family == "kafka",
};

pub(super) const KAFKA_PRODUCER: ConfigFile = ConfigFile {
    name: "producer.properties",
    fragment: "changes/producer.fragment.properties",
    syntax: Syntax::Properties,
    managed: None,
    takes: |key| key.family == "kafka-client",
};

pub(super) const DAEMONS: &[Daemons] = &[
    Daemons {
        rank: 140,
        role: "kafka-controller",
        name: "KRaft controllers",
        order: LEADER_LAST,
        reads: &[(KAFKA_SERVER, ALL_KEYS)],
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 150,
        role: "kafka-broker",
        name: "Kafka brokers",
        order: "waiting after each until no partition is under-replicated",
        reads: &[(KAFKA_SERVER, ALL_KEYS)],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] = &[(KAFKA_PRODUCER, ALL_KEYS)];

pub(super) const LIMITS: &[Limit] = &[
    (
        (KAFKA_SERVER, &["default.replication.factor", "min.insync.replicas"]),
        "existing topics keep their replicas: first reassign them to at least 3 brokers \
         (kafka-reassign-partitions.sh), or min.insync.replicas can block their writes",
    ),
    (
        (KAFKA_SERVER, &["offsets.topic."]),
        "an existing __consumer_offsets topic keeps its replicas: first reassign it to 3 brokers",
    ),
    (
        (KAFKA_SERVER, &["transaction.state."]),
        "an existing __transaction_state topic keeps its replicas: first reassign it to 3 brokers",
    ),
    (
        (KAFKA_SERVER, &["min.insync.replicas", "unclean.leader."]),
        "a value set on a topic or with kafka-configs.sh overrides this file",
    ),
    (
        (KAFKA_PRODUCER, &["request.timeout.ms"]),
        "admin clients and consumers have their own files: set request.timeout.ms there too",
    ),
];
