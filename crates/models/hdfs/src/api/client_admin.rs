//! Commands from the runner or an operator to a client process. There is no upstream equivalent.
//!
//! RPO is measured by auditing acknowledged writes after recovery.

use hadr_core::engine::process::Interface;
use hadr_core::history::EventName;

#[derive(Clone, Copy, Debug)]
pub struct ClientAdmin;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientCommand {
    /// Stop issuing operations. Those in flight continue.
    StopLoad,
    /// Read back every acknowledged write. Records `Audited` for each, then [`AUDIT_ENDED`].
    Audit,
    /// Delete all written files, as a job with a wrong path would.
    DeleteWritten,
    /// Remove all written files with `hdfs dfs -rm`, which uses the trash if enabled.
    RemoveWritten,
    /// Restore missing files from the trash or from snapshots.
    Restore,
    /// Set the replication factor of all written files.
    SetReplication(u8),
}

/// Recorded when an audit ends. Fields: writes checked, missing and unreadable.
pub const AUDIT_ENDED: EventName = EventName::named("hdfs-client/audit-ended");

impl Interface for ClientAdmin {
    const NAME: &'static str = "ClientAdmin";
    type Message = ClientCommand;

    fn kind(command: &ClientCommand) -> &'static str {
        match command {
            ClientCommand::StopLoad => "stop-load",
            ClientCommand::Audit => "audit",
            ClientCommand::DeleteWritten => "delete-written",
            ClientCommand::RemoveWritten => "remove-written",
            ClientCommand::Restore => "restore",
            ClientCommand::SetReplication(_) => "set-replication",
        }
    }

    fn bytes(_command: &ClientCommand) -> u32 {
        0 // not sent over the network
    }
}
