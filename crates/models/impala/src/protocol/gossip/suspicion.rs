//! The time that a suspected member has to refute, which shrinks as other members confirm the
//! suspicion.
//!
//! Follows hashicorp/memberlist `suspicion.go` and `suspicionTimeout`, and Lifeguard (Dadgar et
//! al., 2017).

use hadr_core::collections::OrdSet;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};

/// One suspected member.
#[derive(Clone, Debug)]
pub(super) struct Suspicion {
    /// Confirmations needed to reach the minimum timeout.
    expected: u64,
    min: SimDuration,
    max: SimDuration,
    started: Monotonic,
    /// Members that reported the suspicion, including the first.
    reporters: OrdSet<ProcessId>,
}

const MILLION: u64 = 1_000_000;

/// The binary logarithm of a positive integer, in units of 2^-32.
fn log2(number: u64) -> u64 {
    let whole = number.ilog2();
    let mut mantissa = u128::from(number) << (63 - whole);
    let mut log = u64::from(whole);
    for _ in 0..32 {
        mantissa = (mantissa * mantissa) >> 63;
        let bit = u64::from(1 << 64 <= mantissa);
        mantissa >>= bit;
        log = log << 1 | bit;
    }
    log
}

/// log(a) / log(b), in millionths, rounded.
fn ratio_of_logs(a: u64, b: u64) -> u64 {
    (log2(a) * MILLION + log2(b) / 2) / log2(b)
}

/// `suspicionTimeout`: scales with log10 of the cluster size above ten members.
pub(super) fn timeout_of(members: usize, mult: u64, period: SimDuration) -> SimDuration {
    let scale = ratio_of_logs(members.max(10) as u64, 10) / 1_000;
    SimDuration::from_nanos(mult * scale * (period.as_nanos() / 1_000))
}

impl Suspicion {
    /// Starts a suspicion reported by `from`, which expects `expected` confirmations.
    pub(super) fn new(
        from: ProcessId,
        expected: u64,
        (min, max): (SimDuration, SimDuration),
        started: Monotonic,
    ) -> Suspicion {
        Suspicion { expected, min, max, started, reporters: OrdSet::from([from]) }
    }

    /// Records a confirmation. Returns `false` if it is a duplicate or there are already enough.
    pub(super) fn confirm(&mut self, from: ProcessId) -> bool {
        (self.reporters.len() as u64) <= self.expected && self.reporters.insert(from)
    }

    /// When the member counts as dead: `remainingSuspicionTime`.
    pub(super) fn deadline(&self) -> Monotonic {
        if self.expected == 0 {
            return self.started + self.min;
        }
        let share = ratio_of_logs(self.reporters.len() as u64, self.expected + 1);
        let saved = (self.max.as_nanos() - self.min.as_nanos()) / MILLION * share;
        self.started + SimDuration::from_nanos(self.max.as_nanos() - saved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn s(secs: u64) -> SimDuration {
        SimDuration::from_secs(secs)
    }

    #[test]
    fn suspicion_timeout_grows_logarithmically() {
        let timeout = |members| timeout_of(members, 4, s(1));
        assert_eq!([5, 10, 100, 1_000].map(timeout), [s(4), s(4), s(8), s(12)]);
        assert_eq!(timeout(50), SimDuration::from_millis(4 * 1_698));
    }

    /// With c of k confirmations, the timeout is max - (max - min) log(c + 1) / log(k + 1).
    #[test]
    fn confirmations_shorten_suspicion_timeout() {
        let started = Monotonic::from_nanos(0);
        let mut suspicion = Suspicion::new(ProcessId(1), 2, (s(4), s(24)), started);
        assert_eq!(suspicion.deadline(), started + s(24));
        assert!(!suspicion.confirm(ProcessId(1)));
        assert!(suspicion.confirm(ProcessId(2)));
        let after = suspicion.deadline().since(started).as_nanos() / 1_000_000;
        assert_eq!(after, 11_381); // 24 - 20 log 2 / log 3
        assert!(suspicion.confirm(ProcessId(3)));
        assert_eq!(suspicion.deadline(), started + s(4));
        assert!(!suspicion.confirm(ProcessId(4)));
    }
}
