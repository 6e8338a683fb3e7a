//! Wire: what Kudu's clients ask tablet servers and masters.
//!
//! Here: the few calls that writing and reading a table needs.
//! Never here: what servers say to each other.
//! Modelled on: Kudu `tserver_service.proto`, `master.proto`.

use crate::clients::krpc::Service;
use crate::engine::id::ProcessId;
use crate::engine::process::Port;

/// The stock port of tablet servers.
pub const TSERVER_PORT: Port = Port(7050);
/// The stock port of masters.
pub const MASTER_PORT: Port = Port(7051);

/// Rows in one answer to a scan.
pub const PAGE: usize = 1_000;

/// A tablet of the table.
pub type Tablet = u32;

/// A row: its key, and a hash of the rest.
pub type Row = (u64, u64);

/// `TabletServerService`
#[derive(Clone, Copy, Debug)]
pub struct TabletServerService;

/// What a tablet server is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TabletRequest {
    /// `Write`: an upsert.
    Write(Tablet, Row),
    /// `Scan`: rows in the order of their keys, from this one on.
    Scan(Tablet, u64),
}

impl TabletRequest {
    /// Of which tablet.
    pub const fn tablet(self) -> Tablet {
        match self {
            TabletRequest::Write(tablet, _) | TabletRequest::Scan(tablet, _) => tablet,
        }
    }
}

/// What it answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TabletResponse {
    /// A majority has the row.
    Written,
    /// Rows; fewer than a page: there are no more.
    Rows(Vec<Row>),
    /// `IllegalState`, `Aborted`: it does not lead, or did not for long enough.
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

/// What a master is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MasterRequest {
    /// `ConnectToMaster`: does it lead?
    Connect,
    /// `GetTableLocations`: who has a tablet?
    Locate(Tablet),
}

/// What it answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MasterResponse {
    /// Whether it leads, and has read the catalog.
    Leads(bool),
    /// Each replica, and whether it leads; none: there is no such tablet yet.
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

/// Every kind of message on the two.
pub const TABLET_KINDS: [&str; 4] = ["negotiate", "Write", "Scan", "response"];
/// Every kind of message on the two.
pub const MASTER_KINDS: [&str; 4] =
    ["negotiate", "ConnectToMaster", "GetTableLocations", "response"];
