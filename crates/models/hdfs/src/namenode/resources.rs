//! What the NameNode does when it runs out of memory or disk space.
//!
//! Upstream: Hadoop `NameNodeResourceChecker` (3.4.1), in a JVM with `-XX:+ExitOnOutOfMemoryError`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;

use super::heap::{Collection, Demand};
use super::shared_journal::SharedJournal;
use super::{NameNode, tags};

const FULL_GC: EventSpec = EventSpec {
    name: "nn/full-gc",
    phrase: "paused {0s} s for a full garbage collection ({1b} of {2b} live)",
    headline: true,
};
const LOW_ON_SPACE: EventSpec = EventSpec {
    name: "nn/low-on-space",
    phrase: "is low on disk space: less than {0b} free (dfs.namenode.resource.du.reserved)",
    headline: true,
};

pub(crate) const EVENTS: &[EventSpec] = &[FULL_GC, LOW_ON_SPACE];

/// The timer that is a recovery phase of its own.
pub(crate) const WAITS: &[(&str, &str)] =
    &[(tags::name(tags::GC_PAUSE).expect("the tag has a name"), "garbage collection")];

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    fn demand(&self, ctx: &Ctx<'_>) -> Demand {
        Demand {
            objects: self.namespace.inodes().saturating_add(self.namespace.blocks().total()),
            retry_entries: self.retry_cache.len() as u64,
            pending_calls: (self.calls.len() + ctx.queue_length(self.threads().handlers)) as u64,
            calls: self.last_call_id,
            txid: self.last_applied,
        }
    }

    /// Puts a loaded image on the heap, and exits if it does not fit.
    pub(super) fn hold_image(&mut self, ctx: &mut Ctx<'_>) {
        let demand = self.demand(ctx);
        if let Some(heap) = &mut self.heap {
            heap.hold(demand);
        }
        self.check_memory(ctx);
    }

    /// Accounts for what this step has allocated.
    #[cold]
    pub(super) fn update_heap(&mut self, ctx: &mut Ctx<'_>) {
        let demand = self.demand(ctx);
        if self.heap.as_mut().is_some_and(|heap| heap.update(demand)) {
            ctx.arm(SimDuration::ZERO, Tag::new(tags::SAFEPOINT));
        }
    }

    pub(super) fn collect_garbage(&mut self, ctx: &mut Ctx<'_>) {
        let Some(heap) = &mut self.heap else { return };
        let Collection { pause, is_full } =
            heap.collect(ctx.now().monotonic, |work| ctx.stretched(work));
        if is_full {
            let fields = [pause.as_nanos(), heap.live.min(heap.max), heap.max, 0];
            ctx.record(HistoryEvent::Noted { name: FULL_GC.event_name(), fields });
        }
        ctx.pause(pause, Tag::new(tags::GC_PAUSE));
    }

    pub(super) fn check_memory(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(error) = self.heap.as_ref().and_then(|heap| heap.out_of_memory()) {
            self.terminate(error, ctx);
        }
    }

    /// Whether the local disk has the reserved space. Records when it first does not.
    pub(super) fn check_reserve(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let is_below = ctx.lacks_space(self.options.reserved_bytes);
        if is_below && !self.is_below_reserve {
            self.record_event(LOW_ON_SPACE, self.options.reserved_bytes, ctx);
        }
        self.is_below_reserve = is_below;
        !is_below
    }
}
