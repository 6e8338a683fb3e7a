//! Carries what the systems state about themselves to the crates that depend on no model.
//!
//! The crate that needs a fact defines the type of its rows, and finds their table by that type.
//! Many of these types belong to crates above this one, so they cannot be fields of
//! [`System`](super::System).

use std::any::{Any, TypeId, type_name};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// One table for each type of row. Clones share the tables.
#[derive(Clone, Default)]
pub struct FactTables(Arc<BTreeMap<TypeId, Arc<dyn Any + Send + Sync>>>);

impl FactTables {
    /// Adds the table of one type of row.
    ///
    /// # Panics
    /// If there is such a table already. Two kinds of fact need two types.
    #[must_use]
    pub fn with<Row: Any + Send + Sync>(mut self, rows: impl IntoIterator<Item = Row>) -> Self {
        let table = Arc::new(Vec::from_iter(rows));
        let replaced = Arc::make_mut(&mut self.0).insert(TypeId::of::<Row>(), table);
        assert!(replaced.is_none(), "two tables of {}", type_name::<Row>());
        self
    }

    /// The rows of a type, in the order in which they were given. Empty if there is no such table.
    pub fn rows<Row: Any>(&self) -> &[Row] {
        self.0.get(&TypeId::of::<Row>()).map_or(&[], |table| {
            table.downcast_ref::<Vec<Row>>().expect("a table is stored under the type of its rows")
        })
    }
}

/// Omits the rows. They are constants of the program, so they distinguish no two of its inputs.
impl fmt::Debug for FactTables {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("FactTables").finish_non_exhaustive()
    }
}

/// Compares only which tables exist, because rows hold functions.
impl PartialEq for FactTables {
    fn eq(&self, other: &FactTables) -> bool {
        self.0.keys().eq(other.0.keys())
    }
}

impl Eq for FactTables {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_rows_by_their_type() {
        let facts = FactTables::default().with([2_u8, 1]).with(["name"]);
        assert_eq!(facts.rows::<u8>(), [2, 1]);
        assert_eq!(facts.rows::<&str>(), ["name"]);
        assert!(facts.rows::<u16>().is_empty());
    }

    #[test]
    #[should_panic(expected = "two tables of u8")]
    fn rejects_a_second_table_of_one_type() {
        let _ = FactTables::default().with([1_u8]).with([2_u8]);
    }
}
