//! Reads back a streaming writer's acknowledged records, after recovering each file's lease.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{ContentHash, HistoryEvent, OpId, ServiceName};
use hadr_core::protocol::action_check::require;
use hadr_core::rpc::hadoop_ipc::CallId;

use super::{StreamClient, StreamOutcome};
use crate::api::client_admin::AUDIT_ENDED;
use crate::api::client_namenode::{ClientRequest, FILE_NOT_FOUND, FilePath};
use crate::invariants;
use crate::streams::AUDIT_RETRY_DELAY;

/// The acknowledged records, kept on the writer's disk so that they are audited after a restart.
pub(super) const ACKNOWLEDGED: FileName = FileName("acknowledged-records", 0);
/// Timer kind that starts the second pass.
pub(super) const RETRY_AUDIT: u32 = 3;
/// Long enough for a second block recovery.
const RECOVERY_TIMEOUT: SimDuration = SimDuration::from_secs(240);

#[derive(Clone, Copy, Debug)]
pub(super) struct Acknowledged {
    pub(super) file: u64,
    pub(super) op: OpId,
}

impl Record for Acknowledged {
    fn bytes(&self) -> u32 {
        0
    }
}

/// Each writer has a directory of its own.
pub(super) fn own_path(name: u64, ctx: &Ctx<'_>) -> FilePath {
    FilePath { directory: ctx.me().0.into(), name }
}

/// Operations are keyed by file name.
#[derive(Clone, Debug)]
pub(super) struct Audit {
    service: ServiceName,
    unconfirmed: OrdMap<u64, Vec<OpId>>,
    recovering: OrdSet<u64>,
    reading: OrdSet<u64>,
    /// A write before the second pass, since a deposed NameNode serves reads until it attempts one.
    pub(super) barrier: Option<CallId>,
    checked: u64,
    missing: u64,
}

impl Audit {
    pub(super) fn start(service: ServiceName, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) -> Audit {
        let mut unconfirmed: OrdMap<u64, Vec<OpId>> = OrdMap::new();
        for entry in ctx.records::<Acknowledged>(ACKNOWLEDGED).iter().flat_map(|log| log.iter()) {
            unconfirmed.entry(entry.file).or_default().push(entry.op);
        }
        let (recovering, reading, barrier, checked, missing) = Default::default();
        let mut audit =
            Audit { service, unconfirmed, recovering, reading, barrier, checked, missing };
        hdfs.hdfs().disable_observer_reads();
        audit.start_pass(hdfs, ctx);
        audit
    }

    pub(super) fn start_pass(&mut self, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        for &file in self.unconfirmed.keys() {
            self.recovering.insert(file);
            hdfs.recover_lease(file, own_path(file, ctx), RECOVERY_TIMEOUT, ctx);
        }
        self.end_pass(ctx);
    }

    pub(super) fn write_barrier(&mut self, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        let (path, content) = (own_path(0, ctx), ContentHash::default());
        self.barrier = Some(hdfs.hdfs().call(ClientRequest::Mkdirs { path, content }, ctx));
    }

    pub(super) fn on_outcome(
        &mut self,
        file: u64,
        outcome: &StreamOutcome,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) {
        if self.recovering.remove(&file) {
            self.reading.insert(file);
            hdfs.read(file, own_path(file, ctx), ctx);
        } else if self.reading.remove(&file) {
            if let StreamOutcome::Read { records, .. } = outcome {
                self.confirm(file, records.iter().map(|record| record.words[0]).collect(), ctx);
            } else if *outcome == StreamOutcome::Failed(FILE_NOT_FOUND) {
                self.confirm(file, Vec::new(), ctx);
            }
            self.end_pass(ctx);
        }
    }

    fn confirm(&mut self, file: u64, mut found: Vec<u64>, ctx: &mut Ctx<'_>) {
        // A writer's operations have increasing IDs, and it repeats no record.
        let is_in_order = found.is_sorted_by(|earlier, later| earlier < later);
        ctx.check(require(invariants::HDFS_STREAM_KEEPS_ORDER, is_in_order));
        found.sort_unstable();
        for op in self.unconfirmed.remove(&file).unwrap_or_default() {
            let present = found.binary_search(&op.0).is_ok();
            if present || self.barrier.is_some() {
                self.checked += 1;
                self.missing += u64::from(!present);
                ctx.record(HistoryEvent::Audited { service: self.service, op, present });
            } else {
                self.unconfirmed.entry(file).or_default().push(op);
            }
        }
    }

    /// Does nothing while a file is being checked.
    pub(super) fn end_pass(&self, ctx: &mut Ctx<'_>) {
        if !self.recovering.is_empty() || !self.reading.is_empty() {
            return;
        }
        let unreadable = self.unconfirmed.values().map(|ops| ops.len() as u64).sum();
        if unreadable == 0 || self.barrier.is_some() {
            let fields = [self.checked, self.missing, unreadable, 0];
            ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields });
        } else {
            ctx.arm(AUDIT_RETRY_DELAY, Tag::new(RETRY_AUDIT));
        }
    }
}
