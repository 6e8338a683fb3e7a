//! The safe orders of changes to HBase's daemons and directories.

use hadr_check::Procedure;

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
    title: "move HBase to HDFS and an external ZooKeeper",
    hazard: "With a new hbase.rootdir, HBase starts without its tables.",
    steps: &[
        "Stop the clients, flush every table, and stop HBase cleanly.",
        "Copy the root and WAL directories to HDFS with the same owner, and keep the originals.",
        "Change the settings on every host. Start the Master and the RegionServers, and check the \
         tables before the clients start.",
    ],
    tried_on: None,
};
