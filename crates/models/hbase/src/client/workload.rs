//! The client process. It puts or gets a row of each region in turn, works on shared rows, or
//! creates namespaces.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::digest::name_hash;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, Purpose, Tag, below};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::restart::{RestartEvent, RestartListener};
use hadr_core::model::serving_site::ServingSite;
use hadr_core::model::{Build, Operation, Operations, Placed};
use hadr_zookeeper::client_lib::ZkClientLib;

use super::HBaseClient;
use super::claims::Claims;
use crate::cluster::first_master;
use crate::commands::Command;
use crate::names::{META, RegionId};
use crate::system::{ADMIN, MASTER, NAME, READ, REGION_SERVER, SHARED, SHARED_OPERATIONS};
use crate::wire::{ROW_BYTES, Reply, Request, RowRequest};
use crate::{events, keys, tags};

/// The ticket of the audit's scan. Operations use their row.
const AUDIT: u64 = 0;
const SHARED_ROW: Purpose = Purpose::named("hbase/shared-row");
const SHARED_OPERATION: Purpose = Purpose::named("hbase/shared-operation");

/// Namespaces share `hbase:meta` with the rows of regions, which come first.
fn row_of(op: OpId) -> u64 {
    op.0 + u64::from(RegionId::MAX)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Get,
    Put,
    /// To one of this many rows, which lie below those of `row_of`. The operation first puts a row
    /// of its own for the audit, because later operations overwrite the shared one.
    SharedPut(u64),
    /// A mix with claims or reads, which are checked for linearizability instead of audited.
    Contend(u64),
    CreateNamespace,
}

#[derive(Clone)]
pub(crate) struct Workload {
    service: ServiceName,
    kind: Kind,
    client: HBaseClient,
    operations: Operations,
    /// The weights of `SHARED_OPERATIONS`.
    mix: [u64; 3],
    claims: Claims,
    /// Operations and their threads, by row.
    in_flight: OrdMap<u64, (usize, Operation)>,
    /// The rows of the shared puts that have reached their second step.
    own_rows_written: OrdSet<u64>,
    acknowledged: Vec<OpId>,
    /// The writes that are being read back.
    expected: Vec<OpId>,
    /// `None` unless the client uses DNS names.
    site: Option<ServingSite>,
    restarts: RestartListener,
    /// The ZooKeeper handles from before a restart.
    closing: Vec<ZkClientLib>,
}

impl Workload {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<Box<dyn Process>, String> {
        let load = placed.load.as_ref().ok_or("an hbase-client requires a workload")?;
        if load.fresh {
            return Err("an hbase-client does not support `fresh = true`; remove it".to_string());
        }
        let weight = |operation| load.mix.iter().find(|(name, _)| name == operation);
        let mix = SHARED_OPERATIONS.map(|name| weight(name).map_or(0, |found| found.1.into()));
        let (kind, bytes) = match load.service.as_str() {
            READ => (Kind::Get, 0),
            ADMIN => (Kind::CreateNamespace, 0),
            SHARED => {
                let rows = placed.config.get(keys::HADR_SHARED_ROWS).clamp(1, RegionId::MAX.into());
                let [_, claims, reads] = mix;
                (if claims + reads == 0 { Kind::SharedPut(rows) } else { Kind::Contend(rows) }, 0)
            }
            _ => (Kind::Put, ROW_BYTES),
        };
        let service = build.service(&load.service);
        let is_audited = !matches!(kind, Kind::Get | Kind::Contend(_));
        let (operations, _threads) = Operations::of(service, is_audited, load);

        let (population, group) = (build.population, placed.group.as_deref());
        let mut client = HBaseClient::of(population, placed, tags::CLIENT)?;
        let names = Vec::from_iter(population.of_group(NAME, group));
        let mut site = None;
        if !names.is_empty() {
            client = client.through(&names, population, placed)?;
            let role = if kind == Kind::CreateNamespace { MASTER } else { REGION_SERVER };
            site = Some(ServingSite::new(build, group, role));
        }

        Ok(Box::new(Workload {
            service,
            kind,
            client,
            operations: operations.once_settled(load).with_bytes(bytes.into()),
            mix,
            claims: Claims::new(name_hash(&first_master(population, group)?.name)),
            in_flight: OrdMap::new(),
            own_rows_written: OrdSet::new(),
            acknowledged: Vec::new(),
            expected: Vec::new(),
            site,
            restarts: RestartListener::default(),
            closing: Vec::new(),
        }))
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let row = row_of(operation.op);
        self.in_flight.insert(row, (thread, operation));
        match self.kind {
            Kind::Get => self.client.call(row, RowRequest::Get { row }, ctx),
            Kind::Put | Kind::SharedPut(_) => {
                self.client.call(row, RowRequest::Put { row, value: row }, ctx);
            }
            Kind::Contend(rows) => {
                let [puts, claims, reads] = self.mix;
                let roll = below(ctx.random(SHARED_OPERATION, row).first(), puts + claims + reads);
                let request = if roll < puts {
                    let shared = below(ctx.random(SHARED_ROW, row).first(), rows);
                    RowRequest::Put { row: shared, value: row }
                } else if roll < puts + claims {
                    self.claims.claim(operation.op, ctx)
                } else {
                    self.claims.read(operation.op, ctx)
                };
                self.client.call(row, request, ctx);
            }
            Kind::CreateNamespace => self.client.submit(row, Request::CreateNamespace(row), ctx),
        }
    }

    fn on_completed(&mut self, row: u64, reply: &Reply, ctx: &mut Ctx<'_>) {
        if let Kind::SharedPut(rows) = self.kind
            && !self.own_rows_written.remove(&row)
            && self.in_flight.contains_key(&row)
            && reply.is_ok()
        {
            self.own_rows_written.insert(row);
            let shared = below(ctx.random(SHARED_ROW, row).first(), rows);
            return self.client.call(row, RowRequest::Put { row: shared, value: row }, ctx);
        }
        let Some((thread, operation)) = self.in_flight.remove(&row) else {
            return self.end_audit(reply.as_ref().ok().map(|scan| &scan.rows[..]), ctx);
        };
        if let Some(site) = self.site.as_ref().filter(|_| reply.is_ok()) {
            site.record_served(self.client.last_server, self.kind != Kind::Get, ctx);
        }
        let outcome = match (reply, self.kind) {
            (Ok(_), Kind::Get | Kind::Contend(_)) => Outcome::Served,
            (Ok(_), _) => {
                self.acknowledged.push(operation.op);
                Outcome::Served
            }
            (Err(_), Kind::Get) => Outcome::Failed,
            (Err(_), _) => Outcome::Unknown,
        };
        let outcome = self.claims.on_reply(operation.op, reply, ctx).unwrap_or(outcome);
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    /// The application loses its client library, and the operations in it fail.
    fn restart(&mut self, ctx: &mut Ctx<'_>) {
        self.closing.push(self.client.restart(ctx));
        for row in Vec::from_iter(self.in_flight.keys().copied()) {
            let error = "the application was restarted";
            ctx.log_error(error);
            self.on_completed(row, &Err(error), ctx);
        }
        if !self.expected.is_empty() {
            self.scan_expected(ctx);
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let is_handled = self.client.on_connection(conn, event, ctx)
            || self.closing.iter_mut().any(|handle| handle.on_connection(conn, event, ctx));
        if is_handled {
            return;
        }
        match (self.restarts.on_connection(conn, event, ctx), event) {
            (RestartEvent::Restart, _) => self.restart(ctx),
            (RestartEvent::Unrelated, ConnEvent::Message(slot)) => ctx.discard(slot),
            (RestartEvent::Unrelated | RestartEvent::Handled, _) => {}
        }
    }

    fn start_audit(&mut self, ctx: &mut Ctx<'_>) {
        // The runner lists the writes from before this client's last start.
        self.acknowledged.extend(ctx.files("earlier-write").iter().map(|file| OpId(file.1)));
        self.expected = std::mem::take(&mut self.acknowledged);
        // A new client reads from the site that now serves, even if this one has not followed.
        match self.site.is_some() && !self.expected.is_empty() {
            true => self.restart(ctx),
            false => self.scan_expected(ctx),
        }
    }

    fn scan_expected(&mut self, ctx: &mut Ctx<'_>) {
        let rows = self.expected.iter().copied().map(row_of);
        let Some((first, last)) = rows.clone().min().zip(rows.max()) else {
            return self.end_audit(None, ctx);
        };
        // A cached location may be that of an expired server, which still answers reads.
        self.client.cache.clear();
        let scan = RowRequest::Scan { first, last };
        match self.kind {
            Kind::CreateNamespace => self.client.submit(AUDIT, Request::Row(META, scan), ctx),
            Kind::Get | Kind::Put | Kind::SharedPut(_) | Kind::Contend(_) => {
                self.client.call(AUDIT, scan, ctx)
            }
        }
    }

    fn end_audit(&mut self, rows: Option<&[(u64, u64)]>, ctx: &mut Ctx<'_>) {
        let expected = std::mem::take(&mut self.expected);
        let count = expected.len() as u64;
        let Some(rows) = rows else {
            return events::record(events::AUDIT_ENDED, &[0, 0, count], ctx);
        };
        let mut missing = 0;
        for op in expected {
            let present = rows.binary_search_by_key(&row_of(op), |(row, _)| *row).is_ok();
            missing += u64::from(!present);
            ctx.record(HistoryEvent::Audited { service: self.service, op, present });
        }
        events::record(events::AUDIT_ENDED, &[count, missing], ctx);
    }
}

impl Process for Workload {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                if self.site.is_some() {
                    RestartListener::listen(ctx);
                }
                self.operations.start(ctx);
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => {
                _ = self.client.on_timer(tag, ctx)
                    || self.closing.iter_mut().any(|handle| handle.on_timer(tag, ctx));
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::StopLoad => self.operations.stop(),
                Command::Audit if self.expected.is_empty() => self.start_audit(ctx),
                Command::Audit | Command::Unload | Command::EnablePeer | Command::DisablePeer => {}
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((row, reply)) = self.client.poll(ctx) {
            self.on_completed(row, &reply, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.client.tag_name(tag).unwrap_or(Operations::THINK_TIME)
    }
}
