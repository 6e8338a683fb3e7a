//! The events from which the runner measures asynchronous copies, and the records that a group of
//! consumers read twice or never. They occur for each write, so timelines leave them out.
//!
//! A copy is named after one process, such as its job. Its source records what it has acknowledged
//! and its target what it holds, so that a copier cannot hide a loss. A write is a position in a
//! log. Writes without an order, such as files, are each a log of their own with the position 0.

use hadr_core::engine::digest::hash;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration};
use hadr_core::history::{EventName, HistoryEvent};
use hadr_core::model::{EventSpec, Population};

/// A source acknowledged a write that a copy must receive.
pub const COPY_DUE: EventSpec = EventSpec {
    name: "delivery/copy-due",
    phrase: "acknowledged position {2} of log {1}, which {0p} must copy",
    headline: false,
};
/// A target holds a write. If the fourth field is 1, it also holds all earlier ones of the log.
/// Otherwise the copy has passed over those that it lacks.
pub const COPIED: EventSpec = EventSpec {
    name: "delivery/copied",
    phrase: "holds position {2} of log {1} for {0p}",
    headline: false,
};
/// The source has deleted a write without an order, so the copy no longer needs it.
pub const COPY_WITHDRAWN: EventSpec = EventSpec {
    name: "delivery/copy-withdrawn",
    phrase: "deleted log {1}, which {0p} need not copy",
    headline: false,
};
/// The process is now the only source of a log, which ends at a position.
pub const COPY_SOURCE_CHANGED: EventSpec = EventSpec {
    name: "delivery/copy-source-changed",
    phrase: "became the source of log {1} for {0p}, at position {2}",
    headline: false,
};
/// A source continues a log after a position. Any later ones were lost, and will be used again.
pub const COPY_REWOUND: EventSpec = EventSpec {
    name: "delivery/copy-rewound",
    phrase: "continues log {1} for {0p} after position {2}",
    headline: false,
};
/// The cause of a gap after [`COPY_REWOUND`]. It is not recorded itself.
pub const POSITIONS_REUSED: EventSpec = EventSpec {
    name: "delivery/positions-reused",
    phrase: "lost the end of log {0}, and reused {1} positions that had already been copied",
    headline: false,
};
/// See [`record_blocked`].
pub const COPY_BLOCKED: EventSpec = EventSpec {
    name: "delivery/copy-blocked",
    phrase: "reported that {0p} cannot copy",
    headline: false,
};
/// See [`record_stopped`].
pub const COPY_STOPPED: EventSpec = EventSpec {
    name: "delivery/copy-stopped",
    phrase: "reported that {0p} was stopped on purpose",
    headline: false,
};
/// See [`record_started`].
pub const COPY_STARTED: EventSpec = EventSpec {
    name: "delivery/copy-started",
    phrase: "reported that {0p} was started",
    headline: false,
};
/// A group of consumers, named after its first process, handled a record.
pub const CONSUMED: EventSpec = EventSpec {
    name: "delivery/consumed",
    phrase: "read record {1} for the group of {0p}",
    headline: false,
};
/// The audit found a record behind the position of a group, which will therefore not read it again.
pub const PASSED: EventSpec = EventSpec {
    name: "delivery/passed",
    phrase: "found record {1} behind the position of the group of {0p}",
    headline: false,
};

pub const EVENTS: &[EventSpec] = &[
    COPY_DUE,
    COPIED,
    COPY_WITHDRAWN,
    COPY_SOURCE_CHANGED,
    COPY_REWOUND,
    POSITIONS_REUSED,
    COPY_BLOCKED,
    COPY_STOPPED,
    COPY_STARTED,
    CONSUMED,
    PASSED,
];

/// Whether the event concerns a copy, which its first field names.
pub fn is_of_copy(name: EventName) -> bool {
    const NAMES: [EventName; 8] = [
        COPY_DUE.event_name(),
        COPIED.event_name(),
        COPY_WITHDRAWN.event_name(),
        COPY_SOURCE_CHANGED.event_name(),
        COPY_REWOUND.event_name(),
        COPY_BLOCKED.event_name(),
        COPY_STOPPED.event_name(),
        COPY_STARTED.event_name(),
    ];
    NAMES.contains(&name)
}

pub fn is_delivery(name: EventName) -> bool {
    const NAMES: [EventName; 2] = [CONSUMED.event_name(), PASSED.event_name()];
    is_of_copy(name) || NAMES.contains(&name)
}

/// Records one of the events of a copy. `values` are the fields after the first.
pub fn record(event: EventSpec, copy: ProcessId, values: [u64; 3], ctx: &mut Ctx<'_>) {
    let fields = [copy.0.into(), values[0], values[1], values[2]];
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}

/// Says why a copy cannot continue. If the copy stays behind, the result names this process,
/// followed by the phrase of `cause` with `values` as its first two fields.
///
/// `cause` must be registered, and is not recorded itself. The latest report counts, until the copy
/// has passed it. A part that stays blocked while others work should repeat it at each retry.
pub fn record_blocked(copy: ProcessId, cause: EventSpec, values: [u64; 2], ctx: &mut Ctx<'_>) {
    record(COPY_BLOCKED, copy, [cause.event_name().0.into(), values[0], values[1]], ctx);
}

/// Like [`record_blocked`], for a copy that an operator or a promotion has stopped. Its lag is
/// still measured, but violates no property until [`record_started`].
pub fn record_stopped(copy: ProcessId, cause: EventSpec, values: [u64; 2], ctx: &mut Ctx<'_>) {
    record(COPY_STOPPED, copy, [cause.event_name().0.into(), values[0], values[1]], ctx);
}

/// `source` is the server that the copy reads, if it does not follow a change of source by itself.
pub fn record_started(copy: ProcessId, source: Option<ProcessId>, ctx: &mut Ctx<'_>) {
    record(COPY_STARTED, copy, [source.unwrap_or(ProcessId::NONE).0.into(), 0, 0], ctx);
}

/// The log of a write without an order, from the words that identify it.
pub fn log_of<const N: usize>(words: [u64; N]) -> u64 {
    hash(words.map(u64::to_le_bytes).as_flattened())
}

/// The copies of which a server is the source or the target, for writes without an order.
#[derive(Clone, Debug, Default)]
pub struct Copies {
    pub outgoing: Vec<ProcessId>,
    pub incoming: Vec<ProcessId>,
}

impl Copies {
    pub const fn is_empty(&self) -> bool {
        self.outgoing.is_empty() && self.incoming.is_empty()
    }

    pub fn record_acknowledged(&self, log: u64, ctx: &mut Ctx<'_>) {
        self.outgoing.iter().for_each(|copy| record(COPY_DUE, *copy, [log, 0, 0], ctx));
    }

    /// Call it whoever wrote the data, since no copy needs to bring what the target already has.
    pub fn record_held(&self, log: u64, ctx: &mut Ctx<'_>) {
        self.incoming.iter().for_each(|copy| record(COPIED, *copy, [log, 0, 0], ctx));
    }
}

/// How a working copy behaves.
#[derive(Clone, Debug)]
pub struct CopySpec {
    pub process: ProcessId,
    /// What one write is, such as `file`.
    pub unit: &'static str,
    /// The longest time for which a write normally waits, such as the interval of a job.
    pub cycle: SimDuration,
    /// The longest further time between attempts after a failure.
    pub retry_pause: SimDuration,
    /// The copy is lost with the last of these processes.
    pub workers: Vec<ProcessId>,
    /// Such a copy is not reported until it has been started.
    pub starts_stopped: bool,
}

impl CopySpec {
    /// A copy that `process` makes without pauses.
    pub fn continuous(process: ProcessId, unit: &'static str) -> CopySpec {
        CopySpec::periodic(process, unit, SimDuration::ZERO)
    }

    pub fn periodic(process: ProcessId, unit: &'static str, cycle: SimDuration) -> CopySpec {
        let (retry_pause, workers) = (SimDuration::ZERO, vec![process]);
        CopySpec { process, unit, cycle, retry_pause, workers, starts_stopped: false }
    }
}

/// Lists the copies of one system.
pub type CopyFinder = fn(&Population) -> Vec<CopySpec>;
