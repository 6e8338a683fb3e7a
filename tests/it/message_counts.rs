//! Compares simulated call counts with those of real daemons over two fault-free minutes.
//!
//! `tests/data/fidelity/census.tsv` holds counters from Hadoop's `RpcDetailedActivity` and
//! ZooKeeper's `mntr`, which counts packets. Each call has one caller: the active NameNode writes
//! to JournalNodes, each ZKFC polls its own NameNode, the standby requests log rolls, and clients
//! create directories.

use std::collections::BTreeMap;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::Role;
use hadr_runner::{Session, Watch};

use crate::test_support::Case;

const RUNS: u64 = 8;
/// Relative tolerance. A difference of one call is always accepted.
const TOLERANCE: f64 = 0.1;

const PACKET: &str = "packet";

/// Maps an upstream counter to its message kind.
fn kind_of(counter: &str) -> &'static str {
    match counter {
        "Journal" => "journal",
        "StartLogSegment" => "startLogSegment",
        "FinalizeLogSegment" => "finalizeLogSegment",
        "Mkdirs" | "StandbyException" => "mkdirs", // a standby refuses them all
        "RollEditLog" => "rollEditLog",
        "MonitorHealth" => "monitorHealth",
        "GetServiceStatus" => "getServiceStatus",
        "packets_received" => PACKET,
        other => panic!("{other}: which call is that?"),
    }
}

/// Calls so far by daemon and kind.
fn served(session: &Session) -> BTreeMap<(&'static str, &'static str), u64> {
    let world = session.world();
    let active = session.holders(Role::Active);
    let mut served = BTreeMap::new();
    for row in world.message_counts() {
        let of_client = world.process_name(row.from).starts_with("zkfc");
        let call = match world.process_name(row.to) {
            "jn1" => ("journal", row.kind),
            name if active.contains(&name) => ("active", row.kind),
            "nn1" | "nn2" => ("standby", row.kind),
            name if name.starts_with("zk") && of_client => ("zookeeper", PACKET),
            _ => continue,
        };
        *served.entry(call).or_default() += row.count;
    }
    served
}

#[test]
fn call_counts_match_real_daemons() {
    let case = Case::load("../fidelity/calm", &[]).expect("a scenario");
    let mut simulated = BTreeMap::<_, u64>::new();
    for seed in 0..RUNS {
        let mut session = case.open(seed, Watch { census: true, ..Watch::default() });
        session.disable_fast_forward();
        let start = SimTime::START + SimDuration::from_secs(30);
        session.advance(start);
        let before = served(&session);
        session.advance(start + SimDuration::from_secs(120));
        for (call, count) in served(&session) {
            *simulated.entry(call).or_default() += count - before.get(&call).copied().unwrap_or(0);
        }
    }
    let mut failures = Vec::new();
    for line in include_str!("../data/fidelity/census.tsv").lines() {
        let fields: Vec<&str> = line.split('\t').collect();
        let [daemon, counter, counts @ ..] = &fields[..] else { panic!("{line}") };
        let counts = counts.iter().map(|count| count.parse::<f64>().expect("a count"));
        let real = counts.clone().sum::<f64>() / counts.count() as f64;
        let simulated = simulated.get(&(*daemon, kind_of(counter))).copied().unwrap_or(0) as f64;
        let simulated = simulated / RUNS as f64;
        if (real * TOLERANCE).max(1.0) < (simulated - real).abs() {
            failures.push(format!("{daemon} {counter}: {simulated} here, {real} there"));
        }
    }
    assert!(failures.is_empty(), "\n  {}\n", failures.join("\n  "));
}
