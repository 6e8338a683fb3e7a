//! Tests `validate` and `sweep` when faults are not injected or runs end too early.

use crate::cli::{Folder, KILL, SMALL, outcome};

/// Validates six copies of a measurement against six runs. Returns the output with the plot, and
/// the exit status.
fn validate(scenario: &str, line: &str, sets: &[&str]) -> (String, i32) {
    let folder = Folder::new();
    let scenario = folder.file("drill.toml", scenario);
    let measured = folder.file("drill.jsonl", &format!("{line}\n").repeat(6));
    let out = folder.path("out").display().to_string();
    let mut words = vec!["validate", &measured, "--scenario", &scenario, "--runs", "6"];
    words.extend(["--out", &out]);
    words.extend(sets.iter().flat_map(|set| ["--set", *set]));
    let (text, stderr, status) = outcome(&words);
    let svg = std::fs::read(folder.path("out/plots/drill.svg")).unwrap_or_default();
    (text + &stderr + &String::from_utf8_lossy(&svg), status)
}

#[test]
fn validation_needs_observed_results() {
    let (late, dead) = ("fault.0.at=1h", "fault.0.for=1h");
    for (line, set, status, expected) in [
        (r#"{"outcomes": {"recovered": true}}"#, late, 3, "in 6 of them faults were skipped"),
        (r#"{"outcomes": {"recovered": true}}"#, "run.stability=1h", 3, "0 of 0 runs"),
        (r#"{"outcomes": {"lost": false}}"#, dead, 3, "0 of 0 runs"),
        (r#"{"outcomes": {"lost": false}}"#, "workload.0.service=hdfs-meta-read", 3, "0 of 0 runs"),
        (r#"{"clients_s": {"hdfs-meta-write": ["never"]}}"#, dead, 0, "agrees"),
        (r#"{"clients_s": {"hdfs-meta-write": [55]}}"#, dead, 1, "never"),
        (r#"{"outage_s": "never"}"#, dead, 0, "agrees"),
        (r#"{"outage_s": "never", "watched_s": 9}"#, dead, 0, "\nobserved for 9 s\n"),
        (
            r#"{"outage_s": "never", "outcomes": {"recovered": true}}"#,
            dead,
            1,
            "that disagree: recovered",
        ),
        (r#"{"outage_s": "never", "watched_s": 7200}"#, dead, 2, "increase run.horizon"),
        (r#"{"outage_s": "never"}"#, "workload=[]", 2, "no [[workload]]"),
        (r#"{"outcomes": {"exited/zkfc": false}}"#, dead, 2, "has no zkfc"),
    ] {
        let (text, ended) = validate(&format!("{SMALL}{KILL}"), line, &[set]);
        assert!(ended == status && text.contains(expected), "{line}: {ended}: {text}");
    }
}

/// Its clients send no workload requests until they have created their znodes.
#[test]
fn zookeeper_failure_during_start_up_is_inconclusive() {
    let design = "topology.roles.zookeeper = 3\nconfig.zookeeper.hadr.server.start = '1s'\n\
                  run = { jitter = '0s', stability = '5s' }\n\
                  fault = [{ kind = 'kill', target = 'zookeeper', at = '0s', for = '20s' }]\n";
    let folder = Folder::new();
    let design = folder.file("design.toml", design);
    // At a very low rate, a client may simply not have sent a request yet.
    for (warm_up, calls, is_cold) in
        [("1s", "pace='200ms'", true), ("5s", "pace='200ms'", false), ("1s", "rate='3/m'", false)]
    {
        let warm_up = format!("--set=run.warm_up={warm_up}");
        let load = format!("--set=workload=[{{service='zk-write',clients=1,{calls}}}]");
        let (text, stderr, status) = outcome(&["run", &design, &warm_up, &load]);
        let is_reported = text.contains("zk-write was not available before the fault");
        assert_eq!((is_reported, status), (is_cold, if is_cold { 3 } else { 0 }), "{text}{stderr}");
    }
}

#[test]
fn validates_services_missing_from_first_line() {
    let reader = "[[workload]]\nservice = 'hdfs-meta-read'\nclients = 1\nrate = '1/s'\n";
    let lines =
        ["read", "write"].map(|of| format!(r#"{{"clients_s": {{"hdfs-meta-{of}": [9]}}}}"#));
    let (text, _) = validate(&format!("{SMALL}{KILL}{reader}"), &lines.join("\n"), &[]);
    assert!(text.contains("hdfs-meta-write, client 1 of 1"), "{text}");
}

#[test]
fn stuck_client_is_not_a_total_outage() {
    let case = "scenarios/cases/metastore/a-session-keeps-a-dead-connection.toml";
    let scenario = format!("include = '{}/{case}'", env!("CARGO_MANIFEST_DIR"));
    let line = r#"{"outage_s": 0, "clients_s": {"hms-ddl": [0, 0, "never"]}, "resolution_s": 1}"#;
    let (text, status) = validate(&scenario, line, &["run.horizon=70s"]);
    assert_eq!(status, 0, "{text}");
}

#[test]
fn event_times_ignore_set_up_commands() {
    let command = |at: &str, verb: &str| {
        format!(
            "[[fault]]\nkind = 'admin'\ntarget = 'nn1'\nat = '{at}'\n\
             command = 'haadmin-transition-to-{verb}'\narguments = ['nn1']\n"
        )
    };
    let plan = [command("0s", "active"), command("20s", "standby"), command("25s", "active")];
    let sets = ["topology.roles.namenode=2", "topology.roles.journalnode=3"];
    let line = r#"{"moments": {"nn/transition-to-active": 5.7}}"#;
    let (text, status) = validate(&format!("{SMALL}{}", plan.concat()), line, &sets);
    assert_eq!(status, 0, "{text}");
}

#[test]
fn censored_runs_rank_no_parameter() {
    let folder = Folder::new();
    let design = format!("config.hdfs.hadr.namenode.jvm-start = 2000\n{SMALL}{KILL}");
    let design = folder.file("design.toml", &design);
    let (dead, out) = ("fault.0.for=1h", folder.path("out").display().to_string());
    let (text, ..) =
        outcome(&["sweep", &design, "--screen", "--runs", "3", "--set", dead, "--out", &out]);
    assert!(text.contains("RTO of hdfs-meta-write: no parameter had an effect"), "{text}");
    assert!(text.contains("6 runs ended before this could be measured"), "{text}");
}

#[test]
fn sweep_accepts_files_in_either_order() {
    let folder = Folder::new();
    let (design, kill) = (folder.file("design.toml", SMALL), folder.file("kill.toml", KILL));
    let (over, out) = ("fault.0.for=2s,9s", folder.path("out").display().to_string());
    let (text, ..) =
        outcome(&["sweep", &kill, &design, "--runs", "1", "--over", over, "--out", &out]);
    assert!(text.contains("hdfs-meta-write under kill"), "{text}");
}

#[test]
fn sweep_fault_before_start_up_is_inconclusive() {
    let folder = Folder::new();
    let design = format!("config.hdfs.hadr.namenode.jvm-start = 2000\n{SMALL}{KILL}");
    let (design, out) = (folder.file("design.toml", &design), folder.path("out"));
    let out = out.display().to_string();
    let sweep = |more: &[&str]| {
        let words = ["sweep", &design, "--runs", "2", "--set", "fault.0.at=1s", "--out", &out];
        outcome(&[&words, more].concat())
    };
    let (text, _, status) = sweep(&["--over", "run.warm_up=0s,20s"]);
    assert!(
        status == 3 && text.contains("  0s: in 2 runs faults were skipped or mistimed"),
        "{text}"
    );
    assert!(!text.contains("20s: in"), "{text}");
    let (text, _, status) = sweep(&["--screen", "--set", "run.warm_up=0s"]);
    assert!(status == 3 && text.contains("no parameter had an effect"), "{text}");
}

#[test]
fn heat_map_combines_leading_axes_in_rows() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{SMALL}{KILL}"));
    let out = folder.path("out");
    let mut words = vec!["sweep", &design, "--runs", "7", "--out", out.to_str().expect("a name")];
    let axes = ["fault.0.for=2s,20s", "fault.0.at=5s,6s", "workload.0.clients=1,2"];
    words.extend(axes.iter().flat_map(|axis| ["--over", *axis]));
    outcome(&words);
    let map = folder.read("out/rto-hdfs-meta-write.svg");
    for label in ["rows: fault.0.for · fault.0.at", "2s · 5s", "20s · 6s"] {
        assert!(map.contains(label), "{label}: {map}");
    }
}

#[test]
fn screening_includes_set_arguments() {
    let folder = Folder::new();
    let (design, kill) = (folder.file("design.toml", SMALL), folder.file("kill.toml", KILL));
    let (set, out) = ("config.hdfs.hadr.namenode.jvm-start=2000", folder.path("out"));
    let words = ["sweep", &kill, &design, "--screen", "--runs", "2", "--set", set, "--out"];
    let (text, ..) = outcome(&[&words[..], &[out.to_str().expect("a name")]].concat());
    assert!(text.contains("  hadr.namenode.jvm-start"), "{text}");
}
