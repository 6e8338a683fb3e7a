//! A RegionServer: its registration, and the procedures that it runs for the Master.

mod action_checks;
mod reporter;
mod rows;

use std::collections::VecDeque;

use action_checks::ProcedureCheck;
use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Conn, ConnEvent, Ctx, Tag};
use hadr_core::history::{Role, Term};
use hadr_core::model::{Build, Placed};
use hadr_core::mutation;
use hadr_hdfs::api::client_namenode::FilePath;
use hadr_zookeeper::api::ZnodeMode;
use reporter::Reporter;
use rows::Handlers;

use crate::client::HBaseClient;
use crate::daemon::{Abort, Server, Services};
use crate::names::{META, Phase, RegionId, ServerName};
use crate::replication::copies;
use crate::replication::manager::SourceManager;
use crate::replication::sink::Sink;
use crate::rpc::{Caller, REGION_SERVER_PORT};
use crate::start_script::ZnodeFile;
use crate::storage::{Job, Mutation, StorageEvent};
use crate::wire::{Message, NOT_RUNNING_YET, NOT_SERVING, Procedure, Request, RowResponse, Status};
use crate::zk::{self, Notice, Query};
use crate::{events, tags};

/// `hbase.regionserver.executor.openregion.threads`. `hbase:meta` has a thread of its own.
const OPEN_THREADS: usize = 3;
const REGION_COUNT: Metric =
    Metric::gauge("", "hadoop_hbase_regioncount", "Regions that this server has open");

/// The latest procedure for a region, and its progress.
#[derive(Clone, Copy, Default)]
struct Hosted {
    version: u64,
    phase: Phase,
}

#[derive(Clone)]
pub(crate) struct RegionServer {
    reporter: Reporter,
    handlers: Handlers,
    regions: OrdMap<RegionId, Hosted>,
    open_queue: VecDeque<RegionId>,
    loading: OrdSet<RegionId>,
    /// Closing regions whose last flush has started.
    flushing: Vec<RegionId>,
    splitting: OrdSet<FilePath>,
    sources: SourceManager,
    sink: Sink,
    check: ProcedureCheck,
}

impl RegionServer {
    fn report(&mut self, procedure: Procedure, has_succeeded: bool) {
        self.reporter.queue.push(Status::Done { procedure, has_succeeded });
    }

    fn execute(&mut self, procedure: Procedure, io: &mut Services, ctx: &mut Ctx<'_>) {
        let (region, version, goal) = match procedure {
            Procedure::Open { region, version } => (region, version, Phase::Open),
            Procedure::Close { region, version } => (region, version, Phase::Closed),
            Procedure::SplitWal(path) => {
                if self.splitting.insert(path) {
                    io.storage.start(Job::Split(path), ctx);
                }
                return;
            }
            Procedure::ClaimQueues(dead) => return self.sources.claim_queues(dead, io, ctx),
        };

        // A delayed or repeated call must not undo a later procedure.
        let hosted = self.regions.entry(region).or_default();
        if mutation!("hbase/run-stale-procedure", version < hosted.version, false) {
            return;
        }
        ctx.check(self.check.may_run(region, version));
        hosted.version = version;

        match hosted.phase {
            phase if phase == goal => self.report(procedure, true),
            Phase::Closed => {
                hosted.phase = Phase::Opening;
                match region {
                    META => io.storage.start(Job::Load(META), ctx),
                    _ => self.open_queue.push_back(region),
                }
            }
            Phase::Open => {
                hosted.phase = Phase::Closing;
                io.storage.append(region, Mutation::Marker, ctx);
            }
            Phase::Opening | Phase::Closing => {}
        }
    }

    /// The marker of an open or close is in the WAL, after all of the region's earlier edits.
    fn on_marker_synced(&mut self, region: RegionId, io: &mut Services, ctx: &mut Ctx<'_>) {
        let hosted = self.regions.entry(region).or_default();
        if hosted.phase == Phase::Closing {
            self.flushing.push(region);
            return io.storage.flush(region, ctx);
        }
        hosted.phase = Phase::Open;
        let (version, index) = (hosted.version, usize::from(region));
        let role = if region == META { Role::Active } else { Role::Leader };
        io.claim(io.cluster.resources[index], role, version, ctx);
        ctx.open_gate(io.cluster.gates[index]);
        ctx.tracepoint(events::REGION_OPENED.tracepoint());
        self.report(Procedure::Open { region, version }, true);
    }

    fn on_flushed(&mut self, io: &mut Services, ctx: &mut Ctx<'_>) {
        let flushed = self.flushing.extract_if(.., |region| io.storage.is_flushed(*region));
        for region in Vec::from_iter(flushed) {
            io.storage.regions.remove(&region);
            let hosted = self.regions.entry(region).or_default();
            hosted.phase = Phase::Closed;
            let version = hosted.version;
            io.claim(io.cluster.resources[usize::from(region)], Role::Follower, 0, ctx);
            ctx.tracepoint(events::REGION_CLOSED.tracepoint());
            self.report(Procedure::Close { region, version }, true);
        }
    }

    fn on_split_ended(&mut self, path: FilePath, has_succeeded: bool) {
        self.splitting.remove(&path);
        self.report(Procedure::SplitWal(path), has_succeeded);
    }
}

impl Server for RegionServer {
    fn new(build: &Build<'_>, placed: &Placed) -> Result<RegionServer, String> {
        let (handlers, regions, open_queue, loading, flushing, splitting) = Default::default();
        let reporter = Reporter::new(&placed.config);
        let sources = SourceManager::new(build.population, placed)?;
        let sink = Sink::new(HBaseClient::of(build.population, placed, tags::CLIENT)?);
        Ok(RegionServer {
            reporter,
            handlers,
            regions,
            open_queue,
            loading,
            flushing,
            splitting,
            sources,
            sink,
            check: ProcedureCheck::default(),
        })
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.reporter.rpc.on_connection(conn, event, ctx)
            || self.sources.on_connection(conn, event, ctx)
            || self.sink.client.on_connection(conn, event, ctx)
    }

    fn on_timer(&mut self, tag: Tag, io: &mut Services, ctx: &mut Ctx<'_>) {
        if tag.kind == tags::START {
            ctx.listen::<Message>(REGION_SERVER_PORT);
            io.zk.watch_master();
            self.sources.start(io, ctx);
        }
        self.reporter.on_timer(tag, ctx);
        self.sources.on_timer(tag, io, ctx);
        self.sink.client.on_timer(tag, ctx);
    }

    fn on_request(
        &mut self,
        caller: Caller,
        request: Request,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let reply = match request {
            Request::Row(region, request) => match self.regions.get(&region) {
                Some(&Hosted { version, phase: Phase::Open }) => {
                    return self.handlers.serve(caller, region, Term(version), request, io, ctx);
                }
                _ => Err(NOT_SERVING),
            },
            Request::Multi(region, edits) => match self.regions.get(&region) {
                Some(&Hosted { version, phase: Phase::Open }) => {
                    return self.handlers.apply(caller, region, Term(version), &edits, io, ctx);
                }
                _ => Err(NOT_SERVING),
            },
            Request::Replicate(edits) => return self.sink.replicate(caller, &edits, ctx),
            Request::ReplicationStatus(server, peer) => self.sources.status(server, peer, io),
            // The regions of an earlier incarnation belong to its crash procedure.
            Request::Execute(server, procedure)
                if mutation!("hbase/ignore-start-code", server == ServerName::own(ctx), true) =>
            {
                self.execute(procedure, io, ctx);
                Ok(RowResponse::default())
            }
            Request::Execute(..)
            | Request::IsMasterRunning
            | Request::CreateNamespace(_)
            | Request::SetPeerState { .. }
            | Request::Status(..) => Err(NOT_RUNNING_YET),
        };
        io.rpc.respond(caller, reply, None, ctx);
    }

    fn on_notice(
        &mut self,
        notice: Notice,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), Abort> {
        match notice {
            Notice::MasterChanged => io.zk.watch_master(),
            Notice::Reply(Query::Master, result) => {
                self.reporter.master = zk::word(&result).map(ServerName)
            }
            Notice::Reply(Query::Registration, _) => {
                io.znode_file.write(ZnodeFile::RegionServer(ServerName::own(ctx)), ctx);
                self.reporter.queue.push(Status::Report);
                // The checkers expect each server that could take over a resource to have a role.
                for region in
                    (META..=io.cluster.regions).filter(|id| !self.regions.contains_key(id))
                {
                    io.claim(io.cluster.resources[usize::from(region)], Role::Follower, 0, ctx);
                }
            }
            Notice::PeersChanged => self.sources.watch_peers(io),
            Notice::Reply(query, result) => self.sources.on_reply(query, &result, io, ctx)?,
            Notice::ServersChanged | Notice::Expired => {}
        }
        Ok(())
    }

    fn on_storage(&mut self, event: StorageEvent, io: &mut Services, ctx: &mut Ctx<'_>) {
        match event {
            StorageEvent::Synced(edit) => {
                copies::record_synced(edit, &io.cluster, ctx);
                if !self.handlers.on_synced(edit, io, ctx) && edit.mutation == Mutation::Marker {
                    self.on_marker_synced(edit.region, io, ctx);
                }
            }
            StorageEvent::Done(Job::CreateWalDirectory, _) => {
                let znode = zk::registration(ServerName::own(ctx));
                io.zk.create(Query::Registration, &znode, 0, ZnodeMode::EPHEMERAL);
            }
            StorageEvent::Done(Job::Load(region), _) => {
                self.loading.remove(&region);
                io.storage.append(region, Mutation::Marker, ctx);
            }
            StorageEvent::Done(Job::Flush { .. }, _) => self.on_flushed(io, ctx),
            StorageEvent::Done(Job::Split(path), _) => self.on_split_ended(path, true),
            StorageEvent::SplitFailed(path) => self.on_split_ended(path, false),
            StorageEvent::WalCreated(wal) => self.sources.on_wal_created(wal, io),
            StorageEvent::Reader(key, outcome) => self.sources.on_read(key, &outcome, io, ctx),
            StorageEvent::Done(
                Job::RecoverMasters | Job::Fence { .. } | Job::ListArchive | Job::Delete(_),
                _,
            ) => {}
        }
    }

    fn on_unload(&mut self) {
        self.reporter.queue.push(Status::Unload);
    }

    fn poll(&mut self, io: &mut Services, ctx: &mut Ctx<'_>) -> Result<bool, Abort> {
        while let Some(dead) = self.sources.claimed.pop() {
            self.report(Procedure::ClaimQueues(dead), true);
        }
        self.sink.poll(io, ctx);

        if self.reporter.poll(ctx)? {
            io.storage.start(Job::CreateWalDirectory, ctx);
        } else if self.loading.len() < OPEN_THREADS
            && let Some(region) = self.open_queue.pop_front()
        {
            self.loading.insert(region);
            io.storage.start(Job::Load(region), ctx);
        } else {
            return Ok(self.sources.poll(io, ctx) || io.zk.has_unsent());
        }
        Ok(true)
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        let replication = self.sources.tag_name(tag).or(self.sink.client.tag_name(tag));
        self.reporter.rpc.tag_name(tag).or(replication)
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        let open = self.regions.values().filter(|hosted| hosted.phase == Phase::Open);
        scrape.add(REGION_COUNT, open.count());
        self.sources.export_metrics(scrape);
    }
}
