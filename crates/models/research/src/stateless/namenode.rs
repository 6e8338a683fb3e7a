//! The stateless NameNode process: an RPC server in front of an etcd client. It uses no disk.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::process::Resource;
use hadr_core::engine::{
    Conn, ConnEvent, Ctx, Gate, Input, Port, Process, SimDuration, Tag, Timer,
};
use hadr_core::history::{HistoryEvent, Position, Role, Term};
use hadr_core::model::{Build, Placed};
use hadr_core::rpc::hadoop_ipc::{Incoming, IpcServer, RemoteException, ReplyTo};
use hadr_core::rpc::retry::MethodClass;
use hadr_etcd::api::{Etcd, Reply, Request, Response, is_disconnect};
use hadr_etcd::client_lib::{Client, Policy};
use hadr_etcd::system::record;
use hadr_hdfs::api::client_namenode::ClientNamenode;
use hadr_hdfs::api::namenode_protocol::CLIENT_PORT;

use super::action_checks;
use super::operation::{Namespace, Operation, Step};
use super::options::Options;
use super::schema::{CallResult, call_record};
use super::system::{COMMITTED, COMMITTING, LOST_STORE, REACHED_STORE};

const JVM_START: u32 = 1;
const HANDLER: u32 = 2;
const STORE_TIMEOUT: u32 = 3;
const ETCD_TIMERS: u32 = 0x10;

const SERVING: Gate = Gate::named("stateless/serving");

#[derive(Clone)]
struct StatelessNameNode {
    options: Arc<Options>,
    /// `None` while the JVM starts.
    server: Option<Server>,
}

pub(super) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let options = Arc::new(Options::read(build, placed)?);
    Ok(Box::new(StatelessNameNode { options, server: None }))
}

#[derive(Clone)]
struct Call {
    incoming: Incoming<ClientNamenode>,
    operation: Operation,
    timeout: Timer,
}

/// The purpose of a request to etcd.
#[derive(Clone)]
enum Token {
    Probe,
    Call(u64),
}

#[derive(Clone)]
struct Server {
    options: Arc<Options>,
    rpc: IpcServer<ClientNamenode>,
    handlers: Resource,
    connections: OrdSet<Conn>,
    store: Client<Etcd, Token>,
    namespace: Namespace,
    is_serving: bool,
    /// Numbers the periods of service for the history. The protocol has no epochs.
    term: Term,
    calls: OrdMap<u64, Call>,
    last_call: u64,
    retry_cache_hits: u64,
}

impl Server {
    fn start(options: Arc<Options>, ctx: &mut Ctx<'_>) -> Server {
        let handlers = ctx.pool("namenode handlers", options.handlers);
        let rpc = IpcServer::listen((Port(CLIENT_PORT), options.backlog), handlers, HANDLER, ctx);
        let store = Client::new(Policy::Etcd, &options.members, ETCD_TIMERS);
        let mut server = Server {
            rpc: rpc.with_limits(options.limits),
            handlers,
            connections: OrdSet::new(),
            store: store.hedging(options.request_timeout),
            namespace: Namespace::new(options.root, options.rules),
            is_serving: false,
            term: Term(u64::from(ctx.starts()) << 32),
            calls: OrdMap::new(),
            last_call: 0,
            retry_cache_hits: 0,
            options,
        };
        server.store.on_input(Input::Started, ctx);
        server.probe(ctx);
        server
    }

    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            _ if self.store.on_input(input, ctx) => {}
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Granted(tag) => {
                if let Some(incoming) = self.rpc.on_granted(tag, ctx) {
                    self.on_call(incoming, ctx);
                    // The response is deferred, as it is with an asynchronous edit log.
                    self.rpc.free_handler(ctx);
                }
            }
            Input::Timer(Tag { kind: STORE_TIMEOUT, arg }) if self.calls.contains_key(&arg) => {
                self.stop_serving(ctx);
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Started | Input::Timer(_) | Input::Disk(..) | Input::Flow(..) => {}
        }
        while let Some((token, reply)) = self.store.poll() {
            match token {
                Token::Probe if reply.is_ok() => self.start_serving(ctx),
                Token::Probe => self.probe(ctx),
                Token::Call(id) => self.on_store_reply(id, reply, ctx),
            }
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let is_known = self.rpc.on_connection(conn, event, ctx);
        if is_disconnect(event) {
            self.connections.remove(&conn);
        } else if let ConnEvent::Message(slot) = event {
            if is_known {
                self.connections.insert(conn);
            } else {
                ctx.discard(slot);
            }
        }
    }

    fn probe(&mut self, ctx: &mut Ctx<'_>) {
        self.store.call(Token::Probe, Request::Health, Some(self.options.store_timeout), ctx);
    }

    fn start_serving(&mut self, ctx: &mut Ctx<'_>) {
        self.is_serving = true;
        self.term.0 += 1;
        let (resource, term) = (self.options.endpoint, self.term);
        ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Active, term });
        ctx.tracepoint(REACHED_STORE.tracepoint());
        ctx.open_gate(SERVING);
    }

    /// Sends the clients to another NameNode by closing their connections. An exception would tell
    /// them that their calls had no effect, but a transaction in flight may still commit.
    fn stop_serving(&mut self, ctx: &mut Ctx<'_>) {
        self.is_serving = false;
        record(LOST_STORE, [self.options.store_timeout.as_nanos()], ctx);
        let (resource, term) = (self.options.endpoint, self.term);
        ctx.record(HistoryEvent::RoleLost { resource, role: Role::Active, term });
        for call in std::mem::take(&mut self.calls).into_values() {
            ctx.cancel(call.timeout);
        }
        for conn in std::mem::take(&mut self.connections) {
            self.rpc.on_connection(conn, ConnEvent::Closed, ctx);
            ctx.close(conn);
        }
        self.namespace = Namespace::new(self.options.root, self.options.rules);
        self.probe(ctx);
    }

    fn on_call(&mut self, incoming: Incoming<ClientNamenode>, ctx: &mut Ctx<'_>) {
        let Incoming { reply_to, client, attempt, request, .. } = incoming;
        if !self.is_serving {
            ctx.log_error("no contact with etcd");
            return self.reply(reply_to, Err(RemoteException::Standby), ctx);
        }
        ctx.work(if request.is_write() { self.options.write_work } else { self.options.read_work });
        let mut operation = match Operation::new(request, call_record(client, attempt.call)) {
            Ok(operation) => operation,
            Err(result) => return self.reply(reply_to, result, ctx),
        };
        let step = operation.begin(&self.namespace);
        self.last_call += 1;
        let timeout = ctx.arm(self.options.store_timeout, Tag::with(STORE_TIMEOUT, self.last_call));
        self.calls.insert(self.last_call, Call { incoming, operation, timeout });
        self.execute(self.last_call, step, ctx);
    }

    fn on_store_reply(&mut self, id: u64, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(Call { incoming, operation, .. }) = self.calls.get_mut(&id) else { return };
        let Ok(response) = reply else { return self.stop_serving(ctx) };
        let step = operation.on_response(&response, &mut self.namespace);
        if incoming.request.is_write() && matches!(step, Step::Reply(..)) {
            let record = call_record(incoming.client, incoming.attempt.call);
            ctx.check(action_checks::may_answer_write(&response, record));
            self.retry_cache_hits += u64::from(matches!(response, Response::Conflict(_)));
        }
        self.execute(id, step, ctx);
    }

    fn execute(&mut self, id: u64, step: Step, ctx: &mut Ctx<'_>) {
        match step {
            Step::Send(request) => {
                ctx.check(action_checks::may_send(&request));
                if matches!(request, Request::Txn(_)) {
                    ctx.tracepoint(const { COMMITTING.tracepoint() });
                }
                let timeout = Some(self.options.store_timeout);
                self.store.call(Token::Call(id), request, timeout, ctx);
            }
            Step::Reply(result, revision) => {
                let call = self.calls.remove(&id).expect("the call is pending");
                ctx.cancel(call.timeout);
                if let Some(revision) = revision {
                    self.record_commit(&call.incoming, revision, ctx);
                }
                self.reply(call.incoming.reply_to, result, ctx);
            }
        }
    }

    fn record_commit(&self, call: &Incoming<ClientNamenode>, revision: u64, ctx: &mut Ctx<'_>) {
        if call.request.class() == MethodClass::AtMostOnce {
            ctx.record(HistoryEvent::Executed {
                resource: self.options.namespace,
                position: Position(revision),
                client: call.client.0,
                request: call.attempt.call.0.into(),
            });
        }
        ctx.tracepoint(const { COMMITTED.tracepoint() });
    }

    fn reply(&self, to: ReplyTo, result: CallResult, ctx: &mut Ctx<'_>) {
        self.rpc.reply_gated(to, (result, None), SERVING, ctx);
    }
}

impl Process for StatelessNameNode {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (&mut self.server, input) {
            (Some(server), _) => server.step(input, ctx),
            (None, Input::Started) => {
                ctx.arm(self.options.jvm_start, Tag::new(JVM_START));
            }
            (None, Input::Admin(slot)) => ctx.discard(slot),
            (None, _) => self.server = Some(Server::start(Arc::clone(&self.options), ctx)),
        }
    }

    fn teardown(&self) -> SimDuration {
        self.options.kill_teardown
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            JVM_START => "JVM start",
            STORE_TIMEOUT => "store timeout",
            _ => hadr_etcd::client_lib::timer_name(ETCD_TIMERS, tag).unwrap_or("handler"),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        const STATES: &str = "0 initializing, 1 active, 2 standby, 3 observer";
        const RPC: &str = "NameNode/RpcActivityForPort8020";
        const CACHE: &str = "NameNode/RetryCache.NameNodeRetryCache";
        let is_serving = self.server.as_ref().is_some_and(|server| server.is_serving);
        let state = Metric::gauge("NameNode/NameNode", "NameNodeState", STATES);
        scrape.add(state.plotted(), is_serving);
        let Some(server) = &self.server else { return };
        let queue = Metric::gauge(RPC, "CallQueueLength", "Calls waiting for a handler");
        scrape.add(queue.plotted(), scrape.waiting(server.handlers));
        let hits = Metric::counter(CACHE, "CacheHit", "Retried calls found in the retry cache");
        scrape.add(hits, server.retry_cache_hits);
    }
}
