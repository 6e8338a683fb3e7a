//! MHA's decisions: when a primary is dead, whether failover is allowed, and which replica to
//! promote.
//!
//! Follows mha4mysql-manager 0.58 `HealthCheck.pm` (`wait_until_unreachable`), `MasterFailover.pm`
//! (`check_settings`) and `ServerManager.pm` (`select_new_master`). Excluding candidates by
//! version, replication filter or delay is not modelled.

use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;

/// Consecutive ping failures after which the secondary checks decide.
const FAILURES_MAX: u32 = 4;

/// Counts consecutive failed pings of the primary.
#[derive(Clone, Copy, Debug, Default)]
pub struct Health {
    failures: u32,
}

impl Health {
    /// Resets the count after the primary answered a ping or a secondary check.
    pub const fn record_success(&mut self) {
        self.failures = 0;
    }

    /// Records a failed ping. Returns `true` if the primary counts as dead unless a secondary check
    /// reaches it.
    pub const fn record_failure(&mut self) -> bool {
        self.failures += 1;
        FAILURES_MAX <= self.failures
    }
}

/// A server's section of the MHA configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServerOptions {
    /// `candidate_master`
    pub is_candidate: bool,
    /// `no_master`
    pub is_never: bool,
    /// `ignore_fail`
    pub may_fail: bool,
}

/// Why a failover does not begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// Another server without `ignore_fail` is also dead.
    AnotherIsDead,
    /// The previous failover was within `last_failover_minute`.
    TooEarly,
}

/// `check_settings`. `others` holds each other server's received position (`None` if dead), and
/// `last` is the time since the previous failover.
///
/// # Errors
/// Returns the reason if failover is not allowed.
pub fn may_fail_over(
    others: &[(ServerOptions, Option<u64>)],
    last: Option<SimDuration>,
    last_failover_minute: SimDuration,
) -> Result<(), Refusal> {
    if others.iter().any(|(options, received)| received.is_none() && !options.may_fail) {
        return Err(Refusal::AnotherIsDead);
    }
    if mutation!(
        "rdbms/ignore-last-failover",
        last.is_some_and(|last| last < last_failover_minute),
        false
    ) {
        return Err(Refusal::TooEarly);
    }
    Ok(())
}

/// `select_new_master`: prefers `candidate_master` servers, then those with the latest position.
pub fn select_new_master(others: &[(ServerOptions, Option<u64>)]) -> Option<usize> {
    let latest = others.iter().filter_map(|(_, received)| *received).max()?;
    let find = |is_candidate: bool, is_latest: bool| {
        others.iter().position(|(options, received)| {
            received.is_some_and(|received| !is_latest || received == latest)
                && (!is_candidate || options.is_candidate)
                && !options.is_never
        })
    };
    let order = [(true, true), (true, false), (false, true), (false, false)];
    order.into_iter().find_map(|(is_candidate, is_latest)| find(is_candidate, is_latest))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: ServerOptions =
        ServerOptions { is_candidate: false, is_never: false, may_fail: false };
    const CANDIDATE: ServerOptions = ServerOptions { is_candidate: true, ..PLAIN };
    const NEVER: ServerOptions = ServerOptions { is_never: true, ..PLAIN };

    #[test]
    fn prefers_candidate_then_latest_replica() {
        let choose = |others: &[(ServerOptions, u64)]| {
            let others: Vec<_> =
                others.iter().map(|(options, last)| (*options, Some(*last))).collect();
            select_new_master(&others)
        };
        assert_eq!(choose(&[(PLAIN, 5), (PLAIN, 7), (PLAIN, 7)]), Some(1));
        assert_eq!(choose(&[(PLAIN, 7), (CANDIDATE, 5), (CANDIDATE, 6)]), Some(1));
        assert_eq!(choose(&[(CANDIDATE, 5), (PLAIN, 7), (CANDIDATE, 7)]), Some(2));
        assert_eq!(choose(&[(NEVER, 7), (PLAIN, 5)]), Some(1));
        assert_eq!(choose(&[(NEVER, 7)]), None);
        assert_eq!(select_new_master(&[(CANDIDATE, None), (PLAIN, Some(1))]), Some(1));
    }

    #[test]
    fn refuses_failover_within_8h_or_with_dead_replica() {
        let hours = |hours: u64| SimDuration::from_secs(hours * 3_600);
        let may = |others: &[_], last| may_fail_over(others, last, hours(8));
        let both = [(PLAIN, Some(5)), (PLAIN, Some(7))];
        assert_eq!(may(&both, None), Ok(()));
        assert_eq!(may(&both, Some(hours(7))), Err(Refusal::TooEarly));
        assert_eq!(may(&both, Some(hours(8))), Ok(()));
        assert_eq!(may(&[both[0], (PLAIN, None)], None), Err(Refusal::AnotherIsDead));
        let ignored = ServerOptions { may_fail: true, ..PLAIN };
        assert_eq!(may(&[both[0], (ignored, None)], None), Ok(()));
    }

    #[test]
    fn declares_dead_after_four_failed_pings() {
        let mut health = Health::default();
        assert_eq!([(); 3].map(|()| health.record_failure()), [false; 3]);
        health.record_success();
        assert_eq!([(); 4].map(|()| health.record_failure()), [false, false, false, true]);
    }
}
