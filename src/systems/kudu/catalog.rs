//! Catalog: what the leading master knows of tablets and tablet servers, and does about them.
//!
//! Here: the table's making, reports, orders to tablet servers.
//! Never here: where replicas should stand, when one is replaced (`protocols::kudu`).
//! Modelled on: Kudu `master/catalog_manager.cc`: `ProcessTabletReport`, `ts_manager.cc`.
//! Left out: tables that clients make and change: one is there from the beginning; tablets whose
//! first replicas find no leader in time and are made anew.

use std::sync::Arc;

use super::consensus::Consensus;
use super::consensus_api::{Ask, CATALOG, Located, Op, Report};
use super::system::{ADDS, EVICTS};
use crate::clients::kudu::wire::Tablet;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, below};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::protocols::kudu::placement::{Candidate, place, place_extra};
use crate::protocols::kudu::replacement::{Remedy, remedy};
use crate::protocols::raft::{Change, Config as Group, Server};

const PLACEMENT: Purpose = Purpose::named("kudu/placement");

/// `unresponsive_ts_rpc_timeout_ms`: for so long a place for a replica is looked for.
const TASK_MAX: SimDuration = SimDuration::from_secs(3_600);

/// What it is made with.
#[derive(Clone, Debug)]
pub(super) struct CatalogOptions {
    /// All tablet servers, and their locations.
    pub(super) tservers: OrdMap<Server, u32>,
    /// `tserver_unresponsive_timeout_ms`
    pub(super) silence_max: SimDuration,
    /// The tablets of the table, and the replicas of each.
    pub(super) tablets: u32,
    pub(super) replicas: usize,
}

/// `AsyncAddReplicaTask`, `AsyncEvictReplicaTask`: tried again with each heartbeat, while it finds
/// no server or gets no answer.
#[derive(Clone, Debug)]
struct Task {
    located: Located,
    remedy: Remedy,
    since: Monotonic,
    is_sent: bool,
    is_noted: bool,
}

/// A master's knowledge.
#[derive(Clone, Debug)]
pub(super) struct Catalog {
    options: CatalogOptions,
    /// What is safe.
    tablets: OrdMap<Tablet, Arc<Located>>,
    /// The same with what it has just written.
    newest: OrdMap<Tablet, Arc<Located>>,
    /// When it last heard each tablet server.
    heard: OrdMap<Server, Monotonic>,
    /// Until the tablet's leader reports again.
    tasks: OrdMap<Tablet, Task>,
    draws: u64,
}

impl Catalog {
    pub(super) fn new(options: CatalogOptions) -> Catalog {
        let (tablets, newest, heard) = (OrdMap::new(), OrdMap::new(), OrdMap::new());
        Catalog { options, tablets, newest, heard, tasks: OrdMap::new(), draws: 0 }
    }

    /// Each replica of a tablet, and whether it leads. Empty: nobody ever has.
    pub(super) fn replicas_of(&self, tablet: Tablet) -> Vec<(Server, bool)> {
        let located = self.tablets.get(&tablet).filter(|located| located.leader.is_some());
        let voters = located.into_iter().flat_map(|located| {
            located.config.voters().map(|voter| (voter, located.leader == Some(voter)))
        });
        voters.collect()
    }

    pub(super) fn takes_over(&mut self) {
        self.newest.clone_from(&self.tablets);
        self.tasks.clear();
    }

    pub(super) fn heard(&mut self, from: Server, ctx: &Ctx<'_>) {
        self.heard.insert(from, ctx.now().monotonic);
    }

    /// An operation on the catalog is safe. A new tablet gets its first replicas.
    pub(super) fn applies(
        &mut self,
        located: Arc<Located>,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        let leads = consensus.replicas.get(&CATALOG).is_some_and(|one| one.replica.is_leading());
        if leads && located.term == 0 {
            for voter in located.config.voters() {
                create(voter, &located, consensus, ctx);
            }
        }
        self.tablets.insert(located.tablet, located);
    }

    /// Tablet servers that are alive.
    fn candidates(&self, ctx: &Ctx<'_>) -> Vec<Candidate> {
        let now = ctx.now().monotonic;
        let alive = self.heard.iter().filter(|(_, at)| now.since(**at) < self.options.silence_max);
        let candidate = |(server, _): (&Server, &Monotonic)| Candidate {
            server: *server,
            location: self.options.tservers.get(server).copied().unwrap_or(0),
            replicas: self.newest.values().filter(|it| it.config.has(*server)).count() as u64,
        };
        alive.map(candidate).collect()
    }

    fn writes(&mut self, located: Located, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        let located = Arc::new(located);
        self.newest.insert(located.tablet, Arc::clone(&located));
        let _written = consensus.write(CATALOG, Op::Tablet(located), ctx);
    }

    /// `CreateTable`, once every tablet server is there.
    fn creates(&mut self, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        for tablet in 1..=self.options.tablets {
            let candidates = self.candidates(ctx);
            let draws = &mut self.draws;
            let mut draw = |bound| {
                *draws += 1;
                below(ctx.dice(PLACEMENT, *draws).first(), bound)
            };
            let Some(voters) = place(&candidates, self.options.replicas, &mut draw) else { return };
            let config = Group::of(voters);
            self.writes(Located { tablet, term: 0, leader: None, config }, consensus, ctx);
        }
    }

    /// `ProcessTabletReport`
    pub(super) fn look_at(
        &mut self,
        from: Server,
        reports: Vec<Report>,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        if self.newest.is_empty() && self.heard.len() == self.options.tservers.len() {
            self.creates(consensus, ctx);
        }
        let is_new = |it: &&Arc<Located>| it.term == 0 && it.config.has(from);
        for located in self.tablets.values().filter(is_new) {
            create(from, located, consensus, ctx); // the first order may not have reached it
        }
        for report in reports {
            self.look_at_one(from, report, consensus, ctx);
        }
        for tablet in std::mem::take(&mut consensus.unchanged) {
            self.tasks.entry(tablet).and_modify(|task| task.is_sent = false);
        }
        let now = ctx.now().monotonic;
        let is_due = |task: &&Task| !task.is_sent && now.since(task.since) < TASK_MAX;
        for task in self.tasks.values().filter(is_due).cloned().collect::<Vec<_>>() {
            self.carry_out(task, consensus, ctx);
        }
    }

    fn look_at_one(
        &mut self,
        from: Server,
        Report { located: mut new, is_changing, health }: Report,
        consensus: &mut Consensus,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(old) = self.newest.get(&new.tablet).cloned() else { return };
        let (tablet, index) = (new.tablet, new.config.index);
        if !old.config.has(from) && index < old.config.index {
            return consensus.order(from, Ask::Delete(tablet, old.config.index), ctx);
        }
        new.leader = new.leader.filter(|leader| new.config.has(*leader));
        let has_leader = new.leader.is_some() && (old.leader.is_none() || old.term < new.term);
        if old.config.index < index || has_leader {
            if new.term == old.term && new.leader.is_none() {
                new.leader = old.leader;
            }
            for gone in old.config.members.iter().filter(|member| !new.config.has(member.server)) {
                consensus.order(gone.server, Ask::Delete(tablet, index), ctx);
            }
            self.writes(new.clone(), consensus, ctx);
        }
        if new.leader == Some(from) && !is_changing {
            let members: Vec<_> = new.config.members.iter().copied().zip(health).collect();
            self.tasks.remove(&tablet);
            if let Some(remedy) = remedy(&members, from, self.options.replicas) {
                let since = ctx.now().monotonic;
                let task = Task { located: new, remedy, since, is_sent: false, is_noted: false };
                self.carry_out(task, consensus, ctx);
            }
        }
    }

    /// Gives the leader its order, unless there is no server for another replica.
    fn carry_out(&mut self, mut task: Task, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
        let Located { tablet, leader, ref config, .. } = task.located;
        let change = match task.remedy {
            Remedy::Evict(server) => Some((EVICTS, server, Change::Remove(server))),
            Remedy::Add => {
                let existing: Vec<Server> = config.members.iter().map(|one| one.server).collect();
                self.draws += 1;
                let word = ctx.dice(PLACEMENT, self.draws).first();
                let mut draw = |bound| below(word, bound);
                let extra = place_extra(&self.candidates(ctx), &existing, &mut draw);
                extra.map(|server| (ADDS, server, Change::Add(server)))
            }
        };
        if let (Some(leader), Some((note, server, change))) = (leader, change) {
            if !std::mem::replace(&mut task.is_noted, true) {
                let fields = [server.0.into(), tablet.into(), 0, 0];
                ctx.note(Fact::Noted { name: note.note(), fields });
            }
            consensus.order(leader, Ask::Change(tablet, change, config.index), ctx);
            task.is_sent = true;
        }
        self.tasks.insert(tablet, task);
    }
}

fn create(server: Server, located: &Located, consensus: &mut Consensus, ctx: &mut Ctx<'_>) {
    consensus.order(server, Ask::Create(located.tablet, located.config.clone()), ctx);
}
