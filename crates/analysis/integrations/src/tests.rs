//! Every role and service has its rows, here and in the tables of lower crates.

use std::collections::BTreeSet;

use hadr_core::model::{ServiceSpec, System};
use hadr_recovery::facts::Services;
use hadr_scenario::{Diagnostic, Document, FileReader, Scenario, Vocabulary, load};

use crate::integration::Integration;
use crate::{ALL, HYPOTHETICAL, INTEGRATIONS, rows};

/// Reads `builtin/PATH` from the repository, because the root package embeds these files.
struct Builtin;

impl FileReader for Builtin {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../scenarios");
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
        for name in described {
            let facts = Services::of(name).unwrap_or_else(|| panic!("no facts cover {name}"));
            let is_tested_through_others = ["zookeeper", "kerberos", "etcd"].contains(&system.name);
            assert_eq!(facts.label.is_none(), is_tested_through_others, "the label of {name}");
        }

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
    assert_eq!(missing, WITHOUT_DATA, "see crates/engine/runner/src/harms.rs");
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

#[test]
fn descriptors_name_existing_rules() {
    let all = crate::check_families().flat_map(|family| family.rules);
    let ids = BTreeSet::from_iter(all.map(|rule| rule.id));

    let pairs = rows(|system| system.counting_rules)
        .chain(rows(|system| system.breaking_rules))
        .chain(rows(|system| system.observed));
    let named = pairs
        .map(|(rule, _)| *rule)
        .chain(rows(|system| system.causes).map(|cause| cause.rule))
        .chain(rows(|system| system.storage).filter_map(|storage| storage.own_rule));
    for id in named {
        assert!(ids.contains(id), "{id}");
    }
}
