//! Shared edits: `hdfs namenode -initializeSharedEdits -force`, the way back from lost journals.
//!
//! A NameNode has on its own volume only what it wrote as the active one. The tool takes that for
//! the whole log, and erases what the JournalNodes still have.
//!
//! Here: the operator's command; the tool, which runs in the place of its NameNode.
//! Never here: stopping and starting the other NameNodes (faults of the scenario).
//! Modelled on: Hadoop `NameNode.initializeSharedEdits`, `copyEditLogSegmentsToSharedDir` (3.4.1).
//! Left out: a filer's directory.

use std::collections::VecDeque;

use super::journals::Work;
use super::shared_journal::{FlushBatch, SharedJournal};
use super::{NameNode, local_journal, marks, tags};
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::volume::{FileName, Record};
use crate::engine::world::World;
use crate::history::Fact;
use crate::mutation;
use crate::protocols::namenode::edit::EditOp;
use crate::systems::{CommandSpec, Population};

/// The command.
pub const INITIALIZE_SHARED_EDITS: CommandSpec = CommandSpec {
    name: "namenode-initialize-shared-edits",
    meaning: "[NAMENODE]: stops the NameNode, formats its JournalNodes, copies its local edits to \
              them and restarts it; defaults to the NameNode with the newest edits in the first \
              nameservice",
    aimed: false,
    tried: ("", &[]),
    give,
};

/// So many edits fill the 512 KB of a `QuorumOutputStream`.
const BATCH_EDITS_MAX: usize = 2_600;

/// Stands for the command line of the next start.
const ASKED: FileName = FileName("-initializeSharedEdits", 0);

#[derive(Clone)]
struct Asked;

impl Record for Asked {
    fn bytes(&self) -> u32 {
        0
    }
}

fn give(world: &mut World, population: &Population, arguments: &[String]) -> Result<bool, String> {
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
    world.write_file(chosen.process, ASKED, Asked);
    world.start(chosen.process);
    Ok(true)
}

/// The tool at work.
#[derive(Clone, Debug, Default)]
pub(super) struct Tool {
    has_formatted: bool,
    /// The transaction with which the new log ends.
    end: u64,
    /// What the journals are asked for next.
    left: VecDeque<Work>,
}

impl Tool {
    /// At a start: whether it is the tool that starts.
    pub(super) fn asked(ctx: &mut Ctx<'_>) -> Option<Tool> {
        ctx.records::<Asked>(ASKED)?;
        ctx.remove(ASKED);
        Some(Tool::default())
    }
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// The image of this transaction is loaded. No edit is replayed, and nobody looks for a gap
    /// (measured); every JournalNode must answer.
    pub(super) fn format_journals(&mut self, image: u64, ctx: &mut Ctx<'_>) {
        let edits = self.recover_local_edits(image, ctx);
        let edits = &edits[mutation!(
            "namenode/copy-no-edits",
            edits.partition_point(|edit| edit.txid <= image),
            edits.len()
        )..];
        let Tool { left, end, .. } = self.tool.as_mut().expect("it runs");
        left.push_back(Work::Recover);
        for segment in edits.chunk_by(|_, next| next.op != EditOp::StartLogSegment) {
            let (first, last) = (segment[0].txid, segment[segment.len() - 1].txid);
            left.push_back(Work::Start { txid: first });
            left.extend(segment.chunks(BATCH_EDITS_MAX).map(|batch| {
                Work::Flush(FlushBatch {
                    segment: first,
                    first: batch[0].txid,
                    edits: batch.into(),
                    bytes: batch.iter().map(|edit| u64::from(edit.bytes())).sum(),
                })
            }));
            left.push_back(Work::Finalize { first, last });
        }
        *end = edits.last().map_or(image, |edit| edit.txid);
        let shared = self.journals.shared.as_mut().expect("the command has looked");
        shared.open_for_write(ctx);
        shared.format(ctx);
    }

    /// The journals have done what the tool asked for, or have not.
    pub(super) fn on_tool_answered(&mut self, is_done: bool, ctx: &mut Ctx<'_>) {
        if !is_done {
            return self.terminate("Could not initialize shared edits dir", ctx);
        }
        let (Some(tool), Some(shared)) = (&mut self.tool, &mut self.journals.shared) else {
            return;
        };
        if !std::mem::replace(&mut tool.has_formatted, true) {
            ctx.note(Fact::Formatted { resource: self.setup.resource });
        }
        if let Some(work) = tool.left.pop_front() {
            return work.ask_of(shared, ctx);
        }
        shared.close_writer(ctx);
        let end = tool.end;
        self.tool = None;
        self.say(marks::SHARED_EDITS_NOTE, end, ctx);
        ctx.arm(self.options.costs.jvm_start, Tag::new(tags::JVM_START));
    }
}
