//! Impala operations: people who restart a catalogd when none of them serves.
//!
//! Here: looks at the catalogds; from bad looks to a restart, of one after the other.
//! Never here: how long people take (`people`), how a daemon is restarted (`systemctl`).
//! Modelled on: an operator who sees two standbys on the catalogds' web pages.
//! Left out: whatever else a restart could mend.

use super::people::{People, Task};
use super::system::{ANSWERED, CALLED, RESTARTED, RESTARTS};
use super::systemctl::{SHELL_PORT, Shell};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::history::Fact;
use crate::mutation;
use crate::systems::impala::api::{CATALOG_SERVICE_PORT, CatalogMessage, CatalogService};

const CHECK: u32 = 1;
const ANSWERS: u32 = 2;
const STEPS: u32 = 3;

/// What is settled beforehand.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    /// Each catalogd, and the shell of its host.
    pub(super) catalogds: Vec<(ProcessId, ProcessId)>,
    pub(super) interval: SimDuration,
    pub(super) threshold: u64,
}

/// Whoever is on call.
#[derive(Clone)]
pub(super) struct ImpalaOperations {
    plan: Plan,
    people: Option<People>,
    asked: Vec<Conn>,
    /// What this round has shown: a standby, somebody who serves.
    seen: [bool; 2],
    bad: u64,
    is_called: bool,
    restarts: usize,
    shell: Option<Conn>,
}

impl ImpalaOperations {
    pub(super) const fn new(plan: Plan, people: Option<People>) -> ImpalaOperations {
        ImpalaOperations {
            plan,
            people,
            asked: Vec::new(),
            seen: [false; 2],
            bad: 0,
            is_called: false,
            restarts: 0,
            shell: None,
        }
    }

    fn look(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.plan.interval, Tag::new(CHECK));
        // Where nobody answers at all a restart would not help.
        self.bad = if mutation!("sites/no-standby-alert", self.seen == [true, false], false) {
            self.bad + 1
        } else {
            0
        };
        self.seen = [false; 2];
        self.asked.drain(..).for_each(|conn| ctx.abort(conn));
        for (catalogd, _) in &self.plan.catalogds {
            self.asked.push(ctx.connect::<CatalogService>(*catalogd, CATALOG_SERVICE_PORT));
        }
        if !self.is_called && self.plan.threshold <= self.bad {
            self.is_called = true;
            ctx.mark(const { CALLED.mark() });
            self.wait((Task::Answer, ANSWERS), ctx);
        }
    }

    /// A script needs no time.
    fn wait(&mut self, (task, kind): (Task, u32), ctx: &mut Ctx<'_>) {
        let span = self.people.as_mut().map_or(SimDuration::ZERO, |people| people.take(task, ctx));
        ctx.arm(span, Tag::new(kind));
    }

    fn restart(&mut self, ctx: &mut Ctx<'_>) {
        let (catalogd, shell) = self.plan.catalogds[self.restarts % self.plan.catalogds.len()];
        self.restarts += 1;
        (self.is_called, self.bad) = (false, 0);
        ctx.mark(const { RESTARTED.mark() });
        let fields = [u64::from(catalogd.0), 0, 0, 0];
        ctx.note(Fact::Noted { name: RESTARTS.note(), fields });
        self.shell = Some(ctx.connect::<Shell>(shell, SHELL_PORT));
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let is_shell = self.shell == Some(conn);
        match event {
            ConnEvent::Connected if is_shell => ctx.send::<Shell>(conn, ()),
            ConnEvent::Connected => {
                ctx.send::<CatalogService>(conn, CatalogMessage::GetTables(0));
            }
            ConnEvent::Message(slot) if self.asked.contains(&conn) => {
                let is_standby = ctx.take::<CatalogService>(slot) == CatalogMessage::InStandbyMode;
                self.seen[usize::from(!is_standby)] = true;
            }
            ConnEvent::Message(slot) => ctx.discard(slot), // it comes after its round
            ConnEvent::Accepted { .. }
            | ConnEvent::Drained
            | ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {}
        }
    }
}

impl Process for ImpalaOperations {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started | Input::Timer(Tag { kind: CHECK, .. }) => self.look(ctx),
            Input::Timer(Tag { kind: ANSWERS, .. }) => {
                ctx.mark(const { ANSWERED.mark() });
                self.wait((Task::Step, STEPS), ctx);
            }
            Input::Timer(_) => self.restart(ctx),
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CHECK => "check interval",
            ANSWERS => "the way to work",
            _ => "step of the runbook",
        }
    }
}
