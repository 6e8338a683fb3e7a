//! Impala: statestoreds, daemons that plan and execute queries, and who asks them.
//!
//! Here: the processes, what they say to each other, flags, the registered rows.
//! Never here: which of two statestoreds is active (`protocols::statestore`).
//! Modelled on: Apache Impala at `b21595276c` (reference/impala-hms.md).

mod admission;
pub mod api;
mod call;
mod catalog;
mod catalog_calls;
mod catalogd;
mod client;
mod clients;
mod coordinator;
mod daemon;
mod executor;
mod files;
mod gossip;
mod impalad_catalog;
mod inserts;
pub mod keys;
mod links;
mod local_catalog;
mod membership;
mod read_back;
mod session;
mod statestored;
mod subscriber;
pub mod system;
mod table_names;
mod threads;
mod topic;
