//! Finds the files that the simulated servers have, and that the user did not pass.
//!
//! Defaults stand in for such a file. Its real settings can miss any target, so trying a few other
//! values would prove nothing.

use hadr_check::{Design, Origin};
use hadr_import::{Coverage, PathImport, SimulatedServer, StandIn, same_host};
use hadr_scenario::RawSetting;
use hadr_text::StaticPhrase;

use crate::guessed::NAMENODE_FILE;

pub(crate) struct MissingFile {
    pub(crate) reason: StaticPhrase,
    pub(crate) file: StaticPhrase,
}

/// A file in which the servers of a role can differ in a setting that decides a failover.
struct FilePerServer {
    role: &'static str,
    name: &'static str,
    ask_for: StaticPhrase,
}

const FILES_PER_SERVER: [FilePerServer; 6] = [
    FilePerServer {
        role: "namenode",
        name: "hdfs-site.xml",
        ask_for: StaticPhrase::new(
            "each NameNode's hdfs-site.xml",
            "每台 NameNode 的 hdfs-site.xml",
        ),
    },
    FilePerServer {
        role: "zookeeper",
        name: "zoo.cfg",
        ask_for: StaticPhrase::new(
            "each ZooKeeper server's zoo.cfg",
            "每台 ZooKeeper 服务器的 zoo.cfg",
        ),
    },
    FilePerServer {
        role: "resourcemanager",
        name: "yarn-site.xml",
        ask_for: StaticPhrase::new(
            "each ResourceManager's yarn-site.xml",
            "每台 ResourceManager 的 yarn-site.xml",
        ),
    },
    FilePerServer {
        role: "kafka-broker",
        name: "server.properties",
        ask_for: StaticPhrase::new(
            "each broker's server.properties",
            "每台 Broker 的 server.properties",
        ),
    },
    FilePerServer {
        role: "database",
        name: "my.cnf",
        ask_for: StaticPhrase::new("each database server's my.cnf", "每台数据库服务器的 my.cnf"),
    },
    FilePerServer {
        role: "database",
        name: "patroni.yml",
        ask_for: StaticPhrase::new(
            "each database server's patroni.yml",
            "每台数据库服务器的 patroni.yml",
        ),
    },
];

pub(crate) fn find(design: &Design<'_>, import: &PathImport) -> Vec<MissingFile> {
    let all = &import.coverage.inventory.servers;
    let count =
        |role| all.iter().filter(|server| server.role == role && server.stand_in.is_none()).count();
    let runs = |role| 0 < count(role);
    // A cluster manager's export and a container's image stand for the files that they generate.
    let Coverage { manager, container_roles, .. } = &import.coverage;
    let is_generated = |role| manager.is_some() || container_roles.contains(role);
    let lacks = |role, family| !is_generated(role) && !has_settings(design, family);

    let default_fs = design.first_of(&["fs.defaultFS", "fs.default.name"]);
    let uses_hdfs = default_fs.is_some_and(|setting| setting.value.starts_with("hdfs://"));
    let uses_etcd =
        all.iter().any(|server| server.stand_in == Some(StandIn::For("etcd"))) || runs("etcd");
    let url = design.first_of(&["javax.jdo.option.ConnectionURL"]);
    let is_mysql = |url: &RawSetting| url.value.contains("mysql") || url.value.contains("mariadb");
    // hadr reads no file of another product that runs alone, such as Derby or Oracle.
    let has_database = count("database") > 1 || (runs("database") && url.is_some_and(is_mysql));

    // Each row has whether the file is missing, how that shows, and what to ask for.
    let files = [
        (
            design.origin == Origin::Client || (uses_hdfs && !runs("namenode")),
            StaticPhrase::new(
                "no file gives the NameNodes' settings",
                "没有文件给出 NameNode 的配置",
            ),
            NAMENODE_FILE,
        ),
        (
            runs("namenode") && default_fs.is_none() && !is_generated("namenode"),
            StaticPhrase::new("no file sets fs.defaultFS", "没有文件设置 fs.defaultFS"),
            StaticPhrase::verbatim("core-site.xml"),
        ),
        (
            runs("zookeeper") && lacks("zookeeper", "zookeeper"),
            StaticPhrase::new(
                "no file gives ZooKeeper's settings",
                "没有文件给出 ZooKeeper 的配置",
            ),
            StaticPhrase::verbatim("zoo.cfg"),
        ),
        (
            uses_etcd && lacks("etcd", "etcd"),
            StaticPhrase::new("no file gives etcd's settings", "没有文件给出 etcd 的配置"),
            StaticPhrase::new("an etcd member's file", "一个 etcd 成员的配置文件"),
        ),
        (
            has_database && lacks("database", "mysql") && lacks("database", "postgresql"),
            StaticPhrase::new("no file gives the database's settings", "没有文件给出数据库的配置"),
            StaticPhrase::new("my.cnf or patroni.yml", "my.cnf 或 patroni.yml"),
        ),
        (
            runs("kudu-master") && !is_generated("kudu-master") && !has_kudu_master_flags(design),
            StaticPhrase::new(
                "no file gives the Kudu masters' flags",
                "没有文件给出 Kudu Master 的启动选项",
            ),
            StaticPhrase::new("a Kudu master's flag file", "一个 Kudu Master 的启动选项文件"),
        ),
    ];
    let copies = FILES_PER_SERVER.map(|FilePerServer { role, name, ask_for }| {
        (
            lacks_one_copy(import, role, name),
            StaticPhrase::new(
                "only some servers' files were found",
                "只找到了部分服务器的配置文件",
            ),
            ask_for,
        )
    });
    let missing = files.into_iter().chain(copies).filter(|(is_missing, ..)| *is_missing);
    missing.map(|(_, reason, file)| MissingFile { reason, file }).collect()
}

/// Whether a file or a `--set` gives a setting of the family.
fn has_settings(design: &Design<'_>, family: &str) -> bool {
    let keys = design.words.keys_of(family);
    let is_set =
        |setting: &RawSetting| setting.is_from_cli() && keys.contains_key(setting.key.as_str());
    design.said.iter().any(|setting| setting.family == Some(family) || is_set(setting))
}

/// A tablet server's file is the one that lists the masters under that server's flag.
fn has_kudu_master_flags(design: &Design<'_>) -> bool {
    let is_of_tserver = |flag: &RawSetting| {
        design.all_of("tserver_master_addrs").any(|list| list.at.file == flag.at.file)
    };
    let mut flags = design.said.iter().filter(|setting| setting.family == Some("kudu"));
    flags.any(|flag| flag.key == "master_addresses" || !is_of_tserver(flag))
}

/// Whether the files are kept in a folder for each host, and only some servers of the role have
/// `file` there. With one host's folder, its files stand for those of all.
fn lacks_one_copy(import: &PathImport, role: &str, file: &str) -> bool {
    let skipped = import.skipped.iter().map(|skipped| &skipped.path);
    let paths = Vec::from_iter(import.used.iter().chain(skipped));
    let has_file = |server: &SimulatedServer, name: &str| {
        let mut parts = paths.iter().filter_map(|path| path.rsplit_once('/'));
        parts.any(|(folders, file_name)| {
            file_name.ends_with(name)
                && folders.split('/').any(|folder| same_host(folder, &server.host))
        })
    };
    let has_folder = |server: &SimulatedServer| has_file(server, "");

    let servers = import.coverage.inventory.servers.iter().filter(|server| server.role == role);
    let servers = Vec::from_iter(servers);
    let with_folder = servers.iter().filter(|server| has_folder(server)).count();
    let with_file = servers.iter().filter(|server| has_file(server, file)).count();
    with_folder > 1 && (1..servers.len()).contains(&with_file)
}
