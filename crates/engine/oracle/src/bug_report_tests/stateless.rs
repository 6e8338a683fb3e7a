//! A history with the symptom of the stateless NameNodes' broken rule.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::{HistoryEvent, Position, ResourceName};

use super::{TestHistory, assert_all_detected};

/// A NameNode's response is lost, and another NameNode executes the retry.
fn retry_executed_again(history: &mut TestHistory) {
    for (namenode, revision) in [(1, 7), (2, 8)] {
        let (resource, position) = (ResourceName(0), Position(revision));
        let executed = HistoryEvent::Executed { resource, position, client: 5, request: 1 };
        history.record(ProcessId(namenode), executed);
    }
}

#[test]
fn detects_missing_call_record() {
    assert_all_detected(&[("STATELESS-NO-CALL-RECORD", retry_executed_again, "service/once")]);
}
