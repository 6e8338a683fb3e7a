//! Compaction queue: whose turn it is to merge the files of a table, as a row of the database.
//!
//! Here: initiated, working, done, and back; of one table, which always has enough to merge.
//! Never here: who asks when (`housekeeping`, `compactor`).
//! Modelled on: Hive 4.0.1 `CompactionTxnHandler`, `Initiator`.
//! Left out: which tables have too many deltas; pools; the cleaner.

use super::api::{CompactionRequest, HmsResponse};
use super::script::Next;
use super::txns::{answer, change};
use crate::clients::jdbc::wire::{Reply, Row, Statement};
use crate::engine::id::HostId;
use crate::mutation;

/// `CQ_ID` above `CQ_STATE`: [`DONE`], [`INITIATED`], or else the host that is at work.
const QUEUE: Row = Row { table: 10, id: 0 };
/// `CQ_START`, by the number of the compaction.
const CQ_START: u16 = 11;

const DONE: u32 = u32::MAX;
const INITIATED: u32 = u32::MAX - 1;

/// Of every call.
pub(super) const FIRST: Statement = Statement::Lock(QUEUE);

fn put(id: u64, state: u32) -> Statement {
    Statement::Put(QUEUE, id << 32 | u64::from(state))
}

/// Nobody is at work on it any more.
fn take_back(id: u64, state: u32) -> Next {
    change(
        [put(id, state), Statement::Delete(Row { table: CQ_START, id })],
        answer(HmsResponse::Done),
    )
}

/// What follows the reply to a statement.
#[expect(clippy::cast_possible_truncation, reason = "two halves of a word")]
pub(super) fn go_on(request: CompactionRequest, reply: Reply) -> Next {
    let done = answer(HmsResponse::Done);
    if let Reply::Rows(late) = reply {
        return mutation!("hms/no-compaction-timeout", late.first(), None)
            .map_or(done, |(row, _)| take_back(row.id, INITIATED));
    }
    let Reply::Found(row) = reply else { return Next::Fail };
    let (id, state) = row.map_or((0, DONE), |row| (row >> 32, row as u32));
    match (request, state) {
        (CompactionRequest::Initiate(_), DONE) => change([put(id + 1, INITIATED)], done),
        (CompactionRequest::Initiate(age), _) => Next::Ask(Statement::Stale(CQ_START, age), 1),
        (CompactionRequest::FindNext(HostId(host)), INITIATED) => {
            let begins = [put(id, host), Statement::Stamp(Row { table: CQ_START, id })];
            change(begins, answer(HmsResponse::Compaction(id as u32)))
        }
        // Whoever says so: nobody asks whether it is still his.
        (CompactionRequest::MarkCompacted(his), _) if u64::from(his) == id => take_back(id, DONE),
        (CompactionRequest::Revoke(HostId(host)), _) if host == state => take_back(id, INITIATED),
        (_, _) => done,
    }
}
