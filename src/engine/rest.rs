//! Rest: what repeats itself is not carried out while nothing disturbs it.
//!
//! Here: what rests and what ends a rest, and how it comes back: late, but as if it had never
//! rested.
//! Never here: what a round or a ping does. Its process says that it left everything as it was.
//! Modelled on: docs/engine.md.

mod pings;
mod rounds;
mod said;

pub(super) use pings::Pinging;
pub use pings::Pings;
pub(super) use rounds::Rounds;

use super::core::Core;
use super::event::{Event, Kind, Watch};
use super::event_list::{Due, Handle};
use super::id::ProcessId;
use super::process::Slot;
use super::time::SimTime;
use super::world::World;

impl Core {
    /// Before the next event, if it is due by then.
    #[inline(always)]
    pub(super) fn settle(&mut self, until: SimTime) {
        if !(self.rounds.is_empty() && self.pinging.is_empty() || self.next_stirs_nothing()) {
            self.stir(until);
        }
    }

    /// What most events are. `false`: perhaps it does.
    #[inline(always)]
    fn next_stirs_nothing(&self) -> bool {
        let process = self.list.first().and_then(|due| self.works_for(due.event));
        process.is_some_and(|process| self.apart[process.index()])
    }

    /// What is a habit goes to rest instead; what happens to those who take part in something that
    /// rests brings it back, and that may be due before it.
    #[inline(never)]
    fn stir(&mut self, until: SimTime) {
        while self.list.peek().is_some_and(|at| at <= until)
            && let Some(Due { handle, at, event, .. }) = self.list.first()
        {
            if matches!(event, Event::Round { .. } | Event::Ping { .. } | Event::Quiet { .. }) {
                if self.stir_habit(*event, handle, at) {
                    continue;
                }
                return;
            }
            let process = self.happens_to(event);
            if let Some(one) = process.filter(|one| self.is_apart(*one)) {
                self.apart[one.index()] = true;
                return;
            }
            if self.is_quiet(event) {
                return;
            }
            // An agent may kill its neighbours.
            let process = process.filter(|one| !self.processes[one.index()].agent);
            if self.wake(process, at) {
                continue;
            }
            if let Some(process) = process {
                self.rounds.count(process, at);
            }
            return;
        }
    }

    /// The timer of something that may rest is next. `true`: now another event may be.
    #[inline(never)]
    fn stir_habit(&mut self, event: Event, handle: Handle, at: SimTime) -> bool {
        if self.waits(&event, (handle, at)) {
            self.list.set_aside(handle);
            return true;
        }
        if let Event::Round { process, .. } = event {
            self.end_watches(process, at);
        }
        matches!(event, Event::Ping { wanted: true, .. }) && self.wake_pings(at)
    }

    /// A path of causes needs every event, a death in the middle of a step and who lies in wait for
    /// a message find theirs, and on an impaired path no message is like another.
    fn may_rest(&self) -> bool {
        let is_watched = self.causes.recording() || self.triggers.may_crash();
        let may_differ = !(self.interceptions.is_empty() && self.net.impaired.is_empty());
        !(self.sleepless || is_watched || may_differ)
    }

    /// Whether an event need not happen now: what rests, or a look whether it goes on.
    fn waits(&mut self, event: &Event, (handle, at): (Handle, SimTime)) -> bool {
        if let Event::Round { round, .. } = *event {
            return self.goes_to_rest(round, at);
        }
        if let Event::Ping { pings, wanted: false, .. } = *event {
            return self.pings_rest(pings, at);
        }
        let Event::Quiet { process, watch, .. } = *event else { return false };
        match watch {
            Watch::Nothing => false,
            Watch::Rounds => self.rounds.keep_watch(process, handle),
            Watch::Pings => self.pinging.keep_watch(handle),
        }
    }

    /// Whether nothing that rests goes otherwise because of an event.
    #[inline(always)]
    fn is_quiet(&self, event: &Event) -> bool {
        if let Event::Segment { end, segment } = *event {
            let message = Slot { interface: self.interface_at(end), index: segment.index };
            return segment.kind == Kind::Data && self.slabs.is_quiet(message);
        }
        matches!(*event, Event::Disk { operation } if self.only_looks(operation))
    }

    /// Ends the rests that a process takes part in, or all. `true`: there was one.
    #[inline(always)]
    fn wake(&mut self, process: Option<ProcessId>, at: SimTime) -> bool {
        let rounds = self.rounds.any_rests(process) && self.wake_rounds(process, at);
        self.pinging.is_disturbed_by(process) && self.wake_pings(at) || rounds
    }

    /// Whether an event of a process can now neither end a rest nor keep one from beginning.
    #[inline(always)]
    fn is_apart(&self, process: ProcessId) -> bool {
        self.rounds.overlook(process) && !self.pinging.is_disturbed_by(Some(process))
    }

    /// Whom an event happens to; `None`: it may concern any.
    #[inline(always)]
    fn happens_to(&self, event: &Event) -> Option<ProcessId> {
        if let Some(process) = self.works_for(event) {
            Some(process)
        } else if let Event::Syn { slot, .. } = *event {
            Some(self.process_at(slot << 1 | 1))
        } else if let Event::Start { process } = *event {
            Some(process)
        } else {
            event.owner().filter(|_| !matches!(event, Event::Exit { .. }))
        }
    }

    /// The same of the events that requests are made of.
    #[inline(always)]
    fn works_for(&self, event: &Event) -> Option<ProcessId> {
        if let Event::Segment { end, .. } = *event {
            Some(self.process_at(end))
        } else if let Event::Disk { operation } = *event {
            self.operator(operation)
        } else if let Event::Worked { batch } = *event {
            self.held.owner(batch)
        } else if let Event::Timer { process, .. } = *event {
            Some(process)
        } else {
            None
        }
    }
}

impl World {
    /// Carries out everything from now on: nothing rests.
    pub fn never_rest(&mut self) {
        self.rouse();
        self.core.sleepless = true;
    }

    /// What rests is made up for until now: someone is about to touch the world, or to watch it.
    /// What rested and is due in this very nanosecond comes behind that, not before.
    pub fn rouse(&mut self) {
        let now = self.core.now;
        if self.core.wake(None, now) {
            let sleepless = std::mem::replace(&mut self.core.sleepless, true);
            let before = SimTime::from_nanos(now.as_nanos() - 1);
            while self.step_by(before) {}
            self.core.sleepless = sleepless;
            self.core.now = now;
        }
        self.core.rounds.disturb();
    }
}

#[cfg(test)]
mod tests;
