//! A Master: its election (`ActiveMasterManager`) and the takeover of its predecessor's store.

mod action_checks;
mod active;
mod assignment;
mod catalog;
mod crash;
mod dispatcher;
mod namespaces;
mod replication;
mod splitting;
mod store;

use active::{ActiveMaster, Stage};
use catalog::Catalog;
use dispatcher::Dispatcher;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Tag};
use hadr_core::history::Role;
use hadr_core::model::{Build, Placed};
use hadr_zookeeper::api::{ZkAnswer, ZkRequest, ZnodeMode};
use replication::Replication;
use store::Row;

use crate::client::HBaseClient;
use crate::daemon::{Abort, Server, Services};
use crate::names::{MASTER_STORE, META, ServerName};
use crate::rpc::{Caller, MASTER_PORT};
use crate::start_script::ZnodeFile;
use crate::storage::{Job, StorageEvent};
use crate::wire::{Message, NOT_RUNNING_YET, PLEASE_HOLD, Request, RowResponse};
use crate::zk::{self, Notice, Query};
use crate::{events, tags};

/// The Master's connections to RegionServers.
#[derive(Clone)]
struct Clients {
    dispatcher: Dispatcher,
    catalog: Catalog,
}

#[derive(Clone)]
pub(crate) struct Master {
    clients: Clients,
    is_elected: bool,
    active: Option<ActiveMaster>,
}

fn watch_servers(io: &mut Services) {
    let path = io.zk.path(zk::SERVERS);
    io.zk.submit(Query::Servers, ZkRequest::GetChildren { path, watch: true });
}

impl Master {
    /// Acts on the holder of the master znode. The watch reports the result.
    fn on_master_read(
        &mut self,
        holder: Option<ServerName>,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), Abort> {
        let me = ServerName::own(ctx);
        match holder {
            Some(holder) if holder == me => {
                if !std::mem::replace(&mut self.is_elected, true) {
                    io.znode_file.write(ZnodeFile::Master(me), ctx);
                    events::record(events::ELECTED, &[], ctx);
                    ctx.tracepoint(events::MASTER_ELECTED.tracepoint());
                    io.storage.start(Job::CreateWalDirectory, ctx);
                }
            }
            _ if self.is_elected => return Err("it lost the master znode"),
            None => io.zk.create(Query::Unchecked, zk::MASTER, me.0, ZnodeMode::EPHEMERAL),
            Some(holder) if me.is_restart_of(holder) => {
                let path = io.zk.path(zk::MASTER);
                io.zk.submit(Query::Unchecked, ZkRequest::Delete { path, version: None });
            }
            Some(_) => {}
        }
        Ok(())
    }
}

impl Server for Master {
    fn new(build: &Build<'_>, placed: &Placed) -> Result<Master, String> {
        let catalog = Catalog::new(HBaseClient::of(build.population, placed, tags::CLIENT)?);
        let clients = Clients { dispatcher: Dispatcher::new(&placed.config), catalog };
        Ok(Master { clients, is_elected: false, active: None })
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.clients.dispatcher.rpc.on_connection(conn, event, ctx)
            || self.clients.catalog.client.on_connection(conn, event, ctx)
    }

    fn on_timer(&mut self, tag: Tag, io: &mut Services, ctx: &mut Ctx<'_>) {
        if tag.kind == tags::START {
            ctx.listen::<Message>(MASTER_PORT);
            io.claim(io.cluster.master, Role::Follower, 0, ctx);
            for znode in ["", zk::SERVERS, zk::META_LOCATION, zk::NAMESPACES] {
                io.zk.create(Query::Unchecked, znode, 0, ZnodeMode::PERSISTENT);
            }
            if !io.cluster.peers.is_empty() {
                io.zk.create(Query::Unchecked, zk::QUEUES, 0, ZnodeMode::PERSISTENT);
            }
            io.zk.watch_master();
        } else if let Some(active) = &mut self.active {
            active.on_timer(tag, io, ctx);
            self.clients.dispatcher.on_timer(tag, ctx);
            self.clients.catalog.client.on_timer(tag, ctx);
        }
    }

    fn on_request(
        &mut self,
        caller: Caller,
        request: Request,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let reply = match (request, &mut self.active) {
            (Request::Status(server, status), Some(active)) => {
                active.on_status(server, status, &mut self.clients, io, ctx)
            }
            (Request::CreateNamespace(name), Some(active))
                if active.stage == Stage::Initialized =>
            {
                return active.namespaces.create(name, caller, io, ctx);
            }
            (Request::SetPeerState { peer, is_enabled }, Some(active))
                if active.stage == Stage::Initialized =>
            {
                return active.replication.set_peer_state(caller, (peer, is_enabled), io, ctx);
            }
            (Request::IsMasterRunning, Some(_)) => Ok(RowResponse::default()),
            (_, Some(_)) => Err(PLEASE_HOLD),
            (_, None) => Err(NOT_RUNNING_YET),
        };
        io.rpc.respond(caller, reply, None, ctx);
    }

    fn on_notice(
        &mut self,
        notice: Notice,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), Abort> {
        match (notice, &mut self.active) {
            (Notice::MasterChanged, _) => io.zk.watch_master(),
            (Notice::ServersChanged, _) => watch_servers(io),
            (Notice::Reply(Query::Master, result), _) => {
                self.on_master_read(zk::word(&result).map(ServerName), io, ctx)?;
            }
            (Notice::Reply(Query::MetaLocation, result), _) => {
                self.active = Some(ActiveMaster::new(zk::word(&result).unwrap_or(0), io));
            }
            (Notice::Reply(Query::MetaPublished(word), _), Some(active)) => {
                active.assignments.on_published(META, word);
            }
            (Notice::Reply(Query::NamespacePublished(name), _), Some(active)) => {
                active.namespaces.on_written(name, io, ctx);
            }
            (Notice::Reply(Query::Servers, Ok(ZkAnswer::Children(names, _))), Some(active)) => {
                let znodes = names.iter().filter_map(|name| name.parse().ok()).map(ServerName);
                active.on_servers(&znodes.collect(), &mut self.clients, io, ctx);
            }
            (Notice::Reply(query, result), Some(active)) => {
                active.replication.on_reply(query, &result, io, ctx);
            }
            _ => {}
        }
        Ok(())
    }

    fn on_storage(&mut self, event: StorageEvent, io: &mut Services, ctx: &mut Ctx<'_>) {
        match (event, &mut self.active) {
            (StorageEvent::Done(Job::CreateWalDirectory, _), _) => {
                io.storage.start(Job::RecoverMasters, ctx)
            }
            (StorageEvent::Done(Job::RecoverMasters, _), _) => {
                io.storage.start(Job::Load(MASTER_STORE), ctx)
            }
            (StorageEvent::Done(Job::Load(_), _), _) => {
                Row::Term.put(Row::Term.get(io).unwrap_or(0) + 1, io, ctx);
            }
            (StorageEvent::Synced(_), None) => {
                io.claim(io.cluster.master, Role::Active, Row::Term.get(io).unwrap_or(0), ctx);
                ctx.tracepoint(events::STORE_LOADED.tracepoint());
                io.zk.get(Query::MetaLocation, zk::META_LOCATION);
                // A server registers before it has a queue, so a live owner is among the servers.
                if !io.cluster.peers.is_empty() {
                    io.zk.list_queues(Query::Queues);
                }
                watch_servers(io);
            }
            (StorageEvent::Done(Job::Fence { server, .. }, files), Some(active)) => {
                active.on_fenced(server, files)
            }
            (StorageEvent::Done(Job::ListArchive, files), Some(active)) => {
                active.replication.on_archive_listed(files, io);
            }
            (StorageEvent::Done(Job::Delete(_), _), _) => Replication::schedule_cleaner(io, ctx),
            _ => {}
        }
    }

    fn poll(&mut self, io: &mut Services, ctx: &mut Ctx<'_>) -> Result<bool, Abort> {
        Ok(self.active.as_mut().is_some_and(|active| active.poll(&mut self.clients, io, ctx)))
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.clients.dispatcher.rpc.tag_name(tag).or(self.clients.catalog.client.tag_name(tag))
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.active.iter().for_each(|active| active.export_metrics(scrape));
    }
}
