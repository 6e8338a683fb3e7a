//! Finds a tablet's leader and retries until the operation succeeds or its
//! deadline expires.
//!
//! Follows the C++ client used by Impala and Python (`batcher.cc`, `retriable_rpc.h`,
//! `master_proxy_rpc.cc`, `master_rpc.cc`). Batching and follower scans are not modelled. A lookup
//! refreshes the expiry of other tablets' locations, but not their contents.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::locations::Locations;
use super::wire::{
    MASTER_PORT, MasterRequest, MasterResponse, MasterService, Tablet, TabletResponse,
    TabletServerService,
};
use super::{Done, KuduClientOptions};
use crate::krpc::{Calls, Ended, Service};

const BACK_OFF: Purpose = Purpose::named("kudu-client/back-off");
const FIRST_EXPIRY: Purpose = Purpose::named("kudu-client/first-expiry");

/// `dns_resolver_cache_ttl_sec`
const DNS_CACHE_TTL: SimDuration = SimDuration::from_secs(15);

const DEADLINE: u32 = 0;
const RETRY: u32 = 1;
const SEARCH: u32 = 2;
const TSERVERS: u32 = 3;
const MASTERS: u32 = TSERVERS + Calls::<TabletServerService>::TIMER_KINDS;

/// A service whose requests go to the leader of one tablet.
pub(crate) trait TabletService: Service<Request: Copy, Response = TabletResponse> {
    const PORT: Port;
    fn tablet(request: Self::Request) -> Tablet;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WaitingFor {
    /// A call to this server.
    Server(u32, ProcessId),
    /// A location lookup at the master.
    Locations(u32),
    /// Discovery of the leader master.
    Master,
    /// The retry backoff.
    Pause,
}

#[derive(Clone, Debug)]
struct Operation<R> {
    request: R,
    deadline: Monotonic,
    timer: Timer,
    waiting_for: WaitingFor,
    /// `LookupTabletByKey` has completed, so the client may guess the leader.
    is_located: bool,
    attempts: u64,
    /// Replicas that replied that they are not the leader.
    followers: Vec<ProcessId>,
    maybe_executed: bool,
}

#[derive(Clone)]
pub(crate) struct Router<S: TabletService> {
    options: Arc<KuduClientOptions>,
    tservers: Calls<S>,
    masters: Calls<MasterService>,
    leader: Option<ProcessId>,
    /// The `ConnectToMaster` calls in flight.
    master_probes: OrdMap<u32, ProcessId>,
    searches: u64,
    /// When the masters' names were last looked up.
    resolved: Monotonic,
    tablets: OrdMap<Tablet, Locations>,
    /// When the cached locations expire, or `None` before the first lookup.
    expiry: Option<Monotonic>,
    operations: OrdMap<u64, Operation<S::Request>>,
    done: VecDeque<(u64, Done)>,
    /// Maps each tablet server to one of its cluster. Empty unless the masters' names can move.
    clusters: Arc<OrdMap<ProcessId, ProcessId>>,
    /// The cluster in which the table was opened.
    opened_in: Option<ProcessId>,
}

impl<S: TabletService> Router<S> {
    /// Tag kinds that belong to one client.
    pub(crate) const TIMER_KINDS: u32 = MASTERS + Calls::<MasterService>::TIMER_KINDS;

    pub(crate) fn new(options: KuduClientOptions) -> Router<S> {
        Router {
            tservers: Calls::new(options.base_kind + TSERVERS),
            masters: Calls::new(options.base_kind + MASTERS),
            options: Arc::new(options),
            leader: None,
            master_probes: OrdMap::new(),
            searches: 0,
            resolved: Monotonic::default(),
            tablets: OrdMap::new(),
            expiry: None,
            operations: OrdMap::new(),
            done: VecDeque::new(),
            clusters: Arc::default(),
            opened_in: None,
        }
    }

    pub(crate) fn tell_clusters_apart(&mut self, clusters: OrdMap<ProcessId, ProcessId>) {
        self.clusters = Arc::new(clusters);
    }

    /// Abandons the pending operations, and opens the table again as a new process would.
    pub(crate) fn restart(&mut self, ctx: &mut Ctx<'_>) {
        for (number, operation) in
            Vec::from_iter(self.operations.iter().map(|(n, it)| (*n, it.clone())))
        {
            let is_sent = matches!(operation.waiting_for, WaitingFor::Server(..));
            self.complete(number, Done::TimedOut(operation.maybe_executed || is_sent), ctx);
        }
        self.tservers.reset(ctx);
        self.masters.reset(ctx);
        self.master_probes.clear();
        self.tablets.clear();
        (self.leader, self.searches, self.opened_in) = (None, 0, None);
    }

    /// Starts an operation. `number` must not be in use.
    pub(crate) fn begin(&mut self, number: u64, request: S::Request, ctx: &mut Ctx<'_>) {
        let timer = ctx.arm(self.options.operation_timeout, self.tag(DEADLINE, number));
        let is_fresh = self.expiry.is_some_and(|expiry| ctx.now().monotonic < expiry);
        let is_located =
            is_fresh && self.tablets.get(&S::tablet(request)).is_some_and(Locations::has_leader);
        let operation = Operation {
            request,
            deadline: ctx.now().monotonic.after(self.options.operation_timeout),
            timer,
            waiting_for: WaitingFor::Pause,
            is_located,
            attempts: 0,
            followers: Vec::new(),
            maybe_executed: false,
        };
        self.operations.insert(number, operation);
        self.attempt(number, ctx);
    }

    /// Pops the next completed operation.
    pub(crate) fn done(&mut self) -> Option<(u64, Done)> {
        self.done.pop_front()
    }

    fn tag(&self, kind: u32, arg: u64) -> Tag {
        Tag::with(self.options.base_kind + kind, arg)
    }

    fn attempt(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.operations.get_mut(&number) else { return };
        let tablet = self.tablets.entry(S::tablet(operation.request)).or_default();
        let left = operation.deadline.since(ctx.now().monotonic.min(operation.deadline));
        let picked = if operation.is_located { tablet.pick(&operation.followers) } else { None };
        operation.waiting_for = if let Some(server) = picked {
            let call = self.tservers.call((server, S::PORT), operation.request, left, ctx);
            WaitingFor::Server(call, server)
        } else if let Some(leader) = self.leader {
            let locate = MasterRequest::Locate(S::tablet(operation.request));
            let timeout = left.min(self.options.timeout);
            WaitingFor::Locations(self.masters.call((leader, MASTER_PORT), locate, timeout, ctx))
        } else {
            WaitingFor::Master
        };
        if self.leader.is_none() && operation.waiting_for == WaitingFor::Master {
            self.find_leader_master(ctx);
        }
    }

    /// `DelayedRetry`: linear backoff with jitter.
    fn back_off(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.operations.get_mut(&number) else { return };
        (operation.waiting_for, operation.attempts) = (WaitingFor::Pause, operation.attempts + 1);
        let ordinal = number << 12 | operation.attempts.min(0xfff);
        let wait = operation.attempts + below(ctx.random(BACK_OFF, ordinal).first(), 5);
        ctx.arm(SimDuration::from_millis(wait), self.tag(RETRY, number));
    }

    fn complete(&mut self, number: u64, done: Done, ctx: &mut Ctx<'_>) {
        if let Some(operation) = self.operations.remove(&number) {
            ctx.cancel(operation.timer);
            self.done.push_back((number, done));
        }
    }

    /// `ConnectToCluster`: calls all masters in parallel, resolving their names again if the DNS
    /// cache has expired.
    fn find_leader_master(&mut self, ctx: &mut Ctx<'_>) {
        if self.master_probes.is_empty() {
            if DNS_CACHE_TTL <= ctx.now().monotonic.since(self.resolved) {
                self.resolved = ctx.now().monotonic;
                self.masters.close_idle(ctx);
            }
            for master in self.options.masters.clone() {
                let (to, timeout) = ((master, MASTER_PORT), self.options.timeout);
                let call = self.masters.call(to, MasterRequest::Connect, timeout, ctx);
                self.master_probes.insert(call, master);
            }
        }
    }

    fn on_master(&mut self, call: u32, ended: Ended<MasterResponse>, ctx: &mut Ctx<'_>) {
        if let Some(master) = self.master_probes.remove(&call) {
            if ended == Ended::Answered(MasterResponse::Leads(true)) {
                (self.leader, self.searches) = (Some(master), 0);
                self.master_probes.clear(); // ignore the remaining responses
                let waiting = self
                    .operations
                    .iter()
                    .filter(|(_, operation)| operation.waiting_for == WaitingFor::Master);
                for number in waiting.map(|(number, _)| *number).collect::<Vec<_>>() {
                    self.attempt(number, ctx);
                }
            } else if self.master_probes.is_empty() {
                self.searches += 1;
                let wait = self.searches + below(ctx.random(BACK_OFF, self.searches).first(), 5);
                ctx.arm(SimDuration::from_millis(wait), self.tag(SEARCH, 0));
            }
            return;
        }
        let mut operation = self.operations.iter_mut();
        let found =
            operation.find(|(_, operation)| operation.waiting_for == WaitingFor::Locations(call));
        let Some((number, operation)) = found else { return };
        let number = *number;
        // A restored table has a new ID, and a client looks tablets up by the ID that it opened.
        if let Ended::Answered(MasterResponse::Located(replicas)) = &ended
            && let Some(cluster) = replicas.first().and_then(|it| self.clusters.get(&it.0))
            && self.opened_in.get_or_insert(*cluster) != cluster
            && !mutation!("kudu/same-table-id")
        {
            let maybe_executed = operation.maybe_executed;
            let done = if maybe_executed {
                Done::TimedOut(true)
            } else {
                Done::Answered(TabletResponse::NotFound)
            };
            return self.complete(number, done, ctx);
        }
        match ended {
            Ended::Answered(MasterResponse::Located(replicas)) => {
                operation.followers.clear();
                operation.is_located = true;
                let mut ttl = self.options.locations_live;
                if self.expiry.is_none() {
                    // Stagger the first expiry, since real clients start at different times.
                    ttl = uniform(SimDuration::ZERO, ttl, ctx.random(FIRST_EXPIRY, 0).first());
                }
                self.expiry = Some(ctx.now().monotonic.after(ttl));
                let exists = !replicas.is_empty();
                self.tablets.insert(S::tablet(operation.request), Locations::new(&replicas));
                if exists { self.attempt(number, ctx) } else { self.back_off(number, ctx) }
            }
            Ended::Answered(_) | Ended::Broken(_) | Ended::TimedOut => {
                self.leader = None;
                self.attempt(number, ctx);
            }
        }
    }

    fn on_tserver(&mut self, call: u32, ended: Ended<TabletResponse>, ctx: &mut Ctx<'_>) {
        let is_match =
            |op: &Operation<_>| matches!(op.waiting_for, WaitingFor::Server(id, _) if id == call);
        let Some((number, operation)) =
            self.operations.iter_mut().find(|(_, operation)| is_match(operation))
        else {
            return;
        };
        let (number, WaitingFor::Server(_, server)) = (*number, operation.waiting_for) else {
            return;
        };
        let tablet = self.tablets.entry(S::tablet(operation.request)).or_default();
        match ended {
            Ended::Answered(TabletResponse::NotLeader) => operation.followers.push(server),
            Ended::Answered(TabletResponse::NotFound) => *tablet = Locations::default(),
            Ended::Answered(response) => {
                return self.complete(number, Done::Answered(response), ctx);
            }
            Ended::Broken(was_sent) => {
                operation.maybe_executed |= was_sent;
                tablet.mark_failed(server);
            }
            Ended::TimedOut => return, // the operation's deadline has expired too
        }
        self.back_off(number, ctx);
    }

    fn drain_completions(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((call, ended)) = self.tservers.ended() {
            self.on_tserver(call, ended, ctx);
        }
        while let Some((call, ended)) = self.masters.ended() {
            self.on_master(call, ended, ctx);
        }
    }

    /// Handles a connection event. Returns `false` if the connection is not this client's.
    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let is_own = self.tservers.on_connection(conn, event, ctx)
            || self.masters.on_connection(conn, event, ctx);
        self.drain_completions(ctx);
        is_own
    }

    /// Handles one of this client's timers.
    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind - self.options.base_kind {
            DEADLINE => {
                if let Some(operation) = self.operations.get(&tag.arg) {
                    let mut maybe_executed = operation.maybe_executed;
                    if let WaitingFor::Server(_, server) = operation.waiting_for {
                        maybe_executed = true;
                        let tablet = self.tablets.entry(S::tablet(operation.request)).or_default();
                        tablet.mark_failed(server);
                    }
                    self.complete(tag.arg, Done::TimedOut(maybe_executed), ctx);
                }
            }
            RETRY => self.attempt(tag.arg, ctx),
            SEARCH => self.find_leader_master(ctx),
            _ => {
                let _is_own = self.tservers.on_timer(tag, ctx) || self.masters.on_timer(tag, ctx);
            }
        }
        self.drain_completions(ctx);
    }

    /// The display name of one of this client's timers.
    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind)? {
            DEADLINE => Some("operation time-out"),
            RETRY => Some("client back-off"),
            SEARCH => Some("search for the leading master"),
            _ => self.tservers.tag_name(tag).or_else(|| self.masters.tag_name(tag)),
        }
    }
}
