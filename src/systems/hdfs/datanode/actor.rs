//! Actor: the thread that serves one NameNode, one call at a time.
//!
//! Here: registration, heartbeats, reports, their order, and the pause after an error.
//! Never here: whose orders count (`service`).
//! Modelled on: Hadoop `BPServiceActor.offerService`, `IncrementalBlockReportManager` (3.4.1).
//! Left out: lifelines, `dfs.blockreport.initialDelay`, `dfs.blockreport.split.threshold`.

use super::{Node, tags};
use crate::clients::hadoop_ipc::{
    CallId, CallOutcome, CallPolicy, ConnectionKey, RemoteException, ServerAddress,
};
use crate::engine::ctx::Ctx;
use crate::engine::dice;
use crate::engine::distributions::uniform;
use crate::engine::id::ProcessId;
use crate::engine::process::{Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::Fact;
use crate::systems::hdfs::api::data_transfer::{Allocated, PoolBlock};
use crate::systems::hdfs::api::datanode_protocol::{
    DATANODE_PORT, DatanodeCommand, DatanodeRequest, DatanodeResponse, Event, INVALID_LEASE,
    Recovered,
};
use crate::systems::hdfs::datanode_roles::OBEYS;

const FIRST_REPORT: dice::Purpose = dice::Purpose::named("datanode/first-report");

/// `sleepAfterException`
const PAUSE: SimDuration = SimDuration::from_secs(1);
/// `retrieveNamespaceInfo`, with which a registration begins.
const REGISTRATION_PAUSE: SimDuration = SimDuration::from_secs(5);

/// An actor's number among all of a DataNode.
const ACTOR_BITS: u32 = 8;

/// What a round of `offerService` does, in its order: each gets a turn, however long calls take.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Duty {
    Heartbeat,
    Events,
    Recovered,
    Report,
}

/// What it waits for an answer to.
#[derive(Clone, Debug)]
enum Asked {
    Register,
    Heartbeat,
    /// They are told again if the call fails.
    Events(Vec<Event>),
    Recovered,
    Report,
    /// An operator wanted it.
    ExtraReport,
}

/// The thread.
#[derive(Clone, Debug)]
pub(super) struct Actor {
    key: ConnectionKey,
    asked: Option<(CallId, Asked)>,
    /// How far the round has come; none: the next begins.
    done: Option<Duty>,
    registered: bool,
    sleeps: bool,
    heartbeat_due: bool,
    report_due: bool,
    reported: bool,
    lease: u64,
    /// Of the next full report.
    report: Timer,
    /// What the NameNode said last of itself.
    is_active: bool,
    events: Vec<Event>,
    pub(super) recovered: Vec<Recovered>,
    /// They are told now, not with the next heartbeat.
    tells: bool,
    /// A full report behind them, too.
    tells_all: bool,
}

impl Actor {
    pub(super) const fn new(namenode: ProcessId, policy: CallPolicy) -> Actor {
        let server = ServerAddress { process: namenode, port: DATANODE_PORT };
        Actor {
            key: ConnectionKey { server, user: 0, policy },
            asked: None,
            done: None,
            registered: false,
            sleeps: false,
            heartbeat_due: true,
            report_due: true,
            reported: false,
            lease: 0,
            report: Timer::NONE,
            is_active: false,
            events: Vec::new(),
            recovered: Vec::new(),
            tells: false,
            tells_all: false,
        }
    }

    /// Once more, if it has told all that it has before.
    pub(super) fn report_now(&mut self) {
        self.tells_all = self.registered && !self.report_due;
    }

    /// `PerStorageIBR.put`: of each block the newest is told.
    pub(super) fn tell(&mut self, event: Event) {
        self.events.retain(|known| known.copy().block != event.copy().block);
        self.events.push(event);
    }

    /// `putMissing`: a call has failed. What is newer stays.
    fn tell_again(&mut self, mut events: Vec<Event>) {
        events.retain(|old| {
            let mut newer = self.events.iter();
            newer.all(|event| event.copy().block != old.copy().block)
        });
        self.events.splice(0..0, events);
    }

    /// What is left of this round, or the first of the next.
    fn next_duty(&self) -> Option<Duty> {
        let reports = self.lease != 0 || self.tells_all;
        let duties = [
            self.heartbeat_due.then_some(Duty::Heartbeat),
            ((self.tells || reports) && !self.events.is_empty()).then_some(Duty::Events),
            (!self.recovered.is_empty()).then_some(Duty::Recovered),
            reports.then_some(Duty::Report),
        ];
        duties.into_iter().flatten().min_by_key(|duty| Some(*duty) <= self.done)
    }

    /// `reRegister`: the NameNode has forgotten it. A standby need not hear old news.
    fn register_again(&mut self) {
        (self.registered, self.heartbeat_due, self.report_due) = (false, true, true);
        if !self.is_active {
            self.events.clear();
        }
    }
}

impl Node {
    /// Every thread that has something to say and does not wait says it.
    pub(super) fn call_namenodes(&mut self, ctx: &mut Ctx<'_>) {
        self.hear(ctx);
        for pool in 0..self.services.len() {
            for at in 0..self.services[pool].actors.len() {
                self.call(pool, at, ctx);
            }
        }
    }

    fn call(&mut self, pool: usize, at: usize, ctx: &mut Ctx<'_>) {
        let copies = u32::try_from(self.copying.len()).unwrap_or(u32::MAX);
        let actor = &mut self.services[pool].actors[at];
        if actor.asked.is_some() || actor.sleeps {
            return;
        }
        actor.done = actor.next_duty().filter(|_| actor.registered);
        let (request, asked) = match actor.done {
            None if actor.registered => return,
            None => (DatanodeRequest::RegisterDatanode, Asked::Register),
            Some(Duty::Heartbeat) => {
                actor.heartbeat_due = false;
                ctx.arm(self.options.heartbeat, Tag::with(tags::HEARTBEAT, number_of(pool, at)));
                let wants_lease = actor.report_due && actor.lease == 0;
                (DatanodeRequest::SendHeartbeat { copies, wants_lease }, Asked::Heartbeat)
            }
            Some(Duty::Events) => {
                let events = std::mem::take(&mut actor.events);
                actor.tells = false;
                let told = events.clone().into();
                (DatanodeRequest::BlockReceivedAndDeleted(told), Asked::Events(events))
            }
            Some(Duty::Recovered) => {
                let block = actor.recovered.pop().expect("it was due");
                (DatanodeRequest::CommitBlockSynchronization(block), Asked::Recovered)
            }
            Some(Duty::Report) => {
                let all = self.replicas.report(u32::try_from(pool).expect("nameservices are few"));
                let (lease, all) = (actor.lease, all.into());
                actor.tells_all &= lease != 0;
                let asked = if lease == 0 { Asked::ExtraReport } else { Asked::Report };
                (DatanodeRequest::BlockReport { lease, all }, asked)
            }
        };
        actor.asked = Some((self.ipc.call(actor.key, request, ctx), asked));
    }

    fn hear(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(done) = self.ipc.completed() {
            let asked = |(pool, service): (usize, &super::Service)| {
                let is_it = |(call, _): &(CallId, Asked)| *call == done.call;
                let mut actors = service.actors.iter();
                let at = actors.position(|actor| actor.asked.as_ref().is_some_and(is_it))?;
                Some((pool, at))
            };
            let (pool, at) = self.services.iter().enumerate().find_map(asked).expect("it asked");
            let actor = &mut self.services[pool].actors[at];
            let (_, asked) = actor.asked.take().expect("it asked");
            match done.outcome {
                CallOutcome::Reply(answer) => self.on_answer((pool, at), (asked, answer), ctx),
                CallOutcome::Remote(_) | CallOutcome::Failed(_) => {
                    if let CallOutcome::Remote(RemoteException::Other(INVALID_LEASE)) = done.outcome
                    {
                        actor.lease = 0;
                    }
                    let pause = if actor.registered { PAUSE } else { REGISTRATION_PAUSE };
                    if let Asked::Events(events) = asked {
                        actor.tell_again(events);
                    }
                    (actor.sleeps, actor.done) = (true, None);
                    ctx.arm(pause, Tag::with(tags::SLEEP, number_of(pool, at)));
                }
            }
        }
    }

    fn on_answer(
        &mut self,
        (pool, at): (usize, usize),
        answer: (Asked, DatanodeResponse),
        ctx: &mut Ctx<'_>,
    ) {
        let actor = &mut self.services[pool].actors[at];
        match answer {
            (Asked::Register, _) => {
                (actor.registered, actor.lease, actor.report_due) = (true, 0, true);
            }
            (Asked::Report, _) => {
                (actor.lease, actor.report_due) = (0, false);
                let number = number_of(pool, at);
                let whole = self.options.report;
                let pause = if std::mem::replace(&mut actor.reported, true) {
                    whole
                } else {
                    uniform(SimDuration::ZERO, whole, ctx.dice(FIRST_REPORT, number).first())
                };
                ctx.rearm(&mut actor.report, pause, Tag::with(tags::REPORT, number));
            }
            (
                Asked::Events(_) | Asked::Recovered | Asked::Heartbeat | Asked::ExtraReport,
                DatanodeResponse::Done,
            ) => {}
            (_, DatanodeResponse::Heartbeat { active, lease, commands }) => {
                actor.is_active = active.0;
                actor.tells |= !actor.events.is_empty();
                actor.lease = if lease == 0 { actor.lease } else { lease };
                if self.services[pool].hears(at, active) {
                    let namenode = self.services[pool].actors[at].key.server.process;
                    let fields = [u64::from(namenode.0), active.1, 0, 0];
                    ctx.note(Fact::Noted { name: OBEYS.note(), fields });
                }
                commands.into_iter().for_each(|command| self.obey((pool, at), command, ctx));
            }
        }
    }

    /// `processCommandFromActor`: anybody may ask it to register; only the active one orders.
    fn obey(&mut self, (pool, at): (usize, usize), command: DatanodeCommand, ctx: &mut Ctx<'_>) {
        let obeys = self.services[pool].obeys(at);
        let block_of =
            |block| PoolBlock { pool: u32::try_from(pool).expect("nameservices are few"), block };
        match command {
            DatanodeCommand::Register => self.services[pool].actors[at].register_again(),
            DatanodeCommand::Transfer { block, to } if obeys => {
                self.copy((block_of(block), to), None, ctx);
            }
            DatanodeCommand::Invalidate(copies) if obeys => {
                for Allocated { block, generation } in copies {
                    // Another one than is meant stays.
                    let known = self.replicas.state_of(block_of(block));
                    if known.is_some_and(|(of_it, _)| of_it == generation) {
                        self.remove(block_of(block), ctx);
                    }
                }
            }
            DatanodeCommand::Recover { block: Allocated { block, generation }, nodes } if obeys => {
                self.recover((block_of(block), generation), nodes, false, ctx);
            }
            DatanodeCommand::Transfer { .. }
            | DatanodeCommand::Invalidate(_)
            | DatanodeCommand::Recover { .. } => {}
        }
    }

    pub(super) fn on_actor_timer(&mut self, tag: Tag) {
        let index = |number: u64| usize::try_from(number).expect("it was one");
        let (pool, at) = (index(tag.arg >> ACTOR_BITS), index(tag.arg & ((1 << ACTOR_BITS) - 1)));
        let actor = &mut self.services[pool].actors[at];
        match tag.kind {
            tags::HEARTBEAT => actor.heartbeat_due = true,
            tags::SLEEP => actor.sleeps = false,
            tags::TELL => actor.tells = true,
            _ => actor.report_due = true,
        }
    }
}

pub(super) const fn number_of(pool: usize, at: usize) -> u64 {
    (pool as u64) << ACTOR_BITS | at as u64
}
