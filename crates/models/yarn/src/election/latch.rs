//! Election with a queue of sequential znodes: Curator 5.2.0 `LeaderLatch`, as used by
//! `CuratorBasedElectorService`.

use std::collections::VecDeque;

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_zookeeper::api::{
    ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};

use super::Callback;
use crate::curator::{Curator, CuratorEvent, create_empty, lineage};
use crate::events::{self, event};

const REJOIN_DELAY: SimDuration = SimDuration::from_secs(1);

#[derive(Clone)]
pub(crate) struct Latch {
    parent: String,
    own_node: Option<ZnodePath>,
    awaited: Option<u64>,
    is_leader: bool,
    rejoin_timer: Timer,
    pub(crate) callbacks: VecDeque<Callback>,
}

impl Latch {
    /// The timer after which the owner calls [`Latch::reset`].
    pub(crate) const REJOIN: u32 = 0x320;

    pub(crate) const fn new(parent: String) -> Latch {
        Latch {
            parent,
            own_node: None,
            awaited: None,
            is_leader: false,
            rejoin_timer: Timer::NONE,
            callbacks: VecDeque::new(),
        }
    }

    /// Curator's protection prefix, which identifies a znode whose create response was lost.
    fn prefix(&self, ctx: &Ctx<'_>) -> String {
        format!("{}/_c_{}.{}-latch-", self.parent, ctx.me().0, ctx.starts())
    }

    fn step_down(&mut self, curator: &mut Curator) {
        curator.cancel(self.awaited.take());
        if std::mem::take(&mut self.is_leader) {
            self.callbacks.push_back(Callback::BecomeStandby);
        }
    }

    fn leave(&mut self, curator: &mut Curator, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.rejoin_timer);
        self.step_down(curator);
        if let Some(path) = self.own_node.take() {
            curator.request(ZkRequest::Delete { path, version: None }, ctx);
        }
    }

    pub(crate) fn rejoin(&mut self, curator: &mut Curator, ctx: &mut Ctx<'_>) {
        self.leave(curator, ctx);
        self.rejoin_timer = ctx.arm(REJOIN_DELAY, Tag::new(Latch::REJOIN));
    }

    /// Moves to the end of the queue.
    pub(crate) fn reset(&mut self, curator: &mut Curator, ctx: &mut Ctx<'_>) {
        self.leave(curator, ctx);
        let mode = ZnodeMode { ephemeral: true, sequential: true };
        let create =
            ZkRequest::Create { path: self.prefix(ctx).into(), data: ZnodeData::default(), mode };
        self.awaited = Some(curator.request(create, ctx));
    }

    pub(crate) fn on_event(
        &mut self,
        change: &CuratorEvent,
        curator: &mut Curator,
        ctx: &mut Ctx<'_>,
    ) {
        match change {
            CuratorEvent::Connected => self.reset(curator, ctx),
            CuratorEvent::Disconnected => {
                if self.is_leader {
                    ctx.record(event(events::NEUTRAL, &[]));
                }
                self.step_down(curator);
            }
            CuratorEvent::Watch if self.own_node.is_some() => self.list(curator, ctx),
            CuratorEvent::Reply(id, result) if self.awaited == Some(*id) => {
                self.on_reply(result, curator, ctx)
            }
            CuratorEvent::Watch | CuratorEvent::Reply(..) => {}
        }
    }

    fn list(&mut self, curator: &mut Curator, ctx: &mut Ctx<'_>) {
        let list = ZkRequest::GetChildren { path: self.parent.as_str().into(), watch: false };
        self.awaited = Some(curator.request(list, ctx));
    }

    fn on_reply(&mut self, result: &ZkResult, curator: &mut Curator, ctx: &mut Ctx<'_>) {
        match result {
            Ok(ZkAnswer::Created(path)) => {
                self.own_node = Some(path.clone());
                self.list(curator, ctx);
            }
            Ok(ZkAnswer::Children(names, _)) => self.check_leadership(names, curator, ctx),
            Ok(ZkAnswer::Done) => self.list(curator, ctx),
            Ok(_) => {} // The watch on the predecessor is set.
            Err(ZkError::NoNode) => {
                if self.own_node.is_none() {
                    for path in lineage(&self.parent) {
                        curator.request(create_empty(path), ctx);
                    }
                }
                self.reset(curator, ctx);
            }
            Err(_) => self.rejoin(curator, ctx),
        }
    }

    fn check_leadership(&mut self, names: &[ZnodePath], curator: &mut Curator, ctx: &mut Ctx<'_>) {
        let mut queue: Vec<ZnodePath> =
            names.iter().map(|name| format!("{}/{name}", self.parent).into()).collect();
        queue.sort_by(|one, other| one.rsplit('-').next().cmp(&other.rsplit('-').next()));
        let (prefix, own) = (self.prefix(ctx), self.own_node.as_ref());
        let orphan = queue.iter().find(|path| path.starts_with(&prefix) && Some(*path) != own);
        let request = match (orphan, queue.iter().position(|path| Some(path) == own)) {
            (Some(orphan), _) => ZkRequest::Delete { path: orphan.clone(), version: None },
            (None, None) => return self.reset(curator, ctx),
            (None, Some(0)) => {
                if !std::mem::replace(&mut self.is_leader, true) {
                    self.callbacks.push_back(Callback::BecomeActive);
                }
                return;
            }
            (None, Some(place)) => {
                ZkRequest::GetData { path: queue[place - 1].clone(), watch: true }
            }
        };
        self.awaited = Some(curator.request(request, ctx));
    }
}
