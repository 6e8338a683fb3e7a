//! The leader master's catalog: creates the table, processes tablet reports and replaces failed
//! replicas.
//!
//! Follows Kudu `master/catalog_manager.cc` (`ProcessTabletReport`) and `ts_manager.cc`. The
//! placement policy is in `protocol::placement`.
//!
//! One table exists from the start. Client DDL is not modelled, nor is recreating a tablet whose
//! initial replicas elect no leader in time.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_raft::{Change, Config as Group, Server};

use super::consensus::Consensus;
use super::consensus_api::{CATALOG, Op, Report, ServerRequest, TabletInfo};
use super::system::{ADDS, EVICTS};
use crate::client_lib::wire::Tablet;
use crate::protocol::placement::{Candidate, place, place_extra};
use crate::protocol::replacement::{ReplicaAction, next_action};

const PLACEMENT: Purpose = Purpose::named("kudu/placement");

/// `unresponsive_ts_rpc_timeout_ms`: how long a task keeps looking for a server for a replica.
const TASK_TIMEOUT: SimDuration = SimDuration::from_secs(3_600);

#[derive(Clone, Debug)]
pub(super) struct CatalogOptions {
    /// All tablet servers, and their locations.
    pub(super) tservers: OrdMap<Server, u32>,
    /// `tserver_unresponsive_timeout_ms`
    pub(super) unresponsive_timeout: SimDuration,
    /// Number of tablets in the table.
    pub(super) tablets: u32,
    pub(super) replicas: usize,
}

/// `AsyncAddReplicaTask` or `AsyncEvictReplicaTask`. Retried on each heartbeat while it finds no
/// server or gets no response.
#[derive(Clone, Debug)]
struct Task {
    located: TabletInfo,
    remedy: ReplicaAction,
    since: Monotonic,
    is_sent: bool,
    is_recorded: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Catalog {
    options: CatalogOptions,
    /// Committed state.
    tablets: OrdMap<Tablet, Arc<TabletInfo>>,
    /// Committed state plus this master's uncommitted writes.
    newest: OrdMap<Tablet, Arc<TabletInfo>>,
    /// Time of each tablet server's last heartbeat.
    last_heartbeat: OrdMap<Server, Monotonic>,
    /// Each task is kept until the tablet's leader reports again.
    tasks: OrdMap<Tablet, Task>,
    draws: u64,
}

impl Catalog {
    pub(super) fn new(options: CatalogOptions) -> Catalog {
        let (tablets, newest, last_heartbeat) = (OrdMap::new(), OrdMap::new(), OrdMap::new());
        Catalog { options, tablets, newest, last_heartbeat, tasks: OrdMap::new(), draws: 0 }
    }

    /// Returns each voter of the tablet and whether it is the leader. Empty until a leader has been
    /// reported.
    pub(super) fn replicas_of(&self, tablet: Tablet) -> Vec<(Server, bool)> {
        let located = self.tablets.get(&tablet).filter(|located| located.leader.is_some());
        let voters = located.into_iter().flat_map(|located| {
            located.config.voters().map(|voter| (voter, located.leader == Some(voter)))
        });
        voters.collect()
    }

    pub(super) fn on_elected(&mut self) {
        self.newest.clone_from(&self.tablets);
        self.tasks.clear();
    }

    pub(super) fn on_heartbeat(&mut self, from: Server, ctx: &Ctx<'_>) {
        self.last_heartbeat.insert(from, ctx.now().monotonic);
    }

    /// Applies a committed catalog entry, and creates the initial replicas of a new tablet.
    pub(super) fn apply(
        &mut self,
        located: Arc<TabletInfo>,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        let is_leader =
            consensus.replicas.get(&CATALOG).is_some_and(|replica| replica.replica.is_leader());
        if is_leader && located.term == 0 {
            for voter in located.config.voters() {
                create(voter, &located, consensus, ctx);
            }
        }
        self.tablets.insert(located.tablet, located);
    }

    fn live_candidates(&self, ctx: &Ctx<'_>) -> Vec<Candidate> {
        let now = ctx.now().monotonic;
        let alive = self.last_heartbeat.iter().filter(|(server, at)| {
            let omitted = ctx.last_omitted(Exchange::new(ProcessId(server.0), ctx.me()));
            now.since(omitted.unwrap_or_default().max(**at)) < self.options.unresponsive_timeout
        });
        let candidate = |(server, _): (&Server, &Monotonic)| Candidate {
            server: *server,
            location: self.options.tservers.get(server).copied().unwrap_or(0),
            replicas: self.newest.values().filter(|it| it.config.has(*server)).count() as u64,
        };
        alive.map(candidate).collect()
    }

    fn write_tablet(&mut self, located: TabletInfo, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        let located = Arc::new(located);
        self.newest.insert(located.tablet, Arc::clone(&located));
        let _written = consensus.write(CATALOG, Op::Tablet(located), ctx);
    }

    /// `CreateTable`. Called once every tablet server has registered.
    fn create_table(&mut self, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        for tablet in 1..=self.options.tablets {
            let candidates = self.live_candidates(ctx);
            let draws = &mut self.draws;
            let mut draw = |bound| {
                *draws += 1;
                below(ctx.random(PLACEMENT, *draws).first(), bound)
            };
            let Some(voters) = place(&candidates, self.options.replicas, &mut draw) else { return };
            let config = Group::of(voters);
            self.write_tablet(TabletInfo { tablet, term: 0, leader: None, config }, consensus, ctx);
        }
    }

    /// `ProcessTabletReport`
    pub(super) fn process_reports(
        &mut self,
        from: Server,
        reports: Vec<Report>,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        if self.newest.is_empty() && self.last_heartbeat.len() == self.options.tservers.len() {
            self.create_table(consensus, ctx);
        }
        let is_new = |it: &&Arc<TabletInfo>| it.term == 0 && it.config.has(from);
        for located in self.tablets.values().filter(is_new) {
            // The first request may have been lost.
            create(from, located, consensus, ctx);
        }
        for report in reports {
            self.process_report(from, report, consensus, ctx);
        }
        for tablet in std::mem::take(&mut consensus.failed_changes) {
            self.tasks.entry(tablet).and_modify(|task| task.is_sent = false);
        }
        let now = ctx.now().monotonic;
        let is_due = |task: &&Task| !task.is_sent && now.since(task.since) < TASK_TIMEOUT;
        for task in self.tasks.values().filter(is_due).cloned().collect::<Vec<_>>() {
            self.run_task(task, consensus, ctx);
        }
    }

    fn process_report(
        &mut self,
        from: Server,
        Report { located: mut new, is_changing, health }: Report,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(old) = self.newest.get(&new.tablet).cloned() else { return };
        let (tablet, index) = (new.tablet, new.config.index);
        if !old.config.has(from) && index < old.config.index {
            return consensus.command(from, ServerRequest::Delete(tablet, old.config.index), ctx);
        }
        new.leader = new.leader.filter(|leader| new.config.has(*leader));
        let has_leader = new.leader.is_some() && (old.leader.is_none() || old.term < new.term);
        if old.config.index < index || has_leader {
            if new.term == old.term && new.leader.is_none() {
                new.leader = old.leader;
            }
            for removed in old.config.members.iter().filter(|member| !new.config.has(member.server))
            {
                consensus.command(removed.server, ServerRequest::Delete(tablet, index), ctx);
            }
            self.write_tablet(new.clone(), consensus, ctx);
        }
        if new.leader == Some(from) && !is_changing {
            let members: Vec<_> = new.config.members.iter().copied().zip(health).collect();
            self.tasks.remove(&tablet);
            if let Some(remedy) = next_action(&members, from, self.options.replicas) {
                let since = ctx.now().monotonic;
                let task = Task { located: new, remedy, since, is_sent: false, is_recorded: false };
                self.run_task(task, consensus, ctx);
            }
        }
    }

    /// Sends the configuration change to the tablet's leader, unless no server can take another
    /// replica.
    fn run_task(&mut self, mut task: Task, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        let TabletInfo { tablet, leader, ref config, .. } = task.located;
        let change = match task.remedy {
            ReplicaAction::Evict(server) => Some((EVICTS, server, Change::Remove(server))),
            ReplicaAction::Add => {
                let existing: Vec<Server> =
                    config.members.iter().map(|member| member.server).collect();
                self.draws += 1;
                let random = ctx.random(PLACEMENT, self.draws).first();
                let mut draw = |bound| below(random, bound);
                let extra = place_extra(&self.live_candidates(ctx), &existing, &mut draw);
                extra.map(|server| (ADDS, server, Change::Add(server)))
            }
        };
        if let (Some(leader), Some((event, server, change))) = (leader, change) {
            if !std::mem::replace(&mut task.is_recorded, true) {
                let fields = [server.0.into(), tablet.into(), 0, 0];
                ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
            }
            consensus.command(leader, ServerRequest::Change(tablet, change, config.index), ctx);
            task.is_sent = true;
        }
        self.tasks.insert(tablet, task);
    }
}

fn create(server: Server, located: &TabletInfo, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
    ctx.end_steady_period(); // each heartbeat repeats the request until there is a leader
    consensus.command(server, ServerRequest::Create(located.tablet, located.config.clone()), ctx);
}
