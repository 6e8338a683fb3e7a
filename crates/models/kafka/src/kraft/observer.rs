//! A broker's Raft client, which finds the quorum's leader and fetches the metadata log from it.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration, Tag};

use super::RETRY_BACKOFF;
use crate::network::{Channel, Network, Status};
use crate::protocol::log::{EpochLog, Fetched};
use crate::protocol::metadata::MetadataRecord;
use crate::wire::{QuorumRequest, QuorumResponse, QuorumResult, Request, Response};
use crate::{events, keys, tags};

/// A candidate that still runs starts its next election well within this time.
const ABANDONED_EPOCH: SimDuration = keys::s(30);

#[derive(Clone)]
pub(super) struct Observer {
    voters: Vec<ProcessId>,
    fetch_timeout: SimDuration,
    request_timeout: SimDuration,
    epoch: u32,
    pub(super) leader: Option<ProcessId>,
    leader_seen_at: Monotonic,
    pub(super) log: EpochLog<MetadataRecord>,
    pub(super) high_watermark: usize,
    /// The voter of the fetch in progress.
    target: Option<ProcessId>,
    /// The voter of the last fetch, if it did not respond.
    failed: Option<ProcessId>,
    pub(super) is_backing_off: bool,
    /// The last epoch for which `IGNORES_CONTROLLER` was recorded.
    reported_epoch: u32,
}

impl Observer {
    pub(super) fn new(voters: Vec<ProcessId>, config: &Config) -> Observer {
        Observer {
            voters,
            fetch_timeout: config.get(keys::CONTROLLER_QUORUM_FETCH_TIMEOUT),
            request_timeout: config.get(keys::CONTROLLER_QUORUM_REQUEST_TIMEOUT),
            epoch: 0,
            leader: None,
            leader_seen_at: Monotonic::default(),
            log: EpochLog::new(),
            high_watermark: 0,
            target: None,
            failed: None,
            is_backing_off: false,
            reported_epoch: 0,
        }
    }

    pub(super) fn on_response(&mut self, from: ProcessId, response: Response, ctx: &mut Ctx<'_>) {
        if self.target.take_if(|target| *target == from).is_none() {
            return;
        }
        // A rejection is not a failure, so the broker stays with a leader that has resigned.
        self.failed = matches!(response, Response::Failed(_)).then_some(from);
        if let Response::Quorum(QuorumResponse { epoch, leader, result }) = response {
            // As in `maybeHandleCommonResponse`, a candidate's epoch counts too, and voters do not
            // adopt an epoch from a fetch. See docs/upstream-bugs/kafka.md.
            let is_news = (self.epoch, self.leader.is_some()) < (epoch, leader.is_some());
            if is_news || matches!(result, QuorumResult::Fetched(_)) {
                (self.epoch, self.leader, self.leader_seen_at) =
                    (epoch, leader, ctx.now().monotonic);
                if let QuorumResult::Fetched(fetched) = result {
                    self.on_fetched(fetched);
                }
                return;
            }
            if let Some(leader) = leader.filter(|_| epoch < self.epoch) {
                self.on_older_leader(leader, epoch, ctx);
            }
        }
        self.is_backing_off = true;
        ctx.arm(RETRY_BACKOFF, Tag::new(tags::QUORUM_BACKOFF));
    }

    /// Records, once per epoch, that this broker waits in an epoch which no voter continues.
    fn on_older_leader(&mut self, leader: ProcessId, epoch: u32, ctx: &mut Ctx<'_>) {
        let waited = ctx.now().monotonic.since(self.leader_seen_at);
        if self.leader.is_none() && ABANDONED_EPOCH <= waited && self.reported_epoch < self.epoch {
            self.reported_epoch = self.epoch;
            let fields = [leader.0.into(), epoch.into(), self.epoch.into()];
            events::record(events::IGNORES_CONTROLLER, &fields, ctx);
        }
    }

    fn on_fetched(&mut self, fetched: Fetched<MetadataRecord>) {
        match fetched {
            Fetched::Diverging(end) => self.log.entries.truncate(self.log.truncation_offset(end)),
            Fetched::Records { entries, high_watermark, .. } => {
                entries.into_iter().for_each(|entry| self.log.entries.push(entry));
                self.high_watermark =
                    self.high_watermark.max(high_watermark.min(self.log.end_offset()));
            }
        }
    }

    /// The leader while it responds, otherwise a random voter.
    fn choose(&self, net: &mut Network, ctx: &Ctx<'_>) -> Option<ProcessId> {
        let is_available = |voter: &ProcessId| {
            (self.failed != Some(*voter) || self.voters.len() == 1)
                && net.status(Channel::Quorum.to(*voter)) != Status::BackingOff
        };
        let is_recent = ctx.now().monotonic.since(self.leader_seen_at) < self.fetch_timeout;
        if is_recent && self.leader.as_ref().is_some_and(is_available) {
            return self.leader;
        }
        let available = Vec::from_iter(self.voters.iter().copied().filter(is_available));
        net.pick(&available, ctx)
    }

    pub(super) fn poll(&mut self, net: &mut Network, ctx: &mut Ctx<'_>) {
        if self.target.is_none() && !self.is_backing_off {
            self.target = self.choose(net, ctx);
        }
        if let Some(link) = self.target.map(|voter| Channel::Quorum.to(voter))
            && net.ready(link, self.request_timeout, ctx)
        {
            let request = QuorumRequest::Fetch(self.log.end());
            net.long_poll(
                link,
                Request::Quorum { epoch: self.epoch, request },
                self.request_timeout,
                ctx,
            );
        }
    }
}
