//! The faults that the fuzzer adds for external programs.

use hadr_core::internal::programs::EXTERNAL_ROLE;
use hadr_external::system::{BREAK_FENCING, SERVICE, WRITE_DECIDED};
use hadr_faults::Fault;
use hadr_scenario::Scenario;

use super::design::Design;
use crate::Error;

/// The commands that make the programs' fencing requests fail or hang for a time.
pub(super) fn fencing_faults(design: &Scenario) -> Vec<(String, Vec<String>)> {
    if design.topology.processes.iter().all(|process| process.built_by != EXTERNAL_ROLE) {
        return Vec::new();
    }
    let command = |kind: &str| (BREAK_FENCING.to_string(), vec![kind.to_string(), "60s".into()]);
    vec![command("failure"), command("hang")]
}

impl Design {
    /// Schedules that pause or isolate a program between its decision and its write, for longer
    /// than any session. Random faults rarely hit that millisecond.
    pub(super) fn leader_pauses(&self) -> Result<Vec<Vec<Fault>>, Error> {
        if self.read(&[])?.loads.iter().all(|load| load.service != SERVICE) {
            return Ok(Vec::new());
        }
        let plan = |kind| {
            let trigger = format!("{{tracepoint='{WRITE_DECIDED}'}}");
            let fault = format!("fault=[{{kind='{kind}',target='actor',on={trigger},for='50s'}}]");
            Ok(self.read(&[fault])?.faults)
        };
        ["stop", "isolate"].into_iter().map(plan).collect()
    }
}
