//! The ZKFC's main thread: start-up checks, exit codes and fatal errors.
//!
//! Follows `ZKFailoverController.run`, `doRun`, `mainLoop` and `fatalError`. Joining the monitor
//! thread is not modelled, because the process exits first.

use hadr_core::engine::ctx::Ctx;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::IpcServer;
use hadr_elector::Input;
use hadr_zookeeper::client_lib::wire::{ZkError, ZnodeData, ZnodeMode};

use super::elector_driver::RequestKind;
use super::tags::{self, Thread};
use super::{ZkfcState, record};

/// `ZKFCRpcServer.HANDLER_COUNT`.
const HANDLERS: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MainStage {
    /// Waits for ZooKeeper, in the elector's constructor.
    Starting,
    /// The constructor has finished; `true` if a server responded.
    ConnectFinished(bool),
    /// `-formatZK`: creates the n-th component of the parent path.
    Formatting(usize),
    /// Checks that the parent znode exists.
    CheckingParent,
    /// `mainLoop`.
    Serving,
    /// Quits the election after a fatal error.
    Exiting(&'static str),
}

impl ZkfcState {
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        if !self.settings.automatic {
            return ctx.exit("exit(5): automatic failover is not enabled");
        }
        self.acquire_elector_lock(Thread::Main, ctx);
    }

    /// Called when the main thread acquires the elector's lock.
    pub(super) fn on_main_locked(&mut self, ctx: &mut Ctx<'_>) {
        match self.main {
            MainStage::Starting => self.step_elector(Input::Start, ctx),
            MainStage::Exiting(_) => self.step_elector(Input::Quit { need_fence: true }, ctx),
            MainStage::ConnectFinished(_)
            | MainStage::Formatting(_)
            | MainStage::CheckingParent
            | MainStage::Serving => {
                unreachable!("the main thread locks only at start-up and shutdown")
            }
        }
    }

    pub(super) const fn on_initial_connect(&mut self, connected: bool) {
        self.main = MainStage::ConnectFinished(connected);
    }

    /// Called when the main thread's call to the elector returns.
    pub(super) fn on_main_returned(&mut self, ctx: &mut Ctx<'_>) {
        match self.main {
            MainStage::ConnectFinished(true) if self.should_format(ctx) => self.format(0, ctx),
            MainStage::ConnectFinished(true) => self.check_parent(ctx),
            MainStage::ConnectFinished(false) if self.should_format(ctx) => {
                self.main = MainStage::Starting; // the operator repeats the command
                self.acquire_elector_lock(Thread::Main, ctx);
            }
            MainStage::ConnectFinished(false) => {
                ctx.exit("exit(6): unable to connect to ZooKeeper")
            }
            MainStage::Exiting(reason) => ctx.exit(reason),
            MainStage::Starting
            | MainStage::Formatting(_)
            | MainStage::CheckingParent
            | MainStage::Serving => {
                unreachable!("the main thread calls the elector only at start-up and shutdown")
            }
        }
    }

    /// Whether the operator runs `hdfs zkfc -formatZK` first. This happens only before the first
    /// start.
    fn should_format(&self, ctx: &Ctx<'_>) -> bool {
        self.settings.format && mutation!("zkfc/format-on-restart", ctx.starts() == 1, true)
    }

    /// `ensureParentZNode`: creates each path component in turn.
    fn format(&mut self, nth: usize, ctx: &mut Ctx<'_>) {
        let parent = &self.settings.parent;
        let ends = parent.match_indices('/').map(|(at, _)| at).skip(1).chain([parent.len()]);
        let Some(end) = ends.into_iter().nth(nth) else { return self.check_parent(ctx) };
        let path = parent[..end].into();
        self.main = MainStage::Formatting(nth);
        let id = self.zookeeper.create(&path, ZnodeData::default(), ZnodeMode::PERSISTENT, ctx);
        self.await_reply(id, RequestKind::Parent);
    }

    fn check_parent(&mut self, ctx: &mut Ctx<'_>) {
        self.main = MainStage::CheckingParent;
        let path = self.settings.parent.clone();
        let id = self.zookeeper.exists(&path, false, ctx);
        self.await_reply(id, RequestKind::Parent);
    }

    /// Handles the result of creating a path component or checking for the parent znode.
    pub(super) fn on_parent(&mut self, result: Result<(), ZkError>, ctx: &mut Ctx<'_>) {
        if let MainStage::Formatting(nth) = self.main {
            return match result {
                Ok(()) | Err(ZkError::NodeExists) => self.format(nth + 1, ctx),
                Err(ZkError::ConnectionLoss) => self.format(nth, ctx),
                Err(_) => ctx.exit("exit(1): cannot create the parent znode"),
            };
        }
        match result {
            Ok(()) if self.settings.fencer.methods.is_configured() => self.serve(ctx),
            Ok(()) => ctx.exit("exit(4): fencing is not configured"),
            Err(ZkError::NoNode) => ctx.exit("exit(3): parent znode does not exist"),
            Err(_) => ctx.exit("exit(1): cannot determine existence of the parent znode"),
        }
    }

    fn serve(&mut self, ctx: &mut Ctx<'_>) {
        self.main = MainStage::Serving;
        let handlers = ctx.pool("zkfc handlers", HANDLERS);
        let port = (self.settings.port, self.settings.backlog);
        self.server = Some(IpcServer::listen(port, handlers, tags::HANDLER, ctx));
        self.begin_health_check(ctx);
    }

    /// `fatalError`: the main thread stops serving, quits the election and exits with 1.
    pub(super) fn on_fatal(&mut self, reason: &'static str, ctx: &mut Ctx<'_>) {
        if self.main == MainStage::Serving {
            self.record_event(record::FATAL, [self.local_namenode_id(), 0, 0, 0], ctx);
            self.main = MainStage::Exiting(reason);
            ctx.unlisten(self.settings.port);
            self.acquire_elector_lock(Thread::Main, ctx);
        }
    }
}
