//! Tests HDFS streaming writers, routers and tenants.

mod router_files;
mod routers;
mod streaming;

use hadr_core::engine::SimDuration;
use hadr_runner::{Record, Watch};

use crate::test_support::Case;

fn run(case: &str, sets: &[&str]) -> Record {
    let case = Case::load(case, sets).expect("a committed scenario");
    case.open(0, Watch { census: true, story: true, ..Watch::default() }).finish()
}

fn has_event(record: &Record, name: &str) -> bool {
    record.moments.iter().any(|event| event.name == name)
}

/// The number of messages of a kind to processes whose name starts with `to`.
fn sent(record: &Record, kind: &str, to: &str) -> u64 {
    let rows = record.census.iter().filter(|row| row.kind == kind && row.to.starts_with(to));
    rows.map(|row| row.count).sum()
}

/// The longest gap between acknowledgements of metadata writes.
fn ack_gap(record: &Record) -> SimDuration {
    let writes = record.services.iter().find(|service| service.name == "hdfs-meta-write");
    writes.and_then(|service| service.measure.ack_gap).expect("requests succeed after the fault")
}

/// Asserts that no property is violated and that every acknowledged write was audited.
#[track_caller]
fn assert_passed(record: &Record) {
    let violated = Vec::from_iter(record.violations.iter().map(|found| found.property));
    assert!(violated.is_empty() && record.gaps.is_empty(), "{violated:?} {:?}", record.gaps);
}
