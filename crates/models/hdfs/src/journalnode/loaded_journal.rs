//! A loaded journal with its monitor, storage and syncer. Runs one call at a time through
//! `protocol::qjm`.
//!
//! Upstream: Hadoop `qjournal/server/Journal.java` (3.4.1).

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Resource;
use hadr_core::history::{HistoryEvent, Position, Term};
use hadr_core::mutation;
use hadr_core::protocol::{Outbox, Sink};
use hadr_core::rpc::hadoop_ipc::server::{IpcServer, ReplyTo};

use super::action_checks::ActionChecks;
use super::lag::LagWatch;
use super::options::{JournalSetup, Options};
use super::storage::Storage;
use super::syncer::Syncer;
use super::{STARTUP_SYNC, tracepoints};
use crate::api::qjournal::QJournal;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::journal::{Effect, Input, Journal};
use crate::protocol::qjm::{Call, Epoch, Refusal, Reply, SegmentState, TxId};

type Server = IpcServer<QJournal>;

/// The call that holds the monitor.
#[derive(Clone, Copy)]
struct CurrentCall {
    reply_to: ReplyTo,
    /// The epoch and last txid that a successful response confirms as durable.
    confirms: Option<(Epoch, TxId)>,
}

#[derive(Clone)]
pub(super) struct LoadedJournal {
    /// `synchronized (Journal)`: held until the response is sent.
    pub(super) monitor: Resource,
    pub(super) journal: Journal<Edit>,
    pub(super) storage: Storage,
    pub(super) syncer: Syncer,
    checks: ActionChecks,
    lag: LagWatch,
    caller: Option<CurrentCall>,
    /// The first txid of the segment being synced at startup.
    startup_segment: Option<TxId>,
}

impl LoadedJournal {
    /// `getOrCreateJournal`: reads the storage and looks for its last edit.
    #[cold]
    pub(super) fn load(
        setup: &JournalSetup,
        options: &Arc<Options>,
        ctx: &mut Ctx<'_>,
    ) -> LoadedJournal {
        let mut storage = Storage::new(setup, Arc::clone(options));
        let mut out = Outbox::default();
        let stored = storage.files.read(ctx);
        let checks = ActionChecks::new(&stored);
        let journal = Journal::recovered(options.settings, stored, &mut out);
        let monitor = ctx.lock("Journal");
        for effect in out.effects {
            assert!(storage.perform(effect, ctx).is_none(), "no call is pending at start-up");
        }
        let latest = journal.segments().latest().filter(|_| options.settings.rules.syncs_at_start);
        if let Some(latest) = latest {
            ctx.sync(storage.files.log(&latest), storage.tag(STARTUP_SYNC));
        }
        let (syncer, startup_segment) =
            (Syncer::new(setup.peers.clone()), latest.map(|file| file.start));
        LoadedJournal {
            monitor,
            journal,
            storage,
            syncer,
            checks,
            lag: LagWatch::default(),
            caller: None,
            startup_segment,
        }
    }

    #[cold]
    pub(super) fn on_startup_synced(&mut self) {
        self.journal.mark_synced(self.startup_segment.take().expect("start-up syncs once"));
    }

    /// Starts a call that has acquired the monitor.
    #[inline(always)]
    pub(super) fn on_call(
        &mut self,
        (call, reply_to): (Call<Edit>, ReplyTo),
        server: &Server,
        ctx: &mut Ctx<'_>,
    ) {
        ctx.meter(|meters| super::metrics::on_call(meters, self.storage.resource, &call));
        let mut confirms = None;
        if let Call::Journal { info, edits, .. } = &call {
            // A lagging JournalNode does not sync edits that a quorum has already committed.
            let new = edits.last().filter(|edit| info.committed < Some(TxId(edit.txid)));
            confirms = new.map(|edit| (info.epoch, TxId(edit.txid)));
        } else if let Call::JournaledEdits { since, .. } = call {
            self.watch_lag(since, ctx);
        }
        self.caller = Some(CurrentCall { reply_to, confirms });
        self.advance(Input::Called(call), server, ctx);
    }

    fn watch_lag(&mut self, since: TxId, ctx: &mut Ctx<'_>) {
        let is_hidden =
            since == self.journal.highest().plus(1) && Some(since) <= self.journal.committed();
        if is_hidden && self.lag.on_hidden_edit(since, ctx.now().monotonic) {
            let name = tracepoints::STALLS_READER.event_name();
            ctx.record(HistoryEvent::Noted { name, fields: [since.0, 0, 0, 0] });
        }
    }

    /// Resumes the current call after a disk operation.
    pub(super) fn on_disk(&mut self, ok: bool, server: &Server, ctx: &mut Ctx<'_>) {
        if let Some((start, edits)) = self.storage.on_disk(ok, ctx) {
            self.journal.recount(start, edits);
        }
        self.advance(Input::Stored { ok }, server, ctx);
    }

    /// Resumes the current call once a download has been synced or has failed.
    #[cold]
    pub(super) fn on_download_finished(
        &mut self,
        succeeded: bool,
        server: &Server,
        ctx: &mut Ctx<'_>,
    ) {
        let edits = self.storage.end_download(succeeded, ctx);
        self.advance(Input::Downloaded { edits }, server, ctx);
    }

    /// One step of the call that holds the monitor.
    #[inline(always)]
    fn advance(&mut self, input: Input<Edit>, server: &Server, ctx: &mut Ctx<'_>) {
        let LoadedJournal { monitor, ref mut journal, ref mut storage, ref mut caller, .. } = *self;
        let checks = &mut self.checks;
        checks.on_input(&input);
        journal.step(input, &mut EffectSink { monitor, checks, caller, storage, server, ctx });
    }

    /// Installs the syncer's download as a finalized segment. Returns false if the journal rejects
    /// it.
    pub(super) fn take_synced(&mut self, segment: SegmentState, ctx: &mut Ctx<'_>) -> bool {
        let taken = self.journal.take_synced(segment.start, segment.end);
        if mutation!("journalnode/discard-fetched-segment", taken, false) {
            self.storage.take_synced(segment, self.journal.promised(), ctx);
        } else {
            ctx.remove(self.storage.files.synced(segment.start));
        }
        taken
    }
}

/// Executes the journal's effects during one step.
struct EffectSink<'a, 'c> {
    monitor: Resource,
    checks: &'a mut ActionChecks,
    caller: &'a mut Option<CurrentCall>,
    storage: &'a mut Storage,
    server: &'a Server,
    ctx: &'a mut Ctx<'c>,
}

impl EffectSink<'_, '_> {
    #[inline(always)]
    fn respond(&mut self, reply: Reply<Edit>) {
        let CurrentCall { reply_to, confirms } =
            self.caller.take().expect("a call holds the monitor");
        if let (Some((epoch, last)), Ok(_)) = (confirms, &reply) {
            let (resource, term) = (self.storage.resource, Term(epoch.0));
            self.ctx.record(HistoryEvent::Confirmed { resource, term, position: Position(last.0) });
        }
        if let Err(Refusal::EpochBelowPromise { promised }) = reply {
            let fields = [promised.0, 0, 0, 0];
            self.ctx.record(HistoryEvent::Noted {
                name: tracepoints::REFUSED_EPOCH.event_name(),
                fields,
            });
        } else if let Err(Refusal::SegmentsOverlap) = reply {
            let name = tracepoints::INVALID_MANIFEST.event_name();
            self.ctx.record(HistoryEvent::Noted { name, fields: [0; 4] });
        }
        self.ctx.meter(|meters| super::metrics::on_reply(meters, self.storage.resource, &reply));
        self.server.reply(reply_to, Ok(reply), self.ctx);
        self.ctx.release(self.monitor);
        self.server.free_handler(self.ctx);
    }
}

impl Sink<Effect<Edit>> for EffectSink<'_, '_> {
    #[inline(always)]
    fn ask(&mut self, ask: Effect<Edit>) {
        self.ctx.check(self.checks.on_effect(&ask));
        if let Some(reply) = self.storage.perform(ask, self.ctx) {
            self.respond(reply);
        }
    }

    #[inline(always)]
    fn invariant(&mut self, name: &'static str, holds: bool) {
        self.ctx.invariant(name, holds);
    }
}
