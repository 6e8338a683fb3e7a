//! Deletes the pods of tainted nodes, after `taint_eviction.go` and `podgc/gc_controller.go`.

use hadr_core::engine::{Ctx, SimDuration, Tag};

use super::{POD_GC, TOLERATION};
use crate::events::{DELETED, EVICTED, EVICTS};
use crate::informer::Informer;
use crate::layout::Layout;
use crate::objects::Phase;
use crate::waits::Waits;

/// `gcCheckPeriod`
const GC_PERIOD_NS: u64 = 20_000_000_000;

#[derive(Clone, Debug)]
pub(super) struct Eviction {
    pub(super) toleration: SimDuration,
}

impl Eviction {
    pub(super) fn reconcile(
        &self,
        layout: &Layout,
        waits: &mut Waits,
        api: &mut Informer,
        ctx: &mut Ctx<'_>,
    ) {
        let until_gc =
            SimDuration::from_nanos(GC_PERIOD_NS - ctx.now().monotonic.as_nanos() % GC_PERIOD_NS);
        for spec in layout.pods() {
            let (pod, tag) = (api.pod(spec), |kind| Tag::with(kind, spec.id.0.into()));
            let node = pod.node.map(|node| api.node(node));
            let is_tainted = node.is_some_and(|node| node.is_tainted);
            let is_due = waits.has_held(tag(TOLERATION), is_tainted, self.toleration, ctx)
                || node.is_some_and(|node| node.is_out_of_service);
            if is_due
                && pod.phase == Phase::Wanted
                && api.update(spec.id, pod.terminating(), Some((EVICTED, 0)), ctx)
            {
                ctx.tracepoint(EVICTS.tracepoint());
            }
            // With this taint, the operator vouches that the node is off.
            let is_off = node.is_some_and(|node| node.is_out_of_service && !node.is_ready);
            if waits.has_held(tag(POD_GC), is_off && pod.phase == Phase::Terminating, until_gc, ctx)
            {
                api.update(spec.id, pod.deleted(), Some((DELETED, 1)), ctx);
            }
        }
    }
}
