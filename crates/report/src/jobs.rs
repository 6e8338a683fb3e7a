//! Reports what faults did to batch jobs, for a run and for a comparison.

use hadr_campaign::compare::{Cell, Comparison};
use hadr_measure::evidence::JobTotals;
use hadr_runner::Record;
use hadr_runner::internal::evidence;
use hadr_systems::warnings::Warning;
use hadr_text::rounded;
use serde_json::{Value, json};

use super::format::decimal::seconds;

pub(crate) fn text(jobs: JobTotals) -> String {
    let JobTotals { lost, run_twice, resubmitted, redone_tasks, redone_time, .. } = jobs;
    let moved = (resubmitted != 0).then(|| format!("; {resubmitted} resubmitted at another site"));
    format!(
        "{lost} lost, {run_twice} run twice; work redone: {redone_tasks} tasks ({} s){}",
        seconds(redone_time),
        moved.unwrap_or_default()
    )
}

pub(crate) fn json(jobs: JobTotals) -> Value {
    json!({
        "lost": jobs.lost,
        "run_twice": jobs.run_twice,
        "resubmitted": jobs.resubmitted,
        "redone_tasks": jobs.redone_tasks,
        "redone_s": seconds(jobs.redone_time),
    })
}

/// The jobs of one design under one disaster.
#[derive(Clone)]
pub(super) struct CellJobs {
    cell: Cell,
    /// Each total is the largest of any run.
    max: JobTotals,
    /// The runs in which a job was lost or ran twice.
    runs: usize,
    of: usize,
}

impl CellJobs {
    /// Leaves out the cells without jobs.
    pub(super) fn all(comparison: &Comparison) -> Vec<CellJobs> {
        let cells = comparison.plan.cells.iter().zip(&comparison.records);
        cells.filter_map(|(cell, records)| CellJobs::of(cell, records)).collect()
    }

    fn of(cell: &Cell, records: &[Record]) -> Option<CellJobs> {
        let totals = || records.iter().filter_map(|record| evidence(record).jobs);
        let max = totals().reduce(|mut max, run| {
            max.lost = max.lost.max(run.lost);
            max.run_twice = max.run_twice.max(run.run_twice);
            max.resubmitted = max.resubmitted.max(run.resubmitted);
            max.redone_tasks = max.redone_tasks.max(run.redone_tasks);
            max.redone_time = max.redone_time.max(run.redone_time);
            max
        })?;
        let runs = totals().filter(|run| run.lost != 0 || run.run_twice != 0).count();
        Some(CellJobs { cell: cell.clone(), max, runs, of: totals().count() })
    }

    pub(super) fn json(&self) -> Value {
        json!({
            "architecture": self.cell.architecture,
            "disaster": self.cell.disaster,
            "runs": self.runs,
            "of": self.of,
            "max": json(self.max),
        })
    }
}

/// One warning for each design that lost, repeated or moved a job, with its worst disasters.
pub(super) fn warnings(cells: &[CellJobs]) -> Vec<(String, Warning)> {
    let mut designs = Vec::from_iter(cells.iter().map(|one| one.cell.architecture.as_str()));
    designs.sort_unstable();
    designs.dedup();

    let warning = |design: &str| {
        let worst = |size: fn(&JobTotals) -> u64| {
            let own = cells.iter().filter(|one| one.cell.architecture == design);
            own.filter(|one| size(&one.max) != 0).max_by_key(|one| size(&one.max))
        };
        let count = |what: &str, size: fn(&JobTotals) -> u64| {
            worst(size).map(|one| (format!("{} {what}", size(&one.max)), &one.cell.disaster))
        };
        let counts = [
            count("lost", |max| max.lost),
            count("run twice", |max| max.run_twice),
            count("resubmitted", |max| max.resubmitted),
        ];
        let mut parts = Vec::from_iter(counts.into_iter().flatten());
        if parts.is_empty() {
            return None;
        }
        parts.extend(worst(|max| max.redone_time.as_nanos()).map(|one| {
            let time = rounded(one.max.redone_time);
            (format!("{time} of container time wasted"), &one.cell.disaster)
        }));
        let by_disaster = parts.chunk_by(|one, next| one.1 == next.1).map(|parts| {
            let texts = Vec::from_iter(parts.iter().map(|(text, _)| text.as_str()));
            format!("{} ({})", texts.join(", "), parts[0].1)
        });
        let message = format!("jobs, at worst: {}", Vec::from_iter(by_disaster).join("; "));
        Some((design.to_owned(), Warning { kind: "jobs", message }))
    };
    designs.into_iter().filter_map(warning).collect()
}
