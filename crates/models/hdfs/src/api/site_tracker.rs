//! Records which cluster served a client that can be rerouted between sites, for split-brain
//! detection.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Conn;
use hadr_core::history::{HistoryEvent, ResourceName};
use hadr_core::model::{Build, Placed};

/// The history resource for the site to which a group's clients are routed.
pub fn site_of(build: &mut Build<'_>, group: Option<&str>) -> ResourceName {
    build.resource(&group.map_or("site".to_string(), |group| format!("{group}/site")))
}

/// Tracks the cluster that last responded to a client.
#[derive(Clone, Debug)]
pub struct SiteTracker {
    resource: ResourceName,
    /// Maps each NameNode and DataNode to the first NameNode of its nameservice.
    clusters: Arc<OrdMap<ProcessId, ProcessId>>,
    last_sender: Option<ProcessId>,
}

impl SiteTracker {
    pub fn new(build: &mut Build<'_>, group: Option<&str>) -> SiteTracker {
        let population = build.population;
        let first = |placed: &Placed| {
            let mut namenodes = population.of_group("namenode", placed.group.as_deref());
            namenodes.next().map(|first| (placed.process, first.process))
        };
        let servers = population.of_role("namenode").chain(population.of_role("datanode"));
        let clusters = Arc::new(servers.filter_map(first).collect());
        SiteTracker { resource: site_of(build, group), clusters, last_sender: None }
    }

    pub fn on_message(&mut self, conn: Conn, ctx: &Ctx<'_>) {
        self.last_sender = Some(ctx.peer(conn));
    }

    /// Attributes a successful read or write to the last sender's cluster.
    pub fn record_served(&self, write: bool, ctx: &mut Ctx<'_>) {
        if let Some(holder) = self.last_sender.and_then(|server| self.clusters.get(&server)) {
            ctx.record(HistoryEvent::Reached { resource: self.resource, holder: *holder, write });
        }
    }
}
