//! Switch: how users come to call another site.
//!
//! Here: a name that is changed, or an address that is moved.
//! Never here: who wants it, and when (`failover`, `gslb`).
//! Modelled on: a record of DNS; a virtual address on a network that spans the sites.
//! Left out: the seconds in which routes to an address that has moved converge.

use super::keys;
use crate::clients::hadoop_ipc::ServerAddress;
use crate::engine::config::Config;
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::engine::{Claim, Ctx, Lifetime, Ratio};
use crate::history::{Fact, ResourceName};
use crate::mutation;

/// One of the sites that can serve.
#[derive(Clone, Debug)]
pub(super) struct Site {
    /// Its NameNodes, where controllers call them.
    pub(super) namenodes: Vec<ServerAddress>,
    /// Whom each name leads to that applications use, while they are served here.
    pub(super) names: Vec<(ProcessId, ProcessId)>,
    /// Balancers on the way, which are closed when they leave, unless others need them.
    pub(super) doors: Vec<ProcessId>,
    /// Whether other users are at home there.
    pub(super) has_own_users: bool,
    /// Jobs that copy to it what another site has.
    pub(super) copies: Vec<ProcessId>,
}

/// The way in which the users of one group are led.
#[derive(Clone, Copy, Debug)]
pub(super) struct Switch {
    /// What they are led to.
    resource: ResourceName,
    /// Of a name that is changed; none: addresses move.
    life: Option<Lifetime>,
}

impl Switch {
    /// Errors: more than a hundred hosts of a hundred.
    pub(super) fn read(config: &Config, resource: ResourceName) -> Result<Switch, String> {
        let stale = config.get(keys::STALE_HOSTS);
        let percent = u32::try_from(stale).ok().filter(|percent| *percent <= 100);
        let wrong = || format!("{}: expected 0 to 100, found {stale}", keys::STALE_HOSTS.name);
        let life = Lifetime {
            ttl: config.get(keys::NAME_TTL),
            ignored_by: Ratio::new(percent.ok_or_else(wrong)?, 100),
            kept_for: config.get(keys::STALE_TTL),
        };
        Ok(Switch { resource, life: (!config.get(keys::MOVES_ADDRESSES)).then_some(life) })
    }

    pub(super) fn lead_to(&self, site: &Site, ctx: &mut Ctx<'_>) {
        for (name, to) in site.names.iter().copied() {
            if let Some(life) = self.life {
                ctx.publish(name, to, life);
            } else {
                // The record says what it said. By it a critical path finds who has moved this.
                ctx.publish(name, name, Lifetime::of(SimDuration::ZERO));
                if !mutation!("sites/no-address-move") {
                    ctx.claim_address(name, to, Claim::Takes);
                }
            }
        }
        if let Some(first) = site.namenodes.first() {
            ctx.note(Fact::Led { resource: self.resource, to: first.process });
        }
    }
}
