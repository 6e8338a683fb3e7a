//! A row store with FIFO row locks, like InnoDB at READ COMMITTED, the level that the Metastore
//! uses.
//!
//! Gap locks and deadlocks are not modelled: Metastore transactions lock in a fixed order.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;

/// An open transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Trx(pub u64);

/// A row's new value, or `None` for a deletion.
pub type Change<K, V> = (K, Option<V>);

#[derive(Clone, Debug)]
struct Lock {
    holder: Trx,
    waiting: VecDeque<Trx>,
}

/// Committed rows, row locks and uncommitted changes.
#[derive(Clone, Debug)]
pub struct Store<K, V> {
    rows: OrdMap<K, V>,
    locks: OrdMap<K, Lock>,
    open: OrdMap<Trx, Vec<Change<K, V>>>,
}

impl<K, V> Default for Store<K, V> {
    fn default() -> Store<K, V> {
        Store { rows: OrdMap::new(), locks: OrdMap::new(), open: OrdMap::new() }
    }
}

impl<K: Ord + Copy, V: Copy> Store<K, V> {
    /// Reads the transaction's own change to a row, or else the committed value.
    pub fn read(&self, trx: Trx, row: K) -> Option<V> {
        let mut own = self.open.get(&trx).into_iter().flatten();
        let own = own.rfind(|(changed, _)| *changed == row);
        own.map_or_else(|| self.rows.get(&row).copied(), |(_, content)| *content)
    }

    /// Iterates over committed rows, starting at `from`.
    pub fn scan(&self, from: K) -> impl Iterator<Item = (K, V)> {
        self.rows.range(from..).map(|(row, content)| (*row, *content))
    }

    /// Locks a row. Returns `false` and queues the transaction if another one holds the lock.
    pub fn lock(&mut self, trx: Trx, row: K) -> bool {
        let new = || Lock { holder: trx, waiting: VecDeque::new() };
        let lock = self.locks.entry(row).or_insert_with(new);
        if lock.holder != trx && !lock.waiting.contains(&trx) {
            lock.waiting.push_back(trx);
        }
        lock.holder == trx
    }

    pub(crate) fn holds_lock(&self, trx: Trx) -> bool {
        self.locks.values().any(|lock| lock.holder == trx)
    }

    /// Changes a row that the transaction has locked.
    pub fn change(&mut self, trx: Trx, row: K, content: Option<V>) {
        self.open.entry(trx).or_default().push((row, content));
    }

    /// The transaction's uncommitted changes.
    pub fn changes(&self, trx: Trx) -> &[Change<K, V>] {
        self.open.get(&trx).map_or(&[], Vec::as_slice)
    }

    /// Commits or rolls back a transaction and releases its locks. Returns the waiters that acquire
    /// them.
    pub fn end(&mut self, trx: Trx, commits: bool) -> Vec<Trx> {
        let changes = self.open.remove(&trx).unwrap_or_default();
        if commits {
            self.apply(&changes);
        }
        let mut granted = Vec::new();
        self.locks.retain(|_, lock| {
            lock.waiting.retain(|other| *other != trx);
            if lock.holder != trx {
                return true;
            }
            let Some(next) = lock.waiting.pop_front() else { return false };
            lock.holder = next;
            granted.push(next);
            true
        });
        granted
    }

    /// Applies changes committed on another server or before a restart.
    pub fn apply(&mut self, changes: &[Change<K, V>]) {
        for (row, content) in changes {
            match content {
                Some(content) => self.rows.insert(*row, *content),
                None => self.rows.remove(row),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: Trx = Trx(1);
    const BOB: Trx = Trx(2);

    #[test]
    fn changes_become_visible_on_commit() {
        let mut store = Store::default();
        assert!(store.lock(ANN, 7));
        store.change(ANN, 7, Some('a'));
        assert_eq!((store.read(ANN, 7), store.read(BOB, 7)), (Some('a'), None));
        assert_eq!(store.changes(ANN), [(7, Some('a'))]);
        store.end(ANN, true);
        assert_eq!(store.read(BOB, 7), Some('a'));
        store.change(BOB, 7, None);
        store.end(BOB, false);
        assert_eq!(store.scan(0).collect::<Vec<_>>(), [(7, 'a')]);
    }

    #[test]
    fn grants_row_locks_in_fifo_order() {
        let mut store: Store<u8, ()> = Store::default();
        assert!(store.lock(ANN, 1) && store.lock(ANN, 1));
        assert!(!store.lock(BOB, 1) && !store.lock(Trx(3), 1));
        assert_eq!(store.end(BOB, false), []); // aborts while waiting
        assert_eq!(store.end(ANN, true), [Trx(3)]);
        assert!(store.lock(Trx(3), 1) && !store.lock(ANN, 1));
    }
}
