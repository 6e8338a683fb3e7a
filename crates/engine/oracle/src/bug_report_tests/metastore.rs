//! Histories that reproduce reported Hive Metastore bugs and database failover incidents, each with
//! the property that must detect it.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::{
    ContentHash, HistoryEvent, OpId, Outcome, Position, ResourceName, Role, ServiceName, Term,
};

use super::{Case, TestHistory, assert_all_detected};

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

const CASES: [Case; 7] = [
    ("HIVE-16886", duplicate_event_id, "log/ids-unique"),
    ("HIVE-29186", duplicate_compaction, "service/once"),
    ("HIVE-29720", housekeeping_never_resumes, "role/led-again"),
    ("GITHUB-2012-09", primary_flaps, "role/calm"),
    ("GITHUB-2018-10", sites_diverge, "audit/acked-writes-survive"),
    ("MYSQL-99370", errant_transaction, "state/converges"),
    ("SEMI-SYNC-TIMEOUT", unreplicated_commit_lost, "audit/acked-writes-survive"),
];

const fn claims(role: Role, term: u64) -> HistoryEvent {
    HistoryEvent::RoleClaimed { resource: RESOURCE, role, term: Term(term) }
}

const fn loses(role: Role, term: u64) -> HistoryEvent {
    HistoryEvent::RoleLost { resource: RESOURCE, role, term: Term(term) }
}

const fn invoked(op: u64) -> HistoryEvent {
    let (op, content) = (OpId(op), ContentHash(op));
    HistoryEvent::Invoked { service: WRITES, op, write: true, bytes: 1, content }
}

const fn ended(op: u64, outcome: Outcome) -> HistoryEvent {
    HistoryEvent::Ended { service: WRITES, op: OpId(op), outcome }
}

const fn audited(op: u64, present: bool) -> HistoryEvent {
    HistoryEvent::Audited { service: WRITES, op: OpId(op), present }
}

const fn holds(position: u64, content: u64) -> HistoryEvent {
    let (position, content) = (Position(position), ContentHash(content));
    HistoryEvent::State { resource: RESOURCE, position, content, stored: false }
}

fn writes(history: &mut TestHistory, client: ProcessId, op: u64) {
    history.record(client, invoked(op));
    history.record(client, ended(op, Outcome::Served));
}

/// A primary and its replica, which both have the first write.
fn healthy_pair(history: &mut TestHistory) {
    history.record(FIRST, claims(Role::Active, 1));
    history.record(SECOND, claims(Role::Standby, 1));
    writes(history, CLIENT, 1);
}

/// The replica has only the first write.
fn promote_replica(history: &mut TestHistory) {
    history
        .record(SECOND, HistoryEvent::CopyPromoted { resource: RESOURCE, position: Position(1) });
    history.record(SECOND, loses(Role::Standby, 1));
    history.record(SECOND, claims(Role::Active, 2));
}

fn kill_primary(history: &mut TestHistory) {
    history.record(FIRST, HistoryEvent::Died { by_itself: false });
    history.record(FIRST, loses(Role::Active, 1));
}

/// Two concurrent statements go through different Metastores, with no fault.
fn duplicate_event_id(history: &mut TestHistory) {
    history.record(CLIENT, invoked(1));
    history.record(OTHER_CLIENT, invoked(2));
    for metastore in [FIRST, SECOND] {
        history.record(metastore, HistoryEvent::Issued { resource: RESOURCE, among: 0, number: 7 });
    }
    history.record(CLIENT, ended(1, Outcome::Served));
    history.record(OTHER_CLIENT, ended(2, Outcome::Served));
}

/// A Metastore restarts while a worker on its host runs a compaction. That worker and another each
/// write an output directory.
fn duplicate_compaction(history: &mut TestHistory) {
    history.record(FIRST, HistoryEvent::Died { by_itself: false });
    history.record(FIRST, HistoryEvent::Started { intact: true });
    for (worker, directory) in [(WORKER, 1), (OTHER_WORKER, 2)] {
        let position = Position(directory);
        history.record(
            worker,
            HistoryEvent::Executed { resource: RESOURCE, position, client: 0, request: 1 },
        );
    }
}

/// The database is down for longer than the Metastores retry the housekeeping lease. They serve
/// again afterwards.
fn housekeeping_never_resumes(history: &mut TestHistory) {
    healthy_pair(history);
    history.record(FIRST, loses(Role::Active, 1));
    history.record(SECOND, loses(Role::Standby, 1));
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    writes(history, CLIENT, 2);
    history.wait(3_600);
}

/// Each new primary fails its health check under load, here after two minutes. Continued flapping
/// is an extrapolation that is not in the post-mortem.
fn primary_flaps(history: &mut TestHistory) {
    healthy_pair(history);
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    let (mut primary, mut replica) = (FIRST, SECOND);
    for term in 1..=5 {
        history.wait(120);
        history.record(primary, loses(Role::Active, term));
        history.record(replica, loses(Role::Standby, term));
        history.record(replica, claims(Role::Active, term + 1));
        history.record(primary, claims(Role::Standby, term + 1));
        (primary, replica) = (replica, primary);
    }
}

/// The east coast is partitioned for 43 s and keeps accepting writes. The west coast is promoted,
/// accepts later writes and is kept.
fn sites_diverge(history: &mut TestHistory) {
    healthy_pair(history);
    writes(history, CLIENT, 2);
    history.wait(37);
    promote_replica(history);
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    history.record(FIRST, loses(Role::Active, 1));
    writes(history, CLIENT, 3);
    for (op, present) in [(1, true), (2, false), (3, true)] {
        history.record(CLIENT, audited(op, present));
    }
}

/// The primary dies before the second write is replicated. It restarts and replicates the third
/// write, which is second in its successor's log.
fn old_primary_rejoins(history: &mut TestHistory) {
    healthy_pair(history);
    history.record(CLIENT, invoked(2));
    kill_primary(history);
    history.record(CLIENT, ended(2, Outcome::Unknown));
    promote_replica(history);
    history.record(FIRST, HistoryEvent::Started { intact: true });
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    history.record(FIRST, claims(Role::Standby, 2));
    writes(history, CLIENT, 3);
    history.record(SECOND, holds(2, 13)); // a digit for each write that it holds
}

/// Crash recovery commits a logged transaction that no other server has.
fn errant_transaction(history: &mut TestHistory) {
    old_primary_rejoins(history);
    history.record(FIRST, holds(2, 123));
}

/// The replica is partitioned. The second write is acknowledged after waiting one second for it.
fn unreplicated_commit_lost(history: &mut TestHistory) {
    healthy_pair(history);
    writes(history, CLIENT, 2);
    kill_primary(history);
    promote_replica(history);
    history.record(CLIENT, audited(1, true));
    history.record(CLIENT, audited(2, false));
}

#[test]
fn detects_each_metastore_and_database_bug() {
    assert_all_detected(&CASES);
}

/// Control case: neither a failover nor the loss of an unacknowledged write is a violation.
#[test]
fn accepts_rewound_former_primary() {
    let mut history = TestHistory::new();
    old_primary_rejoins(&mut history);
    history.record(FIRST, holds(2, 13));
    history.record(CLIENT, audited(2, false));
    assert!(history.violated_properties().is_empty());
}
