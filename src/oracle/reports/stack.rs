//! Stack: histories after the reports of Hive's bugs and of replicated databases' failovers.
//!
//! Here: a row a report: what was seen, and the property that tells.
//! Never here: what a model says about itself (`model/...`); what only a model shows of a bug.
//! Modelled on: reference/bugs.md, V01 to V03 and M01 to M04, by their "Trigger" and "Seen".

use super::{Report, Row, each_breaks_its_property};
use crate::engine::id::ProcessId;
use crate::history::{
    ContentHash, Fact, OpId, Outcome, Position, ResourceName, Role, ServiceName, Term,
};

/// Metastores, or servers of a database.
const FIRST: ProcessId = ProcessId(1);
const SECOND: ProcessId = ProcessId(2);
const WORKER: ProcessId = ProcessId(3);
const OTHER_WORKER: ProcessId = ProcessId(4);
const CLIENT: ProcessId = ProcessId(5);
const OTHER_CLIENT: ProcessId = ProcessId(6);
/// The events, the compactions, or the database.
const RESOURCE: ResourceName = ResourceName(0);
const WRITES: ServiceName = ServiceName(0);

const ROWS: [Row; 7] = [
    ("HIVE-16886", two_events_have_one_number, "log/ids-unique"),
    ("HIVE-29186", a_compaction_is_done_twice, "service/once"),
    ("HIVE-29720", nobody_keeps_the_house_again, "role/led-again"),
    ("GITHUB-2012-09", the_role_goes_to_and_fro, "role/calm"),
    ("GITHUB-2018-10", each_coast_has_writes_of_its_own, "audit/acked-writes-survive"),
    ("MYSQL-99370", a_former_primary_has_an_errant_commit, "state/converges"),
    ("SEMI-SYNC-TIMEOUT", a_commit_without_a_copy_is_lost, "audit/acked-writes-survive"),
];

const fn claims(role: Role, term: u64) -> Fact {
    Fact::RoleClaimed { resource: RESOURCE, role, term: Term(term) }
}

const fn loses(role: Role, term: u64) -> Fact {
    Fact::RoleLost { resource: RESOURCE, role, term: Term(term) }
}

const fn invoked(op: u64) -> Fact {
    let (op, content) = (OpId(op), ContentHash(op));
    Fact::Invoked { service: WRITES, op, write: true, bytes: 1, content }
}

const fn ended(op: u64, outcome: Outcome) -> Fact {
    Fact::Ended { service: WRITES, op: OpId(op), outcome }
}

const fn audited(op: u64, present: bool) -> Fact {
    Fact::Audited { service: WRITES, op: OpId(op), present }
}

const fn holds(position: u64, content: u64) -> Fact {
    let (position, content) = (Position(position), ContentHash(content));
    Fact::State { resource: RESOURCE, position, content, stored: false }
}

fn writes(report: &mut Report, client: ProcessId, op: u64) {
    report.tell(client, invoked(op));
    report.tell(client, ended(op, Outcome::Served));
}

/// A primary and its replica, which both have the first write.
fn a_pair_is_well(report: &mut Report) {
    report.tell(FIRST, claims(Role::Active, 1));
    report.tell(SECOND, claims(Role::Standby, 1));
    writes(report, CLIENT, 1);
}

/// It has the first write, and no other.
fn the_replica_is_promoted(report: &mut Report) {
    report.tell(SECOND, Fact::CopyPromoted { resource: RESOURCE, position: Position(1) });
    report.tell(SECOND, loses(Role::Standby, 1));
    report.tell(SECOND, claims(Role::Active, 2));
}

fn the_primary_dies(report: &mut Report) {
    report.tell(FIRST, Fact::Died { by_itself: false });
    report.tell(FIRST, loses(Role::Active, 1));
}

/// Two statements at once, each through a Metastore of its own, and no fault.
fn two_events_have_one_number(report: &mut Report) {
    report.tell(CLIENT, invoked(1));
    report.tell(OTHER_CLIENT, invoked(2));
    for metastore in [FIRST, SECOND] {
        report.tell(metastore, Fact::Issued { resource: RESOURCE, among: 0, number: 7 });
    }
    report.tell(CLIENT, ended(1, Outcome::Served));
    report.tell(OTHER_CLIENT, ended(2, Outcome::Served));
}

/// A Metastore restarts while a worker of its host is at a job; that one and another each write a
/// directory for it.
fn a_compaction_is_done_twice(report: &mut Report) {
    report.tell(FIRST, Fact::Died { by_itself: false });
    report.tell(FIRST, Fact::Started { intact: true });
    for (worker, directory) in [(WORKER, 1), (OTHER_WORKER, 2)] {
        let position = Position(directory);
        report.tell(worker, Fact::Executed { resource: RESOURCE, position, client: 0, request: 1 });
    }
}

/// The database is away for longer than any Metastore asks for the lease. Afterwards they serve.
fn nobody_keeps_the_house_again(report: &mut Report) {
    a_pair_is_well(report);
    report.tell(FIRST, loses(Role::Active, 1));
    report.tell(SECOND, loses(Role::Standby, 1));
    report.tell(ProcessId::NOBODY, Fact::Healed);
    writes(report, CLIENT, 2);
    report.wait(3_600);
}

/// Nothing is broken, but whoever has the load fails its check, two minutes after its promotion
/// say. That it goes on and on is the catalogue's word, not the post-mortem's.
fn the_role_goes_to_and_fro(report: &mut Report) {
    a_pair_is_well(report);
    report.tell(ProcessId::NOBODY, Fact::Healed);
    let (mut primary, mut replica) = (FIRST, SECOND);
    for term in 1..=5 {
        report.wait(120);
        report.tell(primary, loses(Role::Active, term));
        report.tell(replica, loses(Role::Standby, term));
        report.tell(replica, claims(Role::Active, term + 1));
        report.tell(primary, claims(Role::Standby, term + 1));
        (primary, replica) = (replica, primary);
    }
}

/// The east is cut off for 43 s and goes on taking writes; the west is promoted meanwhile, takes
/// the next ones, and is the one that is kept.
fn each_coast_has_writes_of_its_own(report: &mut Report) {
    a_pair_is_well(report);
    writes(report, CLIENT, 2);
    report.wait(37);
    the_replica_is_promoted(report);
    report.tell(ProcessId::NOBODY, Fact::Healed);
    report.tell(FIRST, loses(Role::Active, 1));
    writes(report, CLIENT, 3);
    for (op, present) in [(1, true), (2, false), (3, true)] {
        report.tell(CLIENT, audited(op, present));
    }
}

/// The primary dies while the second write waits for a copy, comes back, and copies the third from
/// its successor, in whose log that stands second.
fn a_former_primary_rejoins(report: &mut Report) {
    a_pair_is_well(report);
    report.tell(CLIENT, invoked(2));
    the_primary_dies(report);
    report.tell(CLIENT, ended(2, Outcome::Unknown));
    the_replica_is_promoted(report);
    report.tell(FIRST, Fact::Started { intact: true });
    report.tell(ProcessId::NOBODY, Fact::Healed);
    report.tell(FIRST, claims(Role::Standby, 2));
    writes(report, CLIENT, 3);
    report.tell(SECOND, holds(2, 13)); // a digit for each write that it holds
}

/// Its recovery has committed what was in its log, and nobody else has that.
fn a_former_primary_has_an_errant_commit(report: &mut Report) {
    a_former_primary_rejoins(report);
    report.tell(FIRST, holds(2, 123));
}

/// The replica is cut off; the second write waits for it for a second, and is acknowledged.
fn a_commit_without_a_copy_is_lost(report: &mut Report) {
    a_pair_is_well(report);
    writes(report, CLIENT, 2);
    the_primary_dies(report);
    the_replica_is_promoted(report);
    report.tell(CLIENT, audited(1, true));
    report.tell(CLIENT, audited(2, false));
}

#[test]
fn each_report_breaks_its_property() {
    each_breaks_its_property(&ROWS);
}

/// A failover as such breaks none, nor does the loss of a write that nobody heard acknowledged.
#[test]
fn a_former_primary_that_is_rewound_breaks_nothing() {
    let mut report = Report::new();
    a_former_primary_rejoins(&mut report);
    report.tell(FIRST, holds(2, 13));
    report.tell(CLIENT, audited(2, false));
    assert!(report.broken().is_empty());
}
