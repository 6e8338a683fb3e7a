//! Server: the accept side of a daemon that answers calls.
//!
//! Here: connections, the queue in front of the handlers, and answers that find their way back.
//! Never here: what a call does; the locks it takes.
//! Modelled on: Hadoop `ipc/Server.java` (Listener, Reader, Handler, Responder).
//! Left out: back-pressure of a full call queue (callers wait in the queue instead of the socket);
//! call-queue priorities, which stock configurations do not have.

use super::waiting::Waiting;
use super::wire::{Attempt, CallId, ClientId, RemoteException, Rpc, RpcInterface};
use crate::clients::hadoop_ipc_keys as keys;
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Gate, Port, Resource, Tag};
use crate::mutation;

/// Where the answer to a call goes. Kept by whoever postpones it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReplyTo {
    conn: Conn,
    call: CallId,
}

/// A call that a handler has taken from the queue.
#[derive(Clone, Debug)]
pub struct Incoming<P: RpcInterface> {
    /// For the answer.
    pub reply_to: ReplyTo,
    /// The caller's process.
    pub from: ProcessId,
    /// The caller's library: with `attempt.call` the key of a retry cache.
    pub client: ClientId,
    /// Which call and sending.
    pub attempt: Attempt,
    /// What the caller has seen.
    pub state_id: P::StateId,
    /// What is asked.
    pub request: P::Request,
}

impl<P: RpcInterface> Incoming<P> {
    /// `None`: a ping.
    #[inline(always)]
    fn of((conn, from): (Conn, ProcessId), message: Rpc<P>) -> Option<Incoming<P>> {
        let Rpc::Request { client, attempt, state_id, request } = message else { return None };
        let reply_to = ReplyTo { conn, call: attempt.call };
        Some(Incoming { reply_to, from, client, attempt, state_id, request })
    }
}

/// `ipc.server.listen.queue.size`: how many connections wait in the kernel for a stopped daemon.
pub fn listen_backlog(config: &Config) -> u32 {
    u32::try_from(config.get(keys::IPC_SERVER_LISTEN_QUEUE_SIZE)).unwrap_or(u32::MAX)
}

/// One port of a daemon and the calls in front of its handlers.
///
/// The owner makes the pool of handlers (several ports may share one), hands over every
/// `Connection` and `Granted` input, works on what [`IpcServer::on_granted`] returns, answers, and
/// calls [`IpcServer::free_handler`] when the handler is done, which may be before the answer.
#[derive(Clone)]
pub struct IpcServer<P: RpcInterface> {
    port: Port,
    handlers: Resource,
    granted_tag: u32,
    connections: OrdMap<Conn, ProcessId>,
    data_length_max: Option<u64>,
    queue: Waiting<Incoming<P>>,
}

impl<P: RpcInterface> IpcServer<P> {
    /// Listens at `port` with `ipc.server.listen.queue.size`; a free handler of the pool is granted
    /// under tags of kind `granted_tag`.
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
        }
    }

    /// `Connection#checkDataLength`: it hangs up on whoever sends a longer call than this.
    #[must_use]
    pub const fn reading_up_to(mut self, bytes: u64) -> IpcServer<P> {
        self.data_length_max = Some(bytes);
        self
    }

    /// A connection's input. False: it is none of this server's, or no longer: its owner discards a
    /// message that nobody takes.
    #[inline(always)] // a daemon asks all its ports
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_foreign = matches!(event, ConnEvent::Message(slot) if !ctx.is::<P>(slot));
        !is_foreign && self.on_event(conn, event, ctx)
    }

    fn on_event(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        match event {
            ConnEvent::Accepted { port, from } => {
                let mine = port == self.port;
                if mine {
                    self.connections.insert(conn, from);
                }
                mine
            }
            ConnEvent::Message(slot) => {
                let Some(from) = self.connections.get(&conn).copied() else { return false };
                match Incoming::of((conn, from), ctx.take::<P>(slot)) {
                    Some(call) if self.is_too_long(&call.request) => {
                        self.connections.remove(&conn);
                        ctx.abort(conn); // the rest of it is unread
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

    /// Spares a call the queue, for an owner who has nothing else to do in this step: a handler has
    /// taken it. `None`: nothing was done, and the input goes its usual way.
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
        Incoming::of((conn, from), ctx.take::<P>(slot))
    }

    #[inline(always)]
    fn is_too_long(&self, request: &P::Request) -> bool {
        self.data_length_max.is_some_and(|max| {
            mutation!("ipc/no-length-limit", max < u64::from(P::request_bytes(request)), false)
        })
    }

    /// A call waits for a handler; again, if one has put it off.
    #[inline(always)]
    pub fn enqueue(&mut self, call: Incoming<P>, ctx: &mut Ctx<'_>) {
        let number = self.queue.push(call);
        ctx.acquire(self.handlers, Tag::with(self.granted_tag, number));
    }

    /// A handler is free. None: the tag is not this server's, or the caller is gone and the handler
    /// skipped the call and has been freed.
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

    /// The handler takes the next call.
    #[inline]
    pub fn free_handler(&self, ctx: &mut Ctx<'_>) {
        ctx.release(self.handlers);
    }

    /// Answers a call; nothing, if its caller is gone.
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

    /// The same with the server's state, naming the gate that decided the answer.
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
