//! Fault kinds and their parameters. The runner applies and reverts them.
//!
//! Based on Jepsen's nemeses, tc-netem(8) and FoundationDB's swizzle-clogging.

use hadr_core::engine::network::impair::Impairment;
use hadr_core::engine::network::intercept::MessageFault;
use hadr_core::engine::time::SimDuration;

use super::plan::Group;

/// What a fault does. A process fault aimed at hosts affects all their processes. A host fault
/// aimed at a process affects its host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// SIGKILL: the kernel closes the process's sockets. Healing restarts the process.
    Kill,
    /// SIGSTOP or a long GC pause: the kernel still accepts connections. Healing sends SIGCONT.
    Stop,
    /// Pauses the host's virtual machine, including its kernel.
    Freeze,
    /// The host loses power and unsynced data. Healing boots it and starts its processes.
    PowerLoss,
    /// Isolates the host by dropping all packets. Its processes keep running.
    Silence,
    /// The host's processes restart at a new address, like a rescheduled pod with its volume. Peers
    /// are not notified and use the old address until the fault heals.
    NewAddress,
    /// Packets between the target's hosts and others are dropped.
    Cut(Reach),
    /// An intermittent partition.
    Flap {
        reach: Reach,
        /// Duration of each partition.
        down: SimDuration,
        /// Time between partitions.
        up: SimDuration,
    },
    /// Disconnects the target's hosts one by one in random order, then reconnects them in another
    /// order.
    Swizzle {
        reach: Reach,
        /// Delay between hosts.
        pause: SimDuration,
    },
    /// Partitions the target's hosts from each other. Other hosts can still reach all of them.
    Partition(Shape),
    /// Degrades the network between the target's hosts and others.
    Impair { reach: Reach, by: Impairment },
    /// Drops or delays messages of one kind to or from the target. Counts as injected at the first
    /// affected message.
    Intercept {
        /// `Interface.kind`, as in message counts.
        message: String,
        /// Which part of the call.
        part: Part,
        /// The target's peers.
        reach: Reach,
        /// Affects only the n-th message (from 1), as a one-shot fault. `None` affects all.
        nth: Option<u32>,
        /// Number of following messages on the same path, of any kind, that are also affected.
        more: u32,
        /// Whether the message is lost or delayed.
        mishap: MessageFault,
    },
    /// Slows a host's CPU or disks.
    Slow {
        device: Device,
        /// Slowdown factor.
        times: u32,
    },
    /// Raises the request rate of a host's clients, as in a peak or backlog.
    Surge {
        /// Rate multiplier.
        times: u32,
    },
    /// The host's disk I/O hangs.
    DiskStall,
    /// The host's disk writes fail.
    DiskFull,
    /// The host's disks acknowledge fsync without persisting.
    DiskLie,
    /// Kills the process and erases its data. Healing restarts it with what remains.
    DiskWipe {
        /// Erases only files of this kind.
        files: Option<String>,
    },
    /// Kills the process and corrupts the tail of its most recently written log. Healing restarts
    /// it.
    DiskCorrupt {
        /// Number of trailing records.
        records: u32,
    },
    /// A graceful rolling restart.
    Restart {
        /// How long each is down.
        down: SimDuration,
        /// From the start of one to the stop of the next.
        pause: SimDuration,
    },
    /// Steps the host's wall clock.
    ClockJump {
        /// Positive values move it forward.
        by_ns: i64,
    },
    /// A host's clocks run at another rate.
    ClockDrift {
        /// Parts per million. Positive values run fast.
        ppm: i32,
    },
    /// The names of the target's hosts do not resolve until the fault heals.
    DnsMissing,
    /// Runs a registered operator command.
    Admin { command: String, arguments: Vec<String> },
    /// Restarts any daemon that is down and not kept down by another fault.
    Supervise,
    /// A process is stopped, its volume replaced by a copy, and started.
    Restore(Backup),
    /// Misconfiguration: restarts the process with one wrong setting, and again with the correct
    /// one on healing.
    Typo {
        /// The key's current name, not a deprecated one.
        key: String,
        /// A valid value for the key.
        value: String,
    },
}

/// The other side of a network fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reach {
    /// The affected peers. [`Group::Everything`] means all but the target.
    pub from: Vec<Group>,
    /// Peers that are not affected.
    pub except: Vec<Group>,
    pub direction: Direction,
}

/// The direction of affected packets, relative to the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Both,
    Outgoing,
    Incoming,
}

/// The topology of a partition within a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// One host is isolated.
    One,
    /// Two halves; of an odd number the second is larger.
    Halves,
    /// Two halves, and one between them that sees both.
    Bridge,
    /// Each host reaches its neighbours in a ring, so each sees a different majority.
    Ring,
}

/// One half of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// A request or one-way message.
    Request,
    /// The response, sent after the request took effect.
    Reply,
}

/// A host resource that can be slowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Device {
    Cpu,
    Disk,
}

/// The source of a restore.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Backup {
    /// The current volume of another process.
    Of(Group),
    /// A snapshot of the process's own volume, taken at this scenario time.
    Taken(SimDuration),
}

impl Kind {
    /// The name in scenario files and in text for people.
    pub fn name(&self) -> &'static str {
        Kind::name_of(self.id())
    }

    /// The name of the kind with this [id](Self::id).
    pub fn name_of(id: &str) -> &str {
        match id {
            "cut" => "network-partition",
            "silence" => "isolate",
            "disk-lie" => "disk-fake-sync",
            "typo" => "misconfigure",
            same => same,
        }
    }

    /// Identifies the kind in JSON. It must not change, because the default name of a fault starts
    /// with it, and that name seeds the fault's random values.
    pub const fn id(&self) -> &'static str {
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
            Kind::Intercept { mishap: MessageFault::Late(_), .. } => "message-late",
            Kind::Intercept { mishap: MessageFault::Reset, .. } => "message-lost",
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
            Kind::DnsMissing => "dns-missing",
            Kind::Admin { .. } => "admin",
            Kind::Supervise => "supervise",
            Kind::Restore(_) => "restore",
            Kind::Typo { .. } => "typo",
        }
    }

    /// Whether the fault applies to hosts rather than processes.
    pub const fn targets_hosts(&self) -> bool {
        match self {
            Kind::DnsMissing
            | Kind::Freeze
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

    /// Whether the fault is meaningful for any single process or host.
    pub const fn suits_any_target(&self) -> bool {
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
            | Kind::DnsMissing
            | Kind::Admin { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::Restore(_) => false,
        }
    }

    /// Whether the fault is a one-shot action with nothing to revert.
    pub const fn is_one_shot(&self) -> bool {
        match self {
            Kind::Restart { .. }
            | Kind::ClockJump { .. }
            | Kind::Admin { .. }
            | Kind::Restore(_)
            | Kind::Intercept { nth: Some(_), .. } => true,
            Kind::DnsMissing
            | Kind::Kill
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

    /// Whether the fault can destroy durable data.
    pub const fn damages_disk(&self) -> bool {
        matches!(
            self,
            Kind::DiskWipe { .. } | Kind::DiskLie | Kind::DiskCorrupt { .. } | Kind::Restore(_)
        )
    }

    /// Returns the other side of a network fault.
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
            | Kind::DnsMissing
            | Kind::Admin { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::Restore(_) => None,
        }
    }

    /// Returns the groups that the fault refers to, other than its target.
    pub fn groups(&self) -> Vec<&Group> {
        let reached =
            self.reach().into_iter().flat_map(|reach| reach.from.iter().chain(&reach.except));
        let copied = if let Kind::Restore(Backup::Of(group)) = self { Some(group) } else { None };
        reached.chain(copied).collect()
    }
}
