//! The safe order of changes to Kudu's masters.
//!
//! Based on the migration to multiple masters with `kudu master add`.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(&CHANGE_MASTERS, &["kudu/few-masters", "kudu/even-masters"]),
    Usage::new(&CHANGE_MASTERS, TOO_MANY)
        .only_if(|design, _| is_oversized(design, "kudu-master"))
        .adding(&["kudu-master"]),
];

const CHANGE_MASTERS: Procedure = Procedure {
    title: StaticPhrase::new("add or remove Kudu masters", "添加或移除 Kudu Master"),
    hazard: StaticPhrase::new(
        "Empty Kudu masters that start together can form a new catalog without any tables.",
        "同时启动的空 Master 可能组成一个没有任何表的新目录。",
    ),
    steps: &[
        StaticPhrase::new(
            "Check the cluster with `kudu cluster ksck MASTERS`. A single master must run with \
             its own address in --master_addresses.",
            "用 `kudu cluster ksck MASTERS` 检查集群。单个 Master 必须在 --master_addresses \
             中写明自己的地址。",
        ),
        StaticPhrase::new(
            "On one new host, run `kudu master add MASTERS NEW --fs_wal_dir=DIR \
             --fs_data_dirs=DIRS`. To remove a master, run `kudu master remove MASTERS OLD`.",
            "在一台新主机上运行 `kudu master add MASTERS NEW --fs_wal_dir=DIR \
             --fs_data_dirs=DIRS`。要移除 Master，则运行 `kudu master remove MASTERS OLD`。",
        ),
        StaticPhrase::new(
            "Update --master_addresses on all masters. Restart the present ones one at a time, \
             and start the new one. Repeat from step 2 for each further master.",
            "更新所有 Master 的 --master_addresses。逐个重启现有的 Master，再启动新的。\
             每增加一个 Master，都从第 2 步重复。",
        ),
        StaticPhrase::new(
            "Update --tserver_master_addrs, and restart the tablet servers one at a time.",
            "更新 --tserver_master_addrs，并逐台重启 Tablet 服务器。",
        ),
        StaticPhrase::new(
            "Update the clients, and the property kudu.master_addresses of the Metastore's tables.",
            "更新客户端，以及 Metastore 中各表的 kudu.master_addresses 属性。",
        ),
    ],
    tried_on: None,
};
