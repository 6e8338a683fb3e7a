//! Two faults: a second one neither undoes the first nor makes its numbers better.
//!
//! Here: small plans against a pair of NameNodes, as `run` and `compare` tell them.
//! Never here: a measure on histories written by hand (`measure`).
//! Modelled on: DESIGN 1 and 3.6.

use crate::cli::{Folder, outcome};

const DESIGN: &str = "run = { jitter = '0s', horizon = '12m' }\n\
    topology.roles = { zookeeper = 3, journalnode = 3, namenode = 2, zkfc = 2 }\n\
    workload = [{ service = 'hdfs-meta-write', rate = '2/s' }]\n[config.hdfs]\n\
    dfs.ha.automatic-failover.enabled = true\ndfs.ha.fencing.methods = 'shell(/bin/true)'\n";

/// What `run` prints, with single spaces, and its status.
fn told(faults: &[&str], sets: &[&str]) -> (String, i32) {
    let folder = Folder::new();
    let file = folder.file("s.toml", &format!("fault = [{{{}}}]\n{DESIGN}", faults.join("}, {")));
    let mut words = vec!["run", &file, "--details"];
    words.extend(sets.iter().flat_map(|set| ["--set", set]));
    let (text, why, status) = outcome(&words);
    assert_ne!(status, 2, "{why}");
    (Vec::from_iter(text.split_whitespace()).join(" "), status)
}

#[test]
fn the_end_of_a_kill_does_not_cut_a_restart_short() {
    let kill = "kind = 'kill', target = 'zk1', at = '5s', for = '20s'";
    let (text, _) =
        told(&[kill, "kind = 'restart', target = 'zk1', at = '10s', down = '99s'"], &[]);
    assert_eq!(text.matches("zk1 restarted").count(), 1, "{text}");
    assert!(text.contains("+104.000 s zk1 started"), "{text}");
}

#[test]
fn who_was_about_to_start_again_starts_with_its_host() {
    let moves = "kind = 'new-address', target = 'nn1', at = '5s', for = '1s'";
    let (text, _) =
        told(&[moves, "kind = 'power-loss', target = 'nn1', at = '5.01s', for = '5s'"], &[]);
    assert!(text.contains("+65.010 s nn1 started"), "{text}");
}

#[test]
fn of_two_crash_points_at_one_passage_both_strike() {
    let at = "target = 'jn1', on = { mark = 'engine/disk-write', effects = 0 }";
    let (kill, dark) = (
        format!("kind = 'kill', for = '5s', {at}"),
        format!("kind = 'power-loss', for = '9s', {at}"),
    );
    let (text, _) = told(&[&kill, &dark], &[]);
    assert!(text.contains("+69.000 s jn1 started"), "{text}");
}

#[test]
fn a_harmless_fault_between_rare_requests_keeps_no_objective() {
    let down = "kind = 'kill', target = 'namenode', at = '10s', for = '400s'";
    let harmless = "kind = 'kill', target = 'zk1', at = '220s', for = '5s'";
    let sets = [
        "objectives=['rto < 300s']",
        "workload.0.rate=3/m",
        "config.hdfs.dfs.client.failover.max.attempts=2",
    ];
    assert_eq!(told(&[down], &sets).1, 1);
    let (text, status) = told(&[down, harmless], &sets);
    assert!(status == 3 && text.contains("no request succeeded between two outages"), "{text}");
}

#[test]
fn the_longest_silence_need_not_be_in_the_longest_outage() {
    let stops = [(10, 40), (150, 3), (175, 3), (200, 3)]
        .map(|(at, s)| format!("kind = 'stop', target = 'namenode', at = '{at}s', for = '{s}s'"));
    let (text, _) = told(&stops.each_ref().map(String::as_str), &[]);
    assert!(text.contains("RTO 53.") && text.contains("ack gap up to 40."), "{text}");
}

#[test]
fn an_onset_that_jitter_leaves_behind_is_told_as_that() {
    let kill = "kind = 'kill', target = 'active-namenode', at = '10s', until = 'never'";
    let sets = ["run.jitter=60s", "run.measure_from=10s"];
    let (text, status) = told(&[kill], &sets);
    assert!(status == 3 && text.contains("run.measure_from is before the first fault"), "{text}");
}

#[test]
fn runs_with_two_holders_are_counted_whichever_tablet_has_them() {
    let case = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/cases/kudu/tserver-silent.toml");
    let folder = Folder::new();
    let out = folder.path("out").display().to_string();
    let (text, ..) = outcome(&["compare", case, "--runs=4", "--out", &out]);
    let splits = |seed: &&str| outcome(&["run", case, "--seed", seed]).0.contains("dual active");
    let runs = ["0", "1", "2", "3"].into_iter().filter(splits).count();
    assert!(text.contains(&format!("{runs}/4 runs")), "{runs}: {text}");
}
