//! Copies one streamed file, which may still be open.
//!
//! Upstream: Hadoop `CopyMapper.checkUpdate`, `RetriableFileCopyCommand.copyBytes` (3.4.1). They
//! copy up to the length that the NameNode reports, and succeed even if the file has more. Reading
//! both files stands for comparing their lengths and checksums.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::CallId;

use crate::api::client_namenode::{ClientRequest, FILE_NOT_FOUND, FilePath};
use crate::api::{StreamClient, StreamOutcome, StreamRecord};

/// Long enough for a second block recovery.
const RECOVERY_TIMEOUT: SimDuration = SimDuration::from_secs(240);
/// A flush is one packet, so a large file is written in pieces of about this size.
const FLUSH_BYTES: u64 = 1 << 20;

#[derive(Clone, Copy, Debug)]
pub(super) struct Plan {
    pub(super) key: u64,
    pub(super) path: FilePath,
    /// `None` closes the source by lease recovery, and then copies all of it.
    pub(super) snapshot: Option<u64>,
    /// Whether the run uses `-diff`, which must not undo changes to the target.
    pub(super) is_incremental: bool,
    /// Whether others have ever written to the target's directory.
    pub(super) has_other_writers: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CopyResult {
    /// The target has every record that was read.
    Done,
    /// Another writer has changed the target.
    Skipped,
    Failed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    ClosingSource,
    ReadingSource,
    ReadingTarget,
    Deleting(CallId),
    Writing,
}

#[derive(Clone, Debug)]
pub(super) struct StreamCopy {
    plan: Plan,
    step: Step,
    records: Vec<StreamRecord>,
}

impl StreamCopy {
    pub(super) fn start(plan: Plan, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) -> StreamCopy {
        let step = if plan.snapshot.is_some() {
            hdfs.read_source(plan.key, plan.path, plan.snapshot, ctx);
            Step::ReadingSource
        } else {
            hdfs.recover_source_lease(plan.key, plan.path, RECOVERY_TIMEOUT, ctx);
            Step::ClosingSource
        };
        StreamCopy { plan, step, records: Vec::new() }
    }

    /// Returns the result once there is one.
    pub(super) fn on_outcome(
        &mut self,
        outcome: StreamOutcome,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) -> Option<CopyResult> {
        let Plan { key, path, .. } = self.plan;
        match (self.step, outcome) {
            (Step::ClosingSource, StreamOutcome::Recovered) => {
                hdfs.read_source(key, path, None, ctx);
                self.step = Step::ReadingSource;
            }
            (Step::ReadingSource, StreamOutcome::Read { records, missing_blocks: 0 }) => {
                hdfs.read(key, path, ctx);
                (self.step, self.records) = (Step::ReadingTarget, records);
            }
            (Step::ReadingTarget, StreamOutcome::Failed(FILE_NOT_FOUND)) => self.write(hdfs, ctx),
            (Step::ReadingTarget, StreamOutcome::Read { records, missing_blocks }) => {
                // The source may be a partial copy of the target, made in the other direction.
                let has_all = records.starts_with(&self.records);
                if mutation!("sites/distcp-truncates-stream", has_all, records == self.records) {
                    return Some(CopyResult::Done);
                }
                let is_own_copy = match missing_blocks {
                    0 => self.records.starts_with(&records),
                    _ => !self.plan.has_other_writers,
                };
                if self.plan.is_incremental && !is_own_copy {
                    return Some(CopyResult::Skipped);
                }
                self.step = Step::Deleting(hdfs.hdfs().call(ClientRequest::Delete { path }, ctx));
            }
            (Step::Writing, StreamOutcome::Opened | StreamOutcome::Flushed(_)) => {}
            (Step::Writing, StreamOutcome::Closed) => return Some(CopyResult::Done),
            _ => return Some(CopyResult::Failed),
        }
        None
    }

    pub(super) fn is_deleting(&self, call: CallId) -> bool {
        self.step == Step::Deleting(call)
    }

    /// Writes the target, which must not exist.
    pub(super) fn write(&mut self, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        let Plan { key, path, .. } = self.plan;
        hdfs.start_renewals(ctx);
        hdfs.create(key, path, ctx);
        let mut buffered_bytes = 0;
        for record in self.records.drain(..) {
            hdfs.write(key, record);
            buffered_bytes += u64::from(record.bytes);
            if FLUSH_BYTES <= buffered_bytes {
                hdfs.hflush(key, ctx);
                buffered_bytes = 0;
            }
        }
        hdfs.close(key, ctx);
        self.step = Step::Writing;
    }
}
