//! Roles: what the protocol asks of the process, and what the history hears of it.
//!
//! Here: each effect of the peer, carried out; claims and losses of roles.
//! Never here: why.
//! Modelled on: ZooKeeper 3.8.4 `QuorumPeer#run`, `Leader#lead`, `Leader#startZkServer`.

use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;
use crate::history::{Fact, NoteName, Position, Role, Term};
use crate::protocols::zab::{self, Effect, Epoch};
use crate::protocols::zookeeper::DataTree;
use crate::systems::zookeeper::marks;
use crate::systems::zookeeper::options::SNAPSHOT_BYTES_S;
use crate::systems::zookeeper::quorum_api::{
    ELECTION_PORT, ElectionPort, QUORUM_PORT, QuorumMessage, QuorumPort,
};

use super::{BIND, SHUTDOWN, START_SERVER, ZooKeeperServer, files, kind};

/// For whom the client port works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Serving {
    /// Connections are closed at their first bytes.
    Nobody,
    /// Clients of the leader.
    AsLeader(Epoch),
    /// Clients of a learner.
    AsLearner(Epoch),
}

impl Serving {
    const fn role(self) -> Option<(Role, Term)> {
        match self {
            Serving::Nobody => None,
            Serving::AsLeader(epoch) => Some((Role::Leader, Term(epoch.0 as u64))),
            Serving::AsLearner(epoch) => Some((Role::Follower, Term(epoch.0 as u64))),
        }
    }
}

impl ZooKeeperServer {
    /// The reign under which this server stores and applies.
    pub(super) fn term(&self) -> Term {
        let peer = self.peer.as_ref();
        let epoch = peer.and_then(|peer| {
            // Who is elected and finds no quorum has only proposed one.
            let leader = peer.leader().filter(|leader| leader.broadcasting());
            let led = leader.map(|leader| leader.epoch());
            led.or_else(|| peer.learner().map(|learner| learner.epoch()))
        });
        Term(epoch.map_or(0, |epoch| u64::from(epoch.0)))
    }

    #[inline]
    pub(super) fn perform(&mut self, ctx: &mut Ctx<'_>) {
        if !(self.outbox.effects.is_empty() && self.outbox.broken.is_empty()) {
            self.empty_outbox(ctx);
        }
    }

    /// An effect may lead to another step, which finds the outbox empty.
    fn empty_outbox(&mut self, ctx: &mut Ctx<'_>) {
        self.outbox.turn_over(|broken| ctx.invariant(broken, false));
        let mut effects = std::mem::take(&mut self.outbox.effects);
        while let Some(effect) = effects.pop() {
            self.carry_out(effect, ctx);
        }
        self.outbox.effects = effects;
    }

    fn carry_out(&mut self, effect: Effect<DataTree>, ctx: &mut Ctx<'_>) {
        match effect {
            Effect::Notify { to, notification } => self.notify(to, notification, ctx),
            Effect::ConnectAll => self.connect_all(ctx),
            Effect::CloseElectionPort => self.close_election_port(ctx),
            Effect::OpenElectionPort => ctx.listen::<ElectionPort>(ELECTION_PORT),
            Effect::Arm(timer, span) => self.arm(timer, span, ctx),
            Effect::Cancel(timer) => self.disarm(timer, ctx),
            Effect::Looking => {
                ctx.mark(marks::ELECTION_STARTED.mark());
                say(marks::LOOKING.note(), 0, ctx);
            }
            Effect::Elected(vote) => {
                self.quorum.dialled = false;
                ctx.mark(marks::ELECTED.mark());
                say(marks::CHOSEN.note(), u64::from(vote.ballot.leader.0), ctx);
            }
            Effect::OpenQuorumPort => {
                self.proposed = false;
                ctx.mark(marks::LEADING.mark());
                let span = self.span(BIND, self.options.spans.bind, ctx);
                self.stage = ctx.arm(span, Tag::new(kind::BIND));
            }
            Effect::StartServer { .. } => {
                let span = self.span(START_SERVER, self.options.spans.startup, ctx);
                self.stage = ctx.arm(span, Tag::new(kind::START_SERVER));
            }
            Effect::ToLearner(link, packet) => {
                self.tell_proposed(&packet, ctx);
                self.send_down(link, QuorumMessage::Down(packet), ctx);
            }
            Effect::CloseLearner(link) => self.close_learner(link, ctx),
            Effect::DialLeader(to) => self.dial_leader(to, ctx),
            Effect::HangUp => self.hang_up(ctx),
            Effect::ToLeader(packet) => {
                self.tell_acknowledged(packet, ctx);
                self.tell_leader(packet, ctx);
            }
            Effect::ReplyPing(zxid) => {
                self.put_off_silence(zab::Timer::Learner, ctx);
                let touched = self.clients.touched.take();
                self.send_up(QuorumMessage::Pong { zxid, touched }, ctx);
            }
            Effect::WriteAcceptedEpoch(epoch, ticket) => {
                ctx.mark(marks::PROMISING.mark());
                self.write_epoch((files::ACCEPTED_EPOCH, epoch), ticket, ctx);
            }
            Effect::WriteCurrentEpoch(epoch, ticket) => {
                ctx.mark(marks::ADOPTING.mark());
                self.write_current_epoch(epoch, ticket, ctx);
            }
            Effect::WriteViews(views, ticket) => {
                ctx.mark(marks::RECONFIGURING.mark());
                self.write_views(views, ticket, ctx);
            }
            Effect::WriteSnapshot(zxid, state, ticket) => {
                ctx.mark(marks::SNAPSHOT.mark());
                self.write_snapshot((zxid, state), ticket, ctx);
            }
            Effect::Append(logged) => self.append(logged, ctx),
            Effect::SyncLog(ticket) => self.sync_log(ticket, ctx),
            Effect::RollLog => self.roll_log(ctx),
            Effect::TruncateLog(keep) => self.truncate_log(keep, ctx),
            Effect::RemoveSnapshots(newest) => self.remove_snapshots(newest, ctx),
            Effect::Committed { logged, outcome } => self.committed(&logged, outcome, ctx),
            Effect::Leads(epoch) => self.leads(epoch, ctx),
            Effect::Follows(epoch) => {
                ctx.mark(marks::FOLLOWING.mark());
                self.tell_restored(ctx);
                self.serve(Serving::AsLearner(epoch), ctx);
            }
            Effect::StepDown { served, .. } => self.step_down(served, ctx),
            Effect::Exit(reason) => ctx.exit(reason),
        }
    }

    pub(super) fn bind_quorum_port(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<QuorumPort>(QUORUM_PORT);
        let bytes = self.peer.as_ref().map_or(0, |peer| peer.database().tree().bytes());
        let span = SimDuration::from_secs(1).scaled(bytes, SNAPSHOT_BYTES_S);
        self.stage = ctx.arm(span, Tag::new(kind::LEADER_LOAD));
    }

    /// `loadData`: nodes without a session go, without a transaction; then the snapshot.
    pub(super) fn leader_loaded(&mut self, ctx: &mut Ctx<'_>) {
        let Some(peer) = &mut self.peer else { return };
        let zxid = peer.database().last_processed();
        peer.database_mut().tree_mut().drop_orphans(zxid);
        let (zxid, state) = (peer.database().last_processed(), peer.database().tree().clone());
        self.led_from = zxid;
        self.write_snapshot((zxid, state), None, ctx);
        self.run(zab::Input::LeaderLoaded, ctx);
    }

    fn leads(&mut self, epoch: Epoch, ctx: &mut Ctx<'_>) {
        ctx.mark(marks::BROADCAST.mark());
        say(marks::SERVES.note(), u64::from(epoch.0), ctx);
        let term = Term(u64::from(epoch.0));
        ctx.note(Fact::TermBegun { resource: self.options.log, term });
        self.tell_restored(ctx);
        self.serve(Serving::AsLeader(epoch), ctx);
        // Whatever lies beyond the history that it leads with is no part of the log any more.
        let (resource, position) = (self.options.log, Position(self.led_from.0));
        ctx.note(Fact::Truncated { resource, position });
        self.begin_tracking(ctx);
    }

    fn serve(&mut self, serving: Serving, ctx: &mut Ctx<'_>) {
        self.serving = serving;
        self.tell_voters(ctx);
        ctx.open_gate(marks::SERVING);
        if let Some((role, term)) = serving.role() {
            ctx.note(Fact::RoleClaimed { resource: self.options.log, role, term });
        }
    }

    /// Sockets first, clients among them; the threads take their time.
    fn step_down(&mut self, served: bool, ctx: &mut Ctx<'_>) {
        ctx.unlisten(QUORUM_PORT);
        ctx.cancel(self.stage);
        if let Some((role, term)) = self.serving.role() {
            ctx.note(Fact::RoleLost { resource: self.options.log, role, term });
        }
        self.serving = Serving::Nobody;
        self.drop_clients(ctx);
        self.close_learners(ctx);
        let spans = self.options.spans;
        let latency = if served { spans.shutdown } else { spans.shutdown_unserved };
        let span = self.span(SHUTDOWN, latency, ctx);
        self.stage = ctx.arm(span, Tag::new(kind::SHUTDOWN));
    }
}

/// A line of the timeline.
fn say(name: NoteName, field: u64, ctx: &mut Ctx<'_>) {
    ctx.note(Fact::Noted { name, fields: [field, 0, 0, 0] });
}
