//! What a client needs if it reaches YARN through DNS names that move between sites.

use hadr_core::model::restart::RestartListener;
use hadr_core::model::serving_site::ServingSite;
use hadr_core::model::{Build, Placed};

use super::scheduler::Scheduler;
use crate::keys;
use crate::system::RESOURCE_MANAGER;

#[derive(Clone)]
pub(crate) struct Sites {
    pub(super) scheduler: Scheduler,
    pub(super) serving: ServingSite,
    pub(super) listener: RestartListener,
}

impl Sites {
    pub(crate) fn new(build: &mut Build<'_>, placed: &Placed) -> Sites {
        let population = build.population;
        let clusters = population.of_role(RESOURCE_MANAGER).filter_map(|manager| {
            let first = population.of_group(RESOURCE_MANAGER, manager.group.as_deref()).next()?;
            Some((manager.process, first.process))
        });
        Sites {
            scheduler: Scheduler::new(placed.config.get(keys::HADR_RESUBMIT), clusters.collect()),
            serving: ServingSite::new(build, placed.group.as_deref(), RESOURCE_MANAGER),
            listener: RestartListener::default(),
        }
    }
}
