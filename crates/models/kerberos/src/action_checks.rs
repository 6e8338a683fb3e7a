//! Checks the tickets that a KDC or a server accepts, and the principals that a KDC confirms.

use hadr_core::engine::{SimDuration, Wall};
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::ticket::Ticket;

/// `sent` is the authenticator's timestamp. An old one could be a replay (RFC 4120, section 3.2.3).
pub(crate) fn may_accept(ticket: Ticket, sent: Wall, now: Wall, skew: SimDuration) -> Checked {
    let is_late = |time: Wall, limit: Wall| {
        skew.as_nanos() < time.as_nanos().saturating_sub(limit.as_nanos())
    };
    let is_fresh = !is_late(sent, now) && !is_late(now, sent);
    let is_valid = !is_late(ticket.start, now) && !is_late(now, ticket.end);
    require(invariants::KERBEROS_ACCEPTS_VALID_TICKETS, is_fresh && is_valid)
}

/// The last principal that a KDC has synced.
#[derive(Clone, Default)]
pub(crate) struct AdditionCheck(Option<u64>);

impl AdditionCheck {
    pub(crate) const fn on_synced(&mut self, principal: u64) {
        self.0 = Some(principal);
    }

    /// The next `kprop` overwrites a replica's database, and a power loss an unsynced addition.
    pub(crate) fn may_confirm(&self, principal: u64, is_primary: bool) -> Checked {
        require(invariants::KDC_ADDITION_IS_DURABLE, is_primary && self.0 == Some(principal))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_an_old_authenticator_or_a_ticket_outside_its_period() {
        let at = Wall::from_nanos;
        let ticket = Ticket { start: at(100), end: at(200) };
        let accepts = |(sent, now)| {
            may_accept(ticket, at(sent), at(now), SimDuration::from_nanos(10)).is_ok()
        };
        assert_eq!([(139, 150), (161, 150), (89, 89), (211, 211)].map(accepts), [false; 4]);
        assert_eq!([(140, 150), (160, 150), (90, 90), (210, 210)].map(accepts), [true; 4]);
    }

    #[test]
    fn addition_needs_a_sync_on_the_primary() {
        let mut check = AdditionCheck::default();
        assert!(check.may_confirm(7, true).is_err());
        check.on_synced(7);
        assert!(check.may_confirm(7, false).is_err() && check.may_confirm(7, true).is_ok());
    }
}
