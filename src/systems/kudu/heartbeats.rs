//! Heartbeats: what a tablet server tells each master, and when.
//!
//! Here: reports of replicas that have changed, or of all to a master that has come to lead.
//! Never here: what masters make of them.
//! Modelled on: Kudu `tserver/heartbeater.cc`, a thread for each master.
//! Left out: attempts that follow each other at once while the first three fail.

use std::sync::Arc;

use super::consensus::{Consensus, server};
use super::consensus_api::{Ask, Located, Report};
use super::hosted::Hosted;
use super::tserver::{HEARTBEAT, TserverOptions};
use crate::clients::kudu::wire::Tablet;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Tag, Timer};

#[derive(Clone, Debug)]
struct Master {
    next: Timer,
    is_asked: bool,
    leads: bool,
    /// What it has not been told.
    changed: OrdSet<Tablet>,
}

/// Those to all masters.
#[derive(Clone, Debug)]
pub(super) struct Heartbeats {
    options: Arc<TserverOptions>,
    masters: OrdMap<ProcessId, Master>,
}

fn report(tablet: Tablet, Hosted { replica, .. }: &Hosted) -> Report {
    let config = replica.committed_config().clone();
    let health = config.members.iter().map(|member| replica.health(member.server)).collect();
    let (term, leader) = (replica.term(), replica.leader());
    let is_changing = replica.pending_config().is_some();
    Report { located: Located { tablet, term, leader, config }, is_changing, health }
}

impl Heartbeats {
    pub(super) fn new(options: Arc<TserverOptions>) -> Heartbeats {
        let master = |master: &ProcessId| {
            let changed = OrdSet::new();
            (*master, Master { next: Timer::NONE, is_asked: false, leads: false, changed })
        };
        Heartbeats { masters: options.masters.iter().map(master).collect(), options }
    }

    pub(super) fn start(&mut self, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        for master in self.options.masters.clone() {
            self.beat(master, consensus, ctx);
        }
    }

    /// `MarkTabletsDirty`, `TriggerASAP`
    pub(super) fn changed(&mut self, tablet: Tablet, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        for master in self.options.masters.clone() {
            if let Some(master) = self.masters.get_mut(&master) {
                master.changed.insert(tablet);
            }
            self.beat(master, consensus, ctx);
        }
    }

    /// It is time to tell a master, unless it has not answered yet.
    pub(super) fn beat(&mut self, to: ProcessId, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        let Some(master) = self.masters.get_mut(&to).filter(|master| !master.is_asked) else {
            return;
        };
        master.is_asked = true;
        ctx.cancel(master.next);
        let changed = std::mem::take(&mut master.changed).into_iter();
        let reports = changed.filter_map(|tablet| {
            consensus.replicas.get(&tablet).map(|hosted| report(tablet, hosted))
        });
        let heartbeat = Ask::Heartbeat(server(ctx.me()), reports.collect());
        consensus.tell_master(to, (heartbeat, self.options.heartbeat_timeout), ctx);
    }

    /// A master has answered, and says whether it leads; or it has not.
    pub(super) fn heard(
        &mut self,
        (from, answer): (ProcessId, Option<bool>),
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(master) = self.masters.get_mut(&from) else { return };
        master.is_asked = false;
        let led = std::mem::replace(&mut master.leads, answer == Some(true));
        if answer.is_none() || (master.leads && !led) {
            master.changed.extend(consensus.replicas.keys());
        }
        if answer.is_some() && !master.changed.is_empty() {
            return self.beat(from, consensus, ctx);
        }
        let next = Tag::with(HEARTBEAT, from.0.into());
        master.next = ctx.arm(self.options.heartbeat, next);
    }
}
