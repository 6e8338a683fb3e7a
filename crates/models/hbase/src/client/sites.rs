//! A client whose `hbase.zookeeper.quorum` has DNS names that a site failover changes.
//!
//! Nothing ties a client to its first cluster: it reads the cluster ID only to select a token. It
//! keeps its cached locations while they work, and asks ZooKeeper when they fail. The names are
//! resolved at each connect, so it follows them if the old ensemble is unreachable. If that
//! ensemble still answers, the retries keep the session open, and only a restart moves the client.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::model::{Placed, Population};
use hadr_zookeeper::client_lib::ZkClientLib;

use super::{HBaseClient, RPC, Target, ZOOKEEPER, ZOOKEEPER_IDLE};
use crate::cluster::{first_master, user_regions};
use crate::keys::s;
use crate::names::{META, RegionId, ServerName};
use crate::system::REGION_SERVER;
use crate::wire::Request;
use crate::zk::Session;

/// `zookeeper.keep-alive.time`, after which `ReadOnlyZKClient` closes an unused session.
const KEEP_ALIVE: SimDuration = s(60);

#[derive(Clone)]
pub(super) struct Sites {
    /// The number of user regions in the cluster of each RegionServer.
    regions: Arc<OrdMap<ProcessId, RegionId>>,
    idle_timer: Timer,
}

impl HBaseClient {
    pub(super) fn through(
        self,
        names: &[&Placed],
        population: &Population,
        placed: &Placed,
    ) -> Result<HBaseClient, String> {
        let mut regions = OrdMap::new();
        for server in population.of_role(REGION_SERVER) {
            let master = first_master(population, server.group.as_deref())?;
            regions.insert(server.process, user_regions(master)?);
        }
        let sites = Some(Sites { regions: Arc::new(regions), idle_timer: Timer::NONE });
        let zk = Session::through(names, placed, self.base_kind + ZOOKEEPER);
        Ok(HBaseClient { zk, sites, ..self })
    }

    pub(super) fn on_zookeeper_read(
        &mut self,
        target: Target,
        word: Option<u64>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(sites) = &mut self.sites else { return };
        ctx.rearm(&mut sites.idle_timer, KEEP_ALIVE, Tag::new(self.base_kind + ZOOKEEPER_IDLE));

        // The new site's table may be split differently. A real client learns that from its meta.
        let meta = word.filter(|_| target == Target::Region(META)).map(ServerName::decode);
        let regions = meta.and_then(|server| sites.regions.get(&server.process()).copied());
        if let Some(regions) = regions.filter(|regions| *regions != self.regions) {
            self.regions = regions;
            self.cache.clear();
            let mut calls = std::mem::take(&mut self.calls);
            for call in calls.values_mut() {
                if let Request::Row(region @ 1.., request) = &mut call.request {
                    *region = self.region_of(request.row());
                    call.rows.clear();
                }
            }
            self.calls = calls;
        }
    }

    /// Forgets every call, location and connection. Later timers have new kinds, so that the old
    /// ones are ignored. Returns the old ZooKeeper handle, which is closing.
    pub(super) fn restart(&mut self, ctx: &mut Ctx<'_>) -> ZkClientLib {
        self.base_kind += HBaseClient::TIMER_KINDS;
        (self.cache, self.lookups, self.calls, self.completed) = Default::default();
        self.rpc.restart(self.base_kind + RPC, ctx);
        self.zk.restart(self.base_kind + ZOOKEEPER, ctx)
    }
}
