//! Restarts a pod's containers and probes its readiness, after `kuberuntime_manager.go` and
//! `prober/worker.go`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};
use hadr_etcd::system::record;

use crate::events::BACK_OFF;
use crate::layout::PodSpec;

const BACKOFF_MIN: SimDuration = SimDuration::from_secs(10);
const BACKOFF_MAX: SimDuration = SimDuration::from_secs(300);
const BACKOFF_RESET: SimDuration = SimDuration::from_secs(600);

#[derive(Clone, Copy, Debug, Default)]
struct Restarts {
    /// The next delay. The first restart is immediate.
    backoff: SimDuration,
    last: Monotonic,
    due: Option<Monotonic>,
}

/// The containers of one sandbox.
#[derive(Clone, Debug, Default)]
pub(super) struct Containers {
    restarts: OrdMap<ProcessId, Restarts>,
    next_probe: Monotonic,
    pub(super) is_ready: bool,
}

impl Containers {
    pub(super) fn sync(&mut self, spec: &PodSpec, probe_period: SimDuration, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if self.next_probe <= now {
            (self.is_ready, self.next_probe) =
                (ctx.is_container_listening(spec.id), now + probe_period);
        }
        for &container in &spec.containers {
            let restarts = self.restarts.entry(container).or_default();
            if !ctx.has_container_exited(container) {
                restarts.due = None;
                continue;
            }
            self.is_ready = false;
            if restarts.due.is_none() {
                let is_looping = now.since(restarts.last) < BACKOFF_RESET;
                let delay = if is_looping { restarts.backoff } else { SimDuration::ZERO };
                if !delay.is_zero() {
                    record(BACK_OFF, [container.0.into(), delay.as_nanos()], ctx);
                }
                restarts.backoff = delay.times(2).clamp(BACKOFF_MIN, BACKOFF_MAX);
                restarts.due = Some(now + delay);
            }
            if restarts.due.take_if(|due| *due <= now).is_some() {
                restarts.last = now;
                ctx.restart_container(container);
            }
        }
    }
}
