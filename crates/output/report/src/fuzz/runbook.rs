//! Renders how many runs of a campaign had a fault in each step of a runbook.

use std::fmt::Write;

use hadr_fuzz::runbook::StepCoverage;
use serde_json::{Value, json};

fn list_name(coverage: &StepCoverage) -> &'static str {
    if coverage.step.is_failback { "failback" } else { "failover" }
}

/// Empty unless a runbook was fuzzed.
pub fn text(steps: &[StepCoverage]) -> String {
    let Some(first) = steps.first() else { return String::new() };
    let heading = format!("{} step", list_name(first));
    let mut out = format!("{heading:<20}{:>9}{:>24}\n", "runs", "with a fault in it");
    for StepCoverage { step, runs, runs_with_fault } in steps {
        let name = format!("{} {}", step.number, step.action.name());
        let _ = writeln!(out, "{name:<20}{runs:>9}{runs_with_fault:>24}");
    }
    out + "\n"
}

/// Adds `runbook_steps` if a runbook was fuzzed.
pub fn extend_json(campaign: &mut Value, steps: &[StepCoverage]) {
    let row = |coverage: &StepCoverage| {
        json!({
            "runbook": list_name(coverage),
            "step": coverage.step.number,
            "action": coverage.step.action.name(),
            "runs": coverage.runs,
            "runs_with_fault": coverage.runs_with_fault,
        })
    };
    if !steps.is_empty() {
        campaign["runbook_steps"] = steps.iter().map(row).collect();
    }
}
