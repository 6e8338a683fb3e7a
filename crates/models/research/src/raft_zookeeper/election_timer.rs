//! Raft's election timeout in two parts: a fixed silence, as in ZAB, and then a random delay.

use hadr_core::engine::{Ctx, Purpose, SimDuration, Tag, Timer, below};

use super::options::Options;
use super::server::{CAMPAIGN, SILENCE};

const JITTER: Purpose = Purpose::named("zk-raft/election-jitter");
/// ZAB's default `minNotificationInterval`.
const RETRY_MIN: SimDuration = SimDuration::from_millis(200);

#[derive(Clone)]
pub(super) struct ElectionTimer {
    options: Options,
    timer: Timer,
    /// The time allowed for the current election. It doubles until a round can complete.
    backoff: SimDuration,
    samples: u64,
}

impl ElectionTimer {
    pub(super) fn new(options: Options, ctx: &Ctx<'_>) -> ElectionTimer {
        let samples = u64::from(ctx.starts()) << 32;
        ElectionTimer { options, timer: Timer::NONE, backoff: SimDuration::ZERO, samples }
    }

    pub(super) fn on_leader_contact(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(&mut self.timer, self.options.timeout, Tag::new(SILENCE));
    }

    pub(super) fn on_leader_lost(&mut self, ctx: &mut Ctx<'_>) {
        self.backoff = SimDuration::ZERO;
        self.schedule(ctx);
    }

    /// Waits for an election in which this server is a candidate or has voted.
    pub(super) fn on_election(&mut self, ctx: &mut Ctx<'_>) {
        let Options { jitter, timeout, .. } = self.options;
        self.backoff = self.backoff.times(2).max(RETRY_MIN).max(jitter).min(timeout);
        self.schedule(ctx);
    }

    pub(super) fn on_elected(&self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
    }

    fn schedule(&mut self, ctx: &mut Ctx<'_>) {
        self.samples += 1;
        let range = self.options.jitter.max(self.backoff).as_nanos().max(1);
        let jitter = below(ctx.random(JITTER, self.samples).first(), range);
        let delay = self.backoff + SimDuration::from_nanos(jitter);
        ctx.rearm(&mut self.timer, delay, Tag::new(CAMPAIGN));
    }
}
