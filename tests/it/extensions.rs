//! A system outside the built-in crates supplies a check rule and an importer.
//!
//! The system is the lease service of `examples/my_controller`.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr_check::{CheckReport, Design, Family, Finding, Origin, Rule, Severity};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_import::{Draft, FileFlag, Imported, Importer, Inputs, import_with};
use hadr_integrations::{IMPORTERS, check_families, check_with};
use hadr_runner::{Session, Watch};
use hadr_scenario::syntax::diagnostic::SpannedError;
use hadr_scenario::{Diagnostic, Document, Scenario, Vocabulary, load};

use crate::examples::my_controller::MINE;
use crate::scenario::Files;

const SHORT_LEASE: Rule = Rule {
    id: "lease/short",
    severity: Severity::Warning,
    title: "the lease is too short",
    because: "a paused server cannot renew its lease",
};
const FAMILY: Family = Family::new("lease", "lease durations", &[&SHORT_LEASE], |design| {
    Vec::from_iter(short_lease(design))
});

fn short_lease(design: &Design<'_>) -> Option<Finding> {
    let lease = design.effective_value(design.of_role("lease-server").next()?, "lease.span.ms");
    (lease.span? < SimDuration::from_secs(2)).then(|| {
        Finding::about(&SHORT_LEASE, design.source_of(&lease))
            .explain("A short pause causes a failover.", "lease.span.ms = 6000")
    })
}

const LEASE_CONF: FileFlag = FileFlag::single("--lease-conf", "lease.conf of the lease servers");
const IMPORTER: Importer = Importer::new(&[LEASE_CONF], read_lease_conf);

fn read_lease_conf(draft: &mut Draft<'_>) -> Result<(), Diagnostic> {
    for file in draft.read_files(&LEASE_CONF)? {
        for (line, at) in file.lines(&['#']) {
            match line.split_once('=') {
                Some(("keeper", host)) => draft.add_process("lease-keeper", host, at)?,
                Some(("server", host)) => draft.add_process("lease-server", host, at)?,
                Some((key, value)) => draft.add_setting("lease", key, value, at),
                None => return Err(draft.diagnostic(SpannedError::at(at, "expected KEY=VALUE"))),
            }
        }
    }
    draft.add_workload("lease-server");
    Ok(())
}

fn registry() -> Registry {
    hadr_integrations::registry().with(MINE)
}

/// Imports `inputs` and a `lease.conf` whose fourth line starts `settings`.
fn import(settings: &str, mut inputs: Inputs) -> Result<Imported, Diagnostic> {
    inputs.add(LEASE_CONF.name, "lease.conf");
    let files = Files::of(&[
        ("lease.conf", &format!("keeper=10.0.0.1\nserver=b\nserver=c\n{settings}")),
        ("zoo.cfg", "initLimit=10\nsyncLimit=5\nserver.1=a:2888:3888\nserver.2=b:2888:3888\n"),
        ("hosts", "10.0.0.1 a\n"),
    ]);
    import_with(&[IMPORTERS, &[IMPORTER]].concat(), &inputs, &files, &Vocabulary::of(&registry()))
}

fn load_and_check(imported: &Imported) -> (Scenario, CheckReport) {
    let words = &Vocabulary::of(&registry());
    let loaded = load("a.toml", &[], &Files::of(&[("a.toml", &imported.toml)]), words).unwrap();
    let Document::Scenario(scenario) = loaded.document else { panic!("{}", imported.toml) };
    let design =
        Design { scenario: &scenario, said: &imported.said, words, origin: Origin::Upstream };
    let report = check_with(&design, check_families().chain([&FAMILY]));
    (*scenario, report)
}

#[test]
fn importer_produces_a_runnable_scenario() {
    let imported = import("lease.span.ms=5000\ncolour=blue", Inputs::default()).unwrap();
    assert_eq!(imported.unused, ["lease.conf:5: colour = (not shown)"]);
    let (scenario, report) = load_and_check(&imported);
    assert_eq!(report.findings, []);
    assert!(scenario.topology.processes.iter().any(|process| process.role == "lease-client"));
    Session::open(Arc::new(scenario), Arc::new(registry()), 0, Watch::default()).unwrap();
}

#[test]
fn rule_points_to_the_imported_line() {
    let (_, report) = load_and_check(&import("lease.span.ms=1000", Inputs::default()).unwrap());
    let [finding] = &report.findings[..] else { panic!("{report:?}") };
    let at = finding.at.as_ref().unwrap();
    assert_eq!((finding.rule.id, at.file.as_str(), at.line), ("lease/short", "lease.conf", 4));
}

#[test]
fn combines_with_builtin_importer_and_rules() {
    let mut inputs = Inputs::default();
    inputs.add("--zoo-cfg", "zoo.cfg");
    inputs.hosts = Some("hosts".to_string());
    let (scenario, report) = load_and_check(&import("lease.span.ms=1000", inputs).unwrap());
    let topology = &scenario.topology;
    let on_a = topology.processes.iter().filter(|process| topology.hosts[process.host].name == "a");
    let roles = BTreeSet::from_iter(on_a.map(|process| &process.role[..]));
    assert_eq!(roles, BTreeSet::from(["lease-keeper", "zookeeper"]));
    for id in ["lease/short", "voters/zookeeper-without-spare"] {
        assert!(report.findings.iter().any(|finding| finding.rule.id == id), "{report:?}");
    }
}

#[test]
fn errors_point_to_the_line() {
    for line in ["no separator", "lease.span.ms=soon", "server=not a host"] {
        let error = import(line, Inputs::default()).unwrap_err();
        assert_eq!((error.file.as_str(), error.line), ("lease.conf", 4), "{error}");
    }
}

#[test]
fn rejects_a_file_without_an_importer() {
    let mut inputs = Inputs::default();
    inputs.add("--other-conf", "other.conf");
    assert_eq!(&*import("", inputs).unwrap_err().claim, "no importer accepts --other-conf");
}

#[test]
fn registered_flags_and_rule_ids_are_unique() {
    let flags = IMPORTERS.iter().flat_map(|importer| importer.flags).map(|flag| flag.name);
    let rules = check_families().flat_map(|family| family.rules).map(|rule| rule.id);
    let mut seen = BTreeSet::new();
    for name in flags.chain(rules) {
        assert!(seen.insert(name), "{name} is registered twice");
    }
}
