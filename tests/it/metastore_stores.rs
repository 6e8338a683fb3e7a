//! Tests the Metastore on Kudu and HBase.

use crate::cli::Folder;
use crate::test_support::Case;

const STORES: [&str; 2] = ["kudu", "hbase"];

fn case(store: &str, sets: &[&str]) -> Case {
    let name = format!("metastore/crash-between-rows-on-{store}");
    Case::load(&name, sets).expect("a committed scenario")
}

fn violated(case: &Case) -> Vec<&'static str> {
    case.run(0).violations.iter().map(|violation| violation.property).collect()
}

#[test]
fn run_reports_half_written_table() {
    for (store, is_partial) in [("kudu", true), ("hbase", true), ("a-database", false)] {
        let line = format!("run builtin/cases/metastore/crash-between-rows-on-{store}.toml");
        let (_, text) = Folder::new().run(&line);
        assert_eq!(text.contains("1 partial write (half-written table"), is_partial, "{text}");
        assert_eq!(text.contains("verdict  passed"), !is_partial, "{text}");
    }
}

#[test]
fn tablet_election_is_phase_of_metastore_rto() {
    let line = "run builtin/cases/metastore/tablet-leader-killed.toml";
    Folder::new().expect(line, 0, "RTO by phase (hms-ddl)\n  tablet election");
}

/// Embedded Metastores share no lock, so their threads compete for event IDs.
#[test]
fn conditional_insert_keeps_event_ids_unique() {
    let load = r#"workload=[{ service = "hms-ddl", clients = 2, threads = 3, rate = "20/s" }]"#;
    let sets = ["topology.roles.metastore=0", "fault=[]", "run.horizon=5s", load];
    for store in STORES {
        assert_eq!(violated(&case(store, &sets)), [""; 0], "{store}");
        let unconditional = case(store, &[&sets[..], &["plants=['HIVE-16886']"]].concat());
        assert!(violated(&unconditional).contains(&"log/ids-unique"), "{store}");
    }
}

#[test]
fn wiped_store_loses_older_tables() {
    for (store, role) in [("kudu", "kudu-tserver"), ("hbase", "datanode")] {
        let wipe = format!("fault=[{{kind='disk-wipe', target='{role}', at='1s', for='1s'}}]");
        let run = case(store, &[&wipe, "run.horizon=10s"]).run(0);
        assert!(run.services[0].measure.loss.as_ref().is_some_and(|loss| loss.rpo_at_least));
    }
}

#[test]
fn split_brain_of_tablets_counts_for_metastore() {
    let run = case("kudu", &[]).run(0);
    let tablet = run.split_brain.iter().find(|record| record.resource == "kudu-tablet-1");
    assert_eq!(tablet.expect("the tablet exists").services, ["hms-ddl"]);
}

#[test]
fn unsupported_settings_are_rejected_at_their_line() {
    let inserts = "[[workload]]\nservice = 'hive-insert'\nclients = 1\npace = '1s'";
    let mistakes = [
        (inserts, "hive-insert needs multi-row transactions"),
        ("[topology.roles]\nhive-compactor = 1", "hive-compactor needs multi-row transactions"),
        ("[override.hms2]\nmetastore.housekeeping.leader.election = 'lock'", "by lock needs"),
        ("[override.hms2]\nhadr.metastore.store = 'database'", "applies to all Metastores"),
        ("[config.hive]\nhadr.metastore.store = 'kudo'", "did you mean \"kudu\""),
    ];
    let folder = Folder::new();
    for store in STORES {
        let design = format!("builtin/architectures/hms/hms-on-{store}.toml");
        for (toml, message) in mistakes {
            folder.file("a.toml", &format!("include = '{design}'\n{toml}"));
            let (status, text) = folder.run("run a.toml");
            assert!(status == 2 && text.contains("a.toml:3:") && text.contains(message), "{text}");
        }
        let set = format!("config.hive.hadr.metastore.store={store}");
        let line = format!("run builtin/fuzz/hms.toml --set {set}");
        folder.expect(&line, 2, &format!("needs the role {store}-master"));
    }
}

#[test]
fn check_ignores_unused_database() {
    let line = "check builtin/architectures/hms/hms-on-kudu.toml --set topology.roles.database=1";
    Folder::new().expect(line, 0, "no findings");
}
