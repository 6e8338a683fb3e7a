//! The safe orders of changes to the ResourceManagers.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] = &[Usage::new(
    &CHANGE_MANAGERS,
    &["yarn/ha-disabled", "yarn/ha-incomplete", "yarn/manual-failover", "yarn/same-host"],
)
.adding(&["resourcemanager"])];

const CHANGE_MANAGERS: Procedure = Procedure {
    title: StaticPhrase::new(
        "add or move a ResourceManager, or enable its failover",
        "添加或迁移 ResourceManager，或开启其故障切换",
    ),
    hazard: StaticPhrase::new(
        "A ResourceManager with the old settings takes no part in the election, so two can be \
         active.",
        "使用旧配置的 ResourceManager 不参加选举，因此可能出现两个主节点。",
    ),
    steps: &[
        StaticPhrase::new(
            "Unless the ResourceManager already recovers from ZooKeeper, stop submissions and \
             let the applications finish, because they would be lost.",
            "除非 ResourceManager 已能从 ZooKeeper 恢复，否则先停止提交并等应用结束，\
             以免它们丢失。",
        ),
        StaticPhrase::new("Stop every ResourceManager.", "停止每个 ResourceManager。"),
        StaticPhrase::new(
            "On every server and client, set the cluster ID, the ResourceManagers' IDs and \
             hosts, hadoop.zk.address, and recovery with ZKRMStateStore. Copy the scheduler's \
             files to the new host.",
            "在每台服务器和客户端上设置集群 ID、各 ResourceManager 的 ID \
             和主机、hadoop.zk.address，以及基于 ZKRMStateStore 的恢复。\
             把调度器的文件复制到新主机。",
        ),
        StaticPhrase::new(
            "Start the ResourceManagers, and check that `yarn rmadmin -getAllServiceState` shows \
             one active.",
            "启动 ResourceManager，确认 `yarn rmadmin -getAllServiceState` 显示一个主节点。",
        ),
        StaticPhrase::new(
            "Restart the NodeManagers one at a time, and then the clients, so that they know \
             both addresses.",
            "逐个重启 NodeManager，再重启客户端，使它们知道两个地址。",
        ),
    ],
    tried_on: None,
};
