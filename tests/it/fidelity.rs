//! Compares each experiment in `tests/data/fidelity` with the scenario of the same name.
//!
//! These tests use few runs. See docs/validation/README.md for the full comparison.

use std::collections::BTreeSet;
use std::path::Path;

use hadr_campaign::compare::{Cell, Plan, compare};
use hadr_campaign::drill::load_drill;
use hadr_campaign::pool::Pool;
use hadr_campaign::shard::ShardIndex;
use hadr_campaign::validate::{Match, validate};
use hadr_runner::objectives::Objectives;
use hadr_scenario::Vocabulary;

use crate::cases::{Disk, scenarios};
use crate::test_support::Case;

/// Simulated runs per experiment. Twelve against five real runs can reject one row in a table of a
/// hundred.
const RUNS: u64 = 12;

/// Experiments grouped by fault target, to keep each test short.
const GROUPS: [&[&str]; 18] = [
    &["calm", "graceful", "nn-kill", "nn-cut-from-jn"],
    &["nn-stop", "nn-host-poweroff"],
    &["nn-cut-from-zk", "nn-cut-from-servers", "zkfc-stop", "freeze-6s"],
    &["zk-leader-kill", "zk-quorum-kill", "jn-minority-kill", "jn-majority-kill"],
    &["zk3-leader-kill", "zk5-leader-kill", "zk3-first-start"],
    &["zk3-leader-poweroff", "zk3-leader-cut", "zk3-majority-kill"],
    &["zk3-follower-kill", "zk3-owner-kill", "zk3-owner-stop"],
    &["freeze-3s", "freeze-8s", "freeze-10s", "freeze-12s", "freeze-20s"],
    &["nnpause-20s", "nnpause-44s", "nnpause-50s", "nn-isolated", "nn-host-unplug"],
    &["zkfc-kill", "zk-leader-poweroff", "zk-leader-and-nn-kill", "jn-and-nn-kill"],
    &[
        "jn-minority-stop",
        "jn-majority-stop",
        "jn5-nn-kill",
        "jn5-freeze-6s",
        "jn5-nn-cut-from-zk",
        "jn5-jn-majority-kill",
    ],
    &["hms-kill", "hms-kill-proxied", "hms-silent", "hms-silent-t20", "db-silent-20s"],
    &[
        "db-restart-10s",
        "db-restart-45s",
        "db-async-failover",
        "db-semi-cut-failover",
        "db-semi-degrade",
        "db-semi-failover",
    ],
    &["dn-silent", "dn-stop", "dn-kill", "dn-nn-kill"],
    &[
        "hasty-nn-stop",
        "hasty-nn-host-poweroff",
        "hasty-nn-cut-from-jn",
        "hedged-nn-kill",
        "hedged-graceful",
        "hedged-nn-host-poweroff",
        "patient-nn-kill",
        "patient-zkfc-kill",
        "patient-freeze-20s",
        "patient-jn-majority-stop",
    ],
    &["zk2-follower-kill", "zk2-follower-poweroff", "zk2-leader-kill", "zk2-cut"],
    &["db-moved-160ms", "db-moved-800ms", "db-power-loss"],
    KUBERNETES,
];

const KUBERNETES: &[&str] = &[
    "etcd-leader-kill",
    "etcd-leader-pause",
    "etcd-leader-partition",
    "kube-etcd-kill",
    "kube-etcd-pause",
    "kube-etcd-partition",
    "kube-lease-kill",
    "kube-lease-pause",
    "kube-lease-partition",
    "kube-node-silent",
];

/// Known disagreements, as experiment and row prefix. See docs/validation/known-differences.md
/// for the reasons.
const KNOWN: [(&str, &str); 6] = [
    ("rm-pause", "am/resynced"), // see docs/systems/yarn.md
    ("db-moved-160ms", "hms-ddl, client 2"),
    ("jn5-freeze-6s", "zkfc/fenced"),
    ("jn5-freeze-6s", "elector/breadcrumb"),
    ("jn5-freeze-6s", "nn/transition-to-active"),
    ("jn5-freeze-6s", "qjm/recovered"),
];

/// Asserts that the measurements agree with their scenarios.
fn agree(stems: &[&str]) {
    agree_in(RUNS, stems);
}

fn agree_in(runs: u64, stems: &[&str]) {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/fidelity");
    let paths = scenarios("fidelity");
    let cases: Vec<Case> = stems
        .iter()
        .map(|stem| paths.iter().find(|path| path.ends_with(format!("{stem}.toml"))))
        .map(|path| Case::load(&path.expect("a file").to_string_lossy(), &[]).expect("a scenario"))
        .collect();
    let drills = stems.iter().map(|stem| {
        let file = folder.join(stem).with_extension("jsonl");
        load_drill(&file.to_string_lossy(), &Disk, &vocabulary).expect("measurements").0
    });
    let cell = |case: &Case| Cell {
        architecture: case.scenario.name.clone(),
        disaster: "as it is".to_owned(),
        scenario: Ok(case.scenario.hash),
        asked: Objectives::default(),
        every: None,
    };
    let plan = Plan { cells: cases.iter().map(cell).collect(), root: 0, runs };
    let pool = Pool::of(None);
    let simulated = compare(plan, ShardIndex::WHOLE, &pool, |cell, seed| cases[cell].run(seed))
        .expect("no panic");
    let pairs: Vec<_> = drills.zip(cases.iter().map(|case| &*case.scenario)).collect();
    let mut failures = Vec::new();
    for experiment in validate(&pairs, &simulated) {
        let spans = experiment.spans.iter().map(|row| (&row.name, row.verdict));
        let outcomes = experiment.outcomes.iter().map(|row| (&row.name, row.verdict));
        for (row, verdict) in spans.chain(outcomes) {
            let known =
                KNOWN.iter().any(|(of, prefix)| *of == experiment.name && row.starts_with(prefix));
            if verdict == Match::Disagrees && !known {
                failures.push(format!("{}: {row}", experiment.name));
            }
        }
    }
    assert!(failures.is_empty(), "\n  {}\n", failures.join("\n  "));
}

const YARN: [&str; 5] = [
    "yarn/rm-kill",
    "yarn/rm-kill-default-client",
    "yarn/rm-pause",
    "yarn/rm-cut-from-zk",
    "yarn/rm-zk-quorum-kill",
];

#[test]
#[ignore = "run by .ci/long measurements"]
fn resourcemanager_failures_match_measurements() {
    agree(&YARN);
}

#[test]
fn basic_failovers_match_measurements() {
    agree(GROUPS[0]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn unresponsive_namenodes_match_measurements() {
    agree(GROUPS[1]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn partitions_and_pauses_match_measurements() {
    agree(GROUPS[2]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn quorum_member_kills_match_measurements() {
    agree(GROUPS[3]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn zookeeper_elections_match_measurements() {
    agree(GROUPS[4]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn zookeeper_quorum_loss_matches_measurements() {
    agree(GROUPS[5]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn session_expiry_matches_measurements() {
    agree(GROUPS[6]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn host_freezes_match_measurements() {
    agree(GROUPS[7]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn isolated_namenodes_match_measurements() {
    agree(GROUPS[8]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn double_failures_match_measurements() {
    agree(GROUPS[9]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn journalnode_variants_match_measurements() {
    agree(GROUPS[10]);
}

#[test]
fn every_experiment_is_in_a_group() {
    let mut known: BTreeSet<&str> = GROUPS.concat().into_iter().collect();
    known.extend(YARN.map(|stem| stem.trim_start_matches("yarn/")));
    let found = scenarios("fidelity");
    let found = found.iter().filter_map(|path| path.file_stem()?.to_str());
    let found = found.filter(|stem| !stem.starts_with("hbase-")); // See `hbase.rs`.
    let found = found.filter(|stem| !stem.starts_with("kafka-")); // See `kafka.rs`.
    let found = found.filter(|stem| !stem.starts_with("sites-")); // See `site_drill.rs`.
    let found = found.filter(|stem| !stem.starts_with("es-")); // See `elasticsearch.rs`.
    assert_eq!(found.filter(|stem| *stem != "testbed").collect::<BTreeSet<_>>(), known);
}

#[test]
fn etcd_and_kubernetes_match_measurements() {
    agree(KUBERNETES);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn metastore_failures_match_measurements() {
    agree(GROUPS[11]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn database_failures_match_measurements() {
    agree(GROUPS[12]);
}

/// Sixty real runs each: the simulated range has to be that of more.
#[test]
#[ignore = "run by .ci/long measurements"]
fn connection_pools_match_measurements() {
    agree_in(1_000, GROUPS[16]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn datanode_failures_match_measurements() {
    agree(GROUPS[13]);
}

#[test]
#[ignore = "run by .ci/long measurements"]
fn tuned_timeouts_and_hedging_match_measurements() {
    agree(GROUPS[14]);
}

#[test]
fn two_server_ensembles_match_measurements() {
    agree(GROUPS[15]);
}
