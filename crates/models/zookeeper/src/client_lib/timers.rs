//! The send loop's timeouts and ping schedule: ZooKeeper 3.8.4 `ClientCnxn.SendThread.run`.

use hadr_core::engine::Pings;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::{Phase, ZkClientLib};

/// Margin by which a ping is early if the loop has been idle for longer than this.
const PING_MARGIN: SimDuration = SimDuration::from_millis(1_000);
/// `MAX_SEND_PING_INTERVAL`.
const PING_INTERVAL_MAX: SimDuration = SimDuration::from_millis(10_000);

/// What a timer of the loop waits for; offsets from `base_kind`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wait {
    ConnectTimeout = 0,
    ReadTimeout = 1,
    Ping = 2,
    Cleanup = 3,
    BackOff = 4,
}

impl ZkClientLib {
    /// The name of one of the library's timers, for phases of a report.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        Some(match self.wait(tag)? {
            Wait::ConnectTimeout => "zookeeper client connect time-out",
            Wait::ReadTimeout => "zookeeper client read time-out",
            Wait::Ping => "zookeeper client ping",
            Wait::Cleanup => "zookeeper client clean-up",
            Wait::BackOff => "zookeeper client back-off",
        })
    }

    pub(super) fn wait(&self, tag: Tag) -> Option<Wait> {
        match tag.kind.checked_sub(self.options.base_kind)? {
            0 => Some(Wait::ConnectTimeout),
            1 => Some(Wait::ReadTimeout),
            2 => Some(Wait::Ping),
            3 => Some(Wait::Cleanup),
            4 => Some(Wait::BackOff),
            _ => None,
        }
    }

    pub(super) fn arm(&mut self, delay: SimDuration, wait: Wait, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        let tag = self.tag(wait);
        self.timer = if let (Phase::Connected(conn), Wait::Ping) = (self.phase, wait) {
            let pings = Pings { on: &[conn], remembered: self.timeout, apart: true };
            ctx.arm_pings(delay, tag, pings)
        } else {
            ctx.arm(delay, tag)
        };
    }

    pub(super) const fn tag(&self, wait: Wait) -> Tag {
        Tag::new(self.options.base_kind + wait as u32)
    }

    pub(super) fn connect_timeout(&self) -> SimDuration {
        SimDuration::from_millis(self.timeout.as_millis() / self.hosts.count())
    }

    pub(super) fn read_timeout(&self) -> SimDuration {
        let default = SimDuration::from_millis(self.timeout.as_millis() * 2 / 3);
        self.options.silence_max.unwrap_or(default)
    }

    /// The time until the next ping, or zero if one is due. Evaluated only when the loop wakes.
    pub(super) fn until_ping(&self, now: Monotonic) -> SimDuration {
        let idle = now.since(self.last_send);
        let half = SimDuration::from_millis(self.read_timeout().as_millis() / 2);
        if PING_INTERVAL_MAX < idle {
            return SimDuration::ZERO;
        }
        let margin = if PING_MARGIN < idle { PING_MARGIN } else { SimDuration::ZERO };
        half.saturating_sub(idle + margin)
    }
}
