//! Metadata: what a catalogd knows of tables.
//!
//! Here: which tables there are, which are loaded, how far the Metastore's events are applied.
//! Never here: calls to the Metastore, who asks.
//! Modelled on: Impala `CatalogServiceCatalog`, `IncompleteTable`,
//! `CatalogOpExecutor.addTableIfNotRemovedLater`.

use super::super::table_names::TableNames;
use super::super::topic::{Known, Topic};
use crate::collections::{OrdMap, OrdSet};
use crate::mutation;
use crate::systems::hms::api::TableName;

/// The cache.
#[derive(Clone, Debug, Default)]
pub(super) struct Metadata {
    /// Names of tables by database, without the stock ones.
    names: OrdMap<u32, TableNames>,
    /// Definitions of those that somebody has needed.
    loaded: OrdMap<TableName, u64>,
    /// Own changes whose events are still to come.
    own: OrdSet<TableName>,
    /// `lastSyncedEventId`; none: nothing is listed yet.
    pub synced: Option<u64>,
}

impl Metadata {
    /// `reset`: tables as they were at an event, none of them loaded.
    pub(super) fn of(tables: impl Iterator<Item = TableName>, event: u64) -> Metadata {
        let mut metadata = Metadata { synced: Some(event), ..Metadata::default() };
        tables.for_each(|name| metadata.insert(name));
        metadata
    }

    fn insert(&mut self, name: TableName) {
        self.names.entry(name.database).or_default().insert(name.table);
    }

    /// The names of a database's tables; none: it was there before the run.
    pub(super) fn names(&self, database: u32) -> Option<TableNames> {
        let names = || self.names.get(&database).cloned().unwrap_or_default();
        (database < TableName::STOCK).then(names)
    }

    pub(super) fn has(&self, name: TableName) -> bool {
        let names = self.names.get(&name.database);
        TableName::STOCK <= name.database || names.is_some_and(|names| names.contains(name.table))
    }

    pub(super) fn definition(&self, name: TableName) -> Option<u64> {
        self.loaded.get(&name).copied()
    }

    /// All that it knows.
    pub(super) fn publish(&self, topic: &mut Topic) {
        for (&database, tables) in &self.names {
            for table in tables.iter() {
                topic.publish((TableName { database, table }, Known::Name), 0);
            }
        }
        for (name, definition) in &self.loaded {
            topic.publish((*name, Known::Loaded(*definition)), 0);
        }
    }

    /// A table was loaded; none: the Metastore does not have it.
    pub(super) fn load(&mut self, name: TableName, definition: Option<u64>) {
        match definition {
            Some(definition) => {
                self.loaded.insert(name, definition);
            }
            None => {
                self.loaded.remove(&name);
                if let Some(names) = self.names.get_mut(&name.database) {
                    names.remove(name.table);
                }
            }
        }
    }

    /// It is loaded when somebody needs it next; whether it was.
    pub(super) fn invalidate(&mut self, name: TableName) -> bool {
        self.loaded.remove(&name).is_some()
    }

    /// A statement of this catalogd has made a table.
    pub(super) fn make(&mut self, name: TableName, topic: &mut Topic, version: u64) {
        self.insert(name);
        self.own.insert(name);
        self.invalidate(name);
        topic.publish((name, Known::Name), version);
    }

    /// An event: somebody has made or changed a table. Whether it must be loaded again.
    pub(super) fn apply(
        &mut self,
        (number, name): (u64, TableName),
        is_loading: bool,
        topic: &mut Topic,
        version: u64,
    ) -> bool {
        self.synced = Some(number);
        if self.own.remove(&name) {
            return false;
        }
        if !self.has(name) {
            self.insert(name);
            topic.publish((name, Known::Name), version);
        }
        mutation!(
            "impala/no-table-invalidation",
            is_loading || self.loaded.contains_key(&name),
            is_loading
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn table(table: u32) -> TableName {
        TableName { database: 1, table }
    }

    #[test]
    fn an_event_matters_for_new_tables_and_loaded_ones_that_somebody_else_changed() {
        let mut metadata = Metadata::of([table(1), table(2)].into_iter(), 7);
        let mut topic = Topic::default();
        metadata.load(table(1), Some(5));
        metadata.make(table(3), &mut topic, 1);
        let reloads = [1, 2, 3, 3, 4].map(|name| {
            let event = (8 + u64::from(name), table(name));
            metadata.apply(event, false, &mut topic, 1)
        });
        assert_eq!(reloads, [true, false, false, false, false]);
        assert_eq!(metadata.synced, Some(12));
        // The own table and the new one; loaded ones are told when they are loaded again.
        assert_eq!(
            topic.after(0).tables,
            [(1, (table(3), Known::Name)), (2, (table(4), Known::Name))]
        );
        assert!(metadata.has(table(4)) && !metadata.has(table(5)));
    }
}
