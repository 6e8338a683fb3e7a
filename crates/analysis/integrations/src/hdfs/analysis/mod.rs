//! Facts about HDFS in a design that several rule families need. Nothing here depends on a rule.

pub(crate) mod availability;
pub(crate) mod clients;
pub(crate) mod connect_string;
pub(crate) mod custom_journal;
pub(crate) mod datanodes;
pub(crate) mod failover;
pub(crate) mod fencing;
pub(crate) mod names;
pub(crate) mod timeouts;
