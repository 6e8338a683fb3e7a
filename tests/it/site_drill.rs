//! Compares site failovers with the trials of `testbed/sites`.

use std::fmt::Write;

use hadr_runner::Record;

use crate::test_support::Case;

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/fidelity/sites");
const RUNS: u64 = 15;

#[test]
#[ignore = "run by .ci/long measurements"]
fn site_failovers_match_measurements() {
    crate::kafka::compare_with_measurements("sites");
}

fn simulated(record: &Record, count: &str) -> u64 {
    let group = record.evidence.consumption.first();
    match count {
        "read_twice" => group.expect("a consumer").read_again,
        "skipped" => group.and_then(|group| group.skipped).expect("an audited consumer"),
        _ => record.services.iter().find_map(|it| it.measure.loss).expect("an audit").lost_ops,
    }
}

fn measured(experiment: &str, count: &str) -> Vec<u64> {
    let bytes = std::fs::read(format!("{DATA}/details/sites-{experiment}.jsonl")).unwrap();
    let text = String::from_utf8(bytes).unwrap();
    let value = |line| serde_json::from_str::<serde_json::Value>(line).unwrap()[count].as_u64();
    text.lines().map(|line| value(line).expect("a count")).collect()
}

/// The lowest value, the median and the highest.
fn summary(mut values: Vec<u64>) -> [u64; 3] {
    values.sort_unstable();
    [values[0], values[values.len() / 2], values[values.len() - 1]]
}

/// `hadr validate` compares no counts.
#[test]
#[ignore = "run by .ci/long measurements"]
fn lost_and_repeated_writes_match_measurements() {
    let mut table = String::from("experiment count: measured, simulated [min, median, max]\n");
    for (mechanism, counts) in [
        ("distcp", &["lost_writes"][..]),
        ("mirrormaker", &["lost_writes", "read_twice", "skipped"]),
        ("hbase", &["lost_writes"]),
    ] {
        for experiment in ["loss", "cut-loss"].map(|fault| format!("{mechanism}-{fault}")) {
            let case = Case::load(&format!("../fidelity/sites/sites-{experiment}"), &[]).unwrap();
            let records = Vec::from_iter((0..RUNS).map(|seed| case.run(seed)));
            for count in counts {
                let real = summary(measured(&experiment, count));
                let model = summary(records.iter().map(|it| simulated(it, count)).collect());
                // One write can be in flight at the fault.
                let is_within = model[0] <= real[1] + 1 && real[1] <= model[2] + 1;
                assert!(is_within, "{experiment} {count}: {real:?} against {model:?}");
                writeln!(table, "{experiment} {count}: {real:?}, {model:?}").unwrap();
            }
        }
    }
    expect_test::expect_file![format!("{DATA}/counts.txt")].assert_eq(&table);
}
