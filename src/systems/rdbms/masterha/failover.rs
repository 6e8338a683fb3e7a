//! Failover: from a dead primary to the next one, in MHA's phases.
//!
//! Here: what is asked and told in each phase, what ends the manager.
//! Never here: whether the primary is dead (`masterha`).
//! Modelled on: mha4mysql-manager 0.58 `MasterFailover.pm` (`do_master_failover`).
//! Left out: replicas stop copying before they are compared; what they lack the new primary sends
//! them, upstream the manager from files.

use super::super::api::{Statement, Transaction};
use super::super::system::{DEAD_PRIMARY, PROMOTES};
use super::node::Script;
use super::{LOOK, LOOK_PERIOD, Masterha, POWER, Ping, Stage};
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::time::{SimDuration, Wall};
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::protocols::rdbms::masterha::{Refusal, Wishes, may_fail_over, select_new_master};
use crate::systems::NoteSpec;

/// `app1.failover.complete`
const COMPLETE: FileName = FileName("failover.complete", 0);

/// `mysql_connect_timeout` of `DBHelper::connect`, and of its `check_connection_fast_util`.
const CONNECT_MAX: SimDuration = SimDuration::from_secs(4);
const DOUBLE_CHECK_MAX: SimDuration = SimDuration::from_secs(1);

/// When a failover ended.
#[derive(Clone, Copy, Debug)]
struct Complete(Wall);

impl Record for Complete {
    fn bytes(&self) -> u32 {
        1
    }
}

impl Masterha {
    /// What the others have received; none: they are dead. With the place of each.
    fn received(&self) -> Vec<(usize, (Wishes, Option<u64>))> {
        let received = |at: usize| self.status(at).map(|status| status.received);
        let one = |at: usize| (at, (self.options.servers[at].wishes, received(at)));
        self.others().into_iter().map(one).collect()
    }

    fn living(&self) -> Vec<usize> {
        let received = self.received().into_iter();
        received.filter(|(_, (_, received))| received.is_some()).map(|(at, _)| at).collect()
    }

    /// `connect_all_and_read_server_status`, and the primary once more.
    pub(super) fn count(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Counts;
        self.said.iter_mut().for_each(|said| *said = None);
        if self.options.ping != Ping::Insert {
            self.instances.connect_max = DOUBLE_CHECK_MAX;
            self.ask(&[self.primary], Statement::Ping, ctx);
        }
        self.instances.connect_max = CONNECT_MAX;
        self.ask(&self.others(), Statement::Status, ctx);
    }

    /// Everybody who was asked has answered, or cannot be reached.
    pub(super) fn on_all_said(&mut self, ctx: &mut Ctx<'_>) {
        match self.stage {
            Stage::Connects => self.begin(ctx),
            Stage::Counts => self.check_settings(ctx),
            Stage::Compares => self.save_binlog(ctx),
            Stage::Evens { next, latest } => self.even(next, latest, ctx),
            Stage::Promotes(next) => self.on_promoted(next, ctx),
            Stage::Regroups => {
                self.stage = Stage::Ends;
                ctx.replace(COMPLETE, Complete(ctx.now().wall), Tag::new(0));
            }
            Stage::Watches | Stage::Fences | Stage::Saves | Stage::Ends => {}
        }
    }

    fn note(&self, what: NoteSpec, at: usize, ctx: &mut Ctx<'_>) {
        let fields = [u64::from(self.options.servers[at].process.0), 0, 0, 0];
        ctx.note(Fact::Noted { name: what.note(), fields });
    }

    /// Phase 1. What forbids a failover ends the manager.
    fn check_settings(&mut self, ctx: &mut Ctx<'_>) {
        if self.said[self.primary].is_some() {
            return ctx.exit("failover aborted: the primary is reachable");
        }
        let last = ctx.records::<Complete>(COMPLETE).and_then(|file| file.last()).copied();
        let now = ctx.now().wall.as_nanos();
        let last = last.map(|Complete(at)| SimDuration::from_nanos(now - now.min(at.as_nanos())));
        let others: Vec<_> = self.received().into_iter().map(|(_, other)| other).collect();
        match may_fail_over(&others, last, self.options.last_failover) {
            Ok(()) => {}
            Err(Refusal::AnotherIsDead) => {
                return ctx.exit("failover aborted: another server is also down");
            }
            Err(Refusal::TooEarly) => {
                return ctx.exit("failover aborted: the previous failover was too recent");
            }
        }
        self.note(DEAD_PRIMARY, self.primary, ctx);
        self.shut_down(ctx);
    }

    /// Phase 2: by ssh, or by the management controller of a host that cannot be reached.
    fn shut_down(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Fences;
        if !self.options.shuts_down {
            self.compare(ctx);
        } else if self.checks.ssh == Some(true) {
            self.shells.run(self.options.servers[self.primary].node, Script::KillServer, ctx);
        } else if self.options.power_off.is_zero() {
            ctx.exit("failover aborted: could not shut down the primary");
        } else {
            ctx.arm(self.options.power_off, Tag::new(POWER));
        }
    }

    pub(super) fn on_killed(&mut self, is_killed: bool, ctx: &mut Ctx<'_>) {
        if is_killed {
            return self.compare(ctx);
        }
        self.checks.ssh = Some(false);
        self.shut_down(ctx);
    }

    pub(super) fn cut_power(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cut_power(self.options.servers[self.primary].process);
        self.compare(ctx);
    }

    /// Phase 3.1
    fn compare(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Compares;
        self.ask(&self.living(), Statement::Status, ctx);
    }

    /// Phase 3.2: what no replica has may still lie on the dead primary's disk.
    fn save_binlog(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Saves;
        let last = self.received().into_iter().filter_map(|(_, (_, received))| received).max();
        if self.options.saves_binlogs && self.checks.ssh == Some(true) {
            let dead = self.options.servers[self.primary];
            let script = Script::SaveBinlog(dead.process, last.unwrap_or(0));
            self.shells.run(dead.node, script, ctx);
        } else {
            self.choose(ctx);
        }
    }

    pub(super) fn on_saved(&mut self, saved: Vec<Transaction>, ctx: &mut Ctx<'_>) {
        if let Stage::Evens { next, .. } = self.stage {
            self.instances.feed(next, saved, ctx);
            self.promote(next, ctx);
        } else {
            self.rescued = saved;
            self.choose(ctx);
        }
    }

    /// Phase 3.3
    fn choose(&mut self, ctx: &mut Ctx<'_>) {
        let received = self.received();
        let others: Vec<_> = received.iter().map(|(_, other)| *other).collect();
        let Some(next) = select_new_master(&others) else {
            return ctx.exit("failover aborted: no replica is eligible for promotion");
        };
        let latest = (0..others.len()).max_by_key(|at| (others[*at].1, usize::MAX - at));
        let latest = latest.filter(|latest| others[next].1 < others[*latest].1);
        let next = received[next].0;
        match latest {
            Some(latest) => self.even(next, received[latest].0, ctx),
            None => self.promote(next, ctx),
        }
    }

    /// Phase 3.4: the next primary gets what another one has and it has not.
    fn even(&mut self, next: usize, latest: usize, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Evens { next, latest };
        let has = |at: usize| self.status(at).map(|status| (status.applied, status.received));
        let (Some((_, lacks)), Some((applied, received))) = (has(next), has(latest)) else {
            return ctx.exit("failover aborted: a replica became unavailable");
        };
        if applied < received {
            ctx.arm(LOOK_PERIOD, Tag::new(LOOK));
        } else {
            let latest = self.options.servers[latest];
            self.shells.run(latest.node, Script::SaveBinlog(latest.process, lacks), ctx);
        }
    }

    /// Phase 3.5
    fn promote(&mut self, next: usize, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Promotes(next);
        self.note(PROMOTES, next, ctx);
        let rescued = std::mem::take(&mut self.rescued);
        self.instances.feed(next, rescued, ctx);
        self.instances.tell(next, Statement::Promote, ctx);
        self.ask(&[next], Statement::Status, ctx);
    }

    /// Phase 4, once the new primary accepts writes.
    fn on_promoted(&mut self, next: usize, ctx: &mut Ctx<'_>) {
        match self.status(next) {
            None => ctx.exit("failover aborted: the new primary became unavailable"),
            Some(status) if !status.writable => {
                ctx.arm(LOOK_PERIOD, Tag::new(LOOK));
            }
            Some(_) => {
                self.stage = Stage::Regroups;
                let primary = self.options.servers[next].process;
                let mut others = self.living();
                others.retain(|other| *other != next);
                self.ask(&others, Statement::Follow(primary), ctx);
            }
        }
    }

    /// Some server has something to do first.
    pub(super) fn look(&mut self, ctx: &mut Ctx<'_>) {
        match self.stage {
            Stage::Connects => self.connect(ctx),
            Stage::Evens { latest, .. } => self.ask(&[latest], Statement::Status, ctx),
            Stage::Promotes(next) => self.ask(&[next], Statement::Status, ctx),
            Stage::Watches
            | Stage::Counts
            | Stage::Fences
            | Stage::Compares
            | Stage::Saves
            | Stage::Regroups
            | Stage::Ends => {}
        }
    }
}
