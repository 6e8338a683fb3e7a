//! Reduces a violation's message to the part that is the same in every run.

use hadr_oracle::process::restarts;
use hadr_oracle::role::outlives;
use hadr_oracle::{AFTER_HEALING, Violation};
use hadr_runner::{CheckedRun, Session};

/// The violation that stands for a run. Later ones are usually its consequences, but an outage
/// must not hide the data loss that the audit finds after it.
pub(super) fn main_violation(run: &CheckedRun) -> Option<&Violation> {
    let first = run.violations.first()?;
    let is_outage = AFTER_HEALING.iter().any(|property| property.name == first.property);
    let is_loss = |violation: &&Violation| violation.property.starts_with("audit/");
    run.violations.iter().find(is_loss).filter(|_| is_outage).or(Some(first))
}

/// The message with roles for process names and `N` for numbers, and the reason if the process
/// that it names has exited. `design` is any session of the run's scenario.
pub(super) fn symptom(violation: &Violation, run: &CheckedRun, design: &Session) -> String {
    let processes = &design.scenario().topology.processes;
    let mut subject = None;
    let mut words = Vec::new();
    for word in headline(&violation.claim).split_whitespace() {
        let name = word.trim_end_matches(',').trim_end_matches("'s");
        let general = if let Some(process) = processes.iter().find(|process| process.name == name) {
            subject.get_or_insert(process);
            &process.role
        } else if name.starts_with(|c: char| c.is_ascii_digit()) {
            "N"
        } else {
            name
        };
        words.push(format!("{general}{}", &word[name.len()..]));
    }
    let mut symptom = words.join(" ");
    if symptom.ends_with("N acknowledged write") {
        symptom.push('s');
    }
    let Some(subject) = subject else { return symptom };
    if violation.property == hadr_oracle::state::PROPERTY.name {
        // Which two copies are compared first is a matter of timing.
        return format!("the state of {} replicas differs", subject.role);
    }
    let is_exit = [restarts::PROPERTY.name, outlives::PROPERTY.name].contains(&violation.property);
    let process = design.world().process_named(&subject.name);
    match process.and_then(|process| run.behaviour.exit_reason(process)) {
        Some(reason) if is_exit => format!("{symptom}: {reason}"),
        Some(_) | None => symptom,
    }
}

/// The message without parentheses and without the details after a colon or semicolon.
fn headline(message: &str) -> String {
    let outside: String = message.split(['(', ')']).step_by(2).collect();
    let end = [": ", "; "].iter().filter_map(|mark| outside.find(mark)).min();
    outside[..end.unwrap_or(outside.len())].to_string()
}
