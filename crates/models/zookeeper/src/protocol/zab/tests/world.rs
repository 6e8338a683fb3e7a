//! A small deterministic simulator for three ZAB peers, independent of the engine.
//!
//! Delivers messages in order per connection, injects faults at the n-th event, and keeps the ghost
//! state for the safety checks.

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::Monotonic;
use hadr_core::protocol::Outbox;

use super::super::interface::{
    Effect, Input, Logged, Ticket, Timer, ToLeader, ToLearner, WriteKind,
};
use super::super::peer::Peer;
use super::super::rules::Rules;
use super::super::types::{Epoch, Link, Notification, Settings, Sid, Zxid};
use super::disk::{Disk, RecordingMachine};

const MS: u64 = 1_000_000;

/// A fault on the server with this index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TestFault {
    /// Kills the server for two seconds. Written data survives.
    Kill(usize),
    /// Like `Kill`, but only synced data survives.
    PowerLoss(usize),
    /// Every connection of a server breaks.
    Disconnect(usize),
    /// A server's disk is full for two seconds.
    DiskFull(usize),
}

#[derive(Clone, Debug)]
pub(crate) struct Options {
    pub(crate) rules: Rules,
    pub(crate) seed: u64,
    /// Faults, each with the event number at which it is injected.
    pub(crate) faults: Vec<(u64, TestFault)>,
    pub(crate) transactions: u64,
    pub(crate) run_ms: u64,
}

#[derive(Clone, Debug)]
enum Event {
    Start,
    Notified(Notification),
    TimerFired(Timer, u64),
    Written(CompletedWrite),
    ShutDown,
    Loaded,
    Started,
    /// The disk has free space again.
    DiskFreed,
    /// A connect arrives at the leader.
    Connects(Link),
    /// The result of a connection attempt reaches the learner.
    Connected(Link, bool),
    Up(Link, ToLeader),
    Down(Link, ToLearner<RecordingMachine>),
    LearnerLost(Link),
    LeaderLost(Link),
}

#[derive(Clone, Debug)]
enum CompletedWrite {
    Accepted(Epoch, Ticket),
    Current(Epoch, Ticket),
    Snapshot(Zxid, RecordingMachine, Ticket),
    Log(usize, Ticket),
}

#[derive(Clone, Debug, Default)]
struct Server {
    peer: Option<Peer<RecordingMachine>>,
    disk: Disk,
    incarnation: u64,
    timers: OrdMap<Timer, u64>,
    port_open: bool,
    upstream: Option<Link>,
}

#[derive(Clone)]
pub(crate) struct World {
    options: Options,
    now: u64,
    sequence: u64,
    events: OrdMap<(u64, u64), (usize, u64, Event)>,
    servers: Vec<Server>,
    /// Learner, leader, latest arrival each way, whether open.
    links: OrdMap<Link, (usize, usize, [u64; 2], bool)>,
    notified_last: OrdMap<(usize, usize), u64>,
    rng: u64,
    links_made: u64,
    pub(crate) steps: u64,
    next_txn: u64,
    /// The server that established each epoch.
    established: OrdMap<Epoch, usize>,
    /// The committed sequence.
    pub(crate) committed: Vec<(Zxid, u64)>,
    pub(crate) violations: Vec<String>,
    pub(crate) step_downs: Vec<(usize, &'static str)>,
    /// The servers that refused to start because of inconsistent files.
    pub(crate) refused: [bool; 3],
    looking_since: [u64; 3],
    /// The winner and duration in nanoseconds of each election.
    pub(crate) elections: Vec<(usize, u64)>,
    pub(crate) leader_at_end: usize,
}

impl World {
    pub(crate) fn run(options: Options) -> World {
        let mut world = World::new(options);
        while world.step().is_some() {}
        world.check_convergence();
        world
    }

    pub(crate) fn new(options: Options) -> World {
        let mut world = World {
            now: 0,
            sequence: 0,
            events: OrdMap::new(),
            servers: vec![Server::default(); 3],
            links: OrdMap::new(),
            notified_last: OrdMap::new(),
            rng: options.seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1,
            links_made: 0,
            steps: 0,
            next_txn: 0,
            established: OrdMap::new(),
            committed: Vec::new(),
            violations: Vec::new(),
            step_downs: Vec::new(),
            refused: [false; 3],
            looking_since: [0; 3],
            elections: Vec::new(),
            leader_at_end: 0,
            options,
        };
        for index in 0..3 {
            world.after(index, world.options.seed % 7 * MS, Event::Start);
        }
        world
    }

    /// Runs the next event and returns the server that handled it.
    pub(crate) fn step(&mut self) -> Option<usize> {
        while let Some(((at, _), (index, incarnation, event))) = self.events.pop_first() {
            if self.options.run_ms * MS < at {
                break;
            }
            self.now = at;
            if incarnation == self.servers[index].incarnation {
                self.dispatch(index, event);
                return Some(index);
            }
        }
        None
    }

    fn draw(&mut self, bound: u64) -> u64 {
        self.rng ^= self.rng << 13;
        self.rng ^= self.rng >> 7;
        self.rng ^= self.rng << 17;
        self.rng % bound
    }

    fn at(&mut self, index: usize, at: u64, event: Event) {
        self.sequence += 1;
        let incarnation = self.servers[index].incarnation;
        self.events.insert((at, self.sequence), (index, incarnation, event));
    }

    fn after(&mut self, index: usize, delay: u64, event: Event) {
        self.at(index, self.now + delay, event);
    }

    fn dispatch(&mut self, index: usize, event: Event) {
        self.steps += 1;
        let step = self.steps;
        let faults: Vec<TestFault> = self
            .options
            .faults
            .iter()
            .filter(|fault| fault.0 == step)
            .map(|fault| fault.1)
            .collect();
        let incarnation = self.servers[index].incarnation;
        for fault in faults {
            self.inject(fault);
        }
        if incarnation == self.servers[index].incarnation {
            self.deliver(index, event);
        }
    }

    pub(crate) fn inject(&mut self, fault: TestFault) {
        match fault {
            TestFault::Kill(victim) => self.kill(victim, false),
            TestFault::PowerLoss(victim) => self.kill(victim, true),
            TestFault::Disconnect(victim) => self.disconnect(victim),
            TestFault::DiskFull(victim) => {
                self.servers[victim].disk.full = true;
                self.after(victim, 2_000 * MS, Event::DiskFreed);
            }
        }
    }

    fn kill(&mut self, index: usize, power: bool) {
        self.disconnect(index);
        let server = &mut self.servers[index];
        server.peer = None;
        server.incarnation += 1;
        server.timers.clear();
        server.port_open = false;
        server.upstream = None;
        server.disk.full = false;
        if power {
            server.disk.lose_power();
        }
        self.after(index, 2_000 * MS, Event::Start);
    }

    fn disconnect(&mut self, index: usize) {
        let links: Vec<Link> = self.links.keys().copied().collect();
        for link in links {
            let (learner, leader, ..) = self.links[&link];
            if learner == index || leader == index {
                self.break_link(link);
            }
        }
    }

    fn break_link(&mut self, link: Link) {
        let Some(end) = self.links.get_mut(&link).filter(|end| end.3) else { return };
        end.3 = false;
        let (learner, leader, ..) = *end;
        self.after(leader, MS / 10, Event::LearnerLost(link));
        self.after(learner, MS / 10, Event::LeaderLost(link));
    }

    /// Simulates clients by submitting the next transaction to a serving leader.
    fn maybe_propose(&mut self, index: usize) {
        let wants = self.next_txn < self.options.transactions;
        let leads = |peer: &Peer<RecordingMachine>| peer.next_zxid().is_some();
        if wants && self.servers[index].peer.as_ref().is_some_and(leads) && self.draw(2) == 0 {
            self.next_txn += 1;
            self.input(index, Input::Propose(self.next_txn));
        }
    }

    fn deliver(&mut self, index: usize, event: Event) {
        match event {
            Event::Start => self.start(index),
            Event::Notified(n) => self.input(index, Input::Notification(n)),
            Event::TimerFired(timer, armed) => {
                if self.servers[index].timers.get(&timer) == Some(&armed) {
                    self.servers[index].timers.remove(&timer);
                    self.input(index, Input::Timer { timer, delivered: true });
                }
            }
            Event::Written(done) => self.written(index, done),
            Event::ShutDown => self.input(index, Input::ShutDown),
            Event::Loaded => {
                // `loadData` ends with a snapshot without fsync.
                let server = &mut self.servers[index];
                if let Some(peer) = &server.peer {
                    let (zxid, state) = (peer.database().last_processed(), peer.database().tree());
                    server.disk.snapshots.push((zxid, state.clone(), false));
                }
                self.input(index, Input::LeaderLoaded);
            }
            Event::DiskFreed => self.servers[index].disk.full = false,
            Event::Started => self.input(index, Input::ServerStarted),
            Event::Connects(link) => self.connects(index, link),
            Event::Connected(link, accepted) => {
                if self.servers[index].upstream == Some(link) {
                    let input =
                        if accepted { Input::LeaderConnected } else { Input::LeaderRefused };
                    self.input(index, input);
                }
            }
            Event::Up(link, packet) => self.input(index, Input::LearnerPacket(link, packet)),
            Event::Down(link, packet) => {
                if self.servers[index].upstream == Some(link) {
                    self.input(index, Input::LeaderPacket(packet));
                }
            }
            Event::LearnerLost(link) => self.input(index, Input::LearnerLost(link)),
            Event::LeaderLost(link) => {
                if self.servers[index].upstream == Some(link) {
                    self.input(index, Input::LeaderLost);
                }
            }
        }
        self.maybe_propose(index);
    }

    fn start(&mut self, index: usize) {
        let settings = Settings::sample(u32::try_from(index).expect("few") + 1, 3);
        let server = &mut self.servers[index];
        server.disk.roll();
        let mut peer = Peer::recover(settings, self.options.rules, &server.disk);
        if !peer.may_start(&server.disk) {
            self.refused[index] = true;
            return;
        }
        let mut out = Outbox::default();
        peer.start(&mut out);
        server.peer = Some(peer);
        self.perform(index, out);
    }

    fn connects(&mut self, index: usize, link: Link) {
        let learner = self.links[&link].0;
        let open = self.servers[index].port_open && self.links[&link].3;
        if !open {
            self.links.get_mut(&link).expect("created on connect").3 = false;
        }
        self.after(learner, MS / 10, Event::Connected(link, open));
        if open {
            self.input(index, Input::LearnerConnected(link));
        }
    }

    fn written(&mut self, index: usize, done: CompletedWrite) {
        let disk = &mut self.servers[index].disk;
        let append_failed =
            matches!(done, CompletedWrite::Log(..)) && std::mem::take(&mut disk.append_failed);
        if disk.full || append_failed {
            let (CompletedWrite::Accepted(_, ticket)
            | CompletedWrite::Current(_, ticket)
            | CompletedWrite::Snapshot(_, _, ticket)
            | CompletedWrite::Log(_, ticket)) = done;
            return self.input(index, Input::Written(ticket, false));
        }
        let ticket = match done {
            CompletedWrite::Accepted(epoch, ticket) => {
                disk.accepted_epoch = Some(epoch);
                ticket
            }
            CompletedWrite::Current(epoch, ticket) => {
                disk.current_epoch = Some(epoch);
                disk.current_epoch_tmp = None;
                ticket
            }
            CompletedWrite::Snapshot(zxid, state, ticket) => {
                disk.snapshots.push((zxid, state, true));
                ticket
            }
            CompletedWrite::Log(length, ticket) => {
                disk.synced = disk.synced.max(length.min(disk.log.len()));
                ticket
            }
        };
        self.input(index, Input::Written(ticket, true));
    }

    fn input(&mut self, index: usize, input: Input<RecordingMachine>) {
        let now = Monotonic::from_nanos(self.now);
        let server = &mut self.servers[index];
        let Some(peer) = &mut server.peer else { return };
        let mut out = Outbox::default();
        peer.step(now, input, &server.disk, &mut out);
        self.perform(index, out);
    }

    fn perform(&mut self, index: usize, out: Outbox<Effect<RecordingMachine>>) {
        for name in out.broken {
            self.violations.push(name.to_string());
        }
        for effect in out.effects {
            match effect {
                Effect::Notify { to, notification } => self.notify(index, to, notification),
                Effect::Arm(timer, delay) => {
                    self.sequence += 1;
                    let armed = self.sequence;
                    self.servers[index].timers.insert(timer, armed);
                    self.after(index, delay.as_nanos(), Event::TimerFired(timer, armed));
                }
                Effect::Cancel(timer) => {
                    self.servers[index].timers.remove(&timer);
                }
                Effect::ConnectAll | Effect::Follows(_) => {}
                Effect::CloseElectionPort | Effect::OpenElectionPort | Effect::WriteViews(..) => {}
                Effect::RollLog => self.servers[index].disk.roll(),
                Effect::ReplyPing(_) => self.send_up(index, ToLeader::Other),
                Effect::Looking => self.looking_since[index] = self.now,
                Effect::Elected(vote) if vote.ballot.leader.0 as usize == index + 1 => {
                    self.elections.push((index, self.now - self.looking_since[index]));
                }
                Effect::Elected(_) => {}
                Effect::OpenQuorumPort => {
                    self.servers[index].port_open = true;
                    let load = self.draw(4 * MS);
                    self.after(index, load, Event::Loaded);
                }
                Effect::StartServer { .. } => self.after(index, 3 * MS, Event::Started),
                Effect::ToLearner(link, packet) => {
                    let at = self.arrival(link, 1);
                    let (learner, _, _, open) = self.links[&link];
                    if open {
                        self.at(learner, at, Event::Down(link, packet));
                    }
                }
                Effect::CloseLearner(link) => self.break_link(link),
                Effect::DialLeader(to) => self.dial(index, to),
                Effect::HangUp => {
                    if let Some(link) = self.servers[index].upstream.take() {
                        self.break_link(link);
                    }
                }
                Effect::ToLeader(packet) => self.send_up(index, packet),
                Effect::Committed { logged, .. } => self.check_commit(index, &logged),
                Effect::Leads(epoch) => self.check_new_leader(index, epoch),
                Effect::StepDown { leave, .. } => {
                    self.step_downs.push((index, leave.0));
                    self.servers[index].port_open = false;
                    let delay = 5 * MS + self.draw(25 * MS);
                    self.after(index, delay, Event::ShutDown);
                }
                Effect::Exit(reason) => {
                    self.violations.push(format!("server {index} exits: {reason}"));
                    self.kill(index, false);
                }
                Effect::WriteAcceptedEpoch(epoch, ticket) => {
                    self.write(index, CompletedWrite::Accepted(epoch, ticket));
                }
                Effect::WriteCurrentEpoch(epoch, ticket) => {
                    self.servers[index].disk.current_epoch_tmp = Some(epoch);
                    self.write(index, CompletedWrite::Current(epoch, ticket));
                }
                Effect::WriteSnapshot(zxid, state, Some(ticket)) => {
                    self.write(index, CompletedWrite::Snapshot(zxid, state, ticket));
                }
                Effect::WriteSnapshot(zxid, state, None) => {
                    self.servers[index].disk.snapshots.push((zxid, state, false));
                }
                Effect::Append(logged) if !self.servers[index].disk.full => {
                    self.servers[index].disk.log.push(logged);
                }
                Effect::Append(_) => self.servers[index].disk.append_failed = true,
                Effect::SyncLog(ticket) => {
                    assert_eq!(ticket.kind, WriteKind::Log);
                    let length = self.servers[index].disk.log.len();
                    self.write(index, CompletedWrite::Log(length, ticket));
                }
                Effect::TruncateLog(zxid) => self.servers[index].disk.truncate(zxid),
                Effect::RemoveSnapshots(newest) => {
                    self.servers[index].disk.snapshots.retain(|(zxid, ..)| *zxid <= newest);
                }
            }
        }
    }

    fn write(&mut self, index: usize, done: CompletedWrite) {
        let delay = MS / 2 + self.draw(MS);
        self.after(index, delay, Event::Written(done));
    }

    fn latency(&mut self) -> u64 {
        MS / 10 + self.draw(MS)
    }

    fn notify(&mut self, index: usize, to: Sid, notification: Notification) {
        let to = to.0 as usize - 1;
        let latency = if to == index { self.draw(MS) } else { self.latency() };
        let last = self.notified_last.get(&(index, to)).copied().unwrap_or(0);
        let at = (self.now + latency).max(last + 1);
        self.notified_last.insert((index, to), at);
        self.at(to, at, Event::Notified(notification));
    }

    fn dial(&mut self, index: usize, to: Sid) {
        self.links_made += 1;
        let link = Link(self.links_made);
        let leader = to.0 as usize - 1;
        self.links.insert(link, (index, leader, [0, 0], true));
        self.servers[index].upstream = Some(link);
        let latency = self.latency();
        if self.servers[leader].peer.is_some() {
            self.after(leader, latency, Event::Connects(link));
        } else {
            self.links.get_mut(&link).expect("just made").3 = false;
            self.after(index, latency, Event::Connected(link, false));
        }
    }

    fn send_up(&mut self, index: usize, packet: ToLeader) {
        let Some(link) = self.servers[index].upstream else { return };
        let at = self.arrival(link, 0);
        let (_, leader, _, open) = self.links[&link];
        if open {
            self.at(leader, at, Event::Up(link, packet));
        }
    }

    fn arrival(&mut self, link: Link, direction: usize) -> u64 {
        let at = self.now + self.latency();
        let last = &mut self.links.get_mut(&link).expect("dialled").2[direction];
        *last = at.max(*last + 1);
        *last
    }

    /// Checks that the epoch has only one leader and that it has every committed transaction. Its
    /// whole history then counts as committed.
    fn check_new_leader(&mut self, index: usize, epoch: Epoch) {
        if let Some(other) = self.established.insert(epoch, index) {
            self.violations.push(format!("{epoch:?} established by {other} and {index}"));
        }
        let history = self.history(index);
        if !history.starts_with(&self.committed) {
            self.violations.push(format!(
                "{epoch:?} of {index} begins without what was committed: {:?} of {:?}",
                history.last(),
                self.committed.last()
            ));
        }
        self.committed = history;
        self.leader_at_end = index;
    }

    /// Checks that all servers commit the same transactions in the same order.
    fn check_commit(&mut self, index: usize, logged: &Logged<u64>) {
        let entry = (logged.zxid, logged.txn);
        if self.committed.contains(&entry) {
            return;
        }
        let leads = self.servers[index].peer.as_ref().is_some_and(|p| p.next_zxid().is_some());
        let after = self.committed.last().is_none_or(|last| last.0 < entry.0);
        if leads && after {
            return self.committed.push(entry);
        }
        self.violations.push(format!("{index} commits {entry:?} out of order"));
    }

    fn history(&self, index: usize) -> Vec<(Zxid, u64)> {
        let peer = self.servers[index].peer.as_ref().expect("alive");
        peer.database().tree().applied.clone()
    }

    /// The history that a server would recover if it restarted now.
    fn rebuilt(&self, index: usize) -> Vec<(Zxid, u64)> {
        let settings = Settings::sample(1, 3);
        let peer = Peer::recover(settings, self.options.rules, &self.servers[index].disk);
        peer.database().tree().applied.clone()
    }

    /// Lets pending writes finish, then checks that every disk holds the committed history.
    pub(crate) fn check_disks(&mut self) {
        let written = self.now + 5 * MS;
        while self.now < written && self.step().is_some() {}
        for index in (0..3).filter(|index| !self.refused[*index]) {
            if self.rebuilt(index) != self.committed {
                let (last, all) = (self.rebuilt(index).last().copied(), self.committed.last());
                self.violations
                    .push(format!("disk {index} ends at {last:?}, committed is {all:?}"));
            }
        }
    }

    /// The latest leader and the number of proposals so far.
    pub(crate) fn proposals(&self) -> (usize, u64) {
        (self.leader_at_end, self.next_txn)
    }

    /// Whether every server that can start is serving the committed history, with nothing left to
    /// propose or commit.
    pub(crate) fn is_settled(&self) -> bool {
        let serves = |peer: &Peer<RecordingMachine>| {
            let role = peer.next_zxid().is_some()
                || peer.learner().is_some_and(|learner| learner.following());
            role && !peer.failed()
        };
        let agrees = |index: usize| {
            let returned = self.servers[index].peer.as_ref().is_some_and(serves);
            self.refused[index] || returned && self.history(index) == self.committed
        };
        let last = self.committed.last().map_or(Zxid::ZERO, |entry| entry.0);
        let idle = |next: &Zxid| next.counter() == 1 || *next == last.next();
        let next = |server: &Server| server.peer.as_ref().and_then(Peer::next_zxid);
        let leaders: Vec<Zxid> = self.servers.iter().filter_map(next).collect();
        self.next_txn == self.options.transactions
            && self.servers.iter().all(|server| !server.disk.full)
            && (0..3).all(agrees)
            && leaders.len() == 1
            && leaders.iter().all(idle)
    }

    /// Checks that every server has recovered and converged after the last fault.
    pub(crate) fn check_convergence(&mut self) {
        for index in (0..3).filter(|index| !self.refused[*index]) {
            if self.servers[index].peer.is_none() {
                self.violations.push(format!("server {index} did not return"));
            } else if self.history(index) != self.committed {
                let (last, all) = (self.history(index).last().copied(), self.committed.last());
                self.violations
                    .push(format!("server {index} ends at {last:?}, committed is {all:?}"));
            }
        }
        if self.next_txn < self.options.transactions {
            self.violations.push("not all transactions were proposed: no leader in time".into());
        }
    }
}
