//! A running server's Raft loop. As in ZAB, a leader keeps sending while its own fsync is slow.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, DiskOutcome, Input, Process, Tag};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Term};
use hadr_etcd::system::record;
use hadr_raft::ticked::{ActionChecks, Message, Node, Output};
use hadr_raft::{Content, Entry, Server};
use hadr_zookeeper::server::front_end::{FrontEnd, LogEntry};
use hadr_zookeeper::tracepoints;

use super::election_timer::ElectionTimer;
use super::options::Options;
use super::peers::{PeerEvent, PeerMessage, Peers};
use super::server::{CAMPAIGN, DROP_CLIENTS, REDIAL, SILENCE, TICK};
use super::service::{Service, zxid};
use super::system::{ELECTED, LOST_LEADER, STEPPED_DOWN};
use super::wal::{AfterSync, Wal, WalRecord};
use crate::raft_zookeeper::invariants;

#[derive(Clone)]
pub(super) struct Member {
    options: Options,
    node: Node<LogEntry>,
    wal: Wal,
    peers: Peers,
    timer: ElectionTimer,
    checks: ActionChecks,
    pub(super) service: Service,
}

impl Member {
    pub(super) fn start(front: FrontEnd, options: Options, ctx: &mut Ctx<'_>) -> Member {
        let (mut wal, node) = Wal::replay(front.options(), options, ctx);
        if ctx.starts() == 1 {
            wal.initialize(ctx);
            wal.flush(ctx);
        }
        let peers = Peers::start(front.options(), options, ctx);
        let service = Service::start(front, node.replica(), options.keep_clients, ctx);
        let mut timer = ElectionTimer::new(options, ctx);
        timer.on_leader_lost(ctx);
        ctx.arm(options.heartbeat, Tag::new(TICK));
        let checks = ActionChecks::new(
            invariants::ZK_RAFT_ELECTION_HAS_QUORUM,
            invariants::ZK_RAFT_COMMIT_HAS_QUORUM,
        );
        Member { options, node, wal, peers, timer, checks, service }
    }

    pub(super) fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Connection(conn, event) => match self.peers.on_event(conn, event, ctx) {
                Some((peer, event)) => self.on_peer_event(peer, event, ctx),
                None => self.service.front.server.step(input, ctx),
            },
            Input::Timer(Tag { kind: TICK, .. }) => {
                self.node.tick_leader();
                self.peers.send_keep_alives(ctx);
                ctx.arm(self.options.heartbeat, Tag::new(TICK));
            }
            Input::Timer(Tag { kind: SILENCE, .. }) => {
                self.node.forget_leader();
                self.timer.on_leader_lost(ctx);
            }
            Input::Timer(Tag { kind: CAMPAIGN, .. }) => self.campaign(ctx),
            Input::Timer(Tag { kind: REDIAL, arg }) => self.peers.redial(arg, ctx),
            Input::Timer(Tag { kind: DROP_CLIENTS, .. }) => self.service.front.stop_serving(ctx),
            Input::Timer(_) | Input::Admin(_) => self.service.front.server.step(input, ctx),
            Input::Disk(_, DiskOutcome::Failed) => return ctx.exit("could not write the Raft log"),
            Input::Disk(_, DiskOutcome::Done) => {
                self.wal.on_synced().into_iter().for_each(|action| self.perform(action, ctx));
            }
            Input::Started | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.service.track_leader(self.node.replica(), &mut self.peers, ctx);
        loop {
            for output in std::mem::take(&mut self.node.outputs) {
                self.execute(output, ctx);
            }
            self.service.flush(&mut self.node, &mut self.peers, ctx);
            if self.node.outputs.is_empty() {
                break;
            }
        }
        if self.service.has_joined {
            self.wal.initialize(ctx);
        }
        self.wal.flush(ctx);
    }

    /// A server that lost its disk could elect a leader that lacks acknowledged entries.
    fn may_vote(&self) -> bool {
        self.wal.is_initialized || self.service.front.options().zab.autocreate
    }

    fn campaign(&mut self, ctx: &mut Ctx<'_>) {
        if self.may_vote() {
            ctx.tracepoint(tracepoints::ELECTION_STARTED.tracepoint());
            self.timer.on_election(ctx);
            self.node.campaign();
        }
    }

    fn on_peer_event(&mut self, peer: Server, event: PeerEvent, ctx: &mut Ctx<'_>) {
        let replica = self.node.replica();
        match event {
            PeerEvent::Connected if replica.leader() == Some(peer) => self.service.leave(ctx),
            PeerEvent::Connected => {
                self.node.on_peer_connected(peer);
                // A quorum may be possible again, so the back-off ends.
                if self.node.replica().leader().is_none() {
                    self.timer.on_leader_lost(ctx);
                }
            }
            PeerEvent::Disconnected if self.options.detects_disconnect => {
                if replica.leader() == Some(peer) {
                    self.timer.on_leader_lost(ctx);
                }
                self.node.on_peer_lost(peer);
            }
            PeerEvent::Message(PeerMessage::Raft(message)) => self.on_message(peer, message, ctx),
            PeerEvent::Message(PeerMessage::ToLeader { term, message }) => {
                if replica.is_leader() && replica.term() == term {
                    self.service.on_follower_message(peer, message, ctx);
                }
            }
            PeerEvent::Disconnected | PeerEvent::Message(PeerMessage::KeepAlive) => {}
        }
    }

    fn on_message(&mut self, from: Server, message: Message<LogEntry>, ctx: &mut Ctx<'_>) {
        if let Message::Vote(..) = message {
            // A leader that asks for votes has stepped down. In ZAB, it closes its connections.
            if self.node.replica().leader() == Some(from) {
                self.on_peer_event(from, PeerEvent::Disconnected, ctx);
            }
            if !self.may_vote() {
                return;
            }
        }
        let is_heartbeat = matches!(message, Message::Heartbeat { .. });
        let is_from_leader = is_replication(&message);
        self.checks.on_message(ProcessId(from.0), &message);
        self.node.step(from, message);
        if is_from_leader && self.node.replica().leader() == Some(from) {
            self.timer.on_leader_contact(ctx);
            if is_heartbeat {
                self.service.report_sessions(&mut self.peers, ctx);
            }
        }
    }

    fn execute(&mut self, output: Output<LogEntry>, ctx: &mut Ctx<'_>) {
        let members = self.service.front.options().ensemble.len();
        match output {
            Output::HardState(term, vote) => self.save_vote(term, vote, ctx),
            Output::Append(entries) => entries.into_iter().for_each(|it| self.append(it, ctx)),
            Output::Log(id) => self.after_sync(AfterSync::Logged(id), ctx),
            Output::Send(to, message) if is_replication(&message) => {
                self.peers.send(to, PeerMessage::Raft(message), ctx);
            }
            Output::Send(to, message) => self.after_sync(AfterSync::Send(to, message), ctx),
            Output::Commit(entry) => {
                if self.node.replica().is_leader() {
                    ctx.check(self.checks.may_commit(entry.id, members));
                }
                self.wal.append(WalRecord::Commit(entry.id.index), ctx);
                self.service.apply(entry, self.node.replica(), ctx);
            }
            Output::LostLeader(leader) => record(LOST_LEADER, [leader.0.into()], ctx),
            Output::BecameLeader(first) => {
                ctx.check(self.checks.may_lead(first.term, members));
                self.timer.on_elected(ctx);
                ctx.tracepoint(tracepoints::ELECTED.tracepoint());
                record(ELECTED, [first.term], ctx);
                ctx.tracepoint(tracepoints::LEADING.tracepoint());
            }
            Output::SteppedDown { lost_quorum } => {
                record(STEPPED_DOWN, [lost_quorum.into()], ctx);
                if self.node.replica().leader().is_none() {
                    self.timer.on_leader_lost(ctx);
                }
            }
            Output::Exit(reason) => ctx.exit(reason),
            Output::ReadState { .. } => unreachable!("ZooKeeper reads locally"),
        }
    }

    fn save_vote(&mut self, term: u64, vote: Option<Server>, ctx: &mut Ctx<'_>) {
        ctx.tracepoint(tracepoints::PROMISING.tracepoint());
        self.wal.append(WalRecord::HardState(term, vote), ctx);
        let Some(candidate) = vote else { return };
        let (resource, term) = (self.service.front.options().log, Term(term));
        self.after_sync(AfterSync::Record(HistoryEvent::Promised { resource, term }), ctx);
        if candidate.0 != ctx.me().0 {
            self.timer.on_election(ctx);
        }
    }

    fn append(&mut self, entry: Entry<LogEntry>, ctx: &mut Ctx<'_>) {
        self.wal.append(WalRecord::Entry(entry.clone()), ctx);
        let server = self.service.front.options();
        if let Content::Write(LogEntry::Txn(txn)) = entry.content
            && server.force_sync
        {
            let durable = HistoryEvent::Durable {
                resource: server.log,
                term: Term(self.node.replica().term()),
                position: Position(zxid(entry.id).0),
                content: ContentHash(txn.content()),
            };
            self.after_sync(AfterSync::Record(durable), ctx);
        }
    }

    fn after_sync(&mut self, action: AfterSync, ctx: &mut Ctx<'_>) {
        if let Some(action) = self.wal.defer(action) {
            self.perform(action, ctx);
        }
    }

    fn perform(&mut self, action: AfterSync, ctx: &mut Ctx<'_>) {
        match action {
            AfterSync::Send(to, message) => self.peers.send(to, PeerMessage::Raft(message), ctx),
            AfterSync::Logged(id) => {
                self.checks.on_synced(ctx.me(), id);
                self.node.logged(id);
            }
            AfterSync::Record(event) => ctx.record(event),
        }
    }
}

/// Whether only a leader sends the message.
const fn is_replication(message: &Message<LogEntry>) -> bool {
    matches!(message, Message::Append(_) | Message::Heartbeat { .. })
}
