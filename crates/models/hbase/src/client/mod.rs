//! The blocking client: `ConnectionImplementation`, its location cache and `RpcRetryingCallerImpl`.
//!
//! ZooKeeper has the locations of the Master and of `hbase:meta`, which has those of all other
//! regions. A location stays cached until a call to it fails.

mod claims;
mod sites;
pub(crate) mod workload;

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::KeySpec;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Purpose, SimDuration, Tag, Timer, below};
use hadr_core::model::{Placed, Population};

use self::sites::Sites;
use crate::cluster::{first_master, user_regions};
use crate::keys::{self, ms, s};
use crate::names::{META, Phase, RegionId, RegionState, ServerName};
use crate::rpc::RpcClient;
use crate::wire::{Reply, Request, RowRequest, RowResponse};
use crate::zk::{self, Notice, Query, Session};

const JITTER: Purpose = Purpose::named("hbase/retry-jitter");
/// `HConstants.RETRY_BACKOFF`
pub(crate) const RETRY_BACKOFF: [u64; 13] = [1, 2, 3, 5, 10, 20, 40, 100, 100, 100, 100, 200, 200];
// Timer kinds, relative to the client's first.
const RETRY: u32 = 0;
const DEADLINE: u32 = 1;
const RPC: u32 = 2;
const ZOOKEEPER: u32 = 4;
const ZOOKEEPER_IDLE: u32 = HBaseClient::TIMER_KINDS - 1;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Target {
    Master,
    Region(RegionId),
}

#[derive(Clone, Copy)]
enum Owner {
    Caller(u64),
    /// The call reads this region's row in `hbase:meta`.
    Lookup(RegionId),
}

/// The RPCs of one attempt. `getKeepAliveMasterService` checks the cached Master twice before it
/// looks for another, so a Master that hangs costs two timeouts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    FirstCheck,
    SecondCheck,
    NewMasterCheck,
    Request,
}

#[derive(Clone, Copy)]
struct Sent {
    id: u64,
    target: Target,
    server: ProcessId,
    stage: Stage,
}

#[derive(Clone)]
struct Call {
    owner: Owner,
    request: Request,
    failures: usize,
    deadline: Timer,
    /// What a scan has read from earlier regions.
    rows: Vec<(u64, u64)>,
}

impl Call {
    const fn target(&self) -> Target {
        if let Request::Row(region, _) | Request::Multi(region, _) = self.request {
            Target::Region(region)
        } else {
            Target::Master
        }
    }
}

/// A client that is embedded in a process, which passes on its connection events and timers and
/// drains [`HBaseClient::poll`] at the end of every step.
#[derive(Clone)]
pub struct HBaseClient {
    base_kind: u32,
    regions: RegionId,
    pause: SimDuration,
    retries: u64,
    operation_timeout: SimDuration,
    read_timeout: SimDuration,
    write_timeout: SimDuration,
    zk: Session,
    rpc: RpcClient<Sent>,
    cache: OrdMap<Target, ProcessId>,
    /// The calls that wait for each location.
    lookups: OrdMap<Target, Vec<u64>>,
    calls: OrdMap<u64, Call>,
    last_call: u64,
    samples: u64,
    completed: VecDeque<(u64, Reply)>,
    /// The server that answered the last successful call.
    last_server: ProcessId,
    /// `None` unless the client finds its cluster through DNS names.
    sites: Option<Sites>,
}

impl HBaseClient {
    /// The number of tag kinds, from `base_kind` on, that the client uses.
    pub const TIMER_KINDS: u32 = 16;

    /// Creates a client of the cluster that serves `group`, with its first Master's settings.
    ///
    /// # Errors
    /// The scenario has no Master or no ZooKeeper server.
    pub fn new(
        population: &Population,
        group: Option<&str>,
        base_kind: u32,
    ) -> Result<HBaseClient, String> {
        HBaseClient::of(population, first_master(population, group)?, base_kind)
    }

    pub(crate) fn of(
        population: &Population,
        placed: &Placed,
        base_kind: u32,
    ) -> Result<HBaseClient, String> {
        let config = &placed.config;
        // `ConnectionConfiguration`
        let rpc_timeout = |key: &KeySpec<SimDuration>| {
            config.get(if config.explicit_setting(key).is_some() { key } else { keys::RPC_TIMEOUT })
        };
        Ok(HBaseClient {
            base_kind,
            regions: user_regions(first_master(population, placed.group.as_deref())?)?,
            pause: config.get(keys::CLIENT_PAUSE).max(ms(1)),
            retries: config.get(keys::CLIENT_RETRIES),
            operation_timeout: config.get(keys::OPERATION_TIMEOUT),
            read_timeout: rpc_timeout(keys::RPC_READ_TIMEOUT),
            write_timeout: rpc_timeout(keys::RPC_WRITE_TIMEOUT),
            zk: Session::new(population, placed, base_kind + ZOOKEEPER)?,
            rpc: RpcClient::new(config, config.get(keys::RPC_TIMEOUT), base_kind + RPC),
            cache: OrdMap::new(),
            lookups: OrdMap::new(),
            calls: OrdMap::new(),
            last_call: 0,
            samples: 0,
            completed: VecDeque::new(),
            last_server: ProcessId::NONE,
            sites: None,
        })
    }

    /// Servers retry more often than clients (`hbase.client.serverside.retries.multiplier`).
    pub(crate) fn for_server(self) -> HBaseClient {
        HBaseClient { retries: self.retries.max(1).saturating_mul(3), ..self }
    }

    /// `replication.sink.client.retries.number` and `replication.sink.client.ops.timeout`
    pub(crate) fn for_sink(self) -> HBaseClient {
        HBaseClient { retries: 4, operation_timeout: s(10), ..self }
    }

    /// A scan, which has no row, starts at the first region.
    pub(crate) fn region_of(&self, row: Option<u64>) -> RegionId {
        let index = row.unwrap_or(0) % u64::from(self.regions);
        RegionId::try_from(index + 1).expect("it is at most the number of regions")
    }

    /// Starts an operation. Rows are spread over the regions in turn, so a scan visits them all.
    pub fn call(&mut self, ticket: u64, request: RowRequest, ctx: &mut Ctx<'_>) {
        self.submit(ticket, Request::Row(self.region_of(request.row()), request), ctx);
    }

    pub(crate) fn submit(&mut self, ticket: u64, request: Request, ctx: &mut Ctx<'_>) {
        self.begin(Owner::Caller(ticket), request, ctx);
    }

    fn begin(&mut self, owner: Owner, request: Request, ctx: &mut Ctx<'_>) {
        self.last_call += 1;
        let id = self.last_call;
        let deadline = ctx.arm(self.operation_timeout, Tag::with(self.base_kind + DEADLINE, id));
        self.calls.insert(id, Call { owner, request, failures: 0, deadline, rows: Vec::new() });
        self.attempt(id, ctx);
    }

    fn attempt(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get(&id) else { return };
        let target = call.target();
        let stage = if target == Target::Master { Stage::FirstCheck } else { Stage::Request };
        match self.cache.get(&target) {
            Some(&server) => self.send(Sent { id, target, server, stage }, ctx),
            None => self.locate(id, target, ctx),
        }
    }

    fn send(&mut self, sent: Sent, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get(&sent.id) else { return };
        let request = if sent.stage == Stage::Request {
            call.request.clone()
        } else {
            Request::IsMasterRunning
        };
        if sent.target == Target::Master {
            return self.rpc.call(sent, sent.server, request, ctx);
        }
        let is_read =
            matches!(request, Request::Row(_, RowRequest::Get { .. } | RowRequest::Scan { .. }));
        let timeout = if is_read { self.read_timeout } else { self.write_timeout };
        self.rpc.call_within(sent, sent.server, request, timeout, ctx);
    }

    fn on_reply(&mut self, sent: Sent, reply: Reply, ctx: &mut Ctx<'_>) {
        let Sent { id, target, server, stage } = sent;
        match (stage, reply) {
            (Stage::Request, Ok(response)) => {
                self.last_server = server;
                self.on_response(id, response, ctx);
            }
            (_, Ok(_)) => {
                self.cache.insert(target, server);
                self.send(Sent { stage: Stage::Request, ..sent }, ctx);
            }
            (Stage::FirstCheck, Err(_)) => {
                self.send(Sent { stage: Stage::SecondCheck, ..sent }, ctx)
            }
            (Stage::SecondCheck, Err(_)) => self.locate(id, target, ctx),
            (Stage::NewMasterCheck | Stage::Request, Err(_)) => {
                if target != Target::Master && self.cache.get(&target) == Some(&server) {
                    self.cache.remove(&target);
                }
                self.retry(id, ctx);
            }
        }
    }

    fn locate(&mut self, id: u64, target: Target, ctx: &mut Ctx<'_>) {
        let waiting = self.lookups.entry(target).or_default();
        waiting.push(id);
        match target {
            _ if 1 < waiting.len() => {}
            Target::Master => self.zk.get(Query::Master, zk::MASTER),
            Target::Region(META) => self.zk.get(Query::MetaLocation, zk::META_LOCATION),
            Target::Region(region) => {
                let get = RowRequest::Get { row: region.into() };
                self.begin(Owner::Lookup(region), Request::Row(META, get), ctx);
            }
        }
    }

    /// `word` is the value of the target's znode or row.
    fn on_located(&mut self, target: Target, word: Option<u64>, ctx: &mut Ctx<'_>) {
        let server = match target {
            Target::Master => word.map(ServerName).ok_or("MasterNotRunningException"),
            Target::Region(_) => {
                let state = word.map(RegionState::decode);
                let open =
                    state.filter(|state| matches!(state.phase, Phase::Open | Phase::Closing));
                open.map(|state| state.server).ok_or("NoServerForRegionException")
            }
        };
        for id in self.lookups.remove(&target).unwrap_or_default() {
            match server.map(ServerName::process) {
                Ok(server) if target == Target::Master => {
                    self.send(Sent { id, target, server, stage: Stage::NewMasterCheck }, ctx);
                }
                Ok(server) => {
                    self.cache.insert(target, server);
                    self.attempt(id, ctx);
                }
                Err(error) => {
                    ctx.log_error(error);
                    self.retry(id, ctx);
                }
            }
        }
    }

    fn retry(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        if self.retries <= call.failures as u64 {
            return self.finish(id, Err("RetriesExhaustedException"), ctx);
        }
        let pause = self.pause.times(RETRY_BACKOFF[call.failures.min(RETRY_BACKOFF.len() - 1)]);
        call.failures += 1;
        self.samples += 1;
        let jitter = below(ctx.random(JITTER, self.samples).first(), 1_000); // up to 1%
        ctx.arm(pause.scaled(100_000 + jitter, 100_000), Tag::with(self.base_kind + RETRY, id));
    }

    fn on_response(&mut self, id: u64, mut response: RowResponse, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        if let Request::Row(region @ 1.., RowRequest::Scan { .. }) = &mut call.request {
            call.rows.append(&mut response.rows);
            if *region < self.regions {
                *region += 1;
                call.failures = 0;
                return self.attempt(id, ctx);
            }
            response.rows = std::mem::take(&mut call.rows);
            response.rows.sort_unstable();
        }
        self.finish(id, Ok(response), ctx);
    }

    fn finish(&mut self, id: u64, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.remove(&id) else { return };
        ctx.cancel(call.deadline);
        match call.owner {
            Owner::Caller(ticket) => self.completed.push_back((ticket, reply)),
            Owner::Lookup(region) => {
                self.on_located(Target::Region(region), reply.ok().and_then(|row| row.value), ctx);
            }
        }
    }

    /// Returns the ticket and result of the next completed operation. After an error, a mutation
    /// may or may not take effect.
    pub fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(u64, Result<RowResponse, &'static str>)> {
        while self.completed.is_empty() {
            match self.rpc.replies.pop_front() {
                Some((sent, reply)) => self.on_reply(sent, reply, ctx),
                None => {
                    if let Notice::Reply(query, result) = self.zk.poll(ctx)? {
                        let target = if query == Query::Master {
                            Target::Master
                        } else {
                            Target::Region(META)
                        };
                        self.on_zookeeper_read(target, zk::word(&result), ctx);
                        self.on_located(target, zk::word(&result), ctx);
                    }
                }
            }
        }
        self.completed.pop_front()
    }

    /// Returns `false` if the connection is not this client's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.rpc.on_connection(conn, event, ctx) || self.zk.client.on_connection(conn, event, ctx)
    }

    /// Returns `false` if the timer is not this client's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        match tag.kind.wrapping_sub(self.base_kind) {
            RETRY => self.attempt(tag.arg, ctx),
            DEADLINE => {
                let error = "SocketTimeoutException: the operation timed out";
                ctx.log_error(error);
                self.finish(tag.arg, Err(error), ctx);
            }
            ZOOKEEPER_IDLE => self.zk.close_if_idle(ctx),
            _ => return self.rpc.on_timer(tag, ctx) || self.zk.client.on_timer(tag, ctx),
        }
        true
    }

    /// The name of one of this client's timers.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.wrapping_sub(self.base_kind) {
            RETRY => Some(keys::CLIENT_PAUSE.name),
            DEADLINE => Some(keys::OPERATION_TIMEOUT.name),
            ZOOKEEPER_IDLE => Some("zookeeper.keep-alive.time"),
            _ => self.rpc.tag_name(tag).or(self.zk.client.tag_name(tag)),
        }
    }
}
