//! The safe orders of changes to HBase's daemons and directories.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::{ADD_STATELESS_SERVER, Usage};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &ADD_STATELESS_SERVER,
        &["hbase/one-master", "hbase/one-regionserver", "hbase/masters-together"],
    )
    .adding(&["hbase-master", "hbase-regionserver"]),
    Usage::new(&MOVE_TO_HDFS, &["hbase/standalone", "hbase/local-directory"]),
];

const MOVE_TO_HDFS: Procedure = Procedure {
    title: StaticPhrase::new(
        "move HBase to HDFS and an external ZooKeeper",
        "把 HBase 迁到 HDFS 和外部 ZooKeeper",
    ),
    hazard: StaticPhrase::new(
        "With a new hbase.rootdir, HBase starts without its tables.",
        "换用新的 hbase.rootdir 后，HBase 启动时将没有任何表。",
    ),
    steps: &[
        StaticPhrase::new(
            "Stop the clients, flush every table, and stop HBase cleanly.",
            "停止客户端，刷写每张表，再正常停止 HBase。",
        ),
        StaticPhrase::new(
            "Copy the root and WAL directories to HDFS with the same owner, and keep the \
             originals.",
            "把根目录和 WAL 目录复制到 HDFS，属主保持不变，并保留原目录。",
        ),
        StaticPhrase::new(
            "Change the settings on every host. Start the Master and the RegionServers, and \
             check the tables before the clients start.",
            "修改每台主机的配置。启动 Master 和 RegionServer，检查各表之后再启动客户端。",
        ),
    ],
    tried_on: None,
};
