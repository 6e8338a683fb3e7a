//! Tests how HDFS handles partial segments, partial blocks and lost leases.
//!
//! Based on Hadoop's `TestFailureToReadEdits` and `TestLeaseRecovery`.

use hadr_core::history::{HistoryEvent, Outcome, Role};
use hadr_runner::Watch;

use crate::test_support::Case;

#[test]
fn standby_resumes_after_partial_segment() {
    let case = Case::load("segment-breaks-off", &[]).expect("a committed scenario");
    let history =
        case.open(0, Watch { history: true, ..Watch::default() }).finish_watched().history;
    let (mut log, mut applied, mut ends) = (None, Vec::new(), Vec::new());
    for stamped in &history {
        let event = HistoryEvent::read(&stamped.note);
        if let Some(HistoryEvent::RoleClaimed { resource, role: Role::Standby, .. }) = event {
            log = Some(resource);
        } else if let Some(HistoryEvent::Applied { resource, position, .. }) = event
            && log == Some(resource)
        {
            applied.push((stamped.at, position.0));
        } else if let Some(HistoryEvent::State { resource, position, .. }) = event
            && log == Some(resource)
        {
            ends.push(position.0); // State is recorded at the end of each segment.
        }
    }
    assert!(applied.windows(2).all(|pair| pair[0].1 + 1 == pair[1].1), "each edit once");
    let pauses = applied.windows(2).filter(|pair| pair[0].0 < pair[1].0);
    assert_eq!(pauses.filter(|pair| !ends.contains(&pair[0].1)).count(), 1);
}

/// The writer dies right after setting up its first pipeline. One lease expiry must suffice.
#[test]
fn lease_recovery_removes_empty_last_block() {
    let faults = r#"fault=[{ kind = "kill", target = "client1", until = "never",
                             on = { mark = "hdfs-client/streaming", effects = 0 } }]"#;
    let case = Case::load("data/writer-dies-behind-a-committed-block", &[faults]).expect("a case");
    let record = case.run(0);
    let expiries = record.moments.iter().filter(|moment| moment.name == "nn/lease-expired");
    assert_eq!((expiries.count(), record.exits.len()), (1, 0));
}

/// The first write to finish after the writer resumes is the one whose lease was recovered.
#[test]
fn rejects_writer_after_lease_recovery() {
    let case = Case::load("data/writer-outlasts-its-lease", &[]).expect("a committed scenario");
    let history =
        case.open(0, Watch { history: true, ..Watch::default() }).finish_watched().history;
    let is_request = |note| matches!(HistoryEvent::read(note), Some(HistoryEvent::Invoked { .. }));
    let writer =
        history.iter().filter(|one| is_request(&one.note)).map(|one| one.by).min().unwrap();
    let late = history.iter().filter(|one| one.by == writer && 115_000_000_000 < one.at.as_nanos());
    let mut served = late.filter_map(|stamped| {
        let Some(HistoryEvent::Ended { outcome, .. }) = HistoryEvent::read(&stamped.note) else {
            return None;
        };
        Some(outcome == Outcome::Served)
    });
    assert_eq!([served.next(), served.next()], [Some(false), Some(true)]);
}

#[test]
fn late_packet_does_not_corrupt_recovered_replica() {
    let case = Case::load("data/packet-behind-its-recovery", &[]).expect("a committed scenario");
    assert_eq!(case.run(0).violations, []);
}

#[test]
fn distcp_skips_partial_source_and_replaces_partial_target() {
    let case = Case::load("data/stumps-and-distcp", &[]).expect("a committed scenario");
    let record = case.open(0, Watch { census: true, ..Watch::default() }).finish();
    let copied = record.moments.iter().filter(|moment| moment.name == "distcp/copied");
    assert!(1 < copied.count());
    let mut of_job = record.census.iter().filter(|row| row.from == "distcp1");
    assert!(of_job.any(|row| row.kind == "ClientProtocol.delete"), "{:?}", record.census);
}
