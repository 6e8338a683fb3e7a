//! Records each commit for the replicas and the backup host, so that their lag can be measured.
//!
//! The members of a replication group order their commits together, and are not copies.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::{Placed, Population};
use hadr_status::delivery::{self, COPIED, COPY_DUE, COPY_SOURCE_CHANGED, CopySpec};

use crate::group::GroupSettings;
use crate::server::Node;
use crate::system::{BACKUP, DATABASE, POSTGRESQL, PROMOTED};
use crate::{backup_keys, keys};

/// A database has one log, whichever server writes it.
const LOG: u64 = 0;
const UNIT: &str = "transaction";

/// The servers of the same database, including `server`. Empty if they are not copies.
fn replicas<'a>(population: &'a Population, server: &'a Placed) -> Vec<&'a Placed> {
    let is_postgresql = server.built_by == POSTGRESQL;
    let is_peer = |peer: &&Placed| is_postgresql || peer.group == server.group;
    let servers = Vec::from_iter(population.of_role(DATABASE).filter(is_peer));
    let is_group = !is_postgresql && GroupSettings::read(&server.config, Vec::new()).is_some();
    if servers.len() == 1 || is_group { Vec::new() } else { servers }
}

/// The copies that must receive the commits of a server while it is the primary.
pub(crate) fn copies_of(population: &Population, server: &Placed) -> Vec<ProcessId> {
    let backs_up = |host: &&Placed| {
        let servers = population.serving(DATABASE, host.group.as_deref());
        servers.iter().any(|other| other.process == server.process)
    };
    let hosts = population.of_role(BACKUP).filter(backs_up);
    replicas(population, server).into_iter().chain(hosts).map(|copy| copy.process).collect()
}

fn replica_spec(server: &Placed) -> CopySpec {
    let config = &server.config;
    let mut spec = CopySpec::continuous(server.process, UNIT);
    // It becomes a copy when it is given a source.
    spec.starts_stopped = true;
    if server.built_by != POSTGRESQL {
        let net_timeout = config.get(keys::SLAVE_NET_TIMEOUT);
        spec.retry_pause = net_timeout.saturating_add(config.get(keys::CONNECT_RETRY));
        // A periodic copy ends with a heartbeat, which the source sends twice per timeout.
        let interval = config.get(keys::HADR_COPIED_EACH);
        if !interval.is_zero() {
            spec.cycle = interval.saturating_add(net_timeout.scaled(1, 2));
        }
    }
    spec
}

fn backup_spec(host: &Placed) -> CopySpec {
    let config = &host.config;
    let rate = config.get(backup_keys::HADR_BACKUP_RATE).max(1);
    let transfer =
        SimDuration::from_secs(1).times(config.get(backup_keys::HADR_DATABASE_SIZE) / rate);
    let base_cycle = config.get(backup_keys::HADR_BACKUP_INTERVAL).saturating_add(transfer);
    let log_cycle = match config.get(backup_keys::STOP_NEVER) {
        true => SimDuration::ZERO,
        false => config.get(backup_keys::HADR_LOG_INTERVAL),
    };
    let mut spec = CopySpec::periodic(host.process, UNIT, log_cycle.min(base_cycle));
    // After a divergence, archiving waits for a new base backup.
    spec.retry_pause = transfer;
    spec
}

pub fn copy_specs(population: &Population) -> Vec<CopySpec> {
    let servers = population.of_role(DATABASE).filter(|it| !replicas(population, it).is_empty());
    servers.map(replica_spec).chain(population.of_role(BACKUP).map(backup_spec)).collect()
}

/// Records that this process holds one transaction.
pub(crate) fn record_held(position: u64, ctx: &mut Ctx<'_>) {
    delivery::record(COPIED, ctx.me(), [LOG, position, 0], ctx);
}

/// Records that this process holds all transactions up to `last`.
pub(crate) fn record_held_up_to(last: u64, ctx: &mut Ctx<'_>) {
    delivery::record(COPIED, ctx.me(), [LOG, last, 1], ctx);
}

impl Node {
    pub(super) fn is_copy(&self, ctx: &Ctx<'_>) -> bool {
        self.options.copies.contains(&ctx.me())
    }

    pub(super) fn record_commit(&self, position: u64, ctx: &mut Ctx<'_>) {
        let me = ctx.me();
        for copy in self.options.copies.iter().filter(|copy| **copy != me) {
            delivery::record(COPY_DUE, *copy, [LOG, position, 0], ctx);
        }
    }

    /// A replica's log has no gaps, so its last transaction stands for all.
    pub(super) fn record_received(&self, ctx: &mut Ctx<'_>) {
        if self.is_copy(ctx) {
            record_held_up_to(self.received(), ctx);
        }
    }

    pub(super) fn record_primary(&self, ctx: &mut Ctx<'_>) {
        for copy in &self.options.copies {
            delivery::record(COPY_SOURCE_CHANGED, *copy, [LOG, self.last, 0], ctx);
        }
        if self.is_copy(ctx) {
            delivery::record_stopped(ctx.me(), PROMOTED, [0; 2], ctx);
        }
    }
}
