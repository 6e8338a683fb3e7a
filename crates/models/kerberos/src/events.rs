//! Timeline events.

use hadr_core::engine::Ctx;
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;

pub(crate) const LOGIN_FAILED: EventSpec = EventSpec {
    name: "kerberos/login-failed",
    phrase: "Kerberos login failed: {0:no KDC responds|clock skew too great}",
    headline: true,
};
pub(crate) const LOGGED_IN: EventSpec =
    EventSpec { name: "kerberos/logged-in", phrase: "logged in to Kerberos", headline: false };
pub(crate) const LOGIN_RESTORED: EventSpec = EventSpec {
    name: "kerberos/login-restored",
    phrase: "logged in to Kerberos again",
    headline: true,
};
pub(crate) const KDC_SKIPPED: EventSpec = EventSpec {
    name: "kerberos/kdc-skipped",
    phrase: "got no response from {0p}, and now tries it last",
    headline: false,
};
pub(crate) const AUTHENTICATION_FAILED: EventSpec = EventSpec {
    name: "kerberos/authentication-failed",
    phrase: "handshake with {0p} failed: {1:no KDC responds|clock skew too great|the ticket has \
             expired|no valid ticket-granting ticket|the server has lost its credentials|not \
             authorized|only one side uses Kerberos or TLS|its certificate has expired|unknown \
             delegation token|the delegation token has expired|its token store lacks the \
             delegation token|its token store is unavailable}",
    headline: true,
};
pub(crate) const TOKEN_OBTAINED: EventSpec = EventSpec {
    name: "kerberos/token-obtained",
    phrase: "{0:obtained a|renewed its} delegation token, valid for {1s} s",
    headline: false,
};
pub(crate) const METASTORE_TOKEN_OBTAINED: EventSpec = EventSpec {
    name: "kerberos/metastore-token-obtained",
    phrase: "obtained a delegation token from {0p}",
    headline: false,
};
pub(crate) const CERTIFICATE_INSTALLED: EventSpec = EventSpec {
    name: "tls/certificate-installed",
    phrase: "loaded a certificate that expires in {0s} s",
    headline: true,
};
pub(crate) const DATABASE_LOADED: EventSpec = EventSpec {
    name: "kdc/database-loaded",
    phrase: "loaded the database of {0p}, with {1} added principals",
    headline: false,
};
pub(crate) const ROLE_CHANGED: EventSpec = EventSpec {
    name: "kdc/role-changed",
    phrase: "became {0:a replica|the primary} KDC",
    headline: true,
};
pub(crate) const AUDIT_ENDED: EventSpec = EventSpec {
    name: "kerberos-client/audit-ended",
    phrase: "audit finished: {0} principals checked, {1} missing, {2} unreadable",
    headline: false,
};

pub(crate) const ALL: &[EventSpec] = &[
    LOGIN_FAILED,
    LOGGED_IN,
    LOGIN_RESTORED,
    KDC_SKIPPED,
    AUTHENTICATION_FAILED,
    TOKEN_OBTAINED,
    METASTORE_TOKEN_OBTAINED,
    CERTIFICATE_INSTALLED,
    DATABASE_LOADED,
    ROLE_CHANGED,
    AUDIT_ENDED,
];

pub(crate) fn record(event: EventSpec, values: &[u64], ctx: &mut Ctx<'_>) {
    let fields = std::array::from_fn(|index| values.get(index).copied().unwrap_or(0));
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}
