//! Issues, renews and verifies delegation tokens (`DelegationTokenSecretManager`).
//!
//! Issuing or renewing a token logs one edit, so another NameNode learns of it only from the edit
//! log or an image.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::{SimDuration, Wall};
use hadr_core::rpc::hadoop_ipc::RemoteException;

use super::client_calls::CallResult;
use crate::api::client_namenode::ClientResponse;
use crate::api::delegation_token::{TOKEN_EXPIRED, TOKEN_UNKNOWN};
use crate::keys::security::{TOKEN_MAX_LIFETIME, TOKEN_RENEW_INTERVAL};
use crate::protocol::namenode::namespace::{Change, DelegationToken, Namespace};
use crate::protocol::namenode::transition::HaState;

/// The time at which `lifetime` ends. It is rounded down to whole seconds.
const fn end_of(lifetime: SimDuration, now: Wall) -> Wall {
    let seconds = now.as_nanos() / 1_000_000_000 + lifetime.as_millis() / 1_000;
    Wall::from_nanos(seconds.saturating_mul(1_000_000_000))
}

fn find_valid(tree: &Namespace, token: u32, now: Wall) -> Result<DelegationToken, &'static str> {
    let found = tree.delegation_token(token).ok_or(TOKEN_UNKNOWN)?;
    if now < found.expiry { Ok(found) } else { Err(TOKEN_EXPIRED) }
}

/// `getDelegationToken`.
#[cold]
pub(super) fn issue(
    token: u32,
    tree: &mut Namespace,
    config: &Config,
    now: Wall,
    mut log: impl FnMut(Change),
) -> CallResult {
    // The client chooses the identifier, so a retried call finds the token of its first attempt.
    if tree.delegation_token(token).is_some() {
        return renew(token, tree, config, now, log);
    }
    let max_date = end_of(config.get(TOKEN_MAX_LIFETIME), now);
    let expiry = end_of(config.get(TOKEN_RENEW_INTERVAL), now).min(max_date);
    let change = Change::GetDelegationToken { token, expiry, max_date };
    tree.apply(change);
    log(change);
    Ok(ClientResponse::TokenExpiry(expiry))
}

/// `renewDelegationToken`.
#[cold]
pub(super) fn renew(
    token: u32,
    tree: &mut Namespace,
    config: &Config,
    now: Wall,
    mut log: impl FnMut(Change),
) -> CallResult {
    let found = find_valid(tree, token, now).map_err(RemoteException::Other)?;
    let expiry = end_of(config.get(TOKEN_RENEW_INTERVAL), now).min(found.max_date);
    let change = Change::RenewDelegationToken { token, expiry };
    tree.apply(change);
    log(change);
    Ok(ClientResponse::TokenExpiry(expiry))
}

/// `retriableRetrievePassword`. A NameNode that is becoming active may not have read the edit yet.
pub(super) fn verify(
    tree: &Namespace,
    state: HaState,
    is_writing: bool,
    token: u32,
    now: Wall,
) -> Result<(), &'static str> {
    match (state, find_valid(tree, token, now)) {
        (HaState::Standby, _) => Err("StandbyException"),
        (HaState::Initializing | HaState::Active, Err(_)) if !is_writing => {
            Err("RetriableException")
        }
        (_, found) => found.map(drop),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::HADOOP_3_4;

    #[test]
    fn token_reaches_a_standby_only_through_edits() {
        let hour = |hours: u64| Wall::from_nanos(hours * 3_600_000_000_000);
        let (mut active, mut other) = (Namespace::formatted(0), Namespace::formatted(0));
        let (config, mut edits) = (Config::defaults(HADOOP_3_4), Vec::new());
        issue(7, &mut active, &config, hour(0), |edit| edits.push(edit)).expect("a new token");
        renew(7, &mut active, &config, hour(20), |edit| edits.push(edit)).expect("a valid token");
        assert_eq!(active.inodes(), other.inodes(), "a token is not an inode");
        let at = |tree: &Namespace, hours| verify(tree, HaState::Active, true, 7, hour(hours));
        assert_eq!(at(&other, 1), Err(TOKEN_UNKNOWN));
        assert_eq!(verify(&other, HaState::Active, false, 7, hour(1)), Err("RetriableException"));
        assert!(other.apply(edits[0]));
        assert_eq!([at(&other, 23), at(&other, 24)], [Ok(()), Err(TOKEN_EXPIRED)]);
        assert!(other.apply(edits[1]));
        assert_eq!([at(&other, 43), at(&other, 44)], [Ok(()), Err(TOKEN_EXPIRED)]);
        assert_eq!(other.digest(), active.digest());
    }
}
