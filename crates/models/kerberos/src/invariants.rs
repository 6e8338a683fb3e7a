//! The invariants that the model of Kerberos and TLS checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        SERVER_ADMITS_AFTER_HANDSHAKE = "model/server-admits-after-handshake" {
            meaning: "a server reads requests only after the TLS and Kerberos handshakes that it \
                requires",
            violation: "read requests before the required handshakes",
        }
        KERBEROS_ACCEPTS_VALID_TICKETS = "model/kerberos-accepts-valid-tickets" {
            meaning: "a KDC or server accepts a ticket only within its validity period and with a \
                recent authenticator, allowing for `clockskew`",
            violation: "accepted a ticket or authenticator at the wrong time",
        }
        KDC_ADDITION_IS_DURABLE = "model/kdc-addition-is-durable" {
            meaning: "only the primary KDC confirms a new principal, after syncing it",
            violation: "confirmed a principal that it could still lose",
        }
    }
}
