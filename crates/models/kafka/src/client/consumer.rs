//! A member of a consumer group, which handles records as they arrive and commits its position.
//!
//! It subscribes to the producers' topic and to its copies. A real `poll` returns nothing during an
//! outage, so each operation of the workload instead checks that one of its partitions is served,
//! and that the group can commit.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag, Timer};
use hadr_core::history::Outcome;
use hadr_core::model::restart::RestartEvent;
use hadr_core::model::{Build, Load, Operation, Operations, Placed, Population};
use hadr_status::delivery::{CONSUMED, PASSED};

use super::action_checks::Reading;
use super::redirection::Redirection;
use super::sender::AUDIT_TIMEOUT;
use crate::broker::storage::FIRST_OFFSET;
use crate::client_keys::{self as keys, Reset};
use crate::cluster::retention;
use crate::commands::Command;
use crate::keys::{ms, s};
use crate::library::{Event, GroupOptions, Library, Membership};
use crate::mirror::flow::Flow;
use crate::mirror_keys::Policy;
use crate::network::Channel;
use crate::protocol::record::{GroupId, Offsets};
use crate::system::{BROKER, CLIENT, CONSUME};
use crate::topics::consumer_groups;
use crate::wire::{Batch, Error, GroupRequest, Request, Response, Seek};
use crate::{events, tags};

/// `max.poll.interval.ms`
const REBALANCE_TIMEOUT: SimDuration = s(300);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    FetchOffsets,
    Commit,
    /// Reads back a partition, in which the consumer is at this offset.
    Audit(usize),
}

#[derive(Clone)]
struct Poll {
    thread: usize,
    operation: Operation,
    deadline: Timer,
}

#[derive(Clone)]
pub(crate) struct Consumer {
    group: GroupId,
    reset: Reset,
    /// `None` if the application commits after each batch.
    commit_interval: Option<SimDuration>,
    api_timeout: SimDuration,
    operations: Operations,
    redirection: Redirection,
    library: Library<Step>,
    /// The cluster that the assignment and the positions belong to.
    cluster: Option<ProcessId>,
    /// `None` outside a generation of the group.
    assignment: Option<Vec<usize>>,
    /// The group is older than the run. In the cluster where it starts, a partition without a
    /// commit therefore has the offset of the run's first record.
    is_in_first_cluster: bool,
    is_commit_due: bool,
    /// Whether the last commit reached its deadline.
    has_commit_expired: bool,
    /// The last commit that succeeded in this cluster.
    committed: Option<Offsets>,
    /// `None` if this consumer is not promised every record.
    reading: Option<Reading>,
    polls: OrdMap<u64, Poll>,
    /// The records that the audit has checked, and the partitions that it could not read.
    audit: Option<(u64, u64)>,
}

/// Other members of the group, and retention, take records that a consumer would otherwise read.
fn reading(population: &Population, consumer: &Placed) -> Option<Reading> {
    let is_consumer =
        |client: &&Placed| client.load.as_ref().is_some_and(|it| it.service == CONSUME);
    let members =
        population.of_group(CLIENT, consumer.group.as_deref()).filter(is_consumer).count();
    let has_retention =
        population.of_role(BROKER).any(|broker| retention(&broker.config).is_some());
    let has_own_topics = Flow::all(population).iter().all(|flow| flow.policy == Policy::Default);
    (members == 1 && !has_retention).then(|| Reading::new(has_own_topics))
}

impl Consumer {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
        load: &Load,
    ) -> Result<Consumer, String> {
        super::reject_fresh(load)?;
        let config = &placed.config;
        let groups = consumer_groups(build.population);
        let own = groups.iter().find(|(name, _)| *name == placed.group.as_deref());
        let options = GroupOptions {
            id: own.map_or(placed.process, |(_, id)| *id),
            session_timeout: config.get(keys::SESSION_TIMEOUT),
            heartbeat_interval: config.get(keys::HEARTBEAT_INTERVAL),
            rebalance_timeout: REBALANCE_TIMEOUT,
        };
        if options.session_timeout <= options.heartbeat_interval {
            return Err("heartbeat.interval.ms must be below session.timeout.ms".to_string());
        }
        let (redirection, bootstrap) = Redirection::build(build, placed)?;
        let mut library = Library::new(0, bootstrap, config);
        library.membership = Some(Membership::new(options));
        let (operations, _threads) = Operations::of(build.service(&load.service), false, load);
        let interval = config.get(keys::AUTO_COMMIT_INTERVAL);
        Ok(Consumer {
            group: options.id,
            reset: config.get(keys::AUTO_OFFSET_RESET),
            commit_interval: (config.get(keys::ENABLE_AUTO_COMMIT) && ms(1) < interval)
                .then_some(interval),
            api_timeout: config.get(keys::DEFAULT_API_TIMEOUT),
            operations: operations.once_settled(load),
            redirection,
            library,
            cluster: None,
            assignment: None,
            is_in_first_cluster: true,
            is_commit_due: false,
            has_commit_expired: false,
            committed: None,
            reading: reading(build.population, placed),
            polls: OrdMap::new(),
            audit: None,
        })
    }

    fn call_coordinator(&mut self, step: Step, request: Request, ctx: &mut Ctx<'_>) {
        if let Some(partition) = self.library.group_partition() {
            self.library.call(step, (Channel::Group, partition), request, self.api_timeout, ctx);
        }
    }

    fn fetch_offsets(&mut self, ctx: &mut Ctx<'_>) {
        let acknowledged = self.committed.clone();
        let request = Request::Group(self.group, GroupRequest::FetchOffsets { acknowledged });
        self.call_coordinator(Step::FetchOffsets, request, ctx);
    }

    fn commit(&mut self, ctx: &mut Ctx<'_>) {
        self.is_commit_due = false;
        let offsets = Offsets::from_iter(self.library.fetcher.offsets());
        if let Some(membership) = self.library.membership.as_ref().filter(|_| !offsets.is_empty()) {
            self.call_coordinator(Step::Commit, membership.commit(offsets, ctx), ctx);
        }
    }

    fn reset_offset(&mut self, partition: usize, ctx: &mut Ctx<'_>) {
        events::record(events::OFFSET_RESET, &[partition as u64], ctx);
        self.reading.take_if(|_| self.reset == Reset::Latest); // It skips records by design.
        match self.reset.seek() {
            Some(seek) => self.library.fetcher.seek(partition, seek),
            None => ctx.exit("no valid offset, and auto.offset.reset is none"),
        }
    }

    fn on_assigned(&mut self, rank: usize, size: usize, ctx: &mut Ctx<'_>) {
        let Some(topics) = self.library.topics() else { return };
        let assigned = Vec::from_iter(topics.data().filter(|it| it % topics.width % size == rank));
        events::record(events::ASSIGNED, &[assigned.len() as u64], ctx);
        (self.assignment, self.has_commit_expired) = (Some(assigned), false);
        self.fetch_offsets(ctx);
    }

    fn on_offsets(&mut self, committed: &Offsets, ctx: &mut Ctx<'_>) {
        for partition in self.assignment.clone().unwrap_or_default() {
            let offset = committed.iter().find(|(known, _)| *known == partition).map(|it| it.1);
            match offset.or(self.is_in_first_cluster.then_some(FIRST_OFFSET)) {
                Some(offset) => self.library.fetcher.seek(partition, Seek::Offset(offset)),
                None => self.reset_offset(partition, ctx),
            }
        }
    }

    fn on_records(&mut self, batch: &Batch, ctx: &mut Ctx<'_>) {
        for entry in batch.entries.iter().filter(|entry| entry.value.is_data()) {
            let age_ns =
                ctx.calendar_time().as_nanos().saturating_sub(entry.value.timestamp.as_nanos());
            events::record(
                CONSUMED,
                &[self.group.0.into(), entry.value.id, age_ns / 1_000_000],
                ctx,
            );
            if let Some((reading, cluster)) = self.reading.as_mut().zip(self.cluster) {
                reading.on_record(cluster, entry.value.id);
            }
            self.is_commit_due |= self.commit_interval.is_none();
        }
    }

    fn on_event(&mut self, event: Event<Step>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Assigned { rank, size } => self.on_assigned(rank, size, ctx),
            Event::Revoked { is_lost } => {
                self.library.cancel_calls(|step| *step == Step::FetchOffsets, ctx);
                // Otherwise the partitions' next owner would repeat records.
                if !is_lost {
                    self.commit(ctx);
                }
                self.assignment = None;
                self.library.stop_fetching(ctx);
            }
            Event::Completed(Step::FetchOffsets, Response::Offsets(offsets)) => {
                self.on_offsets(&offsets, ctx)
            }
            Event::Completed(Step::FetchOffsets, _) => self.fetch_offsets(ctx),
            Event::Completed(Step::Audit(offset), response) => {
                self.on_audited(offset, &response, ctx)
            }
            Event::Fetched { batch, .. } => self.on_records(&batch, ctx),
            Event::OutOfRange { partition, .. } => self.reset_offset(partition, ctx),
            Event::Completed(Step::Commit, Response::Offsets(offsets)) => {
                (self.committed, self.has_commit_expired) = (Some(offsets), false);
            }
            Event::Completed(Step::Commit, response) => {
                self.has_commit_expired = response.error() == Some(Error::TimedOut);
                self.is_commit_due |= self.has_commit_expired;
            }
            // A consumer keeps its partitions without a coordinator, and only cannot commit.
            Event::CoordinatorUnreachable => {}
        }
    }

    fn start_audit(&mut self, ctx: &mut Ctx<'_>) {
        self.audit = Some((0, 0));
        for (partition, offset) in Vec::from_iter(self.library.fetcher.offsets()) {
            let request = Request::Consume { partition, committed_only: false };
            let to = (Channel::Admin, partition);
            self.library.call(Step::Audit(offset), to, request, AUDIT_TIMEOUT, ctx);
        }
    }

    fn on_audited(&mut self, offset: usize, response: &Response, ctx: &mut Ctx<'_>) {
        let Some((checked, unreadable)) = &mut self.audit else { return };
        let Response::Log(log) = response else { return *unreadable += 1 };
        if let Some(reading) = &mut self.reading {
            reading.on_audited(log, offset);
        }
        for record in log.iter().take(offset).filter(|it| !super::audit::is_reserved(it.id)) {
            events::record(PASSED, &[self.group.0.into(), record.id], ctx);
            *checked += 1;
        }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let deadline = ctx.arm(self.api_timeout, Tag::with(tags::DEADLINE, operation.op.0));
        self.polls.insert(operation.op.0, Poll { thread, operation, deadline });
    }

    fn end(&mut self, id: u64, outcome: Outcome, ctx: &mut Ctx<'_>) {
        let Some(Poll { thread, operation, deadline }) = self.polls.remove(&id) else { return };
        ctx.cancel(deadline);
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    /// Operations check the assigned partitions in turn.
    fn is_served(&self, id: u64, ctx: &mut Ctx<'_>) -> bool {
        let Some(assigned) = &self.assignment else { return false };
        // A group that cannot commit repeats its work after any restart, and admits no member.
        if self.has_commit_expired || self.library.is_coordinator_failing() {
            return false;
        }
        let Some(turn) = ((id & 0xff_ffff) as usize).checked_rem(assigned.len()) else {
            return true;
        };
        let leader = self.library.fetcher.responsive_leader(assigned[turn], ctx);
        leader.inspect(|leader| self.redirection.record_served(*leader, false, ctx)).is_some()
    }

    fn restart(&mut self, ctx: &mut Ctx<'_>) {
        self.library.restart(ctx);
        self.assignment = None;
        for id in Vec::from_iter(self.polls.keys().copied()) {
            self.end(id, Outcome::Failed, ctx);
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        // Another cluster's coordinator would not know this member.
        if let Some(cluster) = self.library.topics().map(|topics| topics.cluster)
            && self.cluster.replace(cluster).is_some_and(|known| known != cluster)
        {
            self.library.forget_session(ctx);
            (self.assignment, self.committed, self.is_in_first_cluster) = (None, None, false);
        }
        while let Some(event) = self.library.events.pop_front() {
            self.on_event(event, ctx);
        }
        if self.is_commit_due && !self.library.has_call(|step| *step == Step::Commit) {
            self.commit(ctx);
        }
        self.library.poll(ctx);

        while let Some(id) = self.polls.keys().copied().find(|id| self.is_served(*id, ctx)) {
            self.end(id, Outcome::Served, ctx);
        }
        let is_reading = self.library.has_call(|step| matches!(step, Step::Audit(_)));
        if let Some((checked, unreadable)) = self.audit.take_if(|_| !is_reading) {
            if let Some((reading, cluster)) = self.reading.as_ref().zip(self.cluster) {
                ctx.check(reading.has_read_everything(cluster));
            }
            events::record(events::AUDIT_ENDED, &[checked, 0, unreadable], ctx);
        }
    }

    fn await_commit(&self, ctx: &mut Ctx<'_>) {
        if let Some(interval) = self.commit_interval {
            ctx.arm(interval, Tag::new(tags::AUTO_COMMIT));
        }
    }
}

impl Process for Consumer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                // After a restart, the names may already point to another cluster.
                self.is_in_first_cluster = ctx.starts() == 1 || !self.redirection.uses_names();
                self.reading.take_if(|_| 1 < ctx.starts()); // It has forgotten what it read.
                self.operations.start(ctx);
                self.redirection.start(ctx);
                self.await_commit(ctx);
            }
            Input::Connection(conn, event) => {
                match self.redirection.on_connection(conn, event, ctx) {
                    RestartEvent::Unrelated => self.library.on_connection(conn, event, ctx),
                    RestartEvent::Restart => self.restart(ctx),
                    RestartEvent::Handled => {}
                }
            }
            Input::Timer(tag) => match tag.kind {
                Operations::NEXT => {
                    if let Some((thread, operation)) = self.operations.next(tags::index(tag), ctx) {
                        self.begin(thread, operation, ctx);
                    }
                }
                tags::DEADLINE => {
                    ctx.log_error("TimeoutException: the partition was not fetched");
                    self.end(tag.arg, Outcome::Failed, ctx);
                }
                tags::AUTO_COMMIT => {
                    self.is_commit_due = true;
                    self.await_commit(ctx);
                }
                _ => self.library.on_timer(tag, ctx),
            },
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::Stop => self.operations.stop(),
                Command::Audit => self.start_audit(ctx),
                Command::Elect(_)
                | Command::AlterConfigs(_)
                | Command::FailTask
                | Command::RestartTask => {}
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.poll(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        tags::name(tag)
    }
}
