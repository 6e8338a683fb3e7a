//! The errors that processes would write to their logs, kept only in traced runs.
//!
//! Logging is not an effect: it changes neither the history nor the position of a crash point.

use std::fmt::Display;

use super::ctx::Ctx;
use super::id::{EventId, ProcessId};
use super::process::ConnEvent;
use super::time::SimTime;
use super::world::World;

/// Further errors are dropped.
const ERRORS_MAX: usize = 200_000;

/// An error that a process logged.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoggedError {
    pub at: SimTime,
    pub event: EventId,
    pub by: ProcessId,
    pub message: String,
}

impl Ctx<'_> {
    /// Logs why a request or one of its attempts failed, for traces and explanations. A failed
    /// operation is shown with the last error that its client logged.
    #[cold]
    pub fn log_error(&mut self, error: impl Display) {
        if self.core.message_trace.is_some() && self.core.errors.len() < ERRORS_MAX {
            let (at, event, by) = (self.core.now, self.core.event, self.me());
            self.core.errors.push(LoggedError { at, event, by, message: error.to_string() });
        }
    }

    /// Like [`Self::log_error`], for a call to `server`.
    #[cold]
    pub fn log_call_error(&mut self, server: ProcessId, error: impl Display) {
        if self.core.message_trace.is_some() {
            self.log_error(format!("{error} (calling {})", self.core.name_of(server)));
        }
    }
}

impl World {
    /// The errors logged since tracing started, in order.
    pub fn logged_errors(&self) -> &[LoggedError] {
        &self.core.errors
    }
}

impl ConnEvent {
    /// The socket error for an event that ends a connection. Empty for other events.
    pub const fn error_message(self) -> &'static str {
        match self {
            ConnEvent::Refused => "Connection refused",
            ConnEvent::Unreachable => "No route to host",
            ConnEvent::TimedOut => "Connection timed out",
            ConnEvent::Reset => "Connection reset",
            ConnEvent::Closed => "Connection closed by peer",
            ConnEvent::Accepted { .. }
            | ConnEvent::Connected
            | ConnEvent::Message(_)
            | ConnEvent::Drained => "",
        }
    }
}
