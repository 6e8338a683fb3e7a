//! Shared edits: `-initializeSharedEdits` ends as it did on a real cluster.
//!
//! Here: on either NameNode, with and without a failover since the last checkpoint.
//! Never here: how long it takes.
//! Modelled on: docs/findings/shared_edits.py.

use hadr::engine::time::{SimDuration, SimTime};
use hadr::history::Role;
use hadr::runner::{Record, Watch};

use crate::runs::Case;

/// The tool is run on whoever had a role when the disks were lost, and says that all is well.
fn filled_from(role: Role, after_a_failover: bool) -> Record {
    let failover = "{kind='kill',target='active-namenode',at='0s',for='10s'},";
    let case = |name: &str| {
        let faults = format!(
            "fault=[{}{{kind='disk-wipe',target='jn-majority',at='30s',for='1s'}},
             {{kind='kill',target='namenode',at='31s',until='never'}},
             {{kind='admin',command='namenode-initialize-shared-edits',arguments=['{name}'],\
             at='40s'}}]",
            if after_a_failover { failover } else { "" }
        );
        let sets = [&faults, "run.jitter=0s", "run.horizon=2m"];
        Case::load("journals-filled-again", &sets).expect("a committed scenario")
    };
    let mut before = case("nn1").open(0, Watch::default());
    before.advance(SimTime::START + SimDuration::from_secs(89));
    let record = case(before.holders(role)[0]).run(0);
    assert!(record.moments.iter().any(|moment| moment.name == "nn/shared-edits-initialized"));
    record
}

fn lost(record: &Record) -> u64 {
    let losses = record.services.iter().filter_map(|service| service.measure.loss.as_ref());
    losses.map(|loss| loss.lost_ops).sum()
}

#[test]
fn journals_are_filled_with_what_one_namenode_has_written_itself() {
    let right = filled_from(Role::Active, false);
    assert_eq!(right.violations, []);
    assert!(right.services.iter().all(|service| !service.measure.rto.censored()));
    // Twenty writes a second: of all 90 s, and of the 30 s since the failover.
    let lost = [false, true].map(|failover| lost(&filled_from(Role::Standby, failover)));
    assert!((1_600..2_000).contains(&lost[0]) && (450..750).contains(&lost[1]), "{lost:?}");
    let exits = format!("{:?}", filled_from(Role::Active, true).exits);
    assert!(exits.contains("a gap in the edit log"), "{exits}");
}

#[test]
fn a_segment_of_several_batches_is_copied_whole() {
    let sets = ["workload.0.rate=60/s"];
    let record = Case::load("journals-filled-again", &sets).expect("a committed scenario").run(0);
    assert!(record.moments.iter().any(|moment| moment.name == "nn/shared-edits-initialized"));
    assert_eq!(record.violations, []);
}
