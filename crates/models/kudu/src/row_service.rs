//! Inserts, upserts and range scans at a tablet server.
//!
//! Upstream, these are the `Write` and `Scan` calls of `TabletServerService`. Here they are a
//! service of their own, on a separate port.

use hadr_core::engine::process::Port;

use crate::client_lib::router::TabletService;
use crate::client_lib::wire::{Row, Tablet, TabletResponse, TabletServerService};
use crate::krpc::Service;

#[derive(Clone, Copy, Debug)]
pub(crate) struct RowService;

/// An operation on a Kudu table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowOperation {
    /// Writes a row unless its key exists. In that case (`AlreadyPresent`), the response has the
    /// existing row.
    Insert(Row),
    Upsert(Row),
    /// Reads the first page of an inclusive key range.
    Scan {
        first: u64,
        last: u64,
    },
}

impl Service for RowService {
    const NAME: &'static str = "TabletRowService";
    type Request = (Tablet, RowOperation);
    type Response = TabletResponse;

    fn method((_, operation): &Self::Request) -> &'static str {
        match operation {
            RowOperation::Insert(_) | RowOperation::Upsert(_) => "Write",
            RowOperation::Scan { .. } => "Scan",
        }
    }

    fn request_bytes(_request: &Self::Request) -> u32 {
        400
    }

    fn response_bytes(response: &TabletResponse) -> u32 {
        TabletServerService::response_bytes(response)
    }
}

impl TabletService for RowService {
    const PORT: Port = Port(7250);

    fn tablet((tablet, _): Self::Request) -> Tablet {
        tablet
    }
}
