//! State id alignment for observer reads. A read is deferred until this NameNode has applied every
//! edit that the client has seen.
//!
//! Upstream: Hadoop `GlobalStateIdContext`, `ipc/Server.Handler`, `NameNodeRpcServer` (3.4.1).
//! Upstream repeatedly requeues a deferred call through the handlers; here waiting costs nothing.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{Incoming, RemoteException, ReplyTo};

use super::shared_journal::SharedJournal;
use super::{NameNode, tags};
use crate::api::client_namenode::{ClientNamenode, ClientRequest, ClientResponse};
use crate::protocol::namenode::transition::HaState;

#[derive(Clone, Default)]
pub(super) struct Alignment {
    /// Reads waiting for the client's state id to be reached.
    deferred: Vec<Incoming<ClientNamenode>>,
    /// `getHAServiceState` calls waiting for the HA monitor.
    probes: OrdMap<u64, ReplyTo>,
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// `updateResponseState`.
    pub(super) fn state_id(&self) -> Option<u64> {
        self.options.lag_max.map(|_| self.last_applied)
    }

    /// Handles `msync`, `getHAServiceState` and reads that are ahead of this NameNode. Returns
    /// false if the call should proceed to the namesystem.
    pub(super) fn handle_alignment(
        &mut self,
        call: &Incoming<ClientNamenode>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if matches!(call.request, ClientRequest::GetHaServiceState) {
            self.last_call_id += 1;
            self.alignment.probes.insert(self.last_call_id, call.reply_to);
            let tag = Tag::with(tags::STATE_MONITOR, self.last_call_id);
            ctx.acquire(self.threads().ha_monitor, tag);
            return true;
        }
        if matches!(call.request, ClientRequest::Msync) && !self.options.rules.msync_takes_lock {
            let result = self.check_operation().map(|()| ClientResponse::Done(true));
            if result.is_ok() {
                self.record_served(ctx);
            }
            self.reply_now(call.reply_to, result, ctx);
            return true;
        }
        let Some(lag_max) = self.options.lag_max.filter(|_| call.request.is_coordinated()) else {
            return false;
        };
        // `receiveRequestState`. A standby also defers a read before rejecting it.
        let error = match (self.state, self.lag_behind(call)) {
            (HaState::Observer, None) => RemoteException::Standby,
            (HaState::Observer, Some(lag)) if lag_max < lag => RemoteException::Retriable,
            (HaState::Active, _) | (_, None | Some(0)) => return false,
            (HaState::Observer | HaState::Standby | HaState::Initializing, Some(_)) => {
                self.alignment.deferred.push(call.clone());
                self.client_server.as_ref().expect("the RPC server is running").free_handler(ctx);
                return true;
            }
        };
        self.reply_now(call.reply_to, Err(error), ctx);
        true
    }

    /// How many edits this NameNode is behind the client, or `None` if the call has no state id.
    fn lag_behind(&self, call: &Incoming<ClientNamenode>) -> Option<u64> {
        call.state_id.map(|seen| {
            mutation!("namenode/ignore-state-id", seen.saturating_sub(self.last_applied), 0)
        })
    }

    /// `requeueCall` for deferred reads whose state id has been reached.
    pub(super) fn requeue_deferred(&mut self, ctx: &mut Ctx<'_>) {
        if self.alignment.deferred.is_empty() {
            return;
        }
        let applied = Some(self.last_applied);
        let server = self.client_server.as_mut().expect("the RPC server is running");
        for call in self.alignment.deferred.extract_if(.., |call| call.state_id <= applied) {
            server.enqueue(call, ctx);
        }
    }

    /// Responds under the HA monitor, as `getServiceStatus` does, so no transition is in progress.
    pub(super) fn on_state_monitor(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let reply_to = self.alignment.probes.remove(&id).expect("the call is pending");
        ctx.release(self.threads().ha_monitor);
        self.reply_now(reply_to, Ok(ClientResponse::State(self.service_status().state)), ctx);
    }
}
