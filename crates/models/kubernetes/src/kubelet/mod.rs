//! The kubelet: runs the pods that are bound to its node, and reports their status.
//!
//! Without the API it keeps its pods running. After a restart it knows no pods until it has listed
//! them, so a node that reboots during a control-plane outage stays empty.

mod containers;
mod disk_pressure;
mod heartbeat;

use std::sync::Arc;

use containers::Containers;
use disk_pressure::DiskPressure;
use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::model::{Build, Placed};
use hadr_etcd::api::Key;
use hadr_etcd::system::record;
use heartbeat::Heartbeat;

use crate::events::{
    DISK_PRESSURE, DISK_PRESSURE_ENDED, EVICTED_LOCALLY, EVICTS, NODE_READY, POD_READY,
    POD_STARTED, RUNS,
};
use crate::informer::Informer;
use crate::invariants;
use crate::keys;
use crate::layout::{Layout, PodSpec, Volume};
use crate::objects::{ATTACHMENTS, Attachment, NODES, Node, Phase, Pod};
use crate::waits::Waits;

const RELIST: u32 = 1;
const RENEW: u32 = 2;
const SANDBOX: u32 = 3;
/// `genericPlegRelistPeriod`: how often the kubelet inspects its containers.
const RELIST_PERIOD: SimDuration = SimDuration::from_secs(1);

#[derive(Clone)]
struct Kubelet {
    layout: Arc<Layout>,
    api: Informer,
    heartbeat: Heartbeat,
    running: OrdMap<ProcessId, Containers>,
    pressure: DiskPressure,
    /// The UID of each pod that has been evicted or refused. It never runs here again.
    failed: OrdMap<ProcessId, u64>,
    waits: Waits,
    pod_start: SimDuration,
    probe_period: SimDuration,
    dns_ttl: SimDuration,
}

pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    Ok(Box::new(Kubelet {
        layout: Layout::of(build.population)?,
        api: Informer::new(Key::prefixes(NODES, ATTACHMENTS), placed, build.population)?,
        heartbeat: Heartbeat::new(placed.config.get(keys::NODE_LEASE_DURATION)),
        running: OrdMap::new(),
        pressure: DiskPressure::new(&placed.config),
        failed: OrdMap::new(),
        waits: Waits::default(),
        pod_start: placed.config.get(keys::POD_START),
        probe_period: placed.config.get(keys::PROBE_PERIOD),
        dns_ttl: placed.config.get(keys::DNS_TTL),
    }))
}

impl Kubelet {
    fn start(&mut self, ctx: &mut Ctx<'_>) {
        let me = ctx.me();
        for spec in self.layout.pods().filter(|spec| spec.first_node == me) {
            ctx.adopt_pod(&spec.containers, self.dns_ttl);
        }
        self.pressure.poll(ctx);
        self.api.start(ctx);
        self.heartbeat.renew(&mut self.api, ctx);
        ctx.arm(RELIST_PERIOD, Tag::new(RELIST));
    }

    /// Evicts one pod at a time, whether or not the API is available.
    fn relieve_disk(&mut self, ctx: &mut Ctx<'_>) {
        let running = |id: &ProcessId| Some((*id, ctx.local_sandbox(*id)?.uid));
        if self.pressure.poll(ctx)
            && let Some((id, uid)) = self.running.keys().find_map(running)
        {
            self.failed.insert(id, uid);
            self.pressure.on_evicted();
            record(EVICTED_LOCALLY, [id.0.into()], ctx);
            ctx.tracepoint(EVICTS.tracepoint());
        }
    }

    fn report_node(&mut self, ctx: &mut Ctx<'_>) {
        let (node, has_disk_pressure) = (self.api.node(ctx.me()), self.pressure.holds());
        let event = match has_disk_pressure {
            _ if !node.is_ready => NODE_READY,
            _ if has_disk_pressure == node.has_disk_pressure => return,
            true => DISK_PRESSURE,
            false => DISK_PRESSURE_ENDED,
        };
        let node = Node { is_ready: true, has_disk_pressure, ..node };
        self.api.update(ctx.me(), node, Some((event, 0)), ctx);
    }

    fn sync_pod(&mut self, spec: &PodSpec, is_relist: bool, ctx: &mut Ctx<'_>) {
        let pod = self.api.pod(spec);
        let is_bound = pod.node == Some(ctx.me());
        // The scheduler may not know of the pressure yet, so the kubelet refuses new pods itself.
        let is_running = ctx.local_sandbox(spec.id).is_some_and(|it| it.uid == pod.uid);
        if is_bound && !is_running && self.pressure.holds() {
            self.failed.insert(spec.id, pod.uid);
        }
        // Upstream's StatefulSet controller deletes a failed pod. Here, its kubelet does.
        let has_failed = self.failed.get(&spec.id) == Some(&pod.uid);
        let is_wanted = is_bound && pod.phase == Phase::Wanted && !has_failed;
        let sandbox = ctx.local_sandbox(spec.id).filter(|it| is_wanted && it.uid == pod.uid);
        if sandbox.is_none() {
            ctx.stop_pod(spec.id);
            self.running.remove(&spec.id);
        }
        let can_start = self.mount(spec, is_wanted, ctx) && is_wanted && sandbox.is_none();
        let tag = Tag::with(SANDBOX, spec.id.0.into());
        if self.waits.has_held(tag, can_start, self.pod_start, ctx) {
            self.waits.reset(tag, ctx);
            run(spec, pod.uid, ctx);
        }
        let (mut is_ready, mut address) = (false, pod.address);
        if let Some(sandbox) = sandbox {
            let is_new = !self.running.contains_key(&spec.id);
            let containers = self.running.entry(spec.id).or_default();
            if is_relist || is_new {
                containers.sync(spec, self.probe_period, ctx);
            }
            // The node controller would undo a report on a node that is NotReady.
            is_ready = containers.is_ready && self.api.node(ctx.me()).is_ready;
            address = sandbox.address;
        }
        if is_wanted && (is_ready, address) != (pod.is_ready, pod.address) {
            let announcement = is_ready.then_some((POD_READY, 0));
            self.api.update(spec.id, Pod { is_ready, address, ..pod }, announcement, ctx);
        } else if is_bound && !is_wanted {
            self.api.update(spec.id, pod.deleted(), None, ctx);
        }
    }

    /// Returns whether the volume is usable. It is reported as in use first, so that the controller
    /// manager does not detach it.
    fn mount(&mut self, spec: &PodSpec, is_wanted: bool, ctx: &mut Ctx<'_>) -> bool {
        if spec.volume != Volume::Network {
            return true;
        }
        let Attachment { node, is_in_use } = self.api.attachment(spec);
        let is_attached = node == Some(ctx.me());
        if is_attached && is_in_use != is_wanted {
            self.api.update(spec.id, Attachment { node, is_in_use: is_wanted }, None, ctx);
        }
        is_attached && is_in_use
    }
}

fn run(spec: &PodSpec, uid: u64, ctx: &mut Ctx<'_>) {
    let has_volume = spec.volume != Volume::None;
    let ran_elsewhere = ctx.run_pod(spec.id, uid, has_volume);
    // Losing its volume fences the old instance. Nothing stops one that has no volume.
    ctx.invariant(invariants::KUBE_AT_MOST_ONE_POD, has_volume || !ran_elsewhere);
    if ctx.local_sandbox(spec.id).is_some() {
        record(POD_STARTED, [spec.id.0.into()], ctx);
        ctx.tracepoint(RUNS.tracepoint());
    }
}

impl Process for Kubelet {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            _ if self.api.on_input(input, ctx) => {}
            Input::Started => self.start(ctx),
            Input::Timer(tag @ Tag { kind: RELIST, .. }) => {
                ctx.arm(RELIST_PERIOD, tag);
                self.relieve_disk(ctx);
            }
            Input::Timer(Tag { kind: RENEW, .. }) => self.heartbeat.renew(&mut self.api, ctx),
            Input::Timer(tag) => self.waits.on_timer(tag),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((_, reply)) = self.api.replies.pop_front() {
            self.heartbeat.on_reply(reply.is_ok(), ctx);
        }
        if !self.api.is_synced {
            return;
        }
        self.report_node(ctx);
        for spec in Arc::clone(&self.layout).pods() {
            self.sync_pod(spec, input == Input::Timer(Tag::new(RELIST)), ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            RELIST => "container checks",
            RENEW => "node lease interval",
            SANDBOX => "pod sandbox creation",
            _ => self.api.tag_name(tag),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(
            Metric::gauge("", "kubelet_running_pods", "Pods with a sandbox").plotted(),
            self.running.len(),
        );
    }
}
