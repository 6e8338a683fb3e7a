//! Suspicion: how long a member may defend itself before it counts as dead.
//!
//! Here: the time-out, and how others who agree shorten it.
//! Never here: who suspects whom.
//! Modelled on: hashicorp/memberlist `suspicion.go`, `suspicionTimeout`; Lifeguard (Dadgar and
//! others, 2017).

use crate::collections::OrdSet;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};

/// One suspected member.
#[derive(Clone, Debug)]
pub(super) struct Suspicion {
    /// As many others as make it certain.
    wanted: u64,
    min: SimDuration,
    max: SimDuration,
    began: Monotonic,
    /// Who has said so, the first one included.
    said: OrdSet<ProcessId>,
}

const MILLION: u64 = 1_000_000;

/// The binary logarithm of a number from one on, in units of 2^-32.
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

/// `suspicionTimeout`: it grows with the decimal logarithm of the members, from ten on.
pub(super) fn timeout_of(members: usize, mult: u64, period: SimDuration) -> SimDuration {
    let scale = ratio_of_logs(members.max(10) as u64, 10) / 1_000;
    SimDuration::from_nanos(mult * scale * (period.as_nanos() / 1_000))
}

impl Suspicion {
    /// `from` is the first to say so; `wanted` others make it certain.
    pub(super) fn new(
        from: ProcessId,
        wanted: u64,
        (min, max): (SimDuration, SimDuration),
        began: Monotonic,
    ) -> Suspicion {
        Suspicion { wanted, min, max, began, said: OrdSet::from([from]) }
    }

    /// Somebody says so, too. `false`: that is nothing new, or enough have said it.
    pub(super) fn confirm(&mut self, from: ProcessId) -> bool {
        (self.said.len() as u64) <= self.wanted && self.said.insert(from)
    }

    /// When the member counts as dead: `remainingSuspicionTime`.
    pub(super) fn end(&self) -> Monotonic {
        if self.wanted == 0 {
            return self.began + self.min;
        }
        let share = ratio_of_logs(self.said.len() as u64, self.wanted + 1);
        let saved = (self.max.as_nanos() - self.min.as_nanos()) / MILLION * share;
        self.began + SimDuration::from_nanos(self.max.as_nanos() - saved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn s(secs: u64) -> SimDuration {
        SimDuration::from_secs(secs)
    }

    #[test]
    fn the_time_out_grows_with_the_logarithm_of_the_members() {
        let timeout = |members| timeout_of(members, 4, s(1));
        assert_eq!([5, 10, 100, 1_000].map(timeout), [s(4), s(4), s(8), s(12)]);
        assert_eq!(timeout(50), SimDuration::from_millis(4 * 1_698));
    }

    /// With k others to agree, c of them leave max - (max - min) log(c + 1) / log(k + 1).
    #[test]
    fn others_who_agree_shorten_it() {
        let began = Monotonic::from_nanos(0);
        let mut suspicion = Suspicion::new(ProcessId(1), 2, (s(4), s(24)), began);
        assert_eq!(suspicion.end(), began + s(24));
        assert!(!suspicion.confirm(ProcessId(1)));
        assert!(suspicion.confirm(ProcessId(2)));
        let after = suspicion.end().since(began).as_nanos() / 1_000_000;
        assert_eq!(after, 11_381); // 24 - 20 log 2 / log 3
        assert!(suspicion.confirm(ProcessId(3)));
        assert_eq!(suspicion.end(), began + s(4));
        assert!(!suspicion.confirm(ProcessId(4)));
    }
}
