//! kube-apiserver: passes reads and writes to etcd, and serves watches from a cache.
//!
//! Follows `k8s.io/apiserver/pkg/storage` (`etcd3`, `cacher` and `storagebackend/factory`).

mod metrics;

use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag, Timer};
use hadr_core::model::{Build, Placed};
use hadr_core::mutation;
use hadr_etcd::api::{
    Caller, Error, Etcd, Http2, Key, Reply, Request, Response, Service, is_disconnect,
};
use hadr_etcd::client_lib::{Client, Policy, TIMER_KINDS};
use hadr_etcd::store::Store;
use hadr_etcd::system::{endpoints, record};
use metrics::{RequestCounts, Verb};

use crate::api::KubeApi;
use crate::back_off::BackOff;
use crate::events::START_FAILED;
use crate::keys;
use crate::objects::{CONFIG_MAPS, LEADER_LEASES, NODE_LEASES, STATEFUL_SETS};

const START: u32 = 1;
const REWATCH: u32 = 2;
const DIAL: u32 = 3;
const POST_START: u32 = 4;
const RESTART: u32 = 5;

/// `dialTimeout` in `storagebackend/factory/etcd3.go`.
const DIAL_TIMEOUT: SimDuration = SimDuration::from_secs(20);
/// The post-start hook that repairs service addresses must read etcd within this time.
const POST_START_TIMEOUT: SimDuration = SimDuration::from_secs(60);
/// `requestTimeoutUpperBound`
const WRITE_TIMEOUT_MAX: SimDuration = SimDuration::from_secs(34);
const REWATCH_DELAY: SimDuration = SimDuration::from_secs(1);
/// `--etcd-readycheck-timeout`
const READY_TIMEOUT: SimDuration = SimDuration::from_secs(2);

#[derive(Clone, Copy, Debug)]
enum Token {
    Start,
    Watch,
    Request(Caller, Verb),
}

#[derive(Clone)]
struct ApiServer {
    /// Upstream has a client for each resource. See [`client_for`].
    clients: [Client<Etcd, Token>; 4],
    cache: Store,
    timeout: SimDuration,
    start: SimDuration,
    /// Limits the current step of the start.
    start_timer: Timer,
    is_dialling: bool,
    /// `None` unless it is a static pod. Control-plane hosts have no simulated kubelet, so the
    /// process waits out that kubelet's delay itself, without listening.
    back_off: Option<BackOff>,
    requests: RequestCounts,
}

pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let members = endpoints(&placed.config.get(keys::ETCD_SERVERS), placed, build.population)?;
    Ok(Box::new(ApiServer {
        clients: [1, 2, 3, 4].map(|nth| Client::new(Policy::Etcd, &members, nth * TIMER_KINDS)),
        cache: Store::default(),
        timeout: placed.config.get(keys::REQUEST_TIMEOUT),
        start: placed.config.get(keys::COMPONENT_START),
        start_timer: Timer::NONE,
        is_dialling: false,
        back_off: placed.config.get(keys::IS_STATIC_POD).then(BackOff::default),
        requests: RequestCounts::new(),
    }))
}

/// Health checks, leases and ConfigMaps each go round the members independently of other requests.
fn client_for(request: &Request) -> usize {
    let prefix = match request {
        Request::Health => return 0,
        Request::Range(range) | Request::Page(range, _) | Request::Watch(range, _) => {
            range.end().prefix
        }
        Request::Txn(txn) => txn.writes.first().map_or(0, |(key, _)| key.prefix),
    };
    match prefix {
        NODE_LEASES | LEADER_LEASES => 1,
        CONFIG_MAPS => 2,
        _ => 3,
    }
}

impl ApiServer {
    fn connect(&mut self, ctx: &mut Ctx<'_>) {
        for client in &mut self.clients {
            client.on_input(Input::Started, ctx);
        }
        self.call(Token::Start, Request::Health, ctx);
        (self.is_dialling, self.start_timer) = (true, ctx.arm(DIAL_TIMEOUT, Tag::new(DIAL)));
    }

    /// A server that has started outlives etcd, but one that has not gives up.
    fn fail_start(&mut self, ctx: &mut Ctx<'_>) {
        let was_connected = !std::mem::take(&mut self.is_dialling);
        record(START_FAILED, [was_connected.into()], ctx);
        let Some(back_off) = &mut self.back_off else { return ctx.exit("etcd is unavailable") };
        self.clients.iter_mut().for_each(|client| client.close(ctx));
        let delay = back_off.on_exit(ctx.me(), ctx);
        ctx.arm(delay, Tag::new(RESTART));
    }

    fn call(&mut self, token: Token, request: Request, ctx: &mut Ctx<'_>) {
        let timeout = match request {
            Request::Health => Some(READY_TIMEOUT),
            Request::Range(_) | Request::Page(..) => Some(self.timeout),
            Request::Txn(_) => Some(self.timeout.min(WRITE_TIMEOUT_MAX)),
            Request::Watch(..) => None,
        };
        self.clients[client_for(&request)].call(token, request, timeout, ctx);
    }

    fn watch(&mut self, ctx: &mut Ctx<'_>) {
        let range = Key::prefixes(NODE_LEASES, STATEFUL_SETS);
        self.call(Token::Watch, Request::Watch(range, self.cache.revision()), ctx);
    }

    fn on_request(&mut self, caller: Caller, mut request: Request, ctx: &mut Ctx<'_>) {
        if let Request::Watch(range, after) = request {
            return self.cache.watch::<KubeApi>(caller, range, after, ctx);
        }
        // The cache may lag, so a read without a `resourceVersion` must go to etcd.
        if let Request::Range(range) = &request
            && mutation!("kubernetes/read-from-watch-cache")
        {
            return caller.reply::<KubeApi>(Ok(self.cache.range(range.clone(), usize::MAX)), ctx);
        }
        if let Request::Txn(txn) = &mut request
            && mutation!("kubernetes/ignore-preconditions")
        {
            std::sync::Arc::make_mut(txn).compare.clear();
        }
        let verb = self.requests.on_request(&request);
        self.call(Token::Request(caller, verb), request, ctx);
    }

    fn on_reply(&mut self, token: Token, reply: Reply, ctx: &mut Ctx<'_>) {
        match (token, reply) {
            (Token::Start, Ok(_)) => {
                ctx.cancel(self.start_timer);
                self.watch(ctx);
                ctx.listen::<Http2<KubeApi>>(KubeApi::PORT);
                ctx.open_gate(KubeApi::GATE);
            }
            (Token::Start, Err(_)) => self.call(Token::Start, Request::Health, ctx),
            (Token::Watch, Ok(Response::Events(changes))) => {
                self.cache.apply::<KubeApi>(changes, ctx)
            }
            // The etcd client resumes the watch on another member.
            (Token::Watch, Err(Error::ConnectionLost)) => self.watch(ctx),
            (Token::Watch, _) => {
                self.cache.cancel_watches::<KubeApi>(ctx);
                ctx.arm(REWATCH_DELAY, Tag::new(REWATCH));
            }
            (Token::Request(caller, verb), reply) => {
                self.requests.on_reply(verb, &reply);
                caller.reply::<KubeApi>(reply, ctx);
            }
        }
    }
}

impl Process for ApiServer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(self.start, Tag::new(START));
            }
            _ if self.clients.iter_mut().any(|client| client.on_input(input, ctx)) => {}
            Input::Timer(Tag { kind: START, .. }) => self.connect(ctx),
            Input::Timer(Tag { kind: DIAL | POST_START, .. }) => self.fail_start(ctx),
            Input::Timer(Tag { kind: RESTART, .. }) => {
                self.back_off.iter_mut().for_each(|back_off| back_off.on_restart(ctx));
                ctx.arm(self.start, Tag::new(START));
            }
            Input::Timer(_) => self.watch(ctx),
            Input::Connection(conn, event) if is_disconnect(event) => {
                self.cache.on_disconnect(conn)
            }
            Input::Connection(conn, event) => {
                if let Some((caller, request)) = Caller::receive::<KubeApi>(conn, event, ctx) {
                    self.on_request(caller, request, ctx);
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        if self.is_dialling && self.clients[client_for(&Request::Health)].is_connected() {
            self.is_dialling = false;
            ctx.rearm(&mut self.start_timer, POST_START_TIMEOUT, Tag::new(POST_START));
        }
        while let Some((token, reply)) = self.clients.iter_mut().find_map(Client::poll) {
            self.on_reply(token, reply, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "API server start",
            DIAL => "etcd dial timeout",
            POST_START => "post-start hook timeout",
            RESTART => "CrashLoopBackOff",
            REWATCH => "watch cache retry",
            _ => self.clients.iter().find_map(|client| client.tag_name(tag)).unwrap_or("timer"),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.requests.export(scrape);
    }
}
