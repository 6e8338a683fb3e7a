//! Fast-forwarding of periodic tasks that change no state.
//!
//! A task is suspended once its iterations have the same length and event count. On resumption,
//! only an iteration in progress is replayed. See docs/engine.md.

use super::traffic::PeriodicTraffic;
use crate::engine::core::Core;
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::engine::queue::event::Event;
use crate::engine::queue::event_list::Handle;
use crate::engine::time::{SimDuration, SimTime};

/// A period in which the participants handle this many events is not idle.
const IDLE_EVENTS_MAX: u32 = 64;

/// The duration and event count of one iteration, including the pause after it.
type Period = (SimDuration, u32);

#[derive(Clone)]
struct PeriodicTask {
    owner: ProcessId,
    tag: Tag,
    /// The participants, with the owner last.
    processes: Vec<ProcessId>,
    timer: Handle,
    began: Option<SimTime>,
    /// Time from `began` until the next timer was armed.
    took: SimDuration,
    /// Participants' events in this period. `None` after too many, or after a fault.
    events: Option<u32>,
    last: Option<Period>,
    /// A period seen twice in a row. The task may be suspended when it recurs.
    steady_period: Option<Period>,
    /// Messages between the participants.
    traffic: PeriodicTraffic,
    /// When the first skipped iteration was due.
    suspended_since: Option<SimTime>,
    /// Iterations up to this time are being replayed and must not be skipped.
    awake_until: SimTime,
}

impl PeriodicTask {
    /// Ends the current period and returns it, or `None` if it is not comparable.
    fn measure(&mut self, now: SimTime) -> Option<Period> {
        let (began, events) = (self.began.replace(now), self.events.replace(0));
        let duration = now.since(began?);
        (!duration.is_zero()).then_some((duration, events?))
    }
}

#[derive(Clone, Default)]
pub(in crate::engine) struct PeriodicTasks {
    all: Vec<PeriodicTask>,
    /// An upper bound on suspended tasks, cached because every event checks it.
    suspended: usize,
    /// The tasks that each process takes part in.
    of_process: Vec<Vec<u32>>,
    /// Watchdog timers suspended until their process's next iteration.
    watchdogs: Vec<(ProcessId, Handle)>,
}

impl PeriodicTasks {
    pub(in crate::engine) fn add_process(&mut self) {
        self.of_process.push(Vec::new());
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether a task involving `process` is suspended, or any task if `None`.
    #[inline]
    pub(super) fn any_suspended(&self, process: Option<ProcessId>) -> bool {
        let is_suspended = |task: &PeriodicTask| task.suspended_since.is_some();
        self.suspended != 0 && process.is_none_or(|process| self.of(process).any(is_suspended))
    }

    #[inline]
    fn of(&self, process: ProcessId) -> impl Iterator<Item = &PeriodicTask> {
        self.of_process[process.index()].iter().map(|number| &self.all[*number as usize])
    }

    /// Whether no task involving `process` is suspended or counting events.
    #[inline]
    pub(super) fn is_ignoring(&self, process: ProcessId) -> bool {
        self.of(process).all(|task| task.events.is_none() && task.suspended_since.is_none())
    }

    /// The index of the n-th task of `process`, or of all tasks if `None`.
    #[inline]
    fn nth(&self, process: Option<ProcessId>, nth: usize) -> Option<usize> {
        match process {
            Some(process) => {
                self.of_process[process.index()].get(nth).map(|number| *number as usize)
            }
            None => (nth < self.all.len()).then_some(nth),
        }
    }

    /// Suspends a watchdog if its process has skipped iterations and run none since. Returns
    /// whether it did.
    pub(super) fn suspend_watchdog(&mut self, owner: ProcessId, watchdog: Handle) -> bool {
        let mut tasks =
            self.all.iter().filter(|task| task.owner == owner && task.steady_period.is_some());
        let skipped = tasks.any(|task| task.suspended_since.is_some() || task.began.is_none());
        if skipped {
            self.watchdogs.push((owner, watchdog));
        }
        skipped
    }

    /// Invalidates all current periods after an external intervention.
    pub(super) fn disturb(&mut self) {
        self.all.iter_mut().for_each(|task| task.events = None);
    }

    /// Counts an event towards a process's tasks. Replayed events from before the current period do
    /// not count.
    #[inline]
    pub(super) fn count(&mut self, process: ProcessId, at: SimTime) {
        for number in &self.of_process[process.index()] {
            let PeriodicTask { began, events, .. } = &mut self.all[*number as usize];
            if began.is_some_and(|began| began <= at) {
                *events = events.map(|events| events + 1).filter(|n| *n < IDLE_EVENTS_MAX);
            }
        }
    }
}

impl Core {
    /// Schedules the next iteration of a task whose last one changed nothing.
    pub(in crate::engine) fn arm_periodic(
        &mut self,
        (owner, tag): (ProcessId, Tag),
        with: &[ProcessId],
        due: SimTime,
    ) -> Handle {
        let all = &mut self.periodic_tasks.all;
        let known = all.iter().position(|task| task.owner == owner && task.tag == tag);
        let at = known.unwrap_or_else(|| {
            all.push(PeriodicTask {
                owner,
                tag,
                processes: Vec::new(),
                timer: Handle::NONE,
                began: None,
                took: SimDuration::ZERO,
                events: None,
                last: None,
                steady_period: None,
                traffic: PeriodicTraffic::default(),
                suspended_since: None,
                awake_until: SimTime::START,
            });
            all.len() - 1
        });
        let number = u32::try_from(at).expect("the timer index fits in u32");
        let participants = with.iter().chain([&owner]);
        if !participants.clone().eq(&self.periodic_tasks.all[at].processes) {
            self.periodic_tasks
                .of_process
                .iter_mut()
                .for_each(|tasks| tasks.retain(|other| *other != number));
            for process in participants.clone() {
                self.periodic_tasks.of_process[process.index()].push(number);
                self.independent[process.index()] = false;
            }
            let task = &mut self.periodic_tasks.all[at];
            (task.processes, task.steady_period) = (participants.copied().collect(), None);
        }
        let timer = self.schedule(due, Event::Periodic { process: owner, task: number });
        let task = &mut self.periodic_tasks.all[at];
        task.timer = timer;
        task.took = task.began.map_or(SimDuration::ZERO, |began| self.now.since(began));
        timer
    }

    pub(in crate::engine) fn tag_of_task(&self, number: u32) -> Tag {
        self.periodic_tasks.all[number as usize].tag
    }

    /// Suspends a due task if it is in a steady state. Returns whether it did.
    pub(super) fn try_suspend_task(&mut self, number: u32, now: SimTime) -> bool {
        let may_fast_forward = self.may_fast_forward();
        let task = &mut self.periodic_tasks.all[number as usize];
        task.processes.iter().for_each(|process| self.independent[process.index()] = false);
        let period = task.measure(now);
        task.traffic.end_period(&self.conns, self.message_counts.as_ref());
        let last = std::mem::replace(&mut task.last, period);
        let alike = period.is_some() && (period == last || period == task.steady_period);
        let stopped = task.processes.iter().any(|process| self.must_park[process.index()]);
        let awake = stopped || now <= task.awake_until;
        let is_suspended =
            alike && may_fast_forward && !awake && self.confirm_steady_period(number, period);
        self.periodic_tasks.all[number as usize].suspended_since = is_suspended.then_some(now);
        self.periodic_tasks.suspended += usize::from(is_suspended);
        is_suspended
    }

    /// Returns whether `period` is the task's steady period and its traffic has been measured.
    /// Otherwise adopts it and starts measuring.
    fn confirm_steady_period(&mut self, number: u32, period: Option<Period>) -> bool {
        let ends = self.ends_among(&self.periodic_tasks.all[number as usize].processes);
        let task = &mut self.periodic_tasks.all[number as usize];
        let known = task.steady_period == period && task.traffic.ends().eq(ends.iter().copied());
        if !known {
            (task.steady_period, task.traffic) = (period, PeriodicTraffic::new(ends.into_iter()));
            task.traffic.end_period(&self.conns, self.message_counts.as_ref());
        }
        known
    }

    /// Resumes the tasks involving `process`, or all if `None`. Returns whether any were suspended.
    pub(super) fn wake_tasks(&mut self, process: Option<ProcessId>, at: SimTime) -> bool {
        let (mut any, mut nth) = (false, 0);
        while let Some(number) = self.periodic_tasks.nth(process, nth) {
            nth += 1;
            if self.periodic_tasks.all[number].suspended_since.is_some_and(|since| since <= at) {
                self.resume_task(number, at);
                any = true;
            }
        }
        any
    }

    /// Skips the iterations completed by `at`, and replays one in progress from its start.
    fn resume_task(&mut self, number: usize, at: SimTime) {
        let task = &mut self.periodic_tasks.all[number];
        self.periodic_tasks.suspended -= 1;
        let suspension = task.suspended_since.take().zip(task.steady_period);
        let (due, (period, _)) = suspension.expect("only periodic timers are suspended");
        let (period, suspended_ns) = (period.as_nanos(), at.since(due).as_nanos());
        let over = task.took.as_nanos() < suspended_ns % period;
        let skipped = suspended_ns / period + u64::from(over);
        (task.began, task.awake_until) = (None, at);
        task.traffic.repeat(skipped, &mut self.conns, self.message_counts.as_mut());
        self.list.move_to(task.timer, due + SimDuration::from_nanos(skipped * period));
    }

    /// Reschedules a process's watchdogs to follow the iteration about to run.
    pub(super) fn resume_watchdogs(&mut self, owner: ProcessId, now: SimTime) {
        for (_, watchdog) in
            self.periodic_tasks.watchdogs.extract_if(.., |watchdog| watchdog.0 == owner)
        {
            self.list.move_to(watchdog, now);
        }
    }

    /// Clears the tasks of a terminated process. Its termination has already resumed its peers'
    /// tasks.
    pub(in crate::engine) fn forget_tasks(&mut self, process: ProcessId) {
        for task in self.periodic_tasks.all.iter_mut().filter(|task| task.owner == process) {
            self.periodic_tasks.suspended -= usize::from(task.suspended_since.take().is_some());
            (task.began, task.steady_period) = (None, None);
        }
    }
}
