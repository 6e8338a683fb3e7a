//! Lists the znodes for an inspection, through a session that the program does not see.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Input;
use hadr_zookeeper::api::{ZkAnswer, ZkError, ZkResult, ZnodePath};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

use crate::inspection::{Inspect, Znode};

/// More would not fit a finding.
const NODES_MAX: usize = 200;

#[derive(Clone)]
pub(crate) struct Survey {
    library: ZkClientLib,
    pending: OrdMap<RequestId, ZnodePath>,
    nodes: Vec<Znode>,
    is_truncated: bool,
    command: Inspect,
}

impl Survey {
    pub(super) fn start(options: ZkOptions, command: Inspect, ctx: &mut Ctx<'_>) -> Survey {
        let library = ZkClientLib::new(options);
        let (pending, nodes) = (OrdMap::new(), Vec::new());
        let mut survey = Survey { library, pending, nodes, is_truncated: false, command };
        survey.library.start(ctx);
        survey.read("/".into(), ctx);
        survey
    }

    fn read(&mut self, path: ZnodePath, ctx: &mut Ctx<'_>) {
        self.pending.insert(self.library.get_children(&path, false, ctx), path);
    }

    /// Returns whether the input was the survey's own.
    pub(crate) fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        let is_own = match input {
            Input::Timer(tag) => self.library.on_timer(tag, ctx),
            Input::Connection(conn, event) => self.library.on_connection(conn, event, ctx),
            Input::Started
            | Input::Admin(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..) => false,
        };
        while let Some(event) = self.library.poll() {
            if let ZkEvent::Reply { id, result } = event {
                self.on_reply(id, result, ctx);
            }
        }
        is_own
    }

    fn on_reply(&mut self, id: RequestId, result: ZkResult, ctx: &mut Ctx<'_>) {
        let path = self.pending.remove(&id).expect("each reply has a request");
        match result {
            Ok(ZkAnswer::Children(names, stat)) => {
                let room = NODES_MAX.saturating_sub(self.nodes.len() + self.pending.len() + 1);
                self.is_truncated |= room < names.len();
                for name in names.iter().take(room) {
                    self.read(format!("{}/{name}", path.trim_end_matches('/')).into(), ctx);
                }
                let session = Some(stat.ephemeral_owner).filter(|owner| *owner != 0);
                self.nodes.push(Znode { path: path.to_string(), session });
            }
            Err(ZkError::ConnectionLoss) if self.library.is_alive() => self.read(path, ctx),
            Ok(_) | Err(ZkError::NoNode) => {}
            Err(_) => self.is_truncated = true,
        }
        if self.pending.is_empty() {
            self.nodes.retain(|node| node.path != "/");
            self.nodes.sort_by(|one, other| one.path.cmp(&other.path));
            let mut result = self.command.result();
            (result.znodes, result.is_truncated) = (Some(self.nodes.clone()), self.is_truncated);
        }
    }
}
