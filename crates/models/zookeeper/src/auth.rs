//! Builds a server's quorum authentication settings from the `quorum.auth` keys, including
//! impersonation of a member.
//!
//! Follows ZooKeeper 3.8.4 `QuorumPeerConfig#parseProperties` and `QuorumPeer#initialize`.

use hadr_core::engine::id::HostId;
use hadr_core::model::{Placed, Population};
use hadr_core::mutation;

use super::clients::SERVER_ROLE;
use super::keys::{
    QUORUM_AUTH_ENABLE_SASL, QUORUM_AUTH_LEARNER_REQUIRE_SASL, QUORUM_AUTH_SERVER_REQUIRE_SASL,
    SERVER_POSES_AS, SERVER_PRINCIPAL,
};
use crate::protocol::zab::auth::{Principal, QuorumAuth};

/// The member whose `myid` and server list this server uses: itself, unless it impersonates
/// another.
pub(super) fn effective_member<'a>(
    placed: &'a Placed,
    population: &'a Population,
) -> Result<&'a Placed, String> {
    let name = placed.config.get(SERVER_POSES_AS);
    if mutation!("zab/no-impersonation", name.is_empty(), true) {
        return Ok(placed);
    }
    let member =
        population.of_role(SERVER_ROLE).find(|one| one.name == name && one.group != placed.group);
    // Peers would dial any lower id back, and the impersonator's address is not in their lists.
    let is_last = |member: &&Placed| {
        let last = population.of_group(SERVER_ROLE, member.group.as_deref()).last();
        last.is_some_and(|last| last.process == member.process)
    };
    member.filter(is_last).ok_or_else(|| {
        let key = "hadr.server.impersonates";
        format!("{key} must name the last server of another group, not {name}")
    })
}

/// The authentication settings of a server whose ensemble runs on `hosts`.
pub(super) fn quorum_auth(
    placed: &Placed,
    hosts: Vec<HostId>,
    population: &Population,
) -> Result<QuorumAuth, String> {
    let steps = [
        QUORUM_AUTH_ENABLE_SASL,
        QUORUM_AUTH_LEARNER_REQUIRE_SASL,
        QUORUM_AUTH_SERVER_REQUIRE_SASL,
    ];
    for (needed, key) in steps.iter().zip(&steps[1..]) {
        if placed.config.get(key) && !placed.config.get(needed) {
            let (key, needed) = (key.name, needed.name);
            return Err(format!("{key} requires {needed}; a real server would not start"));
        }
    }
    let [is_enabled, shows, is_required] = steps.map(|key| placed.config.get(key));
    let shows = shows.then(|| principal(placed, population)).transpose()?;
    Ok(QuorumAuth { hosts: is_enabled.then_some(hosts), shows, is_required })
}

fn principal(placed: &Placed, population: &Population) -> Result<Principal, String> {
    let configured = placed.config.get(SERVER_PRINCIPAL);
    let principal = match Vec::from_iter(configured.split(['/', '@']))[..] {
        [_, _] if configured.contains('@') => Some(Principal::Bare),
        [_, "_HOST", _] => Some(Principal::Of(placed.host)),
        [_, process, _] => population.named(process).map(|placed| Principal::Of(placed.host)),
        _ => None,
    };
    principal.ok_or_else(|| {
        let key = SERVER_PRINCIPAL.name;
        format!("{key} must be name@REALM or name/_HOST@REALM, not {configured}")
    })
}
