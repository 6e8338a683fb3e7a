//! Moves network volumes to their pods' nodes, after `attachdetach/reconciler/reconciler.go`.

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::mutation;

use super::{ATTACH, FORCE_DETACH, action_checks};
use crate::events::DETACHED;
use crate::informer::Informer;
use crate::keys;
use crate::layout::{PodSpec, Volume};
use crate::objects::Attachment;
use crate::waits::Waits;

/// `ReconcilerMaxWaitForUnmountDuration`
pub(super) const UNMOUNT_WAIT: SimDuration = SimDuration::from_secs(360);

#[derive(Clone, Debug)]
pub(super) struct Volumes {
    attach: SimDuration,
    forces_detach: bool,
}

impl Volumes {
    pub(super) fn new(config: &Config) -> Volumes {
        Volumes {
            attach: config.get(keys::VOLUME_ATTACH),
            forces_detach: !config.get(keys::DISABLE_FORCE_DETACH),
        }
    }

    pub(super) fn reconcile(
        &self,
        spec: &PodSpec,
        waits: &mut Waits,
        api: &mut Informer,
        ctx: &mut Ctx<'_>,
    ) {
        if spec.volume != Volume::Network {
            return;
        }

        let wanted = api.pod(spec).node;
        let Attachment { node, is_in_use } = api.attachment(spec);
        let tag = |kind| Tag::with(kind, spec.id.0.into());

        // A node that has the volume mounted may still write to it. Only the operator's taint or a
        // long silence overrides that.
        let old = node.filter(|_| node != wanted).map(|node| api.node(node));
        let is_overdue = waits.has_held(
            tag(FORCE_DETACH),
            old.is_some() && self.forces_detach,
            UNMOUNT_WAIT,
            ctx,
        );
        let is_unmounted = mutation!("kubernetes/detach-mounted-volume", !is_in_use, true);
        if let Some(old) = old
            && (is_unmounted || old.is_out_of_service || is_overdue && !old.is_ready)
        {
            ctx.check(action_checks::may_detach(is_in_use, old, is_overdue));
            let detached = Attachment { node: None, is_in_use: false };
            api.update(spec.id, detached, Some((DETACHED, is_in_use.into())), ctx);
        }

        if waits.has_held(tag(ATTACH), node.is_none() && wanted.is_some(), self.attach, ctx) {
            api.update(spec.id, Attachment { node: wanted, is_in_use: false }, None, ctx);
        }
    }
}
