//! Imports keepalived configurations, and checks that `run` and `check` agree on their failover.

use crate::cli::{Folder, outcome};

fn import(text: &str) -> String {
    let folder = Folder::new();
    let file = folder.file("keepalived.conf", text);
    let (toml, stderr, _) = outcome(&["import", "--keepalived-conf", &file]);
    assert!(!toml.is_empty(), "{stderr}");
    toml
}

/// Whether clients recover after their Metastore is killed.
fn fails_over(script: &str, instance: &str, rest: &str) -> bool {
    let folder = Folder::new();
    let (blocks, overrides) = if rest.starts_with('[') { ("", rest) } else { (rest, "") };
    let toml = import(&format!(
        "vrrp_script chk {{\n{script}\n}}\nvrrp_instance VI {{\n{instance}\n}}\n{blocks}\n"
    ));
    let file = folder.file("a.toml", &format!("{toml}\n{overrides}"));
    let (text, stderr, _) = outcome(&[
        "run",
        &file,
        "--format=json",
        "--set=run.horizon=2m",
        "--set=fault=[{ kind = 'kill', target = 'busiest-metastore', at = '0s', until = 'never' }]",
        "--set=workload=[{ service = 'hms-ddl', clients = 2, pace = '1s' }]",
    ]);
    let run: serde_json::Value = serde_json::from_str(&text).expect(&stderr);
    let recovers = run["services"]["hms-ddl"]["rto_censored"] == false;
    let findings = outcome(&["check", &file, "--format=json"]).0;
    assert_eq!(findings.contains("statements/vip-does-not-move"), !recovers, "{toml}");
    recovers
}

const TRACKS: &str = "track_script { chk }";

#[test]
fn weighted_script_needs_preemption() {
    let nopreempt = |entry| format!("state BACKUP\nnopreempt\ntrack_script {{ {entry} }}");
    assert!(fails_over("", &nopreempt("chk"), ""));
    assert!(!fails_over("weight -20", &nopreempt("chk"), ""));
    assert!(!fails_over("", &nopreempt("chk weight 2"), ""));
    assert!(fails_over("weight -20", &nopreempt("chk weight 0"), ""));
}

#[test]
fn weight_must_exceed_the_priority_difference() {
    let higher = "[override.keepalived1]\npriority = 120";
    for (weight, moves) in
        [("-21", true), ("-20", false), ("21", true), ("20", false), ("-21 reverse", false)]
    {
        assert_eq!(fails_over(&format!("weight {weight}"), TRACKS, higher), moves, "{weight}");
    }
}

#[test]
fn address_owner_ignores_weighted_scripts() {
    for owner in ["priority 255", "state MASTER"] {
        assert!(!fails_over("weight -200", &format!("{owner}\n{TRACKS}"), ""), "{owner}");
        assert!(fails_over("", &format!("{owner}\n{TRACKS}"), ""), "{owner}");
    }
    assert!(fails_over("weight -200", &format!("state MASTER\npriority 254\n{TRACKS}"), ""));
}

#[test]
fn ignored_script_causes_no_failover() {
    assert!(!fails_over("", "track_script { undefined }", ""));
    assert!(!fails_over("weight -20", TRACKS, "vrrp_sync_group G { group { VI } }"));
}

#[test]
fn models_the_check_that_mentions_the_metastore() {
    let instance = "nopreempt\ntrack_script { chk }\ntrack_process { jvm }";
    let other = "vrrp_track_process jvm { weight -5 }";
    assert!(fails_over("script 'nc -z localhost 9083'", instance, other));
    assert!(!fails_over("script /bin/other", instance, other));
}

#[test]
fn real_server_switches_take_a_boolean() {
    for (argument, value) in [("off", false), ("no", false), ("on", true), ("", true)] {
        let toml = import(&format!(
            "virtual_server 10.0.0.1 9083 {{\ninhibit_on_failure\n\
             real_server 10.0.0.2 9083 {{ inhibit_on_failure {argument} }}\n}}"
        ));
        let setting = format!("inhibit_on_failure = {value}");
        assert!(toml.replace('"', "").contains(&setting), "{toml}");
    }
}
