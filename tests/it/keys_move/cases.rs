//! Cases: small clusters under little load, and what happens to each.
//!
//! Here: their texts, and a run with one key set.
//! Never here: which key matters in which.
//! Modelled on: `scenarios/cases`, shortened.

use std::collections::BTreeMap;
use std::sync::Arc;

use hadr::runner::{Session, Watch};
use hadr::scenario::{Complaint, Document, FileReader, Scenario, Vocabulary, load};
use hadr::systems::Registry;

/// A small cluster under little load, and what happens to it.
pub(super) struct Small {
    pub(super) name: &'static str,
    horizon: &'static str,
    roles: &'static str,
    /// Section, key, value.
    config: &'static [(&'static str, &'static str, &'static str)],
    load: &'static str,
    faults: &'static str,
}

const TWO: &str = "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\n";

const LOAD: &str = r#"
[[workload]]
service = "hdfs-meta-write"
clients = 2
rate = "10/s"
[[workload]]
service = "hdfs-meta-read"
clients = 1
rate = "5/s"
"#;

const METADATA: &str = r#"
[[workload]]
service = "hms-alter"
clients = 2
pace = "1s"
[[workload]]
service = "sql-describe"
clients = 2
pace = "300ms"
[[workload]]
service = "sql-first-query"
clients = 2
threads = 3
pace = "500ms"
[[workload]]
service = "sql-query"
clients = 1
pace = "2s"
"#;

const QUERIES: &str = r#"
[[workload]]
service = "sql-query"
clients = 4
pace = "200ms"
"#;

const FILES: &str = r#"
[[workload]]
service = "hdfs-write"
clients = 4
pace = "500ms"
[[workload]]
service = "hdfs-read"
clients = 2
pace = "500ms"
"#;

const DDL: &str = r#"
[[workload]]
service = "hms-ddl"
clients = 6
pace = "200ms"
"#;

const UPSERTS: &str = r#"
[[workload]]
service = "kudu-upsert"
clients = 4
rate = "20/s"
"#;

const POSTGRES: &str = "zookeeper = 1\ndatabase = 3\ndatabase-address = 1\nmetastore = 1\n\
                        [topology.replace]\ndatabase = \"postgresql\"\n";

const MHA: &str = "database = 3\ndatabase-address = 1\nmasterha-manager = 1\nmetastore = 1\n";

const MHA_RESTARTS: &str = "database = 3\nmasterha-manager = 1\nmetastore = 1\n\
                            [topology.restart]\nmasterha-manager = \"systemd\"\n\
                            [override.db1]\nignore_fail = 1\n";

const KILL: &str = r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "2s"
until = "never"
"#;

const KILL_LATE: &str = r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "110s"
until = "never"
"#;

/// A promotion, and all JournalNodes fall silent at one of its steps.
macro_rules! silent_at {
    ($name:literal, $mark:literal) => {
        Small {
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

const INSERTS: &str = r#"
[[workload]]
service = "hive-insert"
clients = 2
pace = "12s"
"#;

/// A plain failover.
pub(super) const KILLED: Small =
    Small { name: "kill", horizon: "40s", roles: TWO, config: &[], load: LOAD, faults: KILL };

/// The first is the plain one.
pub(super) const CASES: &[Small] = &[
    KILLED,
    Small {
        name: "datanode-silent",
        horizon: "4m",
        roles: "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\ndatanode = 6\n",
        config: &[
            ("hdfs", "dfs.client.socket-timeout", "10000"),
            ("hdfs", "dfs.namenode.avoid.read.stale.datanode", "true"),
            ("hdfs", "dfs.namenode.avoid.write.stale.datanode", "true"),
            ("hdfs", "dfs.namenode.heartbeat.recheck-interval", "10000"),
        ],
        load: FILES,
        faults: r#"
[[fault]]
kind = "silence"
target = "dn1"
at = "2s"
for = "100s"
[[fault]]
kind = "kill"
target = "dn2"
at = "75s"
until = "never"
"#,
    },
    Small {
        name: "writer-dies",
        horizon: "150s",
        roles: "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\ndatanode = 3\n",
        config: &[
            ("hdfs", "dfs.client.block.write.replace-datanode-on-failure.policy", "ALWAYS"),
            ("hdfs", "dfs.namenode.safemode.extension", "0"),
            ("hdfs", "hadr.client.file-bytes", "134217728"),
        ],
        load: FILES,
        faults: r#"
[[fault]]
kind = "kill"
target = "actor"
on = { mark = "hdfs-client/streaming", nth = 10 }
until = "never"
[[fault]]
kind = "kill"
target = "dn1"
on = { mark = "hdfs-client/streaming", nth = 20, after = "1ms" }
until = "never"
[[fault]]
kind = "kill"
target = "dn2"
on = { mark = "hdfs-client/streaming", nth = 20, after = "1ms" }
until = "never"
"#,
    },
    Small {
        name: "datanodes-away",
        horizon: "70s",
        roles: "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\ndatanode = 3\n",
        config: &[("hdfs", "dfs.namenode.safemode.extension", "0")],
        load: FILES,
        faults: r#"
[[fault]]
kind = "kill"
target = "datanode"
at = "2s"
for = "25s"
"#,
    },
    Small {
        name: "calm",
        horizon: "2m",
        config: &[
            ("hdfs", "dfs.ha.log-roll.period", "10"),
            ("hdfs", "dfs.ha.tail-edits.period", "5"),
            ("hdfs", "dfs.namenode.checkpoint.period", "30"),
            ("hdfs", "dfs.namenode.checkpoint.check.period", "10"),
        ],
        faults: KILL_LATE,
        ..KILLED
    },
    Small {
        name: "busy",
        horizon: "2m",
        config: &[
            ("hdfs", "dfs.namenode.checkpoint.txns", "800"),
            ("hdfs", "dfs.namenode.checkpoint.check.period", "10"),
            ("hdfs", "dfs.namenode.edit.log.autoroll.check.interval.ms", "20000"),
            ("hdfs", "dfs.ha.tail-edits.period", "5"),
        ],
        faults: KILL_LATE,
        ..KILLED
    },
    Small {
        name: "in-progress",
        horizon: "70s",
        config: &[
            ("hdfs", "dfs.ha.tail-edits.in-progress", "true"),
            ("hdfs", "dfs.ha.tail-edits.period", "20"),
        ],
        faults: r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "50s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "bounce",
        faults: r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "2s"
for = "5s"
"#,
        ..KILLED
    },
    Small {
        name: "hang",
        horizon: "80s",
        faults: r#"
[[fault]]
kind = "stop"
target = "active-namenode"
at = "2s"
for = "75s"
"#,
        ..KILLED
    },
    Small {
        name: "hang-fresh",
        horizon: "60s",
        load: r#"
[[workload]]
service = "hdfs-meta-write"
clients = 1
rate = "1/s"
fresh = true
"#,
        faults: r#"
[[fault]]
kind = "stop"
target = "active-namenode"
at = "2s"
for = "40s"
"#,
        ..KILLED
    },
    Small {
        name: "power",
        horizon: "130s",
        load: r#"
[[workload]]
service = "hdfs-meta-write"
clients = 2
rate = "10/s"
[[workload]]
service = "hdfs-meta-write"
clients = 1
rate = "1/s"
fresh = true
"#,
        faults: r#"
[[fault]]
kind = "power-loss"
target = "active-namenode"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "power-3.3",
        horizon: "100s",
        config: &[("core", "profile", "hadoop-3.3"), ("hdfs", "profile", "hadoop-3.3")],
        faults: r#"
[[fault]]
kind = "power-loss"
target = "active-namenode"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "ssh",
        config: &[
            ("hdfs", "dfs.ha.fencing.methods", "sshfence\nshell(/bin/true)"),
            ("hdfs", "dfs.ha.fencing.ssh.private-key-files", "/id"),
        ],
        ..KILLED
    },
    Small {
        name: "ssh-power",
        horizon: "80s",
        config: &[
            ("hdfs", "dfs.ha.fencing.methods", "sshfence\nshell(/bin/true)"),
            ("hdfs", "dfs.ha.fencing.ssh.private-key-files", "/id"),
        ],
        faults: r#"
[[fault]]
kind = "power-loss"
target = "active-namenode"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "safe-mode",
        config: &[("hdfs", "dfs.namenode.safemode.min.datanodes", "1")],
        ..KILLED
    },
    Small {
        name: "three-namenodes",
        horizon: "70s",
        roles: "zookeeper = 3\njournalnode = 3\nnamenode = 3\nzkfc = 3\n",
        config: &[
            ("hdfs", "dfs.ha.log-roll.period", "5"),
            ("hdfs", "dfs.ha.tail-edits.period", "2"),
        ],
        faults: r#"
[[fault]]
kind = "stop"
target = "active-namenode"
at = "2s"
for = "45s"
"#,
        ..KILLED
    },
    Small {
        name: "checkpoint-hang",
        horizon: "2m",
        config: &[
            ("hdfs", "dfs.ha.log-roll.period", "10"),
            ("hdfs", "dfs.ha.tail-edits.period", "5"),
            ("hdfs", "dfs.namenode.checkpoint.period", "20"),
            ("hdfs", "dfs.namenode.checkpoint.check.period", "10"),
        ],
        faults: r#"
[[fault]]
kind = "stop"
target = "active-namenode"
on = { mark = "nn/checkpoint-saved" }
for = "40s"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "110s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "secondary",
        horizon: "2m",
        roles: "namenode = 1\nsecondary-namenode = 1\nfsimage-backup = 1\n",
        config: &[
            ("hdfs", "dfs.ha.automatic-failover.enabled", "false"),
            ("hdfs", "dfs.namenode.checkpoint.period", "30"),
            ("hdfs", "dfs.namenode.checkpoint.check.period", "10"),
            ("hdfs", "hadr.fsimage-backup.period", "40s"),
        ],
        faults: r#"
[[fault]]
kind = "kill"
target = "namenode"
at = "60s"
for = "5s"
"#,
        ..KILLED
    },
    Small {
        name: "files-removed",
        horizon: "6m",
        roles: "namenode = 1\ndatanode = 1\nsnapshot-policy = 1\n",
        config: &[
            ("core", "fs.trash.interval", "3"),
            ("hdfs", "dfs.ha.automatic-failover.enabled", "false"),
            ("hdfs", "hadr.snapshot-policy.interval", "60"),
            ("hdfs", "hadr.snapshot-policy.kept", "2"),
        ],
        load: r#"
[[workload]]
service = "hdfs-write"
clients = 1
rate = "1/s"
"#,
        faults: r#"
[[fault]]
kind = "admin"
command = "hdfs-dfs-rm-written"
at = "60s"
[[fault]]
kind = "admin"
command = "hdfs-restore-written"
at = "330s"
"#,
    },
    Small {
        name: "dual-ingest",
        horizon: "60s",
        roles: r#"namenode = [{ count = 1, group = "a" }, { count = 1, group = "b" }]
datanode = [{ count = 1, group = "a" }, { count = 1, group = "b" }]
"#,
        config: &[
            ("hdfs", "dfs.ha.automatic-failover.enabled", "false"),
            ("hdfs", "hadr.dual-ingest.other", "b"),
        ],
        load: r#"
[override.client2]
hadr.dual-ingest.other = "a"
[[workload]]
service = "hdfs-write"
clients = 1
pace = "1s"
group = "a"
[[workload]]
service = "hdfs-write"
clients = 1
pace = "1s"
group = "b"
"#,
        faults: KILL,
    },
    Small {
        name: "sites",
        horizon: "6m",
        roles: r#"namenode = [{ count = 1, group = "a" }, { count = 1, group = "b" }]
datanode = [{ count = 1, group = "a" }, { count = 1, group = "b" }]
distcp = { count = 1, group = "b" }
namenode-name = { count = 1, group = "data" }
site-failover = { count = 1, group = "data" }
database = 2
metastore = 1
"#,
        config: &[
            ("hdfs", "dfs.ha.automatic-failover.enabled", "false"),
            ("hdfs", "hadr.distcp.source", "a"),
            ("hdfs", "hadr.distcp.interval", "20"),
            ("hdfs", "hadr.distcp.start", "3"),
            ("hdfs", "hadr.distcp.start-min", "1"),
            ("sites", "hadr.site-failover.nameservices", "a,b"),
            ("sites", "hadr.site-failover.databases", "db2"),
            ("sites", "hadr.site-failover.check-interval", "5"),
            ("sites", "hadr.site-failover.answer", "5"),
            ("sites", "hadr.site-failover.decision", "5"),
            ("sites", "hadr.site-failover.step", "5"),
            ("sites", "hadr.site-failover.name-ttl", "10"),
        ],
        load: r#"
[[workload]]
service = "hdfs-write"
clients = 2
rate = "1/s"
group = "data"
[[workload]]
service = "hms-ddl"
clients = 2
pace = "2s"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "nn1"
at = "70s"
until = "never"
[[fault]]
kind = "kill"
target = "db1"
at = "70s"
until = "never"
"#,
    },
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
        name: "dark-stream",
        faults: r#"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "2s"
until = "never"
[[fault]]
kind = "silence"
target = "journalnode"
on = { mark = "qjm/recovered", after = "300us" }
for = "3m"
"#,
        ..KILLED
    },
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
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
    Small {
        name: "metastore-dies",
        horizon: "50s",
        roles: "database = 1\nmetastore = 2\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "hms1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "metastores-die",
        horizon: "50s",
        roles: "database = 1\nmetastore = 2\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "metastore"
at = "2s"
for = "20s"
"#,
        ..KILLED
    },
    Small {
        name: "metastore-silent",
        horizon: "12m",
        roles: "database = 1\nmetastore = 2\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "silence"
target = "hms1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "hive-writer-silent",
        horizon: "9m",
        roles: "database = 1\nmetastore = 2\n",
        config: &[
            ("hive", "metastore.client.socket.timeout", "60"),
            ("hive", "metastore.housekeeping.threads.on", "true"),
        ],
        load: INSERTS,
        faults: r#"
[[fault]]
kind = "silence"
target = "actor"
on = { mark = "hive/table-locked" }
for = "8m"
"#,
    },
    Small {
        name: "database-away",
        horizon: "4m",
        roles: "database = 1\nmetastore = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
for = "70s"
"#,
        ..KILLED
    },
    Small {
        name: "database-fenced",
        horizon: "3m",
        roles: "database = 2\ndatabase-address = 1\nmetastore = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "stop"
target = "db1"
at = "2s"
until = "never"
[[fault]]
kind = "power-loss"
target = "db1"
at = "4s"
until = "never"
[[fault]]
kind = "admin"
command = "database-promote"
arguments = ["db2"]
at = "5s"
"#,
        ..KILLED
    },
    Small {
        name: "replica-silent",
        horizon: "3m",
        roles: "database = 2\ndatabase-address = 1\nmetastore = 1\n",
        config: &[("mysql", "rpl_semi_sync_master_enabled", "ON")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "silence"
target = "db2"
at = "2s"
for = "80s"
"#,
    },
    Small {
        name: "group-torn",
        horizon: "3m",
        roles: "database = 3\ndatabase-address = 1\nmetastore = 1\n",
        config: &[
            ("mysql", "profile", "mysql-8.4"),
            ("mysql", "group_replication_group_name", "a1b2c3d4-0000-4000-8000-00000000cafe"),
            ("mysql", "group_replication_autorejoin_tries", "0"),
            ("mysql", "group_replication_exit_state_action", "ABORT_SERVER"),
            ("mysql", "group_replication_unreachable_majority_timeout", "20"),
        ],
        load: DDL,
        faults: r#"
[[fault]]
kind = "cut"
target = "db1"
from = ["db2", "db3"]
at = "2s"
for = "70s"
"#,
    },
    Small {
        name: "postgres-silent",
        horizon: "5m",
        roles: POSTGRES,
        config: &[("patroni", "synchronous_mode", "true")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "silence"
target = "replica-database"
pick = "all"
at = "30s"
for = "50s"
[[fault]]
kind = "stop"
target = "db1"
at = "130s"
for = "60s"
"#,
    },
    Small {
        name: "postgres-dark",
        horizon: "4m",
        roles: POSTGRES,
        config: &[],
        load: DDL,
        faults: r#"
[[fault]]
kind = "cut"
target = "db1"
at = "30s"
for = "100s"
"#,
    },
    Small {
        name: "orchestrated",
        horizon: "2m",
        roles: "database = 2\ndatabase-address = 1\ndatabase-manager = 1\nmetastore = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "power-loss"
target = "db1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "lagging",
        horizon: "5m",
        roles: "database = 2\ndatabase-address = 1\ndatabase-manager = 1\nmetastore = 1\n",
        config: &[("mysql", "hadr.mysqld.apply-work", "100")],
        load: DDL,
        faults: "[[fault]]\nkind = 'kill'\ntarget = 'db1'\nat = '2s'\nuntil = 'never'\n",
    },
    Small {
        name: "mha",
        horizon: "90s",
        roles: MHA,
        config: &[("masterha", "master_ip_failover_script", "master_ip_failover")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "mha-dark",
        horizon: "90s",
        roles: MHA,
        config: &[("masterha", "shutdown_script", "power_manager")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "power-loss"
target = "db1"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "mha-cut-off",
        horizon: "60s",
        roles: MHA,
        load: DDL,
        faults: r#"
[[fault]]
kind = "cut"
target = "db1"
from = "mha1"
at = "2s"
for = "40s"
"#,
        ..KILLED
    },
    Small {
        name: "mha-two-dead",
        horizon: "60s",
        roles: MHA,
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db3"
at = "2s"
until = "never"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "mha-twice",
        horizon: "2m",
        roles: MHA_RESTARTS,
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
until = "never"
[[fault]]
kind = "kill"
target = "db2"
at = "60s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "orchestrated-twice",
        horizon: "3m",
        roles: "database = 3\ndatabase-address = 1\ndatabase-manager = 1\nmetastore = 1\n",
        config: &[("mysql", "master_connect_retry", "5")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
until = "never"
[[fault]]
kind = "kill"
target = "primary-database"
at = "60s"
until = "never"
"#,
    },
    Small {
        name: "database-comes-back-read-only",
        horizon: "3m",
        roles: "database = 2\ndatabase-address = 1\ndatabase-manager = 1\nmetastore = 1\n",
        config: &[("mysql", "read_only", "ON"), ("mysql", "master_connect_retry", "5")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "3s"
for = "1s"
"#,
    },
    Small {
        name: "database-restarts",
        horizon: "3m",
        roles: "database = 2\ndatabase-address = 1\nmetastore = 1\n",
        config: &[
            ("mysql", "rpl_semi_sync_master_enabled", "ON"),
            ("mysql", "master_connect_retry", "1"),
        ],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
for = "2s"
[[fault]]
kind = "kill"
target = "hms1"
at = "100s"
for = "1s"
"#,
    },
    Small {
        name: "metastores-cut",
        horizon: "5m",
        roles: "database = 1\nmetastore = 2\n",
        config: &[("hive", "metastore.client.socket.timeout", "10")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "cut"
target = "metastore"
at = "2s"
for = "90s"
"#,
    },
    Small {
        name: "proxied",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-proxy = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "hms1"
at = "2s"
for = "20s"
"#,
        ..KILLED
    },
    Small {
        name: "database-proxied",
        horizon: "60s",
        roles: "database = 2\ndatabase-proxy = 1\nmetastore = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "2s"
until = "never"
[[fault]]
kind = "admin"
command = "database-promote"
arguments = ["db2"]
at = "5s"
"#,
        ..KILLED
    },
    Small {
        name: "address-moves",
        horizon: "150s",
        roles: "database = 1\nmetastore = 2\nmetastore-address = 1\nmetastore-keepalived = 2\n",
        load: DDL,
        faults: r#"
[override.keepalived1]
priority = 200
[[fault]]
kind = "kill"
target = "hms1"
at = "2s"
for = "5s"
[[fault]]
kind = "kill"
target = "hms2"
at = "100s"
for = "5s"
"#,
        ..KILLED
    },
    Small {
        name: "directed",
        horizon: "120s",
        roles: "database = 1\nmetastore = 3\nmetastore-lvs = 1\n",
        config: &[("keepalived", "delay_loop", "5"), ("keepalived", "sorry_server", "hms3")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "hms1"
at = "20s"
for = "60s"
"#,
    },
    Small {
        name: "directed-unwatched",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-lvs = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "busiest-metastore"
at = "20s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "directed-silent",
        horizon: "120s",
        roles: "database = 1\nmetastore = 2\nmetastore-lvs = 1\n",
        config: &[
            ("keepalived", "delay_loop", "20"),
            ("hive", "metastore.client.socket.timeout", "60"),
        ],
        load: DDL,
        faults: r#"
[[fault]]
kind = "cut"
target = "lvs1"
from = "busiest-metastore"
at = "20s"
for = "24s"
"#,
    },
    Small {
        name: "directors",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-address = 1\nmetastore-lvs = 2\n",
        load: DDL,
        faults: r#"
[override.lvs1]
priority = 200
[[fault]]
kind = "power-loss"
target = "lvs1"
at = "20s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "warehouse",
        roles: "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\n\
                database = 1\nmetastore = 1\n",
        load: DDL,
        ..KILLED
    },
    Small {
        name: "hive-repl",
        horizon: "6m",
        roles: r#"database = [{ count = 1, group = "a" }, { count = 1, group = "b" }]
metastore = [{ count = 1, group = "a" }, { count = 1, group = "b" }]
hive-repl = { count = 1, group = "b" }
"#,
        config: &[
            ("hive", "hadr.hive-repl.source", "a"),
            ("hive", "hadr.hive-repl.interval", "90"),
        ],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "hms1"
at = "200s"
for = "5s"
"#,
    },
    Small {
        name: "kudu-backup",
        horizon: "16m",
        roles: r#"kudu-master = [
    { count = 1, group = "c" }, { count = 1, group = "a" }, { count = 1, group = "b" },
]
kudu-tserver = [{ count = 1, group = "a" }, { count = 1, group = "b" }, { count = 1, group = "c" }]
kudu-backup = { count = 1, group = "b" }
"#,
        config: &[
            ("kudu", "default_num_replicas", "1"),
            ("kudu", "hadr.kudu-backup.source", "a"),
            ("kudu", "hadr.kudu-backup.interval", "60000"),
        ],
        load: r#"
[[workload]]
service = "kudu-upsert"
clients = 1
pace = "1s"
group = "a"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "kudumaster1"
at = "15m"
for = "5s"
"#,
    },
    Small {
        name: "database-backup",
        horizon: "25m",
        roles: "database = 1\ndatabase-backup = 1\nmetastore = 1\n",
        config: &[
            ("mysql", "max_binlog_size", "4096"),
            ("mysql", "binlog_expire_logs_seconds", "60"),
            ("database-backup", "hadr.database-backup.interval", "120"),
            ("database-backup", "hadr.database-backup.log-interval", "60"),
            ("database-backup", "hadr.database.size", "1000000000"),
        ],
        load: r#"
[[workload]]
service = "hms-ddl"
clients = 1
pace = "1s"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "database-backup"
at = "1m"
for = "4m"
[[fault]]
kind = "admin"
command = "database-damage"
at = "8m"
[[fault]]
kind = "admin"
command = "database-recover"
arguments = ["db1"]
at = "12m"
"#,
    },
    Small {
        name: "name-moves",
        horizon: "6m",
        roles: "database = 1\nmetastore = 2\nmetastore-name = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "hms1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "embedded",
        horizon: "60s",
        roles: "database = 1\n",
        load: DDL,
        faults: "",
        ..KILLED
    },
    Small {
        name: "proxied-silent",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-proxy = 1\n",
        config: &[("hive", "metastore.client.socket.timeout", "5")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "silence"
target = "hms1"
at = "2s"
for = "20s"
"#,
    },
    Small {
        name: "proxied-patient",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-proxy = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "silence"
target = "hms1"
at = "2s"
for = "30s"
"#,
        ..KILLED
    },
    Small {
        name: "impalads-silent",
        horizon: "2m",
        roles: "statestored = 1\nimpalad = 4\n",
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "silence"
target = "impalad1"
at = "2s"
until = "never"
[[fault]]
kind = "silence"
target = "impalad2"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "tablet-leader-dies",
        horizon: "30s",
        roles: "kudu-master = 3\nkudu-tserver = 4\n",
        load: UPSERTS,
        faults: r#"
[[fault]]
kind = "kill"
target = "tablet-leader"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "tservers-silent",
        horizon: "3m",
        roles: "kudu-master = 1\nkudu-tserver = 6\n",
        config: &[("kudu", "follower_unavailable_considered_failed_sec", "60")],
        load: UPSERTS,
        faults: r#"
[[fault]]
kind = "silence"
target = "tserver1"
at = "2s"
until = "never"
[[fault]]
kind = "silence"
target = "tserver2"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "impalad-silent-one-thread",
        horizon: "60s",
        roles: "statestored = 1\nimpalad = 3\n",
        config: &[("impala", "statestore_num_priority_update_threads", "1")],
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "silence"
target = "impalad1"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "impalad-cut-off",
        horizon: "4m",
        roles: "statestored = 1\nimpalad = 3\n",
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "silence"
target = "impalad1"
at = "2s"
for = "60s"
"#,
        ..KILLED
    },
    Small {
        name: "impalad-dies",
        horizon: "20s",
        roles: "statestored = 1\nimpalad = 3\n",
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "kill"
target = "impalad1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "statestored-away",
        horizon: "4m",
        roles: "statestored = 1\nimpalad = 3\n",
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "kill"
target = "statestored1"
at = "2s"
for = "70s"
[[fault]]
kind = "kill"
target = "impalad1"
at = "2s"
for = "10s"
"#,
        ..KILLED
    },
    Small {
        name: "pool-full",
        horizon: "40s",
        roles: "statestored = 1\nimpalad = 3\n",
        config: &[
            ("impala", "default_pool_max_requests", "1"),
            ("impala", "hadr.impalad.fragment-work", "1s"),
        ],
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "kill"
target = "statestored1"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "statestored-dies",
        horizon: "80s",
        roles: "statestored = 2\nimpalad = 3\n",
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "kill"
target = "active-statestored"
at = "2s"
until = "never"
[[fault]]
kind = "kill"
target = "impalad1"
at = "50s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "catalogd-dies",
        horizon: "80s",
        roles: "database = 1\nmetastore = 1\nstatestored = 1\ncatalogd = 2\nimpalad = 2\n",
        load: r#"
[[workload]]
service = "sql-ddl"
clients = 2
pace = "500ms"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "active-catalogd"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "metadata-cold",
        horizon: "60s",
        roles: "database = 1\nmetastore = 1\nstatestored = 1\ncatalogd = 2\nimpalad = 2\n",
        load: METADATA,
        faults: r#"
[[fault]]
kind = "kill"
target = "active-catalogd"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    Small {
        name: "metadata-mixed",
        horizon: "20s",
        roles: "database = 1\nmetastore = 1\nstatestored = 1\ncatalogd = 1\nimpalad = 2\n",
        config: &[("impala", "catalog_topic_mode", "mixed")],
        load: METADATA,
        faults: "",
    },
    Small {
        name: "compactions",
        horizon: "60s",
        roles: "database = 1\nmetastore = 1\nhive-compactor = 1\n",
        config: &[("hive", "hive.compactor.check.interval", "2")],
        load: "[[workload]]\nservice = \"hms-ddl\"\nclients = 1\npace = \"2s\"\n",
        faults: r#"
[[fault]]
kind = "kill"
target = "hive-compactor"
on = { note = "compactor/begins" }
for = "20s"
"#,
    },
    Small {
        name: "metadata-warm",
        horizon: "60s",
        roles: "database = 1\nmetastore = 1\nstatestored = 1\ncatalogd = 2\nimpalad = 2\n",
        config: &[
            ("impala", "catalogd_ha_reset_metadata_on_failover", "false"),
            ("impala", "hms_event_polling_interval_s", "20"),
        ],
        load: METADATA,
        faults: r#"
[[fault]]
kind = "kill"
target = "active-catalogd"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "catalogd-hangs",
        horizon: "60s",
        roles: "database = 1\nmetastore = 1\nstatestored = 1\ncatalogd = 1\nimpalad = 2\n",
        config: &[("impala", "catalog_client_connection_num_retries", "1")],
        load: r#"
[[workload]]
service = "sql-ddl"
clients = 2
pace = "500ms"
"#,
        faults: r#"
[[fault]]
kind = "stop"
target = "active-catalogd"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "ddl-synced",
        horizon: "60s",
        roles: "database = 1\nmetastore = 1\nstatestored = 1\ncatalogd = 1\nimpalad = 2\n",
        config: &[("impala", "sync_ddl", "true")],
        load: r#"
[[workload]]
service = "sql-ddl"
clients = 2
pace = "500ms"
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "impalad2"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "impalads-gossip",
        horizon: "60s",
        roles: "statestored = 1\nimpalad = 5\n",
        config: &[("impala", "hadr.membership", "swim")],
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "silence"
target = "impalad1"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "impalads-accrue",
        horizon: "2m",
        roles: "impalad = 4\n",
        config: &[("impala", "hadr.membership", "phi")],
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "silence"
target = "impalad1"
at = "2s"
until = "never"
"#,
    },
    Small {
        name: "statestored-lease",
        horizon: "80s",
        roles: "zookeeper = 3\nstatestored = 2\nstatestore-address = 1\nimpalad = 3\n",
        load: QUERIES,
        faults: r#"
[[fault]]
kind = "kill"
target = "active-statestored"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
];

impl Small {
    fn text(&self, set: Option<(&str, &str, &str)>) -> String {
        let mut config: BTreeMap<(&str, &str), &str> = BTreeMap::from([
            (("hdfs", "dfs.ha.automatic-failover.enabled"), "true"),
            (("hdfs", "dfs.ha.fencing.methods"), "shell(/bin/true)"),
        ]);
        config.extend(self.config.iter().map(|(section, key, value)| ((*section, *key), *value)));
        config.extend(set.iter().map(|(section, key, value)| ((*section, *key), *value)));
        let mut text = format!(
            "[run]\nwarm_up = \"8s\"\nhorizon = \"{}\"\njitter = \"0s\"\nstability = \"5s\"\n\
             [[topology.site]]\nname = \"dc1\"\nracks = [\"a\"]\n[topology.roles]\n{}{}{}",
            self.horizon, self.roles, self.load, self.faults,
        );
        let mut last = "";
        for ((section, key), value) in config {
            if section != last {
                text.push_str(&format!("[config.{section}]\n"));
                last = section;
            }
            text.push_str(&format!("{key:?} = {value:?}\n"));
        }
        text
    }

    /// The case, with a section's key set to a value.
    pub(super) fn scenario(
        &self,
        set: Option<(&str, &str, &str)>,
        words: &Vocabulary,
    ) -> Result<Scenario, Complaint> {
        let loaded = load("small.toml", &[], &Inline(self.text(set)), words)?;
        let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
        Ok(*scenario)
    }

    /// The history's digest; section, key and value may be set.
    pub(super) fn history(&self, set: Option<(&str, &str, &str)>, registry: &Arc<Registry>) -> u64 {
        let scenario = self.scenario(set, &Vocabulary::of(registry));
        let scenario = scenario.unwrap_or_else(|complaint| panic!("{}: {complaint}", self.name));
        let session = Session::open(Arc::new(scenario), registry.clone(), 0, Watch::default());
        // Some ends of some ranges are refused, which is an effect as well.
        session.map_or(0, |session| session.finish().history_digest)
    }
}

struct Inline(String);

impl FileReader for Inline {
    fn read(&self, _path: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.clone().into_bytes())
    }
}
