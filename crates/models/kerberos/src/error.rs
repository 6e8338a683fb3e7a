//! Why a login or a handshake fails.

use hadr_hdfs::api::delegation_token::{TOKEN_EXPIRED, TOKEN_UNKNOWN};

/// In the order of the choices in `events::AUTHENTICATION_FAILED`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AuthError {
    KdcUnreachable,
    ClockSkew,
    TicketExpired,
    NoTgt,
    NoServerKey,
    NotAuthorized,
    Mismatch,
    CertificateExpired,
    TokenUnknown,
    TokenExpired,
    MetastoreTokenUnknown,
    TokenStoreUnavailable,
    Standby,
    Retriable,
}

impl AuthError {
    /// The error in a client's log.
    pub(crate) const fn message(self) -> &'static str {
        match self {
            AuthError::KdcUnreachable => "KrbException: cannot reach any KDC",
            AuthError::ClockSkew => "KrbException: Clock skew too great (37)",
            AuthError::TicketExpired => "KrbException: Ticket expired (32)",
            AuthError::NoTgt => "GSS initiate failed: Failed to find any Kerberos tgt",
            AuthError::NoServerKey => "GSS initiate failed: the server has no credentials",
            AuthError::NotAuthorized => "AuthorizationException: not authorized for the protocol",
            AuthError::Mismatch => "AccessControlException: only one side uses Kerberos or TLS",
            AuthError::CertificateExpired => "SSLHandshakeException: the certificate has expired",
            AuthError::TokenUnknown => TOKEN_UNKNOWN,
            AuthError::TokenExpired => TOKEN_EXPIRED,
            AuthError::MetastoreTokenUnknown => "InvalidToken: token expired or does not exist",
            AuthError::TokenStoreUnavailable => "TokenStoreException: cannot reach the token store",
            AuthError::Standby => "StandbyException",
            AuthError::Retriable => "RetriableException",
        }
    }

    /// Converts an exception from `Process::verify_token`.
    pub(crate) fn of_token(exception: &str) -> AuthError {
        let known = [AuthError::Standby, AuthError::Retriable, AuthError::TokenExpired];
        known
            .into_iter()
            .find(|error| error.message() == exception)
            .unwrap_or(AuthError::TokenUnknown)
    }

    /// Whether it arises within the Kerberos exchange, which Hadoop's RPC client repeats.
    pub(crate) const fn is_kerberos(self) -> bool {
        matches!(
            self,
            AuthError::KdcUnreachable
                | AuthError::ClockSkew
                | AuthError::TicketExpired
                | AuthError::NoTgt
                | AuthError::NoServerKey
        )
    }
}
