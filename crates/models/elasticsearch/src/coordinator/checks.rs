//! Fault detection: `LeaderChecker` on a follower, `FollowersChecker` on the master.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Tag};

use super::Call;
use super::storage::Outbox;
use crate::settings::CheckSettings;
use crate::tags;
use crate::wire::{Coordination, Error, Reply};

/// Why a node counts as failed, in the order of the timeline's phrases.
#[derive(Clone, Copy)]
pub(super) enum Failure {
    Disconnected,
    ChecksFailed,
    Unhealthy,
    Lagging,
}

#[derive(Clone)]
struct Check {
    node: ProcessId,
    request: Coordination,
    settings: CheckSettings,
    failures: u64,
}

#[derive(Clone, Default)]
pub(super) struct Checks {
    running: OrdMap<u64, Check>,
    last_id: u64,
}

impl Checks {
    /// Does nothing if the node is already being checked.
    pub(super) fn start(
        &mut self,
        node: ProcessId,
        request: Coordination,
        settings: CheckSettings,
        out: &mut Outbox,
    ) {
        if !self.covers(node) {
            self.last_id += 1;
            self.running.insert(self.last_id, Check { node, request, settings, failures: 0 });
            self.send(self.last_id, out);
        }
    }

    pub(super) fn covers(&self, node: ProcessId) -> bool {
        self.running.values().any(|check| check.node == node)
    }

    pub(super) fn retain(&mut self, keep: impl Fn(ProcessId) -> bool) {
        self.running.retain(|_, check| keep(check.node));
    }

    pub(super) fn send(&self, id: u64, out: &mut Outbox) {
        if let Some(Check { node, request, settings, .. }) = self.running.get(&id) {
            out.call(*node, request.clone(), Call::Check(id), Some(settings.timeout));
        }
    }

    pub(super) fn on_response(
        &mut self,
        id: u64,
        reply: &Reply,
        ctx: &mut Ctx<'_>,
    ) -> Option<Failure> {
        let check = self.running.get_mut(&id)?;
        match reply {
            Ok(_) => check.failures = 0,
            Err(error) if error.is_connection_failure() => return Some(Failure::Disconnected),
            Err(Error::Unhealthy) => return Some(Failure::Unhealthy),
            Err(_) => check.failures += 1,
        }
        if check.settings.retry_count <= check.failures {
            return Some(Failure::ChecksFailed);
        }
        ctx.arm(check.settings.interval, Tag::with(tags::CHECK, id));
        None
    }
}
