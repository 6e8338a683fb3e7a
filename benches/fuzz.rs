//! Measures fuzzing runs per second on one core, and the time to minimise a four-fault finding.
#![expect(
    clippy::print_stdout,
    clippy::disallowed_types,
    clippy::float_arithmetic,
    clippy::cast_precision_loss,
    reason = "benchmarks read the clock and print results"
)]

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Instant;

use hadr_campaign::pool::Pool;
use hadr_core::model::Registry;
use hadr_fuzz::Search;
use hadr_fuzz::finding::CaseRunner;
use hadr_runner::Session;
use hadr_scenario::{Override, Vocabulary};

#[expect(dead_code, reason = "this benchmark uses only the scenario loader")]
#[path = "parts/cases.rs"]
mod cases;

const RUNS: u64 = 2_048;

/// Times the minimisation of the first four-fault finding for this bug, trying base seeds in order.
fn bench_shrinking(name: &str, bug: &str, registry: &Arc<Registry>) {
    let warm = |bugs: &str, more: &[String], seed| {
        let sets = [&["run.jitter=0s".to_string(), format!("inject_bugs=[{bugs}]")], more].concat();
        let scenario = cases::loaded(&format!("../fuzz/{name}"), &sets, registry).ok()?;
        Session::warm(scenario, registry.clone(), seed).ok()
    };
    let bugs = format!("'{bug}'");
    let buggy = |seed| warm(&bugs, &[], seed).expect("the built-in scenario is valid");
    let fault_space = buggy(0).scenario().fault_space(&Vocabulary::of(registry));
    let pool = Pool::of(NonZeroUsize::new(1));
    let (fault_space, runs, guided, first) = (&fault_space, RUNS, true, true);
    let search = |root| Search {
        warm: &buggy,
        honest: None,
        known: Vec::new(),
        palette: fault_space,
        root,
        runs,
        guided,
        first,
    };
    let mut findings = (0..).flat_map(|root| search(root).run(&pool).expect("no run panics").found);
    let found = findings.find(|found| found.plan.len() == 4).expect("base seeds are unbounded");
    let written = |sets: &[Override]| Vec::from_iter(sets.iter().map(Override::to_string));
    let buggy = |sets: &[Override]| warm(&bugs, &written(sets), found.seed);
    let correct = |sets: &[Override]| warm("", &written(sets), found.seed);
    let (bench, correct) = (CaseRunner::new(&buggy), CaseRunner::new(&correct));
    let start = Instant::now();
    let shrunk = bench.shrink(found.plan.clone(), found.violation.property, Some(&correct), &pool);
    let (wall, shrunk) = (start.elapsed().as_secs_f64(), shrunk.expect("no trial panics"));
    let (left, trials) = (shrunk.case.plan.len(), shrunk.trials);
    println!("{bug:<14} four faults to {left} in {wall:.1} s of one core, {trials} trials");
}

fn main() {
    let registry = Arc::new(hadr_integrations::registry());
    bench_shrinking("hdfs-ha-busy", "HDFS-3891", &registry);
    bench_shrinking("zookeeper", "ZOOKEEPER-1154", &registry);
    let vocabulary = Vocabulary::of(&registry);
    for name in ["hdfs-ha", "hdfs-ha-quiet", "zookeeper"] {
        let scenario =
            cases::scenario(&format!("../fuzz/{name}"), &["run.jitter=0s".to_string()], &registry);
        let fault_space = scenario.fault_space(&vocabulary);
        let warm = |seed| {
            let session = Session::warm(scenario.clone(), registry.clone(), seed);
            session.expect("the built-in scenario is valid")
        };
        let (root, runs, guided, first) = (0, RUNS, true, false);
        let search = Search {
            warm: &warm,
            honest: None,
            known: Vec::new(),
            palette: &fault_space,
            root,
            runs,
            guided,
            first,
        };
        let pool = Pool::of(NonZeroUsize::new(1));
        let start = Instant::now();
        let searched = search.run(&pool).expect("no run panics");
        let wall = start.elapsed().as_nanos() as f64 / 1e9;
        let (runs, events) = (searched.runs as f64 / wall, searched.events as f64 / wall / 1e6);
        let each = searched.events / searched.runs;
        println!(
            "{name:<14} {runs:>6.0} runs/s of one core, {each} events each, {events:.2} M a second"
        );
    }
}
