//! The configuration files of Kafka, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Managed, Syntax};
use crate::rollout::{ALL_KEYS, Daemons, Keys, LEADER_LAST, Limit};
use hadr_text::StaticPhrase;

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
        name: StaticPhrase::new("KRaft controllers", "KRaft 控制器"),
        order: LEADER_LAST,
        reads: &[(KAFKA_SERVER, ALL_KEYS)],
        ..Daemons::PLAIN
    },
    Daemons {
        rank: 150,
        role: "kafka-broker",
        name: StaticPhrase::new("Kafka brokers", "Kafka Broker"),
        order: StaticPhrase::new(
            "waiting after each until no partition is under-replicated",
            "每次都等到没有分区缺少副本",
        ),
        reads: &[(KAFKA_SERVER, ALL_KEYS)],
        ..Daemons::PLAIN
    },
];

pub(super) const CLIENT_KEYS: &[Keys] = &[(KAFKA_PRODUCER, ALL_KEYS)];

pub(super) const LIMITS: &[Limit] = &[
    (
        (KAFKA_SERVER, &["default.replication.factor", "min.insync.replicas"]),
        StaticPhrase::new(
            "existing topics keep their replicas: first reassign them to at least 3 brokers \
         (kafka-reassign-partitions.sh), or min.insync.replicas can block their writes",
            "已有主题的副本不变：先用 kafka-reassign-partitions.sh 把它们分配到至少 3 个 Broker，\
             否则 min.insync.replicas 可能阻塞其写入",
        ),
    ),
    (
        (KAFKA_SERVER, &["offsets.topic."]),
        StaticPhrase::new(
            "an existing __consumer_offsets topic keeps its replicas: first reassign it to 3 \
             brokers",
            "已有的 __consumer_offsets 主题副本不变：先把它分配到 3 个 Broker",
        ),
    ),
    (
        (KAFKA_SERVER, &["transaction.state."]),
        StaticPhrase::new(
            "an existing __transaction_state topic keeps its replicas: first reassign it to 3 \
             brokers",
            "已有的 __transaction_state 主题副本不变：先把它分配到 3 个 Broker",
        ),
    ),
    (
        (KAFKA_SERVER, &["min.insync.replicas", "unclean.leader."]),
        StaticPhrase::new(
            "a value set on a topic or with kafka-configs.sh overrides this file",
            "主题上或用 kafka-configs.sh 设置的值优先于该文件",
        ),
    ),
    (
        (KAFKA_PRODUCER, &["request.timeout.ms"]),
        StaticPhrase::new(
            "admin clients and consumers have their own files: set request.timeout.ms there too",
            "管理客户端和消费者有各自的配置文件，其中也要设置 request.timeout.ms",
        ),
    ),
];
