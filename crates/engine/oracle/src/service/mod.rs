//! Properties that clients can observe, in the style of Jepsen's checkers.

pub mod acked_writes;
pub mod linearizable;
pub mod once;
pub mod returns;
pub mod whole;
