//! The system-neutral events that processes record.

pub use hadr_core::history::*;
#[doc(hidden)]
pub use hadr_core::history::{EventName as NoteName, HistoryEvent as Fact};
#[doc(hidden)]
pub mod fact {
    pub use hadr_core::history::event::*;
    #[doc(hidden)]
    pub use hadr_core::history::event::{EventName as NoteName, HistoryEvent as Fact};
}
