//! Maintains the member list of `failsafe_mode` (`touch_member`, `write_failsafe`).
//!
//! Only listed members may take the lock. A primary that reaches all of them can therefore keep
//! running without the DCS.

use hadr_core::engine::ctx::Ctx;
use hadr_zookeeper::client_lib::wire::{ZkAnswer, ZkError, ZkResult, ZnodeMode, ZnodePath};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib};

use super::dcs::{FAILSAFE, MEMBERS, data};
use super::options::Member;

#[derive(Clone, Default)]
pub(super) struct FailsafeList {
    /// The value of the key, and any member that a write in flight adds.
    listed: u64,
    listing: Option<RequestId>,
    writing: Option<(RequestId, u64)>,
}

impl FailsafeList {
    pub(super) const fn contains(&self, member: &Member) -> bool {
        self.listed & member.bit != 0
    }

    pub(super) const fn may_race(&self, member: &Member) -> bool {
        self.listed == 0 || self.contains(member)
    }

    /// Takes the key's current value and requests the registered members.
    pub(super) fn on_read(&mut self, listed: u64, zk: &mut ZkClientLib, ctx: &mut Ctx<'_>) {
        self.listed = listed;
        self.listing = Some(zk.get_children(&ZnodePath::from(MEMBERS), false, ctx));
    }

    /// Registers the local member if it is missing. The leader also updates the key.
    pub(super) fn on_reply(
        &mut self,
        (id, result): (RequestId, &ZkResult),
        me: &Member,
        has_lock: bool,
        zk: &mut ZkClientLib,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some((_, written)) = self.writing.take_if(|(write, _)| *write == id)
            && result.is_ok()
        {
            self.listed = written;
        }
        if self.listing.take_if(|listing| *listing == id).is_none() {
            return;
        }
        let registered: u64 = match result {
            Ok(ZkAnswer::Children(names, _)) => {
                names.iter().filter_map(|name| name.parse::<u64>().ok()).sum()
            }
            Err(ZkError::NoNode) => {
                for key in [FAILSAFE, MEMBERS] {
                    zk.create(&ZnodePath::from(key), data(0), ZnodeMode::PERSISTENT, ctx);
                }
                0
            }
            Ok(_) | Err(_) => return,
        };
        if registered & me.bit == 0 {
            let key = ZnodePath::from(format!("{MEMBERS}/{}", me.bit));
            zk.create(&key, data(0), ZnodeMode::EPHEMERAL, ctx);
        }
        let members = registered | me.bit;
        if has_lock && members != self.listed {
            let write = zk.set_data(&ZnodePath::from(FAILSAFE), data(members), None, ctx);
            self.writing = Some((write, members));
            self.listed |= members;
        }
    }
}
