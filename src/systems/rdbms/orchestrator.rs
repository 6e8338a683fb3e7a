//! Orchestrator: watches a primary and its replicas, and promotes one when the primary is dead.
//!
//! Dead is who cannot be reached and whom no replica hears either: a manager that is cut off alone
//! does nothing.
//!
//! Here: polls, the analysis, the choice.
//! Never here: how a server is promoted.
//! Modelled on: `openark/orchestrator`, `inst/analysis_dao.go` (DeadMaster), `logic/
//! topology_recovery.go`; recovery is switched on, and the virtual address follows the primary.
//! Left out: its own high availability; a person who allows the next recovery before its time.

use super::api::{Reply, Statement, Status};
use super::instances::{Instances, Said};
use super::keys;
use super::system::{DEAD_PRIMARY, PROMOTES};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Input, Process, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration, Wall};
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;
use crate::systems::{NoteSpec, Placed};

const POLL: u32 = 1;
const OVER: u32 = 2;
/// With why the last one did nothing: [`HEARD`], [`BLOCKED`], or no reason to act.
const ANALYSIS: u32 = 3;
const LATE: u32 = 4;
const HEARD: u64 = 1;
const BLOCKED: u64 = 2;

/// `MySQLDiscoveryReadTimeoutSeconds`
const READ_MAX: SimDuration = SimDuration::from_secs(10);
/// `MySQLConnectTimeoutSeconds`
const CONNECT_MAX: SimDuration = SimDuration::from_secs(2);
/// `is_last_check_valid`: a poll that takes so long has failed until its answer comes. It is noted
/// after a second, and counts after another one (`ReasonableInstanceCheckSeconds`).
const POLL_MAX: SimDuration = SimDuration::from_secs(2);
/// `checkAndRecoverWaitPeriod`: so many polls after its start it recovers nothing.
const FIRST_POLLS: u64 = 3;
const ANALYSIS_PERIOD: SimDuration = SimDuration::from_secs(1);

/// A server, as it was when it was last looked at.
#[derive(Clone, Debug)]
struct Seen {
    /// None: the last poll failed.
    status: Option<Status>,
    /// It was the primary when it last answered.
    is_primary: bool,
    /// It has answered since the manager's start.
    is_known: bool,
    /// Until the next poll, or until this one is late.
    timer: Timer,
    is_asked: bool,
    /// It stands for a dump that is restored now and then, and is never promoted.
    is_dump: bool,
}

/// The manager.
#[derive(Clone)]
pub(super) struct Orchestrator {
    poll: SimDuration,
    recovers_read_only: bool,
    waits_for_relay_log: bool,
    started: Monotonic,
    /// After a promotion there is none for so long.
    blocks: SimDuration,
    instances: Instances,
    seen: Vec<Seen>,
    /// The one that is to be promoted, until it says that it accepts writes, and whose place it
    /// takes.
    promoting: Option<(usize, usize)>,
}

/// When the last recovery began, by the host's clock, and whom it replaced: `topology_recovery` in
/// its own database.
const RECOVERY: FileName = FileName("recovery", 0);

#[derive(Clone, Copy, Debug)]
struct Recovery(Wall, usize);

impl Record for Recovery {
    fn bytes(&self) -> u32 {
        200
    }
}

impl Orchestrator {
    pub(super) fn new(config: &Config, servers: &[&Placed]) -> Orchestrator {
        let seen = servers.iter().map(|server| Seen {
            status: None,
            is_primary: false,
            is_known: false,
            timer: Timer::NONE,
            is_asked: false,
            is_dump: !server.config.get(keys::HADR_COPIED_EACH).is_zero(),
        });
        let processes = servers.iter().map(|server| server.process);
        let instances = Instances::new(processes, [CONNECT_MAX, READ_MAX], OVER);
        Orchestrator {
            poll: config.get(keys::INSTANCE_POLL),
            recovers_read_only: config.get(keys::RECOVER_READ_ONLY),
            waits_for_relay_log: config.get(keys::DELAY_PROMOTION),
            started: Monotonic::default(),
            blocks: config.get(keys::RECOVERY_BLOCK),
            seen: seen.collect(),
            instances,
            promoting: None,
        }
    }

    fn ask(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let seen = &mut self.seen[at];
        if !std::mem::replace(&mut seen.is_asked, true) {
            ctx.rearm(&mut seen.timer, POLL_MAX, Tag::with(LATE, at as u64));
            self.instances.ask(at, Statement::Status, ctx);
        }
    }

    fn on_said(&mut self, (at, reply): Said, ctx: &mut Ctx<'_>) {
        let seen = &mut self.seen[at];
        ctx.cancel(seen.timer);
        (seen.timer, seen.is_asked) = (ctx.arm(self.poll, Tag::with(POLL, at as u64)), false);
        seen.status = match reply {
            Some(Reply::Status(status)) => Some(status),
            Some(_) | None => None,
        };
        let promoting = self.promoting.filter(|(promoted, _)| *promoted == at);
        let Some(Status { writable, .. }) = seen.status else {
            if let Some((_, dead)) = promoting {
                self.promoting = None; // that one is gone as well
                self.seen[dead].is_primary = true;
            }
            return;
        };
        if writable && !seen.is_primary {
            let gone = self.seen.iter_mut().filter(|other| other.status.is_none());
            gone.for_each(|other| other.is_primary = false);
        }
        (self.seen[at].is_primary, self.seen[at].is_known) = (writable, true);
        if writable && promoting.is_some() {
            self.promoting = None;
            self.regroup(at, ctx);
        }
    }

    /// Those that copy a server, as far as they can be reached.
    fn replicas_of(&self, at: usize) -> Vec<(usize, &Status)> {
        let source = Some(self.instances.process(at));
        let reached =
            (0..).zip(&self.seen).filter_map(|(at, seen)| Some((at, seen.status.as_ref()?)));
        reached.filter(|(_, status)| !status.writable && status.source == source).collect()
    }

    /// Whether some replica holds it for alive.
    fn is_heard(&self, at: usize) -> bool {
        self.replicas_of(at).iter().any(|(_, replica)| replica.hears_source)
    }

    /// `RegroupReplicas`: the others copy the new primary.
    fn regroup(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let primary = self.instances.process(at);
        for other in (0..self.seen.len()).filter(|other| *other != at) {
            if self.seen[other].status.is_some() {
                self.instances.tell(other, Statement::Follow(primary), ctx);
            }
        }
    }

    /// `NoWriteableMasterStructureWarning`: others copy it, it copies nobody, and is read-only.
    fn look_for_read_only(&mut self, ctx: &mut Ctx<'_>) {
        let all =
            || (0..).zip(&self.seen).filter_map(|(at, seen)| Some((at, seen.status.as_ref()?)));
        if self.promoting.is_some() || all().any(|(_, one)| one.writable || one.stands_down) {
            return;
        }
        let idle = all().find(|(at, one)| one.source.is_none() && self.is_heard(*at));
        if let Some((at, _)) = idle {
            self.recover((at, at), ctx);
        }
    }

    /// `AttemptRecoveryRegistration`: against flapping.
    fn recover(&mut self, (at, dead): (usize, usize), ctx: &mut Ctx<'_>) {
        self.instances.tell(at, Statement::Promote, ctx);
        self.promoting = Some((at, dead));
        ctx.replace(RECOVERY, Recovery(ctx.now().wall, dead), Tag::new(POLL));
    }

    /// Primaries that do not answer. One that has not since the start is known by its replicas,
    /// unless it has been replaced.
    fn missed(&self, replaced: Option<usize>) -> Vec<usize> {
        let is_served = self.seen.iter().any(|one| one.is_primary);
        let was_primary = |at, one: &Seen| !is_served && !one.is_known && replaced != Some(at);
        let silent = (0..).zip(&self.seen).filter(|(_, one)| one.status.is_none());
        silent
            .filter(|(at, one)| one.is_primary || was_primary(*at, one))
            .map(|(at, _)| at)
            .collect()
    }

    /// `DeadMaster`: nobody reaches it, its replicas included, and there are some.
    fn analyse(&mut self, ctx: &mut Ctx<'_>) {
        let (now, last) = (ctx.now(), ctx.records::<Recovery>(RECOVERY).and_then(|all| all.last()));
        let until =
            |Recovery(at, _): &Recovery| at.as_nanos().saturating_add(self.blocks.as_nanos());
        let is_blocked = mutation!(
            "rdbms/no-recovery-block",
            last.is_some_and(|last| now.wall.as_nanos() < until(last)),
            false
        );
        let missed = self.missed(last.map(|Recovery(_, replaced)| *replaced));
        let (heard, dead): (Vec<_>, Vec<_>) = missed.into_iter().partition(|at| self.is_heard(*at));
        let why = if is_blocked { BLOCKED } else { HEARD * u64::from(!heard.is_empty()) };
        ctx.arm(ANALYSIS_PERIOD, Tag::with(ANALYSIS, why));
        if is_blocked || now.monotonic.since(self.started) < self.poll.times(FIRST_POLLS) {
            return;
        }
        // `runEmergentOperations`: they may have missed it since they were asked.
        let doubted = heard.iter().flat_map(|at| self.replicas_of(*at)).map(|(at, _)| at);
        doubted.collect::<Vec<_>>().into_iter().for_each(|at| self.ask(at, ctx));
        if self.recovers_read_only {
            self.look_for_read_only(ctx);
        }
        for dead in dead {
            if self.promoting.is_none() {
                self.replace(dead, ctx);
            }
        }
    }

    /// `recoverDeadMaster`: by the replica that has applied most.
    fn replace(&mut self, dead: usize, ctx: &mut Ctx<'_>) {
        let replicas = self.replicas_of(dead);
        let kept = |one: &Status| if self.waits_for_relay_log { one.received } else { one.applied };
        let candidates = replicas.iter().filter(|(at, _)| !self.seen[*at].is_dump);
        let best = candidates.max_by_key(|(at, status)| (kept(status), usize::MAX - at));
        let Some((best, _)) = best.copied() else { return };
        let note = |name: NoteSpec, at| {
            let fields = [u64::from(self.instances.process(at).0), 0, 0, 0];
            Fact::Noted { name: name.note(), fields }
        };
        ctx.note(note(DEAD_PRIMARY, dead));
        ctx.note(note(PROMOTES, best));
        let purged = replicas.iter().map(|(at, _)| *at).filter(|_| !self.waits_for_relay_log);
        for at in purged.collect::<Vec<_>>() {
            self.instances.tell(at, Statement::PurgeRelayLog, ctx);
        }
        self.recover((best, dead), ctx);
        self.seen[dead].is_primary = false;
    }
}

impl Process for Orchestrator {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.started = ctx.now().monotonic;
                (0..self.seen.len()).for_each(|at| self.ask(at, ctx));
                ctx.arm(ANALYSIS_PERIOD, Tag::new(ANALYSIS));
            }
            Input::Connection(conn, event) => {
                let said = self.instances.on_connection(conn, event, ctx);
                said.into_iter().for_each(|said| self.on_said(said, ctx));
            }
            Input::Timer(Tag { kind: ANALYSIS, .. }) => self.analyse(ctx),
            Input::Timer(Tag { kind, arg }) => {
                let at = usize::try_from(arg).expect("a server");
                if kind == POLL {
                    self.ask(at, ctx);
                } else if kind == LATE {
                    self.seen[at].status = None;
                } else if let Some(said) = self.instances.on_timeout(at, ctx) {
                    self.on_said(said, ctx);
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            POLL => "orchestrator poll",
            OVER | LATE => "orchestrator time-out",
            ANALYSIS if tag.arg == HEARD => "a replica still holds the primary for alive",
            ANALYSIS if tag.arg == BLOCKED => "recovery block period",
            ANALYSIS => "orchestrator analysis",
            _ => "timer",
        }
    }
}
