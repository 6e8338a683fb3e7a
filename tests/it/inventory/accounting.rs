//! Every file and container ends as read or as not assessed, and an unread one decides no pass.

use hadr_import::Bearing;
use serde_json::{Value, json};

use super::*;
use crate::cli::Folder;

const ENSEMBLE: &str = "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/var/lib/zookeeper\n\
    server.1=keeper-0.keeper:2888:3888\nserver.2=keeper-1.keeper:2888:3888\n\
    server.3=keeper-2.keeper:2888:3888\n";

/// The status and the output, on one line, of a command for the folder `conf`.
pub(super) fn run(files: &Files, command: &str) -> (i32, String) {
    let folder = Folder::new();
    files.0.keys().for_each(|name| drop(folder.file(&format!("conf/{name}"), &text(files, name))));
    let (status, screen) = folder.run(&format!("{command} conf"));
    (status, Vec::from_iter(screen.split_whitespace()).join(" "))
}

pub(super) fn unassessed(files: &Files) -> Vec<(String, Bearing)> {
    let coverage = read(files).inspection.source.coverage();
    assert!(coverage.unassessed.iter().all(|it| !it.reason.english.is_empty()));
    coverage.unassessed.into_iter().map(|it| (it.name.english, it.bearing)).collect()
}

fn cluster_with(from: &str, to: &str) -> Files {
    edited(&fixture("own-zookeeper"), "cluster.yaml", from, to)
}

/// The cluster with ZooKeeper servers that no image reader recognises.
fn unknown_image() -> Files {
    cluster_with("zkServer.sh start-foreground", "serve")
}

#[test]
fn the_images_of_the_kubernetes_tutorial_are_read() {
    let files = fixture("own-zookeeper");
    assert_eq!(read(&files).cited("timeouts/sync-limit-long"), ["cluster.yaml"]);
    assert_eq!(unassessed(&files), []);

    let script = "make-config && zkServer.sh start-foreground";
    let files = cluster_with(script, "start-zookeeper --servers=3 --sync_limit=7");
    assert_eq!(read(&files).value("syncLimit"), Some("7"));
    let error = try_read(&cluster_with(script, "start-zookeeper --servers=5")).err().unwrap();
    assert!(error.contains("not that of the replicas"), "{error}");
}

#[test]
fn a_named_container_with_unread_settings_prevents_a_pass() {
    let (files, keeper) = (unknown_image(), "StatefulSet keeper".to_string());
    assert_eq!(unassessed(&files), [(keeper.clone(), Bearing::Findings)]);
    let (status, screen) = run(&files, "check");
    assert!(status == 3 && screen.contains("it sets ZK_SYNC_LIMIT"), "{screen}");

    // The daemon's own file settles it, if the two agree.
    let with_file = |limit| with(&files, &[("zoo.cfg", &ENSEMBLE.replace("t=5", limit))]);
    assert_eq!(unassessed(&with_file("t=2000")), []);
    assert_eq!(unassessed(&with_file("t=5")), [(keeper.clone(), Bearing::Findings)]);

    let plain = edited(&files, "cluster.yaml", "ZK_SYNC_LIMIT", "HEAP_SIZE");
    assert_eq!(unassessed(&plain), [(format!("the settings of {keeper}"), Bearing::None)]);
    assert_eq!(run(&plain, "check").0, 0);
    let mount = "{name: data, mountPath: /var/lib/zookeeper}";
    let without_volume = edited(&plain, "cluster.yaml", mount, "{name: none, mountPath: /x}");
    assert_eq!(unassessed(&without_volume), [(keeper, Bearing::Findings)]);
}

#[test]
fn a_supported_product_is_named_among_many_other_containers() {
    let compose = "services:\n  a: {image: nginx}\n  b: {image: redis}\n  c: {image: kafka-ui}\n  \
                   search: {image: example/alpine-elasticsearch}\n";
    let (status, screen) =
        run(&Files::of(&[("zoo.cfg", ENSEMBLE), ("compose.yaml", compose)]), "check");
    assert!(status == 3 && screen.contains("service search, 3 other containers"), "{screen}");
}

#[test]
fn a_file_that_cannot_be_read_prevents_a_pass_if_it_may_matter() {
    let bearings = |name: &str, content: &str| {
        let all = unassessed(&Files::of(&[("zoo.cfg", ENSEMBLE), (name, content)]));
        Vec::from_iter(all.into_iter().map(|(_, bearing)| bearing))
    };
    let broken = "services:\n  a:\n    image: kafka\n   b: [\n";
    assert_eq!(bearings("compose.yaml", broken), [Bearing::Findings]);
    assert_eq!(bearings("compose.yaml", &broken.replace("kafka", "nginx")), [Bearing::None]);
    assert_eq!(bearings("my.cnf.j2", "[mysqld]\nserver_id={{ id }}\n"), [Bearing::Findings]);
    assert_eq!(bearings("zoo.cfg.j2", "tickTime={{ tick }}\n"), []);
}

#[test]
fn the_json_gives_the_fate_of_each_file() {
    let files = Files::of(&[("zoo.cfg", ENSEMBLE), ("README", ENSEMBLE)]);
    let (_, output) = run(&files, "check --format json --quiet");
    let document: Value = serde_json::from_str(&output).unwrap();
    let reason = "a document, not a server's configuration";
    let expected = json!([
        { "path": "conf/zoo.cfg", "read": true, "reason": null },
        { "path": "conf/README", "read": false, "reason": reason },
    ]);
    assert_eq!(document["files"], expected);
}

#[test]
fn prose_that_quotes_settings_adds_no_server() {
    let quoted = "[mysqld]\nserver_id=1\nsync_binlog=0\n";
    let documents = [
        ("README", quoted.to_string()),
        ("setup.txt", format!("Put these lines into the file of the primary:\n{quoted}")),
        ("setup.txt", format!("```\n{quoted}```\n")),
        ("setup.txt", format!("修改配置文件：\n{quoted}")),
        ("README.txt", "services:\n  db:\n    image: elasticsearch:8.13.0\n".to_string()),
    ];
    for (name, content) in &documents {
        let reading = read(&Files::of(&[("zoo.cfg", ENSEMBLE), (name, content)]));
        assert_eq!(reading.inventory.servers.len(), 3, "{content}");
    }
    let copy = format!("# This is the file of the primary.\n{quoted}");
    assert_eq!(read(&Files::of(&[("primary.txt", &copy)])).hosts("database").len(), 1);
}

#[test]
fn a_large_chart_is_read() {
    let files = fixture("own-zookeeper");
    let panels =
        "    {\"panel\": 1, \"title\": \"a dashboard of an unrelated chart\"}\n".repeat(300);
    let maps = (0..150).map(|number| {
        format!(
            "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: m{number}}}\n\
                 data:\n  a.json: |\n{panels}"
        )
    });
    let large = text(&files, "cluster.yaml") + &String::from_iter(maps);
    assert!(2 << 20 < large.len());
    assert_eq!(read(&Files::of(&[("cluster.yaml", &large)])).rules(), read(&files).rules());
}

#[test]
fn a_malformed_copy_is_cited_with_its_line() {
    let (status, screen) = run(&fixture("broken-copy"), "check");
    assert!(status == 3 && screen.contains("server/hive-site.xml:3"), "{screen}");
    assert!(!screen.contains("different clusters"), "{screen}");
}

#[test]
fn only_nodes_with_data_or_a_vote_need_a_volume() {
    let files = fixture("ingest-nodes");
    assert_eq!(run(&files, "check").0, 0);
    for roles in ["\"ingest,data_warm\"", "\"master\""] {
        let reading = read(&edited(&files, "search.yaml", "\"ingest\"", roles));
        assert!(reading.rules().contains("disks/ephemeral-storage"), "{roles}");
    }
}

#[test]
fn a_misspelt_host_in_a_rack_is_refused() {
    let racks = |second: &str| {
        let line = format!("racks.a = ['keeper-0.keeper'{second}]\nracks.b = ['keeper-2.keeper']");
        Files::of(&[("zoo.cfg", ENSEMBLE), ("hadr-inventory.toml", &line)])
    };
    let error = try_read(&racks(", 'keper-1.keeper'")).err().unwrap();
    assert!(error.contains("no server runs on \"keper-1.keeper\""), "{error}");
    assert!(try_read(&racks(", 'keeper-1.keeper', 'gateway'")).is_ok());
}

#[test]
fn a_no_break_space_is_named() {
    let compose = "services:\n  zk:\n    image: zookeeper\n    environment:\n      \
                   - ZOO_MY_ID=1\n    hostname: zk\n";
    for space in ["image: ", "hostname: ", "- "] {
        let pasted = compose.replace(space, &space.replace(' ', "\u{a0}"));
        let error = try_read(&Files::of(&[("compose.yaml", &pasted)])).err().unwrap();
        assert!(error.contains("a no-break space (U+00A0)"), "{space}: {error}");
    }
    let comment = format!("# Note:\u{a0}one server\n{compose}");
    assert!(try_read(&Files::of(&[("compose.yaml", &comment)])).is_ok());
}

#[test]
fn a_manifest_with_site_files_is_no_copy_of_them() {
    let site = "<configuration><property><name>dfs.namenode.rpc-address</name>\
                <value>nn-0:8020</value></property></configuration>";
    let manifest = format!(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: conf}}\ndata:\n  hdfs-site.xml: |\n    \
         {site}\n---\napiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: nn}}\nspec:\n  \
         template:\n    spec:\n      volumes: [{{name: conf, configMap: {{name: conf}}}}]\n      \
         containers:\n      - image: apache/hadoop\n        args: [hdfs, namenode]\n        \
         volumeMounts: [{{name: conf, mountPath: /etc/hadoop}}]\n"
    );
    let folder = Folder::new();
    folder.file("chart.yaml", &manifest);
    let (_, screen) = folder.run("check chart.yaml");
    assert!(screen.contains("1 NameNode") && !screen.contains("files differ"), "{screen}");
}

#[test]
fn a_program_in_front_of_the_databases_is_not_skipped_silently() {
    let beside = |files: &Files, name, content| unassessed(&with(files, &[(name, content)]));
    let (databases, ensemble) = (fixture("mysql-three"), Files::of(&[("zoo.cfg", ENSEMBLE)]));
    let proxy = "listen db\n option mysql-check\n server-template db 3 db:3306 check\n";
    assert!(
        beside(&databases, "haproxy.cfg", proxy).contains(&("HAProxy".into(), Bearing::Findings))
    );
    assert_eq!(beside(&ensemble, "haproxy.cfg", proxy), [("HAProxy".into(), Bearing::Findings)]);
    let web = "listen web\n server-template app 3 app:8080 check\n";
    assert_eq!(beside(&ensemble, "haproxy.cfg", web), [("HAProxy".into(), Bearing::None)]);
}
