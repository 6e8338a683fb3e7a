//! NameNode startup: creates locks and pools, loads the image and edits, then opens the ports.
//!
//! Upstream: Hadoop `NameNode.initialize`, `FSNamesystem.loadFromDisk`, `FSImage.loadFSImage`
//! (3.4.1). Saving the namespace at startup when the image is stale is not modelled.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Port, Tag};
use hadr_core::history::{HistoryEvent, Position};
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::server::IpcServer;

use super::loading::LoadOutcome;
use super::options::{HttpPort, Options};
use super::procedures::{Caller, ProcedureKind};
use super::shared_edits::SharedEditsInitializer;
use super::shared_journal::SharedJournal;
use super::storage::{self, ImageRecord};
use super::{NameNode, Threads, local_journal, tags, tracepoints};
use crate::api::jmx::{JMX_PORT, Jmx};
use crate::api::namenode_protocol::{
    CLIENT_PORT, HA_PORT, HTTP_PORT, LIFELINE_PORT, NAMENODE_PORT,
};
use crate::api::nn_http::NnHttp;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::namenode::image::Image;
use crate::protocol::namenode::safe_mode::SafeMode;
use crate::protocol::namenode::transition::HaState;

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    pub(super) fn on_started(&mut self, ctx: &mut Ctx<'_>) {
        ctx.tracepoint(tracepoints::STARTED.tracepoint());
        let handlers = ctx.pool("namenode handlers", self.options.handlers);
        let namesystem = ctx.lock("namesystem lock");
        let ha_monitor = ctx.lock("namenode ha monitor");
        let cp_lock = ctx.lock("checkpoint lock");
        self.threads = Some(Threads {
            namesystem,
            ha_monitor,
            cp_lock,
            saving_lock: if self.options.rules.saves_beside_calls { cp_lock } else { namesystem },
            handlers,
            service_handlers: match self.options.service_handlers {
                Some(count) => ctx.pool("namenode service handlers", count),
                None => handlers,
            },
        });
        if ctx.starts() == 1 && storage::newest(ctx).is_none() {
            // Format only on the first start, so that a wiped volume stays empty.
            let image = Arc::new(Image::formatted(self.setup.formatted()));
            ctx.append(storage::file(0), ImageRecord::new(image, &self.options.costs));
            ctx.sync(storage::file(0), Tag::new(tags::FORMATTED));
        }
        self.tool = SharedEditsInitializer::take_request(ctx);
        ctx.arm(self.options.costs.jvm_start, Tag::new(tags::JVM_START));
    }

    pub(super) fn on_jvm_started(&mut self, ctx: &mut Ctx<'_>) {
        if self.tool.is_none() {
            match self.options.http_port {
                HttpPort::Reachable => ctx.listen::<NnHttp>(Port(HTTP_PORT)),
                HttpPort::Misaddressed => {}
                HttpPort::BindFailure => {
                    return self.terminate("BindException: cannot bind to the HTTP address", ctx);
                }
            }
        }
        if ctx.lacks_space(1) {
            return self.terminate("could not write in_use.lock: No space left on device", ctx);
        }
        if !self.resolve_journals(ctx) {
            return;
        }
        match storage::newest(ctx) {
            Some(image) => {
                let bytes = image.bytes(self.options.costs.image_inode_bytes);
                ctx.read(bytes, Tag::new(tags::IMAGE_READ));
            }
            None => self.import_from(0, ctx),
        }
    }

    /// `FSEditLog.createJournal`, at start-up and in every transition. Exits and returns false if
    /// the name of any JournalNode is unknown.
    pub(super) fn resolve_journals(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let servers = self.journals.shared.as_ref().map_or(&[][..], SharedJournal::servers);
        let is_resolved = servers.iter().all(|server| ctx.resolve_host(*server));
        if !is_resolved {
            self.terminate("Unable to construct journal: UnknownHostException", ctx);
        }
        is_resolved
    }

    pub(super) fn on_image_read(&mut self, done: bool, ctx: &mut Ctx<'_>) {
        match storage::newest(ctx).filter(|_| done) {
            Some(image) => {
                let inodes = image.namespace.inodes();
                let duration = self.options.costs.image_load.times(inodes);
                self.compute(duration, Tag::new(tags::IMAGE_LOAD));
            }
            None => self.terminate("Failed to load FSImage file, see error(s) above", ctx),
        }
    }

    pub(super) fn on_image_loaded(&mut self, ctx: &mut Ctx<'_>) {
        let image = storage::newest(ctx).expect("the loaded image exists");
        if self.tool.is_some() {
            return self.format_journals(image.txid, ctx);
        }
        self.namespace = image.namespace.clone();
        if let Some(blocks) = &mut self.blocks {
            blocks.leases.load(&image.open_files, ctx.now().monotonic);
        }
        if let Some(calls) = &image.calls {
            self.retry_cache.restore(calls, ctx.now().monotonic);
        }
        self.last_applied = image.txid;
        self.checkpoint = image.txid;
        self.hold_image(ctx);
        if self.exiting {
            return;
        }
        let (resource, position) = (self.setup.resource, Position(image.txid));
        ctx.record(HistoryEvent::Restored { resource, position });
        self.http.checkpoint_at = ctx.now().monotonic;
        if self.journals.shared.is_some() {
            self.begin_load(super::loading::Purpose::Start, ctx);
        } else {
            self.sync_and_load_local_edits(0, ctx);
        }
    }

    /// Syncs the next open segment, of which `synced` are done, or else replays the local edits.
    ///
    /// The last edits of a crashed NameNode may be only in the page cache. Without the sync, a
    /// power loss can remove them after they were replayed, and their txids are then used again.
    pub(super) fn sync_and_load_local_edits(&mut self, synced: u64, ctx: &mut Ctx<'_>) {
        let directories = 0..self.journals.local_dirs();
        let open = directories.flat_map(|directory| local_journal::unfinalized(directory, ctx));
        let next = (0..).zip(open).find(|(nth, _)| *nth == synced);
        if let Some((_, segment)) = next
            && mutation!(
                "namenode/replay-unsynced-edits",
                self.options.syncs_recovered_edits,
                false
            )
        {
            return ctx.sync(segment, Tag::with(tags::RECOVERY_SYNC, synced + 1));
        }
        let edits = self.recover_local_edits(self.last_applied, ctx);
        self.begin_local_load(edits);
    }

    /// Recovers all local directories and merges their segments that end after txid `image`.
    pub(super) fn recover_local_edits(&self, image: u64, ctx: &mut Ctx<'_>) -> Arc<[Edit]> {
        let mut edits: OrdMap<u64, Edit> = OrdMap::new();
        for directory in 0..self.journals.local_dirs() {
            local_journal::recover(directory, ctx);
            for (first, last) in local_journal::finalized(directory, ctx) {
                if last <= image {
                    continue;
                }
                let read = local_journal::edits(directory, first, ctx).unwrap_or_default();
                edits.extend(read.iter().map(|edit| (edit.txid, *edit)));
            }
        }
        edits.into_values().collect()
    }

    pub(super) fn on_start_loaded(&mut self, end: LoadOutcome, ctx: &mut Ctx<'_>) {
        match end {
            LoadOutcome::Loaded(_) => {}
            LoadOutcome::StreamError(reason) | LoadOutcome::Fatal(reason) => {
                return self.terminate(reason, ctx);
            }
        }
        // Without DataNodes there are no block reports to wait for.
        let blocks = self.blocks.as_ref().map_or(0, |_| self.namespace.blocks().total());
        self.safe_mode = SafeMode::activate(self.options.safe_mode, blocks);
        self.poll_safe_mode(ctx);
        self.schedule_heartbeat_check(ctx);
        if self.ha_enabled() {
            self.open_ports(ctx);
            let observes = self.options.starts_as_observer;
            self.state = if observes { HaState::Observer } else { HaState::Standby };
            self.start_standby(ctx);
        } else {
            self.begin_procedure(ProcedureKind::NonHaStart, Caller::Internal, ctx);
        }
    }

    pub(super) fn open_ports(&mut self, ctx: &mut Ctx<'_>) {
        let Threads { handlers, service_handlers, .. } = self.threads();
        let Options { client_limits, service_limits, .. } = *self.options;
        let port = |port| (Port(port), self.options.backlog);
        self.client_server = Some(
            IpcServer::listen(port(CLIENT_PORT), handlers, tags::CLIENT_HANDLER, ctx)
                .with_limits(client_limits),
        );
        self.ha_server = Some(
            IpcServer::listen(port(HA_PORT), service_handlers, tags::HA_HANDLER, ctx)
                .with_limits(service_limits),
        );
        if self.heap.is_some() {
            ctx.listen::<Jmx>(JMX_PORT);
        }
        if self.options.has_lifeline {
            // One handler suffices, since calls are serialized by the HA monitor.
            let handler = ctx.pool("namenode lifeline handler", 1);
            let server =
                IpcServer::listen(port(LIFELINE_PORT), handler, tags::LIFELINE_HANDLER, ctx);
            self.lifeline_server = Some(Box::new(server));
        }
        let tag = tags::NAMENODE_HANDLER;
        self.namenode_server = Some(
            IpcServer::listen(port(NAMENODE_PORT), service_handlers, tag, ctx)
                .with_limits(service_limits),
        );
        let (threads, backlog) = (self.threads(), self.options.backlog);
        if let Some(blocks) = &mut self.blocks {
            blocks.open_port(threads, backlog, service_limits, ctx);
        }
    }
}
