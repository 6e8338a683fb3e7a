//! A user's file is read strictly, and stored data as it was meant.

use serde_json::Value;

use crate::cli::Folder;
use crate::show::identity;

const ENSEMBLE: &str = r#"
run = { warm_up = "5s", horizon = "10s", jitter = "0s", stability = "2s" }
topology.roles.zookeeper = 3
workload = [{ service = "zk-write", clients = 1, rate = "1/s" }]
"#;
const FINDING: &str = "finding = { property = 'service/returns-after-heal', seed = 1 }\n";

/// A file that release 0.4.0 stored.
fn stored(name: &str) -> String {
    format!("{}/tests/compat/corpus/31f5690f/files/stored/{name}", env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn only_stored_data_may_have_invalid_settings() {
    let folder = Folder::new();
    folder.file("finding.toml", &format!("include = 'a.toml'\n{FINDING}"));
    for (setting, error) in [
        ("maxCnxns = 'many'", "maxCnxns: expected"),
        ("tickTime = 'short'", "tickTime: unknown unit"),
        ("maxCnxn = 10", "did you mean \"maxCnxns\"?"),
    ] {
        folder.file("a.toml", &format!("{ENSEMBLE}config.zookeeper.{setting}"));
        folder.expect("run a.toml", 2, error);
        folder.expect("run finding.toml", 0, "warning: a.toml:5: ignoring ");
    }
    folder.expect("run finding.toml --set config.zookeeper.tickTime=short", 2, "tickTime");
    folder.expect(&format!("trace {}", stored("run-ignored-value/run.json")), 0, "killed");
}

#[test]
fn values_that_upstream_accepts_are_translated() {
    let folder = Folder::new();
    let history = |setting: &str| {
        let design = "include = 'builtin/architectures/stock-qjm.toml'\nrun.horizon = '5s'";
        folder.file("a.toml", &format!("{design}\nconfig.hdfs.{setting}"));
        let hashes = identity(&folder, "a.toml");
        hashes.into_iter().find(|line| line.contains("\"digest\"")).unwrap()
    };
    let translated = history("dfs.ha.tail-edits.period = '2S'");
    assert_eq!(translated, history("dfs.ha.tail-edits.period = '2s'"));
    assert_ne!(translated, history("dfs.ha.tail-edits.period = '60s'"));
}

#[test]
fn hms_on_kudu_has_a_database_only_in_stored_data() {
    let folder = Folder::new();
    let faults = "fault = [{ kind = 'kill', target = 'db1', at = '1s', for = '5s' }]\n\
                  run = { warm_up = '20s', jitter = '0s' }\n";
    for name in ["hms-on-kudu", "hms-autocommit"] {
        let design = format!("include = 'builtin/architectures/hms/{name}.toml'\n{faults}");
        folder.file(&format!("{name}.toml"), &design);
        folder.file(&format!("finding-{name}.toml"), &(design + FINDING));
    }
    folder.expect("run hms-on-kudu.toml", 2, "db1");
    assert_eq!(
        identity(&folder, "finding-hms-on-kudu.toml"),
        identity(&folder, "finding-hms-autocommit.toml")
    );

    let file = stored("run-first-meaning-under/run.json");
    folder.expect(&format!("trace {file}"), 0, "db1");

    // The same stored design keeps Kudu under a disaster that applies to both meanings.
    let mut run: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    run["sources"]["files"]["gone/kill-database.toml"]["fault"][0]["target"] = "host:hms1".into();
    folder.file("run.json", &run.to_string());
    let (status, text) = folder.run("trace run.json");
    assert!(status == 0 && text.contains("hms1") && !text.contains("db1"), "{text}");
}

#[test]
fn merged_shards_of_another_release_have_no_latencies() {
    let folder = Folder::new();
    for name in ["shard-1-of-2.jsonl", "shard-2-of-2.jsonl"] {
        let shard = std::fs::read(stored(&format!("compare/{name}"))).unwrap();
        // Any version but that of this build.
        let shard = String::from_utf8(shard).unwrap().replace("\"0.4.0\"", "\"0.3.9\"");
        folder.file(name, &shard);
    }
    folder.run("merge shard-1-of-2.jsonl shard-2-of-2.jsonl --out out");
    let summary = folder.read("out/summary.json");
    assert!(summary.contains("write latencies were not measured"), "{summary}");
    assert!(!summary.contains("no write was acknowledged"), "{summary}");
}
