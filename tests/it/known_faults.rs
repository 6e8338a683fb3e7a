//! Known faults: what Hadoop 3.4 does wrong in a whole run, and the mended profile does not.
//!
//! Here: one plan under both profiles.
//! Never here: plans as a search has stored them (`tests/findings`), historic bugs (`planted`).
//! Modelled on: docs/upstream-bugs/README.md.

use hadr::runner::Record;

use crate::runs::Case;

/// Whether any of so many runs shows it: of the release, of the mended profile.
fn shown(name: &str, sets: &[&str], seeds: u64, shows: fn(&Record) -> bool) -> [bool; 2] {
    ["hadoop-3.4", "hadoop-3.4-mended"].map(|profile| {
        let profile = format!("config.hdfs.profile={profile}");
        let case = Case::load(name, &[&[&profile, "run.horizon=3m"], sets].concat());
        let case = case.expect("it is committed");
        (0..seeds).any(|seed| shows(&case.run(seed)))
    })
}

/// HDFS-17710.
#[test]
fn a_standby_reads_what_no_disk_had_room_for_unless_that_is_mended() {
    let has_gap = |run: &Record| run.exits.iter().any(|exit| exit.reason.contains("a gap"));
    assert_eq!(shown("journals-cache-before-disk", &[], 1, has_gap), [true, false]);
}

#[test]
fn a_promotion_goes_on_when_no_journal_tells_what_to_read_unless_that_is_mended() {
    let faults = "fault=[{ kind='kill', target='active-namenode', at='1s', until='never' },
        { kind='stop', target='journalnode', pick='all', on={ mark='qjm/recovered' }, for='3s' }]";
    let goes_on = |run: &Record| {
        run.exits.iter().all(|exit| !exit.reason.contains("could not read from a quorum"))
    };
    assert_eq!(shown("../fuzz/hdfs-ha-busy", &[faults], 1, goes_on), [true, false]);
}

/// The client is away from before its answer until an image is saved, and loaded by both.
#[test]
fn a_call_that_is_older_than_the_image_is_carried_out_twice_unless_that_is_mended() {
    let sets = [
        "workload=[{ service='hdfs-shared', clients=2, pace='1s' }]",
        "fault=[{ kind='silence', target='client1', on={ mark='nn/flushing' }, for='70s' },
            { kind='kill', target='namenode', pick='all', at='50s', for='1s' }]",
    ];
    let is_twice = |run: &Record| run.violations.iter().any(|one| one.property == "service/once");
    assert_eq!(shown("../fuzz/hdfs-ha-busy", &sets, 20, is_twice), [true, false]);
}

/// The JournalNodes die with a batch in memory, and have no room to sync it when they start.
#[test]
fn a_recovery_finalizes_what_is_on_no_disk_unless_that_is_mended() {
    let faults =
        "fault=[{ kind='disk-stall', target='journalnode', pick='all', at='0s', for='3s' },
        { kind='kill', target='journalnode', pick='all', at='2s', for='1ms' },
        { kind='disk-full', target='journalnode', pick='all', at='3100ms', for='4s' },
        { kind='supervise', target='namenode', pick='all', at='3s', until='never' },
        { kind='power-loss', target='servers', on={ mark='nn/caught-up' }, for='1ms' }]";
    let is_short =
        |run: &Record| run.exits.iter().any(|exit| exit.reason.contains("ended prematurely"));
    assert_eq!(shown("../fuzz/hdfs-ha", &[faults, "run.jitter=0s"], 16, is_short), [true, false]);
}
