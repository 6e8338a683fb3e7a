//! Restarts: a daemon that is started on an intact volume, among others that live, stays up.
//!
//! Many daemons end themselves when those whom they need are away, and rightly. So a start counts
//! only if all faults healed a while ago (an ensemble may still look for a leader), and nobody else
//! is dead or has started or ended lately. Nor does
//! one count that was away for so long that the others may have dropped what it lacks.
//!
//! Here: starts and ends.
//! Never here: whether it takes part again (`process/rejoins`).
//! Modelled on: ZOOKEEPER-1653, 2307: a crash between two files that no start gets over.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Fact, kind};
use crate::oracle::{Checker, Findings, GRACE, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "process/restarts",
    meaning: "a daemon stays up if it starts with intact storage while its peers are running",
    source: "ZOOKEEPER-1653, ZOOKEEPER-2307",
};

/// Others must have lived for so long, and it has to live for so long.
const SETTLING: SimDuration = SimDuration::from_secs(60);

/// Who was cut off for long asks for votes once a minute
/// (`zookeeper.fastleader.maxNotificationInterval`), and needs more than one round: until then an
/// ensemble may have no leader.
const ELECTING: SimDuration = SimDuration::from_secs(180);

/// Who lives, and the starts that count.
#[derive(Clone, Debug, Default)]
pub(crate) struct Restarts {
    healed: Option<SimTime>,
    dead: OrdSet<ProcessId>,
    /// When each last started or ended.
    turned: OrdMap<ProcessId, SimTime>,
    started: OrdMap<ProcessId, (SimTime, EventId)>,
    /// Whose volume has lost something: no start of theirs counts, and none is waited for.
    spoilt: OrdSet<ProcessId>,
    /// When somebody first did not last after all healed: a start that counts will tell.
    struggled: Option<SimTime>,
}

impl Restarts {
    fn others_live(&self, process: ProcessId, now: SimTime) -> bool {
        let mut turned = self.turned.iter().filter(|(other, _)| **other != process);
        self.dead.iter().all(|dead| *dead == process)
            && turned.all(|(_, turned)| *turned + SETTLING <= now)
    }
}

impl Checker for Restarts {
    const HEARS: &[u16] = &[kind::STARTED, kind::DIED, kind::HEALED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let process = entry.by;
        if *fact == Fact::Healed {
            self.healed.get_or_insert(entry.at);
        } else if let Fact::Started { intact } = *fact {
            self.spoilt.extend((!intact).then_some(process));
            let was_dead = self.dead.remove(&process);
            let died = self.turned.get(&process).filter(|_| was_dead);
            let lately = died.is_none_or(|died| entry.at <= *died + GRACE);
            let settled = self.healed.is_some_and(|healed| healed + ELECTING <= entry.at);
            if intact && lately && settled && self.others_live(process, entry.at) {
                self.started.insert(process, (entry.at, entry.event));
            }
            self.turned.insert(process, entry.at);
        } else if let Fact::Died { by_itself } = *fact {
            let started = self.started.remove(&process);
            if let Some((at, event)) = started
                && by_itself
                && entry.at < at + SETTLING
                && self.others_live(process, at + SETTLING)
            {
                let who = findings.process(process);
                let claim = format!(
                    "{who} exited {} s after starting, although its storage was intact",
                    entry.at.since(at)
                );
                findings.against(&PROPERTY, entry, event, claim);
            }
            let short = |started: &SimTime| entry.at < *started + SETTLING;
            let counts = by_itself && self.healed.is_some() && !self.spoilt.contains(&process);
            if counts && self.turned.get(&process).is_some_and(short) {
                self.struggled.get_or_insert(entry.at);
            }
            self.dead.insert(process);
            self.turned.insert(process, entry.at);
        }
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        let counts = |healed: SimTime| now < healed + ELECTING + SETTLING;
        (self.struggled.is_some_and(|at| at <= now) && self.healed.is_some_and(counts))
            .then_some(&PROPERTY)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::judge;

    const ZK1: ProcessId = ProcessId(1);
    const ZK2: ProcessId = ProcessId(2);

    #[test]
    fn nobody_waits_for_a_start_that_cannot_count() {
        let awaits = |intact| {
            let mut checker = Restarts::default();
            for fact in [Fact::Healed, Fact::Started { intact }, Fact::Died { by_itself: true }] {
                let (at, event) = (SimTime::START, EventId(1));
                let entry = Stamped { at, by: ZK1, event, note: fact.into() };
                checker.observe(&entry, &fact, &mut Findings::default());
            }
            checker.awaits(SimTime::START).is_some()
        };
        assert_eq!([true, false].map(awaits), [true, false]);
    }

    #[test]
    fn catches_a_server_that_cannot_start_and_spares_one_that_misses_others() {
        let started = (ZK1, Fact::Started { intact: true });
        let ended = (ZK1, Fact::Died { by_itself: true });
        let healed = (ProcessId::NOBODY, Fact::Healed);
        let pause = vec![(ProcessId::NOBODY, Fact::Healed); 180];
        let run = |before: (ProcessId, Fact)| {
            let facts = [&[before, healed], &pause[..], &[started, ended]].concat();
            judge(Restarts::default(), &facts).0
        };
        let seconds = usize::try_from(GRACE.as_millis() / 1_000).unwrap();
        let long = vec![(ProcessId::NOBODY, Fact::Healed); seconds + 1];
        let away = [&[(ZK1, Fact::Died { by_itself: false })], &long[..], &[started, ended]];
        assert_eq!(judge(Restarts::default(), &away.concat()).0, []);
        assert_eq!(run((ZK2, Fact::Died { by_itself: false })), []);
        let found = run((ZK2, Fact::Started { intact: true }));
        assert_eq!(found[0].evidence, [EventId(183), EventId(184)]);
    }
}
