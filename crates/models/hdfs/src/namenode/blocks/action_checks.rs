//! Checks a NameNode's commands to DataNodes against its role and the reports that it has accepted.

use std::sync::Arc;

use hadr_core::history::SharedLog;
use hadr_core::protocol::action_check::{Checked, require};

use crate::api::data_transfer::Allocated;
use crate::api::datanode_protocol::{
    DatanodeCommand, DatanodeResponse, Event, ReplicaState, Reported,
};
use crate::invariants;
use crate::protocol::namenode::blocks::datanodes::DatanodeId;
use crate::protocol::namenode::blocks::stored::StoredBlock;
use crate::protocol::namenode::transition::HaState;

/// What one DataNode has reported without receiving an error.
#[derive(Clone, Default)]
struct Reports {
    full: Arc<[Reported]>,
    incremental: SharedLog<Event>,
    /// The full report arrived after this NameNode became active.
    is_current: bool,
}

#[derive(Clone)]
pub(super) struct ActionChecks(Vec<Reports>);

impl ActionChecks {
    pub(super) fn new(datanodes: usize) -> ActionChecks {
        ActionChecks(vec![Reports::default(); datanodes])
    }

    /// The old active may have ordered deletions that no report reflects yet.
    pub(super) fn on_promotion(&mut self) {
        self.0.iter_mut().for_each(|reports| reports.is_current = false);
    }

    pub(super) fn on_full_report(&mut self, from: DatanodeId, full: Arc<[Reported]>) {
        self.0[from.index()] = Reports { full, is_current: true, ..Reports::default() };
    }

    pub(super) fn on_incremental_report(&mut self, from: DatanodeId, events: &[Event]) {
        events.iter().for_each(|event| self.0[from.index()].incremental.push(*event));
    }

    /// Whether the DataNode has reported this replica before. A full report can overtake the
    /// incremental report of a new one.
    pub(super) fn was_reported(&self, from: DatanodeId, replica: Reported) -> bool {
        let Reports { full, incremental, .. } = &self.0[from.index()];
        let events = incremental.iter().filter(|event| event.copy().block == replica.copy.block);
        events.last().map_or_else(|| full.contains(&replica), |last| *last == Event::Has(replica))
    }

    /// Whether the DataNode's latest report shows a valid replica of the block.
    fn has_valid(&self, at: DatanodeId, copy: Allocated, block: &StoredBlock) -> bool {
        copy.generation == block.generation
            && self.was_reported(at, Reported { copy, state: ReplicaState::Finalized })
    }

    /// Checks the decision to delete a replica. `block` is `None` if no file refers to it.
    pub(super) fn on_deletion(
        &self,
        state: HaState,
        (at, copy): (DatanodeId, Allocated),
        block: Option<&StoredBlock>,
        live: impl Iterator<Item = DatanodeId>,
    ) -> Checked {
        require(invariants::ONLY_ACTIVE_COMMANDS_DATANODES, state == HaState::Active)?;
        let Some(block) = block else { return Ok(()) };
        let others = Vec::from_iter(live.filter(|holder| *holder != at));
        let confirmed = others.iter().filter(|holder| self.0[holder.index()].is_current).count();
        let is_excess = usize::from(block.replication) <= confirmed;
        require(
            invariants::NAMENODE_DELETES_SPARE_REPLICAS,
            is_excess || !others.is_empty() && !self.has_valid(at, copy, block),
        )
    }
}

/// Checks the response to a heartbeat. Any NameNode may ask a DataNode to register.
pub(super) fn heartbeat(
    response: &DatanodeResponse,
    state: HaState,
    in_safe_mode: bool,
) -> Checked {
    let DatanodeResponse::Heartbeat { active: (claims, _), commands, .. } = response else {
        return Ok(());
    };
    let acts = commands.iter().any(|command| *command != DatanodeCommand::Register);
    let is_wrong = if state == HaState::Active { acts && in_safe_mode } else { acts || *claims };
    require(invariants::ONLY_ACTIVE_COMMANDS_DATANODES, !is_wrong)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::namenode::namespace::ROOT;

    #[test]
    fn standby_and_safe_mode_send_no_deletions() {
        let check = |command, state, in_safe_mode| {
            let (active, commands) = ((false, 1), vec![command]);
            let response = DatanodeResponse::Heartbeat { active, lease: 0, commands };
            heartbeat(&response, state, in_safe_mode)
        };
        let delete = || DatanodeCommand::Invalidate(vec![Allocated::default()]);
        assert_eq!(check(DatanodeCommand::Register, HaState::Standby, false), Ok(()));
        assert_eq!(check(delete(), HaState::Active, false), Ok(()));
        assert_eq!(
            check(delete(), HaState::Standby, false),
            Err(invariants::ONLY_ACTIVE_COMMANDS_DATANODES)
        );
        assert_eq!(
            check(delete(), HaState::Active, true),
            Err(invariants::ONLY_ACTIVE_COMMANDS_DATANODES)
        );
    }

    #[test]
    fn deletion_leaves_enough_confirmed_replicas() {
        let block =
            StoredBlock { file: ROOT, generation: 7, replication: 2, complete: true, blocks: 1 };
        let copy = |generation| Allocated { generation, ..Allocated::default() };
        let delete = |checks: &ActionChecks, generation, holders| {
            let (replica, live) = ((DatanodeId(0), copy(generation)), (0..holders).map(DatanodeId));
            checks.on_deletion(HaState::Active, replica, Some(&block), live)
        };
        let mut checks = ActionChecks::new(3);
        let replica = Reported { copy: copy(7), state: ReplicaState::Finalized };
        (0..3).for_each(|from| checks.on_full_report(DatanodeId(from), [replica].into()));
        assert_eq!([delete(&checks, 7, 3), delete(&checks, 6, 2)], [Ok(()); 2]);
        assert_eq!(
            [delete(&checks, 7, 2), delete(&checks, 6, 1)],
            [Err(invariants::NAMENODE_DELETES_SPARE_REPLICAS); 2]
        );
        checks.on_promotion();
        assert_eq!(delete(&checks, 7, 3), Err(invariants::NAMENODE_DELETES_SPARE_REPLICAS));
    }
}
