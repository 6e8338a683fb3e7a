//! Plan: one fault as someone wrote it: whom it strikes, when, until when (`kind`: what it does).
//!
//! Here: the data, names unresolved. Who answers to a name is found when the fault strikes.
//! Never here: ids, hosts' states, a system's word.
//! Modelled on: Jepsen's nemesis operations; DESIGN 3.6, triggers and targets.

use super::kind::Kind;
use crate::engine::time::SimDuration;
use crate::history::{NoteName, Role};

/// One planned fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Unique in a plan: reports name it, draws are addressed by it.
    pub name: String,
    /// What is done.
    pub kind: Kind,
    /// To whom. Bound when the fault strikes; the heal goes to the same.
    pub target: Target,
    /// When.
    pub when: When,
    /// Until when.
    pub until: End,
    /// How long the fault waits for a target that nobody is, once it is due.
    pub give_up: SimDuration,
}

/// A set of processes or hosts that a name stands for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    /// Those that a registered selector finds in the history: `active-namenode`.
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
    /// The same of the region in which a site lies, whatever it is called.
    RegionOf(String),
    /// Every host that depends on one feed of power, chiller or switch.
    Domain(String),
    /// The processes of a role on the hosts of others: `sshd@active-namenode`.
    Beside {
        /// Which role or selector; or [`Group::SERVERS`].
        role: String,
        /// Beside whom.
        whom: Box<Group>,
    },
    /// Whoever set the fault off.
    Actor,
    /// All hosts on which a daemon runs: clients elsewhere live to tell what is lost.
    Servers,
    /// All hosts.
    Everything,
}

impl Group {
    /// As it is written: all daemons, and no client. `servers@rack:a` are those of one rack.
    pub const SERVERS: &str = "servers";
}

/// Whom a fault strikes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// Out of these.
    pub of: Group,
    /// Which ones, if a selector finds several.
    pub pick: Pick,
}

/// Which of several that a selector finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pick {
    /// The one whose claim is newest; of several clusters, in the first that has one.
    Newest,
    /// The one whose claim is oldest, likewise.
    Oldest,
    /// The one that the topology names first: of several clusters, that of the first.
    First,
    /// All of them.
    All,
}

/// When a fault strikes or ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct When {
    /// What must have happened.
    pub trigger: Trigger,
    /// In which part of the scenario's clock a trigger looks out for it.
    pub window: Window,
    /// How long after it.
    pub after: SimDuration,
    /// And so much later at most: drawn, once for all that say the same.
    pub within: SimDuration,
}

/// A part of the scenario's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Window {
    /// What happened before does not count.
    pub since: SimDuration,
    /// If it has not happened by then, it never will; none: there is no such time.
    pub before: Option<SimDuration>,
}

/// What sets a fault off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// The end of the warm-up; with [`When::after`] a time of the scenario's clock.
    Clock,
    /// Every other fault of the plan is over, but for those that wait for the same.
    OthersOver,
    /// The n-th passage of a mark after the warm-up.
    Mark {
        /// Its registered name.
        mark: String,
        /// Counted from 1.
        nth: u32,
        /// By whom; anybody if nothing is said.
        by: Option<Group>,
    },
    /// A crash point: in the step in which the target itself passes a mark.
    Step {
        /// The mark's registered name.
        mark: String,
        /// The n-th passage after the warm-up, counted from 1.
        nth: u32,
        /// So many further effects of the step happen first.
        effects: u32,
    },
    /// The n-th time after the warm-up that a process takes a role.
    RoleClaimed {
        /// Which role.
        role: Role,
        /// Counted from 1.
        nth: u32,
        /// By whom; anybody if nothing is said.
        by: Option<Group>,
    },
    /// The n-th time after the warm-up that a process gives a role up, or ends in it.
    RoleLost {
        /// Which role.
        role: Role,
        /// Counted from 1.
        nth: u32,
        /// By whom; anybody if nothing is said.
        by: Option<Group>,
    },
    /// The n-th note of a name after the warm-up.
    Noted {
        /// Its registered name.
        note: NoteName,
        /// Counted from 1.
        nth: u32,
        /// By whom; anybody if nothing is said.
        by: Option<Group>,
    },
}

/// When a fault is over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// A span after it struck.
    After(SimDuration),
    /// On a trigger after it struck; when its window closes at the latest.
    On(When),
    /// Never, and someone said so.
    Never,
    /// Never, and the design is meant to bear it: what must come right after the last heal must do
    /// so while it lasts.
    Tolerated,
    /// It is an act, with nothing to heal.
    Act,
}

impl Fault {
    /// Whether it injures nobody but brings a design up: an operator's command at the clock's zero.
    pub fn brings_up(&self) -> bool {
        let at_zero = self.when == When::at(SimDuration::ZERO);
        at_zero && matches!(self.kind, Kind::Admin { .. })
    }

    /// Whether it is what other faults strike under: daemons are looked after, or all is slow.
    pub fn is_climate(&self) -> bool {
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
    /// The same, at its n-th occurrence.
    #[must_use]
    pub fn nth(self, count: u32) -> Trigger {
        match self {
            Trigger::Clock => Trigger::Clock,
            Trigger::OthersOver => Trigger::OthersOver,
            Trigger::Mark { mark, by, .. } => Trigger::Mark { mark, nth: count, by },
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
            Trigger::Mark { nth, .. }
            | Trigger::Step { nth, .. }
            | Trigger::RoleClaimed { nth, .. }
            | Trigger::RoleLost { nth, .. }
            | Trigger::Noted { nth, .. } => *nth,
        }
    }

    /// By whom.
    pub const fn by(&self) -> Option<&Group> {
        match self {
            Trigger::Clock | Trigger::OthersOver | Trigger::Step { .. } => None,
            Trigger::Mark { by, .. }
            | Trigger::RoleClaimed { by, .. }
            | Trigger::RoleLost { by, .. }
            | Trigger::Noted { by, .. } => by.as_ref(),
        }
    }
}
