//! Adapts a campaign to a design that sets `runbook.fuzz`.

use hadr_faults::Fault;
use hadr_faults::draw::{FaultSpace, final_supervision};
use hadr_fuzz::FuzzReport;
use hadr_fuzz::finding::CaseRunner;
use hadr_fuzz::runbook::{StepCoverage, spans_of, step_coverage};
use hadr_fuzz::shrink::Case;
use hadr_scenario::{RunbookList, Scenario, fuzzed_runbook};

use super::target::FuzzTarget;
use crate::error::{Error, catch_panic};

/// Whether every run of a campaign has this fault of the scenario: it is a set-up step, or it
/// leads to the fuzzed runbook. In a finding, the generated faults follow the supervisor.
pub(super) fn is_in_every_run(fault: &Fault, scenario: &Scenario) -> bool {
    let supervisor = final_supervision().name;
    let mut own = scenario.faults.iter().take_while(|it| it.name != supervisor);
    fault.is_setup() || fuzzed_runbook(scenario).is_some() && own.any(|it| it == fault)
}

fn coverage(scenario: &Scenario, report: &FuzzReport) -> Vec<StepCoverage> {
    fuzzed_runbook(scenario).map(|list| step_coverage(report, list)).unwrap_or_default()
}

/// Whether a step that most runs executed received no fault.
pub(super) fn has_untested_step(scenario: &Scenario, report: &FuzzReport) -> bool {
    let is_untested = |it: &StepCoverage| report.runs < 2 * it.runs && it.runs_with_fault == 0;
    coverage(scenario, report).iter().any(is_untested)
}

impl FuzzTarget {
    /// The coverage of each step of the fuzzed runbook. Empty if there is none.
    pub(crate) fn step_coverage(&self, report: &FuzzReport) -> Vec<StepCoverage> {
        self.as_written().map(|scenario| coverage(&scenario, report)).unwrap_or_default()
    }

    /// Removes permanent failures from the fault space, because the failure of a site has already
    /// used up the design's redundancy.
    ///
    /// # Errors
    /// Fails if the scenario's faults do not start the fuzzed runbook under `seed`.
    pub(super) fn aim_at_runbook(&self, space: &mut FaultSpace, seed: u64) -> Result<(), Error> {
        let Some(list) = fuzzed_runbook(&self.read(&[])?) else { return Ok(()) };
        space.expendable.clear();

        let warm = |sets: &[hadr_scenario::Override]| self.warm(sets, seed);
        let run = || Ok::<_, Error>(CaseRunner::new(&warm).judge(&Case::default()));
        let Some(run) = catch_panic(self.reproduce.clone(), run)? else { return Ok(()) };
        if !run.violations.is_empty() || !spans_of(&run, list).is_empty() {
            return Ok(());
        }
        let (name, remedy) = match list {
            RunbookList::Failover => {
                ("failover", "a site failure that outlasts detection and the decision")
            }
            RunbookList::Failback => {
                ("failback", "a site failure, and a `site-failback` command after the failover")
            }
        };
        Err(Error::InvalidInput(format!(
            "{}: runbook.fuzz is \"{name}\", but the scenario's faults start no {name} within \
             run.horizon; add {remedy}",
            self.file
        )))
    }
}
