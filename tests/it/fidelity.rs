//! Fidelity: real clusters beside their simulation, in as many runs as a test may take.
//!
//! Here: every experiment of `tests/data/fidelity` against the scenario of its name.
//! Never here: the full comparison, with its plots (docs/validation/README.md says how that is
//! made).
//! Modelled on: docs/validation/README.md.

use std::collections::BTreeSet;
use std::path::Path;

use hadr::campaign::compare::{Cell, Plan, compare};
use hadr::campaign::drill::load_drill;
use hadr::campaign::part::Part;
use hadr::campaign::pool::Pool;
use hadr::campaign::validate::{Match, validate};
use hadr::runner::objectives::Asked;
use hadr::scenario::Vocabulary;
use hadr::systems::Registry;

use crate::cases::{Disk, scenarios};
use crate::runs::Case;

/// Of each experiment. Five real runs beside twelve can refute a row of a table of a hundred.
const RUNS: u64 = 12;

/// Experiments by what they strike, so that no test is long.
const GROUPS: [&[&str]; 17] = [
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
];

/// Rows that disagree, and whose reason docs/validation/README.md or docs/fidelity/ states: an
/// experiment,
/// and how they begin.
const KNOWN: [(&str, &str); 5] = [
    ("db-moved-160ms", "hms-ddl, client 2"),
    ("jn5-freeze-6s", "zkfc/fenced"),
    ("jn5-freeze-6s", "elector/breadcrumb"),
    ("jn5-freeze-6s", "nn/transition-to-active"),
    ("jn5-freeze-6s", "qjm/recovered"),
];

/// Holds measurements against their scenarios.
fn agree(stems: &[&str]) {
    agree_in(RUNS, stems);
}

fn agree_in(runs: u64, stems: &[&str]) {
    let words = Vocabulary::of(&Registry::builtin());
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/fidelity");
    let cases: Vec<Case> = stems
        .iter()
        .map(|stem| Case::load(&format!("../fidelity/{stem}"), &[]).expect("a scenario"))
        .collect();
    let drills = stems.iter().map(|stem| {
        let file = folder.join(stem).with_extension("jsonl");
        load_drill(&file.to_string_lossy(), &Disk, &words).expect("measurements")
    });
    let cell = |case: &Case| Cell {
        architecture: case.scenario.name.clone(),
        disaster: "as it is".to_owned(),
        scenario: Ok(case.scenario.hash),
        asked: Asked::default(),
        every: None,
    };
    let plan = Plan { cells: cases.iter().map(cell).collect(), root: 0, runs };
    let pool = Pool::of(None);
    let simulated =
        compare(plan, Part::WHOLE, &pool, |cell, seed| cases[cell].run(seed)).expect("no panic");
    let pairs: Vec<_> = drills.zip(cases.iter().map(|case| &*case.scenario)).collect();
    let mut wrong = Vec::new();
    for experiment in validate(&pairs, &simulated) {
        let spans = experiment.spans.iter().map(|row| (&row.name, row.verdict));
        let outcomes = experiment.outcomes.iter().map(|row| (&row.name, row.verdict));
        for (row, verdict) in spans.chain(outcomes) {
            let known =
                KNOWN.iter().any(|(of, begins)| *of == experiment.name && row.starts_with(begins));
            if verdict == Match::Disagrees && !known {
                wrong.push(format!("{}: {row}", experiment.name));
            }
        }
    }
    assert!(wrong.is_empty(), "\n  {}\n", wrong.join("\n  "));
}

#[test]
fn what_was_measured_is_simulated() {
    agree(GROUPS[0]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn silent_namenodes_cost_what_they_cost() {
    agree(GROUPS[1]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn cuts_and_pauses_end_as_they_ended() {
    agree(GROUPS[2]);
}

#[test]
fn dead_quorums_and_minorities_do_what_they_did() {
    agree(GROUPS[3]);
}

#[test]
fn ensembles_elect_as_they_elected() {
    agree(GROUPS[4]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn ensembles_without_a_quorum_are_silent_as_long() {
    agree(GROUPS[5]);
}

#[test]
fn sessions_outlive_and_expire_as_they_did() {
    agree(GROUPS[6]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn pauses_of_any_length_end_as_they_ended() {
    agree(GROUPS[7]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn lone_namenodes_are_given_up_when_they_were() {
    agree(GROUPS[8]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn two_deaths_at_once_cost_what_they_cost() {
    agree(GROUPS[9]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn stopped_journals_and_other_settings_do_what_they_did() {
    agree(GROUPS[10]);
}

#[test]
fn every_experiment_is_in_a_group() {
    let known: BTreeSet<&str> = GROUPS.concat().into_iter().collect();
    let found = scenarios("fidelity");
    let found = found.iter().filter_map(|path| path.file_stem()?.to_str());
    assert_eq!(found.filter(|stem| *stem != "testbed").collect::<BTreeSet<_>>(), known);
}

#[test]
fn metastores_are_given_up_when_they_were() {
    agree(GROUPS[11]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn databases_come_back_and_lose_as_they_did() {
    agree(GROUPS[12]);
}

/// Sixty real runs each: the simulated range has to be that of more.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn pools_follow_an_address_when_they_did() {
    agree_in(1_000, GROUPS[16]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn files_are_written_past_lost_datanodes_when_they_were() {
    agree(GROUPS[13]);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn other_limits_and_hedging_clients_do_what_they_did() {
    agree(GROUPS[14]);
}

#[test]
fn one_of_two_servers_goes_on_alone_when_it_did() {
    agree(GROUPS[15]);
}
