//! The built-in systems, and the types for registering your own.

use hadr_check::{CheckReport, Design, Family};
use hadr_import::Importer;
pub use hadr_research::predictor;

pub use crate::exports::systems::*;

/// Every built-in system, in registration order. A new system goes at the end.
pub const ALL: &[System] = &[
    hadr_zookeeper::system::SYSTEM,
    hadr_hdfs::system::SYSTEM,
    hadr_rdbms::system::SYSTEM,
    hadr_hms::system::SYSTEM,
    hadr_impala::system::SYSTEM,
    hadr_kudu::system::SYSTEM,
    hadr_sites::routing::proxy::SYSTEM,
    hadr_sites::routing::keepalived::SYSTEM,
    hadr_sites::routing::dns::SYSTEM,
    hadr_sites::system::SYSTEM,
    hadr_workloads::system::SYSTEM,
    hadr_yarn::system::SYSTEM,
    hadr_kerberos::system::SYSTEM,
    hadr_hiveserver2::system::SYSTEM,
    hadr_kafka::system::SYSTEM,
    hadr_etcd::system::SYSTEM,
    hadr_kubernetes::system::SYSTEM,
    hadr_hbase::system::SYSTEM,
    hadr_elasticsearch::system::SYSTEM,
    hadr_research::cache_journal::system::SYSTEM,
    hadr_research::pbft::system::SYSTEM,
    hadr_research::predictor::system::SYSTEM,
    hadr_research::stateless::system::SYSTEM,
    hadr_research::raft_zookeeper::system::SYSTEM,
];

inventory::submit!(hadr_core::model::registry::BuiltinSystems(ALL));
inventory::submit!(hadr_core::model::decorator::BuiltinDecorators(&[
    hadr_research::pbft::add_byzantine_layer,
    hadr_kerberos::add_security,
    hadr_sites::add_lease_holder,
    hadr_sites::add_firewall,
]));

inventory::submit!(hadr_core::model::existing_data::DataAuditors(&[
    hadr_zookeeper::existing_data::audit,
    hadr_hdfs::existing_data::audit,
    hadr_rdbms::existing_data::audit,
    hadr_hms::existing_data::audit,
    hadr_kudu::existing_data::audit,
    hadr_kerberos::existing_data::audit,
    hadr_kafka::existing_data::audit,
    hadr_etcd::existing_data::audit,
    hadr_elasticsearch::existing_data::audit,
    hadr_research::stateless::existing_data::audit,
]));

inventory::submit!(&crate::server_state::Builtin as &dyn hadr_status::Inspector);

/// The rule families of each crate that has any. New ones go at the end, since SARIF output
/// refers to rules by index.
const CHECKS: &[&[Family]] = &[hadr_check::FAMILIES];

/// Every importer, in running order. Its flags are added to `hadr import` and `hadr check`.
pub const IMPORTERS: &[Importer] = &[
    hadr_import::IMPORTER,
    hadr_import::KRB5_IMPORTER,
    hadr_import::KAFKA_IMPORTER,
    hadr_import::KUBERNETES_IMPORTER,
    hadr_import::ELASTICSEARCH_IMPORTER,
];

/// Every registered rule family, in documentation order.
pub fn check_families() -> impl Iterator<Item = &'static Family> {
    CHECKS.iter().copied().flatten()
}

/// Runs every registered check rule on a design.
pub fn check(design: &Design<'_>) -> CheckReport {
    hadr_check::check_with(design, check_families())
}
