//! Replaces deleted pods and performs rolling updates, after `stateful_set_control.go`.
//!
//! A Terminating pod is never replaced, because it may still be running.

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::mutation;

use super::{MIN_READY, action_checks};
use crate::events::{CREATED, DELETED};
use crate::informer::Informer;
use crate::keys;
use crate::layout::StatefulSet;
use crate::objects::{Phase, Pod};
use crate::waits::Waits;

#[derive(Clone, Debug)]
pub(super) struct StatefulSets {
    is_ordered: bool,
    min_ready: SimDuration,
}

impl StatefulSets {
    pub(super) fn new(config: &Config) -> Result<StatefulSets, String> {
        let is_ordered = match config.get(keys::POD_MANAGEMENT_POLICY).as_str() {
            "OrderedReady" => true,
            "Parallel" => false,
            _ => {
                return Err("unknown podManagementPolicy; use OrderedReady or Parallel".to_string());
            }
        };
        Ok(StatefulSets { is_ordered, min_ready: config.get(keys::MIN_READY) })
    }

    pub(super) fn reconcile(
        &self,
        set: &StatefulSet,
        waits: &mut Waits,
        api: &mut Informer,
        ctx: &mut Ctx<'_>,
    ) {
        let revision = api.update_revision(set);
        let (mut is_blocked, mut last_unfinished) = (false, None);
        for spec in &set.pods {
            let pod = api.pod(spec);
            let is_gone = mutation!(
                "kubernetes/replace-terminating-pod",
                pod.phase == Phase::Deleted,
                pod.phase != Phase::Wanted
            );
            if is_gone && !is_blocked {
                ctx.check(action_checks::may_replace_pod(pod.phase));
                let new = Pod { uid: pod.uid + 1, revision, phase: Phase::Wanted, ..pod };
                api.update(spec.id, new, Some((CREATED, 0)), ctx);
            }

            // The first pods were ready before the run.
            let min_ready = if pod.uid == 0 { SimDuration::ZERO } else { self.min_ready };
            let is_available = waits.has_held(
                Tag::with(MIN_READY, spec.id.0.into()),
                pod.is_healthy(),
                min_ready,
                ctx,
            );
            is_blocked |= self.is_ordered && !is_available;
            if !is_available || pod.revision != revision {
                last_unfinished = Some((spec.id, pod));
            }
        }

        // An update proceeds from the highest ordinal, whichever pod holds the active role.
        if let Some((id, pod)) = last_unfinished.filter(|_| !is_blocked)
            && pod.revision != revision
            && pod.phase == Phase::Wanted
        {
            api.update(id, pod.terminating(), Some((DELETED, 2)), ctx);
        }
    }
}
