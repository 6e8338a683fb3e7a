//! Bounds on the engine's queues, loops and tables, in the style of TigerBeetle's `constants.zig`.
//! Limits of upstream systems are configuration keys instead.

/// Enough for five data centres of 3,000 hosts. Larger fleets are modelled as cohorts.
pub const HOSTS_MAX: usize = 16_384;
/// Allows several daemons per host.
pub const PROCESSES_MAX: usize = 4 * HOSTS_MAX;
/// More open connections than this indicate a leak.
pub const CONNECTIONS_MAX: usize = 2 * 1_024 * 1_024;
/// More pending events than this indicate a self-sustaining retry storm.
pub const EVENTS_PENDING_MAX: usize = 4_000_000;
/// More events than this indicate a livelock.
pub const EVENTS_PER_RUN_MAX: u64 = 2_000_000_000;
/// Waiters of one lock, pool or lane.
pub const WAITERS_MAX: usize = 1_000_000;
/// Grants delivered within one step. Further grants become events, so that a livelock hits the
/// event limit.
pub const GRANTS_AT_ONCE_MAX: usize = 64;
/// Inputs that wait for a stopped process.
pub const PARKED_MAX: usize = 1_000_000;
/// Unread bytes per sender: the kernel's send and receive buffers combined.
pub const SOCKET_BUFFER_BYTES_MAX: u64 = 8 * 1_024 * 1_024;
/// Connections that wait for `accept` (Linux `somaxconn`).
pub const ACCEPT_BACKLOG_MAX: u32 = 4_096;
/// Causes recorded in a traced run, or between onset and stability. About 70 MB, or 20 minutes of
/// the full stack under load. An outage that ends later has no critical path.
pub const CAUSES_MAX: usize = 1 << 22;

const _: () = assert!(EVENTS_PENDING_MAX as u64 * 2 < EVENTS_PER_RUN_MAX);
const _: () = assert!(EVENTS_PER_RUN_MAX < u32::MAX as u64); // the event list keeps 32 bits
const _: () = assert!(HOSTS_MAX < PROCESSES_MAX);
