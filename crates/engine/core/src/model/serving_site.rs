//! Records which site served a client that can be redirected, for split-brain detection.

use std::sync::Arc;

use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::history::{HistoryEvent, ResourceName};
use crate::model::{Build, Population};

/// The first process of these roles in a group stands for the group's site.
const REPRESENTATIVES: [&str; 3] = ["namenode", "kafka-broker", "resourcemanager"];

/// The process that stands for the site of a group of servers in the history.
pub fn representative(population: &Population, group: Option<&str>) -> Option<ProcessId> {
    let first = |role| population.of_group(role, group).next().map(|placed| placed.process);
    REPRESENTATIVES.into_iter().find_map(first)
}

/// Attributes a client's successful requests to sites.
#[derive(Clone, Debug)]
pub struct ServingSite {
    resource: ResourceName,
    /// Maps each server to the representative of its group.
    sites: Arc<OrdMap<ProcessId, ProcessId>>,
}

impl ServingSite {
    /// For a client in `group`, whose requests are answered by servers of `role`.
    pub fn new(build: &mut Build<'_>, group: Option<&str>, role: &str) -> ServingSite {
        let population = build.population;
        let sites = population.of_role(role).filter_map(|server| {
            Some((server.process, representative(population, server.group.as_deref())?))
        });
        let sites = Arc::new(sites.collect());
        let name = group.map_or("site".to_string(), |group| format!("{group}/site"));
        ServingSite { resource: build.resource(&name), sites }
    }

    pub fn record_served(&self, server: ProcessId, write: bool, ctx: &mut Ctx<'_>) {
        if let Some(holder) = self.sites.get(&server) {
            ctx.record(HistoryEvent::Reached { resource: self.resource, holder: *holder, write });
        }
    }
}
