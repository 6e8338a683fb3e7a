//! Tablet server heartbeats to the masters.
//!
//! A heartbeat reports the replicas that changed, or all replicas to a newly elected master.
//! Follows Kudu `tserver/heartbeater.cc`, which has one thread per master. The immediate retries
//! after the first three failures are not modelled.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Tag, Timer};
use hadr_core::engine::sparse::Exchange;

use super::consensus::{Consensus, server};
use super::consensus_api::{Report, ServerRequest, TabletInfo};
use super::hosted_replica::HostedReplica;
use super::tserver::{HEARTBEAT, TserverOptions};
use crate::client_lib::wire::Tablet;

#[derive(Clone, Debug)]
struct Master {
    next: Timer,
    is_in_flight: bool,
    is_leader: bool,
    /// Tablets with changes not yet reported to this master.
    dirty: OrdSet<Tablet>,
}

/// Heartbeat state for all masters.
#[derive(Clone, Debug)]
pub(super) struct Heartbeats {
    options: Arc<TserverOptions>,
    masters: OrdMap<ProcessId, Master>,
}

fn report(tablet: Tablet, HostedReplica { replica, .. }: &HostedReplica) -> Report {
    let config = replica.committed_config().clone();
    let health = config.members.iter().map(|member| replica.health(member.server)).collect();
    let (term, leader) = (replica.term(), replica.leader());
    let is_changing = replica.pending_config().is_some();
    Report { located: TabletInfo { tablet, term, leader, config }, is_changing, health }
}

impl Heartbeats {
    pub(super) fn new(options: Arc<TserverOptions>) -> Heartbeats {
        let master = |master: &ProcessId| {
            let dirty = OrdSet::new();
            (*master, Master { next: Timer::NONE, is_in_flight: false, is_leader: false, dirty })
        };
        Heartbeats { masters: options.masters.iter().map(master).collect(), options }
    }

    pub(super) fn start(&mut self, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        for master in self.options.masters.clone() {
            self.send(master, consensus, ctx);
        }
    }

    /// `MarkTabletsDirty`, `TriggerASAP`
    pub(super) fn mark_dirty(
        &mut self,
        tablet: Tablet,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        for master in self.options.masters.clone() {
            if let Some(master) = self.masters.get_mut(&master) {
                master.dirty.insert(tablet);
            }
            self.send(master, consensus, ctx);
        }
    }

    /// Sends a heartbeat unless one is already in flight to this master.
    pub(super) fn send(&mut self, to: ProcessId, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        let Some(master) = self.masters.get_mut(&to).filter(|master| !master.is_in_flight) else {
            return;
        };
        master.is_in_flight = true;
        ctx.resume_heartbeats(Exchange::new(ctx.me(), to));
        ctx.cancel(master.next);
        let dirty = std::mem::take(&mut master.dirty).into_iter();
        let reports = dirty.filter_map(|tablet| {
            consensus.replicas.get(&tablet).map(|hosted| report(tablet, hosted))
        });
        let heartbeat = ServerRequest::Heartbeat(server(ctx.me()), reports.collect());
        consensus.send_heartbeat(to, (heartbeat, self.options.heartbeat_timeout), ctx);
    }

    /// Handles the result of a heartbeat: whether the master is the leader, or `None` on failure.
    pub(super) fn on_response(
        &mut self,
        (from, response): (ProcessId, Option<bool>),
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(master) = self.masters.get_mut(&from) else { return };
        master.is_in_flight = false;
        let was_leader = std::mem::replace(&mut master.is_leader, response == Some(true));
        if response.is_none() || (master.is_leader && !was_leader) {
            master.dirty.extend(consensus.replicas.keys());
        }
        if response.is_some() && !master.dirty.is_empty() {
            return self.send(from, consensus, ctx);
        }
        let next = Tag::with(HEARTBEAT, from.0.into());
        master.next = ctx.arm(self.options.heartbeat, next);
        if response.is_some() {
            ctx.omit_heartbeats(Exchange::new(ctx.me(), from), master.next, self.options.heartbeat);
        }
    }
}
