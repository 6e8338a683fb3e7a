//! Timers: what a process arms and disarms, by the clock of its host.
//!
//! Here: plain timers, and those that declare rounds and pings or watch them.
//! Never here: when these rest (`rest`).
//! Modelled on: Linux's `add_timer`, `mod_timer` and `del_timer`.

use super::Ctx;
use crate::engine::event::{Event, Watch};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::process::{Tag, Timer};
use crate::engine::rest::Pings;
use crate::engine::time::{SimDuration, SimTime};

impl Ctx<'_> {
    /// Arms a timer: a span of the host's own clock.
    #[inline]
    pub fn arm(&mut self, span: SimDuration, tag: Tag) -> Timer {
        if !self.is_plain() || self.core.has_drift {
            return self.arm_otherwise(span, tag);
        }
        Timer(self.core.arm(self.core.now + span, tag, self.me))
    }

    #[inline(never)]
    fn arm_otherwise(&mut self, span: SimDuration, tag: Tag) -> Timer {
        let Some(due) = self.due_in(span) else { return Timer::NONE };
        Timer(self.core.arm(due, tag, self.me))
    }

    /// Disarms a timer and arms one in its place: quicker than the two, for a time-out that is put
    /// off again and again.
    #[inline(never)]
    pub fn rearm(&mut self, timer: &mut Timer, span: SimDuration, tag: Tag) {
        let (due, event) = (self.core.now + span, || Event::timer(self.me, tag));
        if self.is_plain()
            && !(self.core.has_drift || span.is_zero())
            && let Some(handle) = self.core.list.put_off(timer.0, due, self.core.event, event)
        {
            *timer = Timer(handle);
        } else {
            self.cancel(*timer);
            *timer = self.arm(span, tag);
        }
    }

    /// When a timer goes off that is armed now; `None`: the process does not come so far.
    #[inline(always)]
    fn due_in(&mut self, span: SimDuration) -> Option<SimTime> {
        self.spend().then(|| self.work_done() + self.to_sim(span))
    }

    /// Arms the timer of a round that this process repeats, with others or alone, and that left
    /// everything as it had found it. It is not carried out while nothing happens to those who take
    /// part. Who cancels it ends the rounds, and what only watches them (`arm_watch`) may wait for
    /// ever.
    pub fn arm_round(&mut self, span: SimDuration, tag: Tag, with: &[ProcessId]) -> Timer {
        assert!(
            self.held.is_none(),
            "a periodic timer must be armed before any simulated work in the same step"
        );
        let Some(due) = self.due_in(span) else { return Timer::NONE };
        Timer(self.core.arm_round((self.me, tag), with, due))
    }

    /// Arms a timer that disturbs nothing at rest: no round of anybody will go otherwise because of
    /// what the process does then. What it finds out is told by a timer of its own.
    pub fn arm_quietly(&mut self, span: SimDuration, tag: Tag) -> Timer {
        self.arm_beside(span, tag, Watch::Nothing)
    }

    /// Arms a timer that only looks whether the rounds of this process go on. While they rest there
    /// is nothing to see, and it waits. Each round must put it off: then it is where it would have
    /// been, however long they rested.
    pub fn arm_watch(&mut self, span: SimDuration, tag: Tag) -> Timer {
        self.arm_beside(span, tag, Watch::Rounds)
    }

    /// Arms a timer that only looks whether somebody's pings go on, and waits while pings rest.
    pub fn arm_watch_of_pings(&mut self, span: SimDuration, tag: Tag) -> Timer {
        self.arm_beside(span, tag, Watch::Pings)
    }

    /// Arms the timer of pings that this process sends, and that do no more than keep connections
    /// and sessions alive. They are not carried out while nobody hears anything else.
    pub fn arm_pings(&mut self, span: SimDuration, tag: Tag, pings: Pings<'_>) -> Timer {
        let Some(due) = self.due_in(span) else { return Timer::NONE };
        Timer(self.core.arm_pings((self.me, tag), pings, due))
    }

    /// Whether pings were left out before those whose timer went off: nobody was silent meanwhile.
    pub fn pings_rested(&mut self, tag: Tag) -> bool {
        self.core.pinging.were_skipped(self.me, tag)
    }

    /// Asks for pings of this process, if they rest: their timer goes off at once, and what would
    /// have happened until then has happened. `false`: it has.
    pub fn want_pings(&mut self, tag: Tag) -> bool {
        assert!(
            self.held.is_none(),
            "pings must be requested before any simulated work in the same step"
        );
        self.core.want_pings(self.me, tag)
    }

    fn arm_beside(&mut self, span: SimDuration, tag: Tag, watch: Watch) -> Timer {
        let Some(due) = self.due_in(span) else { return Timer::NONE };
        let Tag { kind, arg } = tag;
        let event = Event::Quiet { process: self.me, watch, kind, arg };
        Timer(self.core.schedule(due, event))
    }

    /// Says that the timer of this step ends a wait that began in an earlier step
    /// ([`Ctx::event`]), however often a loop has armed it anew for what was left. Only the
    /// critical path reads it.
    pub fn timer_counts_from(&mut self, began: EventId) {
        self.core.causes.deadline(self.core.event, began);
    }

    /// Disarms a timer. `false`: it had gone off or was never armed.
    #[inline]
    pub fn cancel(&mut self, timer: Timer) -> bool {
        self.core.list.cancel_fresh(timer.0) || self.cancel_anywhere(timer)
    }

    #[inline(never)]
    fn cancel_anywhere(&mut self, timer: Timer) -> bool {
        self.core.list.cancel(timer.0)
            || timer != Timer::NONE && self.core.parks(self.me) && self.cancel_parked(timer)
    }

    /// Due while the process was stopped: it waits among the parked inputs.
    #[cold]
    fn cancel_parked(&mut self, timer: Timer) -> bool {
        let parked = &mut self.core.processes[self.me.index()].parked;
        let at = parked.iter().position(|waiting| waiting.handle == timer.0);
        let removed = at.is_some_and(|at| parked.remove(at).is_some());
        self.core.refresh_waits(self.me);
        removed
    }

    /// A span of the host's clock in the engine's time.
    #[inline]
    fn to_sim(&self, span: SimDuration) -> SimDuration {
        if self.core.has_drift {
            std::hint::cold_path();
            self.core.hosts[self.host().index()].clock.to_sim(span)
        } else {
            span
        }
    }
}
