//! Conditional writes and reads on a few keys that all clients share, as in Jepsen's etcd tests.
//!
//! A response's revision is its position, so the `session/` properties apply as well as
//! `service/linearizable`.

mod watch;

use hadr_core::engine::digest::name_hash;
use hadr_core::engine::{Ctx, Input, Process, Purpose, SimDuration, Tag, below};
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, Outcome, Position, SessionName,
};
use hadr_core::model::{Build, Operation, Operations, Placed};
use watch::WatchCheck;

use crate::api::{Error, Key, KeyValue, Reply, Request, Response, Service};
use crate::client_lib::Client;
use crate::system::{AUDIT_ENDED, SHARED, record};
use crate::workload::{Command, Token, operations_of};

const OPERATION: Purpose = Purpose::named("etcd/shared-operation");
const REWATCH: u32 = 1;
const REWATCH_DELAY: SimDuration = SimDuration::from_secs(1);
/// Few, so that clients contend. Their IDs start at 1, below those of the other workloads' writes.
const KEYS: usize = 3;

/// An operation in flight.
#[derive(Clone, Copy)]
struct Call {
    index: usize,
    action: Action,
}

#[derive(Clone)]
struct SharedClient<S> {
    /// The token of the watch is `None`.
    client: Client<S, Token>,
    prefix: u32,
    timeout: SimDuration,
    /// Tells the keys of different clusters apart in the history.
    cluster: u64,
    operations: Operations,
    /// By thread.
    calls: Vec<Option<Call>>,
    /// The `mod_revision` that this client last saw for each key, or 0 if it was absent.
    revisions: [u64; KEYS],
    /// `None` for Kubernetes, whose modelled watch cache has no ConfigMaps.
    watch: Option<WatchCheck>,
}

pub(crate) fn build<S: Service>(
    client: Client<S, Token>,
    prefix: u32,
    timeout: SimDuration,
    build: &mut Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let (_, operations) = operations_of(build, placed, false)?;
    let load = placed.load.as_ref().expect("a client with operations has a workload");
    let members = build.population.serving_or_first(crate::system::ETCD, placed.group.as_deref());
    Ok(Box::new(SharedClient {
        client,
        prefix,
        timeout,
        cluster: members.first().map_or(0, |member| name_hash(&member.name)),
        operations,
        calls: vec![None; Operations::threads_of(load) as usize],
        revisions: [0; KEYS],
        watch: (load.service == SHARED).then(WatchCheck::default),
    }))
}

impl<S: Service> SharedClient<S> {
    const fn key(&self, index: usize) -> Key {
        Key { prefix: self.prefix, id: index as u64 + 1 }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let (op, choices) = (operation.op, KEYS as u64 * 4);
        let drawn = below(ctx.random(OPERATION, op.0).first(), choices);
        let drawn = usize::try_from(drawn).expect("it is below `choices`");
        let (index, content) = (drawn % KEYS, Operations::content_of(op));
        let (key, revision) = (self.key(index), self.revisions[index]);

        // Each write compares the revision, so its success proves whether the key existed.
        let swap = |value| Request::compare_and_swap(key, revision, value);
        let (action, request) = match drawn / KEYS {
            0 | 1 => (Action::ReadNewest, Request::get(key)),
            _ if revision == 0 => (Action::Create, swap(Some([content.0].into()))),
            2 => (Action::Write, swap(Some([content.0].into()))),
            _ => (Action::Delete, swap(None)),
        };
        let object = ObjectName(self.cluster ^ (u64::from(key.prefix) << 32 | key.id));
        ctx.record(HistoryEvent::Touched { op, object, action, content });
        self.calls[thread] = Some(Call { index, action });
        self.client.call(Some((thread, operation)), request, Some(self.timeout), ctx);
    }

    fn on_reply(&mut self, thread: usize, operation: Operation, reply: &Reply, ctx: &mut Ctx<'_>) {
        let Call { index, action } = self.calls[thread].take().expect("each call ends once");
        let revision_of = |items: &[KeyValue]| items.first().map_or(0, |item| item.mod_revision);
        let served = |revision, content, ctx: &mut Ctx<'_>| {
            // Threads are concurrent, so each is a session of its own.
            let (op, session) = (operation.op, SessionName(thread as u64));
            let (position, content) = (Position(revision), ContentHash(content));
            ctx.record(HistoryEvent::Answered { op, session, position, content });
            Outcome::Served
        };
        let outcome = match reply {
            Ok(Response::Range { revision, items }) => {
                self.revisions[index] = revision_of(items);
                let value = items.first().and_then(|item| item.value.as_ref());
                served(*revision, value.map_or(0, |value| value[0]), ctx)
            }
            Ok(Response::Written(revision)) => {
                self.revisions[index] = if action == Action::Delete { 0 } else { *revision };
                let key = self.key(index);
                if let Some(watch) = &mut self.watch {
                    ctx.check(watch.on_written(key, *revision));
                }
                served(*revision, 0, ctx)
            }
            Ok(Response::Conflict(items)) => {
                self.revisions[index] = revision_of(items);
                Outcome::Refused
            }
            Err(error) if action != Action::ReadNewest && *error != Error::NotSent => {
                Outcome::Unknown
            }
            Ok(Response::Events(_) | Response::Healthy) | Err(_) => Outcome::Failed,
        };
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    /// Starts the watch, or resumes it after the last event.
    fn watch(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(watch) = &self.watch {
            let request = Request::Watch(self.key(0)..=self.key(KEYS - 1), watch.revision());
            self.client.call(None, request, None, ctx);
        }
    }

    fn on_watch_reply(&mut self, reply: &Reply, ctx: &mut Ctx<'_>) {
        if let (Ok(Response::Events(events)), Some(watch)) = (reply, &mut self.watch) {
            ctx.check(watch.on_events(events));
        } else {
            ctx.arm(REWATCH_DELAY, Tag::new(REWATCH));
        }
    }
}

impl<S: Service> Process for SharedClient<S> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            _ if self.client.on_input(input, ctx) => {}
            Input::Started => {
                self.operations.start(ctx);
                self.watch(ctx);
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(_) => self.watch(ctx),
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::StopLoad => self.operations.stop(),
                // Each write replaces the last, and the reads have been checked in their place.
                Command::Audit => record(AUDIT_ENDED, [], ctx),
            },
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((token, reply)) = self.client.poll() {
            match token {
                Some((thread, operation)) => self.on_reply(thread, operation, &reply, ctx),
                None => self.on_watch_reply(&reply, ctx),
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            _ => self.client.tag_name(tag).unwrap_or("watch retry"),
        }
    }
}
