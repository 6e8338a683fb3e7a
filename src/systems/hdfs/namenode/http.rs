//! HTTP: what a NameNode serves beside its RPCs.
//!
//! Here: images and edits handed out, images taken, thread dumps, the page of the active one.
//! Never here: sending images (`checkpointing`).
//! Modelled on: Hadoop `ImageServlet`, `TransferFsImage`, `IsNameNodeActiveServlet` (3.4.1).

use std::sync::Arc;

use super::shared_journal::SharedJournal;
use super::storage::{self, ImageRecord};
use super::{NameNode, local_journal, marks, tags};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::flow::FlowProgress;
use crate::engine::id::{FlowId, ProcessId};
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::Monotonic;
use crate::protocols::namenode::checkpoint::{Offer, OfferAnswer};
use crate::protocols::namenode::image::Image;
use crate::protocols::namenode::transition::HaState;
use crate::systems::hdfs::api::namenode_protocol::HTTP_PORT;
use crate::systems::hdfs::api::nn_http::{NnHttp, NnHttpMessage, Status};
use crate::systems::hdfs::image_transfer::Bodies;

/// The HTTP server.
#[derive(Clone, Default)]
pub(super) struct Http {
    connections: OrdMap<Conn, ProcessId>,
    bodies: Bodies,
    /// `currentlyDownloadingCheckpoints`: who sends the image of which transaction.
    receiving: OrdMap<u64, Conn>,
    /// When the newest image came to this volume, in this life.
    pub(super) checkpoint_at: Monotonic,
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// A connection's input. False: it is none of the HTTP server's, nor an upload's.
    pub(super) fn on_http(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if let ConnEvent::Accepted { port, from } = event {
            let mine = port.0 == HTTP_PORT;
            if mine {
                self.http.connections.insert(conn, from);
            }
            return mine;
        }
        let Some(from) = self.http.connections.get(&conn).copied() else {
            return self.on_upload_connection(conn, event, ctx);
        };
        match event {
            ConnEvent::Message(slot) => {
                let message = ctx.take::<NnHttp>(slot);
                self.on_http_message((conn, from), message, ctx);
            }
            ConnEvent::Closed | ConnEvent::Reset | ConnEvent::TimedOut | ConnEvent::Unreachable => {
                self.http_closed(conn, ctx)
            }
            ConnEvent::Accepted { .. }
            | ConnEvent::Connected
            | ConnEvent::Refused
            | ConnEvent::Drained => {}
        }
        true
    }

    fn http_closed(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.http.connections.remove(&conn);
        self.http.bodies.closed(conn, ctx);
        self.http.receiving.retain(|_, sender| *sender != conn);
    }

    fn on_http_message(
        &mut self,
        (conn, from): (Conn, ProcessId),
        message: NnHttpMessage,
        ctx: &mut Ctx<'_>,
    ) {
        let answer = |status| NnHttpMessage::Answer(status);
        let reply = match message {
            NnHttpMessage::GetStacks => NnHttpMessage::Stacks,
            NnHttpMessage::GetIsActive if self.state == HaState::Active => answer(Status::Ok),
            NnHttpMessage::GetIsActive => answer(Status::MethodNotAllowed),
            NnHttpMessage::GetImage { bootstrap_standby } => match storage::newest(ctx) {
                Some(image) => {
                    let bytes = image.bytes(self.options.costs.image_inode_bytes);
                    let rate = match bootstrap_standby {
                        true => self.options.bootstrap_rate,
                        false => self.options.image_rate,
                    };
                    let body = NnHttpMessage::ImageBody(image);
                    self.http.bodies.send((conn, from), (bytes, rate), body, ctx);
                    answer(Status::Ok)
                }
                None => answer(Status::NotFound),
            },
            NnHttpMessage::GetEdits { first, .. } => match local_journal::around(0, first, ctx) {
                Some(edits) => {
                    let bytes = edits.iter().map(|edit| u64::from(edit.bytes())).sum();
                    let (rate, body) = (self.options.image_rate, NnHttpMessage::EditsBody(edits));
                    self.http.bodies.send((conn, from), (bytes, rate), body, ctx);
                    answer(Status::Ok)
                }
                None => answer(Status::NotFound),
            },
            NnHttpMessage::PutImage { txid, .. } => answer(self.offered(conn, txid, ctx)),
            NnHttpMessage::ImageBody(image) => return self.take_image(conn, image, ctx),
            NnHttpMessage::Answer(_)
            | NnHttpMessage::Stacks
            | NnHttpMessage::Part
            | NnHttpMessage::EditsBody(_) => return,
        };
        ctx.send::<NnHttp>(conn, reply);
    }

    /// `ImageServlet.doPut`, the checks before the body.
    fn offered(&mut self, conn: Conn, txid: u64, ctx: &mut Ctx<'_>) -> Status {
        let offer = Offer {
            receiver_may_take: matches!(self.state, HaState::Active | HaState::Observer),
            txid,
            receiving: self.http.receiving.keys().next_back().copied(),
            newest: Some(self.checkpoint),
            newest_age: ctx.now().monotonic.since(self.http.checkpoint_at),
        };
        match self.options.checkpoint.answer(&offer) {
            OfferAnswer::Take => {
                self.http.receiving.insert(txid, conn);
                Status::Ok
            }
            OfferAnswer::NotActive => Status::ExpectationFailed,
            OfferAnswer::Conflict | OfferAnswer::TooRecent => Status::Conflict,
        }
    }

    fn take_image(&mut self, conn: Conn, image: Arc<Image>, ctx: &mut Ctx<'_>) {
        if self.http.receiving.get(&image.txid) == Some(&conn) {
            let tag = Tag::with(tags::IMAGE_TAKEN, image.txid);
            ctx.replace(storage::file(image.txid), ImageRecord(image), tag);
        }
    }

    /// A received image is on the disk.
    pub(super) fn on_image_taken(&mut self, txid: u64, done: bool, ctx: &mut Ctx<'_>) {
        let sender = self.http.receiving.remove(&txid);
        if done {
            self.image_saved(txid, ctx);
        }
        if let Some(sender) = sender {
            let status = if done { Status::Ok } else { Status::Conflict };
            ctx.send::<NnHttp>(sender, NnHttpMessage::Answer(status));
        }
    }

    /// A new image is on the volume: old storage is purged, by an active also in the journals.
    pub(super) fn image_saved(&mut self, txid: u64, ctx: &mut Ctx<'_>) {
        self.checkpoint = self.checkpoint.max(txid);
        self.say(marks::IMAGE_NOTE, txid, ctx);
        self.http.checkpoint_at = ctx.now().monotonic;
        let retention = self.options.retention;
        let Some(oldest) = storage::purge_images(&retention, ctx) else { return };
        if self.state != HaState::Active {
            return;
        }
        let segments: Vec<u64> =
            local_journal::finalized(0, ctx).into_iter().map(|(first, _)| first).collect();
        let min = retention.oldest_edit_kept(oldest, &segments);
        if let Some(shared) = &mut self.journals.shared {
            shared.purge(min, ctx);
        }
        for directory in 0..self.journals.local_dirs() {
            local_journal::purge(directory, min, ctx);
        }
    }

    /// A flow's input. False: it is none of the HTTP server's, nor an upload's.
    pub(super) fn on_flow(
        &mut self,
        flow: FlowId,
        progress: FlowProgress,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.http.bodies.on_flow(flow, progress, ctx) || self.on_upload_flow(flow, progress, ctx)
    }
}
