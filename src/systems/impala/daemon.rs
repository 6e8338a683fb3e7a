//! Daemon: an impalad, which coordinates queries and executes fragments.
//!
//! Here: which part of it an input concerns.
//! Never here: what the parts do.
//! Modelled on: Impala `impala-server.cc`, `exec-env.cc`.
//! Left out: daemons that only coordinate or only execute; graceful shutdown.

use super::admission::Admission;
use super::api::{
    CatalogMessage, ControlMessage, ControlService, HAS_CATALOG, HS2_PORT, ImpalaAdmin,
    ImpalaCommand, ImpalaHiveServer2, KRPC_PORT, QueryId, Sql, Statement, StatestoreSubscriber,
    SubscriberMessage,
};
use super::catalog::{Catalog, Catalogd, Planned};
use super::catalog_calls::{CatalogCalls, For};
use super::coordinator::{Coordinator, EXEC, QUEUED, SILENCE};
use super::executor::{Executor, REPORT, WORKED, Wish};
use super::files::{Asked, Done, Files, PREPARE};
use super::gossip::Gossip;
use super::keys;
use super::links::{Came, Links, Peers};
use super::membership::Membership;
use super::subscriber::{Subscriber, Update};
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::history::{Fact, Role};
use crate::mutation;
use crate::protocols::statestore::bugs::Rules;
use crate::systems::hdfs::api::DfsClient;
use crate::systems::hms::api::{HmsRequest, HmsResponse};

const READY: u32 = 1;
const BELIEVE: u32 = 2;

/// An impalad.
#[derive(Clone)]
pub(super) struct Impalad {
    start: SimDuration,
    subscriber: Subscriber,
    /// None: a statestored keeps the list of members.
    gossip: Option<Gossip>,
    peers: Peers,
    coordinator: Coordinator,
    executor: Executor,
    /// `SYNC_DDL`
    is_synced: bool,
    calls: CatalogCalls,
    /// None: there is no catalogd, and queries need no metadata.
    catalog: Option<Catalog>,
    files: Files,
    /// Who has connected, and to which port.
    inbound: OrdMap<Conn, ProcessId>,
    has_grace: bool,
    /// `AreServicesReady`: it knows of a catalogd, and may become a member.
    is_ready: bool,
    /// Clients may connect.
    is_open: bool,
    /// The active catalogd, as it was last noted.
    believed: Option<ProcessId>,
}

impl Impalad {
    pub(super) fn new(
        config: &Config,
        me: ProcessId,
        (subscriber, gossip): (Subscriber, Option<Gossip>),
        hdfs: Option<(DfsClient, bool)>,
        rules: Rules,
    ) -> Result<Impalad, String> {
        // `GetBlacklistTimeoutMs`
        let detection =
            config.get(keys::HEARTBEAT_FREQUENCY).times(config.get(keys::MAX_MISSED_HEARTBEATS));
        let listed = config.get(keys::BLACKLISTING_ENABLED).then(|| detection.scaled(6, 5));
        Ok(Impalad {
            start: config.get(keys::HADR_IMPALAD_START),
            subscriber,
            gossip,
            peers: Peers { membership: Membership::new(me, listed), links: Links::default() },
            coordinator: Coordinator::new(
                config.get(keys::RETRY_FAILED_QUERIES),
                config.get(keys::BACKEND_CLIENT_TIMEOUT),
                config.get(keys::STATUS_REPORT_MAX_RETRY).scaled(6, 5),
                Admission::read(config)?,
            ),
            executor: Executor::new(config.get(keys::HADR_FRAGMENT_WORK)),
            is_synced: config.get(keys::SYNC_DDL),
            calls: CatalogCalls::new(
                config.get(keys::CATALOG_CLIENT_RETRIES),
                config.get(keys::CATALOG_CLIENT_RETRY_INTERVAL),
                config.get(keys::CATALOG_CLIENT_TIMEOUT),
            ),
            catalog: Some(Catalog::read(config)),
            files: Files::new(hdfs),
            inbound: OrdMap::new(),
            has_grace: rules.has_grace,
            is_ready: false,
            is_open: false,
            believed: None,
        })
    }

    /// The same in a design that has no catalogd.
    pub(super) fn without_catalogd(self) -> Impalad {
        Impalad { catalog: None, ..self }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<ControlService>(KRPC_PORT);
        self.files.start(ctx);
        self.coordinator.look_for_silence(&mut self.peers, ctx);
        self.subscriber.start(ctx);
        if let Some(gossip) = &mut self.gossip {
            gossip.start(ctx);
        }
        self.look_for_catalog(ctx);
    }

    /// `Frontend::WaitForCatalog`: nobody is served before it knows of a catalogd.
    fn look_for_catalog(&mut self, ctx: &mut Ctx<'_>) {
        let catalog = self.catalog.as_ref().filter(|_| self.subscriber.has_topics());
        if !self.is_ready
            && mutation!("impala/serve-before-catalog", catalog.is_none_or(Catalog::is_ready), true)
        {
            self.is_ready = true;
            ctx.open_gate(HAS_CATALOG);
        }
        if self.is_ready && (self.gossip.is_some() || !self.subscriber.has_topics()) {
            self.open(ctx);
        }
    }

    /// Upstream takes queries a moment sooner, and lets them wait until it is a member itself:
    /// others cancel what they do for somebody who is none.
    fn open(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_open, true) {
            ctx.listen::<ImpalaHiveServer2>(HS2_PORT);
        }
    }

    fn on_gossip(&mut self, ctx: &mut Ctx<'_>) {
        let Some(gossip) = &mut self.gossip else { return };
        for (members, gone) in gossip.changes(ctx) {
            self.peers.membership.update(members, true, false);
            self.coordinator.on_members(&mut self.peers, ctx);
            self.executor.on_gone(&gone);
        }
    }

    fn on_update(&mut self, update: Update, ctx: &mut Ctx<'_>) {
        let load = self.coordinator.hear(&update.loads, ctx.me());
        if self.gossip.is_some() {
            let updated = SubscriberMessage::Updated { publishes: false, skipped: false, load };
            return ctx.send::<StatestoreSubscriber>(update.conn, updated);
        }
        let grace = self.subscriber.grace(ctx.now().monotonic);
        let waits = !grace.is_zero() && self.has_grace;
        let is_missing = self.peers.membership.update(update.members, update.is_delta, waits);
        let (publishes, skipped) = (is_missing && self.is_ready, is_missing && !self.is_ready);
        if !is_missing {
            self.open(ctx);
        }
        let updated = SubscriberMessage::Updated { publishes, skipped, load };
        ctx.send::<StatestoreSubscriber>(update.conn, updated);
        if waits {
            ctx.arm(grace, Tag::new(BELIEVE));
        } else {
            self.on_members(ctx);
        }
    }

    fn on_members(&mut self, ctx: &mut Ctx<'_>) {
        if self.coordinator.misses(&self.peers) {
            let (clock, patience) = (ctx.now().monotonic, self.subscriber.grace_period());
            ctx.note(Fact::GaveUp { clock, patience });
        }
        self.coordinator.on_members(&mut self.peers, ctx);
        self.executor.on_members(&self.peers.membership);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let ConnEvent::Message(slot) = event
            && ctx.is::<ControlService>(slot)
        {
            return self.on_control(conn, ctx.take::<ControlService>(slot), ctx);
        }
        if self.gossip.as_mut().is_some_and(|gossip| gossip.on_connection(conn, event, ctx)) {
            return;
        }
        match self.subscriber.on_connection(conn, event, ctx) {
            Ok(None) => {
                let updated = self.gossip.is_none().then_some(self.subscriber.updated);
                return self.peers.membership.maintained = updated;
            }
            Ok(Some(update)) => return self.on_update(update, ctx),
            Err(()) => {}
        }
        if self.calls.on_connection(conn, event, ctx) || self.files.on_connection(conn, event, ctx)
        {
            return;
        }
        match self.peers.links.on_connection(conn, event, ctx) {
            Some(Came::Nothing) => {}
            Some(Came::Broken(daemon)) => {
                let Impalad { coordinator, peers, executor, .. } = self;
                coordinator.on_broken(daemon, peers, ctx);
                executor.on_broken(daemon, &mut peers.links, ctx);
            }
            None => self.on_inbound(conn, event, ctx),
        }
    }

    fn on_inbound(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Accepted { from, .. } => {
                self.inbound.insert(conn, from);
            }
            ConnEvent::Message(slot) if self.inbound.contains_key(&conn) => {
                match ctx.take::<ImpalaHiveServer2>(slot) {
                    Sql::Execute(number, statement) => self.execute((conn, number), statement, ctx),
                    Sql::Poll => ctx.send::<ImpalaHiveServer2>(conn, Sql::Running),
                    Sql::Running | Sql::Done(..) | Sql::Failed(_) => {}
                }
            }
            ConnEvent::Message(slot) => ctx.discard(slot),
            ConnEvent::Connected | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.inbound.remove(&conn);
            }
        }
    }

    fn execute(&mut self, asked: Asked, statement: Statement, ctx: &mut Ctx<'_>) {
        let catalogd =
            &mut Catalogd { calls: &mut self.calls, process: self.subscriber.catalogd() };
        match statement {
            Statement::Select(table) | Statement::Describe(table) => match &mut self.catalog {
                Some(catalog) => {
                    catalog.plan((asked, statement, table), catalogd, ctx);
                }
                None => self.coordinator.execute(asked, None, &mut self.peers, ctx),
            },
            Statement::Insert(name, content) => {
                self.coordinator.execute(asked, Some((name, content)), &mut self.peers, ctx);
            }
            Statement::Ddl(request) => self.ask_catalogd(For::Statement(asked), request, ctx),
            Statement::Files(from) => self.files.list(asked, from, ctx),
        }
    }

    fn ask_catalogd(&mut self, whom: For, request: HmsRequest, ctx: &mut Ctx<'_>) {
        let is_change = request.makes().is_some();
        let message = CatalogMessage::ExecDdl(request, self.is_synced && is_change);
        self.calls.call(whom, message, self.subscriber.catalogd(), ctx);
    }

    /// What the catalogd has answered and published, and statements that have their metadata.
    fn serve_statements(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(delta) = self.subscriber.news.take() {
            let catalogd =
                &mut Catalogd { calls: &mut self.calls, process: self.subscriber.catalogd() };
            self.catalog.iter_mut().for_each(|catalog| catalog.update(&delta, catalogd, ctx));
            self.look_for_catalog(ctx);
        }
        loop {
            if let Some((whom, message, answer)) = self.calls.ended() {
                match (whom, &mut self.catalog) {
                    (For::Fetch(number), Some(catalog)) => {
                        let catalogd = &mut Catalogd {
                            calls: &mut self.calls,
                            process: self.subscriber.catalogd(),
                        };
                        catalog.on_answer(number, answer, catalogd, ctx);
                    }
                    (For::Statement(asked) | For::Insert(asked), _) => {
                        self.on_carried_out(asked, &message, answer, ctx);
                    }
                    (For::Fetch(_) | For::Nobody, _) => {}
                }
            } else if let Some(planned) = self.catalog.as_mut().and_then(Catalog::planned) {
                self.on_planned(planned, ctx);
            } else {
                return;
            }
        }
    }

    /// The coordinator that asked for a change is the first to know of it.
    fn on_carried_out(
        &mut self,
        (client, number): Asked,
        message: &CatalogMessage,
        answer: Option<CatalogMessage>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(CatalogMessage::Done(reset, response)) = answer else {
            return ctx.send::<ImpalaHiveServer2>(client, Sql::Failed(number));
        };
        if let Some(catalog) = &mut self.catalog {
            let made = if let CatalogMessage::ExecDdl(request, _) = message {
                request.makes()
            } else {
                None
            };
            catalog.on_carried_out(reset, made);
        }
        ctx.send::<ImpalaHiveServer2>(client, Sql::Done(number, Some(response)));
    }

    fn on_planned(&mut self, (asked, statement, found): Planned, ctx: &mut Ctx<'_>) {
        let answer = match (statement, found) {
            (Statement::Describe(_), Ok(found)) => {
                let response = found.map_or(HmsResponse::NoSuchObject, HmsResponse::Table);
                Sql::Done(asked.1, Some(response))
            }
            (_, Ok(Some(_))) => {
                return self.coordinator.execute(asked, None, &mut self.peers, ctx);
            }
            (_, Ok(None) | Err(())) => Sql::Failed(asked.1),
        };
        ctx.send::<ImpalaHiveServer2>(asked.0, answer);
    }

    /// What fragments want of HDFS, and what has come of it.
    fn serve_fragments(&mut self, ctx: &mut Ctx<'_>) {
        loop {
            while let Some(wish) = self.executor.wish() {
                match wish {
                    Wish::Scan(query) => self.files.scan(query, ctx),
                    Wish::Write(rows, coordinator) => self.files.write(rows, coordinator, ctx),
                }
            }
            let Some(done) = self.files.done(ctx) else { return };
            let links = &mut self.peers.links;
            match done {
                Done::Scanned(query, is_well) => {
                    self.executor.on_scanned((query, is_well), links, ctx);
                }
                Done::Written(query, is_well) => {
                    self.executor.on_written((query, is_well), links, ctx);
                }
                Done::Inserted(insert) => {
                    let partition = HmsRequest::AddPartition(insert.name, insert.content);
                    self.ask_catalogd(For::Insert(insert.asked), partition, ctx);
                }
            }
        }
    }

    /// Another daemon calls, or answers.
    fn on_control(&mut self, conn: Conn, message: ControlMessage, ctx: &mut Ctx<'_>) {
        let Impalad { coordinator, peers, executor, files, inbound, .. } = self;
        let answer = match message {
            ControlMessage::Execute { query, next, writes } => {
                let Some(&from) = inbound.get(&conn) else { return };
                executor.execute((query, next, writes), from, &mut peers.links, ctx);
                ControlMessage::Executing(query, ctx.me())
            }
            ControlMessage::EndDataStream(query) => {
                executor.on_fed(query, &mut peers.links, ctx);
                ControlMessage::Taken(query)
            }
            ControlMessage::Report { query, ending } => {
                let Some(&from) = inbound.get(&conn) else { return };
                if let Some(insert) = coordinator.on_report((query, from), ending, peers, ctx) {
                    files.finish(insert, ctx);
                }
                ControlMessage::Reported(query)
            }
            ControlMessage::Cancel(query) | ControlMessage::Reported(query) => {
                return executor.forget(query);
            }
            ControlMessage::Executing(query, by) => {
                return coordinator.on_executing((query, by), peers, ctx);
            }
            ControlMessage::Taken(query) => return executor.on_taken(query, &mut peers.links, ctx),
            ControlMessage::TransmitData(_) => return,
        };
        ctx.send::<ControlService>(conn, answer);
    }
}

impl Process for Impalad {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(self.start, Tag::new(READY));
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => match tag.kind {
                READY => self.start(ctx),
                BELIEVE if self.subscriber.grace(ctx.now().monotonic).is_zero() => {
                    self.peers.membership.believe();
                    self.on_members(ctx);
                }
                BELIEVE => {}
                PREPARE => self.files.prepare(ctx),
                SILENCE => self.coordinator.look_for_silence(&mut self.peers, ctx),
                EXEC => self.coordinator.on_exec_timeout(QueryId(tag.arg), &mut self.peers, ctx),
                QUEUED => self.coordinator.give_up(tag.arg, ctx),
                WORKED => self.executor.on_worked(QueryId(tag.arg), &mut self.peers.links, ctx),
                REPORT => self.executor.report_again(QueryId(tag.arg), &mut self.peers.links, ctx),
                _ => {
                    let Impalad { gossip, subscriber, calls, catalog, files, .. } = self;
                    let process = subscriber.catalogd();
                    let _taken = gossip.as_mut().is_some_and(|one| one.on_timer(tag, ctx))
                        || subscriber.on_timer(tag, ctx)
                        || calls.on_timer(tag, ctx)
                        || catalog.as_mut().is_some_and(|one| {
                            one.on_timer(tag, &mut Catalogd { calls, process }, ctx)
                        })
                        || files.on_timer(tag, ctx);
                }
            },
            Input::Admin(slot) => match ctx.take::<ImpalaAdmin>(slot) {
                ImpalaCommand::InvalidateMetadata => {
                    let catalogd = self.subscriber.catalogd();
                    self.calls.call(For::Nobody, CatalogMessage::ResetMetadata, catalogd, ctx);
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.on_gossip(ctx);
        if let Some(process) = self.subscriber.catalogd()
            && self.believed.replace(process) != Some(process)
        {
            ctx.note(Fact::Believed { process, role: Some(Role::Active) });
        }
        self.serve_statements(ctx);
        self.serve_fragments(ctx);
        if self.coordinator.dequeue(&mut self.peers, ctx) {
            self.subscriber.has_load(ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            READY => "impalad start",
            BELIEVE => "post-recovery grace period",
            WORKED => "fragment",
            REPORT => "status report interval",
            SILENCE => "silent executor check",
            EXEC => "backend RPC time-out",
            QUEUED => "admission queue time-out",
            _ => Subscriber::tag_name(tag)
                .or(CatalogCalls::tag_name(tag))
                .or(Catalog::tag_name(tag))
                .or(Gossip::tag_name(tag))
                .or_else(|| self.files.tag_name(tag))
                .unwrap_or("timer"),
        }
    }
}
