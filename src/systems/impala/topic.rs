//! Topic: `catalog-update`, tables by the version of their last change.
//!
//! Here: what a catalogd publishes, a statestored keeps, and whoever lacks it is told; what waits
//! to be asked for.
//! Never here: who is told when.
//! Modelled on: Impala `CatalogServiceCatalog.getCatalogDelta`, `catalog-server.cc`. In the minimal
//! mode coordinators forget what is named; in the full one they keep what it is like.
//! Left out: deletions, functions, privileges.

use crate::collections::OrdMap;
use crate::mutation;
use crate::systems::hms::api::TableName;

/// What a catalogd knows of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Known {
    /// `IncompleteTable`: that it is there.
    Name,
    /// Its definition.
    Loaded(u64),
    /// That it could not be loaded.
    Failed,
}

/// What changed since a version.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delta {
    /// `catalog_service_id` and `last_reset_catalog_version`: nothing holds that was heard under
    /// another one.
    pub reset: u64,
    /// Tables, and the versions of their changes.
    pub tables: Vec<(u64, (TableName, Known))>,
}

/// The topic.
#[derive(Clone, Debug, Default)]
pub(super) struct Topic {
    reset: u64,
    last: u64,
    versions: OrdMap<u64, (TableName, Known)>,
    tables: OrdMap<TableName, u64>,
}

impl Topic {
    /// Its version.
    pub(super) const fn last(&self) -> u64 {
        self.last
    }

    pub(super) const fn reset(&self) -> u64 {
        self.reset
    }

    /// All begins anew, with a version that is at least this one.
    pub(super) fn begin(&mut self, version: u64) {
        let last = version.max(self.last + 1);
        *self = Topic { reset: last, last, ..Topic::default() };
    }

    /// A table has changed.
    pub(super) fn publish(&mut self, table: (TableName, Known), version: u64) {
        self.last = version.max(self.last + 1);
        self.keep(self.last, table);
    }

    fn keep(&mut self, version: u64, table: (TableName, Known)) {
        if let Some(older) = self.tables.insert(table.0, version) {
            self.versions.remove(&older);
        }
        self.versions.insert(version, table);
    }

    /// What somebody lacks who has this version.
    pub(super) fn after(&self, version: u64) -> Delta {
        let newer = self.versions.range(version + 1..);
        Delta { reset: self.reset, tables: newer.map(|(at, table)| (*at, *table)).collect() }
    }

    /// What a catalogd has published up to a version.
    pub(super) fn take(&mut self, last: u64, delta: &Delta) {
        if mutation!("impala/keep-old-catalog", self.reset != delta.reset, false) {
            *self = Topic { reset: delta.reset, ..Topic::default() };
        }
        self.last = last;
        delta.tables.iter().for_each(|(version, table)| self.keep(*version, *table));
    }
}

/// What a catalogd has ready for the next time that a statestored asks.
#[derive(Clone, Debug)]
pub(super) struct Outbox {
    /// `Rules::notices_restart`
    notices_restart: bool,
    /// `last_sent_catalog_version_`
    sent: u64,
    /// `catalog_objects_min_version_`: the changes after this one were gathered last.
    after: u64,
    /// `pending_topic_updates_`, up to a version.
    pending: Option<(u64, Delta)>,
}

impl Outbox {
    pub(super) const fn new(notices_restart: bool) -> Outbox {
        Outbox { notices_restart, sent: 0, after: 0, pending: None }
    }

    /// The catalogd has become active: all that it has is sent anew.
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

    /// `UpdateCatalogTopicCallback`: a statestored asks whose topic has this version, and gets what
    /// was gathered when it asked before. `None`: there is nothing.
    pub(super) fn answer(&mut self, version: u64, topic: &Topic) -> Option<(u64, Delta)> {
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

    const fn table(table: u32) -> (TableName, Known) {
        (TableName { database: 1, table }, Known::Name)
    }

    #[test]
    fn who_lacks_a_change_is_told_of_the_last_one_of_each_table() {
        let (mut catalogd, mut statestored) = (Topic::default(), Topic::default());
        catalogd.begin(10);
        for (name, version) in [(1, 11), (2, 12), (1, 5)] {
            catalogd.publish(table(name), version);
        }
        let delta = catalogd.after(statestored.last());
        assert_eq!(delta.tables, [(12, table(2)), (13, table(1))]);
        statestored.take(catalogd.last(), &delta);
        assert_eq!(statestored.after(12).tables, [(13, table(1))]);
        // Another catalogd knows nothing of what was published before.
        catalogd.begin(20);
        statestored.take(catalogd.last(), &catalogd.after(statestored.last()));
        assert_eq!(statestored.after(0), Delta { reset: 20, tables: vec![] });
    }

    /// What a new statestored has when it has asked three times. The catalogd had sent everything
    /// to the old one, and then, or not, a change.
    fn told_after_a_restart(notices_restart: bool, is_changed: bool) -> Topic {
        let (mut catalogd, mut outbox) = (Topic::default(), Outbox::new(notices_restart));
        catalogd.begin(10);
        catalogd.publish(table(1), 11);
        outbox.begin(&catalogd);
        let mut old = Topic::default();
        for at in 0..4 {
            if at == 1 && is_changed {
                catalogd.publish(table(2), 12);
            }
            let told = outbox.answer(old.last(), &catalogd);
            told.iter().for_each(|(last, delta)| old.take(*last, delta));
        }
        assert_eq!(old.last(), catalogd.last());
        let mut new = Topic::default();
        for _ in 0..3 {
            let told = outbox.answer(new.last(), &catalogd);
            told.iter().for_each(|(last, delta)| new.take(*last, delta));
        }
        new
    }

    #[test]
    fn a_statestored_that_has_lost_its_topic_is_told_all_of_it() {
        for is_changed in [false, true] {
            assert_eq!(told_after_a_restart(true, is_changed).after(0).reset, 10);
        }
        // IMPALA-6793: unless the last update was a full one.
        assert_eq!(told_after_a_restart(false, true).after(0).reset, 10);
        assert_eq!(told_after_a_restart(false, false).last(), 0);
    }

    #[test]
    fn a_change_is_gathered_at_one_question_and_sent_at_the_next() {
        let (mut catalogd, mut outbox) = (Topic::default(), Outbox::new(true));
        catalogd.begin(10);
        outbox.begin(&catalogd);
        assert_eq!(outbox.answer(0, &catalogd).map(|(last, _)| last), Some(10));
        catalogd.publish(table(1), 11);
        assert_eq!(outbox.answer(10, &catalogd), None);
        assert_eq!(outbox.answer(10, &catalogd).map(|(last, _)| last), Some(11));
    }
}
