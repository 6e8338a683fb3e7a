//! Routes requests to a primary or the master, and retries them when the cluster state changes:
//! `ReroutePhase`, `TransportMasterNodeAction` and `ShardStateAction`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{SimDuration, Tag, Timer};

use crate::keys::s;
use crate::node::{Io, Token};
use crate::protocol::state::ClusterState;
use crate::tags;
use crate::transport::Caller;
use crate::wire::{Error, Reply, Request, Routed, ShardRequest, Task};

/// The defaults of the `timeout` and `master_timeout` parameters. Neither ends an attempt.
const INDEX_TIMEOUT: SimDuration = s(60);
const MASTER_TIMEOUT: SimDuration = s(30);

#[derive(Clone)]
struct Action {
    caller: Caller,
    request: Routed,
    timer: Timer,
    is_expired: bool,
    /// The value of `states_applied` when the attempt in flight began.
    attempt: Option<u64>,
}

#[derive(Clone, Default)]
pub(crate) struct Rerouter {
    actions: OrdMap<u64, Action>,
    last_id: u64,
    states_applied: u64,
}

fn route(
    request: Routed,
    state: &ClusterState,
    io: &Io<'_, '_>,
) -> Result<(ProcessId, Request), Error> {
    match request {
        Routed::Master(task) => Ok((state.master.ok_or(Error::NoMaster)?, Request::Task(task))),
        Routed::Index { .. } if state.master.is_none() && io.settings.writes_need_master => {
            Err(Error::Blocked)
        }
        // The audit's probe stands for a read.
        Routed::Index { document: Some(_), .. } if state.is_read_only => Err(Error::ReadOnly),
        Routed::Index { shard, document, version } => {
            let node = state.shards[shard].active_primary().ok_or(Error::NoPrimary)?.node;
            if node == io.ctx.me() {
                Ok((node, Request::Shard(shard, ShardRequest::Primary(document))))
            } else if state.stamp.version <= version {
                // Forwarding by a state that is no newer than the sender's could form a loop.
                Err(Error::NoPrimary)
            } else {
                let version = state.stamp.version;
                Ok((node, Request::Routed(Routed::Index { shard, document, version })))
            }
        }
    }
}

impl Rerouter {
    pub(crate) fn begin(
        &mut self,
        caller: Caller,
        request: Routed,
        state: &ClusterState,
        io: &mut Io<'_, '_>,
    ) {
        self.last_id += 1;
        let tag = Tag::with(tags::REROUTE_TIMEOUT, self.last_id);
        let timer = match request {
            Routed::Index { .. } => io.ctx.arm(INDEX_TIMEOUT, tag),
            Routed::Master(Task::PutPipeline(_) | Task::AllocateStalePrimaries) => {
                io.ctx.arm(MASTER_TIMEOUT, tag)
            }
            Routed::Master(_) => Timer::NONE,
        };
        self.actions.insert(
            self.last_id,
            Action { caller, request, timer, is_expired: false, attempt: None },
        );
        self.attempt(self.last_id, state, io);
    }

    fn attempt(&mut self, id: u64, state: &ClusterState, io: &mut Io<'_, '_>) {
        let Some(action) = self.actions.get_mut(&id).filter(|action| action.attempt.is_none())
        else {
            return;
        };
        match route(action.request, state, io) {
            Ok((node, request)) => {
                action.attempt = Some(self.states_applied);
                io.call(node, request, Token::Rerouted(id));
            }
            Err(error) if action.is_expired || error == Error::ReadOnly => {
                self.finish(id, Err(error), io)
            }
            Err(error) => io.ctx.log_error(error.name()),
        }
    }

    fn finish(&mut self, id: u64, reply: Reply, io: &mut Io<'_, '_>) {
        if let Some(action) = self.actions.remove(&id) {
            io.ctx.cancel(action.timer);
            io.respond(action.caller, reply);
        }
    }

    pub(crate) fn on_response(
        &mut self,
        id: u64,
        reply: Reply,
        state: &ClusterState,
        io: &mut Io<'_, '_>,
    ) {
        let Some(action) = self.actions.get_mut(&id) else { return };
        let is_retryable = reply.as_ref().is_err_and(|error| {
            error.is_connection_failure() || matches!(error, Error::NotMaster | Error::NoShard)
        });
        if !is_retryable {
            self.finish(id, reply, io);
        } else if action.is_expired {
            let is_index = matches!(action.request, Routed::Index { .. });
            self.finish(id, Err(if is_index { Error::NoPrimary } else { Error::NoMaster }), io);
        } else if action.attempt.take() != Some(self.states_applied) {
            self.attempt(id, state, io);
        }
    }

    pub(crate) fn on_timeout(&mut self, id: u64, state: &ClusterState, io: &mut Io<'_, '_>) {
        if let Some(action) = self.actions.get_mut(&id) {
            action.is_expired = true;
            self.attempt(id, state, io);
        }
    }

    pub(crate) fn on_new_state(&mut self, state: &ClusterState, io: &mut Io<'_, '_>) {
        self.states_applied += 1;
        for id in Vec::from_iter(self.actions.keys().copied()) {
            self.attempt(id, state, io);
        }
    }
}
