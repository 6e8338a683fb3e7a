//! Reports: what upstream's bug reports saw, told by hand as histories.
//!
//! Here: who tells a history to all properties at once; a file for each system's reports.
//! Never here: a model's rules; how a bug is planted.
//! Modelled on: the issues that each row names.

mod hdfs;
mod impala;
mod sentences;
mod stack;
mod zookeeper;

use super::{Names, Oracle};
use crate::collections::OrdSet;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{Monotonic, SimDuration, SimTime};
use crate::history::Fact;

/// A report, what was seen, and the property that must be found broken.
type Row = (&'static str, fn(&mut Report), &'static str);

fn each_breaks_its_property(rows: &[Row]) {
    for (issue, seen, property) in rows {
        let mut report = Report::new();
        seen(&mut report);
        let broken = report.broken();
        assert!(broken.contains(property), "{issue}: {broken:?}");
    }
}

/// A history that is being told, one fact a second.
struct Report {
    at: SimTime,
    event: u64,
    oracle: Oracle,
}

impl Report {
    fn new() -> Report {
        Report { at: SimTime::START, event: 0, oracle: Oracle::new(Names::default()) }
    }

    fn tell(&mut self, by: ProcessId, fact: Fact) {
        self.wait(1);
        self.event += 1;
        let event = EventId(self.event);
        self.oracle.observe(&Stamped { at: self.at, by, event, note: fact.into() }, &fact);
    }

    /// Nobody's drifts.
    fn clock(&self) -> Monotonic {
        Monotonic::from_nanos(self.at.as_nanos())
    }

    fn wait(&mut self, secs: u64) {
        self.at = self.at + SimDuration::from_secs(secs);
    }

    /// The properties that it breaks.
    fn broken(self) -> OrdSet<&'static str> {
        let (violations, _) = self.oracle.finish(self.at);
        violations.into_iter().map(|violation| violation.property).collect()
    }
}
