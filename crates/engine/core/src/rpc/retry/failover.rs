//! The retry policy of HDFS clients: Hadoop `RetryPolicies.FailoverOnNetworkExceptionRetry`.

use crate::engine::random::rng::below;
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::rpc::hadoop_ipc::{LocalFailure, RemoteException};

/// Whether a method may be executed twice (upstream's annotations).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MethodClass {
    /// `@Idempotent`.
    Idempotent,
    /// `@AtMostOnce`: the server's retry cache answers the second one.
    AtMostOnce,
    /// Not annotated: a call with an unknown outcome is not retried.
    Neither,
}

/// How an attempt failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// A client-side or transport error.
    Local(LocalFailure),
    /// An exception from the server.
    Remote(RemoteException),
}

impl Failure {
    /// The exception that a Hadoop client logs.
    pub const fn exception(self) -> &'static str {
        match self {
            Failure::Local(local) => match local {
                LocalFailure::ConnectRefused => "ConnectException: Connection refused",
                LocalFailure::ConnectTimedOut => "ConnectTimeoutException: connect timeout",
                LocalFailure::NoRoute => "NoRouteToHostException: No route to host",
                LocalFailure::Eof => "EOFException: the server closed the connection",
                LocalFailure::Reset => "SocketException: Connection reset",
                LocalFailure::SocketTimeout => "SocketTimeoutException: RPC timeout",
                LocalFailure::ConnectionTimedOut => "IOException: Connection timed out",
            },
            Failure::Remote(remote) => match remote {
                RemoteException::Standby => "StandbyException",
                RemoteException::ObserverRetryOnActive => "ObserverRetryOnActiveException",
                RemoteException::Retriable => "RetriableException",
                RemoteException::AccessControl => "AccessControlException",
                RemoteException::Other(name) => name,
            },
        }
    }
}

/// A retry decision. Ordered as upstream: the greatest of several wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RetryAction {
    /// The caller gets the failure.
    Fail,
    /// Retry on the same server after `delay`.
    Retry { delay: SimDuration },
    /// Retry on the next server after `delay`.
    FailoverAndRetry { delay: SimDuration },
}

/// A call's retry counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CallCounters {
    /// All retries, including failovers.
    pub retries: u32,
    pub failovers: u32,
}

impl CallCounters {
    /// Returns the counters after `action`.
    #[must_use]
    pub const fn after(self, action: RetryAction) -> CallCounters {
        match action {
            RetryAction::Fail => self,
            RetryAction::Retry { .. } => CallCounters { retries: self.retries + 1, ..self },
            RetryAction::FailoverAndRetry { .. } => {
                CallCounters { retries: self.retries + 1, failovers: self.failovers + 1 }
            }
        }
    }
}

/// The policy, with its fallback `TRY_ONCE_THEN_FAIL`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailoverOnNetworkException {
    /// Failovers after which a call fails.
    pub max_failovers: u32,
    /// The limit on retries without failover.
    pub max_retries: u32,
    /// The base of the exponential backoff.
    pub delay: SimDuration,
    /// The backoff cap, before jitter.
    pub max_delay: SimDuration,
}

impl FailoverOnNetworkException {
    /// Applies upstream's checks in order. The random `word` sets the backoff jitter.
    pub fn decide(
        &self,
        failure: Failure,
        counters: CallCounters,
        class: MethodClass,
        word: u64,
    ) -> RetryAction {
        let CallCounters { retries, failovers } = counters;
        if failovers >= self.max_failovers || retries - failovers > self.max_retries {
            return RetryAction::Fail;
        }
        let sleep = |times| back_off(self.delay, times, self.max_delay, word);
        match failure {
            Failure::Local(
                LocalFailure::ConnectRefused
                | LocalFailure::ConnectTimedOut
                | LocalFailure::NoRoute
                | LocalFailure::Eof,
            )
            | Failure::Remote(RemoteException::Standby)
            | Failure::Remote(RemoteException::ObserverRetryOnActive) => {
                RetryAction::FailoverAndRetry { delay: sleep(failovers) }
            }
            Failure::Remote(RemoteException::Retriable) => {
                RetryAction::Retry { delay: sleep(retries) }
            }
            Failure::Local(
                LocalFailure::Reset
                | LocalFailure::SocketTimeout
                | LocalFailure::ConnectionTimedOut,
            ) => match class {
                MethodClass::Idempotent | MethodClass::AtMostOnce => {
                    RetryAction::FailoverAndRetry { delay: sleep(retries) }
                }
                MethodClass::Neither => RetryAction::Fail,
            },
            Failure::Remote(RemoteException::AccessControl | RemoteException::Other(_)) => {
                RetryAction::Fail
            }
        }
    }

    /// Combines the failures of several servers (`MultiException`): the greatest action, with the
    /// longest delay.
    pub fn decide_many(
        &self,
        failures: &[Failure],
        counters: CallCounters,
        class: MethodClass,
        word: u64,
    ) -> RetryAction {
        let actions = failures.iter().map(|f| self.decide(*f, counters, class, word));
        let (mut strongest, mut longest) = (RetryAction::Fail, SimDuration::ZERO);
        for action in actions {
            match action {
                RetryAction::Fail => {}
                RetryAction::Retry { delay } | RetryAction::FailoverAndRetry { delay } => {
                    longest = longest.max(delay);
                }
            }
            strongest = strongest.max(action);
        }
        match strongest {
            RetryAction::Fail => RetryAction::Fail,
            RetryAction::Retry { .. } => RetryAction::Retry { delay: longest },
            RetryAction::FailoverAndRetry { .. } => {
                RetryAction::FailoverAndRetry { delay: longest }
            }
        }
    }
}

/// `d(k)`: none at `times` = 0, then `min(base * 2^k, cap) * U(0.5, 1.5)`, in whole milliseconds.
pub fn back_off(base: SimDuration, times: u32, cap: SimDuration, word: u64) -> SimDuration {
    if times == 0 {
        return SimDuration::ZERO;
    }
    // With default settings Java's `long` overflows from the 55th failover, and a negative delay is
    // skipped.
    let doubled = u64::try_from(base.as_millis().wrapping_shl(times).cast_signed()).unwrap_or(0);
    let step = SimDuration::from_millis(doubled.min(cap.as_millis()));
    if mutation!("hdfs-client/no-failover-backoff", step.is_zero(), true) {
        return SimDuration::ZERO;
    }
    let slept = step.scaled(1, 2) + SimDuration::from_nanos(below(word, step.as_nanos()));
    SimDuration::from_millis(slept.as_millis())
}

#[cfg(test)]
mod tests {
    use super::*;

    const DEFAULT_POLICY: FailoverOnNetworkException = FailoverOnNetworkException {
        max_failovers: 15,
        max_retries: 10,
        delay: SimDuration::from_millis(500),
        max_delay: SimDuration::from_millis(15_000),
    };
    const MIDDLE: u64 = 1 << 63; // U = 1.0
    const ALL: [Failure; 11] = [
        Failure::Local(LocalFailure::ConnectRefused),
        Failure::Local(LocalFailure::ConnectTimedOut),
        Failure::Local(LocalFailure::NoRoute),
        Failure::Local(LocalFailure::Eof),
        Failure::Local(LocalFailure::Reset),
        Failure::Local(LocalFailure::SocketTimeout),
        Failure::Local(LocalFailure::ConnectionTimedOut),
        Failure::Remote(RemoteException::Standby),
        Failure::Remote(RemoteException::Retriable),
        Failure::Remote(RemoteException::AccessControl),
        Failure::Remote(RemoteException::Other("FileNotFoundException")),
    ];

    fn ms(delay: u64) -> SimDuration {
        SimDuration::from_millis(delay)
    }

    /// Each row is F(ail), R(etry) or fail O(ver), and the backoff.
    #[test]
    fn retry_action_per_failure_matches_upstream() {
        let counters = CallCounters { retries: 3, failovers: 1 };
        let by_failovers = Some(ms(1_000)); // d(1)
        let by_retries = Some(ms(4_000)); // d(3)
        let expected = [
            ('O', by_failovers),
            ('O', by_failovers),
            ('O', by_failovers),
            ('O', by_failovers),
            ('O', by_retries),
            ('O', by_retries),
            ('O', by_retries),
            ('O', by_failovers),
            ('R', by_retries),
            ('F', None),
            ('F', None),
        ];
        for (failure, (kind, step)) in ALL.into_iter().zip(expected) {
            let action = DEFAULT_POLICY.decide(failure, counters, MethodClass::AtMostOnce, MIDDLE);
            let found = match action {
                RetryAction::Fail => ('F', None),
                RetryAction::Retry { delay } => ('R', Some(delay)),
                RetryAction::FailoverAndRetry { delay } => ('O', Some(delay)),
            };
            assert_eq!(found, (kind, step), "{failure:?}");
        }
    }

    #[test]
    fn retries_unknown_outcome_only_if_safe() {
        let counters = CallCounters::default();
        for failure in ALL {
            let once = DEFAULT_POLICY.decide(failure, counters, MethodClass::Neither, MIDDLE);
            let unknown = match failure {
                Failure::Local(local) => !local.not_sent() && local != LocalFailure::Eof,
                Failure::Remote(_) => false,
            };
            let harmless =
                DEFAULT_POLICY.decide(failure, counters, MethodClass::Idempotent, MIDDLE);
            assert_eq!(once == RetryAction::Fail && harmless != RetryAction::Fail, unknown);
        }
    }

    #[test]
    fn retry_limits_take_precedence() {
        let exhausted = [(15, 15), (11, 0), (20, 9)];
        let fresh = [(14, 14), (10, 0), (19, 9)];
        for (counts, fails) in [(exhausted, true), (fresh, false)] {
            for (retries, failovers) in counts {
                let counters = CallCounters { retries, failovers };
                let action =
                    DEFAULT_POLICY.decide(ALL[7], counters, MethodClass::Idempotent, MIDDLE);
                assert_eq!(action == RetryAction::Fail, fails, "{counters:?}");
            }
        }
    }

    /// Nominal delays are 0, 1, 2, 4, 8, 15, 15 ... s. Fifteen failovers take 82 to 247 s, and 165
    /// s on average.
    #[test]
    fn backoff_jitter_is_within_50_percent() {
        let total = |word| -> u64 {
            (0..15)
                .map(|k| {
                    back_off(DEFAULT_POLICY.delay, k, DEFAULT_POLICY.max_delay, word).as_millis()
                })
                .sum()
        };
        let nominal = [0, 1_000, 2_000, 4_000, 8_000, 15_000, 15_000];
        for (times, step) in (0..).zip(nominal) {
            assert_eq!(
                back_off(DEFAULT_POLICY.delay, times, DEFAULT_POLICY.max_delay, MIDDLE),
                ms(step)
            );
            assert_eq!(
                back_off(DEFAULT_POLICY.delay, times, DEFAULT_POLICY.max_delay, 0),
                ms(step / 2)
            );
            let longest = back_off(DEFAULT_POLICY.delay, times, DEFAULT_POLICY.max_delay, u64::MAX)
                .as_millis();
            assert_eq!(longest, (step + step / 2).saturating_sub(1));
        }
        assert_eq!(total(MIDDLE), 165_000);
        assert_eq!(total(0), 82_500);
        assert!((247_000..=247_500).contains(&total(u64::MAX)));
    }

    #[test]
    fn multi_exception_takes_max_action_and_delay() {
        let counters = CallCounters { retries: 3, failovers: 1 };
        let [timed_out, standby, retriable, other] = [ALL[5], ALL[7], ALL[8], ALL[10]];
        let decide = |failures: &[Failure]| {
            DEFAULT_POLICY.decide_many(failures, counters, MethodClass::Idempotent, MIDDLE)
        };
        assert_eq!(decide(&[other, other]), RetryAction::Fail);
        assert_eq!(decide(&[other, retriable]), RetryAction::Retry { delay: ms(4_000) });
        let over = RetryAction::FailoverAndRetry { delay: ms(4_000) };
        assert_eq!(decide(&[standby, retriable]), over);
        assert_eq!(decide(&[timed_out, standby]), over);
    }

    #[test]
    fn backoff_overflows_like_upstream() {
        let ms = SimDuration::from_millis;
        let least = [54, 55, 60, 63, 64].map(|times| back_off(ms(500), times, ms(15_000), 0));
        assert_eq!(least, [7_500, 0, 7_500, 0, 250].map(ms));
    }
}
