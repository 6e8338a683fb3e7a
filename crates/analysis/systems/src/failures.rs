//! Describes the standard failures that a system declares for `hadr assess`.

use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::serialize::text;

use crate::graph::Kind;

pub(crate) const CRASH: Action = Action::Lasting("kill");
pub const HANG: Action = Action::Lasting("stop");
pub const HOST: Action = Action::Lasting("power-loss");
pub(crate) const PARTITION: Action = Action::Temporary(r#"kind="network-partition",for="3m""#);

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// A kind of fault, which lasts until a repair.
    Lasting(&'static str),
    /// The fields of a fault that ends by itself.
    Temporary(&'static str),
}

#[derive(Clone, Copy)]
enum Target {
    Selector(&'static str),
    FirstHost,
    LastHost,
}

/// A failure that is tried on every cluster with a process of `role`.
pub struct Failure {
    /// Its position in reports, among the failures of all systems.
    pub rank: u16,
    pub name: &'static str,
    pub role: &'static str,
    unless_role: Option<&'static str>,
    target: Target,
    pub action: Action,
}

impl Failure {
    pub(crate) const fn new(
        rank: u16,
        name: &'static str,
        role: &'static str,
        selector: &'static str,
        action: Action,
    ) -> Failure {
        Failure { rank, name, role, unless_role: None, target: Target::Selector(selector), action }
    }

    /// The loss of the host of the role's first daemon.
    pub(crate) const fn host_of(rank: u16, name: &'static str, role: &'static str) -> Failure {
        Failure { rank, name, role, unless_role: None, target: Target::FirstHost, action: HOST }
    }

    /// Hits the host of the last daemon instead.
    pub(crate) const fn last(self) -> Failure {
        Failure { target: Target::LastHost, ..self }
    }

    /// Skips clusters that have this role.
    pub(crate) const fn unless(self, role: &'static str) -> Failure {
        Failure { unless_role: Some(role), ..self }
    }

    /// The fields that name the target, if the failure applies.
    pub fn target_in(&self, scenario: &Scenario) -> Option<String> {
        if self
            .unless_role
            .is_some_and(|role| scenario.topology.processes.iter().any(|one| one.role == role))
        {
            return None;
        }

        let mut daemons = scenario.topology.processes.iter().filter(|one| one.role == self.role);
        let host =
            |daemon: &ProcessSpec| place(Kind::Host, &scenario.topology.hosts[daemon.host].name);
        match self.target {
            Target::Selector(name) => {
                daemons.next().map(|_| format!(r#"target="{name}",pick="first""#))
            }
            Target::FirstHost => daemons.next().map(host),
            Target::LastHost => daemons.next_back().map(host),
        }
    }
}

/// The field that makes a host, rack, domain or site the target of a fault.
pub fn place(kind: Kind, name: &str) -> String {
    format!("target={}", text(&format!("{}:{name}", kind.name())))
}
