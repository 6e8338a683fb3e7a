//! Pending events and the memory that holds them.

pub(super) mod event;
pub mod event_list;
pub(super) mod slab;
pub(super) mod stacks;
