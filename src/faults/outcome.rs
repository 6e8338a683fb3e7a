//! Outcome: what became of each planned fault.
//!
//! Here: who was struck, when, until when; or why nobody was.
//! Never here: what it did to a service.
//! Modelled on: ARCHITECTURE, absence 9: no attempt to injure goes unreported.

use crate::engine::id::{HostId, ProcessId};
use crate::engine::time::SimTime;

/// A planned fault and its fate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Injury {
    /// Its place in the plan.
    pub fault: usize,
    /// What became of it.
    pub fate: Fate,
}

/// What became of a planned fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It struck.
    Struck {
        /// When.
        at: SimTime,
        /// Which processes; empty for a kind that strikes hosts.
        processes: Vec<ProcessId>,
        /// Which hosts; empty for a kind that strikes processes.
        hosts: Vec<HostId>,
        /// When it was over; none: not before the end of the run.
        until: Option<SimTime>,
    },
    /// It never struck: the run proves nothing about it.
    NeverStruck(Unstruck),
}

/// Why a planned fault never struck.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unstruck {
    /// Its trigger never came.
    NoTrigger,
    /// It was due, and until it gave up nobody answered to its target.
    NoTarget,
    /// It lay in wait for a message that never passed.
    NoMessage,
    /// It restores a copy that had not been taken yet.
    NoCopy,
    /// It restores from nobody else, or from files of another kind of daemon.
    NoSource,
    /// Too few answered to its target to be parted like that.
    TooFew,
    /// Nobody is on the other side of it.
    NoOther,
    /// Its target keeps no files of that kind.
    NoFiles,
    /// Its target does not read the key that is mistyped.
    NoKey,
    /// No client of a workload is there.
    NoUsers,
    /// Its command does not take these arguments.
    Refused,
    /// Nobody is there to carry its command out.
    NoServant,
    /// Its target could not take it: the process was dead already, say.
    NoEffect,
}

impl Unstruck {
    /// As printed.
    pub const fn phrase(self) -> &'static str {
        match self {
            Unstruck::NoTrigger => "its trigger never fired",
            Unstruck::NoTarget => {
                "no process or host matched `target` before `target_timeout` expired"
            }
            Unstruck::NoMessage => "the message to intercept was never sent",
            Unstruck::NoCopy => "the backup to restore had not been taken yet",
            Unstruck::NoSource => {
                "`from` matches no other process with files that the target can use"
            }
            Unstruck::TooFew => "`target` matched too few hosts for this partition shape",
            Unstruck::NoOther => "there is no host on the other side of the network fault",
            Unstruck::NoFiles => "the target has no files of that kind",
            Unstruck::NoKey => "the target does not read that configuration key",
            Unstruck::NoUsers => "no workload client runs on the target",
            Unstruck::Refused => "the command rejected its arguments; see `hadr list commands`",
            Unstruck::NoServant => "no process was available to run the command",
            Unstruck::NoEffect => "the target was already in that state",
        }
    }
}
