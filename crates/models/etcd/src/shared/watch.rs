//! Checks etcd's guarantees for a watch, from the events and responses that one client receives.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};

use crate::api::{Key, KeyValue};
use crate::invariants;

#[derive(Clone, Default)]
pub(super) struct WatchCheck {
    /// That of the last event, after which a broken watch resumes.
    revision: u64,
    /// The revision of each key's last event.
    delivered: OrdMap<Key, u64>,
    /// The client's own writes that the watch has not reached, by revision.
    expected: OrdMap<u64, Key>,
}

impl WatchCheck {
    pub(super) const fn revision(&self) -> u64 {
        self.revision
    }

    pub(super) fn on_written(&mut self, key: Key, revision: u64) -> Checked {
        self.expected.insert(revision, key);
        self.check_passed_writes()
    }

    /// The shared keys are written one at a time, so each event has a revision of its own.
    pub(super) fn on_events(&mut self, events: &[KeyValue]) -> Checked {
        for event in events {
            require(invariants::ETCD_WATCH_IS_ORDERED, self.revision < event.mod_revision)?;
            self.revision = event.mod_revision;
            self.delivered.insert(event.key, event.mod_revision);
        }
        self.check_passed_writes()
    }

    /// The model keeps no older versions, so a later event of the same key stands for a write.
    fn check_passed_writes(&mut self) -> Checked {
        let passed = self.expected.extract(|revision, _| *revision <= self.revision);
        let is_delivered = |(revision, key): (u64, Key)| {
            self.delivered.get(&key).is_some_and(|delivered| revision <= *delivered)
        };
        require(invariants::ETCD_WATCH_IS_RELIABLE, passed.into_iter().all(is_delivered))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn key(id: u64) -> Key {
        Key { prefix: 0, id }
    }

    fn event(id: u64, mod_revision: u64) -> [KeyValue; 1] {
        [KeyValue { key: key(id), mod_revision, value: None }]
    }

    #[test]
    fn watch_may_lag_but_not_repeat_or_skip() {
        let mut check = WatchCheck::default();
        assert_eq!(check.on_written(key(1), 5), Ok(()));
        assert_eq!(check.clone().on_events(&event(2, 6)), Err(invariants::ETCD_WATCH_IS_RELIABLE));
        assert_eq!(check.on_events(&event(1, 6)), Ok(()));
        assert_eq!(check.clone().on_events(&event(1, 6)), Err(invariants::ETCD_WATCH_IS_ORDERED));
        assert_eq!(check.on_written(key(2), 4), Err(invariants::ETCD_WATCH_IS_RELIABLE));
    }
}
