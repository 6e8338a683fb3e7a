//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::collections::OrdSet;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::Outbox;

use crate::client_lib::wire::ZkRequest;
use crate::client_lib::{RequestId, ZkClientLib};
use crate::protocol::zab::core::{Core, Turn};
use crate::protocol::zab::database::Database;
use crate::protocol::zab::interface::{Effect, Machine, StepDownReason, Volume};
use crate::protocol::zab::leader::Leader;
use crate::protocol::zab::log_thread::LogThread;
use crate::protocol::zab::peer::Peer;
use crate::protocol::zab::rules::{DiskRules, ElectionRules, LeadingRules};
use crate::protocol::zab::types::{Epoch, Sid, Zxid};

#[doc(hidden)]
impl DiskRules {
    #[deprecated(note = "use `PATCHED`")]
    pub const MENDED: DiskRules = Self::PATCHED;
}

#[doc(hidden)]
impl ElectionRules {
    #[deprecated(note = "use `PATCHED`")]
    pub const MENDED: ElectionRules = Self::PATCHED;
}

#[doc(hidden)]
impl LeadingRules {
    #[deprecated(note = "use `PATCHED`")]
    pub const MENDED: LeadingRules = Self::PATCHED;
}

#[doc(hidden)]
impl ZkClientLib {
    #[deprecated(note = "use `close_with_pending_request`")]
    pub fn close_while_asked(&mut self, request: ZkRequest, ctx: &mut Ctx<'_>) -> RequestId {
        self.close_with_pending_request(request, ctx)
    }
}

#[doc(hidden)]
impl<M: Machine> Core<M> {
    #[deprecated(note = "use `epoch_floor`")]
    pub fn bid(&self) -> Epoch {
        self.epoch_floor()
    }
}

#[doc(hidden)]
impl<M: Machine> Database<M> {
    #[deprecated(note = "use `truncate_log`")]
    pub fn cut_back(&mut self, volume: &dyn Volume<M>, keep: Zxid, newest: Option<Zxid>) {
        self.truncate_log(volume, keep, newest)
    }
}

#[doc(hidden)]
impl<M: Machine> Leader<M> {
    #[deprecated(note = "use `on_voter_looking`")]
    pub fn voter_looks(&self, now: Monotonic, core: &Core<M>) -> Result<(), StepDownReason> {
        self.on_voter_looking(now, core)
    }

    #[deprecated(note = "use `synced_servers`")]
    pub fn in_step(&self, me: Sid) -> OrdSet<Sid> {
        self.synced_servers(me)
    }
}

#[doc(hidden)]
impl<M: Machine> Peer<M> {
    #[deprecated(note = "use `advance`")]
    pub fn go_on(
        &mut self,
        now: Monotonic,
        volume: &dyn Volume<M>,
        out: &mut Outbox<Effect<M>>,
    ) -> bool {
        self.advance(now, volume, out)
    }

    #[deprecated(note = "use `has_lost_data`")]
    pub const fn is_amnesiac(&self) -> bool {
        self.has_lost_data()
    }
}

#[doc(hidden)]
impl<M: Machine> Turn<'_, M> {
    #[deprecated(note = "use `emit`")]
    pub fn ask(&mut self, effect: Effect<M>) {
        self.emit(effect)
    }
}

#[doc(hidden)]
impl<T: Clone> LogThread<T> {
    #[deprecated(note = "use `detach`")]
    pub fn live_on(&mut self) {
        self.detach()
    }

    #[deprecated(note = "use `on_old_fsync_done`")]
    pub const fn let_go(&mut self) {
        self.on_old_fsync_done()
    }

    #[deprecated(note = "use `on_truncated`")]
    pub const fn cut(&mut self, reopens: bool) {
        self.on_truncated(reopens)
    }

    #[deprecated(note = "use `poll_timeout`")]
    pub fn polls(&self, now: Monotonic) -> Option<SimDuration> {
        self.poll_timeout(now)
    }
}
