//! kube-controller-manager. Its timers are in memory, so they start again after a failover.

mod action_checks;
mod eviction;
mod node_lifecycle;
mod stateful_set;
mod volumes;

use std::sync::Arc;

use eviction::Eviction;
use hadr_core::engine::{Ctx, Process, SimDuration, Tag};
use hadr_core::model::{Build, Placed};
use hadr_etcd::api::{Key, KeyRange};
use hadr_etcd::system::record;
use node_lifecycle::NodeLifecycle;
use stateful_set::StatefulSets;
use volumes::Volumes;

use crate::component::{self, ControlLoop};
use crate::events::PUBLISHED;
use crate::informer::Informer;
use crate::keys;
use crate::layout::{Layout, Volume};
use crate::objects::{JOB_PODS, JOBS, NODE_LEASES, STATEFUL_SETS};
use crate::system::APISERVER;
use crate::waits::Waits;

const MONITOR: u32 = 1;
const TOLERATION: u32 = 2;
const POD_GC: u32 = 3;
const MIN_READY: u32 = 4;
const FORCE_DETACH: u32 = 5;
const ATTACH: u32 = 6;

#[derive(Clone)]
struct Controllers {
    layout: Arc<Layout>,
    nodes: NodeLifecycle,
    eviction: Eviction,
    sets: StatefulSets,
    volumes: Volumes,
    waits: Waits,
}

pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    // The API server adds the toleration to each pod.
    let admission = build.population.of_role(APISERVER).next().unwrap_or(placed);
    let controllers = Controllers {
        layout: Layout::of(build.population)?,
        nodes: NodeLifecycle::new(&placed.config),
        eviction: Eviction { toleration: admission.config.get(keys::TOLERATION) },
        sets: StatefulSets::new(&placed.config)?,
        volumes: Volumes::new(&placed.config),
        waits: Waits::default(),
    };
    component::build(controllers, build, placed)
}

/// The job controller and the garbage collector: a job's pod exists as long as the job.
fn reconcile_jobs(api: &mut Informer, ctx: &mut Ctx<'_>) {
    for Key { id, .. } in [api.keys(JOBS), api.keys(JOB_PODS)].concat() {
        let pod = Key { prefix: JOB_PODS, id };
        let has_job = api.value(Key { prefix: JOBS, id }).is_some();
        if has_job != api.value(pod).is_some() {
            api.write(pod, has_job.then(Default::default), None, ctx);
        }
    }
}

impl ControlLoop for Controllers {
    const LEASE: u64 = 0;
    const WATCHED: KeyRange = Key::prefixes(NODE_LEASES, STATEFUL_SETS);

    fn reconcile(&mut self, timer: Option<Tag>, api: &mut Informer, ctx: &mut Ctx<'_>) {
        let Controllers { layout, waits, .. } = self;
        timer.into_iter().for_each(|tag| waits.on_timer(tag));
        self.nodes.reconcile(layout, timer == Some(Tag::new(MONITOR)), api, ctx);
        self.eviction.reconcile(layout, waits, api, ctx);
        layout.sets.iter().for_each(|set| self.sets.reconcile(set, waits, api, ctx));
        for spec in layout.pods() {
            self.volumes.reconcile(spec, waits, api, ctx);
            // The endpoints of a headless Service with `publishNotReadyAddresses`.
            if ctx.publish_pod_address(spec.id, api.pod(spec).address) {
                record(PUBLISHED, [spec.id.0.into()], ctx);
            }
        }
        reconcile_jobs(api, ctx);
    }

    fn reaction_max(&self) -> SimDuration {
        let wait = |volume| match volume {
            Volume::Network => self.eviction.toleration.max(volumes::UNMOUNT_WAIT),
            Volume::Local | Volume::None => self.eviction.toleration,
        };
        let longest = self.layout.pods().map(|spec| wait(spec.volume)).max();
        longest.map_or(SimDuration::ZERO, |wait| self.nodes.grace + wait)
    }

    fn tag_name(tag: Tag) -> Option<&'static str> {
        Some(match tag.kind {
            MONITOR => "node monitor period",
            TOLERATION => "toleration of an unreachable node",
            POD_GC => "pod garbage collection",
            MIN_READY => "minReadySeconds",
            FORCE_DETACH => "wait for the volume to be unmounted",
            ATTACH => "volume attachment",
            _ => return None,
        })
    }
}
