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

pub fn keep_log_lines(world: &mut World) {
    world.core.log_lines.get_or_insert_default();
}

pub fn log_lines(world: &World) -> &[LogLine] {
    world.core.log_lines.as_deref().unwrap_or_default()
}

pub fn log_line(ctx: &mut Ctx<'_>, text: &str) {
    let (at, event, by) = (ctx.core.now, ctx.core.event, ctx.me());
    let Some(lines) = &mut ctx.core.log_lines else { return };
    let text = match lines.len() {
        ..LINES_MAX => text.to_string(),
        LINES_MAX => format!("the log is cut after {LINES_MAX} lines"),
        _ => return,
    };
    lines.push(LogLine { at, event, by, text });
}
