//! Skips idle periodic tasks and pings without changing the result of a run.
//!
//! A process declares that an activity changes no state. The engine suspends it until an event
//! affects a participant, then replays just enough of it to catch up. See docs/engine.md.

mod periodic;
mod pings;
mod traffic;

pub(super) use periodic::PeriodicTasks;
pub(super) use pings::PingState;
pub use pings::Pings;

use super::core::Core;
use super::id::ProcessId;
use super::process::Slot;
use super::queue::event::{Event, SegmentKind, Watch};
use super::queue::event_list::{Due, Handle};
use super::time::SimTime;
use super::world::World;

impl Core {
    /// Suspends or resumes periodic activity before the next event due by `until`.
    #[inline(always)]
    pub(super) fn update_fast_forward(&mut self, until: SimTime) {
        if !(self.periodic_tasks.is_empty() && self.pinging.is_empty()
            || self.is_next_independent())
        {
            self.suspend_or_resume(until);
        }
    }

    /// Fast path: whether the next event is known not to affect fast-forwarding.
    #[inline(always)]
    fn is_next_independent(&self) -> bool {
        let process = self.list.first().and_then(|due| self.affected_process_fast(due.event));
        process.is_some_and(|process| self.independent[process.index()])
    }

    /// Suspends due timers that are in a steady state, and resumes any activity whose participants
    /// the next event affects. Resumed timers may precede that event.
    #[inline(never)]
    fn suspend_or_resume(&mut self, until: SimTime) {
        while self.list.peek().is_some_and(|at| at <= until)
            && let Some(Due { handle, at, event, .. }) = self.list.first()
        {
            if matches!(event, Event::Periodic { .. } | Event::Ping { .. } | Event::Quiet { .. }) {
                if self.on_periodic_timer(*event, handle, at) {
                    continue;
                }
                return;
            }
            let process = self.affected_process(event);
            if let Some(id) = process.filter(|id| self.is_independent(*id)) {
                self.independent[id.index()] = true;
                return;
            }
            if self.is_quiet(event) {
                return;
            }
            // An agent may kill other processes on its host, so its events can affect any process.
            let process = process.filter(|id| !self.processes[id.index()].agent);
            if self.wake(process, at) {
                continue;
            }
            if let Some(process) = process {
                self.periodic_tasks.count(process, at);
            }
            return;
        }
    }

    /// Handles a periodic, ping or watchdog timer at the head of the queue. Returns whether the
    /// head may have changed.
    #[inline(never)]
    fn on_periodic_timer(&mut self, event: Event, handle: Handle, at: SimTime) -> bool {
        if self.try_suspend(&event, (handle, at)) {
            self.list.set_aside(handle);
            return true;
        }
        if let Event::Periodic { process, .. } = event {
            self.resume_watchdogs(process, at);
        }
        matches!(event, Event::Ping { wanted: true, .. }) && self.wake_pings(at)
    }

    /// Cause recording, crash points and interceptions need every event, and impairments make
    /// iterations differ, so each disables fast-forwarding. A sparse run records only the causes
    /// of the events that it executes, unless it is traced.
    fn may_fast_forward(&self) -> bool {
        let needs_all_causes = !self.sparse.is_enabled || self.message_trace.is_some();
        let is_watched = self.causes.recording() && needs_all_causes || self.triggers.may_crash();
        let may_differ = !(self.interceptions.is_empty() && self.net.impaired.is_empty());
        !(self.fast_forward_disabled || is_watched || may_differ)
    }

    /// Suspends a skippable timer, or the watchdog of a suspended activity. Returns whether it did.
    fn try_suspend(&mut self, event: &Event, (handle, at): (Handle, SimTime)) -> bool {
        if let Event::Periodic { task, .. } = *event {
            return self.try_suspend_task(task, at);
        }
        if let Event::Ping { pings, wanted: false, .. } = *event {
            return self.try_suspend_pings(pings, at);
        }
        let Event::Quiet { process, watch, .. } = *event else { return false };
        match watch {
            Watch::Nothing => false,
            Watch::PeriodicTasks => self.periodic_tasks.suspend_watchdog(process, handle),
            Watch::Pings => self.pinging.suspend_watchdog(handle),
        }
    }

    /// Whether an event cannot affect any suspended activity.
    #[inline(always)]
    fn is_quiet(&self, event: &Event) -> bool {
        if let Event::Segment { end, segment } = *event {
            let message = Slot { interface: self.interface_at(end), index: segment.index };
            return segment.kind == SegmentKind::Data && self.slabs.is_quiet(message);
        }
        matches!(*event, Event::Disk { operation } if self.is_space_check(operation))
    }

    /// Resumes the activity involving `process`, or all activity if `None`. Returns whether any was
    /// suspended.
    #[inline(always)]
    fn wake(&mut self, process: Option<ProcessId>, at: SimTime) -> bool {
        let woke_tasks = self.periodic_tasks.any_suspended(process) && self.wake_tasks(process, at);
        self.pinging.is_disturbed_by(process) && self.wake_pings(at) || woke_tasks
    }

    /// Whether a process's events currently neither end nor prevent fast-forwarding.
    #[inline(always)]
    fn is_independent(&self, process: ProcessId) -> bool {
        self.periodic_tasks.is_ignoring(process) && !self.pinging.is_disturbed_by(Some(process))
    }

    /// Returns the process that an event affects, or `None` if it may affect any.
    #[inline(always)]
    fn affected_process(&self, event: &Event) -> Option<ProcessId> {
        if let Some(process) = self.affected_process_fast(event) {
            Some(process)
        } else if let Event::Syn { slot, .. } = *event {
            Some(self.process_at(slot << 1 | 1))
        } else if let Event::Start { process } = *event {
            Some(process)
        } else {
            event.owner().filter(|_| !matches!(event, Event::Exit { .. } | Event::Watchdog { .. }))
        }
    }

    /// Fast path of `affected_process` for the most common events.
    #[inline(always)]
    fn affected_process_fast(&self, event: &Event) -> Option<ProcessId> {
        if let Event::Segment { end, .. } = *event {
            Some(self.process_at(end))
        } else if let Event::Disk { operation } = *event {
            self.operation_owner(operation)
        } else if let Event::WorkDone { batch } = *event {
            self.deferred.owner(batch)
        } else if let Event::Timer { process, .. } = *event {
            Some(process)
        } else {
            None
        }
    }
}

impl World {
    /// Disables fast-forwarding for the rest of the run.
    pub fn disable_fast_forward(&mut self) {
        self.catch_up();
        self.core.fast_forward_disabled = true;
    }

    /// Brings suspended activity up to the current time. Call before modifying or inspecting the
    /// world. Events due exactly now stay pending.
    pub fn catch_up(&mut self) {
        let now = self.core.now;
        if self.core.wake(None, now) {
            let was_disabled = std::mem::replace(&mut self.core.fast_forward_disabled, true);
            let before = SimTime::from_nanos(now.as_nanos() - 1);
            while self.step_by(before) {}
            self.core.fast_forward_disabled = was_disabled;
            self.core.now = now;
        }
        self.core.periodic_tasks.disturb();
    }
}

#[cfg(test)]
mod tests;
