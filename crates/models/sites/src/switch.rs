//! Redirects clients to another site, by changing a DNS record or moving a virtual IP address on a
//! stretched network.
//!
//! Route convergence after an address moves (a few seconds) is not modelled.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::{Claim, Ctx, Lifetime, Ratio};
use hadr_core::history::{HistoryEvent, ResourceName};
use hadr_core::mutation;

use super::keys;
use super::monitor::HealthChecks;

/// One of the sites that can serve.
#[derive(Clone, Debug)]
pub(super) struct Site {
    /// The process that stands for the site in the history and as the owner of a lease.
    pub(super) representative: ProcessId,
    pub(super) health: HealthChecks,
    /// Each name that applications use, with its target while this site is active.
    pub(super) names: Vec<(ProcessId, ProcessId)>,
    /// Load balancers, disabled on failover unless the site has its own users.
    pub(super) balancers: Vec<ProcessId>,
    /// Whether other clients use this as their primary site.
    pub(super) has_own_users: bool,
    /// Jobs that copy data from another site to this one, each with that site's index if known.
    pub(super) copy_jobs: Vec<(ProcessId, Option<usize>)>,
    /// Those of the jobs that must close the applications' open files in their final run.
    pub(super) stream_jobs: Vec<ProcessId>,
    /// Those of the jobs that run `distcp -diff` on a schedule.
    pub(super) diff_jobs: Vec<ProcessId>,
    /// The servers to close when the site is fenced.
    pub(super) firewalls: Vec<ProcessId>,
    /// Whether the applications use this site as their second one for dual ingest.
    pub(super) is_mirror: bool,
}

impl Site {
    /// The jobs that copy data from site `source` to this one.
    pub(super) fn jobs_from(&self, source: usize) -> Vec<ProcessId> {
        let jobs = self.copy_jobs.iter().filter(|(_, from)| from.is_none_or(|it| it == source));
        jobs.map(|(job, _)| *job).collect()
    }

    /// Those of [`Self::jobs_from`] that run `distcp -diff` on a schedule.
    pub(super) fn diff_jobs_from(&self, source: usize) -> Vec<ProcessId> {
        self.jobs_from(source).into_iter().filter(|job| self.diff_jobs.contains(job)).collect()
    }
}

/// Routes the clients of one group to a site.
#[derive(Clone, Copy, Debug)]
pub(super) struct Switch {
    /// The history resource for which routing changes are recorded.
    resource: ResourceName,
    /// Cache lifetime of the DNS records, or `None` if addresses move instead.
    lifetime: Option<Lifetime>,
}

impl Switch {
    /// Fails if the percentage of stale hosts exceeds 100.
    pub(super) fn read(config: &Config, resource: ResourceName) -> Result<Switch, String> {
        let stale = config.get(keys::STALE_HOSTS);
        let percent = u32::try_from(stale).ok().filter(|percent| *percent <= 100);
        let invalid = || format!("{}: expected 0 to 100, found {stale}", keys::STALE_HOSTS.name);
        let lifetime = Lifetime {
            ttl: config.get(keys::NAME_TTL),
            ignored_by: Ratio::new(percent.ok_or_else(invalid)?, 100),
            kept_for: config.get(keys::STALE_TTL),
        };
        Ok(Switch { resource, lifetime: (!config.get(keys::MOVES_ADDRESSES)).then_some(lifetime) })
    }

    /// How long a host that respects the TTL may still use the previous site.
    pub(super) fn cache_lifetime(&self) -> SimDuration {
        self.lifetime.map_or(SimDuration::ZERO, |lifetime| lifetime.ttl)
    }

    pub(super) fn route_to(&self, site: &Site, ctx: &mut Ctx<'_>) {
        for (name, to) in site.names.iter().copied() {
            if let Some(lifetime) = self.lifetime {
                ctx.publish(name, to, lifetime);
            } else {
                // Republish the unchanged record so that critical-path analysis can find the
                // process that moved the address.
                ctx.publish(name, name, Lifetime::of(SimDuration::ZERO));
                if !mutation!("sites/no-address-move") {
                    ctx.claim_address(name, to, Claim::Takes);
                }
            }
        }
        ctx.record(HistoryEvent::Led { resource: self.resource, to: site.representative });
    }
}
