//! kube-scheduler: binds pending pods to ready nodes, spreading each StatefulSet. Resources and
//! scoring are not modelled.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Process, Tag};
use hadr_core::model::{Build, Placed};
use hadr_etcd::api::{Key, KeyRange};

use crate::component::{self, ControlLoop};
use crate::events::SCHEDULED;
use crate::informer::Informer;
use crate::layout::{Layout, PodSpec, StatefulSet, Volume};
use crate::objects::{JOB_PODS, PODS, Phase, Pod};

#[derive(Clone)]
struct Scheduler(Arc<Layout>);

pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    component::build(Scheduler(Layout::of(build.population)?), build, placed)
}

impl Scheduler {
    fn schedulable(&self, api: &Informer) -> impl Iterator<Item = ProcessId> {
        self.0.nodes.iter().copied().filter(|id| {
            let node = api.node(*id);
            node.is_ready && !node.is_tainted && !node.is_out_of_service && !node.has_disk_pressure
        })
    }

    fn choose(&self, set: &StatefulSet, spec: &PodSpec, api: &Informer) -> Option<ProcessId> {
        let fits = |node: &ProcessId| spec.volume != Volume::Local || *node == spec.first_node;
        self.schedulable(api).filter(fits).min_by_key(|node| {
            let is_here = |other: &&PodSpec| api.pod(other).node == Some(*node);
            (set.pods.iter().filter(is_here).count(), self.0.pods().filter(is_here).count())
        })
    }
}

impl ControlLoop for Scheduler {
    const LEASE: u64 = 1;
    const WATCHED: KeyRange = Key::prefixes(JOB_PODS, PODS);

    fn reconcile(&mut self, _timer: Option<Tag>, api: &mut Informer, ctx: &mut Ctx<'_>) {
        for set in &self.0.sets {
            for spec in &set.pods {
                let pod = api.pod(spec);
                if pod.phase == Phase::Wanted
                    && pod.node.is_none()
                    && let Some(node) = self.choose(set, spec, api)
                {
                    api.update(
                        spec.id,
                        Pod { node: Some(node), ..pod },
                        Some((SCHEDULED, node.0.into())),
                        ctx,
                    );
                    break; // The next choice must see this one.
                }
            }
        }
        let Some(node) = self.schedulable(api).next() else { return };
        for pod in api.keys(JOB_PODS) {
            if api.value(pod).is_some_and(<[u64]>::is_empty) {
                api.write(pod, Some([node.0.into()].into()), None, ctx);
            }
        }
    }
}
