//! Apache Impala (at `b21595276c`): statestoreds, catalogds, impalads and their clients.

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
