//! Reproduces known Hadoop 3.4 bugs and checks that the patched profile fixes them.
//!
//! See docs/upstream-bugs/README.md.

use hadr_runner::Record;

use crate::test_support::Case;

/// Whether any seed shows the bug, with the released profile and with the patched one.
fn reproduces(name: &str, sets: &[&str], seeds: u64, shows: fn(&Record) -> bool) -> [bool; 2] {
    ["hadoop-3.4", "hadoop-3.4-patched"].map(|profile| {
        let profile = format!("config.hdfs.profile={profile}");
        let case = Case::load(name, &[&[&profile, "run.horizon=3m"], sets].concat());
        let case = case.expect("it is committed");
        (0..seeds).any(|seed| shows(&case.run(seed)))
    })
}

/// HDFS-17710.
#[test]
fn unpatched_standby_reads_unwritten_edits() {
    let has_gap = |run: &Record| run.exits.iter().any(|exit| exit.reason.contains("a gap"));
    assert_eq!(reproduces("journals-cache-before-disk", &[], 1, has_gap), [true, false]);
}

#[test]
fn unpatched_promotion_continues_without_edit_streams() {
    let faults = "fault=[{ kind='kill', target='active-namenode', at='1s', until='never' },
        { kind='stop', target='journalnode', pick='all', on={ mark='qjm/recovered' }, for='3s' }]";
    let continues = |run: &Record| {
        run.exits.iter().all(|exit| !exit.reason.contains("could not read from a quorum"))
    };
    assert_eq!(reproduces("../fuzz/hdfs-ha-busy", &[faults], 1, continues), [true, false]);
}

/// The client is isolated from before its response until both NameNodes have loaded a new image.
#[test]
fn unpatched_retry_older_than_image_runs_twice() {
    let sets = [
        "workload=[{ service='hdfs-shared', clients=2, pace='1s' }]",
        "fault=[{ kind='silence', target='client1', on={ mark='nn/flushing' }, for='70s' },
            { kind='kill', target='namenode', pick='all', at='50s', for='1s' }]",
    ];
    let is_twice =
        |run: &Record| run.violations.iter().any(|violation| violation.property == "service/once");
    assert_eq!(reproduces("../fuzz/hdfs-ha-busy", &sets, 20, is_twice), [true, false]);
}

/// The JournalNodes die with an unsynced batch, and their disks are full when they restart.
#[test]
fn unpatched_recovery_finalizes_unsynced_edits() {
    let faults =
        "fault=[{ kind='disk-stall', target='journalnode', pick='all', at='0s', for='3s' },
        { kind='kill', target='journalnode', pick='all', at='2s', for='1ms' },
        { kind='disk-full', target='journalnode', pick='all', at='3100ms', for='4s' },
        { kind='supervise', target='namenode', pick='all', at='3s', until='never' },
        { kind='power-loss', target='servers', on={ mark='nn/caught-up' }, for='1ms' }]";
    let is_short =
        |run: &Record| run.exits.iter().any(|exit| exit.reason.contains("ended prematurely"));
    assert_eq!(
        reproduces("../fuzz/hdfs-ha", &[faults, "run.jitter=0s"], 16, is_short),
        [true, false]
    );
}
