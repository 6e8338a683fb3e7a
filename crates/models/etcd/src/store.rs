//! A watchable key-value store with revisions, after etcd's `mvcc` package.
//!
//! Only each key's latest version is kept, so a watch that starts in the past skips earlier ones.

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Conn, Ctx};
use hadr_core::mutation;

use crate::api::{Caller, Error, Key, KeyRange, KeyValue, Response, Service, Txn};

#[derive(Clone, Debug)]
struct Watcher {
    caller: Caller,
    range: KeyRange,
    after: u64,
}

impl Watcher {
    fn notify<'a, S: Service>(&self, items: impl Iterator<Item = &'a KeyValue>, ctx: &mut Ctx<'_>) {
        let first = mutation!("etcd/watch-repeats-last-event", self.after + 1, self.after);
        let new = items.filter(|it| first <= it.mod_revision && self.range.contains(&it.key));
        let mut events = Vec::from_iter(new.cloned());
        events.sort_by_key(|event| event.mod_revision);
        if !events.is_empty() {
            self.caller.reply::<S>(Ok(Response::Events(events)), ctx);
        }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Store {
    revision: u64,
    /// Includes deletions.
    items: OrdMap<Key, KeyValue>,
    watchers: Vec<Watcher>,
}

impl Store {
    pub const fn revision(&self) -> u64 {
        self.revision
    }

    fn get(&self, key: Key) -> Option<&KeyValue> {
        self.items.get(&key).filter(|item| item.value.is_some())
    }

    /// Reads the first `limit` keys of a range.
    pub fn range(&self, range: KeyRange, limit: usize) -> Response {
        let items = self.items.range(range).map(|(_, item)| item);
        let items = items.filter(|item| item.value.is_some()).take(limit).cloned().collect();
        Response::Range { revision: self.revision, items }
    }

    /// Returns a transaction's response and the changes to [`Store::apply`].
    pub fn evaluate(&self, txn: &Txn) -> (Response, Vec<KeyValue>) {
        let revision_of = |key| self.get(key).map_or(0, |item| item.mod_revision);
        let has_conflict = txn.compare.iter().any(|(key, revision)| revision_of(*key) != *revision);
        if mutation!("etcd/ignore-comparisons", has_conflict, false) {
            let current = txn.compare.iter().filter_map(|(key, _)| self.get(*key));
            return (Response::Conflict(current.cloned().collect()), Vec::new());
        }

        let mod_revision = self.revision + u64::from(!txn.writes.is_empty());
        let changes =
            txn.writes.iter().cloned().map(|(key, value)| KeyValue { key, mod_revision, value });
        (Response::Written(mod_revision), changes.collect())
    }

    /// Stores changes and sends them to the watchers.
    pub fn apply<S: Service>(&mut self, changes: Vec<KeyValue>, ctx: &mut Ctx<'_>) {
        self.watchers.iter().for_each(|watcher| watcher.notify::<S>(changes.iter(), ctx));
        self.insert(changes);
    }

    /// Stores changes without notifying the watchers.
    pub fn insert(&mut self, changes: Vec<KeyValue>) {
        for change in changes {
            self.revision = self.revision.max(change.mod_revision);
            self.items.insert(change.key, change);
        }
    }

    pub fn watch<S: Service>(
        &mut self,
        caller: Caller,
        range: KeyRange,
        after: u64,
        ctx: &mut Ctx<'_>,
    ) {
        let watcher = Watcher { caller, range: range.clone(), after };
        if !mutation!("etcd/watch-skips-history") {
            watcher.notify::<S>(self.items.range(range).map(|(_, item)| item), ctx);
        }
        self.watchers.push(watcher);
    }

    pub fn on_disconnect(&mut self, conn: Conn) {
        self.watchers.retain(|watcher| watcher.caller.conn != conn);
    }

    /// Ends all watches, so that their clients try a server that is in contact with a leader.
    pub fn cancel_watches<S: Service>(&mut self, ctx: &mut Ctx<'_>) {
        self.watchers.drain(..).for_each(|it| it.caller.reply::<S>(Err(Error::NoLeader), ctx));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transaction_is_atomic_and_compares_revisions() {
        let [a, b] = [1, 2].map(|id| Key { prefix: 0, id });
        let mut store = Store::default();
        let mut run = |compare, writes| {
            let (response, changes) = store.evaluate(&Txn { compare, writes });
            store.insert(changes);
            response
        };
        let value = Some([7].into());
        assert_eq!(run(vec![(a, 0)], vec![(a, value.clone())]), Response::Written(1));
        let rename = vec![(a, None), (b, value.clone())];
        let current = KeyValue { key: a, mod_revision: 1, value: value.clone() };
        assert_eq!(run(vec![(a, 1), (b, 1)], rename.clone()), Response::Conflict(vec![current]));
        assert_eq!(run(vec![(a, 1), (b, 0)], rename), Response::Written(2));
        assert_eq!(run(vec![(a, 0)], Vec::new()), Response::Written(2));
        let items = vec![KeyValue { key: b, mod_revision: 2, value }];
        assert_eq!(store.range(a..=b, 1), Response::Range { revision: 2, items });
    }
}
