//! The database's public interface: port, wire types and operator commands.
//!
//! The commands stand for `STOP SLAVE`, `RESET SLAVE`, `SET GLOBAL read_only` and
//! `group_replication_force_members`.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Gate, Interface, Port};
use hadr_core::engine::time::SimDuration;

pub use super::instances::{Instances, QueryResult};
pub use crate::jdbc::wire::{
    Backup, MySql, Packet, Reply, Row, SqlError, Statement, Status, SyncStandbys, Transaction,
};
pub use crate::patroni::wire::{PATRONI_PORT, PatroniApi, RestMessage};

/// `port`
pub const MYSQL_PORT: Port = Port(3306);
/// Opens when a server begins to accept writes.
pub const WRITABLE: Gate = Gate::named("database/writable");

/// An operator's client on the server's host.
pub struct DatabaseConsole;

/// An operator command for a database server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DatabaseCommand {
    /// Applies all received transactions, then accepts writes.
    Promote,
    /// `SET GLOBAL read_only = 1`: finishes in-flight commits, then replicates from the given
    /// server. Clients stay connected.
    Demote(ProcessId),
    /// `group_replication_force_members` with only this server, or `bootstrap_group` if it is not
    /// in a group.
    ForceMembers,
    /// Deletes all rows of a table, as an application error would. Has no effect on a read-only
    /// server.
    Damage,
    /// Makes the next start restore the state before `Damage`, taking the given time.
    Restore(SimDuration),
    /// Stops the server. Its next start restores from the given backup host.
    Recover(ProcessId),
    /// Stops the server. Its next start replicates the given server from the first transaction.
    Reseed(ProcessId),
}

impl Interface for DatabaseConsole {
    const NAME: &'static str = "DatabaseConsole";
    type Message = DatabaseCommand;

    fn kind(command: &DatabaseCommand) -> &'static str {
        match command {
            DatabaseCommand::Promote => "promote",
            DatabaseCommand::Demote(_) => "demote",
            DatabaseCommand::ForceMembers => "force-members",
            DatabaseCommand::Damage => "damage",
            DatabaseCommand::Restore(_) => "restore",
            DatabaseCommand::Recover(_) => "recover",
            DatabaseCommand::Reseed(_) => "reseed",
        }
    }

    fn bytes(_command: &DatabaseCommand) -> u32 {
        0
    }
}
