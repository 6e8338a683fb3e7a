//! Restarts the applications whose client libraries do not follow a changed DNS name.
//!
//! They return in dependency order: an application is restarted once the destination has what its
//! service needs. One that cannot be reached is restarted when it can be.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::model::restart::{ApplicationAdmin, RESTART_PORT};
use hadr_core::mutation;

use crate::monitor::SiteMonitor;
use crate::services::Prerequisite;
use crate::switch::Site;
use crate::system::{CLIENT_RESTARTED, CLIENTS_RESTARTED};

pub(super) const RESTART_RETRY: u32 = 0x50;
const RETRY_INTERVAL: SimDuration = SimDuration::from_secs(10);

const OWED_FILE: FileName = FileName("client-restarts", 0);
const SAVED: u32 = 0x51;

/// Identifies the restart that a redirection has made necessary, until all have confirmed it.
#[derive(Clone, Copy, Debug)]
struct Owed(Option<u64>);

impl Record for Owed {
    fn bytes(&self) -> u32 {
        16
    }
}

#[derive(Clone, Copy, Debug)]
struct Pending {
    prerequisite: Prerequisite,
    conn: Option<Conn>,
}

#[derive(Clone)]
pub(super) struct ClientRestarts {
    clients: Arc<[(ProcessId, Prerequisite)]>,
    owed: Option<u64>,
    pending: OrdMap<ProcessId, Pending>,
    /// Checks the prerequisites at the destination.
    monitor: SiteMonitor,
    retry: Timer,
}

impl ClientRestarts {
    pub(super) fn new(clients: Vec<(ProcessId, Prerequisite)>, monitor: SiteMonitor) -> Self {
        let (pending, retry) = (OrdMap::new(), Timer::NONE);
        ClientRestarts { clients: clients.into(), owed: None, pending, monitor, retry }
    }

    pub(super) fn has_clients(&self) -> bool {
        !self.clients.is_empty()
    }

    pub(super) const fn is_owed(&self) -> bool {
        self.owed.is_some()
    }

    /// Notes on disk that the applications must be restarted. Otherwise a crash of this process
    /// would leave them at the old site, with nothing to show that the runbook is incomplete.
    pub(super) fn owe(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.retry);
        let abandoned = std::mem::take(&mut self.pending);
        abandoned.values().filter_map(|it| it.conn).for_each(|conn| ctx.abort(conn));

        self.owed = Some(ctx.now().wall.as_nanos());
        ctx.replace(OWED_FILE, Owed(self.owed), Tag::new(SAVED));
    }

    /// Continues a restart that a crash interrupted, after `delay`.
    pub(super) fn resume(&mut self, delay: SimDuration, ctx: &mut Ctx<'_>) {
        self.owed = ctx.records::<Owed>(OWED_FILE).and_then(|file| file.last()?.0);
        if self.owed.is_some() && !mutation!("sites/forget-client-restarts") {
            self.begin(delay, ctx);
        }
    }

    pub(super) fn begin(&mut self, delay: SimDuration, ctx: &mut Ctx<'_>) {
        let waiting = |&(client, prerequisite)| (client, Pending { prerequisite, conn: None });
        self.pending = self.clients.iter().map(waiting).collect();
        ctx.rearm(&mut self.retry, delay, Tag::new(RESTART_RETRY));
    }

    /// Checks the destination again, and repeats the requests that are unconfirmed.
    pub(super) fn attempt(&mut self, site: &Site, databases: &[ProcessId], ctx: &mut Ctx<'_>) {
        if self.pending.is_empty() {
            return;
        }
        ctx.rearm(&mut self.retry, RETRY_INTERVAL, Tag::new(RESTART_RETRY));
        for conn in self.pending.values_mut().filter_map(|it| it.conn.take()) {
            ctx.abort(conn);
        }
        self.monitor.check(&site.health, databases, ctx);
        self.request_ready(ctx);
    }

    fn request_ready(&mut self, ctx: &mut Ctx<'_>) {
        let met = match (self.monitor.is_serving(), self.monitor.is_healthy()) {
            _ if mutation!("sites/restart-in-any-order") => Prerequisite::Tables,
            (false, _) => Prerequisite::None,
            (true, false) => Prerequisite::Files,
            (true, true) => Prerequisite::Tables,
        };
        for (client, pending) in self.pending.iter_mut() {
            if pending.conn.is_none() && pending.prerequisite <= met {
                pending.conn = Some(ctx.connect::<ApplicationAdmin>(*client, RESTART_PORT));
            }
        }
    }

    /// Returns `false` for an unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.monitor.on_connection(conn, event, ctx) {
            self.request_ready(ctx);
            return true;
        }
        let found = self.pending.iter().find(|(_, pending)| pending.conn == Some(conn));
        let (Some((&client, _)), Some(request)) = (found, self.owed) else { return false };

        if event == ConnEvent::Connected {
            ctx.tracepoint(const { CLIENTS_RESTARTED.tracepoint() });
            ctx.send::<ApplicationAdmin>(conn, request);
        } else if let ConnEvent::Message(slot) = event {
            ctx.discard(slot);
            ctx.close(conn);
            self.on_confirmed(client, ctx);
        }
        true
    }

    fn on_confirmed(&mut self, client: ProcessId, ctx: &mut Ctx<'_>) {
        let fields = [client.0.into(), 0, 0, 0];
        ctx.record(HistoryEvent::Noted { name: CLIENT_RESTARTED.event_name(), fields });
        self.pending.remove(&client);
        if self.pending.is_empty() {
            self.owed = None;
            ctx.cancel(self.retry);
            ctx.replace(OWED_FILE, Owed(None), Tag::new(SAVED));
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.monitor.on_timer(tag, ctx);
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.monitor.tag_name(tag)
    }
}
