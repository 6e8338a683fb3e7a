//! Selector: how long a thread really waits for a socket that stays silent.
//!
//! Here: the slack that the kernel adds to a time-out of `epoll_wait` and `poll`.
//! Never here: `Thread.sleep` and `Object.wait`, which end within a tenth of a millisecond.
//! Modelled on: Linux `fs/select.c`, `select_estimate_accuracy`: a thousandth of the wait, at most
//! 100 ms. Measured: two connects of 20 s end after 40.04 s, two reads of 60 s after 120.13 s.

use crate::engine::time::SimDuration;
use crate::mutation;

const SLACK_MAX: SimDuration = SimDuration::from_millis(100);

/// When a wait of `span` for a silent socket is over.
pub fn given_up_after(span: SimDuration) -> SimDuration {
    span.saturating_add(mutation!(
        "ipc/no-timer-slack",
        span.scaled(1, 1_000).min(SLACK_MAX),
        SimDuration::ZERO
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slack_is_a_thousandth_and_has_a_limit() {
        let ms = SimDuration::from_millis;
        assert_eq!(given_up_after(ms(20_000)), ms(20_020));
        assert_eq!(given_up_after(ms(600_000)), ms(600_100));
    }
}
