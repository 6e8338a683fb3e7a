//! MHA: whether a dead primary is replaced, and by whom.
//!
//! Here: failures that are counted, what forbids a failover, the choice of the next primary.
//! Never here: pings, shells, how a server is told.
//! Modelled on: mha4mysql-manager 0.58 `HealthCheck.pm` (`wait_until_unreachable`),
//! `MasterFailover.pm` (`check_settings`), `ServerManager.pm` (`select_new_master`).
//! Left out: versions, filters and delays of replicas, which make some of them bad candidates.

use crate::engine::time::SimDuration;
use crate::mutation;

/// Failures in a row after which the other checks count.
const FAILURES_MAX: u32 = 4;

/// Pings of the primary.
#[derive(Clone, Copy, Debug, Default)]
pub struct Health {
    failures: u32,
}

impl Health {
    /// It has answered, or somebody else reaches it.
    pub const fn is_well(&mut self) {
        self.failures = 0;
    }

    /// It has not. Gives whether it is taken for dead if nobody else reaches it.
    pub const fn fails(&mut self) -> bool {
        self.failures += 1;
        FAILURES_MAX <= self.failures
    }
}

/// A server's block of the configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Wishes {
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
    /// Another server is dead, too, and must not be.
    AnotherIsDead,
    /// The last failover was not long ago.
    TooEarly,
}

/// `check_settings`: what the other servers have received (none: they are dead), and how long ago
/// the last failover was.
///
/// # Errors
/// What forbids it.
pub fn may_fail_over(
    others: &[(Wishes, Option<u64>)],
    last: Option<SimDuration>,
    last_failover_minute: SimDuration,
) -> Result<(), Refusal> {
    if others.iter().any(|(wishes, received)| received.is_none() && !wishes.may_fail) {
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

/// `select_new_master`: candidates before others, and among equals whoever has received most.
pub fn select_new_master(others: &[(Wishes, Option<u64>)]) -> Option<usize> {
    let latest = others.iter().filter_map(|(_, received)| *received).max()?;
    let find = |is_candidate: bool, is_latest: bool| {
        others.iter().position(|(wishes, received)| {
            received.is_some_and(|received| !is_latest || received == latest)
                && (!is_candidate || wishes.is_candidate)
                && !wishes.is_never
        })
    };
    let order = [(true, true), (true, false), (false, true), (false, false)];
    order.into_iter().find_map(|(is_candidate, is_latest)| find(is_candidate, is_latest))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: Wishes = Wishes { is_candidate: false, is_never: false, may_fail: false };
    const CANDIDATE: Wishes = Wishes { is_candidate: true, ..PLAIN };
    const NEVER: Wishes = Wishes { is_never: true, ..PLAIN };

    #[test]
    fn a_candidate_is_chosen_and_else_whoever_has_received_most() {
        let choose = |others: &[(Wishes, u64)]| {
            let others: Vec<_> = others.iter().map(|(one, last)| (*one, Some(*last))).collect();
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
    fn one_failover_in_eight_hours_and_only_of_one_dead_server() {
        let hours = |hours: u64| SimDuration::from_secs(hours * 3_600);
        let may = |others: &[_], last| may_fail_over(others, last, hours(8));
        let both = [(PLAIN, Some(5)), (PLAIN, Some(7))];
        assert_eq!(may(&both, None), Ok(()));
        assert_eq!(may(&both, Some(hours(7))), Err(Refusal::TooEarly));
        assert_eq!(may(&both, Some(hours(8))), Ok(()));
        assert_eq!(may(&[both[0], (PLAIN, None)], None), Err(Refusal::AnotherIsDead));
        let ignored = Wishes { may_fail: true, ..PLAIN };
        assert_eq!(may(&[both[0], (ignored, None)], None), Ok(()));
    }

    #[test]
    fn the_fourth_failure_in_a_row_counts() {
        let mut health = Health::default();
        assert_eq!([(); 3].map(|()| health.fails()), [false; 3]);
        health.is_well();
        assert_eq!([(); 4].map(|()| health.fails()), [false, false, false, true]);
    }
}
