//! Declares which faults each model responds to, and warns about the others.
//!
//! The engine can inject any fault into any process. If the model lacks the mechanism through which
//! the fault harms the real system, the run passes without having tested anything.

pub(crate) mod common;
#[cfg(test)]
mod tests;

use hadr_core::model::Registry;
use hadr_faults::{Fault, Kind};
use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;

use crate::INTEGRATIONS;
use crate::simplifications::Plan;

/// Faults that act through the same mechanism.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Family {
    Crash,
    Pause,
    Network,
    Dns,
    Load,
    SlowDisk,
    FullDisk,
    LostFiles,
    Clock,
    Operator,
}

/// Each family with its name and its kinds of fault.
const FAMILIES: [(Family, &str, &[&str]); 10] = [
    (Family::Crash, "crash", &["kill", "power-loss", "restart", "new-address"]),
    (Family::Pause, "pause", &["stop", "pause", "freeze"]),
    (
        Family::Network,
        "network",
        &[
            "isolate",
            "network-partition",
            "flap",
            "swizzle",
            "partition",
            "loss",
            "duplication",
            "delay",
            "throttle",
            "message-late",
            "message-lost",
        ],
    ),
    (Family::Dns, "dns", &["dns-missing"]),
    (Family::Load, "load", &["cpu-slow", "surge"]),
    (Family::SlowDisk, "slow-disk", &["disk-slow", "disk-stall"]),
    (Family::FullDisk, "full-disk", &["disk-full"]),
    (Family::LostFiles, "lost-files", &["disk-wipe", "disk-corrupt", "disk-fake-sync", "restore"]),
    (Family::Clock, "clock", &["clock-jump", "clock-drift"]),
    (Family::Operator, "operator", &["admin", "supervise", "misconfigure"]),
];

impl Family {
    fn of(kind: &str) -> Option<Family> {
        FAMILIES.iter().find(|(.., kinds)| kinds.contains(&kind)).map(|(family, ..)| *family)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Coverage {
    Modelled,
    /// Why the real system is unaffected.
    Harmless(&'static str),
    /// What the real system does and the model does not.
    NotModelled(&'static str),
}

/// Limits an exception to some of a family's faults.
#[derive(Clone, Copy)]
pub(crate) struct Condition {
    pub(crate) text: &'static str,
    pub(crate) holds: fn(&Plan<'_>, &Fault, &ProcessSpec) -> bool,
}

pub(crate) struct Exception {
    roles: &'static [&'static str],
    families: &'static [Family],
    condition: Option<Condition>,
    coverage: Coverage,
}

pub(crate) struct Declaration {
    /// For the system's daemons. Names each family once.
    pub(crate) defaults: &'static [(&'static [Family], Coverage)],
    /// The first that applies replaces the default.
    pub(crate) exceptions: &'static [Exception],
}

impl Declaration {
    fn default_for(&self, family: Family) -> Option<Coverage> {
        let found = self.defaults.iter().find(|(families, _)| families.contains(&family));
        found.map(|(_, coverage)| *coverage)
    }
}

/// `None` for a system that a user of the library registered.
fn coverage(plan: &Plan<'_>, fault: &Fault, process: &ProcessSpec) -> Option<Coverage> {
    let role = process.built_by.as_str();
    let family = Family::of(fault.kind.name())?;
    let system = plan.registry.system_of(role)?.name;
    let declared = &INTEGRATIONS.iter().find(|one| one.system.name == system)?.coverage;

    let exception = declared.exceptions.iter().find(|one| {
        one.roles.contains(&role)
            && one.families.contains(&family)
            && one.condition.is_none_or(|condition| (condition.holds)(plan, fault, process))
    });
    exception.map(|one| one.coverage).or_else(|| declared.default_for(family))
}

/// A surge is injected into clients, but it is their servers that may be overloaded.
fn affects(plan: &Plan<'_>, fault: &Fault, daemon: &ProcessSpec) -> bool {
    let Kind::Surge { .. } = fault.kind else { return plan.hits(fault, daemon) };
    let system = |of: &ProcessSpec| plan.registry.system_of(&of.built_by).map(|it| it.name);
    let mut clients = plan.processes().filter(|process| process.load.is_some());
    clients.any(|client| system(client) == system(daemon) && plan.hits(fault, client))
}

/// Returns a warning for each missing mechanism that a planned fault would trigger.
pub(crate) fn warnings(scenario: &Scenario) -> Vec<String> {
    let plan = Plan::of(scenario);
    let mut found: Vec<((&str, &str), Vec<&str>)> = Vec::new();
    for daemon in plan.processes().filter(|process| process.load.is_none()) {
        let by_faults = scenario.faults.iter().filter_map(|fault| {
            let Coverage::NotModelled(effect) = coverage(&plan, fault, daemon)? else {
                return None;
            };
            let kind = fault.kind.name();
            affects(&plan, fault, daemon).then_some((kind, effect))
        });

        for gap in by_faults {
            let role = daemon.built_by.as_str();
            match found.iter_mut().find(|(known, _)| *known == gap) {
                Some((_, roles)) if roles.contains(&role) => {}
                Some((_, roles)) => roles.push(role),
                None => found.push((gap, vec![role])),
            }
        }
    }

    let lines = found.into_iter().map(|((cause, effect), roles)| {
        format!("not modelled for {cause} of {}: {effect}", roles.join(", "))
    });
    lines.collect()
}

/// The system, family, roles, coverage and reason of each entry. Exceptions follow their default.
pub fn rows(registry: &Registry) -> Vec<[String; 5]> {
    let is_registered = |name| registry.systems().iter().any(|it| it.name == name);
    let mut rows = Vec::new();
    for integration in INTEGRATIONS.iter().filter(|one| is_registered(one.system.name)) {
        let declared = &integration.coverage;
        for (family, name, _) in FAMILIES {
            let default = declared.default_for(family).map(|coverage| ("*", None, coverage));
            let exceptions = declared.exceptions.iter().filter(|it| it.families.contains(&family));
            let exceptions = exceptions
                .flat_map(|it| it.roles.iter().map(|role| (*role, it.condition, it.coverage)));

            for (role, condition, coverage) in default.into_iter().chain(exceptions) {
                let (label, reason) = match coverage {
                    Coverage::Modelled => ("modelled", ""),
                    Coverage::Harmless(reason) => ("harmless", reason),
                    Coverage::NotModelled(effect) => ("not modelled", effect),
                };
                let condition = condition.map(|it| format!("{}: ", it.text)).unwrap_or_default();
                rows.push(
                    [integration.system.name, name, role, label, &(condition + reason)]
                        .map(String::from),
                );
            }
        }
    }
    rows
}

/// The name of each family and its kinds of fault.
pub fn families() -> impl Iterator<Item = [String; 2]> {
    FAMILIES.into_iter().map(|(_, name, kinds)| [name.to_string(), kinds.join(", ")])
}
