//! A client that inserts the same keys as others and reads them, for `service/linearizable`.
//!
//! A key is inserted once and never changed. A `READ_LATEST` scan may miss it, but a row that the
//! scan returns must be the committed one.

use hadr_core::collections::OrdMap;
use hadr_core::engine::digest::name_hash;
use hadr_core::engine::{ConnEvent, Ctx, Input, Process, Purpose, Tag, below};
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, SessionName,
};
use hadr_core::model::{Build, Load, Operation, Operations, Placed};

use crate::api::{AUDIT_ENDED, KuduClientAdmin, KuduClientCommand};
use crate::client::LIBRARY_TIMER_BASE;
use crate::client_lib::wire::Row;
use crate::row_service::RowOperation;
use crate::system::MASTER;
use crate::table::KuduTable;

const OPERATION: Purpose = Purpose::named("kudu/shared-operation");
/// Above the keys of upserts and of the Metastore.
const FIRST_KEY: u64 = 1 << 62;

#[derive(Clone)]
pub(crate) struct SharedClient {
    operations: Operations,
    table: KuduTable,
    /// Tells the keys of different clusters apart in the history.
    cluster: u64,
    /// The key of the last insert, which the scans return to.
    key: u64,
    /// Whether that insert has no definite result. The next one then repeats its key.
    is_in_doubt: bool,
    /// The operations with their threads, by request number.
    in_flight: OrdMap<u64, (usize, Operation, RowOperation)>,
}

impl SharedClient {
    pub(crate) fn new(
        build: &mut Build<'_>,
        placed: &Placed,
        load: &Load,
    ) -> Result<SharedClient, String> {
        let group = placed.group.as_deref();
        let masters = build.population.serving_or_first(MASTER, group);
        Ok(SharedClient {
            operations: Operations::of(build.service(&load.service), false, load).0,
            table: KuduTable::new(build, group, LIBRARY_TIMER_BASE)?,
            cluster: masters.first().map_or(0, |master| name_hash(&master.name)),
            key: FIRST_KEY,
            is_in_doubt: false,
            in_flight: OrdMap::new(),
        })
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let op = operation.op;
        let request = if below(ctx.random(OPERATION, op.0).first(), 2) == 0 {
            RowOperation::Scan { first: self.key, last: self.key }
        } else {
            // Each second has a key, so that clients contend without any coordination. The upper
            // half of a key selects its tablet.
            if !std::mem::replace(&mut self.is_in_doubt, true) {
                self.key = FIRST_KEY | (ctx.now().wall.as_nanos() / 1_000_000_000) << 32;
            }
            let row = (self.key, Operations::content_of(op).0);
            self.record_access(op, Action::Create, row, ctx);
            RowOperation::Insert(row)
        };
        self.in_flight.insert(op.0, (thread, operation, request));
        self.table.call(op.0, request, ctx);
    }

    fn record_access(&self, op: OpId, action: Action, (key, value): Row, ctx: &mut Ctx<'_>) {
        let (object, content) = (ObjectName(self.cluster ^ key), ContentHash(value));
        ctx.record(HistoryEvent::Touched { op, object, action, content });
    }

    fn on_result(&mut self, number: u64, result: Result<Vec<Row>, &str>, ctx: &mut Ctx<'_>) {
        let (thread, operation, request) =
            self.in_flight.remove(&number).expect("each operation ends once");
        let outcome = match (request, result.as_deref()) {
            (RowOperation::Insert(own), Ok(present)) => {
                self.is_in_doubt = false;
                // A retry finds the row that its first attempt inserted.
                let has_won = present.iter().all(|row| *row == own);
                if has_won { Outcome::Served } else { Outcome::Refused }
            }
            (_, Ok([row, ..])) => {
                let (op, content) = (operation.op, ContentHash(row.1));
                self.record_access(op, Action::ReadNewest, *row, ctx);
                let (session, position) = (SessionName::default(), Position::default());
                ctx.record(HistoryEvent::Answered { op, session, position, content });
                Outcome::Served
            }
            (_, Ok([])) => Outcome::Served,
            (_, Err(error)) => {
                ctx.log_error(error);
                let is_insert = matches!(request, RowOperation::Insert(_));
                if is_insert { Outcome::Unknown } else { Outcome::Failed }
            }
        };
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }
}

impl Process for SharedClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => {
                let is_own = self.table.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (is_own, event) {
                    ctx.discard(slot); // Arrived after its connection was abandoned.
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => self.table.on_timer(tag, ctx),
            Input::Admin(slot) => match ctx.take::<KuduClientAdmin>(slot) {
                KuduClientCommand::StopLoad => self.operations.stop(),
                KuduClientCommand::Audit => {
                    ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields: [0; 4] });
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((number, result)) = self.table.poll(ctx) {
            self.on_result(number, result, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.table.tag_name(tag).unwrap_or(Operations::THINK_TIME)
    }
}
