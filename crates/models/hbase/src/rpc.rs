//! HBase's RPC transport: `NettyRpcClient` and `NettyRpcServer`.
//!
//! All calls to a server share one connection, which stays open when a call times out.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Gate, Monotonic, Port, SimDuration, Tag, Timer};

use crate::keys::{self, s};
use crate::wire::{Message, Reply, Request};

pub(crate) const MASTER_PORT: Port = Port(16_000);
pub(crate) const REGION_SERVER_PORT: Port = Port(16_020);
pub(crate) const TIMED_OUT: &str = "CallTimeoutException";
pub(crate) const FAILED_SERVER: &str = "FailedServerException";
/// `hbase.ipc.client.failed.servers.expiry`
const FAILED_SERVER_EXPIRY: SimDuration = s(2);
/// Upstream's timeouts are 32-bit numbers of milliseconds.
const TIMEOUT_MAX: SimDuration = keys::ms(1 << 31);
// Timer kinds, relative to the client's first.
const CALL_TIMEOUT: u32 = 0;
const CONNECT_TIMEOUT: u32 = 1;

#[derive(Clone)]
struct Call<T> {
    ticket: T,
    server: ProcessId,
    request: Request,
    timer: Timer,
}

#[derive(Clone, Copy)]
enum Link {
    Connecting(Conn, Timer),
    Connected(Conn),
    Failed(Monotonic),
}

/// Each call ends with one entry in `replies`.
#[derive(Clone)]
pub(crate) struct RpcClient<T> {
    base_kind: u32,
    timeout: SimDuration,
    connect_timeout: SimDuration,
    links: OrdMap<ProcessId, Link>,
    servers: OrdMap<Conn, ProcessId>,
    calls: OrdMap<u32, Call<T>>,
    last_call: u32,
    pub(crate) replies: VecDeque<(T, Reply)>,
}

impl<T> RpcClient<T> {
    pub(crate) fn new(config: &Config, timeout: SimDuration, base_kind: u32) -> RpcClient<T> {
        RpcClient {
            base_kind,
            timeout: timeout.min(TIMEOUT_MAX),
            connect_timeout: config.get(keys::CONNECT_TIMEOUT).min(TIMEOUT_MAX),
            links: OrdMap::new(),
            servers: OrdMap::new(),
            calls: OrdMap::new(),
            last_call: 0,
            replies: VecDeque::new(),
        }
    }

    pub(crate) fn call(
        &mut self,
        ticket: T,
        server: ProcessId,
        request: Request,
        ctx: &mut Ctx<'_>,
    ) {
        self.call_patiently(ticket, server, request, 1, ctx);
    }

    /// Like `call`, with `factor` times the usual timeout.
    pub(crate) fn call_patiently(
        &mut self,
        ticket: T,
        server: ProcessId,
        request: Request,
        factor: u64,
        ctx: &mut Ctx<'_>,
    ) {
        self.start_call(ticket, server, request, self.timeout.times(factor), ctx);
    }

    /// Like `call`, with a timeout of its own.
    pub(crate) fn call_within(
        &mut self,
        ticket: T,
        server: ProcessId,
        request: Request,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.start_call(ticket, server, request, timeout.min(TIMEOUT_MAX), ctx);
    }

    fn start_call(
        &mut self,
        ticket: T,
        server: ProcessId,
        request: Request,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.last_call = self.last_call.wrapping_add(1);
        let id = self.last_call;
        let tag = Tag::with(self.base_kind + CALL_TIMEOUT, id.into());
        let timer = ctx.arm(timeout, tag);
        self.calls.insert(id, Call { ticket, server, request: request.clone(), timer });
        match self.links.get(&server).copied() {
            Some(Link::Connected(conn)) => ctx.send::<Message>(conn, Message::Request(id, request)),
            Some(Link::Connecting(..)) => {}
            Some(Link::Failed(at)) if ctx.now().monotonic.since(at) < FAILED_SERVER_EXPIRY => {
                self.finish(id, Err(FAILED_SERVER), ctx);
            }
            Some(Link::Failed(_)) | None => {
                let port = match request {
                    Request::Row(..)
                    | Request::Execute(..)
                    | Request::Replicate(_)
                    | Request::Multi(..)
                    | Request::ReplicationStatus(..) => REGION_SERVER_PORT,
                    Request::IsMasterRunning
                    | Request::CreateNamespace(_)
                    | Request::SetPeerState { .. }
                    | Request::Status(..) => MASTER_PORT,
                };
                let conn = ctx.connect_by_name::<Message>(server, port);
                let tag = Tag::with(self.base_kind + CONNECT_TIMEOUT, server.0.into());
                self.links
                    .insert(server, Link::Connecting(conn, ctx.arm(self.connect_timeout, tag)));
                self.servers.insert(conn, server);
            }
        }
    }

    /// Drops all calls and connections. The timers that remain have the old kinds.
    pub(crate) fn restart(&mut self, base_kind: u32, ctx: &mut Ctx<'_>) {
        self.servers.keys().for_each(|conn| ctx.close(*conn));
        self.base_kind = base_kind;
        (self.links, self.servers, self.calls, self.replies) = Default::default();
    }

    fn finish(&mut self, id: u32, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.remove(&id) else { return };
        ctx.cancel(call.timer);
        if let Err(error) = reply {
            ctx.log_call_error(call.server, error);
        }
        self.replies.push_back((call.ticket, reply));
    }

    fn calls_to(&self, server: ProcessId) -> Vec<u32> {
        self.calls.iter().filter(|(_, call)| call.server == server).map(|(id, _)| *id).collect()
    }

    fn on_disconnected(&mut self, conn: Conn, error: &'static str, ctx: &mut Ctx<'_>) {
        let Some(server) = self.servers.remove(&conn) else { return };
        if let Some(Link::Connecting(_, timer)) = self.links.remove(&server) {
            ctx.cancel(timer);
            self.links.insert(server, Link::Failed(ctx.now().monotonic));
        }
        for id in self.calls_to(server) {
            self.finish(id, Err(error), ctx);
        }
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(&server) = self.servers.get(&conn) else { return false };
        if let ConnEvent::Message(slot) = event {
            if let Message::Response(id, reply) = ctx.take::<Message>(slot) {
                self.finish(id, reply, ctx);
            }
        } else if event == ConnEvent::Connected {
            if let Some(Link::Connecting(_, timer)) =
                self.links.insert(server, Link::Connected(conn))
            {
                ctx.cancel(timer);
            }
            for id in self.calls_to(server) {
                ctx.send::<Message>(conn, Message::Request(id, self.calls[&id].request.clone()));
            }
        } else if event != ConnEvent::Drained {
            self.on_disconnected(conn, event.error_message(), ctx);
        }
        true
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        match (tag.kind.wrapping_sub(self.base_kind), u32::try_from(tag.arg)) {
            (CALL_TIMEOUT, Ok(id)) => self.finish(id, Err(TIMED_OUT), ctx),
            (CONNECT_TIMEOUT, Ok(server)) => {
                if let Some(&Link::Connecting(conn, _)) = self.links.get(&ProcessId(server)) {
                    ctx.close(conn);
                    self.on_disconnected(conn, "ConnectTimeoutException", ctx);
                }
            }
            _ => return false,
        }
        true
    }

    pub(crate) const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.wrapping_sub(self.base_kind) {
            CALL_TIMEOUT => Some("hbase RPC timeout"),
            CONNECT_TIMEOUT => Some("hbase connect timeout"),
            _ => None,
        }
    }
}

/// Where a response goes.
#[derive(Clone, Copy)]
pub(crate) struct Caller(Conn, u32);

#[derive(Clone, Default)]
pub(crate) struct RpcServer {
    accepted: OrdSet<Conn>,
}

impl RpcServer {
    /// Takes the events that no client library of the process has claimed.
    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<(Caller, Request)> {
        if let ConnEvent::Message(slot) = event {
            if !self.accepted.contains(&conn) {
                ctx.discard(slot);
            } else if let Message::Request(id, request) = ctx.take::<Message>(slot) {
                return Some((Caller(conn, id), request));
            }
        } else if let ConnEvent::Accepted { .. } = event {
            self.accepted.insert(conn);
        } else if event != ConnEvent::Drained {
            self.accepted.remove(&conn);
        }
        None
    }

    pub(crate) fn respond(
        &self,
        Caller(conn, id): Caller,
        reply: Reply,
        gate: Option<Gate>,
        ctx: &mut Ctx<'_>,
    ) {
        let message = Message::Response(id, reply);
        match gate {
            _ if !self.accepted.contains(&conn) => {}
            Some(gate) => ctx.send_gated::<Message>(conn, message, gate),
            None => ctx.send::<Message>(conn, message),
        }
    }
}
