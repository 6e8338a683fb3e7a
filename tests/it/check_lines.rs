//! Check, line by line: what one line more or less is worth in the files of a sound cluster.
//!
//! Here: changes to hdfs-site.xml, zoo.cfg and a table of hosts; what is said of each, and of which
//! nothing is said.
//! Never here: drills (`check`); whole deployments (`field`).
//! Modelled on: clippy's tests of what a lint finds and of what it spares.

use std::collections::BTreeMap;

use hadr::check::{Design, Finding, Origin, Severity, check};
use hadr::scenario::Vocabulary;
use hadr::scenario::import::{Files as Paths, Imported, import};
use hadr::systems::Registry;

use crate::field;
use crate::scenario::Files;

/// `key = value`, and `zoo.` before those of zoo.cfg.
const SOUND: &[&str] = &[
    "fs.defaultFS = hdfs://ns1",
    "ha.zookeeper.quorum = z1:2181,z2:2181,z3:2181",
    "dfs.nameservices = ns1",
    "dfs.ha.namenodes.ns1 = nn1,nn2",
    "dfs.namenode.rpc-address.ns1.nn1 = h1:8020",
    "dfs.namenode.rpc-address.ns1.nn2 = h2:8020",
    "dfs.namenode.http-address.ns1.nn1 = h1:9870",
    "dfs.namenode.http-address.ns1.nn2 = h2:9870",
    "dfs.namenode.shared.edits.dir = qjournal://j1:8485;j2:8485;j3:8485/ns1",
    "dfs.client.failover.proxy.provider.ns1 = a.Provider",
    "dfs.ha.automatic-failover.enabled = true",
    "dfs.ha.fencing.methods = sshfence\nshell(/bin/true)",
    "dfs.ha.fencing.ssh.private-key-files = /k",
    "dfs.journalnode.edits.dir = /data/jn",
    "dfs.namenode.name.dir = /data/nn",
    "dfs.namenode.edits.dir = /edits",
    "zoo.dataDir = /data/zk",
    "zoo.initLimit = 10",
    "zoo.syncLimit = 5",
    "zoo.server.1 = z1:2888:3888",
    "zoo.server.2 = z2:2888:3888",
    "zoo.server.3 = z3:2888:3888",
];

const OBSERVER: &str = "dfs.namenode.observer.enabled = true";

/// A second nameservice.
const NS2: &[&str] = &[
    "dfs.nameservices = ns1,ns2",
    "dfs.ha.namenodes.ns2 = nn3,nn4",
    "dfs.namenode.rpc-address.ns2.nn3 = h3:8020",
    "dfs.namenode.rpc-address.ns2.nn4 = h4:8020",
    "dfs.namenode.shared.edits.dir.ns2 = qjournal://j1:8485;j2:8485;j3:8485/ns2",
];

/// The sound cluster with lines over it: `!key` takes one away, `NS2` stands for a second
/// nameservice, `host /site/rack` says where one stands.
pub(crate) fn import_lines(changes: &[&str], words: &Vocabulary) -> Imported {
    try_lines(changes, words).unwrap_or_else(|why| panic!("{changes:?}: {why}"))
}

fn try_lines(changes: &[&str], words: &Vocabulary) -> Result<Imported, String> {
    let mut keys: BTreeMap<&str, &str> = BTreeMap::new();
    let mut hosts = String::new();
    let over =
        changes.iter().flat_map(|one| if *one == "NS2" { NS2 } else { std::slice::from_ref(one) });
    for line in SOUND.iter().chain(over) {
        match (line.strip_prefix('!'), line.split_once(" = ")) {
            (Some(key), _) => assert!(keys.remove(key).is_some(), "{key}"),
            (None, Some((key, value))) => drop(keys.insert(key, value)),
            (None, None) => hosts.push_str(&format!("{line}\n")),
        }
    }
    let (mut site, mut zoo) = (String::from("<configuration>"), String::new());
    for (key, value) in keys {
        match key.strip_prefix("zoo.") {
            Some(key) => zoo.push_str(&format!("{key}={value}\n")),
            None => site.push_str(&format!(
                "\n<property><name>{key}</name><value>{value}</value></property>"
            )),
        }
    }
    site.push_str("\n</configuration>");
    let files = [("hdfs-site.xml", site.as_str()), ("zoo.cfg", &zoo), ("hosts", &hosts)];
    let paths = Paths {
        hdfs_site: vec!["hdfs-site.xml".to_string()],
        zoo_cfg: Some("zoo.cfg".to_string()),
        hosts: Some("hosts".to_string()),
        ..Paths::default()
    };
    import(&paths, &Files::of(&files), words).map_err(|why| why.to_string())
}

fn findings(changes: &[&str], words: &Vocabulary) -> Vec<Finding> {
    let imported = import_lines(changes, words);
    let scenario = field::read(&imported, &[], words).expect("an import runs as it is");
    let design =
        Design { scenario: &scenario, said: &imported.said, words, origin: Origin::Upstream };
    check(&design).findings
}

/// Changes, the rule that speaks of them, what it says, and (after a `!`) what it does not say.
const FOUND: &[(&[&str], &str, &[&str])] = &[
    // One danger, spelt otherwise.
    (&["10.0.0.1 h1", "10.0.0.1 h2"], "places/one-host", &["h1"]),
    (&["dfs.ha.automatic-failover.enabled.ns1 = yes"], "failover/manual", &[]),
    (&["dfs.ha.tail-edits.period = 1.5s"], "keys/not-a-number", &["!without a unit"]),
    (&["NS2", "ha.zookeeper.quorum.ns2 = z1;z2;z3"], "failover/zookeeper-unreachable", &["ns2 ="]),
    (&["ipc.client.rpc-timeout.ms = 0"], "stock/clients-wait", &["about 15 minutes"]),
    (
        &["dfs.ha.fencing.methods = org.apache.hadoop.ha.SshFenceByTcpPort"],
        "fencing/ssh-alone",
        &[],
    ),
    (
        &["zoo.minSessionTimeout = 4", "zoo.maxSessionTimeout = 40"],
        "timeouts/session-short",
        &["maxSessionTimeout = 10000"],
    ),
    (&["dfs.journalnode.edits.dir = /dev/shm/jn"], "disks/temporary-directory", &[]),
    (&["dfs.ha.tail-edits.period = 60000"], "stock/standby-behind", &["every 60000 s"]),
    (&["fs.defaultFS = hdfs://mycluster"], "clients/no-proxy-provider", &["= hdfs://ns1"]),
    (
        &["dfs.client.failover.proxy.provider.ns1 = org.apache.hadoop.yarn.client.AProvider"],
        "clients/no-proxy-provider",
        &["belongs to YARN"],
    ),
    (
        &["!dfs.ha.fencing.methods", "dfs.ha.fencing.methods.ns1.nn1 = shell(true)"],
        "fencing/missing",
        &["for nn2"],
    ),
    (&["zoo.dataLogDir = /tmp/log"], "disks/temporary-directory", &["dataLogDir = /var/lib"]),
    (&["dfs.namenode.name.dir = file:/tmp/nn"], "disks/temporary-directory", &["A NameNode"]),
    (&["dfs.image.transfer.bandwidthPerSec = 1m"], "timeouts/image-slow", &["171 minutes"]),
    (
        &["dfs.client.failover.proxy.provider.ns1 = RequestHedgingProxyProvider"],
        "clients/no-proxy-provider",
        &["= org.apache.hadoop.hdfs.server.namenode.ha.RequestHedgingProxyProvider"],
    ),
    (
        &["dfs.client.failover.proxy.provider.ns1 = "],
        "clients/no-proxy-provider",
        &["ha.Configured"],
    ),
    // An observer takes over from nobody, and the rest is looked at all the same.
    (&[OBSERVER], "failover/one-namenode", &[]),
    (&[OBSERVER, "!dfs.ha.fencing.methods"], "fencing/missing", &[]),
    (&[OBSERVER, "dfs.ha.fencing.methods = shell(true)"], "clients/stale-observer", &["= true"]),
    // Advice that may be followed.
    (
        &[],
        "stock/clients-wait",
        &["ipc.client.rpc-timeout.ms = 60000\n(Set the RPC timeout on clients only"],
    ),
    (
        &["ipc.client.rpc-timeout.ms = 60000"],
        "timeouts/rpc-before-journal",
        &["120 s", "taking over exits", "= 120000\n(Use at least"],
    ),
    (
        &["dfs.namenode.rpc-address.ns1.nn3 = h3:8020"],
        "names/suffix-of-nobody",
        &["dfs.ha.namenodes.ns1 = nn1,nn2,nn3\n(Alternatively, remove"],
    ),
    (
        &["!dfs.namenode.http-address.ns1.nn2", "dfs.namenode.http-address.ns1.n2 = h2:9870"],
        "names/suffix-of-nobody",
        &["dfs.namenode.http-address.ns1.nn2 = h2:9870"],
    ),
    (
        &["dfs.ha.automatic-failover.enabled = false"],
        "failover/manual",
        &["-formatZK", "!ha.zookeeper.quorum", "!fencing"],
    ),
    (
        &["dfs.ha.automatic-failover.enabled = false", "!dfs.ha.fencing.methods"],
        "failover/manual",
        &["dfs.ha.fencing.methods = shell(/bin/true)"],
    ),
    (&["NS2"], "clients/no-proxy-provider", &["Every client of ns2", "!This provider is for"]),
    (
        &["dfs.ha.fencing.methods.ns1 = sshfence"],
        "fencing/ssh-alone",
        &["instead: dfs.ha.fencing.methods.ns1 = sshfence\nshell(/bin/true)"],
    ),
    (
        &["dfs.ha.fencing.methods = shell(/bin/true)", "!dfs.ha.fencing.ssh.private-key-files"],
        "fencing/nobody-fenced",
        &["dfs.ha.fencing.methods = sshfence", "dfs.ha.fencing.ssh.private-key-files = /"],
    ),
    (
        &["!dfs.ha.fencing.ssh.private-key-files"],
        "fencing/nobody-fenced",
        &["no private key", "instead: dfs.ha.fencing.ssh.private-key-files = /"],
    ),
    (
        &["h1 /a/1", "j1 /a/1", "j2 /a/2", "z1 /a/1", "z2 /a/2", "h2 /b/1", "j3 /b/1", "z3 /b/1"],
        "places/one-site",
        &["Move quorum members to a third site", "!while nn1 is active"],
    ),
    (
        &["ha.zookeeper.session-timeout.ms = 1000"],
        "timeouts/session-out-of-range",
        &["instead: ha.zookeeper.session-timeout.ms = 10000"],
    ),
    (
        &["ha.zookeeper.session-timeout.ms = 90000"],
        "timeouts/session-out-of-range",
        &["= 60000\n(Alternatively, raise maxSessionTimeout", "!tick"],
    ),
    (
        &["dfs.namenode.shared.edits.dir = file:///mnt/edits"],
        "disks/shared-directory",
        &["-initializeSharedEdits"],
    ),
    (&["dfs.ha.fencing.methods = shell(x)"], "fencing/script-unknown", &["`x` fails or hangs"]),
    (
        &["dfs.ha.fencing.methods = shell(x)\nshell(/bin/true)"],
        "fencing/script-unknown",
        &["`x` hangs", "!fails"],
    ),
    (
        &["zoo.tickTime = 200", "ha.zookeeper.session-timeout.ms = 4000"],
        "timeouts/session-short",
        &["session-timeout.ms = 10000\nmaxSessionTimeout = 10000"],
    ),
    (
        &[
            "ipc.client.connect.retry.interval = 10000",
            "ipc.client.connect.max.retries = 2147483647",
        ],
        "timeouts/retry-slow",
        &["2147483647 retries"],
    ),
    // Dangers that a line hides.
    (
        &["!dfs.namenode.name.dir", "dfs.namenode.name.dir.restore = true"],
        "disks/temporary-directory",
        &["dfs.namenode.name.dir is not set"],
    ),
    (&["fs.defaultFS = hdfs://ms1"], "clients/no-proxy-provider", &["defaultFS = hdfs://ns1"]),
    (&["fs.defaultFS = hdfs://web:8020", "10.0.0.1 h1 web"], "clients/one-namenode", &["nn1"]),
    (&["fs.defaultFS = hdfs://H2.example:8020"], "clients/one-namenode", &["nn2"]),
    (&["zoo.server.3 = z3:2888:3888:OBSERVER"], "voters/zookeeper-without-spare", &[]),
    (
        &["NS2", "dfs.namenode.shared.edits.dir.ns2 = qjournal://j1:8485/ns2"],
        "voters/journals-without-spare",
        &[],
    ),
    (&["zoo.zookeeper.forceSync = no"], "keys/misspelt", &["instead: forceSync = no"]),
    (&["dfs.ha.fencing.methods = sshfence()"], "fencing/unreadable", &["\"sshfence()\""]),
    (
        &[
            "dfs.ha.fencing.methods.ns1.nn1 = shell(/bin/true)",
            "dfs.ha.fencing.methods.ns1.nn2 = sshfence",
        ],
        "fencing/ssh-alone",
        &["active NameNode nn2", "instead: dfs.ha.fencing.methods.ns1.nn2 = "],
    ),
    (&["ha.zookeeper.session-timeout.ms = 10s"], "keys/not-a-number", &["without a unit"]),
    (&["ha.health-monitor.rpc-timeout.ms = 3000000000"], "keys/not-a-number", &["2147483648"]),
    (&["zoo.tickTime = 2s"], "keys/not-a-number", &["Set tickTime to an integer"]),
    (
        &["ha.zookeeper.quorum = z1:2181 z2:2181\n z3:2181"],
        "failover/zookeeper-unreachable",
        &["instead: ha.zookeeper.quorum = z1:2181,z2:2181,z3:2181"],
    ),
    (
        &["z1 /a/1", "z2 /a/1", "z3 /a/2", "h1 /a/3", "h2 /a/2", "j1 /a/1", "j2 /a/2", "j3 /a/3"],
        "places/zookeeper-together",
        &["zk1 and zk2 run in rack a-1"],
    ),
    (
        &["!dfs.nameservices", "fs.defaultFS = hdfs://h1:8020"],
        "failover/one-namenode",
        &["all reads and writes fail"],
    ),
    (&["!dfs.namenode.name.dir"], "disks/temporary-directory", &["/tmp/hadoop-${user.name}/dfs"]),
    (
        &["dfs.journalnode.edits.dir = ${hadoop.tmp.dir}/jn"],
        "disks/temporary-directory",
        &["A JournalNode that reboots"],
    ),
    (
        &[
            "dfs.namenode.http-address.ns1.nn1 = [2001:db8::9]:9870",
            "dfs.namenode.rpc-address.ns1.nn1 = [2001:db8::1]:8020",
        ],
        "names/one-namenode-two-hosts",
        &["does not start", "instead: dfs.namenode.http-address.ns1.nn1 = [2001:db8::1]:9870"],
    ),
    (
        &["dfs.namenode.http-address.ns1.nn1 = x:9870", "dfs.namenode.http-bind-host = 0.0.0.0"],
        "names/one-namenode-two-hosts",
        &["receives no fsimage"],
    ),
    (
        &["dfs.image.transfer.bandwidthPerSec = 1048576"],
        "timeouts/image-slow",
        &["171 minutes", "!lost its disk"],
    ),
    (
        &["dfs.namenode.shared.edits.dir = file:///mnt/edits", "!dfs.ha.fencing.methods"],
        "fencing/missing",
        &["power-off", "!/bin/true"],
    ),
    (
        &["ha.zookeeper.quorum = z1:2181,z2:2181,z3:2181,x:2181"],
        "failover/zookeeper-strangers",
        &["no server on x.", "1/4 of its session"],
    ),
    (
        &["!zoo.server.1", "!zoo.server.2", "!zoo.server.3"],
        "voters/servers-ignored",
        &["each server runs standalone", "server.1 = z1:2888:3888\nserver.2 = z2:"],
    ),
    (
        &["ha.zookeeper.quorum = z1:2191/hdfs"],
        "failover/zookeeper-left-out",
        &["only z1", "instead: ha.zookeeper.quorum = z1:2191,z2:2191,z3:2191/hdfs"],
    ),
    (
        &[
            "ha.zookeeper.quorum = z1:2181",
            "zoo.server.2 = z2:2888:3888;2182",
            "zoo.server.3 = [2001:db8::3]:2888:3888",
        ],
        "failover/zookeeper-left-out",
        &["= z1:2181,z2:2182,[2001:db8::3]:2181"],
    ),
    // All behind the first '/' is a path.
    (
        &["ha.zookeeper.quorum = z1:2181/h,z2:2181/h,z3:2181/h"],
        "failover/zookeeper-left-out",
        &["= z1:2181,z2:2181,z3:2181/h\n"],
    ),
    (
        &["ha.zookeeper.quorum = h1:2181", "zoo.server.1 = h1:2888:3888"],
        "places/one-host",
        &["instead: ha.zookeeper.quorum = h1:2181,z2:2181,z3:2181"],
    ),
    (
        &["dfs.client.failover.proxy.provider.ns1 = org.apache.hadoop.RequestHedgingProxyProvider"],
        "clients/no-proxy-provider",
        &["no such class", "namenode.ha.RequestHedgingProxyProvider"],
    ),
    (
        &["ha.zookeeper.quorum = z1:2888,z2:2888,z3:2888", "zoo.server.1 = z1:2888:3888;2181"],
        "names/port-of-nobody",
        &["instead: ha.zookeeper.quorum = z1:2181,z2:2181,z3:2181"],
    ),
    (
        &["dfs.namenode.shared.edits.dir = qjournal://j1:8480;j2:8480;j3:8480/ns1"],
        "names/port-of-nobody",
        &["= qjournal://j1:8485;j2:8485;j3:8485/ns1"],
    ),
    (&["dfs.ha.log-roll.period = -1"], "stock/standby-behind", &["!three minutes"]),
];

/// Changes that a rule has nothing to say of.
const SPARED: &[(&[&str], &str)] = &[
    (&["dfs.journalnode.edits.dir = /runs/jn"], "disks/temporary-directory"),
    (&["fs.defaultFS = hdfs://router"], "clients/no-proxy-provider"),
    (&["zoo.syncLimit = 20"], "timeouts/sync-limit-long"),
    (&["dfs.replication.interval = 1"], "disks/one-replica"),
    (&["fs.defaultFS = hdfs://ns1:8020"], "clients/no-proxy-provider"),
    (&["dfs.namenode.http-address.ns1.nn2 = H2:9870"], "names/one-namenode-two-hosts"),
    (
        &["dfs.namenode.http-address.ns1.nn2 = web:9870", "10.0.0.2 h2 web"],
        "names/one-namenode-two-hosts",
    ),
    (
        &["ha.zookeeper.quorum = za:2181,z2:2181,z3:2181", "10.0.0.1 z1 za"],
        "failover/zookeeper-strangers",
    ),
    (&["zoo.server.1 = z1\\:2888\\:3888"], "failover/zookeeper-strangers"),
    (
        &["NS2", "dfs.namenode.shared.edits.dir.ns2 = qjournal://j2:8485;j3:8485;j4:8485/ns2"],
        "voters/journals-even",
    ),
    (&["j1 /eu/a/1", "j2 /eu/a/2", "j3 /eu/b/1", "h1 /eu/a/1", "h2 /eu/b/1"], "places/one-rack"),
    (&["dfs.ha.automatic-failover.enabled = True"], "failover/manual"),
    (&["dfs.ha.tail-edits.in-progress = TRUE"], "stock/standby-behind"),
    (&["dfs.ha.fencing.methods = com.acme.Fence(arg one)"], "fencing/unreadable"),
    (
        &[
            "!zoo.server.1",
            "!zoo.server.2",
            "!zoo.server.3",
            "zoo.dynamicConfigFile = /zoo.dynamic",
        ],
        "voters/zookeeper-without-spare",
    ),
    (
        &["dfs.ha.automatic-failover.enabled = false", "dfs.ha.fencing.methods = sshfence"],
        "fencing/ssh-alone",
    ),
    (&["dfs.namenode.http-address.ns1.nn2 = h2.corp.example:9870"], "names/one-namenode-two-hosts"),
    (&["dfs.namenode.http-address.ns1.nn2 = 10.0.0.2:9870"], "names/one-namenode-two-hosts"),
    (&["ha.zookeeper.quorum = z1:2181, z2:2181, z3:2181"], "failover/zookeeper-unreachable"),
    // Where a failover takes longer, such limits end before it does.
    (&["ha.zookeeper.session-timeout.ms = 40000"], "stock/clients-wait"),
    (&["dfs.client.failover.max.attempts = 0"], "stock/clients-wait"),
    (
        &["dfs.client.failover.proxy.provider.ns1 = a.RequestHedgingProxyProvider"],
        "stock/clients-wait",
    ),
    (&["zoo.zookeeper.forceSync = no"], "disks/zookeeper-without-sync"),
    (&["dfs.namenode.rpc-address.auxiliary-ports = 9000,9001"], "names/suffix-of-nobody"),
    (&["zoo.zookeeper.snapshot.trust.empty = true"], "disks/zookeeper-trusts-empty"),
    (&["ipc.client.rpc-timeout.ms = 90000"], "timeouts/rpc-before-journal"),
    (&["zoo.server.1 = 0.0.0.0:2888:3888"], "failover/zookeeper-strangers"),
    (&["!zoo.server.3", "zoo.Server.3 = z3:2888:3888"], "voters/servers-ignored"),
    (&["ha.health-monitor.rpc-timeout.ms = 0"], "timeouts/health-check-short"),
    (&["dfs.ha.fencing.methods = shell(/bin/true)\nshell(x)"], "fencing/script-unknown"),
    (&["dfs.ha.tail-edits.period = 1m"], "keys/not-a-number"),
    (&["ha.zookeeper.session-timeout.ms = 10000"], "timeouts/session-short"),
    (&["ha.zookeeper.session-timeout.ms = 3000000000"], "timeouts/session-out-of-range"),
    (&["ha.zookeeper.session-timeout.ms = 600000"], "timeouts/session-long"),
    // Two of three are a majority; an unknown name may be that of the others.
    (&["ha.zookeeper.quorum = z1:2181,z2:2181"], "failover/zookeeper-left-out"),
    (&["ha.zookeeper.quorum = z1:2181,x:2181"], "failover/zookeeper-left-out"),
    // A pod's own line beside a name of all; the list of one controller alone.
    (
        &["ha.zookeeper.quorum = zookeeper.svc:2181", "zoo.server.1 = 0.0.0.0:2888:3888"],
        "failover/zookeeper-left-out",
    ),
    (&["ha.zookeeper.quorum.ns1.nn2 = z1:2181"], "failover/zookeeper-left-out"),
    (
        &["dfs.client.failover.proxy.provider.ns1 = \
           org.apache.hadoop.hdfs.server.namenode.ha.ZkConfiguredFailoverProxyProvider"],
        "clients/no-proxy-provider",
    ),
    (&["!ha.zookeeper.quorum", "zoo.clientPort = 2181"], "names/port-of-nobody"),
    // A mapping, a file for each server, a port for TLS, files that no JournalNode reads.
    (&["ha.zookeeper.quorum = gate:32181", "zoo.clientPort = 2181"], "names/port-of-nobody"),
    (
        &["ha.zookeeper.quorum = z1:2181,z2:2182,z3:2183", "zoo.clientPort = 2182"],
        "names/port-of-nobody",
    ),
    (&["zoo.clientPort = 2180", "zoo.secureClientPort = 2181"], "names/port-of-nobody"),
    (
        &["!dfs.journalnode.edits.dir", "dfs.namenode.shared.edits.dir = qjournal://j1:9485/ns1"],
        "names/port-of-nobody",
    ),
];

#[test]
fn each_line_is_answered_with_advice_that_may_be_followed() {
    let words = Vocabulary::of(&Registry::builtin());
    let mut wrong = String::new();
    for (changes, rule, phrases) in FOUND {
        let all = findings(changes, &words);
        let of_rule = all.iter().filter(|finding| finding.rule.id == *rule);
        let text = of_rule.map(|one| format!("{}\ninstead: {}\n", one.consequence, one.instead));
        let text: String = text.collect();
        let says = |phrase: &str| match phrase.strip_prefix('!') {
            Some(phrase) => !text.contains(phrase),
            None => text.contains(phrase),
        };
        if text.is_empty() || !phrases.iter().all(|phrase| says(phrase)) {
            wrong.push_str(&format!("\n{changes:?}: {rule}: {phrases:?}\n{text}"));
        }
    }
    for (changes, rule) in SPARED {
        if findings(changes, &words).iter().any(|finding| finding.rule.id == *rule) {
            wrong.push_str(&format!("\n{changes:?}: {rule} has nothing to say here"));
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

/// The table is written by Hadoop's and ZooKeeper's own classes.
#[test]
fn what_upstream_cannot_read_is_refused_or_lethal_and_nothing_else() {
    let words = Vocabulary::of(&Registry::builtin());
    let table = include_str!("../data/parsers/lines.tsv").replace("\"\"", "");
    let rows = Vec::from_iter(table.lines().skip(1).map(|row| Vec::from_iter(row.split('\t'))));
    let differs = |row: &&Vec<&str>| {
        let changes = [&rows[0][1..], &row[1..]].concat();
        let passes = try_lines(&changes, &words).is_ok()
            && findings(&changes, &words).iter().all(|one| one.rule.severity != Severity::Lethal);
        passes != (row[0] == "read")
    };
    let wrong = Vec::from_iter(rows.iter().filter(differs));
    assert!(wrong.is_empty() && 100 < rows.len(), "{wrong:#?}");
}

#[test]
fn what_is_shared_by_a_slip_or_not_shared_is_told() {
    let words = Vocabulary::of(&Registry::builtin());
    let copied = "dfs.namenode.shared.edits.dir.ns1 = qjournal://j1:8485;j2:8485;j3:8485/ns2";
    assert!(
        try_lines(&["NS2", copied], &words)
            .is_err_and(|why| why.contains("already uses this journal"))
    );
    let is_noted = |list| import_lines(&[list], &words).notes.concat().contains("shares no server");
    assert!(is_noted("ha.zookeeper.quorum.ns1.nn2 = y1:2181"));
    assert!(!is_noted("ha.zookeeper.quorum.ns1.nn2 = z2:2181"));
}

#[test]
fn an_included_file_may_be_one_property() {
    let files = Files::of(&[
        ("a.xml", "<configuration><xi:include href='b.xml'/></configuration>"),
        ("b.xml", "<property name='fs.defaultFS' value='hdfs://far'/>"),
    ]);
    let paths = Paths { core_site: vec!["a.xml".to_string()], ..Paths::default() };
    let imported = import(&paths, &files, &Vocabulary::of(&Registry::builtin()));
    assert!(imported.is_ok_and(|imported| imported.toml.contains("far")));
}
