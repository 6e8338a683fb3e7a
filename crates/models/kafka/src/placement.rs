//! Decides how many replicas each topic of a cluster has, and on which brokers they are.

use std::collections::BTreeMap;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::rng::{Address, Purpose, below, entity, environment_rng};
use hadr_core::model::{Build, Placed};

use crate::protocol::assignment::{Assignment, Origin, Placer};
use crate::protocol::partition::ReplicaSet;
use crate::topics::{Internal, Topic, Topics};
use crate::{keys, mirror_keys};

const ORIGIN: Purpose = Purpose::named("kafka/assignment");

/// Groups the brokers by `broker.rack`, which is ignored unless all have it.
fn racks(brokers: &[&Placed]) -> Vec<Vec<ProcessId>> {
    let mut racks: BTreeMap<String, Vec<ProcessId>> = BTreeMap::new();
    for broker in brokers {
        racks.entry(broker.config.get(keys::BROKER_RACK)).or_default().push(broker.process);
    }
    if racks.contains_key("") {
        return vec![brokers.iter().map(|broker| broker.process).collect()];
    }
    racks.into_values().collect()
}

/// The replication factor that the creator of a topic asks for.
fn requested_factor(topic: Topic, brokers: &[&Placed], build: &Build<'_>) -> u64 {
    // A topic gets the setting of whichever broker creates it, so the lowest one is assumed.
    let of_brokers = |key| brokers.iter().map(|broker| broker.config.get(key)).min().unwrap_or(1);
    let default = || of_brokers(keys::DEFAULT_REPLICATION_FACTOR);
    let (mirror, key) = match topic {
        Topic::Data | Topic::Idle => return default(),
        Topic::Internal(Internal::Groups(_)) => {
            return of_brokers(keys::OFFSETS_TOPIC_REPLICATION_FACTOR);
        }
        Topic::Copy(mirror) => (mirror, mirror_keys::REPLICATION_FACTOR),
        Topic::Internal(Internal::SourceOffsets(mirror)) => {
            (mirror, mirror_keys::OFFSET_STORAGE_REPLICATION_FACTOR)
        }
        Topic::Internal(Internal::Checkpoints(mirror)) => {
            (mirror, mirror_keys::CHECKPOINTS_TOPIC_REPLICATION_FACTOR)
        }
        Topic::Internal(Internal::OffsetSyncs(mirror)) => {
            (mirror, mirror_keys::OFFSET_SYNCS_TOPIC_REPLICATION_FACTOR)
        }
    };
    let worker = build.population.of_process(mirror).expect("a flow is named after a worker");
    worker.config.get(key).unwrap_or_else(default)
}

/// Draws the origin of a topic from the run's seed, so that all servers agree on it.
fn random_origin(topic: Topic, brokers: &[&Placed], seed: u64) -> Origin {
    let (kind, mirror) = match topic {
        Topic::Data => (0, None),
        Topic::Idle => (1, None),
        Topic::Internal(Internal::Groups(_)) => (2, None),
        Topic::Copy(mirror) => (3, Some(mirror)),
        Topic::Internal(Internal::SourceOffsets(mirror)) => (4, Some(mirror)),
        Topic::Internal(Internal::Checkpoints(mirror)) => (5, Some(mirror)),
        Topic::Internal(Internal::OffsetSyncs(mirror)) => (6, Some(mirror)),
    };
    let ordinal = kind << 32 | mirror.map_or(0, |mirror| u64::from(mirror.0));
    let address = Address { seed, lineage: 0, entity: entity(&brokers[0].name) };
    let mut random = environment_rng(address, ORIGIN, ordinal);
    let mut draw = || usize::try_from(below(random.word(), brokers.len() as u64)).unwrap_or(0);
    Origin { start_index: draw(), replica_shift: draw() }
}

/// Assigns the partitions of `topics`, and `idle` further ones. `brokers` must not be empty.
pub(crate) fn assign(
    topics: &Topics,
    idle: usize,
    brokers: &[&Placed],
    build: &Build<'_>,
) -> Result<Assignment, String> {
    let factor_max = brokers.len().min(ReplicaSet::CAPACITY.into());
    let default = requested_factor(Topic::Data, brokers, build);
    if (factor_max as u64) < default {
        return Err(format!(
            "default.replication.factor is {default}, but these brokers allow at most \
             {factor_max}; lower it or add brokers"
        ));
    }

    let placer = Placer::new(&racks(brokers));
    let fixed_start = brokers[0].config.get(keys::HADR_START_INDEX);
    let fixed_start = fixed_start.and_then(|it| usize::try_from(it % brokers.len() as u64).ok());
    let replicas = |partition: usize| {
        let (topic, number) = topics.locate(partition);
        // The other topics' defaults suit three brokers. A smaller cluster must have lowered them.
        let requested = usize::try_from(requested_factor(topic, brokers, build));
        let factor = requested.unwrap_or(factor_max).clamp(1, factor_max);
        match fixed_start {
            Some(start_index) => {
                placer.replicas(Origin { start_index, ..Origin::default() }, partition, factor)
            }
            None => placer.replicas(random_origin(topic, brokers, build.seed), number, factor),
        }
    };

    let written = topics.partitions();
    Ok(Assignment {
        written: (0..written).map(replicas).collect(),
        idle: (written..written + idle.min(placer.period())).map(replicas).collect(),
    })
}
