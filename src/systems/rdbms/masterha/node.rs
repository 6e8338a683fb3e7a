//! Node: what MHA runs on other hosts, by ssh.
//!
//! Here: the scripts of MHA Node and the agent that runs them; the manager's end of a session.
//! Never here: which script runs when (`failover`).
//! Modelled on: mha4mysql-node 0.58 `save_binary_logs`; `masterha_secondary_check`,
//! `samples/scripts/power_manager` (`stopssh`).
//! Left out: binary logs as files, whose headers and formats need care.

use super::super::api::{MYSQL_PORT, MySql, Transaction};
use super::super::server::BINLOG;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use crate::engine::time::SimDuration;

/// `ssh_port`
const SSH_PORT: Port = Port(22);
/// `masterha_secondary_check --timeout`
const KNOCK_MAX: SimDuration = SimDuration::from_secs(5);

const RUN: u32 = 1;
const KNOCKED: u32 = 2;

/// A command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in super::super) enum Script {
    /// `exit 0`: whether the host can be reached.
    Nothing,
    /// Whether a server accepts connections from here.
    Knock(ProcessId),
    /// `killall -9 mysqld`
    KillServer,
    /// `save_binary_logs --command=save`: what a server's log has behind a position.
    SaveBinlog(ProcessId, u64),
}

/// How it ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in super::super) enum Exit {
    /// Well, or: the server cannot be reached.
    Zero,
    /// The server can be reached.
    Reachable,
    /// What was found.
    Saved(Vec<Transaction>),
}

/// What is spoken with the agent.
pub(in super::super) struct MhaNode;

/// Messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in super::super) enum NodeMessage {
    /// Log in, and run this.
    Run(Script),
    /// It has ended.
    Exited(Exit),
}

impl MhaNode {
    pub(in super::super) const KINDS: &'static [&'static str] =
        &["exit 0", "secondary check", "killall", "save_binary_logs", "exit-status"];
}

impl Interface for MhaNode {
    const NAME: &'static str = "MhaNode";
    type Message = NodeMessage;

    fn kind(message: &NodeMessage) -> &'static str {
        match message {
            NodeMessage::Run(Script::Nothing) => "exit 0",
            NodeMessage::Run(Script::Knock(_)) => "secondary check",
            NodeMessage::Run(Script::KillServer) => "killall",
            NodeMessage::Run(Script::SaveBinlog(..)) => "save_binary_logs",
            NodeMessage::Exited(_) => "exit-status",
        }
    }

    fn bytes(message: &NodeMessage) -> u32 {
        match message {
            NodeMessage::Run(_) => 3_000, // a key exchange, about
            NodeMessage::Exited(Exit::Saved(saved)) => {
                200 + 600 * u32::try_from(saved.len()).unwrap_or(0)
            }
            NodeMessage::Exited(_) => 200,
        }
    }
}

/// The agent of a host.
#[derive(Clone, Debug)]
pub(in super::super) struct Node {
    /// Of a login and a command.
    span: SimDuration,
    count: u64,
    running: OrdMap<u64, (Conn, Script)>,
    /// Attempts to reach a server, by command: for whom, over what, until when.
    knocks: OrdMap<u64, (Conn, Conn, Timer)>,
}

impl Node {
    pub(in super::super) const fn new(span: SimDuration) -> Node {
        Node { span, count: 0, running: OrdMap::new(), knocks: OrdMap::new() }
    }

    fn run(&mut self, number: u64, conn: Conn, script: Script, ctx: &mut Ctx<'_>) {
        let exit = match script {
            Script::Nothing => Exit::Zero,
            Script::Knock(server) => {
                let knock = ctx.connect::<MySql>(server, MYSQL_PORT);
                let limit = ctx.arm(KNOCK_MAX, Tag::with(KNOCKED, number));
                self.knocks.insert(number, (conn, knock, limit));
                return;
            }
            Script::KillServer => {
                ctx.kill_listener(MYSQL_PORT);
                Exit::Zero
            }
            Script::SaveBinlog(server, after) => {
                let log = ctx.records_of::<Transaction>(server, BINLOG);
                let log = log.into_iter().flat_map(|log| log.iter());
                Exit::Saved(log.filter(|one| after < one.position).cloned().collect())
            }
        };
        ctx.send::<MhaNode>(conn, NodeMessage::Exited(exit));
    }

    fn end_knock(&mut self, number: u64, exit: Exit, ctx: &mut Ctx<'_>) {
        if let Some((conn, knock, limit)) = self.knocks.remove(&number) {
            ctx.cancel(limit);
            ctx.abort(knock);
            ctx.send::<MhaNode>(conn, NodeMessage::Exited(exit));
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let mut knocks = self.knocks.iter();
        let knock = knocks.find(|(_, (_, knock, _))| *knock == conn).map(|(number, _)| *number);
        match (event, knock) {
            (ConnEvent::Message(slot), Some(_)) => ctx.discard(slot),
            (ConnEvent::Message(slot), None) => {
                if let NodeMessage::Run(script) = ctx.take::<MhaNode>(slot) {
                    self.count += 1;
                    self.running.insert(self.count, (conn, script));
                    ctx.arm(self.span, Tag::with(RUN, self.count));
                }
            }
            // A server that is stopped accepts all the same: its kernel does.
            (ConnEvent::Connected, Some(number)) => self.end_knock(number, Exit::Reachable, ctx),
            (
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed,
                Some(number),
            ) => self.end_knock(number, Exit::Zero, ctx),
            (_, _) => {}
        }
    }
}

impl Process for Node {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<MhaNode>(SSH_PORT),
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind: RUN, arg }) => {
                if let Some((conn, script)) = self.running.remove(&arg) {
                    self.run(arg, conn, script, ctx);
                }
            }
            Input::Timer(Tag { arg, .. }) => self.end_knock(arg, Exit::Zero, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == RUN { "ssh command" } else { "secondary check time-out" }
    }
}

/// Sessions of a manager: a script each.
#[derive(Clone, Debug)]
pub(super) struct Shells {
    /// `ssh_connection_timeout`
    connect_max: SimDuration,
    /// The kind of its timers.
    over: u32,
    last: u64,
    open: OrdMap<Conn, (u64, Script, Timer)>,
}

/// A script, and how it ended; none: its host cannot be reached.
pub(super) type Ran = (Script, Option<Exit>);

impl Shells {
    pub(super) const fn new(connect_max: SimDuration, over: u32) -> Shells {
        Shells { connect_max, over, last: 0, open: OrdMap::new() }
    }

    pub(super) fn run(&mut self, node: ProcessId, script: Script, ctx: &mut Ctx<'_>) {
        self.last += 1;
        let conn = ctx.connect::<MhaNode>(node, SSH_PORT);
        let limit = ctx.arm(self.connect_max, Tag::with(self.over, self.last));
        self.open.insert(conn, (self.last, script, limit));
    }

    /// `Err`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Result<Option<Ran>, ()> {
        let (_, script, limit) = *self.open.get(&conn).ok_or(())?;
        let exit = match event {
            ConnEvent::Connected => {
                ctx.cancel(limit);
                ctx.send::<MhaNode>(conn, NodeMessage::Run(script));
                return Ok(None);
            }
            ConnEvent::Message(slot) => match ctx.take::<MhaNode>(slot) {
                NodeMessage::Exited(exit) => Some(exit),
                NodeMessage::Run(_) => return Ok(None),
            },
            ConnEvent::Accepted { .. } | ConnEvent::Drained => return Ok(None),
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => None,
        };
        ctx.cancel(limit);
        self.open.remove(&conn);
        if exit.is_some() {
            ctx.close(conn);
        }
        Ok(Some((script, exit)))
    }

    pub(super) fn on_timeout(&mut self, number: u64, ctx: &mut Ctx<'_>) -> Option<Ran> {
        let mut open = self.open.iter();
        let (conn, script) =
            open.find(|(_, one)| one.0 == number).map(|(conn, one)| (*conn, one.1))?;
        self.open.remove(&conn);
        ctx.abort(conn);
        Some((script, None))
    }
    /// Nobody waits for any of them any more.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        for (conn, (_, _, limit)) in std::mem::take(&mut self.open) {
            ctx.cancel(limit);
            ctx.abort(conn);
        }
    }
}
