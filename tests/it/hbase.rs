//! HBase's fencing, durability, known bugs, keys and measurements.

use std::collections::BTreeSet;

use hadr_import::{Imported, Inputs, import_with};
use hadr_integrations::IMPORTERS;
use hadr_runner::Record;
use hadr_runner::record::Rto;
use hadr_scenario::Vocabulary;

use crate::test_support::Case;

const LOST: &str = "audit/acked-writes-survive";

/// Imports an `hbase-site.xml` with one setting.
pub(crate) fn import(key: &str, value: &str, vocabulary: &Vocabulary) -> Imported {
    let property = format!("<property><name>{key}</name><value>{value}</value></property>");
    let file = crate::kafka::Text(format!("<configuration>{property}</configuration>"));
    let mut inputs = Inputs::default();
    inputs.add("--hbase-site", "hbase-site.xml");
    import_with(IMPORTERS, &inputs, &file, vocabulary).unwrap()
}

fn run(case: &str, sets: &[&str]) -> Record {
    Case::load(&format!("hbase/{case}"), sets).expect("a case").run(0)
}

fn violated(case: &str, sets: &[&str]) -> BTreeSet<&'static str> {
    run(case, sets).violations.iter().map(|violation| violation.property).collect()
}

#[test]
fn only_hsync_survives_a_power_failure() {
    assert!(violated("power-lost-everywhere", &[]).contains(LOST));
    let synced = violated("power-lost-everywhere", &["config.hbase.hbase.wal.hsync=true"]);
    assert_eq!(synced, BTreeSet::new());
}

#[test]
fn flushes_keep_the_edits_of_removed_wals() {
    let sets = [
        "config.hbase.hbase.regionserver.logroll.period=7000",
        "config.hbase.hbase.regionserver.maxlogs=2",
    ];
    assert_eq!(violated("meta-server-killed", &sets), BTreeSet::new());
}

#[test]
fn detects_known_bugs() {
    for (bug, case, property) in [
        ("HBASE-2312", "regionserver-cut-off", LOST),
        ("HBASE-23594", "master-killed-during-recovery", "model/hbase-one-server-per-region"),
        ("HBASE-28366", "late-report", "model/hbase-no-region-on-dead-server"),
    ] {
        let found = violated(case, &[&format!("inject_bugs=['{bug}']")]);
        assert!(found.contains(property), "{bug}: {found:?}");
    }
}

#[test]
fn start_script_deletes_the_znode_only_when_the_jvm_ends() {
    for (kind, target, deletions) in [
        ("kill", "hbase-data-server", 1),
        ("kill", "active-hbase-master", 1),
        ("kill", "backup-hbase-master", 0),
        ("pause", "hbase-data-server", 0),
        ("power-loss", "hbase-data-server", 0),
    ] {
        let fault = format!("fault=[{{kind='{kind}',target='{target}',at='0s',until='never'}}]");
        let record = run("start-script", &[&fault]);
        let cleared = record.moments.iter().filter(|it| it.name == "hbase/znode-cleared");
        assert_eq!((cleared.count(), record.violations.len()), (deletions, 0), "{kind} {target}");
    }
}

#[test]
fn read_and_write_timeouts_override_the_general_one() {
    let waits_long = |sets: &[&str]| {
        let pause = "fault=[{kind='pause',target='hbase-data-server',at='0s',until='never'}]";
        let sets = Vec::from_iter(sets.iter().map(|set| format!("config.hbase.hbase.rpc.{set}")));
        let sets = Vec::from_iter(sets.iter().map(String::as_str).chain([pause]));
        let record = run("meta-server-killed", &sets);
        ["hbase-read", "hbase-write"].map(|name| {
            let service = record.services.iter().find(|it| it.name == name).expect(name);
            matches!(service.measure.rto, Rto::Lasted(rto) if 170_000 < rto.as_millis())
        })
    };
    assert_eq!(waits_long(&["read.timeout=180000"]), [true, false]);
    assert_eq!(waits_long(&["write.timeout=180000"]), [false, true]);
    assert_eq!(waits_long(&["timeout=180000", "read.timeout=10000"]), [false, true]);
}

#[test]
#[ignore = "run by .ci/long keys"]
fn every_key_has_effect() {
    let registry = hadr_integrations::registry();
    let section = registry.sections().find(|section| section.name == "hbase").unwrap();
    let mut inert = section.keys.to_vec();
    let cases = ["many-failures", "queue-claimed", "both-sites-write", "regionserver-clock-skew"];
    for case in cases.into_iter().chain(["../copies/hbase-empty-wal"]) {
        let plain = run(case, &[]).digest;
        inert.retain(|key| {
            let values = <[String; 2]>::from(key.sweep_text());
            let set = |value| format!("config.hbase.{}='{value}'", key.name());
            values.iter().all(|value| run(case, &[&set(value)]).digest == plain)
        });
    }
    // With two clusters it has one valid value; `hbase_replication.rs` tests another.
    let names = Vec::from_iter(inert.iter().map(|key| key.name()));
    assert_eq!(names, ["hadr.hbase-replication.source"]);
}

#[test]
fn failovers_match_measurements() {
    crate::kafka::compare_with_measurements("hbase");
}
