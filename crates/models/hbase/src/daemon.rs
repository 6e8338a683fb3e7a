//! What Masters and RegionServers share: their libraries, roles and the way that they abort.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};
use hadr_core::model::{Build, Placed};
use hadr_hdfs::api::file_system;
use hadr_status::{Access, Condition, Report, ShardSet};

use crate::cluster::Cluster;
use crate::keys::{self, s};
use crate::rpc::{Caller, RpcServer};
use crate::start_script::{ZnodeFile, ZnodeWriter};
use crate::storage::{Storage, StorageEvent};
use crate::tags;
use crate::wire::Request;
use crate::zk::{self, Notice, Session};

/// The assumed time from an abort to the exit of the JVM.
const SHUTDOWN: SimDuration = s(1);

/// Why a daemon must exit.
pub(crate) type Abort = &'static str;

#[derive(Clone)]
pub(crate) struct Services {
    pub(crate) cluster: Arc<Cluster>,
    pub(crate) zk: Session,
    pub(crate) storage: Storage,
    pub(crate) rpc: RpcServer,
    pub(crate) znode_file: ZnodeWriter,
    roles: OrdMap<ResourceName, (Role, Term)>,
}

impl Services {
    /// Reports the open regions, including `hbase:meta`. Any server can open the others, because
    /// their files are in HDFS.
    fn export_regions(&self, scrape: &mut Scrape) {
        let regions = &self.cluster.resources;
        let is_open = |region: &usize| {
            matches!(self.roles.get(&regions[*region]), Some((Role::Active | Role::Leader, _)))
        };
        Report::Loaded { shards: regions.len() as u64 }.export(scrape);
        for (shards, condition) in [
            (ShardSet::of((0..regions.len()).filter(is_open)), Condition::serving(Access::Single)),
            (ShardSet::of(0..regions.len()), Condition::eligible(Access::Single)),
        ] {
            Report::Shards { shards, conditions: vec![condition] }.export(scrape);
        }
    }

    /// Records a change of role in the history.
    pub(crate) fn claim(
        &mut self,
        resource: ResourceName,
        role: Role,
        term: u64,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some((role, term)) = self.roles.insert(resource, (role, Term(term))) {
            ctx.record(HistoryEvent::RoleLost { resource, role, term });
        }
        ctx.record(HistoryEvent::RoleClaimed { resource, role, term: Term(term) });
    }
}

/// The part of a daemon that depends on its role.
pub(crate) trait Server: Clone + Send + 'static {
    fn new(build: &Build<'_>, placed: &Placed) -> Result<Self, String>;
    /// Returns whether the connection belongs to one of the server's own clients.
    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool;
    fn on_timer(&mut self, tag: Tag, io: &mut Services, ctx: &mut Ctx<'_>);
    fn on_request(
        &mut self,
        caller: Caller,
        request: Request,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    );
    fn on_notice(
        &mut self,
        notice: Notice,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), Abort>;
    fn on_storage(&mut self, event: StorageEvent, io: &mut Services, ctx: &mut Ctx<'_>);
    fn on_unload(&mut self) {}
    /// Starts whatever the state calls for. Returns `false` if there was nothing to do.
    fn poll(&mut self, io: &mut Services, ctx: &mut Ctx<'_>) -> Result<bool, Abort>;
    fn tag_name(&self, tag: Tag) -> Option<&'static str>;
    fn export_metrics(&self, scrape: &mut Scrape);
}

#[derive(Clone)]
pub(crate) struct Daemon<S> {
    io: Services,
    server: S,
    is_aborted: bool,
}

impl<S: Server> Daemon<S> {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<Box<dyn Process>, String> {
        let (population, group) = (build.population, placed.group.as_deref());
        let cluster = Arc::new(Cluster::read(build, placed)?);
        let Some((hdfs, true)) = file_system(population, group) else {
            return Err("HBase requires a namenode and a datanode; add them".to_string());
        };
        let io = Services {
            zk: Session::new(population, placed, tags::ZOOKEEPER)?,
            storage: Storage::new(cluster.clone(), hdfs),
            cluster,
            rpc: RpcServer::default(),
            znode_file: ZnodeWriter::new(population, placed),
            roles: OrdMap::new(),
        };
        Ok(Box::new(Daemon { io, server: S::new(build, placed)?, is_aborted: false }))
    }

    fn run(&mut self, input: Input, ctx: &mut Ctx<'_>) -> Result<(), Abort> {
        let Daemon { io, server, .. } = self;
        match input {
            Input::Started => {
                io.storage.hdfs.start(ctx);
                ctx.arm(io.cluster.config.get(keys::HADR_START), Tag::new(tags::START));
            }
            Input::Connection(conn, event) => {
                let is_handled = io.zk.client.on_connection(conn, event, ctx)
                    || server.on_connection(conn, event, ctx)
                    || io.storage.hdfs.on_connection(conn, event, ctx);
                if !is_handled
                    && let Some((caller, request)) = io.rpc.on_connection(conn, event, ctx)
                {
                    server.on_request(caller, request, io, ctx);
                }
            }
            Input::Timer(tag) => {
                io.zk.client.on_timer(tag, ctx);
                io.storage.on_timer(tag, ctx)?;
                server.on_timer(tag, io, ctx);
            }
            Input::Admin(slot) => {
                ctx.discard(slot);
                server.on_unload();
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        loop {
            if let Some(notice) = io.zk.poll(ctx) {
                if let Notice::Expired = notice {
                    return Err(zk::SESSION_EXPIRED);
                }
                server.on_notice(notice, io, ctx)?;
            } else if let Some(event) = io.storage.poll(ctx)? {
                server.on_storage(event, io, ctx);
            } else if !server.poll(io, ctx)? {
                return Ok(());
            }
        }
    }

    /// Closes the ZooKeeper session, so that others need not wait for it to expire.
    fn abort(&mut self, reason: Abort, ctx: &mut Ctx<'_>) {
        self.is_aborted = true;
        ctx.log_error(format_args!("ABORTING: {reason}"));
        for (resource, (role, term)) in std::mem::take(&mut self.io.roles) {
            ctx.record(HistoryEvent::RoleLost { resource, role, term });
        }
        self.io.zk.client.close(ctx);
        self.io.znode_file.write(ZnodeFile::Removed, ctx);
        ctx.exit_after(SHUTDOWN, reason);
    }

    fn shut_down(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let Services { zk, rpc, .. } = &mut self.io;
        if let Input::Connection(conn, event) = input
            && !zk.client.on_connection(conn, event, ctx)
            && let Some((caller, _)) = rpc.on_connection(conn, event, ctx)
        {
            rpc.respond(caller, Err("RegionServerAbortedException"), None, ctx);
        } else if let Input::Timer(tag) = input {
            zk.client.on_timer(tag, ctx);
        } else if let Input::Admin(slot) = input {
            ctx.discard(slot);
        }
    }
}

impl<S: Server> Process for Daemon<S> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if self.is_aborted {
            self.shut_down(input, ctx);
        } else if let Err(reason) = self.run(input, ctx) {
            self.abort(reason, ctx);
        }
    }

    fn lease(&self) -> SimDuration {
        self.io.zk.client.session_timeout()
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let library = self.io.zk.client.tag_name(tag).or(self.io.storage.hdfs.tag_name(tag));
        library.or(self.server.tag_name(tag)).unwrap_or(tags::name(tag))
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.server.export_metrics(scrape);
        self.io.export_regions(scrape);
    }
}
