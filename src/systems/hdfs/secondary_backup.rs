//! Image backup: an operator's job that fetches the newest image, now and then, to another place.
//!
//! Here: its rounds, for an image or for the segments that follow; the copies that it hands out.
//! Never here: the open segment: what was not rolled is lost with the rest. JournalNodes: only they
//! finalize the last segment of an active that died, so nothing follows until the next image.
//! Modelled on: `hdfs dfsadmin -fetchImage` from cron (article B, 5.4); a copy of the finalized
//! `edits_*` files of the NameNodes' own directories.
//! Left out: the active is not asked for first; NameNodes are asked in turn. Segments are kept
//! merged into the image, so a restore takes no time to replay them.

use std::sync::Arc;

use super::api::namenode_protocol::{HTTP_PORT, SECONDARY_HTTP_PORT};
use super::api::nn_http::{NnHttp, NnHttpMessage};
use super::image_transfer::{GetStep, HttpGet, Shelf};
use super::namenode::options::Options;
use super::namenode::storage::{self, ImageRecord};
use super::secondary::merged;
use crate::engine::config::{Config, key_table};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{DiskOutcome, Input, Port, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{Fact, Position, ResourceName};
use crate::protocols::namenode::image::Image;
use crate::protocols::namenode::rules::Rules;
use crate::systems::hdfs::keys::HADOOP_3_4;

key_table! {
    /// Interval between backups of the newest fsimage (seconds).
    HADR_FSIMAGE_BACKUP_PERIOD: SimDuration {
        name: "hadr.fsimage-backup.period",
        unit: Secs,
        zero: Refused,
        stock: &[(HADOOP_3_4, SimDuration::from_secs(86_400))],
        sweep: (SimDuration::from_secs(600), SimDuration::from_secs(604_800)),
        mechanism: "hdfs/fsimage-backup",
    }
    /// Interval between backups of finalized segments (seconds). 0 backs up fsimages only.
    HADR_FSIMAGE_BACKUP_EDITS_PERIOD: SimDuration {
        name: "hadr.fsimage-backup.edits-period",
        unit: Secs,
        stock: &[(HADOOP_3_4, SimDuration::ZERO)],
        sweep: (SimDuration::from_secs(10), SimDuration::from_secs(3_600)),
        mechanism: "hdfs/fsimage-backup",
    }
}

const PERIOD: u32 = 1;
const SILENCE: u32 = 2;
const SAVED: u32 = 3;

/// A backup of images.
#[derive(Clone)]
pub struct ImageBackup {
    resource: ResourceName,
    namenodes: Vec<ProcessId>,
    /// From one round to the next.
    period: SimDuration,
    /// From one image to the next; rounds in between fetch segments.
    image_period: SimDuration,
    /// When the last image came, in this life.
    imaged_at: Option<Monotonic>,
    /// What this round's segments are added to; none: it fetches an image.
    copy: Option<Arc<Image>>,
    options: Arc<Options>,
    shelf: Shelf,
    /// The fetch under way, from the n-th NameNode.
    fetch: Option<(usize, HttpGet)>,
    /// What is being saved.
    saving: Option<u64>,
}

impl ImageBackup {
    /// The blueprint of a backup of the namespace that `namenodes` keep.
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
            copy: None,
            options: Arc::new(Options::read(config, Rules::HONEST)),
            shelf: Shelf::default(),
            fetch: None,
            saving: None,
        }
    }

    fn begin_round(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let is_fresh = self.imaged_at.is_some_and(|at| now.since(at) < self.image_period);
        self.copy = storage::newest(ctx).filter(|_| is_fresh);
        self.fetch_from(0, ctx);
    }

    fn fetch_from(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let Some(namenode) = self.namenodes.get(at) else {
            let kept = storage::newest(ctx).map(|image| image.txid);
            match self.copy.take().filter(|copy| kept < Some(copy.txid)) {
                Some(copy) => self.save(copy, ctx),
                None => _ = ctx.arm(self.period, Tag::new(PERIOD)),
            }
            return;
        };
        let (from, silence) = ((*namenode, HTTP_PORT), self.options.image_timeout);
        let request = match &self.copy {
            // Wherever it ends: a listing of the directory has told.
            Some(copy) => NnHttpMessage::GetEdits { first: copy.txid + 1, last: u64::MAX },
            None => NnHttpMessage::GetImage { bootstrap_standby: false },
        };
        let get = HttpGet::start(from, request, silence, Tag::new(SILENCE), ctx);
        self.fetch = Some((at, get));
    }

    fn on_step(&mut self, step: GetStep, ctx: &mut Ctx<'_>) {
        let GetStep::Ended(body) = step else { return };
        let Some((at, _)) = self.fetch.take() else { return };
        if let Some(NnHttpMessage::ImageBody(image)) = body {
            self.imaged_at = Some(ctx.now().monotonic);
            return self.save(image, ctx);
        }
        if let (Some(NnHttpMessage::EditsBody(edits)), Some(copy)) = (body, &self.copy)
            && let Some(longer) = merged(copy, &edits).filter(|longer| copy.txid < longer.txid)
        {
            self.copy = Some(Arc::new(longer));
            return self.fetch_from(0, ctx); // a segment lies with whoever was active then
        }
        self.fetch_from(at + 1, ctx);
    }

    fn save(&mut self, image: Arc<Image>, ctx: &mut Ctx<'_>) {
        self.saving = Some(image.txid);
        ctx.replace(storage::file(image.txid), ImageRecord(image), Tag::new(SAVED));
    }

    fn on_saved(&mut self, done: bool, ctx: &mut Ctx<'_>) {
        if let Some(txid) = self.saving.take().filter(|_| done) {
            let (resource, position) = (self.resource, Position(txid));
            ctx.note(Fact::CopyShipped { resource, position });
            storage::purge_images(&self.options.retention, ctx);
        }
        ctx.arm(self.period, Tag::new(PERIOD));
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
                if self.shelf.on_connection(conn, event, sizes, ctx) {
                    return;
                }
                if let Some((_, get)) = &mut self.fetch {
                    let step = get.on_connection(conn, event, ctx);
                    self.on_step(step, ctx);
                }
            }
            Input::Disk(_, outcome) => self.on_saved(outcome == DiskOutcome::Done, ctx),
            Input::Flow(flow, progress) => {
                self.shelf.bodies.on_flow(flow, progress, ctx);
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Granted(_) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            PERIOD => "image backup period",
            SILENCE => "image transfer time-out",
            _ => "image sync",
        }
    }
}
