//! Leader election, promotion and reconfiguration (`sentinelFailoverStateMachine`).

use std::cmp::Reverse;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};

use super::instance::Periodic;
use super::{HELLO_PERIOD, INFO_PERIOD, Sentinel, VALIDITY};
use crate::cache_journal::messages::{Info, MasterConfig, Message, Vote};
use crate::cache_journal::system::{ABORTED, ELECTED};
use crate::journal::record;

const ELECTION_TIMEOUT: SimDuration = SimDuration::from_secs(10);
const RECONF_TIMEOUT: SimDuration = SimDuration::from_secs(10);
const MAX_DESYNC: SimDuration = SimDuration::from_secs(1);

#[derive(Clone)]
enum Step {
    Election,
    SelectReplica,
    Promotion(ProcessId),
    /// The remaining replicas, and when each was sent `REPLICAOF`.
    Reconfiguration(OrdMap<ProcessId, Option<Monotonic>>),
}

#[derive(Clone)]
pub(super) struct Failover {
    pub(super) epoch: u64,
    step: Step,
    since: Monotonic,
}

impl Sentinel {
    /// Votes at most once per epoch, and leaves the leader time to finish.
    pub(super) fn vote(&mut self, vote: Vote, ctx: &mut Ctx<'_>) {
        let has_voted = self.state.vote.is_some_and(|last| vote.epoch <= last.epoch);
        if !has_voted && self.state.current_epoch <= vote.epoch {
            (self.state.current_epoch, self.state.vote) = (vote.epoch, Some(vote));
            self.persist(ctx);
            let pause = self.failover_timeout.times(2).saturating_add(self.jitter(MAX_DESYNC, ctx));
            self.no_failover_until = Some(ctx.now().monotonic.after(pause));
        }
    }

    pub(super) fn advance_failover(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let Some(Failover { epoch, step, since }) = self.failover.take() else {
            if self.is_odown && self.no_failover_until <= Some(now) {
                let epoch = self.state.current_epoch + 1;
                self.vote(Vote { epoch, leader: ctx.me() }, ctx);
                self.failover = Some(Failover { epoch, step: Step::Election, since: now });
                self.asks = Periodic::default();
            }
            return;
        };
        let has_expired = self.failover_timeout < now.since(since);
        let (step, since) = match step {
            Step::Election if self.has_won(Vote { epoch, leader: ctx.me() }) => {
                record(ELECTED, [epoch], ctx);
                (Step::SelectReplica, now)
            }
            Step::Election if has_expired || ELECTION_TIMEOUT < now.since(since) => {
                return record(ABORTED, [0], ctx);
            }
            Step::SelectReplica => {
                let Some(replica) = self.select_replica(now) else {
                    return record(ABORTED, [1], ctx);
                };
                ctx.check(self.checks.on_promotion(epoch, self.peers.len() + 1));
                self.send(replica, Message::ReplicaOf(None));
                (Step::Promotion(replica), now)
            }
            Step::Promotion(_) if has_expired => return record(ABORTED, [2], ctx),
            Step::Election | Step::Promotion(_) => (step, since),
            Step::Reconfiguration(mut remaining) => {
                remaining.retain(|replica, sent| {
                    !self.is_silent(*replica, now)
                        && now.since(sent.unwrap_or(now)) < RECONF_TIMEOUT
                });
                let at_once = if has_expired { usize::MAX } else { self.parallel_syncs };
                for (replica, sent) in remaining.iter_mut().take(at_once) {
                    if sent.is_none() {
                        *sent = Some(now);
                        self.send(*replica, Message::ReplicaOf(Some(self.master())));
                    }
                }
                if has_expired || remaining.is_empty() {
                    return;
                }
                (Step::Reconfiguration(remaining), since)
            }
        };
        self.failover = Some(Failover { epoch, step, since });
    }

    fn has_won(&self, wanted: Vote) -> bool {
        let all = self.peers.values().map(|peer| peer.vote).chain([self.state.vote]);
        let votes = all.filter(|vote| *vote == Some(wanted)).count();
        self.peers.len() + 1 < 2 * votes && self.quorum <= votes as u64
    }

    /// `sentinelSelectSlave`. It sees only reachable replicas, so the best may still lack writes.
    fn select_replica(&self, now: Monotonic) -> Option<ProcessId> {
        let master_down_for = now.since(self.sdown_since.unwrap_or(now));
        let link_down_max = self.down_after.times(10).saturating_add(master_down_for);
        let candidates = self.servers.iter().filter_map(|(&server, instance)| {
            let info = instance.info_within(VALIDITY, now)?;
            let is_suitable = server != self.master()
                && instance.silent_for(now) <= self.down_after.min(VALIDITY)
                && info.priority != 0
                && info.link_down_for <= Some(link_down_max);
            is_suitable.then_some((info.priority, Reverse(info.offset), server))
        });
        candidates.min().map(|(.., server)| server)
    }

    pub(super) fn on_info(&mut self, from: ProcessId, info: Info, ctx: &mut Ctx<'_>) {
        let (now, master) = (ctx.now().monotonic, self.master());
        match &mut self.failover {
            Some(Failover { epoch, step: Step::Promotion(chosen), .. })
                if *chosen == from && info.master.is_none() =>
            {
                let epoch = *epoch;
                self.switch_master(MasterConfig { epoch, master: from }, ctx);
                let others = self.servers.keys().filter(|it| ![from, master].contains(it));
                let step = Step::Reconfiguration(others.map(|it| (*it, None)).collect());
                self.failover = Some(Failover { epoch, step, since: now });
            }
            Some(Failover { step: Step::Reconfiguration(remaining), .. })
                if info.master == Some(master) && info.link_down_for.is_none() =>
            {
                remaining.remove(&from);
            }
            None if from != master && info.master != Some(master) => {
                // Wait first, since this Sentinel may be the one with an outdated configuration.
                let wait = info.master.map_or(HELLO_PERIOD.times(4), |_| self.failover_timeout);
                let report = self.servers[&master].info_within(INFO_PERIOD.times(2), now);
                let is_master_sane =
                    self.sdown_since.is_none() && report.is_some_and(|it| it.master.is_none());
                if is_master_sane && wait < self.servers[&from].unchanged_for(now) {
                    self.send(from, Message::ReplicaOf(Some(master)));
                }
            }
            Some(_) | None => {}
        }
    }
}
