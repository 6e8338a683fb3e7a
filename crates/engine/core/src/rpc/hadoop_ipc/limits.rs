//! The limits at which a server refuses connections and calls.
//!
//! Follows Hadoop `Server.ConnectionManager#register` and `CallQueueManager#put`. Without backoff,
//! a full queue leaves calls in their sockets, which callers cannot tell from a longer queue.

use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::process::Resource;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{EventName, HistoryEvent};
use crate::rpc::hadoop_ipc_keys as keys;

pub(crate) const QUEUE_FULL: &str = "ipc/call-queue-full";
pub(crate) const TOO_MANY_CONNECTIONS: &str = "ipc/too-many-connections";

/// The timeline shows one refusal for each limit in this time.
const REPORT_INTERVAL: SimDuration = SimDuration::from_secs(60);

/// A limit on a count, whose refusals appear in the timeline.
#[derive(Clone, Copy, Debug)]
pub struct Limit {
    max: u64,
    event: EventName,
    reported_at: Option<Monotonic>,
}

impl Limit {
    /// The field of `event` is `max`.
    pub const fn new(max: u64, event: EventName) -> Limit {
        Limit { max, event, reported_at: None }
    }

    /// Whether one more may join `count` others.
    pub fn admit(&mut self, count: usize, ctx: &mut Ctx<'_>) -> bool {
        if (count as u64) < self.max {
            return true;
        }
        let now = ctx.now().monotonic;
        if self.reported_at.is_none_or(|at| REPORT_INTERVAL <= now.since(at)) {
            self.reported_at = Some(now);
            ctx.record(HistoryEvent::Noted { name: self.event, fields: [self.max, 0, 0, 0] });
        }
        false
    }
}

/// The limits of one server. The default has none.
#[derive(Clone, Copy, Debug, Default)]
pub struct ServerLimits {
    connections: Option<Limit>,
    queue: Option<Limit>,
}

impl ServerLimits {
    /// Reads the limits of a server that has `handlers` handlers and listens on `port` upstream.
    pub fn read(config: &Config, port: u16, handlers: u32) -> ServerLimits {
        let has_own =
            port == 8020 && config.explicit_setting(keys::IPC_8020_BACKOFF_ENABLE).is_some();
        let backs_off = match has_own {
            true => config.get(keys::IPC_8020_BACKOFF_ENABLE),
            false => config.profile() != keys::HADOOP_3_3 && config.get(keys::IPC_BACKOFF_ENABLE),
        };
        let calls = config.get(keys::IPC_SERVER_HANDLER_QUEUE_SIZE).saturating_mul(handlers.into());
        let connections = config.get(keys::IPC_SERVER_MAX_CONNECTIONS);
        ServerLimits {
            connections: (connections != 0)
                .then(|| Limit::new(connections, EventName::named(TOO_MANY_CONNECTIONS))),
            queue: backs_off.then(|| Limit::new(calls, EventName::named(QUEUE_FULL))),
        }
    }

    pub(super) fn admit_connection(&mut self, open: usize, ctx: &mut Ctx<'_>) -> bool {
        self.connections.as_mut().is_none_or(|limit| limit.admit(open, ctx))
    }

    /// Ports that share their handlers also share the queue.
    #[inline]
    pub(super) fn admit_call(&mut self, handlers: Resource, ctx: &mut Ctx<'_>) -> bool {
        self.queue.as_mut().is_none_or(|limit| limit.admit(ctx.queue_length(handlers), ctx))
    }
}
