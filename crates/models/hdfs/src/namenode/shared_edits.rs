//! `hdfs namenode -initializeSharedEdits -force`, which rebuilds lost JournalNodes. The tool runs
//! in the NameNode's process, before startup.
//!
//! A NameNode's local directories hold only the edits it wrote while active. The tool treats them
//! as the whole log and erases whatever the JournalNodes still have. The scenario must stop and
//! start the other NameNodes.
//!
//! Upstream: Hadoop `NameNode.initializeSharedEdits`, `copyEditLogSegmentsToSharedDir` (3.4.1). An
//! NFS shared directory is not supported.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::world::World;
use hadr_core::history::HistoryEvent;
use hadr_core::model::{CommandSpec, Population};
use hadr_core::mutation;

use super::journals::JournalOp;
use super::shared_journal::{FlushBatch, SharedJournal};
use super::{NameNode, local_journal, tags, tracepoints};
use crate::protocol::namenode::edit::EditOp;

pub const INITIALIZE_SHARED_EDITS: CommandSpec = CommandSpec {
    name: "namenode-initialize-shared-edits",
    meaning: "[NAMENODE]: stops the NameNode, formats its JournalNodes, copies its local edits to \
              them and restarts it; defaults to the NameNode with the newest edits in the first \
              nameservice",
    aimed: false,
    tried: ("", &[]),
    give: run_command,
};

/// The number of edits that fill a `QuorumOutputStream`'s 512 KB buffer.
const BATCH_EDITS_MAX: usize = 2_600;

/// A marker file representing the command-line flag for the next start.
const REQUEST_FILE: FileName = FileName("-initializeSharedEdits", 0);

#[derive(Clone)]
struct Request;

impl Record for Request {
    fn bytes(&self) -> u32 {
        0
    }
}

fn run_command(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let mut namenodes = population.of_role("namenode");
    let chosen = match arguments {
        [name] => namenodes.find(|placed| placed.name == *name),
        [] => namenodes.next().and_then(|first| {
            let peers = population.of_group("namenode", first.group.as_deref());
            peers.max_by_key(|placed| local_journal::newest_segment(world, placed.process))
        }),
        _ => None,
    };
    let chosen = chosen.ok_or("expected the name of one NameNode")?;
    if population.serving("journalnode", chosen.group.as_deref()).is_empty() {
        return Err("expected a nameservice with JournalNodes".to_string());
    }
    if !world.can_start(chosen.process) {
        return Ok(false);
    }
    world.kill(chosen.process);
    world.write_file(chosen.process, REQUEST_FILE, Request);
    world.start(chosen.process);
    Ok(true)
}

#[derive(Clone, Debug, Default)]
pub(super) struct SharedEditsInitializer {
    has_formatted: bool,
    /// The last txid of the new log.
    end: u64,
    pending_ops: VecDeque<JournalOp>,
}

impl SharedEditsInitializer {
    /// Returns the tool if it was requested for this start, consuming the marker file.
    pub(super) fn take_request(ctx: &mut Ctx<'_>) -> Option<SharedEditsInitializer> {
        ctx.records::<Request>(REQUEST_FILE)?;
        ctx.remove(REQUEST_FILE);
        Some(SharedEditsInitializer::default())
    }
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// Formats the JournalNodes, all of which must respond, and queues the local edits after txid
    /// `image`. As measured on real Hadoop, edits are neither replayed nor checked for gaps.
    pub(super) fn format_journals(&mut self, image: u64, ctx: &mut Ctx<'_>) {
        let edits = self.recover_local_edits(image, ctx);
        let edits = &edits[mutation!(
            "namenode/copy-no-edits",
            edits.partition_point(|edit| edit.txid <= image),
            edits.len()
        )..];
        let SharedEditsInitializer { pending_ops, end, .. } =
            self.tool.as_mut().expect("the command is running");
        pending_ops.push_back(JournalOp::Recover);
        for segment in edits.chunk_by(|_, next| next.op != EditOp::StartLogSegment) {
            let (first, last) = (segment[0].txid, segment[segment.len() - 1].txid);
            pending_ops.push_back(JournalOp::Start { txid: first });
            pending_ops.extend(segment.chunks(BATCH_EDITS_MAX).map(|batch| {
                JournalOp::Flush(FlushBatch {
                    segment: first,
                    first: batch[0].txid,
                    edits: batch.into(),
                    bytes: batch.iter().map(|edit| u64::from(edit.bytes())).sum(),
                })
            }));
            pending_ops.push_back(JournalOp::Finalize { first, last });
        }
        *end = edits.last().map_or(image, |edit| edit.txid);
        let shared = self.journals.shared.as_mut().expect("a shared journal exists");
        shared.open_for_write(ctx);
        shared.format(ctx);
    }

    /// Handles the result of a journal operation and starts the next.
    pub(super) fn on_initializer_result(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) {
        if !succeeded {
            return self.terminate("Could not initialize shared edits dir", ctx);
        }
        let (Some(tool), Some(shared)) = (&mut self.tool, &mut self.journals.shared) else {
            return;
        };
        if !std::mem::replace(&mut tool.has_formatted, true) {
            ctx.record(HistoryEvent::Formatted { resource: self.setup.resource });
        }
        if let Some(work) = tool.pending_ops.pop_front() {
            return work.run_on(shared, ctx);
        }
        shared.close_writer(ctx);
        let end = tool.end;
        self.tool = None;
        self.record_event(tracepoints::SHARED_EDITS_EVENT, end, ctx);
        ctx.arm(self.options.costs.jvm_start, Tag::new(tags::JVM_START));
    }
}
