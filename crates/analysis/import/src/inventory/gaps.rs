//! A guess about servers: how many, on which hosts, and why. Each system's `gaps.rs` lists its own.

use Hosts::{AfterProcess, Beside, Numbered};

/// Where assumed servers run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Hosts {
    /// On new hosts, whose names are this and a number.
    Numbered(&'static str),
    /// On a new host of this name.
    Single(&'static str),
    /// On new hosts that are named after the processes.
    AfterProcess,
    /// One on each host that runs this role.
    Beside(&'static str),
}

/// A kind of gap in the files, and how it is filled.
pub struct Gap {
    pub count: usize,
    pub hosts: Hosts,
    /// Whether stated servers are padded to `count`. Otherwise any of them closes the gap.
    pub(super) is_padded: bool,
    /// Whether the server is as certain as the one beside which it runs.
    pub(super) is_companion: bool,
    /// Whether the files do not describe the server's system at all.
    pub(super) is_support: bool,
    pub(super) reason: &'static str,
}

pub const fn all(count: usize, hosts: Hosts) -> Gap {
    Gap { count, hosts, is_padded: false, is_companion: false, is_support: false, reason: "" }
}

pub const fn up_to(count: usize, hosts: Hosts) -> Gap {
    Gap { is_padded: true, ..all(count, hosts) }
}

pub const fn beside(role: &'static str) -> Gap {
    up_to(0, Beside(role))
}

pub const fn companion(role: &'static str) -> Gap {
    Gap { is_companion: true, ..beside(role) }
}

impl Gap {
    pub const fn supporting(self) -> Gap {
        Gap { is_support: true, ..self }
    }

    pub const fn because(self, reason: &'static str) -> Gap {
        Gap { reason, ..self }
    }
}

/// Why some workers of a large cluster are left out.
pub const SAMPLED: &str = "more of them would not change a failover";

pub(crate) const LOCK_STORE: Gap = up_to(3, Numbered("unknown-lock"))
    .because("no file lists all servers that hold Patroni's lock");
/// For a role whose servers only the user's inventory file lists.
pub(super) const UNLISTED: Gap = up_to(0, AfterProcess);
