//! Every role and service has its rows, and every row names something that exists.

use std::collections::BTreeSet;

use hadr_core::model::{ServiceSpec, System};
use hadr_core::protocol::Invariant;
use hadr_recovery::facts::Services;
use hadr_runner::service_facts::{ServiceFacts, WriteAudit};
use hadr_scenario::warm_up::Activation;
use hadr_scenario::{Diagnostic, Document, FileReader, Scenario, Vocabulary, load};

use crate::integration::Integration;
use crate::{ALL, INTEGRATIONS, ranked, rows};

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
    let registry = crate::registry();
    for Integration { system, services, failures, dependencies, .. } in INTEGRATIONS {
        let described = BTreeSet::from_iter(services.iter().map(|service| service.name));
        assert_eq!(described, services_of(system).map(|service| service.name).collect());
        for name in described {
            let facts = Services::of(name, registry.facts())
                .unwrap_or_else(|| panic!("no facts cover {name}"));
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
    let registry = crate::registry();
    let mut record = hadr_runner::sample::record().services.remove(0);
    record.measure.loss = None;
    record.measure.staleness = None;

    let missing = Vec::from_iter(ALL.iter().flat_map(services_of).filter_map(|service| {
        record.facts = ServiceFacts::of(service.name, registry.facts());
        let is_listed = record.has_unaudited_writes() || record.has_unmeasured_staleness();
        (!service.writes && !is_listed).then_some(service.name)
    }));
    assert_eq!(missing, WITHOUT_DATA, "say in its descriptor what the service reads or writes");
}

/// `hadr list` shows the description, and results use the list of systems.
#[test]
fn descriptions_agree_with_the_hypothetical_systems() {
    for Integration { system, is_hypothetical, .. } in INTEGRATIONS {
        for role in system.roles.iter().copied().flatten() {
            assert_eq!(role.meaning.contains("hypothetical"), *is_hypothetical, "{}", role.name);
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

/// `tests/it/reference_tables.rs` checks that the descriptors omit no invariant of a model.
#[test]
fn every_invariant_is_declared_once() {
    let mut names = BTreeSet::new();
    for Invariant { name, .. } in hadr_runner::invariants(&crate::registry()) {
        assert!(name.starts_with("model/") && names.insert(name), "{name}");
    }
}

#[test]
fn audits_name_a_system_and_audited_services() {
    let registry = crate::registry();
    for ServiceFacts { service, audit, .. } in registry.facts().rows() {
        if let WriteAudit::FromLog { log, .. } = audit {
            assert!(ALL.iter().any(|system| system.name == log.store), "{service}");
        }
        if let WriteAudit::FromLog { peers, .. } | WriteAudit::Never { peers } = audit {
            let writes =
                |peer: &&str| registry.services().any(|spec| spec.name == *peer && spec.writes);
            assert!(peers.iter().all(writes), "{service}");
        }
    }
}

/// A row with a misspelt name would silently never apply.
#[test]
fn scenario_facts_name_registered_things() {
    let registry = crate::registry();
    let vocabulary = Vocabulary::of(&registry);

    let mut selectors = Vec::from_iter(rows(|system| system.leaders).map(|leader| leader.selector));
    selectors.extend(
        ranked(|system| system.metadata_stores).flat_map(|store| [store.leader, store.majority]),
    );
    for selector in selectors {
        assert!(vocabulary.selector(selector).is_some(), "{selector}");
    }

    let mut roles = Vec::from_iter(rows(|system| system.copy_intervals).map(|copy| copy.role));
    roles.extend(ranked(|system| system.backups).flat_map(|backup| backup.roles));
    roles.extend(ranked(|system| system.standby_roles).map(|role| role.0));
    for fact in rows(|system| system.activation) {
        match *fact {
            Activation::WaitingRole(role) => roles.push(role),
            Activation::Command(name) => {
                assert!(registry.commands().any(|command| command.name == name), "{name}");
            }
        }
    }
    for role in roles {
        assert!(registry.role(role).is_some(), "{role}");
    }

    for limit in rows(|system| system.size_limits) {
        assert!(registry.sizes().any(|size| size.name == limit.size), "{}", limit.size);
    }

    let intervals = rows(|system| system.copy_intervals).map(|copy| copy.key);
    for name in intervals.chain(rows(|system| system.negative_values).map(|negative| negative.key))
    {
        let mut keys = registry.sections().flat_map(|section| section.keys);
        assert!(keys.any(|key| key.name() == name), "{name}");
    }
}
