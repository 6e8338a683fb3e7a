//! The safe order of changes to etcd's members.
//!
//! Based on etcd's guide "Runtime reconfiguration".

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &CHANGE_MEMBERS,
        &["etcd/too-few-members", "etcd/even-members", "etcd/quorum-in-one-domain"],
    )
    .adding(&["etcd"]),
    Usage::new(&CHANGE_MEMBERS, TOO_MANY).only_if(|design, _| is_oversized(design, "etcd")),
];

const CHANGE_MEMBERS: Procedure = Procedure {
    title: StaticPhrase::new("add, move or remove etcd members", "添加、迁移或移除 etcd 成员"),
    hazard: StaticPhrase::new(
        "Editing initial-cluster changes no existing cluster, and the new members can form an \
         empty one.",
        "修改 initial-cluster 不会改变现有集群，新成员反而可能组成一个空集群。",
    ),
    steps: &[
        StaticPhrase::new(
            "Run `etcdctl snapshot save FILE`. Check that every member is healthy, and that the \
             new host can reach their peer URLs. Change one member at a time.",
            "运行 `etcdctl snapshot save FILE`。确认每个成员都健康，\
             且新主机能访问它们的对等地址。每次只变更一个成员。",
        ),
        StaticPhrase::new(
            "Run `etcdctl member add NAME --peer-urls=URL --learner`, which needs etcd 3.4.",
            "运行 `etcdctl member add NAME --peer-urls=URL --learner`（需要 etcd 3.4）。",
        ),
        StaticPhrase::new(
            "Start the new member with an empty data directory and the settings that this \
             prints, including initial-cluster-state=existing.",
            "以空的数据目录和该命令输出的配置启动新成员，包括 initial-cluster-state=existing。",
        ),
        StaticPhrase::new(
            "Once it has caught up, run `etcdctl member promote ID`.",
            "等它追平之后，运行 `etcdctl member promote ID`。",
        ),
        StaticPhrase::new(
            "Update the clients' endpoints. Only then remove an old member, with `etcdctl member \
             remove ID`.",
            "更新客户端的地址列表，然后才用 `etcdctl member remove ID` 移除旧成员。",
        ),
    ],
    tried_on: None,
};
