//! Fuzz: drawn runs of one core in a second, over three designs of `scenarios/fuzz`; and how
//! long a finding of four faults takes to be made small.
#![expect(
    clippy::print_stdout,
    clippy::disallowed_types,
    clippy::float_arithmetic,
    clippy::cast_precision_loss,
    reason = "a bench reads a clock, and prints"
)]

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Instant;

use hadr::campaign::finding::Workbench;
use hadr::campaign::fuzz::Search;
use hadr::campaign::pool::Pool;
use hadr::runner::Session;
use hadr::scenario::Vocabulary;
use hadr::systems::Registry;

#[expect(dead_code, reason = "scenarios are read here, and run in another way")]
#[path = "parts/cases.rs"]
mod cases;

const RUNS: u64 = 2_048;

/// The first finding of four faults that a search for this bug makes under any root.
fn shrinks(name: &str, plant: &str, registry: &Arc<Registry>) {
    let warm = |plants: &str, more: &[String], seed| {
        let sets = [&["run.jitter=0s".to_string(), format!("plants=[{plants}]")], more].concat();
        let scenario = cases::loaded(&format!("../fuzz/{name}"), &sets, registry).ok()?;
        Session::warm(scenario, registry.clone(), seed).ok()
    };
    let plants = format!("'{plant}'");
    let planted = |seed| warm(&plants, &[], seed).expect("a committed scenario");
    let palette = planted(0).scenario().palette(&Vocabulary::of(registry));
    let pool = Pool::of(NonZeroUsize::new(1));
    let (palette, runs, guided, first) = (&palette, RUNS, true, true);
    let search = |root| Search {
        warm: &planted,
        honest: None,
        known: Vec::new(),
        palette,
        root,
        runs,
        guided,
        first,
    };
    let mut finds = (0..).flat_map(|root| search(root).run(&pool).expect("no run panics").found);
    let found = finds.find(|found| found.plan.len() == 4).expect("roots have no end");
    let planted = |sets: &[String]| warm(&plants, sets, found.seed);
    let honest = |sets: &[String]| warm("", sets, found.seed);
    let (bench, honest) = (Workbench::new(&planted), Workbench::new(&honest));
    let start = Instant::now();
    let shrunk = bench.shrink(found.plan.clone(), found.violation.property, Some(&honest), &pool);
    let (wall, shrunk) = (start.elapsed().as_secs_f64(), shrunk.expect("no trial panics"));
    let (left, trials) = (shrunk.case.plan.len(), shrunk.trials);
    println!("{plant:<14} four faults to {left} in {wall:.1} s of one core, {trials} trials");
}

fn main() {
    let registry = Arc::new(Registry::builtin());
    shrinks("hdfs-ha-busy", "HDFS-3891", &registry);
    shrinks("zookeeper", "ZOOKEEPER-1154", &registry);
    let words = Vocabulary::of(&registry);
    for name in ["hdfs-ha", "hdfs-ha-quiet", "zookeeper"] {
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
