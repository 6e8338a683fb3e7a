//! Leader election on a Lease object, after client-go's `tools/leaderelection`.
//!
//! A lease does not fence. A leader acts until its renewals have failed for the renew deadline,
//! even if it has seen that another process holds the lease.

mod action_checks;

use action_checks::ActionChecks;
use hadr_core::engine::config::Config;
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::{Ctx, Monotonic, Purpose, SimDuration, Tag, Timer};
use hadr_core::mutation;
use hadr_etcd::api::{Key, KeyValue, Reply, Request, Response};
use hadr_etcd::system::record;

use crate::events::LEASE_LOST;
use crate::informer::Informer;
use crate::keys;

pub(crate) const RETRY: u32 = 0x20;
pub(crate) const RENEW_DEADLINE: u32 = 0x21;

const JITTER: Purpose = Purpose::named("kube/election-jitter");

/// The last version of the lease that the process has read or written.
#[derive(Clone, Copy, Debug, Default)]
struct Observed {
    version: u64,
    is_own: bool,
    transitions: u64,
    /// Counted from when the version was first seen, so that clock offsets do not matter.
    expiry: Monotonic,
}

/// The request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// A leader's update of the cached lease.
    FastUpdate,
    Get,
    Update,
}

#[derive(Clone, Debug)]
pub(crate) struct Elector {
    key: Key,
    duration: SimDuration,
    renew_deadline: SimDuration,
    retry_period: SimDuration,
    observed: Observed,
    step: Step,
    is_leader: bool,
    deadline: Option<Timer>,
    attempts: u64,
    attempted_at: Monotonic,
    checks: ActionChecks,
}

/// `holderIdentity` includes a UUID, so a restarted leader waits for its own old lease.
fn identity(ctx: &Ctx<'_>) -> u64 {
    let start = mutation!("kubernetes/reuse-holder-identity", ctx.starts(), 0);
    u64::from(ctx.me().0) << 32 | u64::from(start)
}

impl Elector {
    pub(crate) fn new(key: Key, config: &Config) -> Result<Elector, String> {
        let [duration, renew_deadline, retry_period] =
            [keys::LEASE_DURATION, keys::RENEW_DEADLINE, keys::RETRY_PERIOD]
                .map(|key| config.get(key));
        if duration <= renew_deadline || renew_deadline <= retry_period.scaled(6, 5) {
            return Err(
                "it does not start with these timers; set leader-elect-renew-deadline below \
                        the lease duration and above 1.2 retry periods"
                    .to_string(),
            );
        }
        Ok(Elector {
            key,
            duration,
            renew_deadline,
            retry_period,
            observed: Observed::default(),
            step: Step::Get,
            is_leader: false,
            deadline: None,
            attempts: 0,
            attempted_at: Monotonic::default(),
            checks: ActionChecks::default(),
        })
    }

    /// The longest time from a leader's failure to a takeover.
    pub(crate) fn takeover_max(&self) -> SimDuration {
        self.duration + self.retry_period.times(5)
    }

    /// `leaseTransitions`, once the process leads.
    pub(crate) fn term(&self) -> Option<u64> {
        self.is_leader.then_some(self.observed.transitions)
    }

    /// `tryAcquireOrRenew`
    pub(crate) fn attempt(&mut self, api: &mut Informer, ctx: &mut Ctx<'_>) {
        self.attempted_at = ctx.now().monotonic;
        if self.is_leader {
            ctx.check(self.checks.may_keep_leading(self.renew_deadline, self.attempted_at));
        }

        // Nothing tells an isolated leader of a takeover, so it must stop before its lease expires.
        if self.is_leader && self.deadline.is_none() && !mutation!("kubernetes/no-renew-deadline") {
            self.deadline = Some(ctx.arm(self.renew_deadline, Tag::new(RENEW_DEADLINE)));
        }

        let is_held = self.observed.is_own && self.attempted_at < self.observed.expiry;
        self.request(if is_held { Step::FastUpdate } else { Step::Get }, api, ctx);
    }

    pub(crate) fn on_deadline(&self, ctx: &mut Ctx<'_>) {
        record(LEASE_LOST, [self.renew_deadline.as_nanos()], ctx);
        ctx.exit("leaderelection lost");
    }

    fn next_transitions(&self) -> u64 {
        self.observed.transitions + u64::from(!self.observed.is_own)
    }

    fn request(&mut self, step: Step, api: &mut Informer, ctx: &mut Ctx<'_>) {
        self.step = step;
        let request = if step == Step::Get {
            Request::get(self.key)
        } else {
            ctx.check(self.checks.may_replace(self.observed.version, ctx.now().monotonic));
            let lease = [identity(ctx), self.duration.as_nanos(), self.next_transitions()];
            // Of several candidates that have read the same version, only one can replace it.
            mutation!(
                "kubernetes/unconditional-lease-update",
                Request::compare_and_swap(self.key, self.observed.version, Some(lease.into())),
                Request::put(self.key, lease.into())
            )
        };

        // `NewFromKubeconfig`: one hung request must not use up the deadline.
        api.call(0, request, self.renew_deadline.scaled(1, 2).max(SimDuration::from_secs(1)), ctx);
    }

    pub(crate) fn on_reply(&mut self, reply: Reply, api: &mut Informer, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        match reply {
            Ok(Response::Written(version)) => {
                let transitions = self.next_transitions();
                let expiry = now + self.duration;
                self.observed = Observed { version, is_own: true, transitions, expiry };
                self.is_leader = true;
                self.checks.on_renewed();
                ctx.cancel(self.deadline.take().unwrap_or(Timer::NONE));
                ctx.arm(self.retry_period, Tag::new(RETRY));
            }
            Ok(Response::Range { items, .. }) => {
                self.observe(items.first(), ctx);
                // Until its lease expires, the holder may act without contacting anyone.
                let is_expired = self.observed.expiry <= now;
                match self.observed.is_own
                    || mutation!("kubernetes/take-unexpired-lease", is_expired, true)
                {
                    true => self.request(Step::Update, api, ctx),
                    false => self.retry_later(ctx),
                }
            }
            Ok(_) | Err(_) if self.step == Step::FastUpdate => self.request(Step::Get, api, ctx),
            Ok(_) | Err(_) => self.retry_later(ctx),
        }
    }

    fn observe(&mut self, item: Option<&KeyValue>, ctx: &Ctx<'_>) {
        let Some(KeyValue { mod_revision: version, value: Some(lease), .. }) = item else {
            self.observed = Observed::default();
            return;
        };
        let (is_own, duration) = (lease[0] == identity(ctx), SimDuration::from_nanos(lease[1]));
        let now = ctx.now().monotonic;
        if !is_own {
            self.checks.on_foreign_lease(*version, duration, now);
        }
        // Only a renewal restarts the wait, so that the lease of a dead holder expires.
        if *version != self.observed.version {
            self.observed = Observed {
                version: *version,
                is_own,
                transitions: lease[2],
                expiry: now + duration,
            };
        }
    }

    /// A leader polls at a fixed rate. A standby waits with a `JitterFactor` of 1.2.
    fn retry_later(&mut self, ctx: &mut Ctx<'_>) {
        self.attempts += 1;
        let word = ctx.random(JITTER, u64::from(ctx.starts()) << 32 | self.attempts).first();
        let delay = match self.is_leader {
            true => self.retry_period.saturating_sub(ctx.now().monotonic.since(self.attempted_at)),
            false => uniform(self.retry_period, self.retry_period.scaled(11, 5), word),
        };
        ctx.arm(delay, Tag::new(RETRY));
    }
}
