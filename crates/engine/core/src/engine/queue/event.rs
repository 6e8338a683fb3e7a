//! The kernel events stored in the event list. All are small and `Copy`.

use crate::engine::id::{EventId, HostId, ProcessId, ResourceId};
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;

/// The type of a TCP segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SegmentKind {
    Data,
    Fin,
    Reset,
    Connected,
    Accepted,
    Refused,
    /// A retransmission or keep-alive: it carries no new data but must be acknowledged.
    Probe,
}

/// A TCP segment. For data, `index` is the message's slab slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Segment {
    /// The event that last opened the message's gate, or 0 if it has none.
    pub(crate) gate: u32,
    pub(crate) index: u32,
    pub(crate) sequence: u32,
    pub(crate) kind: SegmentKind,
}

/// The activity that a watchdog timer monitors. The timer is suspended while that activity is
/// fast-forwarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Watch {
    Nothing,
    /// Periodic tasks of the same process.
    PeriodicTasks,
    /// Pings from any process.
    Pings,
}

/// A kernel event. Tags are flattened so that an event and its list bookkeeping fit in one cache
/// line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    Timer {
        process: ProcessId,
        kind: u32,
        arg: u64,
    },
    /// A timer that does not interrupt fast-forwarding.
    Quiet {
        process: ProcessId,
        watch: Watch,
        kind: u32,
        arg: u64,
    },
    /// The timer of a periodic task.
    Periodic {
        process: ProcessId,
        task: u32,
    },
    /// A ping timer. `wanted` means that the process asked for skipped pings to be caught up.
    Ping {
        process: ProcessId,
        pings: u32,
        wanted: bool,
    },
    Granted {
        process: ProcessId,
        resource: u16,
        waited_us: u32,
        kind: u32,
        arg: u64,
    },
    /// A segment reaches the kernel at `end`.
    Segment {
        end: u32,
        segment: Segment,
    },
    /// A SYN reaches the server's kernel or is lost.
    Syn {
        slot: u32,
        attempt: u8,
    },
    /// Neighbour resolution of an unresponsive host times out.
    Unreachable {
        slot: u32,
    },
    /// TCP retransmits the stalled data sent from `end`.
    Retransmit {
        end: u32,
    },
    /// TCP times out the stalled stream from `end`.
    GiveUp {
        end: u32,
    },
    Disk {
        operation: u32,
    },
    /// CPU work completes and its deferred effects apply.
    WorkDone {
        batch: u32,
    },
    /// A resumed process receives its next parked input.
    Unpark {
        process: ProcessId,
    },
    Start {
        process: ProcessId,
    },
    Boot {
        host: HostId,
    },
    Exit {
        process: ProcessId,
        reason: &'static str,
    },
    /// The watchdog device that guards a process expires.
    Watchdog {
        process: ProcessId,
        timeout: SimDuration,
    },
    /// A killed process's memory has been freed.
    Freed {
        process: ProcessId,
    },
    /// The earliest-finishing flow completes.
    Flow,
}

impl Event {
    /// The process whose termination cancels this event.
    pub(crate) fn owner(&self) -> Option<ProcessId> {
        match self {
            Event::Timer { process, .. }
            | Event::Quiet { process, .. }
            | Event::Periodic { process, .. }
            | Event::Ping { process, .. }
            | Event::Granted { process, .. }
            | Event::Unpark { process }
            | Event::Exit { process, .. }
            | Event::Watchdog { process, .. }
            | Event::Freed { process } => Some(*process),
            Event::Segment { .. }
            | Event::Syn { .. }
            | Event::Unreachable { .. }
            | Event::Retransmit { .. }
            | Event::GiveUp { .. }
            | Event::Disk { .. }
            | Event::WorkDone { .. }
            | Event::Start { .. }
            | Event::Flow
            | Event::Boot { .. } => None,
        }
    }
}

const _: () = assert!(size_of::<Event>() <= 24);

impl Event {
    pub(crate) const fn timer(process: ProcessId, tag: Tag) -> Event {
        Event::Timer { process, kind: tag.kind, arg: tag.arg }
    }

    /// `waited_us` saturates at about an hour. It only labels a critical-path segment.
    pub(crate) fn granted(
        process: ProcessId,
        resource: ResourceId,
        tag: Tag,
        waited_us: u64,
    ) -> Event {
        let resource = u16::try_from(resource.0).expect("the resource id fits in u16");
        let waited_us = u32::try_from(waited_us).unwrap_or(u32::MAX);
        Event::Granted { process, resource, waited_us, kind: tag.kind, arg: tag.arg }
    }
}

impl Segment {
    pub(crate) const fn gate(&self) -> EventId {
        EventId(self.gate as u64)
    }
}
