//! The cluster's keys in ZooKeeper, and the encoding of their values.

use hadr_zookeeper::client_lib::wire::ZnodeData;

use crate::protocol::patroni::SyncState;
use crate::protocol::standbys::Standby;

/// `scope`: the parent paths of the cluster's keys.
pub(super) const PARENTS: [&str; 2] = ["/service", "/service/database"];
pub(super) const LEADER: &str = "/service/database/leader";
pub(super) const SYNC: &str = "/service/database/sync";
pub(super) const STATUS: &str = "/service/database/status";
/// The parent of one ephemeral key per member, named after its bit in `FAILSAFE`.
pub(super) const MEMBERS: &str = "/service/database/members";
/// The members that the leader last found registered, one bit each.
pub(super) const FAILSAFE: &str = "/service/database/failsafe";

pub(super) fn encode_sync(sync: SyncState) -> u64 {
    let part = |standby: Option<Standby>| match standby {
        Some(standby) => u64::from(standby) + 1,
        None => 0,
    };
    part(sync.leader) << 32 | part(sync.standby)
}

pub(super) fn decode_sync(word: u64) -> SyncState {
    let part = |part: u64| u32::try_from(part & u64::from(u32::MAX)).ok()?.checked_sub(1);
    SyncState { leader: part(word >> 32), standby: part(word) }
}

pub(super) const fn data(word: u64) -> ZnodeData {
    ZnodeData { word, bytes: 100 }
}
