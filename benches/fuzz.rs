//! Fuzz: drawn runs of one core in a second, over the two designs of `scenarios/fuzz`.
#![expect(
    clippy::print_stdout,
    clippy::disallowed_types,
    clippy::float_arithmetic,
    clippy::cast_precision_loss,
    reason = "a bench reads a clock, and prints"
)]

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use hadr::campaign::fuzz::Search;
use hadr::campaign::pool::Pool;
use hadr::runner::Session;
use hadr::scenario::Vocabulary;
use hadr::systems::Registry;

#[expect(dead_code, reason = "scenarios are read here, and run in another way")]
#[path = "parts/cases.rs"]
mod cases;

const RUNS: u64 = 2_048;

fn main() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    for name in ["hdfs-ha", "zookeeper"] {
        let scenario =
            cases::scenario(&format!("../fuzz/{name}"), &["run.jitter=0s".to_string()], &registry);
        let palette = scenario.palette(&words);
        let warm = |seed| {
            let session = Session::warm(scenario.clone(), registry.clone(), seed);
            session.expect("a committed scenario")
        };
        let (root, runs, guided, first) = (0, RUNS, true, false);
        let search = Search {
            warm: &warm,
            honest: None,
            known: Vec::new(),
            palette: &palette,
            root,
            runs,
            guided,
            first,
        };
        let stop = AtomicBool::new(false);
        let pool = Pool { jobs: NonZeroUsize::new(1), progress: &|_| {}, stop: &stop };
        let start = Instant::now();
        let searched = search.run(&pool).expect("no run panics");
        let wall = start.elapsed().as_nanos() as f64 / 1e9;
        let (runs, events) = (searched.runs as f64 / wall, searched.events as f64 / wall / 1e6);
        let each = searched.events / searched.runs;
        println!(
            "{name:<12} {runs:>6.0} runs/s of one core, {each} events each, {events:.2} M a second"
        );
    }
}
