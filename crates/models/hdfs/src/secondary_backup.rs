//! A periodic backup of the latest image and, optionally, later finalized segments.
//!
//! Equivalent to running `hdfs dfsadmin -fetchImage` from cron and copying the NameNodes' local
//! `edits_*` files. The open segment is never backed up. If an active crashes, only the
//! JournalNodes finalize its last segment, so the backup stalls until the next image.
//!
//! NameNodes are tried in turn instead of looking up the active. Segments are merged into the
//! stored image, so a restore spends no time on replay.

use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{DiskOutcome, Input, Port, Process, Tag};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{HistoryEvent, Position, ResourceName};
use hadr_core::{key_table, mutation};
use hadr_status::delivery::{self, COPIED};

use super::api::namenode_protocol::{HTTP_PORT, SECONDARY_HTTP_PORT};
use super::api::nn_http::{NnHttp, NnHttpMessage};
use super::image_transfer::{GetStep, HttpGet, ImageServer};
use super::namenode::copies::EDIT_LOG;
use super::namenode::options::Options;
use super::namenode::storage::{self, ImageRecord};
use super::secondary::merged;
use crate::keys::HADOOP_3_4;
use crate::protocol::namenode::image::Image;
use crate::protocol::namenode::rules::Rules;

key_table! {
    /// Interval between backups of the newest fsimage (seconds).
    HADR_FSIMAGE_BACKUP_PERIOD: SimDuration {
        name: "hadr.fsimage-backup.period",
        unit: Secs,
        zero: Refused,
        default: &[(HADOOP_3_4, SimDuration::from_secs(86_400))],
        sweep: (SimDuration::from_secs(600), SimDuration::from_secs(604_800)),
        mechanism: "hdfs/fsimage-backup",
    }
    /// Interval between backups of finalized segments (seconds). 0 backs up fsimages only.
    HADR_FSIMAGE_BACKUP_EDITS_PERIOD: SimDuration {
        name: "hadr.fsimage-backup.edits-period",
        unit: Secs,
        default: &[(HADOOP_3_4, SimDuration::ZERO)],
        sweep: (SimDuration::from_secs(10), SimDuration::from_secs(3_600)),
        mechanism: "hdfs/fsimage-backup",
    }
}

const PERIOD: u32 = 1;
const TRANSFER_TIMEOUT: u32 = 2;
const SAVED: u32 = 3;

/// A backup of images.
#[derive(Clone)]
pub struct ImageBackup {
    resource: ResourceName,
    namenodes: Vec<ProcessId>,
    /// The interval between rounds.
    period: SimDuration,
    /// The interval between image fetches. Other rounds fetch segments.
    image_period: SimDuration,
    /// When this incarnation last fetched an image.
    imaged_at: Option<Monotonic>,
    /// The image into which this round merges segments, or `None` if it fetches an image.
    base: Option<Arc<Image>>,
    options: Arc<Options>,
    image_server: ImageServer,
    /// The current fetch and the index of its NameNode.
    fetch: Option<(usize, HttpGet)>,
    /// The txid of the image being saved.
    saving: Option<u64>,
}

impl ImageBackup {
    pub fn new(config: &Config, resource: ResourceName, namenodes: Vec<ProcessId>) -> ImageBackup {
        let image_period = config.get(HADR_FSIMAGE_BACKUP_PERIOD);
        let edits_period = config.get(HADR_FSIMAGE_BACKUP_EDITS_PERIOD);
        ImageBackup {
            resource,
            namenodes,
            period: if edits_period.is_zero() {
                image_period
            } else {
                edits_period.min(image_period)
            },
            image_period,
            imaged_at: None,
            base: None,
            options: Arc::new(Options::read(config, Rules::CORRECT)),
            image_server: ImageServer::default(),
            fetch: None,
            saving: None,
        }
    }

    fn begin_round(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let is_fresh = self.imaged_at.is_some_and(|at| now.since(at) < self.image_period);
        self.base = storage::newest(ctx).filter(|_| is_fresh);
        self.fetch_from(0, ctx);
    }

    fn fetch_from(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let Some(namenode) = self.namenodes.get(at) else {
            let kept = storage::newest(ctx).map(|image| image.txid);
            match self.base.take().filter(|base| kept < Some(base.txid)) {
                Some(base) => self.save(base, ctx),
                None => _ = ctx.arm(self.period, Tag::new(PERIOD)),
            }
            return;
        };
        let (from, idle_timeout) = ((*namenode, HTTP_PORT), self.options.image_timeout);
        let request = match &self.base {
            // A real job would know the last txid from a directory listing.
            Some(base) => NnHttpMessage::GetEdits { first: base.txid + 1, last: u64::MAX },
            None => NnHttpMessage::GetImage { bootstrap_standby: false },
        };
        let get = HttpGet::start(from, request, idle_timeout, Tag::new(TRANSFER_TIMEOUT), ctx);
        self.fetch = Some((at, get));
    }

    fn on_step(&mut self, step: GetStep, ctx: &mut Ctx<'_>) {
        let GetStep::Ended(body) = step else { return };
        let Some((at, _)) = self.fetch.take() else { return };
        if let Some(NnHttpMessage::ImageBody(image)) = body {
            self.imaged_at = Some(ctx.now().monotonic);
            return self.save(image, ctx);
        }
        if let (Some(NnHttpMessage::EditsBody(edits)), Some(base)) = (body, &self.base)
            && let Some(longer) = merged(base, &edits).filter(|longer| base.txid < longer.txid)
        {
            self.base = Some(Arc::new(longer));
            return self.fetch_from(0, ctx); // the next segment may be on any NameNode
        }
        self.fetch_from(at + 1, ctx);
    }

    fn save(&mut self, image: Arc<Image>, ctx: &mut Ctx<'_>) {
        self.saving = Some(image.txid);
        ctx.replace(
            storage::file(image.txid),
            ImageRecord::new(image, &self.options.costs),
            Tag::new(SAVED),
        );
    }

    fn on_saved(&mut self, done: bool, ctx: &mut Ctx<'_>) {
        if let Some(txid) = self.saving.take().filter(|_| done) {
            let (resource, position) = (self.resource, Position(txid));
            ctx.record(HistoryEvent::CopyShipped { resource, position });
            delivery::record(COPIED, ctx.me(), [EDIT_LOG, txid, 1], ctx);
            storage::purge_images(&self.options.retention, ctx);
        }
        if !mutation!("hdfs/single-image-backup") {
            ctx.arm(self.period, Tag::new(PERIOD));
        }
    }
}

impl Process for ImageBackup {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<NnHttp>(Port(SECONDARY_HTTP_PORT));
                ctx.arm(self.period, Tag::new(PERIOD));
            }
            Input::Timer(tag) if tag.kind == PERIOD => self.begin_round(ctx),
            Input::Timer(_) => {
                if let Some((_, get)) = &self.fetch {
                    get.stop(ctx);
                    self.on_step(GetStep::Ended(None), ctx);
                }
            }
            Input::Connection(conn, event) => {
                let sizes = (self.options.costs.image_inode_bytes, self.options.image_rate);
                if self.image_server.on_connection(conn, event, sizes, ctx) {
                    return;
                }
                if let Some((_, get)) = &mut self.fetch {
                    let step = get.on_connection(conn, event, ctx);
                    self.on_step(step, ctx);
                }
            }
            Input::Disk(_, outcome) => self.on_saved(outcome == DiskOutcome::Done, ctx),
            Input::Flow(flow, progress) => {
                self.image_server.bodies.on_flow(flow, progress, ctx);
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Granted(_) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            PERIOD => "image backup period",
            TRANSFER_TIMEOUT => "image transfer time-out",
            _ => "image sync",
        }
    }
}
