//! Switchable NameNode behaviour, which the injected bugs in `bugs` override.
//!
//! Upstream: Hadoop `FSNamesystem`, `EditLogTailer`, `StandbyCheckpointer`, `JournalSet` (3.4.1).

use super::transition::{PROMOTION, Step};

/// A call in which a standby thread may be blocked when it is stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LongCall {
    /// The tailer asks the active to roll its log.
    Roll,
    /// The checkpointer sends an image.
    ImageUpload,
}

/// What failover catch-up reads in addition to finalized segments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CatchUp {
    /// Edits of the open segment, where in-progress tailing is on.
    pub in_progress: bool,
    /// Only edits that a quorum has.
    pub only_durable: bool,
}

#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// The steps of a transition to active.
    pub promotion: &'static [Step],
    pub catch_up: CatchUp,
    /// Whether a failure of the step terminates the process.
    pub is_fatal: fn(Step) -> bool,
    /// Whether a standby that finds no quorum to read from tries again later.
    pub outlives_lost_quorum: bool,
    /// Whether edits read before a stream fails count as applied.
    pub counts_part_of_a_stream: bool,
    /// Whether a standby exits on an edit that it cannot apply, instead of retrying.
    pub ends_at_unfit_edit: bool,
    /// Whether the stream to the JournalNodes asks for a sync when its buffer is full, as that of
    /// a local directory does.
    pub quorum_forces_sync: bool,
    /// Whether the shared journal is written before the local ones.
    pub shared_first: bool,
    /// Whether more edits are kept than the oldest image needs.
    pub keeps_extra_edits: bool,
    /// Whether stopping a thread interrupts this call.
    pub interrupts: fn(LongCall) -> bool,
    /// Whether a standby rejects a client call before waiting for the namesystem lock.
    pub checks_role_first: bool,
    /// Whether the HA state is rechecked under the lock.
    pub checks_role_again: bool,
    /// Whether clients are served while an image is saved.
    pub saves_beside_calls: bool,
    /// Whether the retry cache covers deletions, too.
    pub deletes_once: bool,
    /// Whether a promotion renews all leases. Only the previous active received renewals.
    pub renews_leases: bool,
    /// Whether a response waits until all state it may reveal is durable. False upstream: `logSync`
    /// waits only for the call's own edits, and a retried `mkdirs` has none
    /// (docs/upstream-bugs/README.md).
    pub shows_durable_only: bool,
    /// Whether the image includes the retry cache. False upstream: a call retried after a
    /// checkpoint and restart executes again (docs/upstream-bugs/README.md).
    pub image_keeps_calls: bool,
    /// Whether a promotion fails if no quorum returns an edit log manifest. Upstream continues as
    /// if there were no edits (`JournalSet#selectInputStreams`).
    pub reads_or_fails: bool,
    /// Whether `msync` takes the namesystem lock. False upstream, so it can return a stale state id
    /// during a promotion (docs/upstream-bugs/README.md).
    pub msync_takes_lock: bool,
}

impl Rules {
    /// Upstream behaviour, without injected bugs.
    pub const CORRECT: Rules = Rules {
        promotion: PROMOTION,
        catch_up: CatchUp { in_progress: false, only_durable: true },
        is_fatal: |_| true,
        outlives_lost_quorum: true,
        counts_part_of_a_stream: true,
        ends_at_unfit_edit: true,
        quorum_forces_sync: true,
        shared_first: true,
        keeps_extra_edits: true,
        interrupts: |_| true,
        checks_role_first: true,
        checks_role_again: true,
        saves_beside_calls: true,
        deletes_once: true,
        renews_leases: true,
        shows_durable_only: false,
        image_keeps_calls: false,
        reads_or_fails: false,
        msync_takes_lock: false,
    };
}
