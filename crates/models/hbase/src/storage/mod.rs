//! A daemon's regions and WALs in HDFS. The Master's local region uses the same code as any other.

mod action_checks;
mod job;
pub(crate) mod paths;
mod region;
#[cfg(test)]
mod tests;
mod versions;
mod wal;

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, Position};
use hadr_hdfs::api::client_namenode::FilePath;
use hadr_hdfs::api::{DfsClient, Ended, StreamClient, StreamEvent, StreamOutcome};
pub(crate) use job::Job;
use job::{Attempt, FileNames};
pub(crate) use region::{Edit, Mutation, Region};
pub(crate) use versions::Stamp;
use wal::Wal;
pub(crate) use wal::is_meta_wal;

use crate::cluster::Cluster;
use crate::daemon::Abort;
use crate::keys::{self, s};
use crate::names::{META, RegionId, ServerName};
use crate::{events, tags};

/// `hbase.lease.recovery.timeout`
pub(crate) const LEASE_RECOVERY_TIMEOUT: SimDuration = s(900);
const RETRY_PAUSE: SimDuration = s(1);
/// Lower stream keys belong to WAL files.
const FIRST_JOB: u64 = 1 << 48;
/// Stream keys from this one on belong to the WAL readers of replication.
pub(crate) const FIRST_READER: u64 = 1 << 56;

#[derive(Clone)]
pub(crate) enum StorageEvent {
    Synced(Edit),
    /// The files are those that the job listed.
    Done(Job, Vec<FilePath>),
    SplitFailed(FilePath),
    /// The WAL waits for [`Storage::on_wal_queued`] before it uses this file.
    WalCreated(u64),
    Reader(u64, StreamOutcome),
}

#[derive(Clone)]
pub(crate) struct Storage {
    cluster: Arc<Cluster>,
    pub(crate) hdfs: StreamClient,
    pub(crate) regions: OrdMap<RegionId, Region>,
    /// The second is for `hbase:meta`.
    wals: [Wal; 2],
    old_files_max: u64,
    jobs: OrdMap<u64, Attempt>,
    last_job: u64,
    names: FileNames,
    events: VecDeque<StorageEvent>,
}

impl Storage {
    pub(crate) fn new(cluster: Arc<Cluster>, hdfs: DfsClient) -> Storage {
        Storage {
            wals: [false, true].map(|is_meta| Wal::new(cluster.clone(), is_meta)),
            old_files_max: cluster.config.get(keys::MAX_LOGS),
            cluster,
            hdfs: StreamClient::new(hdfs),
            regions: OrdMap::new(),
            jobs: OrdMap::new(),
            last_job: FIRST_JOB,
            names: FileNames::default(),
            events: VecDeque::new(),
        }
    }

    /// Logs a change to a loaded region and returns its sequence ID. `Synced` follows.
    pub(crate) fn append(&mut self, id: RegionId, mutation: Mutation, ctx: &mut Ctx<'_>) -> u64 {
        self.append_stamped(id, mutation, Stamp::default(), ctx)
    }

    pub(crate) fn append_stamped(
        &mut self,
        id: RegionId,
        mutation: Mutation,
        stamp: Stamp,
        ctx: &mut Ctx<'_>,
    ) -> u64 {
        let region = self.regions.get_mut(&id).expect("the region is loaded");
        region.sequence += 1;
        region.unsynced.push_back(mutation);
        let edit = Edit { region: id, sequence: region.sequence, mutation, stamp };
        self.wals[usize::from(id == META)].append(edit, &mut self.hdfs, ctx);
        edit.sequence
    }

    /// Reports every later WAL file of the user regions with `WalCreated`.
    pub(crate) const fn replicate_wal(&mut self) {
        self.wals[0].is_replicated = true;
    }

    pub(crate) fn on_wal_queued(&mut self, file: u64, ctx: &mut Ctx<'_>) {
        self.wals[0].on_queued(file, &mut self.hdfs, ctx);
    }

    /// The acknowledged records of a file of the user regions' WAL, if it is being written.
    pub(crate) fn wal_length(&self, file: u64) -> Option<usize> {
        self.wals[0].length_of(file)
    }

    /// The records that a replicated WAL file had when its last edit was acknowledged.
    pub(crate) fn acknowledged_records(&self, file: u64) -> usize {
        self.wals[0].acknowledged.get(&file).copied().unwrap_or(0)
    }

    /// Writes the memstore to a store file.
    pub(crate) fn flush(&mut self, region: RegionId, ctx: &mut Ctx<'_>) {
        let edits = self.regions[&region].memstore.clone();
        self.start(Job::Flush { edits, wals: Vec::new() }, ctx);
    }

    pub(crate) fn is_flushed(&self, region: RegionId) -> bool {
        self.regions[&region].memstore.is_empty()
    }

    pub(crate) fn start(&mut self, job: Job, ctx: &mut Ctx<'_>) {
        self.last_job += 1;
        self.jobs.insert(self.last_job, Attempt::new(job, &self.cluster, ServerName::own(ctx)));
        self.on_step_ended(self.last_job, true, ctx);
    }

    fn on_step_ended(&mut self, key: u64, has_succeeded: bool, ctx: &mut Ctx<'_>) {
        let Some(attempt) = self.jobs.get_mut(&key) else { return };
        if !has_succeeded {
            ctx.arm(RETRY_PAUSE, Tag::with(tags::JOB_RETRY, key));
        } else if !attempt.advance(key, &self.cluster, &mut self.names, &mut self.hdfs, ctx)
            && let Some(Attempt { job, files, edits, .. }) = self.jobs.remove(&key)
        {
            if let Job::Load(region) = job {
                self.regions.insert(region, Region::replay(edits));
            } else if let Job::Flush { edits, .. } = &job {
                for (id, region) in self.regions.iter_mut() {
                    let flushed = edits.iter().rfind(|edit| edit.region == *id);
                    let flushed = flushed.map_or(0, |edit| edit.sequence);
                    region.memstore.retain(|edit| flushed < edit.sequence);
                }
            }
            self.events.push_back(StorageEvent::Done(job, files));
        }
    }

    /// Ignores the timers of other components.
    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Result<(), Abort> {
        match tag.kind {
            tags::WAL_TIMEOUT => return Err("a write to its WAL timed out"),
            tags::WAL_ROLL | tags::WAL_CHECK => {
                self.wals[usize::from(is_meta_wal(tag.arg))].on_timer(tag, &mut self.hdfs, ctx);
            }
            tags::JOB_WORK => self.on_step_ended(tag.arg, true, ctx),
            tags::JOB_RETRY => match self.jobs.remove(&tag.arg).map(|attempt| attempt.job) {
                Some(Job::Split(path)) => self.events.push_back(StorageEvent::SplitFailed(path)),
                Some(job) => self.start(job, ctx),
                None => {}
            },
            _ => _ = self.hdfs.on_timer(tag, ctx),
        }
        Ok(())
    }

    fn on_wal(
        &mut self,
        file: u64,
        outcome: &StreamOutcome,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), Abort> {
        let wal = &mut self.wals[usize::from(is_meta_wal(file))];
        if let Some(edit) = wal.on_outcome(file, outcome, &mut self.hdfs, ctx)? {
            let region = self.regions.get_mut(&edit.region).expect("the region is loaded");
            if let Some((value, resource)) = region.on_synced(edit).zip(self.cluster.shared_rows) {
                ctx.record(HistoryEvent::Collided { resource, position: Position(value) });
                events::record(events::OVERWRITTEN, edit.mutation.row().as_slice(), ctx);
            }
            self.events.push_back(StorageEvent::Synced(edit));
        }
        self.events.extend(wal.unqueued.take().map(StorageEvent::WalCreated));
        if self.old_files_max < wal.old_files.len() as u64 {
            let wals = wal.old_files.drain(..).map(|name| wal::own_path(name, ctx)).collect();
            let regions = self.regions.iter().filter(|(id, _)| (**id == META) == is_meta_wal(file));
            let edits = regions.flat_map(|(_, region)| &region.memstore).copied().collect();
            self.start(Job::Flush { edits, wals }, ctx);
        }
        Ok(())
    }

    pub(crate) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Result<Option<StorageEvent>, Abort> {
        while self.events.is_empty()
            && let Some(event) = self.hdfs.poll(ctx)
        {
            if let StreamEvent::File(key, outcome) = &event {
                if *key < FIRST_JOB {
                    self.on_wal(*key, outcome, ctx)?;
                } else if FIRST_READER <= *key {
                    self.events.push_back(StorageEvent::Reader(*key, outcome.clone()));
                } else if let Some(attempt) = self.jobs.get_mut(key)
                    && let Some(has_succeeded) = attempt.on_outcome(outcome, ctx)
                {
                    self.on_step_ended(*key, has_succeeded, ctx);
                }
            } else if let StreamEvent::Other(Ended::Call(call, result)) = event
                && let Some((&key, attempt)) =
                    self.jobs.iter_mut().find(|(_, attempt)| attempt.call == Some(call))
            {
                let has_succeeded =
                    attempt.on_response(result, &self.cluster, ServerName::own(ctx));
                self.on_step_ended(key, has_succeeded, ctx);
            }
        }
        Ok(self.events.pop_front())
    }
}
