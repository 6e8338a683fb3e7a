//! The modelled systems, one module each.

mod address;
pub mod build;
pub mod dns;
pub mod hdfs;
pub mod hms;
pub mod impala;
pub mod inspection;
pub mod keepalived;
pub mod kudu;
pub mod operations;
pub mod piped;
pub mod proxy;
pub mod rdbms;
pub mod registry;
pub mod sites;
pub mod workloads;
pub mod zookeeper;

pub use crate::protocols::Difficulty;
pub use address::Address;
pub use build::{Arrival, Build, Load, Names, Placed, Population};
pub use inspection::{Inspection, inspect};
pub use operations::{Operation, Operations};
pub use registry::{
    BugSpec, Builder, ClientSpec, CommandSpec, Companion, EventSpec, InterfaceSpec, KeySection,
    PartSpec, Registry, RoleSpec, SelectionRule, SelectorSpec, ServiceSpec, SizeSpec, System,
    TracepointSpec,
};

/// The built-in systems.
pub const ALL: &[System] = &[
    zookeeper::system::SYSTEM,
    hdfs::system::SYSTEM,
    rdbms::system::SYSTEM,
    hms::system::SYSTEM,
    impala::system::SYSTEM,
    kudu::system::SYSTEM,
    proxy::system::SYSTEM,
    keepalived::system::SYSTEM,
    dns::system::SYSTEM,
    sites::system::SYSTEM,
    workloads::system::SYSTEM,
];
