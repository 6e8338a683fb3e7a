//! Commands that bypass the network, because a person enters them at the host.

use super::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Input, Interface};

#[doc(hidden)]
impl Ctx<'_> {
    /// Delivers `message` as an operator's command, even across a partition. Returns `false` if the
    /// process is not running.
    pub fn command_at_console<I: Interface>(
        &mut self,
        process: ProcessId,
        message: I::Message,
    ) -> bool {
        if !self.core.is_running(process) {
            return false;
        }
        let command = self.core.slabs.put_anywhere::<I>(message);
        self.core.notify(process, Input::Admin(command));
        true
    }
}
