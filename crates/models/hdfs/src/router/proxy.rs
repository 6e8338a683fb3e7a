//! Forwards client calls to NameNodes. A call occupies a handler until it is answered.
//!
//! Upstream: Hadoop `RouterRpcServer`, `RouterRpcClient.invokeMethod` (3.4.1).

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Gate, Port, Resource, Tag, Timer};
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::time::Monotonic;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{
    Attempt, CallId, CallOutcome, Completion, ConnectionKey, Incoming, IpcClient, IpcServer,
    LocalFailure, RemoteException, ServerAddress,
};

use super::membership::{Membership, Registration, State};
use super::metrics::Counters;
use super::options::Options;
use super::roles::{ACTIVE_CHANGED, NO_ACTIVE, ROUTER_PORT};
use super::{HANDLER, NAMENODE_CALLS, PERMIT, PERMIT_TIMEOUT};
use crate::api::client_namenode::{ClientNamenode, ClientResponse};
use crate::api::namenode_protocol::CLIENT_PORT;

/// Opens when a router leaves safe mode.
pub(super) const SERVING: Gate = Gate::named("router/serving");
const CALL_IDS: Purpose = Purpose::named("router/call-ids");
const OBSERVER_ORDER: Purpose = Purpose::named("router/observer-order");
const NOT_REGISTERED: RemoteException =
    RemoteException::Other("IOException: Cannot locate a registered namenode");

/// The router's state for one nameservice.
#[derive(Clone)]
struct Route {
    membership: Membership,
    permits: Option<Resource>,
    /// The highest state id in any response. All clients receive it.
    state_id: Option<u64>,
    last_call_to_active: Monotonic,
}

#[derive(Clone)]
struct Call {
    incoming: Incoming<ClientNamenode>,
    route: usize,
    permit_timer: Timer,
    permit: Option<Resource>,
    /// The NameNodes left to try. The first is being called.
    candidates: VecDeque<Registration>,
    sent_as: CallId,
    /// Retries on the current NameNode.
    retries: u64,
    has_failed_over: bool,
    all_unreachable: bool,
}

#[derive(Clone)]
pub(super) struct Proxy {
    options: Arc<Options>,
    pub(super) server: IpcServer<ClientNamenode>,
    pub(super) namenodes: IpcClient<ClientNamenode>,
    pub(super) counters: Counters,
    routes: Vec<Route>,
    calls: OrdMap<u64, Call>,
    last_call: u64,
    last_call_id: u64,
}

impl Proxy {
    pub(super) fn listen(options: &Arc<Options>, ctx: &mut Ctx<'_>) -> Proxy {
        let handlers = ctx.pool("router rpc handlers", options.handlers);
        let routes = options.nameservices.iter().map(|service| Route {
            membership: Membership::default(),
            permits: service.permits.map(|count| ctx.pool("router fairness permits", count)),
            state_id: None,
            last_call_to_active: Monotonic::default(),
        });
        Proxy {
            routes: routes.collect(),
            options: Arc::clone(options),
            server: IpcServer::listen((Port(ROUTER_PORT), options.backlog), handlers, HANDLER, ctx),
            namenodes: IpcClient::new(NAMENODE_CALLS),
            counters: Counters::default(),
            calls: OrdMap::new(),
            last_call: 0,
            last_call_id: ctx.random(CALL_IDS, ctx.starts().into()).first() >> 1,
        }
    }

    pub(super) fn reload(&mut self, records: &[Registration], ctx: &mut Ctx<'_>) {
        for (route, service) in self.routes.iter_mut().zip(&self.options.nameservices) {
            route.update(ctx, |view| *view = Membership::from_records(&service.namenodes, records));
        }
    }

    /// A router in safe mode still forwards reads, if it knows a NameNode.
    pub(super) fn on_handler(&mut self, tag: Tag, in_safe_mode: bool, ctx: &mut Ctx<'_>) {
        let Some(incoming) = self.server.on_granted(tag, ctx) else { return };
        let route = self.options.mount_table.get(&incoming.from).copied().unwrap_or_default();
        let Route { membership, permits, .. } = &self.routes[route];
        if in_safe_mode && (incoming.request.is_write() || membership.iter().next().is_none()) {
            self.counters.safe_mode += 1;
            ctx.log_error("StandbyException: the router is in safe mode");
            let response = (Err(RemoteException::Standby), None);
            self.server.reply_gated(incoming.reply_to, response, SERVING, ctx);
            return self.server.free_handler(ctx);
        }
        self.last_call += 1;
        let id = self.last_call;
        let call = self.calls.entry(id).or_insert(Call {
            incoming,
            route,
            permit_timer: Timer::NONE,
            permit: None,
            candidates: VecDeque::new(),
            sent_as: CallId::default(),
            retries: 0,
            has_failed_over: false,
            all_unreachable: true,
        });
        let Some(permits) = *permits else { return self.on_permit(id, ctx) };
        ctx.acquire(permits, Tag::with(PERMIT, id));
        call.permit_timer = ctx.arm(self.options.permit_timeout, Tag::with(PERMIT_TIMEOUT, id));
    }

    pub(super) fn on_permit_timeout(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let permits = self.calls.get(&id).and_then(|call| self.routes[call.route].permits);
        if permits.is_some_and(|permits| ctx.cancel_acquire(permits, Tag::with(PERMIT, id))) {
            self.counters.permit_rejected += 1;
            ctx.log_error("StandbyException: the router is overloaded for this nameservice");
            self.finish(id, Err(RemoteException::Standby), ctx);
        }
    }

    /// `getOrderedNamenodes`. Only reads may go to observers.
    pub(super) fn on_permit(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let call = self.calls.get_mut(&id).expect("the call is pending");
        let (route, now) = (&mut self.routes[call.route], ctx.now().monotonic);
        ctx.cancel(call.permit_timer);
        call.permit = route.permits;
        let is_eligible = self.options.nameservices[call.route].reads_from_observers
            && call.incoming.request.is_coordinated();
        let is_observer = |record: &Registration| record.state == State::Observer;
        let mut order = Vec::from_iter(route.membership.iter());
        if order.is_empty() {
            return self.finish(id, Err(NOT_REGISTERED), ctx);
        }
        if is_eligible
            && call.incoming.state_id.is_some()
            && now.since(route.last_call_to_active) <= self.options.state_id_refresh
        {
            order.sort_by_key(|record| !is_observer(record));
            let count = order.partition_point(is_observer).max(1);
            let first = below(ctx.random(OBSERVER_ORDER, id).first(), count as u64);
            order[..count].rotate_left(usize::try_from(first).expect("the index is in range"));
        } else {
            order.retain(|record| is_eligible || !is_observer(record));
            route.last_call_to_active = now;
        }
        call.candidates = order.into();
        self.counters.forwarded += 1;
        self.forward(id, ctx);
    }

    fn forward(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let call = self.calls.get_mut(&id).expect("the call is pending");
        let Some(target) = call.candidates.front() else {
            // A client fails over after the first exception, but gives up after the second.
            let error = match call.all_unreachable {
                false => RemoteException::Standby,
                true => RemoteException::Other("ConnectException: No namenode available"),
            };
            return self.finish(id, Err(error), ctx);
        };
        // The client id is always passed on, because it also represents the lease holder's name.
        // The offset keeps different clients' call ids apart on the shared connection.
        let Incoming { client, attempt, state_id, request, .. } = call.incoming;
        self.last_call_id += 1;
        let number = match self.options.nameservices[call.route].accepts_call_ids {
            true => client.0.wrapping_add(attempt.call.0.into()),
            false => self.last_call_id,
        };
        call.sent_as = CallId(u32::try_from(number & 0x7fff_ffff).expect("31 bits remain"));
        let server = ServerAddress { process: target.namenode, port: CLIENT_PORT };
        let key = ConnectionKey { server, user: 0, policy: self.options.call_policy };
        let header = (Attempt { call: call.sent_as, retry: 0 }, state_id);
        self.namenodes.repeat_as(client, key, header, request, ctx);
    }

    pub(super) fn on_completion(&mut self, done: Completion<ClientNamenode>, ctx: &mut Ctx<'_>) {
        let found = self.calls.iter_mut().find(|(_, call)| {
            call.sent_as == done.call
                && call.candidates.front().is_some_and(|first| first.namenode == done.server)
        });
        let (&id, call) = found.expect("the call is pending");
        let route = &mut self.routes[call.route];
        let is_observer = call.candidates[0].state == State::Observer;
        let (error, is_unreachable) = match done.outcome {
            CallOutcome::Reply(response) => {
                route.state_id = route.state_id.max(done.state_id);
                if call.has_failed_over && !is_observer {
                    route.update(ctx, |view| view.set_state(done.server, State::Active));
                }
                return self.finish(id, Ok(response), ctx);
            }
            CallOutcome::Remote(error) => (error, false),
            CallOutcome::Failed(failure) => {
                ctx.log_call_error(done.server, "IOException: no response from the NameNode");
                let is_timeout = matches!(
                    failure,
                    LocalFailure::SocketTimeout | LocalFailure::ConnectionTimedOut
                );
                (RemoteException::Standby, !is_timeout)
            }
        };
        let should_move_on =
            matches!(error, RemoteException::Standby | RemoteException::ObserverRetryOnActive);
        // `isClusterUnAvailable`: with no active in the cache, only one NameNode is tried.
        let lacks_active = !is_observer && route.membership.active().is_none();
        let should_retry = match lacks_active {
            true => call.retries == 0,
            false => {
                error == RemoteException::Retriable && call.retries <= self.options.retries_max
            }
        };
        if should_retry {
            call.retries += 1;
            self.counters.retries += 1;
        } else if lacks_active {
            if mutation!("router/no-cache-rotation", should_move_on, false) {
                route.membership.rotate(done.server);
            }
            self.counters.no_namenodes += 1;
            ctx.log_error("NoNamenodesAvailableException");
            return self.finish(id, Err(RemoteException::Retriable), ctx);
        } else if should_move_on {
            self.counters.unreachable += u64::from(is_unreachable);
            self.counters.standby += u64::from(!is_unreachable);
            if is_observer && is_unreachable {
                route.membership.set_state(done.server, State::Unavailable);
            } else {
                call.has_failed_over = true;
            }
            call.all_unreachable &= is_unreachable;
            call.candidates.pop_front();
            call.retries = 0;
        } else {
            return self.finish(id, Err(error), ctx);
        }
        self.forward(id, ctx);
    }

    fn finish(
        &mut self,
        id: u64,
        result: Result<ClientResponse, RemoteException>,
        ctx: &mut Ctx<'_>,
    ) {
        let call = self.calls.remove(&id).expect("the call is pending");
        let response = (result, self.routes[call.route].state_id);
        self.server.reply_gated(call.incoming.reply_to, response, SERVING, ctx);
        call.permit.into_iter().for_each(|permit| ctx.release(permit));
        self.server.free_handler(ctx);
    }
}

impl Route {
    /// Changes the cached view, and records a change of the preferred NameNode.
    fn update(&mut self, ctx: &mut Ctx<'_>, change: impl FnOnce(&mut Membership)) {
        let before = self.membership.active();
        change(&mut self.membership);
        let after = self.membership.active();
        if let Some(namenode) = after.or(before).filter(|_| before != after) {
            let name = if after.is_some() { ACTIVE_CHANGED } else { NO_ACTIVE }.event_name();
            ctx.record(HistoryEvent::Noted { name, fields: [namenode.0.into(), 0, 0, 0] });
        }
    }
}
