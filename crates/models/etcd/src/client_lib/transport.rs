//! One HTTP/2 connection: its handshake, keep-alive pings and reconnection back-off.
//!
//! Follows grpc-go `http2_client.go` and `connection-backoff.md`, and client-go's health check.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::{Conn, Ctx, Monotonic, Purpose, SimDuration, Tag, Timer};

use super::{Policy, TimerKind};
use crate::api::{Frame, Http2, Service};

const BACKOFF: Purpose = Purpose::named("etcd/connect-backoff");
const BACKOFF_MAX: SimDuration = SimDuration::from_secs(120);
/// Both libraries send a ping after this long without a frame.
const PING_AFTER: SimDuration = SimDuration::from_secs(30);

#[derive(Clone, Debug)]
pub(super) struct Transport {
    pub(super) server: ProcessId,
    pub(super) conn: Option<Conn>,
    pub(super) is_ready: bool,
    /// When a hedged call last found the server too slow, unless it has served one since.
    pub(super) slow_at: Option<Monotonic>,
    /// The client's first timer kind, and this transport's index.
    base: Tag,
    timer: Timer,
    user_timeout: Option<Timer>,
    failures: u32,
    dials: u64,
}

impl Transport {
    pub(super) const fn new(server: ProcessId, base: Tag) -> Transport {
        Transport {
            server,
            conn: None,
            is_ready: false,
            slow_at: None,
            base,
            timer: Timer::NONE,
            user_timeout: None,
            failures: 0,
            dials: 0,
        }
    }

    const fn tag(&self, kind: TimerKind) -> Tag {
        Tag::with(self.base.kind + kind as u32, self.base.arg)
    }

    fn wait(&mut self, delay: SimDuration, kind: TimerKind, ctx: &mut Ctx<'_>) {
        let tag = self.tag(kind);
        ctx.rearm(&mut self.timer, delay, tag);
    }

    pub(super) fn dial<S: Service>(&mut self, policy: Policy, ctx: &mut Ctx<'_>) {
        self.dials += 1;
        self.conn = Some(ctx.connect::<Http2<S>>(self.server, S::PORT));
        self.wait(policy.connect_timeout(), TimerKind::Connect, ctx);
    }

    pub(super) fn on_frame(&mut self, ctx: &mut Ctx<'_>) {
        (self.is_ready, self.failures) = (true, 0);
        self.wait(PING_AFTER, TimerKind::Ping, ctx);
    }

    pub(super) fn send<S: Service>(&mut self, frame: Frame, policy: Policy, ctx: &mut Ctx<'_>) {
        let Some(conn) = self.conn else { return };
        ctx.send::<Http2<S>>(conn, frame);
        // gRPC sets `TCP_USER_TIMEOUT` to its keep-alive timeout.
        if policy == Policy::Etcd && self.user_timeout.is_none() {
            self.user_timeout = Some(ctx.arm(policy.ping_timeout(), self.tag(TimerKind::User)));
        }
    }

    pub(super) fn ping<S: Service>(&mut self, policy: Policy, ctx: &mut Ctx<'_>) {
        self.send::<S>(Frame::Ping, policy, ctx);
        self.wait(policy.ping_timeout(), TimerKind::PingAck, ctx);
    }

    /// Returns whether data has been unacknowledged for the whole `TCP_USER_TIMEOUT`.
    pub(super) fn on_user_timeout(&mut self, policy: Policy, ctx: &mut Ctx<'_>) -> bool {
        let waited = self.conn.and_then(|conn| ctx.unacknowledged_for(conn));
        let left = waited.map(|waited| policy.ping_timeout().saturating_sub(waited));
        self.user_timeout = left.map(|left| ctx.arm(left, self.tag(TimerKind::User)));
        left.is_some_and(|left| left.as_millis() == 0)
    }

    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        (self.is_ready, self.slow_at) = (false, None);
        self.conn.take().into_iter().for_each(|conn| ctx.abort(conn));
        ctx.cancel(self.timer);
        ctx.cancel(self.user_timeout.take().unwrap_or(Timer::NONE));
    }

    /// Closes the connection and forgets the back-off.
    pub(super) fn reset(&mut self, ctx: &mut Ctx<'_>) {
        self.close(ctx);
        self.failures = 0;
    }

    /// Waits 1 s, times 1.6 for each earlier failure, ±20%.
    pub(super) fn back_off(&mut self, ctx: &mut Ctx<'_>) {
        let grow = |delay: SimDuration, _| delay.scaled(8, 5).min(BACKOFF_MAX);
        let delay = (0..self.failures).fold(SimDuration::from_secs(1), grow);
        self.failures += u32::from(delay < BACKOFF_MAX);
        let ordinal = u64::from(self.base.kind) << 48 | self.base.arg << 32 | self.dials;
        let word = ctx.random(BACKOFF, ordinal).first();
        self.wait(uniform(delay.scaled(4, 5), delay.scaled(6, 5), word), TimerKind::Backoff, ctx);
    }
}
