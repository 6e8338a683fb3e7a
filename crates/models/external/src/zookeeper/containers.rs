//! Deletes container nodes that have lost their last child, as upstream's `ContainerManager` does.
//!
//! The server model deletes none, so each process checks the ancestors of the nodes that it
//! has created, through its own session. A check that falls due without a connection happens as
//! soon as there is one, before the program learns of it. The program therefore sees what the
//! server would have done meanwhile.

use hadr_core::collections::OrdSet;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;
use hadr_zookeeper::api::{ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodePath};

pub(super) const CHECK: u32 = 0xff;
/// `znode.container.checkIntervalMs`.
const CHECK_INTERVAL: SimDuration = SimDuration::from_secs(60);

#[derive(Clone, Default)]
pub(super) struct Containers {
    /// The nodes that may be containers.
    candidates: OrdSet<ZnodePath>,
    is_armed: bool,
    is_due: bool,
}

impl Containers {
    /// Notes the ancestors of the nodes that a program's request has created.
    pub(super) fn on_reply(&mut self, result: &ZkResult, ctx: &mut Ctx<'_>) {
        match result {
            Ok(ZkAnswer::Multi(parts)) => parts.iter().for_each(|part| self.on_reply(part, ctx)),
            Ok(ZkAnswer::Created(path)) => {
                for (end, _) in path.match_indices('/').skip(1) {
                    self.candidates.insert(ZnodePath::from(&path[..end]));
                }
                self.arm(ctx);
            }
            Ok(_) | Err(_) => {}
        }
    }

    fn arm(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_armed && !self.candidates.is_empty() {
            self.is_armed = true;
            ctx.arm(CHECK_INTERVAL, Tag::new(CHECK));
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Ctx<'_>) {
        (self.is_armed, self.is_due) = (false, true);
        self.arm(ctx);
    }

    /// The nodes to check now.
    pub(super) fn take_due(&mut self) -> Vec<ZnodePath> {
        if !std::mem::take(&mut self.is_due) {
            return Vec::new();
        }
        self.candidates.iter().cloned().collect()
    }

    /// Handles the reply to a check or a deletion. Returns the deletion that a check calls for.
    pub(super) fn on_checked(&mut self, path: &ZnodePath, result: &ZkResult) -> Option<ZkRequest> {
        match result {
            Ok(ZkAnswer::Data(_, stat)) if stat.is_container => {
                // Upstream keeps a container that has never had a child.
                let is_emptied = stat.num_children == 0 && 0 < stat.cversion;
                is_emptied.then(|| ZkRequest::Delete { path: path.clone(), version: None })
            }
            Ok(_) | Err(ZkError::NoNode) => {
                self.candidates.remove(path);
                None
            }
            Err(_) => None,
        }
    }
}
