//! Client process: sessions that call the ensemble, and those that own or watch ephemeral nodes.
//!
//! Here: operations as facts, the application's reaction to Expired, the audit.
//! Never here: reconnecting (`clients::zookeeper`); whether a result is good (`measure`).
//! Modelled on: the clients of the ZooKeeper calibration: each session works on a node of its
//! own; what fails is not repeated, the next operation follows.

mod brief;
mod multi;
mod shared;

use std::collections::VecDeque;
use std::sync::Arc;

use super::api::{
    AUDIT_ENDED, CONNECTED, DISCONNECTED, EPHEMERAL_GONE, EPHEMERAL_OWNED, EXPIRED, WatchKind,
    ZkAnswer, ZkError, ZkLoadAdmin, ZkLoadCommand, ZkRequest, ZkResult, ZnodeData, ZnodeMode,
    ZnodePath,
};
use crate::clients::zookeeper::{RequestId, ZkClientLib, ZkEvent, ZkOptions};
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, Ratio};
use crate::engine::digest::hash;
use crate::engine::distributions::{Latency, exponential, uniform};
use crate::engine::id::ProcessId;
use crate::engine::log::Log;
use crate::engine::process::{Input, Port, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{ContentHash, Fact, NoteName, OpId, Outcome, ServiceName};
use crate::systems::Operations;
use brief::Brief;
use shared::SharedCall;

const JVM_START: Purpose = Purpose::named("zk-client/jvm-start");
const START_PHASE: Purpose = Purpose::named("zk-client/start-phase");
const ARRIVAL: Purpose = Purpose::named("zk-client/arrival");

/// A session's next operation; `arg`: which session.
const NEXT: u32 = 0;
/// The first tag kind of the first session's client library.
const LIBRARY: u32 = 1;
/// The JVM is up; behind the kinds of all libraries.
const JVM_UP: u32 = u32::MAX;

/// Payload of a write, in bytes.
const WRITE_BYTES: u32 = 16;
/// Bits of an operation's number that count within a client.
const COUNT_BITS: u32 = 40;
/// Operations under way in an open loop; a session that has more refuses further ones.
const UNDER_WAY_MAX: usize = 65_536;

/// When a session calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// One operation, its end, then the rest of a period from its start.
    Closed(SimDuration),
    /// At random instants, whatever became of the earlier ones; the mean gap.
    Open(SimDuration),
}

/// What a session does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Task {
    /// Sets the data of a node of its own, which it creates first.
    Write(Pace),
    /// Reads a node of its own, which it creates first.
    Read(Pace),
    /// Reads, writes, makes and removes nodes that all sessions share.
    Share(Pace),
    /// Makes an ephemeral node and ends, each time as a new session.
    Brief(Pace),
    /// Holds the ephemeral node of that number; while another holds it, waits for its deletion.
    Own {
        /// Which.
        owner: u64,
        /// Reads it at this pace; none: only the library pings.
        busy: Option<Pace>,
    },
    /// Watches the ephemeral nodes of these numbers and notes their end.
    Watch(Vec<u64>),
}

/// What a client process is made with.
#[derive(Clone, Debug)]
pub struct ZkWorkload {
    /// The ensemble's client ports.
    pub servers: Vec<(ProcessId, Port)>,
    /// Wished session time-out.
    pub session_timeout: SimDuration,
    /// From the process's start to its first connect.
    pub jvm_start: Latency,
    /// What the paths of shared nodes begin with: no other ensemble has these.
    pub shared_prefix: String,
    /// One session each.
    pub tasks: Vec<Task>,
    /// The share of a writer's operations that are a `multi`.
    pub multis: Ratio,
    /// `zk-write`: what writers call.
    pub write: ServiceName,
    /// `zk-read`: what readers and busy owners call.
    pub read: ServiceName,
    /// `zk-shared`: what those call who share nodes.
    pub shared: ServiceName,
    /// `zk-session`: what those call whose sessions are brief.
    pub session: ServiceName,
}

/// Why a request was sent.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Why {
    /// To create the node that the operations work on.
    SetUp,
    /// An operation, and when it began.
    Operation(OpId, Monotonic),
    /// An operation on a shared node.
    Shared(SharedCall),
    /// That the read of a shared node sees all that was acknowledged before.
    SharedSync(SharedCall),
    /// To leave an ephemeral node behind, for as long as the session lasts.
    Brief,
    /// Another thread has not heard yet that the session ends.
    Late,
    /// To own an ephemeral node.
    Claim,
    /// To see an ephemeral node's end.
    Look(u64),
    /// That the audit's read sees all that was committed before.
    AuditSync,
    /// The audit's read.
    AuditRead,
}

#[derive(Clone)]
struct Session {
    zk: ZkClientLib,
    task: Task,
    path: ZnodePath,
    /// The node of the operations is there.
    ready: bool,
    /// The operation that a brief session is.
    brief: Option<Brief>,
    /// Those that came meanwhile, oldest first.
    waiting: VecDeque<(OpId, Monotonic)>,
    under_way: Vec<(RequestId, Why)>, // in the order of their answers
    /// Each with the version that it gave the node.
    acknowledged: Log<(OpId, u32)>,
    arrivals: u64,
}

/// A client process.
#[derive(Clone)]
pub struct ZkWorkloadClient {
    sessions: Vec<Session>,
    jvm_start: Latency,
    multis: Ratio,
    write: ServiceName,
    read: ServiceName,
    shared: ServiceName,
    shared_prefix: Arc<str>,
    session: ServiceName,
    /// Number of the next operation.
    count: u64,
    stopped: bool,
    audit: Option<Audit>,
}

/// An audit under way.
#[derive(Clone, Copy, Debug, Default)]
struct Audit {
    open: usize,
    absent: u64,
    looked_for: u64,
    unread: u64,
}

/// The ephemeral node of that number.
pub fn owner_path(owner: u64) -> ZnodePath {
    ZnodePath::from(format!("/owner-{owner}"))
}

fn content_of(op: OpId) -> ContentHash {
    ContentHash(hash(&op.0.to_le_bytes()))
}

impl Session {
    const fn is_write(&self) -> bool {
        matches!(self.task, Task::Write(_))
    }

    const fn pace(&self) -> Option<Pace> {
        match self.task {
            Task::Write(pace) | Task::Read(pace) | Task::Share(pace) | Task::Brief(pace) => {
                Some(pace)
            }
            Task::Own { busy, .. } => busy,
            Task::Watch(_) => None,
        }
    }

    fn ask(&mut self, request: ZkRequest, why: Why, ctx: &mut Ctx<'_>) {
        let id = self.zk.request(request, ctx);
        self.under_way.push((id, why));
    }

    fn create(&mut self, mode: ZnodeMode, why: Why, ctx: &mut Ctx<'_>) {
        let data = ZnodeData { word: 0, bytes: WRITE_BYTES };
        self.ask(ZkRequest::Create { path: self.path.clone(), data, mode }, why, ctx);
    }

    /// What the task begins with, and again with each new session.
    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        match self.task.clone() {
            Task::Write(_) | Task::Read(_) | Task::Share(_) | Task::Brief(_) => {}
            Task::Own { .. } => self.create(ZnodeMode::EPHEMERAL, Why::Claim, ctx),
            Task::Watch(owners) => owners.into_iter().for_each(|owner| self.look(owner, ctx)),
        }
    }

    fn look(&mut self, owner: u64, ctx: &mut Ctx<'_>) {
        let request = ZkRequest::Exists { path: owner_path(owner), watch: true };
        self.ask(request, Why::Look(owner), ctx);
    }

    fn owner_at(&self, path: &ZnodePath) -> Option<u64> {
        match &self.task {
            Task::Own { owner, .. } => Some(*owner),
            Task::Watch(owners) => owners.iter().copied().find(|owner| owner_path(*owner) == *path),
            Task::Write(_) | Task::Read(_) | Task::Share(_) | Task::Brief(_) => None,
        }
    }
}

impl ZkWorkloadClient {
    /// A client whose sessions begin at random phases after its start.
    pub fn new(me: &str, workload: ZkWorkload) -> ZkWorkloadClient {
        let session = |(n, task): (u32, Task)| {
            let path = match &task {
                Task::Own { owner, .. } => owner_path(*owner),
                Task::Write(_)
                | Task::Read(_)
                | Task::Share(_)
                | Task::Brief(_)
                | Task::Watch(_) => ZnodePath::from(format!("/{me}-{n}")),
            };
            let options = ZkOptions {
                servers: workload.servers.clone(),
                session_timeout: workload.session_timeout,
                silence_max: None,
                base_kind: LIBRARY + n * ZkClientLib::TIMER_KINDS,
            };
            Session {
                zk: ZkClientLib::new(options),
                ready: matches!(task, Task::Share(_) | Task::Brief(_)),
                brief: None,
                waiting: VecDeque::new(),
                task,
                path,
                under_way: Vec::new(),
                acknowledged: Log::new(),
                arrivals: 0,
            }
        };
        ZkWorkloadClient {
            sessions: (0..).zip(workload.tasks.clone()).map(session).collect(),
            jvm_start: workload.jvm_start,
            multis: workload.multis,
            write: workload.write,
            read: workload.read,
            shared: workload.shared,
            shared_prefix: workload.shared_prefix.as_str().into(),
            session: workload.session,
            count: 0,
            stopped: false,
            audit: None,
        }
    }

    fn on_started(&mut self, ctx: &mut Ctx<'_>) {
        if self.jvm_start.mean().is_zero() {
            return self.on_jvm_up(ctx);
        }
        let alone = self.jvm_start.of(ctx.dice(JVM_START, ctx.starts().into()).first());
        let span = ctx.stretched(alone);
        ctx.arm(span, Tag::new(JVM_UP));
    }

    fn on_jvm_up(&mut self, ctx: &mut Ctx<'_>) {
        // A restarted process numbers on: it cannot have begun an operation each millisecond.
        self.count = ctx.now().monotonic.as_nanos() / 1_000_000;
        for n in 0..self.sessions.len() {
            let session = &mut self.sessions[n];
            if !matches!(session.task, Task::Brief(_)) {
                session.zk.start(ctx);
                session.begin(ctx);
            }
            let first = match session.pace() {
                None => continue,
                Some(Pace::Closed(period)) => {
                    let word = ctx.dice(START_PHASE, n as u64).first();
                    uniform(SimDuration::ZERO, period, word)
                }
                Some(Pace::Open(mean)) => arrival(mean, n, 0, ctx),
            };
            ctx.arm(first, Tag::with(NEXT, n as u64));
        }
    }

    /// The session's next operation is due; before its node is there, that is what it asks for.
    fn on_next(&mut self, n: usize, ctx: &mut Ctx<'_>) {
        let session = &mut self.sessions[n];
        let Some(pace) = session.pace().filter(|_| !self.stopped) else { return };
        let tag = Tag::with(NEXT, n as u64);
        if let Pace::Open(mean) = pace {
            session.arrivals += 1;
            ctx.arm(arrival(mean, n, session.arrivals, ctx), tag);
        }
        if session.ready {
            return self.operate(n, ctx);
        }
        if session.under_way.is_empty() && !matches!(session.task, Task::Own { .. }) {
            session.create(ZnodeMode::PERSISTENT, Why::SetUp, ctx);
        }
        if let Pace::Closed(period) = pace {
            ctx.arm(period, tag);
        }
    }

    fn operate(&mut self, n: usize, ctx: &mut Ctx<'_>) {
        let (op, word) = (OpId(u64::from(ctx.me().0) << COUNT_BITS | self.count), self.count);
        self.count += 1;
        let session = &mut self.sessions[n];
        let write = session.is_write();
        let service = match session.task {
            Task::Write(_) => self.write,
            Task::Share(_) => self.shared,
            Task::Brief(_) => self.session,
            Task::Read(_) | Task::Own { .. } | Task::Watch(_) => self.read,
        };
        let bytes = if write { WRITE_BYTES.into() } else { 0 };
        if let Some(Pace::Closed(_)) = session.pace() {
            Operations::note_thread(op, n, ctx);
        }
        ctx.note(Fact::Invoked { service, op, write, bytes, content: content_of(op) });
        if UNDER_WAY_MAX <= session.under_way.len() + session.waiting.len() {
            ctx.note(Fact::Ended { service, op, outcome: Outcome::Failed });
            return;
        }
        if service == self.shared {
            return self.operate_on_shared(n, op, ctx);
        } else if service == self.session {
            return self.ask_for_brief(n, op, ctx);
        }
        let path = session.path.clone();
        let request = if write {
            let data = ZnodeData { word, bytes: WRITE_BYTES };
            multi::write(path, data, self.multis, op, ctx)
        } else {
            ZkRequest::GetData { path, watch: false }
        };
        session.ask(request, Why::Operation(op, ctx.now().monotonic), ctx);
    }

    /// What the libraries have to tell, until none has more.
    fn drain(&mut self, ctx: &mut Ctx<'_>) {
        for n in 0..self.sessions.len() {
            while let Some(event) = self.sessions[n].zk.poll() {
                self.on_event(n, event, ctx);
            }
        }
    }

    fn on_event(&mut self, n: usize, event: ZkEvent, ctx: &mut Ctx<'_>) {
        let say = |state: NoteName, session: &Session, ctx: &mut Ctx<'_>| {
            note(state, [n as u64, session.zk.session(), 0, 0], ctx);
        };
        let session = &mut self.sessions[n];
        match event {
            ZkEvent::SyncConnected => say(CONNECTED, session, ctx),
            ZkEvent::Disconnected => say(DISCONNECTED, session, ctx),
            ZkEvent::Expired => {
                say(EXPIRED, session, ctx);
                if session.brief.is_some() {
                    return; // its end follows
                }
                session.zk.start(ctx); // as upstream's recipes: a new handle
                session.ready &= !matches!(session.task, Task::Own { .. });
                session.begin(ctx);
            }
            ZkEvent::Closed => self.end_brief(n, ctx),
            ZkEvent::Reply { id, result } => {
                let at = session.under_way.iter().position(|(asked, _)| *asked == id);
                let (_, why) = session.under_way.remove(at.expect("each request ends once"));
                self.on_reply(n, why, result, ctx);
            }
            ZkEvent::Watch { path, kind } => {
                let owner = session.owner_at(&path).expect("only such nodes are watched");
                match (&session.task, kind) {
                    (Task::Own { .. }, WatchKind::Deleted) => {
                        session.create(ZnodeMode::EPHEMERAL, Why::Claim, ctx);
                    }
                    (Task::Watch(_), WatchKind::Deleted) => {
                        note(EPHEMERAL_GONE, [owner, 0, 0, 0], ctx);
                        session.look(owner, ctx);
                    }
                    (_, _) => session.look(owner, ctx),
                }
            }
        }
    }

    fn on_reply(&mut self, n: usize, why: Why, result: ZkResult, ctx: &mut Ctx<'_>) {
        let session = &mut self.sessions[n];
        match (why, result) {
            (Why::SetUp, Ok(_) | Err(ZkError::NodeExists)) => session.ready = true,
            (Why::SetUp, Err(_)) => {} // the next turn of the loop asks again
            (Why::Operation(op, began), result) => {
                self.on_ended(n, (op, began), multi::as_one(result), ctx);
            }
            (Why::SharedSync(call), result) => self.on_shared_synced(n, call, result, ctx),
            (Why::Shared(call), result) => self.on_shared_ended(n, &call, &result, ctx),
            (Why::Brief, result) => session.hears_in_brief(&result),
            (Why::Claim, Ok(_)) => {
                session.ready = true;
                if let Task::Own { owner, .. } = session.task {
                    note(EPHEMERAL_OWNED, [owner, session.zk.session(), 0, 0], ctx);
                }
            }
            // It may be the session's own, left by a try whose answer was lost: look whose it is.
            (Why::Claim, Err(ZkError::NodeExists)) => {
                if let Task::Own { owner, .. } = session.task {
                    session.look(owner, ctx);
                }
            }
            (Why::Look(owner), Ok(ZkAnswer::Stat(stat))) => {
                let mine = stat.ephemeral_owner == session.zk.session();
                if mine && matches!(session.task, Task::Own { .. }) && !session.ready {
                    session.ready = true;
                    note(EPHEMERAL_OWNED, [owner, stat.ephemeral_owner, 0, 0], ctx);
                }
            }
            (Why::Look(_), Err(ZkError::NoNode)) => {
                if matches!(session.task, Task::Own { .. }) {
                    session.create(ZnodeMode::EPHEMERAL, Why::Claim, ctx);
                }
            }
            (Why::Look(owner), Err(ZkError::ConnectionLoss)) => session.look(owner, ctx),
            (Why::Claim, Err(ZkError::ConnectionLoss)) => {
                session.create(ZnodeMode::EPHEMERAL, Why::Claim, ctx);
            }
            // The handle is dead: what it began is begun anew with the next one.
            (Why::Claim | Why::Look(_), Ok(_) | Err(_)) => {}
            (Why::Late, Ok(_) | Err(_)) => {} // nobody is left to hear it
            (Why::AuditSync, Ok(_) | Err(_)) => {} // if it failed, so will the read
            (Why::AuditRead, result) => self.on_audited(n, result, ctx),
        }
    }

    fn on_ended(
        &mut self,
        n: usize,
        (op, began): (OpId, Monotonic),
        result: ZkResult,
        ctx: &mut Ctx<'_>,
    ) {
        let session = &mut self.sessions[n];
        let write = session.is_write();
        let outcome = match &result {
            Ok(_) => Outcome::Served,
            Err(ZkError::ConnectionLoss) if write => Outcome::Unknown,
            Err(_) => Outcome::Failed,
        };
        if result.is_ok() {
            session.tell_answered(op, ContentHash::default(), ctx);
        }
        session.ready &= !matches!(result, Err(ZkError::NoNode)); // it is lost: create it again
        let service = if write { self.write } else { self.read };
        ctx.note(Fact::Ended { service, op, outcome });
        if let Ok(ZkAnswer::Stat(stat)) = result {
            session.acknowledged.push((op, stat.version));
        }
        session.think(n, began, ctx);
    }

    fn on_command(&mut self, command: ZkLoadCommand, ctx: &mut Ctx<'_>) {
        match command {
            ZkLoadCommand::StopLoad => self.stopped = true,
            ZkLoadCommand::Audit => {
                let mut audit = Audit::default();
                for session in &mut self.sessions {
                    if !session.acknowledged.is_empty() {
                        audit.open += 1;
                        session.ask(ZkRequest::Sync, Why::AuditSync, ctx);
                        let path = session.path.clone();
                        let read = ZkRequest::GetData { path, watch: false };
                        session.ask(read, Why::AuditRead, ctx);
                    }
                }
                self.audit = Some(audit);
                self.end_audit(ctx);
            }
        }
    }

    /// A write is there if the node holds it, or a later one that came on top of it: nobody else
    /// writes, so that the version goes back where writes were dropped.
    fn on_audited(&mut self, n: usize, result: ZkResult, ctx: &mut Ctx<'_>) {
        let Some(mut audit) = self.audit else { return };
        audit.open -= 1;
        let acknowledged = &self.sessions[n].acknowledged;
        let mut newest = match result {
            Ok(ZkAnswer::Data(data, stat)) => Some((data.word, stat.version)),
            Ok(_) | Err(ZkError::NoNode) => None,
            Err(_) => {
                audit.unread += acknowledged.len() as u64;
                self.audit = Some(audit);
                return self.end_audit(ctx);
            }
        };
        let found = Vec::from_iter(acknowledged.iter().rev().map(|&(op, version)| {
            let count = op.0 & ((1 << COUNT_BITS) - 1);
            let present =
                newest.is_some_and(|(later, its)| count == later || count < later && version < its);
            if present {
                newest = Some((count, version));
            }
            (op, present)
        }));
        for (op, present) in found.into_iter().rev() {
            ctx.note(Fact::Audited { service: self.write, op, present });
            audit.looked_for += 1;
            audit.absent += u64::from(!present);
        }
        self.audit = Some(audit);
        self.end_audit(ctx);
    }

    fn end_audit(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(Audit { open: 0, absent, looked_for, unread }) = self.audit {
            self.audit = None;
            note(AUDIT_ENDED, [looked_for, absent, unread, 0], ctx);
        }
    }
}

fn note(name: NoteName, fields: [u64; 4], ctx: &mut Ctx<'_>) {
    ctx.note(Fact::Noted { name, fields });
}

/// Weather: nothing that a server does shifts an arrival.
fn arrival(mean: SimDuration, session: usize, count: u64, ctx: &Ctx<'_>) -> SimDuration {
    let word = ctx.dice(ARRIVAL, (session as u64) << COUNT_BITS | count).first();
    exponential(ctx.think_time(mean), word)
}

impl Process for ZkWorkloadClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.on_started(ctx),
            Input::Connection(conn, event) => {
                self.sessions.iter_mut().any(|session| session.zk.on_connection(conn, event, ctx));
            }
            Input::Timer(Tag { kind: NEXT, arg }) => {
                self.on_next(usize::try_from(arg).expect("a session's number"), ctx);
            }
            Input::Timer(Tag { kind: JVM_UP, .. }) => self.on_jvm_up(ctx),
            Input::Timer(tag) => {
                self.sessions.iter_mut().any(|session| session.zk.on_timer(tag, ctx));
            }
            Input::Admin(slot) => {
                let command = ctx.take::<ZkLoadAdmin>(slot);
                self.on_command(command, ctx);
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {
                unreachable!("a client asks for none of these: {input:?}")
            }
        }
        self.drain(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == JVM_UP {
            return "client start";
        }
        let library = self.sessions.iter().find_map(|session| session.zk.tag_name(tag));
        library.unwrap_or(crate::systems::Operations::THINK_TIME)
    }
}
