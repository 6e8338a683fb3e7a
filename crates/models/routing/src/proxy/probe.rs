//! Application-level health checks (`option httpchk`), which the balanced system supplies.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, Interface, Slot};
use hadr_core::model::{Placed, Population};

/// How to check a server with interface `I`.
#[derive(Clone)]
pub struct HealthProbe<I: Interface> {
    /// Sent after the server's greeting.
    pub request: I::Message,
    /// Whether the check passed, or `None` for a message that is not yet the result.
    pub evaluate: fn(&I::Message) -> Option<bool>,
    /// Finds the agent that is checked in place of a server, if the server has one.
    pub agent: fn(&Population, &Placed) -> Option<AgentProbe>,
}

/// How to check a process that reports a server's health over its own interface (`check port`).
#[derive(Clone, Copy)]
pub struct AgentProbe {
    pub process: ProcessId,
    /// Connects to the process and sends the request.
    pub send: fn(ProcessId, &mut Ctx<'_>) -> Conn,
    /// Consumes the response and returns whether the check passed.
    pub evaluate: fn(Slot, &mut Ctx<'_>) -> bool,
}
