//! Classifies faults by the assumption that they break, to name what a failure needs.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_faults::{End, Fault, Injection, InjectionOutcome, Kind};
use hadr_runner::{CheckedRun, Session};
use hadr_scenario::model::Restart;

const PERMANENT: &str = "permanent loss of";
/// About as long as a host takes to boot.
const BOOT_TIME: SimDuration = SimDuration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Severity {
    /// Messages or processes are late. Peers cannot tell these faults apart.
    Timing,
    /// A process loses its memory.
    Crash,
    /// Anything else, such as lost data, a permanent failure or an operator command.
    Special,
}

/// A fault's severity and its descriptions, one for each affected role.
pub(super) type FaultClass = (Severity, BTreeSet<String>);

/// The class of each fault of `plan`, or `None` if it did no harm in `run`.
pub(super) fn classify(
    plan: &[Fault],
    run: &CheckedRun,
    design: &Session,
) -> Vec<Option<FaultClass>> {
    let classes = run.outcomes_of(plan).map(|(injection, fault)| {
        let InjectionOutcome::Struck { .. } = injection.fate else { return None };
        let of_roles = |what: &str| {
            let roles = design.affected_roles(injection).into_iter();
            BTreeSet::from_iter(roles.map(|role| format!("{what} {role}")))
        };
        let special = |what| (Severity::Special, of_roles(what));
        let class = match &fault.kind {
            Kind::Supervise => return None,
            _ if matches!(fault.until, End::Tolerated | End::Never) => {
                let (severity, mut names) = special(PERMANENT);
                names.extend(restarted_roles(fault, injection, design).map(crash_of));
                (severity, names)
            }
            Kind::Kill | Kind::Restart { .. } => (Severity::Crash, of_roles("crash of")),
            Kind::PowerLoss => special("power loss on"),
            Kind::NewAddress => special("new address of"),
            Kind::DiskFull => special("full disk on"),
            Kind::DiskLie => special("fake sync on"),
            Kind::DiskWipe { .. } => special("wiped disk on"),
            Kind::DiskCorrupt { .. } => special("corrupt disk on"),
            Kind::Restore(_) => special("restored disk on"),
            Kind::ClockJump { .. } | Kind::ClockDrift { .. } => special("wrong clock on"),
            Kind::Surge { .. } => (Severity::Special, ["load surge".to_string()].into()),
            Kind::DnsMissing => special("missing DNS name of"),
            Kind::Admin { command, .. } => {
                (Severity::Special, [format!("command {command}")].into())
            }
            Kind::Typo { key, .. } => (Severity::Special, [format!("misconfigured {key}")].into()),
            Kind::Stop
            | Kind::Freeze
            | Kind::Silence
            | Kind::Cut(_)
            | Kind::Flap { .. }
            | Kind::Swizzle { .. }
            | Kind::Partition(_)
            | Kind::Impair { .. }
            | Kind::Intercept { .. }
            | Kind::Slow { .. }
            | Kind::DiskStall => {
                (Severity::Timing, ["partition, pause or delay".to_string()].into())
            }
        };
        (!class.1.is_empty()).then_some(class)
    });
    classes.collect()
}

fn crash_of(role: &str) -> String {
    format!("crash of {role}")
}

/// The roles that a kill affects although their supervisor starts them again.
fn restarted_roles<'a>(
    fault: &Fault,
    injection: &Injection,
    design: &'a Session,
) -> impl Iterator<Item = &'a str> {
    let is_kill = fault.kind == Kind::Kill;
    design.affected_roles(injection).into_iter().filter(move |role| {
        let mut all = design.scenario().topology.processes.iter();
        is_kill && all.any(|process| process.role == *role && process.restart != Restart::None)
    })
}

/// The names from [`classify`] that would mislead a reader. Accepted findings may still use them.
pub(super) fn incidental_needs(
    plan: &[Fault],
    run: &CheckedRun,
    design: &Session,
) -> BTreeSet<String> {
    let processes = &design.scenario().topology.processes;
    let is_helper = |role: &&str| processes.iter().all(|process| process.role != *role);
    let mut names = BTreeSet::new();
    for ((injection, fault), class) in run.outcomes_of(plan).zip(classify(plan, run, design)) {
        let restarted = restarted_roles(fault, injection, design);
        names.extend(restarted.map(|role| format!("{PERMANENT} {role}")));
        for role in design.affected_roles(injection).into_iter().filter(is_helper) {
            let own = class.iter().flat_map(|(_, own)| own);
            names.extend(own.filter(|name| name.rsplit(' ').next() == Some(role)).cloned());
        }
    }
    names
}

/// The number of values of `attempt` for which [`milder`] differs.
pub(super) const SUBSTITUTES: u32 = 3;

/// A less severe fault to try in place of `fault`, or `None` to try without it. A power loss, for
/// example, often matters only because it stops a process.
pub(super) fn milder(fault: &Fault, attempt: u32) -> Option<Fault> {
    let (kind, until) = match (attempt, &fault.kind, fault.until.clone()) {
        (0, _, _) | (_, _, End::Tolerated | End::Never | End::Act) => return None,
        (2, Kind::PowerLoss, End::After(down)) => (Kind::Kill, End::After(down + BOOT_TIME)),
        (2, Kind::DiskFull, until) => (Kind::DiskStall, until),
        (_, Kind::PowerLoss | Kind::DiskFull | Kind::DiskWipe { .. }, until) => (Kind::Kill, until),
        (1, Kind::NewAddress, until) => (Kind::Silence, until),
        (_, Kind::NewAddress, until) => (Kind::Kill, until),
        _ => return None,
    };
    Some(Fault { kind, until, ..fault.clone() })
}
