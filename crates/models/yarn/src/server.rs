//! An RPC port that can close and open again, as those of the active services do.

use hadr_core::collections::OrdSet;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Gate, Port, Tag};
use hadr_core::rpc::hadoop_ipc::{Incoming, IpcServer, RemoteException, ReplyTo};

use crate::api::Protocol;

/// The default of the `*.client.thread-count` keys.
const HANDLERS: u32 = 50;

#[derive(Clone)]
pub(crate) struct Server<P: Protocol> {
    ipc: Option<IpcServer<P>>,
    connections: OrdSet<Conn>,
    port: Port,
    is_open: bool,
}

impl<P: Protocol> Server<P> {
    pub(crate) fn new() -> Server<P> {
        Server::on_port(P::PORT)
    }

    pub(crate) fn on_port(port: u16) -> Server<P> {
        Server { ipc: None, connections: OrdSet::new(), port: Port(port), is_open: false }
    }

    /// Starts listening. The protocol's usual port number is the tag kind of its handlers.
    pub(crate) fn open(&mut self, backlog: u32, ctx: &mut Ctx<'_>) {
        self.is_open = true;
        if self.ipc.is_some() {
            return ctx.listen_up_to::<P>(self.port, backlog);
        }
        let handlers = ctx.pool("rpc handlers", HANDLERS);
        self.ipc = Some(IpcServer::listen((self.port, backlog), handlers, P::PORT.into(), ctx));
    }

    pub(crate) fn close(&mut self, ctx: &mut Ctx<'_>) {
        let Some(ipc) = &mut self.ipc else { return };
        self.is_open = false;
        ctx.unlisten(self.port);
        for conn in std::mem::take(&mut self.connections) {
            ipc.on_connection(conn, ConnEvent::Closed, ctx);
            ctx.close(conn);
        }
    }

    /// Returns `false` if the connection is not this server's.
    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if matches!(event, ConnEvent::Accepted { port, .. } if port == self.port) {
            if !self.is_open {
                ctx.abort(conn);
                return true;
            }
            self.connections.insert(conn);
        } else if !event.error_message().is_empty() {
            self.connections.remove(&conn);
        }
        self.ipc.as_mut().is_some_and(|ipc| ipc.on_connection(conn, event, ctx))
    }

    /// Returns the call for a granted handler. Handlers take no time.
    pub(crate) fn on_granted(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Option<Incoming<P>> {
        let ipc = self.ipc.as_mut()?;
        ipc.on_granted(tag, ctx).inspect(|_| ipc.free_handler(ctx))
    }

    pub(crate) fn reply(
        &self,
        to: ReplyTo,
        result: Result<P::Response, RemoteException>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(ipc) = &self.ipc {
            ipc.reply(to, result, ctx);
        }
    }

    pub(crate) fn reply_gated(
        &self,
        to: ReplyTo,
        result: Result<P::Response, RemoteException>,
        gate: Gate,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(ipc) = &self.ipc {
            ipc.reply_gated(to, (result, ()), gate, ctx);
        }
    }
}

/// Drops an event that no component of the process has claimed.
pub(crate) fn discard(event: ConnEvent, ctx: &mut Ctx<'_>) {
    if let ConnEvent::Message(slot) = event {
        ctx.discard(slot);
    }
}
