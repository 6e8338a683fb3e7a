//! SASL authentication and authorisation on the election and quorum ports.
//!
//! Follows ZooKeeper 3.8.4 `SaslQuorumAuthServer`, `SaslQuorumAuthLearner` and
//! `SaslQuorumServerCallbackHandler#handleAuthorizeCallback` with GSSAPI. DIGEST-MD5 and the token
//! exchange are not modelled.

use hadr_core::engine::id::HostId;

use super::rules::Rules;

/// A Kerberos principal in the ensemble's realm, reduced to its host part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Principal {
    /// `name@REALM`.
    Bare,
    /// `name/host@REALM`.
    Of(HostId),
}

/// A `QuorumPeer`'s `authServer` and `authLearner`. The default disables authentication.
#[derive(Clone, Debug, Default)]
pub struct QuorumAuth {
    /// `authzHosts`: the hosts of the `server.N` lines. None: `quorum.auth.enableSasl` is off.
    pub hosts: Option<Vec<HostId>>,
    /// The principal presented on outgoing connections, or `None` if
    /// `quorum.auth.learnerRequireSasl` is off.
    pub shows: Option<Principal>,
    /// `quorum.auth.serverRequireSasl`.
    pub is_required: bool,
}

impl QuorumAuth {
    /// Whether a connection from a peer with this principal succeeds.
    ///
    /// A server that does not require SASL would tolerate a failed authentication, but the peer
    /// then disconnects. A server with SASL disabled cannot parse a token.
    pub fn admits(&self, presented: Option<Principal>, rules: &Rules) -> bool {
        let Some(principal) = presented else { return !self.is_required };
        self.hosts.as_ref().is_some_and(|hosts| (rules.authorized)(principal, hosts))
    }
}

/// `handleAuthorizeCallback`: whether the principal's instance is the host of any member.
pub fn is_member_principal(principal: Principal, hosts: &[HostId]) -> bool {
    matches!(principal, Principal::Of(host) if hosts.contains(&host))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_auth_admits_members_and_optional_anonymous() {
        let (member, other) = (Principal::Of(HostId(1)), Principal::Of(HostId(7)));
        let admitted = |hosts, is_required| {
            let auth = QuorumAuth { hosts, shows: None, is_required };
            [None, Some(member), Some(other), Some(Principal::Bare)]
                .map(|presented| auth.admits(presented, &Rules::V3_8_4))
        };
        assert_eq!(admitted(None, false), [true, false, false, false]);
        assert_eq!(admitted(Some(vec![HostId(1)]), false), [true, true, false, false]);
        assert_eq!(admitted(Some(vec![HostId(1)]), true), [false, true, false, false]);
    }
}
