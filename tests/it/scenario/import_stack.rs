//! Tests importing database, load balancer and Impala configuration, with or without hive-site.xml.
//!
//! Parsing follows MariaDB, HAProxy and gflags.

use hadr_check::{Design, Origin};
use hadr_impala::keys::MAX_MISSED_HEARTBEATS;
use hadr_import::Imported;
use hadr_integrations::check;
use hadr_integrations::hadoop::{Files as Paths, import};
use hadr_rdbms::keys::INSTANCE_POLL;
use hadr_rdbms::postgres_keys::{SYNCHRONOUS_COMMIT, patroni};
use hadr_scenario::{Document, Scenario, Vocabulary, load};
use proptest::prelude::*;

use super::Files;

const HIVE: &str = include_str!("../../../scenarios/architectures/example/hive-site.xml");
const HOSTS: &str = include_str!("../../../scenarios/architectures/example/hosts");
const MY_CNF: &str = include_str!("../../../scenarios/architectures/example/my.cnf");
const HAPROXY: &str = include_str!("../../../scenarios/architectures/example/haproxy.cfg");
const KEEPALIVED: &str = include_str!("../../../scenarios/architectures/example/keepalived.conf");
/// The configuration of the first of three members, which differ only in name.
const PATRONI: &str = "\
scope: hive
name: pg1
etcd3: { hosts: ['etcd1:2379', 'etcd2:2379', 'etcd3:2379'] }
bootstrap:
  dcs:
    ttl: 25
    synchronous_mode: on
    postgresql: { parameters: { synchronous_commit: remote_apply } }
postgresql:
  connect_address: pg1:5432
  parameters: { max_connections: 200 }
";
const FLAGS: &str = include_str!("../../../scenarios/architectures/example/impala.flags");

pub(crate) fn import_files(files: &[(&str, &str)]) -> Result<(Imported, Scenario), String> {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let one = |name: &str| files.iter().any(|file| file.0 == name).then(|| name.to_string());
    let list = |name: &str| Vec::from_iter(one(name));
    let paths = Paths {
        hive_site: list("hive-site.xml"),
        my_cnf: list("my.cnf"),
        patroni_yml: ["1.yml", "2.yml", "3.yml"].into_iter().flat_map(one).collect(),
        orchestrator_conf: one("orchestrator.conf.json"),
        haproxy_cfg: one("haproxy.cfg"),
        keepalived_conf: one("keepalived.conf"),
        impala_flags: [list("impala.flags"), list("catalogd.flags")].concat(),
        hosts: one("hosts"),
        ..Paths::default()
    };
    let files = Files::of(files);
    let imported =
        import(&paths, &files, &vocabulary).map_err(|diagnostic| diagnostic.to_string())?;
    let files = Files::of(&[("imported.toml", &imported.toml)]);
    let loaded = load("imported.toml", &[], &files, &vocabulary);
    let loaded = loaded.unwrap_or_else(|error| panic!("{error}\n{}", imported.toml));
    assert_eq!(loaded.unused, [""; 0]);
    match loaded.document {
        Document::Scenario(scenario) => Ok((imported, *scenario)),
        Document::Disaster(_) => panic!("it has a topology"),
    }
}

/// The servers as sorted `role host` strings.
pub(super) fn placed(scenario: &Scenario) -> Vec<String> {
    let servers = scenario.topology.processes.iter().filter(|placed| placed.load.is_none());
    let mut placed: Vec<String> = servers
        .map(|placed| format!("{} {}", placed.role, scenario.topology.hosts[placed.host].name))
        .collect();
    placed.sort();
    placed
}

#[test]
fn imports_all_stack_files() {
    let files = [
        ("hive-site.xml", HIVE),
        ("my.cnf", MY_CNF),
        ("haproxy.cfg", HAPROXY),
        ("impala.flags", FLAGS),
        ("hosts", HOSTS),
    ];
    let (imported, scenario) = import_files(&files).unwrap();
    let expected = [
        "catalogd master-b1.corp.example",
        "database database-replica",
        "database db-c1.corp.example",
        "impala-proxy haproxy",
        "impalad worker-a1.corp.example",
        "impalad worker-b1.corp.example",
        "impalad worker-c1.corp.example",
        "metastore master-a1.corp.example",
        "metastore master-b1.corp.example",
        "statestored master-a1.corp.example",
    ];
    assert_eq!(placed(&scenario), expected);
    let read = |line: &str| assert!(imported.toml.contains(line), "{line}\n{}", imported.toml);
    read("\"rpl_semi_sync_master_enabled\" = \"ON\" # my.cnf:10");
    read("\"rpl_semi_sync_master_timeout\" = 10000 # my.cnf:11");
    read("\"timeout server\" = \"3600s\" # haproxy.cfg:9");
    read("\"redispatch\" = \"yes\" # haproxy.cfg:10");
    let of_role =
        |role| scenario.topology.processes.iter().find(|placed| placed.role == role).unwrap();
    let config = scenario.settings.config_of(of_role("statestored"));
    assert_eq!(config.get(MAX_MISSED_HEARTBEATS), 5);
    // Settings that are not used are still listed.
    let unused = |row: &str| assert!(imported.unused.iter().any(|one| one == row), "{row}");
    unused("my.cnf:3: [client] port = 3306");
    unused("haproxy.cfg:14: balance = (not shown)");
    unused("impala.flags:7: mem_limit = (not shown)");
}

#[test]
fn places_balancer_at_metastore_uri() {
    let haproxy = "listen hive\n server a hms-a:9083 check\n server b hms-b:9083\n\
                   backend web\n server w web:80\n";
    let site = |host: &str| {
        let property = format!("<name>hive.metastore.uris</name><value>thrift://{host}</value>");
        format!("<configuration><property>{property}</property></configuration>")
    };
    let through = site("hms.example:9083");
    let files = [("hive-site.xml", through.as_str()), ("haproxy.cfg", haproxy)];
    let (imported, scenario) = import_files(&files).unwrap();
    let expected =
        ["database database", "metastore hms-a", "metastore hms-b", "metastore-proxy hms.example"];
    assert_eq!(placed(&scenario), expected);
    let left_out =
        "haproxy.cfg:4: `backend web` is skipped: it has no Metastore, Impala or database";
    assert!(imported.notes.iter().any(|note| note.starts_with(left_out)), "{:?}", imported.notes);

    let past = site("hms-a:9083");
    let files = [("hive-site.xml", past.as_str()), ("haproxy.cfg", haproxy)];
    let (imported, scenario) = import_files(&files).unwrap();
    assert_eq!(placed(&scenario), expected[..2]);
    assert!(imported.notes.iter().any(|note| note.contains("skipping the load balancer")));
}

/// A hive-site.xml that names one address.
fn site_of(address: &str) -> String {
    let property =
        format!("<name>hive.metastore.uris</name><value>thrift://{address}:9083</value>");
    format!("<configuration><property>{property}</property></configuration>")
}

#[test]
fn imports_lvs_directors() {
    let through = site_of("10.8.0.83");
    let hosts = "10.8.0.83 hms\n10.8.0.11 lvs-a1\n10.8.0.12 lvs-b1\n10.8.0.21 hms-a1\n\
                 10.8.0.22 hms-b1\n";
    let files =
        [("hive-site.xml", through.as_str()), ("keepalived.conf", KEEPALIVED), ("hosts", hosts)];
    let (imported, scenario) = import_files(&files).expect("it can be read");
    let expected = [
        "database database",
        "metastore hms-a1",
        "metastore hms-b1",
        "metastore-address hms",
        "metastore-lvs lvs-a1",
        "metastore-lvs lvs-b1",
    ];
    assert_eq!(placed(&scenario), expected);
    let read = |line: &str| assert!(imported.toml.contains(line), "{line}\n{}", imported.toml);
    read("\"delay_loop\" = 6 # keepalived.conf:33");
    read("\"connect_timeout\" = 3 # keepalived.conf:42");
    read("\"lvs_sync_daemon\" = true # keepalived.conf:9");
    read("\"priority\" = 150 # keepalived.conf:16");
    read("\"preempt_delay\" = 60 # keepalived.conf:18");
    let unused = |row: &str| assert!(imported.unused.iter().any(|one| one == row), "{row}");
    unused("keepalived.conf:36: persistence_timeout = 50");
    unused("keepalived.conf:23: authentication = (not shown)");
    assert!(!format!("{imported:?}").contains("k33palive"));
}

#[test]
fn imports_vrrp_without_virtual_server() {
    let (instance, _) = KEEPALIVED.split_once("virtual_server ").expect("there is one");
    let through = site_of("10.8.0.83");
    let files = [("hive-site.xml", through.as_str()), ("keepalived.conf", instance)];
    let (_, scenario) = import_files(&files).expect("it can be read");
    let expected = [
        "database database",
        "metastore 10.8.0.11",
        "metastore 10.8.0.12",
        "metastore-address 10.8.0.83",
        "metastore-keepalived 10.8.0.11",
        "metastore-keepalived 10.8.0.12",
    ];
    assert_eq!(placed(&scenario), expected);
    let several = site_of("a:9083,thrift://b");
    let files = [("hive-site.xml", several.as_str()), ("keepalived.conf", instance)];
    let (imported, scenario) = import_files(&files).expect("it can be read");
    assert_eq!(placed(&scenario), ["database database", "metastore a", "metastore b"]);
    assert!(imported.notes.iter().any(|note| note.contains("no Metastore client uses")));
    let alone = "virtual_server 10.0.0.1 9083 {\n real_server 10.0.0.2 9083 {\n }\n}\n";
    let (_, scenario) = import_files(&[("keepalived.conf", alone)]).expect("it can be read");
    let expected = ["database database", "metastore 10.0.0.2", "metastore-lvs haproxy"];
    assert_eq!(placed(&scenario), expected);
}

#[test]
fn imports_jdbc_balancer_and_timeout() {
    let haproxy = "listen hive-db\n option httpchk\n server a db-a:3306 check port 9200 \
                   on-marked-down shutdown-sessions\n server b db-b:3306 check port 9200\n";
    let site = |options: &str| {
        let url = format!("jdbc:mysql://db.example:3306/hive?{options}");
        let property =
            |name, value| format!("<property><name>{name}</name><value>{value}</value></property>");
        let uris = property("hive.metastore.uris", "thrift://hms:9083");
        let url = property("javax.jdo.option.ConnectionURL", &url);
        format!("<configuration>{uris}{url}</configuration>")
    };
    let hive = site("useSSL=false&amp;socketTimeout=60000&amp;password=secret");
    let files = [("hive-site.xml", hive.as_str()), ("haproxy.cfg", haproxy)];
    let (imported, scenario) = import_files(&files).unwrap();
    let expected = ["database db-a", "database db-b", "database-proxy db.example", "metastore hms"];
    assert_eq!(placed(&scenario), expected);
    let read = |line: &str| assert!(imported.toml.contains(line), "{line}\n{}", imported.toml);
    read("ConnectionURL\" = \"jdbc:mysql://db.example:3306/hive?socketTimeout=60000\"");
    read("\"httpchk\" = \"yes\" # haproxy.cfg:2");
    read("\"on-marked-down\" = \"shutdown-sessions\" # haproxy.cfg:3");
    assert!(!imported.toml.contains("secret"));

    let hive = site("socketTimeout=60s");
    let refused = import_files(&[("hive-site.xml", hive.as_str())]).unwrap_err();
    assert!(refused.contains("socketTimeout: expected a number of milliseconds"), "{refused}");
}

#[test]
fn balancers_keep_own_settings_and_backups() {
    let haproxy = "defaults\n retries 2\n\
                   listen hive\n option redispatch\n server a one:9083 check\n \
                   server b two:9083 check backup\n\
                   listen db\n server b one:3306 backup\n server a two:3306\n";
    let (imported, scenario) = import_files(&[("haproxy.cfg", haproxy)]).unwrap();
    let processes = &scenario.topology.processes;
    let reads = |role, key| {
        let process = processes.iter().find(|placed| placed.role == role).unwrap();
        scenario.settings.config_of(process).written(key).unwrap_or_default().to_string()
    };
    let host = |name: &str| {
        let process = processes.iter().find(|placed| placed.name == name).unwrap();
        scenario.topology.hosts[process.host].name.as_str()
    };
    let proxies = ["metastore-proxy", "database-proxy"];
    assert_eq!(proxies.map(|role| reads(role, "retries")), ["2", "2"]);
    assert_eq!(proxies.map(|role| reads(role, "redispatch")), ["yes", ""]);
    assert_eq!(proxies.map(|role| reads(role, "check")), ["yes", "no"]);
    assert_eq!(proxies.map(|role| host(&reads(role, "backup"))), ["two", "one"]);
    assert_eq!(host("db1"), "two", "the primary is no backup");
    assert_eq!(imported.unused, [""; 0]);
}

#[test]
fn first_jdbc_host_is_primary() {
    let url = "<name>javax.jdo.option.ConnectionURL</name><value>jdbc:mysql://db,hms/hive</value>";
    let site = site_of("hms").replace("</conf", &format!("<property>{url}</property></conf"));
    let (_, scenario) = import_files(&[("hive-site.xml", &site)]).unwrap();
    let primary = scenario.topology.processes.iter().find(|placed| placed.name == "db1").unwrap();
    assert_eq!(scenario.topology.hosts[primary.host].name, "db");
}

#[test]
fn single_file_implies_minimal_stack() {
    let flags = "--enable_catalogd_ha\n--state_store_host=ss\n";
    let (_, scenario) = import_files(&[("impala.flags", flags)]).unwrap();
    let count =
        |role| scenario.topology.processes.iter().filter(|placed| placed.role == role).count();
    let roles = ["statestored", "catalogd", "impalad", "metastore", "database"];
    assert_eq!(roles.map(count), [1, 2, 3, 1, 1]);
    let (_, scenario) = import_files(&[("my.cnf", "[mysqld]\nslave-net-timeout=4\n")]).unwrap();
    assert_eq!(placed(&scenario), ["database database", "metastore metastore"]);
}

#[test]
fn notes_conflicting_impala_flags() {
    let differs = |seconds: u32| {
        let [one, other] =
            [30, seconds].map(|value| format!("--statestore_subscriber_timeout_seconds={value}"));
        let files = [("impala.flags", &*one), ("catalogd.flags", &*other)];
        import_files(&files).unwrap().0.notes.into_iter().find(|note| note.contains("differs in"))
    };
    let note = "catalogd.flags:1: statestore_subscriber_timeout_seconds differs in \
                impala.flags; using the last file's value for all servers";
    assert_eq!([differs(30), differs(90)], [None, Some(note.to_string())]);
}

#[test]
fn rejects_my_cnf_includedir() {
    let refused = import_files(&[("my.cnf", "[mysqld]\n!includedir /etc/my.cnf.d/\n")]);
    let refused = refused.unwrap_err();
    assert!(refused.starts_with("my.cnf:2:1: "), "{refused}");
    assert!(refused.contains("each included file with --my-cnf"), "{refused}");
}

/// Hosts are compared pairwise, so a megabyte of them would take seconds.
#[test]
fn rejects_too_many_backends() {
    let many = |line: fn(usize) -> String| (0..30_000).map(line).collect::<String>();
    let balanced = "listen hms\n".to_string() + &many(|n| format!(" server s h{n}:9083\n"));
    let real = many(|n| format!("real_server h{n} 9083 {{ }}\n"));
    let directed = format!("virtual_server 10.0.0.1 9083 {{\n{real}}}\n");
    for (name, text) in [("haproxy.cfg", balanced), ("keepalived.conf", directed)] {
        let refused = import_files(&[(name, &text)]).unwrap_err();
        assert!(refused.starts_with(&format!("{name}:1026:")), "{refused}");
        assert!(refused.contains("at most 1024"), "{refused}");
    }
}

/// An address that belongs to no member is taken to be an HAProxy that finds the leader through
/// Patroni.
#[test]
fn imports_patroni_members() {
    let hive = HIVE.replace("jdbc:mysql://", "jdbc:postgresql://");
    let others = [2, 3].map(|nth| PATRONI.replace("pg1", &format!("pg{nth}")));
    let files = [
        ("hive-site.xml", hive.as_str()),
        ("1.yml", PATRONI),
        ("2.yml", &others[0]),
        ("3.yml", &others[1]),
    ];
    let (imported, scenario) = import_files(&files).expect("it can be read");
    let placed = placed(&scenario);
    for expected in ["database pg1", "database pg2", "database pg3", "zookeeper etcd3"] {
        assert!(placed.iter().any(|one| one == expected), "{expected}: {placed:#?}");
    }
    assert_eq!(placed.iter().filter(|one| one.starts_with("database-proxy ")).count(), 1);
    let of = |role: &str| {
        let mut processes = scenario.topology.processes.iter();
        let first = processes.find(|placed| placed.role == role).expect("it is there");
        (first.built_by.clone(), scenario.settings.config_of(first))
    };
    let (built_by, config) = of("database");
    assert_eq!(built_by, "postgresql");
    assert_eq!(config.get(SYNCHRONOUS_COMMIT), "remote_apply");
    assert_eq!(config.get(patroni::TTL).as_nanos(), 25_000_000_000);
    assert!(config.get(patroni::SYNCHRONOUS_MODE));
    assert!(imported.notes.iter().any(|note| note.contains("modelled as ZooKeeper")));
    assert_eq!(config.written("max_connections"), Some("200"));
}

#[test]
fn patroni_dcs_accepts_ipv6() {
    let locks = "zookeeper: { hosts: ['[fd00::1]:2181', '[fd00::2]:2181', '[fd00::3]:2181'] }";
    let member = format!("{locks}\npostgresql: {{ connect_address: 'pg1:5432' }}\n");
    let (_, scenario) = import_files(&[("1.yml", &member)]).expect("it can be read");
    assert_eq!(placed(&scenario).iter().filter(|one| one.starts_with("zookeeper ")).count(), 3);
}

#[test]
fn imports_orchestrator() {
    let manager = r#"{ "InstancePollSeconds": 3, "RecoverMasterClusterFilters": ["*"],
        "MySQLTopologyPassword": "hush" }"#;
    let files = [("hive-site.xml", HIVE), ("my.cnf", MY_CNF), ("orchestrator.conf.json", manager)];
    let (imported, scenario) = import_files(&files).expect("it can be read");
    assert!(!format!("{imported:?}").contains("hush"));
    let mut processes = scenario.topology.processes.iter();
    let manager = processes.find(|placed| placed.role == "database-manager").expect("it is there");
    assert_eq!(scenario.settings.config_of(manager).get(INSTANCE_POLL).as_nanos(), 3_000_000_000);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 256,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    #[ignore = "run by .ci/long commands"]
    fn no_piece_of_a_file_of_lines_makes_it_panic(
        from in 0_usize..10_000,
        length in 0_usize..60,
        piece in "[\\[\\]{}\\$!#\"'=@:a-z0-9é\n -]{0,16}",
    ) {
        for (name, right) in [
            ("keepalived.conf", KEEPALIVED),
            ("haproxy.cfg", HAPROXY),
            ("my.cnf", MY_CNF),
            ("impala.flags", FLAGS),
        ] {
            let (mut text, start) = (right.to_string(), from % right.len());
            text.replace_range(start..(start + length).min(right.len()), &piece);
            let _either = import_files(&[(name, &text)]);
        }
    }

    #[test]
    fn no_piece_of_yaml_makes_it_panic(
        start in 0_usize..PATRONI.len(),
        length in 0_usize..60,
        piece in "[\\[\\]{}&*!|>'\":,#?%@a-z0-9é\n -]{0,16}",
    ) {
        let mut text = PATRONI.to_string();
        text.replace_range(start..(start + length).min(PATRONI.len()), &piece);
        for name in ["1.yml", "orchestrator.conf.json"] {
            let _either = import_files(&[("hive-site.xml", HIVE), (name, &text)]);
        }
    }
}

#[test]
fn warns_about_even_replication_group() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let warned = ["a:1,b:1,c:1", "a:1,b:1,c:1,d:1"].map(|seeds| {
        let my_cnf = format!("[mysqld]\ngroup_replication_group_seeds = {seeds}\n");
        let (imported, scenario) =
            import_files(&[("hive-site.xml", HIVE), ("my.cnf", &my_cnf)]).expect("it is imported");
        let design = Design {
            scenario: &scenario,
            said: &imported.said,
            words: &vocabulary,
            origin: Origin::Upstream,
        };
        check(&design).findings.iter().any(|found| found.rule.id == "statements/even-group")
    });
    assert_eq!(warned, [false, true]);
}

/// A hive-site.xml with these properties.
fn hive_site(properties: &[(&str, &str)]) -> String {
    let property = |(name, value): &(&str, &str)| {
        format!("<property><name>{name}</name><value>{value}</value></property>")
    };
    format!(
        "<configuration>{}</configuration>",
        properties.iter().map(property).collect::<String>()
    )
}

#[test]
fn import_never_echoes_passwords() {
    let (password, url) = ("javax.jdo.option.ConnectionPassword", "javax.jdo.option.ConnectionURL");
    let site = hive_site(&[
        ("hive.metastore.uris", "thrift://hms"),
        (password, "PW1"),
        (password, "PW2"),
        (url, "jdbc:mysql://db/hive?password=PW3"),
        (url, "jdbc:oracle:thin:hive/PW4@ora:1521:hive"),
    ]);
    let files = [("hive-site.xml", &*site), ("haproxy.cfg", "listen stats\n stats auth a:PW5\n")];
    let all = format!("{:?}", import_files(&files).unwrap().0);
    assert!(!all.contains("PW"), "{all}");
}

#[test]
fn first_haproxy_section_for_servers_wins() {
    let text = "listen a\n option httpchk\n server a db1:3306 check\n\
                listen b\n server a db1:3306 check fall 5\n";
    let (imported, _) = import_files(&[("haproxy.cfg", text)]).unwrap();
    assert!(imported.toml.contains("\"httpchk\" = \"yes\""), "{}", imported.toml);
    assert_eq!(imported.unused, ["haproxy.cfg:5: listen b: fall = 5"]);
}

#[test]
fn accepts_unusual_valid_settings() {
    let site = hive_site(&[
        ("hive.metastore.uris", "zk1:2181,zk2:2181,zk3:2181"),
        ("hive.metastore.service.discovery.mode", "zookeeper"),
        ("hive.metastore.client.socket.timeout", "1Hour"),
    ]);
    let hedging = ("dfs.client.failover.proxy.provider.ns1", "a.RequestHedgingProxyProvider");
    let hedging = hive_site(&[("hive.metastore.uris", "thrift://hms"), hedging]);
    let (imported, _) = import_files(&[("hive-site.xml", &hedging)]).unwrap();
    assert!(imported.toml.contains("\"hadr.metastore.hedges\" = true"), "{}", imported.toml);
    let never = "[mysqld]\nrpl_semi_sync_master_timeout=18446744073709551615\n";
    let (imported, scenario) =
        import_files(&[("hive-site.xml", &site), ("my.cnf", never)]).unwrap();
    assert_eq!(placed(&scenario)[1..], ["metastore metastore1", "metastore metastore2"]);
    assert!(imported.toml.contains("= \"1h\"") && imported.toml.contains("= 4294967295"));
    assert!(!imported.toml.contains("mariadb"), "no file has named a product");
    let quorum = PATRONI.replace("mode: on", "mode: quorum");
    let (imported, _) = import_files(&[("1.yml", &quorum)]).unwrap();
    assert!(imported.toml.contains("\"synchronous_mode\" = true"), "{}", imported.toml);
}

#[test]
fn findings_match_configured_products() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let finds = |files: &[(&str, &str)], rule: &str| {
        let (Imported { said: settings, .. }, scenario) = &import_files(files).unwrap();
        let design =
            Design { scenario, said: settings, words: &vocabulary, origin: Origin::Upstream };
        check(&design).findings.iter().any(|found| found.rule.id == rule)
    };
    let site = hive_site(&[
        ("hive.metastore.uris", "thrift://hms"),
        ("javax.jdo.option.ConnectionURL", "jdbc:mysql://db1,db2,db3/hive"),
    ]);
    let warned = ["ON", "OFF"].map(|on| {
        let my_cnf = format!("[galera]\nwsrep_on={on}\nwsrep_cluster_address=gcomm://db1,db2,db3");
        finds(&[("hive-site.xml", &site), ("my.cnf", &my_cnf)], "statements/commits-do-not-wait")
    });
    assert_eq!(warned, [false, true]);
    let unchecked = "listen sql\n server a a:21050\n server b b:21050\n";
    assert!(finds(&[("haproxy.cfg", unchecked)], "statements/unchecked-servers"));
    let postgres = site.replace("mysql", "postgresql");
    let warned = [&site, &postgres]
        .map(|site| finds(&[("hive-site.xml", site)], "statements/old-primary-writes"));
    assert_eq!(warned, [true, false]);
    let client = hive_site(&[("hive.metastore.uris", "thrift://hms")]);
    let warned = ["statements/one-metastore", "statements/one-database"]
        .map(|rule| finds(&[("hive-site.xml", &client)], rule));
    assert_eq!(warned, [true, false]);
    let others = "[mysqld]\ngroup_replication_group_seeds = b:1,c:1\n\
                  group_replication_local_address = a:1\n";
    for rule in ["even-group", "one-database", "one-metastore"] {
        assert!(!finds(&[("my.cnf", others)], &format!("statements/{rule}")), "{rule}");
    }
}

/// Whether importing `file` produces a line with the given prefix.
fn sets(file: (&str, &str), line: &str) -> bool {
    let (imported, _) = import_files(&[file]).expect("it can be read");
    imported.toml.lines().any(|written| written.replace('"', "").starts_with(line))
}

#[test]
fn value_precedence_follows_upstream() {
    assert!(sets(("1.yml", &format!("ttl: 99\n{PATRONI}")), "ttl = 25"));
    let semi_sync = "[mysqld]\ngtid_mode=ON\nrpl_semi_sync_master_enabled=yes\n";
    assert!(sets(("my.cnf", semi_sync), "profile = mysql-8.4"));
    assert!(sets(("my.cnf", semi_sync), "rpl_semi_sync_master_enabled = OFF"));
    let named =
        "defaults a\n retries 7\ndefaults b\n retries 1\nlisten hms from a\n server x x:9083\n";
    assert!(sets(("haproxy.cfg", named), "retries = 7"));
}
