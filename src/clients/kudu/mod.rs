//! Kudu client: finds the leader of a tablet and tries until it has an answer or no time left.
//!
//! Here: one limit for a whole operation, repeated calls, the search for the leading master.
//! Never here: batches; what an operation is for.
//! Modelled on: Kudu's C++ client: `batcher.cc`, `retriable_rpc.h`, `master_proxy_rpc.cc`,
//! `master_rpc.cc`. Impala and Python use it.
//! Left out: locations of other tablets that come with an answer, but for their age; scans of
//! followers.

mod locations;
pub mod wire;

use std::collections::VecDeque;
use std::sync::Arc;

use super::krpc::{Calls, Ended};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, below};
use crate::engine::distributions::uniform;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use locations::Locations;
use wire::{
    MASTER_PORT, MasterRequest, MasterResponse, MasterService, TSERVER_PORT, Tablet, TabletRequest,
    TabletResponse, TabletServerService,
};

const BACK_OFF: Purpose = Purpose::named("kudu-client/back-off");
const FIRST_EXPIRY: Purpose = Purpose::named("kudu-client/first-expiry");

/// `dns_resolver_cache_ttl_sec`
const NAMES_LIVE: SimDuration = SimDuration::from_secs(15);

const LIMIT: u32 = 0;
const RETRY: u32 = 1;
const SEARCH: u32 = 2;
const TSERVERS: u32 = 3;
const MASTERS: u32 = TSERVERS + Calls::<TabletServerService>::TIMER_KINDS;

/// What a client is made with.
#[derive(Clone, Debug)]
pub struct KuduClientOptions {
    /// `kudu_master_hosts`
    pub masters: Vec<ProcessId>,
    /// `default_rpc_timeout`: of a call to a master.
    pub timeout: SimDuration,
    /// `KuduSession::SetTimeoutMillis`: of an operation, and of its calls to tablet servers.
    pub operation_timeout: SimDuration,
    /// `table_locations_ttl_ms`
    pub locations_live: SimDuration,
    /// The first of [`KuduClient::TIMER_KINDS`] tag kinds that belong to it.
    pub base_kind: u32,
}

/// How an operation ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Done {
    /// It was answered.
    Answered(TabletResponse),
    /// There was no time left; whether it may have been carried out.
    TimedOut(bool),
}

/// What an operation waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Waits {
    /// A call to this server.
    Server(u32, ProcessId),
    /// A master's answer about the tablet.
    Locations(u32),
    /// Somebody who finds the leading master.
    Master,
    /// A while.
    Pause,
}

#[derive(Clone, Debug)]
struct Doing {
    request: TabletRequest,
    deadline: Monotonic,
    limit: Timer,
    waits: Waits,
    /// `LookupTabletByKey` has ended: from then on it guesses who leads.
    is_located: bool,
    attempts: u64,
    /// Who has said that it does not lead.
    said_no: Vec<ProcessId>,
    may_be_done: bool,
}

/// A client; the threads of its process share it.
#[derive(Clone)]
pub struct KuduClient {
    options: Arc<KuduClientOptions>,
    tservers: Calls<TabletServerService>,
    masters: Calls<MasterService>,
    leader: Option<ProcessId>,
    /// Who is being asked whether it leads.
    asked: OrdMap<u32, ProcessId>,
    searches: u64,
    /// When the masters' names were last looked up.
    resolved: Monotonic,
    tablets: OrdMap<Tablet, Locations>,
    /// Until when they are believed; none: no master has told of any yet.
    expiry: Option<Monotonic>,
    doing: OrdMap<u64, Doing>,
    done: VecDeque<(u64, Done)>,
}

impl KuduClient {
    /// Tag kinds that belong to one client.
    pub const TIMER_KINDS: u32 = MASTERS + Calls::<MasterService>::TIMER_KINDS;

    /// One that knows nothing but its masters' names.
    pub fn new(options: KuduClientOptions) -> KuduClient {
        KuduClient {
            tservers: Calls::new(options.base_kind + TSERVERS),
            masters: Calls::new(options.base_kind + MASTERS),
            options: Arc::new(options),
            leader: None,
            asked: OrdMap::new(),
            searches: 0,
            resolved: Monotonic::default(),
            tablets: OrdMap::new(),
            expiry: None,
            doing: OrdMap::new(),
            done: VecDeque::new(),
        }
    }

    /// Begins an operation under a number that is not in use.
    pub fn begin(&mut self, number: u64, request: TabletRequest, ctx: &mut Ctx<'_>) {
        let limit = ctx.arm(self.options.operation_timeout, self.tag(LIMIT, number));
        let is_fresh = self.expiry.is_some_and(|expiry| ctx.now().monotonic < expiry);
        let is_located =
            is_fresh && self.tablets.get(&request.tablet()).is_some_and(Locations::has_leader);
        let doing = Doing {
            request,
            deadline: ctx.now().monotonic.after(self.options.operation_timeout),
            limit,
            waits: Waits::Pause,
            is_located,
            attempts: 0,
            said_no: Vec::new(),
            may_be_done: false,
        };
        self.doing.insert(number, doing);
        self.try_again(number, ctx);
    }

    /// An operation that has ended.
    pub fn done(&mut self) -> Option<(u64, Done)> {
        self.done.pop_front()
    }

    fn tag(&self, kind: u32, arg: u64) -> Tag {
        Tag::with(self.options.base_kind + kind, arg)
    }

    fn try_again(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(doing) = self.doing.get_mut(&number) else { return };
        let tablet = self.tablets.entry(doing.request.tablet()).or_default();
        let left = doing.deadline.since(ctx.now().monotonic.min(doing.deadline));
        let picked = if doing.is_located { tablet.pick(&doing.said_no) } else { None };
        doing.waits = if let Some(server) = picked {
            let call = self.tservers.call((server, TSERVER_PORT), doing.request, left, ctx);
            Waits::Server(call, server)
        } else if let Some(leader) = self.leader {
            let locate = MasterRequest::Locate(doing.request.tablet());
            let patience = left.min(self.options.timeout);
            Waits::Locations(self.masters.call((leader, MASTER_PORT), locate, patience, ctx))
        } else {
            Waits::Master
        };
        if self.leader.is_none() && doing.waits == Waits::Master {
            self.search(ctx);
        }
    }

    /// `DelayedRetry`: a little later each time.
    fn pause(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(doing) = self.doing.get_mut(&number) else { return };
        (doing.waits, doing.attempts) = (Waits::Pause, doing.attempts + 1);
        let ordinal = number << 12 | doing.attempts.min(0xfff);
        let wait = doing.attempts + below(ctx.dice(BACK_OFF, ordinal).first(), 5);
        ctx.arm(SimDuration::from_millis(wait), self.tag(RETRY, number));
    }

    fn ends(&mut self, number: u64, done: Done, ctx: &mut Ctx<'_>) {
        if let Some(doing) = self.doing.remove(&number) {
            ctx.cancel(doing.limit);
            self.done.push_back((number, done));
        }
    }

    /// `ConnectToCluster`: all masters are asked at once, wherever their names lead by now.
    fn search(&mut self, ctx: &mut Ctx<'_>) {
        if self.asked.is_empty() {
            if NAMES_LIVE <= ctx.now().monotonic.since(self.resolved) {
                self.resolved = ctx.now().monotonic;
                self.masters.leave_idle(ctx);
            }
            for master in self.options.masters.clone() {
                let (to, patience) = ((master, MASTER_PORT), self.options.timeout);
                let call = self.masters.call(to, MasterRequest::Connect, patience, ctx);
                self.asked.insert(call, master);
            }
        }
    }

    fn on_master(&mut self, call: u32, ended: Ended<MasterResponse>, ctx: &mut Ctx<'_>) {
        if let Some(master) = self.asked.remove(&call) {
            if ended == Ended::Answered(MasterResponse::Leads(true)) {
                (self.leader, self.searches) = (Some(master), 0);
                self.asked.clear(); // what the others say does not matter any more
                let waiting = self.doing.iter().filter(|(_, doing)| doing.waits == Waits::Master);
                for number in waiting.map(|(number, _)| *number).collect::<Vec<_>>() {
                    self.try_again(number, ctx);
                }
            } else if self.asked.is_empty() {
                self.searches += 1;
                let wait = self.searches + below(ctx.dice(BACK_OFF, self.searches).first(), 5);
                ctx.arm(SimDuration::from_millis(wait), self.tag(SEARCH, 0));
            }
            return;
        }
        let mut doing = self.doing.iter_mut();
        let found = doing.find(|(_, doing)| doing.waits == Waits::Locations(call));
        let Some((number, doing)) = found else { return };
        let number = *number;
        match ended {
            Ended::Answered(MasterResponse::Located(replicas)) => {
                doing.said_no.clear();
                doing.is_located = true;
                let mut lives = self.options.locations_live;
                if self.expiry.is_none() {
                    // Clients were not all started with the run.
                    lives = uniform(SimDuration::ZERO, lives, ctx.dice(FIRST_EXPIRY, 0).first());
                }
                self.expiry = Some(ctx.now().monotonic.after(lives));
                let is_made = !replicas.is_empty();
                self.tablets.insert(doing.request.tablet(), Locations::of(&replicas));
                if is_made { self.try_again(number, ctx) } else { self.pause(number, ctx) }
            }
            Ended::Answered(_) | Ended::Broken(_) | Ended::TimedOut => {
                self.leader = None;
                self.try_again(number, ctx);
            }
        }
    }

    fn on_tserver(&mut self, call: u32, ended: Ended<TabletResponse>, ctx: &mut Ctx<'_>) {
        let is_it = |doing: &Doing| matches!(doing.waits, Waits::Server(it, _) if it == call);
        let Some((number, doing)) = self.doing.iter_mut().find(|(_, doing)| is_it(doing)) else {
            return;
        };
        let (number, Waits::Server(_, server)) = (*number, doing.waits) else { return };
        let tablet = self.tablets.entry(doing.request.tablet()).or_default();
        match ended {
            Ended::Answered(TabletResponse::NotLeader) => doing.said_no.push(server),
            Ended::Answered(TabletResponse::NotFound) => *tablet = Locations::default(),
            Ended::Answered(response) => return self.ends(number, Done::Answered(response), ctx),
            Ended::Broken(was_sent) => {
                doing.may_be_done |= was_sent;
                tablet.failed(server);
            }
            Ended::TimedOut => return, // the operation has no time left either
        }
        self.pause(number, ctx);
    }

    fn hear(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((call, ended)) = self.tservers.ended() {
            self.on_tserver(call, ended, ctx);
        }
        while let Some((call, ended)) = self.masters.ended() {
            self.on_master(call, ended, ctx);
        }
    }

    /// What happened to a connection. `false`: it is not its own.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_own = self.tservers.on_connection(conn, event, ctx)
            || self.masters.on_connection(conn, event, ctx);
        self.hear(ctx);
        is_own
    }

    /// One of its timers went off.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind - self.options.base_kind {
            LIMIT => {
                if let Some(doing) = self.doing.get(&tag.arg) {
                    let mut may_be_done = doing.may_be_done;
                    if let Waits::Server(_, server) = doing.waits {
                        may_be_done = true;
                        let tablet = self.tablets.entry(doing.request.tablet()).or_default();
                        tablet.failed(server);
                    }
                    self.ends(tag.arg, Done::TimedOut(may_be_done), ctx);
                }
            }
            RETRY => self.try_again(tag.arg, ctx),
            SEARCH => self.search(ctx),
            _ => {
                let _is_own = self.tservers.on_timer(tag, ctx) || self.masters.on_timer(tag, ctx);
            }
        }
        self.hear(ctx);
    }

    /// What its timers are called.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind)? {
            LIMIT => Some("operation time-out"),
            RETRY => Some("client back-off"),
            SEARCH => Some("search for the leading master"),
            _ => self.tservers.tag_name(tag).or_else(|| self.masters.tag_name(tag)),
        }
    }
}
