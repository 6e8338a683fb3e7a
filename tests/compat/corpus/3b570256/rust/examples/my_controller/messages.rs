//! The message types, port and gates that the processes share.

use hadr::engine::{Gate, Interface, Port};
use hadr::history::{ContentHash, OpId};

/// The port on which the servers and the keeper listen.
pub(crate) const PORT: Port = Port(7_100);
/// Opens when a server acquires the lease. Clients wait for this.
pub(crate) const ACTIVE: Gate = Gate::named("lease-server/active");
/// Opens when the lease becomes available. Servers wait for this.
pub(crate) const FREE: Gate = Gate::named("lease-keeper/free");

/// A protocol message. Servers in other languages exchange its serde representation.
#[derive(Clone, Copy, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Message {
    /// Requests the lease. `asked` is the server's clock in nanoseconds; the response echoes it.
    Lease {
        asked: u64,
    },
    /// Grants the lease. `entries` is the length of the log.
    Granted {
        asked: u64,
        token: u64,
        entries: u64,
    },
    Held,
    Store {
        token: u64,
        op: OpId,
    },
    Stored {
        op: OpId,
        at: u64,
    },
    Fenced {
        op: OpId,
    },
    Write {
        op: OpId,
    },
    Read {
        op: OpId,
    },
    Done {
        op: OpId,
        found: bool,
    },
    NotMine {
        op: OpId,
    },
    StopLoad,
    Audit,
}

pub(crate) struct LeaseRpc;

impl Interface for LeaseRpc {
    const NAME: &'static str = "Lease";
    type Message = Message;
    hadr::engine::derive_fields!();
    fn kind(message: &Message) -> &'static str {
        match message {
            Message::Lease { .. } => "lease",
            Message::Granted { .. } => "granted",
            Message::Held => "held",
            Message::Store { .. } => "store",
            Message::Stored { .. } => "stored",
            Message::Fenced { .. } => "fenced",
            Message::Write { .. } => "write",
            Message::Read { .. } => "read",
            Message::Done { .. } => "done",
            Message::NotMine { .. } => "not-mine",
            Message::StopLoad | Message::Audit => "admin",
        }
    }
    fn bytes(_: &Message) -> u32 {
        64
    }
}

/// The hash that identifies an operation's data in the history.
pub(crate) fn content(op: OpId) -> ContentHash {
    ContentHash(op.0 + 1) // zero means no content; easy to compute in any language
}
