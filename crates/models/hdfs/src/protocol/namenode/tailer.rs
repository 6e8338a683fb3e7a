//! Edit log tailer policy: when a standby triggers a log roll and how long it sleeps between polls.
//!
//! Upstream: Hadoop `EditLogTailer.EditLogTailerThread.doWork` (3.4.1).

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

#[derive(Clone, Copy, Debug)]
pub struct TailerOptions {
    /// `dfs.ha.tail-edits.period`.
    pub period: SimDuration,
    /// `dfs.ha.tail-edits.period.backoff-max`. Zero disables backoff.
    pub backoff_max: SimDuration,
    /// `dfs.ha.log-roll.period`. Zero rolls on every poll.
    pub roll_period: SimDuration,
}

#[derive(Clone, Copy, Debug)]
pub struct Tailer {
    options: TailerOptions,
    last_roll: Monotonic,
    /// `lastLoadedTxnId` at the last successful roll.
    last_roll_trigger: Option<u64>,
    /// `lastLoadedTxnId`, or `None` before the first poll.
    last_loaded: Option<u64>,
    sleep: SimDuration,
}

impl Tailer {
    pub const fn new(options: TailerOptions, now: Monotonic) -> Tailer {
        Tailer {
            options,
            last_roll: now,
            last_roll_trigger: None,
            last_loaded: None,
            sleep: options.period,
        }
    }

    /// Whether the roll period has elapsed and edits have been loaded since the last roll.
    pub fn wants_roll(&self, now: Monotonic) -> bool {
        mutation!(
            "namenode/no-log-roll",
            self.options.roll_period < now.since(self.last_roll),
            false
        ) && self.last_roll_trigger < self.last_loaded
    }

    /// Records a successful roll. A failed roll is retried on the next poll.
    pub const fn rolled(&mut self, now: Monotonic) {
        self.last_roll = now;
        self.last_roll_trigger = self.last_loaded;
    }

    /// Records that `edits` edits were loaded, up to txid `last`. Returns the sleep time.
    pub fn tailed(&mut self, edits: u64, last: u64) -> SimDuration {
        self.last_loaded = Some(last);
        self.next_sleep(edits)
    }

    /// Returns the sleep time after a stream error. Edits read before the error do not count as
    /// loaded.
    pub fn on_stream_error(&mut self) -> SimDuration {
        self.next_sleep(0)
    }

    fn next_sleep(&mut self, edits: u64) -> SimDuration {
        self.sleep = if 0 < edits || self.options.backoff_max <= self.options.period {
            self.options.period
        } else {
            self.sleep.max(SimDuration::from_millis(1)).times(2).min(self.options.backoff_max)
        };
        self.sleep
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DEFAULTS: TailerOptions = TailerOptions {
        period: SimDuration::from_secs(60),
        backoff_max: SimDuration::ZERO,
        roll_period: SimDuration::from_secs(120),
    };

    fn at(millis: u64) -> Monotonic {
        Monotonic::from_nanos(millis * 1_000_000)
    }

    #[test]
    fn rolls_on_every_second_poll() {
        let mut tailer = Tailer::new(DEFAULTS, at(0));
        let mut rolls = Vec::new();
        let mut last = 0;
        for round in 0..7_u64 {
            let now = at(round * 60_010); // processing time adds to the period
            if tailer.wants_roll(now) {
                rolls.push(round);
                tailer.rolled(now);
                last += 2; // the segment's end and start markers
            }
            assert_eq!(tailer.tailed(1, last), SimDuration::from_secs(60));
        }
        assert_eq!(rolls, [2, 4, 6]);
    }

    #[test]
    fn roll_period_must_be_strictly_exceeded() {
        let mut tailer = Tailer::new(DEFAULTS, at(0));
        tailer.tailed(1, 10);
        assert!(!tailer.wants_roll(at(120_000)));
        assert!(tailer.wants_roll(at(120_001)));
    }

    #[test]
    fn no_roll_without_new_edits() {
        let mut tailer = Tailer::new(DEFAULTS, at(0));
        assert!(!tailer.wants_roll(at(500_000)), "nothing read at all");
        tailer.tailed(5, 10);
        assert!(tailer.wants_roll(at(500_000)));
        tailer.rolled(at(500_000));
        tailer.tailed(0, 10);
        assert!(!tailer.wants_roll(at(900_000)));
        tailer.tailed(1, 11);
        assert!(tailer.wants_roll(at(900_000)));
    }

    #[test]
    fn stream_error_does_not_trigger_roll() {
        let mut tailer = Tailer::new(DEFAULTS, at(0));
        assert_eq!(tailer.on_stream_error(), SimDuration::from_secs(60));
        assert!(!tailer.wants_roll(at(500_000)));
    }

    #[test]
    fn ignores_backoff_max_below_period() {
        let options = TailerOptions { backoff_max: SimDuration::from_secs(10), ..DEFAULTS };
        assert_eq!(Tailer::new(options, at(0)).tailed(0, 1), DEFAULTS.period);
    }

    #[test]
    fn empty_polls_double_the_sleep_up_to_the_maximum() {
        let period = SimDuration::ZERO;
        let options =
            TailerOptions { period, backoff_max: SimDuration::from_millis(10), ..DEFAULTS };
        let mut tailer = Tailer::new(options, at(0));
        let sleeps: Vec<_> = (0..4).map(|_| tailer.tailed(0, 1).as_millis()).collect();
        assert_eq!(sleeps, [2, 4, 8, 10]);
        assert_eq!(tailer.tailed(3, 4), SimDuration::ZERO);
    }
}
