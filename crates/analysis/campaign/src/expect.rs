//! Checks run records against a scenario's `[expect]` table.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_oracle::Verdict;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::Record;
use hadr_scenario::model::{Bound, ExpectedVerdict, Scenario};

/// Describes each unmet expectation. Empty if all are met.
pub fn unmet_expectations(scenario: &Scenario, records: &[Record]) -> Vec<String> {
    let mut failures = Vec::new();
    let expect = &scenario.expect;
    let objectives = Objectives { objectives: expect.measures.clone(), ..Objectives::by(scenario) };
    let service = &objectives.service;
    for record in records {
        let mut report = |what: String| failures.push(format!("seed {}: {what}", record.seed));
        if let Some(expected) = expect.verdict {
            let verdict = record.verdict();
            if verdict_kind(&verdict) != expected {
                let expected = format!("{expected:?}").to_lowercase();
                report(format!("expected verdict {expected}, found {}", verdict.brief()));
            }
        }
        let exited = record.exits.iter().map(|exit| exit.process.as_str()).collect();
        let active = record.active_at_end.iter().map(String::as_str).collect();
        for (label, expected, found) in [
            ("active processes at the end", &expect.active_at_end, active),
            ("process exits", &expect.exits, exited),
        ] {
            let Some(wanted) = expected else { continue };
            if !processes_match(scenario, wanted, &found) {
                report(format!("expected {label}: {wanted:?}, found {found:?}"));
            }
        }
        for (phase, bound) in &expect.phases {
            let phases = record.services.iter().find(|one| one.name == *service);
            if phases.is_none_or(|service| service.measure.rto.censored()) {
                report(format!(
                    "phase {phase} was not measured: {service} has no completed outage"
                ));
                continue;
            }
            if phases.is_some_and(|service| service.lacks_phases()) {
                report(format!("phase {phase} was not measured: the outage is too long to trace"));
                continue;
            }
            let spans = phases.into_iter().flat_map(|service| &service.phases);
            let span = spans
                .filter(|found| found.name == *phase)
                .fold(SimDuration::ZERO, |sum, found| sum + found.span);
            if !bound.holds(Some(span.as_nanos())) {
                report(format!("phase {phase} lasted {span} s, expected {}", format_bound(*bound)));
            }
        }
        let onset = super::validate::onset(scenario, record);
        for (event, bound) in &expect.moments {
            let first = record.moments.iter().find(|moment| moment.name == *event);
            let after = first.zip(onset).map(|(first, onset)| first.at.since(onset));
            if !bound.holds(after.map(SimDuration::as_nanos)) {
                let when = after.map_or("never occurred".to_string(), |after| {
                    format!("occurred after {after} s")
                });
                report(format!("event {event} {when}, expected {}", format_bound(*bound)));
            }
        }
        for violation in objectives.of_run(record).0 {
            report(violation.claim);
        }
    }
    let is_idle = |record: &Record| record.faults.iter().all(|fault| fault.at.is_none());
    // An expected verdict already covers this case.
    if expect.verdict.is_none() && !scenario.faults.is_empty() && records.iter().all(is_idle) {
        failures.push("no fault was injected with any seed".to_string());
    }
    failures.extend(objectives.inconclusive_bounds(records).iter().map(ToString::to_string));
    let own = (expect.verdict == Some(ExpectedVerdict::Passed)).then(|| Objectives::by(scenario));
    for (violations, gaps) in
        own.iter().chain([&objectives]).map(|objectives| objectives.of_sample(records))
    {
        failures.extend(violations.into_iter().map(|violation| violation.claim));
        failures.extend(gaps.into_iter().map(|gap| gap.to_string()));
    }
    failures
}

/// Whether `found` matches `wanted` one to one. Each entry is a process name, a role or `*`.
fn processes_match(scenario: &Scenario, wanted: &[String], found: &BTreeSet<&str>) -> bool {
    let processes = &scenario.topology.processes;
    let of_role = |name: &str, role: &str| {
        processes.iter().any(|process| process.name == name && process.role == role)
    };
    let is_name = |pattern: &str| processes.iter().any(|process| process.name == pattern);
    let mut left = found.clone();
    let mut take = |matches: &dyn Fn(&str) -> bool| {
        let one = left.iter().copied().find(|name| matches(name));
        one.is_some_and(|name| left.remove(name))
    };
    // Match the most specific patterns first.
    let (names, others): (Vec<&String>, Vec<&String>) =
        wanted.iter().partition(|pattern| is_name(pattern));
    let (any, roles): (Vec<&String>, Vec<&String>) =
        others.into_iter().partition(|pattern| *pattern == "*");
    names.into_iter().all(|name| take(&|one| one == name))
        && roles.into_iter().all(|role| take(&|one| of_role(one, role)))
        && any.into_iter().all(|_| take(&|_| true))
        && left.is_empty()
}

const fn verdict_kind(verdict: &Verdict) -> ExpectedVerdict {
    match verdict {
        Verdict::Passed => ExpectedVerdict::Passed,
        Verdict::Violated(_) => ExpectedVerdict::Violated,
        Verdict::Inconclusive(_) => ExpectedVerdict::Inconclusive,
    }
}

fn format_bound(bound: Bound) -> String {
    let low = SimDuration::from_nanos(bound.low);
    match bound.high {
        Some(high) => format!("{low} to {} s", SimDuration::from_nanos(high)),
        None => format!("at least {low} s"),
    }
}
