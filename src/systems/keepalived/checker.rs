//! Checker: whether a real server counts as up, and which of them are in the table.
//!
//! Here: the count of failures of one `TCP_CHECK`; the sorry server.
//! Never here: connections, timers, the kernel's table itself (`director`).
//! Modelled on: keepalived 2.3 `check_tcp.c` (`tcp_epilog`), `ipwrapper.c` (`perform_svr_state`,
//! `update_quorum_state`).
//! Left out: `hysteresis`, weights, `omega`, what scripts are told.

use crate::engine::Standing;
use crate::engine::time::SimDuration;
use crate::mutation;

/// How servers are checked.
#[derive(Clone, Copy, Debug)]
pub(super) struct Patience {
    /// `delay_loop`
    pub(super) delay_loop: SimDuration,
    /// `retry`
    pub(super) retry: u64,
    /// `delay_before_retry`
    pub(super) delay_before_retry: SimDuration,
    /// `alpha`: a server is down until a check says otherwise.
    pub(super) alpha: bool,
}

/// The checks of one server.
#[derive(Clone, Copy, Debug)]
pub(super) struct Checker {
    patience: Patience,
    is_up: bool,
    has_run: bool,
    retried: u64,
}

impl Checker {
    /// One that has not run. At first one failure is enough.
    pub(super) const fn new(patience: Patience) -> Checker {
        Checker { patience, is_up: !patience.alpha, has_run: false, retried: patience.retry }
    }

    pub(super) const fn is_up(&self) -> bool {
        self.is_up
    }

    /// A check has ended; returns the time until the next.
    pub(super) fn ended(&mut self, good: bool) -> SimDuration {
        let counts = self.is_up || !self.has_run;
        self.has_run = true;
        if !good
            && self.is_up
            && mutation!("keepalived/no-check-retry", self.retried < self.patience.retry, false)
        {
            self.retried += 1;
            return self.patience.delay_before_retry;
        }
        if good || counts {
            (self.is_up, self.retried) = (good, 0);
        }
        self.patience.delay_loop
    }
}

/// What becomes of servers that are not up.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pool {
    /// `quorum`: with fewer the sorry server takes their place, if there is one.
    pub(super) quorum: u64,
    /// `inhibit_on_failure`: they stay in the table with weight 0.
    pub(super) inhibits: bool,
    pub(super) has_sorry_server: bool,
}

impl Pool {
    /// How each server stands in the table, and last the sorry server.
    pub(super) fn standings(self, up: &[bool]) -> (Vec<Standing>, Standing) {
        let alive = up.iter().filter(|up| **up).count() as u64;
        let is_sorry = self.has_sorry_server && alive < self.quorum.max(1);
        let gone = if self.inhibits { Standing::Quiescent } else { Standing::Out };
        let of = |up: &bool| if *up && !is_sorry { Standing::Serves } else { gone };
        let sorry = if is_sorry { Standing::Serves } else { Standing::Out };
        (up.iter().map(of).collect(), sorry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn s(s: u64) -> SimDuration {
        SimDuration::from_secs(s)
    }

    const STOCK: Patience =
        Patience { delay_loop: s(60), retry: 1, delay_before_retry: s(1), alpha: false };

    #[test]
    fn a_server_is_down_after_a_repetition_and_up_after_one_good_check() {
        let mut one = Checker::new(STOCK);
        assert_eq!((one.ended(true), one.is_up()), (s(60), true));
        assert_eq!((one.ended(false), one.is_up()), (s(1), true));
        assert_eq!((one.ended(false), one.is_up()), (s(60), false));
        assert_eq!((one.ended(false), one.is_up()), (s(60), false), "nobody hurries now");
        assert_eq!((one.ended(true), one.is_up()), (s(60), true));
    }

    #[test]
    fn the_first_check_needs_no_repetition() {
        let mut one = Checker::new(STOCK);
        assert_eq!((one.ended(false), one.is_up()), (s(60), false));
        let mut pessimist = Checker::new(Patience { alpha: true, ..STOCK });
        assert!(!pessimist.is_up());
        assert_eq!((pessimist.ended(true), pessimist.is_up()), (s(60), true));
    }

    #[test]
    fn below_the_quorum_the_sorry_server_stands_alone() {
        use Standing::{Out, Quiescent, Serves};
        let pool = Pool { quorum: 2, inhibits: false, has_sorry_server: true };
        assert_eq!(pool.standings(&[true, true]), (vec![Serves, Serves], Out));
        assert_eq!(pool.standings(&[true, false]), (vec![Out, Out], Serves));
        let alone = Pool { has_sorry_server: false, inhibits: true, ..pool };
        assert_eq!(alone.standings(&[true, false]), (vec![Serves, Quiescent], Out));
    }
}
