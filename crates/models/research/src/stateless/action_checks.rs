//! Checks a stateless NameNode's transactions, and its replies against etcd's responses.

use hadr_core::protocol::action_check::{Checked, require};
use hadr_etcd::api::{Key, Request, Response};

use crate::stateless::invariants;

/// Other NameNodes write concurrently, so every write needs a comparison of its key.
pub(super) fn may_send(request: &Request) -> Checked {
    let Request::Txn(txn) = request else { return Ok(()) };
    let is_compared = |key: &Key| txn.compare.iter().any(|(compared, _)| compared == key);
    require(
        invariants::STATELESS_COMPARES_BEFORE_WRITE,
        txn.writes.iter().all(|it| is_compared(&it.0)),
    )
}

/// Either this attempt has committed, or etcd holds the record of an earlier one.
pub(super) fn may_answer_write(last: &Response, record: Key) -> Checked {
    let is_committed = match last {
        Response::Written(_) => true,
        Response::Conflict(items) => items.iter().any(|item| item.key == record),
        Response::Range { .. } | Response::Events(_) | Response::Healthy => false,
    };
    require(invariants::STATELESS_COMMITS_BEFORE_REPLY, is_committed)
}

#[cfg(test)]
mod tests {
    use hadr_etcd::api::KeyValue;

    use super::*;

    const KEY: Key = Key { prefix: 16, id: 1 };

    #[test]
    fn rejects_unconditional_write() {
        assert!(may_send(&Request::put(KEY, [1].into())).is_err());
        assert_eq!(may_send(&Request::compare_and_swap(KEY, 3, None)), Ok(()));
    }

    #[test]
    fn conflict_answers_only_the_recorded_call() {
        let item = KeyValue { key: KEY, mod_revision: 2, value: Some([0].into()) };
        let conflict = Response::Conflict(vec![item]);
        assert_eq!(may_answer_write(&conflict, KEY), Ok(()));
        assert!(may_answer_write(&conflict, Key { id: 2, ..KEY }).is_err());
    }
}
