//! Imports, runs and checks configurations based on real deployments in two dozen public
//! repositories.
//!
//! Each directory in `tests/field` reproduces one deployment's keys, values and quirks with renamed
//! hosts. No files are copied. Templates and blueprints appear as their own tools render them.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use hadr_check::{CheckReport, Design, Finding, Origin};
use hadr_core::model::Registry;
use hadr_import::Imported;
use hadr_integrations::check;
use hadr_integrations::hadoop::{Files as Paths, import};
use hadr_runner::{Record, Session, Watch};
use hadr_scenario::{Document, Loaded, Scenario, Vocabulary, load};

use crate::cases::Disk;
use crate::scenario::Files;

/// Findings about upstream defaults, which apply to every server configuration.
const DEFAULT_FINDINGS: &[&str] =
    &["stock/directory-not-restored", "stock/edits-beside-images", "stock/standby-behind"];
const WAIT: &str = "stock/clients-wait";

/// The expected findings for each directory, other than `DEFAULT_FINDINGS`.
const FOUND: &[(&str, &[&str])] = &[
    (
        "01-two-of-everything",
        &[
            "failover/zookeeper-unreachable",
            "fencing/ssh-alone",
            "keys/misspelt",
            "timeouts/session-out-of-range",
            "voters/journals-without-spare",
            "voters/zookeeper-without-spare",
        ],
    ),
    (
        "03-observer-among-three",
        &["disks/temporary-directory", "fencing/ssh-alone", "voters/zookeeper-without-spare"],
    ),
    (
        "05-five-lone-zookeepers",
        &[
            "clients/no-proxy-provider",
            "fencing/ssh-alone",
            "fencing/ssh-without-key",
            "voters/servers-ignored",
        ],
    ),
    ("06-provider-of-another", &["clients/no-proxy-provider", "fencing/script-unknown", WAIT]),
    ("09-ssh-without-key", &["fencing/ssh-alone", "fencing/ssh-without-key"]),
    ("11-http-elsewhere", &["fencing/ssh-alone", "names/one-namenode-two-hosts"]),
    ("12-the-cleanest", &["fencing/ssh-alone"]),
    ("13-patient-connections", &["fencing/script-unknown", "timeouts/retry-slow", WAIT]),
    ("16-a-role-of-ansible", &["fencing/ssh-alone"]),
    ("17-rows-of-a-data-centre", &["fencing/nobody-fenced", WAIT]),
    ("19-pods", &["fencing/nobody-fenced", "names/addresses-move", WAIT]),
    (
        "20-an-operators-smoke-test",
        &[
            "disks/one-replica",
            "failover/waits-for-safe-mode",
            "fencing/nobody-fenced",
            "names/addresses-move",
            "voters/journals-without-spare",
            WAIT,
        ],
    ),
    ("22-a-framework-of-mesos", &["fencing/nobody-fenced", "voters/zookeeper-without-spare", WAIT]),
    ("24-a-blueprint", &["fencing/nobody-fenced", WAIT]),
    (
        "26-one-zookeeper-beside-a-namenode",
        &[
            "fencing/nobody-fenced",
            "places/one-host",
            "timeouts/session-of-hadoop-2",
            "voters/zookeeper-without-spare",
        ],
    ),
    ("28-masters-hold-the-voters", &["disks/temporary-directory", "fencing/nobody-fenced", WAIT]),
    ("31-locks-with-a-password", &["fencing/nobody-fenced", WAIT]),
    ("33-its-clients", &[WAIT]),
    (
        "33-one-zookeeper",
        &["fencing/ssh-alone", "timeouts/image-slow", "voters/zookeeper-without-spare"],
    ),
    ("35-a-clients-export", &[WAIT]),
    (
        "36-three-masters-for-all",
        &["disks/one-replica", "fencing/nobody-fenced", "keys/overruled", WAIT],
    ),
    ("38-two-sites-by-rsync", &["disks/one-replica", "fencing/nobody-fenced", WAIT]),
    ("40-failover-by-hand", &["failover/manual"]),
    ("42-one-group", &["names/addresses-move", "timeouts/session-unlimited"]),
    (
        "42-ten-votes-for-one",
        &["names/addresses-move", "timeouts/session-unlimited", "voters/one-outweighs-all"],
    ),
    ("47-over-a-cluster", &["fencing/nobody-fenced", WAIT]),
    ("50-impala-as-packaged", &["statements/one-catalogd", "statements/one-statestored"]),
    (
        "52-a-directory-for-two",
        &[
            "disks/shared-directory",
            "fencing/ssh-alone",
            "places/one-host",
            "voters/zookeeper-without-spare",
        ],
    ),
];

/// Prefixes of the keys that determine the topology.
const TOPOLOGY_KEYS: &[&str] = &[
    "catalog_service_host",
    "dfs.ha.namenode",
    "dfs.internal.nameservices",
    "dfs.namenode.http-address.",
    "dfs.namenode.rpc-address.",
    "dfs.namenode.shared.edits.dir",
    "dfs.nameservice",
    "fs.defaultFS",
    "ha.zookeeper.quorum",
    "server.",
];

/// Configurations that Hadoop or ZooKeeper reject, with the expected error.
const REFUSED: &[(&str, &str)] = &[
    (
        "45-three-on-one-port",
        "zoo.cfg:7:1: server.2: another server on 192.168.5.10 already uses this port",
    ),
    ("47-no-root-element", "-site.xml also needs <configuration> around its properties"),
];

fn folder(name: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/field").join(name)
}

pub(crate) fn import_folder(name: &str, vocabulary: &Vocabulary) -> Result<Imported, String> {
    let path = |file: &str| {
        let path = folder(name).join(file);
        path.exists().then(|| path.to_string_lossy().into_owned())
    };
    let paths = Paths {
        core_site: path("core-site.xml").into_iter().collect(),
        hdfs_site: path("hdfs-site.xml").into_iter().collect(),
        hive_site: path("hive-site.xml").into_iter().collect(),
        env_file: path("config-map.yaml").into_iter().collect(),
        impala_flags: ["statestored_flags", "catalogd_flags", "impalad_flags"]
            .into_iter()
            .filter_map(path)
            .collect(),
        zoo_cfg: path("zoo.cfg"),
        hosts: path("hosts"),
        ..Paths::default()
    };
    import(&paths, &Disk, vocabulary).map_err(|diagnostic| diagnostic.to_string())
}

pub(crate) fn read(
    imported: &Imported,
    sets: &[String],
    vocabulary: &Vocabulary,
) -> Result<Scenario, String> {
    let files = Files::of(&[("imported.toml", &imported.toml)]);
    match load("imported.toml", sets, &files, vocabulary).map_err(|error| error.to_string())? {
        Loaded { document: Document::Scenario(scenario), .. } => Ok(*scenario),
        Loaded { document: Document::Disaster(_), .. } => Err("no topology".to_string()),
    }
}

fn check_import(imported: &Imported, vocabulary: &Vocabulary) -> CheckReport {
    let scenario = read(imported, &[], vocabulary).expect("an import runs as it is");
    let origin = if imported.client_only { Origin::Client } else { Origin::Upstream };
    check(&Design { scenario: &scenario, said: &imported.said, words: vocabulary, origin })
}

fn run(scenario: Scenario, registry: &Arc<Registry>) -> Result<Record, String> {
    let watch = Watch { story: true, ..Watch::default() };
    Ok(Session::open(Arc::new(scenario), registry.clone(), 0, watch)?.finish())
}

#[test]
fn every_deployment_has_expectations() {
    let folders = std::fs::read_dir(folder("")).expect("a folder of the repository");
    let names = folders.map(|entry| entry.expect("an entry").file_name());
    let present: BTreeSet<String> = names.map(|name| name.to_string_lossy().into_owned()).collect();
    let known = FOUND.iter().map(|row| row.0).chain(REFUSED.iter().map(|row| row.0));
    assert_eq!(present, known.map(str::to_string).collect());
}

#[test]
fn deployments_have_exactly_expected_findings() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let mut failures = String::new();
    for (name, expected) in FOUND {
        let imported = import_folder(name, &vocabulary).unwrap_or_else(|error| panic!("{error}"));
        let checked = check_import(&imported, &vocabulary);
        let ids = checked.findings.iter().map(|finding| finding.rule.id);
        let found: BTreeSet<&str> = ids.filter(|id| !DEFAULT_FINDINGS.contains(id)).collect();
        let expected: BTreeSet<&str> = expected.iter().copied().collect();
        if found != expected {
            let missing: Vec<_> = expected.difference(&found).collect();
            let unexpected: Vec<_> = found.difference(&expected).collect();
            failures.push_str(&format!("\n{name}: missing {missing:?}, too much {unexpected:?}"));
        }
        assert!(
            checked.findings.iter().all(|finding| finding.at.is_some()),
            "{name}: one without a line"
        );
    }
    assert!(failures.is_empty(), "{failures}");
}

/// A folder's findings of a rule.
fn found(name: &str, rule: &str) -> Vec<Finding> {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let imported = import_folder(name, &vocabulary).unwrap_or_else(|error| panic!("{error}"));
    let all = check_import(&imported, &vocabulary).findings.into_iter();
    all.filter(|finding| finding.rule.id == rule).collect()
}

#[test]
fn reports_each_overridden_line() {
    let lines = found("36-three-masters-for-all", "keys/overruled");
    let lines: Vec<usize> =
        lines.into_iter().filter_map(|finding| Some(finding.at?.line)).collect();
    assert_eq!(lines, [64, 72]);
}

#[test]
fn fixes_distinguish_client_and_server_configs() {
    for client in ["33-its-clients", "35-a-clients-export"] {
        assert!(!found(client, WAIT)[0].instead.contains("fencing"), "{client}");
    }
    assert!(found("13-patient-connections", WAIT)[0].instead.contains("fencing.ssh"));
    assert!(!found("24-a-blueprint", WAIT)[0].instead.contains("fencing.ssh"));
}

#[test]
fn cut_sets_are_distinct_and_respect_weights() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    for (name, _) in FOUND {
        let imported = import_folder(name, &vocabulary).unwrap_or_else(|error| panic!("{error}"));
        let goals = check_import(&imported, &vocabulary).goals;
        for cuts in goals.iter().map(|goal| &goal.cuts) {
            for (at, cut) in cuts.iter().enumerate() {
                let mut others = cuts.iter().enumerate().filter(|(other, _)| *other != at);
                let again = others.any(|(_, other)| {
                    other.any == cut.any && cut.of.iter().all(|host| other.of.contains(host))
                });
                assert!(!again, "{name}: {cut:?} stands in another row");
            }
        }
        if *name == "42-ten-votes-for-one" {
            let server = "zookeeper-0.zookeepers.zoons.svc.cluster.local";
            assert_eq!(
                (goals[0].cuts.len(), &*goals[0].cuts[0].of),
                (1, &[server.to_string()][..])
            );
        }
    }
}

#[test]
fn rejects_configs_that_upstream_rejects() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    for (name, expected) in REFUSED {
        let error = import_folder(name, &vocabulary).expect_err("upstream refuses it");
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn deployments_run_without_dropping_keys() {
    let registry = Arc::new(hadr_integrations::registry());
    let vocabulary = Vocabulary::of(&registry);
    for (name, _) in FOUND {
        let imported = import_folder(name, &vocabulary).unwrap_or_else(|error| panic!("{error}"));
        let short = ["run.warm_up=\"5s\"", "run.horizon=\"40s\""].map(str::to_string);
        let scenario = read(&imported, &short, &vocabulary).expect("an import runs as it is");
        let record = run(scenario, &registry).unwrap_or_else(|error| panic!("{name}: {error}"));
        let served = record.services.iter().all(|service| 0 < service.measure.acked);
        assert!(served, "{name}: nobody is served");
        let settings = imported.said.iter().filter(|it| it.family != Some("import"));
        for setting in settings.filter(|setting| setting.counts && !setting.value.is_empty()) {
            let listed =
                imported.unused.iter().any(|row| row.contains(&format!(": {} =", setting.key)));
            let read = imported.toml.contains(&format!("\"{}\" = ", setting.key));
            let shaped = TOPOLOGY_KEYS.iter().any(|key| setting.key.starts_with(key));
            assert!(listed || read || shaped, "{name}: {} was dropped in silence", setting.key);
        }
    }
}
