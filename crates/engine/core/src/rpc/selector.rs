//! The timer slack that Linux adds to `epoll_wait` and `poll` timeouts.
//!
//! It is 0.1% of the wait, up to 100 ms (`select_estimate_accuracy` in `fs/select.c`). Measured:
//! two 20 s connects end after 40.04 s, and two 60 s reads after 120.13 s. It does not apply to
//! `Thread.sleep` and `Object.wait`, which are accurate to 0.1 ms.

use crate::engine::time::SimDuration;
use crate::mutation;

const SLACK_MAX: SimDuration = SimDuration::from_millis(100);

/// Returns how long a socket wait with this timeout actually takes.
pub fn with_timer_slack(timeout: SimDuration) -> SimDuration {
    timeout.saturating_add(mutation!(
        "ipc/no-timer-slack",
        timeout.scaled(1, 1_000).min(SLACK_MAX),
        SimDuration::ZERO
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timer_slack_is_proportional_and_capped() {
        let ms = SimDuration::from_millis;
        assert_eq!(with_timer_slack(ms(20_000)), ms(20_020));
        assert_eq!(with_timer_slack(ms(600_000)), ms(600_100));
    }
}
