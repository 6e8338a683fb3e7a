//! Impala: histories after the reports of its high availability's bugs.
//!
//! Here: a row an issue: what was seen, and the property that tells.
//! Never here: what a model says about itself (`model/...`).
//! Modelled on: Impala's issues, by their "Seen" in the catalogue of historic bugs.

use super::{Report, Row, each_breaks_its_property};
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::history::{
    ContentHash, Fact, OpId, Outcome, Position, ResourceName, Role, ServiceName, SessionName, Term,
};

/// Catalogds, or statestoreds.
const FIRST: ProcessId = ProcessId(1);
const SECOND: ProcessId = ProcessId(2);
const IMPALAD: ProcessId = ProcessId(3);
const CLIENT: ProcessId = ProcessId(4);
const RESOURCE: ResourceName = ResourceName(0);
const SQL: ServiceName = ServiceName(0);

const ROWS: [Row; 8] = [
    ("IMPALA-6793", a_table_is_not_there, "service/returns-after-heal"),
    ("IMPALA-12286", asks_the_standby_for_ever, "role/belief"),
    ("IMPALA-12323", a_statement_hangs, "service/returns-after-heal"),
    ("IMPALA-12556", two_are_active, "role/belief"),
    ("IMPALA-12849", a_standby_carries_out_a_statement, "role/one-effect"),
    ("IMPALA-13134", a_statement_hangs, "service/returns-after-heal"),
    ("IMPALA-13159", queries_end_with_the_first_list, "process/patient"),
    ("IMPALA-14227", an_older_definition_is_shown, "session/monotone"),
];

#[test]
fn each_report_breaks_its_property() {
    each_breaks_its_property(&ROWS);
}

/// And it does so by what was seen last: a run in which all came right breaks none.
#[test]
fn who_hears_of_the_new_catalogd_breaks_nothing() {
    let mut report = Report::new();
    asks_the_standby(&mut report);
    report.tell(IMPALAD, Fact::Believed { process: SECOND, role: Some(Role::Active) });
    report.tell(CLIENT, invoked(1));
    report.tell(CLIENT, Fact::Ended { service: SQL, op: OpId(1), outcome: Outcome::Served });
    the_grace_passes(&mut report);
    assert!(report.broken().is_empty());
}

const fn claims(role: Role) -> Fact {
    Fact::RoleClaimed { resource: RESOURCE, role, term: Term(1) }
}

const fn loses(role: Role) -> Fact {
    Fact::RoleLost { resource: RESOURCE, role, term: Term(1) }
}

const fn invoked(op: u64) -> Fact {
    let (op, content) = (OpId(op), ContentHash(op));
    Fact::Invoked { service: SQL, op, write: false, bytes: 1, content }
}

fn the_grace_passes(report: &mut Report) {
    report.wait(620);
    report.tell(CLIENT, Fact::Started { intact: true });
}

/// The regression test asks for a minute after the restart, and is told that the database does not
/// exist.
fn a_table_is_not_there(report: &mut Report) {
    report.tell(FIRST, Fact::Died { by_itself: false });
    report.tell(FIRST, Fact::Started { intact: true });
    report.tell(ProcessId::NOBODY, Fact::Healed);
    for op in 1..=60 {
        report.tell(CLIENT, invoked(op));
        report.tell(CLIENT, Fact::Ended { service: SQL, op: OpId(op), outcome: Outcome::Failed });
    }
    the_grace_passes(report);
}

/// The word of the other one did not come through.
fn asks_the_standby(report: &mut Report) {
    report.tell(FIRST, claims(Role::Active));
    report.tell(IMPALAD, Fact::Believed { process: FIRST, role: Some(Role::Active) });
    report.tell(FIRST, loses(Role::Active));
    report.tell(SECOND, claims(Role::Active));
    report.tell(ProcessId::NOBODY, Fact::Healed);
}

fn asks_the_standby_for_ever(report: &mut Report) {
    asks_the_standby(report);
    the_grace_passes(report);
}

/// It has done its work, and waits for a topic update that is not going to come.
fn a_statement_hangs(report: &mut Report) {
    report.tell(ProcessId::NOBODY, Fact::Healed);
    report.tell(CLIENT, invoked(1));
    the_grace_passes(report);
}

/// The other statestored takes over, and does not know of the executors yet.
fn queries_end_with_the_first_list(report: &mut Report) {
    report.tell(FIRST, Fact::Died { by_itself: false });
    report.tell(SECOND, claims(Role::Active));
    report.tell(IMPALAD, Fact::Listening { clock: report.clock() });
    let patience = SimDuration::from_secs(30);
    report.tell(IMPALAD, Fact::GaveUp { clock: report.clock(), patience });
}

fn two_are_active(report: &mut Report) {
    report.tell(FIRST, claims(Role::Active));
    report.tell(SECOND, claims(Role::Active));
    report.tell(ProcessId::NOBODY, Fact::Healed);
    the_grace_passes(report);
}

/// A coordinator still holds it for the active one.
fn a_standby_carries_out_a_statement(report: &mut Report) {
    report.tell(FIRST, claims(Role::Active));
    report.tell(FIRST, loses(Role::Active));
    let (term, position, content) = (Term(1), Position(1), ContentHash(1));
    report.tell(FIRST, Fact::Acknowledged { resource: RESOURCE, term, position, content });
}

/// A table is altered, its catalogd dies, and the next one has not read the event.
fn an_older_definition_is_shown(report: &mut Report) {
    for (op, definition) in [(1, 2), (2, 1)] {
        let (session, content) = (SessionName(1), ContentHash(definition));
        let position = Position(definition);
        report.tell(CLIENT, Fact::Answered { op: OpId(op), session, position, content });
    }
}
