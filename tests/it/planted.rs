//! Planted: historic bugs, found by the oracle in whole runs.
//!
//! Here: a plan of faults under which the honest model keeps a property and the planted one breaks
//! it.
//! Never here: a property's own test (that is `oracle`), plants at protocol level.
//! Modelled on: docs/reference/injected-bugs.md; STYLE, mutation ledger.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr::engine::time::SimDuration;
use hadr::scenario::Scenario;

use crate::runs::Case;

/// Properties that a case violates with and without a plant, over some seeds.
fn violated(case: &Case, plant: &str, seeds: u64) -> [BTreeSet<&'static str>; 2] {
    [vec![], vec![plant.to_string()]].map(|plants| {
        let scenario = Arc::new(Scenario { plants, ..(*case.scenario).clone() });
        let case = Case { scenario, ..case.clone() };
        let records = (0..seeds).map(|seed| case.run(seed));
        records.flat_map(|record| record.violations).map(|found| found.property).collect()
    })
}

/// The role goes to nn2 and back, so that both have begun a term; then every journal is erased and
/// the active dies of it. Honest journals have no storage and serve nobody; those of the plant
/// promise the first epoch again.
#[test]
fn journals_that_forget_their_promises_give_a_term_to_two_writers_and_one_writer_an_older_term() {
    let case = Case::load("journals-wiped", &[]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HDFS-16690", 1);
    let terms = ["log/one-writer-per-term", "log/monotone-terms", "log/fenced-copy"];
    for property in terms {
        assert!(!honest.contains(property), "{honest:?}");
        assert!(planted.contains(property), "{property} is not among {planted:?}");
    }
}

/// HDFS-3884: journals that were formatted refuse the second segment that they are given.
#[test]
fn formatted_journals_have_forgotten_what_was_committed() {
    let case = Case::load("../fuzz/hdfs-ha-formatted", &[]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HDFS-3884", 2);
    assert!(honest.is_empty() && !planted.is_empty(), "{honest:?} {planted:?}");
}

/// HDFS-10659: two JournalNodes are installed anew, one after the other, and write again from the
/// next roll on. Nothing is amiss until the active NameNode dies.
#[test]
fn journalnodes_that_were_installed_anew_take_part_in_a_recovery() {
    let faults = r#"fault=[{ kind = "disk-wipe", target = "jn1", at = "0s", for = "2s" },
                           { kind = "disk-wipe", target = "jn3", at = "60s", for = "2s" },
                           { kind = "kill", target = "active-namenode", at = "2m", for = "5s" }]"#;
    let case = Case::load("../fuzz/hdfs-ha-reinstalled", &[faults]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HDFS-10659", 1);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("service/returns-after-heal"), "{planted:?}");
}

/// HDFS-13688: the observer is some seconds behind, and nothing is broken.
#[test]
fn a_new_client_reads_from_an_observer_what_others_have_written() {
    let sets = ["config.hdfs.dfs.ha.tail-edits.period=5s", "run.stability=60s"];
    let case = Case::load("../fuzz/hdfs-ha-observer", &sets).expect("a committed scenario");
    let found = violated(&case, "HDFS-13688", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["service/linearizable"])]);
}

/// HDFS-16659: a near JournalNode is back and lags. A minute later all clients wait in a read.
#[test]
fn an_observer_reads_on_beside_a_journal_that_lags() {
    let faults = r#"fault=[{ kind = "kill", target = "jn1", at = "0s", for = "5s" },
                           { kind = "kill", target = "zk1", at = "60s", for = "1s" }]"#;
    let sets = [faults, "run.horizon=13m"];
    let case = Case::load("../fuzz/hdfs-ha-observer-far", &sets).expect("a committed scenario");
    let found = violated(&case, "HDFS-16659", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["service/returns-after-heal"])]);
}

/// HDFS-2709: the standby has a tree that is newer than it says, and never gets further.
#[test]
fn half_a_segment_is_not_applied_twice() {
    let case = Case::load("segment-breaks-off", &[]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HDFS-2709", 1);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("state/converges"), "{planted:?}");
}

/// ZOOKEEPER-5094. Under most seeds nothing commits in time, or a later write hides the hole.
#[test]
fn a_sync_that_breaks_off_after_trunc_leaves_no_hole() {
    let case = Case::load("zookeeper/cut-and-broken-off", &[]).expect("a committed scenario");
    let found = violated(&case, "ZOOKEEPER-5094", 12);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["state/converges"])]);
}

/// HDFS-13977: one burst ends the active, unless a local directory has its buffer synced in time.
#[test]
fn a_burst_of_edits_goes_to_the_journals_in_calls_that_they_take() {
    let exits = |sets: &[&str]| {
        let case = Case::load("burst-behind-slow-journals", sets).expect("a committed scenario");
        case.run(0).exits.len()
    };
    let (short, plant) = ("run.horizon=20s", "plants=['HDFS-13977']");
    let local = "config.hdfs.dfs.namenode.edits.dir='file:///d1'";
    assert_eq!([exits(&[short]), exits(&[short, plant, local])], [0, 0]);
    assert!(0 < exits(&[short, plant]));
}

/// HDFS-17861, which the case shows of 3.4.1 as it is.
#[test]
fn a_block_that_a_recovery_removes_is_logged_though_the_file_stays_open() {
    let mended = "config.hdfs.profile='hadoop-3.4-mended'";
    let case = Case::load("data/writer-dies-behind-a-committed-block", &[mended]).expect("a case");
    let found = violated(&case, "HDFS-17861", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["role/standby-outlives"])]);
}

/// A standby comes back after five minutes in which edits were deleted.
#[test]
fn edits_that_nobody_kept_end_the_standby_that_was_away() {
    let case = Case::load("standby-away-for-checkpoints", &[]).expect("a committed scenario");
    let exits = ["", "HDFS-2794"].map(|plant| {
        let plants = Some(plant.to_string()).filter(|name| !name.is_empty()).into_iter().collect();
        let scenario = Arc::new(Scenario { plants, ..(*case.scenario).clone() });
        Case { scenario, ..case.clone() }.run(0).exits.len()
    });
    assert_eq!(exits[0], 0);
    assert!(0 < exits[1]);
}

/// The leader dies, and the next one loses power while it writes down its epoch.
#[test]
fn a_leader_keeps_an_epoch_before_it_proposes_it() {
    let faults = r#"fault=[
        { kind = "kill", target = "zk-leader", at = "1s", for = "30s" },
        { kind = "power-loss", target = "actor", on = { mark = "zk/promising" }, for = "2s" }]"#;
    let case = Case::load("../fuzz/zookeeper", &[faults, "run.horizon=2m"]).expect("a case");
    let found = violated(&case, "ZOOKEEPER-1291", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["log/promises-once"])]);
}

/// A follower is restarted, and loads a snapshot that fell between the parts of a multi.
#[test]
fn a_snapshot_is_not_named_after_half_a_multi() {
    let case = Case::load("zookeeper/snapshots-within-multis", &[]).expect("a committed scenario");
    let found = violated(&case, "ZOOKEEPER-3127", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["state/converges"])]);
}

/// The leader is cut off with a stranger. One whose principal names its host stays outside under
/// the plant too.
#[test]
fn a_stranger_whose_principal_names_no_host_makes_no_quorum() {
    let [bare, of_its_host] = ["eve@EXAMPLE.COM", "eve/_HOST@EXAMPLE.COM"].map(|principal| {
        let set = format!("override.zk4.hadr.server.principal={principal:?}");
        let case = Case::load("zookeeper/stranger-is-refused", &[&set]).expect("a case");
        violated(&case, "CVE-2023-44981", 1)
    });
    assert!(bare[0].is_empty() && bare[1].contains("log/committed-survives"), "{bare:?}");
    assert_eq!(of_its_host, [BTreeSet::new(), BTreeSet::new()]);
}

/// The joiner's disk keeps it between NEWLEADER and UPTODATE, and the others commit its vote.
#[test]
fn a_server_that_is_added_while_it_syncs_knows_that_it_votes() {
    let faults = r#"fault=[
        { kind = "kill", target = "zk4", at = "1s", for = "2s" },
        { kind = "disk-stall", target = "zk4", on = { mark = "zk/synchronized" }, for = "1s" },
        { kind = "admin", command = "zk-reconfig", arguments = ["-add", "zk4"],
          on = { mark = "zk/synchronized" } }]"#;
    let case = Case::load("../fuzz/zookeeper-reconfig", &[faults, "run.horizon=2m"]);
    let found = violated(&case.expect("a case"), "ZOOKEEPER-2172", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["state/converges"])]);
}

/// A plant, where it is met, the faults, and what then does not hold.
const IMPALA: [(&str, &str, &str, &str); 6] = [
    // The word of the new active catalogd comes when a daemon is silent for a while.
    (
        "IMPALA-12286",
        "catalogd-kill",
        r#"[{ kind = "kill", target = "active-catalogd", at = "0s", for = "40s" },
            { kind = "silence", target = "impalad1", at = "8s", for = "12s" }]"#,
        "role/belief",
    ),
    ("IMPALA-12323", "catalogd-kill", "[]", "service/returns-after-heal"),
    // It is back as a standby while statements are still tried there again.
    (
        "IMPALA-12849",
        "catalogd-kill",
        r#"[{ kind = "kill", target = "active-catalogd", at = "0s", for = "12s" }]"#,
        "model/catalogd-serves-while-active",
    ),
    // Coordinators reach it all the time, and the statestored does not.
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
    // The first one is active again before it has asked for what the second has shown.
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
fn each_bug_of_impala_breaks_a_property_that_holds_without_it() {
    let sets = [
        "run.horizon=20m",
        "config.impala.sync_ddl=true",
        "config.impala.statestore_update_frequency_ms=200",
    ];
    for (plant, name, faults, property) in IMPALA {
        // Something has to heal before a service must be back.
        let heals = r#"[{ kind = "kill", target = "db1", at = "0s", for = "1s" }]"#;
        let faults = format!("fault={}", if faults == "[]" { heals } else { faults });
        let sets: Vec<&str> = sets.into_iter().chain([faults.as_str()]).collect();
        let case = Case::load(&format!("impala/{name}"), &sets).expect("a committed scenario");
        let [honest, planted] = violated(&case, plant, 2);
        assert_eq!(honest, BTreeSet::new(), "{plant}");
        assert!(planted.contains(property), "{plant}: {planted:?}");
    }
}

/// A first restart makes the catalogd send everything, and nothing changes after that. A second one
/// it does not notice: coordinators that start now never hear of a catalogd.
#[test]
fn a_restart_of_the_statestored_that_nobody_notices_keeps_coordinators_closed() {
    let sets = [
        "run.horizon=20m",
        r#"workload=[{ service = "sql-query", clients = 4, pace = "500ms" }]"#,
        r#"fault=[{ kind = "kill", target = "statestored1", at = "0s", for = "2s" },
                  { kind = "kill", target = "statestored1", at = "60s", for = "2s" },
                  { kind = "kill", target = "impalad", at = "120s", for = "2s" }]"#,
    ];
    let case = Case::load("impala/statestored-restart", &sets).expect("a committed scenario");
    let [honest, planted] = violated(&case, "IMPALA-6793", 2);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("service/returns-after-heal"), "{planted:?}");
}

/// Both start at the same moment and ask each other: each gives way, and hears that the other has.
#[test]
fn two_statestoreds_that_are_forced_agree() {
    let faults = r#"fault=[{ kind = "kill", target = "statestored1", at = "0s", for = "2s" },
                           { kind = "kill", target = "statestored2", at = "0s", for = "2s" }]"#;
    let sets = ["config.impala.statestore_force_active=true", faults];
    let case = Case::load("impala/statestored-kill", &sets).expect("a committed scenario");
    let longest = ["", "IMPALA-12556"].map(|plant| {
        let plants = Some(plant.to_string()).filter(|name| !name.is_empty()).into_iter().collect();
        let scenario = Arc::new(Scenario { plants, ..(*case.scenario).clone() });
        let record = Case { scenario, ..case.clone() }.run(0);
        record.split_brain.iter().map(|found| found.found.dual_belief).max()
    });
    assert_eq!(longest[0], Some(SimDuration::ZERO));
    assert!(Some(SimDuration::from_secs(5)) < longest[1], "{longest:?}");
    let agree = "model/statestoreds-do-not-both-give-way";
    let [honest, planted] = violated(&case, "IMPALA-12556", 1);
    assert!(!honest.contains(agree) && planted.contains(agree), "{honest:?} {planted:?}");
}

/// A leader cannot reach its copies, and then nobody: a copy of it takes over. The honest rules
/// lose nothing; each planted mistake costs what it once did.
#[test]
fn each_mistake_of_a_replicated_database_is_seen() {
    let case = Case::load("postgresql/leader-fades", &[]).expect("a committed scenario");
    let mistakes = [
        ("GITHUB-2012-09", "role/calm"),
        ("GITHUB-2018-10", "audit/acked-writes-survive"),
        ("MYSQL-99370", "state/converges"),
        ("SEMI-SYNC-TIMEOUT", "audit/acked-writes-survive"),
    ];
    for (plant, property) in mistakes {
        let [honest, planted] = violated(&case, plant, 8);
        assert!(honest.is_empty(), "{honest:?}");
        assert!(planted.contains(property), "{plant}: {planted:?}");
    }
}

/// Two Metastores that make tables at once are enough, now and then.
#[test]
fn an_event_number_that_is_read_without_a_lock_is_given_out_twice() {
    let case = Case::load("metastore/metastore-kill", &[]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HIVE-16886", 4);
    assert!(!honest.contains("log/ids-unique"), "{honest:?}");
    assert!(planted.contains("log/ids-unique"), "{planted:?}");
}

/// The database goes when a Metastore has just opened its port, and is away for longer than that
/// one asks for its place in the election.
#[test]
fn a_metastore_that_could_not_take_part_in_the_election_does_so_later() {
    let faults = r#"fault=[{ kind = "kill", target = "hms2", at = "10s", for = "1s" },
                           { kind = "kill", target = "database", at = "17500ms", for = "60s" }]"#;
    let case = Case::load("../fuzz/hms-housekeeping", &[faults]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HIVE-29720", 2);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("process/rejoins"), "{planted:?}");
}

/// Both Metastores are restarted while a worker on the host of one is at its job.
#[test]
fn a_metastore_that_starts_leaves_compactions_to_those_who_are_at_them() {
    let faults = r#"fault=[{ kind = "kill", target = "metastore", pick = "all", for = "1s",
                             on = { note = "compactor/begins" } }]"#;
    let case = Case::load("../fuzz/hms-compactions", &[faults, "run.stability=30s"])
        .expect("a committed scenario");
    let found = violated(&case, "HIVE-29186", 2);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["service/once"])]);
}

/// HDFS-1972: one copy of each file is to be left. The old active has most of the others removed
/// and dies within a second; the new one has not heard of it.
#[test]
fn two_active_namenodes_one_after_the_other_leave_a_copy() {
    let faults = r#"fault=[
        { kind = "admin", command = "hdfs-dfs-setrep", arguments = ["1"], at = "10s" },
        { kind = "kill", target = "active-namenode", at = "11s", for = "5s" }]"#;
    let case = Case::load("data/namenode-kill", &[faults, "run.horizon=2m"]).expect("a case");
    let [honest, planted] = violated(&case, "HDFS-1972", 4);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("audit/acked-writes-survive"), "{planted:?}");
}

/// HDFS-2753: files are deleted all the time, and everything is started again: NameNodes wait for
/// blocks that are gone, until they have read the last edits.
#[test]
fn a_namenode_that_has_read_the_last_edits_leaves_safe_mode() {
    let faults = r#"fault=[{ kind = "kill", target = "everything", at = "3s", for = "1ms" }]"#;
    let soon = "config.hdfs.dfs.namenode.redundancy.interval.seconds=1"; // copies are removed
    let case = Case::load("../fuzz/hdfs-data", &[faults, soon]).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HDFS-2753", 4);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("service/returns-after-heal"), "{planted:?}");
}

/// HDFS-2812: the active NameNode dies when a file has been open for longer than a lease lasts.
#[test]
fn a_writer_that_renews_its_lease_keeps_its_file_over_a_failover() {
    let faults = r#"fault=[{ kind = "kill", target = "active-namenode", at = "1s", for = "5s" }]"#;
    let case = Case::load("../fuzz/hdfs-data-long", &[faults, "run.jitter=0s"]).expect("a design");
    let found = violated(&case, "HDFS-2812", 1);
    assert_eq!(found, [BTreeSet::new(), BTreeSet::from(["process/patient"])]);
}

/// HDFS-12914: all DataNodes report to NameNodes that were started again, each for most of a
/// second, and may take half of one.
#[test]
fn a_datanode_whose_report_came_too_late_reports_again() {
    let faults = r#"fault=[{ kind = "kill", target = "namenode", at = "11s", for = "2s" }]"#;
    let sets = [
        r#"config.hdfs."dfs.namenode.full.block.report.lease.length.ms"=500"#,
        r#"config.hdfs."hadr.namenode.report-work"="1ms""#,
        faults,
    ];
    let case = Case::load("data/namenode-kill", &sets).expect("a committed scenario");
    let [honest, planted] = violated(&case, "HDFS-12914", 2);
    assert_eq!(honest, BTreeSet::new());
    assert!(planted.contains("service/returns-after-heal"), "{planted:?}");
}
