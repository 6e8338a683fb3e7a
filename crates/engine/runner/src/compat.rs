//! Methods and constants of release 0.1.0 that have since been renamed.

use std::sync::Arc;

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_faults::draw::Misconfigurations;
use hadr_faults::kind::Kind;
use hadr_faults::outcome::Injection;
use hadr_faults::plan::{Fault, Group};
use hadr_oracle::verdict::Gap;
use hadr_scenario::model::Scenario;

use crate::SharedPrefix;
use crate::coverage::{Coverage, InjectedFault};
use crate::objectives::Objectives;
use crate::record::Record;
use crate::search::CheckedRun;
use crate::session::Session;
use crate::trace::Trace;

#[doc(hidden)]
impl CheckedRun {
    #[deprecated(note = "use `outcomes_of`")]
    pub fn fates_of<'a>(
        &'a self,
        added: &'a [Fault],
    ) -> impl Iterator<Item = (&'a Injection, &'a Fault)> {
        self.outcomes_of(added)
    }
}

#[doc(hidden)]
impl Coverage {
    #[deprecated(note = "use `injected_faults`")]
    pub fn strikes(&self) -> &[InjectedFault] {
        self.injected_faults()
    }
}

#[doc(hidden)]
impl Objectives {
    #[deprecated(note = "use `inconclusive_bounds`")]
    pub fn left_open(&self, records: &[Record]) -> Vec<Gap> {
        self.inconclusive_bounds(records)
    }
}

#[doc(hidden)]
impl Record {
    #[deprecated(note = "use `INEFFECTIVE_FAULTS`")]
    pub const UNHARMED: &str = Self::INEFFECTIVE_FAULTS;

    #[deprecated(note = "use `faults_were_ineffective`")]
    pub fn went_unharmed(&self) -> bool {
        self.faults_were_ineffective()
    }

    #[deprecated(note = "use `first_fault_at`")]
    pub fn struck(&self) -> Option<SimTime> {
        self.first_fault_at()
    }

    #[deprecated(note = "use `without_timeline`")]
    pub fn without_story(self) -> Record {
        self.without_timeline()
    }
}

#[doc(hidden)]
impl Session {
    #[deprecated(note = "use `accepts_fault`")]
    pub fn takes(&self, kind: &Kind) -> bool {
        self.accepts_fault(kind)
    }

    #[deprecated(note = "use `affected_roles`")]
    pub fn roles_struck(&self, injury: &Injection) -> Vec<&str> {
        self.affected_roles(injury)
    }

    #[deprecated(note = "use `continue_with`")]
    pub fn under(self, scenario: Arc<Scenario>) -> Session {
        self.continue_with(scenario)
    }

    #[deprecated(note = "use `describe`")]
    pub fn say(&self, entry: &Stamped) -> Option<(String, String)> {
        self.describe(entry)
    }

    #[deprecated(note = "use `disable_diagnostics`")]
    pub const fn leave_unexplained(&mut self) {
        self.disable_diagnostics()
    }

    #[deprecated(note = "use `disable_fast_forward`")]
    pub fn never_rest(&mut self) {
        self.disable_fast_forward()
    }

    #[deprecated(note = "use `effective_misconfigurations`")]
    pub fn aimed(&self, typos: &[Misconfigurations]) -> Vec<Misconfigurations> {
        self.effective_misconfigurations(typos)
    }

    #[deprecated(note = "use `finish_checked`")]
    pub fn judge(self) -> CheckedRun {
        self.finish_checked()
    }

    #[deprecated(note = "use `has_all_targets`")]
    pub fn knows_all_of(&self, fault: &Fault) -> bool {
        self.has_all_targets(fault)
    }

    #[deprecated(note = "use `has_idle_service`")]
    pub fn goes_unasked(self) -> bool {
        self.has_idle_service()
    }

    #[deprecated(note = "use `matches_any_process`")]
    pub fn has_somebody_in(&self, group: &Group) -> bool {
        self.matches_any_process(group)
    }

    #[deprecated(note = "use `stays_within_event_limit`")]
    pub fn lasts(self, span: SimDuration) -> bool {
        self.stays_within_event_limit(span)
    }

    #[deprecated(note = "use `uses_interface_of`")]
    pub fn may_say(&self, message: &str) -> bool {
        self.uses_interface_of(message)
    }
}

#[doc(hidden)]
impl Trace {
    #[deprecated(note = "use `lanes_in_display_order`")]
    pub fn lanes_from_above(&self) -> Vec<usize> {
        self.lanes_in_display_order()
    }
}

#[doc(hidden)]
impl<'a> SharedPrefix<'a> {
    #[deprecated(note = "use `diverges_at`")]
    pub fn parts_at(&self, future: &[Fault]) -> SimTime {
        self.diverges_at(future)
    }
}
