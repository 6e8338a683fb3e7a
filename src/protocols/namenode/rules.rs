//! Rules: the decisions of a NameNode that a planted bug replaces.
//!
//! Here: their names and upstream's values.
//! Never here: what a plant makes of them (`bugs`).
//! Modelled on: Hadoop `FSNamesystem`, `EditLogTailer`, `StandbyCheckpointer`, `JournalSet`
//! (3.4.1).

use super::transition::{PROMOTION, Step};

/// What a standby's thread may be in when it is to end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LongCall {
    /// The tailer asks the active to roll its log.
    Roll,
    /// The checkpointer sends an image.
    ImageUpload,
}

/// What a catch-up reads beside the finalized segments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CatchUp {
    /// Edits of the open segment, where in-progress tailing is on.
    pub in_progress: bool,
    /// Only edits that a quorum has.
    pub only_durable: bool,
}

/// The decisions.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// What a promotion does, in order.
    pub promotion: &'static [Step],
    /// See there.
    pub catch_up: CatchUp,
    /// Whose failure ends the process.
    pub is_fatal: fn(Step) -> bool,
    /// Whether a standby that finds no quorum to read from tries again later.
    pub outlives_lost_quorum: bool,
    /// Whether edits count as applied although their stream has failed behind them.
    pub counts_part_of_a_stream: bool,
    /// Whether a standby ends itself at an edit that does not fit, and does not try it again.
    pub ends_at_unfit_edit: bool,
    /// Whether the stream to the JournalNodes asks for a sync when its buffer is full, as that of
    /// a local directory does.
    pub quorum_forces_sync: bool,
    /// Whether the shared journal is written before the local ones.
    pub shared_first: bool,
    /// Whether more edits are kept than the oldest image needs.
    pub keeps_extra_edits: bool,
    /// Whether a thread that has to end is torn out of a long call.
    pub interrupts: fn(LongCall) -> bool,
    /// Whether a client that calls a standby hears so before it waits for the namesystem lock.
    pub checks_role_first: bool,
    /// Whether the role is looked at again once the lock is held.
    pub checks_role_again: bool,
    /// Whether clients are served while an image is saved.
    pub saves_beside_calls: bool,
    /// Whether the retry cache covers deletions, too.
    pub deletes_once: bool,
    /// Whether a promotion renews all leases: only the old active has heard their holders.
    pub renews_leases: bool,
    /// Whether an answer waits until all that it may show is durable. Upstream's does not:
    /// `logSync` waits for the call's own edits, and a repeated `mkdirs` has none
    /// (docs/upstream-bugs/README.md).
    pub shows_durable_only: bool,
    /// Whether an image holds the retry cache. Upstream's does not: what a client repeats after a
    /// checkpoint and a restart is carried out again (docs/upstream-bugs/README.md).
    pub image_keeps_calls: bool,
    /// Whether a promotion fails that no quorum tells what there is to read. Upstream goes on as if
    /// that were nothing (`JournalSet#selectInputStreams`).
    pub reads_or_fails: bool,
    /// Whether `msync` waits for the namesystem lock. Upstream's does not: in a promotion it tells
    /// a state from before the last edits (docs/upstream-bugs/README.md).
    pub msync_takes_lock: bool,
}

impl Rules {
    /// As upstream.
    pub const HONEST: Rules = Rules {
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
