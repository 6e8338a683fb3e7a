//! Tests that a fault lasts as long as specified and that a run continues until its faults end.

use hadr_runner::record::Record;

use crate::cli::{Folder, outcome};
use crate::faults::{ack_gap_s, fault, run, run_on, run_seed};

fn observed_s(record: &Record) -> u64 {
    record.ended_at.since(record.faults[0].at.expect("it strikes")).as_millis() / 1_000
}

#[test]
fn run_continues_through_intermittent_faults() {
    for (kind, target, fields) in [
        ("swizzle", "zookeeper", "pause = '90s'\nuntil = 'never'"),
        ("flap", "zk1", "down = '1s'\nup = '100s'\nuntil = 'never'"),
        ("message-late", "zk1", "message = 'any'\nnth = 1\nby = '200s'"),
        ("message-late", "zk1", "message = 'any'\nfor = '5s'\nby = '200s'"),
        ("message-lost", "zk1", "message = 'any'\nnth = 1\nmore = 99\ngive_up = '200s'"),
    ] {
        let plan = fault(kind, target, &format!("at = '5s'\n{fields}"));
        let watched = observed_s(&run_on("zookeeper = 3", "zk-write", &plan));
        assert!(200 < watched, "{kind}, {fields}: {watched} s");
    }
}

#[test]
fn slowdown_stops_when_fault_ends() {
    for (kind, fields) in [
        ("throttle", "bandwidth = 1"),
        ("disk-slow", "times = 100000"),
        ("cpu-slow", "times = 1000000"),
        ("loss", "share = 0.99"),
    ] {
        let ack_gaps = ["for = '3s'", "until = { claimed = 'active', before = '8s' }"].map(|end| {
            ack_gap_s(&run(&fault(kind, "zk1", &format!("at = '5s'\n{fields}\n{end}"))))
        });
        assert!(ack_gaps[0] == ack_gaps[1] && ack_gaps[0] <= 4, "{kind}: {ack_gaps:?}");
    }
}

#[test]
fn zero_length_fault_is_skipped_unless_kill() {
    let when = "at = '9s'\nuntil = { claimed = 'active', before = '8s' }";
    let injected =
        ["cut", "kill"].map(|kind| run(&fault(kind, "zk1", when)).faults[0].at.is_some());
    assert_eq!(injected, [false, true]);
}

/// A JournalNode writes to disk twice in the step that accepts an edit.
#[test]
fn crash_points_and_triggers_count_hits_alike() {
    let roles = "zookeeper = 1\njournalnode = 1\nnamenode = 2\nzkfc = 2\n[config.hdfs]\n\
        dfs.ha.automatic-failover.enabled = true\ndfs.ha.fencing.methods = 'shell(/bin/true)'";
    let [triggered, crashed] = ["by = 'jn1'", "effects = 0"].map(|fields| {
        let on = format!("on = {{ mark = 'engine/disk-write', nth = 10, {fields} }}\nfor = '1s'");
        run_on(roles, "hdfs-meta-write", &fault("kill", "jn1", &on)).faults[0].at
    });
    assert!(triggered.is_some() && triggered == crashed, "{triggered:?}, {crashed:?}");
}

#[test]
fn majority_and_minority_selectors_are_disjoint() {
    let plan = fault("cut", "zk-majority", "from = 'zk-minority'\nat = '5s'\nfor = '1s'");
    for seed in 0..8 {
        let record = run_seed("zookeeper = 3", "zk-write", &plan, seed);
        assert!(record.faults[0].at.is_some(), "{seed}");
    }
}

#[test]
fn rejects_fault_fields_without_effect() {
    let folder = Folder::new();
    let point = "for = '1s'\non = { mark = 'engine/disk-write', effects = 0";
    for (kind, fields, expected) in [
        ("kill", "at = '1s'\nfor = '1s'\npick = 'first'", "`pick` has no effect"),
        ("kill", &format!("{point} }}\nwithin = '1s'"), "cannot combine `within` with"),
        ("kill", &format!("{point}, over = 'others' }}"), "cannot combine `over` with"),
        ("cut", "at = '1s'\nfor = '1s'\nfrom = []", "`from` is empty"),
        ("restore", "at = '1s'\nfrom = ['zk1', 'zk2']", "only one process"),
        ("clock-jump", "at = '1s'\nby = '--5s'", "--5s"),
    ] {
        let text = format!("topology.roles.zookeeper = 3\n{}", fault(kind, "zookeeper", fields));
        let (_, stderr, status) = outcome(&["run", &folder.file("wrong.toml", &text)]);
        assert!(status == 2 && stderr.contains(expected), "{fields}: {stderr}");
    }
}
