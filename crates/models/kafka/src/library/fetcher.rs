//! Keeps one long poll at each leader of the assigned partitions: `Fetcher` and
//! `SubscriptionState`.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::DENSE_WINDOW;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};

use super::{Event, Transport};
use crate::long_poll::exchange;
use crate::network::{Channel, Link, Status};
use crate::protocol::log::EpochEnd;
use crate::wire::{Error, ReadPartition, Request, Response, Seek};

#[derive(Clone)]
struct Position {
    seek: Seek,
    /// The broker that has a fetch for the partition.
    sent_to: Option<ProcessId>,
    /// The broker and time of the last response, unless it was an error.
    answered: Option<(ProcessId, Monotonic)>,
}

#[derive(Clone)]
pub(crate) struct Fetcher {
    max_wait: SimDuration,
    positions: OrdMap<usize, Position>,
    /// Whether the application has no room for more records.
    pub(crate) is_paused: bool,
}

impl Fetcher {
    pub(super) fn new(max_wait: SimDuration) -> Fetcher {
        // Without any wait, an idle consumer would use the whole event limit.
        let max_wait = max_wait.max(SimDuration::from_millis(10));
        Fetcher { max_wait, positions: OrdMap::new(), is_paused: false }
    }

    pub(crate) fn seek(&mut self, partition: usize, seek: Seek) {
        self.positions.insert(partition, Position { seek, sent_to: None, answered: None });
    }

    /// The next offset of each partition that has one.
    pub(crate) fn offsets(&self) -> impl Iterator<Item = (usize, usize)> {
        self.positions.iter().filter_map(|(partition, at)| Some((*partition, at.seek.offset()?)))
    }

    pub(super) fn clear(&mut self, transport: &mut Transport, ctx: &mut Ctx<'_>) {
        for position in std::mem::take(&mut self.positions).into_values() {
            if let Some(broker) = position.sent_to {
                transport.net.close(Channel::Fetch.to(broker), ctx);
            }
        }
    }

    /// The leader of a partition, if it has answered within two waits. Otherwise sparse mode must
    /// not omit its next response, for which the caller waits.
    pub(crate) fn responsive_leader(
        &self,
        partition: usize,
        ctx: &mut Ctx<'_>,
    ) -> Option<ProcessId> {
        let position = self.positions.get(&partition)?;
        let polls = |broker| exchange(ctx.me(), broker, Channel::Fetch);
        if let Some((broker, at)) = position.answered {
            let at = ctx.last_omitted(polls(broker)).map_or(at, |omitted| omitted.max(at));
            if ctx.now().monotonic.since(at) <= self.max_wait.times(2) {
                return Some(broker);
            }
        }
        let polls = polls(position.sent_to?);
        ctx.require_heartbeats(polls, self.max_wait);
        None
    }

    pub(super) fn on_response<P>(
        &mut self,
        link: Link,
        response: Response,
        transport: &mut Transport,
        events: &mut VecDeque<Event<P>>,
        ctx: &mut Ctx<'_>,
    ) {
        let from = link.peer;
        for position in self.positions.values_mut().filter(|it| it.sent_to == Some(from)) {
            (position.sent_to, position.answered) = (None, None);
        }
        if response.error().is_some_and(Error::is_retriable) {
            transport.on_retriable_error(link, 0, ctx);
        }

        let Response::Read(results) = response else { return };
        for (ReadPartition { partition, seek, .. }, result) in results {
            // A newer leader may have answered for the same position in the meantime.
            let Some(position) = self.positions.get_mut(&partition).filter(|it| it.seek == seek)
            else {
                continue;
            };
            if let Ok(batch) = result {
                let offset = batch.offset + batch.entries.len();
                position.seek = match batch.entries.last() {
                    Some(last) => Seek::After(EpochEnd { epoch: last.epoch, offset }),
                    None if seek.offset() == Some(offset) => seek,
                    None => Seek::Offset(offset),
                };
                position.answered = Some((from, ctx.now().monotonic));
                events.push_back(Event::Fetched { partition, batch });
            } else if matches!(result, Err(Error::OffsetOutOfRange)) {
                ctx.log_call_error(from, Error::OffsetOutOfRange.name());
                self.positions.remove(&partition);
                events.push_back(Event::OutOfRange { partition });
            }
        }
    }

    pub(super) fn poll(&mut self, transport: &mut Transport, ctx: &mut Ctx<'_>) {
        if self.is_paused {
            return;
        }
        let mut due: OrdMap<ProcessId, Vec<ReadPartition>> = OrdMap::new();
        for (partition, position) in self.positions.iter() {
            if let Some((leader_epoch, leader)) = transport.leader(*partition)
                && position.sent_to != Some(leader)
            {
                let asked =
                    ReadPartition { partition: *partition, leader_epoch, seek: position.seek };
                due.entry(leader).or_default().push(asked);
            }
        }

        for (leader, partitions) in due {
            let link = Channel::Fetch.to(leader);
            if transport.net.status(link) == Status::InFlight {
                // These partitions wait for the fetch that the leader holds.
                ctx.require_heartbeats(exchange(ctx.me(), leader, Channel::Fetch), DENSE_WINDOW);
            } else if transport.ready(link, ctx) {
                for asked in &partitions {
                    self.positions
                        .entry(asked.partition)
                        .and_modify(|it| it.sent_to = Some(leader));
                }
                let request = Request::Read { partitions, max_wait: self.max_wait };
                transport.net.long_poll(link, request, transport.request_timeout, ctx);
            }
        }
    }
}
