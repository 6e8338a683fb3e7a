//! The outcome of each planned fault. A fault that was not injected is always reported, with the
//! reason.

use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::time::SimTime;

/// A planned fault and its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Injection {
    /// Index in the fault plan.
    pub fault: usize,
    /// Whether and where it was injected.
    pub fate: InjectionOutcome,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InjectionOutcome {
    /// The fault was injected.
    Struck {
        /// Injection time.
        at: SimTime,
        /// Affected processes. Empty for a host fault.
        processes: Vec<ProcessId>,
        /// Affected hosts. Empty for a process fault.
        hosts: Vec<HostId>,
        /// End time, or `None` if the fault outlasted the run.
        until: Option<SimTime>,
    },
    /// The fault was not injected, so the run did not test it.
    NeverStruck(SkipReason),
}

/// Why a planned fault was not injected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SkipReason {
    /// The trigger never fired.
    NoTrigger,
    /// Nothing matched the target before the timeout.
    NoTarget,
    /// The message to intercept was never sent.
    NoMessage,
    /// The backup to restore had not been taken yet.
    NoCopy,
    /// The restore source matched no other process with compatible files.
    NoSource,
    /// The target matched too few hosts for the partition shape.
    TooFew,
    /// There is no host on the other side of the network fault.
    NoOther,
    /// Its target keeps no files of that kind.
    NoFiles,
    /// The target does not read the misconfigured key.
    NoKey,
    /// No workload client runs on the target.
    NoUsers,
    /// Its command does not take these arguments.
    Refused,
    /// No process was available to run the command.
    NoServant,
    /// The target was already in that state, for example dead.
    NoEffect,
}

impl SkipReason {
    /// Returns the message shown to users.
    pub const fn phrase(self) -> &'static str {
        match self {
            SkipReason::NoTrigger => "its trigger never fired",
            SkipReason::NoTarget => {
                "no process or host matched `target` before `target_timeout` expired"
            }
            SkipReason::NoMessage => "the message to intercept was never sent",
            SkipReason::NoCopy => "the backup to restore had not been taken yet",
            SkipReason::NoSource => {
                "`from` matches no other process with files that the target can use"
            }
            SkipReason::TooFew => "`target` matched too few hosts for this partition shape",
            SkipReason::NoOther => "there is no host on the other side of the network fault",
            SkipReason::NoFiles => "the target has no files of that kind",
            SkipReason::NoKey => "the target does not read that configuration key",
            SkipReason::NoUsers => "no workload client runs on the target",
            SkipReason::Refused => "the command rejected its arguments; see `hadr list commands`",
            SkipReason::NoServant => "no process was available to run the command",
            SkipReason::NoEffect => "the target was already in that state",
        }
    }
}
