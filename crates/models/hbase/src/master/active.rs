//! The active Master once it has its store: initialization, `ServerManager` and the procedures.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer, Wall};
use hadr_core::mutation;
use hadr_hdfs::api::client_namenode::FilePath;

use super::Clients;
use super::assignment::Assignments;
use super::crash::CrashProcedure;
use super::namespaces::Namespaces;
use super::replication::Replication;
use super::splitting::Splits;
use super::store::Row;
use crate::daemon::Services;
use crate::names::{META, RegionId, ServerName};
use crate::storage::Job;
use crate::wire::{
    CLOCK_OUT_OF_SYNC, NOT_RUNNING_YET, PLEASE_HOLD, Procedure, Reply, RowRequest, RowResponse,
    Status, YOU_ARE_DEAD,
};
use crate::zk::{self, Query};
use crate::{events, keys, tags};

const SERVERS: Metric = Metric::gauge("", "hadoop_hbase_numregionservers", "Online RegionServers");
const IN_TRANSITION: Metric = Metric::gauge("", "hadoop_hbase_ritcount", "Regions in transition");

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    ListingServers,
    WaitingForServers,
    WaitingForMeta,
    ReadingMeta,
    Initialized,
}

#[derive(Clone)]
pub(super) struct ActiveMaster {
    pub(super) stage: Stage,
    has_waited: bool,
    /// Runs while the number of servers has changed recently.
    interval_timer: Timer,
    pub(super) assignments: Assignments,
    dead: OrdSet<ServerName>,
    crashes: OrdMap<ServerName, CrashProcedure>,
    splits: Splits,
    pub(super) namespaces: Namespaces,
    pub(super) replication: Replication,
}

/// Cells carry their server's time, so after a region has moved, an older write could hide a newer
/// one. Only a server that starts is checked (`ServerManager.checkClockSkew`).
fn is_skewed(sent: Wall, io: &Services, ctx: &Ctx<'_>) -> bool {
    let skew_ns = ctx.calendar_time().as_nanos().abs_diff(sent.as_nanos());
    io.cluster.config.get(keys::MAX_CLOCK_SKEW).as_nanos() < skew_ns
}

impl ActiveMaster {
    pub(super) fn new(meta_location: u64, io: &Services) -> ActiveMaster {
        let mut assignments = Assignments::default();
        assignments.load(META, meta_location, io);
        ActiveMaster {
            stage: Stage::ListingServers,
            has_waited: false,
            interval_timer: Timer::NONE,
            assignments,
            dead: OrdSet::new(),
            crashes: OrdMap::new(),
            splits: Splits::default(),
            namespaces: Namespaces::load(io),
            replication: Replication::default(),
        }
    }

    fn expire(
        &mut self,
        servers: Vec<ServerName>,
        clients: &mut Clients,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        for server in servers {
            self.assignments.online.remove(&server);
            if self.dead.insert(server) {
                self.assignments.check.on_expired(server);
                self.splits.on_expired(server);
                self.replication.on_expired(server);
                // The response to its next report makes it abort.
                let reports = Exchange::new(server.process(), ctx.me());
                ctx.require_heartbeats(reports, SimDuration::ZERO);
                clients.dispatcher.on_expired(server);
                self.crashes.insert(server, CrashProcedure::open(server, io, ctx));
            }
        }
    }

    /// The servers that hold a region but are not online.
    fn missing_holders(&self) -> Vec<ServerName> {
        let holders = self.assignments.states.values().filter_map(|state| state.holder());
        holders.filter(|server| !self.assignments.online.contains(server)).collect()
    }

    /// `RegionServerTracker`. Only ZooKeeper detects failures; missing reports do not.
    pub(super) fn on_servers(
        &mut self,
        znodes: &OrdSet<ServerName>,
        clients: &mut Clients,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let mut gone = Vec::from_iter(self.assignments.online.difference(znodes).copied());
        // A server that was expired by its restart keeps its znode until its session ends.
        self.assignments.online.extend(znodes.difference(&self.dead).copied());
        if self.stage == Stage::ListingServers {
            self.stage = Stage::WaitingForServers;
            ctx.arm(io.cluster.config.get(keys::WAIT_TIMEOUT), Tag::new(tags::WAIT_TIMEOUT));
            gone.extend(Row::Crash(ServerName(0)).scan(io).map(|(server, _)| ServerName(server)));
            gone.extend(self.missing_holders());
            gone.extend(self.replication.owners.drain(..).filter(|it| !znodes.contains(it)));
        }
        if self.stage == Stage::WaitingForServers {
            let interval = io.cluster.config.get(keys::WAIT_INTERVAL);
            ctx.rearm(&mut self.interval_timer, interval, Tag::new(tags::WAIT_INTERVAL));
        }
        self.expire(gone, clients, io, ctx);
    }

    pub(super) fn on_status(
        &mut self,
        server: ServerName,
        status: Status,
        clients: &mut Clients,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Reply {
        // An expired server's regions go to others, whether or not it still runs. The exception
        // makes it abort, which ends its stale reads (`ServerManager.checkIsDead`).
        let is_dead = mutation!("hbase/accept-dead-server", self.dead.contains(&server), false);

        match status {
            _ if self.stage == Stage::ListingServers => return Err(NOT_RUNNING_YET),
            Status::Report if is_dead && !io.cluster.rules.rejects_late_reports => {
                self.assignments.online.insert(server);
            }
            Status::Startup(sent) if is_skewed(sent, io, ctx) => return Err(CLOCK_OUT_OF_SYNC),
            _ if is_dead => return Err(YOU_ARE_DEAD),
            Status::Report => {}
            Status::Startup(_) if mutation!("hbase/keep-previous-incarnation") => {}
            Status::Startup(_) => {
                // A restart proves that the previous incarnation is dead, whatever its session.
                let stale =
                    self.assignments.online.iter().filter(|old| server.is_restart_of(**old));
                self.expire(stale.copied().collect(), clients, io, ctx);
            }
            Status::Done { procedure: Procedure::SplitWal(path), has_succeeded } => {
                self.splits.on_done(server, path, has_succeeded);
            }
            Status::Done { procedure: Procedure::ClaimQueues(dead), .. } => {
                self.replication.on_claimed(dead);
            }
            Status::Done { procedure, .. } => self.assignments.on_done(server, procedure, io, ctx),
            Status::Unload if self.stage != Stage::Initialized => return Err(PLEASE_HOLD),
            Status::Unload => {
                for region in self.assignments.regions_on(server) {
                    self.assignments.start_move(region, io, ctx);
                }
            }
        }
        Ok(RowResponse::default())
    }

    pub(super) fn on_fenced(&mut self, server: ServerName, files: Vec<FilePath>) {
        if let Some(crash) = self.crashes.get_mut(&server) {
            crash.on_listed(files, &mut self.splits);
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, io: &mut Services, ctx: &mut Ctx<'_>) {
        match tag.kind {
            tags::WAIT_TIMEOUT => self.has_waited = true,
            tags::WAIT_INTERVAL => self.interval_timer = Timer::NONE,
            tags::ASSIGN => self.assignments.on_queue_timer(),
            tags::CLEAN => io.storage.start(Job::ListArchive, ctx),
            tags::BALANCE => {
                if self.crashes.is_empty() && self.assignments.transitions() == 0 {
                    self.assignments.balance(io, ctx);
                }
                ctx.arm(io.cluster.config.get(keys::BALANCER_PERIOD), tag);
            }
            _ => {}
        }
    }

    /// `AssignmentManager.joinCluster`
    fn on_meta_read(
        &mut self,
        rows: Vec<(u64, u64)>,
        clients: &mut Clients,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let rows = OrdMap::from_iter(rows);
        for region in 1..=io.cluster.regions {
            self.assignments.load(region, rows.get(&u64::from(region)).copied().unwrap_or(0), io);
        }
        self.stage = Stage::Initialized;
        events::record(events::READY, &[self.assignments.online.len() as u64], ctx);
        ctx.tracepoint(events::INITIALIZED.tracepoint());
        ctx.open_gate(events::MASTER_RUNNING);
        self.expire(self.missing_holders(), clients, io, ctx);
        Replication::schedule_cleaner(io, ctx);
        let period = io.cluster.config.get(keys::BALANCER_PERIOD);
        if !period.is_zero() {
            ctx.arm(period, Tag::new(tags::BALANCE));
        }
    }

    /// Returns whether initialization advanced.
    fn initialize(&mut self, clients: &mut Clients, io: &Services, ctx: &mut Ctx<'_>) -> bool {
        if self.stage == Stage::WaitingForServers
            && self.has_waited
            && self.interval_timer == Timer::NONE
            && io.cluster.config.get(keys::WAIT_MIN_TO_START)
                <= self.assignments.online.len() as u64
        {
            self.stage = Stage::WaitingForMeta;
        } else if self.stage == Stage::WaitingForMeta && self.assignments.is_open(META) {
            self.stage = Stage::ReadingMeta;
            clients
                .catalog
                .call(RowRequest::Scan { first: 1, last: io.cluster.regions.into() }, ctx);
        } else {
            return false;
        }
        true
    }

    /// Returns whether anything advanced.
    pub(super) fn poll(
        &mut self,
        clients: &mut Clients,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.stage == Stage::ListingServers {
            return false;
        }
        if let Some((request, response)) = clients.catalog.poll(ctx) {
            if let RowRequest::PutVersion { row, value } = request {
                let region = RegionId::try_from(row).expect("the row is a region's");
                self.assignments.on_published(region, value);
            } else if let RowRequest::Put { row, .. } = request {
                io.zk.set(Query::NamespacePublished(row), zk::NAMESPACES, row);
            } else {
                self.on_meta_read(response.rows, clients, io, ctx);
            }
            return true;
        }
        clients.dispatcher.poll(ctx);
        let ActiveMaster { assignments, splits, crashes, replication, .. } = self;
        splits.poll(&assignments.online, &io.cluster, &mut clients.dispatcher, ctx);
        crashes.retain(|_, crash| !crash.is_finished);
        if assignments.poll(clients, io, ctx)
            || crashes.values_mut().any(|it| it.poll(assignments, splits, replication, io, ctx))
        {
            return true;
        }
        replication.poll(&assignments.online, &mut clients.dispatcher, ctx);
        self.initialize(clients, io, ctx)
            || self.stage == Stage::Initialized
                && self.namespaces.poll(&mut clients.catalog, io, ctx)
    }

    pub(super) fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(SERVERS, self.assignments.online.len());
        scrape.add(IN_TRANSITION, self.assignments.transitions());
    }
}
