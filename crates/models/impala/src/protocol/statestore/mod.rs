//! Election of Impala's active statestored and catalogd, after `be/src/statestore/statestore.cc`.

pub mod bugs;
pub mod catalogds;
#[cfg(test)]
mod exhaustive;
pub mod pair;
