//! Checks that the predictor's failovers are based on current responses.

use hadr_core::collections::OrdSet;
use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::action_check::{Checked, require};
use hadr_hdfs::api::jmx::Attributes;

use crate::predictor::invariants;

#[derive(Clone, Default)]
pub(super) struct Checks {
    ready: OrdSet<ProcessId>,
}

impl Checks {
    pub(super) fn on_poll(&mut self) {
        self.ready.clear();
    }

    pub(super) fn on_response(&mut self, from: ProcessId, response: Attributes) {
        if response.is_ready_standby {
            self.ready.insert(from);
        }
    }

    pub(super) fn failover(&self, to: ProcessId) -> Checked {
        require(invariants::PREDICTOR_CHOOSES_READY_STANDBY, self.ready.contains(&to))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn target_must_be_ready_in_the_current_poll() {
        let (mut checks, mut response) = (Checks::default(), Attributes::default());
        checks.on_response(ProcessId(1), response);
        response.is_ready_standby = true;
        checks.on_response(ProcessId(2), response);
        assert_eq!([1, 2].map(|id| checks.failover(ProcessId(id)).is_ok()), [false, true]);
        checks.on_poll();
        assert!(checks.failover(ProcessId(2)).is_err());
    }
}
