//! Led: users whom a name leads to one cluster or another.
//!
//! Here: what the history calls it, and which cluster answered.
//! Never here: who changes the name (`systems::sites`), a verdict (`measure::split_brain`).
//! Modelled on: DESIGN section 1, split brain.

use std::sync::Arc;

use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::Conn;
use crate::history::{Fact, ResourceName};
use crate::systems::{Build, Placed};

/// What users of a group are led to.
pub fn site_of(build: &mut Build<'_>, group: Option<&str>) -> ResourceName {
    build.resource(&group.map_or("site".to_string(), |group| format!("{group}/site")))
}

/// What the history needs to know of one of them.
#[derive(Clone, Debug)]
pub struct Led {
    resource: ResourceName,
    /// By NameNode and DataNode: the first NameNode of its nameservice.
    clusters: Arc<OrdMap<ProcessId, ProcessId>>,
    /// Who sent something last.
    heard: Option<ProcessId>,
}

impl Led {
    /// A user of a group whom somebody may lead elsewhere.
    pub fn new(build: &mut Build<'_>, group: Option<&str>) -> Led {
        let population = build.population;
        let first = |one: &Placed| {
            let mut namenodes = population.of_group("namenode", one.group.as_deref());
            namenodes.next().map(|first| (one.process, first.process))
        };
        let servers = population.of_role("namenode").chain(population.of_role("datanode"));
        let clusters = Arc::new(servers.filter_map(first).collect());
        Led { resource: site_of(build, group), clusters, heard: None }
    }

    /// Something came from there.
    pub fn hears(&mut self, conn: Conn, ctx: &Ctx<'_>) {
        self.heard = Some(ctx.peer(conn));
    }

    /// What it heard last has ended a read or a write well.
    pub fn was_served(&self, write: bool, ctx: &mut Ctx<'_>) {
        if let Some(holder) = self.heard.and_then(|server| self.clusters.get(&server)) {
            ctx.note(Fact::Reached { resource: self.resource, holder: *holder, write });
        }
    }
}
