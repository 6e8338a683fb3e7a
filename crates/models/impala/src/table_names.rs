//! A database's table list (Impala `CatalogdMetaProvider.loadTableList`). It is copy-on-write,
//! because the catalogd serves it again after every new table.

use std::sync::Arc;

/// The sorted table numbers of one database.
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
        if let Err(index) = self.0.binary_search(&table) {
            Arc::make_mut(&mut self.0).insert(index, table);
        }
    }

    pub(super) fn remove(&mut self, table: u32) {
        if let Ok(index) = self.0.binary_search(&table) {
            Arc::make_mut(&mut self.0).remove(index);
        }
    }
}
