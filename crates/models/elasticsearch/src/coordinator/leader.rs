//! The elected master's two-phase publications: `Publication` and `LagDetector`.
//!
//! A quorum commits a state, but the next publication waits until every node has applied it or
//! failed. One unresponsive node therefore blocks all updates for `cluster.publish.timeout`.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Tag, Timer};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Term};
use hadr_core::mutation;

use super::Call;
use super::storage::Outbox;
use crate::action_checks::Acceptances;
use crate::master::{MasterService, record_changes};
use crate::node::Io;
use crate::protocol::state::{ClusterState, NodeId, Stamp};
use crate::wire::Coordination;
use crate::{events, tags};

#[derive(Clone)]
struct Publication {
    previous: Arc<ClusterState>,
    /// The nodes that have neither applied the state nor failed.
    active: OrdSet<ProcessId>,
    accepted: OrdSet<NodeId>,
    is_committed: bool,
    timer: Timer,
}

#[derive(Clone)]
pub(super) struct Leader {
    pub(super) service: MasterService,
    /// The state that was last sent to the nodes.
    pub(super) state: Arc<ClusterState>,
    publication: Option<Publication>,
    /// The last version that each node has applied, or the one before it joined.
    applied: OrdMap<ProcessId, u64>,
    pub(super) acceptances: Acceptances,
}

impl Leader {
    pub(super) fn new(state: Arc<ClusterState>) -> Leader {
        Leader {
            service: MasterService::default(),
            state,
            publication: None,
            applied: OrdMap::new(),
            acceptances: Acceptances::default(),
        }
    }

    pub(super) const fn is_publishing(&self) -> bool {
        self.publication.is_some()
    }

    pub(super) fn publish(&mut self, state: ClusterState, out: &mut Outbox, io: &mut Io<'_, '_>) {
        let (stamp, mut active) = (state.stamp, OrdSet::new());
        self.applied.retain(|node, _| state.nodes.get(node) == self.state.nodes.get(node));
        let previous = std::mem::replace(&mut self.state, Arc::new(state));
        for (&node, member) in &self.state.nodes {
            self.applied.entry(node).or_insert(stamp.version - 1);
            if !io.settings.member.roles.voting_only || member.roles.is_full_master() {
                active.insert(node);
                out.call(
                    node,
                    Coordination::Publish(Arc::clone(&self.state)),
                    Call::Publish(stamp),
                    None,
                );
            }
        }
        let timer = io
            .ctx
            .arm(io.settings.publish_timeout, Tag::with(tags::PUBLISH_TIMEOUT, stamp.version));
        self.publication = Some(Publication {
            previous,
            active,
            accepted: OrdSet::new(),
            is_committed: false,
            timer,
        });
    }

    pub(super) fn on_accepted(
        &mut self,
        node: ProcessId,
        stamp: Stamp,
        out: &mut Outbox,
        io: &mut Io<'_, '_>,
    ) {
        if io.settings.member.roles.voting_only {
            // It has passed its state on, and now lets the publication fail.
            return self.stop_waiting(node, stamp);
        }
        let mut commit =
            |node| out.call(node, Coordination::Commit(stamp), Call::Commit(stamp), None);
        let open = self
            .publication
            .as_mut()
            .filter(|open| stamp == self.state.stamp && !open.is_committed);
        let Some(publication) = open else { return commit(node) };
        publication.accepted.insert(self.state.nodes[&node].id);
        // Every later master needs the vote of a node that has accepted this state.
        let has_quorum = self.state.is_quorum(|id| publication.accepted.contains(id));
        if mutation!("elasticsearch/commit-without-quorum", has_quorum, true) {
            publication.is_committed = true;
            io.ctx.check(self.acceptances.may_commit(&self.state));
            io.ctx.record(HistoryEvent::Acknowledged {
                resource: io.settings.state_resource,
                term: Term(stamp.term),
                position: Position(stamp.version),
                content: ContentHash(stamp.term << 32 | u64::from(io.ctx.me().0)),
            });
            io.ctx.tracepoint(events::COMMITTED.tracepoint());
            record_changes(&publication.previous, &self.state, io.ctx);
            publication.accepted.iter().for_each(|id| commit(id.process));
        }
    }

    pub(super) fn on_applied(&mut self, node: ProcessId, stamp: Stamp) {
        self.applied.entry(node).and_modify(|version| *version = stamp.version.max(*version));
        self.stop_waiting(node, stamp);
    }

    pub(super) fn stop_waiting(&mut self, node: ProcessId, stamp: Stamp) {
        if let Some(publication) = self.publication.as_mut().filter(|_| stamp == self.state.stamp) {
            publication.active.remove(&node);
        }
    }

    pub(super) fn on_timeout(&mut self, version: u64, io: &mut Io<'_, '_>) {
        if let Some(publication) =
            self.publication.as_mut().filter(|_| version == self.state.stamp.version)
        {
            let late = std::mem::take(&mut publication.active);
            if let Some(node) = late.first().filter(|_| publication.is_committed) {
                events::record(events::PUBLISH_TIMED_OUT, &[version, node.0.into()], io.ctx);
            }
        }
    }

    /// Ends the publication if its outcome is known, and returns whether it was committed.
    pub(super) fn complete(&mut self, io: &mut Io<'_, '_>) -> Option<bool> {
        let publication = self.publication.take_if(|open| {
            let may_accept = |id: &NodeId| {
                open.accepted.contains(id)
                    || open.active.contains(&id.process) && self.state.nodes[&id.process].id == *id
            };
            open.active.is_empty() || !open.is_committed && !self.state.is_quorum(may_accept)
        })?;
        io.ctx.cancel(publication.timer);
        let version = self.state.stamp.version;
        if publication.is_committed && !self.lagging(version).is_empty() {
            io.ctx.arm(io.settings.lag_timeout, Tag::with(tags::LAG, version));
        }
        Some(publication.is_committed)
    }

    pub(super) fn lagging(&self, version: u64) -> Vec<ProcessId> {
        self.applied
            .iter()
            .filter(|(_, applied)| **applied < version)
            .map(|(node, _)| *node)
            .collect()
    }

    pub(super) fn close(self, io: &mut Io<'_, '_>) {
        io.ctx.cancel(self.publication.map_or(Timer::NONE, |publication| publication.timer));
        self.service.close(io);
    }
}
