//! The row keys of tables and notification events.
//!
//! The top two bits name the kind of row, and keep the keys apart from those of the store's own
//! workloads. The rest of the upper half is the database, and the lower half the table or event ID.

use crate::api::TableName;
use crate::script::{row_of, table_of};

const TABLES: u64 = 0b10 << 62;
const EVENTS: u64 = 0b11 << 62;

/// Drops the top two bits of the database ID. They equal the third, because an ID is either small
/// or one of the highest (`TableName::PREEXISTING`).
pub(super) const fn table_key(name: TableName) -> u64 {
    TABLES | (row_of(name).id << 2 >> 2)
}

pub(super) fn table_name(key: u64) -> TableName {
    table_of(((key << 2).cast_signed() >> 2).cast_unsigned())
}

pub(super) const LAST_TABLE: u64 = EVENTS - 1;
pub(super) const LAST_EVENT: u64 = event_key(u32::MAX as u64);

pub(super) const fn event_key(id: u64) -> u64 {
    EVENTS | id
}

/// Returns `None` for the key of a table.
pub(super) const fn event_id(key: u64) -> Option<u64> {
    key.checked_sub(EVENTS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_keep_names_and_their_order() {
        let names = [(0, 0), (7, u32::MAX), (8, 0), (TableName::PREEXISTING, 1), (u32::MAX, 5)];
        let names = names.map(|(database, table)| TableName { database, table });
        let keys = names.map(table_key);
        assert!(keys.is_sorted());
        assert_eq!((keys.map(table_name), keys.map(event_id)), (names, [None; 5]));
    }
}
