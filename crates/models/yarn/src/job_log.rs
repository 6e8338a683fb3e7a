//! Counts lost and resubmitted jobs, jobs that ran twice and repeated work.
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
    TaskStarted {
        app: AppId,
        index: u64,
        time: SimDuration,
    },
    Committed(AppId),
    Failed(AppId),
    Lost(AppId),
    /// A client that can change sites has begun to track the job.
    Accepted(AppId),
    /// It has lost track of the job.
    Missing(AppId),
    /// A ResourceManager knows the job after all.
    Found(AppId),
    Resubmitted {
        old: AppId,
        new: AppId,
    },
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

/// The lines of all logs.
#[derive(Default)]
struct Jobs {
    tasks: Vec<(AppId, u64, SimDuration)>,
    commits: OrdMap<AppId, u64>,
    lost: OrdSet<AppId>,
    failed: OrdSet<AppId>,
    missing: OrdSet<AppId>,
    /// The jobs that the client whose log is being read would forget if it died.
    tracked: OrdSet<AppId>,
    /// The application that was submitted in place of each.
    successors: OrdMap<AppId, AppId>,
}

#[derive(Debug, PartialEq, Eq)]
struct Totals {
    lost: u64,
    /// The part of `lost` that stayed behind at another site.
    abandoned: u64,
    run_twice: u64,
    resubmitted: u64,
    redone: u64,
    redone_time: SimDuration,
}

impl Jobs {
    fn add(&mut self, line: Line) {
        match line {
            Line::ClientStarted => self.missing.extend(std::mem::take(&mut self.tracked)),
            Line::Accepted(app) => drop(self.tracked.insert(app)),
            Line::TaskStarted { app, index, time } => self.tasks.push((app, index, time)),
            Line::Committed(app) => *self.commits.entry(app).or_default() += 1,
            Line::Failed(app) => {
                self.tracked.remove(&app);
                self.failed.insert(app);
            }
            Line::Lost(app) => drop(self.lost.insert(app)),
            Line::Missing(app) => drop(self.missing.insert(app)),
            Line::Found(app) => drop(self.missing.remove(&app)),
            Line::Resubmitted { old, new } => {
                self.missing.remove(&old);
                self.tracked.remove(&old);
                self.tracked.insert(new);
                self.successors.insert(old, new);
            }
        }
    }

    /// The last application that was submitted for the same job.
    fn latest(&self, app: AppId) -> AppId {
        let chain = std::iter::successors(Some(app), |app| self.successors.get(app).copied());
        chain.take(self.successors.len() + 1).last().unwrap_or(app)
    }

    fn totals(&self) -> Totals {
        let mut runs = OrdMap::<_, u64>::new();
        for (app, count) in self.commits.iter() {
            *runs.entry(self.latest(*app)).or_default() += count;
        }
        // A job that its site completed after the client had left is not lost.
        let is_abandoned = |app: &&AppId| !runs.contains_key(*app) && !self.lost.contains(*app);
        let abandoned = OrdSet::from_iter(self.missing.iter().filter(is_abandoned).copied());
        let is_wasted = |app: &AppId| {
            [&self.lost, &self.failed, &abandoned].iter().any(|set| set.contains(app))
        };

        // A resubmission that is still running will commit too.
        let resubmitted = OrdSet::from_iter(self.successors.keys().map(|app| self.latest(*app)));
        let will_commit = |app: &AppId| {
            resubmitted.contains(app)
                && !(self.commits.contains_key(app) || self.missing.contains(app) || is_wasted(app))
        };
        let run_twice = runs.iter().filter(|(app, runs)| 1 < **runs + u64::from(will_commit(app)));

        // A job starts from its first task when it is submitted again, so all its tasks count.
        let mut seen = OrdSet::new();
        let redone = self.tasks.iter().filter(|(app, index, _)| {
            !seen.insert((*app, *index)) || is_wasted(app) || self.successors.contains_key(app)
        });
        let times = Vec::from_iter(redone.map(|(.., time)| *time));
        Totals {
            lost: (self.lost.len() + abandoned.len()) as u64,
            abandoned: abandoned.len() as u64,
            run_twice: run_twice.count() as u64,
            resubmitted: resubmitted.len() as u64,
            redone: times.len() as u64,
            redone_time: times.into_iter().fold(SimDuration::ZERO, SimDuration::saturating_add),
        }
    }
}

/// Records the totals of all jobs, if `client` is the first client that submits any.
pub(crate) fn report(world: &mut World, client: ProcessId) {
    let (mut first_client, mut jobs) = (None, Jobs::default());
    for process in (0..).map(ProcessId).take(world.process_count()) {
        if world.files(process, FILE.0).is_empty() {
            continue;
        }
        jobs.tracked.clear();
        for line in world.image_of_disk(process).records::<Line>(FILE) {
            if matches!(line, Line::ClientStarted) {
                first_client = first_client.or(Some(process));
            }
            jobs.add(*line);
        }
    }
    if first_client != Some(client) {
        return;
    }
    let Totals { lost, abandoned, run_twice, resubmitted, redone, redone_time } = jobs.totals();
    for (spec, count) in [
        (events::RAN_TWICE, run_twice),
        (events::WORK_REDONE, redone),
        (events::JOBS_ABANDONED, abandoned),
        (events::JOBS_RESUBMITTED, resubmitted),
    ] {
        if count != 0 {
            world.record(client, event(spec, &[count]));
        }
    }
    world.record(client, event(events::TOTALS, &[lost, run_twice, redone, redone_time.as_nanos()]));
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: AppId = AppId(1);
    const NEW: AppId = AppId(2);
    const MOVED: Line = Line::Resubmitted { old: OLD, new: NEW };

    /// Lost, run twice, resubmitted and redone, for a job that had started one task.
    fn totals(lines: &[Line]) -> [u64; 4] {
        let mut jobs = Jobs::default();
        jobs.add(Line::TaskStarted { app: OLD, index: 0, time: SimDuration::from_secs(4) });
        jobs.add(Line::Missing(OLD));
        lines.iter().for_each(|line| jobs.add(*line));
        let totals = jobs.totals();
        [totals.lost, totals.run_twice, totals.resubmitted, totals.redone]
    }

    #[test]
    fn job_left_behind_is_lost_unless_its_site_runs_it() {
        assert_eq!(totals(&[]), [1, 0, 0, 1]);
        assert_eq!(totals(&[Line::Found(OLD)]), [0; 4]);
        assert_eq!(totals(&[Line::Committed(OLD)]), [0; 4]);

        let client_died = [Line::Found(OLD), Line::Accepted(OLD), Line::ClientStarted];
        assert_eq!(totals(&client_died), [1, 0, 0, 1]);
    }

    #[test]
    fn resubmitted_job_runs_twice_only_if_both_sites_run_it() {
        assert_eq!(totals(&[MOVED, Line::Committed(NEW)]), [0, 0, 1, 1]);
        assert_eq!(totals(&[MOVED, Line::Committed(NEW), Line::Committed(OLD)]), [0, 1, 1, 1]);
        assert_eq!(totals(&[MOVED, Line::Committed(OLD)]), [0, 1, 1, 1]);
        assert_eq!(totals(&[MOVED, Line::Committed(OLD), Line::Failed(NEW)]), [0, 0, 1, 1]);
        assert_eq!(totals(&[MOVED, Line::Missing(NEW)]), [1, 0, 1, 1]);
    }
}
