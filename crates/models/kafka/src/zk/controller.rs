//! The event loop of the controller in ZooKeeper mode: `KafkaController`.
//!
//! A new controller reads every partition's znode. A change reads the affected znodes again and
//! writes each in a multi that also checks the controller epoch.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Term};
use hadr_core::mutation;
use hadr_zookeeper::api::{ZkAnswer, ZkRequest};

use super::channels::BrokerChannels;
use super::session::{Reply, Session};
use super::znodes::{self, Chroot, create, data, decode, encode, get};
use crate::cluster::Cluster;
use crate::keys::s;
use crate::network::{Caller, Network};
use crate::protocol::metadata::{Image, Registration, States};
use crate::protocol::partition::{Election, PartitionState};
use crate::protocol::topic_config::TopicConfigs;
use crate::wire::{ControllerRequest, Error, LeaderAndIsr, Response};
use crate::{events, tags};

const FIRST_REBALANCE: SimDuration = s(5);
/// The initial partitions are created in bulk, to keep the warm-up short.
const CREATES_PER_MULTI: usize = 500;

/// Another controller has been elected.
pub(super) struct ControllerMoved;

#[derive(Clone)]
enum Change {
    /// `None` for the kind that each topic's settings allow.
    Elect(Option<Election>),
    RemoveOffline,
    Alter(States),
}

#[derive(Clone)]
enum Event {
    BrokerChange,
    Change(Change),
    Ready,
    Request(Caller, ControllerRequest),
    /// Answers a request whose changes are complete.
    Respond(Caller, ControllerRequest),
}

/// The batch of requests that the controller waits for.
#[derive(Clone)]
enum Step {
    ReadBrokers,
    Load,
    CreatePartitions,
    Read(Change, Vec<usize>),
    Write(Change, States),
    WriteConfigs(TopicConfigs),
    Topics,
}

#[derive(Clone)]
pub(crate) struct Controller {
    cluster: Arc<Cluster>,
    chroot: Chroot,
    epoch: u32,
    pub(crate) image: Image,
    pub(crate) channels: BrokerChannels,
    is_loaded: bool,
    queue: VecDeque<Event>,
    step: Option<Step>,
    /// The result of the last `ListTopics`.
    topics: Vec<u64>,
    /// The number of partition states in the current batch that have yet to be processed.
    unprocessed: usize,
    work: Option<Timer>,
    rebalance: Timer,
}

fn has_succeeded(reply: &Reply) -> bool {
    matches!(&reply.result, Ok(ZkAnswer::Multi(parts)) if parts.iter().all(Result::is_ok))
}

impl Controller {
    pub(super) fn new(cluster: Arc<Cluster>, chroot: Chroot, epoch: u32) -> Controller {
        Controller {
            cluster,
            chroot,
            epoch,
            image: Image::default(),
            channels: BrokerChannels::default(),
            is_loaded: false,
            queue: [Event::BrokerChange, Event::Ready].into(),
            step: None,
            topics: Vec::new(),
            unprocessed: 0,
            work: None,
            rebalance: Timer::NONE,
        }
    }

    /// Whether there is work to finish before a new session or an election is handled.
    pub(super) fn is_busy(&self) -> bool {
        self.step.is_some() || !(self.cluster.rules.fences_controller || self.queue.is_empty())
    }

    pub(crate) fn on_request(&mut self, caller: Caller, request: ControllerRequest) {
        self.queue.push_back(Event::Request(caller, request));
    }

    pub(super) fn on_broker_change(&mut self) {
        self.queue.push_back(Event::BrokerChange);
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind == tags::CONTROLLER_WORK {
            self.work = None;
        } else if tag.kind == tags::REBALANCE
            && let Some(interval) = self.cluster.rebalance_interval
        {
            self.queue.push_back(Event::Change(Change::Elect(Some(Election::Preferred))));
            self.rebalance = ctx.arm(interval, tag);
        }
    }

    pub(super) fn resign(mut self, net: &mut Network, ctx: &mut Ctx<'_>) {
        events::record(events::RESIGNED, &[self.epoch.into()], ctx);
        ctx.cancel(self.rebalance);
        ctx.cancel(self.work.unwrap_or(Timer::NONE));
        self.image.brokers.keys().for_each(|broker| self.channels.remove(*broker, net, ctx));
        for event in self.queue {
            if let Event::Request(caller, _) | Event::Respond(caller, _) = event {
                net.respond(caller, Response::Failed(Error::NotController), ctx);
            }
        }
    }

    /// Takes the next step once the session is idle. Returns `false` if there is nothing to do.
    pub(super) fn advance(
        &mut self,
        session: &mut Session,
        net: &mut Network,
        ctx: &mut Ctx<'_>,
    ) -> Result<bool, ControllerMoved> {
        if let count @ 1.. = std::mem::take(&mut self.unprocessed) {
            let work = ctx.stretched(self.cluster.controller_work.times(count as u64));
            self.work = Some(ctx.arm(work, Tag::new(tags::CONTROLLER_WORK)));
        }
        if self.work.is_some() {
            return Ok(false);
        }
        if let Some(step) = self.step.take() {
            let replies = session.take_replies();
            self.check_writes(&replies, ctx)?;
            self.on_replies(step, &replies, session, net, ctx);
        } else if let Some(event) = self.queue.pop_front() {
            self.on_event(event, session, net, ctx);
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Wraps writes in a multi that fails once another controller has been elected.
    fn fenced(&self, writes: impl IntoIterator<Item = ZkRequest>) -> ZkRequest {
        let version = self.cluster.rules.fences_controller.then_some(self.epoch);
        let version = mutation!("kafka/no-controller-fencing", version, None);
        let check = ZkRequest::Check { path: self.chroot.path(znodes::CONTROLLER_EPOCH), version };
        ZkRequest::Multi([check].into_iter().chain(writes).collect())
    }

    /// Records the last successful write for the checkers, and detects a failed epoch check.
    fn check_writes(&self, replies: &[Reply], ctx: &mut Ctx<'_>) -> Result<(), ControllerMoved> {
        if let Some(reply) = replies.iter().rfind(|reply| has_succeeded(reply)) {
            ctx.record(HistoryEvent::Acknowledged {
                resource: self.cluster.controller,
                term: Term(self.epoch.into()),
                position: Position(reply.zxid),
                content: ContentHash(reply.zxid),
            });
        }
        let is_fenced = |reply: &Reply| {
            let Ok(ZkAnswer::Multi(parts)) = &reply.result else { return false };
            parts[0].is_err()
        };
        if replies.iter().any(is_fenced) { Err(ControllerMoved) } else { Ok(()) }
    }

    /// Queues changes ahead of all other events.
    fn change_next<const N: usize>(&mut self, changes: [Change; N]) {
        changes.into_iter().rev().for_each(|change| self.queue.push_front(Event::Change(change)));
    }

    fn on_event(&mut self, event: Event, session: &mut Session, net: &Network, ctx: &mut Ctx<'_>) {
        match event {
            Event::BrokerChange => {
                let watch =
                    ZkRequest::GetChildren { path: self.chroot.path(znodes::BROKERS), watch: true };
                let [assignment, configs] =
                    [znodes::ASSIGNMENT, znodes::CONFIGS].map(|path| get(self.chroot.path(path)));
                let first = [watch, assignment, configs];
                let brokers = self.cluster.brokers.iter();
                let brokers =
                    brokers.map(|broker| get(self.chroot.child(znodes::BROKERS, broker.0)));
                session.submit(first.into_iter().chain(brokers));
                self.step = Some(Step::ReadBrokers);
            }
            Event::Change(change) => {
                let states = self.plan(&change, 0..self.image.partitions.len());
                if matches!(change, Change::Alter(_)) {
                    self.write(change, states, session);
                } else {
                    self.read(
                        change,
                        states.iter().map(|(partition, _)| *partition).collect(),
                        session,
                    );
                }
            }
            Event::Ready => {
                events::record(
                    events::CONTROLLER_READY,
                    &[self.image.partitions.len() as u64],
                    ctx,
                );
                ctx.open_gate(events::CONTROLLING);
                self.rebalance = ctx.arm(FIRST_REBALANCE, Tag::new(tags::REBALANCE));
            }
            Event::Request(caller, request) => {
                self.queue.push_front(Event::Respond(caller, request.clone()));
                self.execute(caller, request, session);
            }
            Event::Respond(caller, request) => net.respond(caller, self.response(&request), ctx),
        }
    }

    fn execute(&mut self, caller: Caller, request: ControllerRequest, session: &mut Session) {
        match request {
            ControllerRequest::AlterPartition(states) => self.change_next([Change::Alter(states)]),
            ControllerRequest::ElectLeaders(election) => {
                self.change_next([Change::Elect(Some(election))])
            }
            ControllerRequest::AlterConfigs(changes) => {
                let configs = self.image.configs.altered(changes);
                let (path, data) =
                    (self.chroot.path(znodes::CONFIGS), znodes::encode_configs(configs));
                session.submit([self.fenced([ZkRequest::SetData { path, data, version: None }])]);
                self.step = Some(Step::WriteConfigs(configs));
            }
            ControllerRequest::CreateTopic(id) => {
                session.submit([
                    self.fenced([create(self.chroot.child(znodes::TOPICS, id), data(0))])
                ]);
                self.step = Some(Step::Topics);
            }
            ControllerRequest::ListTopics => {
                let path = self.chroot.path(znodes::TOPICS);
                session.submit([self.fenced([]), ZkRequest::GetChildren { path, watch: false }]);
                self.step = Some(Step::Topics);
            }
            ControllerRequest::ControlledShutdown { broker_epoch } => {
                if let Some(broker) = self.image.brokers.get_mut(&caller.process) {
                    broker.is_fenced |= broker.epoch == broker_epoch;
                }
                self.change_next([Change::Elect(Some(Election::Clean)), Change::RemoveOffline]);
            }
            ControllerRequest::Register { .. } | ControllerRequest::Heartbeat { .. } => {}
        }
    }

    fn response(&mut self, request: &ControllerRequest) -> Response {
        match request {
            ControllerRequest::AlterPartition(asked) => {
                Response::Altered(self.image.current(asked))
            }
            ControllerRequest::CreateTopic(_) => Response::TopicCreated,
            ControllerRequest::ListTopics => Response::Listed(std::mem::take(&mut self.topics)),
            ControllerRequest::ElectLeaders(_)
            | ControllerRequest::AlterConfigs(_)
            | ControllerRequest::ControlledShutdown { .. } => Response::Done,
            ControllerRequest::Register { .. } | ControllerRequest::Heartbeat { .. } => {
                Response::Failed(Error::InvalidRequest)
            }
        }
    }

    /// The new states of those `partitions` that a change affects.
    fn plan(&self, change: &Change, partitions: impl IntoIterator<Item = usize>) -> States {
        let changed = |partition: usize| {
            let old = self.image.state(partition);
            let live = self.image.live_replicas(&self.cluster.assignment, partition);
            let new = match change {
                Change::Elect(Some(election)) => old.elect(*election, live)?,
                Change::Elect(None) => {
                    old.elect(self.cluster.election(&self.image, partition), live)?
                }
                // Unlike KRaft, this starts a new leader epoch even if the leader stays.
                Change::RemoveOffline => PartitionState {
                    leader_epoch: old.leader_epoch + 1,
                    ..old.without_offline(live)?
                },
                Change::Alter(asked) => {
                    let index =
                        asked.binary_search_by_key(&partition, |(number, _)| *number).ok()?;
                    old.alter(asked[index].1, live)?
                }
            };
            Some((partition, new))
        };
        partitions.into_iter().filter_map(changed).collect()
    }

    fn read(&mut self, change: Change, partitions: Vec<usize>, session: &mut Session) {
        session.submit(partitions.iter().map(|partition| get(self.chroot.state(*partition))));
        self.unprocessed = partitions.len();
        self.step = session.is_busy().then_some(Step::Read(change, partitions));
    }

    fn write(&mut self, change: Change, states: States, session: &mut Session) {
        session.submit(states.iter().map(|(partition, state)| {
            let version = self.image.state(*partition).partition_epoch.checked_sub(1);
            let version = version.filter(|_| self.cluster.rules.fences_controller);
            let (path, data) = (self.chroot.state(*partition), encode(*state));
            self.fenced([ZkRequest::SetData { path, data, version }])
        }));
        self.unprocessed = states.len();
        self.step = session.is_busy().then_some(Step::Write(change, states));
    }

    fn on_replies(
        &mut self,
        step: Step,
        replies: &[Reply],
        session: &mut Session,
        net: &mut Network,
        ctx: &mut Ctx<'_>,
    ) {
        let stored =
            |(partition, reply): (usize, &Reply)| Some((partition, decode(&reply.result)?));
        match step {
            Step::ReadBrokers => {
                self.image.configs = znodes::decode_configs(&replies[2].result);
                self.update_brokers(&replies[3..], net, ctx);
                self.on_brokers_read(replies[1].result.is_ok(), session, ctx);
            }
            Step::Load => {
                self.image.update(&Vec::from_iter(replies.iter().enumerate().filter_map(stored)));
                ctx.tracepoint(events::STATE_LOADED.tracepoint());
                self.publish(States::default(), ctx);
                self.change_next([Change::RemoveOffline, Change::Elect(None)]);
            }
            Step::CreatePartitions => self.publish(self.cluster.created_partitions(), ctx),
            Step::Read(change, partitions) => {
                let found = Vec::from_iter(partitions.into_iter().zip(replies).filter_map(stored));
                // A write whose reply was lost may have succeeded.
                let newer = found
                    .iter()
                    .filter(|(partition, state)| self.image.state(*partition) != *state);
                let newer = States::from_iter(newer.copied());
                if !newer.is_empty() {
                    self.publish(newer, ctx);
                }
                let states = self.plan(&change, found.iter().map(|(partition, _)| *partition));
                self.write(change, states, session);
            }
            Step::Write(change, states) => {
                let (written, failed): (Vec<_>, Vec<_>) =
                    states.iter().zip(replies).partition(|(_, reply)| has_succeeded(reply));
                ctx.tracepoint(events::STATES_WRITTEN.tracepoint());
                self.publish(written.iter().map(|(state, _)| **state).collect(), ctx);
                self.read(
                    change,
                    failed.iter().map(|((partition, _), _)| *partition).collect(),
                    session,
                );
            }
            Step::WriteConfigs(configs) => {
                self.image.configs = configs;
                self.publish(States::default(), ctx);
                // Unlike KRaft, this applies a new permission for unclean elections at once.
                self.change_next([Change::Elect(None)]);
            }
            Step::Topics => {
                if let [_, Reply { result: Ok(ZkAnswer::Children(names, _)), .. }] = replies {
                    self.topics = names.iter().filter_map(|name| name.parse().ok()).collect();
                }
            }
        }
    }

    fn update_brokers(&mut self, replies: &[Reply], net: &mut Network, ctx: &mut Ctx<'_>) {
        for (broker, reply) in self.cluster.brokers.iter().copied().zip(replies) {
            let epoch = if let Ok(ZkAnswer::Data(_, stat)) = &reply.result {
                Some(stat.czxid)
            } else {
                None
            };
            match (self.image.brokers.get(&broker), epoch) {
                (None, Some(epoch)) => {
                    self.image
                        .brokers
                        .insert(broker, Registration { epoch, incarnation: 0, is_fenced: false });
                }
                (Some(known), _) if Some(known.epoch) != epoch => {
                    self.image.brokers.remove(&broker);
                    self.channels.remove(broker, net, ctx);
                    events::record(events::BROKER_FAILED, &[broker.0.into()], ctx);
                    ctx.tracepoint(events::FAILURE_DETECTED.tracepoint());
                    // A broker that has already registered again is handled as failed, then as new.
                    if epoch.is_some() {
                        self.queue.push_front(Event::BrokerChange);
                    }
                }
                (Some(_), _) | (None, None) => {}
            }
        }
    }

    fn on_brokers_read(&mut self, has_partitions: bool, session: &mut Session, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_loaded, true) && has_partitions {
            self.unprocessed = self.cluster.partitions;
            session
                .submit((0..self.unprocessed).map(|partition| get(self.chroot.state(partition))));
            self.step = Some(Step::Load);
        } else if self.cluster.needs_partitions(&self.image) {
            let states = self.cluster.created_partitions();
            let znode = |(partition, state): &(usize, PartitionState)| {
                create(self.chroot.state(*partition), encode(*state))
            };
            let multis =
                states.chunks(CREATES_PER_MULTI).map(|chunk| self.fenced(chunk.iter().map(znode)));
            let last = self.fenced([create(self.chroot.path(znodes::ASSIGNMENT), data(0))]);
            session.submit(multis.chain([last]));
            self.step = Some(Step::CreatePartitions);
        } else {
            self.publish(States::default(), ctx);
            self.change_next([Change::Elect(None), Change::RemoveOffline]);
        }
    }

    /// Caches stored states and sends them to the brokers. A new broker gets all states.
    fn publish(&mut self, changed: States, ctx: &mut Ctx<'_>) {
        self.cluster.record_changes(&self.image, &changed, ctx);
        self.image.update(&changed);
        ctx.open_gate(events::STATES_CHANGED);
        let mut all: Option<States> = None;
        for broker in self.image.brokers.keys().copied() {
            let states = match self.channels.has(broker) {
                true => changed.clone(),
                false => all.get_or_insert_with(|| self.image.states().collect()).clone(),
            };
            let (brokers, configs) = (self.image.brokers.clone(), self.image.configs);
            self.channels.push(
                broker,
                LeaderAndIsr { controller_epoch: self.epoch, brokers, states, configs },
            );
        }
    }
}
