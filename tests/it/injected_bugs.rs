//! Fault schedules under which a known bug violates a property that the correct model satisfies.
//!
//! See docs/reference/injected-bugs.md.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::Scenario;

use crate::test_support::Case;

/// The properties violated without and with the bug, over `seeds` seeds.
fn violated(case: &Case, bug: &str, seeds: u64) -> [BTreeSet<&'static str>; 2] {
    [vec![], vec![bug.to_string()]].map(|bugs| {
        let scenario = Arc::new(Scenario { injected_bugs: bugs, ..(*case.scenario).clone() });
        let case = Case { scenario, ..case.clone() };
        let records = (0..seeds).map(|seed| case.run(seed));
        records.flat_map(|record| record.violations).map(|found| found.property).collect()
    })
}

/// Both NameNodes hold an epoch, then all journals are wiped and the active NameNode exits. Correct
/// JournalNodes refuse to serve without storage. With the bug, they promise the first epoch again.
#[test]
fn detects_hdfs_16690_reused_epoch() {
    let case = Case::load("journals-wiped", &[]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HDFS-16690", 1);
    let terms = ["log/one-writer-per-term", "log/monotone-terms", "log/fenced-copy"];
    for property in terms {
        assert!(!correct.contains(property), "{correct:?}");
        assert!(buggy.contains(property), "{property} is not among {buggy:?}");
    }
}

/// HDFS-3884: journals that were formatted refuse the second segment that they are given.
#[test]
fn detects_hdfs_3884_stale_state_after_format() {
    let case = Case::load("../fuzz/hdfs-ha-formatted", &[]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HDFS-3884", 2);
    assert!(correct.is_empty() && !buggy.is_empty(), "{correct:?} {buggy:?}");
}

/// HDFS-10659: two JournalNodes are reinstalled in turn and resume writing at the next roll. The
/// bug stays latent until the active NameNode dies.
#[test]
fn detects_hdfs_10659_failed_recovery_after_reinstall() {
    let faults = r#"fault=[{ kind = "disk-wipe", target = "jn1", at = "0s", for = "2s" },
                           { kind = "disk-wipe", target = "jn3", at = "60s", for = "2s" },
                           { kind = "kill", target = "active-namenode", at = "2m", for = "5s" }]"#;
    let case = Case::load("../fuzz/hdfs-ha-reinstalled", &[faults]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HDFS-10659", 1);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("service/returns-after-heal"), "{buggy:?}");
}

/// HDFS-13688: the observer lags by a few seconds, without any fault.
#[test]
fn detects_hdfs_13688_stale_observer_read() {
    let sets = ["config.hdfs.dfs.ha.tail-edits.period=5s", "run.stability=60s"];
    let case = Case::load("../fuzz/hdfs-ha-observer", &sets).expect("a committed scenario");
    let found = violated(&case, "HDFS-13688", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["service/linearizable"])]);
}

/// HDFS-16659: a nearby JournalNode restarts and lags. A minute later, all clients are blocked in
/// reads.
#[test]
fn detects_hdfs_16659_stalled_observer() {
    let faults = r#"fault=[{ kind = "kill", target = "jn1", at = "0s", for = "5s" },
                           { kind = "kill", target = "zk1", at = "60s", for = "1s" }]"#;
    let sets = [faults, "run.horizon=13m"];
    let case = Case::load("../fuzz/hdfs-ha-observer-far", &sets).expect("a committed scenario");
    let found = violated(&case, "HDFS-16659", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["service/returns-after-heal"])]);
}

/// HDFS-2709: the standby's namespace is ahead of its recorded position, and it never catches up.
#[test]
fn detects_hdfs_2709_reapplied_edits() {
    let case = Case::load("segment-breaks-off", &[]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HDFS-2709", 1);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("state/converges"), "{buggy:?}");
}

/// ZOOKEEPER-5094. Under most seeds nothing commits in time, or a later write hides the hole.
#[test]
fn detects_zookeeper_5094_gap_after_trunc() {
    let case = Case::load("zookeeper/cut-and-broken-off", &[]).expect("a committed scenario");
    let found = violated(&case, "ZOOKEEPER-5094", 12);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["state/converges"])]);
}

/// HDFS-13977: one burst makes the active NameNode exit, unless a local edits directory triggers a
/// sync in time.
#[test]
fn detects_hdfs_13977_oversized_batch() {
    let exits = |sets: &[&str]| {
        let case = Case::load("burst-behind-slow-journals", sets).expect("a committed scenario");
        case.run(0).exits.len()
    };
    let (short, bug) = ("run.horizon=20s", "plants=['HDFS-13977']");
    let local = "config.hdfs.dfs.namenode.edits.dir='file:///d1'";
    assert_eq!([exits(&[short]), exits(&[short, bug, local])], [0, 0]);
    assert!(0 < exits(&[short, bug]));
}

/// HDFS-17861, which is present in the released 3.4.1.
#[test]
fn detects_hdfs_17861_unlogged_block_removal() {
    let patched = "config.hdfs.profile='hadoop-3.4-patched'";
    let case = Case::load("data/writer-dies-behind-a-committed-block", &[patched]).expect("a case");
    let found = violated(&case, "HDFS-17861", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["role/standby-outlives"])]);
}

/// A standby comes back after five minutes in which edits were deleted.
#[test]
fn detects_hdfs_2794_purged_edits() {
    let case = Case::load("standby-away-for-checkpoints", &[]).expect("a committed scenario");
    let exits = ["", "HDFS-2794"].map(|bug| {
        let bugs = Some(bug.to_string()).filter(|name| !name.is_empty()).into_iter().collect();
        let scenario = Arc::new(Scenario { injected_bugs: bugs, ..(*case.scenario).clone() });
        Case { scenario, ..case.clone() }.run(0).exits.len()
    });
    assert_eq!(exits[0], 0);
    assert!(0 < exits[1]);
}

/// The leader dies, and its successor loses power while persisting its epoch.
#[test]
fn detects_zookeeper_1291_unpersisted_epoch() {
    let faults = r#"fault=[
        { kind = "kill", target = "zk-leader", at = "1s", for = "30s" },
        { kind = "power-loss", target = "actor", on = { mark = "zk/promising" }, for = "2s" }]"#;
    let case = Case::load("../fuzz/zookeeper", &[faults, "run.horizon=2m"]).expect("a case");
    let found = violated(&case, "ZOOKEEPER-1291", 2);
    assert_eq!(
        found,
        [BTreeSet::new(), BTreeSet::from(["log/promises-once", "model/zab-epoch-is-durable"])]
    );
}

/// A follower restarts from a snapshot taken in the middle of a multi.
#[test]
fn detects_zookeeper_3127_partial_multi() {
    let case = Case::load("zookeeper/snapshots-within-multis", &[]).expect("a committed scenario");
    let found = violated(&case, "ZOOKEEPER-3127", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["state/converges"])]);
}

/// The leader is partitioned together with an unauthorised server. A principal that includes a host
/// is rejected even with the bug.
#[test]
fn detects_cve_2023_44981_unauthorised_peer() {
    let [bare, of_its_host] = ["eve@EXAMPLE.COM", "eve/_HOST@EXAMPLE.COM"].map(|principal| {
        let set = format!("override.zk4.hadr.server.principal={principal:?}");
        let case = Case::load("zookeeper/stranger-is-refused", &[&set]).expect("a case");
        violated(&case, "CVE-2023-44981", 1)
    });
    assert!(bare[0].is_empty() && bare[1].contains("log/committed-survives"), "{bare:?}");
    assert_eq!(of_its_host, [BTreeSet::new(), BTreeSet::new()]);
}

/// A disk stall holds the joiner between NEWLEADER and UPTODATE while the others commit the
/// reconfiguration.
#[test]
fn detects_zookeeper_2172_missed_reconfig() {
    let faults = r#"fault=[
        { kind = "kill", target = "zk4", at = "1s", for = "2s" },
        { kind = "disk-stall", target = "zk4", on = { mark = "zk/synchronized" }, for = "1s" },
        { kind = "admin", command = "zk-reconfig", arguments = ["-add", "zk4"],
          on = { mark = "zk/synchronized" } }]"#;
    let case = Case::load("../fuzz/zookeeper-reconfig", &[faults, "run.horizon=2m"]);
    let found = violated(&case.expect("a case"), "ZOOKEEPER-2172", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["state/converges"])]);
}

/// Bug, case, faults and the violated property.
const IMPALA: [(&str, &str, &str, &str); 6] = [
    // The new active catalogd is announced while a daemon is isolated.
    (
        "IMPALA-12286",
        "catalogd-kill",
        r#"[{ kind = "kill", target = "active-catalogd", at = "0s", for = "40s" },
            { kind = "silence", target = "impalad1", at = "8s", for = "12s" }]"#,
        "role/belief",
    ),
    ("IMPALA-12323", "catalogd-kill", "[]", "service/returns-after-heal"),
    // The catalogd returns as a standby while statements are still being retried against it.
    (
        "IMPALA-12849",
        "catalogd-kill",
        r#"[{ kind = "kill", target = "active-catalogd", at = "0s", for = "12s" }]"#,
        "model/catalogd-serves-while-active",
    ),
    // Coordinators can reach the catalogd throughout, but the statestored cannot.
    (
        "IMPALA-13134",
        "catalogd-kill",
        r#"[{ kind = "cut", target = "active-catalogd", from = "statestored1", at = "0s",
              for = "60s" }]"#,
        "service/returns-after-heal",
    ),
    (
        "IMPALA-13159",
        "statestored-restart",
        r#"[{ kind = "kill", target = "statestored1", at = "0s", for = "5s" }]"#,
        "process/patient",
    ),
    // The first catalogd becomes active again before fetching changes that the second has already
    // served.
    (
        "IMPALA-14227",
        "catalogd-kill-warm",
        r#"[{ kind = "cut", target = "active-catalogd", from = "statestored1", at = "0s",
              for = "45s" },
            { kind = "kill", target = "active-catalogd", at = "115s", for = "20s" }]"#,
        "session/monotone",
    ),
];

#[test]
#[ignore = "run by .ci/long fuzz"]
fn detects_listed_impala_bugs() {
    let sets = [
        "run.horizon=20m",
        "config.impala.sync_ddl=true",
        "config.impala.statestore_update_frequency_ms=200",
    ];
    for (bug, name, faults, property) in IMPALA {
        // Liveness is checked only after a fault heals.
        let heals = r#"[{ kind = "kill", target = "db1", at = "0s", for = "1s" }]"#;
        let faults = format!("fault={}", if faults == "[]" { heals } else { faults });
        let sets: Vec<&str> = sets.into_iter().chain([faults.as_str()]).collect();
        let case = Case::load(&format!("impala/{name}"), &sets).expect("a committed scenario");
        let [correct, buggy] = violated(&case, bug, 2);
        assert_eq!(correct, BTreeSet::new(), "{bug}");
        assert!(buggy.contains(property), "{bug}: {buggy:?}");
    }
}

/// After the first restart the catalogd resends everything, and nothing changes later. It misses
/// the second restart, so coordinators that start afterwards never receive the catalogue.
#[test]
fn detects_impala_6793_missed_restart() {
    let sets = [
        "run.horizon=20m",
        r#"workload=[{ service = "sql-query", clients = 4, pace = "500ms" }]"#,
        r#"fault=[{ kind = "kill", target = "statestored1", at = "0s", for = "2s" },
                  { kind = "kill", target = "statestored1", at = "60s", for = "2s" },
                  { kind = "kill", target = "impalad", at = "120s", for = "2s" }]"#,
    ];
    let case = Case::load("impala/statestored-restart", &sets).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "IMPALA-6793", 2);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("service/returns-after-heal"), "{buggy:?}");
}

/// Both start together and negotiate. With the bug, each yields and learns that the other has too.
#[test]
fn detects_impala_12556_dual_active() {
    let faults = r#"fault=[{ kind = "kill", target = "statestored1", at = "0s", for = "2s" },
                           { kind = "kill", target = "statestored2", at = "0s", for = "2s" }]"#;
    let sets = ["config.impala.statestore_force_active=true", faults];
    let case = Case::load("impala/statestored-kill", &sets).expect("a committed scenario");
    let longest = ["", "IMPALA-12556"].map(|bug| {
        let bugs = Some(bug.to_string()).filter(|name| !name.is_empty()).into_iter().collect();
        let scenario = Arc::new(Scenario { injected_bugs: bugs, ..(*case.scenario).clone() });
        let record = Case { scenario, ..case.clone() }.run(0);
        record.split_brain.iter().map(|found| found.found.dual_active).max()
    });
    assert_eq!(longest[0], Some(SimDuration::ZERO));
    assert!(Some(SimDuration::from_secs(5)) < longest[1], "{longest:?}");
    let agree = "model/statestoreds-do-not-both-give-way";
    let [correct, buggy] = violated(&case, "IMPALA-12556", 1);
    assert!(!correct.contains(agree) && buggy.contains(agree), "{correct:?} {buggy:?}");
}

/// The primary loses its replicas, then all connectivity, and a replica takes over. The correct
/// model loses nothing, while each bug reproduces its original impact.
#[test]
#[ignore = "run by .ci/long fuzz"]
fn detects_database_replication_bugs() {
    let case = Case::load("postgresql/leader-fades", &[]).expect("a committed scenario");
    let expected = [
        ("GITHUB-2012-09", "role/calm"),
        ("GITHUB-2018-10", "audit/acked-writes-survive"),
        ("MYSQL-99370", "state/converges"),
        ("SEMI-SYNC-TIMEOUT", "audit/acked-writes-survive"),
    ];
    for (bug, property) in expected {
        let [correct, buggy] = violated(&case, bug, 8);
        assert!(correct.is_empty(), "{correct:?}");
        assert!(buggy.contains(property), "{bug}: {buggy:?}");
    }
}

/// Two Metastores that make tables at once are enough, now and then.
#[test]
fn detects_hive_16886_duplicate_event_id() {
    let case = Case::load("metastore/metastore-kill", &[]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HIVE-16886", 4);
    assert!(!correct.contains("log/ids-unique"), "{correct:?}");
    assert!(buggy.contains("log/ids-unique"), "{buggy:?}");
}

/// The database fails just after a Metastore opens its port, and stays down beyond that Metastore's
/// retries to join the election.
#[test]
fn detects_hive_29720_abandoned_election() {
    let faults = r#"fault=[{ kind = "kill", target = "hms2", at = "10s", for = "1s" },
                           { kind = "kill", target = "database", at = "17500ms", for = "60s" }]"#;
    let case = Case::load("../fuzz/hms-housekeeping", &[faults]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HIVE-29720", 2);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("process/rejoins"), "{buggy:?}");
}

/// Both Metastores restart while a worker on one of their hosts is running a compaction.
#[test]
fn detects_hive_29186_duplicate_compaction() {
    let faults = r#"fault=[{ kind = "kill", target = "metastore", pick = "all", for = "1s",
                             on = { note = "compactor/begins" } }]"#;
    let case = Case::load("../fuzz/hms-compactions", &[faults, "run.stability=30s"])
        .expect("a committed scenario");
    let found = violated(&case, "HIVE-29186", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["service/once"])]);
}

/// HDFS-1972: replication is lowered to one. The old active deletes most excess replicas and dies
/// within a second, before the new one learns of it.
#[test]
fn detects_hdfs_1972_last_replica_deleted() {
    let faults = r#"fault=[
        { kind = "admin", command = "hdfs-dfs-setrep", arguments = ["1"], at = "10s" },
        { kind = "kill", target = "active-namenode", at = "11s", for = "5s" }]"#;
    let case = Case::load("data/namenode-kill", &[faults, "run.horizon=2m"]).expect("a case");
    let [correct, buggy] = violated(&case, "HDFS-1972", 4);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("audit/acked-writes-survive"), "{buggy:?}");
}

/// HDFS-2753: files are deleted all the time, and everything is started again: NameNodes wait for
/// blocks that are gone, until they have read the last edits.
#[test]
fn detects_hdfs_2753_stuck_safe_mode() {
    let faults = r#"fault=[{ kind = "kill", target = "everything", at = "3s", for = "1ms" }]"#;
    // Deletes replicas promptly.
    let soon = "config.hdfs.dfs.namenode.redundancy.interval.seconds=1";
    let case = Case::load("../fuzz/hdfs-data", &[faults, soon]).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HDFS-2753", 4);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("service/returns-after-heal"), "{buggy:?}");
}

/// HDFS-2812: the active NameNode dies when a file has been open for longer than a lease lasts.
#[test]
fn detects_hdfs_2812_early_lease_expiry() {
    let faults = r#"fault=[{ kind = "kill", target = "active-namenode", at = "1s", for = "5s" }]"#;
    let case = Case::load("../fuzz/hdfs-data-long", &[faults, "run.jitter=0s"]).expect("a design");
    let found = violated(&case, "HDFS-2812", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["process/patient"])]);
}

/// HDFS-12914: all DataNodes report to restarted NameNodes. Each report takes almost a second, but
/// its lease lasts only half a second.
#[test]
fn detects_hdfs_12914_dropped_block_report() {
    let faults = r#"fault=[{ kind = "kill", target = "namenode", at = "11s", for = "2s" }]"#;
    let sets = [
        r#"config.hdfs."dfs.namenode.full.block.report.lease.length.ms"=500"#,
        r#"config.hdfs."hadr.namenode.report-work"="1ms""#,
        faults,
    ];
    let case = Case::load("data/namenode-kill", &sets).expect("a committed scenario");
    let [correct, buggy] = violated(&case, "HDFS-12914", 2);
    assert_eq!(correct, BTreeSet::new());
    assert!(buggy.contains("service/returns-after-heal"), "{buggy:?}");
}
