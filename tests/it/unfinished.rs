//! Unfinished: what HDFS makes of half a segment, half a block, and a lease that is lost.
//!
//! Here: what a case's `expect` cannot say of them.
//! Never here: historic bugs (`planted`).
//! Modelled on: Hadoop `TestFailureToReadEdits`, `TestLeaseRecovery`.

use hadr::history::{Fact, Outcome, Role};
use hadr::runner::Watch;

use crate::runs::Case;

#[test]
fn a_standby_applies_what_it_has_of_a_segment_and_goes_on_behind_it() {
    let case = Case::load("segment-breaks-off", &[]).expect("a committed scenario");
    let history =
        case.open(0, Watch { history: true, ..Watch::default() }).finish_watched().history;
    let (mut log, mut applied, mut ends) = (None, Vec::new(), Vec::new());
    for stamped in &history {
        let fact = Fact::read(&stamped.note);
        if let Some(Fact::RoleClaimed { resource, role: Role::Standby, .. }) = fact {
            log = Some(resource);
        } else if let Some(Fact::Applied { resource, position, .. }) = fact
            && log == Some(resource)
        {
            applied.push((stamped.at, position.0));
        } else if let Some(Fact::State { resource, position, .. }) = fact
            && log == Some(resource)
        {
            ends.push(position.0); // it is told at the end of each segment
        }
    }
    assert!(applied.windows(2).all(|pair| pair[0].1 + 1 == pair[1].1), "each edit once");
    let pauses = applied.windows(2).filter(|pair| pair[0].0 < pair[1].0);
    assert_eq!(pauses.filter(|pair| !ends.contains(&pair[0].1)).count(), 1);
}

/// The writer dies when its first pipeline is there. One expiry is enough.
#[test]
fn a_last_block_of_which_nobody_has_a_byte_is_removed_and_its_file_closed() {
    let faults = r#"fault=[{ kind = "kill", target = "client1", until = "never",
                             on = { mark = "hdfs-client/streaming", effects = 0 } }]"#;
    let case = Case::load("data/writer-dies-behind-a-committed-block", &[faults]).expect("a case");
    let record = case.run(0);
    let expiries = record.moments.iter().filter(|moment| moment.name == "nn/lease-expired");
    assert_eq!((expiries.count(), record.exits.len()), (1, 0));
}

/// The first write to end when the writer goes on is the one whose file was taken.
#[test]
fn a_writer_whose_file_was_recovered_is_refused() {
    let case = Case::load("data/writer-outlasts-its-lease", &[]).expect("a committed scenario");
    let history =
        case.open(0, Watch { history: true, ..Watch::default() }).finish_watched().history;
    let late = history.iter().filter(|stamped| 115_000_000_000 < stamped.at.as_nanos());
    let mut served = late.filter_map(|stamped| {
        let Some(Fact::Ended { outcome, .. }) = Fact::read(&stamped.note) else { return None };
        Some(outcome == Outcome::Served)
    });
    assert_eq!([served.next(), served.next()], [Some(false), Some(true)]);
}

#[test]
fn a_packet_behind_a_recovery_spoils_no_copy() {
    let case = Case::load("data/packet-behind-its-recovery", &[]).expect("a committed scenario");
    assert_eq!(case.run(0).violations, []);
}

#[test]
fn distcp_passes_over_a_stump_of_its_source_and_replaces_its_own() {
    let case = Case::load("data/stumps-and-distcp", &[]).expect("a committed scenario");
    let record = case.open(0, Watch { census: true, ..Watch::default() }).finish();
    let copied = record.moments.iter().filter(|moment| moment.name == "distcp/copied");
    assert!(1 < copied.count());
    let mut of_job = record.census.iter().filter(|row| row.from == "distcp1");
    assert!(of_job.any(|row| row.kind == "ClientProtocol.delete"), "{:?}", record.census);
}
