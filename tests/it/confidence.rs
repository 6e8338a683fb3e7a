//! Checks that `hadr compare` adds the runs that targets need, and passes nothing without evidence.

use hadr::Compare;
use hadr::compare::Targets;
use hadr::engine::SimDuration;
use serde_json::{Value, json};

use crate::cli::{Folder, outcome};
use crate::compare_page::assert_page_agrees;

const SINGLE: &str = "
run = { warm_up = '5s', horizon = '3m', jitter = '1s', stability = '5s' }
workload = [{ service = 'zk-write', clients = 1, rate = '2/s' }]
topology.roles.zookeeper = 1
";

/// Ensembles of one, three and five servers, which lose one for 30 s.
fn ensembles(folder: &Folder) -> Vec<String> {
    let design = |size| SINGLE.replace("zookeeper = 1", &format!("zookeeper = {size}"));
    let kill =
        "every = '30d'\nfault = [{ kind = 'kill', target = 'zk-leader', at = '1s', for = '30s' }]";
    let files =
        [("one", design(1)), ("three", design(3)), ("five", design(5)), ("kill", kill.into())];
    files.map(|(name, text)| folder.file(&format!("{name}.toml"), &text)).into()
}

/// Returns the assessment, the text on one line and the exit status.
fn compare(folder: &Folder, files: &[String], flags: &str) -> (Value, String, i32) {
    let (mut summary, text, status) = crate::assessment::compare_with(folder, files, flags);
    (summary["assessment"].take(), Vec::from_iter(text.split_whitespace()).join(" "), status)
}

fn runs(assessment: &Value) -> Value {
    let cells = assessment["cells"].as_array().unwrap();
    cells.iter().map(|cell| cell["headline"]["rto"]["runs"].clone()).collect()
}

#[test]
fn adds_runs_only_to_the_deciding_cells() {
    let folder = Folder::new();
    let (files, flags) = (ensembles(&folder), "--rto 20s --runs 10 --max-runs 200");
    let (found, text, status) = compare(&folder, &files, flags);
    assert_eq!((runs(&found), status), (json!([10, 38, 10]), 0));
    assert!(text.starts_with("Recommended: three,") && text.contains("Confirmed: "), "{text}");

    let path = |name: &str| folder.path(name).to_string_lossy().into_owned();
    let (replayed, errors, _) = outcome(&["replay", &path("out/manifest.json")]);
    assert!(replayed.contains("10 to 38 runs"), "{errors}");

    let files = files.join(" ");
    for shard in ["1/2", "2/2"] {
        folder.expect(&format!("compare {files} {flags} --shard {shard} --out shards"), 0, "");
    }
    folder.expect(
        "merge shards/shard-1-of-2.jsonl shards/shard-2-of-2.jsonl --out merged",
        0,
        "Confirmed: ",
    );
    assert_eq!(folder.read("merged/summary.json"), folder.read("out/summary.json"));
}

#[test]
fn fixed_runs_give_a_provisional_answer() {
    let folder = Folder::new();
    let files = ensembles(&folder);
    let (found, text, status) = compare(&folder, &files, "--rto 20s --runs 3");
    assert_eq!((runs(&found), status), (json!([3, 3, 3]), 0));
    assert!(
        found["recommendation"]["firm"] == false && text.contains("Provisional: 3 runs"),
        "{text}"
    );

    assert_eq!(compare(&folder, &files, "--rto 20s --max-runs 3").2, 3);
    let (found, ..) = compare(&folder, &files, "--rto 20s --runs 7 --percentile 50");
    assert_eq!(found["recommendation"]["firm"], true);
}

/// Compares with a target that equals the cheaper design's 90th percentile.
fn compare_at_the_border(folder: &Folder) -> (Value, String, i32) {
    let mut files = ensembles(folder);
    files.remove(2);
    let targets = Targets::new(Some(SimDuration::from_secs(20)), None, None);
    let report = Compare::of(&files).targets(targets).run().unwrap();
    assert!(report.reproduce.contains("--runs 60 --max-runs 200"));
    let tail = report.assessment.designs[0].classes[0].rto_tail.s.unwrap().0;

    compare(folder, &files, &format!("--rto {tail}s --max-runs 80"))
}

#[test]
fn borderline_design_stays_a_contender() {
    let (found, text, status) = compare_at_the_border(&Folder::new());
    let answer = &found["recommendation"];
    assert_eq!(json!([answer["design"], answer["contenders"]]), json!(["three", ["one"]]));
    assert_eq!((runs(&found), status), (json!([80, 60]), 0));
    assert!(text.starts_with("Provisional: "), "{text}");
}

/// The ensembles, with a further disaster that kills their clients.
fn with_lost_clients(folder: &Folder) -> Vec<String> {
    let fault = "kind = 'kill', target = 'zk-client', at = '1s', until = 'never'";
    let mut files = ensembles(folder);
    files.push(folder.file("blind.toml", &format!("every = '1d'\nfault = [{{ {fault} }}]")));
    files
}

/// A design with a NameNode that no workload uses.
fn with_idle_hdfs(folder: &Folder) -> String {
    folder.file("idle.toml", &format!("{SINGLE}topology.roles.namenode = 1"))
}

#[test]
#[ignore = "run by .ci/long commands"]
fn unknown_result_is_never_recommended() {
    let folder = Folder::new();
    let files = with_lost_clients(&folder);
    for target in ["--rto 1d", "--rpo 1d", "--rto 1d --full-recovery"] {
        let (found, text, status) = compare(&folder, &files, &format!("{target} --runs 1"));
        assert!(status == 3 && text.contains("had no running client"), "{text}");
        let (answer, design) = (&found["recommendation"], &found["designs"][1]);
        assert!(answer["design"].is_null() && answer["closest"].is_null());
        assert!(
            design["availability_ppm"].is_null()
                && design["headline"]["availability_ppm"].is_null()
        );
    }
}

#[test]
fn untested_service_or_class_blocks_a_pass() {
    let folder = Folder::new();
    let kill = ensembles(&folder).remove(3);
    let reader = folder.file("reader.toml", &SINGLE.replace("zk-write", "zk-read"));
    let writer = folder.file("writer.toml", SINGLE);
    let idle = with_idle_hdfs(&folder);
    for (designs, targets, reason) in [
        (vec![&idle], "--rto 1d", "Not tested: HDFS"),
        (vec![&reader, &writer], "--rto 1d", "No run tested zk-write"),
        (vec![&reader], "--rpo 0", "its RPO was not measured"),
        (vec![&writer], "--rto 1d --rto site=4h", "site failure, its recovery was not"),
    ] {
        let files = Vec::from_iter(designs.into_iter().chain([&kill]).cloned());
        let (_, text, status) = compare(&folder, &files, &format!("{targets} --runs 1"));
        assert!(status == 3 && text.contains(reason), "{text}");
    }
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn page_is_no_surer_than_the_command_line() {
    let folder = Folder::new();
    compare_at_the_border(&folder);
    assert_page_agrees(&folder, "Undecided for “one”");

    compare(&folder, &with_lost_clients(&folder), "--rto 1d --full-recovery --runs 1");
    assert_page_agrees(&folder, "No design was shown");

    let files = [with_idle_hdfs(&folder), ensembles(&folder).remove(3)];
    compare(&folder, &files, "--rto 1d --runs 1");
    assert_page_agrees(&folder, "Not tested: HDFS");
}

#[test]
fn rejects_contradictory_targets() {
    for (flags, message) in [
        ("--rto city=1h", "unknown failure class"),
        ("--rpo site=1h --rpo site=2h", "given twice for site"),
        ("--rto 1h --confidence 100", "from 50 to 99.9"),
        ("--max-runs 50", "needs a target"),
        ("--rto 1h --runs 9 --max-runs 8", "less than --runs"),
    ] {
        Folder::new().expect(&format!("compare overview {flags}"), 2, message);
    }
}
