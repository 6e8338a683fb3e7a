//! Runs campaigns for CLI commands, with a progress bar, Ctrl-C handling and panic reporting.

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use hadr_campaign::compare::{Cell, Comparison, Plan, compare};
use hadr_campaign::pool::Pool;
use hadr_campaign::shard::ShardIndex;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_runner::warm::WarmUps;
use hadr_runner::{Record, Session, Watch, check_commands};
use hadr_scenario::Scenario;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::checkpoint::Checkpoint;
use super::common::print_stderr;
use super::deadline::Deadline;
use super::{Failure, Outcome};

pub(super) struct CampaignOptions<'a> {
    /// The shard to run.
    pub(super) part: ShardIndex,
    /// The thread count. Defaults to all cores.
    pub(super) jobs: Option<NonZeroUsize>,
    /// Hides the progress bar.
    pub(super) quiet: bool,
    /// Keeps each run's timeline, at a cost in memory.
    pub(super) timelines: bool,
    /// Saves finished runs so that the campaign can resume.
    pub(super) checkpoint: Option<&'a Checkpoint<Record>>,
    /// The command that reproduces the campaign.
    pub(super) reproduce: &'a str,
}

/// Runs a plan. `scenarios` has one entry per cell, which is `None` if the disaster is not
/// applicable.
pub(super) fn replicate(
    plan: Plan,
    scenarios: &[Option<Arc<Scenario>>],
    registry: Registry,
    options: &CampaignOptions<'_>,
) -> Result<Comparison, Failure> {
    let registry = Arc::new(registry);
    // Report scenarios that cannot be built as bad input before the campaign starts.
    for scenario in scenarios.iter().flatten() {
        let opened = Session::open(scenario.clone(), registry.clone(), plan.root, Watch::default());
        let checked = opened.and_then(|_| check_commands(scenario, &registry));
        checked.map_err(|error| Failure::BadInput(format!("{}: {error}", scenario.name)))?;
    }
    options.checkpoint.map(Checkpoint::begin).transpose()?;
    let stop = interrupt_flag();
    let applicable = scenarios.iter().flatten().count() as u64;
    let requested = options.part.size(plan.runs);
    let bar = progress_bar(applicable * requested, options.quiet);
    let progress = |done: usize| bar.set_position(done as u64);
    let pool = Pool { jobs: options.jobs, progress: &progress, stop: &stop };
    let names = plan.cells.clone();
    let watch = Watch { story: options.timelines, ..Watch::default() };
    let warm_ups = WarmUps::new(scenarios, registry, watch);
    let run = |cell, seed| {
        let record = warm_ups.run(cell, seed);
        let record = if options.timelines { record } else { record.without_timeline() };
        if let Some(checkpoint) = options.checkpoint {
            checkpoint.save((cell, seed), &record.clone().without_timeline());
        }
        record
    };
    let comparison = compare(plan, options.part, &pool, |cell, seed| {
        options
            .checkpoint
            .and_then(|checkpoint| checkpoint.finished((cell, seed)))
            .unwrap_or_else(|| run(cell, seed))
    });
    bar.finish_and_clear();
    let comparison = comparison.map_err(|(panicked, cell, seed)| {
        let Cell { architecture, disaster, .. } = &names[cell];
        let which = format!("{architecture} under {disaster}, seed {seed}");
        Failure::from_panic(&panicked, format!("{}  # {which}", options.reproduce))
    })?;
    if stop.load(Ordering::Relaxed) {
        let done = comparison.plan.runs;
        print_stderr(&format!("interrupted: {done} of {requested} seeds completed"));
    }
    Ok(comparison)
}

/// Far above any practical run count, but small enough to multiply by the cell count without
/// overflow.
pub(super) const RUNS_MAX: u64 = 1 << 40;

/// Rejects a design in which a service is unavailable even without faults. The error suggests
/// `inspect_command`.
pub(super) fn check_fault_free_availability(
    (design, file): (&Scenario, &str),
    inspect_command: &str,
    registry: &Registry,
    (seed, reproduce): (u64, String),
) -> Outcome {
    let bad = |error: String| Failure::BadInput(format!("{file}: {error}"));
    let (design, registry) = (Arc::new(design.clone()), Arc::new(registry.clone()));
    let fault_free = Session::open(design, registry, seed, Watch::default()).map_err(bad)?;
    let fault_free = super::catch_panic(reproduce, || Ok(fault_free.finish()))?;
    fault_free.services.iter().find(|service| service.measure.rto.censored()).map_or(
        Ok(()),
        |unavailable| {
            Err(bad(format!(
                "{} is unavailable even without faults; see `{inspect_command}`",
                unavailable.name
            )))
        },
    )
}

/// The flag that Ctrl-C sets. A second Ctrl-C exits the program, except within one second, because
/// `timeout` sends its signal twice.
pub(super) fn interrupt_flag() -> Arc<AtomicBool> {
    static STOP: OnceLock<Arc<AtomicBool>> = OnceLock::new();
    let stop = STOP.get_or_init(|| {
        let stop = Arc::new(AtomicBool::new(false));
        let (flag, mut debounce) = (stop.clone(), None::<Deadline>);
        // If a handler is already installed, leave it in place.
        let _ignored = ctrlc::set_handler(move || match &debounce {
            Some(debounce) if debounce.is_expired() => std::process::exit(130),
            Some(_) => {}
            None => {
                debounce = Some(Deadline::after(Some(SimDuration::from_secs(1))));
                flag.store(true, Ordering::Relaxed);
                print_stderr("finishing the runs in progress; press Ctrl-C again to quit now");
            }
        });
        stop
    });
    stop.clone()
}

pub(super) fn was_interrupted() -> bool {
    interrupt_flag().load(Ordering::Relaxed)
}

pub(super) fn progress_bar(runs: u64, quiet: bool) -> ProgressBar {
    let bar = ProgressBar::new(runs);
    let style = "{bar:40} {pos}/{len} runs, {eta} remaining";
    if let Ok(style) = ProgressStyle::with_template(style) {
        bar.set_style(style);
    }
    if quiet || !std::io::stderr().is_terminal() {
        bar.set_draw_target(ProgressDrawTarget::hidden());
    }
    bar
}
