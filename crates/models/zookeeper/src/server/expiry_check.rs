//! Checks, separately from the session tracker, that a leader expires no session early.

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::state_machine::{SessionId, SessionTxn, Txn};

/// The earliest expiry of each open session, in milliseconds like the leader's clock.
#[derive(Clone, Default)]
pub(super) struct ExpiryCheck(OrdMap<SessionId, u64>);

const fn millis(time: Monotonic) -> u64 {
    time.as_nanos() / 1_000_000
}

impl ExpiryCheck {
    /// A new leader has no record of earlier contact, so every timeout starts again.
    pub(super) fn new(sessions: &[(SessionId, SimDuration)], now: Monotonic) -> ExpiryCheck {
        let sessions = sessions.iter();
        ExpiryCheck(sessions.map(|(id, timeout)| (*id, millis(now + *timeout))).collect())
    }

    pub(super) fn on_proposal(&mut self, txn: &SessionTxn, now: Monotonic) {
        if let Txn::CreateSession { timeout } = txn.txn {
            self.0.insert(txn.session, millis(now + timeout));
        } else if let Txn::CloseSession { .. } = txn.txn {
            self.0.remove(&txn.session);
        }
    }

    pub(super) fn on_contact(&mut self, session: SessionId, timeout: SimDuration, now: Monotonic) {
        if let Some(earliest) = self.0.get_mut(&session) {
            *earliest = millis(now + timeout);
        }
    }

    pub(super) fn on_expiry(&mut self, session: SessionId, now: Monotonic) -> Checked {
        require(
            invariants::ZK_SESSION_GETS_FULL_TIMEOUT,
            self.0.remove(&session) <= Some(millis(now)),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contact_restarts_timeout() {
        let at = |seconds| Monotonic::default() + SimDuration::from_secs(seconds);
        let (silent, active, timeout) = (SessionId(1), SessionId(2), SimDuration::from_secs(10));
        let mut check = ExpiryCheck::new(&[(silent, timeout), (active, timeout)], at(0));
        check.on_contact(active, timeout, at(1));
        assert_eq!(check.on_expiry(silent, at(10)), Ok(()));
        assert_eq!(check.on_expiry(active, at(10)), Err(invariants::ZK_SESSION_GETS_FULL_TIMEOUT));
    }
}
