//! A statestored's election of the active catalogd.
//!
//! Each statestored decides independently, so a statestore failover may change the active catalogd.
//!
//! Follows Impala `statestore-catalogd-mgr.cc`. `force_catalogd_active` and
//! `use_subscriber_id_as_catalogd_priority` are not modelled.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

/// The catalogds registered with one statestored.
#[derive(Clone, Debug)]
pub struct Catalogds {
    /// `enable_catalogd_ha`
    ha_enabled: bool,
    /// `catalogd_ha_preemption_wait_period_ms`
    wait: SimDuration,
    /// Each catalogd with its random registration ID. The lower ID wins.
    registered: Vec<(ProcessId, u64)>,
    active: Option<ProcessId>,
    /// `first_catalogd_register_time_`. The wait applies only until the first election.
    first: Option<Monotonic>,
    waits: bool,
    /// `active_catalogd_version_`
    version: u64,
}

impl Catalogds {
    pub const fn new(ha_enabled: bool, wait: SimDuration) -> Catalogds {
        Catalogds {
            ha_enabled,
            wait,
            registered: Vec::new(),
            active: None,
            first: None,
            waits: ha_enabled,
            version: 0,
        }
    }

    /// The active catalogd and its election version.
    pub fn active(&self) -> Option<(ProcessId, u64)> {
        Some((self.active?, self.version))
    }

    /// Takes over another statestored's registrations.
    pub fn restore(&mut self, registered: Vec<(ProcessId, u64)>, active: Option<(ProcessId, u64)>) {
        (self.registered, self.waits) = (registered, self.ha_enabled && active.is_none());
        (self.active, self.version) =
            (active.map(|(active, _)| active), active.map_or(0, |(_, version)| version));
        let is_gone = |active: &ProcessId| self.registered.iter().all(|(known, _)| known != active);
        if let Some(gone) = self.active.filter(is_gone) {
            self.unregister(gone);
        }
    }

    fn activate(&mut self, catalogd: ProcessId) -> bool {
        self.active = Some(catalogd);
        if !mutation!("impala/repeat-startup-wait") {
            self.waits = false;
        }
        self.version += 1;
        true
    }

    /// `RegisterCatalogd`. Returns whether subscribers must be notified.
    pub fn register(&mut self, catalogd: ProcessId, id: u64, now: Monotonic) -> bool {
        if let Some(known) = self.registered.iter_mut().find(|(known, _)| *known == catalogd) {
            known.1 = id;
            // A restarted catalogd keeps its role, although it has lost its state.
            return if self.ha_enabled { self.check(now) } else { self.activate(catalogd) };
        }
        self.registered.push((catalogd, id));
        self.first.get_or_insert(now);
        if self.active.is_some() {
            return false;
        }
        match self.registered[..] {
            [first, second] => {
                let winner = if first.1 < second.1 { first } else { second };
                self.activate(winner.0)
            }
            _ => self.check(now),
        }
    }

    /// `CheckActiveCatalog`: activates a lone catalogd after the wait period.
    pub fn check(&mut self, now: Monotonic) -> bool {
        let has_elapsed = |first| self.wait <= now.since(first);
        let has_waited = !self.waits || self.first.is_some_and(has_elapsed);
        match self.registered.first() {
            Some((alone, _)) if self.active.is_none() && has_waited => self.activate(*alone),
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
            Some((standby, _)) => self.activate(*standby),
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
    fn lower_registration_id_wins_without_preemption() {
        let mut catalogds = pair();
        assert!(!catalogds.register(ONE, 9, at(0)));
        assert!(!catalogds.check(at(9)));
        assert!(catalogds.register(TWO, 3, at(9)));
        assert_eq!(catalogds.active(), Some((TWO, 1)));
        assert!(catalogds.unregister(TWO));
        assert_eq!(catalogds.active(), Some((ONE, 2)));
        assert!(!catalogds.register(TWO, 1, at(50)));
        // restarted before its failure was detected
        assert!(!catalogds.register(ONE, 7, at(60)));
        assert_eq!(catalogds.active(), Some((ONE, 2)));
    }

    #[test]
    fn lone_catalogd_waits_only_before_first_election() {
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
    fn catalogd_without_ha_is_active_immediately() {
        let mut catalogds = Catalogds::new(false, SimDuration::from_secs(10));
        assert!(catalogds.register(ONE, 9, at(0)));
        // subscribers are notified of the restart
        assert!(catalogds.register(ONE, 8, at(5)));
        assert_eq!(catalogds.active(), Some((ONE, 2)));
    }
}
