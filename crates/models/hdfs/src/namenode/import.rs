//! Fetches an image when a NameNode starts on an empty volume, from a peer (`-bootstrapStandby`) or
//! a backup (`-importCheckpoint`). The operator's reaction time is part of the fault's duration.
//!
//! Upstream: Hadoop `BootstrapStandby`, `FSImage.doImportCheckpoint` (3.4.1). The check that shared
//! edits continue from the image is not modelled; replay detects any gap.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::history::{HistoryEvent, Position};

use super::shared_journal::SharedJournal;
use super::storage::{self, ImageRecord};
use super::{NameNode, tags};
use crate::api::nn_http::NnHttpMessage;
use crate::image_transfer::{GetStep, HttpGet};

/// An image download in progress.
#[derive(Clone, Debug)]
pub(super) struct Import {
    source: usize,
    get: HttpGet,
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// Requests an image from `setup.sources[source]`. Terminates if no source remains.
    pub(super) fn import_from(&mut self, source: usize, ctx: &mut Ctx<'_>) {
        let Some(from) = self.setup.sources.get(source) else {
            return self.terminate("NameNode is not formatted.", ctx);
        };
        let (peer, tag) = ((from.process, from.port), Tag::new(tags::IMPORT_TIMEOUT));
        let idle_timeout = self.options.image_timeout;
        let request = NnHttpMessage::GetImage { bootstrap_standby: true };
        let get = HttpGet::start(peer, request, idle_timeout, tag, ctx);
        self.import = Some(Import { source, get });
    }

    /// Handles a connection event. Returns false if it is not the import's.
    pub(super) fn on_import_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(import) = &mut self.import else { return false };
        match import.get.on_connection(conn, event, ctx) {
            GetStep::Unrelated => return false,
            GetStep::InProgress => {}
            GetStep::Ended(Some(NnHttpMessage::ImageBody(image))) => {
                self.import = None;
                let tag = Tag::with(tags::IMPORTED, image.txid);
                ctx.replace(
                    storage::file(image.txid),
                    ImageRecord::new(Arc::clone(&image), &self.options.costs),
                    tag,
                );
            }
            GetStep::Ended(_) => {
                let next = import.source + 1;
                self.import_from(next, ctx);
            }
        }
        true
    }

    pub(super) fn on_import_timeout(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(import) = self.import.take() {
            import.get.stop(ctx);
            self.import_from(import.source + 1, ctx);
        }
    }

    /// Resumes normal startup once the image is stored.
    pub(super) fn on_imported(&mut self, txid: u64, done: bool, ctx: &mut Ctx<'_>) {
        if done && !self.ha_enabled() {
            let (resource, position) = (self.setup.resource, Position(txid));
            ctx.record(HistoryEvent::CopyPromoted { resource, position });
        }
        self.on_image_read(done, ctx);
    }
}
