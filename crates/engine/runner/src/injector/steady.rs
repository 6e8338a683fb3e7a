//! Determines whether the fault plan allows sparse mode to omit heartbeats.

use hadr_core::engine::time::SimTime;
use hadr_faults::Kind;

use super::{Action, FaultInjector, FaultState};

/// Whether, while the fault lasts, a heartbeat that succeeded once succeeds every time.
const fn has_constant_effect(kind: &Kind) -> bool {
    matches!(
        kind,
        Kind::Kill
            | Kind::Stop
            | Kind::Freeze
            | Kind::PowerLoss
            | Kind::Silence
            | Kind::Cut(_)
            | Kind::Flap { .. }
            | Kind::Partition(_)
            | Kind::Surge { .. }
            | Kind::DiskWipe { .. }
            | Kind::DnsMissing
            | Kind::Admin { .. }
            | Kind::Supervise
    )
}

impl FaultState {
    const fn needs_every_heartbeat(&self) -> bool {
        let has_begun = self.injected.is_some() || self.intercept.is_some();
        self.armed.is_some()
            || has_begun && self.until.is_none() && !has_constant_effect(&self.fault.kind)
    }
}

impl FaultInjector {
    /// Whether no fault can start, end or vary in its effect up to `until`.
    pub(crate) fn is_steady_until(&self, until: SimTime) -> bool {
        let mut due = self.schedule.iter().take_while(|((at, _), _)| *at <= until);
        due.all(|(_, action)| matches!(action, Action::PollCommands { .. } | Action::EndSettling))
            && !self.states.iter().any(FaultState::needs_every_heartbeat)
    }
}
