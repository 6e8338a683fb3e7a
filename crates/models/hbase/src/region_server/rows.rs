//! Reads and writes on an open region: `RSRpcServices`.
//!
//! A read touches neither ZooKeeper nor HDFS, so an expired server answers until it aborts.

use hadr_core::collections::OrdMap;
use hadr_core::engine::Ctx;
use hadr_core::history::{HistoryEvent, Position, Term};
use hadr_core::mutation;

use crate::daemon::Services;
use crate::keys::ms;
use crate::names::{META, RegionId};
use crate::rpc::Caller;
use crate::storage::{Edit, Mutation, Region, Stamp};
use crate::wire::{RowRequest, RowResponse};

/// Returns the response, and the edit that must be synced first. A failed check logs a marker,
/// since the value that it saw may not be synced yet.
fn evaluate(request: RowRequest, region: &Region) -> (RowResponse, Option<Mutation>) {
    let synced = request.row().and_then(|row| region.rows.get(&row).copied());
    let unsynced = request.row().and_then(|row| region.latest(row));
    let latest = mutation!("hbase/check-ignores-unsynced-edits", unsynced, synced);
    let mut response = RowResponse { value: latest, ..RowResponse::default() };
    let mutation = match request {
        // An edit that is not in the WAL yet may be lost, so no reader may see it.
        RowRequest::Get { .. } => {
            response.value = mutation!("hbase/read-unsynced-edits", synced, unsynced);
            return (response, None);
        }
        RowRequest::Scan { first, last } => {
            let rows = region.rows.range(first..).take_while(|(row, _)| **row <= last);
            response.rows = rows.map(|(row, value)| (*row, *value)).collect();
            return (response, None);
        }
        RowRequest::CheckAndPut { expected, .. } if expected != latest => Mutation::Marker,
        RowRequest::PutVersion { value, .. } if Some(value) < latest => Mutation::Marker,
        RowRequest::Put { row, value }
        | RowRequest::PutVersion { row, value }
        | RowRequest::CheckAndPut { row, value, .. } => Mutation::Put { row, value },
        RowRequest::Delete { row } => Mutation::Delete { row },
    };
    response.is_applied = mutation != Mutation::Marker;
    (response, Some(mutation))
}

/// The writes that wait for the WAL, by region and sequence ID.
#[derive(Clone, Default)]
pub(super) struct Handlers(OrdMap<(RegionId, u64), (Caller, Term, RowResponse)>);

impl Handlers {
    pub(super) fn serve(
        &mut self,
        caller: Caller,
        id: RegionId,
        term: Term,
        request: RowRequest,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let region = &io.storage.regions[&id];
        let (response, mutation) = evaluate(request, region);
        if let Some(mutation) = mutation {
            let is_replicated = io.cluster.shared_rows.is_some() && id != META;
            let now_ms = ctx.now().wall.as_nanos() / ms(1).as_nanos();
            let row = mutation.row().filter(|_| is_replicated);
            let stamp = row.map_or_else(Stamp::default, |row| region.stamp(row, now_ms));
            let sequence = io.storage.append_stamped(id, mutation, stamp, ctx);
            self.0.insert((id, sequence), (caller, term, response));
        } else {
            let (resource, position) =
                (io.cluster.resources[usize::from(id)], Position(region.sequence));
            ctx.record(HistoryEvent::RoleServed { resource, term, position });
            io.rpc.respond(caller, Ok(response), Some(io.cluster.gates[usize::from(id)]), ctx);
        }
    }

    /// Logs the edits of another cluster. The WAL is synced in order, so the last one answers.
    pub(super) fn apply(
        &mut self,
        caller: Caller,
        id: RegionId,
        term: Term,
        edits: &[Edit],
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let mut last = 0;
        for edit in edits {
            last = io.storage.append_stamped(id, edit.mutation, edit.stamp, ctx);
        }
        self.0.insert((id, last), (caller, term, RowResponse::default()));
    }

    /// Returns `false` if no client waits for the edit.
    pub(super) fn on_synced(&mut self, edit: Edit, io: &Services, ctx: &mut Ctx<'_>) -> bool {
        let Some((caller, term, response)) = self.0.remove(&(edit.region, edit.sequence)) else {
            return false;
        };
        let index = usize::from(edit.region);
        let (resource, position) = (io.cluster.resources[index], Position(edit.sequence));
        ctx.record(HistoryEvent::RoleWrote { resource, term, position });
        io.rpc.respond(caller, Ok(response), Some(io.cluster.gates[index]), ctx);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditional_puts_see_unsynced_edits() {
        let mut region = Region::default();
        region.unsynced.push_back(Mutation::Put { row: 1, value: 5 });
        let requests = [
            RowRequest::CheckAndPut { row: 1, expected: None, value: 6 },
            RowRequest::CheckAndPut { row: 1, expected: Some(5), value: 6 },
            RowRequest::PutVersion { row: 1, value: 4 },
            RowRequest::PutVersion { row: 1, value: 6 },
        ];
        let applied = requests.map(|request| evaluate(request, &region).0.is_applied);
        assert_eq!(applied, [false, true, false, true]);
    }
}
