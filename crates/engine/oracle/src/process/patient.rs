//! Checks that a process declares a peer dead only after monitoring it for the full timeout, by its
//! own (possibly drifting) clock.
//!
//! See leases after server recovery (Gray and Cheriton 1989), HDFS-2812 and IMPALA-13159.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{HistoryEvent, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "process/patient",
    meaning: "a process declares a peer dead only after monitoring it for the full timeout",
    source: "HDFS-2812, IMPALA-13159",
};

/// When each process last started monitoring in its current incarnation.
#[derive(Clone, Debug, Default)]
pub(crate) struct FullTimeout(OrdMap<ProcessId, (Monotonic, EventId)>);

impl Checker for FullTimeout {
    const OBSERVED_KINDS: &[u16] = &[kind::LISTENING, kind::GAVE_UP, kind::DIED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::Listening { clock } = *decoded {
            self.0.insert(entry.by, (clock, entry.event));
        } else if let HistoryEvent::Died { .. } = decoded {
            self.0.remove(&entry.by);
        } else if let HistoryEvent::GaveUp { clock, patience } = *decoded
            && let Some((since, began)) = self.0.get(&entry.by)
            && clock.since(*since) < patience
        {
            let monitored = SimDuration::from_millis(clock.since(*since).as_millis());
            let claim = format!(
                "{} declared a peer dead after monitoring it for only {monitored} s (the timeout \
                 is {patience} s)",
                findings.process(entry.by)
            );
            findings.report_conflict(&PROPERTY, entry, *began, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_premature_timeout_and_ignores_full_wait() {
        let at = |secs| Monotonic::default() + SimDuration::from_secs(secs);
        let patience = SimDuration::from_secs(60);
        let listens = |by, secs| (ProcessId(by), HistoryEvent::Listening { clock: at(secs) });
        let gives_up = |secs| (ProcessId(1), HistoryEvent::GaveUp { clock: at(secs), patience });
        let found = |events: &[_]| run_checker(FullTimeout::default(), events).0;
        let premature = found(&[listens(1, 0), listens(1, 100), gives_up(159)]);
        assert_eq!(premature[0].evidence, [EventId(2), EventId(3)]);
        assert_eq!(found(&[listens(1, 100), listens(2, 150), gives_up(160)]), []);
        let dies = (ProcessId(1), HistoryEvent::Died { by_itself: false });
        assert_eq!(found(&[listens(1, 100), dies, gives_up(110)]), []);
    }
}
