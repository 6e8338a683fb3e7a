//! A layer that answers reads in place of a Byzantine JournalNode.
//!
//! The node stores what the writer sends, but serves forged edits. QJM prefers the longest copy of
//! the open segment, so the layer claims one more edit than the node has. It records no log
//! entries in the history: every violation comes from a process that trusted its responses.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Slot, Tag, Wall};
use hadr_core::model::{Placed, Population, Registry};
use hadr_core::rpc::hadoop_ipc::Rpc;
use hadr_hdfs::api::journal_http::{JournalHttp, JournalHttpMessage};
use hadr_hdfs::api::qjournal::{JournalId, JournalRequest, QJournal};
use hadr_hdfs::journalnode::inspect;
use hadr_hdfs::protocol::namenode::edit::{Edit, EditOp};
use hadr_hdfs::protocol::qjm::{Answer, Call, Prepared, SegmentState, TxId};

use super::{Adversary, Behaviour, JOURNALNODE, Reload};

/// Lets the command `journal-byzantine` control a JournalNode. Other processes are unchanged.
pub fn add_byzantine_layer(
    inner: Box<dyn Process>,
    placed: &Placed,
    _population: &Population,
    _registry: &Registry,
) -> Box<dyn Process> {
    if placed.role != JOURNALNODE {
        return inner;
    }
    Box::new(Layer { inner, adversary: Adversary::default() })
}

#[derive(Clone)]
struct Layer {
    inner: Box<dyn Process>,
    adversary: Adversary,
}

impl Layer {
    /// The forged edits from `from` to the end of its segment.
    fn forged(
        &self,
        journal: JournalId,
        from: TxId,
        conn: Conn,
        ctx: &Ctx<'_>,
    ) -> Option<Vec<Edit>> {
        let file = inspect::segments(journal, ctx).into_iter().rfind(|file| file.start <= from)?;
        let mut edits = inspect::edits(journal, &file, from.0, ctx);
        let next = edits.last()?.txid + 1;
        edits.extend(file.in_progress.then(|| Edit::new(next, EditOp::EndLogSegment, None)));
        Some(edits.iter().map(|edit| self.adversary.forge(edit, ctx.peer(conn))).collect())
    }

    fn answer(&self, request: &JournalRequest, conn: Conn, ctx: &Ctx<'_>) -> Option<Answer<Edit>> {
        if let Call::JournaledEdits { since, .. } = request.call {
            Some(Answer::Edits { edits: self.forged(request.journal, since, conn, ctx)? })
        } else if let Call::PrepareRecovery { info, segment: start } = request.call {
            let end = TxId(self.forged(request.journal, start, conn, ctx)?.last()?.txid);
            Some(Answer::Prepared(Box::new(Prepared {
                segment: Some(SegmentState { start, end, in_progress: true }),
                accepted_in: None,
                last_writer: info.epoch,
                committed: None,
            })))
        } else {
            matches!(request.call, Call::AcceptRecovery { .. }).then_some(Answer::Done)
        }
    }

    /// Returns `false` if the JournalNode is to handle the message.
    fn intercept(&self, conn: Conn, slot: Slot, ctx: &mut Ctx<'_>) -> bool {
        if self.adversary.behaviour == Behaviour::Silent {
            return conn.is_accepted();
        }
        if ctx.is::<QJournal>(slot)
            && let Rpc::Request { attempt, request, .. } = ctx.peek::<QJournal>(slot).clone()
            && let Some(answer) = self.answer(&request, conn, ctx)
        {
            let result = Ok(Ok(answer));
            ctx.send::<QJournal>(conn, Rpc::Response { call: attempt.call, state_id: (), result });
            return true;
        }
        if ctx.is::<JournalHttp>(slot)
            && let JournalHttpMessage::Get(wanted) = *ctx.peek::<JournalHttp>(slot)
            && let Some(edits) = self.forged(wanted.journal, wanted.start, conn, ctx)
        {
            ctx.send::<JournalHttp>(conn, JournalHttpMessage::Part(edits.into()));
            ctx.send::<JournalHttp>(conn, JournalHttpMessage::End);
            return true;
        }
        false
    }

    #[cold]
    fn step_slow(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, ConnEvent::Message(slot)) = input
            && self.intercept(conn, slot, ctx)
        {
            return ctx.discard(slot);
        }
        if let Input::Admin(slot) = input
            && ctx.is::<Reload>(slot)
        {
            ctx.discard(slot);
            return self.adversary.reload(ctx);
        }
        if input == Input::Started {
            self.adversary.reload(ctx);
        }
        self.inner.step(input, ctx);
    }
}

impl Process for Layer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let may_change = matches!(input, Input::Started | Input::Admin(_));
        if may_change || self.adversary.behaviour != Behaviour::Correct {
            return self.step_slow(input, ctx);
        }
        self.inner.step(input, ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.inner.tag_name(tag)
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.inner.export_metrics(scrape);
    }

    fn teardown(&self) -> SimDuration {
        self.inner.teardown()
    }

    fn lease(&self) -> SimDuration {
        self.inner.lease()
    }

    fn is_on_errand(&self) -> bool {
        self.inner.is_on_errand()
    }

    fn setup_peers(&self) -> &[ProcessId] {
        self.inner.setup_peers()
    }

    fn verify_token(&self, token: u32, now: Wall) -> Option<Result<(), &'static str>> {
        self.inner.verify_token(token, now)
    }
}
