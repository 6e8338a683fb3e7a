//! The Metastore's public interface: port, wire types and commands for workload clients.

use hadr_core::engine::process::{Interface, Port};
use hadr_core::history::EventName;
pub use hadr_rdbms::jdbc::driver;

pub use super::alter_client::{changed_table, object_of};
pub use super::client::{TableCalls, TableClient};
pub use super::clients::{TABLE_CLIENT, changed_tables, metastore_options};
pub use crate::client_lib::wire::{
    CompactionRequest, HmsRequest, HmsResponse, TableName, ThriftHiveMetastore, TxnRequest,
};

/// `metastore.thrift.port`
pub const HMS_PORT: Port = Port(9083);

/// The interface through which the runner controls workload clients.
pub struct HmsClientAdmin;

/// A command for a workload client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HmsClientCommand {
    /// Start no more operations.
    StopLoad,
    /// Check that every acknowledged table exists.
    Audit,
    /// Check the oldest acknowledged table before each operation, until it has disappeared and
    /// reappeared.
    Watch,
}

impl Interface for HmsClientAdmin {
    const NAME: &'static str = "HmsClientAdmin";
    type Message = HmsClientCommand;

    fn kind(command: &HmsClientCommand) -> &'static str {
        match command {
            HmsClientCommand::StopLoad => "stop-load",
            HmsClientCommand::Audit => "audit",
            HmsClientCommand::Watch => "watch",
        }
    }

    fn bytes(_command: &HmsClientCommand) -> u32 {
        0
    }
}

/// Recorded when an audit ends.
pub const AUDIT_ENDED: EventName = EventName::named("hms-client/audit-ended");
