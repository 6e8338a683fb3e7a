//! Tests that every command reports the data loss and violations that its runs observed.

use serde_json::Value;

use crate::cli::{Folder, outcome};

/// An ensemble without fsync, whose servers share one power supply.
const DESIGN: &str = "run = { warm_up = '20s', jitter = '0s', stability = '10s', horizon = '5m' }\n\
    topology.roles.zookeeper = 3\n\
    topology.site = [{ name = 'dc1', racks = ['a'] }]\n\
    topology.domain = [{ name = 'pdu', holds = ['host:zk1', 'host:zk2', 'host:zk3'] }]\n\
    config.zookeeper = { forceSync = 'no', tickTime = 2000 }\n\
    workload = [{ service = 'zk-write', clients = 1, pace = '200ms' }]\n";
const BLACKOUT: &str =
    "[[fault]]\nkind = 'power-loss'\ntarget = 'domain:pdu'\nat = '25s'\nfor = '5s'\n";

fn files(folder: &Folder) -> [String; 3] {
    let out = folder.path("out").display().to_string();
    [folder.file("design.toml", DESIGN), folder.file("blackout.toml", BLACKOUT), out]
}

/// The client counts lost writes by version and the log checker by transaction. The counts must
/// agree.
#[test]
fn later_writes_do_not_mask_lost_ones() {
    let folder = Folder::new();
    let [design, blackout, _] = files(&folder);
    let (text, stderr, _) = outcome(&["run", &design, "--under", &blackout, "--format=json"]);
    let run: Value = serde_json::from_str(&text).expect(&stderr);
    let number = |after| -> u64 {
        let (_, rest) = text.split_once(after).expect(&text);
        u64::from_str_radix(rest.split(|c: char| !c.is_ascii_hexdigit()).next().unwrap(), 16)
            .unwrap()
    };
    let dropped = number("but writes up to zxid 0x") - number("truncated its log after zxid 0x");
    assert_eq!(run["services"]["zk-write"]["lost_acked"], dropped, "{text}");
}

#[test]
fn years_reports_violations_and_unverified_runs() {
    let folder = Folder::new();
    let [design, _, out] = files(&folder);
    let hazard = "name = 'h'\nof = 'domain'\nkind = 'power-loss'\nevery = '300d'\nrepair = '5s'";
    let hazards = folder.file("hazards.toml", &format!("[[hazard]]\n{hazard}"));
    let years = ["years", &design, "--hazards", &hazards, "--runs=2", "--out", &out];
    let (text, ..) = outcome(&years);
    let line = text.lines().find(|line| line.starts_with("log/committed-survives violated"));
    let command =
        line.and_then(|line| line.split_once(": hadr ")).expect(&text).1.replace('\'', "");
    assert!(outcome(&Vec::from_iter(command.split(' '))).0.contains("log/committed-survives"));
    let (text, ..) = outcome(&[&years[..], &["--set=run.horizon=15s"]].concat());
    assert!(text.contains("below 99.") && text.contains("not observed *"), "{text}");
}

#[test]
fn sweep_reports_violations_and_skipped_faults() {
    let folder = Folder::new();
    let [design, blackout, out] = files(&folder);
    let sweep =
        |more: &[&str]| outcome(&[&["sweep", "--runs=1", "--out", &out, &design], more].concat());
    let over = "--over=config.zookeeper.forceSync=no,yes";
    let (text, _, status) = sweep(&[&blackout, over]);
    assert!(
        status == 0 && text.contains("no: violated") && !text.contains("yes: violated"),
        "{text}"
    );
    assert!(sweep(&[&blackout, "--screen"]).0.contains("log/committed-survives in "));
    assert!(sweep(&[over]).1.contains("inject no faults"));
    let idle = BLACKOUT.replace("at = '25s'", "on = { mark = 'zk/reconfiguring' }");
    let (_, stderr, status) = sweep(&[&folder.file("two.toml", &(idle + BLACKOUT)), over]);
    assert!(status == 3 && stderr.contains("was not injected"), "{stderr}");
}

#[test]
fn trace_places_fault_and_outage_correctly() {
    let folder = Folder::new();
    let [design, blackout, _] = files(&folder);
    let trace =
        |more: &[&str]| outcome(&[&["trace", &design, "--under", &blackout], more].concat());
    let (text, ..) = trace(&[]);
    let (before, _) = text.split_once("outage started").expect(&text);
    let event =
        |text: &str| text.lines().rfind(|line| line.contains('←')).unwrap().trim().to_string();
    assert!(event(before).starts_with("45."), "{}", event(before));
    let last = event(&text);
    let number = last.split_whitespace().nth(1).unwrap().trim_start_matches('#');
    assert!(trace(&["--causes", number]).0.contains("lost power"));
    assert_eq!(trace(&["--diff", &design]).2, 0, "both are under the disaster");
}

#[test]
fn loss_is_unknown_during_split_brain() {
    let case =
        concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/cases/database/two-primaries-write.toml");
    let (text, ..) = outcome(&["run", case, "--set=objectives=['lost_acked = 0']"]);
    assert!(
        text.contains("unknown: two nodes still serve") && !text.contains("no data loss"),
        "{text}"
    );
}

#[test]
fn rpo_gate_without_audit_is_inconclusive() {
    let folder = Folder::new();
    let [_, blackout, out] = files(&folder);
    let [old, new] = ["old.toml", "new.toml"]
        .map(|name| folder.file(name, &DESIGN.replace("zk-write", "zk-read")));
    let gate = ["compare", "--baseline", &old, &new, &blackout, "--fail-if-worse=rpo"];
    let (text, stderr, status) = outcome(&[&gate[..], &["--runs=10", "--out", &out]].concat());
    assert!(status == 3 && (text + &stderr).contains("no workload has writes"), "{stderr}");
}

#[test]
fn shorter_horizon_is_not_an_improvement() {
    let folder = Folder::new();
    let [old, _, out] = files(&folder);
    let new = folder.file("new.toml", &DESIGN.replace("'5m'", "'2m'"));
    let lost = format!("every = '365d'\n{}", BLACKOUT.replace("for = '5s'", "until = 'never'"));
    let lost = folder.file("lost.toml", &lost);
    let (text, stderr, _) = outcome(&[
        "compare",
        "--baseline",
        &old,
        &new,
        &lost,
        "--runs=2",
        "--format=json",
        "--out",
        &out,
    ]);
    let summary: serde_json::Value = serde_json::from_str(&text).expect(&stderr);
    let [old, new] = [0, 1].map(|at| &summary["decision"]["choices"][at]["away_s"]);
    assert!(old.is_number() && old == new, "{old} and {new}");
}

/// The frozen primary had a transaction in flight, but no client uses it any more.
#[test]
fn writes_found_on_successor_are_not_lost() {
    let [design, disaster] =
        ["architectures/database/mysql-async", "disasters/database/freeze-20s"]
            .map(|name| format!("{}/scenarios/{name}.toml", env!("CARGO_MANIFEST_DIR")));
    let (text, ..) = outcome(&["run", &design, "--under", &disaster, "--seed=21"]);
    assert!(text.contains("divergence") && text.contains("no data loss"), "{text}");
}
