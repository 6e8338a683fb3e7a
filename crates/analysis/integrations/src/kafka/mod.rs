//! Ties Kafka to hadr's commands.

mod copies;
mod import;
mod procedures;
mod rollout;
mod rules;
mod simplifications;

use std::collections::BTreeMap;

use hadr_check::Design;
use hadr_core::history::Role;
use hadr_core::model::Placed;
use hadr_kafka::client_keys::{ACKS, Acks};
use hadr_recovery::facts::{Facts, Services};
use hadr_recovery::forced_start::ForcedCommand;
use hadr_recovery::layout::streams::Mirroring;
use hadr_recovery::stores::{Finder, Group, Store};
use hadr_scenario::backup::{BackupSystem, StandbyRole};
use hadr_scenario::leader::Leader;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::limits::SizeLimit;
use hadr_status::{Access, View};
use hadr_text::{Phrase, StaticPhrase};

use crate::causes::{Cause, Harm};
use crate::checks::Headcount;
use crate::consequences::sessions::Session;
use crate::dependencies::{Builder, Step, counted, majority, qualified};
use crate::failures::{CRASH, Failure, HOST};
use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Family::{Clock, Dns, Load, LostFiles, SlowDisk};
use crate::fault_coverage::common::{BASIC, DISK, NO_CPU, except};
use crate::fault_coverage::{Condition, Declaration};
use crate::graph::Kind;
use crate::integration::{Exemption, Integration, RoleInfo, Service};
use crate::quorum_size::Voters;
use crate::server_state::servers::{Check, Servers, may_end};
use crate::server_state::stores::{Shards, Use, shard_probe, uses};
use crate::storage::Storage;
use crate::tuning::{Pause, Tuning};
use crate::zookeeper;

pub use self::rules::{DEFAULT_SINGLE_REPLICA, advised_factor, is_assumed_factor};

pub use self::rollout::KAFKA_SERVER;

pub(crate) const INTEGRATION: Integration = Integration {
    audit: Some(hadr_kafka::existing_data::audit),
    importers: &[import::IMPORTER],
    beside_hadoop: &[(30, import::exported::read)],
    sessions: &[
        Session {
            holder: "kafka-broker",
            server: "kafka-broker",
            ensemble: "zookeeper",
            timeout_key: "zookeeper.session.timeout.ms",
        },
        Session {
            holder: "kafka-broker",
            server: "kafka-broker",
            ensemble: "kafka-controller",
            timeout_key: "broker.session.timeout.ms",
        },
    ],
    services: SERVICES,
    shards: &[Shards {
        role: BROKER,
        units: "Kafka partitions",
        repair: |found| match found.under_replicated == found.stranded {
            true => "enough in-sync replicas (min.insync.replicas)",
            false => "in-sync replicas",
        },
        probe: |view, store| Some(Box::new(shard_probe(view, store))),
    }],
    copy_specs: &[(60, self::copies::copy_specs)],
    facts: FACTS,
    simplifications: simplifications::ALL,
    rule_families: &[(160, rules::FAMILY), (240, rules::mirrormaker::FAMILY)],
    headcounts: &[
        Headcount::new(210, "kafka-broker", "Kafka broker"),
        Headcount::new(220, "kafka-controller", "KRaft controller"),
        Headcount::new(230, "mirrormaker", "MirrorMaker worker"),
    ],
    sole_servers: &[|design| Vec::from_iter(rules::addresses::sole_broker(design))],
    voters: &[Voters::all("kafka-controller")],
    storage: &[Storage::new("kafka-broker", "its logs").checked_by("kafka/temporary-directory")],
    roles: &[
        RoleInfo::new("kafka-broker", StaticPhrase::new("Kafka broker", "Kafka Broker")).shared(),
        RoleInfo::new("kafka-controller", StaticPhrase::new("KRaft controller", "KRaft 控制器")),
    ],
    exempt: &[("kafka-name", Exemption::Address), ("mirrormaker", Exemption::Background)],
    dependencies: &[Step { rank: 110, add: add_to_graph }],
    procedures: procedures::USAGES,
    failures: FAILURES,
    causes: &[
        Cause::new(290, "kafka/single-replica", "kafka-broker", Harm::Any),
        Cause::new(295, "kafka/default-single-replica", "kafka-broker", Harm::Any),
        Cause::new(300, "kafka/internal-topic-single-replica", "kafka-broker", Harm::Outage),
        Cause::new(310, "kafka/weak-acks", "kafka-broker", Harm::Loss),
        Cause::new(320, "kafka/controllers-together", "kafka-controller", Harm::Outage),
    ],
    tunings: TUNINGS,
    config_files: &[(70, rollout::KAFKA_SERVER), (80, rollout::KAFKA_PRODUCER)],
    restarts: rollout::DAEMONS,
    client_keys: rollout::CLIENT_KEYS,
    limits: &[(10, rollout::LIMITS)],
    service_owners: &[("kafka-", StaticPhrase::verbatim("Kafka"))],
    invariants: &[(80, hadr_kafka::invariants::ACTIONS)],
    backups: &[(30, BackupSystem { name: "kafka", roles: &["kafka-broker"] })],
    standby_roles: &[(20, StandbyRole("kafka-broker"))],
    leaders: &[
        Leader { service_prefix: "kafka-", selector: "kraft-leader" },
        Leader { service_prefix: "kafka-", selector: "controller-broker" },
    ],
    size_limits: &[
        SizeLimit { size: "kafka-partitions", max: 1_000 },
        SizeLimit { size: "kafka-idle-partitions", max: 200_000 },
    ],
    ..Integration::of(hadr_kafka::system::SYSTEM, COVERAGE)
};

const FACTS: Facts = Facts {
    services: &[Services::new("kafka", recovery_stores)
        .labelled(80, "Kafka", BROKER)
        .forced_by(20, |_| vec![ForcedCommand::new("kafka-leader-election", "unclean", BROKER)])],
    links: &[
        (60, |links| links.add_stretched_clusters("Kafka", BROKER)),
        (61, |links| links.add_streams("Kafka", MIRRORING)),
    ],
    asynchronous_roles: &[BROKER],
    staffed_mirrors: &[MIRRORING],
    ..Facts::NONE
};

const BROKER: &str = "kafka-broker";

const WIPED_UNDER_KRAFT: Condition = Condition {
    text: "if wiped and restarted under KRaft",
    holds: |plan, fault, process| {
        matches!(fault.kind, hadr_faults::Kind::DiskWipe { .. })
            && plan.has("kafka-controller")
            && plan.restarts(fault, process)
    },
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, Modelled),
        (&[Load, Dns], Modelled),
        (
            &[Clock],
            NotModelled(StaticPhrase::new(
                "election, replica lag and retention timers use the wall clock",
                "选举、副本滞后和数据保留的计时都使用系统时间",
            )),
        ),
    ],
    exceptions: &[
        except(
            &["kafka-broker"],
            &[SlowDisk],
            NotModelled(StaticPhrase::new(
                "a broker waits for its disk before it leads a partition",
                "代理要等磁盘操作完成才能成为分区的主副本",
            )),
        ),
        except(&["kafka-broker", "mirrormaker"], &[Load], NO_CPU),
        except(
            &["kafka-broker"],
            &[LostFiles],
            NotModelled(StaticPhrase::new(
                "a broker does not start until its directory is formatted",
                "数据目录重新格式化之前，代理无法启动",
            )),
        )
        .only(WIPED_UNDER_KRAFT),
    ],
};

const SERVICES: &[Service] = &[
    Service::new("kafka-produce", |view, client| Servers::of(view, client, BROKER).any())
        .during_failover(needs)
        .using(partitions)
        .probed(3, "500ms")
        // Consumers need the offsets topic too.
        .with_companion("kafka-consume"),
    Service::new("kafka-consume", |view, client| Servers::of(view, client, BROKER).any())
        .reading()
        .during_failover(needs)
        .using(|view, client| uses(view, BROKER, Access::Subscribed, vec![client]))
        .probed(2, "500ms"),
    Service::new("kafka-admin", needs).probed(2, "2s"),
];

const FAILURES: &[Failure] = &[
    Failure::new(
        330,
        StaticPhrase::new("Kafka broker crash", "Kafka Broker 进程崩溃"),
        "kafka-broker",
        "partition-leader",
        CRASH,
    ),
    Failure::new(
        340,
        StaticPhrase::new("Kafka broker host loss", "Kafka Broker 主机断电"),
        "kafka-broker",
        "partition-leader",
        HOST,
    ),
    Failure::new(
        350,
        StaticPhrase::new("Kafka controller host loss", "Kafka 控制器主机断电"),
        "kafka-broker",
        "controller-broker",
        HOST,
    )
    .unless("kafka-controller"),
    Failure::new(
        360,
        StaticPhrase::new("KRaft controller crash", "KRaft 控制器进程崩溃"),
        "kafka-controller",
        "kraft-leader",
        CRASH,
    ),
    Failure::new(
        370,
        StaticPhrase::new("KRaft controller host loss", "KRaft 控制器主机断电"),
        "kafka-controller",
        "kraft-leader",
        HOST,
    ),
];

const BROKER_PAUSES: &[Pause] = &[Pause {
    daemon: StaticPhrase::new("Kafka broker", "Kafka Broker"),
    selector: "partition-leader",
    role: BROKER,
    seconds: [5, 8, 15, 30],
}];

const TUNINGS: &[Tuning] = &[
    Tuning {
        risk: 190,
        role: "kafka-controller",
        keys: &[("controller.socket.timeout.ms", "10000", "5000")],
        effect: StaticPhrase::new(
            "brokers give up sooner on a controller that does not respond",
            "Broker 会更快放弃无响应的控制器",
        ),
        caution: StaticPhrase::new(
            "a large metadata change may time out and be sent again",
            "较大的元数据变更可能超时并被重发",
        ),
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 200,
        role: "kafka-broker",
        keys: &[("request.timeout.ms", "10000", "5000")],
        effect: StaticPhrase::new(
            "Kafka clients give up sooner on a broker that does not respond",
            "Kafka 客户端会更快放弃无响应的 Broker",
        ),
        caution: StaticPhrase::new(
            "slow requests are sent again, so every producer must keep idempotence on",
            "慢请求会被重发，因此每个生产者都必须保持幂等性开启",
        ),
        is_allowed: |design, _| is_idempotent(design),
        value: |design, broker, key| {
            let client = design.of_role("kafka-client").next();
            design.effective_value(client.unwrap_or(broker), key)
        },
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 210,
        role: "kafka-broker",
        keys: &[("broker.session.timeout.ms", "9000", "7000")],
        effect: StaticPhrase::new(
            "the KRaft controller detects a failed broker sooner",
            "KRaft 控制器会更快发现故障的 Broker",
        ),
        caution: StaticPhrase::new(
            "a broker that pauses for this long loses its partitions",
            "停顿这么久的 Broker 会失去其分区",
        ),
        pauses: BROKER_PAUSES,
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 220,
        role: "kafka-broker",
        keys: &[("zookeeper.session.timeout.ms", "10000", "6000")],
        effect: StaticPhrase::new(
            "ZooKeeper detects a failed Kafka broker sooner",
            "ZooKeeper 会更快发现故障的 Kafka Broker",
        ),
        caution: StaticPhrase::new(
            "a broker that pauses for this long loses its partitions",
            "停顿这么久的 Broker 会失去其分区",
        ),
        pauses: BROKER_PAUSES,
        ..Tuning::PLAIN
    },
];

/// Kafka advises a request timeout above `replica.lag.time.max.ms`, because a retry duplicates a
/// record. Idempotence removes that reason, and is off with any weaker setting.
fn is_idempotent(design: &Design<'_>) -> bool {
    design.of_role("kafka-client").all(|client| {
        let value = |key| design.effective_value(client, key).text.to_lowercase();
        value("enable.idempotence") == "true"
            && !["0", "1"].contains(&value("acks").as_str())
            && value("retries") != "0"
    })
}

fn add_to_graph(builder: &mut Builder<'_>) {
    let design = builder.design;
    let groups = design.groups("kafka-broker");
    for (group, brokers) in &groups {
        let values = |key| {
            let texts = brokers.iter().map(move |broker| design.effective_value(broker, key).text);
            texts.filter_map(|text| text.parse::<usize>().ok())
        };
        let voters = design.of_role("kafka-controller");
        let voters = Vec::from_iter(voters.filter(|one| one.group.as_deref() == *group));
        let (ensemble, listed) = builder.ensemble_of(brokers[0], "hadr.kafka.zookeeper-servers");
        let quorum = builder.quorum(majority(&voters), &voters).or(ensemble);
        let needs = [quorum, builder.quorum(1, &listed), builder.quorum(1, brokers)];
        let control = builder.service(
            qualified(Phrase::new("Kafka control plane", "Kafka 控制平面"), *group, groups.len()),
            &needs,
        );

        // With rack awareness, a rack has one replica of a partition, however many brokers.
        let factor = values("default.replication.factor").min().unwrap_or(1);
        let min_isr = values("min.insync.replicas").max().unwrap_or(1);
        let mut racks: BTreeMap<String, Vec<&ProcessSpec>> = BTreeMap::new();
        for broker in brokers {
            racks
                .entry(design.effective_value(broker, "broker.rack").text)
                .or_default()
                .push(broker);
        }
        let holders = match racks.contains_key("") || racks.len() < factor {
            true => builder.nodes(brokers),
            false => racks.values().filter_map(|rack| builder.quorum(rack.len(), rack)).collect(),
        };

        let needed = holders.len().saturating_sub(factor.saturating_sub(min_isr));
        let name =
            counted(StaticPhrase::new("Kafka replicas", "Kafka 副本"), min_isr.min(factor), factor);
        let replicas = builder.graph.some_of(Kind::Quorum, name, needed, &holders);
        let needs = [replicas, builder.takeover(brokers, Some(control))].map(Some);
        builder.service(
            qualified(Phrase::new("Kafka writes", "Kafka 写入"), *group, groups.len()),
            &needs,
        );

        // An internal topic without a spare replica needs every broker.
        let written = design.first_of(&["transaction.state.log.min.isr"]);
        let log_min_isr = written.and_then(|setting| setting.value.parse().ok()).unwrap_or(2);
        for (name, key, needed) in [
            (
                Phrase::new("Kafka offset commits", "Kafka 位移提交"),
                "offsets.topic.replication.factor",
                min_isr,
            ),
            (
                Phrase::new("Kafka transactions", "Kafka 事务"),
                "transaction.state.log.replication.factor",
                log_min_isr,
            ),
        ] {
            let mut factors = design.all_of(key).filter(|setting| setting.family == Some("kafka"));
            if factors.any(|it| it.value.parse().is_ok_and(|factor: usize| factor <= needed)) {
                let needs = [builder.quorum(brokers.len(), brokers)];
                builder.service(qualified(name, *group, groups.len()), &needs);
            }
        }
        // So do the copies that a mirror writes to this cluster.
        let mut workers = design.of_role("mirrormaker").filter(|it| it.group.as_deref() == *group);
        let lacks_spare = |worker: &ProcessSpec| {
            let own = design.effective_value(worker, "replication.factor").text;
            own.parse().unwrap_or(factor) <= min_isr
        };
        if workers.any(lacks_spare) {
            let needs = [builder.quorum(brokers.len(), brokers)];
            builder.service(
                qualified(Phrase::new("mirroring", "镜像复制"), *group, groups.len()),
                &needs,
            );
        }
    }
}

fn needs(view: &dyn View, client: &Placed) -> Check {
    Servers::of(view, client, BROKER).through(|broker| {
        let voters = Servers::of(view, broker, "kafka-controller");
        if voters.all.is_empty() {
            zookeeper::needs(view, broker)?;
            let controller = Servers::of(view, broker, BROKER).holder(Role::Active);
            return controller.map_or(may_end("the election of a Kafka controller"), |_| Ok(()));
        }
        voters.quorum()?;
        voters.disks()?;
        voters.leader(Role::Active).map(drop)
    })
}

fn partitions<'a>(view: &'a dyn View, client: &'a Placed) -> Vec<Use<'a>> {
    let waits_for_all = client.config.get(ACKS) == Acks::All;
    let access = if waits_for_all { Access::Replicated } else { Access::Single };
    uses(view, BROKER, access, vec![client])
}

const MIRRORING: Mirroring = Mirroring { role: "mirrormaker", server: BROKER };

fn recovery_stores(finder: Finder<'_>, _service: &str, group: Group<'_>) -> Vec<Store> {
    let order = finder.failover_order(BROKER, group);
    let links = finder.streams(MIRRORING, |group| group);
    let parts =
        |group| vec![finder.serving(BROKER, group), finder.serving("kafka-controller", group)];
    vec![finder.replicated("kafka", &order, &links, parts)]
}
