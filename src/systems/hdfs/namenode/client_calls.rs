//! Client calls: from a handler through the namesystem lock to the answer.
//!
//! Here: the checks before and after the lock, execution, the edit, group commit, the answer.
//! Never here: what an operation does to the tree (`protocols::namenode::namespace`).
//! Modelled on: Hadoop `NameNodeRpcServer`, `FSNamesystem.mkdirs/startFile/delete/renameTo`,
//! `FSEditLogAsync` (3.4.1).

use super::blocks::Blocks;
use super::journals::Work;
use super::options::EDITS_PER_CALL_MAX;
use super::procedures::ProcedureId;
use super::shared_journal::{FlushBatch, SharedJournal};
use super::{NameNode, ROLE_ACTIVE, marks, tags};
use crate::clients::hadoop_ipc::RemoteException;
use crate::clients::hadoop_ipc::server::{Incoming, ReplyTo};
use crate::clients::retry::MethodClass;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{ContentHash, Fact, Position};
use crate::mutation;
use crate::protocols::namenode::edit::{Edit, EditOp};
use crate::protocols::namenode::edit_log::QueueFull;
use crate::protocols::namenode::leases::Holder;
use crate::protocols::namenode::namespace::{Change, Inode, Kind, Name, ROOT, Refusal};
use crate::protocols::namenode::retry_cache::{Admission, CallKey};
use crate::protocols::namenode::snapshots::Changed;
use crate::protocols::namenode::transition::{HaState, StepOutcome};
use crate::systems::hdfs::api::client_namenode::{
    ClientNamenode, ClientRequest, ClientResponse, FILE_ALREADY_EXISTS, FILE_NOT_FOUND, FilePath,
    FileStatus, LISTING_LIMIT, LocatedBlock, NO_DATANODE, SAFE_MODE,
};

pub(super) type Answer = Result<ClientResponse, RemoteException>;

/// A call between its handler and its answer.
#[derive(Clone, Debug)]
pub(super) struct ClientCall {
    reply_to: ReplyTo,
    /// Its place in the retry cache, if it may be executed at most once.
    key: Option<CallKey>,
    from: ProcessId,
    /// Its library: who holds the files that it opens.
    client: u64,
    request: ClientRequest,
    /// Another copy of it is being executed.
    waits_for_twin: bool,
}

/// Whom to tell when an edit is durable.
#[derive(Clone, Debug)]
pub(super) enum Waiter {
    /// A client: its answer was postponed. A call that must not be repeated stands at some edit.
    Client {
        reply_to: ReplyTo,
        call: Option<(CallKey, u64)>,
        answer: ClientResponse,
        txid: u64,
        content: u64,
    },
    /// A client whose answer may show what is not durable yet.
    Onlooker { reply_to: ReplyTo, answer: Answer },
    /// A transition or roll that waits for all before it.
    Procedure(ProcedureId),
}

pub(super) const fn path(of: FilePath) -> [Name; 2] {
    [Name(of.directory), Name(of.name)]
}

fn status(of: Inode) -> FileStatus {
    // What is still being written has not its length yet.
    let content = if of.kind == (Kind::File { complete: false }) { 0 } else { of.content };
    FileStatus { directory: of.kind == Kind::Directory, content: ContentHash(content) }
}

fn listing(entries: Vec<(Name, Inode)>, more: bool) -> ClientResponse {
    let entries = entries.into_iter().map(|(name, inode)| (name.0, status(inode)));
    ClientResponse::Listing { entries: entries.collect(), more }
}

/// What the retry cache keeps of an answer.
fn payload(answer: &ClientResponse) -> Option<u64> {
    match answer {
        ClientResponse::Done(done) => Some(u64::from(*done)),
        ClientResponse::FileInfo(_)
        | ClientResponse::Listing { .. }
        | ClientResponse::Located(_)
        | ClientResponse::GenerationStamp(_)
        | ClientResponse::Difference(_)
        | ClientResponse::State(_)
        | ClientResponse::Locations(_) => None,
    }
}

pub(super) const fn exception(of: Refusal) -> RemoteException {
    RemoteException::Other(match of {
        Refusal::NotFound => FILE_NOT_FOUND,
        Refusal::AlreadyExists => FILE_ALREADY_EXISTS,
        Refusal::ParentNotDirectory => "ParentNotDirectoryException",
        Refusal::NotEmpty => "PathIsNotEmptyDirectoryException",
        Refusal::NotUnderConstruction => "LeaseExpiredException",
        Refusal::IntoItself => "IOException",
    })
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// A handler has taken a call: what is decided without the lock.
    pub(super) fn on_client_call(&mut self, call: Incoming<ClientNamenode>, ctx: &mut Ctx<'_>) {
        ctx.work(self.options.costs.call);
        if self.aligns(&call, ctx) {
            return;
        }
        let rules = self.options.rules;
        if let Err(refused) = self.check_request(&call.request)
            && (rules.checks_role_first || self.state == HaState::Initializing)
        {
            return self.answer_now(call.reply_to, Err(refused), ctx);
        }
        let once = call.request.class() == MethodClass::AtMostOnce
            && (rules.deletes_once || !matches!(call.request, ClientRequest::Delete { .. }));
        let key =
            once.then(|| CallKey { client: call.client.0, call: u64::from(call.attempt.call.0) });
        self.calls_last += 1;
        let id = self.calls_last;
        let Incoming { reply_to, from, client, request, .. } = call;
        let (client, waits_for_twin) = (client.0, false);
        self.calls.insert(id, ClientCall { reply_to, key, from, client, request, waits_for_twin });
        self.admit_once(id, ctx);
    }

    /// `checkOperation`: both before and under the lock.
    fn check_request(&self, request: &ClientRequest) -> Result<(), RemoteException> {
        let allows_stale_reads = self.state == HaState::Observer;
        if allows_stale_reads && request.is_coordinated() { Ok(()) } else { self.check_operation() }
    }

    /// The same of what only an active NameNode does.
    pub(super) fn check_operation(&self) -> Result<(), RemoteException> {
        match self.state {
            HaState::Initializing => Err(RemoteException::Retriable),
            HaState::Standby => Err(RemoteException::Standby),
            HaState::Observer => Err(RemoteException::ObserverRetryOnActive),
            HaState::Active => Ok(()),
        }
    }

    /// `checkNameNodeSafeMode`: in startup safe mode an HA client shall come again.
    pub(super) fn check_safe_mode(&self) -> Result<(), RemoteException> {
        if self.safe_mode.is_on() && self.ha_enabled() {
            Err(RemoteException::Retriable)
        } else if self.safe_mode.is_on()
            || mutation!("namenode/ignore-full-disk", self.low_on_space, false)
        {
            Err(RemoteException::Other(SAFE_MODE))
        } else {
            Ok(())
        }
    }

    /// `checkBlockLocationsInSafeMode`, `checkBlockLocationsWhenObserver`, of a block that lies
    /// nowhere: DataNodes may not have reported yet.
    fn check_block_locations(&self) -> Result<(), RemoteException> {
        self.check_safe_mode()?;
        if self.state == HaState::Observer { self.check_operation() } else { Ok(()) }
    }

    /// The retry cache decides whether the call is executed.
    fn admit_once(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let call = self.calls.get_mut(&id).expect("a parked call");
        let admission = match call.key {
            Some(key) => self.retry_cache.admit(key, ctx.now().monotonic),
            None => Admission::Execute,
        };
        call.waits_for_twin = admission == Admission::Wait;
        match admission {
            Admission::Execute => {
                let tag = Tag::with(tags::CALL_LOCK, id);
                if call.request.is_write() {
                    ctx.acquire(self.threads().namesystem, tag);
                } else {
                    ctx.acquire_shared(self.threads().namesystem, tag);
                }
            }
            Admission::Answer { payload } => {
                let call = self.calls.remove(&id).expect("a parked call");
                self.answer_again(call.reply_to, Ok(ClientResponse::Done(payload != 0)), ctx);
            }
            Admission::Wait => {}
        }
    }

    /// The lock is held: the state may have changed meanwhile.
    pub(super) fn on_call_locked(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let call = self.calls.get(&id).expect("a parked call");
        let write = call.request.is_write();
        if let Err(refused) = self.check_request(&call.request)
            && self.options.rules.checks_role_again
        {
            return self.end_call(id, Err(refused), ctx);
        }
        if !write {
            let (request, from) = (call.request, call.from);
            ctx.work_on(self.options.costs.read);
            let answer = self.read((request, from), id, ctx);
            if let ClientResponse::Locations(Some(blocks)) = &answer
                && blocks.iter().any(|block| block.nodes.is_empty())
                && let Err(refused) = self.check_block_locations()
            {
                return self.end_call(id, Err(refused), ctx);
            }
            self.tell_served(ctx);
            return self.end_call(id, Ok(answer), ctx);
        }
        // A transition holds the retry cache's lock, too: a repeat that came during the promotion
        // finds what the catch-up has replayed.
        if let Some(payload) = call.key.and_then(|key| self.retry_cache.answered(key)) {
            return self.end_call(id, Ok(ClientResponse::Done(payload != 0)), ctx);
        }
        if let Err(refused) = self.check_safe_mode() {
            return self.end_call(id, Err(refused), ctx);
        }
        if self.edit_log.as_ref().is_none_or(|log| log.has_room(EDITS_PER_CALL_MAX)) {
            self.execute(id, ctx);
        } else {
            self.blocked.push_back(id); // with the lock, until a flush has ended
        }
    }

    fn read(
        &mut self,
        (request, from): (ClientRequest, ProcessId),
        id: u64,
        ctx: &Ctx<'_>,
    ) -> ClientResponse {
        match request {
            ClientRequest::GetBlockLocations { path: at, snapshot } => {
                let file = match snapshot {
                    Some(snapshot) => self.namespace.lookup_in(snapshot, &path(at)),
                    None => self.namespace.lookup(&path(at)),
                };
                let namespace = (&self.namespace, id);
                let located = |blocks: &Blocks| blocks.locations(file?, from, namespace, ctx);
                ClientResponse::Locations(self.blocks.as_ref().and_then(located))
            }
            ClientRequest::GetAdditionalDatanode { existing, excluded } => {
                let blocks = self.blocks.as_mut();
                let nodes = blocks.map(|blocks| blocks.additional(existing, excluded, ctx));
                let (pool, block, generation) = Default::default();
                let nodes = nodes.unwrap_or_default();
                ClientResponse::Located(LocatedBlock { pool, block, generation, nodes })
            }
            ClientRequest::GetFileInfo { path: at } => {
                ClientResponse::FileInfo(self.namespace.lookup(&path(at)).map(status))
            }
            ClientRequest::GetListing { directory, after } => {
                let found = self.namespace.lookup(&[Name(directory)]);
                let (entries, more) = found.map_or((Vec::new(), false), |inode| {
                    self.namespace.list(inode.id, after.map(Name), LISTING_LIMIT)
                });
                listing(entries, more)
            }
            ClientRequest::ListTrash { directory } => {
                listing(self.namespace.trash_of(Name(directory)), false)
            }
            ClientRequest::Msync => ClientResponse::Done(true),
            ClientRequest::GetSnapshotListing => {
                let root = Inode { id: ROOT, kind: Kind::Directory, content: 0 };
                let snapshots = self.namespace.snapshots().into_iter();
                listing(snapshots.map(|name| (Name(name), root)).collect(), false)
            }
            ClientRequest::GetSnapshotDiffReport { from, to } => {
                let changed = self.namespace.changed_between(from, to);
                let told = |one: Changed| {
                    let [Name(directory), Name(name)] = one.path;
                    (FilePath { directory, name }, one.now.map(status))
                };
                let changed = changed.map(|all| all.into_iter().map(told).collect());
                ClientResponse::Difference(changed)
            }
            ClientRequest::Mkdirs { .. }
            | ClientRequest::Create { .. }
            | ClientRequest::Delete { .. }
            | ClientRequest::MoveToTrash { .. }
            | ClientRequest::Rename { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::AddBlock { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::Complete { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::GetHaServiceState
            | ClientRequest::RenewLease => unreachable!("not a read"),
        }
    }

    /// Changes the tree and queues the edits, under the lock.
    fn execute(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        ctx.work_on(self.options.costs.write);
        let ClientCall { reply_to, key, from, client, request, .. } =
            *self.calls.get(&id).expect("it holds the lock");
        match self.change(request, (from, client), ctx) {
            Ok(answer) if self.scratch.is_empty() => self.end_call(id, Ok(answer), ctx),
            Ok(_) if self.edit_log.is_none() => {
                ctx.invariant("model/namenode-logs-its-changes", false);
                self.end_call(id, Err(RemoteException::Other("NullPointerException")), ctx);
            }
            Ok(answer) => {
                let payload = payload(&answer);
                self.log_changes(reply_to, key, answer, ctx.now().monotonic);
                self.calls.remove(&id);
                self.finish_once(key, payload, ctx);
                ctx.release(self.threads().namesystem);
                if self.options.asynclogging {
                    ctx.release(self.threads().handlers); // the answer is the sync thread's
                }
                self.wake_sync_thread(ctx);
            }
            Err(refused) => self.end_call(id, Err(refused), ctx),
        }
    }

    fn change(
        &mut self,
        request: ClientRequest,
        (from, client): (ProcessId, u64),
        ctx: &Ctx<'_>,
    ) -> Answer {
        let (tree, scratch) = (&mut self.namespace, &mut self.scratch);
        scratch.clear();
        let mut log = |change| scratch.push(change);
        let done = match request {
            ClientRequest::Mkdirs { path: at, content } => {
                tree.mkdirs(&path(at), content.0, log).map(|_| true)
            }
            ClientRequest::Create { path: at, content } => {
                let created = tree.create(&path(at), content.0, false, &mut log);
                created.and_then(|_| tree.complete(&path(at), log)).map(|()| true)
            }
            ClientRequest::Delete { path: at } => tree.delete(&path(at), true, log),
            ClientRequest::MoveToTrash { path: at } => tree.move_to_trash(path(at), log),
            ClientRequest::Rename { from, to } => {
                tree.rename(&path(from), &path(to), log).map(|()| true)
            }
            ClientRequest::StartFile { path: at, content } => {
                tree.create(&path(at), content.0, false, log).map(|_| true)
            }
            ClientRequest::CreateSnapshot { snapshot } => {
                tree.create_snapshot(snapshot, log).map(|()| true)
            }
            ClientRequest::DeleteSnapshot { snapshot } => {
                tree.delete_snapshot(snapshot, log).map(|()| true)
            }
            ClientRequest::SetReplication { path: at, copies } => {
                self.blocks.as_ref().map_or(Ok(()), |blocks| blocks.verify_replication(copies))?;
                Ok(tree.set_replication(&path(at), copies, log))
            }
            ClientRequest::RenewLease => {
                if let Some(blocks) = &mut self.blocks {
                    blocks.renew_lease(client, ctx);
                }
                Ok(true)
            }
            ClientRequest::AddBlock { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::Complete { .. } => {
                let blocks = self.blocks.as_mut().ok_or(RemoteException::Other(NO_DATANODE))?;
                return blocks.change(tree, (request, from, Holder(client)), &mut log, ctx);
            }
            ClientRequest::GetFileInfo { .. }
            | ClientRequest::GetListing { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::Msync
            | ClientRequest::GetHaServiceState
            | ClientRequest::GetBlockLocations { .. } => unreachable!("not a write"),
        };
        done.map(ClientResponse::Done).map_err(exception)
    }

    /// One edit for each change; the first names the call (of a creation `OP_ADD` does), the last
    /// has the answer wait for it.
    #[inline]
    fn log_changes(
        &mut self,
        reply_to: ReplyTo,
        key: Option<CallKey>,
        answer: ClientResponse,
        now: Monotonic,
    ) {
        for at in 0..self.scratch.len() {
            self.change_blocks(self.scratch[at], key, now);
        }
        let mut answer = Some(answer);
        let log = self.edit_log.as_mut().expect("an active NameNode writes");
        // `logOpenFile` names the call, and so who holds the lease; its directories do not.
        let named = self.scratch.iter().position(|change| matches!(change, Change::Add { .. }));
        let (count, named) = (self.scratch.len(), named.unwrap_or(0));
        let named_txid = log.last() + 1 + named as u64;
        for (at, change) in self.scratch.drain(..).enumerate() {
            let call = key.filter(|_| at == named);
            let edit = Edit::new(log.last() + 1, EditOp::Change(change), call);
            let waiter = (at + 1 == count).then(|| {
                let (txid, content) = (edit.txid, edit.content());
                let call = key.map(|key| (key, named_txid));
                let answer = answer.take().expect("one edit is the last");
                Waiter::Client { reply_to, call, answer, txid, content }
            });
            let queued = log.enqueue(edit.bytes(), waiter, |_| edit);
            assert_ne!(queued, Err(QueueFull), "room was asked for");
        }
        self.last_applied = log.last();
    }

    /// A call ends under the lock without an edit.
    fn end_call(&mut self, id: u64, answer: Answer, ctx: &mut Ctx<'_>) {
        let call = self.calls.remove(&id).expect("it held the lock");
        if call.request.is_write() {
            ctx.release(self.threads().namesystem);
        } else {
            ctx.release_shared(self.threads().namesystem);
        }
        let payload = answer.as_ref().ok().and_then(payload);
        self.finish_once(call.key, payload, ctx);
        self.answer_again(call.reply_to, answer, ctx);
    }

    /// An answer that logs nothing: what it tells of may still be under way to the journals.
    fn answer_again(&mut self, reply_to: ReplyTo, answer: Answer, ctx: &mut Ctx<'_>) {
        match self.edit_log.as_mut().filter(|log| log.synced() < log.last()) {
            Some(log) if self.options.rules.shows_durable_only => {
                log.barrier(Waiter::Onlooker { reply_to, answer });
                self.wake_sync_thread(ctx);
            }
            _ => self.answer_now(reply_to, answer, ctx),
        }
    }

    /// The retry cache learns the outcome; copies that waited look again.
    #[inline]
    fn finish_once(&mut self, key: Option<CallKey>, payload: Option<u64>, ctx: &mut Ctx<'_>) {
        let Some(key) = key else { return };
        self.retry_cache.finish(key, payload);
        let twins: Vec<u64> = self
            .calls
            .iter()
            .filter(|(_, call)| call.waits_for_twin && call.key == Some(key))
            .map(|(id, _)| *id)
            .collect();
        for twin in twins {
            self.admit_once(twin, ctx);
        }
    }

    pub(super) fn answer_now(&mut self, to: ReplyTo, answer: Answer, ctx: &mut Ctx<'_>) {
        let server = self.client_server.as_ref().expect("a call came in");
        server.reply_gated(to, (answer, self.state_id()), ROLE_ACTIVE, ctx);
        server.free_handler(ctx);
    }

    /// Who queues an edit wakes the sync thread if it sleeps. On a busy machine others queue more
    /// until it runs; all of that is one batch.
    pub(super) fn wake_sync_thread(&mut self, ctx: &mut Ctx<'_>) {
        let flushes = self.edit_log.as_ref().is_some_and(|log| log.is_flushing());
        if flushes || self.sync_thread_wakes {
            return;
        }
        let wait = ctx.stretched(SimDuration::ZERO);
        if wait.is_zero() {
            return self.sync_edits(ctx);
        }
        self.sync_thread_wakes = true;
        ctx.arm(wait, Tag::new(tags::SYNC_THREAD));
    }

    pub(super) fn on_sync_thread_awake(&mut self, ctx: &mut Ctx<'_>) {
        self.sync_thread_wakes = false;
        self.sync_edits(ctx);
    }

    /// The sync thread: if it is idle, takes what is queued and flushes it.
    pub(super) fn sync_edits(&mut self, ctx: &mut Ctx<'_>) {
        // `JournalSet` syncs if any of its streams asks for it.
        let is_asked = self.options.rules.quorum_forces_sync || 0 < self.journals.local_dirs();
        let capacity = if is_asked { self.options.buffer_capacity } else { u64::MAX };
        while let Some(batch) = self.edit_log.as_mut().and_then(|log| log.take_batch(capacity)) {
            if batch.edits.is_empty() {
                self.answer_flushed(ctx); // a barrier with nothing before it
                continue;
            }
            let log = self.edit_log.as_ref().expect("it gave a batch");
            let segment = log.segment_first().expect("edits go to an open segment");
            ctx.mark(const { marks::FLUSHING.mark() });
            let work =
                FlushBatch { segment, first: batch.first, edits: batch.edits, bytes: batch.bytes };
            let ended = self.journals.begin(Work::Flush(work), ctx);
            return self.on_journals(ended, ctx);
        }
    }

    /// Every journal that counts has the batch.
    pub(super) fn on_flushed(&mut self, ctx: &mut Ctx<'_>) {
        ctx.mark(const { marks::FLUSHED.mark() });
        self.answer_flushed(ctx);
        self.sync_edits(ctx);
        if let Some(id) = self.blocked.pop_front() {
            self.on_call_locked(id, ctx);
        }
    }

    fn answer_flushed(&mut self, ctx: &mut Ctx<'_>) {
        let waiters = self.edit_log.as_mut().expect("it was flushed").flushed();
        let (resource, term) = (self.setup.resource, self.log_term());
        for waiter in waiters {
            match waiter {
                Waiter::Client { reply_to, call, answer, txid, content } => {
                    let (position, content) = (Position(txid), ContentHash(content));
                    ctx.note(Fact::Acknowledged { resource, term, position, content });
                    self.tell_executed(call, ctx);
                    let server = self.client_server.as_ref().expect("a call came in");
                    server.reply_gated(reply_to, (Ok(answer), self.state_id()), ROLE_ACTIVE, ctx);
                    if !self.options.asynclogging {
                        server.free_handler(ctx); // it waited in logSync itself
                    }
                }
                Waiter::Onlooker { reply_to, answer } => self.answer_now(reply_to, answer, ctx),
                Waiter::Procedure(procedure) => {
                    self.step_ended_of(procedure, StepOutcome::Done, ctx);
                }
            }
        }
    }
}
