//! Tag kinds for the DataNode's timers and disk operations.

pub(super) const START: u32 = 1;
pub(super) const HEARTBEAT: u32 = 2;
pub(super) const SLEEP: u32 = 3;
pub(super) const REPORT: u32 = 4;
pub(super) const MIRROR: u32 = 5;
pub(super) const COPY: u32 = 6;
pub(super) const READ: u32 = 7;
pub(super) const SYNCED: u32 = 8;
pub(super) const FORMATTED: u32 = 9;
pub(super) const INCREMENTAL_REPORT: u32 = 10;
pub(super) const SENDING: u32 = 11;
pub(super) const STREAM_MIRROR: u32 = 30;
pub(super) const STREAM_COPY: u32 = 31;
pub(super) const STREAM_SYNC: u32 = 32;
pub(super) const STREAM_DISK: u32 = 33;
/// The first kind reserved for calls to other DataNodes.
pub(super) const PEER_IPC: u32 = 40;
/// The first kind reserved for the IPC client.
pub(super) const IPC: u32 = 20;

pub(super) const fn name(kind: u32) -> Option<&'static str> {
    match kind {
        START => Some("datanode start"),
        HEARTBEAT => Some("heartbeat interval"),
        SLEEP => Some("datanode pause after an error"),
        REPORT => Some("block report interval"),
        MIRROR | STREAM_MIRROR => Some("datanode socket time-out"),
        COPY | STREAM_COPY => Some("datanode socket write time-out"),
        READ => Some("block read"),
        STREAM_DISK => Some("block I/O"),
        SYNCED | STREAM_SYNC => Some("block sync"),
        FORMATTED => Some("format"),
        INCREMENTAL_REPORT => Some("incremental report"),
        SENDING => Some("block on the wire"),
        _ => None,
    }
}
