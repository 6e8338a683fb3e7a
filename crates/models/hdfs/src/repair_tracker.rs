//! Measures the time to recover accidentally deleted files.
//!
//! A repair is recorded when a restore finishes, or when polling (like `hdfs dfs -test -e`) finds
//! that files have been copied back.

use hadr_core::collections::OrdSet;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{HistoryEvent, ServiceName};
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_core::rpc::retry::Failure;

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::streams::DfsClient;

const POLL_INTERVAL: SimDuration = SimDuration::from_secs(5);

/// Tracks one client's deleted files.
#[derive(Clone, Debug)]
pub(super) struct RepairTracker {
    service: ServiceName,
    since: Monotonic,
    /// Only the oldest is polled, since a backup lacks the newest files.
    missing: OrdSet<FilePath>,
    pending_poll: Option<(CallId, FilePath)>,
    has_found: bool,
    was_repaired: bool,
}

impl RepairTracker {
    /// Timer kind.
    pub(super) const POLL: u32 = 6;

    /// Starts tracking a deletion. Keeps the start time of an earlier one that is still unrepaired.
    pub(super) fn new(
        service: ServiceName,
        (missing, earlier): (OrdSet<FilePath>, Option<RepairTracker>),
        ctx: &mut Ctx<'_>,
    ) -> RepairTracker {
        let unrepaired = earlier.filter(|earlier| !earlier.was_repaired);
        let since = unrepaired.map_or(ctx.now().monotonic, |unrepaired| unrepaired.since);
        let tracker = RepairTracker {
            service,
            since,
            missing,
            pending_poll: None,
            has_found: false,
            was_repaired: false,
        };
        tracker.schedule_poll(ctx);
        tracker
    }

    /// Handles the end of a restore that could not find `missing`. A repeat that recovers nothing
    /// is not recorded.
    pub(super) fn on_restore_finished(
        &mut self,
        (restored_any, missing): (bool, OrdSet<FilePath>),
        ctx: &mut Ctx<'_>,
    ) {
        let has_changed = restored_any
            || !self.was_repaired
            || !self.missing.is_subset(&missing)
            || self.has_found;
        (self.missing, self.has_found) = (missing, false);
        if has_changed {
            self.record_repair(ctx);
        }
    }

    /// Schedules the next poll if any file is missing.
    pub(super) fn schedule_poll(&self, ctx: &mut Ctx<'_>) {
        if !self.missing.is_empty() {
            ctx.arm(POLL_INTERVAL, Tag::new(RepairTracker::POLL));
        }
    }

    pub(super) fn poll(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        let Some(path) = self.missing.first().copied() else { return self.finish_poll(ctx) };
        self.pending_poll = Some((hdfs.call(ClientRequest::GetFileInfo { path }, ctx), path));
    }

    pub(super) fn on_response(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some((_, path)) = self.pending_poll.take_if(|(pending_poll, _)| *pending_poll == call)
        else {
            return;
        };
        if let Ok(ClientResponse::FileInfo(Some(_))) = result {
            self.has_found |= self.missing.remove(&path);
            return self.poll(hdfs, ctx);
        }
        self.finish_poll(ctx);
    }

    fn finish_poll(&mut self, ctx: &mut Ctx<'_>) {
        if std::mem::take(&mut self.has_found) {
            self.record_repair(ctx);
        }
        self.schedule_poll(ctx);
    }

    fn record_repair(&mut self, ctx: &mut Ctx<'_>) {
        self.was_repaired = true;
        let after = ctx.now().monotonic.since(self.since);
        ctx.record(HistoryEvent::Repaired { service: self.service, after });
    }
}
