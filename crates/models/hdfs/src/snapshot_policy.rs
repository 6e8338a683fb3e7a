//! A job that takes periodic snapshots and deletes the oldest.
//!
//! HDFS has no snapshot scheduler, so this represents `hdfs dfs -createSnapshot` and
//! `-deleteSnapshot` run from cron.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc::CallId;

use super::api::client_namenode::{ClientRequest, ClientResponse};
use super::streams::{DfsClient, Ended};
use crate::keys::HADOOP_3_4;

key_table! {
    /// Interval between snapshots (seconds).
    HADR_SNAPSHOT_POLICY_INTERVAL: SimDuration {
        name: "hadr.snapshot-policy.interval",
        unit: Secs,
        default: &[(HADOOP_3_4, SimDuration::from_secs(3_600))],
        sweep: (SimDuration::from_secs(300), SimDuration::from_secs(86_400)),
        mechanism: "hdfs/snapshot-policy",
    }
    /// Number of snapshots to retain.
    HADR_SNAPSHOT_POLICY_KEPT: u64 {
        name: "hadr.snapshot-policy.kept",
        unit: Plain,
        default: &[(HADOOP_3_4, 24)],
        sweep: (1, 100),
        mechanism: "hdfs/snapshot-policy",
    }
}

const SCHEDULE: u32 = 1;

const FIRST_ROUND: rng::Purpose = rng::Purpose::named("snapshot-policy/first-round");

/// The schedule of one nameservice.
#[derive(Clone)]
pub struct SnapshotPolicy {
    interval: SimDuration,
    retained: u64,
    hdfs: DfsClient,
    rounds: u64,
    /// The pending `getSnapshotListing` call.
    listing: Option<CallId>,
}

impl SnapshotPolicy {
    /// A schedule whose first snapshot comes at a random phase.
    pub fn new(config: &Config, hdfs: DfsClient) -> SnapshotPolicy {
        SnapshotPolicy {
            interval: config.get(HADR_SNAPSHOT_POLICY_INTERVAL).max(SimDuration::from_secs(1)),
            retained: config.get(HADR_SNAPSHOT_POLICY_KEPT).max(1),
            hdfs,
            rounds: 0,
            listing: None,
        }
    }

    fn take_snapshot(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(SCHEDULE));
        self.rounds += 1;
        let snapshot = u64::from(ctx.me().0) << 32 | u64::from(ctx.starts()) << 24 | self.rounds;
        self.hdfs.call(ClientRequest::CreateSnapshot { snapshot }, ctx);
        self.listing = Some(self.hdfs.call(ClientRequest::GetSnapshotListing, ctx));
    }

    /// Deletes this job's snapshots beyond the retention count.
    fn on_listed(&mut self, all: &[u64], ctx: &mut Ctx<'_>) {
        let is_own = |snapshot: &&u64| **snapshot >> 32 == u64::from(ctx.me().0);
        let own: Vec<u64> = all.iter().filter(is_own).copied().collect();
        let surplus =
            own.len().saturating_sub(usize::try_from(self.retained).unwrap_or(usize::MAX));
        for snapshot in &own[..surplus] {
            self.hdfs.call(ClientRequest::DeleteSnapshot { snapshot: *snapshot }, ctx);
        }
    }
}

impl Process for SnapshotPolicy {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.hdfs.start(ctx);
                let random = ctx.random(FIRST_ROUND, u64::from(ctx.starts())).first();
                ctx.arm(uniform(SimDuration::ZERO, self.interval, random), Tag::new(SCHEDULE));
            }
            Input::Timer(Tag { kind: SCHEDULE, .. }) => self.take_snapshot(ctx),
            Input::Timer(tag) => {
                self.hdfs.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => {
                let taken = self.hdfs.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // arrived after its connection was closed
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(ended) = self.hdfs.ended(ctx) {
            if let Ended::Call(call, Ok(ClientResponse::Listing { entries, .. })) = ended
                && self.listing == Some(call)
            {
                let all: Vec<u64> = entries.iter().map(|(name, _)| *name).collect();
                self.on_listed(&all, ctx);
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            SCHEDULE => "interval of snapshots",
            _ => self.hdfs.tag_name(tag).unwrap_or("snapshot timer"),
        }
    }
}
