//! Extends a run until operator commands have finished and the stability window has passed. Polls
//! once per simulated second.

use hadr_core::engine::time::SimDuration;
use hadr_core::engine::world::World;

use super::{Action, FaultInjector};

const POLL_INTERVAL: SimDuration = SimDuration::from_secs(1);

impl FaultInjector {
    /// Starts polling after a command is issued.
    pub(super) fn await_commands(&mut self, world: &World) {
        if self.command_settle_time.is_some() {
            self.enqueue(world.now() + POLL_INTERVAL, Action::PollCommands { was_running: false });
        }
    }

    pub(super) fn poll_commands(&mut self, was_running: bool, world: &World) {
        let Some(settle_time) = self.command_settle_time else { return };
        if world.process_with_pending_command().is_some() {
            self.enqueue(world.now() + POLL_INTERVAL, Action::PollCommands { was_running: true });
        } else if was_running {
            self.enqueue(world.now() + settle_time, Action::EndSettling);
        }
    }

    /// Describes a command that is still running, which makes the run inconclusive.
    pub(crate) fn unfinished_command(&self, world: &World) -> Option<String> {
        let tool = self.command_settle_time.and(world.process_with_pending_command())?;
        let (name, host) = (world.process_name(tool), world.host_name(world.host_of(tool)));
        Some(format!(
            "an operator command was still running at the end of the run ({name} on host {host})"
        ))
    }
}
