//! A running member's Raft loop, after etcd's `etcdserver/raft.go`.
//!
//! The loop also delivers ticks and sends messages, so a slow fsync silences a leader.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, DiskOutcome, Input, Purpose, SimDuration, Tag};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Role, Term};
use hadr_core::mutation;
use hadr_raft::ticked::{ActionChecks, Message, Node, Output};
use hadr_raft::{Content, Entry, OpId, Server};

use super::action_checks::PeerChecks;
use super::peers::{PEER_PORT, PeerMessage, Peers};
use super::requests::Requests;
use super::wal::{self, Proposal, WAL, WalRecord};
use super::{LINK_HEARTBEAT, Options, READ_RETRY, REDIAL, REQUEST_TIMEOUT, SYNC, TICK};
use crate::api::{Caller, Error, Etcd, Service, is_disconnect};
use crate::invariants;
use crate::system::{ELECTED, LEADS, LOST_LEADER, STEPPED_DOWN, record};

const ELECTION_TIMEOUT: Purpose = Purpose::named("etcd/election-timeout");
/// `maxNoLeaderCnt`: election timeouts without a leader, after which watches are cancelled.
const NO_LEADER_MAX: u64 = 3;

#[derive(Clone)]
pub(super) struct Member {
    options: Arc<Options>,
    pub(super) node: Node<Proposal>,
    pub(super) requests: Requests,
    pub(super) leader_changes: u64,
    peers: Peers,
    checks: ActionChecks,
    peer_checks: PeerChecks,
    /// The outputs that wait for the fsync in progress, if there is one.
    syncing: Option<Vec<Output<Proposal>>>,
    is_tick_due: bool,
    ticks: u64,
    ticks_without_leader: u64,
    leader: Option<Server>,
    /// The term in which the history shows this member as leader.
    leading: Option<u64>,
}

impl Member {
    pub(super) fn start(options: Arc<Options>, ctx: &mut Ctx<'_>) -> Member {
        let node = wal::replay(&options.members, options.raft, ctx);
        let election = options.heartbeat.times(options.raft.election_ticks);
        // `ReqTimeout` and `PeerDialTimeout`
        let timeout = SimDuration::from_secs(5) + election.times(2);
        let peers = Peers::start(&options.members, SimDuration::from_secs(1) + election, ctx);
        let mut requests = Requests::start(timeout, options.retries_reads, ctx);
        let (replica, resource) = (node.replica(), options.resource);
        for entry in replica.log().iter().take_while(|it| it.id.index <= replica.committed()) {
            requests.apply(entry, ctx);
        }
        ctx.record(HistoryEvent::Restored { resource, position: Position(requests.applied) });
        ctx.record(HistoryEvent::RoleClaimed {
            resource,
            role: Role::Follower,
            term: Term(replica.term()),
        });
        ctx.arm(options.heartbeat, Tag::new(TICK));
        Member {
            options,
            peer_checks: PeerChecks::new(Server(ctx.me().0), replica),
            node,
            requests,
            leader_changes: 0,
            peers,
            checks: ActionChecks::new(
                invariants::ETCD_ELECTION_HAS_QUORUM,
                invariants::ETCD_COMMIT_HAS_QUORUM,
            ),
            syncing: None,
            is_tick_due: false,
            ticks: u64::from(ctx.starts()) << 32,
            ticks_without_leader: 0,
            leader: None,
            leading: None,
        }
    }

    pub(super) fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind: TICK, .. }) => {
                self.is_tick_due = true;
                ctx.arm(self.options.heartbeat, Tag::new(TICK));
            }
            Input::Timer(Tag { kind: LINK_HEARTBEAT, .. }) => self.peers.send_link_heartbeats(ctx),
            Input::Timer(Tag { kind: REDIAL, arg }) => self.peers.redial(arg, ctx),
            Input::Timer(Tag { kind: REQUEST_TIMEOUT, arg }) => self.requests.on_timeout(arg, ctx),
            Input::Timer(Tag { kind: READ_RETRY, .. }) => {
                self.requests.request_read_index(&mut self.node, ctx)
            }
            Input::Disk(_, DiskOutcome::Failed) => {
                return ctx.exit("failed to save Raft hard state and entries");
            }
            Input::Disk(_, DiskOutcome::Done) => {
                self.peer_checks.durability.on_synced();
                self.syncing.take().into_iter().flatten().for_each(|it| self.execute(it, ctx));
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Started | Input::Timer(_) | Input::Granted(_) | Input::Flow(..) => {}
        }
        if self.syncing.is_none() && std::mem::take(&mut self.is_tick_due) {
            self.tick(ctx);
        }
        self.observe_leader(ctx);
        self.requests.advance(&mut self.node, ctx);
        while self.syncing.is_none() && !self.node.outputs.is_empty() {
            self.handle_ready(ctx);
            self.requests.advance(&mut self.node, ctx);
        }
    }

    fn tick(&mut self, ctx: &mut Ctx<'_>) {
        self.ticks += 1;
        let earlier = self.node.outputs.len();
        self.node.tick(|| ctx.random(ELECTION_TIMEOUT, self.ticks).first());
        self.check_outputs(earlier, ctx);
        self.ticks_without_leader = self.leader.map_or(self.ticks_without_leader + 1, |_| 0);
        if NO_LEADER_MAX * self.options.raft.election_ticks <= self.ticks_without_leader {
            self.requests.store.cancel_watches::<Etcd>(ctx);
        }
    }

    /// Checks the outputs that follow the first `earlier` ones.
    fn check_outputs(&mut self, earlier: usize, ctx: &mut Ctx<'_>) {
        let last = self.node.replica().last();
        ctx.check(self.peer_checks.on_outputs(&self.node.outputs[earlier..], last));
    }

    fn observe_leader(&mut self, ctx: &mut Ctx<'_>) {
        let leader = self.node.replica().leader();
        if std::mem::replace(&mut self.leader, leader) != leader && leader.is_some() {
            self.leader_changes += 1;
            ctx.open_gate(Etcd::GATE);
            self.requests.finish_reads(Err(Error::LeaderChanged), ctx);
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let ConnEvent::Accepted { port: PEER_PORT, from } = event {
            let is_bootstrapped = self.requests.bootstrapped.contains(&from);
            self.peers.accept(from, conn, ctx);
            self.peers.send(from, PeerMessage::Members { is_bootstrapped }, ctx);
        } else if let Some((from, message)) = self.peers.receive(conn, event, ctx) {
            match message {
                PeerMessage::Raft(message) => {
                    self.checks.on_message(from, &message);
                    self.peer_checks.on_message(&message);
                    let earlier = self.node.outputs.len();
                    self.node.step(Server(from.0), message);
                    self.check_outputs(earlier, ctx);
                }
                // With its votes forgotten, it could help to elect a leader that lacks entries.
                PeerMessage::Members { is_bootstrapped: true }
                    if self.node.replica().term() == 0 =>
                {
                    ctx.exit("member has already been bootstrapped");
                }
                PeerMessage::Members { .. } | PeerMessage::LinkHeartbeat => {}
            }
        } else if is_disconnect(event) {
            self.requests.store.on_disconnect(conn);
        } else if let Some((caller, request)) = Caller::receive::<Etcd>(conn, event, ctx) {
            self.requests.on_request(caller, request, ctx);
        }
    }

    /// Executes a batch of outputs with one fsync. A leader replicates in parallel with its own.
    fn handle_ready(&mut self, ctx: &mut Ctx<'_>) {
        for output in std::mem::take(&mut self.node.outputs) {
            let is_from_leader =
                matches!(output, Output::Send(_, Message::Append(_) | Message::Heartbeat { .. }));
            // A vote or acknowledgement promises that its state survives a restart.
            let waits = matches!(output, Output::Send(..) | Output::Log(_)) && !is_from_leader;
            match self
                .syncing
                .as_mut()
                .filter(|_| mutation!("etcd/respond-before-sync", waits, false))
            {
                Some(waiting) => waiting.push(output),
                None => self.execute(output, ctx),
            }
        }
        if self.syncing.is_some() {
            ctx.sync(WAL, Tag::new(SYNC));
        }
    }

    fn execute(&mut self, output: Output<Proposal>, ctx: &mut Ctx<'_>) {
        match output {
            Output::HardState(term, vote) => {
                ctx.append(WAL, WalRecord::HardState(term, vote));
                self.peer_checks.durability.on_state_written(term, vote);
                self.peer_checks.durability.on_sync_needed();
                self.syncing.get_or_insert_default();
            }
            Output::Append(entries) => {
                entries.into_iter().for_each(|entry| ctx.append(WAL, WalRecord::Entry(entry)));
                self.peer_checks.durability.on_sync_needed();
                self.syncing.get_or_insert_default();
            }
            Output::Log(id) => {
                self.checks.on_synced(ctx.me(), id);
                self.node.logged(id);
            }
            Output::Send(to, message) => {
                ctx.check(self.peer_checks.may_send(&message));
                self.peers.send(ProcessId(to.0), PeerMessage::Raft(message), ctx)
            }
            Output::Commit(entry) => self.on_commit(&entry, ctx),
            Output::ReadState { id, index } => self.requests.on_read_state(id, index),
            Output::LostLeader(leader) => record(LOST_LEADER, [leader.0.into()], ctx),
            Output::BecameLeader(first) => self.on_elected(first, ctx),
            Output::SteppedDown { lost_quorum } => {
                let term = Term(self.leading.take().unwrap_or_default());
                record(STEPPED_DOWN, [lost_quorum.into()], ctx);
                self.change_role(Role::Leader, Role::Follower, term, ctx);
            }
            Output::Exit(reason) => ctx.exit(reason),
        }
    }

    fn change_role(&self, old: Role, new: Role, term: Term, ctx: &mut Ctx<'_>) {
        let resource = self.options.resource;
        ctx.record(HistoryEvent::RoleLost { resource, role: old, term });
        ctx.record(HistoryEvent::RoleClaimed { resource, role: new, term });
    }

    fn on_elected(&mut self, first: OpId, ctx: &mut Ctx<'_>) {
        let (resource, term) = (self.options.resource, Term(first.term));
        self.leading = Some(first.term);
        ctx.check(self.checks.may_lead(first.term, self.options.members.len()));
        ctx.record(HistoryEvent::Restored { resource, position: Position(first.index - 1) });
        ctx.record(HistoryEvent::TermBegun { resource, term });
        self.change_role(Role::Follower, Role::Leader, term, ctx);
        ctx.tracepoint(ELECTED.tracepoint());
        record(LEADS, [first.term], ctx);
    }

    fn on_commit(&mut self, entry: &Entry<Proposal>, ctx: &mut Ctx<'_>) {
        let (resource, position) = (self.options.resource, Position(entry.id.index));
        let payload = match &entry.content {
            Content::Write(proposal) => proposal.id ^ u64::from(proposal.origin.0) << 40,
            Content::NoOp | Content::Config(_) => 0,
        };
        let content = ContentHash(payload ^ entry.id.term.rotate_left(52));
        let term = Term(self.leading.unwrap_or(self.node.replica().term()));
        ctx.append(WAL, WalRecord::Commit(entry.id.index));
        ctx.record(HistoryEvent::Applied { resource, term, position, content });
        // Any member may answer the client, so the leader's commit counts as the acknowledgement.
        if self.leading == Some(entry.id.term) {
            ctx.check(self.checks.may_commit(entry.id, self.options.members.len()));
            ctx.record(HistoryEvent::Acknowledged { resource, term, position, content });
        }
        self.requests.apply(entry, ctx);
    }
}
