//! Checks that a daemon stays up if it starts on an intact volume while its peers are running.
//!
//! Many daemons correctly exit when a dependency is down. A start is therefore checked only if all
//! faults healed long enough ago for an election to finish, and no other process is down or has
//! recently started or exited. It is also exempt after a downtime so long that peers may have
//! purged data it needs.
//!
//! In ZOOKEEPER-1653 and ZOOKEEPER-2307, a crash between two file writes made every later start
//! fail.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{HistoryEvent, kind};

use crate::{Checker, Findings, GRACE, Property};

pub const PROPERTY: Property = Property {
    name: "process/restarts",
    meaning: "a daemon stays up if it starts with intact storage while its peers are running",
    source: "ZOOKEEPER-1653, ZOOKEEPER-2307",
};

/// How long peers must have been up, and how long the started daemon must stay up.
const SETTLING: SimDuration = SimDuration::from_secs(60);

/// Time allowed for an election. After a long partition, a server requests votes once a minute
/// (`zookeeper.fastleader.maxNotificationInterval`) and needs more than one round.
const ELECTION_GRACE: SimDuration = SimDuration::from_secs(180);

/// Process liveness, and the starts being checked.
#[derive(Clone, Debug, Default)]
pub(crate) struct Restarts {
    healed: Option<SimTime>,
    dead: OrdSet<ProcessId>,
    /// When each process last started or exited.
    last_transition: OrdMap<ProcessId, SimTime>,
    started: OrdMap<ProcessId, (SimTime, EventId)>,
    /// Processes whose volume lost data. Their early exits do not extend the run.
    damaged: OrdSet<ProcessId>,
    /// The first early exit after healing. The run is extended until a start can be checked.
    first_early_exit: Option<SimTime>,
}

impl Restarts {
    fn peers_are_stable(&self, process: ProcessId, now: SimTime) -> bool {
        let mut last_transition =
            self.last_transition.iter().filter(|(other, _)| **other != process);
        self.dead.iter().all(|dead| *dead == process)
            && last_transition.all(|(_, last_transition)| *last_transition + SETTLING <= now)
    }
}

impl Checker for Restarts {
    const OBSERVED_KINDS: &[u16] = &[kind::STARTED, kind::DIED, kind::HEALED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let process = entry.by;
        if *decoded == HistoryEvent::Healed {
            self.healed.get_or_insert(entry.at);
        } else if let HistoryEvent::Started { intact } = *decoded {
            self.damaged.extend((!intact).then_some(process));
            let was_dead = self.dead.remove(&process);
            let died = self.last_transition.get(&process).filter(|_| was_dead);
            let died_recently = died.is_none_or(|died| entry.at <= *died + GRACE);
            let settled = self.healed.is_some_and(|healed| healed + ELECTION_GRACE <= entry.at);
            if intact && died_recently && settled && self.peers_are_stable(process, entry.at) {
                self.started.insert(process, (entry.at, entry.event));
            }
            self.last_transition.insert(process, entry.at);
        } else if let HistoryEvent::Died { by_itself } = *decoded {
            let started = self.started.remove(&process);
            if let Some((at, event)) = started
                && by_itself
                && entry.at < at + SETTLING
                && self.peers_are_stable(process, at + SETTLING)
            {
                let name = findings.process(process);
                let claim = format!(
                    "{name} exited {} s after starting, although its storage was intact",
                    entry.at.since(at)
                );
                findings.report_conflict(&PROPERTY, entry, event, claim);
            }
            let short = |started: &SimTime| entry.at < *started + SETTLING;
            let counts = by_itself && self.healed.is_some() && !self.damaged.contains(&process);
            if counts && self.last_transition.get(&process).is_some_and(short) {
                self.first_early_exit.get_or_insert(entry.at);
            }
            self.dead.insert(process);
            self.last_transition.insert(process, entry.at);
        }
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        let counts = |healed: SimTime| now < healed + ELECTION_GRACE + SETTLING;
        (self.first_early_exit.is_some_and(|at| at <= now) && self.healed.is_some_and(counts))
            .then_some(&PROPERTY)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_checker;

    const ZK1: ProcessId = ProcessId(1);
    const ZK2: ProcessId = ProcessId(2);

    #[test]
    fn damaged_volume_does_not_extend_run() {
        let awaits = |intact| {
            let mut checker = Restarts::default();
            for decoded in [
                HistoryEvent::Healed,
                HistoryEvent::Started { intact },
                HistoryEvent::Died { by_itself: true },
            ] {
                let (at, event) = (SimTime::START, EventId(1));
                let entry = Stamped { at, by: ZK1, event, note: decoded.into() };
                checker.observe(&entry, &decoded, &mut Findings::default());
            }
            checker.awaits(SimTime::START).is_some()
        };
        assert_eq!([true, false].map(awaits), [true, false]);
    }

    #[test]
    fn catches_failed_restart_and_ignores_exit_with_peers_down() {
        let started = (ZK1, HistoryEvent::Started { intact: true });
        let ended = (ZK1, HistoryEvent::Died { by_itself: true });
        let healed = (ProcessId::NONE, HistoryEvent::Healed);
        let pause = vec![(ProcessId::NONE, HistoryEvent::Healed); 180];
        let run = |before: (ProcessId, HistoryEvent)| {
            let events = [&[before, healed], &pause[..], &[started, ended]].concat();
            run_checker(Restarts::default(), &events).0
        };
        let seconds = usize::try_from(GRACE.as_millis() / 1_000).unwrap();
        let long = vec![(ProcessId::NONE, HistoryEvent::Healed); seconds + 1];
        let long_downtime =
            [&[(ZK1, HistoryEvent::Died { by_itself: false })], &long[..], &[started, ended]];
        assert_eq!(run_checker(Restarts::default(), &long_downtime.concat()).0, []);
        assert_eq!(run((ZK2, HistoryEvent::Died { by_itself: false })), []);
        let found = run((ZK2, HistoryEvent::Started { intact: true }));
        assert_eq!(found[0].evidence, [EventId(183), EventId(184)]);
    }
}
