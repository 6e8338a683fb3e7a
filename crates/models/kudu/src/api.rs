//! Kudu's public interface: ports (`rpc_bind_addresses`), client RPCs and commands for workload
//! clients.

use hadr_core::engine::process::Interface;
use hadr_core::history::EventName;

pub use crate::client_lib::wire::{MASTER_PORT, MasterService, TSERVER_PORT, TabletServerService};
pub use crate::{row_service::RowOperation, table::KuduTable};

/// The interface through which the runner controls Kudu clients.
pub struct KuduClientAdmin;

/// A command for a Kudu client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KuduClientCommand {
    /// Start no more operations.
    StopLoad,
    /// Check that every acknowledged row exists.
    Audit,
}

impl Interface for KuduClientAdmin {
    const NAME: &'static str = "KuduClientAdmin";
    type Message = KuduClientCommand;

    fn kind(command: &KuduClientCommand) -> &'static str {
        match command {
            KuduClientCommand::StopLoad => "stop-load",
            KuduClientCommand::Audit => "audit",
        }
    }

    fn bytes(_command: &KuduClientCommand) -> u32 {
        0
    }
}

/// Recorded when an audit ends.
pub const AUDIT_ENDED: EventName = EventName::named("kudu-client/audit-ended");
