//! A catalogd's metadata cache.
//!
//! Follows Impala `CatalogServiceCatalog`, `IncompleteTable` and
//! `CatalogOpExecutor.addTableIfNotRemovedLater`.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::mutation;
use hadr_hms::api::TableName;

use super::super::table_names::TableNames;
use super::super::topic::{TableState, Topic};

#[derive(Clone, Debug, Default)]
pub(super) struct Metadata {
    /// Table names by database, excluding pre-existing databases.
    names: OrdMap<u32, TableNames>,
    /// Definitions of the loaded tables.
    loaded: OrdMap<TableName, u64>,
    /// Tables changed by this catalogd whose events have not arrived yet.
    self_events: OrdSet<TableName>,
    /// `lastSyncedEventId`. `None` before the first reset.
    pub synced: Option<u64>,
}

impl Metadata {
    /// `reset`: the tables as of `event`, all unloaded.
    pub(super) fn from_listing(tables: impl Iterator<Item = TableName>, event: u64) -> Metadata {
        let mut metadata = Metadata { synced: Some(event), ..Metadata::default() };
        tables.for_each(|name| metadata.insert(name));
        metadata
    }

    fn insert(&mut self, name: TableName) {
        self.names.entry(name.database).or_default().insert(name.table);
    }

    /// A database's table names, or `None` for a pre-existing database.
    pub(super) fn names(&self, database: u32) -> Option<TableNames> {
        let names = || self.names.get(&database).cloned().unwrap_or_default();
        (database < TableName::PREEXISTING).then(names)
    }

    pub(super) fn has(&self, name: TableName) -> bool {
        let names = self.names.get(&name.database);
        TableName::PREEXISTING <= name.database
            || names.is_some_and(|names| names.contains(name.table))
    }

    pub(super) fn definition(&self, name: TableName) -> Option<u64> {
        self.loaded.get(&name).copied()
    }

    /// Publishes the whole cache.
    pub(super) fn publish(&self, topic: &mut Topic) {
        for (&database, tables) in &self.names {
            for table in tables.iter() {
                topic.publish((TableName { database, table }, TableState::Name), 0);
            }
        }
        for (name, definition) in &self.loaded {
            topic.publish((*name, TableState::Loaded(*definition)), 0);
        }
    }

    /// Stores a loaded definition, or removes the table if the Metastore does not have it.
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

    /// Unloads a table. Returns whether it was loaded.
    pub(super) fn invalidate(&mut self, name: TableName) -> bool {
        self.loaded.remove(&name).is_some()
    }

    /// Adds a table created through this catalogd.
    pub(super) fn add_created(&mut self, name: TableName, topic: &mut Topic, version: u64) {
        self.insert(name);
        self.self_events.insert(name);
        self.invalidate(name);
        topic.publish((name, TableState::Name), version);
    }

    /// Applies a create or alter event. Returns whether the table must be reloaded.
    pub(super) fn apply(
        &mut self,
        (number, name): (u64, TableName),
        is_loading: bool,
        topic: &mut Topic,
        version: u64,
    ) -> bool {
        self.synced = Some(number);
        if self.self_events.remove(&name) {
            return false;
        }
        if !self.has(name) {
            self.insert(name);
            topic.publish((name, TableState::Name), version);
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
    fn events_add_new_tables_and_reload_loaded_ones() {
        let mut metadata = Metadata::from_listing([table(1), table(2)].into_iter(), 7);
        let mut topic = Topic::default();
        metadata.load(table(1), Some(5));
        metadata.add_created(table(3), &mut topic, 1);
        let reloads = [1, 2, 3, 3, 4].map(|name| {
            let event = (8 + u64::from(name), table(name));
            metadata.apply(event, false, &mut topic, 1)
        });
        assert_eq!(reloads, [true, false, false, false, false]);
        assert_eq!(metadata.synced, Some(12));
        // Only the two new tables. A loaded table is published after its reload.
        assert_eq!(
            topic.after(0).tables,
            [(1, (table(3), TableState::Name)), (2, (table(4), TableState::Name))]
        );
        assert!(metadata.has(table(4)) && !metadata.has(table(5)));
    }
}
