//! The compaction queue, as one database row for a table that always needs compacting.
//!
//! Follows Hive 4.0.1 `CompactionTxnHandler` and `Initiator`. Delta thresholds, pools and the
//! cleaner are not modelled.

use hadr_core::engine::id::HostId;
use hadr_core::mutation;
use hadr_rdbms::jdbc::wire::{Reply, Row, Statement};

use super::api::{CompactionRequest, HmsResponse};
use super::script::Next;
use super::txns::{change, respond};

/// `CQ_ID` in the high 32 bits and `CQ_STATE` in the low ones: [`DONE`], [`INITIATED`] or the
/// worker's host.
const QUEUE: Row = Row { table: 10, id: 0 };
/// `CQ_START`, keyed by compaction ID.
const CQ_START: u16 = 11;

const DONE: u32 = u32::MAX;
const INITIATED: u32 = u32::MAX - 1;

/// The first statement of every call.
pub(super) const FIRST: Statement = Statement::Lock(QUEUE);

fn put(id: u64, state: u32) -> Statement {
    Statement::Put(QUEUE, id << 32 | u64::from(state))
}

/// Unassigns a compaction and sets its state.
fn unassign(id: u64, state: u32) -> Next {
    change(
        [put(id, state), Statement::Delete(Row { table: CQ_START, id })],
        respond(HmsResponse::Done),
    )
}

#[expect(clippy::cast_possible_truncation, reason = "splits a u64 into two halves")]
pub(super) fn on_reply(request: CompactionRequest, reply: Reply) -> Next {
    let done = respond(HmsResponse::Done);
    if let Reply::Rows(timed_out) = reply {
        return mutation!("hms/no-compaction-timeout", timed_out.first(), None)
            .map_or(done, |(row, _)| unassign(row.id, INITIATED));
    }
    let Reply::Found(row) = reply else { return Next::Fail };
    let (id, state) = row.map_or((0, DONE), |row| (row >> 32, row as u32));
    match (request, state) {
        (CompactionRequest::Initiate(_), DONE) => change([put(id + 1, INITIATED)], done),
        (CompactionRequest::Initiate(age), _) => Next::Query(Statement::Stale(CQ_START, age), 1),
        (CompactionRequest::FindNext(HostId(host)), INITIATED) => {
            let assignment = [put(id, host), Statement::Stamp(Row { table: CQ_START, id })];
            change(assignment, respond(HmsResponse::Compaction(id as u32)))
        }
        // There is no check that the caller still owns the compaction.
        (CompactionRequest::MarkCompacted(completed), _) if u64::from(completed) == id => {
            unassign(id, DONE)
        }
        (CompactionRequest::Revoke(HostId(host)), _) if host == state => unassign(id, INITIATED),
        (_, _) => done,
    }
}
