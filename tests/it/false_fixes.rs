//! Tests that `replay` and `fuzz` do not pass a design merely because one run missed its flaw.

use hadr_faults::Group;
use hadr_scenario::Vocabulary;

use crate::cli::{Folder, outcome};
use crate::test_support::Case;

/// A finding whose saved digests match no current run.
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

/// At the saved times, each server catches up before the next loses power. Closer timings lose
/// data.
#[test]
fn replay_retimes_faults_before_passing() {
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
        let (stdout, _, status) =
            outcome(&["replay", &folder.file("a.toml", &text), "--runs", runs]);
        (status, stdout)
    };
    let (own, other) = ("log/committed-survives", "service/once");
    assert_eq!([replay("no", "0", own).0, replay("yes", "128", own).0], [0, 0]);
    let (status, stdout) = replay("no", "128", other);
    assert!(status == 1 && stdout.contains("other fault timings violate log/"), "{stdout}");
    let (status, stdout) = replay("no", "128", own);
    assert!(
        status == 1 && stdout.contains("is still violated") && stdout.contains("hadr run "),
        "{stdout}"
    );
}

/// The first fault occurs late and triggers the others, which have no times. This seed does not
/// lose the write. Like a file saved for a panic, this one has no digests.
#[test]
fn replay_retimes_late_triggered_faults() {
    let folder = Folder::new();
    folder.file("base.toml", include_str!("../../scenarios/cases/zookeeper/base.toml"));
    let text = include_str!("../../scenarios/cases/zookeeper/epoch-before-log.toml")
        .replace("after = \"10us\"", "after = '10us', since = '8m'")
        .replace("[run]", "[run]\nhorizon = '25m'\njitter = '0s'")
        .replace("\"violated\"", "'passed'");
    let text = format!("{text}[finding]\nproperty = 'log/committed-survives'\nseed = 1");
    let (stdout, _, status) = outcome(&["replay", &folder.file("a.toml", &text), "--runs=32"]);
    let is_retimed = stdout.contains("before = ");
    assert!(status == 1 && stdout.contains("is still violated") && is_retimed, "{stdout}");
}

/// With some timings, the servers stay down until the horizon.
#[test]
fn unhealed_run_is_no_evidence_of_fix() {
    let folder = Folder::new();
    let kill = "{ kind = 'kill', target = 'zk-majority', at = '1s', for = '10m' }";
    let text = finding(&ensemble(3, ""), kill, "service/returns-after-heal");
    let (stdout, ..) = outcome(&["replay", &folder.file("a.toml", &text), "--runs=16"]);
    assert!(stdout.contains(" inconclusive)") && !stdout.contains("16 of 16"), "{stdout}");
    let never_heals =
        folder.file("a.toml", &text.replace("'10m'", "'9h'").replace("zk-majority", "zk1"));
    assert_eq!(outcome(&["replay", &never_heals, "--runs=2"]).2, 3);
}

#[test]
fn fault_free_finding_can_pass() {
    let folder = Folder::new();
    let text = finding(&ensemble(3, ""), "", "service/returns-after-heal")
        .replace("until = 'never',", "until = 'never', give_up = '0s', name = 'looked after',");
    let (stdout, _, status) = outcome(&["replay", &folder.file("a.toml", &text), "--runs=4"]);
    assert!(status == 0 && stdout.contains("4 of 4"), "{stdout}");
}

/// This bug needs no fault.
#[test]
fn fault_sweep_checks_fault_free_run() {
    let folder = Folder::new();
    let design = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/zookeeper.toml");
    let out = folder.path("out").display().to_string();
    let sweep = ["fuzz", design, "--inject-bug=ZOOKEEPER-1208", "--sweep=single", "--format=json"];
    let (stdout, _, status) = outcome(&[&sweep[..], &["--out", &out]].concat());
    let stdout: serde_json::Value = serde_json::from_str(&stdout).expect("JSON");
    assert_eq!((status, stdout["runs"].as_u64()), (1, Some(1)));
}

/// Two servers cannot tolerate a permanent loss, but that is unrelated to this finding.
#[test]
fn replay_ignores_unrelated_design_flaws() {
    let folder = Folder::new();
    let kill = "{ kind = 'kill', target = 'zk-leader', at = '1s', for = '1s' }";
    let file =
        folder.file("a.toml", &finding(&ensemble(2, ""), kill, "service/returns-after-heal"));
    assert_eq!(outcome(&["replay", &file, "--runs", "32"]).2, 0);
}

#[test]
fn untriggered_fault_does_not_block_final_fault() {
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

/// Two servers recover from any temporary fault, but not from a permanent loss.
#[test]
fn single_fault_sweep_includes_permanent_loss() {
    let folder = Folder::new();
    let (design, out) = (folder.file("a.toml", &ensemble(2, "")), folder.path("out"));
    let (stdout, _, status) =
        outcome(&["fuzz", &design, "--sweep", "single", "--out", &out.to_string_lossy()]);
    assert!(status == 1 && stdout.contains("service/returns-after-heal: violated in"), "{stdout}");
}

#[test]
fn fuzzer_reports_faults_by_election_phase() {
    let folder = Folder::new();
    let (design, out) = (folder.file("a.toml", &ensemble(3, "")), folder.path("out"));
    let (stdout, ..) =
        outcome(&["fuzz", &design, "--runs", "96", "--details", "--out", &out.to_string_lossy()]);
    assert!(stdout.contains("election  leadership     sync"), "{stdout}");
}

/// Without a lease no Metastore holds a role.
#[test]
fn fuzzer_can_permanently_remove_roleless_peer() {
    let case = Case::load("../fuzz/hms", &[]).expect("a design");
    let fault_space = case.scenario.fault_space(&Vocabulary::of(&hadr_integrations::registry()));
    assert!(fault_space.expendable.concat().contains(&Group::Selector("busiest-metastore".into())));
}
