//! Fault ends: a fault lasts as long as its file says, and a run as long as its faults.
//!
//! Here: one fault, against a twin that says the same in other words.
//! Never here: what faults do to each other (`faults`), or to a measure (`two_faults`).
//! Modelled on: DESIGN 3.6.

use hadr::runner::record::Record;

use crate::cli::{Folder, outcome};
use crate::faults::{fault, run, run_on, run_seed, silence_s};

fn watched_s(record: &Record) -> u64 {
    record.ended_at.since(record.faults[0].at.expect("it strikes")).as_millis() / 1_000
}

#[test]
fn a_run_is_not_over_between_the_turns_of_a_fault() {
    for (kind, target, how) in [
        ("swizzle", "zookeeper", "pause = '90s'\nuntil = 'never'"),
        ("flap", "zk1", "down = '1s'\nup = '100s'\nuntil = 'never'"),
        ("message-late", "zk1", "message = 'any'\nnth = 1\nby = '200s'"),
        ("message-late", "zk1", "message = 'any'\nfor = '5s'\nby = '200s'"),
        ("message-lost", "zk1", "message = 'any'\nnth = 1\nmore = 99\ngive_up = '200s'"),
    ] {
        let plan = fault(kind, target, &format!("at = '5s'\n{how}"));
        let watched = watched_s(&run_on("zookeeper = 3", "zk-write", &plan));
        assert!(200 < watched, "{kind}, {how}: {watched} s");
    }
}

#[test]
fn what_is_slow_is_not_so_beyond_its_end() {
    for (kind, how) in [
        ("throttle", "bandwidth = 1"),
        ("disk-slow", "times = 100000"),
        ("cpu-slow", "times = 1000000"),
        ("loss", "share = 0.99"),
    ] {
        let silences = ["for = '3s'", "until = { claimed = 'active', before = '8s' }"]
            .map(|end| silence_s(&run(&fault(kind, "zk1", &format!("at = '5s'\n{how}\n{end}")))));
        assert!(silences[0] == silences[1] && silences[0] <= 4, "{kind}: {silences:?}");
    }
}

#[test]
fn what_ends_as_it_begins_has_not_struck_unless_it_kills() {
    let when = "at = '9s'\nuntil = { claimed = 'active', before = '8s' }";
    let struck = ["cut", "kill"].map(|kind| run(&fault(kind, "zk1", when)).faults[0].at.is_some());
    assert_eq!(struck, [false, true]);
}

/// A JournalNode writes twice in the step in which it takes an edit.
#[test]
fn each_passage_of_a_mark_counts_with_or_without_a_crash_point() {
    let roles = "zookeeper = 1\njournalnode = 1\nnamenode = 2\nzkfc = 2\n[config.hdfs]\n\
        dfs.ha.automatic-failover.enabled = true\ndfs.ha.fencing.methods = 'shell(/bin/true)'";
    let [told, crashed] = ["by = 'jn1'", "effects = 0"].map(|how| {
        let on = format!("on = {{ mark = 'engine/disk-write', nth = 10, {how} }}\nfor = '1s'");
        run_on(roles, "hdfs-meta-write", &fault("kill", "jn1", &on)).faults[0].at
    });
    assert!(told.is_some() && told == crashed, "{told:?}, {crashed:?}");
}

#[test]
fn a_majority_is_cut_from_the_minority_that_it_leaves() {
    let plan = fault("cut", "zk-majority", "from = 'zk-minority'\nat = '5s'\nfor = '1s'");
    for seed in 0..8 {
        let record = run_seed("zookeeper = 3", "zk-write", &plan, seed);
        assert!(record.faults[0].at.is_some(), "{seed}");
    }
}

#[test]
fn what_would_be_passed_over_is_refused() {
    let folder = Folder::new();
    let point = "for = '1s'\non = { mark = 'engine/disk-write', effects = 0";
    for (kind, how, why) in [
        ("kill", "at = '1s'\nfor = '1s'\npick = 'first'", "`pick` has no effect"),
        ("kill", &format!("{point} }}\nwithin = '1s'"), "cannot combine `within` with"),
        ("kill", &format!("{point}, over = 'others' }}"), "cannot combine `over` with"),
        ("cut", "at = '1s'\nfor = '1s'\nfrom = []", "`from` is empty"),
        ("restore", "at = '1s'\nfrom = ['zk1', 'zk2']", "only one process"),
        ("clock-jump", "at = '1s'\nby = '--5s'", "--5s"),
    ] {
        let text = format!("topology.roles.zookeeper = 3\n{}", fault(kind, "zookeeper", how));
        let (_, said, status) = outcome(&["run", &folder.file("wrong.toml", &text)]);
        assert!(status == 2 && said.contains(why), "{how}: {said}");
    }
}
