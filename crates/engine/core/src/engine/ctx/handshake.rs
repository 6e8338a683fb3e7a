//! Lets a layer around a process exchange TLS and SASL messages on that process's connections.
//!
//! Handshake messages share the connection's order and faults. The receiver must be such a layer
//! too, or a proxy that forwards them.

#![doc(hidden)]

use super::Ctx;
use crate::engine::id::InterfaceId;
use crate::engine::process::{Conn, Gate, Interface, Slot};
use crate::engine::time::{SimDuration, Wall};

/// The calendar time at which a run starts.
pub const CALENDAR_START: SimDuration = SimDuration::from_secs(1_000_000_000);

/// The interface of a connection.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Carrier {
    pub name: &'static str,
    pub is_hadoop_rpc: bool,
    interface: InterfaceId,
}

impl Conn {
    /// Whether this is the server's end.
    pub const fn is_accepted(self) -> bool {
        self.side() == 1
    }
}

impl Ctx<'_> {
    /// The host's wall clock, for comparison with other hosts. Unlike [`Ctx::now`], it can be set
    /// back to before the start of the run.
    pub fn calendar_time(&self) -> Wall {
        self.core.hosts[self.host().index()].clock.wall_from(CALENDAR_START, self.core.now)
    }

    /// Whether neither this process nor the kernel has closed the socket.
    pub fn is_open(&self, conn: Conn) -> bool {
        self.core.is_end_open(conn)
    }

    /// The interface of an open connection.
    pub fn carrier(&self, conn: Conn) -> Option<Carrier> {
        self.is_open(conn).then(|| self.describe(self.core.interface_of(conn)))
    }

    /// The interface of the connection on which a message arrived.
    pub fn carrier_of(&self, message: Slot) -> Carrier {
        self.describe(message.interface)
    }

    fn describe(&self, interface: InterfaceId) -> Carrier {
        let slabs = &self.core.slabs;
        Carrier {
            name: slabs.name(interface),
            is_hadoop_rpc: slabs.is_hadoop_rpc(interface),
            interface,
        }
    }

    /// Sends a message of `I` on a connection of any interface. A world can have only one such `I`.
    pub fn send_handshake<I: Interface>(
        &mut self,
        conn: Conn,
        message: I::Message,
        gate: Option<Gate>,
    ) {
        let (carrier, bytes) = (self.core.interface_of(conn), I::bytes(&message));
        let slot = self.core.slabs.put_handshake::<I>(carrier, message);
        self.send_slot(conn, slot, bytes, gate);
    }

    pub fn take_handshake<I: Interface>(&mut self, slot: Slot) -> I::Message {
        self.take::<I>(self.core.slabs.resolve(slot))
    }

    /// Sends a received message, unread, on another connection of the same interface.
    pub fn forward(&mut self, conn: Conn, message: Slot) {
        self.send_slot(conn, message, self.core.slabs.bytes(message), None);
    }

    /// Creates an [`Interface::fatal_error`], for delivery to the wrapped process.
    pub fn fatal_error(&mut self, carrier: Carrier, exception: &'static str) -> Option<Slot> {
        self.core.slabs.put_fatal_error(carrier.interface, exception)
    }
}
