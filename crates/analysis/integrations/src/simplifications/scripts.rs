//! User scripts, which the models do not run.

use hadr_scenario::model::Scenario;

use super::plan::Plan;

pub use crate::hdfs::scripts::fencing_faults;

/// Whether a design relies on the assumed outcome of a script, and the warning if so.
pub(crate) type ScriptAssumption = (fn(&Plan<'_>) -> bool, &'static str);

/// The warnings for a fuzzing campaign, in which any process can fail.
pub fn fuzzing_warnings(scenario: &Scenario) -> Vec<&'static str> {
    let plan = Plan::of(scenario);
    let assumptions = crate::rows(|system| system.script_assumptions);
    assumptions.filter(|(applies, _)| applies(&plan)).map(|(_, warning)| *warning).collect()
}
