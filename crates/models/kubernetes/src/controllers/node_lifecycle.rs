//! Marks silent nodes NotReady and taints them, after `node_lifecycle_controller.go`. All nodes are
//! in one zone.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration, Tag};
use hadr_core::mutation;

use super::MONITOR;
use crate::events::{DETECTS, NODE_NOT_READY, TAINTED};
use crate::informer::Informer;
use crate::keys;
use crate::layout::Layout;
use crate::objects::{NODE_LEASES, Node, Pod, key};

/// `--large-cluster-size-threshold`
const SMALL_CLUSTER_MAX: usize = 50;
/// `--unhealthy-zone-threshold`
const UNHEALTHY_PERCENT: usize = 55;
/// `--secondary-node-eviction-rate`, in millionths.
const SECONDARY_RATE: u32 = 10_000;

#[derive(Clone, Copy, Debug)]
struct Health {
    lease_version: u64,
    is_ready: bool,
    /// When either last changed.
    probed_at: Monotonic,
    /// The last pass found the grace period exceeded.
    is_silent: bool,
}

#[derive(Clone, Debug)]
pub(super) struct NodeLifecycle {
    period: SimDuration,
    pub(super) grace: SimDuration,
    /// Nodes per second, in millionths.
    rate: u32,
    is_started: bool,
    health: OrdMap<ProcessId, Health>,
    next_taint_at: Monotonic,
}

impl NodeLifecycle {
    pub(super) fn new(config: &Config) -> NodeLifecycle {
        NodeLifecycle {
            period: config.get(keys::NODE_MONITOR_PERIOD),
            grace: config.get(keys::NODE_MONITOR_GRACE_PERIOD),
            rate: config.get(keys::NODE_EVICTION_RATE).0,
            is_started: false,
            health: OrdMap::new(),
            next_taint_at: Monotonic::default(),
        }
    }

    pub(super) fn reconcile(
        &mut self,
        layout: &Layout,
        is_due: bool,
        api: &mut Informer,
        ctx: &mut Ctx<'_>,
    ) {
        if !std::mem::replace(&mut self.is_started, true) || is_due {
            ctx.arm(self.period, Tag::new(MONITOR));
            layout.nodes.iter().for_each(|id| self.monitor(*id, api, ctx));
        }
        self.update_taints(&layout.nodes, api, ctx);
        for spec in layout.pods() {
            let pod = api.pod(spec);
            if pod.is_ready && pod.node.is_some_and(|node| !api.node(node).is_ready) {
                api.update(spec.id, Pod { is_ready: false, ..pod }, None, ctx);
            }
        }
    }

    /// `tryUpdateNodeHealth`
    fn monitor(&mut self, id: ProcessId, api: &mut Informer, ctx: &mut Ctx<'_>) {
        let (node, now) = (api.node(id), ctx.now().monotonic);
        let seen = Health {
            lease_version: api.version(key(NODE_LEASES, id)),
            is_ready: node.is_ready,
            probed_at: now,
            is_silent: false,
        };
        let health = self.health.entry(id).or_insert(seen);
        if (health.lease_version, health.is_ready) != (seen.lease_version, seen.is_ready) {
            *health = seen;
        }
        health.is_silent = self.grace <= now.since(health.probed_at);
        if node.is_ready
            && health.is_silent
            && api.update(id, Node { is_ready: false, ..node }, Some((NODE_NOT_READY, 0)), ctx)
        {
            ctx.tracepoint(DETECTS.tracepoint());
        }
    }

    /// `handleDisruption` and `doNoExecuteTaintingPass`. If most nodes are silent, the fault is
    /// probably the control plane's, and evicting their pods would make it worse.
    fn update_taints(&mut self, nodes: &[ProcessId], api: &mut Informer, ctx: &mut Ctx<'_>) {
        let down = self.health.values().filter(|it| it.is_silent || !it.is_ready).count();
        let rate = match 2 < down && UNHEALTHY_PERCENT * nodes.len() <= 100 * down {
            true if nodes.len() <= SMALL_CLUSTER_MAX => 0,
            true => SECONDARY_RATE,
            false => self.rate,
        };
        let is_full_disruption =
            mutation!("kubernetes/evict-all-nodes", nodes.len() <= down, false);

        let now = ctx.now().monotonic;
        for &id in nodes {
            let node = api.node(id);
            let is_tainted = !node.is_ready && !is_full_disruption;
            if node.is_tainted && !is_tainted {
                api.update(id, Node { is_tainted, ..node }, None, ctx);
            } else if is_tainted && !node.is_tainted && rate != 0 && self.next_taint_at <= now {
                self.next_taint_at = now + SimDuration::from_secs(1).scaled(1_000_000, rate.into());
                api.update(id, Node { is_tainted, ..node }, Some((TAINTED, 0)), ctx);
            }
        }
    }
}
