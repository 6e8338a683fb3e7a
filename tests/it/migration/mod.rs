//! Merges shards that release 0.1.0 wrote. The expected figures are from its own `merge`.

mod rules;

use std::path::Path;

use serde_json::Value;

use crate::cli::Folder;

const LABEL: &str = "Simulated by hadr 0.1.0, not by this build";
const COMPARED: &str = "\ndesign,freeze-20s,1,hdfs-meta-write,20.003162907,";
const SWEPT: &str = "\n9s,kill,1,hdfs-meta-write,7.793140185,";

fn shards() -> Folder {
    let folder = Folder::new();
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/migration");
    for entry in fixtures.read_dir().unwrap().flatten() {
        std::fs::copy(entry.path(), folder.path("").join(entry.file_name())).unwrap();
    }
    folder
}

fn merge(kind: &str) -> String {
    format!("merge {kind}-2.jsonl {kind}-1.jsonl --out {kind}")
}

#[test]
fn complete_sets_give_their_own_figures() {
    let folder = shards();
    for (kind, file, figure) in [
        ("compare", "compare/runs.csv", COMPARED),
        ("sweep", "sweep/runs.csv", SWEPT),
        ("years", "years/summary.json", "\"mean\": 230.990057739"),
    ] {
        folder.expect(&merge(kind), 0, LABEL);
        let text = folder.read(file);
        assert!(text.contains(figure) && text.contains("simulated_by"), "{text}");
    }
    let manifest: Value = serde_json::from_str(&folder.read("compare/manifest.json")).unwrap();
    assert_eq!(manifest["models"]["hdfs"], "23");
    assert_eq!(folder.read("compare/report.html").matches("\"stories\":[]").count(), 2);
    folder.expect(&merge("fuzz"), 1, "service/returns-after-heal: violated in 3 runs");
}

#[test]
fn changed_files_leave_figures_but_no_verdict() {
    let folder = shards();
    folder.file("design.toml", &folder.read("design.toml").replace("1/s", "2/s"));
    for (kind, figure) in [("compare", COMPARED), ("sweep", ",7.793140185,")] {
        folder.expect(&merge(kind), 3, "objectives were not evaluated");
        assert!(folder.read(&format!("{kind}/runs.csv")).contains(figure));
    }
    folder.expect(&merge("years"), 2, "have changed");
}

#[test]
fn mixed_and_truncated_sets_are_refused() {
    let folder = shards();
    let newer = folder.read("sweep-2.jsonl").replace("\"hdfs\":\"23\"", "\"hdfs\":\"24\"");
    folder.file("sweep-2.jsonl", &newer);
    folder.expect(&merge("sweep"), 2, "(model hdfs: 24 and 23)");
    folder.file("fuzz-1.jsonl", folder.read("fuzz-1.jsonl").lines().next().unwrap());
    folder.expect(&merge("fuzz"), 2, "fuzz-1.jsonl: the shard has too few");
}
