//! A global server load balancer (GSLB) that resolves names to the first healthy site.
//!
//! It ignores data: it fails back as soon as a site responds, however stale that site is, and never
//! promotes a database.
//!
//! Follows Amazon Route 53 failover routing. Health changes in either direction after a threshold
//! of consecutive checks, and the first site is used if none is healthy. One checker stands in for
//! Route 53's many, of which 18 % must agree.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::CallPolicy;

use super::monitor::SiteMonitor;
use super::switch::{Site, Switch};
use super::system::{OUTAGE_DETECTED, SWITCH_STARTED};

const CHECK: u32 = 1;
const SAVED: u32 = 2;

const ACTIVE_SITE_FILE: FileName = FileName("named-site", 0);

/// The site that the names resolve to.
#[derive(Clone, Copy, Debug)]
struct ActiveSite(usize);

impl Record for ActiveSite {
    fn bytes(&self) -> u32 {
        8
    }
}

#[derive(Clone)]
struct Health {
    monitor: SiteMonitor,
    is_healthy: bool,
    /// Consecutive check results that contradict `is_healthy`.
    contrary_checks: u64,
}

#[derive(Clone)]
pub(super) struct Gslb {
    switch: Switch,
    /// In order of preference. Never empty.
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
            let mut monitor = SiteMonitor::new(policy, nth);
            monitor.arm(); // A GSLB gives a starting site no grace period.
            Health { monitor, is_healthy: true, contrary_checks: 0 }
        };
        let health = (0..).zip(&sites).map(health).collect();
        Gslb { switch, sites: sites.into(), health, interval, threshold }
    }

    fn active_site(&self) -> usize {
        self.health.iter().position(|site| site.is_healthy).unwrap_or(0)
    }

    fn check(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(CHECK));
        let before = self.active_site();
        for (health, site) in self.health.iter_mut().zip(&*self.sites) {
            let serves = health.monitor.check(&site.health, &[], ctx);
            health.contrary_checks =
                if serves == health.is_healthy { 0 } else { health.contrary_checks + 1 };
            if mutation!(
                "sites/no-gslb-failback",
                self.threshold <= health.contrary_checks,
                !serves && self.threshold <= health.contrary_checks
            ) {
                (health.is_healthy, health.contrary_checks) = (serves, 0);
            }
        }
        let active_site = self.active_site();
        if active_site != before {
            ctx.tracepoint(const { OUTAGE_DETECTED.tracepoint() });
            ctx.record(HistoryEvent::Noted {
                name: SWITCH_STARTED.event_name(),
                fields: [active_site as u64 + 1, 0, 0, 0],
            });
            self.switch.route_to(&self.sites[active_site], ctx);
            ctx.replace(ACTIVE_SITE_FILE, ActiveSite(active_site), Tag::new(SAVED));
        }
    }
}

impl Process for Gslb {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let stored =
                    ctx.records::<ActiveSite>(ACTIVE_SITE_FILE).and_then(|file| file.last());
                let active_site = stored.map_or(0, |ActiveSite(site)| *site);
                self.health.iter_mut().take(active_site).for_each(|site| site.is_healthy = false);
                self.switch.route_to(&self.sites[self.active_site()], ctx);
                self.check(ctx);
            }
            Input::Timer(Tag { kind: CHECK, .. }) => self.check(ctx),
            Input::Timer(tag) => {
                self.health.iter_mut().for_each(|site| site.monitor.on_timer(tag, ctx));
            }
            Input::Connection(conn, event) => {
                let taken =
                    self.health.iter_mut().any(|site| site.monitor.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // Late response to a finished check.
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let call_timer = self.health.iter().find_map(|site| site.monitor.tag_name(tag));
        call_timer.unwrap_or("check interval")
    }
}
