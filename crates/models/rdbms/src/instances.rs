//! A failover manager's connections to its servers, with a MySQL client's connect and read
//! timeouts.
//!
//! Each server has at most one query whose reply is awaited.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::time::SimDuration;

use super::api::{MYSQL_PORT, MySql, Packet, Reply, Statement, Transaction};

/// The number of SQL statements that one manager query stands for.
const STATEMENTS: u16 = 3;

#[derive(Clone, Debug)]
struct Instance {
    process: ProcessId,
    conn: Option<Conn>,
    handshake_done: bool,
    pending: Option<Statement>,
    /// For each outstanding reply, whether the caller awaits it.
    outstanding: VecDeque<bool>,
    timer: Timer,
}

/// A server's index and its reply, or `None` if the query failed.
pub type QueryResult = (usize, Option<Reply>);

/// All servers of a manager.
#[derive(Clone, Debug)]
pub struct Instances {
    pub(super) connect_timeout: SimDuration,
    read_timeout: SimDuration,
    /// The timer kind to route to [`Instances::on_timeout`].
    timeout_kind: u32,
    all: Vec<Instance>,
}

impl Instances {
    /// Connections open on first use. Timeouts use timers of kind `timeout_kind`.
    pub fn new(
        servers: impl Iterator<Item = ProcessId>,
        [connect_timeout, read_timeout]: [SimDuration; 2],
        timeout_kind: u32,
    ) -> Instances {
        let instance = |process| Instance {
            process,
            conn: None,
            handshake_done: false,
            pending: None,
            outstanding: VecDeque::new(),
            timer: Timer::NONE,
        };
        Instances {
            connect_timeout,
            read_timeout,
            timeout_kind,
            all: servers.map(instance).collect(),
        }
    }

    /// The number of servers.
    pub const fn count(&self) -> usize {
        self.all.len()
    }

    /// The process of the server at `index`.
    pub fn process(&self, index: usize) -> ProcessId {
        self.all[index].process
    }

    /// Sends a query, connecting first if necessary.
    pub fn query(&mut self, index: usize, statement: Statement, ctx: &mut Ctx<'_>) {
        let instance = &mut self.all[index];
        instance.pending = Some(statement);
        let timeout = match instance.conn {
            Some(conn) if instance.handshake_done => {
                ctx.send::<MySql>(conn, Packet::Query(statement, STATEMENTS));
                instance.outstanding.push_back(true);
                self.read_timeout
            }
            Some(_) => return,
            None => {
                instance.conn = Some(ctx.connect::<MySql>(instance.process, MYSQL_PORT));
                self.connect_timeout
            }
        };
        instance.timer = ctx.arm(timeout, Tag::with(self.timeout_kind, index as u64));
    }

    /// Sends a statement if connected, and ignores the reply.
    pub fn send(&mut self, index: usize, statement: Statement, ctx: &mut Ctx<'_>) {
        let instance = &mut self.all[index];
        if let Some(conn) = instance.conn.filter(|_| instance.handshake_done) {
            ctx.send::<MySql>(conn, Packet::Query(statement, STATEMENTS));
            instance.outstanding.push_back(false);
        }
    }

    /// Sends transactions for the server to apply.
    pub(super) fn send_transactions(
        &self,
        index: usize,
        transactions: Vec<Transaction>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(conn) = self.all[index].conn {
            for transaction in transactions {
                ctx.send::<MySql>(conn, Packet::Event(transaction));
            }
        }
    }

    pub(super) fn disconnect(&mut self, index: usize, ctx: &mut Ctx<'_>) {
        let instance = &mut self.all[index];
        ctx.cancel(instance.timer);
        (instance.handshake_done, instance.pending) = (false, None);
        instance.outstanding.clear();
        if let Some(conn) = instance.conn.take() {
            ctx.abort(conn);
        }
    }

    /// Handles a connection event. Returns the result of an awaited query if it has finished.
    pub fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<QueryResult> {
        let Some(index) = self.all.iter().position(|instance| instance.conn == Some(conn)) else {
            if let ConnEvent::Message(slot) = event {
                ctx.discard(slot);
            }
            return None;
        };
        let instance = &mut self.all[index];
        match event {
            ConnEvent::Message(slot) => match ctx.take::<MySql>(slot) {
                Packet::Handshake => {
                    ctx.cancel(instance.timer);
                    instance.handshake_done = true;
                    if let Some(statement) = instance.pending {
                        self.query(index, statement, ctx);
                    }
                }
                Packet::Reply(reply) if instance.outstanding.pop_front() == Some(true) => {
                    ctx.cancel(instance.timer);
                    instance.pending = None;
                    return Some((index, Some(reply)));
                }
                Packet::Reply(_)
                | Packet::Query(..)
                | Packet::Dump { .. }
                | Packet::Event(_)
                | Packet::Diverged(_)
                | Packet::Standing(..)
                | Packet::Ack(_)
                | Packet::Backup(_) => {}
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                instance.conn = None;
                return self.on_timeout(index, ctx);
            }
            ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        None
    }

    /// Closes the connection after a timeout. Returns `None` if no query was pending.
    pub fn on_timeout(&mut self, index: usize, ctx: &mut Ctx<'_>) -> Option<QueryResult> {
        let was_pending = self.all[index].pending.is_some();
        self.disconnect(index, ctx);
        was_pending.then_some((index, None))
    }
}
