//! The system-independent history that models write and that checkers and metrics read.
//!
//! It follows Jepsen histories and openraft's log ids, and is stored as JSON lines
//! (`hadr.history/1`).

mod encoding;
pub mod event;
pub mod shared_log;

pub use encoding::kind;
pub use event::{
    Action, ContentHash, EventName, HistoryEvent, ObjectName, OpId, Outcome, Position,
    ResourceName, Role, ServiceName, SessionName, Term,
};
pub use shared_log::SharedLog;
