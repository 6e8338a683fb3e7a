//! Held journal: one journal of a JournalNode with its monitor, its storage and its syncer.
//!
//! Here: the call that holds the monitor, from its grant to its answer.
//! Never here: guards and decisions (`protocols::qjm`); files (`storage`); connections.
//! Modelled on: Hadoop `qjournal/server/Journal.java` as an object with a monitor (3.4.1).

use std::sync::Arc;

use super::options::{JournalSetup, Options};
use super::storage::Storage;
use super::syncer::Syncer;
use super::{FOUND, marks};
use crate::clients::hadoop_ipc::server::{IpcServer, ReplyTo};
use crate::engine::ctx::Ctx;
use crate::engine::process::Resource;
use crate::history::{Fact, Position, Term};
use crate::mutation;
use crate::protocols::namenode::edit::Edit;
use crate::protocols::qjm::journal::{Ask, Input, Journal};
use crate::protocols::qjm::{Call, Epoch, Refusal, Reply, SegmentState, TxId};
use crate::protocols::{Outbox, Sink};
use crate::systems::hdfs::api::qjournal::QJournal;

type Server = IpcServer<QJournal>;

/// The call that holds the monitor.
#[derive(Clone, Copy)]
struct Caller {
    reply_to: ReplyTo,
    /// What a success would tell the writer: that edits are safe here up to this one.
    confirms: Option<(Epoch, TxId)>,
}

/// One journal of this process.
#[derive(Clone)]
pub(super) struct Held {
    /// `synchronized (Journal)`: held from the grant to the answer.
    pub(super) monitor: Resource,
    pub(super) journal: Journal<Edit>,
    pub(super) storage: Storage,
    pub(super) syncer: Syncer,
    caller: Option<Caller>,
    /// The segment that the start has found and syncs.
    found: Option<TxId>,
}

impl Held {
    /// `getOrCreateJournal`: reads the storage and looks for its last edit.
    #[cold]
    pub(super) fn load(setup: &JournalSetup, options: &Arc<Options>, ctx: &mut Ctx<'_>) -> Held {
        let mut storage = Storage::new(setup, Arc::clone(options));
        let mut out = Outbox::default();
        let journal = Journal::recovered(options.settings, storage.files.read(ctx), &mut out);
        let monitor = ctx.lock("Journal");
        for ask in out.effects {
            assert!(storage.perform(ask, ctx).is_none(), "nobody called yet");
        }
        let latest = journal.segments().latest().filter(|_| options.settings.rules.syncs_at_start);
        if let Some(latest) = latest {
            ctx.sync(storage.files.log(&latest), storage.tag(FOUND));
        }
        let (syncer, found) = (Syncer::new(setup.peers.clone()), latest.map(|file| file.start));
        Held { monitor, journal, storage, syncer, caller: None, found }
    }

    /// The sync of the start has succeeded.
    #[cold]
    pub(super) fn on_found_synced(&mut self) {
        self.journal.found_is_synced(self.found.take().expect("a start syncs once"));
    }

    /// A call has the monitor.
    #[inline(always)]
    pub(super) fn called(
        &mut self,
        (call, reply_to): (Call<Edit>, ReplyTo),
        server: &Server,
        ctx: &mut Ctx<'_>,
    ) {
        let mut confirms = None;
        if let Call::Journal { info, edits, .. } = &call {
            // What a quorum has already is not synced by those who come late with it.
            let new = edits.last().filter(|edit| info.committed < Some(TxId(edit.txid)));
            confirms = new.map(|edit| (info.epoch, TxId(edit.txid)));
        }
        self.caller = Some(Caller { reply_to, confirms });
        self.advance(Input::Called(call), server, ctx);
    }

    /// The local disk has, or has not, done what the call waits for.
    pub(super) fn on_disk(&mut self, ok: bool, server: &Server, ctx: &mut Ctx<'_>) {
        if let Some((start, edits)) = self.storage.on_disk(ok, ctx) {
            self.journal.recount(start, edits);
        }
        self.advance(Input::Stored { ok }, server, ctx);
    }

    /// The download is there and synced, or did not come.
    #[cold]
    pub(super) fn downloaded(&mut self, came: bool, server: &Server, ctx: &mut Ctx<'_>) {
        let edits = self.storage.end_download(came, ctx);
        self.advance(Input::Downloaded { edits }, server, ctx);
    }

    /// One step of the call that holds the monitor.
    #[inline(always)]
    fn advance(&mut self, input: Input<Edit>, server: &Server, ctx: &mut Ctx<'_>) {
        let Held { monitor, ref mut journal, ref mut storage, ref mut caller, .. } = *self;
        journal.step(input, &mut Serving { monitor, caller, storage, server, ctx });
    }

    /// The syncer's download becomes a finalized segment, if the journal lets it.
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

/// Does what the journal asks for during one step of a call.
struct Serving<'a, 'c> {
    monitor: Resource,
    caller: &'a mut Option<Caller>,
    storage: &'a mut Storage,
    server: &'a Server,
    ctx: &'a mut Ctx<'c>,
}

impl Serving<'_, '_> {
    #[inline(always)]
    fn answer(&mut self, reply: Reply<Edit>) {
        let Caller { reply_to, confirms } = self.caller.take().expect("a call holds the monitor");
        if let (Some((epoch, last)), Ok(_)) = (confirms, &reply) {
            let (resource, term) = (self.storage.resource, Term(epoch.0));
            self.ctx.note(Fact::Confirmed { resource, term, position: Position(last.0) });
        }
        if let Err(Refusal::EpochBelowPromise { promised }) = reply {
            let fields = [promised.0, 0, 0, 0];
            self.ctx.note(Fact::Noted { name: marks::REFUSED_EPOCH.note(), fields });
        }
        self.server.reply(reply_to, Ok(reply), self.ctx);
        self.ctx.release(self.monitor);
        self.server.free_handler(self.ctx);
    }
}

impl Sink<Ask<Edit>> for Serving<'_, '_> {
    #[inline(always)]
    fn ask(&mut self, ask: Ask<Edit>) {
        if let Some(reply) = self.storage.perform(ask, self.ctx) {
            self.answer(reply);
        }
    }

    #[inline(always)]
    fn invariant(&mut self, name: &'static str, holds: bool) {
        self.ctx.invariant(name, holds);
    }
}
