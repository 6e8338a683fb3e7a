//! Checks that disabling any one rule of ZAB causes a violation within a few faults.
//!
//! Most rows reintroduce a ZooKeeper bug. Rules that need a specific schedule are tested
//! separately.

use super::super::bugs::BUGS;
use super::super::rules::{CommitCase, Rules};
use super::crashes::{FaultFactory, first_violation};
use super::world::TestFault;

/// The rule, how to disable it, the faults for the leader and for others, and the number of others.
type Row = (&'static str, fn(&mut Rules), [FaultFactory; 2], u32);

const KILL: [FaultFactory; 2] = [TestFault::Kill, TestFault::Kill];
const POWER: [FaultFactory; 2] = [TestFault::PowerLoss, TestFault::PowerLoss];
const DISCONNECT: [FaultFactory; 2] = [TestFault::Disconnect, TestFault::Disconnect];
const FULL: [FaultFactory; 2] = [TestFault::DiskFull, TestFault::DiskFull];
const FULL_POWER: [FaultFactory; 2] = [TestFault::DiskFull, TestFault::PowerLoss];

#[test]
#[ignore = "run by .ci/long protocols"]
fn each_rule_of_zab_is_needed() {
    for (name, ablate, faults, count) in ROWS {
        let mut rules = Rules::V3_9;
        rules.election.answers_worse = false; // as in the releases that had these bugs
        if count == 1 {
            // `crashes` covers a count of two.
            assert_eq!(first_violation(rules, 5, faults, count), None, "{name}");
        }
        ablate(&mut rules);
        for bug in BUGS.iter().filter(|bug| bug.name == name) {
            (bug.inject)(&mut rules);
        }
        let violation = first_violation(rules, 5, faults, count);
        println!("{name}: {violation:?}");
        assert!(violation.is_some(), "{name}");
    }
}

const ROWS: [Row; 23] = [
    ("ZOOKEEPER-335", |_| {}, KILL, 1),
    ("ZOOKEEPER-962", |_| {}, KILL, 1),
    ("ZOOKEEPER-1154", |_| {}, KILL, 1),
    ("ZOOKEEPER-1282", |_| {}, KILL, 2),
    ("ZOOKEEPER-1319", |_| {}, KILL, 1),
    ("ZOOKEEPER-1489", |_| {}, KILL, 1),
    ("ZOOKEEPER-1558", |_| {}, FULL, 1),
    ("ZOOKEEPER-1653", |_| {}, KILL, 1),
    ("ZOOKEEPER-2247", |_| {}, FULL, 1),
    ("ZOOKEEPER-2845", |_| {}, KILL, 1),
    ("ZOOKEEPER-2872", |_| {}, POWER, 1),
    ("ZOOKEEPER-3642", |_| {}, DISCONNECT, 1),
    ("ZOOKEEPER-3911", |_| {}, KILL, 1),
    ("ZOOKEEPER-4643", |_| {}, FULL_POWER, 1),
    ("ZOOKEEPER-4646", |_| {}, FULL_POWER, 1),
    ("ZOOKEEPER-4685", |_| {}, KILL, 1),
    ("ZOOKEEPER-4712", |_| {}, DISCONNECT, 1),
    ("ZOOKEEPER-4837", |_| {}, FULL, 1),
    ("ZOOKEEPER-4882", |_| {}, FULL, 1),
    ("ZOOKEEPER-4925", |_| {}, KILL, 1),
    ("a majority elects", |rules| rules.quorum = |_, _| true, KILL, 1),
    (
        "a majority has what is committed",
        |rules| {
            rules.leading.may_commit =
                |case: &CommitCase| 0 < case.acks && !case.previous_outstanding;
        },
        KILL,
        1,
    ),
    (
        "the leader has the most recent history",
        |rules| {
            rules.election.better = |new, current| current.leader < new.leader;
            rules.leading.more_recent = |_, _| false;
        },
        KILL,
        1,
    ),
];
