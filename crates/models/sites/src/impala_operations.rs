//! An operator who restarts the catalogds in turn while none is active, as after seeing two
//! standbys on their web pages.
//!
//! Other problems that a restart could fix are not modelled.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_impala::api::{CATALOG_SERVICE_PORT, CatalogMessage, CatalogService};

use super::operator::{OperatorModel, Task};
use super::system::{ANSWERED, OUTAGE_DETECTED, RESTARTED, RESTARTS};
use super::systemctl::{SHELL_PORT, Shell};

const CHECK: u32 = 1;
const PAGE_RESPONSE: u32 = 2;
const RUNBOOK_STEP: u32 = 3;

#[derive(Clone, Debug)]
pub(super) struct Plan {
    /// Each catalogd, and the shell of its host.
    pub(super) catalogds: Vec<(ProcessId, ProcessId)>,
    pub(super) interval: SimDuration,
    pub(super) threshold: u64,
}

/// The on-call operator or script.
#[derive(Clone)]
pub(super) struct ImpalaOperations {
    plan: Plan,
    operator: Option<OperatorModel>,
    probes: Vec<Conn>,
    /// Whether this round of checks found a standby, and whether it found an active catalogd.
    seen: [bool; 2],
    failed_checks: u64,
    is_paged: bool,
    restarts: usize,
    shell: Option<Conn>,
}

impl ImpalaOperations {
    pub(super) const fn new(plan: Plan, operator: Option<OperatorModel>) -> ImpalaOperations {
        ImpalaOperations {
            plan,
            operator,
            probes: Vec::new(),
            seen: [false; 2],
            failed_checks: 0,
            is_paged: false,
            restarts: 0,
            shell: None,
        }
    }

    fn check(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.plan.interval, Tag::new(CHECK));
        // A restart would not help if no catalogd responds at all.
        self.failed_checks =
            if mutation!("sites/no-standby-alert", self.seen == [true, false], false) {
                self.failed_checks + 1
            } else {
                0
            };
        self.seen = [false; 2];
        self.probes.drain(..).for_each(|conn| ctx.abort(conn));
        for (catalogd, _) in &self.plan.catalogds {
            self.probes.push(ctx.connect::<CatalogService>(*catalogd, CATALOG_SERVICE_PORT));
        }
        if !self.is_paged && self.plan.threshold <= self.failed_checks {
            self.is_paged = true;
            ctx.tracepoint(const { OUTAGE_DETECTED.tracepoint() });
            self.wait((Task::Respond, PAGE_RESPONSE), ctx);
        }
    }

    /// Waits for the operator to complete `task`. A script takes no time.
    fn wait(&mut self, (task, kind): (Task, u32), ctx: &mut Ctx<'_>) {
        let duration = self
            .operator
            .as_mut()
            .map_or(SimDuration::ZERO, |operator| operator.sample_duration(task, ctx));
        ctx.arm(duration, Tag::new(kind));
    }

    fn restart(&mut self, ctx: &mut Ctx<'_>) {
        let (catalogd, shell) = self.plan.catalogds[self.restarts % self.plan.catalogds.len()];
        self.restarts += 1;
        (self.is_paged, self.failed_checks) = (false, 0);
        ctx.tracepoint(const { RESTARTED.tracepoint() });
        let fields = [u64::from(catalogd.0), 0, 0, 0];
        ctx.record(HistoryEvent::Noted { name: RESTARTS.event_name(), fields });
        self.shell = Some(ctx.connect::<Shell>(shell, SHELL_PORT));
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let is_shell = self.shell == Some(conn);
        match event {
            ConnEvent::Connected if is_shell => ctx.send::<Shell>(conn, ()),
            ConnEvent::Connected => {
                ctx.send::<CatalogService>(conn, CatalogMessage::GetTables(0));
            }
            ConnEvent::Message(slot) if self.probes.contains(&conn) => {
                let is_standby = ctx.take::<CatalogService>(slot) == CatalogMessage::InStandbyMode;
                self.seen[usize::from(!is_standby)] = true;
            }
            // Late response to an earlier round.
            ConnEvent::Message(slot) => ctx.discard(slot),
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
            Input::Started | Input::Timer(Tag { kind: CHECK, .. }) => self.check(ctx),
            Input::Timer(Tag { kind: PAGE_RESPONSE, .. }) => {
                ctx.tracepoint(const { ANSWERED.tracepoint() });
                self.wait((Task::Step, RUNBOOK_STEP), ctx);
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
            PAGE_RESPONSE => "the way to work",
            _ => "step of the runbook",
        }
    }
}
