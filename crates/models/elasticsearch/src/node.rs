//! The node process. It passes inputs to its services and applies committed cluster states.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Ctx, Input, Process, Tag};
use hadr_status::Report;

use crate::commands::Command;
use crate::coordinator::{self, Coordinator, Event};
use crate::ingest::Validations;
use crate::protocol::allocation::Stores;
use crate::protocol::state::ClusterState;
use crate::reroute::Rerouter;
use crate::search::Searches;
use crate::settings::Settings;
use crate::shard::{self, Shard};
use crate::transport::{Caller, Link, PORT, Received, Transport};
use crate::wire::{Error, Message, Reply, Request, Response, Routed, Task};
use crate::{disk_watermarks, events, metrics, tags};

/// The service that waits for a response.
#[derive(Clone, Copy)]
pub(crate) enum Token {
    Coordinator(coordinator::Call),
    Stores { round: u64 },
    Rerouted(u64),
    NodeInfo(u64),
    DiskLevel,
    Query { search: u64, shard: usize },
    Shard(usize, shard::Call),
    Ignored,
}

/// What a node's services use during one step.
pub(crate) struct Io<'a, 'b> {
    pub(crate) settings: &'a Settings,
    pub(crate) transport: &'a mut Transport<Token>,
    pub(crate) ctx: &'a mut Ctx<'b>,
}

impl Io<'_, '_> {
    pub(crate) fn call(&mut self, node: ProcessId, request: Request, token: Token) {
        self.transport.call(Link::to(node), request, token, None, self.ctx);
    }

    /// Sends a task to the elected master, and again to its successors if it fails.
    pub(crate) fn submit(&mut self, task: Task, token: Token) {
        self.call(self.ctx.me(), Request::Routed(Routed::Master(task)), token);
    }

    pub(crate) fn respond(&mut self, caller: Caller, reply: Reply) {
        self.transport.respond(caller, reply, self.ctx);
    }
}

#[derive(Clone)]
struct Services {
    coordinator: Coordinator,
    applied: Arc<ClusterState>,
    rerouter: Rerouter,
    searches: Searches,
    validations: Validations,
    /// Empty unless this is a data node.
    shards: Vec<Shard>,
    is_reporting_disk: bool,
}

impl Services {
    fn start(io: &mut Io<'_, '_>) -> Services {
        io.ctx.listen::<Message>(PORT);
        let Settings { initial_state, member, .. } = io.settings;
        if member.roles.data {
            io.ctx.arm(disk_watermarks::REFRESH, Tag::new(tags::DISK_CHECK));
        }
        let shards = (0..initial_state.shards.len()).filter(|_| member.roles.data);
        Services {
            shards: shards.map(|shard| Shard::load(shard, io)).collect(),
            coordinator: Coordinator::load(io),
            applied: Arc::new(ClusterState::empty(
                initial_state.shards.len(),
                initial_state.copies,
            )),
            rerouter: Rerouter::default(),
            searches: Searches::default(),
            validations: Validations::default(),
            is_reporting_disk: false,
        }
    }

    /// Reports the disk's level if the cluster state has another.
    fn check_disk(&mut self, io: &mut Io<'_, '_>) {
        let (me, level) = (io.ctx.me(), io.settings.watermarks.level(io.ctx));
        let is_news = io.settings.member.roles.data && level != self.applied.disk_level(me);
        if is_news && self.applied.master.is_some() && !self.is_reporting_disk {
            self.is_reporting_disk = true;
            io.submit(Task::DiskLevel(me, level), Token::DiskLevel);
        }
    }

    fn on_input(&mut self, input: Input, io: &mut Io<'_, '_>) {
        match input {
            Input::Connection(conn, event) => io.transport.on_connection(conn, event, io.ctx),
            Input::Timer(tag) => match tag.kind {
                tags::CONNECT_TIMEOUT | tags::REQUEST_TIMEOUT => io.transport.on_timer(tag, io.ctx),
                tags::DISK_CHECK => {
                    io.ctx.arm(disk_watermarks::REFRESH, tag);
                    self.check_disk(io);
                }
                tags::REROUTE_TIMEOUT => self.rerouter.on_timeout(tag.arg, &self.applied, io),
                tags::SYNC_INTERVAL | tags::REPLICATION_RETRY | tags::RECOVERY_RETRY => {
                    self.shards[tags::index(tag)].on_timer(tag.kind, io);
                }
                _ => self.coordinator.enqueue(Event::Timer(tag), io),
            },
            Input::Disk(tag, outcome) if tag.kind == tags::STATE_SYNC => {
                self.coordinator.on_stored(outcome, io)
            }
            Input::Disk(tag, outcome) => {
                self.shards[tags::index(tag)].on_disk(tag.kind, outcome, io)
            }
            Input::Flow(flow, progress) => {
                self.shards.iter_mut().for_each(|shard| shard.on_flow(flow, progress, io));
            }
            Input::Admin(slot) => match io.ctx.take::<Command>(slot) {
                Command::AllocateStalePrimaries => {
                    io.submit(Task::AllocateStalePrimaries, Token::Ignored)
                }
                Command::StopLoad | Command::Audit => {}
            },
            Input::Started | Input::Granted(_) => {}
        }
    }

    fn on_request(&mut self, caller: Caller, request: Request, io: &mut Io<'_, '_>) {
        match request {
            Request::Coordination(request) => {
                self.coordinator.enqueue(Event::Request(caller, request), io)
            }
            Request::Routed(request) => self.rerouter.begin(caller, request, &self.applied, io),
            Request::Task(task @ Task::PutPipeline(_))
                if self.coordinator.master_service().is_some()
                    && !self.applied.nodes.is_empty() =>
            {
                self.validations.begin(caller, task, &self.applied, io);
            }
            Request::Task(task) => self.submit(caller, task, io),
            Request::NodeInfo => io.respond(caller, Ok(Response::Empty)),
            Request::Shard(shard, request) => match self.shards.get_mut(shard) {
                Some(shard) => shard.on_request(caller, request, io),
                None => io.respond(caller, Err(Error::NoShard)),
            },
            Request::Search => self.searches.begin(caller, &self.applied, io),
            Request::ListStores => {
                let copies = self.shards.iter().filter_map(Shard::stored_copy).collect();
                let disk_level = io.settings.watermarks.level(io.ctx);
                let stores = Stores { has_room: io.ctx.has_room(), disk_level, copies };
                io.respond(caller, Ok(Response::Stores(stores)));
            }
        }
    }

    fn submit(&mut self, caller: Caller, task: Task, io: &mut Io<'_, '_>) {
        match self.coordinator.master_service() {
            Some(master) => master.submit(task, Some(caller)),
            None => io.respond(caller, Err(Error::NotMaster)),
        }
    }

    fn on_response(&mut self, from: ProcessId, token: Token, reply: Reply, io: &mut Io<'_, '_>) {
        match token {
            Token::Coordinator(call) => {
                self.coordinator.enqueue(Event::Response(from, call, reply), io)
            }
            Token::Stores { round } => {
                if let Some(master) = self.coordinator.master_service() {
                    master.on_stores(from, round, reply);
                }
            }
            Token::NodeInfo(id) => {
                if let Some((caller, task)) = self.validations.on_response(id) {
                    self.submit(caller, task, io);
                }
            }
            Token::Rerouted(id) => self.rerouter.on_response(id, reply, &self.applied, io),
            Token::Query { search, shard } => {
                self.searches.on_response(from, search, shard, reply.is_ok(), &self.applied, io);
            }
            Token::Shard(shard, call) => self.shards[shard].on_response(call, &reply, io),
            Token::DiskLevel => self.is_reporting_disk = false,
            Token::Ignored => {}
        }
    }

    /// `ClusterApplierService`
    fn apply(&mut self, state: Arc<ClusterState>, io: &mut Io<'_, '_>) {
        let (old, new) = (std::mem::replace(&mut self.applied, state), &self.applied);
        let mut pairs = old.shards.iter().zip(&new.shards);
        let unblocks = pairs.any(|(old, new)| {
            old.active_primary() != new.active_primary() || !old.in_sync.is_subset(&new.in_sync)
        });
        let departed =
            Vec::from_iter(old.nodes.keys().filter(|node| !new.nodes.contains_key(node)));
        let unblocks = unblocks || old.is_read_only && !new.is_read_only;
        if new.master.is_some() && (unblocks || old.master != new.master || !departed.is_empty()) {
            io.ctx.tracepoint(events::ROUTING_APPLIED.tracepoint());
            io.ctx.open_gate(events::ROUTABLE);
        }
        self.shards.iter_mut().for_each(|shard| shard.apply(new, io));
        // Only this ends the requests that wait for an unresponsive node.
        departed.into_iter().for_each(|node| io.transport.close(Link::to(*node), io.ctx));
        if old.nodes != new.nodes {
            new.nodes.keys().for_each(|node| io.transport.connect(Link::to(*node), io.ctx));
        }
        self.rerouter.on_new_state(new, io);
        // Upstream refreshes the disk usage at once when a master is elected or a data node joins.
        if old.master != new.master {
            self.check_disk(io);
        }
    }

    /// Runs until the services have nothing more to pass to each other.
    fn drain(&mut self, io: &mut Io<'_, '_>) {
        loop {
            self.coordinator.poll(io);
            while let Some(state) = self.coordinator.next_state_to_apply() {
                self.apply(state, io);
            }
            match io.transport.received.pop_front() {
                Some(Received::Request(caller, request)) => self.on_request(caller, request, io),
                Some(Received::Response(from, token, reply)) => {
                    self.on_response(from, token, reply, io)
                }
                Some(Received::Disconnected(node)) => {
                    self.coordinator.enqueue(Event::Disconnected(node), io)
                }
                None => return,
            }
        }
    }
}

#[derive(Clone)]
pub(crate) struct Node {
    settings: Arc<Settings>,
    transport: Transport<Token>,
    services: Option<Services>,
}

impl Node {
    pub(crate) fn new(settings: Settings) -> Node {
        let transport = Transport::of_node(settings.connect_timeout);
        Node { settings: Arc::new(settings), transport, services: None }
    }
}

impl Process for Node {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let io = &mut Io { settings: &self.settings, transport: &mut self.transport, ctx };
        match (&mut self.services, input) {
            (Some(services), _) => {
                services.on_input(input, io);
                services.drain(io);
            }
            (None, Input::Admin(slot)) => io.ctx.discard(slot),
            (None, Input::Started) if 1 < io.ctx.starts() => {
                io.ctx.arm(io.settings.start, Tag::new(tags::START));
            }
            (None, _) => self.services.insert(Services::start(io)).drain(io),
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        tags::name(tag.kind)
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        if let Some(services) = &self.services {
            metrics::export(&services.applied, scrape);
            Report::Voters(services.coordinator.voters().map(|node| node.0).collect())
                .export(scrape);
            // Until it has joined a cluster, a node does not know which of its copies are in sync.
            if services.applied.cluster().is_some() {
                Report::Loaded { shards: services.applied.shards.len() as u64 }.export(scrape);
                services.shards.iter().filter_map(Shard::report).for_each(|one| one.export(scrape));
            }
        }
    }
}
