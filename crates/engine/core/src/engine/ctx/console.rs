//! Commands that bypass the network, because a person enters them at the host.

use super::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Input, Interface};

/// Delivers `message` as an operator's command, even across a partition. Returns `false` if the
/// process is not running.
pub fn command_at_console<I: Interface>(
    ctx: &mut Ctx<'_>,
    process: ProcessId,
    message: I::Message,
) -> bool {
    if !ctx.core.is_running(process) {
        return false;
    }
    let command = ctx.core.slabs.put_anywhere::<I>(message);
    ctx.core.notify(process, Input::Admin(command));
    true
}
