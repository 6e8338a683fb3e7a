//! The server side: connections, the call queue and responses.
//!
//! Follows Hadoop `ipc/Server.java` (Listener, Reader, Handler, Responder). Call-queue priorities,
//! which are off by default, are not modelled.

use super::limits::ServerLimits;
use super::waiting::Waiting;
use super::wire::{Attempt, CallId, ClientId, RemoteException, Rpc, RpcInterface};
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Gate, Port, Resource, Tag};
use crate::mutation;
use crate::rpc::hadoop_ipc_keys as keys;

/// The destination of a response. Keep it to respond later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReplyTo {
    conn: Conn,
    call: CallId,
}

/// A call that a handler has taken from the queue.
#[derive(Clone, Debug)]
pub struct Incoming<P: RpcInterface> {
    pub reply_to: ReplyTo,
    /// The caller's process.
    pub from: ProcessId,
    /// Together with `attempt.call`, the retry cache key.
    pub client: ClientId,
    pub attempt: Attempt,
    /// The last state id that the caller has seen.
    pub state_id: P::StateId,
    pub request: P::Request,
}

impl<P: RpcInterface> Incoming<P> {
    /// Returns `None` for a ping.
    #[inline(always)]
    fn from_message((conn, from): (Conn, ProcessId), message: Rpc<P>) -> Option<Incoming<P>> {
        let Rpc::Request { client, attempt, state_id, request } = message else { return None };
        let reply_to = ReplyTo { conn, call: attempt.call };
        Some(Incoming { reply_to, from, client, attempt, state_id, request })
    }
}

/// `ipc.server.listen.queue.size`: how many connections wait in the kernel for a stopped daemon.
pub fn listen_backlog(config: &Config) -> u32 {
    u32::try_from(config.get(keys::IPC_SERVER_LISTEN_QUEUE_SIZE)).unwrap_or(u32::MAX)
}

/// One IPC port and its call queue.
///
/// The owning process creates the handler pool, which ports may share, and passes in every
/// `Connection` and `Granted` input. It handles the calls that `on_granted` returns and then calls
/// `free_handler`, possibly before responding.
#[derive(Clone)]
pub struct IpcServer<P: RpcInterface> {
    port: Port,
    handlers: Resource,
    granted_tag: u32,
    connections: OrdMap<Conn, ProcessId>,
    data_length_max: Option<u64>,
    queue: Waiting<Incoming<P>>,
    limits: ServerLimits,
}

impl<P: RpcInterface> IpcServer<P> {
    /// Starts listening. Handlers are granted with tags of kind `granted_tag`.
    pub fn listen(
        (port, backlog): (Port, u32),
        handlers: Resource,
        granted_tag: u32,
        ctx: &mut Ctx<'_>,
    ) -> IpcServer<P> {
        ctx.listen_up_to::<P>(port, backlog);
        IpcServer {
            port,
            handlers,
            granted_tag,
            connections: OrdMap::new(),
            data_length_max: None,
            queue: Waiting::default(),
            limits: ServerLimits::default(),
        }
    }

    /// `Connection#checkDataLength`: drops connections that send a request larger than `bytes`.
    #[must_use]
    pub const fn with_max_data_length(mut self, bytes: u64) -> IpcServer<P> {
        self.data_length_max = Some(bytes);
        self
    }

    /// Refuses connections and calls beyond `limits`.
    #[must_use]
    pub const fn with_limits(mut self, limits: ServerLimits) -> IpcServer<P> {
        self.limits = limits;
        self
    }

    /// Handles a connection event. Returns `false` if the connection is not this server's, in which
    /// case the owner must pass on or discard any message.
    #[inline(always)] // called once per port of a daemon
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_foreign = matches!(event, ConnEvent::Message(slot) if !ctx.is::<P>(slot));
        !is_foreign && self.on_event(conn, event, ctx)
    }

    fn on_event(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        match event {
            ConnEvent::Accepted { port, from } => {
                let mine = port == self.port;
                if mine && self.limits.admit_connection(self.connections.len(), ctx) {
                    self.connections.insert(conn, from);
                } else if mine {
                    ctx.close(conn);
                }
                mine
            }
            ConnEvent::Message(slot) => {
                let Some(from) = self.connections.get(&conn).copied() else { return false };
                match Incoming::from_message((conn, from), ctx.take::<P>(slot)) {
                    Some(call) if self.is_too_long(&call.request) => {
                        self.connections.remove(&conn);
                        ctx.abort(conn); // a reset, because data is unread
                    }
                    Some(call) if !self.limits.admit_call(self.handlers, ctx) => {
                        self.reply(call.reply_to, Err(RemoteException::Retriable), ctx);
                    }
                    Some(call) => self.enqueue(call, ctx),
                    None => {}
                }
                true
            }
            ConnEvent::Drained => self.connections.contains_key(&conn),
            ConnEvent::Closed | ConnEvent::Reset | ConnEvent::TimedOut | ConnEvent::Unreachable => {
                self.connections.remove(&conn).is_some()
            }
            ConnEvent::Connected | ConnEvent::Refused => false,
        }
    }

    /// Fast path that assigns a call to a free handler without queueing. Use it only when the step
    /// has nothing else to do. On `None`, pass the event to `on_connection`.
    #[inline(always)]
    pub fn take_at_once(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Incoming<P>> {
        let ConnEvent::Message(slot) = event else { return None };
        let from = *ctx.is::<P>(slot).then(|| self.connections.get(&conn))??;
        let Rpc::Request { request, .. } = ctx.peek::<P>(slot) else { return None };
        if self.is_too_long(request) || !ctx.acquire_at_once(self.handlers) {
            return None;
        }
        self.queue.skip();
        Incoming::from_message((conn, from), ctx.take::<P>(slot))
    }

    #[inline(always)]
    fn is_too_long(&self, request: &P::Request) -> bool {
        self.data_length_max.is_some_and(|max| {
            mutation!("ipc/no-length-limit", max < u64::from(P::request_bytes(request)), false)
        })
    }

    /// Queues a call for a handler, or requeues a postponed one.
    #[inline(always)]
    pub fn enqueue(&mut self, call: Incoming<P>, ctx: &mut Ctx<'_>) {
        let number = self.queue.push(call);
        ctx.acquire(self.handlers, Tag::with(self.granted_tag, number));
    }

    /// Returns the call for a granted handler. Returns `None` if the tag is not this server's, or
    /// if the caller has disconnected, in which case the handler is freed.
    #[inline(always)]
    pub fn on_granted(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Option<Incoming<P>> {
        if tag.kind != self.granted_tag {
            return None;
        }
        let incoming = self.queue.take(tag.arg).expect("a handler is granted once to a call");
        if !self.connections.contains_key(&incoming.reply_to.conn) {
            self.free_handler(ctx);
            return None;
        }
        Some(incoming)
    }

    /// Returns a handler to the pool.
    #[inline]
    pub fn free_handler(&self, ctx: &mut Ctx<'_>) {
        ctx.release(self.handlers);
    }

    /// Sends a response, unless the caller has disconnected.
    #[inline]
    pub fn reply(
        &self,
        to: ReplyTo,
        result: Result<P::Response, RemoteException>,
        ctx: &mut Ctx<'_>,
    ) {
        if self.connections.contains_key(&to.conn) {
            let state_id = P::StateId::default();
            ctx.send::<P>(to.conn, Rpc::Response { call: to.call, state_id, result });
        }
    }

    /// Like `reply`, with the server's state id and the gate that enabled the response.
    pub fn reply_gated(
        &self,
        to: ReplyTo,
        (result, state_id): (Result<P::Response, RemoteException>, P::StateId),
        gate: Gate,
        ctx: &mut Ctx<'_>,
    ) {
        if self.connections.contains_key(&to.conn) {
            ctx.send_gated::<P>(to.conn, Rpc::Response { call: to.call, state_id, result }, gate);
        }
    }
}
