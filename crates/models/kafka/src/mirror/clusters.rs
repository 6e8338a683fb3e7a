//! A worker's clients of both clusters, and the topics that it uses in each.

use std::sync::Arc;

use hadr_core::engine::config::{Config, Unit, Value as _};
use hadr_core::engine::{Ctx, SimDuration};
use hadr_core::model::Population;

use super::flow::Flow;
use crate::client_keys::{self, Acks, Recovery};
use crate::keys::{KAFKA_3_9, s};
use crate::library::Library;
use crate::library::metadata::Bootstrap;
use crate::mirror_keys::{self as keys, Location};
use crate::network::Channel;
use crate::protocol::record::{GroupId, LogRecord, Value};
use crate::system::BROKER;
use crate::topics::{Internal, Topics};
use crate::wire::{GroupRequest, Produce, ReadPartition, Request, Seek};

/// `default.api.timeout.ms` of the admin clients, and of reads of the internal topics.
const API_TIMEOUT: SimDuration = s(60);
/// `delivery.timeout.ms` of the producers of internal records.
const DELIVERY_TIMEOUT: SimDuration = s(120);

/// The purposes of a worker's calls.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Source(SourceStep),
    Checkpoint(CheckpointStep),
    /// Finds the end of a source partition, for a failback.
    ListEnd,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SourceStep {
    LoadOffsets,
    Copy(usize),
    CommitOffsets,
    WriteSyncs,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CheckpointStep {
    LoadCheckpoints,
    LoadSyncs,
    ReadSyncs,
    ListSourceOffsets(GroupId),
    WriteCheckpoints,
    ListTargetOffsets(GroupId),
    AlterOffsets(GroupId),
}

#[derive(Clone)]
pub(super) struct Side {
    pub(super) library: Library<Step>,
    pub(super) topics: Arc<Topics>,
    request_timeout: SimDuration,
}

impl Side {
    fn new(
        owner: u8,
        bootstrap: Bootstrap,
        topics: Topics,
        request_timeout: SimDuration,
        recovery: Recovery,
    ) -> Side {
        let timeout = format!("{}ns", request_timeout.as_nanos());
        let config = Config::defaults(KAFKA_3_9)
            .with(client_keys::REQUEST_TIMEOUT.name, &timeout)
            .with(client_keys::METADATA_RECOVERY_STRATEGY.name, &recovery.print(Unit::Plain));
        let library = Library::new(owner, bootstrap, &config);
        Side { library, topics: Arc::new(topics), request_timeout }
    }

    /// Connect disables idempotence, so a retry can write a record twice.
    pub(super) fn produce(
        &self,
        partition: usize,
        records: impl Iterator<Item = LogRecord>,
    ) -> Request {
        let records = records.map(|record| (partition, record)).collect();
        let timeout = self.request_timeout;
        Request::Produce(Produce { acks: Acks::All, is_idempotent: false, timeout, records })
    }

    fn partition(&self, topic: Internal) -> usize {
        self.topics.find(topic).expect("the flow's topics exist")
    }

    pub(super) fn write(&mut self, step: Step, topic: Internal, value: Value, ctx: &mut Ctx<'_>) {
        let partition = self.partition(topic);
        let request = self.produce(partition, [LogRecord::internal(value)].into_iter());
        self.library.call(step, (Channel::Internal, partition), request, DELIVERY_TIMEOUT, ctx);
    }

    pub(super) fn read(&mut self, step: Step, partition: usize, seek: Seek, ctx: &mut Ctx<'_>) {
        let partitions = vec![ReadPartition { partition, leader_epoch: 0, seek }];
        let request = Request::Read { partitions, max_wait: SimDuration::ZERO };
        self.library.call(step, (Channel::Internal, partition), request, API_TIMEOUT, ctx);
    }

    pub(super) fn read_topic(
        &mut self,
        step: Step,
        topic: Internal,
        seek: Seek,
        ctx: &mut Ctx<'_>,
    ) {
        self.read(step, self.partition(topic), seek, ctx);
    }

    pub(super) fn administer(
        &mut self,
        step: Step,
        group: GroupId,
        request: GroupRequest,
        ctx: &mut Ctx<'_>,
    ) {
        let to =
            (Channel::Admin, self.topics.of_group(group).expect("every cluster has the group"));
        self.library.call(step, to, Request::Group(group, request), API_TIMEOUT, ctx);
    }
}

#[derive(Clone)]
pub(super) struct Clusters {
    pub(super) flow: GroupId,
    pub(super) source: Side,
    pub(super) target: Side,
    syncs_at: Location,
}

impl Clusters {
    pub(super) fn new(
        flow: Flow<'_>,
        population: &Population,
        width: usize,
        config: &Config,
    ) -> Clusters {
        let side = |owner, group, timeout, recovery| {
            let servers = population.of_group(BROKER, group).map(|it| it.process).collect();
            let bootstrap = Bootstrap { servers, are_names: false };
            let topics = Topics::of(population, group, width);
            Side::new(owner, bootstrap, topics, config.get(timeout), config.get(recovery))
        };
        Clusters {
            flow: flow.id,
            source: side(
                0,
                flow.source,
                keys::CONSUMER_REQUEST_TIMEOUT,
                keys::CONSUMER_METADATA_RECOVERY_STRATEGY,
            ),
            target: side(
                1,
                flow.target,
                keys::PRODUCER_REQUEST_TIMEOUT,
                keys::PRODUCER_METADATA_RECOVERY_STRATEGY,
            ),
            syncs_at: flow.syncs_at,
        }
    }

    /// The cluster that stores the offset syncs.
    pub(super) fn of_syncs(&mut self) -> &mut Side {
        if self.syncs_at == Location::Source { &mut self.source } else { &mut self.target }
    }

    pub(super) fn has_call(&self, matches: impl Fn(&Step) -> bool) -> bool {
        self.source.library.has_call(&matches) || self.target.library.has_call(&matches)
    }

    pub(super) fn cancel_calls(&mut self, matches: impl Fn(&Step) -> bool, ctx: &mut Ctx<'_>) {
        self.source.library.cancel_calls(&matches, ctx);
        self.target.library.cancel_calls(&matches, ctx);
    }
}
