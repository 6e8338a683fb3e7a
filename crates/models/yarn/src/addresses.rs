//! The addresses that a client keeps for the DNS names of its ResourceManagers.
//!
//! `ConfiguredRMFailoverProxyProvider` creates one proxy for each ResourceManager, and resolves its
//! name then. `ipc.Client.updateAddress` resolves it again only after a failed connection attempt.
//! A running client therefore never leaves a ResourceManager that still answers.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, Ctx, Port};
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::LocalFailure;

use crate::api::ApplicationClientProtocol;

/// How the next call reaches a known address. The engine resolves a name for every connection, so
/// only the first connection may use it. That one links the DNS change to the critical path.
#[derive(Clone, Copy, Debug)]
enum Route {
    ByName,
    /// The first connection, for as long as it is open.
    Through(Conn),
    Direct,
}

/// By proxy user and name.
#[derive(Clone, Debug, Default)]
pub(crate) struct Addresses(OrdMap<(u32, ProcessId), (ProcessId, Route)>);

/// The engine resolves names only to connect, so this abandons a connection to an unused port.
fn look_up(name: ProcessId, ctx: &mut Ctx<'_>) -> ProcessId {
    let conn = ctx.connect::<ApplicationClientProtocol>(name, Port(0));
    let server = if ctx.is_open(conn) { ctx.peer(conn) } else { name };
    ctx.abort(conn);
    server
}

impl Addresses {
    /// The name, or the server for which it stood when it was resolved.
    pub(crate) fn target(&self, user: u32, name: ProcessId, ctx: &Ctx<'_>) -> ProcessId {
        match self.0.get(&(user, name)) {
            None | Some((_, Route::ByName)) => name,
            Some((_, Route::Through(conn))) if ctx.is_open(*conn) => name,
            Some((server, _)) => mutation!("yarn/resolve-for-every-connection", *server, name),
        }
    }

    /// Handles a response on a connection that was made to the name.
    pub(crate) fn on_response(&mut self, user: u32, name: ProcessId, from: (Conn, ProcessId)) {
        let (conn, server) = from;
        self.0.insert((user, name), (server, Route::Through(conn)));
    }

    /// Handles a failed call to `target`. Returns whether the name has a new address.
    pub(crate) fn on_failure(
        &mut self,
        (user, name): (u32, ProcessId),
        target: ProcessId,
        failure: LocalFailure,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        // The simulated firewall resets a connection at its first request. A real one refuses it.
        let could_not_connect = failure.not_sent() || failure == LocalFailure::Reset;
        let known = self.0.get(&(user, name)).map(|(server, _)| *server);
        let server = known.filter(|_| !could_not_connect).unwrap_or_else(|| look_up(name, ctx));
        let has_moved = known.is_some_and(|known| known != server);
        if has_moved {
            self.0.insert((user, name), (server, Route::ByName));
        } else if target == name {
            self.0.insert((user, name), (server, Route::Direct));
        }
        has_moved
    }

    pub(crate) fn forget(&mut self, user: u32) {
        self.0.retain(|(owner, _), _| *owner != user);
    }
}
