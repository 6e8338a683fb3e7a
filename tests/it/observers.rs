//! Tests request routing and read consistency with Observer NameNodes.
//!
//! Based on Hadoop's `TestObserverNode` and `TestConsistentReadsObserver`.

use hadr_runner::{Record, Watch};

use crate::cli::outcome;
use crate::test_support::Case;

const NO_FAULT: &str = "fault=[]";

fn run(case: &str, sets: &[&str]) -> Record {
    let case = Case::load(&format!("observer/{case}"), sets).expect("a committed scenario");
    case.open(0, Watch { census: true, ..Watch::default() }).finish()
}

fn sent(record: &Record, kind: &str, [from, to]: [&str; 2]) -> u64 {
    let rows = record.census.iter().filter(|row| row.kind == kind);
    let rows = rows.filter(|row| row.from.starts_with(from) && row.to.starts_with(to));
    rows.map(|row| row.count).sum()
}

fn reads_at(record: &Record, namenode: &str) -> u64 {
    sent(record, "ClientProtocol.getFileInfo", ["client", namenode])
}

fn violated(record: &Record) -> Vec<&str> {
    let mut names = Vec::from_iter(record.violations.iter().map(|found| found.property));
    names.dedup();
    names
}

#[test]
fn observer_serves_reads_rolls_log_and_receives_images() {
    let often = [
        NO_FAULT,
        "config.hdfs.dfs.namenode.checkpoint.period=20s",
        "config.hdfs.dfs.ha.log-roll.period=20s",
    ];
    let record = run("observer-dies", &often);
    assert!(9 * reads_at(&record, "nn") < 10 * reads_at(&record, "nn3"));
    assert!(0 < sent(&record, "NamenodeProtocol.rollEditLog", ["nn3", "nn"]));
    assert!(0 < sent(&record, "NnHttp.image", ["nn", "nn3"]));
    assert_eq!(sent(&record, "NnHttp.PUT image", ["nn3", "nn"]), 0);
}

#[test]
fn lagging_observer_delays_or_rejects_reads() {
    let lags = [NO_FAULT, "config.hdfs.\"dfs.ha.tail-edits.period\"=2s"];
    let at_the_others = |record: &Record| reads_at(record, "nn") - reads_at(record, "nn3");
    let held = run("observer-dies", &lags);
    assert_eq!(violated(&held), [""; 0]);
    // With a maximum idle time below one second, any lag is too much.
    let short_idle = "config.core.ipc.client.connection.maxidletime=400";
    let refused = run("observer-dies", &[lags[0], lags[1], short_idle]);
    assert_eq!(violated(&refused), [""; 0]);
    assert!(3 * at_the_others(&held) < at_the_others(&refused));
}

#[test]
fn observer_rejects_client_without_state_id() {
    let plain = "config.hdfs.dfs.client.failover.proxy.provider=ConfiguredFailoverProxyProvider";
    let record = run("observer-dies", &[NO_FAULT, plain]);
    assert!(0 < reads_at(&record, "nn3"));
    assert_eq!(violated(&record), [""; 0]);
}

#[test]
fn auto_msync_reads_latest_state() {
    let always = "config.hdfs.dfs.client.failover.observer.auto-msync-period=0";
    let record = run("observer-dies", &[NO_FAULT, always]);
    let of_first = |kind| sent(&record, kind, ["client1", "nn"]);
    assert!(of_first("ClientProtocol.getFileInfo") < 2 * of_first("ClientProtocol.msync"));
    assert_eq!(violated(&record), [""; 0]);
}

/// See docs/upstream-bugs/README.md. The standby and observer both lag, and the promotion takes
/// three seconds.
#[test]
fn unpatched_msync_during_promotion_is_stale() {
    let found = ["hadoop-3.4", "hadoop-3.4-patched"].map(|profile| {
        let sets = [
            &format!("config.hdfs.profile={profile}"),
            "config.hdfs.\"dfs.ha.tail-edits.period\"=1m",
            "config.hdfs.hadr.namenode.init-journals=3s",
            "run.horizon=3m",
            r#"workload=[
                { service = "hdfs-shared", clients = 1, pace = "1s" },
                { service = "hdfs-shared", clients = 1, rate = "10/s", fresh = true,
                  mix = { getFileInfo = 1 } }]"#,
        ];
        let case = Case::load("observer/active-dies", &sets).expect("a committed scenario");
        let mut each = (0..3).map(|seed| violated(&case.run(seed)).join(" "));
        each.find(|broken| !broken.is_empty()).unwrap_or_default()
    });
    assert_eq!(found, ["service/linearizable", ""]);
}

#[test]
fn check_excludes_observers_from_failover() {
    let case = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/cases/observer/active-dies.toml");
    let (stdout, ..) = outcome(&["check", case]);
    assert!(stdout.contains("\n  nn1 and nn2  "), "{stdout}");
}
