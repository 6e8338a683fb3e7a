//! GSLB: a global balancer, whose names lead to the first site that is healthy.
//!
//! It knows nothing of data: it leads users back as soon as their site answers again, whatever that
//! has missed, and promotes no database.
//!
//! Here: the health of each site, and which of them is named.
//! Never here: what a look asks (`watch`), how users are led (`switch`).
//! Modelled on: Amazon Route 53, failover routing: a state changes after so many checks in a row,
//! either way; if no site is healthy, the first is named.
//! Left out: its many checkers, of which 18 % must agree; here one stands for all.

use std::sync::Arc;

use super::switch::{Site, Switch};
use super::system::{CALLED, LEADS};
use super::watch::Watch;
use crate::clients::hadoop_ipc::CallPolicy;
use crate::engine::ctx::Ctx;
use crate::engine::process::{ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;

const CHECK: u32 = 1;
const SAVED: u32 = 2;

const NAMED: FileName = FileName("named-site", 0);

/// Which site the names lead to.
#[derive(Clone, Copy, Debug)]
struct Named(usize);

impl Record for Named {
    fn bytes(&self) -> u32 {
        8
    }
}

/// What its checks have shown of one site.
#[derive(Clone)]
struct Health {
    watch: Watch,
    is_healthy: bool,
    /// Checks in a row that speak against that.
    against: u64,
}

#[derive(Clone)]
pub(super) struct Gslb {
    switch: Switch,
    /// In the order in which they are preferred; one at least.
    sites: Arc<[Site]>,
    health: Vec<Health>,
    interval: SimDuration,
    threshold: u64,
}

impl Gslb {
    pub(super) fn new(
        (switch, sites): (Switch, Vec<Site>),
        policy: CallPolicy,
        interval: SimDuration,
        threshold: u64,
    ) -> Gslb {
        let health = |(nth, _)| {
            let mut watch = Watch::new(policy, nth);
            watch.arm(); // it does not know of a site that is being brought up
            Health { watch, is_healthy: true, against: 0 }
        };
        let health = (0..).zip(&sites).map(health).collect();
        Gslb { switch, sites: sites.into(), health, interval, threshold }
    }

    fn named(&self) -> usize {
        self.health.iter().position(|site| site.is_healthy).unwrap_or(0)
    }

    fn check(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(CHECK));
        let before = self.named();
        for (health, site) in self.health.iter_mut().zip(&*self.sites) {
            let serves = health.watch.look(&site.namenodes, &[], ctx);
            health.against = if serves == health.is_healthy { 0 } else { health.against + 1 };
            if mutation!(
                "sites/no-gslb-failback",
                self.threshold <= health.against,
                !serves && self.threshold <= health.against
            ) {
                (health.is_healthy, health.against) = (serves, 0);
            }
        }
        let named = self.named();
        if named != before {
            ctx.mark(const { CALLED.mark() });
            ctx.note(Fact::Noted { name: LEADS.note(), fields: [named as u64 + 1, 0, 0, 0] });
            self.switch.lead_to(&self.sites[named], ctx);
            ctx.replace(NAMED, Named(named), Tag::new(SAVED));
        }
    }
}

impl Process for Gslb {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let stored = ctx.records::<Named>(NAMED).and_then(|file| file.last());
                let named = stored.map_or(0, |Named(site)| *site);
                self.health.iter_mut().take(named).for_each(|site| site.is_healthy = false);
                self.switch.lead_to(&self.sites[self.named()], ctx);
                self.check(ctx);
            }
            Input::Timer(Tag { kind: CHECK, .. }) => self.check(ctx),
            Input::Timer(tag) => {
                self.health.iter_mut().for_each(|site| site.watch.on_timer(tag, ctx));
            }
            Input::Connection(conn, event) => {
                let taken =
                    self.health.iter_mut().any(|of| of.watch.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // of a check that is over
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let of_calls = self.health.iter().find_map(|site| site.watch.tag_name(tag));
        of_calls.unwrap_or("check interval")
    }
}
