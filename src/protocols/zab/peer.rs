//! Peer: one server of the ensemble, from recovery through its roles.
//!
//! Here: recovery, the change between LOOKING, FOLLOWING and LEADING, what step-down keeps.
//! Never here: sockets, timers' spans beyond the protocol's, sessions.
//! Modelled on: 3.8.4 `QuorumPeer`, `ZooKeeperServer#shutdown`. Left out: observers, read-only
//! mode, a database that refuses to start.

mod reconfig;

use super::core::{Core, Turn};
use super::database::Database;
use super::election::{self, Election};
use super::interface::{Effect, Input, Leave, Machine, Ticket, Timer, Volume, WriteKind};
use super::leader::Leader;
use super::learner::Learner;
use super::log_thread::LogThread;
use super::rules::{Ending, Keep, LogEnd, Rules};
use super::types::{Epoch, PeerState, Settings, Vote, Zxid};
use crate::engine::time::Monotonic;
use crate::mutation;
use crate::protocols::Outbox;

#[derive(Clone, Debug)]
enum Role<M: Machine> {
    Looking,
    Leading(Box<Leader<M>>),
    Following(Box<Learner<M>>),
    /// Messages are answered with the state of the role that ends.
    ShuttingDown {
        keep: Keep,
        /// Everything but the log thread has ended.
        waits_for_log: bool,
    },
}

/// A server of the ensemble.
#[derive(Clone, Debug)]
pub struct Peer<M: Machine> {
    core: Core<M>,
    election: Election,
    role: Role<M>,
    /// `shuttingDownLE`.
    shutting_down_election: bool,
}

impl<M: Machine> Peer<M> {
    /// `loadDataBase`: from the volume alone. Missing epochs default to the last zxid's.
    pub fn recover(settings: Settings, rules: Rules, volume: &dyn Volume<M>) -> Peer<M> {
        let mut db = Database::new(settings.commit_log_count);
        db.load(volume);
        let of_zxid = db.last_processed().epoch();
        let file = volume.current_epoch().unwrap_or(of_zxid);
        let log = LogThread::new(&settings);
        let core = Core {
            accepted_epoch: volume.accepted_epoch().unwrap_or(of_zxid),
            current_epoch: (rules.disk.epoch_found)(file, volume.current_epoch_tmp(), of_zxid),
            amnesiac: is_amnesiac(&settings, volume) && !rules.disk.amnesiac_votes,
            oracle: settings.oracle,
            views: super::reconfig::found(&settings, volume),
            views_unsaved: false,
            designated: None,
            settings,
            rules,
            db,
            log,
            outbid_by: Epoch(0),
            reign: 0,
            stores_closed: false,
            snapshot_due: false,
        };
        let election = Election::new(&core.settings, core.rules, core.ballot());
        Peer { core, election, role: Role::Looking, shutting_down_election: false }
    }

    /// Whether the volume makes sense: else upstream refuses to start.
    pub fn may_start(&self, volume: &dyn Volume<M>) -> bool {
        self.core.current_epoch <= self.core.accepted_epoch
            && self.core.db.last_processed().epoch() <= self.core.current_epoch
            && (self.core.rules.disk.trusts_log_alone || has_beginning(volume))
    }

    /// Whether it found no files though it should have, and cannot vote before it has synced.
    pub const fn is_amnesiac(&self) -> bool {
        self.core.amnesiac
    }

    /// Into the first election.
    pub fn start(&mut self, out: &mut Outbox<Effect<M>>) {
        self.look(out);
    }

    /// What the peer holds itself for.
    pub const fn state(&self) -> PeerState {
        self.election.state()
    }

    /// What it answers in elections.
    pub const fn current_vote(&self) -> Vote {
        self.election.current_vote()
    }

    /// The tree and its zxid.
    pub const fn database(&self) -> &Database<M> {
        &self.core.db
    }

    /// The tree, for what is done to it without a transaction.
    pub const fn database_mut(&mut self) -> &mut Database<M> {
        &mut self.core.db
    }

    /// The reign, if this peer leads it or is about to.
    pub const fn leader(&self) -> Option<&Leader<M>> {
        match &self.role {
            Role::Leading(leader) => Some(leader),
            Role::Looking | Role::Following(_) | Role::ShuttingDown { .. } => None,
        }
    }

    /// The learner, if this peer follows or is about to.
    pub const fn learner(&self) -> Option<&Learner<M>> {
        match &self.role {
            Role::Following(learner) => Some(learner),
            Role::Looking | Role::Leading(_) | Role::ShuttingDown { .. } => None,
        }
    }

    /// Whether a write to the log failed and the role has not ended yet: clients are refused.
    pub fn failed(&self) -> bool {
        match &self.role {
            Role::Leading(_) => self.core.log.is_dead() && self.core.rules.leading.minds_its_log,
            Role::Following(learner) => learner.failed(),
            Role::Looking | Role::ShuttingDown { .. } => false,
        }
    }

    /// Epochs as in the files: accepted, current.
    pub const fn epochs(&self) -> (Epoch, Epoch) {
        (self.core.accepted_epoch, self.core.current_epoch)
    }

    /// After how many transactions the log is rolled next.
    pub const fn set_roll_after(&mut self, transactions: u64) {
        self.core.log.set_roll_after(transactions);
    }

    /// The zxid that the next proposal will take; none unless this peer broadcasts.
    pub fn next_zxid(&self) -> Option<Zxid> {
        let leader = self.leader().filter(|leader| leader.broadcasting())?;
        Some(leader.last_proposed().next())
    }

    /// One input, with all that follows from it.
    pub fn step(
        &mut self,
        now: Monotonic,
        input: Input<M>,
        volume: &dyn Volume<M>,
        out: &mut Outbox<Effect<M>>,
    ) {
        self.begin(now, input, volume, out);
        while self.go_on(now, volume, out) {}
    }

    /// The next transaction that follows from the last input: a leader whose log is durable commits
    /// them one by one, and reads are answered in between. False: there is none.
    pub fn go_on(
        &mut self,
        now: Monotonic,
        volume: &dyn Volume<M>,
        out: &mut Outbox<Effect<M>>,
    ) -> bool {
        match &mut self.role {
            Role::Leading(leader) => {
                let turn = &mut Turn { now, volume, out };
                let goes_on = leader.acknowledge_next(&mut self.core, turn);
                self.mind_views(out);
                goes_on
            }
            Role::Looking | Role::Following(_) | Role::ShuttingDown { .. } => false,
        }
    }

    /// One input, without what [`Peer::go_on`] does.
    pub fn begin(
        &mut self,
        now: Monotonic,
        input: Input<M>,
        volume: &dyn Volume<M>,
        out: &mut Outbox<Effect<M>>,
    ) {
        match input {
            Input::Notification(n) => {
                self.hear_of(n.config, &mut Turn { now, volume, out });
                if self.shutting_down_election {
                    return;
                }
                self.elect(now, volume, out, |election, out| election.receive(&n, out));
                let looks = n.state == PeerState::Looking && n.from != self.core.settings.me;
                if let Some(leader) = self.leader().filter(|_| looks)
                    && self.election.elected_by(n.from)
                    && let Err(leave) = leader.voter_looks(now, &self.core)
                {
                    self.step_down(leave, Turn { now, volume, out });
                }
                return;
            }
            Input::Timer { timer: Timer::Poll, .. } if self.shutting_down_election => {
                return self.look_anew(out);
            }
            Input::Timer { timer: Timer::Poll, delivered } => {
                return self
                    .elect(now, volume, out, |election, out| election.poll_empty(delivered, out));
            }
            Input::ShutDown => {
                if let Role::ShuttingDown { waits_for_log, .. } = &mut self.role {
                    *waits_for_log = true;
                }
                return self.shut_down(Turn { now, volume, out });
            }
            Input::Written(Ticket { kind: WriteKind::Log, reign }, _)
                if reign != self.core.reign =>
            {
                self.core.log.let_go();
                return self.core.flush_log(&mut Turn { now, volume, out });
            }
            Input::Written(Ticket { kind: WriteKind::Views, .. }, written) => {
                self.core.views_written(written, &mut Turn { now, volume, out });
            }
            Input::Timer { .. }
            | Input::Written(..)
            | Input::LeaderLoaded
            | Input::ServerStarted
            | Input::LearnerConnected(_)
            | Input::LearnerPacket(..)
            | Input::LearnerLost(_)
            | Input::LeaderConnected
            | Input::LeaderRefused
            | Input::LeaderPacket(_)
            | Input::LeaderLost
            | Input::Propose(_) => {}
        }
        let mut turn = Turn { now, volume, out };
        let done = match &mut self.role {
            Role::Leading(leader) => lead(leader, &mut self.core, input, &mut turn),
            Role::Following(learner) => {
                let done = follow(learner, &mut self.core, input, &mut turn);
                if learner.following() {
                    let epoch = learner.epoch();
                    self.election.update_vote(epoch);
                }
                done
            }
            Role::ShuttingDown { .. } => {
                if let Input::Written(Ticket { kind: WriteKind::Log, .. }, written) = input {
                    self.core.joined_log_written(written, &mut turn);
                    self.shut_down(turn);
                }
                return;
            }
            Role::Looking => Ok(()),
        };
        if let Some(leader) = self.leader().filter(|leader| leader.broadcasting()) {
            let epoch = leader.epoch();
            self.election.update_vote(epoch);
        }
        self.mind_views(out);
        if let Err(leave) = done {
            self.step_down(leave, Turn { now, volume, out });
        }
    }

    fn look(&mut self, out: &mut Outbox<Effect<M>>) {
        self.core.reign += 1;
        self.role = Role::Looking;
        out.ask(Effect::Looking);
        let mut asked = Outbox::default();
        self.election.oracle = self.core.oracle;
        self.election.views = self.core.views;
        self.election.enter(self.core.ballot(), &mut asked);
        let elected = translate(asked, out);
        assert!(elected.is_none(), "an election needs a notification");
    }

    fn elect(
        &mut self,
        now: Monotonic,
        volume: &dyn Volume<M>,
        out: &mut Outbox<Effect<M>>,
        act: impl FnOnce(&mut Election, &mut Outbox<election::Effect>),
    ) {
        let mut asked = Outbox::default();
        act(&mut self.election, &mut asked);
        let Some(vote) = translate(asked, out) else { return };
        out.ask(Effect::Cancel(Timer::Poll));
        self.take_role(vote, Turn { now, volume, out });
    }

    fn take_role(&mut self, vote: Vote, mut turn: Turn<'_, M>) {
        turn.ask(Effect::Elected(vote));
        self.role = if vote.ballot.leader == self.core.settings.me {
            Role::Leading(Box::new(Leader::new(&mut turn)))
        } else {
            Role::Following(Box::new(Learner::new(vote.ballot.leader, &self.core, &mut turn)))
        };
    }

    /// `Leader#shutdown`, `Learner#shutdown`.
    fn step_down(&mut self, leave: Leave, mut turn: Turn<'_, M>) {
        let (ending, served) = match &mut self.role {
            Role::Leading(leader) => {
                let served = leader.broadcasting();
                leader.shut_down(&mut self.core, &mut turn);
                (if served { Ending::Served } else { Ending::Early }, served)
            }
            Role::Following(learner) => {
                turn.ask(Effect::Cancel(Timer::Learner));
                turn.ask(Effect::HangUp);
                match self.core.rules.disk.log_end {
                    LogEnd::Joined => self.core.join_log(&mut turn),
                    LogEnd::Dies => self.core.log.die(),
                    LogEnd::LivesOn => self.core.log.live_on(),
                }
                (learner.ending(), learner.following())
            }
            Role::Looking | Role::ShuttingDown { .. } => unreachable!("no role to leave"),
        };
        let keep = (self.core.rules.disk.keep)(ending);
        self.role = Role::ShuttingDown { keep, waits_for_log: false };
        turn.ask(Effect::Cancel(Timer::Log));
        turn.ask(Effect::StepDown { leave, served });
    }

    fn shut_down(&mut self, turn: Turn<'_, M>) {
        let volume = turn.volume;
        let Role::ShuttingDown { keep, waits_for_log: true } = self.role else { return };
        if mutation!("zab/no-wait-for-log", !self.core.log.idle(), false) {
            return;
        }
        let (memory, disk) = (self.core.db.last_processed(), volume.last_logged());
        match keep {
            Keep::FastForward if !(self.core.rules.disk.ahead)(memory, disk) => {
                self.core.db.fast_forward(volume);
            }
            Keep::AsIs => {}
            Keep::FastForward | Keep::Clear => {
                self.core.db.clear();
                self.core.db.load(volume);
            }
        }
        if self.core.designated.take().is_none() {
            return self.look(turn.out);
        }
        self.core.reign += 1;
        let vote = self.election.take_designated();
        self.take_role(vote, turn);
    }
}

/// A server whose files are gone: nobody left word that it is to begin anew.
fn is_amnesiac<M: Machine>(settings: &Settings, volume: &dyn Volume<M>) -> bool {
    !settings.autocreate
        && volume.snapshot(None).is_none()
        && !volume.has_log()
        && !volume.is_meant_to_be_empty()
}

/// Whether there is a snapshot to replay the log upon: even a new server has an empty one.
fn has_beginning<M: Machine>(volume: &dyn Volume<M>) -> bool {
    volume.snapshot(None).is_some() || !volume.has_log()
}

/// Passes the election's effects on; says who was elected.
fn translate<M: Machine>(
    asked: Outbox<election::Effect>,
    out: &mut Outbox<Effect<M>>,
) -> Option<Vote> {
    let mut elected = None;
    for effect in asked.effects {
        match effect {
            election::Effect::Send { to, notification } => {
                out.ask(Effect::Notify { to, notification });
            }
            election::Effect::ConnectAll => out.ask(Effect::ConnectAll),
            election::Effect::ArmPoll(span) => out.ask(Effect::Arm(Timer::Poll, span)),
            election::Effect::Elected(vote) => elected = Some(vote),
        }
    }
    out.broken.extend(asked.broken);
    elected
}

fn lead<M: Machine>(
    leader: &mut Leader<M>,
    core: &mut Core<M>,
    input: Input<M>,
    turn: &mut Turn<'_, M>,
) -> Result<(), Leave> {
    match input {
        Input::LeaderLoaded => leader.loaded(core, turn),
        Input::ServerStarted => leader.server_started(core, turn),
        Input::LearnerConnected(link) => leader.connected(link, core, turn),
        Input::LearnerPacket(link, packet) => leader.packet((link, packet), core, turn),
        Input::LearnerLost(link) => leader.lost(link, turn),
        Input::Propose(txn) => return leader.propose(txn, core, turn),
        Input::Timer { timer, .. } => match timer {
            Timer::Leader => return leader.main_timer(),
            Timer::HalfTick => return leader.half_tick(core, turn),
            Timer::Handler(link) => leader.handler_timer(link, core, turn),
            Timer::Log => core.flush_log(turn),
            Timer::Poll | Timer::Learner => {}
        },
        Input::Written(ticket, _) if ticket.reign != core.reign => {}
        Input::Written(Ticket { kind: WriteKind::Log, .. }, false) => core.log.fail(),
        Input::Written(_, false) => return Err(Leave("Unexpected internal error")),
        Input::Written(ticket, true) => match ticket.kind {
            WriteKind::AcceptedEpoch => leader.accepted_epoch_written(core, turn),
            WriteKind::CurrentEpoch => leader.current_epoch_written(core, turn),
            WriteKind::Log => leader.log_flushed(core, turn),
            WriteKind::Snapshot | WriteKind::Views => {}
        },
        Input::Notification(_)
        | Input::ShutDown
        | Input::LeaderConnected
        | Input::LeaderRefused
        | Input::LeaderPacket(_)
        | Input::LeaderLost => {}
    }
    Ok(())
}

fn follow<M: Machine>(
    learner: &mut Learner<M>,
    core: &mut Core<M>,
    input: Input<M>,
    turn: &mut Turn<'_, M>,
) -> Result<(), Leave> {
    match input {
        Input::LeaderConnected => learner.connected(core, turn),
        Input::LeaderRefused => return learner.refused(core, turn),
        Input::LeaderPacket(packet) => return learner.packet(packet, core, turn),
        Input::LeaderLost => return learner.lost(),
        Input::Timer { timer, .. } => match timer {
            Timer::Learner => return learner.timer(core, turn),
            Timer::Log => core.flush_log(turn),
            Timer::Poll | Timer::Leader | Timer::HalfTick | Timer::Handler(_) => {}
        },
        // NEWLEADER waits for the configurations of an earlier role too.
        Input::Written(Ticket { kind, reign }, _)
            if reign != core.reign && kind != WriteKind::Views => {}
        Input::Written(Ticket { kind: WriteKind::Log, .. }, false) => {
            return learner.log_failed(core);
        }
        Input::Written(_, false) => return Err(Leave("Unexpected internal error")),
        Input::Written(ticket, true) => match ticket.kind {
            WriteKind::AcceptedEpoch => return learner.accepted_epoch_written(core, turn),
            WriteKind::CurrentEpoch => return learner.current_epoch_written(core, turn),
            WriteKind::Snapshot => return learner.snapshot_written(core, turn),
            WriteKind::Log => return learner.log_flushed(core, turn),
            WriteKind::Views => return learner.views_written(core, turn),
        },
        Input::Notification(_)
        | Input::ShutDown
        | Input::LeaderLoaded
        | Input::ServerStarted
        | Input::LearnerConnected(_)
        | Input::LearnerPacket(..)
        | Input::LearnerLost(_)
        | Input::Propose(_) => {}
    }
    Ok(())
}
