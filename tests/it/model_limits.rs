//! A known gap in a model decides no pass, and leaves every other verdict definite.

use std::collections::{BTreeMap, BTreeSet};

use expect_test::expect_file;
use hadr::Simulation;
use hadr_hdfs::fencing::remote::logs_in_to_target;
use hadr_measure::undecided::Affects;
use hadr_scenario::{Document, Scenario, Vocabulary, load};

use crate::cases::Disk;
use crate::cli::Folder;

fn site_file(properties: &[(&str, &str)]) -> String {
    let rows = properties.iter().map(|(name, value)| {
        format!("<property><name>{name}</name><value>{value}</value></property>")
    });
    format!("<configuration>{}</configuration>", String::from_iter(rows))
}

/// Asserts the status of a command, and a phrase of its output wherever the lines break.
#[track_caller]
pub(crate) fn expect(folder: &Folder, line: &str, status: i32, phrase: &str) {
    let (found, text) = folder.run(line);
    let words = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(found == status && words.contains(phrase), "{line}: status {found}: {text}");
}

fn fenced_by(methods: &str) -> Folder {
    let folder = Folder::new();
    let core = [("fs.defaultFS", "hdfs://wh"), ("ha.zookeeper.quorum", "m1:2181,m2:2181,m3:2181")];
    let provider = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider";
    let hdfs = [
        ("dfs.nameservices", "wh"),
        ("dfs.ha.namenodes.wh", "nn1,nn2"),
        ("dfs.namenode.rpc-address.wh.nn1", "m1:8020"),
        ("dfs.namenode.rpc-address.wh.nn2", "m2:8020"),
        ("dfs.namenode.shared.edits.dir", "qjournal://m1:8485;m2:8485;m3:8485/wh"),
        ("dfs.namenode.name.dir", "/data/nn"),
        ("dfs.journalnode.edits.dir", "/data/jn"),
        ("dfs.ha.automatic-failover.enabled", "true"),
        ("dfs.client.failover.proxy.provider.wh", provider),
        ("dfs.ha.fencing.methods", methods),
    ];
    folder.file("ha/core-site.xml", &site_file(&core));
    folder.file("ha/hdfs-site.xml", &site_file(&hdfs));
    folder
}

#[test]
fn fencing_over_ssh_fails_on_a_dead_host() {
    let folder = fenced_by("shell(ssh $target_host fence --password EXAMPLE)");
    expect(&folder, "assess ha --rto host=10m --runs 1", 1, "stays down until an operator acts");
    expect(&folder, "check ha", 1, "ssh fails and the standby is not promoted");
}

#[test]
fn the_assumed_ensemble_of_a_second_nameservice_decides_no_answer() {
    let provider = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider";
    for (second, status, phrase) in
        [("${zk}", 3, "one ZooKeeper server for b"), ("y1:2181,y2:2181,y3:2181", 0, "")]
    {
        let own = [("a", "z1:2181,z2:2181,z3:2181"), ("b", second)].map(|(name, ensemble)| {
            let journal = format!("qjournal://j1:8485;j2:8485;j3:8485/{name}");
            [
                (format!("ha.zookeeper.quorum.{name}"), ensemble.to_owned()),
                (format!("dfs.ha.namenodes.{name}"), "n1,n2".to_owned()),
                (format!("dfs.namenode.rpc-address.{name}.n1"), format!("{name}1:8020")),
                (format!("dfs.namenode.rpc-address.{name}.n2"), format!("{name}2:8020")),
                (format!("dfs.namenode.shared.edits.dir.{name}"), journal),
                (format!("dfs.client.failover.proxy.provider.{name}"), provider.to_owned()),
            ]
        });
        let mut properties = vec![
            ("fs.defaultFS", "hdfs://a"),
            ("dfs.nameservices", "a,b"),
            ("dfs.ha.automatic-failover.enabled", "true"),
            ("dfs.ha.fencing.methods", "shell(/bin/true)"),
            ("dfs.namenode.name.dir", "/data/nn"),
            ("dfs.journalnode.edits.dir", "/data/jn"),
        ];
        properties.extend(own.iter().flatten().map(|(key, value)| (key.as_str(), value.as_str())));
        let folder = Folder::new();
        folder.file("two/hdfs-site.xml", &site_file(&properties));
        expect(&folder, "assess two --runs 1", status, phrase);
    }
}

#[test]
fn only_a_login_to_the_target_is_known_to_need_it() {
    for (command, logs_in) in [
        ("ssh $target_host fence", true),
        ("/usr/bin/ssh -i key -o BatchMode=yes -p22 root@${target_host} 'a; b' 2>&1", true),
        ("timeout 10 sshpass -f file ssh -tt \"$target_host\" halt", true),
        ("ssh $target_host fence || true", false),
        ("ssh $target_host fence; exit 0", false),
        ("ssh pdu1 off $target_host", false),
        ("ssh -J $target_host pdu1 off", false),
        ("/opt/fence ssh $target_host", false),
        ("ipmitool -H $target_host-bmc power off", false),
    ] {
        assert_eq!(logs_in_to_target(command), logs_in, "{command}");
    }
}

#[test]
fn an_unknown_fencing_script_leaves_only_the_rto_open() {
    const SETTLE: &str = "state its outcome in hadr.fencing.shell.outcomes";
    let folder = fenced_by("shell(/opt/ipmi-off $target_host)");
    expect(&folder, "assess ha --rto host=10m --runs 1", 3, SETTLE);

    folder.file(
        "lost.toml",
        r#"include = "builtin/architectures/stock-qjm.toml"
           config.hdfs.dfs.ha.fencing.methods = "shell(/opt/ipmi-off)"
           workload = [{ service = "hdfs-meta-write", clients = 1, rate = "2/s" }]
           fault = [{ kind = "power-loss", target = "active-namenode", at = "10s", for = "3m" }]"#,
    );
    let outcome = "--set 'config.hdfs.hadr.fencing.shell.outcomes=/opt/ipmi-off => power-off'";
    let fallback =
        r#"--set 'config.hdfs.dfs.ha.fencing.methods="shell(/opt/ipmi-off)\nshell(/bin/true)"'"#;
    for (command, status, phrase) in [
        ("compare lost.toml --runs 1 --rto 10m", 3, SETTLE),
        (&format!("compare lost.toml --runs 1 --rto 10m {outcome}"), 0, ""),
        (&format!("compare lost.toml --runs 1 --rto 10m {fallback}"), 0, ""),
        ("compare lost.toml --runs 1 --rto 2s", 1, ""),
        ("compare lost.toml --runs 1 --rpo 0", 0, ""),
        (r#"run lost.toml --set 'objectives=["service_rto < 10m"]'"#, 3, SETTLE),
        (r#"run lost.toml --set 'objectives=["lost_acked = 0"]'"#, 0, ""),
    ] {
        expect(&folder, command, status, phrase);
    }
}

fn database_with(settings: &str) -> Folder {
    let folder = Folder::new();
    let hive = [
        ("hive.metastore.uris", "thrift://h1:9083,thrift://h2:9083"),
        ("javax.jdo.option.ConnectionURL", "jdbc:mysql://db1:3306/hive?socketTimeout=10000"),
    ];
    folder.file("db/hive-site.xml", &site_file(&hive));
    folder.file("db/my.cnf", &format!("[mysqld]\n{settings}\n"));
    expect(&folder, "import db -o db.toml", 0, "");
    for kind in ["power-loss", "kill"] {
        let scenario = format!(
            r#"include = "db.toml"
               workload = [{{ service = "hms-ddl", clients = 2, rate = "5/s" }}]
               fault = [{{ kind = "{kind}", target = "database", at = "20s", for = "30s" }}]"#
        );
        folder.file(&format!("{kind}.toml"), &scenario);
    }
    folder
}

const SYNC: &str = "set sync_binlog and innodb_flush_log_at_trx_commit to 1";

#[test]
fn unsynced_commits_do_not_meet_an_rpo_of_zero() {
    let folder = database_with("innodb_flush_log_at_trx_commit = 0\nsync_binlog = 0");
    for (command, status, phrase) in [
        ("compare power-loss.toml --runs 1 --rpo 0", 3, SYNC),
        ("compare power-loss.toml --runs 1 --rpo 30s", 3, "or allow 35 s more"),
        ("compare power-loss.toml --runs 1 --rpo 40s --rto 10m", 0, ""),
        ("run power-loss.toml", 3, SYNC),
    ] {
        expect(&folder, command, status, phrase);
    }
}

#[test]
fn each_sync_setting_is_open_only_for_the_crashes_that_it_does_not_survive() {
    for (setting, after_power_loss, after_kill) in [
        ("sync_binlog = 1", 0, 0),
        ("sync_binlog = 100", 3, 0),
        ("innodb_flush_log_at_trx_commit = 2", 3, 0),
        ("innodb_flush_log_at_trx_commit = 0", 3, 3),
    ] {
        let folder = database_with(setting);
        let status = |kind| folder.run(&format!("compare {kind}.toml --runs 1 --rpo 0")).0;
        assert_eq!(["power-loss", "kill"].map(status), [after_power_loss, after_kill], "{setting}");
    }
}

#[test]
fn mariadb_does_not_sync_its_binlog_by_default() {
    for (settings, status) in [
        ("log-bin = binlog", 3),
        ("log-bin = binlog\nsync_binlog = 1", 0),
        ("log-bin = binlog\ngtid_mode = ON", 0),
        ("server_id = 1", 0),
    ] {
        let phrase = if status == 3 { SYNC } else { "" };
        expect(
            &database_with(settings),
            "compare power-loss.toml --runs 1 --rpo 0",
            status,
            phrase,
        );
    }
}

#[test]
fn the_library_leaves_the_same_verdicts_open_as_the_command() {
    for (setting, status) in [("sync_binlog = 0", 3), ("sync_binlog = 1", 0)] {
        let folder = database_with(setting);
        let text = format!("objectives = ['rpo = 0s']\n{}", folder.read("power-loss.toml"));
        let simulation = Simulation::builder(&folder.file("judged.toml", &text)).load().unwrap();
        assert_eq!(simulation.run(0).unwrap().verdict().exit_status(), status, "{setting}");
        expect(&folder, "run judged.toml", status.into(), "");
    }
}

/// Whether a run of a built-in design, with these overrides, meets the limit that has `phrase`.
fn meets(design: &str, sets: &[&str], phrase: &str) -> bool {
    let builder = Simulation::builder(&format!("builtin/{design}.toml"));
    let simulation = sets.iter().fold(builder, |builder, set| builder.set(set)).load().unwrap();
    let record = simulation.run(0).unwrap();
    record.evidence.undecided.iter().any(|limit| limit.reason.english.contains(phrase))
}

#[test]
fn a_hung_metastore_can_cost_a_second_timeout() {
    let folder = Folder::new();
    folder.file(
        "hung.toml",
        r#"topology.roles = { database = 1, metastore = 2 }
           config.hive.metastore.client.socket.timeout = "30s"
           workload = [{ service = "hms-ddl", clients = 2, rate = "1/s" }]
           fault = [{ kind = "stop", target = "busiest-metastore", at = "10s", for = "2m" }]"#,
    );
    let within = |bound| format!(r#"run hung.toml --set 'objectives=["rto < {bound}"]'"#);
    expect(&folder, &within("50s"), 3, "set_ugi");
    expect(&folder, &within("3m"), 0, "");
    expect(&folder, &format!("{} --set fault.0.for=25s", within("50s")), 0, "");
}

#[test]
fn a_promoted_server_waits_if_it_has_lost_every_replica() {
    let waits = |faults: &str| {
        let sets = [
            "topology.roles.database.count=3",
            "topology.roles.database-manager=1",
            "config.mysql.rpl_semi_sync_master_enabled=ON",
            &format!("fault=[{{kind='kill',target='db1',at='60s',until='never'}},{faults}]"),
        ];
        meets("cases/metastore/base", &sets, "can block")
    };
    assert!(waits("{kind='kill',target='db3',at='10s',until='never'}"));
    assert!(!waits(""));
}

#[test]
#[ignore = "run by .ci/long commands"]
fn a_site_failover_leaves_the_jvm_cache_and_kudu_divergence_open() {
    let (cache, kudu) = ("DNS cache", "Kudu clusters of both sites");
    let load = |service| format!("{{service='{service}',rate='6/m',on='site:users',group='data'}}");
    let (rows, files) = (load("kudu-upsert"), load("hdfs-write"));
    let outage = "kind='power-loss',target='site:main',for='3h'";
    let lost = "kind='power-loss',target='site:main',until='never'";
    let killed = "kind='kill',target='nn1',until='never'";
    for (fault, loads, phrase, is_met) in [
        (lost, &*files, cache, true),
        (killed, &*files, cache, false),
        (outage, &*rows, kudu, true),
        (outage, &*format!("{rows},{files}"), kudu, false),
        (lost, &*rows, kudu, false),
    ] {
        let faults = format!("fault=[{{{fault},at='10s'}}]");
        let sets = [&*faults, &format!("workload=[{loads}]")];
        assert_eq!(meets("architectures/sites/warm-standby", &sets, phrase), is_met, "{sets:?}");
    }
}

#[test]
fn queries_that_outlive_their_namenode_meet_no_rto() {
    let folder = Folder::new();
    let roles = "namenode = 1, datanode = 3, database = 1, metastore = 1, statestored = 1, \
                 catalogd = 1, impalad = 3";
    for (services, status, phrase) in [
        (&["sql-query"][..], 3, "Impala needs a NameNode"),
        (&["sql-first-query"], 3, "Impala needs a NameNode"),
        (&["sql-first-query", "hdfs-meta-read"], 1, ""),
    ] {
        let loads = services.iter().map(|it| format!("{{ service = '{it}', pace = '2s' }}"));
        let scenario = format!(
            "topology.roles = {{ {roles} }}
             workload = [{}]
             fault = [{{ kind = 'kill', target = 'namenode', at = '10s', for = '2m' }}]",
            Vec::from_iter(loads).join(", ")
        );
        folder.file("impala.toml", &scenario);
        expect(&folder, "compare impala.toml --runs 1 --rto 1m", status, phrase);
    }
}

/// Whether a built-in design, with these overrides, has the limit with `phrase`. Nothing is run.
fn has_limit(design: &str, sets: &[&str], phrase: &str) -> bool {
    let builder = Simulation::builder(&format!("builtin/{design}.toml"));
    let simulation = sets.iter().fold(builder, |builder, set| builder.set(set)).load().unwrap();
    let limits = hadr_integrations::simplifications::limits(simulation.scenario());
    limits.iter().any(|possible| possible.limit.reason.english.contains(phrase))
}

#[test]
fn a_daemon_that_restarts_without_its_storage_meets_no_rto() {
    for (design, daemon, storage, phrase) in [
        ("hms/hms-on-kudu", "metastore", "kudu-master", "store is down"),
        ("hms/hms-on-hbase", "metastore", "hbase-regionserver", "store is down"),
        ("full-stack", "impalad", "namenode", "before it can scan"),
    ] {
        for (restart_at, is_met) in [("20s", true), ("5m", false)] {
            let faults = format!(
                "fault=[{{kind='kill',target='{storage}',at='10s',for='2m'}},\
                 {{kind='kill',target='{daemon}',at='{restart_at}',for='10s'}}]"
            );
            let design = format!("architectures/{design}");
            assert_eq!(has_limit(&design, &[&faults], phrase), is_met, "{design} {restart_at}");
        }
    }
}

#[test]
fn a_third_writing_hbase_cluster_leaves_divergence_open() {
    // The clients of the group `data` reach whichever cluster the site failover selects.
    for (groups, is_met) in [(&["main", "remote"][..], false), (&["main", "remote", "data"], true)]
    {
        let load = |group| format!("{{service='hbase-shared',rate='1/s',group='{group}'}}");
        let loads = format!("workload=[{}]", Vec::from_iter(groups.iter().map(load)).join(","));
        assert_eq!(has_limit("cases/hbase/both-sites-write", &[&loads], "same rows"), is_met);
    }
}

#[test]
fn the_limits_of_hdfs_need_their_faults() {
    let fault =
        |kind, target, at| format!("{{kind='{kind}',target='{target}',at='{at}',for='5s'}}");
    let failover = "{kind='admin',command='haadmin-failover',at='10s'}".to_owned();
    let wipe = fault("disk-wipe", "namenode", "30s");
    for (design, phrase, cause, harmless, other) in [
        (
            "stock-qjm",
            "manual failover",
            fault("kill", "zk1", "9s"),
            fault("kill", "jn1", "9s"),
            failover,
        ),
        (
            "secondary-namenode",
            "one at each start",
            fault("power-loss", "secondary-namenode", "9s"),
            fault("kill", "secondary-namenode", "9s"),
            wipe,
        ),
        (
            "nfs-no-fencing",
            "NFS mount",
            fault("power-loss", "filer", "9s"),
            fault("kill", "zkfc", "9s"),
            String::new(),
        ),
    ] {
        let is_met = |first: &String| {
            let sets = [&*format!("fault=[{first},{other}]"), "run.horizon=1m"];
            meets(&format!("architectures/{design}"), &sets, phrase)
        };
        assert_eq!([&cause, &harmless].map(is_met), [true, false], "{phrase}");
    }
}

#[test]
fn streamed_files_leave_the_lag_and_an_early_audit_open() {
    let design = "cases/sites/distcp/streams-fail-over-and-back";
    assert!(meets(design, &["fault=[]"], "omits the files of streaming writers"));
    let is_early = |stability| {
        let sets = [
            "fault=[{kind='power-loss',target='site:main',at='10s',for='3h'}]",
            "config.sites.hadr.site-failover.name-ttl=90",
            &format!("run.stability={stability}"),
        ];
        meets(design, &sets, "those at the old site")
    };
    assert_eq!(["30s", "2m"].map(is_early), [true, false]);
}

#[test]
fn damage_that_no_client_notices_meets_no_rto() {
    let command = |name| format!("{{kind='admin',command='{name}',at='10s'}}");
    let (damage, watch) = (command("database-damage"), command("hms-watch-written"));
    let (sql, ddl) = ("{service='sql-query',pace='5s'}", "{service='hms-ddl',pace='5s'}");
    for (faults, loads, objective, is_met) in [
        (damage.clone(), ddl.to_owned(), "lost_acked = 0", true),
        (format!("{damage},{watch}"), sql.to_owned(), "rpo < 1h", true),
        (format!("{damage},{watch}"), format!("{ddl},{sql}"), "sql-query.rto < 1h", true),
        (format!("{damage},{watch}"), format!("{ddl},{sql}"), "rto < 1h", false),
    ] {
        let sets = [
            &*format!("fault=[{faults}]"),
            &format!("workload=[{loads}]"),
            &format!("objectives=['{objective}']"),
            "run.horizon=5m",
        ];
        assert_eq!(meets("architectures/full-stack", &sets, "is discovered"), is_met, "{sets:?}");
    }
}

#[test]
fn the_writes_of_a_killed_client_meet_no_rpo() {
    let folder = Folder::new();
    folder.file(
        "killed.toml",
        r#"include = "builtin/architectures/stock-qjm.toml"
           workload = [{ service = "hdfs-meta-write", clients = 2, rate = "2/s" }]
           fault = [{ kind = "kill", target = "client1", at = "10s", for = "5s" }]"#,
    );
    expect(&folder, "run killed.toml", 3, "acknowledged writes could not be read back");
    expect(&folder, "compare killed.toml --runs 1 --rpo 1h", 3, "");
}

#[test]
fn a_harmless_fault_does_not_shorten_an_outage_into_a_pass() {
    const CLOSE: &str = "close together";
    let folder = Folder::new();
    folder.file(
        "two.toml",
        r#"include = "builtin/architectures/stock-qjm.toml"
           run = { outage_threshold = "10s", jitter = "0s" }
           workload = [{ service = "hdfs-meta-write", clients = 1, rate = "2/s" }]
           fault = [{ kind = "stop", target = "namenode", at = "10s", for = "40s" },
                    { kind = "kill", target = "jn1", at = "19s", for = "1s" }]"#,
    );
    let within = |bound| format!(r#"run two.toml --set 'objectives=["rto < {bound}"]'"#);
    expect(&folder, &within("38s"), 3, CLOSE);
    expect(&folder, &within("2m"), 0, "");
    expect(&folder, "compare two.toml --runs 1 --rto 38s", 3, CLOSE);
    // The outage starts after 20 s. A later fault is not its cause, so the miss is certain.
    expect(&folder, &format!("{} --set fault.1.at=25s", within("38s")), 1, "");
}

#[test]
fn import_lists_a_key_of_an_unknown_nameservice_as_unused() {
    const KEY: &str = "dfs.client.failover.proxy.provider.other";
    let folder = fenced_by("shell(/bin/true)");
    let stray = site_file(&[(KEY, "com.example.Provider")]).replace("<configuration>", "");
    let site = folder.read("ha/hdfs-site.xml").replace("</configuration>", &stray);
    folder.file("ha/hdfs-site.xml", &site);
    expect(&folder, "import ha -o ha.toml", 0, "");
    let scenario = folder.read("ha.toml");
    let (read, unused) = scenario.split_once("Keys that the simulation does not use").unwrap();
    assert!(unused.contains(KEY) && !read.contains("com.example"), "{scenario}");
    assert!(read.contains("dfs.client.failover.proxy.provider.wh"), "{scenario}");
}

/// The workloads are so light that the run may have no write in the unsynced window.
#[test]
fn other_unsynced_stores_do_not_meet_an_rpo_of_zero() {
    let folder = Folder::new();
    let postgresql = "topology.roles = { database = 1, metastore = 1, zookeeper = 3 }\n\
                      topology.replace.database = 'postgresql'";
    for (roles, service, victim, lax) in [
        (postgresql, "hms-ddl", "database", "postgresql.synchronous_commit=off"),
        (postgresql, "hms-ddl", "database", "postgresql.fsync=false"),
        ("topology.roles.zookeeper = 1", "zk-write", "zookeeper", "zookeeper.forceSync=no"),
    ] {
        let scenario = format!(
            r#"run.warm_up = "60s"
               {roles}
               workload = [{{ service = "{service}", clients = 1, pace = "3s" }}]
               fault = [{{ kind = "power-loss", target = "{victim}", at = "20s", for = "10s" }}]"#
        );
        folder.file("power.toml", &scenario);
        let compare = "compare power.toml --runs 1 --rpo 0";
        expect(&folder, compare, 0, "");
        let (status, text) = folder.run(&format!("{compare} --set config.{lax}"));
        assert!([1, 3].contains(&status), "{lax}: {text}");
    }
}

#[test]
fn a_fault_that_no_model_responds_to_meets_no_rto() {
    let folder = Folder::new();
    folder.file(
        "clock.toml",
        r#"include = "builtin/architectures/kafka/kafka-kraft.toml"
           fault = [{ kind = "clock-jump", target = "kafka-controller", by = "-5m", at = "10s" }]"#,
    );
    expect(&folder, "compare clock.toml --runs 1 --rto 1m", 3, "use the wall clock");
    expect(&folder, "compare clock.toml --runs 1 --rpo 0", 0, "");
}

/// Lists the built-in disasters and cases that can meet a limit, so that a wider condition shows.
#[test]
fn few_builtin_disasters_meet_a_limit() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let documents = |folder: &str| {
        let paths = crate::cases::scenarios(folder).into_iter();
        let loaded = paths.filter_map(|it| load(it.to_str()?, &[], &Disk, &vocabulary).ok());
        Vec::from_iter(loaded.map(|loaded| loaded.document))
    };
    let mut found = BTreeMap::<_, BTreeSet<_>>::new();
    let mut add = |name: &str, scenario: &Scenario| {
        for possible in hadr_integrations::simplifications::limits(scenario) {
            // Most losses of a host have this one, and it leaves the usual RTO alone.
            if possible.limit.affects == Affects::FullRecovery {
                continue;
            }
            // Every semi-synchronous pair has the first, and every failover by name the second.
            let common = ["a promoted database", "the JVM's DNS cache"];
            if common.iter().any(|start| possible.limit.reason.english.starts_with(start)) {
                continue;
            }
            let start = Vec::from_iter(possible.limit.reason.english.split(' ').take(9)).join(" ");
            let bound =
                possible.limit.excess.bound().map_or("open".to_owned(), |it| format!("+{it} s"));
            let key = format!("{start} ({:?} {bound})", possible.limit.affects);
            found.entry(key).or_default().insert(name.to_owned());
        }
    };
    // The designs of the bundled comparisons of sites, and those of databases and Kafka.
    let folders =
        ["overview", "sites", "database", "kafka"].map(|it| format!("architectures/{it}"));
    let designs = Vec::from_iter(folders.iter().flat_map(|folder| documents(folder)));
    for document in documents("disasters").into_iter().chain(documents("cases")) {
        match document {
            Document::Scenario(case) => add(&case.name, &case),
            Document::Disaster(disaster) => {
                for design in &designs {
                    let Document::Scenario(design) = design else { continue };
                    let Ok(both) = design.with_disaster(&disaster, &vocabulary) else { continue };
                    add(&format!("{}/{}", design.name, disaster.name), &both);
                }
            }
        }
    }
    let lines = found
        .into_iter()
        .map(|(key, names)| format!("{key}: {}\n", Vec::from_iter(names).join(" ")));
    expect_file!["golden/model-limits.txt"].assert_eq(&String::from_iter(lines));
}
