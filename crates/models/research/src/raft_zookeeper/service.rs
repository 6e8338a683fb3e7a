//! Connects ZooKeeper's front end to the Raft log, and decides when it serves clients.
//!
//! A leader serves once it has applied its term's first entry. A follower asks each leader, on each
//! new connection, to log a barrier, and serves once it has applied that. Either way, no request
//! that is still unanswered can commit, so the front end may submit it again.

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_raft::ticked::{Message, Node};
use hadr_raft::{Content, Entry, OpId, Replica, Server};
use hadr_zookeeper::protocol::zab::database::Database;
use hadr_zookeeper::protocol::zab::{Epoch, Logged, Zxid};
use hadr_zookeeper::server::front_end::{FrontEnd, LogEntry};
use hadr_zookeeper::tracepoints::SYNCHRONIZING;

use super::peers::{PeerMessage, Peers, ToLeader};
use super::server::DROP_CLIENTS;

fn epoch(term: u64) -> Epoch {
    Epoch(u32::try_from(term).expect("the term fits in a zxid"))
}

pub(super) fn zxid(id: OpId) -> Zxid {
    Zxid::of(epoch(id.term), u32::try_from(id.index).expect("the index fits in a zxid"))
}

#[derive(Clone)]
pub(super) struct Service {
    pub(super) front: FrontEnd,
    /// The leader that this server has joined or is joining, and its term.
    leader: Option<(Server, u64)>,
    pub(super) has_joined: bool,
    /// The latest barrier. Unique across restarts.
    barrier: u64,
    keep_clients: SimDuration,
    grace: Timer,
}

impl Service {
    pub(super) fn start(
        mut front: FrontEnd,
        replica: &Replica<LogEntry>,
        keep_clients: SimDuration,
        ctx: &mut Ctx<'_>,
    ) -> Service {
        let mut database = Database::new(0);
        for entry in replica.log().iter().filter(|entry| entry.id.index <= replica.committed()) {
            if let Content::Write(LogEntry::Txn(txn)) = &entry.content {
                database.process(&Logged { zxid: zxid(entry.id), txn: txn.clone() });
            }
        }
        front.start(database, ctx);
        let (barrier, grace) = (u64::from(ctx.starts()) << 32, Timer::NONE);
        Service { front, leader: None, has_joined: false, barrier, keep_clients, grace }
    }

    /// Starts to join the replica's leader, if that has changed.
    pub(super) fn track_leader(
        &mut self,
        replica: &Replica<LogEntry>,
        peers: &mut Peers,
        ctx: &mut Ctx<'_>,
    ) {
        let leader = replica.leader().map(|leader| (leader, replica.term()));
        if leader == self.leader {
            return;
        }
        self.leave(ctx);
        (self.leader, self.barrier) = (leader, self.barrier + 1);
        if leader.is_some() && !replica.is_leader() {
            ctx.tracepoint(SYNCHRONIZING.tracepoint());
            self.send(ToLeader::Barrier(self.barrier), peers, ctx);
        }
    }

    /// Forwards nothing more until a leader has been joined.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        self.leader = None;
        if std::mem::take(&mut self.has_joined) {
            self.front.suspend(ctx);
            match self.keep_clients {
                SimDuration::ZERO => self.front.stop_serving(ctx),
                grace => self.grace = ctx.arm(grace, Tag::new(DROP_CLIENTS)),
            }
        }
    }

    fn send(&self, message: ToLeader, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        if let Some((leader, term)) = self.leader {
            peers.send(leader, PeerMessage::ToLeader { term, message }, ctx);
        }
    }

    pub(super) fn report_sessions(&mut self, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        let touched = self.front.take_touched();
        if self.has_joined && !touched.is_empty() {
            self.send(ToLeader::Touch(touched), peers, ctx);
        }
    }

    /// Handles a message of the current term on the leader.
    pub(super) fn on_follower_message(
        &mut self,
        from: Server,
        message: ToLeader,
        ctx: &mut Ctx<'_>,
    ) {
        let mut ensemble = self.front.options().ensemble.iter();
        let Some(&(server, _)) = ensemble.find(|(_, process)| process.0 == from.0) else { return };
        match message {
            ToLeader::Barrier(id) => self.front.propose(LogEntry::Barrier { server, id }),
            ToLeader::Forward(forwarded) => self.front.on_forwarded(server, forwarded, ctx),
            ToLeader::Touch(sessions) => self.front.on_touched(&sessions, ctx),
        }
    }

    /// Passes the front end's requests to the leader, and its proposals to the log.
    pub(super) fn flush(
        &mut self,
        node: &mut Node<LogEntry>,
        peers: &mut Peers,
        ctx: &mut Ctx<'_>,
    ) {
        let me = Server(ctx.me().0);
        while let Some(message) = self.front.next_forwarded(ctx).map(ToLeader::Forward) {
            if self.has_joined && node.replica().is_leader() {
                self.on_follower_message(me, message, ctx);
            } else if self.has_joined {
                self.send(message, peers, ctx);
            }
        }
        while let Some(entry) = self.front.next_proposal() {
            assert!(node.replica().is_leader(), "an entry is appended in the step that made it");
            node.step(me, Message::Propose(entry));
        }
    }

    pub(super) fn apply(
        &mut self,
        entry: Entry<LogEntry>,
        replica: &Replica<LogEntry>,
        ctx: &mut Ctx<'_>,
    ) {
        let (epoch, me) = (epoch(replica.term()), self.front.options().zab.me);
        match entry.content {
            Content::NoOp if replica.is_leader() && entry.id.term == replica.term() => {
                self.front.lead(zxid(replica.last()).next(), ctx);
            }
            Content::Write(LogEntry::Barrier { server, id })
                if (server, id) == (me, self.barrier) =>
            {
                self.front.follow(epoch, ctx);
            }
            Content::Write(write) => return self.front.apply(epoch, zxid(entry.id), write, ctx),
            Content::NoOp | Content::Config(_) => return,
        }
        self.has_joined = true;
        ctx.cancel(self.grace);
    }
}
