//! Facts about a design that several rule families need. Nothing here depends on a rule.

pub(crate) mod availability;
pub(crate) mod clients;
pub(crate) mod connect_string;
pub(crate) mod custom_journal;
pub(crate) mod datanodes;
pub(crate) mod ensemble;
pub(crate) mod failover;
pub(crate) mod failure_domains;
pub(crate) mod fencing;
pub(crate) mod names;
pub(crate) mod quorum;
pub(crate) mod quorum_size;
pub(crate) mod timeouts;
