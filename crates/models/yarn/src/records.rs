//! Identifiers and records of applications, attempts and containers (`yarn.api.records`).

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{SimDuration, Wall};

const SEQUENCE_BITS: u32 = 20;
/// The low bits of a container number count within the attempt; the others hold the epoch.
pub(crate) const EPOCH_SHIFT: u32 = 40;
/// The assumed size of a stored application or attempt.
pub(crate) const STATE_KIB: u16 = 2;

/// A cluster timestamp and a sequence number, in 52 bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AppId(pub(crate) u64);

impl AppId {
    pub(crate) const fn new(cluster_timestamp_ms: u64, sequence: u64) -> AppId {
        AppId(((cluster_timestamp_ms & 0x7fff_ffff) << SEQUENCE_BITS) + sequence)
    }

    pub(crate) const fn cluster_timestamp(self) -> u64 {
        self.0 >> SEQUENCE_BITS
    }

    pub(crate) const fn sequence(self) -> u64 {
        self.0 & ((1 << SEQUENCE_BITS) - 1)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AttemptId {
    pub(crate) app: AppId,
    /// Starts at 1.
    pub(crate) number: u8,
}

impl AttemptId {
    pub(crate) const fn word(self) -> u64 {
        self.app.0 << 8 | self.number as u64
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ContainerId {
    pub(crate) attempt: AttemptId,
    pub(crate) number: u64,
}

/// A NodeManager that restarts on another port is another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct NodeId {
    pub(crate) process: ProcessId,
    pub(crate) port: u16,
}

/// An allocated container, with the contents of its token.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Container {
    pub(crate) id: ContainerId,
    pub(crate) node: NodeId,
    /// The cluster timestamp of the ResourceManager that allocated it.
    pub(crate) rm_identifier: u64,
    /// A calendar time on that ResourceManager's clock.
    pub(crate) expires: Wall,
}

/// How an application, attempt or container ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FinalState {
    Finished,
    Failed,
    /// An attempt that YARN killed, or whose node was lost, does not count as a failure.
    Killed,
}

/// `YarnApplicationState`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AppState {
    NewSaving,
    Accepted,
    Running,
    Ended(FinalState),
}

/// `ApplicationSubmissionContext`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Submission {
    /// The client whose [`Job`] to run. `None` for an unmanaged application.
    pub(crate) job_of: Option<ProcessId>,
    pub(crate) application_kib: u16,
    pub(crate) attempt_kib: u16,
}

/// What the jobs of one client do.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Job {
    pub(crate) executors: u64,
    /// Per stage.
    pub(crate) tasks: u64,
    pub(crate) task_time: SimDuration,
    pub(crate) uses_hdfs: bool,
}
