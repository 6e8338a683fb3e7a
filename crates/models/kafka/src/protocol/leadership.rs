//! A partition leader's view of its followers: `Partition.scala` and `Replica.scala`.

use hadr_core::engine::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::partition::ReplicaSet;

#[derive(Clone, Debug)]
struct Follower {
    slot: u8,
    /// Unknown until the first fetch.
    end_offset: Option<usize>,
    caught_up_at: Option<Monotonic>,
    /// The time of the last fetch, and the leader's end offset then.
    last_fetch: Option<(Monotonic, usize)>,
}

impl Follower {
    fn is_caught_up(&self, leader_end: usize, now: Monotonic, lag_max: SimDuration) -> bool {
        self.end_offset == Some(leader_end)
            || self.caught_up_at.is_some_and(|at| now.since(at) <= lag_max)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Leadership {
    followers: Vec<Follower>,
    lag_max: SimDuration,
    /// The ISR that the controller has committed.
    isr: ReplicaSet,
    /// The ISR that the controller has been asked for.
    pub(crate) proposed: Option<ReplicaSet>,
    /// The log's end offset when this leader epoch began.
    pub(crate) epoch_start: usize,
}

impl Leadership {
    pub(crate) fn new(
        followers: ReplicaSet,
        isr: ReplicaSet,
        lag_max: SimDuration,
        now: Monotonic,
    ) -> Leadership {
        let follower = |slot| Follower {
            slot,
            end_offset: None,
            caught_up_at: isr.has(slot).then_some(now),
            last_fetch: None,
        };
        let followers = followers.slots().map(follower).collect();
        Leadership { followers, lag_max, isr, proposed: None, epoch_start: 0 }
    }

    pub(crate) const fn on_isr_committed(&mut self, isr: ReplicaSet) {
        (self.isr, self.proposed) = (isr, None);
    }

    pub(crate) fn on_fetch(&mut self, slot: u8, offset: usize, leader_end: usize, now: Monotonic) {
        for follower in self.followers.iter_mut().filter(|follower| follower.slot == slot) {
            // Under load a follower never reaches the end, only the end as of its previous fetch.
            let fetches = [Some((now, leader_end)), follower.last_fetch];
            let reached = fetches.into_iter().flatten().find(|(_, end)| *end <= offset);
            follower.caught_up_at = follower.caught_up_at.max(reached.map(|(at, _)| at));
            (follower.end_offset, follower.last_fetch) = (Some(offset), Some((now, leader_end)));
        }
    }

    /// Accounts for the empty fetches that sparse mode omitted, the last of them `at`.
    pub(crate) fn on_omitted_fetch(&mut self, slot: u8, at: Monotonic) {
        for follower in self.followers.iter_mut().filter(|follower| follower.slot == slot) {
            follower.caught_up_at = follower.caught_up_at.max(Some(at));
        }
    }

    /// A new leader's high watermark may be stale, so the follower must also reach this epoch, or
    /// it could lead without committed records (`Partition.isFollowerInSync`).
    pub(crate) fn maybe_expand(&mut self, slot: u8, offset: usize, high_watermark: usize) {
        let epoch_start = mutation!("kafka/expand-isr-before-epoch-start", self.epoch_start, 0);
        if !self.isr.has(slot) && high_watermark.max(epoch_start) <= offset {
            self.proposed.get_or_insert(self.isr.union(ReplicaSet::of([slot])));
        }
    }

    /// Proposes to remove lagging followers. Returns whether it did.
    pub(crate) fn maybe_shrink(&mut self, leader_end: usize, now: Monotonic) -> bool {
        let lags = |slot: &u8| {
            let follower = self.followers.iter().find(|follower| follower.slot == *slot);
            follower.is_some_and(|follower| !follower.is_caught_up(leader_end, now, self.lag_max))
        };
        let kept = ReplicaSet::of(self.isr.slots().filter(|slot| !lags(slot)));
        let shrinks = self.proposed.is_none() && kept != self.isr;
        if shrinks {
            self.proposed = Some(kept);
        }
        shrinks
    }

    /// The offset that every possible successor has reached. A proposed member counts already, as
    /// does a live follower that is about to be proposed.
    pub(crate) fn replicated(&self, leader_end: usize, live: ReplicaSet, now: Monotonic) -> usize {
        // The controller may elect from either ISR until its response arrives.
        let maximal = self.isr.union(self.proposed.unwrap_or_default());
        let awaited = self.followers.iter().filter(|follower| {
            maximal.has(follower.slot)
                || live.has(follower.slot) && follower.is_caught_up(leader_end, now, self.lag_max)
        });
        awaited.map(|follower| follower.end_offset.unwrap_or(0)).fold(leader_end, usize::min)
    }
}
