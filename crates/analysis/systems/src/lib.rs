//! The built-in systems: what ties each model to hadr's commands, and where it differs from the
//! real software.

mod builtin;
mod consequences;
mod copies;
pub mod dependencies;
pub mod failures;
pub mod fault_coverage;
pub mod graph;
mod ineffective_settings;
pub mod integration;
pub mod known_bugs;
pub mod notes;
mod server_state;
mod session_timeouts;
pub mod simplifications;
#[cfg(test)]
mod tests;
pub mod tuning;

use hadr_campaign::{BuiltinFacts, Facts};
use hadr_check::{CheckReport, Design, Family};
use hadr_core::model::System;
use hadr_import::Importer;
use hadr_runner::pending::{Rule, Rules};

use self::integration::{Integration, RoleInfo, Service};

/// In registration order. A new system goes at the end.
pub(crate) const INTEGRATIONS: &[Integration] = &[
    builtin::zookeeper::INTEGRATION,
    builtin::hdfs::INTEGRATION,
    builtin::rdbms::INTEGRATION,
    builtin::hms::INTEGRATION,
    builtin::impala::INTEGRATION,
    builtin::kudu::INTEGRATION,
    builtin::proxy::INTEGRATION,
    builtin::keepalived::INTEGRATION,
    builtin::dns::INTEGRATION,
    builtin::sites::INTEGRATION,
    builtin::workloads::INTEGRATION,
    builtin::yarn::INTEGRATION,
    builtin::kerberos::INTEGRATION,
    builtin::hiveserver2::INTEGRATION,
    builtin::kafka::INTEGRATION,
    builtin::etcd::INTEGRATION,
    builtin::kubernetes::INTEGRATION,
    builtin::hbase::INTEGRATION,
    builtin::elasticsearch::INTEGRATION,
    builtin::cache_journal::INTEGRATION,
    builtin::pbft::INTEGRATION,
    builtin::predictor::INTEGRATION,
    builtin::stateless::INTEGRATION,
    builtin::raft_zookeeper::INTEGRATION,
    builtin::external::INTEGRATION,
];

/// Joins one slice of each system into an array at compile time. `$any` is any value of its type.
macro_rules! joined {
    (|$system:ident| $rows:expr, $any:expr) => {{
        const LENGTH: usize = {
            let mut length = 0;
            let mut rest = INTEGRATIONS;
            while let [$system, others @ ..] = rest {
                length += $rows.len();
                rest = others;
            }
            length
        };

        let mut all = [$any; LENGTH];
        let mut free = all.as_mut_slice();
        let mut rest = INTEGRATIONS;
        while let [$system, others @ ..] = rest {
            let (own, after) = free.split_at_mut($rows.len());
            own.copy_from_slice($rows);
            free = after;
            rest = others;
        }
        all
    }};
}

/// Every built-in system, in registration order.
pub const ALL: &[System] =
    &joined!(|one| std::slice::from_ref(&one.system), INTEGRATIONS[0].system);

/// Every importer, in running order. Its flags are added to `hadr import` and `hadr check`.
pub const IMPORTERS: &[Importer] = &joined!(|one| one.importers, hadr_import::IMPORTER);

const CONSEQUENCES: &[Rule] = &joined!(|one| one.consequences, (|_| None) as Rule);

/// Their designs are labelled in every result, and never recommended.
const HYPOTHETICAL: &[System] = &[
    builtin::cache_journal::INTEGRATION.system,
    builtin::pbft::INTEGRATION.system,
    builtin::predictor::INTEGRATION.system,
    builtin::stateless::INTEGRATION.system,
    builtin::raft_zookeeper::INTEGRATION.system,
];

inventory::submit!(Rules(CONSEQUENCES));
inventory::submit!(hadr_runner::HypotheticalSystems(HYPOTHETICAL));
inventory::submit!(hadr_core::model::registry::BuiltinSystems(ALL));
inventory::submit!(hadr_core::model::decorator::BuiltinDecorators(&[
    hadr_research::pbft::add_byzantine_layer,
    hadr_kerberos::add_security,
    hadr_sites::add_address_cache,
    hadr_sites::add_lease_holder,
    hadr_sites::add_firewall,
]));

inventory::submit!(hadr_core::model::existing_data::DataAuditors(&[|found| {
    INTEGRATIONS.iter().filter_map(|one| one.audit).for_each(|audit| audit(found));
}]));

inventory::submit!(BuiltinFacts {
    systems: &joined!(|one| std::slice::from_ref(&one.facts), Facts::NONE),
    is_sharded: |role| {
        // A system without an audit, such as HBase, keeps its shards in another system.
        let storing = INTEGRATIONS.iter().filter(|one| one.audit.is_some());
        storing.flat_map(|one| one.shards).any(|shards| shards.role == role)
    },
});

inventory::submit!(&crate::server_state::Builtin as &dyn hadr_status::Inspector);
inventory::submit!(hadr_status::delivery::CopyFinders(&[
    hadr_hbase::copy_specs,
    hadr_hdfs::copy_specs,
    hadr_hms::copy_specs,
    hadr_kudu::copy_specs,
    hadr_rdbms::copy_specs,
    crate::copies::mirrors::copy_specs,
]));

/// The rule families of each crate that has any. New ones go at the end, since SARIF output
/// refers to rules by index.
const CHECKS: &[&[Family]] = &[hadr_check::FAMILIES];

/// Every registered rule family, in documentation order.
pub fn check_families() -> impl Iterator<Item = &'static Family> {
    CHECKS.iter().copied().flatten()
}

/// Runs every registered check rule on a design.
pub fn check(design: &Design<'_>) -> CheckReport {
    hadr_check::check_with(design, check_families())
}

/// The rows of one table of all systems, in registration order.
pub(crate) fn rows<T: 'static>(
    table: fn(&Integration) -> &'static [T],
) -> impl Iterator<Item = &'static T> {
    INTEGRATIONS.iter().flat_map(table)
}

pub fn sorted_rows<T>(
    table: fn(&Integration) -> &'static [T],
    rank: fn(&T) -> u16,
) -> Vec<&'static T> {
    let mut all = Vec::from_iter(rows(table));
    all.sort_by_key(|row| rank(row));
    all
}

pub fn role(name: &str) -> Option<&'static RoleInfo> {
    rows(|system| system.roles).find(|role| role.name == name)
}

pub fn service(name: &str) -> Option<&'static Service> {
    rows(|system| system.services).find(|service| service.name == name)
}
