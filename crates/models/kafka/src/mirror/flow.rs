//! A replication flow, `SOURCE->TARGET`, as the scenario defines it.

use hadr_core::model::{Placed, Population};

use crate::mirror_keys::{self as keys, Location, Policy};
use crate::protocol::record::GroupId;
use crate::system::{BROKER, MIRROR};

#[derive(Clone, Copy)]
pub(crate) struct Flow<'a> {
    /// The first of its workers, whose settings decide which topics exist.
    pub(crate) id: GroupId,
    pub(crate) source: Option<&'a str>,
    pub(crate) target: Option<&'a str>,
    pub(crate) is_enabled: bool,
    pub(crate) policy: Policy,
    pub(crate) syncs_at: Location,
}

fn source<'a>(population: &'a Population, worker: &Placed) -> Result<Option<&'a str>, String> {
    let (own, named) = (worker.group.as_deref(), worker.config.get(keys::HADR_SOURCE));
    if population.of_group(BROKER, own).next().is_none() {
        return Err(format!("it requires a {BROKER} in its group; put it in the target's group"));
    }
    let groups = population.of_role(BROKER).map(|broker| broker.group.as_deref());
    let mut others =
        groups.filter(|group| *group != own && (named.is_empty() || *group == Some(&named)));
    match others.next() {
        Some(first) if others.all(|other| other == first) => Ok(first),
        Some(_) | None => {
            Err(format!("{} must name another group of {BROKER}s", keys::HADR_SOURCE.name))
        }
    }
}

impl<'a> Flow<'a> {
    /// Leaves out the workers that [`Flow::of`] rejects for their source.
    pub(crate) fn all(population: &'a Population) -> Vec<Flow<'a>> {
        let mut flows: Vec<Flow<'a>> = Vec::new();
        for worker in population.of_role(MIRROR) {
            let (config, target) = (&worker.config, worker.group.as_deref());
            if let Ok(source) = source(population, worker)
                && flows.iter().all(|flow| (flow.source, flow.target) != (source, target))
            {
                flows.push(Flow {
                    id: worker.process,
                    source,
                    target,
                    is_enabled: config.get(keys::HADR_ENABLED),
                    policy: config.get(keys::REPLICATION_POLICY_CLASS),
                    syncs_at: config.get(keys::OFFSET_SYNCS_TOPIC_LOCATION),
                });
            }
        }
        flows
    }

    pub(super) fn of(population: &'a Population, worker: &Placed) -> Result<Flow<'a>, String> {
        let (source, target) = (source(population, worker)?, worker.group.as_deref());
        let flows = Flow::all(population);
        let between = |ends| flows.iter().copied().find(|flow| (flow.source, flow.target) == ends);
        let flow = between((source, target)).expect("the worker has a source");

        let keeps_name = |flow: Flow<'_>| flow.is_enabled && flow.policy == Policy::Identity;
        if keeps_name(flow) && between((target, source)).is_some_and(keeps_name) {
            return Err(
                "with IdentityReplicationPolicy in both directions, every record would be \
                        copied back and forth without end; use DefaultReplicationPolicy, or set \
                        hadr.mirrormaker.enabled = false for one direction"
                    .to_string(),
            );
        }
        Ok(flow)
    }
}
