//! Campaign: many runs for a command that asked for them.
//!
//! Here: the progress bar, Ctrl-C, how a run that ended in our own assertion is told.
//! Never here: what is run, what is made of it.
//! Modelled on: hyperfine.

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::common::complain;
use super::deadline::Deadline;
use super::kept::Kept;
use super::{Failure, Outcome};
use crate::campaign::compare::{Cell, Comparison, Plan, compare};
use crate::campaign::part::Part;
use crate::campaign::pool::Pool;
use crate::engine::time::SimDuration;
use crate::runner::warm::WarmUps;
use crate::runner::{Record, Session, Watch, check_commands};
use crate::scenario::Scenario;
use crate::systems::Registry;

/// How a campaign is carried out and told.
pub(super) struct Manner<'a> {
    /// Which part of it.
    pub(super) part: Part,
    /// Threads; all cores if nothing is said.
    pub(super) jobs: Option<NonZeroUsize>,
    /// No progress bar.
    pub(super) quiet: bool,
    /// Runs come with their stories, which take room.
    pub(super) stories: bool,
    /// Where finished runs are kept until all are.
    pub(super) kept: Option<&'a Kept<Record>>,
    /// The command that repeats it.
    pub(super) reproduce: &'a str,
}

/// Runs a plan; `scenarios` are those of its cells, none where a disaster is not applicable.
pub(super) fn replicate(
    plan: Plan,
    scenarios: &[Option<Arc<Scenario>>],
    registry: Registry,
    manner: &Manner<'_>,
) -> Result<Comparison, Failure> {
    let registry = Arc::new(registry);
    // What cannot be built is bad input, found before the campaign starts.
    for scenario in scenarios.iter().flatten() {
        let opened = Session::open(scenario.clone(), registry.clone(), plan.root, Watch::default());
        let checked = opened.and_then(|_| check_commands(scenario, &registry));
        checked.map_err(|why| Failure::BadInput(format!("{}: {why}", scenario.name)))?;
    }
    manner.kept.map(Kept::begin).transpose()?;
    let stop = stopped_by_user();
    let applicable = scenarios.iter().flatten().count() as u64;
    let asked = manner.part.size(plan.runs);
    let bar = progress_bar(applicable * asked, manner.quiet);
    let progress = |done: usize| bar.set_position(done as u64);
    let pool = Pool { jobs: manner.jobs, progress: &progress, stop: &stop };
    let names = plan.cells.clone();
    let watch = Watch { story: manner.stories, ..Watch::default() };
    let warm_ups = WarmUps::new(scenarios, registry, watch);
    let run = |cell, seed| {
        let record = warm_ups.run(cell, seed);
        let record = if manner.stories { record } else { record.without_story() };
        if let Some(kept) = manner.kept {
            kept.keep((cell, seed), &record.clone().without_story());
        }
        record
    };
    let comparison = compare(plan, manner.part, &pool, |cell, seed| {
        manner.kept.and_then(|kept| kept.known((cell, seed))).unwrap_or_else(|| run(cell, seed))
    });
    bar.finish_and_clear();
    let comparison = comparison.map_err(|(panicked, cell, seed)| {
        let Cell { architecture, disaster, .. } = &names[cell];
        let which = format!("{architecture} under {disaster}, seed {seed}");
        Failure::of_run(&panicked, format!("{}  # {which}", manner.reproduce))
    })?;
    if stop.load(Ordering::Relaxed) {
        let done = comparison.plan.runs;
        complain(&format!("interrupted: {done} of {asked} seeds completed"));
    }
    Ok(comparison)
}

/// More replications nobody lives to see; times the cells they can still be counted.
pub(super) const RUNS_MAX: u64 = 1 << 40;

/// Refuses a design of a file that lacks a service even if nothing fails; `look` shows why.
pub(super) fn serves_when_calm(
    (design, file): (&Scenario, &str),
    look: &str,
    registry: &Registry,
    (seed, reproduce): (u64, String),
) -> Outcome {
    let bad = |why: String| Failure::BadInput(format!("{file}: {why}"));
    let (design, registry) = (Arc::new(design.clone()), Arc::new(registry.clone()));
    let calm = Session::open(design, registry, seed, Watch::default()).map_err(bad)?;
    let calm = super::caught(reproduce, || Ok(calm.finish()))?;
    calm.services.iter().find(|one| one.measure.rto.censored()).map_or(Ok(()), |away| {
        Err(bad(format!("{} is unavailable even without faults; see `{look}`", away.name)))
    })
}

/// Set by Ctrl-C. Another one ends the program, but not at once: `timeout` sends its signal twice.
pub(super) fn stopped_by_user() -> Arc<AtomicBool> {
    static STOP: OnceLock<Arc<AtomicBool>> = OnceLock::new();
    let stop = STOP.get_or_init(|| {
        let stop = Arc::new(AtomicBool::new(false));
        let (flag, mut echo) = (stop.clone(), None::<Deadline>);
        // Where another handler is set, Ctrl-C does what that one does.
        let _ours = ctrlc::set_handler(move || match &echo {
            Some(echo) if echo.is_over() => std::process::exit(130),
            Some(_) => {}
            None => {
                echo = Some(Deadline::after(Some(SimDuration::from_secs(1))));
                flag.store(true, Ordering::Relaxed);
                complain("finishing the runs in progress; press Ctrl-C again to quit now");
            }
        });
        stop
    });
    stop.clone()
}

/// Whether the user has ended a campaign before its time.
pub(super) fn was_stopped() -> bool {
    stopped_by_user().load(Ordering::Relaxed)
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
