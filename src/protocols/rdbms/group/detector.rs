//! Detector: who is silent, and who is to be expelled for it.
//!
//! Somebody is suspected after 5 s of silence. A thread looks at suspicions when one is new, and
//! then every 15 s: with the stock time-out of 5 s somebody is expelled 21 to 22 s after it fell
//! silent, not after 10.
//!
//! Here: one member's opinion of the others.
//! Never here: the view that follows.
//! Modelled on: MySQL 8.4 `xcom_detector.cc` (`detector_task`, once a second),
//! `Gcs_suspicions_manager::process_suspicions`.

use super::{Name, View};
use crate::collections::OrdMap;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// `DETECTOR_LIVE_TIMEOUT`
const SILENCE_MAX: SimDuration = SimDuration::from_secs(5);
/// `SUSPICION_PROCESSING_THREAD_PERIOD`
const LOOK_PERIOD: SimDuration = SimDuration::from_secs(15);

/// What a member thinks of the others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Detector {
    /// `group_replication_member_expel_timeout`
    expel_after: SimDuration,
    heard: OrdMap<Name, Monotonic>,
    suspected: OrdMap<Name, Monotonic>,
    looked: Monotonic,
}

impl Detector {
    /// Nobody is suspected.
    pub fn new(expel_after: SimDuration, now: Monotonic) -> Detector {
        let (heard, suspected) = (OrdMap::new(), OrdMap::new());
        Detector { expel_after, heard, suspected, looked: now }
    }

    /// Somebody said something.
    pub fn hears(&mut self, name: Name, now: Monotonic) {
        self.heard.insert(name, now);
    }

    /// Whether somebody has been silent for too long.
    pub fn suspects(&self, name: Name) -> bool {
        self.suspected.contains_key(&name)
    }

    /// Whether those who are not suspected are a majority.
    pub fn sees_majority(&self, view: &View) -> bool {
        view.is_majority(view.members.len() - self.suspected.len())
    }

    /// Looks around, once a second. Gives those whose time is over.
    pub fn look(&mut self, me: Name, view: &View, now: Monotonic) -> Vec<Name> {
        self.heard.retain(|name, _| view.has(*name));
        self.suspected.retain(|name, _| view.has(*name));
        let mut is_new = false;
        for seat in view.members.iter().filter(|seat| seat.name != me) {
            let heard = *self.heard.entry(seat.name).or_insert(now);
            if now.since(heard) < SILENCE_MAX {
                self.suspected.remove(&seat.name);
            } else if !self.suspected.contains_key(&seat.name) {
                self.suspected.insert(seat.name, now);
                is_new = true;
            }
        }
        if !is_new
            && mutation!(
                "rdbms/frequent-suspicion-check",
                now.since(self.looked) < LOOK_PERIOD,
                false
            )
        {
            return Vec::new();
        }
        self.looked = now;
        let is_over = |since: Monotonic| self.expel_after <= now.since(since);
        let over = self.suspected.iter().filter(|(_, since)| is_over(**since));
        over.map(|(name, _)| *name).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::super::Seat;
    use super::*;

    const ME: Name = Name { server: 0, life: 1 };
    const OTHER: Name = Name { server: 1, life: 1 };

    /// When the other one is expelled that was heard for the last time at 0 s.
    fn expelled_at(expel_after: u64) -> Option<u64> {
        let at = |s: u64| Monotonic::from_nanos(s * 1_000_000_000);
        let seat = |name| Seat { name, weight: 50 };
        let view = View::first(seat(ME)).after(&[], Some(seat(OTHER)));
        let mut detector = Detector::new(SimDuration::from_secs(expel_after), at(0));
        detector.hears(OTHER, at(0));
        let expels = |s: &u64| !detector.look(ME, &view, at(*s)).is_empty();
        (1..100).find(expels)
    }

    /// The manual speaks of 10 s; a published log of 8.4.9 shows 16 s from the suspicion to the
    /// new view, of which the last is the next round of the detector.
    #[test]
    fn suspicions_are_looked_at_when_they_are_new_and_every_fifteen_seconds() {
        assert_eq!(expelled_at(0), Some(5));
        assert_eq!(expelled_at(5), Some(20));
        assert_eq!(expelled_at(20), Some(35));
    }
}
