//! Cases for JournalNode and ZooKeeper keys.

use super::{KILLED, SmallCase};

/// A failover in which all JournalNodes are paused at the given tracepoint.
macro_rules! silent_at {
    ($name:literal, $mark:literal) => {
        SmallCase {
            name: $name,
            faults: concat!(
                r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "2s"
until = "never"
[[fault]]
kind = "stop"
target = "journalnode"
on = { mark = ""#,
                $mark,
                r#"" }
for = "3m"
"#
            ),
            ..KILLED
        }
    };
}

pub(super) const CASES: &[SmallCase] = &[
    SmallCase {
        name: "raft-zookeeper",
        roles: "zookeeper = 3\n[topology.replace]\nzookeeper = \"zookeeper-raft\"\n",
        load: "[[workload]]\nservice = \"zk-write\"\nclients = 6\npace = \"1s\"\n",
        faults: "[[fault]]\nkind = \"kill\"\ntarget = \"zk-leader\"\nat = \"2s\"\nfor = \"9s\"\n",
        ..KILLED
    },
    SmallCase {
        name: "disk-full",
        config: &[("hdfs", "dfs.namenode.edits.dir.minimum", "0")],
        faults: r#"
[[fault]]
kind = "disk-full"
target = "active-namenode"
at = "2s"
for = "20s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "small-buffer",
        config: &[("hdfs", "hadr.namenode.edit-buffer", "256")],
        ..KILLED
    },
    SmallCase {
        name: "jn-behind",
        horizon: "130s",
        config: &[
            ("hdfs", "dfs.ha.log-roll.period", "10"),
            ("hdfs", "dfs.ha.tail-edits.period", "5"),
        ],
        faults: r#"
[[fault]]
kind = "kill"
target = "jn1"
at = "2s"
for = "40s"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "120s"
until = "never"
"#,
        ..KILLED
    },
    SmallCase {
        name: "jn-majority",
        faults: r#"
[[fault]]
kind = "kill"
target = "jn1"
at = "2s"
for = "15s"
[[fault]]
kind = "kill"
target = "jn2"
at = "2.5s"
for = "25s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "bootstrap",
        faults: r#"
[[fault]]
kind = "disk-wipe"
target = "standby-namenode"
at = "2s"
for = "1s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "jn-power",
        horizon: "80s",
        faults: r#"
[[fault]]
kind = "power-loss"
target = "jn-majority"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    SmallCase {
        name: "jn-wiped",
        faults: r#"
[[fault]]
kind = "disk-wipe"
target = "jn-majority"
at = "2s"
for = "1s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "jn-stop-loaded",
        load: r#"
[[workload]]
service = "hdfs-meta-write"
clients = 2
threads = 20
rate = "2000/s"
"#,
        faults: r#"
[[fault]]
kind = "stop"
target = "jn1"
at = "1s"
for = "6s"
"#,
        ..KILLED
    },
    silent_at!("silent-new-epoch", "qjm/new-epoch:sent"),
    silent_at!("silent-prepare", "qjm/prepare-recovery:sent"),
    silent_at!("silent-accept", "qjm/accept-recovery:sent"),
    silent_at!("silent-finalize", "qjm/recovery-finalize:sent"),
    silent_at!("silent-select", "qjm/recovered"),
    silent_at!("silent-start", "qjm/start-segment:sent"),
    SmallCase {
        name: "silent-stream",
        faults: r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "2s"
until = "never"
[[fault]]
kind = "stop"
target = "journalnode"
on = { mark = "qjm/recovered", after = "300us" }
for = "3m"
"#,
        ..KILLED
    },
    SmallCase {
        name: "dark-stream",
        faults: r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "2s"
until = "never"
[[fault]]
kind = "isolate"
target = "journalnode"
on = { mark = "qjm/recovered", after = "300us" }
for = "3m"
"#,
        ..KILLED
    },
    SmallCase {
        name: "cache",
        horizon: "60s",
        config: &[
            ("hdfs", "dfs.ha.tail-edits.in-progress", "true"),
            ("hdfs", "dfs.ha.tail-edits.period", "20"),
            ("hdfs", "dfs.journalnode.edit-cache-size.fraction", "0.01"),
            ("hdfs", "hadr.journalnode.heap", "67108864"),
        ],
        load: r#"
[[workload]]
service = "hdfs-meta-write"
clients = 2
threads = 4
rate = "400/s"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "40s"
until = "never"
"#,
        ..KILLED
    },
    SmallCase {
        name: "graceful-hung",
        faults: r#"
[[fault]]
kind = "stop"
target = "active-namenode"
at = "2s"
for = "30s"
[[fault]]
kind = "admin"
command = "haadmin-failover"
target = "active-namenode"
at = "3s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "zk-twice",
        horizon: "80s",
        faults: r#"
[[fault]]
kind = "kill"
target = "zk-leader"
at = "2s"
for = "60s"
[[fault]]
kind = "kill"
target = "zookeeper"
on = { claimed = "controller" }
for = "60s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "zk-large-tree",
        faults: r#"
[sizes]
zk-tree-bytes = 50000000
[[fault]]
kind = "kill"
target = "zookeeper"
at = "2s"
for = "1s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "zk",
        horizon: "1m",
        roles: "zookeeper = 3\n",
        config: &[
            ("hdfs", "dfs.ha.automatic-failover.enabled", "false"),
            ("zookeeper", "snapCount", "1000"),
        ],
        load: r#"
[[workload]]
service = "zk-write"
clients = 1
threads = 3
pace = "5ms"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "zk-follower"
at = "2s"
for = "4s"
[[fault]]
kind = "power-loss"
target = "zk-leader"
at = "12s"
for = "4s"
"#,
    },
    // zk1 presents no principal, so it can follow only while the others require none.
    SmallCase {
        name: "zk-sasl",
        horizon: "5s",
        roles: "zookeeper = 3\n[override.zk1]\nquorum.auth.learnerRequireSasl = false\n\
                quorum.auth.serverRequireSasl = false\n",
        config: &[
            ("hdfs", "dfs.ha.automatic-failover.enabled", "false"),
            ("zookeeper", "quorum.auth.enableSasl", "true"),
            ("zookeeper", "quorum.auth.learnerRequireSasl", "true"),
        ],
        load: "",
        faults: "",
    },
    SmallCase {
        name: "zk-owner",
        horizon: "20s",
        roles: "zookeeper = 3\nzk-owner = 1\nzk-watcher = 1\n",
        config: &[("hdfs", "dfs.ha.automatic-failover.enabled", "false")],
        load: "",
        faults: r#"
[[fault]]
kind = "kill"
target = "zk-owner"
at = "2s"
until = "never"
"#,
    },
    SmallCase {
        name: "zk-majority",
        horizon: "1m",
        faults: r#"
[[fault]]
kind = "kill"
target = "zk-majority"
at = "2s"
for = "40s"
"#,
        ..KILLED
    },
    SmallCase {
        name: "zk-voter-restarts",
        horizon: "1m",
        roles: "zookeeper = 3\n",
        config: &[("hdfs", "dfs.ha.automatic-failover.enabled", "false")],
        load: r#"
[[workload]]
service = "zk-write"
clients = 2
pace = "50ms"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "zk-leader"
at = "2s"
until = "never"
[[fault]]
kind = "kill"
target = "zk1"
on = { mark = "zk/leading" }
for = "2s"
"#,
    },
    SmallCase {
        name: "zk-winner-dies",
        horizon: "1m",
        roles: "zookeeper = 3\n",
        config: &[("hdfs", "dfs.ha.automatic-failover.enabled", "false")],
        load: r#"
[[workload]]
service = "zk-write"
clients = 2
pace = "50ms"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "zk-leader"
at = "2s"
until = "never"
[[fault]]
kind = "power-loss"
target = "zk3"
on = { mark = "zk/elected" }
for = "30s"
"#,
    },
];
