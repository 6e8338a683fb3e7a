//! Recovery of a streamed block. The primary DataNode stops the writer on each replica, truncates
//! the replicas to a common length and reports to the NameNode.
//!
//! Upstream: Hadoop `BlockRecoveryWorker`, `FsDatasetImpl.initReplicaRecovery` (3.4.1).

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Conn;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{
    CallId, CallOutcome, ConnectionKey, RemoteException, Rpc, ServerAddress,
};

use crate::api::data_transfer::{Nodes, PoolBlock};
use crate::api::datanode_protocol::ReplicaState;
use crate::api::stream_transfer::{
    IPC_PORT, InterDatanode, RecoveringBlock, RecoveryRequest, ReplicaRecoveryInfo,
};
use crate::datanode::Node;
use crate::streaming::events::BLOCK_RECOVERED;

const SUPERSEDED: RemoteException = RemoteException::Other("RecoveryInProgressException");
const INVALID_REPLICA: RemoteException = RemoteException::Other("IOException");

/// The primary's state. It calls one DataNode at a time.
#[derive(Clone, Debug)]
pub(super) struct Recovery {
    request: RecoveryRequest,
    /// The DataNodes that have yet to receive `request`.
    remaining: Nodes,
    call: CallId,
    responses: Vec<(ProcessId, Option<ReplicaRecoveryInfo>)>,
}

/// `syncBlock`: the recovered length and the replicas that take part, or `None` if none has data.
fn agree(responses: &[(ProcessId, Option<ReplicaRecoveryInfo>)]) -> Option<(usize, Nodes)> {
    let replicas = responses.iter().filter_map(|(node, info)| Some((*node, (*info)?)));
    let replicas = replicas.filter(|(_, info)| 0 < info.length);
    let rank = |state| match state {
        ReplicaState::Finalized => 0,
        ReplicaState::BeingWritten => 1,
        ReplicaState::LeftOpen => 2,
    };
    let (_, best) = replicas.clone().min_by_key(|(_, info)| (rank(info.state), info.length))?;
    let participants = replicas.filter(|(_, info)| {
        info.state == best.state
            || info.state == ReplicaState::BeingWritten && info.length == best.length
    });
    Some((best.length, participants.map(|(node, _)| node).collect()))
}

impl Node {
    /// Handles either half of the command described at `BlockManager::recover_stream`. Returns
    /// false for the recovery of another kind of block.
    pub(in super::super) fn recover_stream(
        &mut self,
        (block, stamp): (PoolBlock, u64),
        nodes: Nodes,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if nodes.is_empty() {
            self.streaming.announced = Some((block, stamp));
            return true;
        }
        let Some((block, generation)) = self.streaming.announced.take() else { return false };
        self.streaming.is_used = true;
        let block = RecoveringBlock { block, generation, recovery_id: stamp };
        self.call_each(RecoveryRequest::Init(block), nodes, ctx);
        self.drain_recovery_calls(ctx);
        true
    }

    fn call_each(&mut self, request: RecoveryRequest, remaining: Nodes, ctx: &mut Ctx<'_>) {
        let (call, responses) = Default::default();
        self.continue_recovery(Recovery { request, remaining, call, responses }, ctx);
    }

    fn continue_recovery(&mut self, recovery: Recovery, ctx: &mut Ctx<'_>) {
        if let Some((process, remaining)) = recovery.remaining.split_first() {
            let timeout = Some(self.options.socket_timeout).filter(|it| *it != SimDuration::MAX);
            let key = ConnectionKey {
                server: ServerAddress { process, port: IPC_PORT.0 },
                user: 0,
                policy: self.options.policy.with_rpc_timeout(timeout.unwrap_or_default()),
            };
            let call = self.streaming.peers.call(key, recovery.request, ctx);
            return self.streaming.recoveries.push(Recovery { remaining, call, ..recovery });
        }
        match (recovery.request, agree(&recovery.responses)) {
            (RecoveryRequest::Init(block), Some((length, nodes))) => {
                self.call_each(RecoveryRequest::Update(block, length), nodes, ctx);
            }
            (RecoveryRequest::Init(block), None) if !recovery.responses.is_empty() => {
                self.commit_recovery((block.block, block.recovery_id), true);
            }
            (RecoveryRequest::Update(block, _), Some((length, nodes))) => {
                let fields = [length as u64, nodes.len() as u64, 0, 0];
                ctx.record(HistoryEvent::Noted { name: BLOCK_RECOVERED.event_name(), fields });
                self.commit_recovery((block.block, block.recovery_id), false);
            }
            (_, None) => ctx.log_error("IOException: block recovery failed on all DataNodes"),
        }
    }

    pub(super) fn drain_recovery_calls(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(done) = self.streaming.peers.completed() {
            let recoveries = &mut self.streaming.recoveries;
            let index = recoveries.iter().position(|recovery| recovery.call == done.call);
            let mut recovery = recoveries.remove(index.expect("a call belongs to a recovery"));
            match done.outcome {
                CallOutcome::Reply(info) => recovery.responses.push((done.server, info)),
                CallOutcome::Remote(SUPERSEDED) => continue,
                CallOutcome::Remote(_) | CallOutcome::Failed(_) => {}
            }
            self.continue_recovery(recovery, ctx);
        }
    }

    pub(super) fn on_recovery_call(
        &mut self,
        conn: Conn,
        call: &Rpc<InterDatanode>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Rpc::Request { attempt, request, .. } = *call {
            let (call, result) = (attempt.call, self.recover_replica(request, ctx));
            ctx.send::<InterDatanode>(conn, Rpc::Response { call, state_id: (), result });
        }
    }

    fn recover_replica(
        &mut self,
        request: RecoveryRequest,
        ctx: &mut Ctx<'_>,
    ) -> Result<Option<ReplicaRecoveryInfo>, RemoteException> {
        let (RecoveryRequest::Init(recovering) | RecoveryRequest::Update(recovering, _)) = request;
        let RecoveringBlock { block, generation, recovery_id } = recovering;
        let store = &mut self.replicas.streams;
        let stored = store.length(block, ctx);
        let Some(replica) = store.replicas.get_mut(&block) else { return Ok(None) };
        if !(generation..recovery_id).contains(&replica.generation) || stored < replica.visible {
            return Err(INVALID_REPLICA);
        }
        match request {
            RecoveryRequest::Init(_) if recovery_id <= replica.recovery_id => Err(SUPERSEDED),
            RecoveryRequest::Init(_) => {
                replica.recovery_id = recovery_id;
                let info = ReplicaRecoveryInfo { state: replica.state, length: stored };
                if !mutation!("streaming/recovery-keeps-writer") {
                    self.stop_stream_writer(block, ctx);
                }
                Ok(Some(info))
            }
            RecoveryRequest::Update(_, length) => {
                if replica.recovery_id != recovery_id || stored < length {
                    return Err(INVALID_REPLICA);
                }
                store.open(block, recovery_id, ctx);
                store.finalize(block, length, ctx);
                self.notify_received_block(block, recovery_id, ctx);
                Ok(Some(ReplicaRecoveryInfo { state: ReplicaState::Finalized, length }))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use ReplicaState::{BeingWritten, Finalized, LeftOpen};

    use super::*;

    #[test]
    fn recovered_length_is_the_shortest_in_the_best_state() {
        let agreed = |replicas: [(ReplicaState, usize); 3]| {
            let infos = replicas.map(|(state, length)| Some(ReplicaRecoveryInfo { state, length }));
            let (length, nodes) = agree(&Vec::from_iter((0..).map(ProcessId).zip(infos)))?;
            Some((length, Vec::from_iter(nodes.iter().map(|node| node.0))))
        };
        let first_two = |length| Some((length, vec![0, 1]));
        assert_eq!(agreed([(BeingWritten, 9), (BeingWritten, 8), (LeftOpen, 3)]), first_two(8));
        assert_eq!(agreed([(Finalized, 9), (BeingWritten, 9), (BeingWritten, 8)]), first_two(9));
        assert_eq!(agreed([(LeftOpen, 9), (LeftOpen, 3), (LeftOpen, 0)]), first_two(3));
        assert_eq!(agreed([(BeingWritten, 0); 3]), None);
    }
}
