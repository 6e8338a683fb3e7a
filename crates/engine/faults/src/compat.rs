//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::time::SimDuration;

use crate::draw::{InjectionPoint, PlanGenerator};
use crate::kind::Kind;
use crate::plan::Fault;

#[doc(hidden)]
impl Fault {
    #[deprecated(note = "use `is_background`")]
    pub fn is_climate(&self) -> bool {
        self.is_background()
    }

    #[deprecated(note = "use `is_setup`")]
    pub fn brings_up(&self) -> bool {
        self.is_setup()
    }
}

#[doc(hidden)]
impl InjectionPoint {
    #[deprecated(note = "use `just_before`")]
    pub fn eve(&self) -> SimDuration {
        self.just_before()
    }
}

#[doc(hidden)]
impl Kind {
    #[deprecated(note = "use `damages_disk`")]
    pub const fn spoils_a_disk(&self) -> bool {
        self.damages_disk()
    }

    #[deprecated(note = "use `is_one_shot`")]
    pub const fn is_act(&self) -> bool {
        self.is_one_shot()
    }

    #[deprecated(note = "use `suits_any_target`")]
    pub const fn strikes_one(&self) -> bool {
        self.suits_any_target()
    }

    #[deprecated(note = "use `targets_hosts`")]
    pub const fn strikes_hosts(&self) -> bool {
        self.targets_hosts()
    }
}

#[doc(hidden)]
impl PlanGenerator<'_> {
    #[deprecated(note = "use `retimed`")]
    pub fn moved(&mut self, plan: &[Fault], met_by: SimDuration) -> Vec<Fault> {
        self.retimed(plan, met_by)
    }
}

#[doc(hidden)]
impl<'a> PlanGenerator<'a> {
    #[deprecated(note = "use `at_or_before`")]
    pub fn about(&mut self, moment: SimDuration) -> SimDuration {
        self.at_or_before(moment)
    }

    #[deprecated(note = "use `mutated`")]
    pub fn changed(&mut self, plan: &[Fault], from: SimDuration) -> Vec<Fault> {
        self.mutated(plan, from)
    }
}
