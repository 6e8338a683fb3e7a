//! Catalog calls: what a coordinator asks of the catalogd.
//!
//! Here: repeated attempts, all at the catalogd that was active when the first was made; the
//! connections that are kept for the next call (`ClientCache`).
//! Never here: what is asked, what the catalogd does.
//! Modelled on: Impala `catalog-op-executor.cc`, `CatalogServiceConnection::DoRpcWithRetry`,
//! IMPALA-14228.
//! Left out: the shorter time-out of calls that load no table, and their own connections.

use std::collections::VecDeque;

use super::api::{CATALOG_SERVICE_PORT, CatalogMessage, CatalogService};
use super::call::{Called, Caller};
use super::files::Asked;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;

const AGAIN: u32 = 0x30;
const OVER: u32 = 0x31;

/// For whom it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum For {
    /// A client's statement that the catalogd carries out.
    Statement(Asked),
    /// An insert's partition. `ClientRequestState::UpdateCatalog` makes one attempt.
    Insert(Asked),
    /// A piece of metadata, by its number.
    Fetch(u64),
    /// The operator.
    Nobody,
}

/// A call that has ended, and its answer; none: all attempts have failed.
pub(super) type Ended = (For, CatalogMessage, Option<CatalogMessage>);

#[derive(Clone, Debug)]
struct Call {
    whom: For,
    message: CatalogMessage,
    caller: Caller<CatalogService>,
    attempts: u64,
}

/// All that a coordinator has under way.
#[derive(Clone, Debug)]
pub(super) struct CatalogCalls {
    attempts: u64,
    pause: SimDuration,
    /// How long an attempt may take.
    limit: SimDuration,
    under_way: OrdMap<u64, Call>,
    /// The oldest first. Nobody closes one because its catalogd is no longer active.
    idle: Vec<(ProcessId, Conn)>,
    last: u64,
    ended: VecDeque<Ended>,
}

impl CatalogCalls {
    pub(super) const fn new(attempts: u64, pause: SimDuration, limit: SimDuration) -> CatalogCalls {
        CatalogCalls {
            attempts,
            pause,
            limit,
            under_way: OrdMap::new(),
            idle: Vec::new(),
            last: 0,
            ended: VecDeque::new(),
        }
    }

    pub(super) fn call(
        &mut self,
        whom: For,
        message: CatalogMessage,
        catalogd: Option<ProcessId>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(catalogd) = catalogd else {
            return self.ended.push_back((whom, message, None));
        };
        self.last += 1;
        let caller = Caller::new(catalogd, CATALOG_SERVICE_PORT, Tag::with(OVER, self.last));
        self.under_way.insert(self.last, Call { whom, message, caller, attempts: 0 });
        self.attempt(self.last, ctx);
    }

    fn attempt(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(Call { caller, message, .. }) = self.under_way.get_mut(&number) else { return };
        if let Some(at) = self.idle.iter().position(|(to, _)| *to == caller.callee()) {
            caller.adopt(self.idle.remove(at).1);
        }
        caller.call(message.clone(), self.limit, ctx);
    }

    /// The next call that has ended.
    pub(super) fn ended(&mut self) -> Option<Ended> {
        self.ended.pop_front()
    }

    fn on_called(&mut self, number: u64, called: Called<CatalogMessage>, ctx: &mut Ctx<'_>) {
        let Some(mut call) = self.under_way.remove(&number) else { return };
        let answer = match called {
            Called::Answer(answer) => Some(answer),
            Called::Failed { .. } => {
                call.attempts += 1;
                if call.attempts < self.attempts && !matches!(call.whom, For::Insert(_)) {
                    self.under_way.insert(number, call);
                    ctx.arm(self.pause, Tag::with(AGAIN, number));
                    return;
                }
                None
            }
        };
        self.idle.extend(call.caller.release());
        self.ended.push_back((call.whom, call.message, answer));
    }

    /// `false`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if let Some(at) = self.idle.iter().position(|(_, idle)| *idle == conn) {
            match event {
                ConnEvent::Message(slot) => ctx.discard(slot),
                ConnEvent::Accepted { .. } | ConnEvent::Connected | ConnEvent::Drained => {}
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => {
                    self.idle.remove(at);
                }
            }
            return true;
        }
        let mut under_way = self.under_way.iter_mut();
        let Some((number, call)) = under_way.find(|(_, call)| call.caller.has(conn)) else {
            return false;
        };
        let number = *number;
        if let Some(called) = call.caller.on_connection(conn, event, ctx) {
            self.on_called(number, called, ctx);
        }
        true
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(&mut self, Tag { kind, arg }: Tag, ctx: &mut Ctx<'_>) -> bool {
        match (kind, self.under_way.get_mut(&arg)) {
            (AGAIN, _) => self.attempt(arg, ctx),
            (OVER, Some(call)) => {
                let called = call.caller.on_timeout(ctx);
                self.on_called(arg, called, ctx);
            }
            (OVER, None) => {}
            _ => return false,
        }
        true
    }

    pub(super) const fn tag_name(tag: Tag) -> Option<&'static str> {
        Some(match tag.kind {
            AGAIN => "catalogd retry",
            OVER => "catalogd time-out",
            _ => return None,
        })
    }
}
