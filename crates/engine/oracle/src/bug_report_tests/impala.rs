//! Histories that reproduce the symptoms reported in Impala HA issues, each with the property that
//! must detect it.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{
    ContentHash, HistoryEvent, OpId, Outcome, Position, ResourceName, Role, ServiceName,
    SessionName, Term,
};

use super::{Case, TestHistory, assert_all_detected};

/// Catalogds, or statestoreds.
const FIRST: ProcessId = ProcessId(1);
const SECOND: ProcessId = ProcessId(2);
const IMPALAD: ProcessId = ProcessId(3);
const CLIENT: ProcessId = ProcessId(4);
const RESOURCE: ResourceName = ResourceName(0);
const SQL: ServiceName = ServiceName(0);

const CASES: [Case; 8] = [
    ("IMPALA-6793", table_missing, "service/returns-after-heal"),
    ("IMPALA-12286", keeps_calling_standby, "role/belief"),
    ("IMPALA-12323", statement_hangs, "service/returns-after-heal"),
    ("IMPALA-12556", dual_active, "role/belief"),
    ("IMPALA-12849", standby_executes_statement, "role/one-effect"),
    ("IMPALA-13134", statement_hangs, "service/returns-after-heal"),
    ("IMPALA-13159", first_membership_update_cancels_queries, "process/patient"),
    ("IMPALA-14227", stale_table_definition, "session/monotone"),
];

#[test]
fn detects_each_impala_bug() {
    assert_all_detected(&CASES);
}

/// Control case: the same failover violates nothing if the coordinator recovers.
#[test]
fn accepts_coordinator_that_learns_new_catalogd() {
    let mut history = TestHistory::new();
    calls_standby(&mut history);
    history.record(IMPALAD, HistoryEvent::Believed { process: SECOND, role: Some(Role::Active) });
    history.record(CLIENT, invoked(1));
    history.record(
        CLIENT,
        HistoryEvent::Ended { service: SQL, op: OpId(1), outcome: Outcome::Served },
    );
    wait_past_grace(&mut history);
    assert!(history.violated_properties().is_empty());
}

const fn claims(role: Role) -> HistoryEvent {
    HistoryEvent::RoleClaimed { resource: RESOURCE, role, term: Term(1) }
}

const fn loses(role: Role) -> HistoryEvent {
    HistoryEvent::RoleLost { resource: RESOURCE, role, term: Term(1) }
}

const fn invoked(op: u64) -> HistoryEvent {
    let (op, content) = (OpId(op), ContentHash(op));
    HistoryEvent::Invoked { service: SQL, op, write: false, bytes: 1, content }
}

fn wait_past_grace(history: &mut TestHistory) {
    history.wait(620);
    history.record(CLIENT, HistoryEvent::Started { intact: true });
}

/// The regression test queries for a minute after the restart and gets "database does not exist".
fn table_missing(history: &mut TestHistory) {
    history.record(FIRST, HistoryEvent::Died { by_itself: false });
    history.record(FIRST, HistoryEvent::Started { intact: true });
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    for op in 1..=60 {
        history.record(CLIENT, invoked(op));
        history.record(
            CLIENT,
            HistoryEvent::Ended { service: SQL, op: OpId(op), outcome: Outcome::Failed },
        );
    }
    wait_past_grace(history);
}

/// The coordinator misses the notification about the new active catalogd.
fn calls_standby(history: &mut TestHistory) {
    history.record(FIRST, claims(Role::Active));
    history.record(IMPALAD, HistoryEvent::Believed { process: FIRST, role: Some(Role::Active) });
    history.record(FIRST, loses(Role::Active));
    history.record(SECOND, claims(Role::Active));
    history.record(ProcessId::NONE, HistoryEvent::Healed);
}

fn keeps_calling_standby(history: &mut TestHistory) {
    calls_standby(history);
    wait_past_grace(history);
}

/// The statement has executed, but waits for a topic update that never arrives.
fn statement_hangs(history: &mut TestHistory) {
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    history.record(CLIENT, invoked(1));
    wait_past_grace(history);
}

/// The other statestored takes over, and does not know of the executors yet.
fn first_membership_update_cancels_queries(history: &mut TestHistory) {
    history.record(FIRST, HistoryEvent::Died { by_itself: false });
    history.record(SECOND, claims(Role::Active));
    history.record(IMPALAD, HistoryEvent::Listening { clock: history.clock() });
    let patience = SimDuration::from_secs(30);
    history.record(IMPALAD, HistoryEvent::GaveUp { clock: history.clock(), patience });
}

fn dual_active(history: &mut TestHistory) {
    history.record(FIRST, claims(Role::Active));
    history.record(SECOND, claims(Role::Active));
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    wait_past_grace(history);
}

/// A coordinator still treats the standby as active.
fn standby_executes_statement(history: &mut TestHistory) {
    history.record(FIRST, claims(Role::Active));
    history.record(FIRST, loses(Role::Active));
    let (term, position, content) = (Term(1), Position(1), ContentHash(1));
    history
        .record(FIRST, HistoryEvent::Acknowledged { resource: RESOURCE, term, position, content });
}

/// A table is altered, its catalogd dies, and the next one has not read the event.
fn stale_table_definition(history: &mut TestHistory) {
    for (op, definition) in [(1, 2), (2, 1)] {
        let (session, content) = (SessionName(1), ContentHash(definition));
        let position = Position(definition);
        history.record(CLIENT, HistoryEvent::Answered { op: OpId(op), session, position, content });
    }
}
