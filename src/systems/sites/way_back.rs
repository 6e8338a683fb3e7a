//! Way back: a database's primary goes home when its site is well again.
//!
//! Here: who copies whom, and the moment in which nobody writes.
//! Never here: when that is wanted (`failover`), how a server copies another one (`rdbms`).
//! Modelled on: a runbook for MySQL: CLONE INSTANCE, then `graceful-master-takeover` as
//! Orchestrator does it: the old primary read-only, the new one up to date, then promoted.

use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::systems::rdbms::api::{Instances, Reply, Said, Statement, Status};

/// The next look at a server.
const LOOK: u32 = 0x80;
const OVER: u32 = 0x81;
const LIMIT: u32 = 0x82;
/// Nobody waits for longer: users go home without their database.
const PATIENCE: SimDuration = SimDuration::from_secs(1_800);
const LOOK_AFTER: SimDuration = SimDuration::from_secs(1);
const CONNECT_MAX: SimDuration = SimDuration::from_secs(2);
const READ_MAX: SimDuration = SimDuration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    AtHome,
    /// Everybody is to copy the present primary.
    Copies,
    /// That one accepts no more writes, and home gets the last ones.
    Stops(usize),
    /// Home is to accept writes.
    Promotes,
}

/// All database servers, and the first primary among them.
#[derive(Clone)]
pub(super) struct WayBack {
    home: usize,
    servers: Instances,
    seen: Vec<Option<Status>>,
    stage: Stage,
    limit: Timer,
}

impl WayBack {
    /// `home` is one of the servers.
    pub(super) fn new(servers: &[ProcessId], home: ProcessId) -> WayBack {
        let instances = Instances::new(servers.iter().copied(), [CONNECT_MAX, READ_MAX], OVER);
        WayBack {
            home: servers.iter().position(|server| *server == home).expect("it is one of them"),
            servers: instances,
            seen: vec![None; servers.len()],
            stage: Stage::AtHome,
            limit: Timer::NONE,
        }
    }

    pub(super) fn begin(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Copies;
        self.seen.fill(None);
        ctx.rearm(&mut self.limit, PATIENCE, Tag::new(LIMIT));
        (0..self.seen.len()).for_each(|at| self.servers.ask(at, Statement::Status, ctx));
    }

    /// Who copies home follows it; what else is to be done shows in the next looks. What others
    /// said than who has just `answered` may be older than their last order.
    fn go_on(&mut self, answered: usize, ctx: &mut Ctx<'_>) {
        let home = self.servers.process(self.home);
        let Some(at_home) = self.seen[self.home].clone() else { return };
        // One that stands down was told so before whoever does this had to begin anew.
        let primary = |(_, status): &(usize, &Option<Status>)| {
            status.as_ref().is_some_and(|status| status.writable || status.stands_down)
        };
        match self.stage {
            Stage::AtHome => {}
            Stage::Copies => {
                let others = || (0..).zip(&self.seen).filter(|(at, _)| *at != self.home);
                // One that was left behind may have come back, and accept writes too.
                let term = |(_, status): &(_, &Option<Status>)| status.as_ref().map(|it| it.term);
                let Some((primary, Some(ahead))) = others().filter(primary).max_by_key(term) else {
                    if at_home.writable && others().all(|(_, status)| status.is_some()) {
                        self.stage = Stage::AtHome; // it has never left
                    }
                    return;
                };
                let of = Some(self.servers.process(primary));
                let has_all = ahead.applied <= at_home.received;
                let is_level = has_all && at_home.applied == at_home.received;
                if at_home.source == of && at_home.hears_source && is_level {
                    self.stage = Stage::Stops(primary);
                    return self.servers.tell(primary, Statement::StandDown, ctx);
                }
                let strays = |status: &Status| status.source != of || !status.hears_source;
                if answered != primary && self.seen[answered].as_ref().is_some_and(strays) {
                    let clone = Statement::Clone(self.servers.process(primary));
                    self.servers.tell(answered, clone, ctx);
                }
            }
            Stage::Stops(_) if at_home.writable => self.stage = Stage::Promotes, // by somebody else
            Stage::Stops(last) => {
                let Some(left) = &self.seen[last] else { return };
                if left.writable {
                    self.servers.tell(last, Statement::StandDown, ctx);
                } else if left.applied == at_home.applied {
                    self.servers.tell(self.home, Statement::Promote, ctx);
                    self.stage = Stage::Promotes;
                }
            }
            Stage::Promotes if at_home.writable => {
                for other in (0..self.seen.len()).filter(|at| *at != self.home) {
                    self.servers.tell(other, Statement::Follow(home), ctx);
                }
                self.stage = Stage::AtHome;
            }
            // Home was away meanwhile, and somebody has let another one write.
            Stage::Promotes if self.seen.iter().flatten().any(|status| status.writable) => {
                self.stage = Stage::Copies;
            }
            // The order may have been lost with a connection.
            Stage::Promotes if answered == self.home => {
                self.servers.tell(self.home, Statement::Promote, ctx);
            }
            Stage::Promotes => {}
        }
    }

    fn on_said(&mut self, (at, reply): Said, ctx: &mut Ctx<'_>) -> bool {
        self.seen[at] = match reply {
            Some(Reply::Status(status)) => Some(status),
            Some(_) | None => None,
        };
        if self.stage == Stage::AtHome {
            return false;
        }
        self.go_on(at, ctx);
        ctx.arm(LOOK_AFTER, Tag::with(LOOK, at as u64));
        self.stage == Stage::AtHome
    }

    /// Whether the primary has come home by this.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let said = self.servers.on_connection(conn, event, ctx);
        said.is_some_and(|said| self.on_said(said, ctx))
    }

    /// The same; a server may have been silent for too long.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let at = usize::try_from(tag.arg).expect("a server");
        if tag.kind == LIMIT {
            if let Stage::Stops(last) = self.stage {
                self.servers.tell(last, Statement::Promote, ctx);
            }
            return std::mem::replace(&mut self.stage, Stage::AtHome) != Stage::AtHome;
        }
        if tag.kind == OVER {
            let said = self.servers.on_timeout(at, ctx);
            return said.is_some_and(|said| self.on_said(said, ctx));
        }
        if self.stage != Stage::AtHome {
            self.servers.ask(at, Statement::Status, ctx);
        }
        false
    }

    pub(super) const fn tag_name(tag: Tag) -> Option<&'static str> {
        match tag.kind {
            LOOK => Some("look at the databases"),
            OVER => Some("database time-out"),
            LIMIT => Some("limit of a database's return"),
            _ => None,
        }
    }
}
