//! Tests that failures and conflicting arguments are never ignored silently.

use crate::cli::{Folder, KILL, SMALL, outcome};

#[test]
fn expected_verdict_defaults_to_passed() {
    let folder = Folder::new();
    let replay = |verdict: &str| {
        let text =
            format!("objectives = ['rto < 1ms']\n{SMALL}{KILL}[expect]\nseeds = 1\n{verdict}");
        let (stdout, _, status) = outcome(&["replay", &folder.file("a.toml", &text)]);
        (status, stdout.contains("expected verdict passed, found violated: "))
    };
    let verdicts = ["", "verdict = 'violated'", "verdict = 'any'"];
    assert_eq!(verdicts.map(replay), [(1, true), (0, false), (0, false)]);
    // JSON scenarios are checked too, alone or in a directory. Other JSON files are skipped.
    let json = folder.file("b.json", r#"{"include": "a.toml", "expect": {"verdict": "passed"}}"#);
    folder.file("run.json", r#"{"schema": "hadr.run/1"}"#);
    assert_eq!(outcome(&["replay", &json]).2, 1);
    assert_eq!(outcome(&["replay", &folder.path("").to_string_lossy()]).2, 1);
}

/// In these five failovers, the median read RTO is 4.1 s and the maximum 5.8 s.
#[test]
fn replay_evaluates_median_over_all_seeds() {
    let design = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/architectures/stock-qjm.toml");
    let folder = Folder::new();
    let status = |objective: &str| {
        let kill = KILL.replace("for = \"5s\"", "until = \"never\"");
        let objectives = format!("objectives = ['hdfs-meta-read.{objective}']");
        let text = format!("include = '{design}'\n{objectives}\nexpect.seeds = 5");
        outcome(&["replay", &folder.file("a.toml", &(text + &kill))]).2
    };
    assert_eq!(["rto_p50 < 5s", "rto_p50 < 1s", "rto_max < 5s"].map(status), [0, 1, 1]);
}

#[test]
fn quiet_mode_reports_violations() {
    let folder = Folder::new();
    let file = folder.file("a.toml", &format!("objectives = ['rto < 1ms']\n{SMALL}{KILL}"));
    let out = folder.path("out").display().to_string();
    let sweep = ["sweep", "--over", "fault.0.for=2s,9s", "--runs", "2", "--out", &out];
    for command in [&["run"][..], &sweep] {
        let (stdout, stderr, status) = outcome(&[command, &[&file, "--quiet"]].concat());
        assert_eq!((stdout.as_str(), status), ("", 1), "{stderr}");
        assert!(
            stderr.starts_with("violated: ") && stderr.contains("\nreproduce: hadr "),
            "{stderr}"
        );
    }
}

#[test]
fn lists_settings_that_survive_overrides() {
    let folder = Folder::new();
    let (tail, roll) = ("dfs.ha.tail-edits.period", "dfs.ha.log-roll.period");
    let tuned = format!("[config.hdfs]\n{tail} = 5\n{roll} = 9\n[override.nn1]\n{tail} = 7\n");
    let design = folder.file("design.toml", &format!("{SMALL}{KILL}{tuned}"));
    let mine = folder.file("mine.toml", &format!("[config.hdfs]\n{roll} = 9"));
    let stderr_of = |more: &[&str]| outcome(&[&more[..1], &[&*design], &more[1..]].concat()).1;
    let overlaid = stderr_of(&["run", "--set", &format!("config=@{mine}")]);
    assert!(
        overlaid.contains(&format!("(not in your file): {tail} = 5")) && !overlaid.contains(roll),
        "{overlaid}"
    );
    let (over, out) = (format!("config.hdfs.{tail}=1,2"), folder.path("out").display().to_string());
    let swept = stderr_of(&["sweep", "--over", &over, "--runs", "1", "--out", &out]);
    assert!(swept.contains(&format!("override.nn1.{tail} takes precedence")), "{swept}");
    assert_eq!(stderr_of(&["run", "--set", &format!("config.hdfs.{roll}=8")]), "");
}

/// Every stall is longer than the short session timeout and shorter than the long one.
#[test]
fn sweep_counts_spurious_failovers() {
    let folder = Folder::new();
    let case = "/scenarios/cases/field/stalls-near-the-session.toml";
    let case = format!("{}{case}", env!("CARGO_MANIFEST_DIR"));
    let over = "config.hdfs.ha.zookeeper.session-timeout.ms=5000,20000";
    let out = folder.path("out").display().to_string();
    let (text, ..) = outcome(&["sweep", &case, "--over", over, "--runs", "2", "--out", &out]);
    let (_, table) = text.split_once("Failovers per run\n").expect("they differ");
    let rows: Vec<Vec<&str>> = table.lines().map(|row| row.split_whitespace().collect()).collect();
    assert_eq!(rows[1..3], [["5000", "12", "12", "12"], ["20000", "0", "0", "0"]], "{text}");
    assert!(folder.read("out/failovers.svg").contains("20000"));
}

#[test]
fn rejects_conflicting_arguments() {
    let folder = Folder::new();
    let (case, disaster) = (format!("{SMALL}{KILL}"), folder.file("kill.toml", KILL));
    let (file, out) = (folder.file("a.toml", &case), folder.path("out").display().to_string());
    let sweep = format!("sweep {file} --out {out} --over fault.0.for=2s,9s");
    let over = "fault=[{kind='kill',target='nn1',until='never',on={over='others',nth=2}}]";
    for (command, expected) in [
        (format!("run {file} --under {disaster}"), "already defines faults"),
        (format!("run {file} --set {over}"), "`nth` and `by` do not apply"),
        (format!("run {file} --set cpu.slower=5000"), "a factor from 0 to 4294"),
        (format!("trace {file} -o {file}"), "would overwrite"),
        (format!("{sweep} --set fault.0.for=1s"), "both --set and --over"),
        (format!("{sweep} --over network.rack.loss=0.01..0.5"), "not an integer"),
        (format!("{sweep} --runs {}", 1_u64 << 63), "--runs"),
    ] {
        let (_, stderr, status) = outcome(&Vec::from_iter(command.split(' ')));
        assert!(status == 2 && stderr.contains(expected), "{command}: {stderr}");
    }
    assert_eq!(folder.read("a.toml"), case);
}

#[test]
fn inject_bug_adds_to_bugs_in_file() {
    const CUT: &str = r#"
plants = ["ZOOKEEPER-1154"]
run.jitter = "0s"
workload = [
    { clients = 1, rate = "1/s", service = "zk-write" },
    { clients = 1, rate = "1/s", service = "zk-shared" },
    { clients = 1, rate = "1/s", service = "zk-session" },
]
[[fault]]
kind = "cut"
target = "zk3"
from = ["zk3", "zookeeper"]
on = { mark = "zk/close-session-applied" }
for = "4s"
"#;
    let design = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/zookeeper.toml");
    let folder = Folder::new();
    let file = folder.file("a.toml", &format!("include = '{design}'{CUT}"));
    let run = ["run", &file, "--seed", "3", "--inject-bug", "ZOOKEEPER-4882"];
    let diverges = |more: &[&str]| outcome(&[&run, more].concat()).0.contains("state/converges");
    assert!(diverges(&[]) && !diverges(&["--set", "plants=[]"]));
}

#[test]
fn unreadable_finding_fails_directory_replay() {
    let folder = Folder::new();
    folder.file("a.toml", &format!("{SMALL}{KILL}[expect]\nseeds = 1"));
    let replay = || outcome(&["replay", &folder.path("").to_string_lossy()]);
    assert_eq!(replay().2, 0);
    folder.file("b.json", r#"{"include": "a.toml", "expect": {"verdict": "violated"},}"#);
    let (_, stderr, status) = replay();
    assert!(status == 2 && stderr.contains("b.json: trailing comma at line 1"), "{stderr}");
}

#[test]
fn outputs_are_all_or_nothing() {
    let folder = Folder::new();
    let file = folder.file("a.toml", &format!("{SMALL}{KILL}[expect]\nseeds = 1"));
    let out = folder.path("out").display().to_string();
    std::fs::create_dir(&out).expect("it can be made");
    let (one, same) = (format!("{out}/told"), format!("{out}/../out/told"));
    for (command, expected) in [
        (["run", &file, "--out", &out, "--html", &format!("{file}/page")], "cannot be written"),
        (["replay", &file, "--junit", &one, "--sarif", &same], "two outputs"),
    ] {
        let (_, stderr, status) = outcome(&command);
        assert!(status == 2 && stderr.contains(expected), "{stderr}");
        assert_eq!(std::fs::read_dir(&out).expect("it was made").count(), 0);
    }
}
