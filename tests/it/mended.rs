//! Mended: a design is not let go because a run has missed what is wrong with it.
//!
//! Here: `hadr replay` after changes that mend nothing; losses for good; phases that were hit.
//! Never here: how findings are made (`fuzz`), gaps in what a run saw (`gates`).
//! Modelled on: DESIGN 3.7.

use hadr::faults::Group;
use hadr::scenario::Vocabulary;
use hadr::systems::Registry;

use crate::cli::{Folder, outcome};
use crate::runs::Case;

/// A finding whose stored run was another than any of today.
fn finding(design: &str, faults: &str, property: &str) -> String {
    let last = "{ kind = 'supervise', target = 'everything', pick = 'all', until = 'never', \
                on = { over = 'others', after = '5s' } }";
    format!(
        "{design}\nrun = {{ horizon = '25m', jitter = '0s' }}\nfault = [{last}, {faults}]\n\
         [finding]\nproperty = '{property}'\nseed = 0\ndigest = '0'\nhistory_digest = '0'\n"
    )
}

fn ensemble(servers: u32, more: &str) -> String {
    format!(
        "topology.roles.zookeeper = {servers}\n\
         config.zookeeper = {{ profile = 'zookeeper-3.9', db.autocreate = false{more} }}\n\
         workload = [{{ service = 'zk-write', clients = 1, rate = '1/s' }}]"
    )
}

/// Each server is back and up to date before the next one loses power; not so if they come sooner.
#[test]
fn a_fault_that_has_missed_its_moment_mends_nothing() {
    let folder = Folder::new();
    let loss = |nth: u32| {
        format!(
            "{{ kind = 'power-loss', target = 'zk{nth}', at = '{}s', for = '3s' }}",
            5 * nth - 3
        )
    };
    let replay = |force_sync: &str, runs: &str, property: &str| {
        let design = ensemble(3, &format!(", forceSync = '{force_sync}'"));
        let text = finding(&design, &[1, 2, 3].map(loss).join(", "), property);
        let (told, _, status) = outcome(&["replay", &folder.file("a.toml", &text), "--runs", runs]);
        (status, told)
    };
    let (own, other) = ("log/committed-survives", "service/once");
    assert_eq!([replay("no", "0", own).0, replay("yes", "128", own).0], [0, 0]);
    let (status, told) = replay("no", "128", other);
    assert!(status == 1 && told.contains("other fault timings violate log/"), "{told}");
    let (status, told) = replay("no", "128", own);
    assert!(
        status == 1 && told.contains("is still violated") && told.contains("hadr run "),
        "{told}"
    );
}

/// The first fault comes late and brings on the steps of the others, which do not say when. Under
/// this seed the write is spared. Like that of a panic, the file has no digests.
#[test]
fn faults_whose_steps_come_late_are_tried_at_other_moments_too() {
    let folder = Folder::new();
    folder.file("base.toml", include_str!("../../scenarios/cases/zookeeper/base.toml"));
    let text = include_str!("../../scenarios/cases/zookeeper/epoch-before-log.toml")
        .replace("after = \"10us\"", "after = '10us', since = '8m'")
        .replace("[run]", "[run]\nhorizon = '25m'\njitter = '0s'")
        .replace("\"violated\"", "'passed'");
    let text = format!("{text}[finding]\nproperty = 'log/committed-survives'\nseed = 1");
    let (told, _, status) = outcome(&["replay", &folder.file("a.toml", &text), "--runs=32"]);
    let is_moved = told.contains("before = ");
    assert!(status == 1 && told.contains("is still violated") && is_moved, "{told}");
}

/// At some other paces the servers are away until the horizon.
#[test]
fn a_run_that_never_heals_does_not_speak_for_a_mend() {
    let folder = Folder::new();
    let kill = "{ kind = 'kill', target = 'zk-majority', at = '1s', for = '10m' }";
    let text = finding(&ensemble(3, ""), kill, "service/returns-after-heal");
    let (told, ..) = outcome(&["replay", &folder.file("a.toml", &text), "--runs=16"]);
    assert!(told.contains(" inconclusive)") && !told.contains("16 of 16"), "{told}");
    let at_any_pace =
        folder.file("a.toml", &text.replace("'10m'", "'9h'").replace("zk-majority", "zk1"));
    assert_eq!(outcome(&["replay", &at_any_pace, "--runs=2"]).2, 3);
}

#[test]
fn a_finding_without_faults_can_be_seen_to_be_mended() {
    let folder = Folder::new();
    let text = finding(&ensemble(3, ""), "", "service/returns-after-heal")
        .replace("until = 'never',", "until = 'never', give_up = '0s', name = 'looked after',");
    let (told, _, status) = outcome(&["replay", &folder.file("a.toml", &text), "--runs=4"]);
    assert!(status == 0 && told.contains("4 of 4"), "{told}");
}

/// This bug needs no fault.
#[test]
fn a_sweep_judges_its_run_without_faults() {
    let folder = Folder::new();
    let design = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/zookeeper.toml");
    let out = folder.path("out").display().to_string();
    let sweep = ["fuzz", design, "--plant=ZOOKEEPER-1208", "--sweep=single", "--format=json"];
    let (told, _, status) = outcome(&[&sweep[..], &["--out", &out]].concat());
    let told: serde_json::Value = serde_json::from_str(&told).expect("JSON");
    assert_eq!((status, told["runs"].as_u64()), (1, Some(1)));
}

/// Two servers bear no loss for good, which is not what the finding is about.
#[test]
fn what_else_is_wrong_with_a_design_is_not_laid_to_a_finding() {
    let folder = Folder::new();
    let kill = "{ kind = 'kill', target = 'zk-leader', at = '1s', for = '1s' }";
    let file =
        folder.file("a.toml", &finding(&ensemble(2, ""), kill, "service/returns-after-heal"));
    assert_eq!(outcome(&["replay", &file, "--runs", "32"]).2, 0);
}

#[test]
fn a_fault_that_waits_in_vain_does_not_keep_the_last_one_away() {
    let folder = Folder::new();
    let faults = "{ kind = 'stop', target = 'zk1', at = '1s', for = '1s' }, \
        { kind = 'stop', target = 'zk2', on = { mark = 'zk/truncating' }, for = '1s' }, \
        { kind = 'kill', target = 'zk1', on = { over = 'others' }, until = 'tolerated' }";
    let status = |servers| {
        let text = finding(&ensemble(servers, ""), faults, "service/returns-after-heal");
        outcome(&["replay", &folder.file("a.toml", &text), "--runs", "0"]).2
    };
    assert_eq!([2, 3].map(status), [1, 0]);
}

/// Two servers bear whatever heals, and not the loss of one.
#[test]
fn a_sweep_of_single_faults_loses_somebody_for_good() {
    let folder = Folder::new();
    let (design, out) = (folder.file("a.toml", &ensemble(2, "")), folder.path("out"));
    let (told, _, status) =
        outcome(&["fuzz", &design, "--sweep", "single", "--out", &out.to_string_lossy()]);
    assert!(status == 1 && told.contains("service/returns-after-heal: violated in"), "{told}");
}

#[test]
fn a_search_of_an_ensemble_tells_in_which_phase_of_an_election_faults_struck() {
    let folder = Folder::new();
    let (design, out) = (folder.file("a.toml", &ensemble(3, "")), folder.path("out"));
    let (told, ..) = outcome(&["fuzz", &design, "--runs", "96", "--out", &out.to_string_lossy()]);
    assert!(told.contains("election  leadership     sync"), "{told}");
}

/// Without a lease no Metastore holds a role.
#[test]
fn a_search_may_lose_one_of_equals_for_good() {
    let case = Case::load("../fuzz/hms", &[]).expect("a design");
    let palette = case.scenario.palette(&Vocabulary::of(&Registry::builtin()));
    assert!(palette.expendable.concat().contains(&Group::Selector("busiest-metastore".into())));
}
