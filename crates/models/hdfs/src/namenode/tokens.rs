//! Issues, renews and verifies delegation tokens (`DelegationTokenSecretManager`).
//!
//! A token is a namespace entry that no path leads to. Issuing or renewing it logs one edit, so
//! another NameNode learns of it only from the edit log or an image.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::Wall;
use hadr_core::rpc::hadoop_ipc::RemoteException;

use super::client_calls::CallResult;
use crate::api::delegation_token::{TOKEN_EXPIRED, TOKEN_UNKNOWN, TokenCall};
use crate::api::encoding::{TOKEN_INODE, TOKEN_PARENT, TokenEntry, encode_expiry};
use crate::keys::security::{TOKEN_MAX_LIFETIME, TOKEN_RENEW_INTERVAL};
use crate::protocol::namenode::namespace::{Change, Namespace};
use crate::protocol::namenode::transition::HaState;

const fn seconds(time: Wall) -> u64 {
    time.as_nanos() / 1_000_000_000
}

/// The current and the latest possible expiry of a valid token, in seconds.
fn find(tree: &Namespace, token: u32, now: Wall) -> Result<(u64, u64), &'static str> {
    let (entries, _) = tree.list(TOKEN_PARENT, Some(TokenEntry { token, expiry_s: 0 }.encode()), 1);
    let first = entries.first().map(|(name, inode)| (TokenEntry::decode(*name), inode));
    let (TokenEntry { expiry_s, .. }, inode) =
        first.filter(|(entry, _)| entry.token == token).ok_or(TOKEN_UNKNOWN)?;
    (seconds(now) < expiry_s).then_some((expiry_s, inode.content)).ok_or(TOKEN_EXPIRED)
}

/// Logs `OP_GET_DELEGATION_TOKEN` or `OP_RENEW_DELEGATION_TOKEN`.
#[cold]
pub(super) fn execute(
    TokenCall { token, is_renewal }: TokenCall,
    tree: &mut Namespace,
    config: &Config,
    now: Wall,
    mut log: impl FnMut(Change),
) -> CallResult {
    let [renewed_s, latest_s] = [TOKEN_RENEW_INTERVAL, TOKEN_MAX_LIFETIME].map(|key| {
        (seconds(now) + config.get(key).as_millis() / 1_000).min(TokenEntry::EXPIRY_MAX_S)
    });
    let name_of = |expiry_s| TokenEntry { token, expiry_s }.encode();
    let (change, expiry_s) = match find(tree, token, now) {
        Ok((before_s, latest_s)) => {
            let expiry_s = renewed_s.min(latest_s);
            let [from, to] = [before_s, expiry_s].map(|time| (TOKEN_PARENT, name_of(time)));
            (Change::Rename { from, to }, expiry_s)
        }
        Err(TOKEN_UNKNOWN) if !is_renewal => {
            let expiry_s = renewed_s.min(latest_s);
            let name = name_of(expiry_s);
            (
                Change::Mkdir { parent: TOKEN_PARENT, name, inode: TOKEN_INODE, content: latest_s },
                expiry_s,
            )
        }
        Err(exception) => return Err(RemoteException::Other(exception)),
    };
    tree.apply(change);
    log(change);
    Ok(encode_expiry(expiry_s))
}

/// `retriableRetrievePassword`. A NameNode that is becoming active may not have read the edit yet.
pub(super) fn verify(
    tree: &Namespace,
    state: HaState,
    is_writing: bool,
    token: u32,
    now: Wall,
) -> Result<(), &'static str> {
    match (state, find(tree, token, now)) {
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
        for (is_renewal, now) in [(false, hour(0)), (true, hour(20))] {
            let call = TokenCall { token: 7, is_renewal };
            execute(call, &mut active, &config, now, |edit| edits.push(edit)).expect("valid");
        }
        let at = |tree: &Namespace, hours| verify(tree, HaState::Active, true, 7, hour(hours));
        assert_eq!(at(&other, 1), Err(TOKEN_UNKNOWN));
        assert_eq!(verify(&other, HaState::Active, false, 7, hour(1)), Err("RetriableException"));
        assert!(other.apply(edits[0]));
        assert_eq!([at(&other, 23), at(&other, 24)], [Ok(()), Err(TOKEN_EXPIRED)]);
        assert!(other.apply(edits[1]));
        assert_eq!([at(&other, 43), at(&other, 44)], [Ok(()), Err(TOKEN_EXPIRED)]);
    }
}
