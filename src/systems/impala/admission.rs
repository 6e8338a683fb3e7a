//! Admission: how many queries a coordinator lets begin.
//!
//! Each coordinator decides alone, with what the others have said of themselves. What they say is
//! as old as the last update of a topic: together they may admit more than the pool allows, and
//! without a statestored each goes on with the last that it has heard.
//!
//! Here: the pool, its queue, what is published.
//! Never here: how the topic travels (`statestored`), what an admitted query does (`coordinator`).
//! Modelled on: Impala `admission-controller.cc`, the default pool of `request-pool-service.cc`.
//! Left out: memory, slots, quotas of users, other pools, `admissiond`.

use std::collections::VecDeque;

use super::api::Load;
use super::keys;
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::mutation;

/// What becomes of a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Decision<Q> {
    /// It begins.
    Admitted(Q),
    /// It waits, under this number.
    Queued(u64),
    /// The queue is full.
    Rejected(Q),
}

/// A pool that has a limit, as one coordinator sees it.
#[derive(Clone, Debug)]
pub(super) struct Admission<Q> {
    /// `default_pool_max_requests`
    max_requests: u64,
    /// `default_pool_max_queued`
    max_queued: u64,
    /// `queue_wait_timeout_ms`
    pub(super) timeout: SimDuration,
    /// `local_stats_`
    own: Load,
    /// The sum of `remote_stats_`.
    others: Load,
    /// `pools_for_updates_`: the others have not been told of its own load.
    is_changed: bool,
    queue: VecDeque<(u64, Q)>,
    last: u64,
}

impl<Q> Admission<Q> {
    /// None: any number of queries may run.
    pub(super) fn read(config: &Config) -> Result<Option<Admission<Q>>, String> {
        let max_requests = config.get(keys::DEFAULT_POOL_MAX_REQUESTS);
        let Ok(max_requests) = max_requests.parse::<i64>() else {
            return Err(format!(
                "default_pool_max_requests must be an integer, not {max_requests}"
            ));
        };
        let limited = |max_requests| Admission {
            max_requests,
            max_queued: config.get(keys::DEFAULT_POOL_MAX_QUEUED),
            timeout: config.get(keys::QUEUE_WAIT_TIMEOUT),
            own: Load::default(),
            others: Load::default(),
            is_changed: false,
            queue: VecDeque::new(),
            last: 0,
        };
        Ok(u64::try_from(max_requests).ok().map(limited))
    }

    /// `SubmitForAdmission`
    pub(super) fn submit(&mut self, query: Q) -> Decision<Q> {
        if self.max_requests == 0 || self.max_queued <= self.own.queued + self.others.queued {
            return Decision::Rejected(query);
        }
        self.is_changed = true;
        if self.own.queued == 0 && self.own.running + self.others.running < self.max_requests {
            self.own.running += 1;
            return Decision::Admitted(query);
        }
        self.last += 1;
        self.own.queued += 1;
        self.queue.push_back((self.last, query));
        Decision::Queued(self.last)
    }

    /// `ReleaseQuery`: one that was admitted is over.
    pub(super) const fn release(&mut self) {
        self.own.running -= 1;
        self.is_changed = true;
    }

    /// A query has waited for too long, if it still waits.
    pub(super) fn give_up(&mut self, number: u64) -> Option<Q> {
        let place = self.queue.iter().position(|(queued, _)| *queued == number)?;
        self.own.queued -= 1;
        self.is_changed = true;
        self.queue.remove(place).map(|(_, query)| query)
    }

    /// `TryDequeue`, `GetMaxToDequeue`: of what is free this coordinator takes the share that its
    /// queue has of all queues, but one at least.
    pub(super) fn dequeue(&mut self) -> Vec<Q> {
        let free = self.max_requests.saturating_sub(mutation!(
            "impala/local-admission-only",
            self.own.running + self.others.running,
            self.own.running
        ));
        let queued = self.own.queued + self.others.queued;
        if free == 0 || self.own.queued == 0 {
            return Vec::new();
        }
        let share = (self.own.queued * free / queued).max(1).min(self.own.queued);
        (self.own.queued, self.own.running) = (self.own.queued - share, self.own.running + share);
        self.is_changed = true;
        let share = usize::try_from(share).expect("a queue fits in memory");
        self.queue.drain(..share).map(|(_, query)| query).collect()
    }

    /// `UpdatePoolStats`: what the topic says of the others.
    pub(super) fn hear(&mut self, loads: &OrdMap<ProcessId, Load>, me: ProcessId) {
        let others = || loads.iter().filter(|(who, _)| **who != me).map(|(_, load)| load);
        self.others = Load {
            running: others().map(|load| load.running).sum(),
            queued: others().map(|load| load.queued).sum(),
        };
    }

    /// Whether the others have to be told something.
    pub(super) const fn is_changed(&self) -> bool {
        self.is_changed
    }

    /// `AddPoolAndPerHostStatsUpdates`
    pub(super) fn publish(&mut self) -> Option<Load> {
        std::mem::take(&mut self.is_changed).then_some(self.own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::systems::impala::keys::IMPALA_5_0;

    const ONE: ProcessId = ProcessId(1);
    const TWO: ProcessId = ProcessId(2);

    fn pool(max_requests: &str, max_queued: &str) -> Admission<u32> {
        let config = Config::stock(IMPALA_5_0).with("default_pool_max_requests", max_requests);
        let pool = Admission::read(&config.with("default_pool_max_queued", max_queued));
        pool.expect("a number").expect("a limit")
    }

    fn admitted(pool: &mut Admission<u32>, queries: u32) -> usize {
        let all = (0..queries).map(|query| pool.submit(query));
        all.filter(|decision| matches!(decision, Decision::Admitted(_))).count()
    }

    #[test]
    fn two_coordinators_that_have_not_heard_of_each_other_admit_twice_as_many() {
        let (mut one, mut two) = (pool("4", "200"), pool("4", "200"));
        assert_eq!([admitted(&mut one, 6), admitted(&mut two, 6)], [4, 4]);
        let loads = OrdMap::from([(ONE, one.publish().unwrap()), (TWO, two.publish().unwrap())]);
        one.hear(&loads, ONE);
        // Eight run. Those of the first one end, and still there are four.
        (0..4).for_each(|_| one.release());
        assert!(one.dequeue().is_empty());
        one.hear(&OrdMap::from([(TWO, Load { running: 0, queued: 2 })]), ONE);
        assert_eq!(one.dequeue(), [4, 5]); // half of all that wait: half of what is free
    }

    #[test]
    fn a_full_queue_rejects_and_who_waits_gives_up() {
        let mut pool = pool("1", "2");
        let decisions = [1, 2, 3, 4].map(|query| pool.submit(query));
        let [queued, rejected] = [Decision::Queued(1), Decision::Rejected(4)];
        assert_eq!(decisions, [Decision::Admitted(1), queued, Decision::Queued(2), rejected]);
        assert_eq!([pool.give_up(1), pool.give_up(1)], [Some(2), None]);
        pool.release();
        assert_eq!(pool.dequeue(), [3]);
        assert_eq!(pool.give_up(2), None);
    }
}
