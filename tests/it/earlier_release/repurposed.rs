//! `hms-on-kudu` had a database in the first release, and has Kudu in the second.

use serde_json::Value;

use crate::cli::Folder;
use crate::show::{identity, shown};

const KUDU: &str = "builtin/architectures/hms/hms-on-kudu.toml";
const AUTOCOMMIT: &str = "builtin/architectures/hms/hms-autocommit.toml";
const SHORT: &str = "--set run.warm_up=20s --set run.jitter=0s --set workload.0.clients=1";
const NOTE: &str = "hms-autocommit is used";

fn kill(target: &str) -> String {
    format!("fault = [{{ kind = 'kill', target = '{target}', at = '1s', for = '5s' }}]\n")
}

fn folder() -> Folder {
    let folder = Folder::new();
    folder.file("database.toml", &kill("database"));
    folder.file("kudu.toml", &kill("leading-kudu-master"));
    folder
}

#[test]
fn database_disaster_gets_the_first_design() {
    let folder = folder();
    let under = |design| format!("{design} --under database.toml {SHORT}");
    assert_eq!(identity(&folder, &under(KUDU)), identity(&folder, &under(AUTOCOMMIT)));
    assert!(folder.run(&format!("run {} --out saved", under(KUDU))).1.contains(NOTE));
    assert_eq!(folder.run("replay saved/run.json").0, 0);
    assert!(!folder.run(&format!("run {KUDU} --under kudu.toml {SHORT}")).1.contains(NOTE));

    let axis = "--over run.stability=5s,6s --runs 2";
    folder.expect(&format!("sweep {KUDU} database.toml {SHORT} {axis}"), 0, NOTE);
}

#[test]
fn including_file_gets_the_design_that_it_needs() {
    let folder = folder();
    let finding = "finding = { property = 'service/whole', seed = 1 }\n";
    for lines in [
        kill("db1") + finding,
        "override.db2.sync_binlog = 0".to_string(),
        "workload = [{ service = 'hive-insert', pace = '5s' }]".to_string(),
    ] {
        folder.file("expected.toml", &format!("include = '{AUTOCOMMIT}'\n{lines}"));
        folder.file("middle.toml", &format!("include = '{KUDU}'"));
        folder.file("a.toml", &format!("include = 'middle.toml'\n{lines}"));
        let [found, expected] = ["a", "expected"].map(|it| format!("{it}.toml {SHORT}"));
        assert_eq!(identity(&folder, &found), identity(&folder, &expected), "{lines}");
        let text = shown(&folder, "a.toml --resolved");
        assert!(text.contains(NOTE) && !text.contains("kudu-master"), "{text}");
    }
    folder.run(&format!("run a.toml {SHORT} --out saved"));
    folder.file("middle.toml", "");
    assert_eq!(folder.run("replay saved/run.json").0, 0);
}

#[test]
fn comparison_uses_one_design_for_all_disasters() {
    let folder = folder();
    folder.file("metastore.toml", &kill("metastore"));
    let compare = |files: &str| format!("compare {files} database.toml {SHORT} --runs 2");
    let result = || serde_json::from_str::<Value>(&folder.read("out/summary.json")).unwrap();
    let simulated = || folder.read("out/runs.csv").lines().skip(1).count();

    folder.expect(
        &format!("{} --out out", compare(&format!("{AUTOCOMMIT} metastore.toml"))),
        0,
        "",
    );
    let cost = result()["assessment"]["designs"][0]["annual_cost"].clone();
    let first_release = compare(&format!("{KUDU} metastore.toml"));
    folder.expect(&format!("{first_release} --out out"), 0, NOTE);
    assert!(!cost.is_null() && result()["assessment"]["designs"][0]["annual_cost"] == cost);
    assert!(result()["warnings"].to_string().contains("hms-autocommit"));
    let cells = result()["cells"].clone();
    assert_eq!(simulated(), 4);
    assert_eq!(folder.read("out/runs.csv").matches(&format!("run {AUTOCOMMIT} ")).count(), 4);

    for shard in [1, 2] {
        folder.run(&format!("{first_release} --shard {shard}/2 --out parts"));
    }
    let merge = "merge parts/shard-1-of-2.jsonl parts/shard-2-of-2.jsonl --out out";
    assert_eq!(folder.run(merge).0, 0);
    assert_eq!(result()["cells"], cells);

    // Under a disaster for Kudu, or beside its successor, the design stands only for Kudu.
    for other in ["kudu.toml", AUTOCOMMIT] {
        let (status, text) =
            folder.run(&format!("{} --out out", compare(&format!("{KUDU} {other}"))));
        assert!(status == 0 && !text.contains(NOTE), "{text}");
        assert_eq!(simulated(), 2);
    }
}
