//! Runs campaigns for CLI commands, with a progress bar and Ctrl-C handling.

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use clap::{Args, value_parser};
use hadr_campaign::compare::{Comparison, Plan};
use hadr_campaign::{Evaluator, Progress, Timelines};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_runner::run_cache::RunCache;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::Failure;
use super::cache::CacheArgs;
use super::common::print_stderr;
use super::deadline::Deadline;
use crate::compare::replicate::{RUNS, Replicator};

/// Flags of the commands that run consecutive seeds on one machine.
#[derive(Args)]
pub(super) struct BatchArgs {
    /// Seed of the first run; further runs use the following seeds
    #[arg(long, value_name = "N", default_value_t = 0, help_heading = "Reproduction",
          value_parser = value_parser!(u64).range(..1 << 63))]
    pub(super) seed: u64,

    #[command(flatten)]
    pub(super) cache: CacheArgs,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", help_heading = "Output")]
    pub(super) jobs: Option<NonZeroUsize>,
}

/// The progress bar and the Ctrl-C flag of a campaign. The bar is visible only during a batch.
pub(super) struct Terminal {
    bar: ProgressBar,
    progress: Box<Progress<'static>>,
    stop: Arc<AtomicBool>,
}

impl Terminal {
    pub(super) fn new(quiet: bool) -> Terminal {
        let bar = progress_bar(0, quiet);
        let shown = bar.clone();
        let progress = move |step: &str, done, total| {
            if done == 0 {
                shown.reset();
                shown.set_length(total as u64);
                shown.set_message(step.to_owned());
            }
            shown.set_position(done as u64);
            if done == total {
                shown.finish_and_clear();
            }
        };
        Terminal { bar, progress: Box::new(progress), stop: interrupt_flag() }
    }

    pub(super) fn evaluator<'a>(
        &'a self,
        registry: &Registry,
        cache: &'a RunCache,
        jobs: Option<NonZeroUsize>,
    ) -> Evaluator<'a> {
        let silent = Evaluator::new(registry, cache, jobs);
        Evaluator { progress: &*self.progress, stop: &self.stop, ..silent }
    }

    /// Runs a plan without timelines.
    pub(super) fn replicate(
        &self,
        replicator: &Replicator<'_>,
        plan: Plan,
    ) -> Result<Comparison, Failure> {
        let requested = replicator.shard.size(plan.runs);
        let comparison = replicator.run(plan, Timelines::Discard)?;
        self.report_interruption(&comparison, requested);
        Ok(comparison)
    }

    pub(super) fn report_interruption(&self, comparison: &Comparison, requested: u64) {
        self.bar.finish_and_clear();
        if self.stop.load(Ordering::Relaxed) {
            let done = comparison.plan.runs;
            print_stderr(&format!("interrupted: {done} of {requested} seeds completed"));
        }
    }
}

/// Reports how many runs were found in a checkpoint, if any.
pub(super) fn announce_resume(runs: usize) {
    if 0 < runs {
        print_stderr(&format!("resuming an interrupted campaign: {runs} runs already completed"));
    }
}

/// Calls `action` on the first Ctrl-C. A second Ctrl-C exits the program, except within one second,
/// because `timeout` sends its signal twice. It is handled only after `action` has returned.
pub(super) fn on_interrupt(action: impl Fn() + Send + 'static) {
    let mut debounce = None::<Deadline>;
    // If a handler is already installed, leave it in place.
    let _ignored = ctrlc::set_handler(move || match &debounce {
        Some(debounce) if debounce.is_expired() => std::process::exit(130),
        Some(_) => {}
        None => {
            debounce = Some(Deadline::after(Some(SimDuration::from_secs(1))));
            action();
        }
    });
}

/// The handler of Ctrl-C also takes SIGHUP, which would undo `nohup`. So this blocks the signal if
/// it was ignored at the start. Call it before any thread starts, because threads inherit that.
pub(super) fn respect_nohup() {
    #[cfg(target_os = "linux")]
    {
        use nix::sys::signal::{SIGHUP, SigSet};

        let status = std::fs::read("/proc/self/status").unwrap_or_default();
        let status = String::from_utf8_lossy(&status);
        let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
        let ignored = mask.and_then(|hex| u64::from_str_radix(hex.trim(), 16).ok());
        // SIGHUP is signal 1, and so the lowest bit.
        if ignored.is_some_and(|signals| signals & 1 == 1) {
            let _ignored = SigSet::from(SIGHUP).thread_block();
        }
    }
}

/// The flag that Ctrl-C sets.
pub(super) fn interrupt_flag() -> Arc<AtomicBool> {
    static STOP: OnceLock<Arc<AtomicBool>> = OnceLock::new();
    let stop = STOP.get_or_init(|| {
        let stop = Arc::new(AtomicBool::new(false));
        let flag = stop.clone();
        on_interrupt(move || {
            flag.store(true, Ordering::Relaxed);
            print_stderr("finishing the runs in progress; press Ctrl-C again to quit now");
        });
        stop
    });
    stop.clone()
}

pub(super) fn was_interrupted() -> bool {
    interrupt_flag().load(Ordering::Relaxed)
}

/// A bar for work in several steps, and the function that shows a step's name, progress and total.
pub(super) fn step_bar(quiet: bool) -> (ProgressBar, impl Fn(&str, usize, usize) + Send + Sync) {
    let bar = progress_bar(0, quiet);
    // The prefix holds whole lines above the bar.
    let style = "{prefix}{msg:24} {bar:30} {pos}/{len}, {elapsed}";
    if let Ok(style) = ProgressStyle::with_template(style) {
        bar.set_style(style);
    }
    (bar.clone(), move |step: &str, done, total| {
        bar.set_message(step.to_string());
        bar.set_length(total as u64);
        bar.set_position(done as u64);
    })
}

pub(super) fn progress_bar(runs: u64, quiet: bool) -> ProgressBar {
    let bar = ProgressBar::new(runs).with_message(RUNS);
    let style = "{bar:40} {pos}/{len} {msg}, {eta} remaining";
    if let Ok(style) = ProgressStyle::with_template(style) {
        bar.set_style(style);
    }
    if quiet || !std::io::stderr().is_terminal() {
        bar.set_draw_target(ProgressDrawTarget::hidden());
    }
    bar
}
