//! Compares the engine with binary-heap baselines on the hold model and workloads W1 to W3.
//!
//! Results are medians of five. Absolute rates vary by a third on a shared machine, so compare the
//! ratios.
#![expect(
    clippy::print_stdout,
    clippy::disallowed_types,
    clippy::float_arithmetic,
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    reason = "benchmarks read the clock and print results"
)]

#[path = "parts/cases.rs"]
mod cases;
#[path = "parts/heap.rs"]
mod heap;

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hint::black_box;
use std::time::Instant;

use hadr_core::engine::id::EventId;
use hadr_core::engine::queue::event_list::EventList;
use hadr_core::engine::random::rng::{CounterRng, below};
use hadr_core::engine::time::{SimDuration, SimTime};
use heap::{Bare, Instrumented};

const REPEATS: usize = 5;

/// Nanoseconds per event for one call of `work`.
fn timed(events: u64, work: impl FnOnce() -> u64) -> f64 {
    let start = Instant::now();
    black_box(work());
    start.elapsed().as_nanos() as f64 / events as f64
}

fn median(mut all: Vec<f64>) -> f64 {
    all.sort_by(f64::total_cmp);
    all[all.len() / 2]
}

/// Compares the first side with the others. Runs are interleaved so that changes in machine load
/// affect all equally.
fn compare(name: &str, sides: &[&dyn Fn() -> f64]) {
    let mut spans = vec![Vec::new(); sides.len()];
    for _ in 0..REPEATS {
        for (side, spans) in sides.iter().zip(&mut spans) {
            spans.push(side());
        }
    }
    let spans: Vec<f64> = spans.into_iter().map(median).collect();
    print!("{name:<32} {:>7.1} ns {:>6.2} M/s", spans[0], 1e3 / spans[0]);
    for other in &spans[1..] {
        print!("   {other:>7.1} ns {:>5.2}x", other / spans[0]);
    }
    println!();
}

/// Nanoseconds per event for a scenario, excluding connection set-up.
fn hadr(name: &str) -> f64 {
    let mut session = cases::open(name, &[]);
    session.advance(SimTime::START + SimDuration::from_secs(2));
    let (before, start) = (session.events(), Instant::now());
    session.advance_to_end();
    start.elapsed().as_nanos() as f64 / (session.events() - before) as f64
}

/// The hold model: pops an event and reschedules it after a random delay, with `pending` events
/// queued.
fn hold(pending: u64, events: u64) -> (impl Fn() -> f64, impl Fn() -> f64) {
    let increment = |n: u64| below(CounterRng::keyed(1, 2).at(n).first(), 2_000_000_000);
    let ours = move || {
        let mut list = EventList::new();
        for n in 0..pending {
            list.schedule(SimTime::from_nanos(increment(n)), EventId(0), (n, n));
        }
        timed(events, || {
            for n in 0..events {
                let due = list.pop().expect("pending");
                let at = due.at.as_nanos() + increment(n);
                list.schedule(SimTime::from_nanos(at), due.cause, due.event);
            }
            list.peak() as u64
        })
    };
    let baseline = move || {
        let mut heap = BinaryHeap::new();
        for n in 0..pending {
            heap.push(Reverse((increment(n), n, (n, n))));
        }
        timed(events, || {
            for n in 0..events {
                let Reverse((at, _, event)) = heap.pop().expect("pending");
                heap.push(Reverse((at + increment(n), pending + n, event)));
            }
            heap.len() as u64
        })
    };
    (ours, baseline)
}

/// `cargo bench --bench engine -- W1 100000` selects a row and an event count.
fn main() {
    let args: Vec<String> = std::env::args().filter(|arg| !arg.starts_with("--")).collect();
    let filter = args.get(1).map_or("", String::as_str);
    let events = args.get(2).and_then(|arg| arg.parse().ok()).unwrap_or(2_000_000);
    println!("{:<32} {:>21}   {:>17}   {:>17}", "", "hadr", "bare heap", "dressed heap");
    for pending in [1_000, 16_384, 1_000_000] {
        let name = format!("hold model, {pending} pending");
        if name.contains(filter) {
            let (ours, baseline) = hold(pending, events);
            compare(&name, &[&ours, &baseline]);
        }
    }
    type Row = (&'static str, [fn(u64) -> u64; 2]);
    let rows: [Row; 3] = [
        ("W1 workloads/phold", [heap::w1::<Bare>, heap::w1::<Instrumented>]),
        ("W2 workloads/heartbeats", [heap::w2::<Bare>, heap::w2::<Instrumented>]),
        ("W3 workloads/quorum-writes", [heap::w3::<Bare>, heap::w3::<Instrumented>]),
    ];
    for (name, [bare, instrumented]) in rows.into_iter().filter(|row| row.0.contains(filter)) {
        let heap = |run: fn(u64) -> u64| move || timed(events, || run(events));
        let file = &name["W1 ".len()..];
        compare(name, &[&|| hadr(file), &heap(bare), &heap(instrumented)]);
        // What `hadr run` prints for the same file.
        println!("{:<32} digest {:016x}", "", cases::open(file, &[]).finish().digest);
    }
}
