//! Checks `-initializeSharedEdits` against the real outcomes recorded by
//! testbed/findings/shared_edits.py.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::Role;
use hadr_runner::{Record, Watch};

use crate::test_support::Case;

/// Runs the command on the NameNode that had `role` when the disks were wiped, and asserts that it
/// succeeds.
fn initialise_from(role: Role, after_a_failover: bool) -> Record {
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
fn shared_edits_contain_only_local_edits() {
    let right = initialise_from(Role::Active, false);
    assert_eq!(right.violations, []);
    assert!(right.services.iter().all(|service| !service.measure.rto.censored()));
    // Twenty writes per second, for all 90 s or for the 30 s since the failover.
    let lost = [false, true].map(|failover| lost(&initialise_from(Role::Standby, failover)));
    assert!((1_600..2_000).contains(&lost[0]) && (450..750).contains(&lost[1]), "{lost:?}");
    let exits = format!("{:?}", initialise_from(Role::Active, true).exits);
    assert!(exits.contains("a gap in the edit log"), "{exits}");
}

#[test]
fn copies_multi_batch_segment_completely() {
    let sets = ["workload.0.rate=60/s"];
    let record = Case::load("journals-filled-again", &sets).expect("a committed scenario").run(0);
    assert!(record.moments.iter().any(|moment| moment.name == "nn/shared-edits-initialized"));
    assert_eq!(record.violations, []);
}
