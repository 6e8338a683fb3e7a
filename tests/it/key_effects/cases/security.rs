//! Cases for the keys of Kerberos, TLS and HiveServer2.

use super::SmallCase;

const SECURE: &str = "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\nkdc = 2\n";

pub(super) const CASES: &[SmallCase] = &[
    SmallCase {
        name: "secure",
        horizon: "200s",
        roles: SECURE,
        config: &[
            ("hdfs", "hadoop.security.authentication", "kerberos"),
            ("hdfs", "dfs.http.policy", "HTTPS_ONLY"),
            ("hdfs", "ha.zookeeper.acl", "sasl:nn:rwcda"),
            ("hdfs", "hadoop.security.authorization", "true"),
            ("krb5", "ticket_lifetime", "100"),
        ],
        load: r#"
[[workload]]
service = "hdfs-meta-write"
clients = 2
pace = "2s"
fresh = true
"#,
        faults: r#"
[[fault]]
kind = "clock-jump"
target = "client1"
at = "10s"
by = "10m"
[[fault]]
kind = "kill"
target = "active-namenode"
at = "20s"
for = "5s"
[[fault]]
kind = "stop"
target = "kdc1"
at = "50s"
until = "never"
"#,
    },
    SmallCase {
        name: "tokens",
        horizon: "200s",
        roles: SECURE,
        config: &[
            ("hdfs", "hadoop.security.authentication", "kerberos"),
            ("hdfs", "hadr.client.uses-delegation", "true"),
            ("hdfs", "security.qjournal.service.protocol.acl", "nobody"),
        ],
        load: r#"
[[workload]]
service = "hdfs-meta-write"
clients = 2
pace = "2s"
fresh = true
[[workload]]
service = "hdfs-meta-read"
clients = 2
pace = "2s"
fresh = true
[override.client4]
hadr.client.uses-delegation = false
"#,
        faults: r#"
[[fault]]
kind = "clock-jump"
target = "nn1"
at = "70s"
by = "10m"
[[fault]]
kind = "misconfigure"
target = "jn1"
at = "80s"
until = "never"
key = "hadoop.security.authentication"
value = "simple"
[[fault]]
kind = "kill"
target = "jn2"
at = "90s"
for = "1s"
[[fault]]
kind = "clock-jump"
target = "nn1"
at = "140s"
by = "-10m"
"#,
    },
    SmallCase {
        name: "hiveserver2",
        horizon: "100s",
        roles: "zookeeper = 1\ndatabase = 1\nmetastore = 1\nhiveserver2 = 2\nkdc = 1\n",
        config: &[
            ("hive", "hive.server2.support.dynamic.service.discovery", "true"),
            ("hive", "hive.server2.use.SSL", "true"),
            ("hive", "hadr.hiveserver2.query-duration", "2s"),
        ],
        load: r#"
[[workload]]
service = "hive-query"
clients = 2
pace = "2s"
fresh = true
"#,
        faults: r#"
[[fault]]
kind = "kill"
target = "hiveserver2"
at = "20s"
for = "5s"
[[fault]]
kind = "stop"
target = "hiveserver2"
at = "70s"
until = "never"
"#,
    },
];
