//! Errands: an operator's command that takes its time keeps a run going.
//!
//! Here: looking whether it has ended, and the calm that has to follow.
//! Never here: what it does, or whether it succeeds.
//! Modelled on: somebody who waits for the prompt.

use super::{Action, Injuries};
use crate::engine::time::SimDuration;
use crate::engine::world::World;

const LOOK_EACH: SimDuration = SimDuration::from_secs(1);

impl Injuries {
    /// A command was given.
    pub(super) fn await_errands(&mut self, world: &World) {
        if self.calm_after_errands.is_some() {
            self.put(world.now() + LOOK_EACH, Action::LookAtErrands { were_open: false });
        }
    }

    pub(super) fn look_at_errands(&mut self, were_open: bool, world: &World) {
        let Some(calm) = self.calm_after_errands else { return };
        if world.on_errand().is_some() {
            self.put(world.now() + LOOK_EACH, Action::LookAtErrands { were_open: true });
        } else if were_open {
            self.put(world.now() + calm, Action::EndCalm);
        }
    }

    /// What a run that ends now has not seen.
    pub(in crate::runner) fn open_errand(&self, world: &World) -> Option<String> {
        let tool = self.calm_after_errands.and(world.on_errand())?;
        let (name, host) = (world.process_name(tool), world.host_name(world.host_of(tool)));
        Some(format!(
            "an operator command was still running at the end of the run ({name} on host {host})"
        ))
    }
}
