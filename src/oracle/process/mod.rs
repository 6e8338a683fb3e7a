//! Process: what must hold of the lives of daemons.
//!
//! Here: one property per file.
//! Never here: clients; services (`service/returns`).
//! Modelled on: ZOOKEEPER-1653 and others: servers that cannot start again.

pub mod patient;
pub mod rejoins;
pub mod restarts;
