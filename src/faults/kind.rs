//! Kind: what a fault does to its target.
//!
//! Here: the kinds with what each needs to know; whether one strikes hosts, whether it has an end.
//! Never here: how it is done and taken back (that is the runner), what is told of it (`phrase`).
//! Modelled on: Jepsen's nemeses, tc-netem(8), FoundationDB's swizzled clogs.

use super::plan::Group;
use crate::engine::impair::Impairment;
use crate::engine::intercept::Mishap;
use crate::engine::time::SimDuration;

/// What is done to a target. Kinds of a process, aimed at a host or at more, strike every process
/// there; kinds of a host, aimed at a process, strike the host that it runs on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// SIGKILL to a process; its kernel closes the sockets. Heal: it is started.
    Kill,
    /// SIGSTOP to a process, or a long garbage collection: its kernel still accepts. Heal: SIGCONT.
    Stop,
    /// A host's virtual machine does not run: nothing there moves, not even the kernel.
    Freeze,
    /// A host loses power and what was not synced. Heal: it boots, its processes are started.
    PowerLoss,
    /// A host's network interface is silent; its processes go on.
    Silence,
    /// A host's processes come up again under another address, as a pod does elsewhere with its
    /// volume. Others hear nothing, and until the heal they know the old address only.
    NewAddress,
    /// Packets between the target's hosts and others are dropped.
    Cut(Reach),
    /// A cut that comes and goes.
    Flap {
        /// Between whom.
        reach: Reach,
        /// How long it is cut each time.
        down: SimDuration,
        /// How long it is whole in between.
        up: SimDuration,
    },
    /// The target's hosts are cut off one by one in a drawn order, and connected in another.
    Swizzle {
        /// From whom each is.
        reach: Reach,
        /// From one to the next.
        pause: SimDuration,
    },
    /// The target's hosts lose each other; everybody else still sees them all.
    Partition(Shape),
    /// Packets between the target's hosts and others suffer.
    Impair {
        /// Between whom.
        reach: Reach,
        /// What ails them.
        by: Impairment,
    },
    /// A message of one kind that the target sends or gets has a mishap. It strikes with the first.
    Intercept {
        /// Interface and kind, as a census names them.
        message: String,
        /// Which part of the call.
        part: Part,
        /// With whom the target speaks.
        reach: Reach,
        /// Only the n-th, counted from 1: an act without end; else each.
        nth: Option<u32>,
        /// So many more behind the n-th that go the same way, of whatever kind.
        more: u32,
        /// What becomes of it.
        mishap: Mishap,
    },
    /// Work takes longer.
    Slow {
        /// Whose.
        device: Device,
        /// So many times.
        times: u32,
    },
    /// Users on a host call more often: a peak, or a backlog that is worked off.
    Surge {
        /// So many times.
        times: u32,
    },
    /// A host's disks answer nothing.
    DiskStall,
    /// A host's disks refuse to store.
    DiskFull,
    /// A host's disks report a sync that they have not made.
    DiskLie,
    /// A process is killed and what it stored is erased. Heal: it is started on what is left.
    DiskWipe {
        /// Files of this kind alone.
        files: Option<String>,
    },
    /// A process is killed, and the end of the log that it wrote last can no longer be read. Heal:
    /// it is started.
    DiskCorrupt {
        /// How many of the last records.
        records: u32,
    },
    /// Processes are stopped in order and started again, one after the other.
    Restart {
        /// How long each is down.
        down: SimDuration,
        /// From the start of one to the stop of the next.
        pause: SimDuration,
    },
    /// A host's wall clock is set forward or back; nanoseconds.
    ClockJump {
        /// Positive: forward.
        by_ns: i64,
    },
    /// A host's clocks run at another rate.
    ClockDrift {
        /// Parts per million; positive: they gain.
        ppm: i32,
    },
    /// An operator gives a command of a system's list.
    Admin {
        /// Its name there.
        command: String,
        /// The words after it.
        arguments: Vec<String>,
    },
    /// Somebody looks after daemons: whatever is down, and not held there by another fault, is
    /// started.
    Supervise,
    /// A process is stopped, its volume replaced by a copy, and started.
    Restore(Backup),
    /// A process is restarted with one line of its configuration wrong, and at the end once more
    /// without it.
    Typo {
        /// Under its newest name.
        key: String,
        /// One that the key can take.
        value: String,
    },
}

/// The other side of a cut.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reach {
    /// Whom the target loses; [`Group::Everything`] leaves out only itself.
    pub from: Vec<Group>,
    /// Whom it keeps all the same.
    pub except: Vec<Group>,
    /// Which packets are lost.
    pub direction: Direction,
}

/// Which packets a cut drops, seen from its target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// All.
    Both,
    /// What the target sends.
    Outgoing,
    /// What is sent to the target.
    Incoming,
}

/// Who of a group still sees whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// One is alone.
    One,
    /// Two halves; of an odd number the second is larger.
    Halves,
    /// Two halves, and one between them that sees both.
    Bridge,
    /// In a ring each sees its neighbours, so many that they are a majority: no two the same one.
    Ring,
}

/// One half of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// What is asked, or a message that nobody answers.
    Request,
    /// The answer: what was asked has been done.
    Reply,
}

/// What works on a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Device {
    /// Its cores.
    Cpu,
    /// Its disks.
    Disk,
}

/// Which copy a process gets back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Backup {
    /// Of another process's volume, as it is now.
    Of(Group),
    /// Of its own volume, taken at this time of the scenario's clock.
    Taken(SimDuration),
}

impl Kind {
    /// As written in a file and printed.
    pub const fn name(&self) -> &'static str {
        match self {
            Kind::Kill => "kill",
            Kind::Stop => "stop",
            Kind::Freeze => "freeze",
            Kind::PowerLoss => "power-loss",
            Kind::Silence => "silence",
            Kind::NewAddress => "new-address",
            Kind::Cut(_) => "cut",
            Kind::Flap { .. } => "flap",
            Kind::Swizzle { .. } => "swizzle",
            Kind::Partition(_) => "partition",
            Kind::Impair { by: Impairment::Loss { .. }, .. } => "loss",
            Kind::Impair { by: Impairment::Duplication { .. }, .. } => "duplication",
            Kind::Impair { by: Impairment::Delay { .. }, .. } => "delay",
            Kind::Impair { by: Impairment::Narrow { .. }, .. } => "throttle",
            Kind::Intercept { mishap: Mishap::Late(_), .. } => "message-late",
            Kind::Intercept { mishap: Mishap::Reset, .. } => "message-lost",
            Kind::Slow { device: Device::Cpu, .. } => "cpu-slow",
            Kind::Slow { device: Device::Disk, .. } => "disk-slow",
            Kind::Surge { .. } => "surge",
            Kind::DiskStall => "disk-stall",
            Kind::DiskFull => "disk-full",
            Kind::DiskLie => "disk-lie",
            Kind::DiskWipe { .. } => "disk-wipe",
            Kind::DiskCorrupt { .. } => "disk-corrupt",
            Kind::Restart { .. } => "restart",
            Kind::ClockJump { .. } => "clock-jump",
            Kind::ClockDrift { .. } => "clock-drift",
            Kind::Admin { .. } => "admin",
            Kind::Supervise => "supervise",
            Kind::Restore(_) => "restore",
            Kind::Typo { .. } => "typo",
        }
    }

    /// Whether it strikes hosts; else it strikes processes.
    pub const fn strikes_hosts(&self) -> bool {
        match self {
            Kind::Freeze
            | Kind::PowerLoss
            | Kind::Silence
            | Kind::NewAddress
            | Kind::Cut(_)
            | Kind::Flap { .. }
            | Kind::Swizzle { .. }
            | Kind::Partition(_)
            | Kind::Impair { .. }
            | Kind::Slow { .. }
            | Kind::Surge { .. }
            | Kind::DiskStall
            | Kind::DiskFull
            | Kind::DiskLie
            | Kind::ClockJump { .. }
            | Kind::ClockDrift { .. } => true,
            Kind::Kill
            | Kind::Stop
            | Kind::Intercept { .. }
            | Kind::DiskWipe { .. }
            | Kind::DiskCorrupt { .. }
            | Kind::Restart { .. }
            | Kind::Admin { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::Restore(_) => false,
        }
    }

    /// Whether it makes sense for any one process or host, whoever that is.
    pub const fn strikes_one(&self) -> bool {
        match self {
            Kind::Kill
            | Kind::Stop
            | Kind::Freeze
            | Kind::PowerLoss
            | Kind::Silence
            | Kind::NewAddress
            | Kind::Cut(_)
            | Kind::Flap { .. }
            | Kind::Impair { .. }
            | Kind::Slow { .. }
            | Kind::DiskStall
            | Kind::DiskFull => true,
            Kind::Swizzle { .. }
            | Kind::Partition(_)
            | Kind::Intercept { .. }
            | Kind::Surge { .. }
            | Kind::DiskLie
            | Kind::DiskWipe { .. }
            | Kind::DiskCorrupt { .. }
            | Kind::Restart { .. }
            | Kind::ClockJump { .. }
            | Kind::ClockDrift { .. }
            | Kind::Admin { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::Restore(_) => false,
        }
    }

    /// Whether it is an act that has no end of its own.
    pub const fn is_act(&self) -> bool {
        match self {
            Kind::Restart { .. }
            | Kind::ClockJump { .. }
            | Kind::Admin { .. }
            | Kind::Restore(_)
            | Kind::Intercept { nth: Some(_), .. } => true,
            Kind::Kill
            | Kind::Stop
            | Kind::Freeze
            | Kind::PowerLoss
            | Kind::Silence
            | Kind::NewAddress
            | Kind::Cut(_)
            | Kind::Flap { .. }
            | Kind::Swizzle { .. }
            | Kind::Partition(_)
            | Kind::Impair { .. }
            | Kind::Intercept { nth: None, .. }
            | Kind::Slow { .. }
            | Kind::Surge { .. }
            | Kind::DiskStall
            | Kind::DiskFull
            | Kind::DiskLie
            | Kind::DiskWipe { .. }
            | Kind::DiskCorrupt { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::ClockDrift { .. } => false,
        }
    }

    /// Whether it takes something from a volume that was durable.
    pub const fn spoils_a_disk(&self) -> bool {
        matches!(
            self,
            Kind::DiskWipe { .. } | Kind::DiskLie | Kind::DiskCorrupt { .. } | Kind::Restore(_)
        )
    }

    /// Between whom it stands, if it does.
    pub const fn reach(&self) -> Option<&Reach> {
        match self {
            Kind::Cut(reach)
            | Kind::Flap { reach, .. }
            | Kind::Swizzle { reach, .. }
            | Kind::Impair { reach, .. }
            | Kind::Intercept { reach, .. } => Some(reach),
            Kind::Kill
            | Kind::Stop
            | Kind::Freeze
            | Kind::PowerLoss
            | Kind::Silence
            | Kind::NewAddress
            | Kind::Partition(_)
            | Kind::Slow { .. }
            | Kind::Surge { .. }
            | Kind::DiskStall
            | Kind::DiskFull
            | Kind::DiskLie
            | Kind::DiskWipe { .. }
            | Kind::DiskCorrupt { .. }
            | Kind::Restart { .. }
            | Kind::ClockJump { .. }
            | Kind::ClockDrift { .. }
            | Kind::Admin { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::Restore(_) => None,
        }
    }

    /// Every group that it names beside its target.
    pub fn groups(&self) -> Vec<&Group> {
        let reached =
            self.reach().into_iter().flat_map(|reach| reach.from.iter().chain(&reach.except));
        let copied = if let Kind::Restore(Backup::Of(group)) = self { Some(group) } else { None };
        reached.chain(copied).collect()
    }
}
