//! Timers on the host's clock, like Linux's `add_timer`, `mod_timer` and `del_timer`.
//!
//! The periodic, ping and watchdog variants declare what `fast_forward` may skip.

use super::Ctx;
use crate::engine::fast_forward::Pings;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::process::{Tag, Timer};
use crate::engine::queue::event::{Event, Watch};
use crate::engine::time::{SimDuration, SimTime};

impl Ctx<'_> {
    /// Arms a timer that fires after `delay` on the host's clock.
    #[inline]
    pub fn arm(&mut self, delay: SimDuration, tag: Tag) -> Timer {
        if !self.is_immediate() || self.core.has_drift {
            return self.arm_slow(delay, tag);
        }
        Timer(self.core.arm(self.core.now + delay, tag, self.me))
    }

    #[inline(never)]
    fn arm_slow(&mut self, delay: SimDuration, tag: Tag) -> Timer {
        let Some(due) = self.due_in(delay) else { return Timer::NONE };
        Timer(self.core.arm(due, tag, self.me))
    }

    /// Cancels a timer and arms a replacement. Faster than two calls, for a timeout that is reset
    /// often.
    #[inline(never)]
    pub fn rearm(&mut self, timer: &mut Timer, delay: SimDuration, tag: Tag) {
        let (due, event) = (self.core.now + delay, || Event::timer(self.me, tag));
        if self.is_immediate()
            && !(self.core.has_drift || delay.is_zero())
            && let Some(handle) = self.core.list.postpone(timer.0, due, self.core.event, event)
        {
            *timer = Timer(handle);
        } else {
            self.cancel(*timer);
            *timer = self.arm(delay, tag);
        }
    }

    /// Returns when a timer armed now would fire, or `None` if the process crashes first.
    #[inline(always)]
    fn due_in(&mut self, delay: SimDuration) -> Option<SimTime> {
        self.consume_effect().then(|| self.work_done() + self.to_sim(delay))
    }

    /// Arms the timer of a periodic task whose last iteration changed nothing. `with` lists the
    /// other participants.
    ///
    /// Iterations are skipped while nothing happens to any participant. Cancelling the timer ends
    /// the task, after which its watchdogs (`arm_watch`) may never fire.
    pub fn arm_periodic(&mut self, delay: SimDuration, tag: Tag, with: &[ProcessId]) -> Timer {
        assert!(
            self.deferred.is_none(),
            "a periodic timer must be armed before any simulated work in the same step"
        );
        let Some(due) = self.due_in(delay) else { return Timer::NONE };
        Timer(self.core.arm_periodic((self.me, tag), with, due))
    }

    /// Arms a timer that does not interrupt fast-forwarding. Its handler must not affect any
    /// periodic task; to act on a result, it arms an ordinary timer.
    pub fn arm_quietly(&mut self, delay: SimDuration, tag: Tag) -> Timer {
        self.arm_passive(delay, tag, Watch::Nothing)
    }

    /// Arms a watchdog for this process's periodic tasks, which is suspended while they are
    /// fast-forwarded.
    ///
    /// Every iteration must reset the watchdog, so that its deadline does not depend on how many
    /// were skipped.
    pub fn arm_watch(&mut self, delay: SimDuration, tag: Tag) -> Timer {
        self.arm_passive(delay, tag, Watch::PeriodicTasks)
    }

    /// Arms a watchdog for incoming pings, which is suspended while pings are fast-forwarded.
    pub fn arm_watch_of_pings(&mut self, delay: SimDuration, tag: Tag) -> Timer {
        self.arm_passive(delay, tag, Watch::Pings)
    }

    /// Arms the timer of pings that only keep connections and sessions alive. They are skipped
    /// while the participants receive nothing else.
    pub fn arm_pings(&mut self, delay: SimDuration, tag: Tag, pings: Pings<'_>) -> Timer {
        let Some(due) = self.due_in(delay) else { return Timer::NONE };
        Timer(self.core.arm_pings((self.me, tag), pings, due))
    }

    /// Whether pings were skipped before this timer fired. If so, all peers were responsive in the
    /// meantime.
    pub fn pings_were_skipped(&mut self, tag: Tag) -> bool {
        self.core.pinging.were_skipped(self.me, tag)
    }

    /// Resumes this process's fast-forwarded pings: catches up and fires their timer immediately.
    /// Returns `false` if they are already up to date.
    pub fn resume_pings(&mut self, tag: Tag) -> bool {
        assert!(
            self.deferred.is_none(),
            "pings must be requested before any simulated work in the same step"
        );
        self.core.resume_pings(self.me, tag)
    }

    fn arm_passive(&mut self, delay: SimDuration, tag: Tag, watch: Watch) -> Timer {
        let Some(due) = self.due_in(delay) else { return Timer::NONE };
        let Tag { kind, arg } = tag;
        let event = Event::Quiet { process: self.me, watch, kind, arg };
        Timer(self.core.schedule(due, event))
    }

    /// Declares that this step's timer ends a wait begun at event `began` (see `Ctx::event`), even
    /// if it was rearmed for the remainder since. Affects only the critical path.
    pub fn timer_counts_from(&mut self, began: EventId) {
        self.core.causes.deadline(self.core.event, began);
    }

    /// Cancels a timer. Returns `false` if it has fired or was never armed.
    #[inline]
    pub fn cancel(&mut self, timer: Timer) -> bool {
        self.core.list.cancel_fresh(timer.0) || self.cancel_anywhere(timer)
    }

    #[inline(never)]
    fn cancel_anywhere(&mut self, timer: Timer) -> bool {
        self.core.list.cancel(timer.0)
            || timer != Timer::NONE && self.core.should_park(self.me) && self.cancel_parked(timer)
    }

    /// Cancels a timer that became due while the process was stopped.
    #[cold]
    fn cancel_parked(&mut self, timer: Timer) -> bool {
        let parked = &mut self.core.processes[self.me.index()].parked;
        let at = parked.iter().position(|waiting| waiting.handle == timer.0);
        let removed = at.is_some_and(|at| parked.remove(at).is_some());
        self.core.refresh_must_park(self.me);
        removed
    }

    /// Converts a duration on the host's clock to simulated time.
    #[inline]
    fn to_sim(&self, delay: SimDuration) -> SimDuration {
        if self.core.has_drift {
            std::hint::cold_path();
            self.core.hosts[self.host().index()].clock.to_sim(delay)
        } else {
            delay
        }
    }
}
