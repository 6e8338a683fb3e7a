//! Semi-synchronous replication: which commits wait for a replica, and until when.
//!
//! In force, a commit waits until a replica has received it. Once one has waited for too long,
//! nobody waits any more, and nobody is told; it is in force again when a replica has caught up.
//!
//! Here: the switch, and who waits.
//! Never here: replicas, how a commit is made durable, what a client sees meanwhile.
//! Modelled on: MariaDB 10.11 `semisync_master.cc`: `commit_trx`, `report_reply_binlog`,
//! `switch_off`, `try_switch_on`; MySQL's plug-in decides alike.

use std::collections::VecDeque;

use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// The state of a source. Positions count its transactions.
#[derive(Clone, Debug)]
pub struct SemiSync {
    /// `rpl_semi_sync_master_enabled`
    enabled: bool,
    /// `rpl_semi_sync_master_timeout`
    timeout: SimDuration,
    /// `Rpl_semi_sync_master_status`
    in_force: bool,
    acknowledged: u64,
    last: u64,
    waiting: VecDeque<(u64, Monotonic)>,
}

impl SemiSync {
    /// A source that has just been started: in force, with a replica or not (`enable_master`).
    pub const fn new(enabled: bool, timeout: SimDuration, last: u64) -> SemiSync {
        let waiting = VecDeque::new();
        SemiSync { enabled, timeout, in_force: enabled, acknowledged: 0, last, waiting }
    }

    /// Whether it is in force.
    pub const fn is_in_force(&self) -> bool {
        self.in_force
    }

    /// A transaction is in the log. True: whoever committed it has to wait.
    pub fn logged(&mut self, position: u64, now: Monotonic) -> bool {
        self.last = position;
        let waits =
            mutation!("rdbms/no-semi-sync", self.in_force && self.acknowledged < position, false);
        if waits {
            self.waiting.push_back((position, now));
        }
        waits
    }

    /// A replica has received all up to here. Gives those who need not wait any more.
    pub fn received(&mut self, position: u64) -> Vec<u64> {
        self.acknowledged = self.acknowledged.max(position);
        self.in_force |= self.enabled && self.last <= self.acknowledged;
        let done = self.waiting.partition_point(|(waiting, _)| *waiting <= self.acknowledged);
        self.waiting.drain(..done).map(|(position, _)| position).collect()
    }

    /// How long the oldest who waits has left.
    pub fn patience(&self, now: Monotonic) -> Option<SimDuration> {
        let (_, since) = self.waiting.front()?;
        Some(self.timeout.saturating_sub(now.since(*since)))
    }

    /// One has waited for too long: gives everybody who waits.
    pub fn switch_off(&mut self) -> Vec<u64> {
        self.in_force = false;
        self.waiting.drain(..).map(|(position, _)| position).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEN: SimDuration = SimDuration::from_secs(10);

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    #[test]
    fn a_lost_replica_costs_one_time_out_and_then_the_guarantee() {
        let mut source = SemiSync::new(true, TEN, 4);
        assert!(source.logged(5, at(0))); // though no replica has come yet
        assert_eq!(source.received(5), [5]);
        assert!(source.is_in_force() && source.logged(6, at(1)) && source.logged(7, at(3)));
        assert_eq!(source.received(6), [6]);
        assert_eq!(source.patience(at(8)), Some(SimDuration::from_secs(5)));
        assert_eq!(source.switch_off(), [7]);
        assert!(!source.logged(8, at(13)) && !source.is_in_force());
        assert!(source.received(7).is_empty());
        assert!(!source.is_in_force()); // it lags still
        source.received(8);
        assert!(source.is_in_force());
    }

    #[test]
    fn without_it_nobody_waits() {
        let mut source = SemiSync::new(false, TEN, 0);
        source.received(0);
        assert!(!source.logged(1, at(0)));
    }
}
