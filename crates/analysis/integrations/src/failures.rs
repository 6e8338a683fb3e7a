//! Describes the standard failures that a system declares for `hadr assess`.

use hadr_check::Fault;
use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;
use hadr_text::StaticPhrase;

use crate::graph::Kind;

pub(crate) const CRASH: Action = Action::Lasting("kill");
pub const HANG: Action = Action::Lasting("stop");
pub const HOST: Action = Action::Lasting("power-loss");
pub(crate) const PARTITION: Action = Action::Partition { from: &[], except: None };

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// A kind of fault, which lasts until a repair.
    Lasting(&'static str),
    /// Stops a process for this many seconds.
    Pause(u64),
    /// Cuts the target off for three minutes. An empty `from` means all other hosts.
    Partition { from: &'static [&'static str], except: Option<&'static str> },
}

/// What a failure hits in one cluster.
pub enum Victim {
    /// The first match of a selector.
    Selected(&'static str),
    /// A host, rack, domain or site, and its name.
    Place(Kind, String),
}

impl Action {
    /// The fault, which begins 10 s after the warm-up.
    pub fn on(self, victim: &Victim) -> Fault {
        let fault = match self {
            Action::Lasting(kind) => Fault::new(kind).with("until", "never"),
            Action::Pause(seconds) => Fault::new("stop").with("for", format!("{seconds}s")),
            Action::Partition { from, except } => partition(from, except).with("for", "3m"),
        };
        let aimed = match victim {
            Victim::Selected(selector) => fault.with("target", *selector).with("pick", "first"),
            Victim::Place(kind, name) => fault.with("target", format!("{}:{name}", kind.noun())),
        };
        aimed.with("at", "10s")
    }
}

fn partition(from: &[&str], except: Option<&str>) -> Fault {
    let fault = Fault::new("network-partition");
    let fault = match from {
        [] => fault,
        [peers] => fault.with("from", *peers),
        _ => fault.with_list("from", from),
    };
    match except {
        Some(spared) => fault.with("except", spared),
        None => fault,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Selector(&'static str),
    FirstHost,
    LastHost,
}

/// A failure that is tried on every cluster with a process of `role`.
pub struct Failure {
    /// Its position in reports, among the failures of all systems.
    pub rank: u16,
    pub name: StaticPhrase,
    pub role: &'static str,
    unless_role: Option<&'static str>,
    target: Target,
    pub action: Action,
}

impl Failure {
    pub(crate) const fn new(
        rank: u16,
        name: StaticPhrase,
        role: &'static str,
        selector: &'static str,
        action: Action,
    ) -> Failure {
        Failure { rank, name, role, unless_role: None, target: Target::Selector(selector), action }
    }

    /// The loss of the host of the role's first daemon.
    pub(crate) const fn host_of(rank: u16, name: StaticPhrase, role: &'static str) -> Failure {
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

    /// Whether this failure kills the daemon that `other` is aimed at.
    pub fn is_crash_of(&self, other: &Failure) -> bool {
        self.action == CRASH && (self.role, self.target) == (other.role, other.target)
    }

    /// `None` if the failure does not apply.
    pub fn victim_in(&self, scenario: &Scenario) -> Option<Victim> {
        if self
            .unless_role
            .is_some_and(|role| scenario.topology.processes.iter().any(|one| one.role == role))
        {
            return None;
        }

        let mut daemons = scenario.topology.processes.iter().filter(|one| one.role == self.role);
        let host = |daemon: &ProcessSpec| {
            Victim::Place(Kind::Host, scenario.topology.hosts[daemon.host].name.clone())
        };
        match self.target {
            Target::Selector(name) => daemons.next().map(|_| Victim::Selected(name)),
            Target::FirstHost => daemons.next().map(host),
            Target::LastHost => daemons.next_back().map(host),
        }
    }
}
