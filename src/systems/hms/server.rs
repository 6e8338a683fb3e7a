//! Server: a Metastore, a thread for each connection.
//!
//! Here: its start, its port, who gets which answer.
//! Never here: what a call does (`handler`), what it does by itself (`housekeeping`).
//! Modelled on: Hive 4.0.1 `HiveMetaStore`, `TThreadPoolServer`.
//! Left out: `metastore.server.max.threads`, delegation tokens, the second pool of `TxnHandler`,
//! `CachedStore`.

use std::sync::Arc;

use super::api::{HMS_PORT, HmsRequest, HmsResponse, ThriftHiveMetastore, TxnRequest};
use super::handler::{Handler, HmsOptions};
use super::housekeeping::{Duty, HouseOptions, Housekeeping};
use super::warehouse::Warehouse;
use crate::clients::metastore::wire::HmsMessage;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::systems::hdfs::api::DfsClient;

/// `signalOtherThreadsToStart` looks so often whether the port is open.
const THREADS_AFTER: SimDuration = SimDuration::from_secs(1);

const THREADS: u32 = 0;
const START: u32 = 1;
/// The first tag kind of its housekeeping.
pub(super) const HOUSE: u32 = 2;
/// The first tag kind of its handler.
pub(super) const HANDLER: u32 = HOUSE + Housekeeping::TIMER_KINDS;

/// `HikariPool.checkFailFast` sleeps so long before it gives up.
const FAIL_FAST_PAUSE: SimDuration = SimDuration::from_secs(1);

/// Whom a call is for.
#[derive(Clone, Copy, Debug)]
enum Caller {
    /// A connection, and the number of the call on it.
    Client(Conn, u32),
    Itself(Duty),
}

/// A call that waits for its directory: its connection, its number there, what it wants.
type Waiting = (Conn, u32, HmsRequest);

/// A Metastore.
#[derive(Clone)]
pub(super) struct Metastore {
    options: Arc<HmsOptions>,
    start: SimDuration,
    house: Option<Housekeeping>,
    handler: Option<Handler<Caller>>,
    /// How often it has not reached its database at its start.
    failures: u64,
    is_open: bool,
    /// None: the design has no HDFS.
    warehouse: Option<Warehouse<Waiting>>,
}

impl Metastore {
    /// The blueprint of a Metastore, which takes so long to start.
    pub(super) fn new(
        options: HmsOptions,
        house: Option<HouseOptions>,
        warehouse: Option<Warehouse<Waiting>>,
        start: SimDuration,
    ) -> Metastore {
        Metastore {
            options: Arc::new(options),
            start,
            house: house.map(Housekeeping::new),
            handler: None,
            failures: 0,
            is_open: false,
            warehouse,
        }
    }

    fn hdfs(&mut self) -> Option<&mut DfsClient> {
        self.warehouse.as_mut().map(|warehouse| &mut warehouse.hdfs)
    }

    /// `HMSHandler.init` comes before the port; `PersistenceManagerProvider.retry` makes a pool
    /// for each attempt. Who sets a cluster up has seen to the order.
    fn open(&mut self, ctx: &mut Ctx<'_>) {
        let Some(handler) = self.handler.as_ref().filter(|_| !self.is_open) else { return };
        match if ctx.starts() == 1 { Some(true) } else { handler.has_started() } {
            Some(true) => {
                self.is_open = true;
                self.hdfs().into_iter().for_each(|hdfs| hdfs.start(ctx));
                ctx.listen::<ThriftHiveMetastore>(HMS_PORT);
                ctx.arm(THREADS_AFTER, Tag::new(THREADS));
            }
            Some(false) if self.failures + 1 < self.options.retry_attempts => {
                (self.failures, self.handler) = (self.failures + 1, None);
                ctx.arm(FAIL_FAST_PAUSE, Tag::new(START));
            }
            Some(false) => ctx.exit("could not connect to the database at start-up"),
            None => {}
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if self.hdfs().is_some_and(|hdfs| hdfs.on_connection(conn, event, ctx)) {
            return;
        }
        let Some(handler) = &mut self.handler else { return };
        if !handler.on_connection(conn, event, ctx)
            && let ConnEvent::Message(slot) = event
        {
            if !ctx.is::<ThriftHiveMetastore>(slot) {
                ctx.discard(slot); // of a database or a NameNode that was given up
            } else if let HmsMessage::Call(number, request) = ctx.take::<ThriftHiveMetastore>(slot)
            {
                match (
                    mutation!("hms/no-table-directory", self.warehouse.as_mut(), None),
                    request.makes(),
                ) {
                    (Some(warehouse), Some(_)) => {
                        warehouse.mkdirs((conn, number, request), ctx);
                    }
                    _ => handler.call(Caller::Client(conn, number), Some(conn), request, ctx),
                }
            }
        }
    }

    /// Tables that have their directory get their row.
    fn leave_warehouse(&mut self, ctx: &mut Ctx<'_>) {
        let (Some(warehouse), Some(handler)) = (&mut self.warehouse, &mut self.handler) else {
            return;
        };
        while let Some(((conn, number, request), has_directory)) = warehouse.ended(ctx) {
            if has_directory {
                handler.call(Caller::Client(conn, number), Some(conn), request, ctx);
            } else {
                let refusal = HmsMessage::Reply(number, HmsResponse::MetaException);
                ctx.send::<ThriftHiveMetastore>(conn, refusal);
            }
        }
    }

    /// What it asks itself for.
    fn call(&mut self, call: Option<(Duty, TxnRequest)>, ctx: &mut Ctx<'_>) {
        if let (Some((duty, request)), Some(handler)) = (call, &mut self.handler) {
            handler.call(Caller::Itself(duty), None, HmsRequest::Txn(request), ctx);
        }
    }

    /// Whatever is done is told, and whoever can go on does.
    fn answer(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(handler) = &mut self.handler {
            match handler.answered() {
                Some((Caller::Client(conn, number), response)) => {
                    ctx.send::<ThriftHiveMetastore>(conn, HmsMessage::Reply(number, response));
                }
                Some((Caller::Itself(duty), response)) => {
                    let house = self.house.as_mut();
                    let call = house.and_then(|house| house.on_answer(duty, &response, ctx));
                    self.call(call, ctx);
                }
                None if handler.goes_on(ctx) => {}
                None => return,
            }
        }
    }
}

impl Process for Metastore {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.handler) {
            (Input::Started, _) => {
                ctx.arm(self.start, Tag::new(START));
            }
            (Input::Timer(Tag { kind: START, .. }), _) => {
                let mut handler = Handler::new(Arc::clone(&self.options));
                handler.start(ctx);
                self.handler = Some(handler);
            }
            (Input::Timer(Tag { kind: THREADS, .. }), _) => {
                let call = self.house.as_mut().and_then(|house| house.start(ctx));
                self.call(call, ctx);
            }
            (Input::Admin(slot), _) => ctx.discard(slot), // it takes no commands
            (Input::Connection(conn, event), Some(_)) => self.on_connection(conn, event, ctx),
            (Input::Timer(tag), Some(_)) if tag.kind < HANDLER => {
                let call = self.house.as_mut().and_then(|house| house.on_timer(tag, ctx));
                self.call(call, ctx);
            }
            (Input::Timer(tag), Some(handler)) => {
                if !self.warehouse.as_mut().is_some_and(|one| one.hdfs.on_timer(tag, ctx)) {
                    handler.on_timer(tag, ctx);
                }
            }
            (Input::Disk(..) | Input::Granted(_) | Input::Flow(..), _) | (_, None) => {}
        }
        self.open(ctx);
        self.leave_warehouse(ctx);
        self.answer(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START | THREADS => "metastore start",
            _ => {
                let house = self.house.as_ref().and_then(|house| house.tag_name(tag));
                let handler = || self.handler.as_ref().and_then(|one| one.tag_name(tag));
                let hdfs = || self.warehouse.as_ref().and_then(|one| one.hdfs.tag_name(tag));
                house.or_else(hdfs).or_else(handler).unwrap_or("timer")
            }
        }
    }
}
