//! Table names: the list of a database, which a catalogd hands out anew after each new table.
//!
//! Here: a sorted row of numbers, shared until it changes and then copied in one piece.
//! Never here: who keeps it for how long (`catalogd`, `local_catalog`).
//! Modelled on: Impala `CatalogdMetaProvider.loadTableList`.

use std::sync::Arc;

/// The tables of one database, by their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TableNames(Arc<Vec<u32>>);

impl TableNames {
    pub(super) fn contains(&self, table: u32) -> bool {
        self.0.binary_search(&table).is_ok()
    }

    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = u32> {
        self.0.iter().copied()
    }

    pub(super) fn insert(&mut self, table: u32) {
        if let Err(place) = self.0.binary_search(&table) {
            Arc::make_mut(&mut self.0).insert(place, table);
        }
    }

    pub(super) fn remove(&mut self, table: u32) {
        if let Ok(place) = self.0.binary_search(&table) {
            Arc::make_mut(&mut self.0).remove(place);
        }
    }
}
