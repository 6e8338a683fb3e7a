//! Shares the common prefix of runs with similar fault plans, forking each as late as possible.
//!
//! Compare branching in Antithesis and moonpool.

use hadr_core::engine::time::SimTime;
use hadr_faults::Fault;

use super::session::{Goal, Session};

/// A run of a base plan, from which runs whose plans start the same way are forked.
pub struct SharedPrefix<'a> {
    run: Session,
    plan: &'a [Fault],
    /// Number of the plan's faults added so far. Each is added as late as possible.
    added: usize,
}

impl<'a> SharedPrefix<'a> {
    /// `warm` must come from [`Session::warm`], with no fault of any plan due yet.
    pub const fn new(warm: Session, plan: &'a [Fault]) -> SharedPrefix<'a> {
        SharedPrefix { run: warm, plan, added: 0 }
    }

    /// Returns the last time at which a run of `variant` is identical to the shared run.
    pub fn diverges_at(&self, variant: &[Fault]) -> SimTime {
        let common = self.plan.iter().zip(variant).take_while(|(own, other)| own == other).count();
        // The shared run assumes that another fault will follow, so the variant's last fault is
        // never shared.
        let Some(last) = variant.len().checked_sub(1) else { return SimTime::START };
        let dues = [self.plan, variant].map(|plan| self.first_due(&plan[common.min(last)..]));
        let fork_time = SimTime::from_nanos(dues[0].min(dues[1]).as_nanos().saturating_sub(1));
        fork_time.min(self.run.horizon())
    }

    /// Advances to the divergence point and forks a run with the faults of `variant`. The result is
    /// identical to an independent run.
    ///
    /// # Panics
    /// Panics if a variant that diverges later has already been forked.
    pub fn fork(&mut self, variant: &[Fault]) -> Session {
        let fork_time = self.diverges_at(variant);
        while self.first_due(&self.plan[self.added..]) <= fork_time {
            self.run.add_faults(&self.plan[self.added..=self.added]);
            self.added += 1;
        }
        if self.run.now() < fork_time {
            self.run.advance_to(fork_time, Goal::End); // Stops early on a violation.
        }
        let rest = variant.strip_prefix(&self.plan[..self.added]);
        let mut fork = self.run.clone();
        fork.add_faults(rest.expect("runs are forked in order of divergence"));
        fork
    }

    fn first_due(&self, faults: &[Fault]) -> SimTime {
        self.run.injector.first_due_of(faults).unwrap_or(SimTime::NEVER)
    }
}
