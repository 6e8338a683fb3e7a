//! Patient: nobody is given up for a silence that was not listened to.
//!
//! Here: since when each process hears signs of life, by its own clock, which may drift.
//! Never here: whether any came; how soon the silent are given up.
//! Modelled on: leases after a server's recovery (Gray and Cheriton 1989); HDFS-2812, IMPALA-13159.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{Fact, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "process/patient",
    meaning: "a process declares a peer dead only after monitoring it for the full timeout",
    source: "HDFS-2812, IMPALA-13159",
};

/// When each last began to listen, in this life of it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Patient(OrdMap<ProcessId, (Monotonic, EventId)>);

impl Checker for Patient {
    const HEARS: &[u16] = &[kind::LISTENING, kind::GAVE_UP, kind::DIED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::Listening { clock } = *fact {
            self.0.insert(entry.by, (clock, entry.event));
        } else if let Fact::Died { .. } = fact {
            self.0.remove(&entry.by);
        } else if let Fact::GaveUp { clock, patience } = *fact
            && let Some((since, began)) = self.0.get(&entry.by)
            && clock.since(*since) < patience
        {
            let listened = SimDuration::from_millis(clock.since(*since).as_millis());
            let claim = format!(
                "{} declared a peer dead after monitoring it for only {listened} s (the timeout \
                 is {patience} s)",
                findings.process(entry.by)
            );
            findings.against(&PROPERTY, entry, *began, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::judge;

    #[test]
    fn catches_who_has_just_begun_to_listen_and_spares_who_has_waited() {
        let at = |secs| Monotonic::default() + SimDuration::from_secs(secs);
        let patience = SimDuration::from_secs(60);
        let listens = |by, secs| (ProcessId(by), Fact::Listening { clock: at(secs) });
        let gives_up = |secs| (ProcessId(1), Fact::GaveUp { clock: at(secs), patience });
        let found = |facts: &[_]| judge(Patient::default(), facts).0;
        let hasty = found(&[listens(1, 0), listens(1, 100), gives_up(159)]);
        assert_eq!(hasty[0].evidence, [EventId(2), EventId(3)]);
        assert_eq!(found(&[listens(1, 100), listens(2, 150), gives_up(160)]), []);
        let dies = (ProcessId(1), Fact::Died { by_itself: false });
        assert_eq!(found(&[listens(1, 100), dies, gives_up(110)]), []);
    }
}
