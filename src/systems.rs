//! The built-in systems, and the types for registering your own.

pub use crate::compat::systems::*;

/// Every built-in system, in registration order. A new system goes at the end.
pub const ALL: &[System] = &[
    hadr_zookeeper::system::SYSTEM,
    hadr_hdfs::system::SYSTEM,
    hadr_rdbms::system::SYSTEM,
    hadr_hms::system::SYSTEM,
    hadr_impala::system::SYSTEM,
    hadr_kudu::system::SYSTEM,
    hadr_routing::proxy::system::SYSTEM,
    hadr_routing::keepalived::system::SYSTEM,
    hadr_routing::dns::system::SYSTEM,
    hadr_sites::system::SYSTEM,
    hadr_workloads::system::SYSTEM,
];

inventory::submit!(hadr_core::model::registry::BuiltinSystems(ALL));
