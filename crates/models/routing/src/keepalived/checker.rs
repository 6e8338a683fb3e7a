//! The `TCP_CHECK` state of real servers, and which of them belong in the IPVS table.
//!
//! Follows keepalived 2.3 `check_tcp.c` (`tcp_epilog`) and `ipwrapper.c` (`perform_svr_state`,
//! `update_quorum_state`). `hysteresis`, weights, `omega` and notify scripts are not modelled.

use hadr_core::engine::BackendStatus;
use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;

#[derive(Clone, Copy, Debug)]
pub(super) struct CheckOptions {
    /// `delay_loop`
    pub(super) delay_loop: SimDuration,
    /// `retry`
    pub(super) retry: u64,
    /// `delay_before_retry`
    pub(super) delay_before_retry: SimDuration,
    /// `alpha`: a server is down until a check succeeds.
    pub(super) alpha: bool,
}

/// The checks of one server.
#[derive(Clone, Copy, Debug)]
pub(super) struct Checker {
    options: CheckOptions,
    is_up: bool,
    has_run: bool,
    retried: u64,
}

impl Checker {
    /// Starts with the retries used up, so that a failed first check marks the server down.
    pub(super) const fn new(options: CheckOptions) -> Checker {
        Checker { options, is_up: !options.alpha, has_run: false, retried: options.retry }
    }

    pub(super) const fn is_up(&self) -> bool {
        self.is_up
    }

    /// Records a check's result and returns the delay until the next.
    pub(super) fn on_result(&mut self, passed: bool) -> SimDuration {
        let counts = self.is_up || !self.has_run;
        self.has_run = true;
        if !passed
            && self.is_up
            && mutation!("keepalived/no-check-retry", self.retried < self.options.retry, false)
        {
            self.retried += 1;
            return self.options.delay_before_retry;
        }
        if passed || counts {
            (self.is_up, self.retried) = (passed, 0);
        }
        self.options.delay_loop
    }
}

/// The policy for failed servers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pool {
    /// `quorum`: with fewer servers up, the sorry server replaces them, if configured.
    pub(super) quorum: u64,
    /// `inhibit_on_failure`: failed servers stay in the table with weight 0.
    pub(super) inhibits: bool,
    pub(super) has_sorry_server: bool,
}

impl Pool {
    /// The table status of each real server, and of the sorry server.
    pub(super) fn statuses(self, up: &[bool]) -> (Vec<BackendStatus>, BackendStatus) {
        let alive = up.iter().filter(|up| **up).count() as u64;
        let is_sorry = self.has_sorry_server && alive < self.quorum.max(1);
        let down = if self.inhibits { BackendStatus::Quiescent } else { BackendStatus::Out };
        let status_of = |up: &bool| if *up && !is_sorry { BackendStatus::Serves } else { down };
        let sorry = if is_sorry { BackendStatus::Serves } else { BackendStatus::Out };
        (up.iter().map(status_of).collect(), sorry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn s(s: u64) -> SimDuration {
        SimDuration::from_secs(s)
    }

    const DEFAULT: CheckOptions =
        CheckOptions { delay_loop: s(60), retry: 1, delay_before_retry: s(1), alpha: false };

    #[test]
    fn marks_down_after_retry_and_up_after_one_success() {
        let mut checker = Checker::new(DEFAULT);
        assert_eq!((checker.on_result(true), checker.is_up()), (s(60), true));
        assert_eq!((checker.on_result(false), checker.is_up()), (s(1), true));
        assert_eq!((checker.on_result(false), checker.is_up()), (s(60), false));
        assert_eq!(
            (checker.on_result(false), checker.is_up()),
            (s(60), false),
            "the normal interval applies again"
        );
        assert_eq!((checker.on_result(true), checker.is_up()), (s(60), true));
    }

    #[test]
    fn first_check_is_not_retried() {
        let mut checker = Checker::new(DEFAULT);
        assert_eq!((checker.on_result(false), checker.is_up()), (s(60), false));
        let mut alpha_checker = Checker::new(CheckOptions { alpha: true, ..DEFAULT });
        assert!(!alpha_checker.is_up());
        assert_eq!((alpha_checker.on_result(true), alpha_checker.is_up()), (s(60), true));
    }

    #[test]
    fn sorry_server_replaces_pool_below_quorum() {
        use BackendStatus::{Out, Quiescent, Serves};
        let pool = Pool { quorum: 2, inhibits: false, has_sorry_server: true };
        assert_eq!(pool.statuses(&[true, true]), (vec![Serves, Serves], Out));
        assert_eq!(pool.statuses(&[true, false]), (vec![Out, Out], Serves));
        let alone = Pool { has_sorry_server: false, inhibits: true, ..pool };
        assert_eq!(alone.statuses(&[true, false]), (vec![Serves, Quiescent], Out));
    }
}
