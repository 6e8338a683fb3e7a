//! Checks that the benchmark workloads allocate nothing per event once they are warm.

use assert_cmd::Command;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_runner::Watch;

use crate::test_support::Case;

/// Each workload, with the simulated seconds it needs for a million events.
const WORKLOADS: [(&str, u64); 3] =
    [("workloads/phold", 70), ("workloads/heartbeats", 250), ("workloads/quorum-writes", 370)];

const fn at(seconds: u64) -> SimTime {
    SimTime::from_nanos(seconds * 1_000_000_000)
}

#[test]
fn hot_path_does_not_allocate() {
    for (name, span_s) in WORKLOADS {
        let case = Case::load(name, &[]).expect("a committed scenario");
        let mut world = case.open(0, Watch::default()).world().clone();
        // Warm up: open connections and let tables reach their final size.
        world.advance(at(span_s));
        let before = world.events();
        let end = at(span_s) + SimDuration::from_secs(span_s / 2);
        let cost = allocation_counter::measure(|| world.advance(end));
        assert!(before + 400_000 < world.events(), "{name}: {before}");
        assert_eq!(cost.count_total, 0, "{name}: allocations in half a million events");
    }
}

/// Benchmarks advance a run in stages, which must give the same digest as `hadr run`.
#[test]
fn workload_digest_matches_cli() {
    for (name, _) in WORKLOADS {
        let sets = ["run.horizon=5s", "run.stability=5s"];
        let mut session = Case::load(name, &sets).expect("it loads").open(0, Watch::default());
        session.advance(at(2));
        session.advance_to_end();
        let record = session.finish();
        let file = format!("{}/scenarios/cases/{name}.toml", env!("CARGO_MANIFEST_DIR"));
        let mut hadr = Command::cargo_bin("hadr").expect("it is built");
        let run = hadr.args(["run", &file, "--set", sets[0], "--set", sets[1]]).assert().success();
        let printed = String::from_utf8_lossy(&run.get_output().stdout).into_owned();
        assert!(printed.contains(&format!("digest {:016x}", record.digest)), "{name}: {printed}");
    }
}
