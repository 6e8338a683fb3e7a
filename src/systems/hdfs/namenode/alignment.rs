//! Alignment: how clients that read from observers learn how far the log has come, and wait for it.
//!
//! Here: `msync`, `getHAServiceState`, the state in headers, reads that are held for their edits.
//! Never here: what a read finds (`client_calls`); who is an observer (`procedures`).
//! Modelled on: Hadoop `GlobalStateIdContext`, `ipc/Server.Handler`, `NameNodeRpcServer` (3.4.1).
//! Left out: a call that is held goes through the handlers again and again; here it costs nothing.

use super::shared_journal::SharedJournal;
use super::{NameNode, tags};
use crate::clients::hadoop_ipc::{Incoming, RemoteException, ReplyTo};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::mutation;
use crate::protocols::namenode::transition::HaState;
use crate::systems::hdfs::api::client_namenode::{ClientNamenode, ClientRequest, ClientResponse};

/// Calls that wait.
#[derive(Clone, Default)]
pub(super) struct Alignment {
    /// For edits that their callers have seen.
    held: Vec<Incoming<ClientNamenode>>,
    /// For the HA monitor.
    probes: OrdMap<u64, ReplyTo>,
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// `updateResponseState`.
    pub(super) fn state_id(&self) -> Option<u64> {
        self.options.lag_max.map(|_| self.last_applied)
    }

    /// Whether a call is dealt with here, and does not go on to the namesystem.
    pub(super) fn aligns(&mut self, call: &Incoming<ClientNamenode>, ctx: &mut Ctx<'_>) -> bool {
        if matches!(call.request, ClientRequest::GetHaServiceState) {
            self.calls_last += 1;
            self.alignment.probes.insert(self.calls_last, call.reply_to);
            let tag = Tag::with(tags::STATE_MONITOR, self.calls_last);
            ctx.acquire(self.threads().ha_monitor, tag);
            return true;
        }
        if matches!(call.request, ClientRequest::Msync) && !self.options.rules.msync_takes_lock {
            let answer = self.check_operation().map(|()| ClientResponse::Done(true));
            if answer.is_ok() {
                self.tell_served(ctx);
            }
            self.answer_now(call.reply_to, answer, ctx);
            return true;
        }
        let Some(lag_max) = self.options.lag_max.filter(|_| call.request.is_coordinated()) else {
            return false;
        };
        // `receiveRequestState`; a standby holds a read as well, before it refuses it.
        let refused = match (self.state, self.lag_behind(call)) {
            (HaState::Observer, None) => RemoteException::Standby,
            (HaState::Observer, Some(lag)) if lag_max < lag => RemoteException::Retriable,
            (HaState::Active, _) | (_, None | Some(0)) => return false,
            (HaState::Observer | HaState::Standby | HaState::Initializing, Some(_)) => {
                self.alignment.held.push(call.clone());
                self.client_server.as_ref().expect("a call came in").free_handler(ctx);
                return true;
            }
        };
        self.answer_now(call.reply_to, Err(refused), ctx);
        true
    }

    /// Edits that a caller has seen and this NameNode has not; none: it does not tell.
    fn lag_behind(&self, call: &Incoming<ClientNamenode>) -> Option<u64> {
        call.state_id.map(|seen| {
            mutation!("namenode/ignore-state-id", seen.saturating_sub(self.last_applied), 0)
        })
    }

    /// `requeueCall`, of those whose edits have come.
    pub(super) fn release_held(&mut self, ctx: &mut Ctx<'_>) {
        if self.alignment.held.is_empty() {
            return;
        }
        let applied = Some(self.last_applied);
        let server = self.client_server.as_mut().expect("a call came in");
        for call in self.alignment.held.extract_if(.., |call| call.state_id <= applied) {
            server.enqueue(call, ctx);
        }
    }

    /// `getServiceStatus` has the monitor: no transition is under way.
    pub(super) fn on_state_monitor(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let reply_to = self.alignment.probes.remove(&id).expect("it waits");
        ctx.release(self.threads().ha_monitor);
        self.answer_now(reply_to, Ok(ClientResponse::State(self.service_status().state)), ctx);
    }
}
