//! Failover: takes the applications to the next site when monitoring has shown that theirs is gone.
//!
//! Here: from bad looks to a page, a decision and the steps of the runbook.
//! Never here: what monitoring asks (`watch`), how long people take (`people`).
//! Modelled on: a runbook: promote the copy of the database, let the names lead there.
//! Left out: whoever still writes at a site that was left is not stopped.

use std::sync::Arc;

use super::errands::Errands;
use super::opinions::Opinions;
use super::people::{People, Task};
use super::switch::{Site, Switch};
use super::system::{
    ANSWERED, CALLED, DECIDED, LEADS, MOVED, PAGED, RETURNED, RETURNS, STANDS_DOWN, SitesAdmin,
};
use super::watch::Watch;
use super::way_back::WayBack;
use crate::clients::hadoop_ipc::CallPolicy;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;
use crate::systems::proxy::api::StatsCommand;
use crate::systems::rdbms::api::{MYSQL_PORT, MySql, Packet, Statement};

const CHECK: u32 = 1;
const SAVED: u32 = 2;
const ANSWERS: u32 = 3;
const DECIDES: u32 = 4;
const STEPS: u32 = 5;
const ARMS: u32 = 6;

/// Until the site has served once it is looked at so often, whatever the interval of checks.
const BRINGING_UP: SimDuration = SimDuration::from_secs(5);
/// For half an hour at most.
const BRINGING_UP_LOOKS: u64 = 360;

/// Copies before users return: one while they go on, and one of what they wrote during that.
const COPIES: u64 = 2;

/// Which site serves, and whether users are being led back.
const PLACE: FileName = FileName("site", 0);

#[derive(Clone, Copy, Debug)]
struct Place(usize, bool);

impl Record for Place {
    fn bytes(&self) -> u32 {
        16
    }
}

/// What is settled beforehand.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) switch: Switch,
    pub(super) sites: Vec<Site>,
    /// Who has to agree that one does not serve: one of them; nobody if there are none.
    pub(super) others: Vec<ProcessId>,
    /// All database servers.
    pub(super) databases: Vec<ProcessId>,
    /// The first primary among them.
    pub(super) home: Option<ProcessId>,
    /// Those that may be promoted; the first that answers is.
    pub(super) promoted: Vec<ProcessId>,
    pub(super) interval: SimDuration,
    pub(super) threshold: u64,
    pub(super) preparations: u64,
    pub(super) policy: CallPolicy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Watching,
    /// Somebody was called.
    Paged,
    /// Somebody looks at it.
    Decides,
    /// So many steps are to come.
    Works(u64),
}

/// Whoever does it.
#[derive(Clone)]
pub(super) struct SiteFailover {
    plan: Arc<Plan>,
    people: Option<People>,
    watch: Watch,
    opinions: Opinions,
    site: usize,
    bad: u64,
    stage: Stage,
    waits: Timer,
    /// The way to a server that is to be promoted.
    promoting: Option<(ProcessId, Conn)>,
    errands: Errands,
    /// None: no database has a home.
    way_back: Option<WayBack>,
    /// How often everything is copied before users return; zero: they do not.
    copies_left: u64,
    /// One of the jobs has failed in this round.
    is_spoilt: bool,
}

impl SiteFailover {
    pub(super) fn new(plan: Plan, people: Option<People>) -> SiteFailover {
        SiteFailover {
            watch: Watch::new(plan.policy, 0),
            opinions: Opinions::of(plan.others.clone()),
            way_back: plan.home.map(|home| WayBack::new(&plan.databases, home)),
            plan: Arc::new(plan),
            people,
            site: 0,
            bad: 0,
            stage: Stage::Watching,
            waits: Timer::NONE,
            promoting: None,
            errands: Errands::default(),
            copies_left: 0,
            is_spoilt: false,
        }
    }

    fn note(name: crate::systems::NoteSpec, field: u64, ctx: &mut Ctx<'_>) {
        ctx.note(Fact::Noted { name: name.note(), fields: [field, 0, 0, 0] });
    }

    /// Whether the last round has seen its site serve; the next one begins.
    fn next_round(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let namenodes = self.plan.sites.get(self.site).map_or(&[][..], |site| &site.namenodes);
        self.watch.look(namenodes, &self.plan.databases, ctx)
    }

    fn wait_for_service(&mut self, looks: u64, ctx: &mut Ctx<'_>) {
        if looks == BRINGING_UP_LOOKS {
            self.watch.arm();
        } else if !self.watch.is_armed() {
            self.next_round(ctx);
            ctx.arm(BRINGING_UP, Tag::with(ARMS, looks + 1));
        }
    }

    fn look(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.plan.interval, Tag::new(CHECK));
        self.errands.poll(ctx);
        if self.next_round(ctx) {
            self.bad = 0;
            if mutation!(
                "sites/no-failover-cancel",
                matches!(self.stage, Stage::Paged | Stage::Decides),
                false
            ) {
                ctx.cancel(self.waits);
                self.stage = Stage::Watching;
                Self::note(STANDS_DOWN, 0, ctx);
            }
            return;
        }
        self.bad += 1;
        if self.is_in_need() {
            match self.opinions.are_not_asked() {
                true => self.call_for_help(ctx),
                false => self.opinions.ask(self.site as u64, ctx),
            }
        }
        if let Some((server, _)) = self.promoting {
            self.promote(server, ctx); // it has not answered yet
        }
    }

    /// Whether its site has been away for long enough, and there is another one.
    fn is_in_need(&self) -> bool {
        let has_another = self.site + 1 < self.plan.sites.len() || self.to_promote().is_some();
        self.stage == Stage::Watching && self.plan.threshold <= self.bad && has_another
    }

    /// Up to which of its list no site serves, as far as it has seen.
    fn site_away(&self) -> u64 {
        self.site as u64 + u64::from(self.plan.threshold <= self.bad)
    }

    fn call_for_help(&mut self, ctx: &mut Ctx<'_>) {
        ctx.mark(const { CALLED.mark() });
        Self::note(PAGED, self.bad, ctx);
        self.stage = Stage::Paged;
        self.await_people(Task::Answer, ctx);
    }

    /// A rule needs no time.
    fn await_people(&mut self, task: Task, ctx: &mut Ctx<'_>) {
        match &mut self.people {
            Some(people) => {
                let kind = match task {
                    Task::Answer => ANSWERS,
                    Task::Decide => DECIDES,
                    Task::Step => STEPS,
                };
                self.waits = ctx.arm(
                    mutation!("sites/instant-operators", people.take(task, ctx), SimDuration::ZERO),
                    Tag::new(kind),
                );
            }
            None => self.go_on(ctx),
        }
    }

    fn go_on(&mut self, ctx: &mut Ctx<'_>) {
        match self.stage {
            Stage::Watching => {}
            Stage::Paged => {
                ctx.mark(const { ANSWERED.mark() });
                self.stage = Stage::Decides;
                self.await_people(Task::Decide, ctx);
            }
            Stage::Decides => {
                ctx.mark(const { DECIDED.mark() });
                Self::note(LEADS, self.site as u64 + 2, ctx);
                let has_names = self.site + 1 < self.plan.sites.len();
                let steps = u64::from(self.to_promote().is_some()) + u64::from(has_names);
                self.stage = Stage::Works(self.plan.preparations + steps);
                self.await_people(Task::Step, ctx);
            }
            Stage::Works(left) => {
                let has_names = self.site + 1 < self.plan.sites.len();
                if let Some(server) = self.to_promote()
                    && left == 1 + u64::from(has_names)
                {
                    self.promote(server, ctx);
                }
                if left <= 1 {
                    if self.site + 1 < self.plan.sites.len() {
                        if !mutation!("sites/no-dns-switch") {
                            self.lead_names(self.site + 1, ctx);
                        }
                        self.move_doors(self.site + 1, ctx);
                    }
                    ctx.mark(const { MOVED.mark() });
                    return self.be_at(self.site + 1, ctx);
                }
                self.stage = Stage::Works(left - 1);
                self.await_people(Task::Step, ctx);
            }
        }
    }

    /// Unless there is a primary.
    fn to_promote(&self) -> Option<ProcessId> {
        let mut listed = self.plan.promoted.iter().copied();
        listed.find(|server| self.watch.has_answered(*server) && !self.watch.has_primary())
    }

    fn lead_names(&self, site: usize, ctx: &mut Ctx<'_>) {
        if let Some(site) = self.plan.sites.get(site) {
            self.plan.switch.lead_to(site, ctx);
        }
    }

    /// Closes the balancers of the site that is left, or whoever is connected would stay and wait
    /// for it; opens those of the other. Those that a site's own users need stay open.
    fn move_doors(&mut self, to: usize, ctx: &mut Ctx<'_>) {
        let sites = &self.plan.sites;
        if !sites[self.site].has_own_users {
            self.errands.tell(&sites[self.site].doors, StatsCommand::Maintenance, ctx);
        }
        self.errands.tell(&sites[to].doors, StatsCommand::Ready, ctx);
    }

    /// An operator has users led back to the first site.
    fn begin_return(&mut self, ctx: &mut Ctx<'_>) {
        if self.site != 0 && self.copies_left == 0 && self.site < self.plan.sites.len() {
            Self::note(RETURNS, 0, ctx);
            self.copies_left = COPIES;
            ctx.replace(PLACE, Place(self.site, true), Tag::new(SAVED));
            match &mut self.way_back {
                Some(databases) => databases.begin(ctx),
                None => self.copy_back(ctx),
            }
        }
    }

    fn copy_back(&mut self, ctx: &mut Ctx<'_>) {
        let plan = Arc::clone(&self.plan);
        self.errands.copy(&plan.sites[0].copies, ctx);
        if self.errands.are_copied() {
            self.end_return(ctx); // nobody copies anything there
        }
    }

    fn on_copied(&mut self, is_whole: bool, ctx: &mut Ctx<'_>) {
        self.is_spoilt |= !is_whole && self.copies_left != 0;
        if self.copies_left == 0 || !self.errands.are_copied() {
            return;
        }
        self.copies_left -= u64::from(!std::mem::take(&mut self.is_spoilt));
        if self.copies_left == 0 { self.end_return(ctx) } else { self.copy_back(ctx) }
    }

    fn end_return(&mut self, ctx: &mut Ctx<'_>) {
        self.copies_left = 0;
        self.lead_names(0, ctx);
        self.move_doors(0, ctx);
        let plan = Arc::clone(&self.plan);
        self.errands.copy(&plan.sites[self.site].copies, ctx); // the other way round, as before
        Self::note(RETURNED, 0, ctx);
        self.be_at(0, ctx);
    }

    fn promote(&mut self, server: ProcessId, ctx: &mut Ctx<'_>) {
        if let Some((_, conn)) = self.promoting.take() {
            ctx.abort(conn);
        }
        self.promoting = Some((server, ctx.connect::<MySql>(server, MYSQL_PORT)));
    }

    fn be_at(&mut self, site: usize, ctx: &mut Ctx<'_>) {
        self.site = site.min(self.plan.sites.len().saturating_sub(1)); // a database alone may move
        (self.stage, self.bad) = (Stage::Watching, 0);
        self.watch.excuse();
        ctx.replace(PLACE, Place(self.site, false), Tag::new(SAVED));
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let away = self.site_away();
        if let Some(agrees) = self.opinions.on_connection((conn, event), away, ctx) {
            if agrees && self.is_in_need() {
                self.call_for_help(ctx);
            }
            return;
        }
        if self.watch.on_connection(conn, event, ctx) {
            return;
        }
        if let Some(copied) = self.errands.on_connection(conn, event, ctx) {
            return copied.into_iter().for_each(|is_whole| self.on_copied(is_whole, ctx));
        }
        if self.promoting.is_none_or(|(_, promoting)| promoting != conn) {
            if let Some(databases) = &mut self.way_back {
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
                let place = ctx.records::<Place>(PLACE).and_then(|file| file.last());
                match place.copied() {
                    Some(Place(site, returns)) => {
                        self.site = site;
                        if returns {
                            self.begin_return(ctx);
                        }
                    }
                    None => self.lead_names(0, ctx),
                }
                self.look(ctx);
                match ctx.starts() {
                    1 => _ = ctx.arm(BRINGING_UP, Tag::with(ARMS, 1)),
                    _ => self.watch.arm(),
                }
            }
            Input::Timer(Tag { kind: ARMS, arg }) => self.wait_for_service(arg, ctx),
            Input::Timer(Tag { kind: CHECK, .. }) => self.look(ctx),
            Input::Timer(Tag { kind: ANSWERS | DECIDES | STEPS, .. }) => self.go_on(ctx),
            Input::Timer(tag) if WayBack::tag_name(tag).is_some() => {
                if self.way_back.as_mut().is_some_and(|databases| databases.on_timer(tag, ctx)) {
                    self.copy_back(ctx);
                }
            }
            Input::Timer(tag) => self.watch.on_timer(tag, ctx),
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Admin(slot) => {
                ctx.take::<SitesAdmin>(slot);
                self.begin_return(ctx);
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn is_on_errand(&self) -> bool {
        self.copies_left != 0
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CHECK | ARMS => "check interval",
            ANSWERS => "the way to work",
            DECIDES => "decision",
            STEPS => "step of the runbook",
            _ => WayBack::tag_name(tag).or_else(|| self.watch.tag_name(tag)).unwrap_or("timer"),
        }
    }
}
