//! A broker's replicas, the requests that wait for them, and its fetchers: `ReplicaManager`.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::DENSE_WINDOW;
use hadr_core::engine::{Ctx, Purpose, SimDuration, Tag, Timer, below};

use super::replica::Replica;
use crate::client_keys::Acks;
use crate::cluster::Cluster;
use crate::keys::{ms, s};
use crate::long_poll::{Wait, exchange};
use crate::network::{Caller, Channel, Link, Network};
use crate::protocol::metadata::Image;
use crate::protocol::record::LogRecord;
use crate::tags;
use crate::wire::{Error, FetchPartition, Produce, Request, Response};

/// `replica.high.watermark.checkpoint.interval.ms`
const CHECKPOINT_INTERVAL: SimDuration = s(5);
/// `offsets.commit.timeout.ms`
const COMMIT_TIMEOUT: SimDuration = s(5);
/// The longest time from a produce request's timeout to its response, on an idle host. The client
/// has the same timeout, so this decides which side acts first. It is an assumption, chosen so that
/// either does at a few seconds and the broker always does at 30 s, as on real clusters.
const EXPIRY_DELAY_MAX: SimDuration = ms(6);
const EXPIRY_DELAY: Purpose = Purpose::named("kafka/expiry-delay");

#[derive(Clone)]
struct Append {
    partition: usize,
    id: u64,
    end: usize,
}

/// The requests that wait for an append.
#[derive(Clone)]
enum Waiter {
    Producer(Caller),
    /// Requests to the group coordinator, each with its response if the append succeeds.
    Group(Vec<(Caller, Response)>),
}

#[derive(Clone)]
struct DelayedProduce {
    waiter: Waiter,
    acks: Acks,
    number: u64,
    timer: Timer,
    waiting: Vec<Append>,
    results: Vec<(u64, Result<usize, Error>)>,
}

#[derive(Clone)]
struct DelayedFetch {
    caller: Caller,
    partitions: Vec<FetchPartition>,
    number: u64,
    wait: Wait,
}

#[derive(Clone)]
pub(super) struct ReplicaManager {
    cluster: Arc<Cluster>,
    pub(super) replicas: OrdMap<usize, Replica>,
    /// The partitions that are fetched from each leader.
    fetchers: OrdMap<ProcessId, Vec<usize>>,
    produces: Vec<DelayedProduce>,
    fetches: Vec<DelayedFetch>,
    request_count: u64,
}

impl ReplicaManager {
    pub(super) const fn new(cluster: Arc<Cluster>) -> ReplicaManager {
        ReplicaManager {
            cluster,
            replicas: OrdMap::new(),
            fetchers: OrdMap::new(),
            produces: Vec::new(),
            fetches: Vec::new(),
            request_count: 0,
        }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        for partition in 0..self.cluster.logs.len() {
            if let Some(slot) = self.cluster.assignment.slot(partition, ctx.me()) {
                let replica = Replica::recover(self.cluster.clone(), partition, slot, ctx);
                self.replicas.insert(partition, replica);
            }
        }
        ctx.arm(self.cluster.start, Tag::new(tags::ISR_CHECK));
        ctx.arm(self.cluster.start, Tag::new(tags::CHECKPOINT));
        if let Some((_, interval)) = self.cluster.retention {
            ctx.arm(interval, Tag::new(tags::RETENTION));
        }
    }

    pub(super) fn on_metadata(&mut self, image: &Image, net: &mut Network, ctx: &mut Ctx<'_>) {
        ctx.end_steady_period(); // The fetches that leaders hold may lack partitions now.
        let before = std::mem::take(&mut self.fetchers);
        for (partition, replica) in self.replicas.iter_mut() {
            replica.on_metadata(image, ctx);
            if let Some(leader) = replica.leader() {
                self.fetchers.entry(leader).or_default().push(*partition);
            }
        }
        for leader in before.keys().filter(|leader| !self.fetchers.contains_key(leader)) {
            net.close(Channel::Replication.to(*leader), ctx);
        }
    }

    pub(super) fn on_produce(&mut self, caller: Caller, produce: &Produce, ctx: &mut Ctx<'_>) {
        self.append(Waiter::Producer(caller), produce, ctx);
    }

    /// Appends a record of the group coordinator, and sends `replies` once it is committed.
    pub(super) fn store(
        &mut self,
        partition: usize,
        record: LogRecord,
        replies: Vec<(Caller, Response)>,
        ctx: &mut Ctx<'_>,
    ) {
        let records = vec![(partition, record)];
        let produce =
            Produce { acks: Acks::All, is_idempotent: false, timeout: COMMIT_TIMEOUT, records };
        self.append(Waiter::Group(replies), &produce, ctx);
    }

    fn append(&mut self, waiter: Waiter, produce: &Produce, ctx: &mut Ctx<'_>) {
        let (mut waiting, mut results) = (Vec::new(), Vec::new());
        for (partition, record) in &produce.records {
            let (partition, id) = (*partition, record.id);
            let replica = self.replicas.get_mut(&partition).ok_or(Error::NotLeader);
            match replica.and_then(|replica| replica.append(record, produce, ctx)) {
                Ok(end) => waiting.push(Append { partition, id, end }),
                Err(error) => results.push((id, Err(error))),
            }
        }
        self.request_count += 1;
        let (acks, number) = (produce.acks, self.request_count);
        let timer = ctx.arm(produce.timeout, Tag::with(tags::PRODUCE_TIMEOUT, number));
        self.produces.push(DelayedProduce { waiter, acks, number, timer, waiting, results });
    }

    pub(super) fn on_fetch(
        &mut self,
        caller: Caller,
        mut partitions: Vec<FetchPartition>,
        ctx: &mut Ctx<'_>,
    ) {
        partitions.retain(|asked| self.replicas.contains_key(&asked.partition));
        for asked in &partitions {
            self.replica(asked.partition).on_fetch(caller.process, *asked, ctx);
        }
        self.request_count += 1;
        let number = self.request_count;
        let (polls, tag) = (
            exchange(caller.process, ctx.me(), Channel::Replication),
            Tag::with(tags::FETCH_WAIT, number),
        );
        let wait = Wait::begin(polls, self.cluster.fetch_wait, tag, ctx);
        self.fetches.push(DelayedFetch { caller, partitions, number, wait });
    }

    pub(super) fn on_fetched(
        &mut self,
        link: Link,
        response: Response,
        net: &mut Network,
        ctx: &mut Ctx<'_>,
    ) {
        let Response::Fetched(partitions) = response else {
            return net.back_off(link, self.cluster.fetch_backoff, ctx);
        };
        for fetched in partitions {
            self.replica(fetched.asked.partition).on_fetched(fetched, ctx);
        }
    }

    fn replica(&mut self, partition: usize) -> &mut Replica {
        self.replicas.get_mut(&partition).expect("the broker has this replica")
    }

    pub(super) fn on_synced(&mut self, tag: Tag, ctx: &Ctx<'_>) {
        let replica = self.replica(tags::index(tag));
        replica.stored.on_synced();
        replica.advance_high_watermark(ctx);
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            tags::FETCH_WAIT => {
                if let Some(fetch) = self.fetches.iter_mut().find(|fetch| fetch.number == tag.arg) {
                    fetch.wait.timer = None;
                }
            }
            tags::PRODUCE_TIMEOUT => {
                if let Some(produce) = self.produces.iter_mut().find(|it| it.number == tag.arg) {
                    let draw = ctx.random(EXPIRY_DELAY, u64::from(ctx.starts()) << 40 | tag.arg);
                    let delay = below(draw.first(), EXPIRY_DELAY_MAX.as_nanos());
                    let delay = ctx.stretched(SimDuration::from_nanos(delay));
                    produce.timer = ctx.arm(delay, Tag::with(tags::PRODUCE_EXPIRED, tag.arg));
                }
            }
            tags::PRODUCE_EXPIRED => {
                if let Some(produce) = self.produces.iter_mut().find(|it| it.number == tag.arg) {
                    let expired = produce.waiting.drain(..);
                    produce.results.extend(expired.map(|append| (append.id, Err(Error::TimedOut))));
                }
            }
            tags::FETCH_BACKOFF => {
                let replica = self.replica(tags::index(tag));
                replica.fetch_backoff = None;
                // The fetch that the leader holds lacks this partition.
                if let Some(leader) = replica.leader() {
                    let polls = exchange(ctx.me(), leader, Channel::Replication);
                    ctx.require_heartbeats(polls, DENSE_WINDOW);
                }
            }
            tags::RETENTION => {
                let Some((retention, interval)) = self.cluster.retention else { return };
                for (_, replica) in self
                    .replicas
                    .iter_mut()
                    .filter(|(at, _)| self.cluster.topics.data().contains(*at))
                {
                    replica.stored.delete_expired(retention, ctx);
                }
                ctx.arm(interval, tag);
            }
            tags::ISR_CHECK => {
                self.replicas.values_mut().for_each(|replica| replica.check_lag(ctx));
                ctx.arm(self.cluster.lag_max.scaled(1, 2).max(ms(1)), tag);
            }
            tags::CHECKPOINT => {
                self.replicas.values_mut().for_each(|replica| replica.stored.checkpoint(ctx));
                ctx.arm(CHECKPOINT_INTERVAL, tag);
            }
            _ => {}
        }
    }

    pub(super) fn poll(&mut self, net: &mut Network, ctx: &mut Ctx<'_>) {
        self.complete_produces(net, ctx);
        self.complete_fetches(net, ctx);
        for (leader, partitions) in &self.fetchers {
            let (link, timeout) = (Channel::Replication.to(*leader), self.cluster.fetch_timeout);
            let replicas = || partitions.iter().map(|partition| &self.replicas[partition]);
            if net.ready(link, timeout, ctx)
                && !replicas().any(|replica| replica.stored.is_syncing())
            {
                let asked = Vec::from_iter(replicas().filter_map(Replica::next_fetch));
                if !asked.is_empty() {
                    net.long_poll(link, Request::Fetch(asked), timeout, ctx);
                }
            }
        }
    }

    fn complete_produces(&mut self, net: &mut Network, ctx: &mut Ctx<'_>) {
        self.produces.retain_mut(
            |DelayedProduce { waiter, acks, timer, waiting, results, .. }| {
                waiting.retain(|Append { partition, id, end }| {
                    let result = self.replicas[partition].acknowledge(*id, *end, *acks, ctx);
                    results.extend(result.map(|result| (*id, result)));
                    result.is_none()
                });
                if !waiting.is_empty() {
                    return true;
                }
                ctx.cancel(*timer);
                let caller = match waiter {
                    Waiter::Producer(caller) => caller,
                    Waiter::Group(replies) => {
                        let error = results.iter().find_map(|(_, result)| result.err());
                        for (caller, response) in replies.drain(..) {
                            net.respond(caller, error.map_or(response, Response::Failed), ctx);
                        }
                        return false;
                    }
                };
                if *acks != Acks::None {
                    net.respond(*caller, Response::Produced(std::mem::take(results)), ctx);
                } else if results.iter().any(|(_, result)| result.is_err()) {
                    // The only way to make such a producer refresh its metadata.
                    net.disconnect(*caller, ctx);
                }
                false
            },
        );
    }

    fn complete_fetches(&mut self, net: &Network, ctx: &mut Ctx<'_>) {
        self.fetches.retain(|fetch| {
            let parts =
                || fetch.partitions.iter().map(|asked| (&self.replicas[&asked.partition], *asked));
            if !fetch.wait.is_over() && !parts().any(|(replica, asked)| replica.can_answer(asked)) {
                return true;
            }
            fetch.wait.end(ctx);
            let fetched = parts().map(|(replica, asked)| replica.read(asked)).collect();
            net.respond(fetch.caller, Response::Fetched(fetched), ctx);
            if let Some(at) = ctx.last_omitted(fetch.wait.exchange) {
                for asked in &fetch.partitions {
                    let replica = self.replicas.get_mut(&asked.partition).expect("it was read");
                    replica.on_omitted_fetch(fetch.caller.process, at);
                }
            }
            false
        });
    }
}
