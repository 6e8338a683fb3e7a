//! Runbook-driven failover of applications to the next site.
//!
//! Failed health checks lead to a page, a decision and the runbook steps: promote the database
//! replica, then redirect the names. Writers that remain at the old site are not fenced.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::CallPolicy;
use hadr_rdbms::api::{MYSQL_PORT, MySql, Packet, Statement};
use hadr_routing::proxy::api::StatsCommand;

use super::failback::DatabaseFailback;
use super::monitor::SiteMonitor;
use super::operator::{OperatorModel, Task};
use super::runbook_commands::PendingCommands;
use super::second_opinion::Opinions;
use super::switch::{Site, Switch};
use super::system::{
    ANSWERED, DECIDED, FAILBACK_COMPLETED, FAILBACK_STARTED, FAILOVER_CANCELLED, MOVED,
    OUTAGE_DETECTED, PAGED, SWITCH_STARTED, SitesAdmin,
};

const CHECK: u32 = 1;
const SAVED: u32 = 2;
const PAGE_RESPONSE: u32 = 3;
const DECISION: u32 = 4;
const RUNBOOK_STEP: u32 = 5;
const STARTUP_POLL: u32 = 6;

/// Polling interval until the site first serves, regardless of the check interval.
const STARTUP_POLL_INTERVAL: SimDuration = SimDuration::from_secs(5);
/// Limits startup polling to half an hour.
const STARTUP_POLLS_MAX: u64 = 360;

/// Copy passes before failback: one while clients keep writing, and one for the writes made during
/// the first.
const FAILBACK_COPY_PASSES: u64 = 2;

/// Stores the active site and whether a failback is in progress.
const ACTIVE_SITE_FILE: FileName = FileName("site", 0);

#[derive(Clone, Copy, Debug)]
struct ActiveSite(usize, bool);

impl Record for ActiveSite {
    fn bytes(&self) -> u32 {
        16
    }
}

/// The failover configuration.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) switch: Switch,
    pub(super) sites: Vec<Site>,
    /// Other monitors. If there are any, one of them must confirm an outage.
    pub(super) others: Vec<ProcessId>,
    /// All database servers.
    pub(super) databases: Vec<ProcessId>,
    /// The initial primary.
    pub(super) initial_primary: Option<ProcessId>,
    /// Promotion candidates. The first that responds is promoted.
    pub(super) candidates: Vec<ProcessId>,
    pub(super) interval: SimDuration,
    pub(super) threshold: u64,
    pub(super) preparations: u64,
    pub(super) policy: CallPolicy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Watching,
    /// The operator has been paged.
    Paged,
    /// The operator is assessing the outage.
    Deciding,
    /// Holds the number of remaining runbook steps.
    Executing(u64),
}

/// The operator or script that performs site failover.
#[derive(Clone)]
pub(super) struct SiteFailover {
    plan: Arc<Plan>,
    operator: Option<OperatorModel>,
    monitor: SiteMonitor,
    opinions: Opinions,
    site: usize,
    failed_checks: u64,
    stage: Stage,
    task_timer: Timer,
    /// The server being promoted, and the connection to it.
    promoting: Option<(ProcessId, Conn)>,
    commands: PendingCommands,
    /// `None` if there is no initial primary to restore.
    failback: Option<DatabaseFailback>,
    /// Remaining copy passes. Zero unless a failback is in progress.
    copies_left: u64,
    /// Whether a copy job failed in this pass.
    pass_failed: bool,
}

impl SiteFailover {
    pub(super) fn new(plan: Plan, operator: Option<OperatorModel>) -> SiteFailover {
        SiteFailover {
            monitor: SiteMonitor::new(plan.policy, 0),
            opinions: Opinions::of(plan.others.clone()),
            failback: plan
                .initial_primary
                .map(|initial_primary| DatabaseFailback::new(&plan.databases, initial_primary)),
            plan: Arc::new(plan),
            operator,
            site: 0,
            failed_checks: 0,
            stage: Stage::Watching,
            task_timer: Timer::NONE,
            promoting: None,
            commands: PendingCommands::default(),
            copies_left: 0,
            pass_failed: false,
        }
    }

    fn record(name: hadr_core::model::EventSpec, field: u64, ctx: &mut Ctx<'_>) {
        ctx.record(HistoryEvent::Noted { name: name.event_name(), fields: [field, 0, 0, 0] });
    }

    /// Starts a round of checks and returns whether the previous round found the site healthy.
    fn next_round(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let namenodes = self.plan.sites.get(self.site).map_or(&[][..], |site| &site.namenodes);
        self.monitor.check(namenodes, &self.plan.databases, ctx)
    }

    fn wait_for_service(&mut self, polls: u64, ctx: &mut Ctx<'_>) {
        if polls == STARTUP_POLLS_MAX {
            self.monitor.arm();
        } else if !self.monitor.is_armed() {
            self.next_round(ctx);
            ctx.arm(STARTUP_POLL_INTERVAL, Tag::with(STARTUP_POLL, polls + 1));
        }
    }

    fn check(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.plan.interval, Tag::new(CHECK));
        self.commands.poll(ctx);
        if self.next_round(ctx) {
            self.failed_checks = 0;
            if mutation!(
                "sites/no-failover-cancel",
                matches!(self.stage, Stage::Paged | Stage::Deciding),
                false
            ) {
                ctx.cancel(self.task_timer);
                self.stage = Stage::Watching;
                Self::record(FAILOVER_CANCELLED, 0, ctx);
            }
            return;
        }
        self.failed_checks += 1;
        if self.needs_failover() {
            match self.opinions.is_disabled() {
                true => self.page_operator(ctx),
                false => self.opinions.query(self.site as u64, ctx),
            }
        }
        if let Some((server, _)) = self.promoting {
            self.promote(server, ctx); // No response yet, so retry.
        }
    }

    /// Whether the failure threshold is reached and there is a failover target.
    fn needs_failover(&self) -> bool {
        let has_another = self.site + 1 < self.plan.sites.len() || self.to_promote().is_some();
        self.stage == Stage::Watching && self.plan.threshold <= self.failed_checks && has_another
    }

    /// Returns how many sites at the front of the list this monitor considers down.
    fn sites_down(&self) -> u64 {
        self.site as u64 + u64::from(self.plan.threshold <= self.failed_checks)
    }

    fn page_operator(&mut self, ctx: &mut Ctx<'_>) {
        ctx.tracepoint(const { OUTAGE_DETECTED.tracepoint() });
        Self::record(PAGED, self.failed_checks, ctx);
        self.stage = Stage::Paged;
        self.await_operator(Task::Respond, ctx);
    }

    /// Waits for the operator to complete `task`. Automatic failover continues immediately.
    fn await_operator(&mut self, task: Task, ctx: &mut Ctx<'_>) {
        match &mut self.operator {
            Some(operator) => {
                let kind = match task {
                    Task::Respond => PAGE_RESPONSE,
                    Task::Decide => DECISION,
                    Task::Step => RUNBOOK_STEP,
                };
                self.task_timer = ctx.arm(
                    mutation!(
                        "sites/instant-operators",
                        operator.sample_duration(task, ctx),
                        SimDuration::ZERO
                    ),
                    Tag::new(kind),
                );
            }
            None => self.advance(ctx),
        }
    }

    fn advance(&mut self, ctx: &mut Ctx<'_>) {
        match self.stage {
            Stage::Watching => {}
            Stage::Paged => {
                ctx.tracepoint(const { ANSWERED.tracepoint() });
                self.stage = Stage::Deciding;
                self.await_operator(Task::Decide, ctx);
            }
            Stage::Deciding => {
                ctx.tracepoint(const { DECIDED.tracepoint() });
                Self::record(SWITCH_STARTED, self.site as u64 + 2, ctx);
                let has_names = self.site + 1 < self.plan.sites.len();
                let steps = u64::from(self.to_promote().is_some()) + u64::from(has_names);
                self.stage = Stage::Executing(self.plan.preparations + steps);
                self.await_operator(Task::Step, ctx);
            }
            Stage::Executing(left) => {
                let has_names = self.site + 1 < self.plan.sites.len();
                if let Some(server) = self.to_promote()
                    && left == 1 + u64::from(has_names)
                {
                    self.promote(server, ctx);
                }
                if left <= 1 {
                    if self.site + 1 < self.plan.sites.len() {
                        if !mutation!("sites/no-dns-switch") {
                            self.redirect_names(self.site + 1, ctx);
                        }
                        self.switch_balancers(self.site + 1, ctx);
                    }
                    ctx.tracepoint(const { MOVED.tracepoint() });
                    return self.set_active_site(self.site + 1, ctx);
                }
                self.stage = Stage::Executing(left - 1);
                self.await_operator(Task::Step, ctx);
            }
        }
    }

    /// Returns the server to promote, or `None` if a primary exists.
    fn to_promote(&self) -> Option<ProcessId> {
        let mut listed = self.plan.candidates.iter().copied();
        listed.find(|server| self.monitor.has_answered(*server) && !self.monitor.has_primary())
    }

    fn redirect_names(&self, site: usize, ctx: &mut Ctx<'_>) {
        if let Some(site) = self.plan.sites.get(site) {
            self.plan.switch.route_to(site, ctx);
        }
    }

    /// Enables the new site's load balancers and disables the old site's, because connected clients
    /// would otherwise keep waiting there. They stay enabled if the old site has its own users.
    fn switch_balancers(&mut self, to: usize, ctx: &mut Ctx<'_>) {
        let sites = &self.plan.sites;
        if !sites[self.site].has_own_users {
            self.commands.send_to_balancers(
                &sites[self.site].balancers,
                StatsCommand::Maintenance,
                ctx,
            );
        }
        self.commands.send_to_balancers(&sites[to].balancers, StatsCommand::Ready, ctx);
    }

    /// Starts failback to the first site at an operator's request.
    fn begin_failback(&mut self, ctx: &mut Ctx<'_>) {
        if self.site != 0 && self.copies_left == 0 && self.site < self.plan.sites.len() {
            Self::record(FAILBACK_STARTED, 0, ctx);
            self.copies_left = FAILBACK_COPY_PASSES;
            ctx.replace(ACTIVE_SITE_FILE, ActiveSite(self.site, true), Tag::new(SAVED));
            match &mut self.failback {
                Some(databases) => databases.begin(ctx),
                None => self.copy_back(ctx),
            }
        }
    }

    fn copy_back(&mut self, ctx: &mut Ctx<'_>) {
        let plan = Arc::clone(&self.plan);
        self.commands.copy(&plan.sites[0].copy_jobs, ctx);
        if self.commands.copies_finished() {
            self.end_failback(ctx); // The first site has no copy jobs.
        }
    }

    fn on_copied(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) {
        self.pass_failed |= !succeeded && self.copies_left != 0;
        if self.copies_left == 0 || !self.commands.copies_finished() {
            return;
        }
        self.copies_left -= u64::from(!std::mem::take(&mut self.pass_failed));
        if self.copies_left == 0 { self.end_failback(ctx) } else { self.copy_back(ctx) }
    }

    fn end_failback(&mut self, ctx: &mut Ctx<'_>) {
        self.copies_left = 0;
        self.redirect_names(0, ctx);
        self.switch_balancers(0, ctx);
        let plan = Arc::clone(&self.plan);
        // Resume copying in the original direction.
        self.commands.copy(&plan.sites[self.site].copy_jobs, ctx);
        Self::record(FAILBACK_COMPLETED, 0, ctx);
        self.set_active_site(0, ctx);
    }

    fn promote(&mut self, server: ProcessId, ctx: &mut Ctx<'_>) {
        if let Some((_, conn)) = self.promoting.take() {
            ctx.abort(conn);
        }
        self.promoting = Some((server, ctx.connect::<MySql>(server, MYSQL_PORT)));
    }

    fn set_active_site(&mut self, site: usize, ctx: &mut Ctx<'_>) {
        // Only the database may have moved.
        self.site = site.min(self.plan.sites.len().saturating_sub(1));
        (self.stage, self.failed_checks) = (Stage::Watching, 0);
        self.monitor.ignore_round();
        ctx.replace(ACTIVE_SITE_FILE, ActiveSite(self.site, false), Tag::new(SAVED));
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let sites_down = self.sites_down();
        if let Some(agrees) = self.opinions.on_connection((conn, event), sites_down, ctx) {
            if agrees && self.needs_failover() {
                self.page_operator(ctx);
            }
            return;
        }
        if self.monitor.on_connection(conn, event, ctx) {
            return;
        }
        if let Some(copied) = self.commands.on_connection(conn, event, ctx) {
            return copied.into_iter().for_each(|succeeded| self.on_copied(succeeded, ctx));
        }
        if self.promoting.is_none_or(|(_, promoting)| promoting != conn) {
            if let Some(databases) = &mut self.failback {
                if databases.on_connection(conn, event, ctx) {
                    self.copy_back(ctx);
                }
            } else if let ConnEvent::Message(slot) = event {
                ctx.discard(slot);
            }
            return;
        }
        let ConnEvent::Message(slot) = event else { return };
        if ctx.take::<MySql>(slot) == Packet::Handshake {
            ctx.send::<MySql>(conn, Packet::Query(Statement::Promote, 1));
        } else {
            ctx.close(conn);
            self.promoting = None;
        }
    }
}

impl Process for SiteFailover {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                Opinions::listen(ctx);
                let stored =
                    ctx.records::<ActiveSite>(ACTIVE_SITE_FILE).and_then(|file| file.last());
                match stored.copied() {
                    Some(ActiveSite(site, is_failing_back)) => {
                        self.site = site;
                        if is_failing_back {
                            self.begin_failback(ctx);
                        }
                    }
                    None => self.redirect_names(0, ctx),
                }
                self.check(ctx);
                match ctx.starts() {
                    1 => _ = ctx.arm(STARTUP_POLL_INTERVAL, Tag::with(STARTUP_POLL, 1)),
                    _ => self.monitor.arm(),
                }
            }
            Input::Timer(Tag { kind: STARTUP_POLL, arg }) => self.wait_for_service(arg, ctx),
            Input::Timer(Tag { kind: CHECK, .. }) => self.check(ctx),
            Input::Timer(Tag { kind: PAGE_RESPONSE | DECISION | RUNBOOK_STEP, .. }) => {
                self.advance(ctx)
            }
            Input::Timer(tag) if DatabaseFailback::tag_name(tag).is_some() => {
                if self.failback.as_mut().is_some_and(|databases| databases.on_timer(tag, ctx)) {
                    self.copy_back(ctx);
                }
            }
            Input::Timer(tag) => self.monitor.on_timer(tag, ctx),
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Admin(slot) => {
                ctx.take::<SitesAdmin>(slot);
                self.begin_failback(ctx);
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn is_on_errand(&self) -> bool {
        self.copies_left != 0
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CHECK | STARTUP_POLL => "check interval",
            PAGE_RESPONSE => "the way to work",
            DECISION => "decision",
            RUNBOOK_STEP => "step of the runbook",
            _ => DatabaseFailback::tag_name(tag)
                .or_else(|| self.monitor.tag_name(tag))
                .unwrap_or("timer"),
        }
    }
}
