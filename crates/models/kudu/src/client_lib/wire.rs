//! The client calls needed to read and write a table, from Kudu's `tserver_service.proto` and
//! `master.proto`.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Port;

use crate::krpc::Service;

/// The default tablet server port.
pub const TSERVER_PORT: Port = Port(7050);
/// The default master port.
pub const MASTER_PORT: Port = Port(7051);

/// Rows per scan response.
pub const PAGE: usize = 1_000;

/// A tablet of the table.
pub type Tablet = u32;

/// A row: its key, and a hash of the rest.
pub type Row = (u64, u64);

#[derive(Clone, Copy, Debug)]
pub struct TabletServerService;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TabletRequest {
    /// `Write`: an upsert.
    Write(Tablet, Row),
    /// `Scan`: rows in the order of their keys, from this one on.
    Scan(Tablet, u64),
}

impl TabletRequest {
    pub const fn tablet(self) -> Tablet {
        match self {
            TabletRequest::Write(tablet, _) | TabletRequest::Scan(tablet, _) => tablet,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TabletResponse {
    /// A majority has the row.
    Written,
    /// A page of rows. A short page is the last.
    Rows(Vec<Row>),
    /// `IllegalState` or `Aborted`: the replica is not the leader, or lost leadership during the
    /// call.
    NotLeader,
    /// `TABLET_NOT_FOUND`
    NotFound,
}

impl Service for TabletServerService {
    const NAME: &'static str = "TabletServerService";
    type Request = TabletRequest;
    type Response = TabletResponse;

    fn method(request: &TabletRequest) -> &'static str {
        match request {
            TabletRequest::Write(..) => "Write",
            TabletRequest::Scan(..) => "Scan",
        }
    }

    fn request_bytes(_request: &TabletRequest) -> u32 {
        400
    }

    fn response_bytes(response: &TabletResponse) -> u32 {
        match response {
            TabletResponse::Rows(rows) => 100 + 100 * u32::try_from(rows.len()).unwrap_or(0),
            TabletResponse::Written | TabletResponse::NotLeader | TabletResponse::NotFound => 100,
        }
    }
}

/// `MasterService`, as clients use it.
#[derive(Clone, Copy, Debug)]
pub struct MasterService;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MasterRequest {
    /// `ConnectToMaster`: checks for leadership.
    Connect,
    /// `GetTableLocations`.
    Locate(Tablet),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MasterResponse {
    /// Whether the master is the leader and has loaded the catalog.
    Leads(bool),
    /// Each replica and whether it is the leader. Empty if the tablet does not exist yet.
    Located(Vec<(ProcessId, bool)>),
    /// `NOT_THE_LEADER`
    NotLeader,
}

impl Service for MasterService {
    const NAME: &'static str = "MasterService";
    type Request = MasterRequest;
    type Response = MasterResponse;

    fn method(request: &MasterRequest) -> &'static str {
        match request {
            MasterRequest::Connect => "ConnectToMaster",
            MasterRequest::Locate(_) => "GetTableLocations",
        }
    }

    fn request_bytes(_request: &MasterRequest) -> u32 {
        200
    }

    fn response_bytes(_response: &MasterResponse) -> u32 {
        500
    }
}

/// The message kinds of `TabletServerService`.
pub const TABLET_KINDS: [&str; 4] = ["negotiate", "Write", "Scan", "response"];
/// The message kinds of `MasterService`.
pub const MASTER_KINDS: [&str; 4] =
    ["negotiate", "ConnectToMaster", "GetTableLocations", "response"];
