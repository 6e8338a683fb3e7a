//! A thread pool that executes whole runs and returns the results in index order, like madsim's
//! test runner.
//!
//! Results never depend on scheduling.

use std::any::Any;
use std::iter;
use std::num::NonZeroUsize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread::{self, available_parallelism};

use hadr_runner::ProgramFailed;

/// Operating systems may refuse to start many more.
const THREADS_MAX: usize = 1_024;

/// Execution options for a campaign. None of them affects results.
pub struct Pool<'a> {
    /// The number of threads. Defaults to one per core.
    pub jobs: Option<NonZeroUsize>,
    /// Called from any thread with the number of completed runs.
    pub progress: &'a (dyn Fn(usize) + Sync),
    /// Once set, for example by Ctrl-C, no further run starts.
    pub stop: &'a AtomicBool,
}

/// A run that hit an internal assertion, or in which a user's program failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("run {index} panicked: {message}")]
pub struct Panicked {
    /// The run's index.
    pub index: usize,
    pub message: String,
    /// Whether the failure is in a user's program rather than in hadr.
    pub is_foreign: bool,
}

impl Panicked {
    /// Converts a caught panic payload.
    pub fn of(index: usize, cause: &(dyn Any + Send)) -> Panicked {
        let foreign = cause.downcast_ref::<ProgramFailed>().map(|failed| failed.0.clone());
        let is_foreign = foreign.is_some();
        Panicked { index, message: foreign.unwrap_or_else(|| panic_message(cause)), is_foreign }
    }
}

impl Pool<'_> {
    /// A pool without progress reporting or cancellation.
    pub fn of(jobs: Option<NonZeroUsize>) -> Pool<'static> {
        static NEVER: AtomicBool = AtomicBool::new(false);
        Pool { jobs, progress: &|_| {}, stop: &NEVER }
    }

    /// A pool for each of `tasks` concurrent tasks, with an equal share of the threads and at least
    /// one.
    pub fn shared_by(&self, tasks: usize) -> Pool<'static> {
        Pool::of(NonZeroUsize::new((self.threads() / tasks.max(1)).max(1)))
    }

    fn threads(&self) -> usize {
        let threads = self.jobs.or_else(|| available_parallelism().ok());
        threads.map_or(1, NonZeroUsize::get).min(THREADS_MAX)
    }

    /// Runs `0..count`. After a stop, returns the runs that had started.
    ///
    /// # Errors
    /// Returns the panic with the lowest index.
    ///
    /// # Panics
    /// Panics if a thread cannot be spawned.
    pub fn run<T: Send>(
        &self,
        count: usize,
        run: impl Fn(usize) -> T + Sync,
    ) -> Result<Vec<T>, Panicked> {
        self.run_until(count, run, |_| false)
    }

    /// Like `run`, but ends with the first result for which `is_last` is true. Later results are
    /// discarded.
    ///
    /// # Errors
    /// Returns the panic with the lowest index.
    ///
    /// # Panics
    /// Panics if a thread cannot be spawned.
    pub fn run_until<T: Send>(
        &self,
        count: usize,
        run: impl Fn(usize) -> T + Sync,
        is_last: impl Fn(&T) -> bool + Sync,
    ) -> Result<Vec<T>, Panicked> {
        let is_last = |outcome: &Result<T, Panicked>| outcome.as_ref().map_or(true, &is_last);
        let (done, is_over) = (AtomicUsize::new(0), AtomicBool::new(false));
        // Start runs in order, so that neighbours share a warm-up and a stop leaves no gaps.
        let next = AtomicUsize::new(0);
        let begin = || {
            let ends = self.stop.load(Ordering::Relaxed) || is_over.load(Ordering::Relaxed);
            (!ends).then(|| next.fetch_add(1, Ordering::Relaxed)).filter(|index| *index < count)
        };
        let run_one = |index: usize| {
            let outcome = catch_unwind(AssertUnwindSafe(|| run(index)));
            (self.progress)(done.fetch_add(1, Ordering::Relaxed) + 1);
            let outcome = outcome.map_err(|cause| Panicked::of(index, cause.as_ref()));
            is_over.fetch_or(is_last(&outcome), Ordering::Relaxed);
            (index, outcome)
        };
        let work = || iter::from_fn(begin).map(run_one).collect::<Vec<_>>();
        let mut all = thread::scope(|scope| {
            let threads = (0..self.threads().min(count)).map(|_| scope.spawn(work));
            let threads: Vec<_> = threads.collect();
            let results = threads.into_iter().map(|thread| thread.join());
            results.flat_map(|results| results.expect("panics are caught")).collect::<Vec<_>>()
        });
        all.sort_unstable_by_key(|(index, _)| *index);
        let last = all.iter().position(|(_, outcome)| is_last(outcome));
        all.truncate(last.map_or(count, |last| last + 1));
        all.into_iter().map(|(_, outcome)| outcome).collect()
    }
}

fn panic_message(cause: &(dyn Any + Send)) -> String {
    let text = cause.downcast_ref::<&str>().map(|text| (*text).to_owned());
    text.or_else(|| cause.downcast_ref::<String>().cloned())
        .unwrap_or_else(|| "no panic message".into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pool(jobs: usize, stop: &AtomicBool) -> Pool<'_> {
        Pool { jobs: NonZeroUsize::new(jobs), progress: &|_| {}, stop }
    }

    #[test]
    fn results_are_ordered_for_any_thread_count() {
        let stop = AtomicBool::new(false);
        let slow_first = |n: usize| (0..(100 - n) * 1_000).fold(n, |a, b| a.max(b % 2));
        let serial = pool(1, &stop).run(100, slow_first);
        assert_eq!(serial, pool(5, &stop).run(100, slow_first));
        assert_eq!(serial, Ok((0..100).map(|n| n.max(1)).collect()));
    }

    #[test]
    fn stop_keeps_prefix_of_runs() {
        let stop = AtomicBool::new(false);
        let run = |n: usize| {
            stop.fetch_or(10 <= n, Ordering::Relaxed);
            n
        };
        let done = pool(4, &stop).run(100, run).expect("nothing panics");
        assert!(done.iter().copied().eq(0..done.len()) && (11..100).contains(&done.len()));
    }

    #[test]
    fn ignores_panics_after_last_run() {
        let (stop, later_started) = (AtomicBool::new(false), AtomicBool::new(false));
        let run = |n: usize| {
            while n == 2 && !later_started.load(Ordering::Relaxed) {
                thread::yield_now();
            }
            later_started.fetch_or(2 < n, Ordering::Relaxed);
            assert!(n <= 2, "nobody asked");
            n
        };
        assert_eq!(pool(2, &stop).run_until(9, run, |n| *n == 2), Ok(vec![0, 1, 2]));
    }

    #[test]
    fn panic_reports_run_index() {
        let stop = AtomicBool::new(false);
        let run = |n: usize| assert!(n != 3, "time ran backwards");
        let panicked = pool(1, &stop).run(4, run).expect_err("it panics");
        assert_eq!(panicked.to_string(), "run 3 panicked: time ran backwards");
    }
}
