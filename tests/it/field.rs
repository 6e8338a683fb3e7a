//! Field: configurations as real deployments have them, imported, run and checked.
//!
//! Each folder of tests/field has the keys, values and quirks of one; hosts are renamed. What was a
//! template or a blueprint stands there as its own tool renders it.
//!
//! Here: what must be found in each, and that nothing else is.
//! Never here: files copied from anybody.
//! Modelled on: two dozen public repositories, described key by key.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use hadr::check::{Checked, Design, Finding, Origin, check};
use hadr::runner::{Record, Session, Watch};
use hadr::scenario::import::{Files as Paths, Imported, import};
use hadr::scenario::{Document, Loaded, Scenario, Vocabulary, load};
use hadr::systems::Registry;

use crate::cases::Disk;
use crate::scenario::Files;

/// What nobody set, and what surprises: found wherever servers are known.
const STOCK: &[&str] = &["stock/edits-beside-images", "stock/standby-behind"];
const WAIT: &str = "stock/clients-wait";

/// Folders, and what is found there beside the stock values.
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

/// Keys out of which it follows who runs where.
const SHAPE: &[&str] = &[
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

/// What Hadoop or ZooKeeper themselves refuse, and what is said of it.
const REFUSED: &[(&str, &str)] = &[
    (
        "45-three-on-one-port",
        "zoo.cfg:7:1: server.2: another server on 192.168.5.10 already uses this port",
    ),
    ("47-no-root-element", "core-site.xml:1:1: expected one <configuration>, found <property>"),
];

fn folder(name: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/field").join(name)
}

pub(crate) fn import_folder(name: &str, words: &Vocabulary) -> Result<Imported, String> {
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
    import(&paths, &Disk, words).map_err(|complaint| complaint.to_string())
}

pub(crate) fn read(
    imported: &Imported,
    sets: &[String],
    words: &Vocabulary,
) -> Result<Scenario, String> {
    let files = Files::of(&[("imported.toml", &imported.toml)]);
    match load("imported.toml", sets, &files, words).map_err(|why| why.to_string())? {
        Loaded { document: Document::Scenario(scenario), .. } => Ok(*scenario),
        Loaded { document: Document::Disaster(_), .. } => Err("no topology".to_string()),
    }
}

fn look(imported: &Imported, words: &Vocabulary) -> Checked {
    let scenario = read(imported, &[], words).expect("an import runs as it is");
    let origin = if imported.client_only { Origin::Client } else { Origin::Upstream };
    check(&Design { scenario: &scenario, said: &imported.said, words, origin })
}

fn run(scenario: Scenario, registry: &Arc<Registry>) -> Result<Record, String> {
    let watch = Watch { story: true, ..Watch::default() };
    Ok(Session::open(Arc::new(scenario), registry.clone(), 0, watch)?.finish())
}

#[test]
fn every_folder_is_looked_at() {
    let folders = std::fs::read_dir(folder("")).expect("a folder of the repository");
    let names = folders.map(|entry| entry.expect("an entry").file_name());
    let there: BTreeSet<String> = names.map(|name| name.to_string_lossy().into_owned()).collect();
    let known = FOUND.iter().map(|row| row.0).chain(REFUSED.iter().map(|row| row.0));
    assert_eq!(there, known.map(str::to_string).collect());
}

#[test]
fn what_is_wrong_is_found_and_nothing_else() {
    let words = Vocabulary::of(&Registry::builtin());
    let mut wrong = String::new();
    for (name, expected) in FOUND {
        let imported = import_folder(name, &words).unwrap_or_else(|why| panic!("{why}"));
        let checked = look(&imported, &words);
        let ids = checked.findings.iter().map(|finding| finding.rule.id);
        let found: BTreeSet<&str> = ids.filter(|id| !STOCK.contains(id)).collect();
        let expected: BTreeSet<&str> = expected.iter().copied().collect();
        if found != expected {
            let missing: Vec<_> = expected.difference(&found).collect();
            let too_much: Vec<_> = found.difference(&expected).collect();
            wrong.push_str(&format!("\n{name}: missing {missing:?}, too much {too_much:?}"));
        }
        assert!(checked.findings.iter().all(|one| one.at.is_some()), "{name}: one without a line");
    }
    assert!(wrong.is_empty(), "{wrong}");
}

/// A folder's findings of a rule.
fn found(name: &str, rule: &str) -> Vec<Finding> {
    let words = Vocabulary::of(&Registry::builtin());
    let imported = import_folder(name, &words).unwrap_or_else(|why| panic!("{why}"));
    let all = look(&imported, &words).findings.into_iter();
    all.filter(|finding| finding.rule.id == rule).collect()
}

#[test]
fn each_overruled_line_is_named() {
    let lines = found("36-three-masters-for-all", "keys/overruled");
    let lines: Vec<usize> = lines.into_iter().filter_map(|one| Some(one.at?.line)).collect();
    assert_eq!(lines, [64, 72]);
}

#[test]
fn advice_is_for_whom_the_file_is() {
    for client in ["33-its-clients", "35-a-clients-export"] {
        assert!(!found(client, WAIT)[0].instead.contains("fencing"), "{client}");
    }
    assert!(found("13-patient-connections", WAIT)[0].instead.contains("fencing.ssh"));
    assert!(!found("24-a-blueprint", WAIT)[0].instead.contains("fencing.ssh"));
}

#[test]
fn no_hosts_are_named_twice_and_votes_count() {
    let words = Vocabulary::of(&Registry::builtin());
    for (name, _) in FOUND {
        let imported = import_folder(name, &words).unwrap_or_else(|why| panic!("{why}"));
        let goals = look(&imported, &words).goals;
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
fn what_upstream_refuses_is_refused_with_a_clear_word() {
    let words = Vocabulary::of(&Registry::builtin());
    for (name, expected) in REFUSED {
        let why = import_folder(name, &words).expect_err("upstream refuses it");
        assert!(why.contains(expected), "{why}");
    }
}

#[test]
fn each_runs_as_it_is_and_every_key_is_read_or_listed() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    for (name, _) in FOUND {
        let imported = import_folder(name, &words).unwrap_or_else(|why| panic!("{why}"));
        let short = ["run.warm_up=\"5s\"", "run.horizon=\"40s\""].map(str::to_string);
        let scenario = read(&imported, &short, &words).expect("an import runs as it is");
        let record = run(scenario, &registry).unwrap_or_else(|why| panic!("{name}: {why}"));
        let served = record.services.iter().all(|service| 0 < service.measure.acked);
        assert!(served, "{name}: nobody is served");
        for said in imported.said.iter().filter(|said| said.counts && !said.value.is_empty()) {
            let listed =
                imported.unused.iter().any(|row| row.contains(&format!(": {} =", said.key)));
            let read = imported.toml.contains(&format!("\"{}\" = ", said.key));
            let shaped = SHAPE.iter().any(|key| said.key.starts_with(key));
            assert!(listed || read || shaped, "{name}: {} was dropped in silence", said.key);
        }
    }
}
