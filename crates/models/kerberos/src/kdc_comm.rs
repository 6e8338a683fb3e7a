//! Sends a request to one KDC after another: the JDK's `sun.security.krb5.KdcComm`, with the
//! default `krb5.kdc.bad.policy` of `tryLast`.
//!
//! A connection stands for a UDP exchange. A closed port is noticed at once, and any other loss
//! only by the timeout. Each attempt resolves the KDC's name again (`NetClient`).

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Port, SimDuration, Tag, Timer};
use hadr_core::model::{Placed, Population};

use crate::error::AuthError;
use crate::system::KDC;
use crate::ticket::Ticket;
use crate::wire::Kerberos;
use crate::{events, keys};

pub(crate) const TIMEOUT_NAME: &str = "kdc_timeout";
/// The assumed time of a lookup that finds no such name.
const FAILED_LOOKUP: SimDuration = SimDuration::from_millis(1);

/// A host's `krb5.conf`.
#[derive(Clone, Debug)]
pub(crate) struct Krb5Conf {
    pub(crate) kdcs: Arc<[ProcessId]>,
    timeout: SimDuration,
    attempts: u64,
    pub(crate) lifetime: SimDuration,
    pub(crate) skew: SimDuration,
}

impl Krb5Conf {
    pub(crate) fn read(config: &Config, host: &Placed, population: &Population) -> Krb5Conf {
        let mut kdcs = listed_kdcs(config, population).unwrap_or_default();
        if kdcs.is_empty() {
            kdcs.extend(population.of_role(KDC));
            kdcs.sort_by_key(|kdc| (kdc.group != host.group, kdc.region != host.region));
        }
        Krb5Conf {
            kdcs: kdcs.iter().map(|kdc| kdc.process).collect(),
            timeout: config.get(keys::KDC_TIMEOUT),
            attempts: config.get(keys::MAX_RETRIES),
            lifetime: config.get(keys::TICKET_LIFETIME).min(config.get(keys::MAX_LIFE)),
            skew: config.get(keys::CLOCKSKEW),
        }
    }
}

pub(crate) fn listed_kdcs<'a>(
    config: &Config,
    population: &'a Population,
) -> Result<Vec<&'a Placed>, String> {
    let find = |name: &str| {
        let found = population.of_role(KDC).find(|kdc| kdc.name == name);
        found.ok_or_else(|| format!("kdc: {name:?} is not a KDC; list process names, such as kdc1"))
    };
    config.get(keys::KDC).split([',', ' ']).filter(|name| !name.is_empty()).map(find).collect()
}

pub(crate) const fn ticket_of(response: Option<&Kerberos>) -> Result<Ticket, AuthError> {
    if let Some(Kerberos::Reply(result)) = response {
        *result
    } else {
        Err(AuthError::KdcUnreachable)
    }
}

#[derive(Clone)]
struct Exchange {
    request: Kerberos,
    /// The KDC being tried, and those after it.
    kdcs: VecDeque<ProcessId>,
    attempts: u64,
}

#[derive(Clone)]
pub(crate) struct KdcComm {
    pub(crate) conf: Krb5Conf,
    port: Port,
    timer_kind: u32,
    /// `KdcAccessibility`: the KDCs whose last exchange failed.
    bad: OrdSet<ProcessId>,
    /// An attempt has no connection if the KDC's name is unknown.
    pending: OrdMap<u64, (Exchange, Option<Conn>, Timer)>,
    ended: VecDeque<(u64, Option<Kerberos>)>,
}

impl KdcComm {
    pub(crate) fn new(conf: Krb5Conf, port: Port, timer_kind: u32) -> KdcComm {
        KdcComm {
            conf,
            port,
            timer_kind,
            bad: OrdSet::new(),
            pending: OrdMap::new(),
            ended: VecDeque::new(),
        }
    }

    /// Behaves like a new JVM from the next request on.
    pub(crate) fn forget_failures(&mut self) {
        self.bad.clear();
    }

    /// Starts an exchange. No other with this `id` may be in flight.
    pub(crate) fn send(&mut self, id: u64, request: Kerberos, ctx: &mut Ctx<'_>) {
        let mut kdcs = self.conf.kdcs.to_vec();
        kdcs.sort_by_key(|kdc| self.bad.contains(kdc));
        self.attempt(id, Exchange { request, kdcs: kdcs.into(), attempts: 0 }, ctx);
    }

    /// The id of a finished exchange, and the response if any KDC gave one.
    pub(crate) fn poll(&mut self) -> Option<(u64, Option<Kerberos>)> {
        self.ended.pop_front()
    }

    fn attempt(&mut self, id: u64, mut exchange: Exchange, ctx: &mut Ctx<'_>) {
        let Some(kdc) = exchange.kdcs.front() else { return self.ended.push_back((id, None)) };
        let conn = ctx.resolve_host(*kdc).then(|| ctx.connect::<Kerberos>(*kdc, self.port));
        if let Some(conn) = conn {
            ctx.send::<Kerberos>(conn, exchange.request.clone());
        }
        exchange.attempts += 1;
        let wait = if conn.is_some() { self.conf.timeout } else { FAILED_LOOKUP };
        let timer = ctx.arm(wait, Tag::with(self.timer_kind, id));
        self.pending.insert(id, (exchange, conn, timer));
    }

    fn end_attempt(&mut self, id: u64, ctx: &mut Ctx<'_>) -> Exchange {
        let (exchange, conn, timer) = self.pending.remove(&id).expect("the exchange is in flight");
        ctx.cancel(timer);
        conn.into_iter().for_each(|conn| ctx.abort(conn));
        exchange
    }

    fn on_failure(&mut self, id: u64, is_timeout: bool, ctx: &mut Ctx<'_>) {
        let is_resolved = self.pending[&id].1.is_some();
        let mut exchange = self.end_attempt(id, ctx);
        if (!is_timeout || !is_resolved || self.conf.attempts <= exchange.attempts)
            && let Some(kdc) = exchange.kdcs.pop_front()
        {
            exchange.attempts = 0;
            if is_resolved {
                let error = if is_timeout { "Receive timed out" } else { "Port unreachable" };
                ctx.log_call_error(kdc, error);
            }
            if self.bad.insert(kdc) {
                events::record(events::KDC_SKIPPED, &[kdc.0.into()], ctx);
            }
        }
        self.attempt(id, exchange, ctx);
    }

    /// Returns whether the input belongs to an exchange.
    pub(crate) fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        if let Input::Timer(tag) = input
            && tag.kind == self.timer_kind
        {
            self.on_failure(tag.arg, true, ctx);
            return true;
        }
        let Input::Connection(conn, event) = input else { return false };
        let Some((&id, _)) = self.pending.iter().find(|(_, (_, own, _))| *own == Some(conn)) else {
            return false;
        };
        if let ConnEvent::Message(slot) = event {
            self.ended.push_back((id, Some(ctx.take::<Kerberos>(slot))));
            let exchange = self.end_attempt(id, ctx);
            self.bad.remove(&exchange.kdcs[0]);
        } else if event == ConnEvent::Refused {
            self.on_failure(id, false, ctx);
        }
        true
    }
}
