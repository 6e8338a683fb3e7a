//! Counts lost jobs, jobs that ran twice and repeated work.
//!
//! No process knows all of these. Containers and clients log to their disks, and the simulator
//! reads the logs of all hosts when the workload stops.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, FileName, Record, SimDuration, Tag, World};

use crate::events::{self, event};
use crate::records::AppId;

const FILE: FileName = FileName("yarn-job-log", 0);
pub(crate) const SYNC: u32 = 0x380;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Line {
    ClientStarted,
    TaskStarted { app: AppId, index: u64, time: SimDuration },
    Committed(AppId),
    Failed(AppId),
    Lost(AppId),
}

impl Record for Line {
    fn bytes(&self) -> u32 {
        100
    }
}

pub(crate) fn write(line: Line, ctx: &mut Ctx<'_>) {
    ctx.append(FILE, line);
    ctx.sync(FILE, Tag::new(SYNC));
}

/// Records the totals of all jobs, if `client` is the first client that submits any.
pub(crate) fn report(world: &mut World, client: ProcessId) {
    let (mut first_client, mut tasks, mut commits) = (None, Vec::new(), OrdMap::<_, u64>::new());
    let (mut lost, mut failed) = (OrdSet::new(), OrdSet::new());
    for process in (0..).map(ProcessId).take(world.process_count()) {
        if world.files(process, FILE.0).is_empty() {
            continue;
        }
        for line in world.image_of_disk(process).records::<Line>(FILE) {
            match *line {
                Line::ClientStarted => first_client = first_client.or(Some(process)),
                Line::TaskStarted { app, index, time } => tasks.push((app, index, time)),
                Line::Committed(app) => *commits.entry(app).or_default() += 1,
                Line::Failed(app) => drop(failed.insert(app)),
                Line::Lost(app) => drop(lost.insert(app)),
            }
        }
    }
    if first_client != Some(client) {
        return;
    }
    // A lost or failed job must be submitted again, so all its tasks count.
    let mut seen = OrdSet::new();
    tasks.retain(|(app, index, _)| {
        !seen.insert((*app, *index)) || lost.contains(app) || failed.contains(app)
    });
    let time = tasks.iter().fold(SimDuration::ZERO, |sum, (.., time)| sum.saturating_add(*time));
    let (twice, redone) =
        (commits.values().filter(|count| 1 < **count).count() as u64, tasks.len() as u64);
    for (spec, count) in [(events::RAN_TWICE, twice), (events::WORK_REDONE, redone)] {
        if count != 0 {
            world.record(client, event(spec, &[count]));
        }
    }
    world.record(
        client,
        event(events::TOTALS, &[lost.len() as u64, twice, redone, time.as_nanos()]),
    );
}
