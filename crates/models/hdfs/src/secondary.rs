//! The Secondary NameNode, which periodically checkpoints a non-HA NameNode: roll, fetch, merge,
//! save and upload.
//!
//! Upstream: Hadoop `SecondaryNameNode.doWork/doCheckpoint`, `CheckpointConf` (3.4.1). After a
//! failed merge, the model reloads the image in full.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::{FlowId, ProcessId};
use hadr_core::engine::network::flow::FlowProgress;
use hadr_core::engine::process::{Conn, ConnEvent, DiskOutcome, Input, Port, Process, Tag};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{HistoryEvent, Position, ResourceName};
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::client::IpcClient;
use hadr_core::rpc::hadoop_ipc::{CallId, CallOutcome, CallPolicy, ConnectionKey, ServerAddress};

use super::api::namenode_protocol::{
    HTTP_PORT, NAMENODE_PORT, NamenodeProtocol, NamenodeRequest, NamenodeResponse,
    SECONDARY_HTTP_PORT, SegmentRange,
};
use super::api::nn_http::{NnHttp, NnHttpMessage};
use super::image_transfer::{GetStep, HttpGet, HttpPut, ImageServer, PutStep};
use super::keys;
use super::namenode::options::Options;
use super::namenode::storage::{self, ImageRecord};
use crate::protocol::namenode::edit::{Edit, EditOp};
use crate::protocol::namenode::image::Image;
use crate::protocol::namenode::rules::Rules;

const JVM_START: u32 = 1;
const PERIOD: u32 = 2;
const MERGED: u32 = 3;
const SAVED: u32 = 4;
const GET_TIMEOUT: u32 = 5;
const PUT_TIMEOUT: u32 = 6;
const IPC: u32 = 10;

/// Everything needed to build a Secondary NameNode.
#[derive(Clone, Debug)]
pub struct SecondarySetup {
    pub config: Config,
    /// The namespace's resource name in the history.
    pub resource: ResourceName,
    /// Its NameNode.
    pub namenode: ProcessId,
}

#[derive(Clone, Debug)]
enum Phase {
    Asleep,
    /// `getTransactionID`.
    Counting(CallId),
    /// `rollEditLog`.
    Rolling(CallId),
    /// `getEditLogManifest` after a checkpoint.
    Listing {
        call: CallId,
        checkpoint: u64,
    },
    FetchingImage {
        get: HttpGet,
        segments: VecDeque<SegmentRange>,
    },
    FetchingEdits {
        get: HttpGet,
        segments: VecDeque<SegmentRange>,
    },
    Merging,
    Saving(Arc<Image>),
    Uploading(HttpPut),
}

/// A Secondary NameNode.
#[derive(Clone)]
pub struct SecondaryNameNode {
    setup: Arc<SecondarySetup>,
    options: Arc<Options>,
    policy: CallPolicy,
    merge_errors_max: u64,
    client: IpcClient<NamenodeProtocol>,
    image_server: ImageServer,
    phase: Phase,
    /// `lastCheckpointTime`, or `None` before this incarnation's first checkpoint.
    last_checkpoint: Option<Monotonic>,
    round_started_at: Monotonic,
    image: Option<Arc<Image>>,
    /// `lastAppliedTxId`. The image at this txid is in memory and need not be reloaded.
    loaded: Option<u64>,
    edits: Vec<Edit>,
    merge_errors: u64,
}

impl SecondaryNameNode {
    pub fn new(setup: SecondarySetup) -> SecondaryNameNode {
        SecondaryNameNode {
            options: Arc::new(Options::read(&setup.config, Rules::CORRECT)),
            policy: CallPolicy::generic(&setup.config),
            merge_errors_max: setup.config.get(keys::DFS_NAMENODE_CHECKPOINT_MAX_RETRIES),
            client: IpcClient::new(IPC),
            image_server: ImageServer::default(),
            phase: Phase::Asleep,
            last_checkpoint: None,
            round_started_at: Monotonic::default(),
            image: None,
            loaded: None,
            edits: Vec::new(),
            merge_errors: 0,
            setup: Arc::new(setup),
        }
    }

    fn call_namenode(&mut self, request: NamenodeRequest, ctx: &mut Ctx<'_>) -> CallId {
        let server = ServerAddress { process: self.setup.namenode, port: NAMENODE_PORT };
        let key = ConnectionKey { server, user: 0, policy: self.policy };
        self.client.call(key, request, ctx)
    }

    fn sleep(&mut self, ctx: &mut Ctx<'_>) {
        self.phase = Phase::Asleep;
        ctx.arm(self.options.checkpoint.check_period, Tag::new(PERIOD));
    }

    /// Fetches the current txid to decide whether a checkpoint is due.
    fn on_check_timer(&mut self, ctx: &mut Ctx<'_>) {
        self.round_started_at = ctx.now().monotonic;
        let call = self.call_namenode(NamenodeRequest::GetTransactionId, ctx);
        self.phase = Phase::Counting(call);
    }

    fn is_due(&self, last_txid: u64) -> bool {
        let local_txid = self.image.as_ref().map_or(0, |image| image.txid);
        let by_count = self.options.checkpoint.txns <= last_txid.saturating_sub(local_txid);
        let by_time = self
            .last_checkpoint
            .is_none_or(|last| self.options.checkpoint.period <= self.round_started_at.since(last));
        by_count || by_time
    }

    fn drain_completed(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(completion) = self.client.completed() {
            let (Phase::Counting(call) | Phase::Rolling(call) | Phase::Listing { call, .. }) =
                self.phase
            else {
                continue;
            };
            if completion.call != call {
                continue;
            }
            match completion.outcome {
                CallOutcome::Reply(response) => self.on_response(response, ctx),
                CallOutcome::Remote(_) | CallOutcome::Failed(_) => self.sleep(ctx),
            }
        }
    }

    fn on_response(&mut self, response: NamenodeResponse, ctx: &mut Ctx<'_>) {
        match (&self.phase, response) {
            (Phase::Counting(_), NamenodeResponse::TxId(txid))
                if mutation!("namenode/checkpoint-every-poll", self.is_due(txid), true) =>
            {
                let call = self.call_namenode(NamenodeRequest::RollEditLog, ctx);
                self.phase = Phase::Rolling(call);
            }
            (Phase::Rolling(_), NamenodeResponse::Rolled { checkpoint, .. }) => {
                let since = checkpoint + 1;
                let call = self.call_namenode(NamenodeRequest::GetEditLogManifest { since }, ctx);
                self.phase = Phase::Listing { call, checkpoint };
            }
            (Phase::Listing { checkpoint, .. }, NamenodeResponse::Manifest(segments)) => {
                let segments: VecDeque<SegmentRange> = segments.into();
                let local_txid = self.image.as_ref().map(|image| image.txid);
                self.edits.clear();
                if local_txid == Some(*checkpoint) {
                    self.fetch_next(segments, ctx); // "Image has not changed. Will not download"
                } else {
                    let get = self.get(NnHttpMessage::GetImage { bootstrap_standby: false }, ctx);
                    self.phase = Phase::FetchingImage { get, segments };
                }
            }
            _ => self.sleep(ctx),
        }
    }

    fn get(&self, request: NnHttpMessage, ctx: &mut Ctx<'_>) -> HttpGet {
        let (from, tag) = ((self.setup.namenode, HTTP_PORT), Tag::new(GET_TIMEOUT));
        HttpGet::start(from, request, self.options.image_timeout, tag, ctx)
    }

    fn fetch_next(&mut self, mut segments: VecDeque<SegmentRange>, ctx: &mut Ctx<'_>) {
        match segments.pop_front() {
            Some(SegmentRange { first, last }) => {
                let get = self.get(NnHttpMessage::GetEdits { first, last }, ctx);
                self.phase = Phase::FetchingEdits { get, segments };
            }
            None => self.merge(ctx),
        }
    }

    /// Handles a connection event. Returns false if it belongs to no transfer.
    fn on_transfer(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let (get, image) = match &mut self.phase {
            Phase::FetchingImage { get, .. } => (get, true),
            Phase::FetchingEdits { get, .. } => (get, false),
            Phase::Uploading(put) => {
                let step = put.on_connection(conn, event, ctx);
                return self.on_upload(step, ctx);
            }
            Phase::Asleep
            | Phase::Counting(_)
            | Phase::Rolling(_)
            | Phase::Listing { .. }
            | Phase::Merging
            | Phase::Saving(_) => return false,
        };
        match get.on_connection(conn, event, ctx) {
            GetStep::Unrelated => return false,
            GetStep::InProgress => {}
            GetStep::Ended(Some(NnHttpMessage::ImageBody(body))) if image => {
                self.image = Some(body);
                self.on_fetched(ctx);
            }
            GetStep::Ended(Some(NnHttpMessage::EditsBody(body))) if !image => {
                self.edits.extend(body.iter().copied());
                self.on_fetched(ctx);
            }
            GetStep::Ended(_) => self.sleep(ctx),
        }
        true
    }

    fn on_fetched(&mut self, ctx: &mut Ctx<'_>) {
        let phase = std::mem::replace(&mut self.phase, Phase::Merging);
        let (Phase::FetchingImage { segments, .. } | Phase::FetchingEdits { segments, .. }) = phase
        else {
            return;
        };
        self.fetch_next(segments, ctx);
    }

    /// `doMerge`: spends the CPU time to replay the edits and write the image.
    fn merge(&mut self, ctx: &mut Ctx<'_>) {
        self.phase = Phase::Merging;
        let costs = &self.options.costs;
        let loads = self.image.as_ref().filter(|image| self.loaded.take() != Some(image.txid));
        let inodes = loads.map_or(0, |image| image.namespace.inodes());
        let bytes = self.image.as_ref().map_or(0, |image| image.bytes(costs.image_inode_bytes));
        let duration = costs
            .replay
            .times(self.edits.len() as u64)
            .saturating_add(costs.image_load.times(inodes))
            .saturating_add(costs.write_time(bytes));
        ctx.work(duration);
        ctx.arm(SimDuration::ZERO, Tag::new(MERGED));
    }

    fn on_merged(&mut self, ctx: &mut Ctx<'_>) {
        match self.image.as_ref().and_then(|image| merged(image, &self.edits)) {
            Some(image) => {
                let image = Arc::new(image);
                (self.loaded, self.merge_errors) = (Some(image.txid), 0);
                let record = ImageRecord::new(Arc::clone(&image), &self.options.costs);
                ctx.replace(storage::file(image.txid), record, Tag::new(SAVED));
                self.phase = Phase::Saving(image);
            }
            None => {
                self.merge_errors += 1;
                if self.merge_errors_max < self.merge_errors {
                    return ctx.exit("too many checkpoint merges failed");
                }
                self.sleep(ctx);
            }
        }
    }

    fn on_saved(&mut self, done: bool, ctx: &mut Ctx<'_>) {
        let Phase::Saving(image) = std::mem::replace(&mut self.phase, Phase::Asleep) else {
            return;
        };
        if !done {
            return self.sleep(ctx);
        }
        let (resource, position) = (self.setup.resource, Position(image.txid));
        ctx.record(HistoryEvent::CopyShipped { resource, position });
        self.image = Some(Arc::clone(&image));
        storage::purge_images(&self.options.retention, ctx);
        let bytes = image.bytes(self.options.costs.image_inode_bytes);
        let timeout = (self.options.image_timeout, Tag::new(PUT_TIMEOUT));
        let rate = self.options.image_rate;
        let put = HttpPut::start(self.setup.namenode, (image, bytes), rate, timeout, ctx);
        self.phase = Phase::Uploading(put);
    }

    /// Handles an upload's result. The local image is kept even if it failed.
    fn on_upload(&mut self, step: PutStep, ctx: &mut Ctx<'_>) -> bool {
        match step {
            PutStep::Unrelated => return false,
            PutStep::InProgress => {}
            PutStep::Failed => self.sleep(ctx),
            PutStep::Completed { .. } => {
                self.last_checkpoint = Some(self.round_started_at);
                self.sleep(ctx);
            }
        }
        true
    }

    fn on_flow(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        if self.image_server.bodies.on_flow(flow, progress, ctx) {
            return;
        }
        if let Phase::Uploading(put) = &mut self.phase {
            let step = put.on_flow(flow, progress, ctx);
            self.on_upload(step, ctx);
        }
    }

    fn on_transfer_timeout(&mut self, ctx: &mut Ctx<'_>) {
        match &self.phase {
            Phase::FetchingImage { get, .. } | Phase::FetchingEdits { get, .. } => get.stop(ctx),
            Phase::Uploading(put) => put.stop(ctx),
            Phase::Asleep
            | Phase::Counting(_)
            | Phase::Rolling(_)
            | Phase::Listing { .. }
            | Phase::Merging
            | Phase::Saving(_) => return,
        }
        self.sleep(ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let costs = (self.options.costs.image_inode_bytes, self.options.image_rate);
        let _taken = self.image_server.on_connection(conn, event, costs, ctx)
            || self.client.on_connection(conn, event, ctx)
            || self.on_transfer(conn, event, ctx);
    }
}

/// Applies `edits` to `image`. Returns `None` on a gap or an inconsistent edit.
pub(super) fn merged(image: &Image, edits: &[Edit]) -> Option<Image> {
    let mut merged = image.clone();
    for edit in edits.iter().filter(|edit| image.txid < edit.txid) {
        let applied = match edit.op {
            EditOp::StartLogSegment | EditOp::EndLogSegment => true,
            EditOp::Change(change) => {
                merged.open_files.apply(change, edit.call);
                merged.namespace.apply(change)
            }
        };
        if !applied || edit.txid != merged.txid + 1 {
            return None;
        }
        merged.txid = edit.txid;
    }
    Some(merged)
}

impl Process for SecondaryNameNode {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(self.options.costs.jvm_start, Tag::new(JVM_START));
            }
            Input::Timer(tag) => match tag.kind {
                JVM_START => {
                    self.image = storage::newest(ctx);
                    ctx.listen::<NnHttp>(Port(SECONDARY_HTTP_PORT));
                    self.sleep(ctx);
                }
                PERIOD => self.on_check_timer(ctx),
                MERGED => self.on_merged(ctx),
                GET_TIMEOUT | PUT_TIMEOUT => self.on_transfer_timeout(ctx),
                _ => {
                    self.client.on_timer(tag, ctx);
                }
            },
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Disk(_, outcome) => self.on_saved(outcome == DiskOutcome::Done, ctx),
            Input::Flow(flow, progress) => self.on_flow(flow, progress, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Granted(_) => {}
        }
        self.drain_completed(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            JVM_START => "jvm start",
            PERIOD => "secondary check period",
            MERGED => "merge",
            SAVED => "image sync",
            GET_TIMEOUT | PUT_TIMEOUT => "image transfer time-out",
            _ => self.client.tag_name(tag).unwrap_or("secondary timer"),
        }
    }
}
