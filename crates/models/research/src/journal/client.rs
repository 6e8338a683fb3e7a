//! The NameNode's side of a replicated [`EditLog`](super::edit_log::EditLog).
//!
//! It uses QJM's timeouts, so that designs differ only in the replication protocol.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, SimDuration, Tag, Timer};
use hadr_core::history::{HistoryEvent, ResourceName, Term};
use hadr_core::model::{Build, EventSpec, Placed, TracepointSpec};
use hadr_hdfs::custom_journal::{BoxedJournal, FIRST_TAG};
use hadr_hdfs::journal_roles::shared_log;
use hadr_hdfs::keys;
use hadr_hdfs::namenode::shared_journal::{
    FlushBatch, JournalEvent, Selection, SharedJournal, Stream,
};
use hadr_hdfs::protocol::namenode::edit::Edit;

use super::edit_log::{Op, Reply, Request, RequestId, Thread};
use super::{members, record};

const RETRY: u32 = FIRST_TAG;
const SIGNED: u32 = FIRST_TAG + 1;
const VERIFIED: u32 = FIRST_TAG + 2;
const RETRY_INTERVAL: SimDuration = SimDuration::from_millis(500);

pub(crate) const RECOVERED: TracepointSpec = TracepointSpec {
    name: "journal/recovered",
    ends_phase: Some("journal recovery"),
    meaning: "a NameNode has established its epoch in a PBFT or cache journal",
};
const FAILED: EventSpec = EventSpec {
    name: "journal/write-failed",
    phrase: "could not write to the journal ({0:timeout|the journal is in another epoch})",
    headline: true,
};
const OUT_OF_SYNC: EventSpec = EventSpec {
    name: "journal/out-of-sync",
    phrase: "had written up to txid {0}, but the journal ends at txid {1}",
    headline: true,
};
pub(crate) const EVENTS: [EventSpec; 2] = [FAILED, OUT_OF_SYNC];

/// What a connection event means to the client.
pub(crate) enum Received {
    Reply(RequestId, Reply),
    /// Requests in flight must be sent to another server.
    Redirect,
    Nothing,
    Unrelated,
}

/// Carries requests to the servers, and decides when a reply is valid.
pub(crate) trait Transport: Clone + Send + 'static {
    const SERVER_ROLE: &'static str;

    fn send(&mut self, request: &Request, ctx: &mut Ctx<'_>);
    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> Received;
    /// Called before an unanswered request is sent again.
    fn on_retry(&mut self, _ctx: &mut Ctx<'_>) {}
    /// CPU time to sign a request.
    fn sign_work(&self) -> SimDuration {
        SimDuration::ZERO
    }
    /// CPU time to verify the reply that completes a request.
    fn verify_work(&self) -> SimDuration {
        SimDuration::ZERO
    }
}

#[derive(Clone)]
struct Call {
    request: Request,
    /// Reduced by each retry interval. As in QJM, a pause of the NameNode does not count.
    time_left: SimDuration,
    timer: Timer,
    reply: Option<Reply>,
}

#[derive(Clone, Copy)]
struct Timeouts {
    get_epoch: SimDuration,
    new_epoch: SimDuration,
    start: SimDuration,
    write: SimDuration,
    finalize: SimDuration,
    read: SimDuration,
}

#[derive(Clone)]
struct Client<T> {
    transport: T,
    resource: ResourceName,
    timeouts: Timeouts,
    epoch: u64,
    requests: u64,
    /// The txid that the current write follows.
    written: u64,
    calls: OrdMap<Thread, Call>,
    selected: Arc<[Edit]>,
    events: VecDeque<JournalEvent>,
}

pub(crate) fn build<T: Transport>(
    transport: T,
    build: &mut Build<'_>,
    namenode: &Placed,
) -> Result<BoxedJournal, String> {
    let servers = |placed| members(T::SERVER_ROLE, placed, build.population);
    let mut namenodes = build.population.of_role(&namenode.role);
    if namenodes.any(|other| other.group != namenode.group && servers(other) == servers(namenode)) {
        return Err(format!(
            "nameservices cannot share the role {}; give each its own with `group`",
            T::SERVER_ROLE
        ));
    }
    let config = &namenode.config;
    Ok(BoxedJournal::new(Client {
        transport,
        resource: shared_log(build, namenode.group.as_deref()),
        timeouts: Timeouts {
            get_epoch: config.get(keys::DFS_QJOURNAL_GET_JOURNAL_STATE_TIMEOUT_MS),
            new_epoch: config.get(keys::DFS_QJOURNAL_NEW_EPOCH_TIMEOUT_MS),
            start: config.get(keys::DFS_QJOURNAL_START_SEGMENT_TIMEOUT_MS),
            write: config.get(keys::DFS_QJOURNAL_WRITE_TXNS_TIMEOUT_MS),
            finalize: config.get(keys::DFS_QJOURNAL_FINALIZE_SEGMENT_TIMEOUT_MS),
            read: config.get(keys::DFS_QJOURNAL_SELECT_INPUT_STREAMS_TIMEOUT_MS),
        },
        epoch: 0,
        requests: 0,
        written: 0,
        calls: OrdMap::new(),
        selected: Arc::default(),
        events: VecDeque::new(),
    }))
}

impl<T: Transport> Client<T> {
    fn call(&mut self, epoch: u64, op: Op, ctx: &mut Ctx<'_>) {
        let (thread, time_left) = match op {
            Op::GetEpoch => (Thread::Writer, self.timeouts.get_epoch),
            Op::NewEpoch => (Thread::Writer, self.timeouts.new_epoch),
            Op::StartSegment { .. } => (Thread::Writer, self.timeouts.start),
            Op::Append(_) => (Thread::Writer, self.timeouts.write),
            Op::Finalize { .. } => (Thread::Writer, self.timeouts.finalize),
            Op::Purge { .. } => (Thread::Purger, self.timeouts.write),
            Op::Read { .. } => (Thread::Reader, self.timeouts.read),
        };
        self.cancel(thread, ctx);
        self.requests += 1;
        let timestamp = u64::from(ctx.starts()) << 40 | self.requests;
        let request =
            Request { id: RequestId { client: (ctx.me(), thread), timestamp }, epoch, op };
        // `Ctx::work` would also delay the NameNode's other threads.
        let work = ctx.stretched(self.transport.sign_work());
        let timer = ctx.arm(work, Tag::with(SIGNED, timestamp));
        self.calls.insert(thread, Call { request, time_left, timer, reply: None });
    }

    fn cancel(&mut self, thread: Thread, ctx: &mut Ctx<'_>) {
        if let Some(call) = self.calls.remove(&thread) {
            ctx.cancel(call.timer);
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let found = self.calls.iter_mut().find(|(_, call)| call.request.id.timestamp == tag.arg);
        let Some((&thread, call)) = found else { return };
        if tag.kind == VERIFIED || call.time_left.is_zero() {
            let call = self.calls.remove(&thread).expect("the call was found");
            return match thread {
                Thread::Writer => self.on_written(&call, ctx),
                Thread::Reader => self.on_read(call.reply),
                Thread::Purger => {}
            };
        }
        if tag.kind == RETRY {
            self.transport.on_retry(ctx);
        }
        self.transport.send(&call.request, ctx);
        let wait = call.time_left.min(RETRY_INTERVAL);
        call.time_left = call.time_left - wait;
        call.timer = ctx.arm(wait, Tag::with(RETRY, tag.arg));
    }

    fn on_reply(&mut self, id: RequestId, reply: Reply, ctx: &mut Ctx<'_>) {
        let call = self.calls.get_mut(&id.client.1);
        if let Some(call) = call.filter(|call| call.request.id == id && call.reply.is_none()) {
            call.reply = Some(reply);
            let work = ctx.stretched(self.transport.verify_work());
            ctx.rearm(&mut call.timer, work, Tag::with(VERIFIED, id.timestamp));
        }
    }

    fn on_written(&mut self, call: &Call, ctx: &mut Ctx<'_>) {
        let result = match call.reply {
            Some(Reply::Epoch(epoch)) => return self.call(epoch + 1, Op::NewEpoch, ctx),
            Some(Reply::Done | Reply::Edits(_)) => Ok(()),
            Some(Reply::OutOfSync(end)) => {
                record(OUT_OF_SYNC, [self.written, end], ctx);
                Err("the journal is out of sync with the NameNode")
            }
            Some(Reply::WrongEpoch) => {
                record(FAILED, [1], ctx);
                Err("the journal is in another epoch")
            }
            None => {
                record(FAILED, [0], ctx);
                Err("timed out waiting for the journal")
            }
        };
        if let Err(error) = result {
            ctx.log_error(error);
        } else if call.request.op == Op::NewEpoch {
            self.epoch = call.request.epoch;
            ctx.record(HistoryEvent::TermBegun { resource: self.resource, term: Term(self.epoch) });
            ctx.tracepoint(RECOVERED.tracepoint());
        }
        self.events.push_back(JournalEvent::Ended(result));
    }

    fn on_read(&mut self, reply: Option<Reply>) {
        let Some(Reply::Edits(edits)) = reply else {
            return self
                .events
                .push_back(JournalEvent::Selected(Err("could not read the journal")));
        };
        let ends = edits.first().zip(edits.last());
        let stream = ends.map(|(first, last)| Stream {
            first: first.txid,
            last: last.txid,
            in_progress: true,
        });
        self.selected = edits;
        self.events.push_back(JournalEvent::Selected(Ok(Vec::from_iter(stream))));
    }
}

impl<T: Transport> SharedJournal for Client<T> {
    fn open_for_write(&mut self, ctx: &mut Ctx<'_>) {
        self.close_writer(ctx);
    }

    fn close_writer(&mut self, ctx: &mut Ctx<'_>) {
        self.epoch = 0;
        self.cancel(Thread::Writer, ctx);
    }

    fn recover(&mut self, ctx: &mut Ctx<'_>) {
        self.call(0, Op::GetEpoch, ctx);
    }

    fn term(&self) -> u64 {
        self.epoch
    }

    fn start_segment(&mut self, txid: u64, ctx: &mut Ctx<'_>) {
        self.written = txid - 1;
        self.call(self.epoch, Op::StartSegment { txid }, ctx);
    }

    fn flush(&mut self, batch: FlushBatch, ctx: &mut Ctx<'_>) {
        self.written = batch.first - 1;
        self.call(self.epoch, Op::Append(batch.edits), ctx);
    }

    fn finalize(&mut self, _first: u64, last: u64, ctx: &mut Ctx<'_>) {
        self.written = last;
        self.call(self.epoch, Op::Finalize { last }, ctx);
    }

    fn purge(&mut self, min: u64, ctx: &mut Ctx<'_>) {
        self.call(self.epoch, Op::Purge { min }, ctx);
    }

    fn select(&mut self, Selection { from, in_progress_ok, .. }: Selection, ctx: &mut Ctx<'_>) {
        self.call(0, Op::Read { from, in_progress_ok }, ctx);
    }

    fn fetch(&mut self, _stream: Stream, _ctx: &mut Ctx<'_>) {
        self.events.push_back(JournalEvent::Fetched(Ok(std::mem::take(&mut self.selected))));
    }

    fn cancel_read(&mut self, ctx: &mut Ctx<'_>) {
        self.cancel(Thread::Reader, ctx);
        self.events.retain(|event| matches!(event, JournalEvent::Ended(_)));
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        if let Input::Timer(tag @ Tag { kind: RETRY..=VERIFIED, .. }) = input {
            self.on_timer(tag, ctx);
            return true;
        }
        let Input::Connection(conn, event) = input else { return false };
        match self.transport.on_connection(conn, event, ctx) {
            Received::Reply(id, reply) => self.on_reply(id, reply, ctx),
            Received::Redirect => {
                self.calls.values().for_each(|call| self.transport.send(&call.request, ctx));
            }
            Received::Nothing => {}
            Received::Unrelated => return false,
        }
        true
    }

    fn event(&mut self) -> Option<JournalEvent> {
        self.events.pop_front()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            RETRY => Some("journal retry interval"),
            SIGNED => Some("journal request"),
            VERIFIED => Some("journal reply"),
            _ => None,
        }
    }
}
