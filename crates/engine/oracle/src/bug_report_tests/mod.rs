//! Tests that the oracle detects the symptoms in upstream bug reports, using scripted histories
//! that are independent of the models.

mod elasticsearch;
mod hbase;
mod hdfs;
mod history_dsl;
mod impala;
mod journals;
mod kafka;
mod metastore;
mod stateless;
mod yarn;
mod zookeeper;

use hadr_core::collections::OrdSet;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{Monotonic, SimDuration, SimTime};
use hadr_core::history::HistoryEvent;

use super::{Names, Oracle};

/// The issue ID, its history, and the property that must be violated.
type Case = (&'static str, fn(&mut TestHistory), &'static str);

fn assert_all_detected(cases: &[Case]) {
    for (issue, script, property) in cases {
        let mut history = TestHistory::new();
        script(&mut history);
        let violated_properties = history.violated_properties();
        assert!(violated_properties.contains(property), "{issue}: {violated_properties:?}");
    }
}

/// Feeds events to an oracle, one per second.
struct TestHistory {
    at: SimTime,
    event: u64,
    oracle: Oracle,
}

impl TestHistory {
    fn new() -> TestHistory {
        TestHistory { at: SimTime::START, event: 0, oracle: Oracle::new(Names::default()) }
    }

    fn record(&mut self, by: ProcessId, decoded: HistoryEvent) {
        self.wait(1);
        self.event += 1;
        let event = EventId(self.event);
        self.oracle.observe(&Stamped { at: self.at, by, event, note: decoded.into() }, &decoded);
    }

    /// Returns a clock reading without drift.
    fn clock(&self) -> Monotonic {
        Monotonic::from_nanos(self.at.as_nanos())
    }

    fn wait(&mut self, secs: u64) {
        self.at = self.at + SimDuration::from_secs(secs);
    }

    fn violated_properties(self) -> OrdSet<&'static str> {
        let (violations, _) = self.oracle.finish(self.at);
        violations.into_iter().map(|violation| violation.property).collect()
    }
}
