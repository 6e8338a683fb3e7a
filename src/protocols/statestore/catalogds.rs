//! Catalogds: which of two is active, as a statestored sees it.
//!
//! Each statestored decides alone: a fail-over of the statestore may make the other catalogd
//! active.
//!
//! Here: who has registered, who is active.
//! Never here: how a catalogd hears of it.
//! Modelled on: Impala `statestore-catalogd-mgr.cc` (reference/impala-hms.md 2.4).
//! Left out: `force_catalogd_active`, `use_subscriber_id_as_catalogd_priority`.

use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// The catalogds of one statestored.
#[derive(Clone, Debug)]
pub struct Catalogds {
    /// `enable_catalogd_ha`: there may be two.
    in_pair: bool,
    /// `catalogd_ha_preemption_wait_period_ms`
    wait: SimDuration,
    /// Each with its random registration id: the lower one wins a tie.
    registered: Vec<(ProcessId, u64)>,
    active: Option<ProcessId>,
    /// `first_catalogd_register_time_`; once there was an active one, nobody waits any more.
    first: Option<Monotonic>,
    waits: bool,
    /// `active_catalogd_version_`
    version: u64,
}

impl Catalogds {
    /// None yet.
    pub const fn new(in_pair: bool, wait: SimDuration) -> Catalogds {
        Catalogds {
            in_pair,
            wait,
            registered: Vec::new(),
            active: None,
            first: None,
            waits: in_pair,
            version: 0,
        }
    }

    /// The active one, and how many there have been.
    pub fn active(&self) -> Option<(ProcessId, u64)> {
        Some((self.active?, self.version))
    }

    /// Who had registered with another statestored, whose list this one goes on with.
    pub fn restore(&mut self, registered: Vec<(ProcessId, u64)>, active: Option<(ProcessId, u64)>) {
        (self.registered, self.waits) = (registered, self.in_pair && active.is_none());
        (self.active, self.version) =
            (active.map(|(active, _)| active), active.map_or(0, |(_, version)| version));
        let is_gone = |active: &ProcessId| self.registered.iter().all(|(known, _)| known != active);
        if let Some(gone) = self.active.filter(is_gone) {
            self.unregister(gone);
        }
    }

    fn becomes_active(&mut self, catalogd: ProcessId) -> bool {
        self.active = Some(catalogd);
        if !mutation!("impala/repeat-startup-wait") {
            self.waits = false;
        }
        self.version += 1;
        true
    }

    /// `RegisterCatalogd`. Gives whether everybody has to be told.
    pub fn register(&mut self, catalogd: ProcessId, id: u64, now: Monotonic) -> bool {
        if let Some(known) = self.registered.iter_mut().find(|(known, _)| *known == catalogd) {
            known.1 = id;
            // Who comes back keeps its role, with nothing in its memory.
            return if self.in_pair { self.check(now) } else { self.becomes_active(catalogd) };
        }
        self.registered.push((catalogd, id));
        self.first.get_or_insert(now);
        if self.active.is_some() {
            return false;
        }
        match self.registered[..] {
            [first, second] => {
                let wins = if first.1 < second.1 { first } else { second };
                self.becomes_active(wins.0)
            }
            _ => self.check(now),
        }
    }

    /// `CheckActiveCatalog`: who has come alone has waited for long enough.
    pub fn check(&mut self, now: Monotonic) -> bool {
        let is_over = |first| self.wait <= now.since(first);
        let has_waited = !self.waits || self.first.is_some_and(is_over);
        match self.registered.first() {
            Some((alone, _)) if self.active.is_none() && has_waited => self.becomes_active(*alone),
            _ => false,
        }
    }

    /// `UnregisterCatalogd`
    pub fn unregister(&mut self, catalogd: ProcessId) -> bool {
        self.registered.retain(|(known, _)| *known != catalogd);
        if self.active != Some(catalogd) {
            return false;
        }
        self.active = None;
        match self.registered.first() {
            Some((standby, _)) => self.becomes_active(*standby),
            None => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: ProcessId = ProcessId(1);
    const TWO: ProcessId = ProcessId(2);

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn pair() -> Catalogds {
        Catalogds::new(true, SimDuration::from_secs(10))
    }

    #[test]
    fn the_lower_registration_is_active_and_who_returns_does_not_take_over() {
        let mut catalogds = pair();
        assert!(!catalogds.register(ONE, 9, at(0)));
        assert!(!catalogds.check(at(9)));
        assert!(catalogds.register(TWO, 3, at(9)));
        assert_eq!(catalogds.active(), Some((TWO, 1)));
        assert!(catalogds.unregister(TWO));
        assert_eq!(catalogds.active(), Some((ONE, 2)));
        assert!(!catalogds.register(TWO, 1, at(50)));
        assert!(!catalogds.register(ONE, 7, at(60))); // restarted before it was missed
        assert_eq!(catalogds.active(), Some((ONE, 2)));
    }

    #[test]
    fn who_comes_alone_waits_but_not_after_there_was_an_active_one() {
        let mut catalogds = pair();
        assert!(!catalogds.register(ONE, 9, at(0)));
        assert!(!catalogds.check(at(9)) && catalogds.check(at(10)));

        let mut catalogds = pair();
        catalogds.register(ONE, 9, at(0));
        catalogds.register(TWO, 3, at(1));
        catalogds.unregister(ONE);
        catalogds.unregister(TWO);
        assert_eq!(catalogds.active(), None);
        assert!(catalogds.register(ONE, 9, at(5)));
    }

    #[test]
    fn a_single_one_is_active_at_once() {
        let mut catalogds = Catalogds::new(false, SimDuration::from_secs(10));
        assert!(catalogds.register(ONE, 9, at(0)));
        assert!(catalogds.register(ONE, 8, at(5))); // everybody hears that it begins anew
        assert_eq!(catalogds.active(), Some((ONE, 2)));
    }
}
