//! Node heartbeats, and the allocation of containers in them: `ResourceTrackerService`,
//! `NMLivelinessMonitor` and one FIFO queue.

use hadr_core::collections::OrdSet;
use hadr_core::engine::Ctx;
use hadr_core::mutation;

use super::{ActiveServices, Node, Phase};
use crate::api::{NodeRequest, NodeResponse, NodeStatus};
use crate::events::{self, event};
use crate::exchanges;
use crate::records::{Container, ContainerId, EPOCH_SHIFT, FinalState, NodeId};

impl ActiveServices {
    pub(crate) fn on_node(&mut self, request: NodeRequest, ctx: &mut Ctx<'_>) -> NodeResponse {
        match request {
            NodeRequest::Register { capacity, status } => self.register(capacity, status, ctx),
            NodeRequest::Heartbeat { response_id, status } => {
                self.heartbeat(response_id, status, ctx)
            }
        }
    }

    fn register(&mut self, capacity: u64, status: NodeStatus, ctx: &Ctx<'_>) -> NodeResponse {
        // Nothing links this node to one that had another port on the same host. That one keeps
        // its containers until it expires.
        let (from, is_healthy) = (status.node, status.is_healthy);
        let running = status.running.iter().copied();
        let containers = OrdSet::from_iter(running.filter(|id| self.current(id.attempt).is_some()));
        let last_heartbeat = ctx.now().monotonic;
        let node = Node {
            capacity,
            is_healthy,
            response_id: 0,
            last_heartbeat,
            containers,
            must_clean_up: false,
        };
        self.lost_nodes.remove(&from);
        let before = self.nodes.insert(from, node).into_iter().flat_map(|node| node.containers);
        let gone =
            before.filter(|id| !status.running.contains(id)).map(|id| (id, FinalState::Killed));
        for (id, end) in status.completed.into_iter().chain(gone) {
            self.on_container_ended(id, end);
        }
        NodeResponse::Registered { rm_identifier: self.cluster_timestamp_ms }
    }

    fn heartbeat(&mut self, last_id: u64, status: NodeStatus, ctx: &mut Ctx<'_>) -> NodeResponse {
        let NodeStatus { node: from, is_healthy, running: mut clean_up, completed } = status;
        let Some(node) = self.nodes.get_mut(&from) else { return NodeResponse::Resync };
        let response_id = last_id + 1;
        // A repeated heartbeat has the previous ID.
        if ![last_id, response_id].contains(&node.response_id) {
            self.remove_node(from);
            return NodeResponse::Resync;
        }
        (node.response_id, node.last_heartbeat) = (response_id, ctx.now().monotonic);
        (node.is_healthy, node.must_clean_up) = (is_healthy, false);
        let mut newly_ended =
            Vec::from_iter(completed.iter().copied().filter(|(id, _)| node.containers.remove(id)));
        // The scheduler drops an unhealthy node (`RMNodeImpl.reportNodeUnusable`).
        if !is_healthy {
            let taken = std::mem::take(&mut node.containers);
            newly_ended.extend(taken.into_iter().map(|id| (id, FinalState::Killed)));
        }
        clean_up.retain(|id| !node.containers.contains(id));
        for (id, end) in newly_ended {
            self.on_container_ended(id, end);
        }
        let completed = completed.into_iter().map(|(id, _)| id);
        let forget = completed.filter(|id| self.current(id.attempt).is_none()).collect();
        if is_healthy && self.schedules_from <= ctx.now().monotonic {
            self.schedule(from, ctx);
            self.acquire_masters(from, ctx);
        }
        NodeResponse::Normal {
            response_id,
            next_interval: self.options.node_heartbeat,
            clean_up,
            forget,
        }
    }

    fn on_container_ended(&mut self, id: ContainerId, end: FinalState) {
        let Some(attempt) = self.current(id.attempt) else { return };
        if attempt.master != id.number {
            attempt.next_response.allocated.retain(|container| container.id != id);
            return attempt.next_response.completed.push(id);
        }
        // An ApplicationMaster that exits without unregistering has failed, whatever its status.
        self.end_attempt(
            id.attempt,
            if end == FinalState::Killed { end } else { FinalState::Failed },
        );
    }

    /// Gives each application at most one container, oldest first.
    fn schedule(&mut self, on: NodeId, ctx: &Ctx<'_>) {
        // ApplicationMasters get half of the cluster at most, or they could starve all executors.
        let healthy = self.nodes.values().filter(|node| node.is_healthy);
        let capacity = healthy.fold(0, |sum, node| node.capacity.saturating_add(sum));
        let masters = self.attempts.values().filter(|attempt| attempt.master != 0).count() as u64;
        let mut room = (capacity / 2).max(1).saturating_sub(masters);
        let Some(node) = self.nodes.get_mut(&on) else { return };

        for attempt in self.attempts.values_mut() {
            if node.capacity <= node.containers.len() as u64 {
                break;
            }
            let is_master = matches!(attempt.phase, Phase::Scheduled) && 0 < room;
            if !is_master && attempt.asked == 0 {
                continue;
            }

            // The count restarts after a failover, so only the epoch keeps IDs unique (YARN-2052).
            let epoch = mutation!("yarn/no-container-epoch", self.epoch, 0);
            attempt.container_count += 1;
            let id = ContainerId {
                attempt: attempt.id,
                number: epoch << EPOCH_SHIFT | attempt.container_count,
            };
            // The token's validity starts when the container is acquired.
            let (rm_identifier, expires) = (self.cluster_timestamp_ms, ctx.calendar_time());
            let container = Container { id, node: on, rm_identifier, expires };
            node.containers.insert(id);

            if is_master {
                (attempt.master, attempt.phase) = (id.number, Phase::Allocated(container));
                room -= 1;
            } else {
                attempt.asked -= 1;
                attempt.next_response.allocated.push(container);
            }
        }
    }

    /// Issues the tokens of the ApplicationMasters that were placed on a node. A token names the
    /// node's IP address, so they wait while its name does not resolve
    /// (`RMAppAttemptImpl.retryFetchingAMContainer`).
    fn acquire_masters(&mut self, on: NodeId, ctx: &mut Ctx<'_>) {
        let mut acquired = Vec::new();
        for attempt in self.attempts.values_mut() {
            if let Phase::Allocated(container) = attempt.phase
                && container.node == on
                && ctx.resolve_host(on.process)
            {
                let expires = self.options.token_expiry(ctx);
                attempt.phase = Phase::Saving(Some(Container { expires, ..container }));
                acquired.push(container.id);
            }
        }
        for master in acquired {
            self.store_attempt(master.attempt, master.number, None);
        }
    }

    /// Returns the number of containers that the node had.
    fn remove_node(&mut self, id: NodeId) -> u64 {
        let Some(node) = self.nodes.remove(&id) else { return 0 };
        node.containers.iter().for_each(|id| self.on_container_ended(*id, FinalState::Killed));
        node.containers.len() as u64
    }

    pub(crate) fn expire_nodes(&mut self, ctx: &mut Ctx<'_>) {
        let (now, expiry) = (ctx.now().monotonic, self.options.node_expiry);
        let overdue = self.nodes.iter().filter(|(id, node)| {
            let omitted = ctx.last_omitted(exchanges::of_node(**id, ctx.me()));
            [omitted, Some(node.last_heartbeat)].iter().flatten().all(|at| expiry < now.since(*at))
        });
        for id in Vec::from_iter(overdue.map(|(id, _)| *id)) {
            let containers = self.remove_node(id);
            self.lost_nodes.insert(id);
            ctx.record(event(events::NODE_LOST, &[id.process.0.into(), containers]));
        }
    }
}
