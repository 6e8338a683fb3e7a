//! Measures the single-core speed of the protocol models, with all measurements and checkers
//! enabled.
//!
//! Covers a NameNode failover with and without instrumentation, idle clusters with and without
//! fast-forwarding, 5,000 DataNodes, the Metastore and Impala. Also reports run time, fork time and
//! peak memory.
#![expect(
    clippy::print_stdout,
    clippy::disallowed_types,
    clippy::disallowed_methods,
    clippy::float_arithmetic,
    clippy::cast_precision_loss,
    reason = "benchmarks read the clock and print results"
)]

use std::sync::Arc;
use std::time::Instant;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Registry;
use hadr_runner::{Session, Watch};
use hadr_scenario::Scenario;

#[path = "parts/cases.rs"]
mod cases;

/// Wall-clock seconds and event count for the first `seconds` of simulated time.
fn time_run(mut session: Session, seconds: u64) -> (f64, u64) {
    let start = Instant::now();
    session.advance(SimTime::START + SimDuration::from_secs(seconds));
    (start.elapsed().as_nanos() as f64 / 1e9, session.events())
}

/// Prints the median of five runs.
fn measure(name: &str, seconds: u64, open: impl Fn() -> Session) {
    let mut runs: Vec<_> = (0..5).map(|_| time_run(open(), seconds)).collect();
    runs.sort_by(|one, other| one.0.total_cmp(&other.0));
    let (wall, events) = runs[2];
    let (ratio, rate) = (seconds as f64 / wall, events as f64 / wall / 1e6);
    let per_second = events as f64 / seconds as f64;
    println!(
        "{name:<36} {ratio:>9.0}x real time, {per_second:>5.1} events/s, {rate:.2} M a second"
    );
}

/// Mean milliseconds for a complete run, including the stability window, audit and record.
fn full_run_ms(scenario: &Arc<Scenario>, registry: &Arc<Registry>) -> f64 {
    const RUNS: u64 = 60;
    let start = Instant::now();
    for seed in 0..RUNS {
        let session = Session::open(scenario.clone(), registry.clone(), seed, Watch::default());
        std::hint::black_box(session.expect("the scenario is valid").finish());
    }
    start.elapsed().as_nanos() as f64 / 1e6 / RUNS as f64
}

/// Median microseconds to clone the world of a healthy cluster.
fn fork(scenario: &Arc<Scenario>, registry: &Arc<Registry>) -> f64 {
    let session = Session::open(scenario.clone(), registry.clone(), 0, Watch::default());
    let mut session = session.expect("the scenario is valid");
    session.advance(SimTime::START + SimDuration::from_secs(60));
    let clone = |_| {
        let start = Instant::now();
        let fork = session.world().clone();
        let span = start.elapsed().as_nanos() as f64 / 1e3;
        drop(fork);
        span
    };
    let mut spans: Vec<f64> = (0..201).map(clone).collect();
    spans.sort_by(f64::total_cmp);
    spans[100]
}

/// Peak resident memory, if the operating system reports it.
fn memory() -> Option<String> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(line.trim().to_string())
}

fn main() {
    let registry = Arc::new(hadr_integrations::registry());
    let open = |name, watch| {
        let scenario = cases::scenario(name, &[], &registry);
        let session = Session::open(scenario, registry.clone(), 0, watch);
        session.expect("the scenario is valid")
    };
    let killed = cases::scenario("nn-process-kill", &[], &registry);
    println!("a whole run {:.1} ms", full_run_ms(&killed, &registry));
    println!("a clone of the world {:.1} us", fork(&killed, &registry));
    if let Some(memory) = memory() {
        println!("memory of the process, one run at a time: {memory}");
    }
    let everything = Watch { story: true, census: true, history: true, trace: true, audit: false };
    for (name, watch) in [("measured", Watch::default()), ("and fully watched", everything)] {
        measure(&format!("nn-process-kill, {name}"), 600, || open("nn-process-kill", watch));
    }
    let writers = r#"workload=[{service="hdfs-meta-write",clients=4,rate="20/s"}]"#.to_string();
    let writers = cases::scenario("nn-process-kill", &[writers], &registry);
    measure("nn-process-kill, without readers", 600, || {
        let session = Session::open(writers.clone(), registry.clone(), 0, Watch::default());
        session.expect("the scenario is valid")
    });
    // Events should cost the same, however many requests wait for a silent host.
    for rate in [20, 200, 1_000] {
        let sets = [format!("workload.0.rate={rate}/s"), "fault.0.kind=power-loss".to_string()];
        measure(&format!("its host is lost, {rate} writes/s"), 300, || {
            cases::open("nn-process-kill", &sets)
        });
    }
    measure("at-rest", 3_600, || open("at-rest", Watch::default()));
    measure("at-rest, everything carried out", 3_600, || {
        let mut session = open("at-rest", Watch::default());
        session.disable_fast_forward();
        session
    });
    let idle_workload = r#"workload=[{service="sql-query",clients=1,rate="1/3650d"}]"#.to_string();
    let stack = cases::scenario("../architectures/full-stack", &[idle_workload], &registry);
    measure("the full stack at rest", 3_600, || {
        let session = Session::open(stack.clone(), registry.clone(), 0, Watch::default());
        session.expect("the scenario is valid")
    });
    for (name, seconds) in [
        ("data/five-thousand", 480),
        ("metastore/metastore-kill", 60),
        ("impala/statestored-kill", 120),
    ] {
        measure(name, seconds, || open(name, Watch::default()));
    }
}
