//! Predictive failover, and the example that replaces its rule.

use hadr::fuzz::Finding;
use hadr::{Compare, Fuzz, Record, Simulation};

use crate::cli::{Folder, outcome};

#[expect(dead_code, reason = "its main is the command line")]
#[path = "../../examples/my_predictor.rs"]
mod my_predictor;

const BASELINE: &str = "builtin/architectures/research/qjm-tight-heap.toml";
const DESIGN: &str = "builtin/architectures/research/predictive-failover.toml";
const EXAMPLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_predictor.toml");
const FUZZ: &str = "builtin/fuzz/predictor.toml";
const SLOW_HOST: &str = "slow-namenode-host";
const BURST: &str = "load-burst";
const THRESHOLD_92: &str = "config.predictor.hadr.predictor.threshold=92";

fn run(design: &str, disaster: &str, sets: &[&str]) -> Record {
    let builder = Simulation::builder(design)
        .with(my_predictor::MINE)
        .under(&format!("builtin/disasters/research/{disaster}.toml"))
        .set("run.horizon=7m");
    let simulation = sets.iter().fold(builder, |builder, set| builder.set(set)).load();
    let record = simulation.expect("a committed scenario").run(0).expect("it can be built");
    assert!(record.violations.is_empty(), "{:?}", record.violations);
    record
}

/// Whether the run had an alarm, and whether it had a full collection.
fn alarm_and_pause(record: &Record) -> [bool; 2] {
    ["predictor/alarm", "nn/full-gc"].map(|name| record.moments.iter().any(|it| it.name == name))
}

#[test]
fn fails_over_before_the_full_collection() {
    let records = [BASELINE, DESIGN].map(|design| run(design, SLOW_HOST, &[]));
    assert_eq!(records.each_ref().map(alarm_and_pause), [[false, true], [true, false]]);
    let [without, with] = records.map(|it| it.services[0].measure.unavailable.as_millis());
    // Without prediction, the ZKFC waits 20 s for a health check.
    assert!(20_000 < without && with < 3_000, "{without} ms, {with} ms");
}

#[test]
fn harmless_burst_causes_a_false_alarm() {
    assert_eq!(alarm_and_pause(&run(BASELINE, BURST, &[])), [false, false]);
    assert_eq!(alarm_and_pause(&run(DESIGN, BURST, &[THRESHOLD_92])), [true, false]);
}

#[test]
fn needs_metrics_from_both_namenodes() {
    for namenode in ["active-namenode", "standby-namenode"] {
        let faults = format!(
            r#"fault=[
            {{ kind = "cpu-slow", target = "active-namenode", times = 4, at = "9s", for = "8m" }},
            {{ kind = "cut", target = "{namenode}", from = "predictor", at = "9s", for = "8m" }}]"#
        );
        assert_eq!(alarm_and_pause(&run(DESIGN, SLOW_HOST, &[&faults])), [false, true]);
    }
}

#[test]
fn does_not_fail_over_to_an_equally_full_standby() {
    let record = run(DESIGN, BURST, &["config.predictor.hadr.predictor.threshold=80"]);
    assert_eq!(alarm_and_pause(&record), [false, false]);
}

#[test]
fn rejects_namenodes_without_a_heap() {
    let (_, stderr, status) =
        outcome(&["run", DESIGN, "--set", "config.hdfs.hadr.namenode.heap=0"]);
    assert!(status == 2 && stderr.contains("set hadr.namenode.heap"), "{stderr}");
}

#[test]
fn sweep_shows_the_break_even() {
    let folder = Folder::new();
    let out = folder.path("out");
    let (stdout, stderr, status) = outcome(&[
        "sweep",
        "builtin/cases/predictor/busy-hour.toml",
        "--over=config.predictor.hadr.predictor.threshold=88,98,100",
        "--runs=1",
        "--out",
        out.to_str().expect("UTF-8"),
    ]);
    assert_eq!(status, 0, "{stderr}");
    let rows = stdout.lines().skip_while(|line| !line.starts_with("Mean downtime")).skip(2);
    let seconds =
        rows.map_while(|row| row.replace('>', "").split_whitespace().nth(1)?.parse::<f64>().ok());
    let [low, high, off] = Vec::from_iter(seconds)[..] else { panic!("{stdout}") };
    assert!(high < off && off < low, "{stdout}");
}

#[test]
#[ignore = "run by .ci/long commands"]
fn fuzzing_finds_latched_alarm() {
    let folder = tempfile::tempdir().expect("a folder");
    let fuzz = Fuzz::of(FUZZ).findings_in(folder.path()).base_seed(0).runs(16);
    assert_eq!(fuzz.check(), Ok(()));
    // A shorter run is enough for this violation, and faster to minimize.
    let fuzz = fuzz.set("run.horizon=12m");
    let found = fuzz.inject_bug("PREDICTOR-LATCHED-ALARM").check().expect_err("the active flaps");
    let Finding::Broken { property, .. } = found else { panic!("{found}") };
    assert_eq!(property, "role/calm");
}

#[test]
fn example_rule_ignores_bursts_and_survives_fuzzing() {
    let files = [DESIGN, EXAMPLE, "builtin/disasters/research/load-burst.toml"];
    let compare = Compare::of(files).with(my_predictor::MINE).set(THRESHOLD_92).runs(1);
    let report = compare.set("run.horizon=4m").run().expect("committed scenarios");
    let cells = report.assessment.statistics.cells.iter();
    let has_failover = cells.map(|cell| cell.failovers.is_some_and(|[.., most]| 0 < most));
    assert_eq!(Vec::from_iter(has_failover), [true, false]);
    assert_eq!(alarm_and_pause(&run(EXAMPLE, SLOW_HOST, &[])), [true, false]);
    let folder = tempfile::tempdir().expect("a folder");
    let fuzz = Fuzz::of(FUZZ).with(my_predictor::MINE).findings_in(folder.path()).base_seed(0);
    assert_eq!(fuzz.set("topology.replace.predictor=my-predictor").runs(16).check(), Ok(()));
}
