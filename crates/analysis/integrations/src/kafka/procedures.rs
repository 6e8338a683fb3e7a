//! The safe orders of changes to Kafka's controllers, brokers and replicas.
//!
//! Based on "KRaft" in Kafka's operations guide.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &CHANGE_CONTROLLERS,
        &["kafka/few-controllers", "kafka/even-controllers", "kafka/controllers-together"],
    )
    .adding(&["kafka-controller"]),
    Usage::new(&CHANGE_CONTROLLERS, TOO_MANY)
        .only_if(|design, _| is_oversized(design, "kafka-controller")),
    Usage::new(&RECONCILE_VOTERS, &["kafka/voters-differ"]),
    Usage::new(&ADD_BROKERS, &["kafka/site-loss-stops-topic"]).adding(&["kafka-broker"]),
    Usage::new(
        &ADD_BROKERS,
        &[
            "kafka/single-replica",
            "kafka/default-single-replica",
            "kafka/no-spare-replica",
            "kafka/min-isr-one",
        ],
    )
    .only_if(|design, _| design.of_role("kafka-broker").count() < 3),
    Usage::new(&CHANGE_ADDRESS, &["kafka/same-address"]),
];

const CHANGE_CONTROLLERS: Procedure = Procedure {
    title: StaticPhrase::new(
        "add, move or remove KRaft controllers",
        "添加、迁移或移除 KRaft 控制器",
    ),
    hazard: StaticPhrase::new(
        "Empty controllers that are added to controller.quorum.voters can elect a leader without \
         the metadata.",
        "加入 controller.quorum.voters 的空控制器可能选出没有元数据的主节点。",
    ),
    steps: &[
        StaticPhrase::new(
            "Back up the metadata directory. Run `kafka-features.sh --bootstrap-controller \
             HOST:PORT describe`.",
            "备份元数据目录。运行 `kafka-features.sh --bootstrap-controller HOST:PORT describe`。",
        ),
        StaticPhrase::new(
            "If kraft.version is 0 or absent, the voters cannot change. Upgrade to Kafka 4.1 or \
             later, raise kraft.version to 1, and replace controller.quorum.voters with \
             controller.quorum.bootstrap.servers on every node.",
            "若 kraft.version 为 0 或不存在，投票者无法变更。须升级到 Kafka 4.1 或更高版本，把 \
             kraft.version 提高到 1，并在每个节点上用 controller.quorum.bootstrap.servers 替换 \
             controller.quorum.voters。",
        ),
        StaticPhrase::new(
            "Format one new controller with `kafka-storage.sh format --cluster-id ID --config \
             FILE --no-initial-controllers`, and start it.",
            "用 `kafka-storage.sh format --cluster-id ID --config FILE --no-initial-controllers` \
             格式化一个新控制器，并启动它。",
        ),
        StaticPhrase::new(
            "Once `kafka-metadata-quorum.sh` shows with describe --replication that it has \
             caught up, run that tool's add-controller with the new controller's file. Repeat \
             for each controller.",
            "等 `kafka-metadata-quorum.sh` 的 describe --replication 显示它已追平，\
             再以新控制器的配置文件运行该工具的 add-controller。对每个控制器重复此步。",
        ),
        StaticPhrase::new(
            "Update controller.quorum.bootstrap.servers. Remove an old controller with that \
             tool's remove-controller before you stop it.",
            "更新 controller.quorum.bootstrap.servers。停止旧控制器之前，先用该工具的 \
             remove-controller 移除它。",
        ),
    ],
    tried_on: None,
};

const RECONCILE_VOTERS: Procedure = Procedure {
    title: StaticPhrase::new("give the controllers the same voters", "让各控制器使用相同的投票者"),
    hazard: StaticPhrase::new(
        "Controllers with different voters may have written different metadata logs.",
        "投票者不同的控制器可能已写出不同的元数据日志。",
    ),
    steps: &[
        StaticPhrase::new(
            "Find the controllers whose log the brokers follow, with describe --status of \
             `kafka-metadata-quorum.sh`.",
            "用 `kafka-metadata-quorum.sh` 的 describe --status 找出 Broker 所跟随的控制器。",
        ),
        StaticPhrase::new(
            "Stop the other controllers, and back up the metadata directory of every controller.",
            "停止其他控制器，并备份每个控制器的元数据目录。",
        ),
        StaticPhrase::new(
            "Correct one of the others, start it, and wait until it has caught up before the \
             next. Controllers with an empty log must never be a majority of those that run.",
            "改正其中一个并启动它，等它追平之后再处理下一个。\
             日志为空的控制器绝不能在运行的控制器中占多数。",
        ),
    ],
    tried_on: None,
};

const ADD_BROKERS: Procedure = Procedure {
    title: StaticPhrase::new("add Kafka brokers and replicas", "添加 Kafka Broker 和副本"),
    hazard: StaticPhrase::new(
        "Existing partitions get no replica on a new broker, and a higher min.insync.replicas \
         then rejects their writes.",
        "已有分区不会在新 Broker 上获得副本，此时调高 min.insync.replicas 会使其写入被拒绝。",
    ),
    steps: &[
        StaticPhrase::new(
            "Start each new broker with an ID of its own and an empty log directory. With KRaft, \
             first format that with the existing cluster's ID.",
            "以各自的 ID 和空的日志目录启动每个新 Broker。使用 KRaft 时，先用现有集群的 ID \
             格式化该目录。",
        ),
        StaticPhrase::new(
            "Add replicas to the existing topics, including the internal ones, with \
             `kafka-reassign-partitions.sh`. Wait until all are in sync.",
            "用 `kafka-reassign-partitions.sh` 为已有主题（包括内部主题）增加副本，\
             并等待全部同步。",
        ),
        StaticPhrase::new(
            "Only then raise the default replication factors and min.insync.replicas, and add \
             the brokers to the clients' bootstrap.servers.",
            "然后才调高默认副本数和 min.insync.replicas，并把新 Broker 加入客户端的 \
             bootstrap.servers。",
        ),
    ],
    tried_on: None,
};

const CHANGE_ADDRESS: Procedure = Procedure {
    title: StaticPhrase::new("change a broker's advertised address", "修改 Broker 公布的地址"),
    hazard: StaticPhrase::new(
        "Clients and other brokers use a new address at once, even if they cannot reach it.",
        "客户端和其他 Broker 会立即使用新地址，即使无法访问它。",
    ),
    steps: &[
        StaticPhrase::new(
            "Check that clients and brokers can resolve and reach the new address, and that the \
             broker's certificate covers it.",
            "确认客户端和 Broker 都能解析并访问新地址，且该 Broker 的证书包含它。",
        ),
        StaticPhrase::new(
            "Restart one broker with it, and keep its ID and log directories. Wait until no \
             partition is under-replicated before the next.",
            "以新地址重启一个 Broker，保留其 ID 和日志目录。等到没有分区缺少副本，再处理下一个。",
        ),
    ],
    tried_on: None,
};
