//! The fixed-size encoding of history events. The engine timestamps and hashes them, and `history`
//! defines their meaning.

use super::id::{EventId, ProcessId};
use super::time::SimTime;

/// An encoded `HistoryEvent`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EncodedEvent {
    /// The event type code, defined by `history`.
    pub kind: u16,
    /// Its fields, in the order that `history` gives them.
    pub fields: [u64; 5],
}

/// A history event with its time and origin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamped {
    pub at: SimTime,
    /// The process that recorded it.
    pub by: ProcessId,
    /// The engine event during which it was recorded.
    pub event: EventId,
    /// The payload.
    pub note: EncodedEvent,
}
