//! Every role and service has its rows, here and in the tables of lower crates.

use std::collections::BTreeSet;

use hadr_campaign::internal::{SHARDED, knows_stores_of, untested_systems};
use hadr_core::model::{Registry, ServiceSpec, System};
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::{Diagnostic, Document, FileReader, Scenario, Vocabulary, load};

use super::{ALL, HYPOTHETICAL, INTEGRATIONS, Integration, rows};

/// Reads `builtin/PATH` from the repository, because the root package embeds these files.
struct Builtin;

impl FileReader for Builtin {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");
        std::fs::read(path.replacen("builtin", folder, 1)).map_err(|error| error.to_string())
    }
}

pub(crate) fn read_scenario(
    path: &str,
    sets: &[String],
    vocabulary: &Vocabulary,
) -> Result<Scenario, Diagnostic> {
    match load(path, sets, &Builtin, vocabulary)?.document {
        Document::Scenario(scenario) => Ok(*scenario),
        Document::Disaster(_) => panic!("{path} is a disaster"),
    }
}

fn services_of(system: &System) -> impl Iterator<Item = &'static ServiceSpec> {
    system.services.iter().copied().flatten()
}

fn any_design() -> Scenario {
    let vocabulary = Vocabulary::of(&Registry::builtin());
    read_scenario("builtin/architectures/stock-qjm.toml", &[], &vocabulary).unwrap()
}

#[test]
fn every_server_role_is_assessed_or_exempt() {
    for Integration { system, roles, exempt, failures, tunings, .. } in INTEGRATIONS {
        let mut assessed = BTreeSet::from_iter(roles.iter().map(|role| role.name));
        assessed.extend(failures.iter().map(|failure| failure.role));
        let exempt = BTreeSet::from_iter(exempt.iter().map(|(name, _)| *name));

        let registered = system.roles.iter().copied().flatten();
        for name in registered.clone().filter(|role| role.client.is_none()).map(|role| role.name) {
            assert!(assessed.contains(name) != exempt.contains(name), "assess or exempt {name}");
        }

        for name in assessed.union(&exempt).chain(tunings.iter().map(|tuning| &tuning.role)) {
            assert!(registered.clone().any(|role| role.name == *name), "{}: {name}", system.name);
        }
    }
}

#[test]
fn every_service_is_described_and_its_system_assessed() {
    for Integration { system, services, failures, dependencies, .. } in INTEGRATIONS {
        let described = BTreeSet::from_iter(services.iter().map(|service| service.name));
        assert_eq!(described, services_of(system).map(|service| service.name).collect());

        let is_assessed = !failures.is_empty() && !dependencies.is_empty();
        // `assess` reads configuration files, which cannot name a user's program.
        let is_users_own = system.name == "external";
        assert!(services.is_empty() || is_assessed || is_users_own, "{}", system.name);
    }
}

#[test]
fn tunings_name_registered_keys() {
    let keys = ALL.iter().flat_map(|system| system.sections).flat_map(|section| section.keys);
    let keys = BTreeSet::from_iter(keys.map(|key| key.name()));
    for (key, ..) in rows(|system| system.tunings).flat_map(|tuning| tuning.keys) {
        assert!(keys.contains(key), "{key}");
    }
}

#[test]
fn every_service_is_audited_or_has_its_unmeasured_harms_listed() {
    const WITHOUT_DATA: [&str; 3] = ["kerberos-login", "kube-pod-http", "protected-write"];
    let mut record = hadr_runner::sample::record().services.remove(0);
    record.measure.loss = None;
    record.measure.staleness = None;

    let missing = Vec::from_iter(ALL.iter().flat_map(services_of).filter_map(|service| {
        record.name = service.name.to_string();
        let is_listed = record.has_unaudited_writes() || record.has_unmeasured_staleness();
        (!service.writes && !is_listed).then_some(service.name)
    }));
    assert_eq!(missing, WITHOUT_DATA, "see crates/runner/src/harms.rs");
}

#[test]
fn every_system_without_a_workload_is_reported_as_untested() {
    const TESTED_THROUGH_OTHERS: [&str; 3] = ["zookeeper", "kerberos", "etcd"];
    const HINT: &str = "see crates/campaign/src/assessment/untested.rs";
    let design = any_design();
    let idle = Scenario { loads: Vec::new(), ..design.clone() };

    for system in ALL.iter().filter(|system| !TESTED_THROUGH_OTHERS.contains(&system.name)) {
        let template = &design.topology.processes[0];
        let roles = system.roles.iter().copied().flatten();
        let mut cluster = design.clone();
        cluster.topology.processes =
            roles.map(|role| ProcessSpec { role: role.name.into(), ..template.clone() }).collect();

        for ServiceSpec { name, .. } in services_of(system) {
            cluster.loads.iter_mut().for_each(|load| load.service = name.to_string());
            assert_eq!(untested_systems(&cluster, &idle).len(), 1, "{name}: {HINT}");
            assert!(untested_systems(&cluster, &cluster).is_empty(), "{name}: {HINT}");
        }
    }
}

#[test]
fn recovery_knows_the_stores_of_every_service() {
    const HINT: &str = "see crates/campaign/src/recovery/stores.rs";
    let design = any_design();
    let registry = Registry::builtin();
    for ServiceSpec { name, .. } in ALL.iter().flat_map(services_of) {
        assert!(knows_stores_of(name, &design, &registry), "{name}: {HINT}");
    }
    assert!(!knows_stores_of("custom-write", &design, &registry));

    // A system without an audit, such as HBase, keeps its shards in another system.
    let audited = INTEGRATIONS.iter().filter(|system| system.audit.is_some());
    let holders = audited.flat_map(|system| system.shards).map(|shards| shards.role);
    assert_eq!(BTreeSet::from_iter(holders), SHARDED.into(), "{HINT}");
}

/// `hadr list` shows the description, and results use the list of systems.
#[test]
fn descriptions_agree_with_the_hypothetical_systems() {
    for system in ALL {
        let is_listed = HYPOTHETICAL.iter().any(|listed| listed.name == system.name);
        for role in system.roles.iter().copied().flatten() {
            assert_eq!(role.meaning.contains("hypothetical"), is_listed, "{}", role.name);
        }
    }
}
