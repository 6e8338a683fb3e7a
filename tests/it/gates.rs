//! Gates: what a job in CI relies on does not pass where nothing was looked at.
//!
//! Here: exit statuses of `fuzz`, `replay` and `compare` on designs that are broken or empty.
//! Never here: how a search goes (`fuzz`).
//! Modelled on: DESIGN 6.

use crate::cli::{Folder, outcome};

const ENSEMBLE: &str = "[topology.roles]\nzookeeper = 3\n\
                        [config.zookeeper]\nprofile = \"zookeeper-3.9\"\ndb.autocreate = false\n";
const WRITER: &str = "[[workload]]\nservice = \"zk-write\"\nclients = 1\nrate = \"1/s\"\n";

#[test]
fn a_search_that_could_see_nothing_is_inconclusive() {
    let folder = Folder::new();
    let (junit, out) = (folder.path("junit.xml"), folder.path("out"));
    let search = |design: &str, more: &[&str]| {
        let design = folder.file("design.toml", design);
        let (junit, out) = (junit.to_string_lossy(), out.to_string_lossy());
        let (_, _, status) =
            outcome(&[&["fuzz", &design, "--junit", &junit, "--out", &out], more].concat());
        (status, folder.read("junit.xml").contains("<failure"))
    };
    let used = format!("{ENSEMBLE}{WRITER}");
    assert_eq!(search(&used, &["--runs", "16"]), (0, false));
    assert_eq!(search(ENSEMBLE, &["--runs", "16"]), (3, true));
    assert_eq!(search(&used, &["--runs", "16", "--set", "run.horizon=5m"]), (3, true));
    assert_eq!(search(&used, &["--sweep", "pairs", "--time", "1ms"]), (3, true));
    assert_eq!(search(&used, &["--runs", "0"]).0, 2);
}

/// With the stock horizon a run ended before anything was overdue.
#[test]
fn a_search_finds_what_never_comes_back_and_a_replay_says_what_became_of_it() {
    let folder = Folder::new();
    let fuzzed = format!("{}/scenarios/fuzz/hdfs-ha.toml", env!("CARGO_MANIFEST_DIR"));
    let design =
        folder.file("design.toml", &format!("include = {fuzzed:?}\nrun.horizon = \"10m\""));
    let out = folder.path("any/../found");
    let arguments = ["fuzz", &design, "--plant", "HADOOP-10251", "--runs", "512", "--out"];
    let (text, _, status) = outcome(&[&arguments[..], &[&out.to_string_lossy()]].concat());
    assert_eq!(status, 1, "{text}");
    let mut files = std::fs::read_dir(folder.path("found")).expect("it was made");
    let name = files.next().expect("a finding").expect("its name").file_name();
    let finding = folder.read(&format!("found/{}", name.to_string_lossy()));
    let replay = |text: &str| outcome(&["replay", &folder.file("found/kept.toml", text)]).2;
    assert_eq!(replay(&finding), 0, "a planted bug is expected to show");
    let to_hold = finding.replace("verdict = \"violated\"", "verdict = \"passed\"");
    assert_eq!(replay(&to_hold), 1);
    assert_eq!(replay(&to_hold.replace("property = \"", "property = \"renamed-")), 1);
}

#[test]
fn a_finding_whose_faults_strike_no_more_is_not_mended() {
    let folder = Folder::new();
    let finding = |trigger: &str| {
        let fault = format!("kind = \"kill\"\ntarget = \"zk1\"\nfor = \"1s\"\n{trigger}");
        let found = "property = \"state/converges\"\nseed = 0";
        let text = format!("{ENSEMBLE}{WRITER}[[fault]]\n{fault}\n[finding]\n{found}\n");
        let (text, complaint, status) = outcome(&["replay", &folder.file("found.toml", &text)]);
        assert_ne!(status, 2, "{text}{complaint}");
        status
    };
    assert_eq!(["at = \"1s\"", "on = { claimed = \"active\" }"].map(finding), [0, 3]);
}

#[test]
fn a_comparison_without_a_run_is_refused() {
    let folder = Folder::new();
    let (design, out) = (folder.file("a.toml", &format!("{ENSEMBLE}{WRITER}")), folder.path("out"));
    let disaster = "builtin/disasters/process-kill.toml";
    let (_, why, status) =
        outcome(&["compare", &design, disaster, "--out", &out.to_string_lossy()]);
    assert_eq!(status, 2, "{why}");
    assert!(why.contains("it has no namenode"), "{why}");
}
