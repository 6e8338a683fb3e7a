//! The log lines of external programs, kept only in runs that have a timeline.
//!
//! Logging is not an effect: it changes neither the history nor the position of a crash point.

use super::ctx::Ctx;
use super::id::{EventId, ProcessId};
use super::time::SimTime;
use super::world::World;

/// Further lines are dropped.
const LINES_MAX: usize = 20_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    pub at: SimTime,
    pub event: EventId,
    pub by: ProcessId,
    pub text: String,
}

#[doc(hidden)]
impl World {
    pub fn keep_log_lines(&mut self) {
        self.core.log_lines.get_or_insert_default();
    }

    pub fn log_lines(&self) -> &[LogLine] {
        self.core.log_lines.as_deref().unwrap_or_default()
    }
}

#[doc(hidden)]
impl Ctx<'_> {
    pub fn log_line(&mut self, text: &str) {
        let by = self.me();
        let Some(lines) = &mut self.core.log_lines else { return };
        let text = match lines.len() {
            ..LINES_MAX => text.to_string(),
            LINES_MAX => format!("the log is cut after {LINES_MAX} lines"),
            _ => return,
        };
        lines.push(LogLine { at: self.core.now, event: self.core.event, by, text });
    }
}
