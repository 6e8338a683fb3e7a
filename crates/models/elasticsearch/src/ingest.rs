//! Before it stores a pipeline, the master asks every node for its processors: `IngestService`.
//!
//! An unresponsive node therefore delays the request, but does not hold up a publication.

use hadr_core::collections::OrdMap;

use crate::node::{Io, Token};
use crate::protocol::state::ClusterState;
use crate::transport::Caller;
use crate::wire::{Request, Task};

#[derive(Clone)]
struct Validation {
    caller: Caller,
    task: Task,
    nodes_left: usize,
}

#[derive(Clone, Default)]
pub(crate) struct Validations {
    running: OrdMap<u64, Validation>,
    last_id: u64,
}

impl Validations {
    /// `state` must have nodes.
    pub(crate) fn begin(
        &mut self,
        caller: Caller,
        task: Task,
        state: &ClusterState,
        io: &mut Io<'_, '_>,
    ) {
        self.last_id += 1;
        self.running
            .insert(self.last_id, Validation { caller, task, nodes_left: state.nodes.len() });
        for node in state.nodes.keys() {
            io.call(*node, Request::NodeInfo, Token::NodeInfo(self.last_id));
        }
    }

    /// Returns the request once every node has responded or failed.
    pub(crate) fn on_response(&mut self, id: u64) -> Option<(Caller, Task)> {
        let validation = self.running.get_mut(&id)?;
        validation.nodes_left -= 1;
        if 0 < validation.nodes_left {
            return None;
        }
        self.running.remove(&id).map(|validation| (validation.caller, validation.task))
    }
}
