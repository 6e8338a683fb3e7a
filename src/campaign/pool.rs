//! Pool: whole runs on many threads, their records in the order of their numbers.
//!
//! Here: threads, a stop flag, and what becomes of a run that panics.
//! Never here: two threads in a run; a result that depends on who was first.
//! Modelled on: madsim's test runner.

use std::any::Any;
use std::iter;
use std::num::NonZeroUsize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread::{self, available_parallelism};

use crate::runner::ProgramFailed;

/// No machine has more cores; operating systems refuse many more.
const THREADS_MAX: usize = 1_024;

/// How a campaign is carried out; none of it may move a result.
pub struct Pool<'a> {
    /// Threads; none: one for each core.
    pub jobs: Option<NonZeroUsize>,
    /// Told the number of runs done, from any thread.
    pub progress: &'a (dyn Fn(usize) + Sync),
    /// Set by Ctrl-C: no further run is begun.
    pub stop: &'a AtomicBool,
}

/// A run ended in our own assertion, or a user's program failed in it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("run {index} panicked: {message}")]
pub struct Panicked {
    /// Its number.
    pub index: usize,
    /// What it said.
    pub message: String,
    /// Whether a user's program is to blame, and not we.
    pub is_foreign: bool,
}

impl Panicked {
    /// Of the run with this number, from what was caught.
    pub fn of(index: usize, cause: &(dyn Any + Send)) -> Panicked {
        let foreign = cause.downcast_ref::<ProgramFailed>().map(|failed| failed.0.clone());
        let is_foreign = foreign.is_some();
        Panicked { index, message: foreign.unwrap_or_else(|| said(cause)), is_foreign }
    }
}

impl Pool<'_> {
    /// Of so many threads, which nobody watches or stops.
    pub fn of(jobs: Option<NonZeroUsize>) -> Pool<'static> {
        static NEVER: AtomicBool = AtomicBool::new(false);
        Pool { jobs, progress: &|_| {}, stop: &NEVER }
    }

    /// For what each of so many tasks runs itself: its share of the threads, at least one.
    pub fn shared_by(&self, tasks: usize) -> Pool<'static> {
        Pool::of(NonZeroUsize::new((self.threads() / tasks.max(1)).max(1)))
    }

    fn threads(&self) -> usize {
        let threads = self.jobs.or_else(|| available_parallelism().ok());
        threads.map_or(1, NonZeroUsize::get).min(THREADS_MAX)
    }

    /// Runs `0..count`, or what was begun before a stop.
    ///
    /// # Errors
    /// The first run, by number, that panicked.
    ///
    /// # Panics
    /// If the operating system starts no threads.
    pub fn run<T: Send>(
        &self,
        count: usize,
        run: impl Fn(usize) -> T + Sync,
    ) -> Result<Vec<T>, Panicked> {
        self.run_until(count, run, |_| false)
    }

    /// The same, up to the first run that `is_last`; what threads had begun behind it does not
    /// count.
    ///
    /// # Errors
    /// The first run, by number, that panicked.
    ///
    /// # Panics
    /// If the operating system starts no threads.
    pub fn run_until<T: Send>(
        &self,
        count: usize,
        run: impl Fn(usize) -> T + Sync,
        is_last: impl Fn(&T) -> bool + Sync,
    ) -> Result<Vec<T>, Panicked> {
        let is_last = |outcome: &Result<T, Panicked>| outcome.as_ref().map_or(true, &is_last);
        let (done, is_over) = (AtomicUsize::new(0), AtomicBool::new(false));
        // In order: neighbours share a warm-up, and a stop leaves no gaps.
        let next = AtomicUsize::new(0);
        let begin = || {
            let ends = self.stop.load(Ordering::Relaxed) || is_over.load(Ordering::Relaxed);
            (!ends).then(|| next.fetch_add(1, Ordering::Relaxed)).filter(|index| *index < count)
        };
        let one = |index: usize| {
            let outcome = catch_unwind(AssertUnwindSafe(|| run(index)));
            (self.progress)(done.fetch_add(1, Ordering::Relaxed) + 1);
            let outcome = outcome.map_err(|cause| Panicked::of(index, cause.as_ref()));
            is_over.fetch_or(is_last(&outcome), Ordering::Relaxed);
            (index, outcome)
        };
        let work = || iter::from_fn(begin).map(one).collect::<Vec<_>>();
        let mut all = thread::scope(|scope| {
            let threads = (0..self.threads().min(count)).map(|_| scope.spawn(work));
            let threads: Vec<_> = threads.collect();
            let told = threads.into_iter().map(|thread| thread.join());
            told.flat_map(|told| told.expect("panics are caught")).collect::<Vec<_>>()
        });
        all.sort_unstable_by_key(|(index, _)| *index);
        let last = all.iter().position(|(_, outcome)| is_last(outcome));
        all.truncate(last.map_or(count, |last| last + 1));
        all.into_iter().map(|(_, outcome)| outcome).collect()
    }
}

fn said(cause: &(dyn Any + Send)) -> String {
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
    fn records_lie_by_number_on_any_number_of_threads() {
        let go = AtomicBool::new(false);
        let slow_first = |n: usize| (0..(100 - n) * 1_000).fold(n, |a, b| a.max(b % 2));
        let one = pool(1, &go).run(100, slow_first);
        assert_eq!(one, pool(5, &go).run(100, slow_first));
        assert_eq!(one, Ok((0..100).map(|n| n.max(1)).collect()));
    }

    #[test]
    fn a_stop_keeps_a_prefix() {
        let stop = AtomicBool::new(false);
        let run = |n: usize| {
            stop.fetch_or(10 <= n, Ordering::Relaxed);
            n
        };
        let done = pool(4, &stop).run(100, run).expect("nothing panics");
        assert!(done.iter().copied().eq(0..done.len()) && (11..100).contains(&done.len()));
    }

    #[test]
    fn nothing_counts_behind_the_last_run_not_even_a_panic() {
        let (go, behind) = (AtomicBool::new(false), AtomicBool::new(false));
        let run = |n: usize| {
            while n == 2 && !behind.load(Ordering::Relaxed) {
                thread::yield_now();
            }
            behind.fetch_or(2 < n, Ordering::Relaxed);
            assert!(n <= 2, "nobody asked");
            n
        };
        assert_eq!(pool(2, &go).run_until(9, run, |n| *n == 2), Ok(vec![0, 1, 2]));
    }

    #[test]
    fn a_panic_names_its_run() {
        let go = AtomicBool::new(false);
        let run = |n: usize| assert!(n != 3, "time ran backwards");
        let panicked = pool(1, &go).run(4, run).expect_err("it panics");
        assert_eq!(panicked.to_string(), "run 3 panicked: time ran backwards");
    }
}
