//! A Metastore whose rows are in Kudu or HBase, where only a single row changes atomically.
//!
//! Tables follow Hive's former `HBaseStore`. That store had no notification log, and Hive has no
//! Kudu store, so both are this model's own design; see docs/systems/hive-metastore-stores.md.

mod client;
mod handler;
mod schema;
mod steps;

pub(crate) use client::StoreClient;
pub(crate) use handler::RowHandler;
