//! The `hbase-replication` process: an operator's shell on the source cluster.
//!
//! It runs `enable_peer` and `disable_peer`, and tells a runbook when the peer has caught up. The
//! RegionServers do the shipping, so replication continues without this process.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag};
use hadr_core::model::copy_job::{CopyJob, JOB_PORT, JobMessage};
use hadr_core::model::{Build, Placed};
use hadr_core::mutation;

use super::peers;
use super::queues::{self, Queue};
use crate::client::HBaseClient;
use crate::commands::Command;
use crate::keys::{self, s};
use crate::names::ServerName;
use crate::rpc::RpcClient;
use crate::wire::{Reply, Request};
use crate::zk::{Notice, Query, Session};
use crate::{events, tags};

const POLL: u32 = 0;
const DEADLINE: u32 = 1;
/// The assumed interval between runs of `status 'replication'`.
const POLL_INTERVAL: SimDuration = s(2);
/// The ticket of a call that no run waits for.
const NO_RUN: u64 = 0;

/// A WAL file and a position in it.
type WalPosition = (u64, u64);

/// A runbook's request to catch up.
#[derive(Clone)]
struct Run {
    conn: Conn,
    is_enabled: bool,
    /// Known after the first listing. Has the servers whose earlier edits may not have arrived,
    /// and the end of each one's WAL when it first answered.
    behind: Option<OrdMap<ServerName, Option<WalPosition>>>,
}

#[derive(Clone)]
pub(crate) struct Shell {
    peer: ProcessId,
    timeout: SimDuration,
    admin: HBaseClient,
    zk: Session,
    rpc: RpcClient<(u64, ServerName)>,
    runs: OrdMap<u64, Run>,
    last_run: u64,
    is_polling: bool,
}

impl Shell {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<Box<dyn Process>, String> {
        let (source, peer) = peers::flow(build.population, placed)?;
        Ok(Box::new(Shell {
            peer: peer.id,
            timeout: placed.config.get(keys::OPERATION_TIMEOUT),
            admin: HBaseClient::of(build.population, source, tags::CLIENT)?,
            zk: Session::new(build.population, source, tags::ZOOKEEPER)?,
            rpc: RpcClient::new(&placed.config, placed.config.get(keys::RPC_TIMEOUT), tags::RPC),
            runs: OrdMap::new(),
            last_run: NO_RUN,
            is_polling: false,
        }))
    }

    fn set_peer_state(&mut self, run: u64, is_enabled: bool, ctx: &mut Ctx<'_>) {
        self.admin.submit(run, Request::SetPeerState { peer: self.peer, is_enabled }, ctx);
    }

    fn on_runbook(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Message(slot) if ctx.is::<CopyJob>(slot) => {
                if ctx.take::<CopyJob>(slot) == JobMessage::Run {
                    self.last_run += 1;
                    self.runs.insert(self.last_run, Run { conn, is_enabled: false, behind: None });
                    ctx.arm(self.timeout, Tag::with(DEADLINE, self.last_run));
                    self.set_peer_state(self.last_run, true, ctx);
                }
            }
            ConnEvent::Message(slot) => ctx.discard(slot),
            ConnEvent::Accepted { .. } | ConnEvent::Connected | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.runs.retain(|_, run| run.conn != conn),
        }
    }

    fn end(&mut self, id: u64, has_succeeded: bool, ctx: &mut Ctx<'_>) {
        if let Some(run) = self.runs.remove(&id) {
            if has_succeeded {
                events::record(events::CAUGHT_UP, &[], ctx);
            }
            ctx.send::<CopyJob>(run.conn, JobMessage::Ended(has_succeeded));
        }
    }

    /// A server has caught up when it says so, or when no queue has any of its files.
    fn on_listed(&mut self, files: &[(Queue, u64)], ctx: &mut Ctx<'_>) {
        let queues = files.iter().map(|(queue, _)| *queue).filter(|it| it.peer == self.peer);
        let queues = OrdMap::from_iter(queues.map(|queue| (queue.origin, queue)));

        let mut ended = Vec::new();
        for (id, run) in self.runs.iter_mut().filter(|(_, run)| run.is_enabled) {
            let all = || queues.keys().map(|origin| (*origin, None)).collect();
            let behind = run.behind.get_or_insert_with(all);
            behind.retain(|origin, _| queues.contains_key(origin));
            if mutation!("hbase/catch-up-without-waiting", behind.is_empty(), true) {
                ended.push(*id);
            }
            for origin in behind.keys().filter(|origin| !queues[*origin].is_recovered()) {
                let request = Request::ReplicationStatus(*origin, self.peer);
                self.rpc.call((*id, *origin), origin.process(), request, ctx);
            }
        }
        ended.into_iter().for_each(|id| self.end(id, true, ctx));
    }

    fn on_status(&mut self, id: u64, server: ServerName, reply: Reply) {
        if let Some(behind) = self.runs.get_mut(&id).and_then(|run| run.behind.as_mut())
            && let (Some(goal), Ok(status)) = (behind.get_mut(&server), reply)
            && let [end, shipped] = status.rows[..]
            && *goal.get_or_insert(end) <= shipped
        {
            behind.remove(&server);
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((id, reply)) = self.admin.poll(ctx) {
            match self.runs.get_mut(&id) {
                Some(run) if reply.is_ok() => run.is_enabled = true,
                Some(_) | None => self.end(id, false, ctx),
            }
        }
        while let Some(notice) = self.zk.poll(ctx) {
            if let Notice::Reply(Query::Queues, result) = notice {
                if result.is_ok() {
                    self.on_listed(&queues::listed(&result), ctx);
                }
                self.is_polling = false;
            }
        }
        while let Some(((id, server), reply)) = self.rpc.replies.pop_front() {
            self.on_status(id, server, reply);
        }

        if self.runs.values().any(|run| run.is_enabled) && !self.is_polling {
            self.is_polling = true;
            ctx.arm(POLL_INTERVAL, Tag::new(POLL));
        }
    }
}

impl Process for Shell {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<CopyJob>(JOB_PORT),
            Input::Connection(conn, event) => {
                let is_handled = self.admin.on_connection(conn, event, ctx)
                    || self.zk.client.on_connection(conn, event, ctx)
                    || self.rpc.on_connection(conn, event, ctx);
                if !is_handled {
                    self.on_runbook(conn, event, ctx);
                }
            }
            Input::Timer(Tag { kind: POLL, .. }) => self.zk.list_queues(Query::Queues),
            Input::Timer(Tag { kind: DEADLINE, arg }) => self.end(arg, false, ctx),
            Input::Timer(tag) => {
                _ = self.admin.on_timer(tag, ctx)
                    || self.zk.client.on_timer(tag, ctx)
                    || self.rpc.on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::EnablePeer => self.set_peer_state(NO_RUN, true, ctx),
                Command::DisablePeer => self.set_peer_state(NO_RUN, false, ctx),
                Command::StopLoad | Command::Audit | Command::Unload => {}
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.poll(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let library = self.admin.tag_name(tag).or(self.zk.client.tag_name(tag));
        library.or(self.rpc.tag_name(tag)).unwrap_or("wait for replication")
    }
}
