//! A planned fault: its kind, target, trigger and end, like a Jepsen nemesis operation.
//!
//! Names stay unresolved until the fault is injected.

use hadr_core::engine::time::SimDuration;
use hadr_core::history::{EventName, Role};

use super::kind::Kind;

/// One planned fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Unique within a plan. Appears in reports and seeds the fault's random values.
    pub name: String,
    pub kind: Kind,
    /// Resolved at injection. Healing applies to the same processes or hosts.
    pub target: Target,
    /// When the fault is injected.
    pub when: When,
    /// When the fault ends.
    pub until: End,
    /// How long a due fault waits for its target to match.
    pub give_up: SimDuration,
}

/// A named set of processes or hosts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    /// The processes matched by a registered selector, such as `active-namenode`.
    Selector(String),
    /// Every process of a role: `journalnode`.
    Role(String),
    /// One process: `nn1`.
    Process(String),
    /// One host.
    Host(String),
    /// Every host of a rack.
    Rack(String),
    /// Every host of a site.
    Site(String),
    /// Every host of every site of a region.
    Region(String),
    /// Every host in the region that contains the named site.
    RegionOf(String),
    /// Every host in a failure domain, such as a power feed, chiller or switch.
    Domain(String),
    /// The processes of a role that share hosts with another group: `sshd@active-namenode`.
    Beside {
        /// A role, a selector or [`Group::SERVERS`].
        role: String,
        /// The group whose hosts are searched.
        whom: Box<Group>,
    },
    /// The process that fired the fault's trigger.
    Actor,
    /// All hosts that run a daemon. Clients on other hosts survive to audit the loss.
    Servers,
    /// All hosts.
    Everything,
}

impl Group {
    /// The pseudo-role of all daemons, excluding clients. `servers@rack:a` selects those in one
    /// rack.
    pub const SERVERS: &str = "servers";
}

/// The processes or hosts that a fault affects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The candidates.
    pub of: Group,
    /// Applies if a selector matches several processes.
    pub pick: Pick,
}

/// How to choose among a selector's matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pick {
    /// The most recent claimant, in the first cluster that has a match.
    Newest,
    /// The earliest claimant, in the first cluster that has a match.
    Oldest,
    /// The first match in topology order.
    First,
    /// All of them.
    All,
}

/// When a fault starts or ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct When {
    /// The event to wait for.
    pub trigger: Trigger,
    /// The interval in which the trigger is armed.
    pub window: Window,
    /// Delay after the trigger.
    pub after: SimDuration,
    /// Maximum additional random delay. Faults with the same value share one sample.
    pub within: SimDuration,
}

/// An interval on the scenario's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Window {
    /// Earlier events are ignored.
    pub since: SimDuration,
    /// The deadline after which the trigger can no longer fire, if any.
    pub before: Option<SimDuration>,
}

/// An event that starts or ends a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// The end of the warm-up, so that [`When::after`] is a time on the scenario's clock.
    Clock,
    /// All other faults have ended, except those with this same trigger.
    OthersOver,
    /// The n-th hit of a tracepoint after the warm-up.
    Tracepoint {
        /// Its registered name.
        mark: String,
        /// Counted from 1.
        nth: u32,
        /// Restricts the trigger to these processes.
        by: Option<Group>,
    },
    /// A crash point: fires within the step in which the target hits a tracepoint.
    Step {
        /// The tracepoint's registered name.
        mark: String,
        /// The n-th hit after the warm-up, counted from 1.
        nth: u32,
        /// Number of further effects that the step performs before the crash.
        effects: u32,
    },
    /// The n-th time after the warm-up that a process takes a role.
    RoleClaimed {
        role: Role,
        /// Counted from 1.
        nth: u32,
        /// Restricts the trigger to these processes.
        by: Option<Group>,
    },
    /// The n-th time after the warm-up that a process loses a role, including by exiting.
    RoleLost {
        role: Role,
        /// Counted from 1.
        nth: u32,
        /// Restricts the trigger to these processes.
        by: Option<Group>,
    },
    /// The n-th occurrence of a named event after the warm-up.
    Noted {
        /// Its registered name.
        note: EventName,
        /// Counted from 1.
        nth: u32,
        /// Restricts the trigger to these processes.
        by: Option<Group>,
    },
}

/// When a fault ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// A fixed time after injection.
    After(SimDuration),
    /// When a trigger fires after injection, or at the latest when its window closes.
    On(When),
    /// Explicitly permanent.
    Never,
    /// Permanent, and the design must tolerate it: recovery properties are checked while it
    /// persists.
    Tolerated,
    /// A one-shot action with nothing to revert.
    Act,
}

impl Fault {
    /// Whether this is cluster setup rather than a failure: an operator command at time zero.
    pub fn is_setup(&self) -> bool {
        let at_zero = self.when == When::at(SimDuration::ZERO);
        at_zero && matches!(self.kind, Kind::Admin { .. })
    }

    /// Whether this is a background condition for other faults: supervision or a cluster-wide
    /// slowdown.
    pub fn is_background(&self) -> bool {
        let slows = matches!(self.kind, Kind::Slow { .. } | Kind::Impair { .. });
        self.kind == Kind::Supervise || slows && self.target.of == Group::Everything
    }

    /// Every group that the fault names.
    pub fn groups(&self) -> Vec<&Group> {
        let mut groups = vec![&self.target.of];
        groups.extend(self.kind.groups());
        groups.extend(self.when.trigger.by());
        if let End::On(when) = &self.until {
            groups.extend(when.trigger.by());
        }
        groups
    }
}

impl When {
    /// A time of the scenario's clock.
    pub fn at(after: SimDuration) -> When {
        let (trigger, window) = (Trigger::Clock, Window::default());
        When { trigger, window, after, within: SimDuration::ZERO }
    }
}

impl Trigger {
    /// Sets which occurrence fires the trigger.
    #[must_use]
    pub fn nth(self, count: u32) -> Trigger {
        match self {
            Trigger::Clock => Trigger::Clock,
            Trigger::OthersOver => Trigger::OthersOver,
            Trigger::Tracepoint { mark, by, .. } => Trigger::Tracepoint { mark, nth: count, by },
            Trigger::Step { mark, effects, .. } => Trigger::Step { mark, nth: count, effects },
            Trigger::RoleClaimed { role, by, .. } => Trigger::RoleClaimed { role, nth: count, by },
            Trigger::RoleLost { role, by, .. } => Trigger::RoleLost { role, nth: count, by },
            Trigger::Noted { note, by, .. } => Trigger::Noted { note, nth: count, by },
        }
    }

    /// Which occurrence it waits for.
    pub const fn count(&self) -> u32 {
        match self {
            Trigger::Clock | Trigger::OthersOver => 1,
            Trigger::Tracepoint { nth, .. }
            | Trigger::Step { nth, .. }
            | Trigger::RoleClaimed { nth, .. }
            | Trigger::RoleLost { nth, .. }
            | Trigger::Noted { nth, .. } => *nth,
        }
    }

    /// Returns the group to which the trigger is restricted.
    pub const fn by(&self) -> Option<&Group> {
        match self {
            Trigger::Clock | Trigger::OthersOver | Trigger::Step { .. } => None,
            Trigger::Tracepoint { by, .. }
            | Trigger::RoleClaimed { by, .. }
            | Trigger::RoleLost { by, .. }
            | Trigger::Noted { by, .. } => by.as_ref(),
        }
    }
}
