//! The phases of an MHA failover.
//!
//! Follows mha4mysql-manager 0.58 `MasterFailover.pm` (`do_master_failover`). Unlike upstream,
//! replication is not stopped before replicas are compared, and they catch up from the new primary
//! rather than from the manager's files.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::{SimDuration, Wall};
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;
use hadr_core::mutation;

use super::super::api::{Statement, Transaction};
use super::super::system::{DEAD_PRIMARY, PROMOTES};
use super::node::Script;
use super::{Masterha, POLL, POLL_INTERVAL, POWER, Ping, Stage};
use crate::protocol::masterha::{Refusal, ServerOptions, may_fail_over, select_new_master};

/// `app1.failover.complete`
const COMPLETE: FileName = FileName("failover.complete", 0);

/// `mysql_connect_timeout` of `DBHelper::connect`, and of its `check_connection_fast_util`.
const CONNECT_TIMEOUT: SimDuration = SimDuration::from_secs(4);
const DOUBLE_CHECK_TIMEOUT: SimDuration = SimDuration::from_secs(1);

/// When a failover ended.
#[derive(Clone, Copy, Debug)]
struct Complete(Wall);

impl Record for Complete {
    fn bytes(&self) -> u32 {
        1
    }
}

impl Masterha {
    /// The index, options and received position (`None` if dead) of every server but the primary.
    fn received(&self) -> Vec<(usize, (ServerOptions, Option<u64>))> {
        let received = |index: usize| self.status(index).map(|status| status.received);
        let entry = |index: usize| (index, (self.options.servers[index].wishes, received(index)));
        self.others().into_iter().map(entry).collect()
    }

    fn live_replicas(&self) -> Vec<usize> {
        let received = self.received().into_iter();
        received.filter(|(_, (_, received))| received.is_some()).map(|(index, _)| index).collect()
    }

    /// `connect_all_and_read_server_status`, with a second check of the primary.
    pub(super) fn check_servers(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::CheckingServers;
        self.replies.iter_mut().for_each(|reply| *reply = None);
        if self.options.ping != Ping::Insert {
            self.instances.connect_timeout = DOUBLE_CHECK_TIMEOUT;
            self.query(&[self.primary], Statement::Ping, ctx);
        }
        self.instances.connect_timeout = CONNECT_TIMEOUT;
        self.query(&self.others(), Statement::Status, ctx);
    }

    /// Called when every queried server has replied or failed.
    pub(super) fn on_all_replies(&mut self, ctx: &mut Ctx<'_>) {
        match self.stage {
            Stage::Connecting => self.start_monitoring(ctx),
            Stage::CheckingServers => self.check_settings(ctx),
            Stage::Comparing => self.save_binlog(ctx),
            Stage::CatchingUp { next, latest } => self.catch_up(next, latest, ctx),
            Stage::Promoting(next) => self.on_promoted(next, ctx),
            Stage::RecoveringReplicas => {
                self.stage = Stage::Finishing;
                ctx.replace(COMPLETE, Complete(ctx.now().wall), Tag::new(0));
            }
            Stage::Monitoring | Stage::Fencing | Stage::SavingBinlog | Stage::Finishing => {}
        }
    }

    fn record(&self, event: EventSpec, index: usize, ctx: &mut Ctx<'_>) {
        let fields = [u64::from(self.options.servers[index].process.0), 0, 0, 0];
        ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
    }

    /// Phase 1: exits if failover is not allowed.
    fn check_settings(&mut self, ctx: &mut Ctx<'_>) {
        if self.replies[self.primary].is_some() {
            return ctx.exit("failover aborted: the primary is reachable");
        }
        let last = ctx.records::<Complete>(COMPLETE).and_then(|file| file.last()).copied();
        let now = ctx.now().wall.as_nanos();
        let last = last.map(|Complete(completed)| {
            SimDuration::from_nanos(now - now.min(completed.as_nanos()))
        });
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
        ctx.check(self.action_checks.may_declare_dead(self.options.secondary.len()));
        self.record(DEAD_PRIMARY, self.primary, ctx);
        self.shut_down(ctx);
    }

    /// Phase 2: fences the primary over SSH, or through its management controller if SSH fails.
    fn shut_down(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Fencing;
        // An unresponsive primary may still be running, and would accept writes when it returns.
        if !mutation!("rdbms/mha-skips-fencing", self.options.shuts_down, false) {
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
        self.action_checks.on_fenced();
        self.compare(ctx);
    }

    /// Phase 3.1: finds the latest replica.
    fn compare(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Comparing;
        self.query(&self.live_replicas(), Statement::Status, ctx);
    }

    /// Phase 3.2: saves unreplicated transactions from the dead primary's disk.
    fn save_binlog(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::SavingBinlog;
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
        if let Stage::CatchingUp { next, .. } = self.stage {
            self.instances.send_transactions(next, saved, ctx);
            self.promote(next, ctx);
        } else {
            self.rescued = saved;
            self.choose(ctx);
        }
    }

    /// Phase 3.3: selects the new primary.
    fn choose(&mut self, ctx: &mut Ctx<'_>) {
        let received = self.received();
        let others: Vec<_> = received.iter().map(|(_, other)| *other).collect();
        let Some(next) = select_new_master(&others) else {
            return ctx.exit("failover aborted: no replica is eligible for promotion");
        };
        let latest = (0..others.len()).max_by_key(|index| (others[*index].1, usize::MAX - index));
        // A `candidate_master` is preferred even if it lacks acknowledged transactions.
        let latest = latest.filter(|latest| {
            mutation!("rdbms/mha-skips-catch-up", others[next].1 < others[*latest].1, false)
        });
        let next = received[next].0;
        match latest {
            Some(latest) => self.catch_up(next, received[latest].0, ctx),
            None => self.promote(next, ctx),
        }
    }

    /// Phase 3.4: fetches what the new primary lacks from the latest replica.
    fn catch_up(&mut self, next: usize, latest: usize, ctx: &mut Ctx<'_>) {
        self.stage = Stage::CatchingUp { next, latest };
        let positions =
            |index: usize| self.status(index).map(|status| (status.applied, status.received));
        let (Some((_, next_received)), Some((applied, received))) =
            (positions(next), positions(latest))
        else {
            return ctx.exit("failover aborted: a replica became unavailable");
        };
        if applied < received {
            ctx.arm(POLL_INTERVAL, Tag::new(POLL));
        } else {
            let latest = self.options.servers[latest];
            self.shells.run(latest.node, Script::SaveBinlog(latest.process, next_received), ctx);
        }
    }

    /// Phase 3.5: applies the saved transactions and promotes.
    fn promote(&mut self, next: usize, ctx: &mut Ctx<'_>) {
        let own = self.status(next).map(|status| status.received);
        let is_behind = self.received().iter().any(|(_, (_, received))| own < *received);
        ctx.check(self.action_checks.may_promote(self.options.shuts_down, is_behind));

        self.stage = Stage::Promoting(next);
        self.record(PROMOTES, next, ctx);
        let rescued = std::mem::take(&mut self.rescued);
        self.instances.send_transactions(next, rescued, ctx);
        self.instances.send(next, Statement::Promote, ctx);
        self.query(&[next], Statement::Status, ctx);
    }

    /// Phase 4: repoints the replicas once the new primary accepts writes.
    fn on_promoted(&mut self, next: usize, ctx: &mut Ctx<'_>) {
        match self.status(next) {
            None => ctx.exit("failover aborted: the new primary became unavailable"),
            Some(status) if !status.writable => {
                ctx.arm(POLL_INTERVAL, Tag::new(POLL));
            }
            Some(_) => {
                self.stage = Stage::RecoveringReplicas;
                let primary = self.options.servers[next].process;
                let mut others = self.live_replicas();
                others.retain(|other| *other != next);
                self.query(&others, Statement::Follow(primary), ctx);
            }
        }
    }

    /// Polls the servers that the current phase is waiting for.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        match self.stage {
            Stage::Connecting => self.connect(ctx),
            Stage::CatchingUp { latest, .. } => self.query(&[latest], Statement::Status, ctx),
            Stage::Promoting(next) => self.query(&[next], Statement::Status, ctx),
            Stage::Monitoring
            | Stage::CheckingServers
            | Stage::Fencing
            | Stage::Comparing
            | Stage::SavingBinlog
            | Stage::RecoveringReplicas
            | Stage::Finishing => {}
        }
    }
}
