//! Checks that a server reads requests only after the handshakes that it requires.

use hadr_core::protocol::action_check::{Checked, require};

use super::policy::Protection;
use crate::invariants;
use crate::wire::{Handshake, Proof};

/// What the client has sent on one connection.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ActionChecks {
    seen: Protection,
}

impl ActionChecks {
    pub(super) const fn on_message(&mut self, message: &Handshake) {
        self.seen.tls |= matches!(message, Handshake::KeyExchange { .. });
        self.seen.kerberos |= matches!(
            message,
            Handshake::Initiate(Proof::Ticket { .. } | Proof::Token(_) | Proof::MetastoreToken(_))
        );
    }

    pub(super) const fn on_admit(self, required: Protection) -> Checked {
        let is_met = (self.seen.tls || !required.tls) && (self.seen.kerberos || !required.kerberos);
        require(invariants::SERVER_ADMITS_AFTER_HANDSHAKE, is_met)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_admission_without_credentials() {
        let (mut checks, required) =
            (ActionChecks::default(), Protection { tls: false, kerberos: true });
        checks.on_message(&Handshake::Initiate(Proof::Simple));
        assert!(checks.on_admit(required).is_err());
        checks.on_message(&Handshake::Initiate(Proof::Token(1)));
        assert!(checks.on_admit(required).is_ok());
    }
}
