//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Conn;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::rpc::hadoop_ipc::wire::CallId;

use crate::api::DfsClient;
use crate::api::client_namenode::ClientRequest;
use crate::api::site_tracker::SiteTracker;
use crate::file_client::FileClient;
use crate::protocol::namenode::blocks::datanodes::{DatanodeId, Datanodes};
use crate::protocol::namenode::blocks::manager::{BlockManager, Unregistered};
use crate::protocol::namenode::blocks::placement::{Choice, Draw, Place};
use crate::protocol::namenode::blocks::stored::StoredBlocks;
use crate::protocol::namenode::journal_set::{JournalSet, Next};
use crate::protocol::namenode::leases::{Leases, OpenFiles};
use crate::protocol::namenode::namespace::{InodeId, Name};
use crate::protocol::namenode::retry_cache::{CallKey, RetryCache};
use crate::protocol::namenode::tailer::Tailer;
use crate::protocol::qjm::TxId;
use crate::protocol::qjm::bugs::Rules;
use crate::protocol::qjm::journal::{Journal, JournalRules};
use crate::protocol::qjm::quorum_call::{QuorumCall, Thresholds, Verdict};
use crate::protocol::qjm::segments::Segments;
use crate::protocol::qjm::select::ReaderRules;
use crate::protocol::qjm::writer::WriterRules;

#[doc(hidden)]
impl BlockManager {
    #[deprecated(note = "use `become_active`")]
    pub fn lead(&mut self, stored: &StoredBlocks) -> Result<(), Unregistered> {
        self.become_active(stored)
    }

    #[deprecated(note = "use `become_standby`")]
    pub fn follow(&mut self) {
        self.become_standby()
    }

    #[deprecated(note = "use `has_queued_false_corruption`")]
    pub fn waits_to_condemn(&self, stored: &StoredBlocks) -> bool {
        self.has_queued_false_corruption(stored)
    }

    #[deprecated(note = "use `has_recoverable_blocks`")]
    pub fn can_be_mended(&self) -> bool {
        self.has_recoverable_blocks()
    }

    #[deprecated(note = "use `initialize_queues`")]
    pub fn care(&mut self, stored: &StoredBlocks) {
        self.initialize_queues(stored)
    }

    #[deprecated(note = "use `is_active`")]
    pub const fn leads(&self) -> bool {
        self.is_active()
    }

    #[deprecated(note = "use `is_populating_queues`")]
    pub const fn cares(&self) -> bool {
        self.is_populating_queues()
    }

    #[deprecated(note = "use `low_redundancy_counts`")]
    pub fn lacking(&self, stored: &StoredBlocks) -> (u64, u64) {
        self.low_redundancy_counts(stored)
    }
}

#[doc(hidden)]
impl Choice<'_> {
    #[deprecated(note = "use `choose_targets`")]
    pub fn more(
        &self,
        chosen: Vec<usize>,
        count: usize,
        writer: Place,
        draw: Draw<'_>,
    ) -> Vec<usize> {
        self.choose_targets(chosen, count, writer, draw)
    }
}

#[doc(hidden)]
impl Datanodes {
    #[deprecated(note = "use `last_heartbeat`")]
    pub fn heard(&self, at: DatanodeId) -> Monotonic {
        self.last_heartbeat(at)
    }

    #[deprecated(note = "use `on_heartbeat`")]
    pub fn beat(&mut self, at: DatanodeId, now: Monotonic) -> bool {
        self.on_heartbeat(at, now)
    }
}

#[doc(hidden)]
impl DfsClient {
    #[deprecated(note = "use `call_with_new_proxy`")]
    pub fn call_afresh(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.call_with_new_proxy(request, ctx)
    }
}

#[doc(hidden)]
impl FileClient {
    #[deprecated(note = "use `site_tracker`")]
    pub fn led(self, led: SiteTracker) -> FileClient {
        self.site_tracker(led)
    }
}

#[doc(hidden)]
impl JournalRules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: JournalRules = Self::CORRECT;

    #[deprecated(note = "use `patched`")]
    pub const fn mended(self) -> JournalRules {
        self.patched()
    }
}

#[doc(hidden)]
impl JournalSet {
    #[deprecated(note = "use `on_result`")]
    pub fn answered(&mut self, ok: bool) -> Next {
        self.on_result(ok)
    }
}

#[doc(hidden)]
impl Leases {
    #[deprecated(note = "use `time_to_next_expiry`")]
    pub fn patience(&self, now: Monotonic) -> SimDuration {
        self.time_to_next_expiry(now)
    }
}

#[doc(hidden)]
impl OpenFiles {
    #[deprecated(note = "use `entry_of`")]
    pub fn place_of(&self, file: InodeId) -> Option<(InodeId, Name)> {
        self.entry_of(file)
    }
}

#[doc(hidden)]
impl ReaderRules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: ReaderRules = Self::CORRECT;

    #[deprecated(note = "use `patched`")]
    pub const fn mended(self) -> ReaderRules {
        self.patched()
    }
}

#[doc(hidden)]
impl RetryCache {
    #[deprecated(note = "use `cached_result`")]
    pub fn answered(&self, key: CallKey) -> Option<u64> {
        self.cached_result(key)
    }

    #[deprecated(note = "use `restore`")]
    pub fn recall(&mut self, saved: &RetryCache, now: Monotonic) {
        self.restore(saved, now)
    }
}

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: Rules = Self::CORRECT;
}

#[doc(hidden)]
impl Segments {
    #[deprecated(note = "use `drop_superseded_in_progress`")]
    pub fn forget_halves(&mut self) {
        self.drop_superseded_in_progress()
    }

    #[deprecated(note = "use `effective_from`")]
    pub fn in_force_from(&self, since: TxId) -> Segments {
        self.effective_from(since)
    }
}

#[doc(hidden)]
impl SiteTracker {
    #[deprecated(note = "use `on_message`")]
    pub fn hears(&mut self, conn: Conn, ctx: &Ctx<'_>) {
        self.on_message(conn, ctx)
    }

    #[deprecated(note = "use `record_served`")]
    pub fn was_served(&self, write: bool, ctx: &mut Ctx<'_>) {
        self.record_served(write, ctx)
    }
}

#[doc(hidden)]
impl Tailer {
    #[deprecated(note = "use `on_stream_error`")]
    pub fn broke_off(&mut self) -> SimDuration {
        self.on_stream_error()
    }
}

#[doc(hidden)]
impl WriterRules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: WriterRules = Self::CORRECT;
}

#[doc(hidden)]
impl crate::protocol::namenode::blocks::rules::Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: crate::protocol::namenode::blocks::rules::Rules = Self::CORRECT;

    #[deprecated(note = "use `patched`")]
    pub const fn mended(self) -> crate::protocol::namenode::blocks::rules::Rules {
        self.patched()
    }
}

#[doc(hidden)]
impl crate::protocol::namenode::rules::Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: crate::protocol::namenode::rules::Rules = Self::CORRECT;
}

#[doc(hidden)]
impl<E: Clone> Journal<E> {
    #[deprecated(note = "use `mark_synced`")]
    pub fn found_is_synced(&mut self, start: TxId) {
        self.mark_synced(start)
    }
}

#[doc(hidden)]
impl<T, F> QuorumCall<T, F> {
    #[deprecated(note = "use `new`")]
    pub fn asked(
        loggers: usize,
        need: Thresholds,
        timeout: SimDuration,
        now: Monotonic,
    ) -> QuorumCall<T, F> {
        Self::new(loggers, need, timeout, now)
    }

    #[deprecated(note = "use `poll`")]
    pub fn look(&mut self, now: Monotonic) -> Verdict {
        self.poll(now)
    }
}
