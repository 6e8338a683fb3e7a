//! Checks that disabling any one rule of the quorum journal causes a violation.
//!
//! Most rows reintroduce a bug from Hadoop's HDFS-3077 branch.

use hadr_core::protocol::with_injected_bugs;

use super::super::Call;
use super::super::bugs::{BUGS, Rules};
use super::super::journal::Fence;
use super::super::quorum_call::Thresholds;
use super::scripted_writer::{FaultPlan, Loss, Progress};
use super::{
    Cluster, JOURNALS, NAMESPACE, Outcomes, SHORT_WORK, Verdict, WORK, any_pause, any_two_crashes,
    any_two_losses, late_for_recovery,
};

/// The rule, how to disable it, the schedules to explore and the expected violation.
type Row = (&'static str, fn(&mut Rules), fn(&Cluster) -> Verdict, &'static str);

const LOST: &str = "an acknowledged edit is lost";
const CONFLICT: &str = "two edits are acknowledged with one txid";
const UNWRITABLE: &str = "writes fail although a majority responds";
const DEPOSED: &str = "a deposed writer's edit is acknowledged";

/// Bugs that need no crash (`bug_tests`) or need a wiped disk (`tests/it/injected_bugs.rs`).
const TESTED_ELSEWHERE: [&str; 6] =
    ["HDFS-3725", "HDFS-3906", "HDFS-10659", "HDFS-13145", "HDFS-16659", "HDFS-16690"];

#[test]
#[ignore = "run by .ci/long protocols"]
fn each_rule_of_the_quorum_journal_is_needed() {
    for bug in BUGS.iter().filter(|bug| !TESTED_ELSEWHERE.contains(&bug.name)) {
        assert!(ROWS.iter().any(|row| row.0 == bug.name), "{} has no row", bug.name);
    }
    for (name, ablate, schedules, expected) in ROWS {
        let baseline = schedules(&Cluster::new(Rules::CORRECT));
        assert!(baseline.violations.is_empty(), "{name}: {baseline:?}");
        let mut rules = with_injected_bugs(Rules::CORRECT, &BUGS, |bug| bug == name);
        ablate(&mut rules);
        let verdict = schedules(&Cluster::new(rules));
        println!("{name}: {verdict:?}");
        assert!(verdict.violations.contains_key(expected), "{name}: {verdict:?}");
    }
}

/// A writer crashes at any point, and its successor loses one journal between newEpoch and
/// prepareRecovery.
fn journal_fails_during_recovery(fresh: &Cluster) -> Verdict {
    let leaves = |at| FaultPlan { lost: vec![(at, 2, Loss::Request)], absent: None };
    let leaves: Vec<FaultPlan> = (0..JOURNALS).map(leaves).collect();
    let left = Outcomes::of(fresh).then_crashing_writer(&WORK, &[FaultPlan::default()]);
    left.then_successful_writer(&SHORT_WORK, &leaves).check()
}

/// A journal restarts from a copy of its disk that was made before the second segment; another
/// missed a batch of that segment, but learned that it was committed; the third is down.
fn stale_disk_restored(fresh: &Cluster) -> Verdict {
    let (mut cluster, mut copy) = (fresh.clone(), None);
    let missed = FaultPlan { lost: vec![(2, 7, Loss::Request)], absent: None };
    let mut author = cluster.new_writer(&WORK, missed);
    while author.deliver_next(&mut cluster) == Progress::Running {
        let disk = &cluster.nodes[1].disk;
        if copy.is_none() && !disk.finalized.is_empty() {
            copy = Some(disk.clone());
        }
    }
    cluster.nodes[1].restore(copy.expect("the first segment was closed"));
    let away = FaultPlan { lost: Vec::new(), absent: Some(0) };
    Outcomes::of(&cluster).then_crashing_writer(&SHORT_WORK, &[away]).check()
}

/// An operator reformats the journals of an abandoned log and starts a new one.
fn reformatted(fresh: &Cluster) -> Verdict {
    let mut cluster = fresh.clone();
    cluster.new_writer(&WORK, FaultPlan::default()).finish(&mut cluster);
    for node in &mut cluster.nodes {
        node.call(Call::Format { namespace: NAMESPACE }, None, None);
    }
    cluster.acknowledged.clear();
    Outcomes::of(&cluster).then_successful_writer(&SHORT_WORK, &[FaultPlan::default()]).check()
}

const ROWS: [Row; 12] = [
    ("HDFS-2824", |_| {}, |fresh| any_two_crashes(fresh, 0), UNWRITABLE),
    ("HDFS-3799", |_| {}, journal_fails_during_recovery, UNWRITABLE),
    ("HDFS-3863", |_| {}, stale_disk_restored, CONFLICT),
    ("HDFS-3884", |_| {}, reformatted, UNWRITABLE),
    ("HDFS-3726", |_| {}, any_two_losses, LOST),
    ("HDFS-3797", |_| {}, any_two_losses, CONFLICT),
    ("HDFS-3845", |_| {}, |fresh| any_two_crashes(fresh, 0), CONFLICT),
    ("HDFS-3914", |_| {}, late_for_recovery, UNWRITABLE),
    (
        "an older writer is refused",
        |rules| {
            rules.journals.fence = |asked, promised| {
                if promised < asked { Fence::Adopt } else { Fence::Keep }
            }
        },
        any_pause,
        DEPOSED,
    ),
    (
        "any request with a newer epoch updates the promise",
        |rules| rules.journals.fence = |_, _| Fence::Keep,
        late_for_recovery,
        UNWRITABLE,
    ),
    (
        "a response follows the sync",
        |rules| rules.journals.needs_sync = |_, _| false,
        |fresh| any_two_crashes(fresh, 0),
        LOST,
    ),
    (
        "a majority acknowledges",
        |rules| {
            rules.writer.write_quorum =
                |loggers| Thresholds { responses: loggers, successes: 1, failures_max: loggers };
        },
        |fresh| any_two_crashes(fresh, 0),
        LOST,
    ),
];
