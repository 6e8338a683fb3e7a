//! Timer and lock tags of the ZKFC, and the threads that wait on them.
//!
//! The threads are those of `ZKFailoverController`: main, health monitor, ZooKeeper events, delay
//! timer and RPC handlers.

use hadr_core::engine::process::Tag;

/// The elector's lock was granted to a thread.
pub(super) const ELECTOR_LOCK: u32 = 1;
/// The controller's lock was granted to a thread.
pub(super) const CONTROLLER_LOCK: u32 = 2;
/// The health monitor's sleep between checks.
pub(super) const HEALTH_CHECK: u32 = 3;
/// `Thread.sleep` of the elector.
pub(super) const ELECTOR_SLEEP: u32 = 4;
/// A new ZooKeeper client waits for its first event.
pub(super) const FIRST_EVENT: u32 = 5;
/// A delayed recheck of electability.
pub(super) const RECHECK: u32 = 6;
/// Connecting to, or reading from, the local NameNode's HTTP server.
pub(super) const DUMP: u32 = 7;
/// A handler of the RPC server is free.
pub(super) const HANDLER: u32 = 8;
/// A graceful failover polls whether the local NameNode has been promoted.
pub(super) const ATTEMPT: u32 = 9;
/// Processing time before a callback takes effect.
pub(super) const CALLBACK: u32 = 10;
/// Base tag of the client for HA calls.
pub(super) const HA_CALLS: u32 = 0x100;
/// Base tag of the client for calls to other controllers.
pub(super) const PEER_CALLS: u32 = 0x110;
/// Base tag of the ZooKeeper client.
pub(super) const ZOOKEEPER: u32 = 0x120;
/// Base tag of the fencer.
pub(super) const FENCER: u32 = 0x130;

/// The phase name of one of the controller's own tags.
pub(super) const fn name(tag: Tag) -> &'static str {
    match tag.kind {
        ELECTOR_LOCK => "elector lock",
        CONTROLLER_LOCK => "zkfc lock",
        HEALTH_CHECK => "health-check interval",
        ELECTOR_SLEEP => "elector sleep",
        FIRST_EVENT => "wait for a ZooKeeper connection",
        RECHECK => "delay of joining the election",
        DUMP => "thread dump time-out",
        HANDLER => "zkfc handlers",
        ATTEMPT => "wait for an attempt to become active",
        CALLBACK => "zkfc work",
        _ => "zkfc timer",
    }
}

/// A thread that holds or waits for a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Thread {
    /// `mainLoop`.
    Main,
    /// `MonitorDaemon`.
    Monitor,
    /// The event thread of the ZooKeeper client.
    Events,
    /// `ZKFC Delay timer`, one thread.
    Delay,
    /// An RPC handler, identified by its call number.
    Handler(u64),
}

impl Thread {
    const HANDLER_BASE: u64 = 4;

    /// Encodes the thread as a tag argument.
    pub(super) const fn code(self) -> u64 {
        match self {
            Thread::Main => 0,
            Thread::Monitor => 1,
            Thread::Events => 2,
            Thread::Delay => 3,
            Thread::Handler(call) => Thread::HANDLER_BASE + call,
        }
    }

    pub(super) const fn from_code(code: u64) -> Thread {
        match code {
            0 => Thread::Main,
            1 => Thread::Monitor,
            2 => Thread::Events,
            3 => Thread::Delay,
            call => Thread::Handler(call - Thread::HANDLER_BASE),
        }
    }
}
