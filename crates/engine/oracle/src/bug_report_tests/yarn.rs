//! Histories that reproduce the symptoms reported in ResourceManager HA issues.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};

use super::{TestHistory, assert_all_detected};

const RM1: ProcessId = ProcessId(1);
const RM2: ProcessId = ProcessId(2);
const YARN: ResourceName = ResourceName(0);

#[test]
fn detects_each_yarn_bug() {
    assert_all_detected(&[
        ("YARN-1222", both_stay_active, "role/belief"),
        ("YARN-1641", both_stay_active, "role/belief"),
        ("YARN-2588", both_stay_standby, "role/led-again"),
        ("YARN-3893", both_stay_active, "role/belief"),
        ("YARN-5677", both_stay_active, "role/belief"),
        ("YARN-2052", container_id_repeats, "log/ids-unique"),
    ]);
}

const fn claims(role: Role) -> HistoryEvent {
    HistoryEvent::RoleClaimed { resource: YARN, role, term: Term(1) }
}

fn both_stay(role: Role, history: &mut TestHistory) {
    history.record(RM1, claims(role));
    history.record(RM2, claims(role));
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    history.wait(3_600);
}

fn both_stay_active(history: &mut TestHistory) {
    both_stay(Role::Active, history);
}

fn both_stay_standby(history: &mut TestHistory) {
    history.record(RM1, claims(Role::Active));
    history
        .record(RM1, HistoryEvent::RoleLost { resource: YARN, role: Role::Active, term: Term(1) });
    both_stay(Role::Standby, history);
}

fn container_id_repeats(history: &mut TestHistory) {
    for manager in [RM1, RM2] {
        history.record(manager, HistoryEvent::Issued { resource: YARN, among: 1, number: 2 });
    }
}
