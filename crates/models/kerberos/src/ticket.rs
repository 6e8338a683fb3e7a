//! Tickets and the checks of their times (RFC 4120, section 3.2.3). All times are calendar times.

use hadr_core::engine::{SimDuration, Wall};
use hadr_core::mutation;

use crate::error::AuthError;

pub(crate) const fn after(time: Wall, duration: SimDuration) -> Wall {
    Wall::from_nanos(time.as_nanos().saturating_add(duration.as_nanos()))
}

/// Zero if `end` has passed.
pub(crate) const fn remaining(now: Wall, end: Wall) -> SimDuration {
    SimDuration::from_nanos(end.as_nanos().saturating_sub(now.as_nanos()))
}

/// Checks the timestamp of an authenticator or of pre-authentication.
pub(crate) fn check_skew(sent: Wall, now: Wall, skew: SimDuration) -> Result<(), AuthError> {
    let is_close = sent.as_nanos().abs_diff(now.as_nanos()) <= skew.as_nanos();
    mutation!("kerberos/ignore-clock-skew", is_close, true)
        .then_some(())
        .ok_or(AuthError::ClockSkew)
}

/// A validity period. It starts by the clock of the issuing KDC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ticket {
    pub(crate) start: Wall,
    pub(crate) end: Wall,
}

impl Ticket {
    pub(crate) const fn new(start: Wall, lifetime: SimDuration) -> Ticket {
        Ticket { start, end: after(start, lifetime) }
    }

    /// `UserGroupInformation.getRefreshTime`.
    pub(crate) fn refresh_time(self) -> Wall {
        after(self.start, remaining(self.start, self.end).scaled(4, 5))
    }

    /// Checks the ticket, and an authenticator with the timestamp `sent`.
    pub(crate) fn verify(self, sent: Wall, now: Wall, skew: SimDuration) -> Result<(), AuthError> {
        check_skew(sent, now, skew)?;
        if after(now, skew) < self.start {
            return Err(AuthError::ClockSkew);
        }
        let is_valid =
            mutation!("kerberos/accept-expired-ticket", now <= after(self.end, skew), true);
        is_valid.then_some(()).ok_or(AuthError::TicketExpired)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tolerates_exactly_the_clock_skew() {
        let at = |seconds: u64| Wall::from_nanos(seconds * 1_000_000_000);
        let ticket = Ticket { start: at(1_000), end: at(2_000) };
        let verify = |sent, now| ticket.verify(at(sent), at(now), SimDuration::from_secs(300));
        assert_eq!([verify(1_200, 1_500), verify(1_800, 1_500), verify(2_300, 2_300)], [Ok(()); 3]);
        assert_eq!(
            [verify(1_199, 1_500), verify(1_801, 1_500), verify(699, 699)],
            [Err(AuthError::ClockSkew); 3]
        );
        assert_eq!(verify(2_301, 2_301), Err(AuthError::TicketExpired));
        assert_eq!(ticket.refresh_time(), at(1_800));
    }
}
