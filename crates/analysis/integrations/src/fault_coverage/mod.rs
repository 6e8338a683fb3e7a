//! Declares which faults each model responds to, and leaves verdicts on the others open.
//!
//! The engine can inject any fault into any process. If the model lacks the mechanism through which
//! the fault harms the real system, the run has not tested it.

pub(crate) mod common;
#[cfg(test)]
mod tests;

use hadr_core::model::Registry;
use hadr_faults::{Fault, Kind};
use hadr_recovery::undecided::PossibleLimit;
use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;
use hadr_text::{Phrase, StaticPhrase, phrase};

use crate::INTEGRATIONS;
use crate::simplifications::{DRILL, Limit, Plan};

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
    /// What the real system does and the model does not. It can lengthen an outage.
    NotModelled(StaticPhrase),
    /// The same for an effect that loses writes.
    HidesLoss(StaticPhrase),
    /// The same for an effect that can only improve a result.
    Pessimistic(StaticPhrase),
}

impl Coverage {
    const fn missing_effect(self) -> Option<StaticPhrase> {
        match self {
            Self::Modelled | Self::Harmless(_) => None,
            Self::NotModelled(effect) | Self::HidesLoss(effect) | Self::Pessimistic(effect) => {
                Some(effect)
            }
        }
    }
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

/// A mechanism that some roles lack, and that a planned fault would trigger.
struct Omission<'a> {
    fault: &'a Fault,
    coverage: Coverage,
    effect: StaticPhrase,
    roles: Vec<&'a str>,
}

impl Omission<'_> {
    fn text(&self) -> Phrase {
        let (cause, roles, effect) = (self.fault.kind.name(), self.roles.join(", "), self.effect);
        match matches!(self.coverage, Coverage::Pessimistic(_)) {
            true => phrase!(
                "recovery may be faster than shown after {cause} on {roles}: {effect}",
                "{roles} 发生 {cause} 故障后，实际恢复可能比本结果更快：{effect}",
                effect,
            ),
            false => phrase!(
                "the results may be optimistic for {cause} on {roles}: {effect}",
                "对于 {roles} 的 {cause} 故障，本结果可能偏乐观：{effect}",
                effect,
            ),
        }
    }
}

fn daemons<'a>(plan: &Plan<'a>) -> impl Iterator<Item = &'a ProcessSpec> {
    plan.processes().filter(|process| process.load.is_none())
}

fn omissions<'a>(plan: &Plan<'a>) -> Vec<Omission<'a>> {
    let mut found: Vec<Omission<'a>> = Vec::new();
    for daemon in daemons(plan) {
        for fault in &plan.scenario.faults {
            let Some(coverage) = coverage(plan, fault, daemon) else { continue };
            let effect = coverage.missing_effect().filter(|_| affects(plan, fault, daemon));
            let Some(effect) = effect else { continue };

            let role = daemon.built_by.as_str();
            let is_same = |known: &&mut Omission<'a>| {
                (known.fault.kind.name(), known.effect) == (fault.kind.name(), effect)
            };
            match found.iter_mut().find(is_same) {
                Some(known) if known.roles.contains(&role) => {}
                Some(known) => known.roles.push(role),
                None => found.push(Omission { fault, coverage, effect, roles: vec![role] }),
            }
        }
    }
    found
}

/// Returns a warning for each missing mechanism that a planned fault would trigger.
pub fn warnings(scenario: &Scenario) -> Vec<Phrase> {
    omissions(&Plan::of(scenario)).iter().map(Omission::text).collect()
}

/// The warnings about mechanisms that could only improve a result.
pub fn pessimistic_warnings(scenario: &Scenario) -> Vec<Phrase> {
    let all = omissions(&Plan::of(scenario));
    let pessimistic = all.iter().filter(|it| matches!(it.coverage, Coverage::Pessimistic(_)));
    pessimistic.map(Omission::text).collect()
}

/// Load reaches every daemon of a system or a host. It has been tested if the model has the queue
/// of one of them, as every design has daemons whose CPU time is not simulated.
fn is_tested_load(plan: &Plan<'_>, fault: &Fault) -> bool {
    let queues = |daemon| {
        coverage(plan, fault, daemon) == Some(Coverage::Modelled) && affects(plan, fault, daemon)
    };
    Family::of(fault.kind.name()) == Some(Family::Load) && daemons(plan).any(queues)
}

/// The missing mechanisms that could hide a longer outage or a loss.
pub(crate) fn limits(plan: &Plan<'_>) -> Vec<PossibleLimit> {
    let untested = omissions(plan).into_iter().filter(|it| !is_tested_load(plan, it.fault));
    Vec::from_iter(untested.flat_map(|omission| match omission.coverage {
        Coverage::NotModelled(_) => Limit::on_rto(DRILL).possible(plan, &omission.text()),
        Coverage::HidesLoss(_) => Limit::on_rpo(DRILL).possible(plan, &omission.text()),
        Coverage::Modelled | Coverage::Harmless(_) | Coverage::Pessimistic(_) => Vec::new(),
    }))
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
                    Coverage::NotModelled(effect)
                    | Coverage::HidesLoss(effect)
                    | Coverage::Pessimistic(effect) => ("not modelled", effect.english),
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
