//! The client process. It indexes documents, searches or stores pipelines, and audits its writes.

mod rest;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::{Build, Operation, Operations, Placed};
use rest::RestClient;

use crate::commands::Command;
use crate::settings::{named_nodes, roles, shard_count};
use crate::system::{INDEX, NODE, SEARCH};
use crate::wire::{DOCUMENT_BYTES, Item, Reply, Request, Response, Routed, Task};
use crate::{events, keys, tags};

const AUDIT_ATTEMPTS_MAX: u32 = 5;
const AUDIT_INTERVAL: SimDuration = keys::s(5);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Index { shards: usize },
    Search,
    Admin,
}

impl Kind {
    /// Documents are routed by the hash of their ID. Everything else counts as shard 0.
    fn shard_of(self, op: OpId) -> usize {
        let Kind::Index { shards } = self else { return 0 };
        usize::try_from(Operations::content_of(op).0 % shards as u64).expect("it is below a usize")
    }

    const fn request(self, shard: usize, item: Item) -> Request {
        match self {
            Kind::Index { .. } => {
                Request::Routed(Routed::Index { shard, document: item, version: 0 })
            }
            Kind::Search => Request::Search,
            Kind::Admin => Request::Routed(Routed::Master(Task::PutPipeline(item))),
        }
    }
}

#[derive(Clone, Copy)]
enum Token {
    Operation { thread: usize, operation: Operation },
    Audit { shard: usize },
}

#[derive(Clone, Default)]
struct Unaudited {
    writes: Vec<OpId>,
    attempts: u32,
}

#[derive(Clone, Default)]
struct AuditCounts {
    checked: u64,
    missing: u64,
    unreadable: u64,
}

#[derive(Clone)]
pub(crate) struct Client {
    kind: Kind,
    service: ServiceName,
    operations: Operations,
    rest: RestClient<Token>,
    /// Writes that were acknowledged before the audit began, by shard.
    unaudited: OrdMap<usize, Unaudited>,
    audit: Option<AuditCounts>,
}

impl Client {
    pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Client, String> {
        let load = placed.load.as_ref().ok_or("it requires a [[workload]]")?;
        if load.fresh {
            return Err(format!("{} does not support `fresh = true`; remove it", load.service));
        }
        let nodes = build.population.serving_or_first(NODE, placed.group.as_deref());
        let first = nodes.first().ok_or("it requires an elasticsearch node; add one")?;
        let mut hosts = named_nodes(placed, keys::CLIENT_HOSTS, &nodes)?;
        if hosts.is_empty() {
            for node in &nodes {
                let roles = roles(node)?;
                hosts.extend((roles.data || !roles.master).then_some(node.process));
            }
        }
        let (kind, bytes) = match load.service.as_str() {
            INDEX => (Kind::Index { shards: shard_count(first)? }, DOCUMENT_BYTES),
            SEARCH => (Kind::Search, 0),
            _ => (Kind::Admin, 0),
        };
        let service = build.service(&load.service);
        let (operations, _threads) = Operations::of(service, kind != Kind::Search, load);
        Ok(Client {
            kind,
            service,
            operations: operations.once_settled(load).with_bytes(bytes.into()),
            rest: RestClient::new(hosts, &placed.config),
            unaudited: OrdMap::new(),
            audit: None,
        })
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let request = self.kind.request(self.kind.shard_of(operation.op), Some(operation.op.0));
        self.rest.call(Token::Operation { thread, operation }, thread, request, ctx);
    }

    fn end(&mut self, thread: usize, operation: Operation, reply: &Reply, ctx: &mut Ctx<'_>) {
        let writes = self.kind != Kind::Search;
        let outcome = match reply {
            Ok(_) => Outcome::Served,
            Err(_) if writes => Outcome::Unknown,
            Err(_) => Outcome::Failed,
        };
        if writes && reply.is_ok() && self.audit.is_none() {
            self.unaudited
                .entry(self.kind.shard_of(operation.op))
                .or_default()
                .writes
                .push(operation.op);
        }
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    fn start_audit(&mut self, ctx: &mut Ctx<'_>) {
        // The runner lists the writes from before this client's last start.
        for op in ctx.files("earlier-write").iter().map(|file| OpId(file.1)) {
            self.unaudited.entry(self.kind.shard_of(op)).or_default().writes.push(op);
        }

        self.audit.get_or_insert_default();
        for shard in Vec::from_iter(self.unaudited.keys().copied()) {
            self.probe(shard, ctx);
        }
        self.end_audit_if_complete(ctx);
    }

    fn probe(&mut self, shard: usize, ctx: &mut Ctx<'_>) {
        self.rest.call(
            Token::Audit { shard },
            usize::MAX - shard,
            self.kind.request(shard, None),
            ctx,
        );
    }

    fn on_probed(&mut self, shard: usize, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some((expected, counts)) = self.unaudited.get_mut(&shard).zip(self.audit.as_mut())
        else {
            return;
        };
        expected.attempts += 1;
        if let Ok(Response::Served(listed)) = reply {
            let listed = OrdSet::from_iter(listed);
            for &op in &expected.writes {
                let present = listed.contains(&op.0);
                counts.checked += 1;
                counts.missing += u64::from(!present);
                ctx.record(HistoryEvent::Audited { service: self.service, op, present });
            }
        } else if expected.attempts < AUDIT_ATTEMPTS_MAX {
            ctx.arm(AUDIT_INTERVAL, Tag::with(tags::AUDIT_RETRY, shard as u64));
            return;
        } else {
            counts.unreadable += expected.writes.len() as u64;
        }
        self.unaudited.remove(&shard);
        self.end_audit_if_complete(ctx);
    }

    fn end_audit_if_complete(&self, ctx: &mut Ctx<'_>) {
        if let Some(counts) = self.audit.as_ref().filter(|_| self.unaudited.is_empty()) {
            events::record(
                events::AUDIT_ENDED,
                &[counts.checked, counts.missing, counts.unreadable],
                ctx,
            );
        }
    }
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => self.rest.transport.on_connection(conn, event, ctx),
            Input::Timer(tag) => match tag.kind {
                Operations::NEXT => {
                    if let Some((thread, operation)) = self.operations.next(tags::index(tag), ctx) {
                        self.begin(thread, operation, ctx);
                    }
                }
                tags::AUDIT_RETRY => self.probe(tags::index(tag), ctx),
                _ => self.rest.transport.on_timer(tag, ctx),
            },
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::StopLoad => self.operations.stop(),
                Command::Audit => self.start_audit(ctx),
                Command::AllocateStalePrimaries => {}
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((token, reply)) = self.rest.poll(ctx) {
            match token {
                Token::Operation { thread, operation } => self.end(thread, operation, &reply, ctx),
                Token::Audit { shard } => self.on_probed(shard, reply, ctx),
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == tags::REQUEST_TIMEOUT { tags::SOCKET_TIMEOUT } else { tags::name(tag.kind) }
    }
}
