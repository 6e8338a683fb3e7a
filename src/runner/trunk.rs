//! Trunk: a warm run from which many futures part, each at the last moment that they share.
//!
//! Here: until when two plans make the same run; the way there.
//! Never here: which futures; what is learnt of them.
//! Modelled on: Antithesis' and moonpool's branches; DESIGN 3.5.

use super::session::{Goal, Session};
use crate::engine::time::SimTime;
use crate::faults::Fault;

/// A run that follows a plan, for futures whose plans begin as that one does.
pub struct Trunk<'a> {
    run: Session,
    plan: &'a [Fault],
    /// So many of its faults the run knows of: none sooner than it must.
    given: usize,
}

impl<'a> Trunk<'a> {
    /// From a run of [`Session::warm`], on which no fault of any plan is due yet.
    pub const fn new(warm: Session, plan: &'a [Fault]) -> Trunk<'a> {
        Trunk { run: warm, plan, given: 0 }
    }

    /// The last moment at which a run under `future` is the trunk.
    pub fn parts_at(&self, future: &[Fault]) -> SimTime {
        let alike = self.plan.iter().zip(future).take_while(|(own, other)| own == other).count();
        // The trunk goes on as if a fault were still to come: one must be.
        let Some(last) = future.len().checked_sub(1) else { return SimTime::START };
        let dues = [self.plan, future].map(|plan| self.first_due(&plan[alike.min(last)..]));
        let eve = SimTime::from_nanos(dues[0].min(dues[1]).as_nanos().saturating_sub(1));
        eve.min(self.run.horizon())
    }

    /// The warm run with the faults of `future` added, and brought to where it parts: it goes on as
    /// if it had come there alone.
    ///
    /// # Panics
    /// If one that parts later was taken before.
    pub fn fork(&mut self, future: &[Fault]) -> Session {
        let eve = self.parts_at(future);
        while self.first_due(&self.plan[self.given..]) <= eve {
            self.run.add_faults(&self.plan[self.given..=self.given]);
            self.given += 1;
        }
        if self.run.now() < eve {
            self.run.advance_to(eve, Goal::End); // a violation ends it
        }
        let rest = future.strip_prefix(&self.plan[..self.given]);
        let mut fork = self.run.clone();
        fork.add_faults(rest.expect("futures are taken in the order in which they part"));
        fork
    }

    fn first_due(&self, faults: &[Fault]) -> SimTime {
        self.run.injuries.first_due_of(faults).unwrap_or(SimTime::NEVER)
    }
}
