//! Cases for keys of the Metastore, its database and their load balancers.

use super::{DDL, INSERTS, KILLED, MHA, MHA_RESTARTS, POSTGRES, SmallCase};

pub(super) const CASES: &[SmallCase] = &[
    SmallCase {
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
    SmallCase {
        name: "metastore-beside-kudu",
        horizon: "50s",
        roles: "database = 1\nmetastore = 1\nkudu-master = 1\nkudu-tserver = 3\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "database"
at = "2s"
for = "10s"
"#,
        ..KILLED
    },
    SmallCase {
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
    SmallCase {
        name: "metastore-silent",
        horizon: "12m",
        roles: "database = 1\nmetastore = 2\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "isolate"
target = "hms1"
at = "2s"
until = "never"
"#,
        ..KILLED
    },
    SmallCase {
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
kind = "isolate"
target = "actor"
on = { mark = "hive/table-locked" }
for = "8m"
"#,
    },
    SmallCase {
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

# A create that gets no connection is refused; one that loses it here is repeated.
[[fault]]
kind = "message-lost"
target = "db1"
message = "MySql.insert"
nth = 1
at = "90s"
"#,
        ..KILLED
    },
    SmallCase {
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
    SmallCase {
        name: "replica-silent",
        horizon: "3m",
        roles: "database = 2\ndatabase-address = 1\nmetastore = 1\n",
        config: &[("mysql", "rpl_semi_sync_master_enabled", "ON")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "isolate"
target = "db2"
at = "2s"
for = "80s"
"#,
    },
    SmallCase {
        name: "remote-replica",
        horizon: "30s",
        roles: r#"database = { count = 3, on = ["site:dc1", "site:dc1", "site:far"] }
metastore = { count = 1, on = "site:dc1" }
[[topology.site]]
name = "far"
region = "away"
"#,
        config: &[("mysql", "rpl_semi_sync_master_enabled", "ON")],
        load: DDL,
        faults: "",
    },
    SmallCase {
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
kind = "network-partition"
target = "db1"
from = ["db2", "db3"]
at = "2s"
for = "70s"
"#,
    },
    SmallCase {
        name: "postgres-silent",
        horizon: "5m",
        roles: POSTGRES,
        config: &[("patroni", "synchronous_mode", "true")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "isolate"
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
    SmallCase {
        name: "postgres-crashes",
        horizon: "4m",
        roles: POSTGRES,
        config: &[],
        load: DDL,
        faults: r#"
[[fault]]
kind = "kill"
target = "db1"
at = "30s"
until = "never"
[[fault]]
kind = "kill"
target = "zookeeper"
at = "60s"
for = "40s"
"#,
    },
    SmallCase {
        name: "postgres-dark",
        horizon: "4m",
        roles: POSTGRES,
        config: &[],
        load: DDL,
        faults: r#"
[[fault]]
kind = "network-partition"
target = "db1"
at = "30s"
for = "100s"
"#,
    },
    SmallCase {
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
    SmallCase {
        name: "lagging",
        horizon: "5m",
        roles: "database = 2\ndatabase-address = 1\ndatabase-manager = 1\nmetastore = 1\n",
        config: &[("mysql", "hadr.mysqld.apply-work", "100")],
        load: DDL,
        faults: "[[fault]]\nkind = 'kill'\ntarget = 'db1'\nat = '2s'\nuntil = 'never'\n",
    },
    SmallCase {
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
    SmallCase {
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
    SmallCase {
        name: "mha-cut-off",
        horizon: "60s",
        roles: MHA,
        load: DDL,
        faults: r#"
[[fault]]
kind = "network-partition"
target = "db1"
from = "mha1"
at = "2s"
for = "40s"
"#,
        ..KILLED
    },
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
        name: "metastores-cut",
        horizon: "5m",
        roles: "database = 1\nmetastore = 2\n",
        config: &[("hive", "metastore.client.socket.timeout", "10")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "network-partition"
target = "metastore"
at = "2s"
for = "90s"
"#,
    },
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
kind = "network-partition"
target = "lvs1"
from = "busiest-metastore"
at = "20s"
for = "24s"
"#,
    },
    SmallCase {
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
    SmallCase {
        name: "warehouse",
        roles: "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\n\
                database = 1\nmetastore = 1\n",
        load: DDL,
        ..KILLED
    },
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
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
    SmallCase {
        name: "embedded",
        horizon: "60s",
        roles: "database = 1\n",
        load: DDL,
        faults: "",
        ..KILLED
    },
    SmallCase {
        name: "proxied-silent",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-proxy = 1\n",
        config: &[("hive", "metastore.client.socket.timeout", "5")],
        load: DDL,
        faults: r#"
[[fault]]
kind = "isolate"
target = "hms1"
at = "2s"
for = "20s"
"#,
    },
    SmallCase {
        name: "proxied-patient",
        horizon: "60s",
        roles: "database = 1\nmetastore = 2\nmetastore-proxy = 1\n",
        load: DDL,
        faults: r#"
[[fault]]
kind = "isolate"
target = "hms1"
at = "2s"
for = "30s"
"#,
        ..KILLED
    },
];
