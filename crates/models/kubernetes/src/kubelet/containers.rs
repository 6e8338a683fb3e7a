//! Restarts a pod's containers and probes its readiness, after `kuberuntime_manager.go` and
//! `prober/worker.go`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};

use crate::back_off::BackOff;
use crate::layout::PodSpec;

#[derive(Clone, Copy, Debug, Default)]
struct Restarts {
    back_off: BackOff,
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
                restarts.due = Some(now + restarts.back_off.on_exit(container, ctx));
            }
            if restarts.due.take_if(|due| *due <= now).is_some() {
                restarts.back_off.on_restart(ctx);
                ctx.restart_container(container);
            }
        }
    }
}
