//! Pins the traced failures of the built-in fuzzing designs.

use hadr_core::model::Registry;
use hadr_runner::Record;

use crate::cli::{Folder, outcome};
use crate::test_support::Case;

fn case(design: &str, sets: &[&str]) -> Case {
    let sets = [&["run.jitter=0s"], sets].concat();
    Case::load(&format!("../fuzz/{design}"), &sets).expect("a committed scenario")
}

fn run(design: &str, sets: &[&str]) -> Record {
    case(design, sets).run(0)
}

fn violates(record: &Record, property: &str) -> bool {
    record.violations.iter().any(|violation| violation.property == property)
}

#[test]
fn fuzzed_replication_factors_survive_one_datanode() {
    let loses_data = |factor: &str| {
        let faults = format!(
            "fault=[{{kind='admin',command='hdfs-dfs-setrep',arguments=['{factor}'],
                     on={{tracepoint='nn/rolled'}}}},
                    {{kind='kill',target='dn4',on={{over='others'}},until='tolerated'}}]"
        );
        let load = "workload=[{service='hdfs-write',clients=1,rate='1/s'}]";
        violates(&case("hdfs-data", &[load, &faults]).run(33), "audit/acked-writes-survive")
    };
    let registry = Registry::builtin();
    let setrep = registry.commands().find(|command| command.name == "hdfs-dfs-setrep");
    let (_, fuzzed) = setrep.expect("the command exists").tried;
    assert!(loses_data("1"));
    assert!(!fuzzed.iter().copied().any(loses_data));
}

/// A client has no timeout, so it waits until TCP stops retransmitting to the old address.
#[test]
fn impala_clients_wait_for_tcp_after_address_change() {
    let hangs = |kind: &str| {
        let fault =
            format!("fault=[{{kind='{kind}',target='impalad',pick='all',at='1s',for='1s'}}]");
        violates(&run("impala-warm", &[&fault]), "service/returns-after-heal")
    };
    assert_eq!(["new-address", "kill"].map(hangs), [true, false]);
}

#[test]
fn impala_design_is_light_and_survives_one_impalad() {
    let record = run("impala", &["fault=[{kind='kill',target='catalogd1',at='24m',for='1s'}]"]);
    assert!(record.events < 300_000, "{}", record.events);
    for lost in ["impalad1", "impalad2"] {
        let fault = format!("fault=[{{kind='kill',target='{lost}',at='1s',until='tolerated'}}]");
        assert_eq!(run("impala", &["topology.roles.impalad=2", &fault]).violations, [], "{lost}");
    }
}

#[test]
fn built_in_file_accepts_known_findings() {
    let out = Folder::new();
    let out = out.path("").display().to_string();
    let fuzz = ["fuzz", "builtin/fuzz/hdfs-ha-reinstalled.toml", "--runs=16", "--out", &out];
    assert_eq!(outcome(&fuzz).2, 1);
    let (text, message, status) =
        outcome(&[&fuzz[..], &["--accepted", "builtin/accepted-findings.toml"]].concat());
    assert_eq!(status, 0, "{text}{message}");
}
