//! The `catalog-update` topic: tables indexed by the version of their last change.
//!
//! In minimal mode an entry invalidates a coordinator's cache; in full mode it carries the
//! definition.
//!
//! Follows Impala `CatalogServiceCatalog.getCatalogDelta` and `catalog-server.cc`. Deletions,
//! functions and privileges are not modelled.

use hadr_core::collections::OrdMap;
use hadr_core::mutation;
use hadr_hms::api::TableName;

/// A table's load state in the catalog.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TableState {
    /// `IncompleteTable`: only the name is known.
    Name,
    /// Loaded, with this definition.
    Loaded(u64),
    /// Loading failed.
    Failed,
}

/// The changes since a topic version.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delta {
    /// `catalog_service_id` and `last_reset_catalog_version`. A new value invalidates everything
    /// received earlier.
    pub reset: u64,
    /// Tables, and the versions of their changes.
    pub tables: Vec<(u64, (TableName, TableState))>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Topic {
    reset: u64,
    last: u64,
    versions: OrdMap<u64, (TableName, TableState)>,
    tables: OrdMap<TableName, u64>,
}

impl Topic {
    /// The latest version.
    pub(super) const fn last(&self) -> u64 {
        self.last
    }

    pub(super) const fn reset(&self) -> u64 {
        self.reset
    }

    /// Clears the topic and restarts it at `version` or later.
    pub(super) fn begin(&mut self, version: u64) {
        let last = version.max(self.last + 1);
        *self = Topic { reset: last, last, ..Topic::default() };
    }

    pub(super) fn publish(&mut self, table: (TableName, TableState), version: u64) {
        self.last = version.max(self.last + 1);
        self.insert(self.last, table);
    }

    fn insert(&mut self, version: u64, table: (TableName, TableState)) {
        if let Some(older) = self.tables.insert(table.0, version) {
            self.versions.remove(&older);
        }
        self.versions.insert(version, table);
    }

    /// The changes after `version`.
    pub(super) fn after(&self, version: u64) -> Delta {
        let newer = self.versions.range(version + 1..);
        Delta { reset: self.reset, tables: newer.map(|(at, table)| (*at, *table)).collect() }
    }

    /// Applies a catalogd's changes up to version `last`.
    pub(super) fn apply(&mut self, last: u64, delta: &Delta) {
        if mutation!("impala/keep-old-catalog", self.reset != delta.reset, false) {
            *self = Topic { reset: delta.reset, ..Topic::default() };
        }
        self.last = last;
        delta.tables.iter().for_each(|(version, table)| self.insert(*version, *table));
    }
}

/// The update that a catalogd has prepared for the statestored's next poll.
#[derive(Clone, Debug)]
pub(super) struct Outbox {
    /// `Rules::notices_restart`
    notices_restart: bool,
    /// `last_sent_catalog_version_`
    sent: u64,
    /// `catalog_objects_min_version_`: the base version of the last gathered update.
    after: u64,
    /// `pending_topic_updates_`, up to a version.
    pending: Option<(u64, Delta)>,
    /// The last version that was found to be lost.
    lost: u64,
}

impl Outbox {
    pub(super) const fn new(notices_restart: bool) -> Outbox {
        Outbox { notices_restart, sent: 0, after: 0, pending: None, lost: 0 }
    }

    /// Prepares a full update, for a catalogd that has become active.
    pub(super) fn begin(&mut self, topic: &Topic) {
        self.sent = 0;
        self.gather(topic);
    }

    /// `GatherCatalogUpdatesThread`
    fn gather(&mut self, topic: &Topic) {
        self.pending = None;
        if topic.last != self.sent {
            self.pending = Some((topic.last, topic.after(self.sent)));
            self.after = self.sent;
        }
    }

    /// Returns true once for each update that the statestored, now at `version`, has missed.
    /// Upstream makes no such comparison.
    pub(super) const fn detect_loss(&mut self, version: u64) -> bool {
        let is_lost = 0 < version && version < self.sent;
        is_lost && std::mem::replace(&mut self.lost, self.sent) != self.sent
    }

    /// `UpdateCatalogTopicCallback`: returns the update gathered at the previous poll, if any.
    /// `version` is the statestored's topic version.
    pub(super) fn on_poll(&mut self, version: u64, topic: &Topic) -> Option<(u64, Delta)> {
        let has_sent = if self.notices_restart { self.sent } else { self.after };
        let sent = if version == 0 && has_sent != 0 {
            self.sent = 0;
            None
        } else {
            self.pending.take()
        };
        self.sent = sent.as_ref().map_or(self.sent, |(last, _)| *last);
        self.gather(topic);
        sent
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn table(table: u32) -> (TableName, TableState) {
        (TableName { database: 1, table }, TableState::Name)
    }

    #[test]
    fn delta_holds_latest_change_per_table() {
        let (mut catalogd, mut statestored) = (Topic::default(), Topic::default());
        catalogd.begin(10);
        for (name, version) in [(1, 11), (2, 12), (1, 5)] {
            catalogd.publish(table(name), version);
        }
        let delta = catalogd.after(statestored.last());
        assert_eq!(delta.tables, [(12, table(2)), (13, table(1))]);
        statestored.apply(catalogd.last(), &delta);
        assert_eq!(statestored.after(12).tables, [(13, table(1))]);
        // A new catalogd's reset discards the earlier entries.
        catalogd.begin(20);
        statestored.apply(catalogd.last(), &catalogd.after(statestored.last()));
        assert_eq!(statestored.after(0), Delta { reset: 20, tables: vec![] });
    }

    /// A new statestored's topic after three polls. The old one had received a full update and, if
    /// `is_changed`, one more change.
    fn topic_after_restart(notices_restart: bool, is_changed: bool) -> Topic {
        let (mut catalogd, mut outbox) = (Topic::default(), Outbox::new(notices_restart));
        catalogd.begin(10);
        catalogd.publish(table(1), 11);
        outbox.begin(&catalogd);
        let mut old = Topic::default();
        for at in 0..4 {
            if at == 1 && is_changed {
                catalogd.publish(table(2), 12);
            }
            let update = outbox.on_poll(old.last(), &catalogd);
            update.iter().for_each(|(last, delta)| old.apply(*last, delta));
        }
        assert_eq!(old.last(), catalogd.last());
        let mut new = Topic::default();
        for _ in 0..3 {
            let update = outbox.on_poll(new.last(), &catalogd);
            update.iter().for_each(|(last, delta)| new.apply(*last, delta));
        }
        new
    }

    #[test]
    fn restarted_statestored_gets_full_topic() {
        for is_changed in [false, true] {
            assert_eq!(topic_after_restart(true, is_changed).after(0).reset, 10);
        }
        // IMPALA-6793: the restart goes unnoticed only if the last update was a full one.
        assert_eq!(topic_after_restart(false, true).after(0).reset, 10);
        assert_eq!(topic_after_restart(false, false).last(), 0);
    }

    #[test]
    fn lost_update_is_detected_once() {
        let (mut catalogd, mut outbox) = (Topic::default(), Outbox::new(true));
        catalogd.begin(10);
        outbox.begin(&catalogd);
        catalogd.publish(table(1), 11);
        for (version, sent) in [(0, 10), (10, 11)] {
            assert!(!outbox.detect_loss(version));
            assert_eq!(outbox.on_poll(version, &catalogd).map(|(last, _)| last), Some(sent));
        }
        let losses = [11, 0, 10, 10].map(|version| outbox.detect_loss(version));
        assert_eq!(losses, [false, false, true, false]);
    }

    #[test]
    fn change_is_sent_one_poll_after_gathering() {
        let (mut catalogd, mut outbox) = (Topic::default(), Outbox::new(true));
        catalogd.begin(10);
        outbox.begin(&catalogd);
        assert_eq!(outbox.on_poll(0, &catalogd).map(|(last, _)| last), Some(10));
        catalogd.publish(table(1), 11);
        assert_eq!(outbox.on_poll(10, &catalogd), None);
        assert_eq!(outbox.on_poll(10, &catalogd).map(|(last, _)| last), Some(11));
    }
}
