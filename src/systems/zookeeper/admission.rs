//! Admission: as whom a server calls the others, and whom it lets in.
//!
//! Here: the keys of `quorum.auth`, the principal, the member that a stranger poses as.
//! Never here: the decision (`protocols::zab::auth`), the ports.
//! Modelled on: ZooKeeper 3.8.4 `QuorumPeerConfig#parseProperties`, `QuorumPeer#initialize`.

use crate::engine::id::HostId;
use crate::mutation;
use crate::protocols::zab::auth::{Principal, QuorumAuth};
use crate::systems::{Placed, Population};

use super::clients::SERVER_ROLE;
use super::keys::{
    QUORUM_AUTH_ENABLE_SASL, QUORUM_AUTH_LEARNER_REQUIRE_SASL, QUORUM_AUTH_SERVER_REQUIRE_SASL,
    SERVER_POSES_AS, SERVER_PRINCIPAL,
};

/// Whose `myid` and list of servers it has: its own, unless it is a stranger.
pub(super) fn seat<'a>(placed: &'a Placed, all: &'a Population) -> Result<&'a Placed, String> {
    let name = placed.config.get(SERVER_POSES_AS);
    if mutation!("zab/no-impersonation", name.is_empty(), true) {
        return Ok(placed);
    }
    let member = all.of_role(SERVER_ROLE).find(|one| one.name == name && one.group != placed.group);
    // Any other would be called back, at an address that no list has.
    let is_last = |member: &&Placed| {
        let last = all.of_group(SERVER_ROLE, member.group.as_deref()).last();
        last.is_some_and(|last| last.process == member.process)
    };
    member.filter(is_last).ok_or_else(|| {
        let key = "hadr.server.impersonates";
        format!("{key} must name the last server of another group, not {name}")
    })
}

/// What a server goes by whose list has these hosts.
pub(super) fn quorum_auth(
    placed: &Placed,
    hosts: Vec<HostId>,
    all: &Population,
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
    let shows = shows.then(|| principal(placed, all)).transpose()?;
    Ok(QuorumAuth { hosts: is_enabled.then_some(hosts), shows, is_required })
}

fn principal(placed: &Placed, all: &Population) -> Result<Principal, String> {
    let written = placed.config.get(SERVER_PRINCIPAL);
    let principal = match Vec::from_iter(written.split(['/', '@']))[..] {
        [_, _] if written.contains('@') => Some(Principal::Bare),
        [_, "_HOST", _] => Some(Principal::Of(placed.host)),
        [_, process, _] => all.named(process).map(|one| Principal::Of(one.host)),
        _ => None,
    };
    principal.ok_or_else(|| {
        let key = SERVER_PRINCIPAL.name;
        format!("{key} must be name@REALM or name/_HOST@REALM, not {written}")
    })
}
