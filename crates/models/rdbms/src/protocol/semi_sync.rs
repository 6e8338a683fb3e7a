//! The source side of semi-synchronous replication.
//!
//! While semi-sync is active, a commit waits until a replica has received it. One timeout silently
//! switches to asynchronous replication until a replica catches up.
//!
//! Follows MariaDB 10.11 `semisync_master.cc` (`commit_trx`, `report_reply_binlog`, `switch_off`,
//! `try_switch_on`). MySQL's plugin behaves the same way.

use std::collections::VecDeque;

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

/// The state of a source. Positions count its transactions.
#[derive(Clone, Debug)]
pub struct SemiSync {
    /// `rpl_semi_sync_master_enabled`
    enabled: bool,
    /// `rpl_semi_sync_master_timeout`
    timeout: SimDuration,
    /// `Rpl_semi_sync_master_status`
    active: bool,
    acknowledged: u64,
    last: u64,
    waiting: VecDeque<(u64, Monotonic)>,
}

impl SemiSync {
    /// If enabled, semi-sync starts active even without a replica (`enable_master`).
    pub const fn new(enabled: bool, timeout: SimDuration, last: u64) -> SemiSync {
        let waiting = VecDeque::new();
        SemiSync { enabled, timeout, active: enabled, acknowledged: 0, last, waiting }
    }

    /// Whether commits currently wait for a replica.
    pub const fn is_active(&self) -> bool {
        self.active
    }

    /// Records a logged transaction. Returns `true` if its commit must wait.
    pub fn logged(&mut self, position: u64, now: Monotonic) -> bool {
        self.last = position;
        let waits =
            mutation!("rdbms/no-semi-sync", self.active && self.acknowledged < position, false);
        if waits {
            self.waiting.push_back((position, now));
        }
        waits
    }

    /// Records a replica's acknowledgement up to `position`. Returns the commits that it releases.
    pub fn received(&mut self, position: u64) -> Vec<u64> {
        self.acknowledged = self.acknowledged.max(position);
        self.active |= self.enabled && self.last <= self.acknowledged;
        let done = self.waiting.partition_point(|(waiting, _)| *waiting <= self.acknowledged);
        self.waiting.drain(..done).map(|(position, _)| position).collect()
    }

    /// The time until the oldest waiting commit times out.
    pub fn remaining_timeout(&self, now: Monotonic) -> Option<SimDuration> {
        let (_, since) = self.waiting.front()?;
        Some(self.timeout.saturating_sub(now.since(*since)))
    }

    /// Falls back to asynchronous replication after a timeout. Returns all waiting commits.
    pub fn switch_off(&mut self) -> Vec<u64> {
        self.active = false;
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
    fn falls_back_to_async_after_timeout() {
        let mut source = SemiSync::new(true, TEN, 4);
        assert!(source.logged(5, at(0))); // even though no replica has connected
        assert_eq!(source.received(5), [5]);
        assert!(source.is_active() && source.logged(6, at(1)) && source.logged(7, at(3)));
        assert_eq!(source.received(6), [6]);
        assert_eq!(source.remaining_timeout(at(8)), Some(SimDuration::from_secs(5)));
        assert_eq!(source.switch_off(), [7]);
        assert!(!source.logged(8, at(13)) && !source.is_active());
        assert!(source.received(7).is_empty());
        assert!(!source.is_active()); // the replica still lags
        source.received(8);
        assert!(source.is_active());
    }

    #[test]
    fn disabled_semi_sync_never_waits() {
        let mut source = SemiSync::new(false, TEN, 0);
        source.received(0);
        assert!(!source.logged(1, at(0)));
    }
}
